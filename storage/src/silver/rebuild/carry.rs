//! Starts a rebuild from the live table when part of its Bronze has expired.
//!
//! Rows and tombstones whose record has expired are carried over. Every other row becomes a
//! placeholder: an index entry that points into the live table and loses to the row's own record.
//! That record thus inherits the partition and the omitted columns that expired records gave it.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::ops::Range;
use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::types::{Int64Type, TimestampMicrosecondType};
use arrow_array::{RecordBatch, StringArray};
use futures::TryStreamExt as _;
use lakewright_proto::{
    CommitSeq, Error, ErrorCode, FileId, RecordAddress, RecordOperation, ShardId,
};
use roaring::RoaringTreemap;

use crate::error::{Result, StorageError};
use crate::keyindex::{
    Entry, Key, KeyIndex, LayerWriter, Merged, Name, Names, Ordinals, State, add_run, record_id,
};
use crate::silver::merge::batch::{MergeBatch, column, key};
use crate::silver::merge::context::SilverContext;
use crate::silver::merge::open_files::{Files, Rows, span};
use crate::silver::read::{rows_at, rows_between};
use crate::table::adapt::{adapt, source_of};
use crate::table::{BucketState, DataFile, IndexRun, RecordSet, SilverDelta};

const COLUMNS: [&str; 7] = [
    "_address_shard",
    "_address_offset",
    "_commit_seq",
    "_version",
    "_source_key",
    "_key_scope",
    "_partition_at",
];

/// Rows whose index entries are held at a time.
pub(super) const STEP_ROWS: u64 = 1 << 18;

/// The first retained offset of each shard that has expired records.
pub type Retained = HashMap<ShardId, u64>;

/// The table that a rebuild starts from.
pub struct Carry<'a> {
    /// The live bucket. Its key index decides which rows are live.
    pub live: &'a BucketState,
    /// The extent of Bronze.
    pub retained: &'a Retained,
    /// The records whose rows and tombstones are left out.
    pub withdrawn: &'a RecordSet,
    /// Whether the rebuild is a verification, in which records keep their order.
    pub verifies: bool,
}

/// A live row with the record that wrote it. A redelivery can advance `entry` beyond that record.
struct Row {
    number: u64,
    entry: Entry,
    record: (i64, CommitSeq, RecordAddress),
}

pub(super) fn has_expired(retained: &Retained, address: RecordAddress) -> bool {
    retained.get(&address.shard).is_some_and(|first| address.offset < *first)
}

