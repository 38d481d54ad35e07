//! Detects an unmounted lake directory. Writes to the empty mount point would be invisible to other
//! nodes and hidden after a remount.

use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use parking_lot::Mutex;

use crate::paths::CLUSTER_MARKER;

/// A directory and its identity when it was opened.
#[derive(Debug)]
pub(crate) struct Mounted {
    root: PathBuf,
    /// Device and inode numbers.
    known: Mutex<(u64, u64)>,
}

impl Mounted {
    pub fn new(root: &Path) -> io::Result<Self> {
        Ok(Self { root: root.to_owned(), known: Mutex::new(numbers(root)?) })
    }

    pub fn path(&self) -> &Path {
        &self.root
    }

    /// Fails if the directory was replaced. A remount can change the device and inode, so a
    /// directory with a cluster marker is accepted.
    pub fn check(&self) -> io::Result<()> {
        let now = numbers(&self.root)?;
        let mut last_seen = self.known.lock();
        if now != *last_seen {
            if !self.root.join(CLUSTER_MARKER).is_file() {
                return Err(io::Error::other(
                    "the directory no longer contains the lake; check that its file system is mounted",
                ));
            }
            *last_seen = now;
        }
        Ok(())
    }
}

fn numbers(root: &Path) -> io::Result<(u64, u64)> {
    let metadata = root.metadata()?;
    Ok((metadata.dev(), metadata.ino()))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use std::fs;

    use super::*;

    #[test]
    fn an_empty_mount_point_is_rejected_until_the_lake_is_remounted() {
        let dir = tempfile::tempdir().unwrap();
        let lake = dir.path().join("lake");
        let away = dir.path().join("away");
        fs::create_dir_all(lake.join("_lakewright")).unwrap();
        let mounted = Mounted::new(&lake).unwrap();
        fs::write(lake.join(CLUSTER_MARKER), "").unwrap();
        mounted.check().unwrap();

        fs::rename(&lake, &away).unwrap();
        assert_eq!(mounted.check().unwrap_err().kind(), io::ErrorKind::NotFound);
        fs::create_dir(&lake).unwrap();
        assert!(mounted.check().unwrap_err().to_string().contains("mounted"));

        fs::create_dir(lake.join("_lakewright")).unwrap();
        fs::write(lake.join(CLUSTER_MARKER), "").unwrap();
        mounted.check().unwrap();
    }
}
