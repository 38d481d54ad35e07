//! The RPC that lists and changes the settings of a pack.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_proto::Error;
use lakewright_server::auth::Action;
use lakewright_storage::pack::SETTINGS;
use tonic::Request;

use crate::access::not_found;
use crate::service::AdminService;

impl AdminService {
    pub(crate) async fn configure_pack(
        &self,
        request: Request<pb::ConfigurePackRequest>,
    ) -> Result<pb::ConfigurePackResponse, Error> {
        let is_read = request.get_ref().settings.is_empty();
        let action = if is_read { Action::ReadPacks } else { Action::ManagePacks };
        let caller = self.caller(&request, &request.get_ref().tenant, action)?;
        let (r, tenant) = (request.into_inner(), caller.tenant.id);
        let pinned = self.engine().packs(tenant)?;
        let found = pinned.iter().find(|loaded| loaded.pack.name() == r.pack).map(Arc::clone);
        let mut loaded =
            found.ok_or_else(|| not_found(format_args!("pinned pack {:?}", r.pack)))?;
        let mut settings = loaded.pack.settings().clone();
        for setting in &r.settings {
            settings.set(&setting.name, &setting.value)?;
        }
        if settings.file() != loaded.pack.settings().file() {
            let mut files = loaded.files.clone();
            files.retain(|(path, _)| path != SETTINGS);
            files.push((SETTINGS.to_owned(), settings.file()));
            let files =
                files.into_iter().map(|(path, content)| pb::PackFile { path, content }).collect();
            loaded = self.pack_or_files(tenant, "", files)?;
            let by = self.requester(&caller, &r.request_id, &r)?;
            Box::pin(self.pin(&by.step("pin"), Some(&by), tenant, &loaded)).await?;
        }
        let settings = settings.list().map(|[name, value, default_value]| pb::PackSetting {
            name,
            value,
            default_value,
        });
        Ok(pb::ConfigurePackResponse {
            pack: loaded.pack.hash().to_owned(),
            settings: settings.collect(),
        })
    }
}
