//! Announces the expiry of current rows. The job removes only the rows that an alert has covered.

use lakewright_catalog::command::LifecycleCommand;
use lakewright_catalog::records::{Alert, ExpiryNotice, ROWS_EXPIRING, Table};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Advise as _, Step};
use lakewright_storage::error::Result;

use super::{Due, SILVER_ROUNDS, silver};
use crate::pass::Pass;

/// How far an alert looks ahead, at least.
const HORIZON_US: i64 = 7 * DAY_US;
/// The minimum time between an alert and the expiry. It ends before the next daily pass.
const DELAY_US: i64 = DAY_US / 24 * 23;

/// Removes the announced rows that are due, and announces the next ones.
pub(super) async fn expire(
    pass: &Pass,
    table: &Table,
    before: i64,
    notice: Option<ExpiryNotice>,
) -> Result<Due> {
    let horizon = HORIZON_US.max((pass.now - before) / SILVER_ROUNDS);
    let mut due = Due::default();
    // After the period was extended, an old notice says nothing about the new dates.
    let notice = notice.filter(|notice| notice.before - notice.at <= before + horizon - pass.now);
    if table.created_at >= before + horizon
        || notice.is_some_and(|notice| pass.now < notice.at + DELAY_US)
    {
        return Ok(due);
    }
    if let Some(notice) = notice {
        due = silver::expire(pass, table, before.min(notice.before), true).await?;
        if before < notice.before {
            return Ok(due);
        }
    }
    let rows = silver::expire(pass, table, before + horizon, false).await?.rows;
    if rows == 0 {
        // Only history is left to expire.
        return silver::expire(pass, table, before, true).await;
    }
    let name = format!("{}.{}", table.layer, table.name);
    let message = format!(
        "{rows} current rows of {name} reach the {}-day retention period within {} days, and are \
         deleted from tomorrow on unless a source delivers them again",
        pass.policy.silver_days,
        horizon / DAY_US
    )
    .advise("; to keep them, run `{}`", [Step::KeepCurrentRows]);
    let alert = Box::new(Alert::new(pass.tenant, ROWS_EXPIRING, name, message));
    pass.propose(LifecycleCommand::Announce(table.id, before + horizon, alert)).await?;
    Ok(due)
}
