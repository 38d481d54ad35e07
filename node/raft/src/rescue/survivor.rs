//! Copies a stopped node's state for recovery after quorum loss. It uses only the snapshots and
//! log, since the node's applied state may be incomplete.

use std::io;
use std::path::Path;
use std::sync::Arc;

use lakewright_proto::{Error, ErrorCode, boxed};
use openraft::RaftLogReader as _;
use openraft::storage::{RaftLogStorage as _, RaftStateMachine as _};

use super::copy::{Position, position};
use crate::log_store::{LogOptions, LogStore};
use crate::machine::StateMachine;
use crate::snapshot::{self, SnapshotDir};
use crate::startup;
use crate::state::ReplicatedState;
use crate::types::LogId;

/// The result of an offline copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Survivor {
    /// The last entry that the copy holds.
    pub at: Position,
    /// The number of later entries omitted because they may be uncommitted.
    pub left_out: u64,
}

/// Writes the state known to be committed in the Raft directory `dir` to `to`. `state` must be
/// empty and is used as scratch space.
///
/// Unconfirmed entries are omitted because the other nodes, and their files in the object store,
/// may have continued without them.
///
/// # Errors
/// Returns `DataLoss` for a corrupt log or snapshot, or `Unavailable` on an I/O error.
#[boxed(?Send)]
pub async fn copy_survivor(
    dir: &Path,
    node_id: u64,
    state: Arc<dyn ReplicatedState>,
    to: &Path,
) -> Result<Survivor, Error> {
    let unread = |e: io::Error| {
        let code = if e.kind() == io::ErrorKind::InvalidData {
            ErrorCode::DataLoss
        } else {
            ErrorCode::Unavailable
        };
        Error::new(code, format!("cannot read the Raft state in {}: {e}", dir.display()))
    };
    let mut log =
        LogStore::open(&dir.join("log"), node_id, LogOptions::default()).map_err(unread)?;
    let snapshots = SnapshotDir::open(&dir.join("snapshots")).map_err(unread)?;
    startup::recover(state.as_ref(), false, &snapshots, &log)?;
    let mut machine = StateMachine::new(Arc::clone(&state), Arc::new(snapshots));

    let committed = log.read_committed().await.map_err(unread)?;
    replay(&mut log, &mut machine, committed).await.map_err(unread)?;
    let last = log.get_log_state().await.map_err(unread)?.last_log_id;
    let (_, members) = machine.applied_state().await.map_err(unread)?;
    if members.membership().voter_ids().eq([node_id]) {
        // A sole voter's entries need no confirmation.
        replay(&mut log, &mut machine, last).await.map_err(unread)?;
    }
    let (at, _) = machine.applied_state().await.map_err(unread)?;
    let Some(at) = at else {
        return Err(Error::new(
            ErrorCode::NotFound,
            format!("no catalog found in {}", dir.display()),
        ));
    };
    let written = snapshot::write(to, state.as_ref()).and_then(|_| snapshot::verify(to));
    written.map_err(|e| {
        Error::new(ErrorCode::Unavailable, format!("writing {}: {e}", to.display()))
    })?;
    Ok(Survivor {
        at: position(at),
        left_out: last.map_or(0, |last| last.index.saturating_sub(at.index)),
    })
}

/// Applies the log through `upto`.
async fn replay(
    log: &mut LogStore,
    machine: &mut StateMachine,
    upto: Option<LogId>,
) -> io::Result<()> {
    let (applied, _) = machine.applied_state().await?;
    let mut next = after(applied);
    let end = after(upto);
    while next < end {
        let entries = log.limited_get_log_entries(next, end).await?;
        if entries.first().map(|e| e.log_id.index) != Some(next) {
            return Err(io::Error::new(
                io::ErrorKind::InvalidData,
                format!("entry {next} is missing from the log"),
            ));
        }
        next += entries.len() as u64;
        entries.iter().try_for_each(|entry| machine.apply_one(entry).map(drop))?;
    }
    Ok(())
}

/// Returns the index after `at`, or 0 for `None`.
fn after(at: Option<LogId>) -> u64 {
    at.map_or(0, |at| at.index + 1)
}

#[cfg(test)]
mod tests {
    //! Tests that offline copies contain exactly the committed entries.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::collections::{BTreeMap, BTreeSet};

    use openraft::Membership;
    use openraft::storage::RaftLogStorageExt as _;