impl Carry<'_> {
    /// Fills an empty bucket.
    pub(super) async fn seed(&self, c: &SilverContext, state: &mut BucketState) -> Result<()> {
        let is_carried = |e: &Entry| {
            // The head of a list would make the earlier records of its elements stale.
            let is_verified = self.verifies && e.list_length().is_none();
            e.state == State::Tombstone
                && !e.is_removal()
                && !self.withdrawn.contains(e.address)
                && (is_verified || e.is_expired() || has_expired(self.retained, e.address))
        };
        state.index = filter_index(c, &self.live.index, &is_carried).await?;
        let index = KeyIndex::open(&c.store, &self.live.index, &c.blocks).await?;
        for file in &self.live.files {
            state.files.push(file.clone());
            for first in (0..file.rows).step_by(STEP_ROWS as usize) {
                let range = first..file.rows.min(first + STEP_ROWS);
                let (rows, ordinals) = Box::pin(indexed_rows(c, &index, file, range)).await?;
                state.live_rows += rows.len() as u64;
                let (mut copied, mut entries) = self.classify(rows);
                let added = Box::pin(self.copy(c, file, &mut copied)).await?;
                let mut delta = SilverDelta { added, ..SilverDelta::default() };
                entries.extend(copied.into_iter().map(|(_, entry)| entry));
                entries.sort_unstable_by_key(|entry| entry.key);
                add_run(&c.index_target(), &state.index, entries, ordinals, &mut delta).await?;
                Box::pin(super::advance(c, state, &delta)).await?;
            }
        }
        if state.live_rows != self.live.live_rows {
            let why = format!(
                "the key index locates {} of {} rows, and Bronze no longer has all records",
                state.live_rows, self.live.live_rows
            );
            return Err(StorageError::corrupt(format!("table {}", c.name), why));
        }
        Ok(())
    }

    /// Returns the rows to copy, by number, and the placeholders of the others.
    fn classify(&self, rows: Vec<Row>) -> (Vec<(u64, Entry)>, Vec<Entry>) {
        let mut copied = Vec::new();
        let mut placeholders = Vec::new();
        for row in rows.into_iter().filter(|row| !self.withdrawn.contains(row.record.2)) {
            if has_expired(self.retained, row.record.2) {
                copied.push((row.number, row.entry));
            } else if row.record.1 > self.live.watermark {
                // After a restore, such a row waits for its record.
                copied.push((row.number, self.placeholder(&row)));
            } else {
                placeholders.push(self.placeholder(&row));
            }
        }
        (copied, placeholders)
    }

    fn placeholder(&self, row: &Row) -> Entry {
        let (version, commit, address) = match self.verifies {
            true => row.record,
            false => (i64::MIN, CommitSeq(0), RecordAddress { offset: 0, ..row.record.2 }),
        };
        Entry { version, commit, address, hash: !row.entry.hash, ..row.entry }
    }

    /// Copies rows in the table's current schema and points their entries to the copies.
    async fn copy(
        &self,
        c: &SilverContext,
        file: &DataFile,
        rows: &mut [(u64, Entry)],
    ) -> Result<Vec<DataFile>> {
        let Some(at) = rows.first().map(|(_, entry)| entry.partition_at) else {
            return Ok(Vec::new());
        };
        let span = span(self.live.watermark, self.live.watermark);
        let wanted: RoaringTreemap = rows.iter().map(|(number, _)| *number).collect();
        let mut files = Files::compacted();
        let mut rows = rows.iter_mut();
        let mut batches = rows_at(&c.store, file, &wanted, None).await?;
        while let Some(stored) = batches.try_next().await? {
            let mut batch = adapt(&stored, &c.schema)?;
            let count = stored.num_rows();
            require_all_values(&stored, &batch)?;
            if let Some(lookups) = &c.lookups {
                batch = lookups.fill_record_columns(stored.schema_ref(), batch)?;
            }
            if !self.verifies {
                let mut columns = batch.columns().to_vec();
                columns[c.schema.index_of("_origin")?] =
                    Arc::new(StringArray::from(vec!["carried"; count]));
                batch = RecordBatch::try_new(batch.schema(), columns)?;
            }
            let part = Rows { at, rows: batch, payload: None };
            for (number, first) in files.append(c, vec![part], span).await? {
                let file = files.ids()[number as usize];
                for (row, (_, entry)) in (first..first + count as u32).zip(rows.by_ref()) {
                    entry.state = State::Live { file, row };
                }
            }
        }
        files.finish(c, span).await
    }
}

/// Fails if a type change loses values whose records Bronze no longer has.
fn require_all_values(stored: &RecordBatch, converted: &RecordBatch) -> Result<()> {
    let schema = converted.schema_ref();
    for (field, values) in schema.fields().iter().zip(converted.columns()) {
        let source = source_of(stored.schema_ref(), schema, field);
        if source.is_some_and(|at| stored.column(at).null_count() < values.null_count()) {
            let message = format!(
                "column {} has values that do not fit its new type, in rows whose source records \
                 have expired",
                field.name()
            );
            return Err(Error::new(ErrorCode::InvalidArgument, message).into());
        }
    }
    Ok(())
}

/// The live table's key index and watermark, which show how each key's records were decided.
pub(super) struct Decisions(KeyIndex, CommitSeq);

impl Decisions {
    /// Copies the index, because a rebuild can outlast its runs.
    pub(super) async fn of(c: &SilverContext, live: &BucketState) -> Result<Self> {
        let runs = filter_index(c, &live.index, &|_| true).await?;
        Ok(Self(KeyIndex::open(&c.store, &runs, &c.blocks).await?, live.watermark))
    }

    /// Turns a delete into an absence if a later record won without a higher version. Such a
    /// delete may have lost to an expired record, and would now block the winner.
    pub(super) async fn weaken_deletes(
        &self,
        commit: CommitSeq,
        batch: &mut MergeBatch,
    ) -> Result<()> {
        let mut deletes: BTreeMap<Key, Vec<usize>> = BTreeMap::new();
        for (row, operation) in batch.operations.iter().enumerate() {
            if *operation == RecordOperation::Delete {
                deletes.entry(key(&batch.keys, row)?).or_default().push(row);
            }
        }
        let keys = deletes.keys().copied().collect::<Vec<_>>();
        let mut winners = Vec::new();
        self.0.lookup(&keys, |entry| winners.push(entry)).await?;
        let offsets = column(&batch.rows, "_address_offset")?.as_primitive::<Int64Type>();
        for winner in winners {
            for row in deletes.remove(&winner.key).unwrap_or_default() {
                let position = (commit, offsets.value(row) as u64);
                // An absence may itself be a delete that an earlier rebuild weakened.
                let has_lost = position < (winner.commit, winner.address.offset)
                    || winner.is_absent() && commit <= self.1;
                if has_lost && batch.versions.value(row) >= winner.version {
                    batch.operations[row] = RecordOperation::Absent;
                }
            }
        }
        Ok(())
    }
}

