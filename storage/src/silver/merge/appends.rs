//! Takes batches of new keys without a slot for each. Their rows are indexed by a range run.
//!
//! The keys must end in numbers that ascend, which proves them unique. They are new if neither the
//! index nor the session reaches into those numbers, or if a lookup finds none of them.

use std::collections::{BTreeMap, HashMap};
use std::ops::Range;
use std::sync::Arc;

use arrow_array::Array as _;
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Int64Type, TimestampMicrosecondType};
use lakewright_proto::{CommitSeq, RecordAddress, RecordOperation, ShardId};
use roaring::RoaringBitmap;

use super::context::SilverContext;
use super::key_state::{KeyState, Place};
use super::open_files::Files;
use super::session::{MergeBatch, MergeSession, column, key};
use super::versions::NO_VERSION;
use crate::error::{Result, StorageError};
use crate::keyindex::{
    Entry, Key, KeyParts, Name, NameColumns, Names, Ordinals, RangeRow, RangeWriter, Series,
    record_id,
};

/// The stretches of a batch must on average have this fraction of the smallest range run.
const STRETCHES_PER_RUN: u64 = 16;

/// Consecutive rows of a batch whose keys ascend in one series.
struct Stretch {
    series: Arc<Series>,
    rows: Range<usize>,
}

/// The keys of a batch that can be appended.
pub(super) struct Ascending {
    stretches: Vec<Stretch>,
    numbers: Vec<u64>,
    ordinals: Ordinals,
}

impl Ascending {
    /// Returns `None` unless the keys form at most `limit` stretches, each above the earlier keys
    /// of its series.
    fn of(batch: &MergeBatch, earlier: &Appends, limit: usize) -> Option<Self> {
        let names = NameColumns::of(&batch.rows);
        let mut stretches: Vec<Stretch> = Vec::new();
        let mut numbers: Vec<u64> = Vec::new();
        for row in 0..batch.keys.len() {
            let (scope, source_key) = names.texts(row)?;
            let parts = KeyParts::of(source_key);
            let is_full = stretches.len() >= limit;
            match stretches.last_mut().filter(|open| open.series.has(scope, parts)) {
                Some(_) if parts.number <= numbers[row - 1] => return None,
                Some(open) => open.rows.end += 1,
                None if parts.digits == 0 || is_full => return None,
                None => {
                    let series = Series::of(scope, parts);
                    stretches.push(Stretch { series, rows: row..row + 1 });
                }
            }
            numbers.push(parts.number);
        }
        let mut keys = Self { stretches, numbers, ordinals: Ordinals::NONE };
        let mut highest = HashMap::new();
        for stretch in &keys.stretches {
            let (first, last) = keys.bounds(stretch);
            let id = stretch.series.id;
            if highest.insert(id, last).or_else(|| earlier.highest(id)) >= Some(first) {
                return None;
            }
            keys.ordinals = keys.ordinals.union(stretch.series.ordinals(first, last));
        }
        Some(keys)
    }

    fn bounds(&self, stretch: &Stretch) -> (u64, u64) {
        (self.numbers[stretch.rows.start], self.numbers[stretch.rows.end - 1])
    }
}

/// The written rows of a stretch.
struct Appended {
    series: Arc<Series>,
    rows: Vec<RangeRow>,
    /// Their content hashes. The session cannot read its own files.
    hashes: Vec<u128>,
    /// The positions of the rows that a later record has moved to a slot.
    moved: RoaringBitmap,
}

impl Appended {
    fn highest(&self) -> Option<u64> {
        self.rows.last().map(|row| row.number)
    }

    fn remaining(&self) -> impl Iterator<Item = (&RangeRow, u128)> {
        let is_whole = self.moved.is_empty();
        let rows = self.rows.iter().zip(self.hashes.iter().copied()).zip(0u32..);
        rows.filter(move |(_, at)| is_whole || !self.moved.contains(*at)).map(|(row, _)| row)
    }
}

/// The rows that a session has appended, in ascending stretches by series.
#[derive(Default)]
pub(crate) struct Appends(BTreeMap<u128, Vec<Appended>>);

impl Appends {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn highest(&self, series: u128) -> Option<u64> {
        self.0.get(&series)?.last()?.highest()
    }

    /// Returns a key's stretch within its series, and its position there.
    fn position(&self, name: Name) -> Option<(usize, usize)> {
        let (series, number) = name.place?;
        let stretches = self.0.get(&series)?;
        let stretch = stretches.partition_point(|stretch| stretch.highest() < Some(number));
        let at = stretches.get(stretch)?.rows.binary_search_by_key(&number, |row| row.number);
        Some((stretch, at.ok()?))
    }

    pub fn has(&self, name: Name) -> bool {
        self.position(name).is_some()
    }

    /// Gives up a key that has no slot yet, if it was appended. Returns the state for its slot.
    pub fn take(&mut self, key: Key, name: Name, files: &Files) -> Option<KeyState> {
        let (stretch, at) = self.position(name)?;
        let stretch = &mut self.0.get_mut(&name.place?.0)?[stretch];
        let row = stretch.rows[at];
        let place = Some(Place::New(files.number_of(row.file)?, row.row));
        stretch.moved.insert(at as u32);
        let entry = Some(Entry { hash: stretch.hashes[at], ..row.entry(key) });
        Some(KeyState { entry, place, dirty: true, ..KeyState::of(None) })
    }

    fn stretches(&self) -> impl Iterator<Item = &Appended> {
        self.0.values().flatten()
    }

