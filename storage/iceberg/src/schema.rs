//! Maps Arrow types to the Iceberg types that all supported readers have.

use std::sync::Arc;

use arrow_schema::{DataType, Field, Schema as ArrowSchema, TimeUnit};
use iceberg::spec::{ListType, MapType, NestedField, PrimitiveType, Schema, StructType, Type};
use lakewright_catalog::reads::lake::days::is_build_day;
use lakewright_storage::error::Result;
use lakewright_storage::table::schemas::{ELEMENT_ID, FIELD_ID, gold_columns};

use crate::days::{PARTITION_DAY, is_partitioned};
use crate::error::invalid;

/// IDs reserved for each column's nested fields, most of which have no ID in the lake.
const NESTED_IDS: i32 = 1_000;

pub(crate) fn id_of(field: &Field) -> Option<i32> {
    field.metadata().get(FIELD_ID)?.parse().ok()
}

/// Returns the columns of a SQL table without those that its files add.
pub(crate) fn declared_columns(stored: &ArrowSchema) -> ArrowSchema {
    let added = gold_columns();
    let mut fields = stored.fields().to_vec();
    fields.retain(|field| {
        !is_build_day(field) && added.iter().all(|system| system.name() != field.name())
    });
    ArrowSchema::new(fields)
}

/// Converts a table's schema. Every column is optional because older files may lack it.
pub(crate) fn convert(table: &ArrowSchema, is_one_day: bool) -> Result<Schema> {
    let mut fields = Vec::new();
    for field in table.fields() {
        let name = field.name();
        let id = id_of(field).ok_or_else(|| invalid(format!("column {name} has no ID")))?;
        let first = 2 * ELEMENT_ID + id * NESTED_IDS;
        let mut last = first;
        let mut kind = convert_type(field.data_type(), &mut last);
        if last - first > NESTED_IDS {
            return Err(invalid(format!("column {name} has more than {NESTED_IDS} nested fields")));
        }
        if let (Type::List(list), DataType::List(stored)) = (&mut kind, field.data_type()) {
            let element = Arc::make_mut(&mut list.element_field);
            element.id = id_of(stored).unwrap_or(element.id);
        }
        let id = if is_one_day && is_build_day(field) { PARTITION_DAY } else { id };
        let mut column = NestedField::optional(id, name, kind);
        column.doc = field.metadata().get("description").cloned();
        fields.push(Arc::new(column));
    }
    Schema::builder().with_fields(fields).build().map_err(invalid)
}

fn convert_type(arrow: &DataType, last_id: &mut i32) -> Type {
    let mut nested = |name: &str, field: &Field, required: bool| {
        *last_id += 1;
        let id = *last_id;
        Arc::new(NestedField::new(id, name, convert_type(field.data_type(), last_id), required))
    };
    match arrow {
        DataType::List(item)
        | DataType::LargeList(item)
        | DataType::ListView(item)
        | DataType::LargeListView(item)
        | DataType::FixedSizeList(item, _) => {
            Type::List(ListType::new(nested("element", item, false)))
        }
        DataType::Struct(fields) => Type::Struct(StructType::new(
            fields.iter().map(|field| nested(field.name(), field, false)).collect(),
        )),
        DataType::Map(entries, _) => match entries.data_type() {
            DataType::Struct(pair) if pair.len() == 2 => Type::Map(MapType::new(
                nested("key", &pair[0], true),
                nested("value", &pair[1], false),
            )),
            other => convert_type(other, last_id),
        },
        DataType::Dictionary(_, values) => convert_type(values, last_id),
        DataType::RunEndEncoded(_, values) => convert_type(values.data_type(), last_id),
        other => Type::Primitive(primitive(other)),
    }
}

pub(crate) fn primitive(arrow: &DataType) -> PrimitiveType {
    use DataType as A;
    match *arrow {
        A::Boolean => PrimitiveType::Boolean,
        A::Int8 | A::Int16 | A::Int32 | A::UInt8 | A::UInt16 => PrimitiveType::Int,
        A::Int64 | A::UInt32 => PrimitiveType::Long,
        A::UInt64 => PrimitiveType::Decimal { precision: 20, scale: 0 },
        A::Float16 | A::Float32 => PrimitiveType::Float,
        A::Float64 => PrimitiveType::Double,
        A::Decimal32(p, s) | A::Decimal64(p, s) | A::Decimal128(p, s) | A::Decimal256(p, s)
            if p <= 38 && s >= 0 =>
        {
            PrimitiveType::Decimal { precision: p.into(), scale: s.unsigned_abs().into() }
        }
        A::Date32 | A::Date64 => PrimitiveType::Date,
        A::Timestamp(_, None) => PrimitiveType::Timestamp,
        A::Timestamp(_, Some(_)) => PrimitiveType::Timestamptz,
        A::Binary | A::LargeBinary | A::BinaryView | A::FixedSizeBinary(_) => PrimitiveType::Binary,
        // Iceberg has no intervals or wider decimals, and Spark rejects a table with a time column.
        _ => PrimitiveType::String,
    }
}

/// Returns whether Iceberg allows values of one type to be read as another.
fn promotes(from: &Type, to: &Type) -> bool {
    match (from, to) {
        (
            Type::Primitive(PrimitiveType::Decimal { precision: p, scale: s }),
            Type::Primitive(PrimitiveType::Decimal { precision: q, scale: t }),
        ) => p <= q && s == t,
        _ => from == to,
    }
}

/// Returns whether `new` can follow `old` in the history of one Iceberg table.
pub(crate) fn evolves(old: &Schema, new: &Schema) -> bool {
    is_partitioned(old) == is_partitioned(new)
        && old.as_struct().fields().iter().all(|old| {
            new.field_by_id(old.id).is_some_and(|new| promotes(&old.field_type, &new.field_type))
        })
}

/// Returns whether Iceberg readers get the right values from a file with these columns.
pub(crate) fn is_readable(file: &ArrowSchema, schema: &Schema) -> bool {
    let mut columns = schema.as_struct().fields().iter().filter(|c| c.id != PARTITION_DAY);
    columns.all(|column| {
        // A column that has been renamed since is read by its ID.
        let is_source = |f: &Field| *f.name() == column.name || id_of(f) == Some(column.id);
        file.fields().iter().all(|f| !is_source(f) || fits(f, column))
    })
}

fn fits(stored: &Field, column: &NestedField) -> bool {
    use DataType as A;
    let is_promoted =
        || promotes(&Type::Primitive(primitive(stored.data_type())), &column.field_type);
    id_of(stored) == Some(column.id)
        && match (stored.data_type(), column.field_type.as_ref()) {
            (A::List(item), Type::List(list)) => fits(item, &list.element_field),
            (A::Timestamp(TimeUnit::Microsecond, zone), _) => {
                matches!(zone.as_deref(), None | Some("UTC" | "+00:00")) && is_promoted()
            }
            (A::Boolean | A::Int32 | A::Int64 | A::Float32 | A::Float64 | A::Date32, _)
            | (A::Utf8 | A::LargeUtf8 | A::Binary | A::LargeBinary | A::Decimal128(_, 0..), _) => {
                is_promoted()
            }
            _ => false,
        }
}