/// Returns an index entry, without a content hash, for each row of a range, and their names.
pub(super) async fn entries_of(
    c: &SilverContext,
    file: &DataFile,
    range: Range<u64>,
) -> Result<(Vec<Entry>, Names)> {
    let first = range.start as u32;
    let mut all = Names::default();
    let mut entries = Vec::new();
    let mut scratch = Vec::new();
    let mut batches = rows_between(&c.store, file, range, &COLUMNS).await?;
    while let Some(batch) = batches.try_next().await? {
        let numbers =
            |at: usize| column(&batch, COLUMNS[at]).map(|a| a.as_primitive::<Int64Type>());
        let shards = numbers(0)?;
        let offsets = numbers(1)?;
        let commits = numbers(2)?;
        let versions = numbers(3)?;
        let names = column(&batch, "_source_key")?.as_string::<i32>();
        let scopes = column(&batch, "_key_scope")?.as_string::<i32>();
        let times = column(&batch, "_partition_at")?.as_primitive::<TimestampMicrosecondType>();
        for i in 0..batch.num_rows() {
            let shard = ShardId(shards.value(i) as u64);
            let key = record_id(c.tenant, &c.entity, scopes.value(i), names.value(i), &mut scratch);
            all.add(key, Name::of(scopes.value(i), names.value(i)));
            entries.push(Entry {
                key,
                version: versions.value(i),
                commit: CommitSeq(commits.value(i) as u64),
                address: RecordAddress { shard, offset: offsets.value(i) as u64 },
                hash: 0,
                partition_at: times.value(i),
                state: State::Live { file: file.id, row: first + entries.len() as u32 },
            });
        }
    }
    Ok((entries, all))
}

/// Returns the rows of a range that the index points to, in file order.
async fn indexed_rows(
    c: &SilverContext,
    index: &KeyIndex,
    file: &DataFile,
    range: Range<u64>,
) -> Result<(Vec<Row>, Ordinals)> {
    let first = range.start;
    let (records, names) = entries_of(c, file, range).await?;
    let mut keys: Vec<Key> = records.iter().map(|record| record.key).collect();
    keys.sort_unstable();
    keys.dedup();
    let mut rows = Vec::new();
    let on_entry = |entry: Entry| match entry.state {
        State::Live { file: id, row } if id == file.id => {
            let record = u64::from(row).checked_sub(first).and_then(|at| records.get(at as usize));
            let record = record.map(|of| (of.version, of.commit, of.address));
            rows.extend(record.map(|record| Row { number: u64::from(row), entry, record }));
        }
        _ => {}
    };
    index.lookup_named(&keys, &names, on_entry).await?;
    rows.sort_unstable_by_key(|row: &Row| row.number);
    Ok((rows, names.ordinals()))
}

/// Removes the live table's files from a rebuilt bucket, with the placeholders that no record
/// has replaced.
pub(super) async fn release(
    c: &SilverContext,
    state: &mut BucketState,
    borrowed: &HashSet<FileId>,
) -> Result<()> {
    let is_own =
        |e: &Entry| !matches!(e.state, State::Live { file, .. } if borrowed.contains(&file));
    state.index = filter_index(c, &state.index, &is_own).await?;
    state.files.retain(|file| !borrowed.contains(&file.id));
    state.deletion_vectors.retain(|vector| !borrowed.contains(&vector.data_file));
    let deleted: u64 = state.deletion_vectors.iter().map(|vector| vector.cardinality).sum();
    state.live_rows = state.files.iter().map(|file| file.rows).sum::<u64>() - deleted;
    Ok(())
}

/// Starts a layer that has room for all entries of `runs`.
pub(super) fn layer_writer(c: &SilverContext, runs: &[IndexRun]) -> LayerWriter {
    let expected = runs.iter().map(|run| run.entries).sum();
    LayerWriter::new(&c.index_target(), 1, expected, Ordinals::of_runs(runs))
}

/// Writes the selected entries of an index as one layer.
pub(super) async fn filter_index(
    c: &SilverContext,
    runs: &[IndexRun],
    keeps: &(dyn Fn(&Entry) -> bool + Sync),
) -> Result<Vec<IndexRun>> {
    let index = KeyIndex::open(&c.store, runs, &c.blocks).await?;
    let mut entries = Merged::open(index.runs()).await?;
    let mut writer = layer_writer(c, runs);
    while let Some(entry) = entries.next().await? {
        if keeps(&entry) {
            writer.add(&entry).await?;
        }
    }
    writer.finish().await
}
