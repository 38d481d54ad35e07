//! Finds and replaces lookup values that were copied from rows that are being removed. Unlike a
//! refresh, this needs no change rows and also applies to earlier versions of a row.

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use arrow::compute::{cast, filter_record_batch, interleave};
use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, BooleanArray, RecordBatch, StringArray};
use arrow_schema::DataType;

use super::{Field, Lookups, Tuples, each_tuple};
use crate::error::Result;
use crate::silver::merge::batch::column;
use crate::table::BucketState;

/// The ways in which one lookup reaches removed rows.
#[derive(Default)]
struct Reach {
    /// Join keys whose last step matches a removed row.
    ends: Tuples,
    /// Join keys for which an earlier step does.
    passes: Tuples,
    /// The lookup's columns, each with its values in the removed rows.
    fields: Vec<(Field, HashSet<Option<String>>)>,
}

/// Identifies a table's copies of removed rows.
pub struct Copies {
    lookups: Arc<Lookups>,
    reach: Vec<Reach>,
}

impl Copies {
    /// Returns `None` if no lookup reaches the `removed` rows, which are keyed by table name and
    /// have their table's columns. `history` lists files with all versions of each source's rows.
    pub async fn find(
        lookups: Arc<Lookups>,
        history: BTreeMap<String, BucketState>,
        removed: &BTreeMap<String, Vec<RecordBatch>>,
    ) -> Result<Option<Self>> {
        let past = Lookups { sources: history, ..lookups.without_tables() };
        let mut all = Vec::new();
        for (number, lookup) in lookups.lookups.iter().enumerate() {
            let mut reach = Reach::default();
            for field in lookups.fields.iter().filter(|field| field.lookup == number) {
                reach.fields.push((field.clone(), HashSet::new()));
            }
            for (at, step) in lookup.steps.iter().enumerate() {
                let Some(batches) = removed.get(&step.table) else { continue };
                let on: Vec<&str> =
                    step.on.iter().map(|(joined_column, _)| joined_column.as_str()).collect();
                let mut tuples = Tuples::default();
                for batch in batches {
                    each_tuple(batch, &on, |_, tuple| super::insert(&mut tuples, tuple))?;
                }
                let starts = past.trace_back(lookup, at, tuples).await?;
                if at + 1 < lookup.steps.len() {
                    reach.passes.extend(starts);
                    continue;
                }
                reach.ends = starts;
                for (field, values) in &mut reach.fields {
                    for batch in batches {
                        let texts = texts(batch, &field.theirs)?;
                        values.extend(texts.iter().map(|text| text.map(str::to_owned)));
                    }
                }
            }
            all.push(reach);
        }
        let is_reached = all.iter().any(|r| !r.ends.is_empty() || !r.passes.is_empty());
        Ok(is_reached.then_some(Self { lookups, reach: all }))
    }

    /// Returns the positions of the rows that hold copies, once per lookup.
    pub fn rows(&self, rows: &RecordBatch) -> Result<Vec<usize>> {
        let mut positions = Vec::new();
        for lookup in 0..self.reach.len() {
            positions.extend(self.mask(lookup, rows)?.values().set_indices());
        }
        Ok(positions)
    }

    /// Replaces the copies with the result of the lookup in the current source tables.
    pub async fn replace(&self, rows: &RecordBatch) -> Result<RecordBatch> {
        let mut columns = rows.columns().to_vec();
        for (lookup, reach) in self.reach.iter().enumerate() {
            let mask = self.mask(lookup, rows)?;
            if mask.true_count() == 0 {
                continue;
            }
            let filled = self.lookups.fill(&filter_record_batch(rows, &mask)?).await?;
            let mut places: Vec<(usize, usize)> = (0..rows.num_rows()).map(|n| (0, n)).collect();
            for (number, row) in mask.values().set_indices().enumerate() {
                places[row] = (1, number);
            }
            for (field, _) in &reach.fields {
                let at = rows.schema_ref().index_of(&field.name)?;
                let sides = [rows.column(at).as_ref(), filled.column(at).as_ref()];
                columns[at] = interleave(&sides, &places)?;
            }
        }
        Ok(RecordBatch::try_new(rows.schema(), columns)?)
    }

    /// Compares values as well as join keys, because a key can also match other people's rows.
    fn mask(&self, lookup: usize, rows: &RecordBatch) -> Result<BooleanArray> {
        let reach = &self.reach[lookup];
        let mut cells = Vec::new();
        for (field, values) in &reach.fields {
            let record_values = field.of_record.as_ref().and_then(|name| rows.column_by_name(name));
            cells.push((texts(rows, &field.name)?, record_values, values));
        }
        let is_copy = |row: usize| {
            let mut is_equal = false;
            for (texts, record_values, values) in &cells {
                if record_values.is_some_and(|column| column.is_valid(row)) {
                    continue;
                }
                let value = texts.is_valid(row).then(|| texts.value(row).to_owned());
                // A null proves nothing, since the row may predate the column.
                if value.is_some() && !values.contains(&value) {
                    return false;
                }
                is_equal |= value.is_some();
            }
            is_equal || cells.iter().all(|(.., values)| values.contains(&None))
        };
        let mut mask = vec![false; rows.num_rows()];
        each_tuple(rows, &self.lookups.starts(lookup), |row, tuple| {
            let row = row as usize;
            mask[row] = reach.passes.contains(tuple) || reach.ends.contains(tuple) && is_copy(row);
        })?;
        Ok(mask.into())
    }
}

fn texts(rows: &RecordBatch, name: &str) -> Result<StringArray> {
    let values = column(rows, name)?;
    // Formatting a timestamp would need the time zone database.
    let texts = match values.data_type() {
        DataType::Timestamp(..) => cast(&cast(values, &DataType::Int64)?, &DataType::Utf8)?,
        _ => cast(values, &DataType::Utf8)?,
    };
    Ok(texts.as_string::<i32>().clone())
}
