//! Offline backup from a stopped node's data directory, for a cluster that has lost its quorum.

use std::fs::{DirBuilder, File};
use std::io::Seek as _;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use digest_io::IoWrapper;
use lakewright_catalog::CatalogStore;
use lakewright_proto::{Error, ErrorCode, boxed};
use lakewright_raft::rescue::survivor::copy_survivor;
use lakewright_storage::clock::now_us;
use sha2::{Digest as _, Sha256};

use super::archive;
use super::record::Backup;
use super::unfinished::refuse_half_restored;
use crate::cluster::catalog_state::CatalogState;
use crate::config::Config;
use crate::platform::lock::lock;
use crate::platform::startup_error;

/// The result of an offline backup.
#[derive(Clone, Debug)]
pub struct Saved {
    /// The backup.
    pub backup: Backup,
    /// The number of log entries omitted because they may be uncommitted.
    pub left_out: u64,
}

/// A temporary catalog directory, deleted on drop.
pub struct Scratch(pub PathBuf);

impl Scratch {
    /// Creates an empty directory beside `file`.
    pub fn next_to(file: &Path) -> Result<Self, Error> {
        let mut path = file.as_os_str().to_owned();
        path.push(".state");
        let me = Self(path.into());
        me.clear();
        // Owner-only access, like the backup.
        let created = DirBuilder::new().mode(0o700).create(&me.0);
        created.map_err(|e| startup_error(&format!("creating {}", me.0.display()), e))?;
        Ok(me)
    }

    fn clear(&self) {
        // The directory may not exist.
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        self.clear();
    }
}

/// Writes a stopped node's catalog to `to`. The node can be restarted afterwards.
///
/// # Errors
/// Fails if the node is running or has no catalog, or on an I/O error.
#[boxed(?Send)]
pub async fn save(config: &Config, to: &Path) -> Result<Saved, Error> {
    let data = &config.node.data_dir;
    let id = config.node.id;
    let raft = data.join("raft");
    if !raft.is_dir() {
        let why = format!(
            "{} does not contain a catalog; specify the node with --config and --node, or with \
             --data-dir",
            data.display()
        );
        return Err(Error::new(ErrorCode::NotFound, why));
    }
    let _lock = lock(data)?;
    refuse_half_restored(data)?;
    let scratch = Scratch::next_to(to)?;
    let (state, _) =
        CatalogStore::open(&scratch.0, config.caches().catalog_state.0).map_err(Error::from)?;
    let survivor = copy_survivor(&raft, id, Arc::new(CatalogState(Arc::new(state))), to).await?;

    let unread = |e| startup_error(&format!("reading {}", to.display()), e);
    let mut file = File::open(to).map_err(unread)?;
    let mut whole = IoWrapper(Sha256::new());
    let size = std::io::copy(&mut file, &mut whole)
        .and_then(|size| file.rewind().map(|()| size))
        .map_err(unread)?;
    let (_, backup) = archive::describe(file, survivor.at, now_us()).await?;
    Ok(Saved {
        backup: Backup { size, sha256: hex::encode(whole.0.finalize()), ..backup },
        left_out: survivor.left_out,
    })
}
