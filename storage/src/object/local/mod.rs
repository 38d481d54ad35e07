//! A local directory as an object store whose puts survive a power cut: the bytes are written to
//! a staging file, fsynced, moved to their key, and the directory is fsynced.

pub(crate) mod mounted;

use std::fmt;
use std::fs::{self, File};
use std::io::{self, Write};
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::{Path as FsPath, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use async_trait::async_trait;
use bytes::Bytes;
use futures::FutureExt;
use futures::stream::BoxStream;
use object_store::local::LocalFileSystem;
use object_store::path::Path;
use object_store::{
    CopyOptions, Error, GetOptions, GetResult, ListResult, MultipartUpload, ObjectMeta,
    ObjectStore, PutMode, PutMultipartOptions, PutOptions, PutPayload, PutResult, Result,
    UploadPart,
};
use uuid::Uuid;

use mounted::Mounted;

/// The staging directory, relative to the root.
const STAGING: &str = "_lakewright/staging";
/// Unfinished puts older than this belong to a process that died.
const STAGING_AGE: Duration = Duration::from_secs(3600);
/// The bytes that a disk writes atomically.
const SECTOR_BYTES: usize = 512;

/// Marks a put that a power cut may undo or leave empty, and that therefore needs no fsync.
#[derive(Clone, Copy)]
pub(super) struct Unsynced;

/// A local directory with durable, atomic puts.
#[derive(Debug)]
pub struct DurableLocal {
    inner: LocalFileSystem,
    root: Arc<Mounted>,
}

impl DurableLocal {
    /// Opens or creates the directory and removes stale staging files.
    pub fn open(root: &FsPath) -> Result<Self> {
        // Only the root is private, so that an operator can open the whole lake to a group.
        if !root.is_dir() {
            make_dirs(root)
                .and_then(|()| fs::set_permissions(root, fs::Permissions::from_mode(0o700)))
                .map_err(|e| io_error("creating", root, e))?;
        }
        let staging = root.join(STAGING);
        make_dirs(&staging).map_err(|e| io_error("creating", &staging, e))?;
        let old = SystemTime::now() - STAGING_AGE;
        for entry in fs::read_dir(&staging).map_err(|e| io_error("listing", &staging, e))?.flatten()
        {
            let path = entry.path();
            let is_old = entry.metadata().and_then(|m| m.modified()).is_ok_and(|t| t < old);
            // Another node's write also looks old if this clock is ahead of the file system's.
            if is_old && matches!(is_locked(&path), Ok(false)) {
                match fs::remove_file(&path) {
                    Err(e) if e.kind() == io::ErrorKind::NotFound => {}
                    result => result.map_err(|e| io_error("removing", &path, e))?,
                }
            }
        }
        let mounted =
            Mounted::new(root).map_err(|e| io_error("reading the metadata of", root, e))?;
        Ok(Self { inner: LocalFileSystem::new_with_prefix(root)?, root: Arc::new(mounted) })
    }

    fn stage(root: &Mounted) -> Result<(File, PathBuf)> {
        root.check().map_err(|e| io_error("writing to", root.path(), e))?;
        // Names that end in `#digits` are invisible to listings.
        let path = root.path().join(STAGING).join(format!("put#{}", Uuid::new_v4().as_u128()));
        let file = File::create_new(&path).map_err(|e| io_error("creating", &path, e))?;
        // The lock marks the write as in progress. Not every file system has locks.
        let _ = file.lock();
        Ok((file, path))
    }

    /// Durably gives a file on the same file system a second name, as an object.
    pub(super) async fn link(&self, file: PathBuf, location: &Path) -> Result<()> {
        let dest = self.inner.path_to_filesystem(location)?;
        let root = Arc::clone(&self.root);
        blocking(move || {
            let parent = dest.parent().unwrap_or(&dest);
            root.check()
                .and_then(|()| make_dirs(parent))
                .and_then(|()| fs::hard_link(&file, &dest))
                .and_then(|()| File::open(&dest)?.sync_all())
                .and_then(|()| sync_dir(parent))
                .map_err(|e| io_error("linking", &dest, e))
        })
        .await
    }

    /// Removes the staging files of processes that have died, whatever their age.
    pub(super) async fn remove_abandoned(&self) -> Result<()> {
        let staging = self.root.path().join(STAGING);
        blocking(move || {
            for entry in fs::read_dir(&staging).map_err(|e| io_error("listing", &staging, e))? {
                let path = entry.map_err(|e| io_error("listing", &staging, e))?.path();
                match remove_if_abandoned(&path) {
                    Err(e) if e.kind() == io::ErrorKind::NotFound => {}
                    result => result.map_err(|e| io_error("removing", &path, e))?,
                }
            }
            Ok(())
        })
        .await
    }
}

impl fmt::Display for DurableLocal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "local directory {}", self.root.path().display())
    }
}

