//! The values of a table's columns that a Lance dataset repeats beside each passage of a row.

use std::collections::HashMap;

use arrow::compute::cast;
use arrow::row::{RowConverter, Rows, SortField};
use arrow_array::cast::AsArray as _;
use arrow_array::{ArrayRef, RecordBatch};
use arrow_schema::{DataType, Field, Schema};
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::error::Result;
use xxhash_rust::xxh3::xxh3_64;

use super::segment::row_id;

/// Maximum bytes of the values, which are held in memory during a publication.
const MAX_BYTES: usize = 512 << 20;

/// Values by row ID.
pub struct RowValues {
    fields: Vec<Field>,
    converter: RowConverter,
    rows: Rows,
    places: HashMap<u64, usize>,
}

/// Returns the type in which Lance stores and filters a column.
fn stored_type(source_type: &DataType) -> DataType {
    use DataType::{Boolean, Date32, Decimal128, LargeList, List, Timestamp, Utf8};
    match source_type {
        Boolean | Date32 | Decimal128(..) | Timestamp(..) => source_type.clone(),
        _ if source_type.is_integer() || source_type.is_floating() => source_type.clone(),
        List(item) | LargeList(item) => DataType::new_list(stored_type(item.data_type()), true),
        _ => Utf8,
    }
}

impl RowValues {
    /// Starts to collect rows that consist of a scope, a key and the values.
    pub fn new(schema: &Schema) -> Result<Self> {
        let stored = |field: &Field| Field::new(field.name(), stored_type(field.data_type()), true);
        let fields: Vec<Field> =
            schema.fields().iter().skip(2).map(|field| stored(field)).collect();
        let types = fields.iter().map(|field| SortField::new(field.data_type().clone()));
        let converter = RowConverter::new(types.collect())?;
        Ok(Self { fields, rows: converter.empty_rows(0, 0), converter, places: HashMap::new() })
    }

    /// Adds rows.
    pub fn push(&mut self, batch: &RecordBatch) -> Result<()> {
        let text = |at: usize| cast(batch.column(at), &DataType::Utf8);
        let scopes = text(0)?;
        let keys = text(1)?;
        let scopes = scopes.as_string::<i32>();
        let keys = keys.as_string::<i32>();
        for at in 0..batch.num_rows() {
            self.places.insert(row_id(scopes.value(at), keys.value(at)), self.rows.num_rows() + at);
        }
        let values = batch.columns()[2..].iter().zip(&self.fields);
        let values = values.map(|(values, field)| Ok(cast(values, field.data_type())?));
        self.converter.append(&mut self.rows, &values.collect::<Result<Vec<_>>>()?)?;
        if self.rows.size() > MAX_BYTES {
            let why = format!(
                "its table's columns exceed {} MiB; list fewer in the index's `columns`",
                MAX_BYTES >> 20
            );
            return Err(Error::new(ErrorCode::ResourceExhausted, why).into());
        }
        Ok(())
    }

    pub(super) fn fields(&self) -> &[Field] {
        &self.fields
    }

    /// Returns a hash of a row's values, or `None` if the table no longer has the row.
    pub(super) fn hash(&self, row: u64) -> Option<u64> {
        match self.fields.is_empty() {
            true => Some(0),
            false => self.places.get(&row).map(|at| xxh3_64(self.rows.row(*at).as_ref())),
        }
    }

    /// Returns the columns of rows that have a hash.
    pub(super) fn columns(&self, rows: impl Iterator<Item = u64>) -> Result<Vec<ArrayRef>> {
        let rows = rows.filter_map(|row| self.places.get(&row)).map(|at| self.rows.row(*at));
        Ok(self.converter.convert_rows(rows)?)
    }
}
