//! A merge session, which applies batches to a bucket and produces a delta to commit.

mod appends;
mod kept_columns;
pub(crate) mod lists;
pub(crate) mod versions;

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow::compute::take_record_batch;
use arrow_array::cast::AsArray;
use arrow_array::types::{Int64Type, TimestampMicrosecondType};
use arrow_array::{
    Array as _, FixedSizeBinaryArray, Int64Array, RecordBatch, TimestampMicrosecondArray,
    UInt32Array,
};
use lakewright_proto::{CommitSeq, FileId, RecordAddress, RecordOperation, ShardId, boxed};
use roaring::RoaringTreemap;

use super::appended::Appends;
use super::batch::{MergeBatch, column, key};
use super::changes::SourceKeys;
use super::context::SilverContext;
use super::key_state::{Incoming, KeyState, Place};
use super::late::LateRecords;
use super::open_files::{Files, RowLocation, Rows, span};
use super::shared_payloads::AlignedRows;
use super::slots::Slots;
use crate::error::{Result, StorageError};
use crate::keyindex::{Entry, Key, KeyIndex, NameColumns, Names, Ordinals, State};
use crate::parquet::file_schema;
use crate::paths::Month;
use crate::table::schemas::PAYLOAD;
use crate::table::{BucketState, OutcomeCounts};
use kept_columns::WrittenRows;
use lists::LastHead;

/// A merge in progress. Rows are streamed out, so it holds only the open row groups and a few
/// hundred bytes per key.
pub struct MergeSession {
    pub(crate) context: SilverContext,
    pub(crate) state: BucketState,
    pub(super) index: KeyIndex,
    pub(crate) slots: Slots,
    /// The new keys that have no slot.
    pub(super) appends: Appends,
    /// Covers the source keys of all slots.
    pub(crate) ordinals: Ordinals,
    pub(crate) files: Files,
    /// Rows written and then replaced by this merge, by file number.
    pub(crate) dead_new: BTreeMap<u32, RoaringTreemap>,
    /// Rows removed from existing files.
    pub(crate) dead_old: BTreeMap<FileId, RoaringTreemap>,
    pub(crate) replaced_keys: SourceKeys,
    pub(crate) outcomes: Vec<(CommitSeq, OutcomeCounts)>,
    pub(crate) kept: WrittenRows,
    /// Set in the session of a child table.
    pub(crate) last_head: Option<LastHead>,
}

impl MergeSession {
    /// Starts a merge from a bucket's state.
    #[boxed]
    pub async fn open(context: SilverContext, state: BucketState) -> Result<Self> {
        let index = KeyIndex::open(&context.store, &state.index, &context.blocks).await?;
        Ok(Self {
            context,
            state,
            index,
            slots: Slots::default(),
            appends: Appends::default(),
            ordinals: Ordinals::NONE,
            files: Files::default(),
            dead_new: BTreeMap::new(),
            dead_old: BTreeMap::new(),
            replaced_keys: SourceKeys::default(),
            outcomes: Vec::new(),
            kept: WrittenRows::default(),
            last_head: None,
        })
    }

    /// Applies a commit that has no rows for this table.
    pub fn apply_empty(&mut self, commit: CommitSeq) -> Result<()> {
        self.counts(commit).map(|_| ())
    }

    fn counts(&mut self, commit: CommitSeq) -> Result<usize> {
        match self.outcomes.last() {
            Some((last, _)) if *last == commit => {}
            Some((last, _)) if *last > commit => {
                return Err(StorageError::corrupt(
                    "a merge",
                    format!("commit {commit} was applied out of order, after {last}"),
                ));
            }
            _ => self.outcomes.push((commit, OutcomeCounts::default())),
        }
        Ok(self.outcomes.len() - 1)
    }