fn is_locked(path: &FsPath) -> io::Result<bool> {
    Ok(matches!(File::open(path)?.try_lock_shared(), Err(fs::TryLockError::WouldBlock)))
}

fn io_error(what: &str, path: &FsPath, source: io::Error) -> Error {
    let kind = source.kind();
    let named = io::Error::new(kind, format!("{what} {}: {source}", path.display()));
    match kind {
        io::ErrorKind::NotFound => {
            Error::NotFound { path: path.display().to_string(), source: named.into() }
        }
        io::ErrorKind::AlreadyExists => {
            Error::AlreadyExists { path: path.display().to_string(), source: named.into() }
        }
        io::ErrorKind::PermissionDenied => {
            Error::PermissionDenied { path: path.display().to_string(), source: named.into() }
        }
        _ => Error::Generic { store: "local directory", source: named.into() },
    }
}

/// Without working locks this also removes a write in progress, which then returns an error.
fn remove_if_abandoned(staged: &FsPath) -> io::Result<()> {
    // The writer of an empty file may not have locked it yet.
    if fs::metadata(staged)?.len() == 0 || is_locked(staged)? {
        return Ok(());
    }
    fs::remove_file(staged)
}

fn sync_dir(dir: &FsPath) -> io::Result<()> {
    File::open(dir)?.sync_all()
}

/// Creates a directory and any missing parents, and fsyncs each new entry.
fn make_dirs(dir: &FsPath) -> io::Result<()> {
    if dir.is_dir() {
        return Ok(());
    }
    if let Some(parent) = dir.parent() {
        make_dirs(parent)?;
        match fs::create_dir(dir) {
            Err(e) if e.kind() != io::ErrorKind::AlreadyExists => return Err(e),
            _ => sync_dir(parent)?,
        }
    }
    Ok(())
}

/// Moves a written staging file to its key, durably. With `create`, an existing key is an error.
fn publish(file: &File, staged: &FsPath, dest: &FsPath, create: bool) -> Result<PutResult> {
    let done = (|| {
        file.sync_all().map_err(|e| io_error("syncing", staged, e))?;
        // If the lake was unmounted during the sync, create nothing in its empty mount point.
        fs::metadata(staged).map_err(|e| io_error("finding", staged, e))?;
        let parent = dest.parent().unwrap_or(dest);
        make_dirs(parent).map_err(|e| io_error("creating", parent, e))?;
        if create {
            fs::hard_link(staged, dest).map_err(|e| io_error("creating", dest, e))?;
        } else {
            fs::rename(staged, dest).map_err(|e| io_error("moving to", dest, e))?;
        }
        sync_dir(parent).map_err(|e| io_error("syncing", parent, e))
    })();
    if create || done.is_err() {
        // A leftover is removed at a later start.
        let _ = fs::remove_file(staged);
    }
    done.map(|()| PutResult { e_tag: None, version: None })
}

/// Overwrites a short file that has the same length, and returns whether it has. Replacing it would
/// free one block and write another, which takes about as long as an fsync.
fn overwrite(dest: &FsPath, payload: &PutPayload) -> io::Result<bool> {
    let length = payload.content_length();
    if length > SECTOR_BYTES {
        return Ok(false);
    }
    let file = File::options().write(true).open(dest)?;
    let metadata = file.metadata()?;
    // Another link belongs to a copy of the lake, which must not change.
    if metadata.len() != length as u64 || metadata.nlink() != 1 {
        return Ok(false);
    }
    file.write_all_at(&Bytes::from(payload.clone()), 0).map(|()| true)
}

