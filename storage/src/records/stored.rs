//! The layout of Bronze rows that hold flat records as columns.
//!
//! A *member column* follows Bronze's own columns for each member. `payload` is then optional: a row
//! has either a payload or its members. Files, and batches on their way to one, share this layout.

use std::collections::HashSet;
use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::builder::BinaryBuilder;
use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, ArrayRef, RecordBatch, new_null_array};
use arrow_schema::{ArrowError, DataType, Field, FieldRef, Schema, SchemaRef};
use xxhash_rust::xxh3::xxh3_64;

use super::RecordColumns;
use super::columns::holds_numbers;
use crate::table::schemas::FIELD_ID;

const PAYLOAD: &str = "payload";
/// The metadata key of a member column, whose value is the member's name.
const MEMBER: &str = "lakewright.member";

/// The part of a name that a member column keeps. AWS Glue allows 255 bytes in all.
const MAX_NAME_BYTES: usize = 200;

/// The least records of a batch that is stored as columns. Fewer take less space as payloads.
pub const MIN_COLUMN_RECORDS: usize = 1_000;
/// The IDs of member columns start here, above those of all other columns.
pub const FIRST_MEMBER_ID: i32 = 1 << 30;
/// The number of those IDs. Iceberg reserves the highest 32-bit integers.
const MEMBER_IDS: u64 = 1_000_000_000;

/// Returns whether a field is a member column.
pub fn is_member(field: &Field) -> bool {
    field.metadata().contains_key(MEMBER)
}

fn invalid(why: &str) -> ArrowError {
    ArrowError::SchemaError(format!("Bronze rows have {why}"))
}

/// Returns a member column. Its name suits engines that ignore case. Its ID follows from its name
/// and type, so that nodes agree on it without a command.
fn member_column(member: &Field, names: &mut HashSet<String>, ids: &mut HashSet<u64>) -> FieldRef {
    let letters = member.name().to_lowercase().replace(|c: char| !c.is_alphanumeric(), "_");
    let letters = &letters[..letters.floor_char_boundary(MAX_NAME_BYTES)];
    let mut name = format!("{PAYLOAD}_{letters}");
    let mut count = 1;
    while !names.insert(name.clone()) {
        count += 1;
        name = format!("{PAYLOAD}_{letters}_{count}");
    }
    let mut id = xxh3_64(format!("{name} {}", type_name(member.data_type())).as_bytes());
    while !ids.insert(id % MEMBER_IDS) {
        id = id.wrapping_add(1);
    }
    let id = FIRST_MEMBER_ID + (id % MEMBER_IDS) as i32;
    let mut metadata = member.metadata().clone();
    metadata.insert(MEMBER.to_owned(), member.name().clone());
    metadata.insert(FIELD_ID.to_owned(), id.to_string());
    Arc::new(Field::new(name, member.data_type().clone(), true).with_metadata(metadata))
}

/// Names a stored type independently of Arrow's version.
fn type_name(kind: &DataType) -> String {
    let name = match kind {
        DataType::Decimal128(precision, scale) => return format!("decimal({precision},{scale})"),
        DataType::Boolean => "boolean",
        DataType::Int64 => "long",
        DataType::Float32 => "float",
        DataType::Float64 => "double",
        DataType::Date32 => "date",
        DataType::Timestamp(_, None) => "timestamp",
        DataType::Timestamp(_, Some(_)) => "timestamptz",
        _ => "string",
    };
    name.to_owned()
}

impl RecordColumns {
    /// Returns Bronze rows that hold these records. `bronze` is the schema without member columns,
    /// and `own` are its columns before `payload`, which is the last.
    pub fn to_bronze(
        &self,
        bronze: &Schema,
        mut leading: Vec<ArrayRef>,
    ) -> Result<RecordBatch, ArrowError> {
        let mut fields = bronze.fields().to_vec();
        let payload = fields.last_mut().ok_or_else(|| invalid("no columns"))?;
        *payload = Arc::new(payload.as_ref().clone().with_nullable(true));
        leading.push(new_null_array(payload.data_type(), self.rows().num_rows()));
        let mut names = HashSet::new();
        let mut ids = HashSet::new();
        let members = self.rows().schema_ref().fields().iter();
        fields.extend(members.map(|member| member_column(member, &mut names, &mut ids)));
        leading.extend(self.rows().columns().iter().cloned());
        RecordBatch::try_new(Arc::new(Schema::new(fields)), leading)
    }

