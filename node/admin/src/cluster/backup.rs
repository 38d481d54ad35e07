//! Catalog backup RPCs, restricted to system administrators.

use std::io::Read as _;
use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::command::Command;
use lakewright_proto::{Error, ErrorCode};
use lakewright_server::auth::Action;
use lakewright_server::backup::{Backups, message};
use lakewright_server::cluster::links::Links;
use sha2::{Digest as _, Sha256};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Status};

use crate::base::Base;
use crate::convert::time;
use crate::pages::{newest_first, page};

/// Bytes per streamed message.
const CHUNK: usize = 1 << 20;

type Chunk = Result<pb::BackupChunk, Status>;

/// Handles the calls on backups.
#[derive(Clone)]
pub(crate) struct BackupHandler {
    pub base: Arc<Base>,
    pub backups: Arc<Backups>,
    pub links: Links,
}

impl BackupHandler {
    pub(crate) async fn create_backup(
        &self,
        request: Request<pb::CreateBackupRequest>,
    ) -> Result<pb::Backup, Error> {
        let caller = self.base.caller(&request, "", Action::ManageBackups)?;
        self.base
            .audit_read(&caller.principal, "copy the whole catalog to the object store")
            .await?;
        // Use a separate task so that a disconnect cannot leave a partial backup.
        let backups = Arc::clone(&self.backups);
        let written = self.base.services().work.spawn(async move { backups.create().await }).await;
        let backup = written.map_err(|e| {
            Error::new(ErrorCode::Internal, format!("the backup task failed: {e}"))
        })??;
        Ok(message(&backup))
    }

    pub(crate) async fn list_backups(
        &self,
        request: Request<pb::ListBackupsRequest>,
    ) -> Result<pb::ListBackupsResponse, Error> {
        self.base.caller(&request, "", Action::ManageBackups)?;
        let listing = self.backups.list().await?;
        let hold_end = self
            .base
            .services()
            .catalog
            .view()
            .cluster()
            .map_err(Error::from)?
            .and_then(|c| c.held_until);
        let r = request.get_ref();
        let all = Vec::from_iter(listing.backups.iter().map(message));
        let (backups, next_page_token) =
            page(all, r.page_size, &r.page_token, |b| newest_first(b.created_at) + &b.id)?;
        Ok(pb::ListBackupsResponse {
            backups,
            unreadable: listing.unreadable.iter().map(|(id, e)| format!("{id}: {e}")).collect(),
            held_until: hold_end.map(time),
            next_page_token,
        })
    }

    pub(crate) async fn verify_backup(
        &self,
        request: Request<pb::VerifyBackupRequest>,
    ) -> Result<ReceiverStream<Result<pb::BackupVerification, Status>>, Error> {
        self.base.caller(&request, "", Action::ManageBackups)?;
        let read_all = request.get_ref().read_all;
        let backups = Arc::clone(&self.backups);
        let data = self.links.data.clone();
        let stop = self.base.services().stop_fetching.clone();
        let (sender, receiver) = mpsc::channel(1);
        self.base.services().work.spawn(async move {
            if let Some(result) =
                stop.run_until_cancelled(Box::pin(backups.verify(&data, read_all))).await
            {
                // The caller may have disconnected.
                let _ = sender.send(result.map_err(Status::from)).await;
            }
        });
        Ok(ReceiverStream::new(receiver))
    }

    pub(crate) async fn export_backup(
        &self,
        request: Request<pb::ExportBackupRequest>,
    ) -> Result<ReceiverStream<Chunk>, Error> {
        let caller = self.base.caller(&request, "", Action::ManageBackups)?;
        let (mut copy, backup) = self.backups.copy().await?;
        // Write the audit entry before sending any data.
        self.base.audit_read(&caller.principal, "export the whole catalog").await?;
        let (sender, receiver) = mpsc::channel::<Chunk>(4);
        // Stops at the next chunk if the caller disconnects.
        tokio::task::spawn_blocking(move || {
            let mut next =
                pb::BackupChunk { backup: Some(message(&backup)), ..pb::BackupChunk::default() };
            let mut hasher = Sha256::new();
            loop {
                let mut data = Vec::with_capacity(CHUNK);
                if let Err(e) = (&mut copy).take(CHUNK as u64).read_to_end(&mut data) {
                    let _ = sender.blocking_send(Err(Status::unavailable(format!(
                        "cannot read the catalog snapshot: {e}"
                    ))));
                    return;
                }
                hasher.update(&data);
                let is_last = data.is_empty();
                next.data = data;
                if is_last {
                    next.sha256 = hex::encode(hasher.finalize());
                    let _ = sender.blocking_send(Ok(next));
                    return;
                }
                if sender.blocking_send(Ok(std::mem::take(&mut next))).is_err() {
                    return;
                }
            }
        });
        Ok(ReceiverStream::new(receiver))
    }

    pub(crate) async fn release_backup(
        &self,
        request: Request<pb::ReleaseBackupRequest>,
    ) -> Result<pb::ReleaseBackupResponse, Error> {
        let caller = self.base.caller(&request, "", Action::ManageBackups)?;
        let was_held = self
            .base
            .services()
            .catalog
            .view()
            .cluster()
            .map_err(Error::from)?
            .is_some_and(|c| c.held_until.is_some());
        if was_held {
            self.base.propose(&caller.principal, "", Command::HoldObjects { until: None }).await?;
        }
        Ok(pb::ReleaseBackupResponse { released: was_held })
    }
}
