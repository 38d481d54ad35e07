//! The upsert decision: a pure function of a key's state and one record.

use lakewright_proto::FileId;
use lakewright_proto::RecordOperation;

use crate::keyindex::{Entry, State};
use crate::table::OutcomeCounts;

/// The partition of a tombstone whose key never had a row.
pub(super) const NO_PARTITION: i64 = i64::MIN;

/// The location of a key's row during a merge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// A row of an existing file.
    Old(FileId, u32),
    /// A file number and row written by this merge.
    New(u32, u32),
    /// A row of the current batch that is not yet written.
    Batch(u32),
}

/// The state of a key during a merge.
#[derive(Clone, Debug)]
pub struct KeyState {
    /// The latest index entry. Its `state` may be stale; use `place`.
    pub entry: Option<Entry>,
    /// The live row.
    pub place: Option<Place>,
    /// The live row at the start of the merge.
    pub base: Option<(FileId, u32)>,
    /// Whether the merge changed the key.
    pub dirty: bool,
    /// Whether a later scan found identical content, so only the index needs updating.
    pub seen: bool,
    /// Corrects a hash that is missing, omits the annotations or covers other columns, or else 0.
    pub unhashed: u128,
}

/// The record being applied.
#[derive(Clone, Copy, Debug)]
pub struct Incoming {
    /// Its candidate index entry.
    pub entry: Entry,
    /// Its operation. After `Absent`, an upsert of any version restores the row.
    pub operation: RecordOperation,
    /// Its row in the batch.
    pub row: u32,
    /// Whether its version is a scan number.
    pub by_content: bool,
    /// Whether its position orders it among the records of its scan.
    pub by_position: bool,
    /// Whether it is earlier than the key's last record, if the order of their files decides.
    pub is_earlier: Option<bool>,
}

impl Incoming {
    fn ends(&self) -> bool {
        self.operation != RecordOperation::Upsert
    }

    /// Returns whether the record is older than the one that produced `old`.
    fn precedes(&self, old: &Entry) -> bool {
        let new = &self.entry;
        let is_tie = new.version == old.version || old.is_absent();
        if self.by_position && is_tie && new.address.shard == old.address.shard {
            // A replayed record has a new commit but keeps its offset.
            return new.address.offset < old.address.offset;
        }
        let order = |e: &Entry| (e.version, e.commit, e.address.offset, e.address.shard);
        order(new) < order(old)
    }
}

/// The row changes that a record causes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Effect {
    /// The row that is no longer live.
    pub ends: Option<Place>,
    /// Whether the record's row must be written.
    pub writes: bool,
}

impl KeyState {
    /// Creates the state from the key's index entry.
    pub fn of(entry: Option<Entry>) -> Self {
        let base = match entry.map(|e| e.state) {
            Some(State::Live { file, row }) => Some((file, row)),
            _ => None,
        };
        Self {
            entry,
            place: base.map(|(f, r)| Place::Old(f, r)),
            base,
            dirty: false,
            seen: false,
            unhashed: 0,
        }
    }

    /// Returns whether `row` of the current batch is the key's live row.
    pub fn is_at(&self, row: u32) -> bool {
        self.place == Some(Place::Batch(row))
    }

