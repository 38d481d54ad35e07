//! Derives a mart's table from the columns of its query, and converts rows to it.

use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Float64Type;
use arrow_array::{ArrayRef, Date32Array, Int64Array, RecordBatch, TimestampMicrosecondArray};
use arrow_schema::{ArrowError, DataType, Field, Schema, SchemaRef, TimeUnit};
use lakewright_catalog::command::TableSpec;
use lakewright_catalog::records::Table;
use lakewright_proto::sql_type::SqlType;
use lakewright_proto::{Error, ErrorCode, Layer, TenantId};
use lakewright_storage::pack::Mart;
use lakewright_storage::paths::{gold_root, platinum_root};
use lakewright_storage::table::evolve::{evolve, gains_places, widens, with_dates};
use lakewright_storage::table::schemas::{MIXED_MIDNIGHTS, gold_columns};
use lakewright_storage::table::stored_schema::{decode_schema, encode_schema};

use super::job::Job;

/// Returns the table schema without field IDs: system columns, the date, then the query's columns.
pub(crate) fn columns(mart: &Mart, query: &SchemaRef) -> Result<Schema, Error> {
    let mut fields = gold_columns();
    // A model's own column takes the place of the day.
    let has_own_day = mart.is_in_project && query.index_of("as_of_date").is_ok();
    if mart.layer == Layer::Gold && !has_own_day {
        fields.push(describe(
            Field::new("as_of_date", DataType::Date32, false),
            "the UTC day that the row is of",
        ));
    }
    for field in query.fields() {
        // `SELECT *` from a Silver table includes `_extra`.
        let is_system = match mart.is_in_project {
            true => gold_columns().iter().any(|system_column| system_column.name() == field.name()),
            false => field.name().starts_with('_') && field.name() != "_extra",
        };
        if is_system || field.name() == "as_of_date" && !has_own_day {
            let message = format!(
                "mart {} has a column {:?}; as_of_date and names that start with _ are reserved",
                mart.name,
                field.name()
            );
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        let field = field.as_ref().clone();
        fields.push(match mart.columns.get(field.name()) {
            Some(text) => describe(field, text),
            None => field,
        });
    }
    if let Some(missing) =
        mart.grain.iter().chain(mart.columns.keys()).find(|c| query.field_with_name(c).is_err())
    {
        let message = format!(
            "mart {} refers to column {missing:?}, which its query does not return",
            mart.name
        );
        return Err(Error::new(ErrorCode::InvalidArgument, message));
    }
    Ok(Schema::new(fields))
}

/// Keeps the existing types of numbers and times if the query now returns a compatible type.
pub(super) fn keep_numeric_types(old: Option<&Table>, schema: Schema) -> Result<Schema, Error> {
    let Some(table) = old else {
        return Ok(schema);
    };
    let before = decode_schema(&table.name, &table.schema_ipc)?;
    let kept = |field: &Arc<Field>| {
        let had =
            before.field_with_name(field.name()).map_or(DataType::Null, |f| f.data_type().clone());
        let keeps = match (&had, field.data_type()) {
            (DataType::Float64, DataType::Decimal128(..))
            | (DataType::Decimal128(..), DataType::Float64) => true,
            // The product of two decimals with many places.
            (DataType::Decimal128(38, 30..), DataType::Decimal128(38, 20)) => true,
            (DataType::Decimal128(..), has @ (DataType::Decimal128(..) | DataType::Int64)) => {
                widens(has, &had)
            }
            (DataType::Time64(had), DataType::Time64(has)) => has < had,
            (
                DataType::Timestamp(TimeUnit::Microsecond, had),
                DataType::Timestamp(TimeUnit::Millisecond, has),
            ) => had == has,
            _ => false,
        };
        field.as_ref().clone().with_data_type(if keeps { had } else { field.data_type().clone() })
    };
    Ok(Schema::new(schema.fields().iter().map(kept).collect::<Vec<_>>()))
}

/// Fails as a build would if a mart's table cannot take the columns of its query.
pub(crate) fn require_storable(table: &Table, mart: &Mart, query: &SchemaRef) -> Result<(), Error> {
    let wanted = keep_numeric_types(Some(table), columns(mart, query)?)?;
    spec(Some(table), table.tenant_id, mart, &wanted).map(drop)
}

/// Gives columns the `sql_type` and the `dates` mark of their source. A stored column never gains a
/// type, because the values of earlier days might not fit it.
pub(super) fn with_sql_types(
    job: &Job<'_>,
    old: Option<&Table>,
    schema: Schema,
) -> Result<Schema, Error> {
    let old = old.filter(|_| !job.mart.is_in_project);
    let before = old.map(|table| decode_schema(&table.name, &table.schema_ipc)).transpose()?;
    let typed = |field: &Arc<Field>| {
        let had = before.as_ref().and_then(|before| before.field_with_name(field.name()).ok());
        let had = had.map(|had| SqlType::of(had.metadata()).map(|of| of.pg_name()));
        let planned_type = job.planned.sql_type(field.name());
        let planned_type =
            planned_type.filter(|sql_type| had.is_none_or(|had| had == Some(sql_type.pg_name())));
        let mut metadata = field.metadata().clone();
        metadata
            .extend(planned_type.map(|sql_type| (SqlType::KEY.to_owned(), sql_type.to_string())));
        if job.planned.has_mixed_midnights(field.name()) {
            metadata.insert(MIXED_MIDNIGHTS.to_owned(), true.to_string());
        }
        with_dates(
            field.as_ref().clone().with_metadata(metadata),
            job.planned.has_dates(field.name()),
        )
    };
    Ok(Schema::new(schema.fields().iter().map(typed).collect::<Vec<_>>()))
}

fn describe(field: Field, text: &str) -> Field {
    let mut metadata = field.metadata().clone();
    metadata.insert("description".to_owned(), text.to_owned());
    field.with_metadata(metadata)
}

/// Evolves the table's schema. Columns keep their IDs, and removed columns remain as nulls.
pub(crate) fn spec(
    old: Option<&Table>,
    tenant: TenantId,
    mart: &Mart,
    wanted: &Schema,
) -> Result<TableSpec, Error> {
    let (before, last_id, empty) = match old {
        Some(t) => {
            (decode_schema(&t.name, &t.schema_ipc)?.as_ref().clone(), t.last_field_id, t.files == 0)
        }
        None => (Schema::empty(), 0, true),
    };
    // The files of earlier days lack an added column, and may have nulls in a changed one.
    let allow_nulls = |field: &Arc<Field>| {
        let had_nulls = before.field_with_name(field.name()).ok().is_none_or(Field::is_nullable);
        field.as_ref().clone().with_nullable(field.is_nullable() || !empty && had_nulls)
    };
    let wanted = Schema::new(wanted.fields().iter().map(allow_nulls).collect::<Vec<_>>());
    let new = evolve(&before, last_id, &wanted, empty);
    if let Some(r) = new.refused.iter().find(|r| !gains_places(&r.is, &r.wanted)) {
        let remedy = match r.is.is_integer() && r.wanted.is_floating() {
            true => "truncate its quotient, as in extract(year FROM day)::bigint / 10",
            false => "cast it to that type",
        };
        let message = format!(
            "mart {}: cannot change column {} from {} to {}, because earlier days keep their \
             type; give the column another name, or {remedy}",
            mart.name, r.column, r.is, r.wanted
        );
        return Err(Error::new(ErrorCode::InvalidArgument, message));
    }
    Ok(spec_of(tenant, mart, encode_schema(&new.schema)?))
}

/// Describes a mart's table with the given columns.
pub(crate) fn spec_of(tenant: TenantId, mart: &Mart, schema_ipc: Vec<u8>) -> TableSpec {
    let root = match mart.layer {
        Layer::Platinum => platinum_root(tenant, &mart.name),
        _ => gold_root(tenant, &mart.name),
    };
    TableSpec::new(mart.layer, &mart.name, root, schema_ipc)
}

/// Returns the allowed rounding error. A scale of 4 or more indicates a quotient, which may be
/// rounded to the last place. Other values, such as money, must be almost exact.
fn tolerance(scale: i8) -> f64 {
    if scale >= 4 { 0.500_001 * 10f64.powi(-i32::from(scale)) } else { 1e-6 }
}

/// Casts values to the table's column type, failing if precision would be lost.
fn cast_lossless(column: &ArrayRef, field: &Field) -> Result<ArrayRef, Error> {
    let failed = |e: ArrowError| {
        Error::new(ErrorCode::Internal, format!("column {} of the mart: {e}", field.name()))
    };
    let values = cast(column, field.data_type()).map_err(failed)?;
    let name = field.name();
    let is = field.data_type();
    let unrepresentable = |lost: &dyn std::fmt::Display| {
        let message = format!(
            "mart column {name} has type {is}, which cannot represent {lost}; give the column \
             another name to change its type"
        );
        Err(Error::new(ErrorCode::InvalidArgument, message))
    };
    if column.data_type().is_decimal() && values.null_count() > column.null_count() {
        return unrepresentable(&"one of its values");
    }
    let (Some(wanted), DataType::Decimal128(_, scale)) =
        (column.as_primitive_opt::<Float64Type>(), field.data_type())
    else {
        return Ok(values);
    };
    let back = cast(&values, &DataType::Float64).map_err(failed)?;
    // Non-finite values, such as from division by zero, become null.
    let is_lost = |wanted: f64, got: Option<f64>| {
        wanted.is_finite()
            && got.is_none_or(|got| {
                (wanted - got).abs() > tolerance(*scale).max(wanted.abs() * f64::EPSILON * 4.0)
            })
    };
    let mut both = wanted.iter().zip(back.as_primitive::<Float64Type>());
    let Some(lost) = both.find_map(|(wanted, got)| wanted.filter(|w| is_lost(*w, got))) else {
        return Ok(values);
    };
    unrepresentable(&lost)
}

/// Converts a query's rows to the table's columns.
pub(super) fn with_own_columns(
    schema: &SchemaRef,
    batch: &RecordBatch,
    now: i64,
    snapshot: u64,
    date: u32,
) -> Result<RecordBatch, Error> {
    let failed = |e: ArrowError| {
        Error::new(ErrorCode::Internal, format!("cannot assemble the mart's rows: {e}"))
    };
    let n = batch.num_rows();
    let mut arrays: Vec<ArrayRef> = Vec::with_capacity(schema.fields().len());
    for field in schema.fields() {
        arrays.push(match field.name().as_str() {
            "_built_at" => {
                Arc::new(TimestampMicrosecondArray::from_value(now, n).with_timezone("UTC"))
            }
            "_snapshot" => Arc::new(Int64Array::from_value(snapshot as i64, n)),
            name @ "as_of_date" if batch.column_by_name(name).is_none() => {
                Arc::new(Date32Array::from_value(date as i32, n))
            }
            name => match batch.column_by_name(name) {
                Some(column) => cast_lossless(column, field)?,
                None => arrow_array::new_null_array(field.data_type(), n),
            },
        });
    }
    RecordBatch::try_new(Arc::clone(schema), arrays).map_err(failed)
}
