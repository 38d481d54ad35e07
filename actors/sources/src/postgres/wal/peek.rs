//! Decodes a window with SQL, which works for any node and through a connection pooler. Each call
//! reads the WAL again from the oldest open transaction.

use futures::TryStreamExt as _;
use lakewright_connector::SourceError;
use tokio_postgres::Client;

use super::slot::{decoding_error, drop_slots};
use super::window::{MAX_REDECODED_BYTES, Splitter, WINDOW_MESSAGES, Window};
use crate::postgres::server::query_error;
use crate::postgres::survey::Survey;

/// A lower bound on the WAL size of one change.
const MIN_CHANGE_BYTES: u64 = 8;

/// Decodes a window that starts at or before `from`. If other streams keep the slot far behind, it
/// uses the `temporary` copy of the slot.
pub async fn window(
    client: &Client,
    survey: &Survey,
    (publication, temporary): (&str, &str),
    from: u64,
) -> Result<Window, SourceError> {
    let mut slot = survey.slot.reload(client).await?;
    let mut start = slot.start;
    if from.saturating_sub(start) > MAX_REDECODED_BYTES {
        let copy = slot.copy_at(client, temporary, from).await?;
        slot = copy.unwrap_or(slot);
        start = from;
    } else {
        drop_slots(client, temporary, "").await?;
    }
    // The server also counts the messages before `from`.
    let limit = WINDOW_MESSAGES + from.saturating_sub(slot.start) / MIN_CHANGE_BYTES;
    let limit = limit.min(i32::MAX as u64);
    let mut splitter = Splitter::new(survey.publication.offered(), start);
    let rows = slot.peek(client, publication, survey.now.lsn, limit as i32).await?;
    let mut rows = std::pin::pin!(rows);
    while let Some(row) = rows.try_next().await.map_err(decoding_error)? {
        let message: &[u8] = row.try_get(0).map_err(query_error)?;
        splitter.push(message).await?;
    }
    let mut window = splitter.finish();
    window.is_partial = window.messages >= limit;
    if !window.is_partial {
        window.lsns.end = window.lsns.end.max(survey.now.lsn);
    }
    // Another node may have advanced the slot just before the peek.
    window.lsns.start = start.max(slot.reload(client).await?.start);
    window.reached_by = survey.now.at;
    Ok(window)
}
