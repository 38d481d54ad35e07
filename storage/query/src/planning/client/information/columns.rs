//! The columns of `information_schema`, and the element types of those that are arrays.

use arrow_schema::DataType;
use lakewright_storage::error::Result;
use lakewright_storage::table::stored_schema::query_schema;

use super::{NAME, listed, yes_or_no};
use crate::planning::client::pg_catalog::columns::Columns;
use crate::planning::client::table::{Metadata, SparseRow};
use crate::planning::client::types;
use crate::relations::system::cells::{Cell, maybe, maybe_number, text};
use crate::relations::tables::sequences::{Identity, Sequence};

pub(super) fn columns(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let columns = Columns::new(metadata)?;
    let mut out = Vec::new();
    for r in listed(metadata).filter(|r| r.schema != NAME) {
        let queried = query_schema(&*r.columns(metadata.scope)?);
        for (field, column) in queried.fields().iter().zip(columns.of(r)?) {
            let (oid, modifier) = column.of;
            let name = types::name(oid);
            let (precision, radix, scale) = match name.as_deref() {
                _ if (oid, modifier) == types::of(field.data_type()) => digits(field.data_type()),
                Some("int2") => digits(&DataType::Int16),
                Some("int4") => digits(&DataType::Int32),
                Some("float4") => digits(&DataType::Float32),
                other => (None, (other == Some("numeric")).then_some(10), None),
            };
            let length = (types::is_string(oid) && modifier > 0).then_some(modifier - 4);
            // DataFusion's client dialects expect the Arrow type name.
            let type_name = match metadata.scope.session_settings.is_postgres {
                true => text(types::by_oid(oid).map_or("ARRAY", |t| t.sql_name)),
                false => text(field.data_type()),
            };
            let second_digits = match field.data_type() {
                DataType::Date32 | DataType::Date64 => Some(0),
                other => other.is_temporal().then_some(6),
            };
            let mut row = vec![
                ("table_catalog", text(&metadata.scope.slug)),
                ("table_schema", text(&r.schema)),
                ("table_name", text(&r.name)),
                ("column_name", text(field.name())),
                ("ordinal_position", Cell::Number(column.number)),
                ("column_default", maybe(column.default)),
                ("is_nullable", yes_or_no(!column.is_required)),
                ("data_type", type_name),
                ("datetime_precision", maybe_number(second_digits)),
                ("numeric_precision", maybe_number(precision)),
                ("numeric_precision_radix", maybe_number(radix)),
                ("numeric_scale", maybe_number(scale)),
                ("udt_catalog", text(&metadata.scope.slug)),
                ("udt_schema", text("pg_catalog")),
                ("udt_name", maybe(name)),
                ("character_maximum_length", maybe_number(length)),
                ("dtd_identifier", text(column.number)),
                ("is_identity", yes_or_no(column.identity.is_some())),
                (
                    "identity_cycle",
                    yes_or_no(column.identity.is_some_and(|sequence| sequence.rule.cycles)),
                ),
                ("is_generated", text("NEVER")),
                ("is_updatable", yes_or_no(r.sql_table().is_some())),
            ];
            row.extend(column.identity.into_iter().flat_map(identity));
            out.push(row);
        }
    }
    Ok(out)
}

fn identity(sequence: &Sequence) -> SparseRow {
    let is_always = sequence.identity == Some(Identity::Always);
    vec![
        ("identity_generation", text(if is_always { "ALWAYS" } else { "BY DEFAULT" })),
        ("identity_start", text(sequence.start)),
        ("identity_increment", text(sequence.rule.increment)),
        ("identity_maximum", text(sequence.rule.max)),
        ("identity_minimum", text(sequence.rule.min)),
    ]
}

pub(super) fn element_types(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    for r in listed(metadata).filter(|r| r.schema != NAME) {
        for (field, number) in r.columns(metadata.scope)?.fields().iter().zip(1i64..) {
            let Some(element) = types::by_list(r.type_of(metadata.scope, field).0) else {
                continue;
            };
            out.push(vec![
                ("object_catalog", text(&metadata.scope.slug)),
                ("object_schema", text(&r.schema)),
                ("object_name", text(&r.name)),
                ("object_type", text("TABLE")),
                ("collection_type_identifier", text(number)),
                ("data_type", text(element.sql_name)),
                ("udt_catalog", text(&metadata.scope.slug)),
                ("udt_schema", text("pg_catalog")),
                ("udt_name", text(element.name)),
                ("dtd_identifier", text(format!("a{number}"))),
            ]);
        }
    }
    Ok(out)
}

/// Returns the precision, radix and scale of a numeric type.
fn digits(data_type: &DataType) -> (Option<i64>, Option<i64>, Option<i64>) {
    match data_type {
        DataType::Int8 | DataType::UInt8 => (Some(8), Some(2), Some(0)),
        DataType::Int16 | DataType::UInt16 => (Some(16), Some(2), Some(0)),
        DataType::Int32 | DataType::UInt32 => (Some(32), Some(2), Some(0)),
        DataType::Int64 | DataType::UInt64 => (Some(64), Some(2), Some(0)),
        DataType::Float32 => (Some(24), Some(2), None),
        DataType::Float64 => (Some(53), Some(2), None),
        DataType::Decimal32(p, s)
        | DataType::Decimal64(p, s)
        | DataType::Decimal128(p, s)
        | DataType::Decimal256(p, s) => (Some(i64::from(*p)), Some(10), Some(i64::from(*s))),
        _ => (None, None, None),
    }
}
