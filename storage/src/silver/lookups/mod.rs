//! Lookup columns, filled from other Silver tables through one or more equality joins.
//!
//! A merge fills them from the current state of the source tables. When a source table changes, its
//! change files since the last processed catalog version identify the affected rows. [`refresh`]
//! rewrites those rows with the same record, version and address, and `CommitLookups` commits them
//! with the new catalog version. The bucket's owner runs both merges and refreshes, so no change is
//! missed.
//!
//! A column with both `from` and `lookup` prefers the record's value. That value is also stored in
//! `_record_NAME` for later refreshes.

pub(crate) mod copies;
pub(crate) mod refresh;

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;

use arrow::compute::kernels::zip::zip;
use arrow::compute::{cast, interleave, is_not_null, take_record_batch};
use arrow_array::cast::AsArray;
use arrow_array::types::Int64Type;
use arrow_array::{
    Array as _, ArrayRef, Int64Array, RecordBatch, StringArray, UInt32Array, new_null_array,
};
use arrow_schema::{DataType, Schema, SchemaRef};
use futures::stream::BoxStream;
use futures::{StreamExt as _, TryStreamExt as _};
use roaring::RoaringTreemap;
use xxhash_rust::xxh3::Xxh3Builder;

use super::read::{except, select};
use crate::deletion_vector;
use crate::error::{Result, StorageError};
use crate::object::Store;
use crate::pack::{Entity, FieldSource, Lookup};
use crate::table::BucketState;

/// Maximum number of rows that one batch may match in a lookup.
const MAX_MATCHES: usize = 4_000_000;

/// Join key values encoded as one string.
pub(super) type Tuple = String;
pub(super) type Tuples = HashSet<Tuple, Xxh3Builder>;
type RowsByJoinKey = HashMap<Tuple, Vec<u32>, Xxh3Builder>;

/// A lookup column.
#[derive(Clone)]
struct Field {
    name: String,
    lookup: usize,
    theirs: String,
    /// The column holding the record's value, which takes precedence.
    of_record: Option<String>,
}

/// A table's lookups and a snapshot of their source tables.
pub struct Lookups {
    store: Store,
    lookups: Vec<Lookup>,
    fields: Vec<Field>,
    sources: BTreeMap<String, BucketState>,
    /// The schemas of the source tables, whose files may have other column names.
    schemas: BTreeMap<String, SchemaRef>,
    settled: bool,
}

impl Lookups {
    /// Returns the entity's lookups, or `None` if it has none. `sources` is keyed by table name.
    /// `settled` means that the table is up to date with `sources`.
    pub fn new(
        store: Store,
        entity: &Entity,
        sources: BTreeMap<String, BucketState>,
        schemas: BTreeMap<String, SchemaRef>,
        settled: bool,
    ) -> Option<Self> {
        let lookups = entity.lookups().to_vec();
        let fields: Vec<Field> = entity
            .fields()
            .iter()
            .filter_map(|f| match &f.source {
                FieldSource::Lookup(name, taken) => {
                    let lookup = lookups.iter().position(|l| l.name == *name)?;
                    let of_record =
                        entity.of_record(&f.name).map(|record_field| record_field.name.clone());
                    Some(Field { name: f.name.clone(), lookup, theirs: taken.clone(), of_record })
                }
                _ => None,
            })
            .collect();
        (!fields.is_empty()).then_some(Self { store, lookups, fields, sources, schemas, settled })
    }

    /// Returns a copy that reads no source tables and uses only the records' values.
    pub fn without_tables(&self) -> Self {
        let store = self.store.clone();
        let lookups = self.lookups.clone();
        let fields = self.fields.clone();
        Self {
            store,
            lookups,
            fields,
            sources: BTreeMap::new(),
            schemas: self.schemas.clone(),
            settled: false,
        }
    }

    /// Returns the names of the lookup columns.
    pub fn columns(&self) -> impl Iterator<Item = &str> {
        self.fields.iter().map(|f| f.name.as_str())
    }

    /// Returns whether the lookup columns are up to date with the source tables.
    pub fn is_settled(&self) -> bool {
        self.settled
    }

    /// Returns the join columns of a source table.
    pub fn joins(&self, table: &str) -> Vec<String> {
        let steps = self.lookups.iter().flat_map(|l| &l.steps).filter(|s| s.table == table);
        let mut columns: Vec<String> = steps
            .flat_map(|s| s.on.iter().map(|(joined_column, _)| joined_column.clone()))
            .collect();
        columns.sort();
        columns.dedup();
        columns
    }