    /// Applies a record, counts its outcome and returns the row changes.
    pub fn apply(&mut self, new: Incoming, counts: &mut OutcomeCounts) -> Effect {
        let Some(old) = self.entry else {
            if new.ends() {
                // There is no row, but a tombstone must block older upserts that arrive late.
                counts.unchanged += 1;
                self.end(new, NO_PARTITION);
                return Effect::default();
            }
            counts.inserted += 1;
            return self.set(new, new.entry.partition_at);
        };
        let is_older = new.is_earlier.unwrap_or_else(|| new.precedes(&old));
        // Among equal source versions a delete wins, because the upsert may be a redelivery.
        let outranks_tombstone = if old.is_expired() {
            // A new delivery restores an expired row. A rebuild of earlier commits does not.
            new.entry.commit > old.commit
                && new.entry.version >= old.version
                && new.is_earlier != Some(true)
        } else if old.is_absent() && new.entry.commit < old.commit {
            // A rebuild reads an earlier record that has outlasted the listing in Bronze.
            false
        } else if new.by_position {
            !is_older
        } else {
            new.entry.version > old.version
        };
        match (self.place.is_some(), new.ends()) {
            // Live, upsert.
            (true, false) => {
                let is_same = new.entry.hash == old.hash ^ self.unhashed;
                if is_same && new.by_position && !is_older {
                    // The entry advances, so that a replay of a record in between is stale.
                    counts.unchanged += 1;
                    self.entry = Some(Entry { partition_at: old.partition_at, ..new.entry });
                    self.seen = true;
                    self.unhashed = 0;
                    return Effect::default();
                }
                if is_same && new.entry.version == old.version {
                    counts.unchanged += 1;
                    return Effect::default();
                }
                if is_older {
                    counts.stale += 1;
                    return Effect::default();
                }
                if is_same && new.by_content {
                    counts.unchanged += 1;
                    self.entry = Some(Entry { version: new.entry.version, ..old });
                    self.seen = true;
                    return Effect::default();
                }
                counts.updated += 1;
                self.set(new, old.partition_at)
            }
            // Live, delete.
            (true, true) => {
                if is_older {
                    counts.stale += 1;
                    return Effect::default();
                }
                counts.deleted += 1;
                let ends = self.place.take();
                self.end(new, old.partition_at);
                Effect { ends, writes: false }
            }
            // Deleted, upsert.
            (false, false) => {
                if !outranks_tombstone {
                    counts.stale += 1;
                    return Effect::default();
                }
                counts.inserted += 1;
                // The first accepted upsert determines the partition.
                self.set(
                    new,
                    if old.partition_at == NO_PARTITION {
                        new.entry.partition_at
                    } else {
                        old.partition_at
                    },
                )
            }
            // Deleted, delete.
            (false, true) => {
                counts.unchanged += 1;
                if outranks_tombstone && new.operation == RecordOperation::Delete {
                    self.end(new, old.partition_at);
                }
                Effect::default()
            }
        }
    }

    fn set(&mut self, new: Incoming, partition_at: i64) -> Effect {
        let ends = self.place.replace(Place::Batch(new.row));
        self.entry = Some(Entry { partition_at, ..new.entry });
        self.dirty = true;
        self.unhashed = 0;
        Effect { ends, writes: true }
    }

    fn end(&mut self, new: Incoming, partition_at: i64) {
        // Absence from a listing is not an explicit delete, so any version may restore the row.
        let version =
            if new.operation == RecordOperation::Absent { i64::MIN } else { new.entry.version };
        self.entry = Some(Entry { state: State::Tombstone, version, partition_at, ..new.entry });
        self.place = None;
        self.dirty = true;
    }
}

#[cfg(test)]
mod tests {
    //! Tests of unversioned sources and absent keys.

    use lakewright_proto::RecordOperation::{self, Absent, Delete, Upsert};
    use lakewright_proto::{CommitSeq, FileId, RecordAddress, ShardId};

    use super::{Incoming, KeyState};
    use crate::keyindex::{Entry, State};
    use crate::table::OutcomeCounts;

    fn entry(scan: i64, hash: u128) -> Entry {
        let address = RecordAddress { shard: ShardId(1), offset: scan as u64 };
        let state = State::Live { file: FileId(uuid::Uuid::nil()), row: 3 };
        Entry {
            key: [1; 16],
            version: scan,
            commit: CommitSeq(scan as u64),
            address,
            hash,
            partition_at: 0,
            state,
        }
    }

    fn take(slot: &mut KeyState, scan: i64, hash: u128, by_content: bool) -> OutcomeCounts {
        let mut counts = OutcomeCounts::default();
        slot.apply(
            Incoming {
                entry: entry(scan, hash),
                operation: Upsert,
                row: 0,
                by_content,
                by_position: by_content,
                is_earlier: None,
            },
            &mut counts,
        );
        counts
    }