    /// Returns the rows that no later record has addressed.
    pub fn rows(&self) -> impl Iterator<Item = &RangeRow> {
        self.stretches().flat_map(Appended::remaining).map(|(row, _)| row)
    }

    /// Returns a range run of the rows. If they are too few, it is empty, and they are added to
    /// `entries` and `ordinals` instead.
    pub fn into_index(
        self,
        c: &SilverContext,
        entries: &mut Vec<Entry>,
        ordinals: &mut Ordinals,
    ) -> Result<RangeWriter> {
        let count: u64 = self.stretches().map(|of| of.rows.len() as u64 - of.moved.len()).sum();
        let mut run = RangeWriter::new(c.tenant, &c.entity);
        let mut source_key = String::new();
        let mut scratch = Vec::new();
        let is_large = c.fills_range_run(count);
        for stretch in self.stretches() {
            let series = &stretch.series;
            for (row, hash) in stretch.remaining() {
                if is_large {
                    run.push(series, *row)?;
                    continue;
                }
                series.spell(row.number, &mut source_key);
                let key = record_id(c.tenant, &c.entity, &series.scope, &source_key, &mut scratch);
                entries.push(Entry { hash, ..row.entry(key) });
                *ordinals = ordinals.union(series.ordinals(row.number, row.number));
            }
        }
        Ok(run)
    }
}

impl MergeSession {
    /// Returns the keys of a batch if each of its records inserts a row that a range run can index.
    pub(super) async fn new_keys(
        &mut self,
        commit: CommitSeq,
        batch: &MergeBatch,
    ) -> Result<Option<Ascending>> {
        let c = &self.context;
        let Some(min_range_rows) = c.min_range_rows else { return Ok(None) };
        // A row cannot show that its record omitted columns, or that its hash omits annotations.
        let is_plain = commit >= c.revised_from
            && batch.missing.is_none()
            && !self.kept.is_on
            && self.last_head.is_none()
            && batch.operations.iter().all(|operation| *operation == RecordOperation::Upsert)
            && !batch.versions.values().contains(&NO_VERSION);
        let limit = batch.keys.len() as u64 * STRETCHES_PER_RUN / min_range_rows.max(1);
        if !is_plain || limit == 0 {
            return Ok(None);
        }
        let Some(keys) = Ascending::of(batch, &self.appends, limit as usize) else {
            return Ok(None);
        };
        let ids = batch.keys.value_data().as_chunks::<16>().0;
        if self.ordinals.overlaps(keys.ordinals)
            && ids.iter().any(|id| self.slots.get(id).is_some())
        {
            return Ok(None);
        }
        // Keys in the gaps of a range run take slots too, so that such runs do not pile up.
        for stretch in &keys.stretches {
            let (first, last) = keys.bounds(stretch);
            if self.index.has_range(&stretch.series, first, last).await? {
                return Ok(None);
            }
        }
        if self.index.overlaps_sorted(keys.ordinals) {
            let names = Names::outside_ranges(keys.ordinals);
            // The first key alone reveals most updates.
            for ids in [&ids[..1], ids] {
                let mut ids = ids.to_vec();
                ids.sort_unstable_by_key(|id| u128::from_be_bytes(*id));
                let mut is_known = false;
                self.index.newest(&ids, &names, |_, _| is_known = true).await?;
                if is_known {
                    return Ok(None);
                }
            }
        }
        Ok(Some(keys))
    }

    /// Inserts all rows of a batch, and counts them under the outcomes at `at`.
    pub(super) async fn append(
        &mut self,
        commit: CommitSeq,
        mut batch: MergeBatch,
        keys: Ascending,
        at: usize,
    ) -> Result<()> {
        self.require_own_ids(&batch)?;
        batch.hash_annotations()?;
        let column = |name: &str| column(&batch.rows, name);
        let shards = column("_address_shard")?.as_primitive::<Int64Type>().values();
        let offsets = column("_address_offset")?.as_primitive::<Int64Type>().values();
        let times = column("_partition_at")?.as_primitive::<TimestampMicrosecondType>().values();
        let all = Vec::from_iter(0..batch.keys.len() as u32);
        let locations = self.write(commit, &batch, &all, times.to_vec()).await?;
        let files = self.files.ids();
        let appended = |row: usize| RangeRow {
            number: keys.numbers[row],
            version: batch.versions.value(row),
            commit,
            address: RecordAddress {
                shard: ShardId(shards[row] as u64),
                offset: offsets[row] as u64,
            },
            partition_at: times[row],
            file: files[locations[row].0 as usize],
            row: locations[row].1,
        };
        for Stretch { series, rows } in keys.stretches {
            self.appends.0.entry(series.id).or_default().push(Appended {
                series,
                hashes: batch.content_hash[rows.clone()].to_vec(),
                rows: rows.map(appended).collect(),
                moved: RoaringBitmap::new(),
            });
        }
        self.outcomes[at].1.inserted += all.len() as u64;
        Ok(())
    }

    /// Checks on the first row that a range run will compute the IDs that the batch has.
    fn require_own_ids(&self, batch: &MergeBatch) -> Result<()> {
        let c = &self.context;
        let id = |(scope, key)| record_id(c.tenant, &c.entity, scope, key, &mut Vec::new());
        if NameColumns::of(&batch.rows).texts(0).map(id) != Some(key(&batch.keys, 0)?) {
            let why = format!("its IDs do not belong to the entity {}", c.entity);
            return Err(StorageError::corrupt("a batch", why));
        }
        Ok(())
    }
}
