//! Compaction of Silver files in steps of bounded size. Planning is pure, and execution streams the
//! rows. A file that exceeds one step is drained: its deletion vector hides the rows that have moved.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use arrow_array::cast::AsArray;
use arrow_array::types::TimestampMicrosecondType;
use futures::TryStreamExt;
use lakewright_proto::{FileId, boxed};
use roaring::RoaringTreemap;

use super::merge::batch::column;
use super::merge::context::SilverContext;
use super::merge::open_files::{Files, RowLocation, Rows, span};
use super::read::{current_rows_at, except};
use crate::deletion_vector;
use crate::error::{Result, StorageError};
use crate::keyindex::{
    Entry, Key, KeyIndex, KeyParts, Name, Names, RangeRow, RangeWriter, Series, State, add_run,
    record_id,
};
use crate::parquet::Span;
use crate::paths::SilverPart;
use crate::table::tiers::{LARGE, MAX_INPUTS, smallest};
use crate::table::{BucketState, DataFile, IndexRun, SilverDelta};

/// Percentage of deleted rows above which a large file is rewritten.
const MAX_DELETED: u64 = 30;
/// Rows from which a file counts as large. Moving a row also rewrites its index entry, which costs
/// more than larger files of narrow rows would save.
const LARGE_ROWS: u64 = 1 << 16;
/// Maximum rows per step. Each holds about 250 bytes until the commit.
const MAX_ROWS: u64 = 1 << 18;
/// Maximum stored size of the rows of a step, which keeps it short.
const MAX_BYTES: u64 = 4 * LARGE;
/// Number of small files in one month at which compaction takes priority over merging.
const BACKLOG: usize = 64;

/// Files from one month to compact together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CompactionPlan {
    inputs: Vec<FileId>,
    max_rows: u64,
    is_urgent: bool,
}

impl CompactionPlan {
    /// Creates a plan. All inputs must belong to the same month.
    pub fn of(inputs: Vec<FileId>) -> Self {
        Self { inputs, max_rows: MAX_ROWS, is_urgent: false }
    }

    /// Returns the input files.
    pub fn inputs(&self) -> &[FileId] {
        &self.inputs
    }

    /// Returns whether so many small files have accumulated that merges should wait.
    pub fn is_urgent(&self) -> bool {
        self.is_urgent
    }
}

/// A small file, with the estimated size and the number of its live rows.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Small {
    bytes: u64,
    id: FileId,
    rows: u64,
}

/// Returns `value * part / whole` without overflow.
fn scale(value: u64, part: u64, whole: u64) -> u64 {
    (u128::from(value) * u128::from(part) / u128::from(whole.max(1))) as u64
}

/// Plans the next step, if any. Prefers the month with the most small files, then a large file with
/// many deleted rows. A small file is never compacted alone, which would rewrite it repeatedly.
pub fn plan(state: &BucketState) -> Option<CompactionPlan> {
    let deleted: HashMap<FileId, u64> =
        state.deletion_vectors.iter().map(|v| (v.data_file, v.cardinality)).collect();
    let mut months: BTreeMap<&str, Vec<Small>> = BTreeMap::new();
    let mut sparse = None;
    for file in &state.files {
        let deleted_rows = deleted.get(&file.id).copied().unwrap_or(0);
        if file.size < LARGE && file.rows < LARGE_ROWS {
            let rows = file.rows.saturating_sub(deleted_rows);
            let small = Small { bytes: scale(file.size, rows, file.rows), id: file.id, rows };
            months.entry(&file.partition).or_default().push(small);
        } else if sparse.is_none() && deleted_rows * 100 > file.rows * MAX_DELETED {
            let max_rows = scale(file.rows, MAX_BYTES, file.size).clamp(1, MAX_ROWS);
            sparse = Some(CompactionPlan { max_rows, ..CompactionPlan::of(vec![file.id]) });
        }
    }
    let mut months: Vec<_> = months.into_values().collect();
    months.sort_by_key(|files| std::cmp::Reverse(files.len()));
    months.into_iter().find_map(combine).or(sparse)
}