    /// Applies a batch. Commits must be applied in order.
    #[boxed]
    pub async fn apply(&mut self, commit: CommitSeq, batch: MergeBatch) -> Result<()> {
        let mut batch = self.conform(batch)?;
        let at = self.counts(commit)?;
        if self.has_lists(&batch)? {
            batch = Box::pin(self.apply_heads(commit, batch, at)).await?;
        }
        if let Some(keys) = Box::pin(self.new_keys(commit, &batch)).await? {
            return Box::pin(self.append(commit, batch, keys, at)).await;
        }
        for mut batch in batch.parts()? {
            let slots = self.load_key_states(&batch.keys, &batch.rows).await?;
            self.inherit_versions(&mut batch, &slots)?;
            let missing = batch.missing.clone();
            let mut batch = self.keep_columns(batch).await?;
            if commit >= self.context.revised_from {
                self.hash_annotations(&mut batch, &slots).await?;
            }
            let matches = self.match_stored_rows(commit, &batch, missing.as_ref(), &slots);
            let matches = Box::pin(matches).await?;
            let (writes, partitions) =
                self.decide(commit, &batch, &slots, matches.as_deref(), at)?;
            self.note_written(&batch, &writes)?;
            if !writes.is_empty() {
                let locations = self.write(commit, &batch, &writes, partitions).await?;
                self.place(&slots, &writes, &locations);
            }
        }
        Ok(())
    }

    /// Converts a batch to the table's schema. A batch from an older pack may lack columns; one
    /// with unknown columns must wait for the next merge.
    fn conform(&self, mut batch: MergeBatch) -> Result<MergeBatch> {
        let schema = &self.context.schema;
        if batch.rows.schema_ref().fields().iter().any(|f| schema.index_of(f.name()).is_err()) {
            let message = format!(
                "columns were added to table {} during the merge; retry the merge",
                self.context.name
            );
            return Err(lakewright_proto::Error::new(
                lakewright_proto::ErrorCode::Conflict,
                message,
            )
            .into());
        }
        // Reuse compressed payloads only if both packs declare the column as a payload.
        let holds_records = |at: usize| {
            let field = batch.rows.schema_ref().field_with_name(schema.field(at).name());
            field.is_ok_and(|f| f.metadata().contains_key(PAYLOAD))
        };
        if self.context.payloads().next().is_none() || !self.context.payloads().all(holds_records) {
            batch = batch.with_inline_payloads()?;
            batch.payload = None;
        }
        // The writer accepts payload view arrays without conversion.
        if file_schema(batch.rows.schema_ref()) == *schema {
            return Ok(batch);
        }
        let mut rows = crate::silver::rebuild::conformance::conform(&batch.rows, schema)?;
        if let Some(lookups) = &self.context.lookups {
            rows = lookups.fill_record_columns(batch.rows.schema_ref(), rows)?;
        }
        Ok(MergeBatch { rows, ..batch })
    }

    /// Loads the index entries of keys that this merge has not seen. Returns each row's slot number.
    pub(crate) async fn load_key_states(
        &mut self,
        keys: &FixedSizeBinaryArray,
        rows: &RecordBatch,
    ) -> Result<Vec<usize>> {
        let source_keys = column(rows, "_source_key")?.as_string_opt::<i32>();
        let ordinals = source_keys.map_or(Ordinals::ANY, Ordinals::of);
        self.ordinals = self.ordinals.union(ordinals);
        let may_exist = self.index.overlaps(ordinals);
        let mut numbers = Vec::with_capacity(keys.len());
        let mut unknown = Vec::<Key>::new();
        let columns = NameColumns::of(rows);
        if !self.appends.is_empty() && !columns.are_known() {
            return Err(StorageError::corrupt("a batch", "a key has no scope or source key"));
        }
        let needs_names = self.index.overlaps_ranges(ordinals);
        let mut names = if needs_names { Names::default() } else { ordinals.into() };
        self.slots.reserve(keys.len());
        for row in 0..keys.len() {
            let key = key(keys, row)?;
            let (number, is_new) = self.slots.add(key);
            numbers.push(number);
            if !is_new {
                continue;
            }
            if needs_names || !self.appends.is_empty() {
                let name = columns.name(row);
                if let Some(appended) = self.appends.take(key, name, &self.files) {
                    self.slots.states[number] = appended;
                    continue;
                }
                names.add(key, name);
            }
            if may_exist {
                unknown.push(key);
            }
        }
        unknown.sort_unstable_by_key(|key| u128::from_be_bytes(*key));
        let slots = &mut self.slots;
        let on_entry = |entry: Entry| {
            if let Some(slot) = slots.get_mut(&entry.key) {
                *slot = KeyState::of(Some(entry));
            }
        };
        self.index.lookup_named(&unknown, &names, on_entry).await?;
        Ok(numbers)
    }

