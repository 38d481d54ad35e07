//! The rows that a merge has appended, which a range run indexes.

use std::collections::{BTreeMap, HashMap};
use std::ops::Range;
use std::sync::Arc;

use arrow_array::Array as _;
use roaring::RoaringBitmap;

use super::batch::MergeBatch;
use super::context::SilverContext;
use super::key_state::{KeyState, Place};
use super::open_files::Files;
use crate::error::Result;
use crate::keyindex::{
    Entry, Key, KeyParts, Name, NameColumns, Ordinals, RangeRow, RangeWriter, Series, record_id,
};

/// The stretches of a batch must on average have this fraction of the smallest range run.
pub(super) const STRETCHES_PER_RUN: u64 = 16;

/// Consecutive rows of a batch whose keys ascend in one series.
pub(super) struct Stretch {
    pub(super) series: Arc<Series>,
    pub(super) rows: Range<usize>,
}

/// The keys of a batch that can be appended.
pub(super) struct Ascending {
    pub(super) stretches: Vec<Stretch>,
    pub(super) numbers: Vec<u64>,
    pub(super) ordinals: Ordinals,
}

impl Ascending {
    /// Returns `None` unless the keys form at most `limit` stretches, each above the earlier keys
    /// of its series.
    pub(super) fn of(batch: &MergeBatch, earlier: &Appends, limit: usize) -> Option<Self> {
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

    pub(super) fn bounds(&self, stretch: &Stretch) -> (u64, u64) {
        (self.numbers[stretch.rows.start], self.numbers[stretch.rows.end - 1])
    }
}

/// The written rows of a stretch.
pub(super) struct Appended {
    pub(super) series: Arc<Series>,
    pub(super) rows: Vec<RangeRow>,
    /// Their content hashes. The session cannot read its own files.
    pub(super) hashes: Vec<u128>,
    /// The positions of the rows that a later record has moved to a slot.
    pub(super) moved: RoaringBitmap,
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
pub(crate) struct Appends(pub(super) BTreeMap<u128, Vec<Appended>>);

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

    pub(super) fn stretches(&self) -> impl Iterator<Item = &Appended> {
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
