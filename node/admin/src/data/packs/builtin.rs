//! Records which of the pinned packs are built in and unedited.

use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::Tenant;
use lakewright_proto::{Error, Feature, TenantId};
use lakewright_query::LoadedPack;
use lakewright_server::packs::BUILTIN;

use super::PackHandler;
use crate::base::Base;

impl PackHandler {
    /// Records that a pinned pack is built in, if it is.
    pub(crate) async fn note_builtin(
        &self,
        tenant: TenantId,
        pack: &LoadedPack,
    ) -> Result<(), Error> {
        let catalog = &self.base.services().catalog;
        if !pack.is_builtin(BUILTIN) || !catalog.supports(Feature::Version2)? {
            return Ok(());
        }
        let record = catalog.view().get::<Tenants>(&tenant)?;
        if record.is_some_and(|record| !is_noted(&record, pack)) {
            note(&self.base, tenant, pack).await?;
        }
        Ok(())
    }
}

pub(crate) fn is_noted(tenant: &Tenant, pack: &LoadedPack) -> bool {
    tenant.builtin_packs.get(pack.pack.name()).is_some_and(|digest| *digest == pack.digest())
}

pub(crate) async fn note(base: &Base, tenant: TenantId, pack: &LoadedPack) -> Result<(), Error> {
    let name = pack.pack.name().to_owned();
    let command = Command::NoteBuiltinPack { tenant, name, digest: pack.digest() };
    base.services().catalog.propose("node", command).await?;
    Ok(())
}
