//! A stream's stored position, and the part of the WAL that it still needs.

use std::collections::BTreeSet;

use lakewright_connector::host::Streams;
use serde::{Deserialize, Serialize};

use super::definition::{CheckedColumns, Definition};
use super::server::Snapshot;
use super::wal::changes::WalPosition;
use super::wal::slot::Slot;
use crate::common::positions;

/// Positions from releases with one slot per table lack the fields after `full`.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Position {
    #[serde(flatten)]
    pub place: WalPosition,
    /// The identity hash of the copied table, or 0 if it must be copied. Its schema hash follows.
    pub identity: u64,
    pub shape: u64,
    /// The key after which a copy resumes. Empty at the start of a copy.
    pub copy: Option<Vec<String>>,
    /// Where a copy by blocks resumes. Its key stays empty, so a release that does not know this
    /// field starts the copy again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub address: Option<Address>,
    /// The last full run.
    pub full: u64,
    /// Limits the copy to the partitions above this ID.
    pub partitions_above: Option<u32>,
    /// Whether a replacing copy follows routine DDL. If it cannot compare the keys, it raises an
    /// alert instead of stopping the stream.
    #[serde(default)]
    pub is_repair: bool,
    pub definition: Option<Definition>,
    /// `None` if any change of the columns requires a copy.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub columns: Option<CheckedColumns>,
    /// Whether the copy ends after one row, which reports the new columns to the pack.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub copies_one_row: bool,
    /// The oldest transaction that can have altered the table since `definition` was read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub horizon: Option<u32>,
    /// The last transaction that has truncated the table since then.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub truncated_by: Option<u32>,
    /// The hash of the omitted columns that were reported.
    pub omission: Option<u64>,
    /// Identifies the last report of WAL retained for other streams.
    pub retention: Option<(u64, u32)>,
    pub history: Option<History>,
    /// The publication's entries that covered the table at the last poll.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub routes: Vec<String>,
    /// The partitions that have delivered rows, and that `definition` may not cover.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub written: BTreeSet<u32>,
    /// Set after the copy of a table without a key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub copied: Option<Copied>,
}

/// The transactions that a copy has seen.
#[derive(Clone, Serialize, Deserialize)]
pub struct Copied {
    pub snapshot: Snapshot,
    /// They all committed before this LSN.
    pub until: u64,
}

/// Identifies the server history in which an LSN is meaningful.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct History {
    pub slot: String,
    /// When the server started. After a restart, the history must be verified.
    pub started: i64,
    /// A server time by which the WAL had reached the position.
    pub reached_by: i64,
    /// A transaction that was rolled back when the last copy started.
    pub aborted: Option<i64>,
}

impl Position {
    /// Returns a stream's committed position. An unreadable one is reported by the stream's reader.
    pub fn of(streams: &Streams, stream: &str) -> Self {
        positions::decode(streams.positions.get(stream).and_then(Option::as_ref))
            .unwrap_or_default()
    }

    /// Returns whether the slot has all changes after this position.
    pub fn is_in(&self, slot: &Slot) -> bool {
        slot.start <= self.place.lsn && self.history.as_ref().is_none_or(|h| h.slot == slot.name)
    }

    pub fn is_verified(&self, server_started: i64) -> bool {
        self.history.as_ref().is_some_and(|history| history.started == server_started)
    }

    /// Returns the LSN from which the slot must keep the WAL for this stream.
    pub fn needs(&self, slot: &Slot, server_started: i64, is_running: bool) -> Option<u64> {
        if !self.is_in(slot) {
            // A running stream may have started a copy whose position is not committed yet.
            return is_running.then_some(slot.start);
        }
        // Verification reads the WAL before the position.
        Some(if self.is_verified(server_started) { self.place.lsn } else { slot.start })
    }
}

/// The first row address that a copy has not read.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Address {
    pub(super) leaf: u32,
    pub(super) file: u32,
    pub(super) block: u32,
    pub(super) item: u16,
    /// When the server last reset its statistics, as it does after every crash.
    #[serde(default)]
    pub(super) statistics_since: i64,
}

impl Address {
    /// Returns the address that follows a `ctid` of the same file.
    pub(super) fn after(self, ctid: &str) -> Option<Self> {
        let (block, item) = ctid.strip_prefix('(')?.strip_suffix(')')?.split_once(',')?;
        let item = item.parse::<u16>().ok()?.checked_add(1)?;
        Some(Self { block: block.parse().ok()?, item, ..self })
    }
}

#[cfg(test)]
mod tests {
    //! Tests of WAL retention.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn wal_is_kept_for_every_stream_that_can_use_it() {
        let slot = |name: &str, start| Slot { name: name.to_owned(), start };
        let old = r#"{"lsn":50,"taken":2,"version":9,"identity":1,"shape":2,"copy":null,"full":0}"#;
        let mut position: Position = serde_json::from_str(old).unwrap();
        assert_eq!(position.needs(&slot("a", 10), 7, false), Some(10));
        position.history = Some(History { slot: "a".to_owned(), started: 7, ..History::default() });
        assert_eq!(position.needs(&slot("a", 10), 7, false), Some(50));
        assert_eq!(position.needs(&slot("a", 10), 8, false), Some(10), "server restarted");
        assert_eq!(position.needs(&slot("b", 10), 7, false), None, "slot replaced");
        assert_eq!(position.needs(&slot("a", 60), 7, false), None, "changes lost");
        assert_eq!(Position::default().needs(&slot("a", 60), 7, true), Some(60));
    }
}
