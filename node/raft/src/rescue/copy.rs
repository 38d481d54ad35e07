//! Copies the state of a running cluster and bootstraps a single-node cluster from the copy, which
//! is a verified Raft snapshot.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::time::Duration;

use lakewright_proto::{Error, ErrorCode, boxed};
use openraft::async_runtime::WatchReceiver as _;
use openraft::storage::RaftLogStorage as _;
use tokio::time::Instant;

use crate::codec;
use crate::log_store::{LogOptions, LogStore};
use crate::snapshot::{self, SnapshotDir};
use crate::state::{ApplyMark, ReplicatedState};
use crate::status::RaftStatus;
use crate::types::{LogId, Membership, RaftNode, StoredMembership, Vote};

/// Interval between snapshot requests. Raft ignores them while another snapshot is being written.
const RETRY_INTERVAL: Duration = Duration::from_secs(2);

/// A position in the log of the cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position {
    /// The leader's term.
    pub term: u64,
    /// The entry index.
    pub index: u64,
}

impl RaftStatus {
    /// Returns an open snapshot file, positioned at its start, that includes all applied entries.
    ///
    /// # Errors
    /// Returns `Unavailable` on timeout or if Raft has stopped.
    #[boxed]
    pub async fn copy_state(&self, within: Duration) -> Result<(File, Position), Error> {
        let raft = self.raft();
        let stopped = |e: &dyn std::fmt::Display| {
            Error::new(ErrorCode::Unavailable, format!("the catalog cannot be copied: {e}"))
        };
        let applied = raft.metrics().borrow_watched().last_applied;
        let until = Instant::now() + within;
        while raft.metrics().borrow_watched().snapshot < applied {
            if Instant::now() >= until {
                return Err(stopped(&format!(
                    "the snapshot did not finish within {} s",
                    within.as_secs()
                )));
            }
            raft.trigger().snapshot().await.map_err(|e| stopped(&e))?;
            // On timeout, the loop requests another snapshot.
            let _ = raft
                .wait(Some(RETRY_INTERVAL))
                .metrics(|m| m.snapshot >= applied, "a snapshot")
                .await;
        }
        let copy = raft
            .get_snapshot()
            .await
            .map_err(|e| stopped(&e))?
            .ok_or_else(|| stopped(&"it is empty"))?;
        let position = copy.meta.last_log_id.map_or_else(Position::default, position);
        Ok((copy.snapshot.into_std().await, position))
    }
}

pub(crate) fn position(id: LogId) -> Position {
    Position { term: id.leader_id.term, index: id.index }
}

/// Verifies a copy's checksum and returns its position.
///
/// # Errors
/// Returns `InvalidData` if the file is corrupt, truncated or not a snapshot.
pub fn verify_copy(path: &Path) -> io::Result<Position> {
    Ok(snapshot::verify(path)?.last_log_id.map_or_else(Position::default, position))
}

/// Returns a reader for a copy's exported state.
///
/// # Errors
/// Fails if the file is not a snapshot.
pub fn read_copy(file: File) -> io::Result<impl Read> {
    snapshot::body(file)
}

/// Creates a single-node cluster in the empty `dir` from a restored state, discarding its
/// membership.
///
/// # Errors
/// Fails on an empty state or an I/O error, leaving `dir` unusable.
#[boxed(?Send)]
pub async fn bootstrap(
    dir: &Path,
    node_id: u64,
    node: RaftNode,
    state: &dyn ReplicatedState,
) -> io::Result<()> {
    let snapshots = dir.join("snapshots");
    std::fs::create_dir_all(&snapshots)?;
    let last = state.applied()?.log_id.as_deref().map(codec::decode_log_id).transpose()?;
    let last = last.ok_or_else(|| {
        io::Error::new(io::ErrorKind::InvalidData, "the copy is damaged or empty")
    })?;

    // Apply an entry that makes this node the only member.
    let next = LogId { index: last.index + 1, ..last };
    let members = Membership::from(std::collections::BTreeMap::from([(node_id, node)]));
    let members = codec::encode_membership(&StoredMembership::new(Some(next), members))?;
    let log_id = codec::encode_log_id(&next);
    state.apply(
        &ApplyMark {
            log_id: &log_id,
            membership: Some(&members),
            index: next.index,
            term: next.leader_id.term,
        },
        None,
    )?;
    SnapshotDir::open(&snapshots)?.create(state)?;

    // Startup requires a log that begins after the snapshot.
    let mut log = LogStore::open(&dir.join("log"), node_id, LogOptions::default())?;
    log.save_vote(&Vote::new(next.leader_id.term + 1, node_id)).await?;
    log.purge(next).await?;
    log.sync()
}

