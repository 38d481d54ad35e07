//! Keeps received files on disk, where they can be read repeatedly and at any offset.

use std::fs::{DirBuilder, File};
use std::io::Write as _;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use digest_io::IoWrapper;
use lakewright_api::admin::{LoadFile, LoadFilesRequest};
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::integrity::blocks::BlockSums;
use sha2::{Digest as _, Sha256};
use uuid::Uuid;
use xxhash_rust::xxh3::Xxh3;

use super::{LocalFile, file_name};
use crate::client::Client;
use crate::invalid;

const MAX_FILE_BYTES: u64 = 64 << 30;
/// The memory for the paths of a load's files, which also limits their number.
const MAX_LIST_BYTES: usize = 64 << 20;
/// The disk space that is left for the catalog and for queries.
const RESERVE_BYTES: u64 = 512 << 20;
/// Bytes written between two checks of the free space.
const CHECK_BYTES: usize = 16 << 20;

/// A private directory, deleted on drop.
pub(crate) struct Spool(PathBuf);

impl Drop for Spool {
    fn drop(&mut self) {
        // A node deletes any that remain when it starts.
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

pub(crate) fn write_error(e: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::ResourceExhausted, format!("cannot write a temporary file: {e}"))
}

impl Spool {
    pub fn new(parent: &Path) -> Result<Self, Error> {
        let path = parent.join(format!("lakewright-{}", Uuid::new_v4()));
        std::path::absolute(path).map(Self).map_err(write_error)
    }

    /// Creates a file with the last component of `name`, from which readers infer its format.
    pub fn create(&self, name: &str) -> Result<(PathBuf, File), Error> {
        let base_name = file_name(Path::new(name));
        if base_name.is_empty() || base_name.contains('\0') {
            return Err(invalid(format!("invalid file name {name:?}")));
        }
        let folder = self.0.join(Uuid::new_v4().simple().to_string());
        DirBuilder::new().recursive(true).mode(0o700).create(&folder).map_err(write_error)?;
        let path = folder.join(base_name);
        let file = File::create_new(&path).map_err(write_error)?;
        Ok((path, file))
    }

    /// Receives all files, starting with those of `request`.
    pub async fn receive(
        &self,
        client: &Client,
        mut request: LoadFilesRequest,
    ) -> Result<Vec<LocalFile>, Error> {
        let mut files = Vec::new();
        let mut listed = 0;
        let mut unchecked = 0;
        let mut current: Option<Receiving> = None;
        loop {
            if let Some(origin) = request.file.take() {
                files.extend(current.take().map(Receiving::finish));
                let LoadFile { name, path, real_path, partitions, directory, root, .. } = &origin;
                let texts =
                    [name, path, real_path, partitions, directory, root, &origin.unreadable];
                listed += size_of::<LocalFile>() + texts.iter().map(|t| t.len()).sum::<usize>();
                if listed > MAX_LIST_BYTES {
                    return Err(invalid("the load has too many files; load them in parts"));
                }
                if origin.is_url {
                    files.push(LocalFile { origin, ..LocalFile::default() });
                } else {
                    current = Some(Receiving::start(self, origin)?);
                }
            }
            if !request.data.is_empty() {
                let file = current.as_mut().ok_or_else(|| invalid("data must follow a file"))?;
                file.write(&request.data)?;
                unchecked += request.data.len();
            }
            if unchecked >= CHECK_BYTES {
                unchecked = 0;
                self.check_space()?;
            }
            if request.end {
                files.extend(current.map(Receiving::finish));
                return Ok(files);
            }
            request = client.receive().await?;
        }
    }

    fn check_space(&self) -> Result<(), Error> {
        let disk = rustix::fs::statvfs(&self.0).map_err(write_error)?;
        if disk.f_bavail.saturating_mul(disk.f_frsize) < RESERVE_BYTES {
            return Err(write_error(
                "the node's data directory is nearly full; load fewer files at a time, or load \
                 them from an s3:// URL",
            ));
        }
        Ok(())
    }
}

/// A file that is hashed as it arrives, so that no later step reads it only for a hash.
struct Receiving {
    origin: LoadFile,
    path: PathBuf,
    file: File,
    bytes: u64,
    digest: Box<Xxh3>,
    checksum: crc32fast::Hasher,
    sums: BlockSums,
    /// Only content without a path needs this slow hash.
    sha256: Option<IoWrapper<Sha256>>,
}

impl Receiving {
    fn start(spool: &Spool, mut origin: LoadFile) -> Result<Self, Error> {
        if origin.real_path.is_empty() {
            origin.real_path.clone_from(&origin.path);
        }
        let (path, file) = spool.create(&origin.name)?;
        Ok(Self {
            sha256: origin.path.is_empty().then(|| IoWrapper(Sha256::new())),
            origin,
            path,
            file,
            bytes: 0,
            digest: Box::default(),
            checksum: crc32fast::Hasher::new(),
            sums: BlockSums::default(),
        })
    }

    fn write(&mut self, data: &[u8]) -> Result<(), Error> {
        self.bytes += data.len() as u64;
        if self.bytes > MAX_FILE_BYTES {
            return Err(invalid(format!(
                "{} exceeds the upload limit of {} GiB; create a connector that reads it in place",
                self.origin.name,
                MAX_FILE_BYTES >> 30
            )));
        }
        self.digest.update(data);
        self.checksum.update(data);
        self.sums.append(data);
        if let Some(sha256) = &mut self.sha256 {
            sha256.write_all(data).map_err(write_error)?;
        }
        self.file.write_all(data).map_err(write_error)
    }

    fn finish(self) -> LocalFile {
        LocalFile {
            origin: self.origin,
            path: Some(self.path),
            digest: self.digest.digest128(),
            hash: self.digest.digest(),
            checksum: self.checksum.finalize(),
            sha256: self.sha256.map(|sha256| sha256.0.finalize().into()).unwrap_or_default(),
            sums: Some(Arc::new(self.sums)),
            listed: None,
        }
    }
}