    pub(super) fn len(&self) -> usize {
        self.lookups.len()
    }

    /// Returns this table's join columns for the first step of a lookup.
    pub(super) fn starts(&self, lookup: usize) -> Vec<&str> {
        self.lookups[lookup].steps.first().map_or_else(Vec::new, |s| {
            s.on.iter().map(|(_, join_column)| join_column.as_str()).collect()
        })
    }

    /// Returns `rows` with the lookup columns filled.
    pub async fn fill(&self, rows: &RecordBatch) -> Result<RecordBatch> {
        let mut columns = rows.columns().to_vec();
        for (at, lookup) in self.lookups.iter().enumerate() {
            let fields: Vec<&Field> = self.fields.iter().filter(|f| f.lookup == at).collect();
            if fields.is_empty() {
                continue;
            }
            let taken: Vec<&str> = fields.iter().map(|f| f.theirs.as_str()).collect();
            let matches = self.find(lookup, rows, &taken).await?;
            for field in fields {
                let index = rows.schema_ref().index_of(&field.name)?;
                let looked_up = matches.column(
                    &field.theirs,
                    rows.schema_ref().field(index).data_type(),
                    rows.num_rows(),
                )?;
                columns[index] =
                    match field.of_record.as_ref().and_then(|name| rows.column_by_name(name)) {
                        Some(record_values) if record_values.null_count() == 0 => {
                            Arc::clone(record_values)
                        }
                        Some(record_values) if record_values.null_count() < record_values.len() => {
                            zip(&is_not_null(record_values)?, record_values, &looked_up)?
                        }
                        _ => looked_up,
                    };
            }
        }
        Ok(RecordBatch::try_new(rows.schema(), columns)?)
    }

    /// Fills the `_record_` columns of rows that predate them. The stored value counts as the
    /// record's until the table is rebuilt. `was` is the rows' original schema.
    pub fn fill_record_columns(&self, was: &Schema, rows: RecordBatch) -> Result<RecordBatch> {
        let mut columns = rows.columns().to_vec();
        let mut is_same = true;
        for field in &self.fields {
            let Some(record_column) =
                field.of_record.as_ref().filter(|name| was.index_of(name).is_err())
            else {
                continue;
            };
            columns[rows.schema_ref().index_of(record_column)?] =
                Arc::clone(super::merge::batch::column(&rows, &field.name)?);
            is_same = false;
        }
        if is_same {
            return Ok(rows);
        }
        Ok(RecordBatch::try_new(rows.schema(), columns)?)
    }

    async fn find(&self, lookup: &Lookup, rows: &RecordBatch, taken: &[&str]) -> Result<Matches> {
        let is_empty =
            |table: &String| self.sources.get(table).is_none_or(|state| state.files.is_empty());
        if lookup.steps.iter().any(|step| is_empty(&step.table)) {
            return Ok(Matches::default());
        }
        let mut wanted = RowsByJoinKey::default();
        let starts: Vec<&str> = lookup
            .steps
            .first()
            .map_or_else(Vec::new, |s| s.on.iter().map(|(_, o)| o.as_str()).collect());
        each_tuple(rows, &starts, |row, tuple| {
            match wanted.get_mut(tuple) {
                Some(rows) => rows.push(row),
                None => drop(wanted.insert(tuple.to_owned(), vec![row])),
            };
        })?;
        for (i, step) in lookup.steps.iter().enumerate() {
            if wanted.is_empty() {
                break;
            }
            let on: Vec<&str> =
                step.on.iter().map(|(joined_column, _)| joined_column.as_str()).collect();
            let Some(next) = lookup.steps.get(i + 1) else {
                return self
                    .latest_matches(&step.table, &on, lookup.latest.as_deref(), taken, &wanted)
                    .await;
            };
            let onward: Vec<&str> =
                next.on.iter().map(|(_, join_column)| join_column.as_str()).collect();
            let mut reached = RowsByJoinKey::default();
            let mut matches = 0;
            let mut batches = self.rows_of(&step.table, &[on.clone(), onward.clone()].concat());
            while let Some(batch) = batches.try_next().await? {
                let mut from: HashMap<u32, &Vec<u32>> = HashMap::new();
                each_tuple(&batch, &on, |row, tuple| {
                    if let Some(rows) = wanted.get(tuple) {
                        matches += rows.len();
                        from.insert(row, rows);
                    }
                })?;
                each_tuple(&batch, &onward, |row, tuple| {
                    if let Some(rows) = from.get(&row) {
                        match reached.get_mut(tuple) {
                            Some(there) => there.extend(*rows),
                            None => drop(reached.insert(tuple.to_owned(), (*rows).clone())),
                        }
                    }
                })?;
                if matches > MAX_MATCHES {
                    return Err(too_many(lookup, &step.table));
                }
            }
            wanted = reached;
        }
        Ok(Matches::default())
    }

