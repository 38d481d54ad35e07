//! Stops a node whose disk may have been rolled back from voting or starting elections. It still
//! follows a leader, since one elected without its vote has every committed entry.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use openraft::storage::RaftLogStorage as _;

use crate::log_store::LogStore;
use crate::types::HardState;

/// Controls whether this node abstains from elections. Clones share state.
#[derive(Clone, Debug, Default)]
pub struct VoteGuard {
    holds: Arc<AtomicBool>,
    /// The minimum leader term accepted while abstaining.
    least: Arc<AtomicU64>,
}

impl VoteGuard {
    pub(crate) fn new(holds: bool) -> Self {
        Self { holds: Arc::new(AtomicBool::new(holds)), least: Arc::default() }
    }

    /// Returns whether this node abstains.
    pub fn holds(&self) -> bool {
        self.holds.load(Ordering::Acquire)
    }

    /// Rejects leaders of earlier terms, which could otherwise commit alongside their successor.
    pub fn follow_from(&self, term: u64) {
        self.least.store(term, Ordering::Release);
    }

    /// Returns whether to accept entries from the leader of `term`.
    pub fn follows(&self, term: u64) -> bool {
        !self.holds() || term >= self.least.load(Ordering::Acquire)
    }

    /// Enables voting once the node is known to have all acknowledged state.
    pub fn end(&self) {
        self.holds.store(false, Ordering::Release);
    }
}

/// Reads this node's durable Raft state.
#[derive(Clone)]
pub struct HardStateReader(pub(crate) LogStore);

impl HardStateReader {
    /// Returns the current state after syncing it to disk.
    ///
    /// # Errors
    /// Fails on an I/O error.
    pub async fn now(&self) -> io::Result<HardState> {
        let log = self.0.clone();
        tokio::task::spawn_blocking(move || {
            let promised = log.hard_state();
            log.sync().map(|()| promised)
        })
        .await
        .map_err(io::Error::other)?
    }
}

/// Deletes all Raft state except the vote, forcing a resync from the leader. Resumes an interrupted
/// attempt. Blocks on disk.
///
/// # Errors
/// Fails on an I/O error or a corrupt log.
pub fn forget_all_but_vote(raft: &std::path::Path, node_id: u64) -> io::Result<()> {
    let log = raft.join("log");
    let fresh = raft.join("log.new");
    let options = crate::LogOptions::default();
    if log.exists() {
        let promised = LogStore::open(&log, node_id, options)?.hard_state();
        if fresh.exists() {
            std::fs::remove_dir_all(&fresh)?;
        }
        let mut store = LogStore::open(&fresh, node_id, options)?;
        let vote = crate::types::Vote::new(promised.term, promised.voted_for);
        futures::executor::block_on(store.save_vote(&vote))?;
        drop(store);
        std::fs::remove_dir_all(&log)?;
    }
    if fresh.exists() {
        std::fs::rename(&fresh, &log)?;
    }
    let snapshots = raft.join("snapshots");
    if snapshots.exists() {
        std::fs::remove_dir_all(snapshots)?;
    }
    std::fs::File::open(raft)?.sync_all()
}

#[cfg(test)]
mod tests {
    //! Tests that a rolled-back disk cannot lose acknowledged entries.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::path::Path;
    use std::sync::Arc;
    use std::time::Duration;

    use super::*;
    use crate::testing::in_process_network::{TestNetwork, voters};
    use crate::testing::memory_state::MemoryState;
    use crate::{MetaLog as _, Outcome, RaftOptions, RaftRuntime, RaftTransport};

    fn copy(from: &Path, to: &Path) {
        std::fs::create_dir_all(to).unwrap();
        for file in std::fs::read_dir(from).unwrap() {
            let file = file.unwrap();
            let target = to.join(file.file_name());
            if file.file_type().unwrap().is_dir() {
                copy(&file.path(), &target);
            } else {
                std::fs::copy(file.path(), target).unwrap();
            }
        }
    }

    async fn open(
        dir: &Path,
        wires: &Arc<TestNetwork>,
        id: u64,
        abstains: bool,
    ) -> (RaftRuntime, Arc<MemoryState>) {
        let state = MemoryState::shared();
        let transport = Arc::clone(wires) as Arc<dyn RaftTransport>;
        let options = RaftOptions { abstains, ..RaftOptions::default() };
        let node = RaftRuntime::open(dir, id, Arc::clone(&state) as Arc<_>, options, transport)
            .await
            .unwrap();
        wires.connect(id, node.port());
        (node, state)
    }

