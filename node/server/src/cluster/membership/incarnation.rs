//! Fences nodes that predate a restore. A restored cluster has the same key and possibly the same
//! addresses, so peer calls carry an incarnation number. Older nodes are rejected and stop.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use lakewright_proto::{Error, ErrorCode};
use tokio::sync::watch;
use tonic::Status;
use tonic::metadata::MetadataMap;

use crate::platform::startup_error;
use crate::secrets::write_private;

/// The header that carries the sender's incarnation.
const HEADER: &str = "lakewright-incarnation";
/// The minimum interval between checks of a peer's report.
const RECHECK_INTERVAL: Duration = Duration::from_secs(10);

/// This node's incarnation and the latest one reported by peers. Joining nodes use 0 for unknown.
#[derive(Clone, Debug)]
pub struct Incarnation {
    file: PathBuf,
    mine: Arc<watch::Sender<u32>>,
    latest: Arc<watch::Sender<u32>>,
}

impl Incarnation {
    /// Reads the incarnation from the data directory, since Raft needs it before the catalog is
    /// available.
    ///
    /// # Errors
    /// Fails if the file cannot be read.
    pub fn open(data: &Path) -> Result<Self, Error> {
        let file = data.join("incarnation");
        let stored = match std::fs::read_to_string(&file) {
            Ok(text) => text
                .trim()
                .parse()
                .map_err(|e| startup_error(&format!("reading {}", file.display()), e))?,
            Err(e) if e.kind() == std::io::ErrorKind::NotFound => 0,
            Err(e) => return Err(startup_error(&format!("reading {}", file.display()), e)),
        };
        Ok(Self { file, mine: Arc::new(watch::Sender::new(stored)), latest: Arc::default() })
    }

    /// Persists the catalog's incarnation.
    ///
    /// # Errors
    /// Fails if the file cannot be written.
    pub fn set(&self, incarnation: u32) -> Result<(), Error> {
        if *self.mine.borrow() == incarnation {
            return Ok(());
        }
        let written = match std::fs::remove_file(&self.file) {
            Err(e) if e.kind() != std::io::ErrorKind::NotFound => Err(e),
            _ => write_private(&self.file, incarnation.to_string().as_bytes()),
        };
        written.map_err(|e| startup_error(&format!("writing {}", self.file.display()), e))?;
        self.mine.send_replace(incarnation);
        Ok(())
    }

    /// Returns this node's incarnation.
    pub(super) fn get(&self) -> u32 {
        *self.mine.borrow()
    }

    /// Adds the incarnation header.
    pub fn stamp(&self, metadata: &mut MetadataMap) {
        metadata.insert(HEADER, (*self.mine.borrow()).into());
    }

    /// Refuses a caller of another incarnation.
    ///
    /// # Errors
    /// `FailedPrecondition` with this node's incarnation.
    pub fn check(&self, caller: &MetadataMap) -> Result<(), Status> {
        let mine = *self.mine.borrow();
        let peer_incarnation = incarnation_in(caller);
        if mine == 0 || peer_incarnation == 0 || mine == peer_incarnation {
            return Ok(());
        }
        let mut metadata = MetadataMap::new();
        self.stamp(&mut metadata);
        let why = format!(
            "cluster incarnation mismatch: this node has {mine} and the caller has {peer_incarnation}"
        );
        Err(Status::with_metadata(tonic::Code::FailedPrecondition, why, metadata))
    }

    /// Records the incarnation reported in a peer's error.
    pub fn observe_rejection(&self, refusal: &Status) {
        let peer_incarnation = incarnation_in(refusal.metadata());
        self.latest.send_if_modified(|latest| {
            peer_incarnation > std::mem::replace(latest, peer_incarnation.max(*latest))
        });
    }

    /// Resolves when the cluster has been restored, after which this node must stop. A peer's report
    /// is checked in the store, because a restored copy of the lake may run at a member's address.
    pub async fn wait_until_restored<F: Future<Output = bool>>(
        &self,
        is_store_at: impl Fn(u32) -> F,
    ) -> Error {
        loop {
            let fenced = self.wait_until_fenced().await;
            let mine = *self.mine.borrow();
            if !is_store_at(mine).await {
                return fenced;
            }
            self.latest.send_replace(0);
            tokio::time::sleep(RECHECK_INTERVAL).await;
        }
    }

    /// Resolves when a peer reports a later incarnation.
    async fn wait_until_fenced(&self) -> Error {
        let mine = self.mine.subscribe();
        let mut latest = self.latest.subscribe();
        match latest.wait_for(|latest| *latest > *mine.borrow()).await.map(|latest| *latest) {
            Ok(latest) => Error::new(
                ErrorCode::Fenced,
                format!(
                    "the cluster was restored from a backup (incarnation {latest}; this node \
                     has {}); join again with an empty data directory and an unused node.id",
                    *mine.borrow()
                ),
            ),
            Err(_) => std::future::pending().await,
        }
    }
}

fn incarnation_in(metadata: &MetadataMap) -> u32 {
    metadata.get(HEADER).and_then(|v| v.to_str().ok()?.parse().ok()).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use futures::FutureExt as _;

    use super::*;

    fn of(incarnation: u32) -> (tempfile::TempDir, Incarnation) {
        let dir = tempfile::tempdir().unwrap();
        let opened = Incarnation::open(dir.path()).unwrap();
        opened.set(incarnation).unwrap();
        (dir, opened)
    }

    fn call(from: &Incarnation, to: &Incarnation) -> Result<(), Status> {
        let mut metadata = MetadataMap::new();
        from.stamp(&mut metadata);
        to.check(&metadata)
    }

    #[test]
    fn node_from_before_a_restore_is_fenced() {
        let (_a, old) = of(1);
        let (_b, new) = of(2);
        let (_c, joining) = of(0);
        assert!(
            call(&new, &new).is_ok()
                && call(&joining, &new).is_ok()
                && call(&new, &joining).is_ok()
        );
        // Only the older node stops.
        new.observe_rejection(&call(&new, &old).unwrap_err());
        assert!(new.wait_until_fenced().now_or_never().is_none());
        old.observe_rejection(&Status::unavailable("something else"));
        assert!(old.wait_until_fenced().now_or_never().is_none());
        old.observe_rejection(&call(&old, &new).unwrap_err());
        let why = old.wait_until_fenced().now_or_never().unwrap();
        assert_eq!(why.code, ErrorCode::Fenced);
        assert!(why.message.contains("restored"), "{why}");
    }

    #[test]
    fn incarnation_survives_a_restart() {
        let (dir, incarnation) = of(1);
        incarnation.set(3).unwrap();
        assert_eq!(*Incarnation::open(dir.path()).unwrap().mine.borrow(), 3);
    }
}
