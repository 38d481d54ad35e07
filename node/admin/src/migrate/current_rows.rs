//! Ends the expiry of current rows that nobody may have chosen. Release 1.1 stored that choice for
//! whoever set the Silver period to its default, whether or not they made it.

use lakewright_catalog::command::{Command, LifecycleCommand};
use lakewright_catalog::records::{LifecyclePolicy, Tenant};
use lakewright_proto::Error;

use crate::service::AdminService;

pub(super) async fn run(admin: &AdminService, tenant: &Tenant) -> Result<(), Error> {
    let catalog = &admin.services().catalog;
    let old = catalog.view().lifecycle_policy(tenant.id)?;
    let has_default_period = old.silver_days == LifecyclePolicy::default().silver_days;
    let has_expired_rows = old.silver_days > 0 && old.current_rows.unwrap_or(!has_default_period);
    let is_chosen = old.current_rows.is_some() && !has_default_period;
    if !has_expired_rows || is_chosen {
        return Ok(());
    }
    let message = "the Silver period applies only to history; to delete current rows too, run \
                   `lakewright retention set --current-rows expire`";
    super::alert(admin, tenant.id, "retention", message).await?;
    let new = LifecyclePolicy { current_rows: Some(false), ..old };
    let command = LifecycleCommand::SetPolicy { tenant: tenant.id, old, new };
    catalog.propose("node", Command::Lifecycle(command)).await?;
    Ok(())
}
