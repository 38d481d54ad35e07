//! Reads files that were written before a revision renamed, retyped or dropped columns. Only a type
//! change rewrites the current rows, and nothing rewrites the change files.

use std::sync::Arc;

use arrow::compute::kernels::cmp::distinct;
use arrow::compute::{can_cast_types, cast, nullif};
use arrow_array::cast::AsArray as _;
use arrow_array::{
    Array as _, ArrayRef, IntervalMonthDayNanoArray, RecordBatch, StringArray, new_null_array,
};
use arrow_schema::{ArrowError, DataType, Field, Schema, SchemaRef};
use serde::{Deserialize, Serialize};

use super::evolve::{id_of, widens};
use super::literals;
use super::schemas::{FIRST_FIELD_ID, FORMER_NAMES, column};
use crate::error::{Result, StorageError};

/// The schema metadata key that marks a change table whose files may need adapting.
pub const ALTERED: &str = "lakewright:altered";
/// The schema metadata key that lists the IDs of a change table's dropped columns, with commas.
const DROPPED: &str = "lakewright:dropped";

/// The name under which data files may store a column that has since been renamed or dropped.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerName {
    /// The column's ID.
    pub id: i32,
    /// Its name at the time.
    pub name: String,
}

/// Returns the ID of a column that a pack defines.
pub fn user_id(field: &Field) -> Option<i32> {
    id_of(field).filter(|id| *id >= FIRST_FIELD_ID)
}

/// Returns the former names of a Silver table's columns.
pub fn former_names(table: &Schema) -> Result<Vec<FormerName>> {
    let json = table.metadata().get(FORMER_NAMES).map_or("[]", String::as_str);
    serde_json::from_str(json).map_err(|e| StorageError::corrupt("a schema", e.to_string()))
}

/// Records in `new` the names of `old` that no longer denote the same column.
pub fn note_former_names(old: &Schema, new: &mut Schema) -> Result<()> {
    let mut names = former_names(old)?;
    for field in old.fields() {
        let Some(id) = user_id(field) else { continue };
        let former = FormerName { id, name: field.name().clone() };
        let is_kept = new.field_with_name(field.name()).ok().and_then(user_id) == Some(id);
        if !is_kept && !names.contains(&former) {
            names.push(former);
        }
    }
    if !names.is_empty() {
        new.metadata.insert(FORMER_NAMES.to_owned(), serde_json::json!(names).to_string());
    }
    Ok(())
}

/// Records in a change table's schema the columns that the Silver table has dropped, so that a later
/// column of the same name does not show their history.
pub fn note_dropped(rows: &Schema, changes: &mut Schema) -> Result<()> {
    let mut former = former_names(rows)?;
    former.retain(|old| rows.fields().iter().all(|field| user_id(field) != Some(old.id)));
    let ids: Vec<String> = former.iter().map(|old| old.id.to_string()).collect();
    if !ids.is_empty() {
        changes.metadata.insert(DROPPED.to_owned(), ids.join(","));
    }
    Ok(())
}

/// Returns the schema that reads a table's files in the shape of `new`, but with the values that
/// `old` shows. A dropped column that `new` restores is null, although the files may still have it.
pub fn before_revision(old: &Schema, new: &Schema) -> Schema {
    let is_shown = |id: i32| old.fields().iter().any(|field| user_id(field) == Some(id));
    let fields =
        new.fields().iter().map(|field| match user_id(field).filter(|id| !is_shown(*id)) {
            Some(id) => column(i32::MAX - id, field.name(), field.data_type().clone(), true),
            None => field.as_ref().clone(),
        });
    Schema::new_with_metadata(fields.collect::<Vec<_>>(), new.metadata().clone())
}

/// Returns the column of `stored` that holds a field of `table`: the one with its ID, or else the
/// one with its name, unless that has since been renamed or is known to be dropped.
pub fn source_of(stored: &Schema, table: &Schema, field: &Field) -> Option<usize> {
    let with_id =
        |schema: &Schema, id: i32| schema.fields().iter().position(|f| user_id(f) == Some(id));
    let named = stored.fields().find(field.name());
    if let Some((at, _)) = named.filter(|(_, f)| user_id(f) == user_id(field)) {
        return Some(at);
    }
    let is_strict =
        table.metadata().contains_key(FORMER_NAMES) && stored.fields().find("_change").is_none();
    let is_free = |f: &Field| !is_strict && user_id(f).and_then(|id| with_id(table, id)).is_none();
    let is_dropped = |f: &Field| {
        table
            .metadata()
            .get(DROPPED)
            .is_some_and(|ids| ids.split(',').any(|id| id.parse().ok() == user_id(f)))
    };
    let by_name = || named.filter(|(_, f)| is_free(f) && !is_dropped(f)).map(|(at, _)| at);
    user_id(field).and_then(|id| with_id(stored, id)).or_else(by_name)
}

/// Returns `stored` with the current names of its columns.
pub fn align(stored: &Schema, table: &Schema) -> Schema {
    let mut fields = stored.fields().to_vec();
    let sources: Vec<_> = table.fields().iter().map(|f| source_of(stored, table, f)).collect();
    for (at, field) in fields.iter_mut().enumerate() {
        let name = match sources.iter().position(|source| *source == Some(at)) {
            Some(position) => table.field(position).name().clone(),
            None if table.fields().find(field.name()).is_some() => {
                format!("{} (dropped)", field.name())
            }
            None => continue,
        };
        if name != *field.name() {
            *field = Arc::new(field.as_ref().clone().with_name(name));
        }
    }
    Schema::new_with_metadata(fields, stored.metadata().clone())
}

/// Gives a stored batch the current names of its columns.
pub fn rename(batch: &RecordBatch, table: &Schema) -> Result<RecordBatch> {
    Ok(RecordBatch::try_new(Arc::new(align(batch.schema_ref(), table)), batch.columns().to_vec())?)
}