    #[test]
    fn state_is_compared_by_vote_and_log_position() {
        let hard_state = |term, voted_for, last_term, last_index| HardState {
            term,
            voted_for,
            last_term,
            last_index,
        };
        let now = hard_state(5, 2, 4, 100);
        assert!(!now.exceeds(&now) && !hard_state(5, 1, 4, 99).exceeds(&now));
        assert!(hard_state(5, 3, 4, 100).exceeds(&now) && hard_state(5, 2, 4, 101).exceeds(&now));
        assert!(now.exceeds(&hard_state(6, 1, 3, 900)), "term takes precedence over log length");
    }

    #[test]
    fn leaders_of_earlier_terms_are_rejected() {
        let restraint = VoteGuard::new(true);
        assert!(restraint.follows(5));
        restraint.follow_from(7);
        assert!(!restraint.follows(5) && restraint.follows(7));
        restraint.end();
        assert!(restraint.follows(5), "Raft now enforces the term itself");
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn rolled_back_voter_cannot_elect_a_stale_leader() {
        let dir = tempfile::tempdir().unwrap();
        let wires = Arc::new(TestNetwork::default());
        let mut nodes = voters(dir.path(), &wires, 3).await;
        let old = dir.path().join("old");
        let first = nodes[0].meta_log();
        assert!(matches!(first.propose(b"one".to_vec()).await, Outcome::Done(_)));
        nodes[1].hard_state_reader().now().await.unwrap();
        copy(&dir.path().join("2"), &old);
        let before = nodes[1].hard_state_reader().now().await.unwrap();
        // The third node misses what the other two acknowledge.
        wires.cut_off(3, true);
        assert!(matches!(first.propose(b"two".to_vec()).await, Outcome::Done(_)));
        assert!(nodes[1].hard_state_reader().now().await.unwrap().exceeds(&before));
        for node in nodes.drain(..) {
            node.shutdown().await.unwrap();
        }
        wires.cut_off(3, false);

        let (second, state) = open(&old, &wires, 2, true).await;
        let (third, _) = open(&dir.path().join("3"), &wires, 3, false).await;
        while wires.waits(3).len() < 3 {
            tokio::time::timeout(Duration::from_secs(10), wires.tried.notified()).await.unwrap();
        }
        assert_eq!((second.meta_log().leader_id(), third.meta_log().leader_id()), (None, None));

        let (first, _) = open(&dir.path().join("1"), &wires, 1, false).await;
        assert!(first.meta_log().wait_for_new_leader(None, Duration::from_secs(20)).await);
        assert_eq!(first.meta_log().leader_id(), Some(1), "only node 1 has every entry");
        // Wait for the followers to acknowledge the leader.
        let all = loop {
            if let Ok(all) = first.meta_log().read_position().await {
                break all;
            }
        };
        assert!(second.meta_log().applied(all, Duration::from_secs(20)).await);
        assert_eq!(state.commands(), [b"one".to_vec(), b"two".to_vec()]);
        assert!(second.vote_guard().holds());
        second.vote_guard().end();
        assert!(!second.vote_guard().holds());
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn node_that_keeps_only_its_vote_resyncs_the_catalog() {
        let dir = tempfile::tempdir().unwrap();
        let wires = Arc::new(TestNetwork::default());
        let mut nodes = voters(dir.path(), &wires, 3).await;
        let first = nodes[0].meta_log();
        assert!(matches!(first.propose(b"one".to_vec()).await, Outcome::Done(_)));
        let third = nodes.pop().unwrap();
        third.shutdown().await.unwrap();
        let raft = dir.path().join("3");
        let before =
            LogStore::open(&raft.join("log"), 3, RaftOptions::default().log).unwrap().hard_state();
        forget_all_but_vote(&raft, 3).unwrap();
        forget_all_but_vote(&raft, 3).unwrap();
        let after =
            LogStore::open(&raft.join("log"), 3, RaftOptions::default().log).unwrap().hard_state();
        assert_eq!(after, HardState { last_term: 0, last_index: 0, ..before });

        let (third, state) = open(&raft, &wires, 3, true).await;
        assert!(matches!(first.propose(b"two".to_vec()).await, Outcome::Done(_)));
        let two = first.read_position().await.unwrap();
        assert!(third.meta_log().applied(two, Duration::from_secs(20)).await);
        assert_eq!(state.commands(), [b"one".to_vec(), b"two".to_vec()]);
    }
}
