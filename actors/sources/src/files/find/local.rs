//! Race-free access to local files. Tenants choose the paths, and anyone with write access can
//! replace a path component with a symlink at any time. The access check therefore applies to an
//! open handle, and all reads use that handle.

use std::fs::{self, File, Metadata, OpenOptions, ReadDir};
use std::io;
use std::os::fd::AsRawFd as _;
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use lakewright_connector::access::SourceReach;

/// The suffix that Linux appends to the path of an open file that was deleted.
const DELETED: &str = " (deleted)";

/// A file or directory that a source may read.
pub struct CheckedPath {
    /// An `O_PATH` handle, which has no side effects on devices or pipes.
    held: File,
}

impl CheckedPath {
    /// Resolves a path and checks it against the access policy.
    pub fn find(name: &Path, reach: &SourceReach) -> io::Result<Self> {
        match OpenOptions::new().read(true).custom_flags(libc::O_PATH).open(name) {
            Ok(handle) => {
                let place = Self { held: handle };
                if reach.has(&place.real()?) { Ok(place) } else { Err(access_denied()) }
            }
            // Return the same error whether or not a denied target exists, to prevent probing.
            Err(_) if reach.check_path(name).is_some() => Err(access_denied()),
            Err(e) => Err(e),
        }
    }

    /// Returns the canonical path.
    fn real(&self) -> io::Result<PathBuf> {
        let real = fs::read_link(self.handle())
            .map_err(|e| io::Error::other(format!("cannot resolve the path through /proc: {e}")))?;
        let is_deleted = self.held.metadata()?.nlink() == 0;
        let name = real.to_str().filter(|_| is_deleted).and_then(|name| name.strip_suffix(DELETED));
        Ok(name.map(PathBuf::from).unwrap_or(real))
    }

    /// Returns a path that refers to the handle even if the file is renamed or replaced.
    fn handle(&self) -> PathBuf {
        PathBuf::from(format!("/proc/self/fd/{}", self.held.as_raw_fd()))
    }

    /// Returns the metadata of the handle.
    pub fn metadata(&self) -> io::Result<Metadata> {
        self.held.metadata()
    }

    /// Opens a file for reading.
    pub fn open(&self) -> io::Result<File> {
        if !self.metadata()?.is_file() {
            return Err(io::Error::new(io::ErrorKind::NotFound, "no longer a regular file"));
        }
        File::open(self.handle())
    }

    /// Lists a directory. The entry paths are valid only while `self` is alive.
    pub fn entries(&self) -> io::Result<ReadDir> {
        fs::read_dir(self.handle())
    }
}

fn access_denied() -> io::Error {
    let why = "the path resolves outside the allowed directories; move the file into one, or have the \
         node's operator add its directory to sources.directories in cluster.toml";
    io::Error::new(io::ErrorKind::PermissionDenied, why)
}

/// Returns whether an error comes from the access policy rather than the operating system.
pub fn is_policy_denial(e: &io::Error) -> bool {
    e.kind() == io::ErrorKind::PermissionDenied && e.get_ref().is_some()
}