/// Selects the smallest files of a month. Any four fit into a step, so each step leaves fewer.
fn combine(mut files: Vec<Small>) -> Option<CompactionPlan> {
    files.sort_unstable();
    let sizes: Vec<u64> = files.iter().map(|file| file.bytes).collect();
    let mut bytes = 0;
    let mut rows = 0;
    let within = files.iter().take(smallest(&sizes).min(MAX_INPUTS)).take_while(|file| {
        bytes += file.bytes;
        rows += file.rows;
        bytes <= MAX_BYTES && rows <= MAX_ROWS
    });
    let inputs: Vec<FileId> = within.map(|file| file.id).collect();
    let is_urgent = files.len() >= BACKLOG;
    (!inputs.is_empty()).then(|| CompactionPlan { is_urgent, ..CompactionPlan::of(inputs) })
}

/// Moves the inputs' live rows to one file, up to the plan's limit. Returns the delta and the
/// deletion vector version read for each input (0 if it had none).
#[boxed]
pub async fn execute(
    context: SilverContext,
    state: &BucketState,
    plan: &CompactionPlan,
) -> Result<(SilverDelta, Vec<(FileId, u32)>)> {
    let mut step = Step {
        context: &context,
        span: span(state.watermark, state.watermark),
        files: Files::compacted(),
        moves: Vec::new(),
        names: Names::default(),
        has_ranges: state.index.iter().any(IndexRun::is_range),
    };
    let mut delta = SilverDelta::default();
    let mut read = Vec::new();
    for id in &plan.inputs {
        let file = state.files.iter().find(|f| f.id == *id);
        let file = file.ok_or_else(|| {
            StorageError::corrupt("a compaction", format!("file {id} is not live"))
        })?;
        let (version, deleted) = match state.deletion_vectors.iter().find(|v| v.data_file == *id) {
            Some(v) => (v.version, deletion_vector::read(&context.store, v).await?),
            None => (0, RoaringTreemap::new()),
        };
        read.push((*id, version));
        let room = plan.max_rows as usize - step.moves.len();
        let rows: RoaringTreemap = except(0..file.rows, deleted.clone()).take(room).collect();
        if rows.len() + deleted.len() < file.rows {
            let path = context.key(SilverPart::DeletionVector, FileId::generate()).to_string();
            let store = &context.store;
            let hidden = &deleted | &rows;
            let vector = deletion_vector::write(store, path, *id, &file.path, version + 1, &hidden);
            delta.deletion_vectors.push(vector.await?);
        } else {
            delta.removed.push(*id);
        }
        if !rows.is_empty() {
            Box::pin(step.copy(file, &rows)).await?;
        }
    }
    Box::pin(step.finish(state, &mut delta)).await?;
    Ok((delta, read))
}

/// The old and new location of a row.
struct Move {
    key: Key,
    from: State,
    to: RowLocation,
    /// The key's series and number, if a range run may have it.
    numbered: Option<(Arc<Series>, u64)>,
}

/// The output of one step.
struct Step<'a> {
    context: &'a SilverContext,
    span: Span,
    files: Files,
    moves: Vec<Move>,
    names: Names,
    has_ranges: bool,
}

