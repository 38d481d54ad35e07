//! Replaces the files of a pack that a tenant has written.

use lakewright_actors::packs::tables::plan_for;
use lakewright_catalog::command::{Command, PinViews};
use lakewright_proto::{Error, TenantId, invalid};
use lakewright_query::LoadedPack;
use lakewright_server::packs::BUILTIN;
use lakewright_storage::pack::Pack;

use super::{MigrationHandler, builtin, require_unmigrated};
use crate::data::packs::new_record;
use crate::data::packs::settings::Files;

/// The views have their own step, and an unedited built-in pack must stay so to follow the release.
pub(super) fn is_written_by_tenant(pack: &LoadedPack) -> bool {
    pack.pack.name() != PinViews::PACK && !pack.is_builtin(BUILTIN) && !builtin::is_released(pack)
}

/// Pins other files for a pack that the tenant has written, without checking its marts and metrics.
pub(super) async fn replace(
    handler: &MigrationHandler,
    tenant: TenantId,
    old: &LoadedPack,
    files: Files,
) -> Result<(), Error> {
    if files == old.files || !is_written_by_tenant(old) {
        return Ok(());
    }
    require_unmigrated(handler, tenant)?;
    let pack = Pack::parse(&files)
        .map_err(|faults| invalid(format!("migrated pack {} has {faults}", old.pack.name())))?;
    let (tables, _) = plan_for(handler.base.services(), tenant, &pack)?;
    let record = new_record(&LoadedPack::new(pack, files), tenant);
    let command = Command::ReplacePack(tenant, old.pack.hash().to_owned(), record, tables);
    handler.base.services().catalog.propose("node", command).await?;
    Ok(())
}
