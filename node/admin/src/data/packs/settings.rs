//! The RPC that lists and changes the settings of a pack.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, Requester, Resource};
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_query::LoadedPack;
use lakewright_server::auth::Action;
use lakewright_storage::pack::SETTINGS;
use tonic::Request;

use super::store::require_allowed;
use super::{PackHandler, new_record};
use crate::access::not_found;

/// Attempts of a change whose pack other calls replace. One of the calls succeeds each time.
const MAX_ATTEMPTS: usize = 16;

pub(crate) type Files = Vec<(String, Vec<u8>)>;

/// Returns the files of a pack with other settings, or `None` if it has those already.
pub(crate) fn with_settings(
    old: &LoadedPack,
    changes: &[pb::PackSetting],
) -> Result<Option<Files>, Error> {
    let mut settings = old.pack.settings().clone();
    for setting in changes {
        settings.set(&setting.name, &setting.value)?;
    }
    if settings.file() == old.pack.settings().file() {
        return Ok(None);
    }
    let mut files = old.files.clone();
    files.retain(|(path, _)| path != SETTINGS);
    files.push((SETTINGS.to_owned(), settings.file()));
    Ok(Some(files))
}

impl PackHandler {
    pub(crate) async fn configure_pack(
        &self,
        request: Request<pb::ConfigurePackRequest>,
    ) -> Result<pb::ConfigurePackResponse, Error> {
        let is_read = request.get_ref().settings.is_empty();
        let action = if is_read { Action::ReadPacks } else { Action::ManagePacks };
        let caller = self.base.caller(&request, &request.get_ref().tenant, action)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let expected = Resource::Pin(tenant, r.pack.clone()).at(&r.etag);
        let by = self.base.requester(&caller, &r.request_id, &r)?.expecting(expected);
        let edit = |old: &LoadedPack| with_settings(old, &r.settings);
        let loaded = Box::pin(self.edit_pack(by, tenant, &r.pack, &edit)).await?;
        let settings = loaded.pack.settings().list().map(|[name, value, default_value]| {
            let accepts = loaded.pack.settings().accepts(&name);
            pb::PackSetting { name, value, default_value, accepts }
        });
        let settings = settings.collect();
        let pack = loaded.pack.hash().to_owned();
        Ok(pb::ConfigurePackResponse { etag: pack.clone(), pack, settings })
    }

    /// Pins the files that `edit` derives from a pinned pack, if it changes any.
    pub(super) async fn edit_pack(
        &self,
        mut by: Requester,
        tenant: TenantId,
        name: &str,
        edit: &(dyn Fn(&LoadedPack) -> Result<Option<Files>, Error> + Sync),
    ) -> Result<Arc<LoadedPack>, Error> {
        let mut attempt = 1;
        loop {
            self.base.services().catalog.condition(by.id(), by.expected.as_ref())?;
            let old = self.pinned_pack(tenant, name)?;
            let Some(files) = edit(&old)? else { return Ok(old) };
            let result = Box::pin(self.replace_version(&by, tenant, &old, files)).await;
            let is_outdated = matches!(&result, Err(e) if e.code == ErrorCode::Conflict)
                && self.pinned_pack(tenant, name)?.pack.hash() != old.pack.hash();
            if !is_outdated || by.expected.is_some() || attempt == MAX_ATTEMPTS {
                return result;
            }
            // The catalog would repeat its refusal for the same ID.
            by = by.step("again");
            attempt += 1;
        }
    }

    fn pinned_pack(&self, tenant: TenantId, name: &str) -> Result<Arc<LoadedPack>, Error> {
        let version = self.pinned_version(tenant, name)?;
        version.ok_or_else(|| not_found(format_args!("pinned pack {name:?}")))
    }

    /// Replaces a version, unless it is no longer pinned.
    pub(crate) async fn replace_version(
        &self,
        by: &Requester,
        tenant: TenantId,
        old: &LoadedPack,
        files: Files,
    ) -> Result<Arc<LoadedPack>, Error> {
        let files = files.into_iter().map(|(path, content)| pb::PackFile { path, content });
        let new = self.pack_or_files(tenant, "", files.collect())?;
        let (tables, planned) = self.plan(tenant, &new).await?;
        require_allowed(&planned.plan)?;
        let replaced = old.pack.hash().to_owned();
        let record = new_record(&new, tenant);
        let command = Command::ReplacePack(tenant, replaced, record, tables);
        self.base.make(by, command).await?;
        self.after_pin(tenant, &new).await;
        Ok(new)
    }
}
