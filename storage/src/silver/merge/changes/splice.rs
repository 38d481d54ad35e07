//! Copies the encoded columns of a new Silver file into a change file. Rows replaced within the
//! merge are hidden. Normally only the change metadata is encoded.

use std::ops::Range;
use std::sync::Arc;

use arrow_array::{Array as _, ArrayRef, StringArray, new_null_array};
use arrow_schema::{Field, Fields};
use roaring::RoaringTreemap;

use super::{Origin, is_change_metadata};
use crate::error::Result;
use crate::parquet::{Chunk, FileReader, FileWriter, GroupColumn};
use crate::silver::merge::context::SilverContext;
use crate::table::DataFile;
use crate::table::schemas::FIELD_ID;

/// Appends a file's row groups and hides every row that is not in `rows`.
pub(crate) async fn splice(
    context: &SilverContext,
    file: &DataFile,
    rows: &RoaringTreemap,
    changes_of: impl Fn(Range<u64>) -> StringArray,
    origin: Origin,
    writer: &mut FileWriter,
) -> Result<()> {
    let reader = FileReader::open(&context.store, &file.path, file.size).await?;
    let target_fields = context.changes_schema.fields();
    let mut first = 0;
    for (group, count) in reader.groups().into_iter().enumerate() {
        let change: ArrayRef = Arc::new(changes_of(first..first + count));
        let chunks = reusable_chunks(&reader, group, target_fields).await?;
        let read: Vec<&str> = target_fields
            .iter()
            .zip(&chunks)
            .filter(|(field, chunk)| chunk.is_none() && !is_change_metadata(field.name()))
            .map(|(field, _)| field.name().as_str())
            .collect();
        let batch = if read.is_empty() { None } else { Some(reader.group(group, &read).await?) };
        let mut columns = Vec::with_capacity(target_fields.len());
        for (field, chunk) in target_fields.iter().zip(chunks) {
            if let Some(chunk) = chunk {
                columns.push(GroupColumn::Chunk(Box::new(chunk)));
                continue;
            }
            let values = origin
                .column(context, field.name(), &change)
                .or_else(|| batch.as_ref()?.column_by_name(field.name()).cloned());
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

/// Returns, for each field, the row group's encoded column if it needs no decoding.
async fn reusable_chunks(
    reader: &FileReader,
    group: usize,
    target_fields: &Fields,
) -> Result<Vec<Option<Chunk>>> {
    let file_fields = reader.schema().fields();
    let places: Vec<Option<usize>> = target_fields
        .iter()
        .map(|field| file_fields.iter().position(|f| is_same(f, field)))
        .collect();
    let present: Vec<usize> = places.iter().flatten().copied().collect();
    let mut chunks = reader.chunks(group, &present).await?.into_iter();
    let reused = target_fields.iter().zip(places).map(|(field, place)| {
        let at = place?;
        let chunk = chunks.next()?;
        if file_fields[at].is_nullable() == field.is_nullable() {
            return Some(chunk);
        }
        chunk.to_nullable(field)
    });
    Ok(reused.collect())
}

/// Returns whether two fields encode their values in the same way.
fn is_same(file_field: &Field, target_field: &Field) -> bool {
    let id = |f: &Field| f.metadata().get(FIELD_ID).cloned();
    file_field.name() == target_field.name()
        && file_field.data_type() == target_field.data_type()
        && id(file_field) == id(target_field)
}
