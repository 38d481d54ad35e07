//! Builds record batches from catalog records.

use std::sync::Arc;

use arrow_array::builder::{
    BooleanBuilder, Date32Builder, Float64Builder, Int64Builder, ListBuilder, StringBuilder,
    TimestampMicrosecondBuilder, UInt64Builder,
};
use arrow_array::{ArrayRef, RecordBatch};
use arrow_schema::{DataType, Field, Schema, SchemaRef, TimeUnit};
use lakewright_storage::error::Result;

/// The type of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Text,
    Number,
    Flag,
    Time,
    /// Days since 1970.
    Date,
    Real,
    /// An unsigned integer.
    Count,
    Texts,
    Numbers,
}

/// A value, interpreted according to its column's type.
#[derive(Clone, Debug)]
pub(crate) enum Cell {
    Null,
    Text(String),
    Number(i64),
    Flag(bool),
    Real(f64),
    Texts(Vec<String>),
    Numbers(Vec<i64>),
}

pub(crate) fn text(v: impl ToString) -> Cell {
    Cell::Text(v.to_string())
}

pub(crate) fn maybe(v: Option<impl ToString>) -> Cell {
    v.map_or(Cell::Null, |v| Cell::Text(v.to_string()))
}

/// Converts a count, or a timestamp in microseconds since 1970.
pub(crate) fn number(v: impl TryInto<i64>) -> Cell {
    v.try_into().map_or(Cell::Null, Cell::Number)
}

pub(crate) fn maybe_number(v: Option<i64>) -> Cell {
    v.map_or(Cell::Null, Cell::Number)
}

/// Returns the serialized name of an enum variant, such as `running`.
pub(crate) fn word(v: &impl serde::Serialize) -> Cell {
    match serde_json::to_value(v) {
        Ok(serde_json::Value::String(s)) => Cell::Text(s),
        Ok(serde_json::Value::Object(o)) => maybe(o.keys().next()),
        _ => Cell::Null,
    }
}

pub(crate) fn schema(columns: &[(&str, Kind)]) -> SchemaRef {
    let field = |(name, kind): &(&str, Kind)| {
        let data_type = match kind {
            Kind::Text => DataType::Utf8,
            Kind::Number => DataType::Int64,
            Kind::Flag => DataType::Boolean,
            Kind::Real => DataType::Float64,
            Kind::Time => DataType::Timestamp(TimeUnit::Microsecond, Some("UTC".into())),
            Kind::Date => DataType::Date32,
            Kind::Count => DataType::UInt64,
            Kind::Texts => DataType::new_list(DataType::Utf8, true),
            Kind::Numbers => DataType::new_list(DataType::Int64, true),
        };
        Field::new(*name, data_type, true)
    };
    Arc::new(Schema::new(columns.iter().map(field).collect::<Vec<_>>()))
}

/// Converts rows to a batch, padding short rows with NULLs.
pub(crate) fn batch(columns: &[(&str, Kind)], rows: &[Vec<Cell>]) -> Result<RecordBatch> {
    let mut arrays: Vec<ArrayRef> = Vec::with_capacity(columns.len());
    for (i, (_, kind)) in columns.iter().enumerate() {
        let cells = rows.iter().map(|r| r.get(i).unwrap_or(&Cell::Null));
        arrays.push(column(*kind, cells));
    }
    let options = arrow_array::RecordBatchOptions::new().with_row_count(Some(rows.len()));
    Ok(RecordBatch::try_new_with_options(schema(columns), arrays, &options)?)
}

fn column<'a>(kind: Kind, cells: impl Iterator<Item = &'a Cell>) -> ArrayRef {
    let whole = |c: &Cell| if let Cell::Number(n) = c { Some(*n) } else { None };
    match kind {
        Kind::Text => {
            let mut b = StringBuilder::new();
            cells.for_each(|c| {
                b.append_option(if let Cell::Text(s) = c { Some(s.as_str()) } else { None })
            });
            Arc::new(b.finish())
        }
        Kind::Number => {
            let mut b = Int64Builder::new();
            cells.for_each(|c| b.append_option(whole(c)));
            Arc::new(b.finish())
        }
        Kind::Flag => {
            let mut b = BooleanBuilder::new();
            cells
                .for_each(|c| b.append_option(if let Cell::Flag(f) = c { Some(*f) } else { None }));
            Arc::new(b.finish())
        }
        Kind::Real => {
            let mut b = Float64Builder::new();
            cells
                .for_each(|c| b.append_option(if let Cell::Real(f) = c { Some(*f) } else { None }));
            Arc::new(b.finish())
        }
        Kind::Time => {
            let mut b = TimestampMicrosecondBuilder::new();
            cells.for_each(|c| b.append_option(whole(c)));
            Arc::new(b.finish().with_timezone("UTC"))
        }
        Kind::Date => {
            let mut b = Date32Builder::new();
            cells.for_each(|c| b.append_option(whole(c).and_then(|n| n.try_into().ok())));
            Arc::new(b.finish())
        }
        Kind::Count => {
            let mut b = UInt64Builder::new();
            cells.for_each(|c| b.append_option(whole(c).and_then(|n| n.try_into().ok())));
            Arc::new(b.finish())
        }
        Kind::Texts => {
            let mut b = ListBuilder::new(StringBuilder::new());
            cells.for_each(|c| match c {
                Cell::Texts(all) => b.append_value(all.iter().map(Some)),
                _ => b.append_null(),
            });
            Arc::new(b.finish())
        }
        Kind::Numbers => {
            let mut b = ListBuilder::new(Int64Builder::new());
            cells.for_each(|c| match c {
                Cell::Numbers(all) => b.append_value(all.iter().map(|n| Some(*n))),
                _ => b.append_null(),
            });
            Arc::new(b.finish())
        }
    }
}
