//! Uploads data and model files to the object store, where every node can read them.

use std::sync::Arc;

use futures::TryStreamExt as _;
use lakewright_api::admin as pb;
use lakewright_connector::names::is_upload_name;
use lakewright_proto::{Error, ErrorCode};
use lakewright_search::models::MAX_MODEL_BYTES;
use lakewright_server::auth::Action;
use lakewright_storage::paths;
use object_store::path::Path;
use object_store::{ObjectStoreExt as _, WriteMultipart};
use tonic::{Request, Streaming};

use crate::access::Caller;
use crate::base::Base;
use crate::data::models::ModelHandler;
use crate::retries::Retries;

/// Multipart upload part size and concurrency.
const PART: (usize, usize) = (8 << 20, 3);
/// Maximum file size. Larger files must be read in place by a connector.
const MAX_BYTES: u64 = 64 << 30;

fn refused(why: impl Into<String>) -> Error {
    Error::new(ErrorCode::InvalidArgument, why)
}

fn broken(e: &tonic::Status) -> Error {
    refused(format!("the upload was interrupted: {}", e.message()))
}

fn store_error(e: &object_store::Error) -> Error {
    Error::new(ErrorCode::Unavailable, format!("the file could not be stored: {e}")).caused_by(e)
}

/// Receives uploaded files.
#[derive(Clone)]
pub(crate) struct UploadHandler {
    pub base: Arc<Base>,
    pub retries: Arc<Retries>,
    pub models: Arc<ModelHandler>,
}

impl UploadHandler {
    pub(crate) async fn upload_file(
        &self,
        request: Request<Streaming<pb::UploadFileRequest>>,
    ) -> Result<pb::UploadFileResponse, Error> {
        let (metadata, extensions, mut pieces) = request.into_parts();

        let Some(mut first) = pieces.try_next().await.map_err(|e| broken(&e))? else {
            return Err(refused("the upload does not specify a file"));
        };
        let request = Request::from_parts(metadata, extensions, ());
        let action = if first.model { Action::ManageModels } else { Action::ManageConnectors };
        let caller = self.base.caller(&request, &first.tenant, action)?;
        let id = self.retries.retryable(Some(&caller.principal), "upload_file", &mut first)?;
        let handler = self.clone();
        self.retries
            .once(id, Box::pin(async move { handler.store_upload(&caller, first, pieces).await }))
            .await
    }

    async fn store_upload(
        &self,
        caller: &Caller,
        first: pb::UploadFileRequest,
        mut pieces: Streaming<pb::UploadFileRequest>,
    ) -> Result<pb::UploadFileResponse, Error> {
        let store = self.base.services().store.inner().clone();
        let place = if first.model {
            Path::from(self.models.model_upload_path(caller.tenant.id, &first).await?)
        } else if is_upload_name(&first.upload) {
            Path::from(paths::uploads(caller.tenant.id, &first.upload))
        } else {
            return Err(refused(
                "an upload name may contain only lower-case letters, digits, '_', '.' and '-'",
            ));
        };
        if first.clear {
            let old = store.list(Some(&place)).map_ok(|o| o.location);
            old.try_for_each_concurrent(8, |at| {
                let store = store.clone();
                async move { store.delete(&at).await }
            })
            .await
            .map_err(|e| store_error(&e))?;
        }
        if first.file.is_empty() {
            return Ok(pb::UploadFileResponse { bytes: 0 });
        }
        if first.file.split('/').any(|part| part.is_empty() || part.starts_with('.')) {
            return Err(refused(format!(
                "invalid file name {:?}; path components must not be empty or start with '.'",
                first.file
            )));
        }
        let path = first.file.split('/').fold(place, |place, part| place.join(part));
        let upload = store.put_multipart(&path).await.map_err(|e| store_error(&e))?;
        let mut write = WriteMultipart::new_with_chunk_size(upload, PART.0);
        let (maximum, why) = match first.model {
            true => (MAX_MODEL_BYTES, "use a smaller model"),
            false => (MAX_BYTES, "create a connector that reads it in place"),
        };
        let mut bytes = 0u64;
        let mut piece = Some(first);
        let taken = loop {
            let Some(now) = piece.take() else { break Ok(()) };
            bytes += now.data.len() as u64;
            if bytes > maximum {
                let maximum = maximum >> 30;
                break Err(refused(format!(
                    "the file exceeds the upload limit of {maximum} GiB; {why}"
                )));
            }
            if let Err(e) = write.wait_for_capacity(PART.1).await {
                break Err(store_error(&e));
            }
            write.put(now.data.into());
            piece = match pieces.try_next().await {
                Ok(next) => next,
                Err(e) => break Err(broken(&e)),
            };
        };
        if let Err(e) = taken {
            // If the abort fails, the store's lifecycle rules must remove the parts.
            let _ = write.abort().await;
            return Err(e);
        }
        write.finish().await.map_err(|e| store_error(&e))?;
        Ok(pb::UploadFileResponse { bytes })
    }
}
