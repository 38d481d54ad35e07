//! The RPC that lists and changes the settings of a pack.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, Requester};
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_query::LoadedPack;
use lakewright_server::auth::Action;
use lakewright_storage::pack::SETTINGS;
use tonic::Request;

use super::new_record;
use super::store::require_allowed;
use crate::access::not_found;
use crate::service::AdminService;

/// Attempts of a change whose pack other calls replace. One of the calls succeeds each time.
const MAX_ATTEMPTS: usize = 16;

impl AdminService {
    pub(crate) async fn configure_pack(
        &self,
        request: Request<pb::ConfigurePackRequest>,
    ) -> Result<pb::ConfigurePackResponse, Error> {
        let is_read = request.get_ref().settings.is_empty();
        let action = if is_read { Action::ReadPacks } else { Action::ManagePacks };
        let caller = self.caller(&request, &request.get_ref().tenant, action)?;
        let (r, tenant) = (request.into_inner(), caller.tenant.id);
        let (mut by, mut attempt) = (self.requester(&caller, &r.request_id, &r)?, 1);
        let loaded = loop {
            let old = self.pinned_pack(tenant, &r.pack)?;
            let result = Box::pin(self.change_settings(&by, tenant, &old, &r.settings)).await;
            let is_outdated = matches!(&result, Err(e) if e.code == ErrorCode::Conflict)
                && self.pinned_pack(tenant, &r.pack)?.pack.hash() != old.pack.hash();
            if !is_outdated || attempt == MAX_ATTEMPTS {
                break result?;
            }
            // The catalog would repeat its refusal for the same ID.
            by = by.step("again");
            attempt += 1;
        };
        let settings = loaded
            .pack
            .settings()
            .list()
            .map(|[name, value, default_value]| pb::PackSetting { name, value, default_value });
        let settings = settings.collect();
        Ok(pb::ConfigurePackResponse { pack: loaded.pack.hash().to_owned(), settings })
    }

    fn pinned_pack(&self, tenant: TenantId, name: &str) -> Result<Arc<LoadedPack>, Error> {
        let pinned = self.engine().packs(tenant)?;
        let found = pinned.iter().find(|loaded| loaded.pack.name() == name).map(Arc::clone);
        found.ok_or_else(|| not_found(format_args!("pinned pack {name:?}")))
    }

    /// Replaces a version with one that has these settings, unless it is no longer pinned.
    async fn change_settings(
        &self,
        by: &Requester,
        tenant: TenantId,
        old: &Arc<LoadedPack>,
        changes: &[pb::PackSetting],
    ) -> Result<Arc<LoadedPack>, Error> {
        let mut settings = old.pack.settings().clone();
        for setting in changes {
            settings.set(&setting.name, &setting.value)?;
        }
        if settings.file() == old.pack.settings().file() {
            return Ok(Arc::clone(old));
        }
        let mut files = old.files.clone();
        files.retain(|(path, _)| path != SETTINGS);
        files.push((SETTINGS.to_owned(), settings.file()));
        let files = files.into_iter().map(|(path, content)| pb::PackFile { path, content });
        let new = self.pack_or_files(tenant, "", files.collect())?;
        let (tables, planned) = self.plan(tenant, &new).await?;
        require_allowed(&planned.plan)?;
        let (replaced, record) = (old.pack.hash().to_owned(), new_record(&new, tenant));
        let command = Command::ReplacePack(tenant, replaced, record, tables);
        self.services().catalog.require_level(command.level().max(new.pack.level()))?;
        self.make(by, command).await?;
        self.after_pin(tenant, &new).await;
        Ok(new)
    }
}
