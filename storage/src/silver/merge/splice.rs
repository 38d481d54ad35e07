//! Copies the encoded columns of a new Silver file into a change file. Rows replaced within the
//! merge are hidden. Only the change metadata and columns with different nullability are encoded.

use std::sync::Arc;

use arrow_array::{new_null_array, Array as _, ArrayRef, StringArray};
use arrow_schema::Field;
use roaring::RoaringTreemap;

use super::changes::{is_change_metadata, Origin};
use super::context::SilverContext;
use crate::error::{Result, StorageError};
use crate::parquet::{FileReader, FileWriter, GroupColumn};
use crate::table::schemas::FIELD_ID;
use crate::table::DataFile;

/// Appends a file's row groups and hides every row that is not in `rows`.
pub(crate) async fn splice(
    context: &SilverContext,
    file: &DataFile,
    rows: &RoaringTreemap,
    change_of: impl Fn(u64) -> &'static str,
    origin: Origin,
    writer: &mut FileWriter,
) -> Result<()> {
    let reader = FileReader::open(&context.store, &file.path, file.size).await?;
    let ours = context.changes_schema.fields();
    let place = |field: &Field| reader.schema().fields().iter().position(|f| is_same(f, field));
    let chunks: Vec<usize> = ours.iter().filter_map(|f| place(f)).collect();
    let read: Vec<&str> = ours
        .iter()
        .filter(|f| !is_change_metadata(f.name()) && place(f).is_none())
        .map(|f| f.name().as_str())
        .collect();
    let mut first = 0;
    for (group, count) in reader.groups().into_iter().enumerate() {
        let change: StringArray = (first..first + count).map(|row| Some(change_of(row))).collect();
        let change: ArrayRef = Arc::new(change);
        let batch = reader.group(group, &read).await?;
        let mut chunks = reader.chunks(group, &chunks).await?.into_iter();
        let mut columns = Vec::with_capacity(ours.len());
        for field in ours {
            if place(field).is_some() {
                let chunk = chunks
                    .next()
                    .ok_or_else(|| StorageError::corrupt(&file.path, "a column is missing"))?;
                columns.push(GroupColumn::Chunk(Box::new(chunk)));
                continue;
            }
            let values = origin
                .column(context, field.name(), &change)
                .or_else(|| batch.column_by_name(field.name()).cloned());
            columns.push(GroupColumn::Values(match values {
                Some(values) if values.data_type() == field.data_type() => values,
                Some(values) => arrow::compute::cast(&values, field.data_type())?,
                None => new_null_array(field.data_type(), change.len()),
            }));
        }
        let shift = writer.rows();
        let mut all = RoaringTreemap::new();
        all.insert_range(first..first + count);
        writer.hide((all - rows).into_iter().map(|row| shift + row - first));
        writer.write_group(columns, count).await?;
        first += count;
    }
    Ok(())
}

/// Returns whether two fields have the same encoding.
fn is_same(theirs: &Field, ours: &Field) -> bool {
    let id = |f: &Field| f.metadata().get(FIELD_ID).cloned();
    theirs.name() == ours.name()
        && theirs.data_type() == ours.data_type()
        && theirs.is_nullable() == ours.is_nullable()
        && id(theirs) == id(ours)
}
