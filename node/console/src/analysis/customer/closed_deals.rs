//! Dates won and lost opportunities by their launch or loss, which only the pipeline mart knows.

use super::events::{Event, OPPORTUNITY};
use super::queries::any_of;
use crate::analysis::opportunity::ID;
use crate::analysis::result::{MAX_ROWS, ResultSet, select};
use crate::web::{Context, Result};

pub(super) const TABLE: &str = "gold.stage_visits";

/// Reads the closed ones among the opportunities of a timeline.
pub(super) async fn read(cx: &Context, events: &[Event]) -> Result<ResultSet> {
    let deals = events.iter().filter(|event| event.kind == OPPORTUNITY);
    let among = any_of(ID, deals.map(|event| event.reference.as_str()));
    select(cx, &format!("SELECT * FROM {TABLE} WHERE won + lost > 0 AND {among}"), MAX_ROWS).await
}

/// Replaces the target close dates, unless the pinned pack is too old to have another date.
pub(super) fn date(events: &mut [Event], closed: &ResultSet) {
    for event in events.iter_mut().filter(|event| event.kind == OPPORTUNITY) {
        let row =
            closed.rows.iter().find(|row| closed.get(row, ID) == Some(event.reference.as_str()));
        let since = row.and_then(|row| closed.get(row, "stage_since")?.get(..10)?.parse().ok());
        event.day = since.or(event.day);
    }
}
