//! The layout of the data files of a table, and those that a transaction has not committed.

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use arrow::compute::{CastOptions, cast_with_options};
use arrow_array::{ArrayRef, RecordBatch, RecordBatchOptions, new_null_array};
use arrow_schema::{ArrowError, DataType, Field, FieldRef, Schema, SchemaRef};
use lakewright_catalog::reads::lake::days::is_build_day;
use lakewright_proto::{Error, TableId};
use lakewright_storage::object::Store;
use lakewright_storage::table::DataFile;
use lakewright_storage::table::evolve::{evolve, id_of};
use lakewright_storage::table::schemas::gold_columns;

use crate::execution::failure::query_error;
use crate::execution::log;
use crate::relations::views::DAY_COLUMN;

pub(crate) fn failed(e: ArrowError) -> Error {
    query_error(&e.into())
}

/// Fails if a value does not fit, instead of making it null.
pub(crate) fn strict_cast(values: &ArrayRef, to: &DataType) -> Result<ArrayRef, Error> {
    let options = CastOptions { safe: false, ..CastOptions::default() };
    cast_with_options(values, to, &options).map_err(failed)
}

/// Returns the storage for any value of a type that has no declared scale.
pub(crate) fn widest(of: &DataType) -> DataType {
    match of {
        DataType::Null => DataType::Utf8,
        DataType::Decimal128(_, scale) => DataType::Decimal128(38, (*scale).max(PLAIN_SCALE)),
        DataType::List(item) => {
            DataType::List(Arc::new(item.as_ref().clone().with_data_type(widest(item.data_type()))))
        }
        other => other.clone(),
    }
}

/// Returns the type in which a table stores values that were computed in any time zone.
pub fn in_utc(of: &DataType) -> DataType {
    let inner =
        |field: &FieldRef| Arc::new(Field::clone(field).with_data_type(in_utc(field.data_type())));
    match of {
        DataType::Timestamp(unit, Some(_)) => DataType::Timestamp(*unit, Some("UTC".into())),
        DataType::List(item) => DataType::List(inner(item)),
        DataType::Struct(fields) => DataType::Struct(fields.iter().map(inner).collect()),
        other => other.clone(),
    }
}

fn batch(schema: SchemaRef, columns: Vec<ArrayRef>, rows: usize) -> Result<RecordBatch, Error> {
    let options = RecordBatchOptions::new().with_row_count(Some(rows));
    RecordBatch::try_new_with_options(schema, columns, &options).map_err(failed)
}

pub(crate) fn batch_of(
    names: &[String],
    all: Vec<ArrayRef>,
    rows: usize,
) -> Result<RecordBatch, Error> {
    let fields = names
        .iter()
        .zip(&all)
        .map(|(name, column)| Field::new(name, column.data_type().clone(), true));
    batch(Arc::new(Schema::new(fields.collect::<Vec<_>>())), all, rows)
}

/// Converts rows to a schema by name. `missing` can supply the columns that they lack.
pub(crate) fn conform(
    rows: &RecordBatch,
    schema: &SchemaRef,
    mut missing: impl FnMut(&str) -> Option<ArrayRef>,
) -> Result<RecordBatch, Error> {
    let columns = schema.fields().iter().map(|field| {
        match rows.column_by_name(field.name()).cloned().or_else(|| missing(field.name())) {
            Some(values) if !field.data_type().is_null() => strict_cast(&values, field.data_type()),
            _ => Ok(new_null_array(field.data_type(), rows.num_rows())),
        }
    });
    batch(Arc::clone(schema), columns.collect::<Result<_, _>>()?, rows.num_rows())
}

/// Converts rows to a schema by position.
pub(crate) fn conform_in_order(
    rows: &RecordBatch,
    schema: &SchemaRef,
) -> Result<RecordBatch, Error> {
    let pairs = rows.columns().iter().zip(schema.fields());
    let columns = pairs.map(|(values, field)| strict_cast(values, field.data_type()));
    batch(Arc::clone(schema), columns.collect::<Result<_, _>>()?, rows.num_rows())
}

/// Returns a table's own columns, after those that its files add. A table of a release before 2.0
/// keeps the `as_of_date` that it has `stored`, because its earlier days and their readers need it.
pub(crate) fn with_build_columns(columns: &[Field], stored: &Schema) -> Schema {
    let mut fields = gold_columns();
    if columns.iter().all(|field| field.name() != DAY_COLUMN) {
        let day = stored.fields().iter().find(|field| is_build_day(field));
        fields.extend(day.map(|field| field.as_ref().clone()));
    }
    fields.extend(columns.iter().map(|field| field.clone().with_nullable(true)));
    Schema::new(fields)
}

/// The place and the columns of a table's files.
#[derive(Clone)]
pub(crate) struct Layout {
    pub key: String,
    pub table: TableId,
    /// The day in the paths of the files, in days since 1970. It does not change.
    pub date: u32,
    /// With column IDs.
    pub schema: SchemaRef,
}

impl Layout {
    /// Sets the table's own columns. Those that do not change keep their IDs.
    pub fn define(&mut self, columns: &[Field]) {
        let wanted = with_build_columns(columns, &self.schema);
        self.schema = Arc::new(evolve(&self.schema, 0, &wanted, true).schema);
    }

    /// Returns whether the files of `other` can belong to this layout.
    pub fn admits(&self, other: &Self) -> bool {
        let [columns, others] = [self, other].map(|layout| {
            let fields = layout.schema.fields().iter().map(|f| (f.name(), f.data_type(), id_of(f)));
            (&layout.key, layout.table, layout.date, fields.collect::<Vec<_>>())
        });
        columns == others
    }
}

/// An uncommitted file. It is deleted with its last user or, after a crash, by the sweep.
pub(crate) struct StagedFile {
    pub file: DataFile,
    pub layout: Layout,
    /// The numbers in the `ctid` of its rows, until it is committed.
    pub numbers: Range<u64>,
    pub(crate) store: Store,
    pub(crate) is_kept: AtomicBool,
}

impl StagedFile {
    /// Returns the file for a commit, whose outcome may remain unknown.
    pub fn keep(&self) -> DataFile {
        self.is_kept.store(true, Ordering::Relaxed);
        self.file.clone()
    }
}

impl Drop for StagedFile {
    fn drop(&mut self) {
        if let (false, Ok(runtime)) =
            (*self.is_kept.get_mut(), tokio::runtime::Handle::try_current())
        {
            let store = self.store.clone();
            let path = self.file.path.clone();
            runtime.spawn(async move {
                if let Err(e) = store.delete(&path).await {
                    tracing::debug!(target: log::VIEWS_WRITE_OUTPUT, path, error = %e, "cannot delete an uncommitted file");
                }
            });
        }
    }
}

/// The places of a `numeric` without a declared scale.
pub(crate) const PLAIN_SCALE: i8 = 20;
