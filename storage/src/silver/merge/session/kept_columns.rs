//! Partial upserts: when a source file omits a column, the row keeps its existing value.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;

use arrow::compute::{cast, concat_batches, interleave};
use arrow_array::{Array as _, ArrayRef, RecordBatch};
use futures::TryStreamExt as _;
use lakewright_proto::{FileId, RecordOperation};
use roaring::RoaringTreemap;

use super::MergeSession;
use crate::error::{Result, StorageError};
use crate::keyindex::{Key, NameColumns};
use crate::silver::merge::batch::{COLUMN_NAME_SEPARATOR, MergeBatch, key};
use crate::silver::merge::key_state::Place;
use crate::silver::read::select;

/// Rows written by the current commit. Later rows may need their values, and new files are
/// unreadable until the merge finishes.
#[derive(Default)]
pub(crate) struct WrittenRows {
    /// Whether any file in the commit omits columns.
    pub is_on: bool,
    batches: Vec<RecordBatch>,
    rows: HashMap<Key, (usize, usize)>,
}

/// A batch number and a row number in that batch.
type Source = (usize, usize);

impl MergeSession {
    /// Prepares for the batches of a commit. Returns `false` if the session must finish first
    /// because they need values that it wrote for earlier commits.
    pub fn prepare(&mut self, batches: &[MergeBatch]) -> Result<bool> {
        self.kept = WrittenRows::default();
        for batch in batches {
            let Some(missing) = &batch.missing else { continue };
            self.kept.is_on = true;
            let names = NameColumns::of(&batch.rows);
            for row in (0..missing.len()).filter(|row| missing.is_valid(*row)) {
                let slot = self.slots.get(&key(&batch.keys, row)?);
                let is_written = match slot {
                    Some(slot) => matches!(slot.place, Some(Place::New(..))),
                    None => !self.appends.is_empty() && self.appends.has(names.name(row)),
                };
                if is_written {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Records which of the written rows of a batch are live.
    pub(crate) fn note_written(&mut self, batch: &MergeBatch, written: &[u32]) -> Result<()> {
        if !self.kept.is_on {
            return Ok(());
        }
        let number = self.kept.batches.len();
        for row in written {
            let key = key(&batch.keys, *row as usize)?;
            if self.slots.get(&key).is_some_and(|slot| slot.is_at(*row)) {
                self.kept.rows.insert(key, (number, *row as usize));
            }
        }
        self.kept.batches.push(batch.rows.clone());
        Ok(())
    }

    /// Fills omitted columns from each key's existing row.
    pub(crate) async fn keep_columns(&mut self, mut batch: MergeBatch) -> Result<MergeBatch> {
        let Some(missing) = batch.missing.take() else { return Ok(batch) };
        let mut by_columns: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        for (row, (columns, operation)) in missing.iter().zip(&batch.operations).enumerate() {
            if let (Some(columns), RecordOperation::Upsert) = (columns, operation) {
                by_columns.entry(columns).or_default().push(row);
            }
        }
        for (columns, rows) in by_columns {
            let columns: Vec<&str> = columns
                .split(COLUMN_NAME_SEPARATOR)
                .filter(|name| batch.rows.schema_ref().index_of(name).is_ok())
                .collect();
            batch.rows = self.keep(&batch, &columns, rows).await?;
        }
        Ok(batch)
    }

    async fn keep(
        &mut self,
        batch: &MergeBatch,
        columns: &[&str],
        rows: Vec<usize>,
    ) -> Result<RecordBatch> {
        let mut sources: Vec<RecordBatch> = Vec::new();
        let mut previous_rows: HashMap<usize, Source> = HashMap::new();
        let mut by_file: BTreeMap<FileId, Vec<(u32, usize)>> = BTreeMap::new();
        let mut source_numbers: HashMap<usize, usize> = HashMap::new();
        for row in rows {
            let key = key(&batch.keys, row)?;
            match self.slots.get(&key).and_then(|slot| slot.place) {
                Some(Place::Old(file, old)) => by_file.entry(file).or_default().push((old, row)),
                Some(_) => {
                    if let Some((number, old)) = self.kept.rows.get(&key) {
                        let source = *source_numbers.entry(*number).or_insert_with(|| {
                            sources.push(self.kept.batches[*number].clone());
                            sources.len() - 1
                        });
                        previous_rows.insert(row, (source, *old));
                    }
                }
                None => {}
            }
        }
        for (file, mut places) in by_file {
            let file = self.state.files.iter().find(|f| f.id == file).ok_or_else(|| {
                StorageError::corrupt("a merge", format!("file {file} is not live"))
            })?;
            places.sort_unstable();
            let wanted: RoaringTreemap = places.iter().map(|(old, _)| u64::from(*old)).collect();
            let batches: Vec<RecordBatch> = select(
                &self.context.store,
                file,
                Box::new(wanted.clone().into_iter()),
                Some(columns),
                Some(&self.context.schema),
            )
            .await?
            .try_collect()
            .await?;
            let Some(first) = batches.first() else { continue };
            let read = concat_batches(&first.schema(), &batches)?;
            for (old, row) in places {
                let at = wanted.rank(u64::from(old)) as usize - 1;
                previous_rows.insert(row, (sources.len(), at));
            }
            sources.push(read);
        }
        if previous_rows.is_empty() {
            return Ok(batch.rows.clone());
        }
        let mut all: Vec<ArrayRef> = batch.rows.columns().to_vec();
        for name in columns {
            let at = batch.rows.schema_ref().index_of(name)?;
            let current = Arc::clone(&all[at]);
            all[at] = with_previous_values(current, name, &sources, &previous_rows)?;
        }
        Ok(RecordBatch::try_new(batch.rows.schema(), all)?)
    }
}

impl MergeBatch {
    /// Splits the batch so that a partial row never follows another row with the same key in one
    /// part. The earlier row must be written first.
    pub(crate) fn parts(self) -> Result<Vec<Self>> {
        let Some(missing) = &self.missing else { return Ok(vec![self]) };
        let mut cuts = vec![0];
        let mut seen = HashSet::new();
        for row in 0..missing.len() {
            let key = key(&self.keys, row)?;
            if missing.is_valid(row) && seen.contains(&key) {
                cuts.push(row);
                seen.clear();
            }
            seen.insert(key);
        }
        if cuts.len() == 1 {
            return Ok(vec![self]);
        }
        let whole = Self { payload: None, ..self.with_inline_payloads()? };
        let ends = cuts.iter().skip(1).copied().chain([whole.rows.num_rows()]);
        Ok(cuts.iter().zip(ends).map(|(from, to)| whole.slice(*from, to - from)).collect())
    }

    fn slice(&self, from: usize, rows: usize) -> Self {
        Self {
            rows: self.rows.slice(from, rows),
            keys: self.keys.slice(from, rows),
            versions: self.versions.slice(from, rows),
            operations: self.operations[from..from + rows].to_vec(),
            content_hash: self.content_hash[from..from + rows].to_vec(),
            payload: None,
            missing: self.missing.as_ref().map(|missing| missing.slice(from, rows)),
        }
    }
}

/// Returns the column with previous values substituted where they were found.
fn with_previous_values(
    current: ArrayRef,
    name: &str,
    sources: &[RecordBatch],
    previous_rows: &HashMap<usize, Source>,
) -> Result<ArrayRef> {
    let mut arrays = vec![Arc::clone(&current)];
    // A file may predate the column.
    let mut numbers: Vec<Option<usize>> = Vec::with_capacity(sources.len());
    for source in sources {
        numbers.push(match source.column_by_name(name) {
            Some(column) => {
                arrays.push(cast(column, current.data_type())?);
                Some(arrays.len() - 1)
            }
            None => None,
        });
    }
    let place = |row: usize| {
        let before =
            previous_rows.get(&row).and_then(|(source, at)| Some((numbers[*source]?, *at)));
        before.unwrap_or((0, row))
    };
    let places: Vec<(usize, usize)> = (0..current.len()).map(place).collect();
    let arrays: Vec<&dyn arrow_array::Array> = arrays.iter().map(AsRef::as_ref).collect();
    Ok(interleave(&arrays, &places)?)
}
