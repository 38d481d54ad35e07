//! Removes the subject's rows from change tables, quality results and dead letters. Like a repacked
//! file, a rewritten file stores the catalog version that added each row.

use std::collections::HashSet;
use std::sync::Arc;

use arrow::array::{Int64Array, RecordBatch, StringArray};
use arrow::datatypes::Schema;
use futures::TryStreamExt as _;
use lakewright_catalog::command::{RewriteAppended, RewriteReceipt};
use lakewright_catalog::records::{FileEntry, Table};
use lakewright_proto::Layer;
use lakewright_storage::error::Result;
use lakewright_storage::parquet::{Owner, Profile, Span};
use lakewright_storage::silver::{Copies, live_rows};
use lakewright_storage::table::adapt::adapt;
use lakewright_storage::table::stored_schema::decode_schema;
use lakewright_storage::table::{DataFile, schemas};

use super::closed_rows;
use super::files::{self, Replacement, column};
use super::scan::{FileHits, Update, closed_file, entity_file, system_file, update_of};
use super::search::Search;
use super::target::Target;

/// Searches a system table or the change table of `target`, and rewrites it for an erasure.
pub(super) async fn visit(
    search: &mut Search,
    table: &Table,
    target: Option<(&Target, Option<&Copies>)>,
) -> Result<()> {
    let entries = files::live(&search.services, table.id).await?;
    // Read the columns after the files, none of which may have a newer schema.
    let table = &search.services.catalog.view().table(table.id)?;
    // The images of an update can be in different files of one commit, which change together.
    let groups: Vec<&[FileEntry]> =
        entries.chunk_by(|a, b| a.versions().1 >= b.versions().0).collect();
    for group in groups {
        let mut hits_by_file = Vec::new();
        let mut updates = HashSet::new();
        for FileEntry { file, .. } in group {
            let vector = file.hidden_vector();
            let mut hits = match target {
                Some(target) => entity_file(search, target, table, (file, vector.as_ref())).await?,
                None if table.has_closed_rows() => closed_file(search, table, file).await?,
                None => system_file(search, table, file).await?,
            };
            updates.extend(hits.updates.drain());
            hits_by_file.push(hits);
        }
        let Some(request) = search.request else { continue };
        let store = &search.services.store;
        let copies = target.and_then(|(_, copies)| copies);
        let mut replaced = Vec::new();
        let mut described = Vec::new();
        for (entry, hits) in group.iter().zip(hits_by_file) {
            if hits.is_clean() && updates.is_empty() {
                continue;
            }
            let output = Box::pin(write(search, table, entry, &hits, &updates, copies)).await?;
            let pair = (&entry.file, output.as_ref());
            described.push(files::describe(store, table, pair, hits.count()).await?);
            replaced.push((entry.file.id, output));
        }
        if !replaced.is_empty() {
            let receipt = RewriteReceipt { request, files: described };
            let command =
                RewriteAppended { table: table.id, files: replaced, rebuild: Vec::new(), receipt };
            files::replace(&search.services, group, command).await?;
        }
    }
    Ok(())
}

async fn write(
    search: &Search,
    table: &Table,
    entry: &FileEntry,
    hits: &FileHits,
    updates: &HashSet<Update>,
    copies: Option<&Copies>,
) -> Result<Option<DataFile>> {
    let store = &search.services.store;
    let columns = decode_schema(&table.name, &table.schema_ipc)?;
    let time_column = schemas::time_of_appended(&columns).unwrap_or_default().to_owned();
    let profile = match table.layer {
        Layer::Silver => Profile::Silver { time_column, raw: Vec::new(), compacted: false },
        _ => Profile::System { time_column },
    };
    let added = Arc::new(schemas::added_version());
    let mut fields = columns.fields().to_vec();
    fields.push(Arc::clone(&added));
    let schema = Arc::new(Schema::new(fields));
    let mut output = Replacement::start(store, &entry.file, &schema, &profile).await?;
    let (first, last) = entry.versions();
    let footer = &mut output.footer;
    footer.table = table.id;
    footer.owner = Owner::Bucket(0);
    footer.span = Span::Versions { first, last };
    footer.previous = None;
    footer.next = None;
    let omitted = files::deleted(store, entry.file.hidden_vector().as_ref()).await? | &hits.rows;
    let mut batches = live_rows(store, &entry.file, &omitted, None).await?;
    while let Some(batch) = batches.try_next().await? {
        let mut rows = adapt(&batch, &columns)?;
        if let Some(copies) = copies {
            rows = copies.replace(&rows).await?;
        }
        rows = match table.name.strip_suffix("__changes") {
            Some(silver) => search.subject.clear(silver, &rows)?,
            None if table.has_closed_rows() => closed_rows::clear(&search.subject, &rows)?,
            None => search.subject.clear_quotes(&rows)?,
        };
        let mut arrays = rows.columns().to_vec();
        if !updates.is_empty() {
            arrays[columns.index_of("_change")?] = Arc::new(relabel(&rows, updates)?);
        }
        arrays.push(match batch.column_by_name(added.name()) {
            Some(versions) => Arc::clone(versions),
            None => Arc::new(Int64Array::from_value(entry.added as i64, batch.num_rows())),
        });
        output.writer.write(RecordBatch::try_new(Arc::clone(&schema), arrays)?).await?;
    }
    output.finish(entry.file.rows.saturating_sub(omitted.len())).await
}

/// Returns `_change` with the remaining image of each of `updates` as an insert or a delete.
fn relabel(rows: &RecordBatch, updates: &HashSet<Update>) -> Result<StringArray> {
    let changes = column::<StringArray>(rows, "_change")?;
    let mut labels = Vec::with_capacity(rows.num_rows());
    for row in 0..rows.num_rows() {
        let is_single = update_of(rows, row)?.is_some_and(|update| updates.contains(&update));
        labels.push(match changes.value(row) {
            "update_before" if is_single => "delete",
            "update_after" if is_single => "insert",
            other => other,
        });
    }
    Ok(labels.into())
}