    /// Returns the member columns of Bronze rows, if they have any.
    pub fn from_bronze(rows: &RecordBatch) -> Result<Option<Self>, ArrowError> {
        let mut members = Vec::new();
        for (field, column) in rows.schema_ref().fields().iter().zip(rows.columns()) {
            let Some(name) = field.metadata().get(MEMBER) else { continue };
            let member = match holds_numbers(field) {
                true => super::Texts::Numbers.field(name),
                false => Field::new(name, column.data_type().clone(), true),
            };
            members.push((member, Arc::clone(column)));
        }
        if members.is_empty() {
            return Ok(None);
        }
        Self::new(members).map(Some).ok_or_else(|| invalid("invalid member columns"))
    }
}

/// Returns the payload of each row as `Binary`. The rows need only `payload` and the member columns.
pub fn render_payloads(rows: &RecordBatch) -> Result<ArrayRef, ArrowError> {
    let stored = rows.column_by_name(PAYLOAD).ok_or_else(|| invalid("no payload column"))?;
    let stored = cast(stored, &DataType::Binary)?;
    if stored.null_count() == 0 {
        return Ok(stored);
    }
    let members = RecordColumns::from_bronze(rows)?.ok_or_else(|| invalid("a null payload"))?;
    let mut stored = stored.as_binary::<i32>().iter();
    let mut payloads = BinaryBuilder::with_capacity(rows.num_rows(), members.size());
    let mut bytes = 0;
    members.render(&mut |rendered| {
        let payload = stored.next().flatten().unwrap_or(rendered);
        bytes += payload.len();
        if i32::try_from(bytes).is_ok() {
            payloads.append_value(payload);
        }
    });
    i32::try_from(bytes).map_err(|_| ArrowError::OffsetOverflowError(bytes))?;
    Ok(Arc::new(payloads.finish()))
}

/// Returns Bronze rows with every payload and without member columns.
pub fn with_payloads(rows: &RecordBatch) -> Result<RecordBatch, ArrowError> {
    if !rows.schema_ref().fields().iter().any(|field| is_member(field)) {
        return Ok(rows.clone());
    }
    let mut fields = Vec::new();
    let mut columns = Vec::new();
    for (field, column) in rows.schema_ref().fields().iter().zip(rows.columns()) {
        if field.name() == PAYLOAD {
            let field = field.as_ref().clone().with_data_type(DataType::Binary);
            fields.push(Arc::new(field.with_nullable(false)));
            columns.push(render_payloads(rows)?);
        } else if !is_member(field) {
            fields.push(Arc::clone(field));
            columns.push(Arc::clone(column));
        }
    }
    RecordBatch::try_new(Arc::new(Schema::new(fields)), columns)
}

/// Gives Bronze rows the layout of a file. Records with other members are stored as payloads.
pub fn conform(rows: RecordBatch, file: &SchemaRef) -> Result<RecordBatch, ArrowError> {
    let members = |schema: &SchemaRef| {
        Vec::from_iter(schema.fields().iter().filter(|field| is_member(field)).cloned())
    };
    let wanted = members(file);
    if members(rows.schema_ref()) == wanted {
        return Ok(rows);
    }
    let rows = with_payloads(&rows)?;
    let column = |field: &FieldRef| match rows.column_by_name(field.name()) {
        Some(column) => cast(column, field.data_type()),
        None => Ok(new_null_array(field.data_type(), rows.num_rows())),
    };
    let columns = file.fields().iter().map(column).collect::<Result<_, _>>()?;
    RecordBatch::try_new(Arc::clone(file), columns)
}
