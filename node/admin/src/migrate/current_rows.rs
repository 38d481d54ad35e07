//! Ends the expiry of current rows, which nobody may have chosen. Release 1.1 implied it for any
//! Silver period but the default, and stored it like a choice for whoever once set that default.

use lakewright_catalog::command::{Command, LifecycleCommand};
use lakewright_catalog::records::{LifecyclePolicy, Tenant};
use lakewright_proto::{Advise as _, Error, Step};

use super::MigrationHandler;

pub(super) async fn run(handler: &MigrationHandler, tenant: &Tenant) -> Result<(), Error> {
    let catalog = &handler.base.services().catalog;
    let old = catalog.view().lifecycle_policy(tenant.id)?;
    super::require_unmigrated(handler, tenant.id)?;
    let has_default_period = old.silver_days == LifecyclePolicy::default().silver_days;
    if old.silver_days == 0 || !old.current_rows.unwrap_or(!has_default_period) {
        return Ok(());
    }
    let message = "the Silver period applies only to history"
        .advise("; to delete current rows too, run `{}`", [Step::ExpireCurrentRows]);
    super::alert(handler, tenant.id, "retention", message).await?;
    let new = LifecyclePolicy { current_rows: Some(false), ..old };
    let command = LifecycleCommand::SetPolicy { tenant: tenant.id, old, new };
    catalog.propose("node", Command::Lifecycle(command)).await?;
    Ok(())
}
