//! Resynchronizes a diverged catalog. The node stops, and on restart discards all state but its
//! vote.

use std::path::{Path, PathBuf};

use lakewright_proto::{Error, ErrorCode};
use lakewright_raft::election::vote_guard::forget_all_but_vote;

use crate::config::Config;
use crate::platform::startup_error;
use crate::secrets::write_private;

/// Returns the path of the marker that exists until the resync completes.
fn mark(data: &Path) -> PathBuf {
    data.join("renewing")
}

/// Schedules a resync for the next start and returns the shutdown reason.
pub fn schedule(data: &Path) -> Error {
    match write_private(&mark(data), b"") {
        Err(e) if e.kind() != std::io::ErrorKind::AlreadyExists => {
            startup_error("scheduling a catalog resync", e)
        }
        _ => Error::new(
            ErrorCode::Unavailable,
            "this node's catalog differs from the other nodes and will be replaced on \
             restart; check its disk for errors",
        ),
    }
}

/// Discards local state if a resync is scheduled, and returns whether it was. Call before opening
/// the catalog. Blocks on disk.
///
/// # Errors
/// Fails on an I/O error.
pub fn begin(config: &Config) -> Result<bool, Error> {
    let data = &config.node.data_dir;
    if !mark(data).exists() {
        return Ok(false);
    }
    let forget = || {
        let catalog = data.join("catalog");
        if catalog.exists() {
            std::fs::remove_dir_all(catalog)?;
        }
        forget_all_but_vote(&data.join("raft"), config.node.id)
    };
    forget().map_err(|e| startup_error("removing the diverged catalog", e))?;
    tracing::warn!("replacing this node's diverged catalog with a copy from the cluster");
    Ok(true)
}

/// Marks the resync as complete.
pub fn done(data: &Path) {
    match std::fs::remove_file(mark(data)) {
        Err(e) if e.kind() != std::io::ErrorKind::NotFound => {
            tracing::warn!(error = %e, "failed to remove the resync marker; the next start will resync again")
        }
        _ => {}
    }
}
