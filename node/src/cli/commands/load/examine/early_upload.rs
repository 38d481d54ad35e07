//! Uploads a large file while it is examined.

use std::future::Future;
use std::pin::pin;
use std::time::SystemTime;

use futures::future::{select, Either};
use indicatif::ProgressBar;
use lakewright_actors::packs::infer::keys::{Choice, Identity, Load};
use lakewright_actors::packs::infer::stored::Stored;
use lakewright_actors::packs::infer::Inference;
use lakewright_connector::RawBatch;
use lakewright_proto::Error;
use tokio_util::sync::CancellationToken;

use crate::cli::client::Admin;
use crate::cli::commands::load::groups::Group;
use crate::cli::commands::load::input::Input;
use crate::cli::commands::load::plan::Plan;
use crate::cli::commands::load::upload::{self, Named, Sent};
use crate::cli::commands::load::{progress, LoadArgs};
use crate::cli::output::Output;

/// A smaller file is uploaded too quickly to benefit.
const MIN_BYTES: u64 = 16 << 20;

/// A file whose upload starts before its load is planned.
pub(in crate::cli::commands::load) struct EarlyUpload {
    input: Input,
    bytes: u64,
    modified: SystemTime,
    upload: String,
    /// Whether rows are expected to be identified by position, which determines the file's name.
    by_path: bool,
}

/// Returns the size and modification time of a local file.
fn version(input: &Input) -> Option<(u64, SystemTime)> {
    let metadata = std::fs::metadata(input.path.as_deref()?).ok()?;
    Some((metadata.len(), metadata.modified().ok()?))
}

impl EarlyUpload {
    /// Prepares the upload if the group is one large local file.
    pub async fn of(group: &Group, args: &LoadArgs, stored: Option<&Stored>) -> Option<Self> {
        let [input] = group.inputs.as_slice() else { return None };
        let (bytes, modified) = version(input).filter(|found| found.0 >= MIN_BYTES)?;
        let by_path = match stored {
            _ if args.append || args.hints.choice() != Choice::Automatic => false,
            Some(stored) => stored.identity == Identity::Position,
            None => {
                let mut first = Inference::default();
                let take = |batch: RawBatch| {
                    first.take_with(&batch, |_, _, _| {});
                    Ok(first.is_empty())
                };
                input.read(take).await.ok()?;
                let load = Load { choice: &Choice::Automatic, stored, replaces: args.replace };
                load.candidate(&first.finish(&group.name, args.hints.answers())).ok()?.is_empty()
            }
        };
        let upload = upload::unique(&group.name);
        Some(Self { input: input.clone(), bytes, modified, upload, by_path })
    }

    /// Uploads the file during `planning`, and adds it to the plan. It is deleted if the load is
    /// refused or needs another name. A failed upload is left for the load to repeat.
    pub async fn during(
        self,
        out: Output,
        admin: &Admin,
        tenant: &str,
        planning: impl Future<Output = Result<Plan, Error>> + Unpin,
    ) -> Result<Plan, Error> {
        let (bar, stop) = (ProgressBar::hidden(), CancellationToken::new());
        let fits = |planned: &Result<Plan, Error>| {
            planned.as_ref().is_ok_and(|p| (p.found.identity == Identity::Position) == self.by_path)
        };
        let sending = pin!(self.send(admin, tenant, &bar, &stop));
        let (planned, sent) = match select(planning, sending).await {
            Either::Left((planned, sending)) => {
                if fits(&planned) {
                    progress::uploading(out, &bar, self.bytes);
                } else {
                    stop.cancel();
                }
                (planned, sending.await)
            }
            Either::Right((sent, planning)) => (planning.await, sent),
        };
        bar.finish_and_clear();
        let is_unchanged = version(&self.input) == Some((self.bytes, self.modified));
        let sent = sent.filter(|_| fits(&planned) && is_unchanged);
        if sent.is_none() {
            // An upload that cannot be deleted expires.
            let _ = upload::clear(admin, tenant, &self.upload).await;
        }
        planned.map(|plan| Plan { sent, ..plan })
    }

    async fn send(
        &self,
        admin: &Admin,
        tenant: &str,
        bar: &ProgressBar,
        stop: &CancellationToken,
    ) -> Option<Sent> {
        let (inputs, by_path) = ([self.input.clone()], self.by_path);
        // The name may include a checksum of the file.
        let name = move || upload::names(&inputs, by_path).ok()?.pop().map(|file| file.name);
        let name = tokio::task::spawn_blocking(name).await.ok()??;
        let file = Named { name, path: self.input.path.as_deref()?, input: &self.input };
        Box::pin(upload::send_file(admin, tenant, &self.upload, &file, bar, stop)).await.ok()?;
        Some(Sent { upload: self.upload.clone(), file: file.name })
    }
}