    /// Finds the latest match in the last step's table for each input row.
    async fn latest_matches(
        &self,
        table: &str,
        on: &[&str],
        latest: Option<&str>,
        taken_columns: &[&str],
        wanted: &RowsByJoinKey,
    ) -> Result<Matches> {
        let mut matches = Matches::default();
        let order = ["_commit_seq", "_address_offset", "_address_shard"];
        let columns = [on, taken_columns, latest.as_slice(), &order].concat();
        let mut batches = self.rows_of(table, &columns);
        while let Some(batch) = batches.try_next().await? {
            let mut orders = Vec::with_capacity(4);
            if let Some(name) = latest {
                orders.push(int64_column(&batch, name)?);
            }
            for name in order {
                orders.push(int64_column(&batch, name)?);
            }
            let mut taken: Vec<u32> = Vec::new();
            let number = matches.batches.len();
            each_tuple(&batch, on, |row, tuple| {
                let Some(rows) = wanted.get(tuple) else { return };
                let at = row as usize;
                let rank: Vec<Option<i64>> =
                    orders.iter().map(|o| o.is_valid(at).then(|| o.value(at))).collect();
                let mut better = false;
                for target in rows {
                    if matches.best.get(target).is_none_or(|b| b.rank < rank) {
                        matches.best.insert(
                            *target,
                            BestMatch { rank: rank.clone(), batch: number, row: taken.len() },
                        );
                        better = true;
                    }
                }
                if better {
                    taken.push(row);
                }
            })?;
            if !taken.is_empty() {
                let picked: Vec<usize> = taken_columns
                    .iter()
                    .filter_map(|name| batch.schema_ref().index_of(name).ok())
                    .collect();
                matches
                    .batches
                    .push(take_record_batch(&batch.project(&picked)?, &UInt32Array::from(taken))?);
            }
        }
        Ok(matches)
    }

    /// Returns, per lookup, the join keys of the rows affected by changes to `table`.
    pub(super) async fn affected_keys(
        &self,
        table: &str,
        changed: &[RecordBatch],
    ) -> Result<Vec<Tuples>> {
        let mut out = Vec::with_capacity(self.lookups.len());
        for lookup in &self.lookups {
            let mut starts = Tuples::default();
            for (i, step) in lookup.steps.iter().enumerate().filter(|(_, s)| s.table == table) {
                let on: Vec<&str> =
                    step.on.iter().map(|(joined_column, _)| joined_column.as_str()).collect();
                let mut tuples = Tuples::default();
                for batch in changed {
                    each_tuple(batch, &on, |_, tuple| insert(&mut tuples, tuple))?;
                }
                starts.extend(self.trace_back(lookup, i, tuples).await?);
            }
            out.push(starts);
        }
        Ok(out)
    }

    /// Traces the join keys of step `from` back to the first step.
    async fn trace_back(&self, lookup: &Lookup, from: usize, mut tuples: Tuples) -> Result<Tuples> {
        for i in (0..from).rev() {
            if tuples.is_empty() {
                break;
            }
            let step = &lookup.steps[i];
            let next = &lookup.steps[i + 1];
            let on: Vec<&str> =
                step.on.iter().map(|(joined_column, _)| joined_column.as_str()).collect();
            let onward: Vec<&str> =
                next.on.iter().map(|(_, join_column)| join_column.as_str()).collect();
            let mut before = Tuples::default();
            let mut batches = self.rows_of(&step.table, &[on.clone(), onward.clone()].concat());
            while let Some(batch) = batches.try_next().await? {
                let mut hit: HashSet<u32> = HashSet::new();
                each_tuple(&batch, &onward, |row, tuple| {
                    if tuples.contains(tuple) {
                        hit.insert(row);
                    }
                })?;
                each_tuple(&batch, &on, |row, tuple| {
                    if hit.contains(&row) {
                        insert(&mut before, tuple);
                    }
                })?;
                if before.len() > MAX_MATCHES {
                    return Err(too_many(lookup, &step.table));
                }
            }
            tuples = before;
        }
        Ok(tuples)
    }

