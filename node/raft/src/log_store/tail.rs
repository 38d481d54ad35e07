//! Repairs the end of the newest log file after a crash, before `raft-log` opens it.
//!
//! Pages reach the disk in any order, so the last unacknowledged write may be truncated, sparse or
//! scrambled. `raft-log` repairs only short or zeroed tails, and a corrupt length field would make
//! it drop acknowledged entries.
//!
//! Committed entries are followed by a `Commit` record. Corruption at entry N followed by an intact
//! `Commit(>= N)` is therefore an error; anything else is truncated as a torn write. Corruption of
//! the last acknowledged entry with nothing intact after it is indistinguishable from a torn write.

use std::fs::{File, OpenOptions};
use std::io;
use std::path::{Path, PathBuf};

use raft_log::codeq::Decode;
use raft_log::{RaftLogAction, RaftLogRecord, WALRecord};

use super::disk::LogTypes;

/// Type, position and checksum of a `Commit` record.
const COMMIT_BYTES: usize = 4 + 24 + 8;
const COMMIT_TYPE: [u8; 4] = [0, 0, 0, 2];

/// The result of truncating a torn tail.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Cut {
    pub(super) file: PathBuf,
    pub(super) kept_bytes: u64,
    pub(super) cut_bytes: u64,
}

/// Truncates a torn tail, if any, from the newest log file in `dir`.
///
/// # Errors
/// Returns `InvalidData` if acknowledged entries are corrupt, or an I/O error.
pub(super) fn repair(dir: &Path) -> io::Result<Option<Cut>> {
    let Some(file) = newest_log_file(dir)? else { return Ok(None) };
    let bytes = std::fs::read(&file)?;
    let (good, next_index) = intact_prefix(&bytes);
    if good == bytes.len() {
        return Ok(None);
    }
    if let Some(index) = committed_behind(&bytes[good..], next_index) {
        return Err(io::Error::new(
            io::ErrorKind::InvalidData,
            format!(
                "the Raft log file {} is damaged at byte {good}, before entries up to {index} that were already acknowledged. \
                 Restore this node's data directory from a backup, or replace the node",
                file.display()
            ),
        ));
    }
    let out = OpenOptions::new().write(true).open(&file)?;
    out.set_len(good as u64)?;
    out.sync_all()?;
    File::open(dir)?.sync_all()?;
    Ok(Some(Cut { file, kept_bytes: good as u64, cut_bytes: (bytes.len() - good) as u64 }))
}

/// Names are `r-<26 digits>.wal`, so the greatest name is the newest file.
pub(super) fn newest_log_file(dir: &Path) -> io::Result<Option<PathBuf>> {
    let mut newest = None;
    for entry in std::fs::read_dir(dir)? {
        let path = entry?.path();
        let is_log = path.extension().is_some_and(|e| e == "wal");
        if is_log && newest.as_ref().is_none_or(|n| &path > n) {
            newest = Some(path);
        }
    }
    Ok(newest)
}

/// Returns the length of the intact prefix and the next entry's index, if known.
fn intact_prefix(bytes: &[u8]) -> (usize, Option<u64>) {
    let mut at = 0;
    let mut next = None;
    while at < bytes.len() {
        let mut rest = &bytes[at..];
        let Ok(record) = RaftLogRecord::<LogTypes>::decode(&mut rest) else { break };
        at = bytes.len() - rest.len();
        match record {
            WALRecord::Action(RaftLogAction::Append(id, _)) => next = Some(id.index + 1),
            WALRecord::Action(RaftLogAction::TruncateAfter(id)) => {
                next = Some(id.map_or(0, |id| id.index + 1))
            }
            WALRecord::Action(RaftLogAction::PurgeUpto(id)) => next = next.max(Some(id.index + 1)),
            WALRecord::Checkpoint(state) => next = Some(state.last().map_or(0, |id| id.index + 1)),
            WALRecord::Action(RaftLogAction::SaveVote(_) | RaftLogAction::Commit(_)) => {}
        }
    }
    (at, next)
}

/// Finds an intact commit record for `next_index` or a later entry and returns its index.
fn committed_behind(bytes: &[u8], next_index: Option<u64>) -> Option<u64> {
    bytes.windows(COMMIT_BYTES).filter(|w| w[..4] == COMMIT_TYPE).find_map(|mut window| {
        match RaftLogRecord::<LogTypes>::decode(&mut window) {
            Ok(WALRecord::Action(RaftLogAction::Commit(id)))
                if next_index.is_none_or(|next| id.index >= next) =>
            {
                Some(id.index)
            }
            _ => None,
        }
    })
}