#[cfg(test)]
mod tests {
    //! Tests of bootstrapping from a copy.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::sync::Arc;

    use super::*;
    use crate::testing::memory_state::MemoryState;
    use crate::{MetaLog, Outcome, RaftOptions, RaftRuntime, Recovery};

    async fn start(
        dir: &Path,
        id: u64,
        state: &Arc<MemoryState>,
        trusted: bool,
    ) -> Result<RaftRuntime, Error> {
        let options = RaftOptions { state_is_trusted: trusted, ..RaftOptions::default() };
        RaftRuntime::start(
            dir,
            id,
            RaftNode::default(),
            Arc::clone(state) as Arc<dyn ReplicatedState>,
            options,
        )
        .await
    }

    async fn propose(raft: &RaftRuntime, range: std::ops::Range<u32>) {
        for i in range {
            assert!(matches!(
                raft.meta_log().propose(i.to_be_bytes().to_vec()).await,
                Outcome::Done(_)
            ));
        }
    }

    /// Writes a copy containing 30 commands.
    async fn copied(dir: &Path) -> (std::path::PathBuf, Position) {
        let state = MemoryState::shared();
        let raft = start(&dir.join("first"), 1, &state, false).await.unwrap();
        propose(&raft, 0..30).await;
        let (mut copy, position) = raft.status().copy_state(Duration::from_secs(20)).await.unwrap();
        // Later commands must not appear in the copy.
        propose(&raft, 30..40).await;
        assert!(raft.status().leads());
        let path = dir.join("copy");
        io::copy(&mut copy, &mut File::create(&path).unwrap()).unwrap();
        raft.shutdown().await.unwrap();
        (path, position)
    }

    #[tokio::test]
    async fn single_node_cluster_resumes_from_a_copy() {
        let dir = tempfile::tempdir().unwrap();
        let (copy, position) = copied(dir.path()).await;
        assert_eq!(verify_copy(&copy).unwrap(), position);
        let mut exported = Vec::new();
        read_copy(File::open(&copy).unwrap()).unwrap().read_to_end(&mut exported).unwrap();
        assert!(!exported.is_empty());

        let home = dir.path().join("second");
        let state = MemoryState::shared();
        state.import(&mut exported.as_slice()).unwrap();
        bootstrap(&home, 7, RaftNode::default(), state.as_ref()).await.unwrap();
        assert_eq!(state.commands().len(), 30);
        let raft = start(&home, 7, &state, true).await.unwrap();
        assert_eq!(raft.recovery(), Recovery::Kept);
        assert_eq!(raft.meta_log().members().iter().map(|m| m.id).collect::<Vec<_>>(), [7]);
        propose(&raft, 100..105).await;
        raft.shutdown().await.unwrap();

        // The state is lost: the snapshot and the log after it have everything.
        let again = MemoryState::shared();
        let raft = start(&home, 7, &again, false).await.unwrap();
        assert_eq!(raft.recovery(), Recovery::Loaded);
        assert_eq!(again.commands(), state.commands());
        assert_eq!(again.commands().len(), 35);
        raft.shutdown().await.unwrap();

        // The log alone lacks the copied state, so startup must fail.
        std::fs::remove_dir_all(home.join("snapshots")).unwrap();
        let refused = start(&home, 7, &MemoryState::shared(), false).await.err().unwrap();
        assert_eq!(refused.code, ErrorCode::DataLoss);
    }

    #[tokio::test]
    async fn corrupt_copy_is_rejected() {
        let dir = tempfile::tempdir().unwrap();
        let (copy, _) = copied(dir.path()).await;
        let good = std::fs::read(&copy).unwrap();
        for at in [20, good.len() / 2, good.len() - 60] {
            let mut bad = good.clone();
            bad[at] ^= 1;
            std::fs::write(&copy, bad).unwrap();
            assert!(verify_copy(&copy).is_err());
        }
    }
}
