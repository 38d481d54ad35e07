//! Puts files in the object store, where the node that runs the connector can read them. A lake on
//! the spool's file system shares the spooled files, and any other gets copies.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use futures::future::{BoxFuture, Shared};
use futures::{FutureExt as _, StreamExt as _, TryStreamExt as _};
use lakewright_api::admin::LoadProgress;
use lakewright_connector::names::sanitize;
use lakewright_proto::{Error, ErrorCode, boxed};
use lakewright_storage::integrity::blocks::BlockSums;
use lakewright_storage::object::Store;
use lakewright_storage::paths;
use object_store::{ObjectStoreExt as _, WriteMultipart};
use parking_lot::Mutex;
use tokio_util::sync::CancellationToken;

use crate::client::{Client, PROGRESS, stage};
use crate::decode::input::Input;
use crate::host::Lake;
use crate::internal;

const PART_BYTES: usize = 8 << 20;
/// The number of parts that are stored at a time.
const PARTS: usize = 3;

/// A spooled file.
#[derive(Clone, PartialEq)]
struct Spooled {
    /// Its name in the upload.
    name: String,
    path: PathBuf,
    sums: Option<Arc<BlockSums>>,
}

impl Spooled {
    fn of(input: &Input) -> Option<Self> {
        let path = input.file.path.clone()?;
        Some(Self { name: input.name.clone(), path, sums: input.file.sums.clone() })
    }

    /// Returns whether the store has taken the file itself into the upload at `prefix`.
    async fn link(&self, store: &Store, prefix: &str) -> Result<bool, Error> {
        let Some(sums) = &self.sums else { return Ok(false) };
        let key = format!("{prefix}/{}", object_store::path::Path::from(self.name.as_str()));
        store.link(&key, &self.path, sums).await.map_err(store_error)
    }
}

/// The files of one run.
#[derive(Clone)]
struct Upload {
    name: String,
    files: Vec<Spooled>,
    copied: Arc<AtomicU64>,
    done: Shared<BoxFuture<'static, Result<(), Error>>>,
}

/// The uploads of a load.
#[derive(Default)]
pub(crate) struct Uploads {
    all: Mutex<Vec<Upload>>,
    stop: CancellationToken,
}

impl Uploads {
    /// Starts to store the files in the background, unless that has already begun.
    fn upload(&self, lake: &Lake, table: &str, inputs: &[Input]) -> Result<Upload, Error> {
        let mut files: Vec<_> = inputs.iter().filter_map(Spooled::of).collect();
        files.dedup();
        let mut all = self.all.lock();
        if let Some(existing) = all.iter().find(|upload| upload.files == files) {
            return Ok(existing.clone());
        }
        let name = format!("{}-{}", sanitize(table), uuid::Uuid::new_v4().simple());
        let store = lake.services.store.clone();
        let prefix = paths::uploads(lake.tenant, &name);
        let place = store.below(&prefix)?;
        let copied = Arc::<AtomicU64>::default();
        let owned_files = files.clone();
        let count = Arc::clone(&copied);
        let stop = self.stop.clone();
        let task = tokio::spawn(async move {
            for file in owned_files {
                if !stop.is_cancelled() && file.link(&store, &prefix).await? {
                    count.fetch_add(size(&file.path), Ordering::Relaxed);
                } else {
                    copy(&place, &file.name, &file.path, &count, &stop).await?;
                }
            }
            Ok::<(), Error>(())
        });
        let done = async { task.await.map_err(internal)? }.boxed().shared();
        let upload = Upload { name, files, copied, done };
        all.push(upload.clone());
        Ok(upload)
    }

    /// Starts an upload that will probably be needed.
    pub fn prepare(&self, lake: &Lake, table: &str, inputs: &[Input]) -> Result<(), Error> {
        self.upload(lake, table, inputs).map(drop)
    }

    /// Returns the name of a complete upload of these inputs.
    pub async fn store(
        &self,
        lake: &Lake,
        client: &Client,
        table: &str,
        inputs: &[Input],
    ) -> Result<String, Error> {
        let Upload { name, files, copied, done: task } = self.upload(lake, table, inputs)?;
        let total = files.iter().map(|file| size(&file.path)).sum();
        loop {
            let done = copied.load(Ordering::Relaxed);
            client.progress(LoadProgress { done, ..stage("uploading", table, total) });
            if let Ok(outcome) = tokio::time::timeout(PROGRESS, task.clone()).await {
                return outcome.map(|()| name);
            }
        }
    }

    /// Stops copying and deletes all uploads.
    pub async fn clear(&self, lake: &Lake) {
        self.stop.cancel();
        let all = std::mem::take(&mut *self.all.lock());
        for upload in all {
            // The load has reported any failure that mattered.
            let _ = upload.done.await;
            delete_upload(lake, &upload.name).await;
        }
    }
}

pub(crate) fn size(file: &Path) -> u64 {
    std::fs::metadata(file).map_or(0, |m| m.len())
}

fn store_error(e: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::Unavailable, format!("the file could not be stored: {e}"))
}

async fn read_part(path: PathBuf, at: u64, bytes: usize) -> Result<Vec<u8>, Error> {
    use std::os::unix::fs::FileExt as _;
    let read = tokio::task::spawn_blocking(move || {
        let mut part = vec![0; bytes];
        std::fs::File::open(path)?.read_exact_at(&mut part, at).map(|()| part)
    });
    read.await.map_err(internal)?.map_err(store_error)
}

async fn copy(
    place: &Store,
    name: &str,
    path: &Path,
    copied: &AtomicU64,
    stop: &CancellationToken,
) -> Result<(), Error> {
    let total = std::fs::metadata(path).map_err(store_error)?.len();
    let key = object_store::path::Path::from(name);
    if total <= PART_BYTES as u64 && !stop.is_cancelled() {
        let whole = read_part(path.to_owned(), 0, total as usize).await?;
        place.inner().put(&key, whole.into()).await.map_err(store_error)?;
        copied.fetch_add(total, Ordering::Relaxed);
        return Ok(());
    }
    let upload = place.inner().put_multipart(&key).await.map_err(store_error)?;
    let mut write = WriteMultipart::new_with_chunk_size(upload, PART_BYTES);
    for at in (0..total).step_by(PART_BYTES) {
        let bytes = (total - at).min(PART_BYTES as u64);
        let part = match write.wait_for_capacity(PARTS).await {
            _ if stop.is_cancelled() => Err(store_error("the load has ended")),
            Ok(()) => read_part(path.to_owned(), at, bytes as usize).await,
            Err(e) => Err(store_error(e)),
        };
        match part {
            Ok(part) => write.put(part.into()),
            Err(e) => {
                // If the abort fails, the store's lifecycle rules must remove the parts.
                let _ = write.abort().await;
                return Err(e);
            }
        }
        copied.fetch_add(bytes, Ordering::Relaxed);
    }
    write.finish().await.map(drop).map_err(store_error)
}

/// Deletes the files of an upload. Any that remain expire after a day.
#[boxed]
pub async fn delete_upload(lake: &Lake, name: &str) {
    if lake.services.check_store().await.is_err() {
        return;
    }
    let store = lake.services.store.inner();
    let place = object_store::path::Path::from(paths::uploads(lake.tenant, name));
    let keys = store.list(Some(&place)).map_ok(|object| object.location).boxed();
    if let Err(e) = store.delete_stream(keys).try_collect::<Vec<_>>().await {
        tracing::warn!(error = %e, "cannot delete an uploaded file; it will expire after a day");
    }
}
