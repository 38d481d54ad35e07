//! Implements openraft's log storage traits.

use std::fmt::Debug;
use std::io;
use std::ops::{Bound, RangeBounds};

use lakewright_storage::crash;
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::{LogState, OptionalSend, RaftLogReader};
use raft_log::api::raft_log_writer::RaftLogWriter;

use super::LogStore;
use super::disk::{DiskLogId, DiskPayload, DiskVote};
use crate::codec;
use crate::types::{Entry, LogId, TypeConfig, Vote};

/// Approximate read size for replication.
const READ_BYTES: usize = 4 << 20;

impl LogStore {
    /// Reads `from..to`, stopping after the entry that reaches `max_bytes`.
    fn read(&self, from: u64, to: u64, max_bytes: usize) -> io::Result<Vec<Entry>> {
        let log = self.log.lock();
        let mut entries = Vec::new();
        let mut bytes = 0;
        for record in log.read(from, to.max(from)) {
            let (id, DiskPayload(payload)) = record?;
            entries.push(Entry {
                log_id: LogId::from(&id),
                payload: codec::decode_payload(&payload)?,
            });
            bytes += payload.len();
            if bytes >= max_bytes {
                break;
            }
        }
        Ok(entries)
    }
}

impl RaftLogReader<TypeConfig> for LogStore {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> io::Result<Vec<Entry>> {
        let from = match range.start_bound() {
            Bound::Included(&i) => i,
            Bound::Excluded(&i) => i + 1,
            Bound::Unbounded => 0,
        };
        let to = match range.end_bound() {
            Bound::Included(&i) => i.saturating_add(1),
            Bound::Excluded(&i) => i,
            Bound::Unbounded => u64::MAX,
        };
        self.read(from, to, usize::MAX)
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        Ok(self.log.lock().log_state().vote().map(Vote::from))
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<Entry>> {
        self.read(start, end, READ_BYTES)
    }
}

impl RaftLogStorage<TypeConfig> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<TypeConfig>> {
        let log = self.log.lock();
        let state = log.log_state();
        let last_purged_log_id = state.purged().map(LogId::from);
        Ok(LogState {
            last_purged_log_id,
            last_log_id: state.last().map(LogId::from).or(last_purged_log_id),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        let vote = DiskVote::from(vote);
        self.write_synced(|log| log.save_vote(vote).map(drop)).await
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        let Some(committed) = committed else { return Ok(()) };
        let id = DiskLogId::from(&committed);
        self.check()?;
        let mut log = self.log.lock();
        // Replay cannot use a position outside the log.
        if log.log_state().last() < Some(&id) || log.log_state().committed() >= Some(&id) {
            return Ok(());
        }
        log.commit(id)?;
        log.flush(false, None)
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        Ok(self.log.lock().log_state().committed().map(LogId::from))
    }

    /// Returns only after the fsync, although openraft would not wait. A commit record therefore
    /// never reaches the disk before its entry, which `tail` relies on, and a leader whose disk
    /// hangs sends no more heartbeats, so it is replaced.
    async fn append<I>(&mut self, entries: I, callback: IOFlushed<TypeConfig>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let encoded = entries
            .into_iter()
            .map(|entry| {
                Ok((
                    DiskLogId::from(&entry.log_id),
                    DiskPayload(codec::encode_payload(&entry.payload)?),
                ))
            })
            .collect::<io::Result<Vec<_>>>()?;
        let bytes: u64 = encoded.iter().map(|(_, payload)| payload.0.len() as u64).sum();
        self.write_synced(|log| {
            // Entries up to the purge point are already in a snapshot.
            let purged = log.log_state().purged().map(|id| id.index);
            log.append(encoded.into_iter().filter(|(id, _)| Some(id.index) > purged))?;
            crash::point("raft.append.before_sync");
            Ok(())
        })
        .await?;
        crash::point("raft.append.after_sync");
        self.growth.add(bytes);
        callback.io_completed(Ok(()));
        Ok(())
    }

    async fn truncate_after(&mut self, kept: Option<LogId>) -> io::Result<()> {
        let first = kept.map_or(0, |kept| kept.index + 1);
        self.write_synced(|log| {
            if log.log_state().last().is_none_or(|last| last.index < first) {
                return Ok(());
            }
            log.truncate(first).map(drop)
        })
        .await
    }

    async fn purge(&mut self, log_id: LogId) -> io::Result<()> {
        let upto = self.purgeable(log_id).await?;
        let Some(upto) = upto else { return Ok(()) };
        self.write_synced(|log| log.purge(DiskLogId::from(&upto)).map(drop)).await
    }
}