impl Step<'_> {
    /// Copies rows in the table's current schema.
    async fn copy(&mut self, file: &DataFile, rows: &RoaringTreemap) -> Result<()> {
        let c = self.context;
        let mut places = rows.iter();
        let mut scratch = Vec::new();
        let mut batches = current_rows_at(&c.store, file, rows, None, &c.schema).await?;
        while let Some(stored) = batches.try_next().await? {
            let mut batch = super::rebuild::conformance::conform(&stored, &c.schema)?;
            if let Some(lookups) = &c.lookups {
                batch = lookups.fill_record_columns(stored.schema_ref(), batch)?;
            }
            let scopes = column(&batch, "_key_scope")?.as_string::<i32>();
            let keys = column(&batch, "_source_key")?.as_string::<i32>();
            let times = column(&batch, "_partition_at")?.as_primitive::<TimestampMicrosecondType>();
            let part = Rows { at: times.value(0), rows: batch.clone(), payload: None };
            let put = self.files.append(c, vec![part], self.span).await?;
            let (number, first) = put.first().copied().ok_or_else(|| {
                StorageError::corrupt("a compaction", "rows were not written to any file")
            })?;
            for (i, old) in (0..batch.num_rows()).zip(places.by_ref()) {
                let scope = scopes.value(i);
                let key = record_id(c.tenant, &c.entity, scope, keys.value(i), &mut scratch);
                self.names.add(key, Name::of(scope, keys.value(i)));
                let numbered = self.numbered(scope, KeyParts::of(keys.value(i)));
                let from = State::Live { file: file.id, row: old as u32 };
                self.moves.push(Move { key, from, to: (number, first + i as u32), numbered });
            }
        }
        if places.next().is_some() {
            let why = "the file has fewer rows than the catalog records";
            return Err(StorageError::corrupt(&file.path, why));
        }
        Ok(())
    }

    /// Neighbouring rows share their series.
    fn numbered(&self, scope: &str, key: KeyParts<'_>) -> Option<(Arc<Series>, u64)> {
        if !self.has_ranges || key.digits == 0 {
            return None;
        }
        let last = self.moves.last().and_then(|moved| moved.numbered.as_ref());
        let series = last.map(|(series, _)| series).filter(|series| series.has(scope, key));
        Some((series.map_or_else(|| Series::of(scope, key), Arc::clone), key.number))
    }

    /// Closes the output and points the index entries to it.
    async fn finish(self, state: &BucketState, delta: &mut SilverDelta) -> Result<()> {
        let Self { context, span, files, mut moves, names, .. } = self;
        let ids = files.ids();
        delta.added = files.finish(context, span).await?;
        moves.sort_unstable_by_key(|moved| u128::from_be_bytes(moved.key));
        let keys: Vec<Key> = moves.iter().map(|moved| moved.key).collect();
        let mut entries = Vec::new();
        // What a range run had goes to a newer one. Each has its position in `moves`.
        let mut ranged: Vec<(usize, &Arc<Series>, RangeRow)> = Vec::new();
        let on_entry = |entry: Entry, run: &IndexRun| {
            let Ok(at) = keys.binary_search(&entry.key) else { return };
            let Move { from, to: (number, row), numbered, .. } = &moves[at];
            let file = ids[*number as usize];
            match numbered {
                _ if *from != entry.state => {}
                Some((series, number)) if run.is_range() => {
                    ranged.push((at, series, RangeRow::of(*number, &entry, file, *row)));
                }
                _ => entries.push(Entry { state: State::Live { file, row: *row }, ..entry }),
            }
        };
        let index = KeyIndex::open(&context.store, &state.index, &context.blocks).await?;
        index.newest(&keys, &names, on_entry).await?;
        if !context.fills_range_run(ranged.len() as u64) {
            entries.extend(ranged.drain(..).map(|(at, _, row)| row.entry(keys[at])));
        }
        entries.sort_unstable_by_key(|entry| u128::from_be_bytes(entry.key));
        entries.dedup_by_key(|entry| entry.key);
        ranged.sort_unstable_by_key(|(_, series, row)| (series.id, row.number));
        ranged.dedup_by_key(|(at, ..)| keys[*at]);
        if entries.len() + ranged.len() != keys.len() {
            let why = format!(
                "found {} live rows, but only {} are in the key index; run `table verify`",
                keys.len(),
                entries.len() + ranged.len()
            );
            return Err(StorageError::corrupt(format!("table {}", context.name), why));
        }
        let target = context.index_target();
        let mut range_run = RangeWriter::new(context.tenant, &context.entity);
        ranged.into_iter().try_for_each(|(_, series, row)| range_run.push(series, row))?;
        range_run.add_to(&target, &state.index, delta).await?;
        add_run(&target, &state.index, entries, names.ordinals(), delta).await
    }
}

#[cfg(test)]
mod tests;