/// Converts a stored batch to the table's columns.
pub fn adapt(batch: &RecordBatch, table: &SchemaRef) -> Result<RecordBatch> {
    let mut columns = Vec::with_capacity(table.fields().len());
    for field in table.fields() {
        columns.push(match source_of(batch.schema_ref(), table, field) {
            Some(at) => convert(batch.column(at), field.data_type())?,
            None => new_null_array(field.data_type(), batch.num_rows()),
        });
    }
    Ok(RecordBatch::try_new(Arc::clone(table), columns)?)
}

/// Returns whether a type holds every value of another.
pub fn is_lossless(from: &DataType, to: &DataType) -> bool {
    use DataType::{Binary, BinaryView, LargeUtf8, List, Utf8, Utf8View};
    let is_bytes = |of: &DataType| matches!(of, Utf8 | Utf8View | LargeUtf8 | Binary | BinaryView);
    from == to
        || widens(from, to)
        || is_bytes(from) && is_bytes(to)
        || matches!((from, to), (List(a), List(b))
            if a.data_type().is_nested() || is_lossless(a.data_type(), b.data_type()))
}

/// Returns whether `new` can read every column of `old` by name.
pub fn preserves(old: &Schema, new: &Schema) -> bool {
    old.fields().iter().all(|was| {
        new.field_with_name(was.name())
            .is_ok_and(|is| id_of(is) == id_of(was) && is_lossless(was.data_type(), is.data_type()))
    })
}

/// Casts a column. A value that the type cannot hold exactly becomes null.
pub fn convert(column: &ArrayRef, to: &DataType) -> Result<ArrayRef, ArrowError> {
    let from = column.data_type();
    if is_lossless(from, to) {
        return cast(column, to);
    }
    let is_text = matches!(from, DataType::Utf8 | DataType::Utf8View);
    match (from, to) {
        (DataType::Utf8View, _) => return convert(&cast(column, &DataType::Utf8)?, to),
        (DataType::Time64(_) | DataType::Interval(_), DataType::Utf8) => return cast(column, to),
        (DataType::Utf8, DataType::Interval(_)) => {
            let spans = column.as_string::<i32>().iter().map(|text| literals::interval(text?));
            return cast(&spans.collect::<IntervalMonthDayNanoArray>(), to);
        }
        (DataType::Utf8, DataType::List(_)) => {
            return convert(&(Arc::new(literals::arrays(column.as_string())) as ArrayRef), to);
        }
        (DataType::List(_), DataType::List(item)) => {
            let lists = column.as_list::<i32>();
            return literals::with_elements(
                lists,
                item,
                convert(lists.values(), item.data_type())?,
            );
        }
        (DataType::List(_), DataType::Utf8) => {
            let lists = cast(column, &DataType::new_list(DataType::Utf8, true))?;
            let text = |list: Option<ArrayRef>| Some(literals::array_text(list?.as_string()));
            return Ok(Arc::new(lists.as_list::<i32>().iter().map(text).collect::<StringArray>()));
        }
        _ => {}
    }
    let is_related = is_text || from.is_temporal() == to.is_temporal();
    if !is_related
        || from.is_nested()
        || to.is_nested()
        || !can_cast_types(from, to)
        || !can_cast_types(to, from)
    {
        return Ok(new_null_array(to, column.len()));
    }
    let converted = cast(column, to)?;
    let (before, after) = match (is_text, to) {
        // Parsing a decimal rounds its excess digits.
        (true, DataType::Decimal128(..)) => {
            (cast(column, &DataType::Float64)?, cast(&cast(&converted, from)?, &DataType::Float64)?)
        }
        (true, _) => return Ok(converted),
        (false, _) => (Arc::clone(column), cast(&converted, from)?),
    };
    nullif(&converted, &distinct(&before, &after)?)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use arrow_array::{Float64Array, Int64Array, StringArray};

    use super::*;

    #[test]
    fn a_dropped_column_gives_no_values_to_a_successor() {
        let of = |id: i32| Schema::new(vec![column(id, "a", DataType::Utf8, true)]);
        let stored = of(1_000);
        let mut dropped = Schema::empty();
        note_former_names(&stored, &mut dropped).unwrap();
        let mut namesake = of(1_001);
        let mut restored = of(1_000);
        note_former_names(&dropped, &mut namesake).unwrap();
        note_former_names(&dropped, &mut restored).unwrap();
        let source = |table: &Schema| source_of(&stored, table, table.field(0));
        assert_eq!(source(&namesake), None);
        assert_eq!(source(&restored), Some(0));
        assert_eq!(source(&before_revision(&dropped, &restored)), None);
    }

    #[test]
    fn columns_follow_their_ids_and_inexact_values_become_null() {
        let stored = vec![
            column(1_000, "a", DataType::Utf8, true),
            column(1_001, "b", DataType::Float64, true),
        ];
        let values: Vec<ArrayRef> = vec![
            Arc::new(StringArray::from(vec!["7", "TBD"])),
            Arc::new(Float64Array::from(vec![2.5, 3.0])),
        ];
        let batch = RecordBatch::try_new(Arc::new(Schema::new(stored)), values).unwrap();
        let table = [(1_000, "c"), (1_002, "a"), (1_003, "b")]
            .map(|(id, name)| column(id, name, DataType::Int64, true));
        let adapted = adapt(&batch, &Arc::new(Schema::new(table.to_vec()))).unwrap();
        let expected = [[Some(7), None], [None, None], [None, Some(3)]];
        assert_eq!(
            adapted.columns(),
            expected.map(|c| Arc::new(Int64Array::from(c.to_vec())) as ArrayRef)
        );
    }
}