    #[test]
    fn identical_rescan_is_unchanged_and_supersedes_older_scans() {
        let mut slot = KeyState::of(Some(entry(1, 7)));
        assert_eq!(take(&mut slot, 5, 7, true).unchanged, 1);
        assert!(slot.seen && !slot.dirty && slot.place.is_some());
        // A slow backfill must not restore older content.
        assert_eq!(take(&mut slot, 3, 8, true).stale, 1);
        assert_eq!(take(&mut slot, 6, 8, true).updated, 1);
        assert!(slot.dirty);
    }

    #[test]
    fn newer_source_version_is_an_update() {
        let mut slot = KeyState::of(Some(entry(1, 7)));
        assert_eq!(take(&mut slot, 5, 7, false).updated, 1);
    }

    /// Applies each (version, operation, expected liveness) in order and checks the result.
    fn check_sequence(records: &[(i64, RecordOperation, bool)]) {
        let mut slot = KeyState::of(None);
        let mut counts = OutcomeCounts::default();
        for (i, (version, operation, lives)) in records.iter().enumerate() {
            let entry = Entry { commit: CommitSeq(i as u64 + 1), ..entry(*version, i as u128) };
            let record = Incoming {
                entry,
                operation: *operation,
                row: 0,
                by_content: false,
                by_position: false,
                is_earlier: None,
            };
            slot.apply(record, &mut counts);
            assert_eq!(slot.place.is_some(), *lives, "record {i} of {records:?}");
        }
    }

    /// Applies (offset, operation, content) records of one scan and returns the live content.
    fn content_after(records: &[(u64, RecordOperation, u128)]) -> Option<u128> {
        let mut slot = KeyState::of(None);
        for (commit, &(offset, operation, hash)) in (1..).map(CommitSeq).zip(records) {
            let address = RecordAddress { shard: ShardId(1), offset };
            let entry = Entry { commit, address, ..entry(1, hash) };
            let record = Incoming {
                entry,
                operation,
                row: 0,
                by_content: true,
                by_position: true,
                is_earlier: None,
            };
            slot.apply(record, &mut OutcomeCounts::default());
        }
        slot.place.and(slot.entry).map(|entry| entry.hash)
    }

    proptest::proptest! {
        #[test]
        fn highest_offset_wins_in_any_order_of_replays(
            contents in proptest::collection::vec(0u128..3, 6),
            offsets in proptest::collection::vec(0usize..6, 1..12),
        ) {
            let operation = |at: usize| if contents[at] == 0 { Delete } else { Upsert };
            let records: Vec<_> =
                offsets.iter().map(|&at| (at as u64, operation(at), contents[at])).collect();
            let last = offsets.iter().max().map(|&at| contents[at]).filter(|c| *c != 0);
            assert_eq!(content_after(&records), last);
        }
    }

    #[test]
    fn replay_does_not_restore_a_row_that_a_later_listing_lacks() {
        assert_eq!(content_after(&[(0, Upsert, 1), (2, Absent, 0), (1, Upsert, 2)]), None);
        assert_eq!(content_after(&[(0, Upsert, 1), (1, Absent, 0), (2, Upsert, 1)]), Some(1));
    }

    #[test]
    fn a_carried_absence_outranks_the_earlier_records_of_another_shard() {
        let address = RecordAddress { shard: ShardId(2), offset: 0 };
        let absence = Entry { version: i64::MIN, address, state: State::Tombstone, ..entry(5, 0) };
        for by_content in [false, true] {
            let mut slot = KeyState::of(Some(absence));
            assert_eq!(take(&mut slot, 3, 7, by_content).stale, 1);
            assert_eq!(take(&mut slot, 6, 7, by_content).inserted, 1);
        }
    }

    #[test]
    fn absent_key_is_restored_by_any_version() {
        check_sequence(&[(5, Upsert, true), (5, Absent, false), (5, Upsert, true)]);
        check_sequence(&[
            (5, Upsert, true),
            (7, Absent, false),
            (5, Upsert, true),
            (4, Upsert, true),
        ]);
        // An absence does not delete a newer version.
        check_sequence(&[(5, Upsert, true), (6, Upsert, true), (5, Absent, true)]);
        // A later absence does not override an explicit delete.
        check_sequence(&[
            (5, Upsert, true),
            (6, Delete, false),
            (5, Upsert, false),
            (7, Absent, false),
            (6, Upsert, false),
            (7, Upsert, true),
        ]);
    }
}