async fn blocking<T: Send + 'static>(f: impl FnOnce() -> Result<T> + Send + 'static) -> Result<T> {
    tokio::task::spawn_blocking(f).await?
}

#[async_trait]
impl ObjectStore for DurableLocal {
    async fn put_opts(
        &self,
        location: &Path,
        payload: PutPayload,
        opts: PutOptions,
    ) -> Result<PutResult> {
        let create = match opts.mode {
            PutMode::Overwrite => false,
            PutMode::Create => true,
            PutMode::Update(_) => {
                return Err(Error::NotImplemented {
                    operation: "conditional update".to_owned(),
                    implementer: self.to_string(),
                });
            }
        };
        let dest = self.inner.path_to_filesystem(location)?;
        let root = self.root.clone();
        let is_unsynced = !create && opts.extensions.get::<Unsynced>().is_some();
        blocking(move || {
            // The ordinary way reports any error.
            if is_unsynced && matches!(overwrite(&dest, &payload), Ok(true)) {
                return Ok(PutResult { e_tag: None, version: None });
            }
            let (mut file, staged) = Self::stage(&root)?;
            for part in payload.iter() {
                if let Err(e) = file.write_all(part) {
                    let _ = fs::remove_file(&staged);
                    return Err(io_error("writing", &dest, e));
                }
            }
            if is_unsynced && fs::rename(&staged, &dest).is_ok() {
                return Ok(PutResult { e_tag: None, version: None });
            }
            publish(&file, &staged, &dest, create)
        })
        .await
    }

    async fn put_multipart_opts(
        &self,
        location: &Path,
        _opts: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        let dest = self.inner.path_to_filesystem(location)?;
        let root = self.root.clone();
        let (file, staged) = blocking(move || Self::stage(&root)).await?;
        Ok(Box::new(LocalUpload { file: Arc::new(file), staged, dest, offset: 0, finished: false }))
    }

    async fn get_opts(&self, location: &Path, options: GetOptions) -> Result<GetResult> {
        self.inner.get_opts(location, options).await
    }

    async fn get_ranges(&self, location: &Path, ranges: &[Range<u64>]) -> Result<Vec<Bytes>> {
        self.inner.get_ranges(location, ranges).await
    }

    fn delete_stream(
        &self,
        locations: BoxStream<'static, Result<Path>>,
    ) -> BoxStream<'static, Result<Path>> {
        self.inner.delete_stream(locations)
    }

    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        self.inner.list(prefix)
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.inner.list_with_delimiter(prefix).await
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.inner.copy_opts(from, to, options).await?;
        let dest = self.inner.path_to_filesystem(to)?;
        blocking(move || {
            let parent = dest.parent().unwrap_or(&dest);
            sync_dir(parent).map_err(|e| io_error("syncing", parent, e))
        })
        .await
    }
}

/// A multipart upload, invisible until `complete`.
#[derive(Debug)]
struct LocalUpload {
    file: Arc<File>,
    staged: PathBuf,
    dest: PathBuf,
    offset: u64,
    finished: bool,
}

#[async_trait]
impl MultipartUpload for LocalUpload {
    fn put_part(&mut self, data: PutPayload) -> UploadPart {
        let file = self.file.clone();
        let dest = self.dest.clone();
        let mut at = self.offset;
        self.offset += data.content_length() as u64;
        blocking(move || {
            for part in data.iter() {
                file.write_all_at(part, at).map_err(|e| io_error("writing", &dest, e))?;
                at += part.len() as u64;
            }
            Ok(())
        })
        .boxed()
    }

    async fn complete(&mut self) -> Result<PutResult> {
        self.finished = true;
        let file = self.file.clone();
        let staged = self.staged.clone();
        let dest = self.dest.clone();
        blocking(move || publish(&file, &staged, &dest, false)).await
    }

    async fn abort(&mut self) -> Result<()> {
        self.finished = true;
        let staged = self.staged.clone();
        blocking(move || fs::remove_file(&staged).map_err(|e| io_error("removing", &staged, e)))
            .await
    }
}

impl Drop for LocalUpload {
    fn drop(&mut self) {
        if !self.finished {
            let _ = fs::remove_file(&self.staged);
        }
    }
}
