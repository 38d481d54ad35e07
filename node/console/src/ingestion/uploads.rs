//! Keeps uploaded files in the lake between their preview and their load, so that any node can
//! take the next step.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use lakewright_storage::clock::{cluster_us, now_us};
use lakewright_storage::paths;
use lakewright_storage::waiting::{self, Part};
use object_store::buffered::BufWriter;
use tokio::io::AsyncWriteExt as _;
use tokio::task::JoinHandle;

use super::loader::{self, Files, LoadOptions, Report};
use super::multipart::{Multipart, write_error};
use super::upload_state::{SavedState, State, Step};
use crate::web::backend::Admin;
use crate::web::{Context, Error, Result};

pub(super) const MAX_UPLOAD_BYTES: u64 = 1 << 30;
const MAX_TENANT_BYTES: u64 = 2 << 30;
const MAX_NODE_BYTES: u64 = 8 << 30;
/// The smallest charge for an upload, which makes the budgets limit their number too.
const MIN_CHARGE: u64 = 4 << 20;
const MAX_FILES: usize = 1_000;
/// Leaves room for the prefix that `load` adds.
const MAX_NAME_BYTES: usize = 200;
/// Releases the tables of a load whose run waits indefinitely.
const LOAD_TIMEOUT: Duration = Duration::from_secs(3_600);
/// The size of a part of a stored file, and the number that are sent at a time.
const PART_BYTES: usize = 8 << 20;
const PARTS: usize = 2;
/// The states that are read at a time.
const READS: usize = 8;

/// The files of one form submission.
pub(super) struct Upload {
    pub id: String,
    saved: SavedState,
}

fn expired() -> Error {
    Error::not_found("the upload has expired; choose the files again")
}

/// Returns the prefix of the user's uploads in the selected tenant.
fn own_prefix(cx: &Context) -> Result<String> {
    let tenant = cx.session.tenant.id.parse().map_err(|_| Error::internal("invalid tenant ID"))?;
    Ok(format!("{}/{}", paths::waiting_uploads(tenant), cx.user_id()))
}

impl Upload {
    /// Returns the upload that the route names.
    pub async fn get(cx: &Context) -> Result<Self> {
        let id = cx.path("id");
        if id.len() != 32 || !id.bytes().all(|digit| digit.is_ascii_hexdigit()) {
            return Err(expired());
        }
        Self::read(cx, format!("{}/{id}", own_prefix(cx)?)).await?.ok_or_else(expired)
    }

    async fn read(cx: &Context, folder: String) -> Result<Option<Self>> {
        let id = folder.rsplit('/').next().unwrap_or_default().to_owned();
        let saved = SavedState::read(&cx.session.backend.lake, folder).await?;
        Ok(saved.map(|saved| Self { id, saved }))
    }

    /// Returns the user's uploads that are completely received and not loaded, newest first.
    pub async fn pending(cx: &Context) -> Result<Vec<Self>> {
        let mut listed = waiting::list(&cx.session.backend.lake, &own_prefix(cx)?).await?;
        listed.retain(|listed_upload| listed_upload.reservation().is_some());
        let reads = stream::iter(listed.into_iter().rev())
            .map(|listed_upload| Self::read(cx, listed_upload.folder));
        let all: Vec<_> = reads.buffered(READS).try_collect().await?;
        Ok(all
            .into_iter()
            .flatten()
            .filter(|upload| upload.state().step() != Step::Loaded)
            .collect())
    }

    pub fn state(&self) -> &State {
        &self.saved.state
    }

    /// Stores the files of a form, which has this many bytes.
    pub async fn receive(cx: &Context, bytes: u64, form: &mut Multipart) -> Result<Self> {
        let mut upload = Self::create(cx, bytes).await?;
        let folder = upload.saved.folder.clone();
        let names = upload.saved.renewing(store_files(cx, &folder, form)).await;
        upload.complete(names).await
    }

    /// Stores the file whose load withdraws the record at `address`.
    pub async fn correct(
        cx: &Context,
        name: String,
        text: String,
        address: String,
    ) -> Result<Self> {
        let mut upload = Self::create(cx, text.len() as u64).await?;
        upload.saved.state.corrects = Some(address);
        let key = Part::File(0).key(&upload.saved.folder);
        let stored = upload.saved.store.put(&key, text.into()).await;
        upload.complete(stored.map(|()| vec![name]).map_err(Error::from)).await
    }

    async fn create(cx: &Context, bytes: u64) -> Result<Self> {
        // The time orders the listing.
        let id = format!("{:016x}{:016x}", cluster_us(), rand::random::<u64>());
        let folder = format!("{}/{id}", own_prefix(cx)?);
        let mut upload =
            Self { id, saved: SavedState::new(cx.session.backend.lake.clone(), folder) };
        let reserved = upload.reserve(cx, bytes).await;
        if reserved.is_err() {
            upload.delete(|_| true).await;
        }
        reserved.map(|()| upload)
    }

