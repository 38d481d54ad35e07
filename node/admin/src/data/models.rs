//! Upload validation and listing of embedding models.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_api::admin as pb;
use lakewright_proto::{Advise as _, Error, ErrorCode, Step, TenantId};
use lakewright_search::encoder::{CONFIG, OPTIONAL, TOKENIZER, WEIGHTS};
use lakewright_search::models::is_valid_name;
use lakewright_server::auth::Action;
use lakewright_storage::integrity::sidecar::is_sidecar;
use lakewright_storage::paths;
use object_store::ObjectStoreExt as _;
use object_store::path::Path;
use tonic::Request;

use crate::base::Base;
use crate::convert::time;
use crate::pages::page;

fn store_error(e: &object_store::Error) -> Error {
    Error::new(ErrorCode::Unavailable, format!("cannot access models in the object store: {e}"))
        .caused_by(e)
}

/// Handles the calls on embedding models.
#[derive(Clone)]
pub(crate) struct ModelHandler {
    pub base: Arc<Base>,
}

impl ModelHandler {
    /// Validates an upload and returns the model's path. A complete model is immutable because
    /// nodes cache it and stored vectors depend on it.
    pub(crate) async fn model_upload_path(
        &self,
        tenant: TenantId,
        first: &pb::UploadFileRequest,
    ) -> Result<String, Error> {
        let name = &first.upload;
        if !is_valid_name(name) {
            let message = "a model name may contain only letters, digits, '_', '.' and '-'";
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        let mut files = [CONFIG, TOKENIZER, WEIGHTS].into_iter().chain(OPTIONAL);
        if !first.clear && files.all(|file| file != first.file) {
            let message = format!("{:?} is not a supported model file", first.file);
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        let place = paths::model(tenant, name);
        let config = Path::from(format!("{place}/{CONFIG}"));
        let store = self.base.services().store.inner();
        if first.clear && store.list(Some(&Path::from(place.as_str()))).next().await.is_none() {
            let message =
                format!("model {name} does not exist").advise("; see `{}`", [Step::ListModels]);
            return Err(Error::new(ErrorCode::NotFound, message));
        }
        match store.head(&config).await {
            Ok(_) if !first.clear => {
                let message = format!("model {name} already exists").advise(
                    "; run `{}` first, or choose another name",
                    [Step::RemoveModel.on(name)],
                );
                Err(Error::new(ErrorCode::AlreadyExists, message))
            }
            Ok(_) | Err(object_store::Error::NotFound { .. }) => Ok(place),
            Err(e) => Err(store_error(&e)),
        }
    }

    pub(crate) async fn list_models(
        &self,
        request: Request<pb::ListModelsRequest>,
    ) -> Result<pb::ListModelsResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadPacks)?;
        let r = request.into_inner();
        let system = self.base.services().cluster.system_tenant;
        let mut models: BTreeMap<String, pb::Model> = BTreeMap::new();
        // A tenant's model overrides a shared model of the same name.
        for tenant in [system, caller.tenant.id] {
            for (name, model) in self.models(tenant).await? {
                models.insert(name, pb::Model { common: tenant == system, ..model });
            }
        }
        let (models, next_page_token) =
            page(models.into_values().collect(), r.page_size, &r.page_token, |model| {
                model.name.clone()
            })?;
        Ok(pb::ListModelsResponse { models, next_page_token })
    }

    /// Returns a tenant's fully uploaded models.
    async fn models(&self, tenant: TenantId) -> Result<BTreeMap<String, pb::Model>, Error> {
        let root = paths::models(tenant);
        let mut listing = self.base.services().store.inner().list(Some(&Path::from(root.as_str())));
        let mut models: BTreeMap<String, pb::Model> = BTreeMap::new();
        while let Some(file) = listing.try_next().await.map_err(|e| store_error(&e))? {
            let rest = file.location.as_ref().strip_prefix(&root).unwrap_or_default();
            let Some((name, file_name)) =
                rest.strip_prefix("/model=").and_then(|rest| rest.split_once('/'))
            else {
                continue;
            };
            if is_sidecar(file_name) {
                continue;
            }
            let model = models.entry(name.to_owned()).or_default();
            model.name = name.to_owned();
            model.bytes += file.size;
            if file_name == CONFIG {
                model.added_at = Some(time(file.last_modified.timestamp_micros()));
            }
        }
        models.retain(|_, model| model.added_at.is_some());
        Ok(models)
    }
}