    /// Streams the given columns of a table's live rows.
    fn rows_of<'a>(&'a self, table: &str, columns: &[&str]) -> BoxStream<'a, Result<RecordBatch>> {
        let mut columns: Vec<String> = columns.iter().map(|c| (*c).to_owned()).collect();
        columns.sort();
        columns.dedup();
        let Some(state) = self.sources.get(table) else { return futures::stream::empty().boxed() };
        let schema: Option<&Schema> = self.schemas.get(table).map(Arc::as_ref);
        let of_file = move |file: &'a crate::table::DataFile| {
            let columns = columns.clone();
            async move {
                let deleted = match state.deletion_vectors.iter().find(|v| v.data_file == file.id) {
                    Some(v) => deletion_vector::read(&self.store, v).await?,
                    None => RoaringTreemap::new(),
                };
                let columns: Vec<&str> = columns.iter().map(String::as_str).collect();
                select(&self.store, file, except(0..file.rows, deleted), Some(&columns), schema)
                    .await
            }
        };
        futures::stream::iter(&state.files).then(of_file).try_flatten().boxed()
    }
}

/// The best match for one input row.
struct BestMatch {
    rank: Vec<Option<i64>>,
    batch: usize,
    row: usize,
}

/// Lookup results by input row number.
#[derive(Default)]
struct Matches {
    batches: Vec<RecordBatch>,
    best: HashMap<u32, BestMatch>,
}

impl Matches {
    /// Returns one result column, with nulls for unmatched rows.
    fn column(&self, name: &str, kind: &DataType, rows: usize) -> Result<ArrayRef> {
        if self.best.is_empty() {
            return Ok(new_null_array(kind, rows));
        }
        let mut arrays: Vec<ArrayRef> = vec![new_null_array(kind, 1)];
        for batch in &self.batches {
            arrays.push(match batch.column_by_name(name) {
                Some(column) if column.data_type() == kind => Arc::clone(column),
                Some(column) => cast(column, kind)?,
                // The file predates the column.
                None => new_null_array(kind, batch.num_rows()),
            });
        }
        let places: Vec<(usize, usize)> = (0..rows as u32)
            .map(|row| self.best.get(&row).map_or((0, 0), |b| (b.batch + 1, b.row)))
            .collect();
        let arrays: Vec<&dyn arrow_array::Array> = arrays.iter().map(AsRef::as_ref).collect();
        Ok(interleave(&arrays, &places)?)
    }
}

/// Calls `with` for each row in which all `columns` are non-null. Missing columns count as null.
pub(super) fn each_tuple(
    batch: &RecordBatch,
    columns: &[&str],
    mut with: impl FnMut(u32, &str),
) -> Result<()> {
    let mut texts: Vec<&StringArray> = Vec::with_capacity(columns.len());
    for name in columns {
        match batch.column_by_name(name) {
            Some(column) => texts.push(column.as_string_opt::<i32>().ok_or_else(|| {
                StorageError::corrupt("a lookup", format!("column {name} is not a string column"))
            })?),
            None => return Ok(()),
        }
    }
    let mut tuple = Tuple::new();
    for row in 0..batch.num_rows() {
        if texts.iter().any(|t| t.is_null(row)) {
            continue;
        }
        tuple.clear();
        for text in &texts {
            let value = text.value(row);
            // The length prefix makes the encoding unambiguous.
            tuple.push_str(&value.len().to_string());
            tuple.push(':');
            tuple.push_str(value);
        }
        with(row as u32, &tuple);
    }
    Ok(())
}

fn insert(into: &mut Tuples, tuple: &str) {
    if !into.contains(tuple) {
        into.insert(tuple.to_owned());
    }
}

fn int64_column(batch: &RecordBatch, name: &str) -> Result<Int64Array> {
    Ok(match batch.column_by_name(name) {
        // Dates are cast through their 32-bit representation.
        Some(c) if c.data_type() == &DataType::Date32 => {
            cast(&cast(c, &DataType::Int32)?, &DataType::Int64)?.as_primitive::<Int64Type>().clone()
        }
        Some(c) => cast(c, &DataType::Int64)?.as_primitive::<Int64Type>().clone(),
        None => Int64Array::new_null(batch.num_rows()),
    })
}

fn too_many(lookup: &Lookup, table: &str) -> StorageError {
    let message = format!(
        "lookup {:?} matches more than {MAX_MATCHES} rows of {table} in one batch; make its `on` \
         condition more selective",
        lookup.name
    );
    lakewright_proto::Error::new(lakewright_proto::ErrorCode::ResourceExhausted, message).into()
}

#[cfg(test)]
mod tests;