    /// The reservation precedes the count, so that simultaneous uploads cannot exceed a budget.
    async fn reserve(&mut self, cx: &Context, bytes: u64) -> Result<()> {
        let lake = &cx.session.backend.lake;
        let node = &cx.session.backend.node;
        let reservation = Part::Reservation { node: node.clone(), bytes };
        lake.put(&reservation.key(&self.saved.folder), Bytes::new()).await?;
        self.saved.save().await?;
        let prefix = own_prefix(cx)?;
        let tenant = prefix.trim_end_matches(|c| c != '/');
        let mut of_node = 0;
        let mut of_tenant = 0;
        for upload in waiting::list_all(lake).await? {
            if upload.is_expired(now_us()) {
                continue;
            }
            let (receiver, bytes) = upload.reservation().unwrap_or_default();
            of_node += if receiver == node { bytes.max(MIN_CHARGE) } else { 0 };
            of_tenant += if upload.folder.starts_with(tenant) { bytes.max(MIN_CHARGE) } else { 0 };
        }
        if of_node > MAX_NODE_BYTES || of_tenant > MAX_TENANT_BYTES {
            let message = "too many uploads await loading; load or discard some, or retry later";
            return Err(tonic::Status::resource_exhausted(message).into());
        }
        Ok(())
    }

    /// Records the names of the stored files, or deletes the upload.
    async fn complete(mut self, names: Result<Vec<String>>) -> Result<Self> {
        let failure = match names {
            Ok(names) => {
                self.saved.state.files = names;
                self.saved.state.set_step(Step::Ready);
                match self.saved.save().await {
                    Ok(true) => return Ok(self),
                    Ok(false) => expired(),
                    Err(e) => e.into(),
                }
            }
            Err(e) => e,
        };
        self.delete(|_| true).await;
        Err(failure)
    }

    async fn delete(&self, is_selected: fn(&Part) -> bool) {
        if let Err(e) = waiting::delete(&self.saved.store, &self.saved.folder, is_selected).await {
            tracing::warn!(error = %e, "cannot delete an upload; it will expire");
        }
    }

    /// Moves on from [`Step::Ready`]. Returns false at any other step, as after a double click.
    async fn advance(&mut self, step: Step) -> Result<bool> {
        let state = &mut self.saved.state;
        if state.step() != Step::Ready {
            return Ok(false);
        }
        state.set_step(step);
        state.report = Report::default();
        state.error = String::new();
        Ok(self.saved.save().await?)
    }

    /// Deletes the upload, unless it is busy or loaded.
    pub async fn discard(mut self) -> Result<bool> {
        let is_discarded = self.advance(Step::Discarded).await?;
        if is_discarded {
            self.delete(|_| true).await;
        }
        Ok(is_discarded)
    }

    /// Starts a preview or a load, which continues if the browser disconnects. The outer task
    /// records the step, and gives the task of the work unless another request has started one.
    pub fn start(
        mut self,
        cx: &Context,
        step: Step,
        options: LoadOptions,
    ) -> JoinHandle<Result<Option<JoinHandle<()>>>> {
        let admin = cx.admin();
        let tenant = cx.session.tenant.id.clone();
        tokio::spawn(async move {
            self.saved.state.options = options;
            if !self.advance(step).await? {
                return Ok(None);
            }
            Ok(Some(tokio::spawn(self.run(admin, tenant, step == Step::Previewing))))
        })
    }

    async fn run(mut self, admin: Admin, tenant: String, is_preview: bool) {
        let SavedState { store, folder, state, .. } = &self.saved;
        let files = Files {
            store: store.clone(),
            folder: folder.clone(),
            names: state.files.clone(),
            corrects: state.corrects.clone(),
        };
        let loading =
            Box::pin(loader::load(admin, state.options.message(&tenant, is_preview), files));
        let result = self.saved.renewing(tokio::time::timeout(LOAD_TIMEOUT, loading)).await;
        let result = result.unwrap_or_else(|_| {
            Err("the load was cancelled after an hour; check the table's runs".into())
        });
        let is_loaded =
            !is_preview && result.as_ref().is_ok_and(|report| report.question.is_none());
        if is_loaded {
            self.delete(|part| !matches!(part, Part::State(_))).await;
        }
        let state = &mut self.saved.state;
        state.set_step(if is_loaded { Step::Loaded } else { Step::Ready });
        match result {
            Ok(report) => state.report = report,
            Err(why) => state.error = lakewright_api::advice::text(why, &mut state.report.advice),
        }
        if let Err(e) = self.saved.save().await {
            tracing::warn!(error = %e, "cannot store the result of an upload");
        }
    }
}

/// Stores the form's files, and returns their names.
async fn store_files(cx: &Context, folder: &str, form: &mut Multipart) -> Result<Vec<String>> {
    let mut names = Vec::<String>::new();
    while let Some(name) = form.next_file().await? {
        let is_forbidden = |c: char| c == '/' || c.is_control();
        if name.starts_with('.') || name.contains(is_forbidden) || name.len() > MAX_NAME_BYTES {
            return Err(Error::invalid(format!(
                "invalid file name {name:?}; use at most {MAX_NAME_BYTES} bytes, without a \
                 slash or a leading dot"
            )));
        }
        if names.contains(&name) {
            return Err(Error::invalid(format!("two files are named {name:?}; rename one")));
        }
        if names.len() == MAX_FILES {
            return Err(Error::invalid(format!("choose at most {MAX_FILES} files at a time")));
        }
        let lake = cx.session.backend.lake.inner();
        let key = Part::File(names.len()).key(folder);
        let mut file = BufWriter::with_capacity(Arc::clone(lake), key.into(), PART_BYTES)
            .with_max_concurrency(PARTS);
        if let Err(e) = form.copy(&mut file).await {
            // If this fails, the sweep of incomplete uploads aborts it.
            let _ = file.abort().await;
            return Err(e);
        }
        file.shutdown().await.map_err(|e| write_error(&e))?;
        names.push(name);
    }
    if names.is_empty() {
        return Err(Error::invalid("choose at least one file"));
    }
    Ok(names)
}
