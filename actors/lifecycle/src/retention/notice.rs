//! Announces the expiry of current rows. The job removes only the rows that an alert has covered.

use lakewright_catalog::command::{Command, LifecycleCommand};
use lakewright_catalog::keyspace::Alerts;
use lakewright_catalog::records::{Alert, ExpiryNotice, Table, ROWS_EXPIRING};
use lakewright_catalog::Read as _;
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, Feature};
use lakewright_storage::error::Result;

use super::{silver, Due, SILVER_ROUNDS};
use crate::pass::Pass;

/// How far an alert looks ahead, at least.
const HORIZON_US: i64 = 7 * DAY_US;
/// The minimum time between an alert and the expiry. It ends before the next daily pass.
const DELAY_US: i64 = DAY_US / 24 * 23;
/// Alert kind: current rows have outlived the default period.
const ROWS_KEPT: &str = "rows_kept";

/// Removes the announced rows that are due, and announces the next ones.
pub(super) async fn expire(
    pass: &Pass,
    table: &Table,
    before: i64,
    notice: Option<ExpiryNotice>,
) -> Result<Due> {
    let horizon = HORIZON_US.max((pass.now - before) / SILVER_ROUNDS);
    let is_supported = pass.services.catalog.supports(Feature::ExpiryNotices)?;
    let mut due = Due::default();
    // After the period was extended, an old notice says nothing about the new dates.
    let notice = notice.filter(|notice| notice.before - notice.at <= before + horizon - pass.now);
    if !is_supported
        || table.created_at >= before + horizon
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
         deleted from tomorrow on unless a source delivers them again; to keep them, run \
         `lakewright retention set --current-rows keep`",
        pass.policy.silver_days,
        horizon / DAY_US
    );
    let alert = Box::new(Alert::new(pass.tenant, ROWS_EXPIRING, name, message));
    pass.propose(LifecycleCommand::Announce(table.id, before + horizon, alert)).await?;
    Ok(due)
}

/// Reports once that current rows outlive the default period. A policy from an earlier release
/// does not show whether a user chose that same period in order to expire them.
pub(super) async fn report_kept(pass: &Pass, table: &Table, before: i64) -> Result<()> {
    if pass.policy.current_rows.is_some() || pass.policy.expires_current_rows() {
        return Ok(());
    }
    let (catalog, name) = (&pass.services.catalog, format!("{}.{}", table.layer, table.name));
    let alerts = catalog.view().scan::<Alerts>(&pass.tenant)?;
    if alerts.into_iter().any(|(_, alert)| alert.kind == ROWS_KEPT && alert.subject == name) {
        return Ok(());
    }
    let mut preview = Pass::open(&pass.services, pass.tenant)?;
    preview.policy.current_rows = Some(true);
    let rows = silver::expire(&preview, table, before, false).await?.rows;
    if rows > 0 {
        let message = format!(
            "{rows} current rows of {name} are older than the {}-day retention period and are \
             kept; to delete them, run `lakewright retention set --current-rows expire`",
            pass.policy.silver_days
        );
        let alert = Alert::new(pass.tenant, ROWS_KEPT, name, message);
        catalog.propose("retention", Command::RaiseAlert(alert)).await.map_err(Error::from)?;
    }
    Ok(())
}