    /// Returns the records that are not ordered by their arrival, if there are any.
    pub(super) fn late_records(&self, commit: CommitSeq) -> Result<Option<Arc<LateRecords>>> {
        let late = self.context.late.as_ref().filter(|_| self.context.by_content);
        Ok(late.map(|find| find(commit)).transpose()?.filter(|late| !late.is_empty()))
    }

    /// Applies each row to its key's state. Returns the rows to write and the partition timestamp
    /// of every row.
    fn decide(
        &mut self,
        commit: CommitSeq,
        batch: &MergeBatch,
        slots: &[usize],
        row_matches: Option<&[bool]>,
        at: usize,
    ) -> Result<(Vec<u32>, Vec<i64>)> {
        let column = |name: &str| column(&batch.rows, name);
        let shards = column("_address_shard")?.as_primitive::<Int64Type>();
        let offsets = column("_address_offset")?.as_primitive::<Int64Type>();
        let partitions = column("_partition_at")?.as_primitive::<TimestampMicrosecondType>();
        let source_keys = column("_source_key")?.as_string_opt::<i32>();
        let mut writes = vec![false; batch.rows.num_rows()];
        let mut keyed = Vec::with_capacity(writes.len());
        let late = self.late_records(commit)?;
        let counts = &mut self.outcomes[at].1;
        for (row, number) in slots.iter().enumerate() {
            let key = key(&batch.keys, row)?;
            let slot = &mut self.slots.states[*number];
            let address = RecordAddress {
                shard: ShardId(shards.value(row) as u64),
                offset: offsets.value(row) as u64,
            };
            let entry = Entry {
                key,
                version: batch.versions.value(row),
                commit,
                address,
                hash: batch.content_hash[row],
                partition_at: partitions.value(row),
                state: State::Tombstone,
            };
            if let (Some(matches), Some(old)) = (row_matches, &slot.entry)
                && self.context.compares_row(commit, old)
            {
                slot.unhashed = old.hash ^ entry.hash ^ u128::from(!matches[row]);
            }
            let is_earlier = match self.last_head {
                // The order of an element is that of its head, which has won.
                Some(_) => Some(false),
                None => late.as_ref().and_then(|late| late.precedes(address, slot.entry?.address)),
            };
            let stale_before = counts.stale;
            let effect = slot.apply(
                Incoming {
                    entry,
                    operation: batch.operations[row],
                    row: row as u32,
                    by_content: self.context.by_content,
                    by_position: self.context.by_content && commit >= self.context.revised_from,
                    is_earlier,
                },
                counts,
            );
            let is_late =
                counts.stale > stale_before && batch.operations[row] == RecordOperation::Upsert;
            writes[row] = effect.writes || is_late && self.context.keeps_versions;
            // A tombstone may have no partition.
            keyed.push(slot.place.and(slot.entry).unwrap_or(entry).partition_at);
            match effect.ends {
                Some(Place::Old(file, old)) => {
                    self.dead_old.entry(file).or_default().insert(u64::from(old));
                    if let Some(keys) = source_keys.filter(|_| effect.writes) {
                        self.replaced_keys.insert(file, old, keys.value(row));
                    }
                }
                Some(Place::New(file, old)) => {
                    self.dead_new.entry(file).or_default().insert(u64::from(old));
                }
                Some(Place::Batch(earlier)) => {
                    writes[earlier as usize] = self.context.keeps_versions
                }
                None => {}
            }
        }
        Ok(((0u32..).zip(writes).filter_map(|(row, w)| w.then_some(row)).collect(), keyed))
    }