    use super::*;
    use crate::rescue::copy::{bootstrap, read_copy};
    use crate::testing::memory_state::MemoryState;
    use crate::types::{Entry, EntryPayload, Proposal, RaftNode, Vote, log_id};
    use crate::{MetaLog as _, Outcome, RaftOptions, RaftRuntime};

    fn id(index: u64) -> LogId {
        log_id(1, 1, index)
    }

    async fn loaded(dir: &Path, copy: &Path) -> Vec<Vec<u8>> {
        let state = MemoryState::shared();
        state.import(&mut read_copy(std::fs::File::open(copy).unwrap()).unwrap()).unwrap();
        bootstrap(&dir.join("founded"), 1, RaftNode::default(), state.as_ref()).await.unwrap();
        state.commands()
    }

    #[tokio::test]
    async fn unconfirmed_entries_are_omitted_and_counted() {
        let dir = tempfile::tempdir().unwrap();
        let mut log = LogStore::open(&dir.path().join("log"), 2, LogOptions::default()).unwrap();
        let members = Membership::new(
            vec![BTreeSet::from([1, 2, 3])],
            (1..=3).map(|n| (n, RaftNode::default())).collect::<BTreeMap<_, _>>(),
        )
        .unwrap();
        let command = |i: u64| {
            EntryPayload::Normal(Proposal {
                commands: vec![i.to_be_bytes().to_vec()],
                proposed_at_us: 1,
            })
        };
        let commands = (1..=10).map(|i| Entry { log_id: id(i), payload: command(i) });
        let entries =
            std::iter::once(Entry { log_id: id(0), payload: EntryPayload::Membership(members) })
                .chain(commands);
        log.save_vote(&Vote::new_committed(1, 1)).await.unwrap();
        log.blocking_append(entries).await.unwrap();
        log.save_committed(Some(id(7))).await.unwrap();
        log.sync().unwrap();
        drop(log);

        let copy = dir.path().join("copy");
        let had = copy_survivor(dir.path(), 2, MemoryState::shared(), &copy).await.unwrap();
        assert_eq!(had, Survivor { at: Position { term: 1, index: 7 }, left_out: 3 });
        assert_eq!(
            loaded(dir.path(), &copy).await,
            (1..=7u64).map(|i| i.to_be_bytes().to_vec()).collect::<Vec<_>>()
        );
    }

    #[tokio::test]
    async fn sole_voter_is_copied_completely_and_left_unchanged() {
        let dir = tempfile::tempdir().unwrap();
        let home = dir.path().join("node");
        let copy = dir.path().join("copy");
        let options = || RaftOptions {
            snapshot_after_entries: 20,
            keep_entries: 5,
            ..RaftOptions::default()
        };
        let state = MemoryState::shared();
        let raft = RaftRuntime::start(
            &home,
            1,
            RaftNode::default(),
            Arc::clone(&state) as Arc<_>,
            options(),
        )
        .await
        .unwrap();
        for i in 0..90u32 {
            assert!(matches!(
                raft.meta_log().propose(i.to_be_bytes().to_vec()).await,
                Outcome::Done(_)
            ));
        }
        raft.shutdown().await.unwrap();

        for _ in 0..2 {
            let had = copy_survivor(&home, 1, MemoryState::shared(), &copy).await.unwrap();
            assert_eq!(had.left_out, 0);
        }
        assert_eq!(loaded(dir.path(), &copy).await, state.commands());
        let again = MemoryState::shared();
        let raft = RaftRuntime::start(
            &home,
            1,
            RaftNode::default(),
            Arc::clone(&again) as Arc<_>,
            options(),
        )
        .await
        .unwrap();
        assert_eq!(again.commands(), state.commands());
        raft.shutdown().await.unwrap();
    }

    #[tokio::test]
    async fn a_node_without_a_catalog_and_a_damaged_one_are_refused() {
        let dir = tempfile::tempdir().unwrap();
        let copy = dir.path().join("copy");
        let refused = copy_survivor(dir.path(), 1, MemoryState::shared(), &copy).await.unwrap_err();
        assert_eq!(refused.code, ErrorCode::NotFound);
        // The log starts after a missing snapshot.
        let mut log = LogStore::open(&dir.path().join("log"), 1, LogOptions::default()).unwrap();
        log.save_vote(&Vote::new(1, 1)).await.unwrap();
        log.purge(id(5)).await.unwrap();
        drop(log);
        let refused = copy_survivor(dir.path(), 1, MemoryState::shared(), &copy).await.unwrap_err();
        assert_eq!(refused.code, ErrorCode::DataLoss, "{refused}");
        assert!(!copy.exists());
    }
}