    /// Records where the written rows of a batch are.
    fn place(&mut self, slots: &[usize], writes: &[u32], locations: &[RowLocation]) {
        for row in writes {
            let slot = &mut self.slots.states[slots[*row as usize]];
            let (file, at) = locations[*row as usize];
            if slot.is_at(*row) {
                slot.place = Some(Place::New(file, at));
            } else {
                self.dead_new.entry(file).or_default().insert(u64::from(at));
            }
        }
    }

    /// Writes rows to the files of their months. Returns their locations by row of the batch.
    pub(super) async fn write(
        &mut self,
        commit: CommitSeq,
        batch: &MergeBatch,
        writes: &[u32],
        partitions: Vec<i64>,
    ) -> Result<Vec<RowLocation>> {
        let mut locations = vec![(0, 0); partitions.len()];
        let by_month = by_month(writes, &partitions);
        let rows = with_columns(&batch.rows, commit, partitions)?;
        let rows = match &self.context.lookups {
            Some(lookups) => lookups.fill(&rows).await?,
            None => rows,
        };
        let span = span(self.state.watermark, commit);
        let whole = batch.payload.as_ref().filter(|_| by_month.len() == 1);
        let whole = whole.and_then(|payload| {
            by_month.values().find_map(|(_, picked)| AlignedRows::of(payload, picked))
        });
        let rows = match &batch.payload {
            Some(payload) if whole.is_none() => payload.fill(rows)?,
            _ => rows,
        };
        let mut parts = Vec::with_capacity(by_month.len());
        for (at, picked) in by_month.values() {
            let all = picked.len() == rows.num_rows();
            parts.push(match &whole {
                Some(whole) => Rows {
                    at: *at,
                    rows: whole.pick(&rows)?,
                    payload: Some(Arc::clone(&whole.pages)),
                },
                None if all => Rows { at: *at, rows: rows.clone(), payload: None },
                None => Rows {
                    at: *at,
                    rows: take_record_batch(&rows, &UInt32Array::from(picked.clone()))?,
                    payload: None,
                },
            });
        }
        let put = self.files.append(&self.context, parts, span).await?;
        for ((_, picked), (file, first)) in by_month.values().zip(put) {
            for (i, row) in (0u32..).zip(picked) {
                let place = whole.as_ref().map_or(i, |whole| whole.places[i as usize]);
                locations[*row as usize] = (file, first + place);
            }
            if let Some(whole) = whole.as_ref().filter(|whole| !whole.dead.is_empty()) {
                self.dead_new
                    .entry(file)
                    .or_default()
                    .extend(whole.dead.iter().map(|place| u64::from(first + place)));
            }
        }
        Ok(locations)
    }
}

/// Groups rows by month, with one timestamp of each month.
fn by_month(rows: &[u32], partitions: &[i64]) -> BTreeMap<Month, (i64, Vec<u32>)> {
    let day = |row: &u32| partitions[*row as usize].div_euclid(86_400_000_000);
    let mut months = BTreeMap::new();
    // Consecutive rows usually share a day.
    for same in rows.chunk_by(|a, b| day(a) == day(b)) {
        let at = partitions[same[0] as usize];
        months.entry(Month::of_micros(at)).or_insert((at, Vec::new())).1.extend_from_slice(same);
    }
    months
}

/// Sets `_commit_seq` and `_partition_at`.
fn with_columns(
    rows: &RecordBatch,
    commit: CommitSeq,
    partitions: Vec<i64>,
) -> Result<RecordBatch> {
    let mut columns = rows.columns().to_vec();
    let n = rows.num_rows();
    let at = |name: &str| rows.schema_ref().index_of(name);
    columns[at("_commit_seq")?] = Arc::new(Int64Array::from_value(commit.0 as i64, n));
    columns[at("_partition_at")?] =
        Arc::new(TimestampMicrosecondArray::from(partitions).with_timezone("UTC"));
    Ok(RecordBatch::try_new(rows.schema(), columns)?)
}
