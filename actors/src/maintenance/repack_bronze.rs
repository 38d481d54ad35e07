//! Combines small Bronze files, preserving each record's bytes and address. The old files are
//! retained for readers of earlier versions.

use std::cmp::Reverse;
use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_array::cast::AsArray;
use arrow_array::types::Int64Type;
use arrow_schema::{FieldRef, Schema, SchemaRef};
use futures::TryStreamExt as _;
use lakewright_catalog::command::{Command, ReplaceBronze};
use lakewright_catalog::keyspace::Shards;
use lakewright_catalog::records::{Delivery, FileEntry, FileRange, Shard, Table};
use lakewright_catalog::{ProposeError, Read as _, RepackPlan, repack_due};
use lakewright_proto::{ErrorCode, FileId};
use lakewright_storage::StorageError;
use lakewright_storage::parquet::{
    FileReader, FileWriter, Footer, GroupColumn, Owner, Profile, Span,
};
use lakewright_storage::paths::Key;
use lakewright_storage::records::{MIN_COLUMN_RECORDS, is_member};
use lakewright_storage::table::{DataFile, schemas};

use crate::error::WorkError;
use crate::services::Services;
use crate::services::metrics;

/// The maximum number of files written per round.
const ROUND: usize = 16;
/// Row groups of at least this average size are copied. Smaller ones are combined and re-encoded.
const LARGE_GROUP: u64 = 1 << 20;
/// The least size that a row counts as. Narrow rows compress to less, but are slow to re-encode.
const ROW_WEIGHT: u64 = 32;
/// The largest inputs that are searched for member columns.
const LAYOUT_CANDIDATES: usize = 3;
/// The ingestion time column.
const TIME: &str = "_ingested_at";

/// Runs one round and returns the number of files replaced.
pub async fn repack_once(services: &Arc<Services>, now: i64) -> Result<u64, WorkError> {
    let mine = services.homes();
    let due = services
        .read_catalog(move |catalog| Ok(repack_due(&catalog.view(), &mine, now, ROUND)?))
        .await?;
    let mut replaced = 0;
    for plan in due {
        if services.stop_fetching.is_cancelled() {
            break;
        }
        // A failing plan must not block the others.
        match repack_files(services, &plan).await {
            Ok(n) => replaced += n,
            Err(e) => {
                tracing::warn!(table = %plan.table, shard = %plan.shard, first = plan.first, error = %e, "failed to repack Bronze files")
            }
        }
    }
    Ok(replaced)
}

/// Writes the combined file and commits it. A crash in between leaves an orphan for the sweep.
async fn repack_files(services: &Services, plan: &RepackPlan) -> Result<u64, WorkError> {
    let (table, shard) = {
        let view = services.catalog.view();
        let shard = view.get::<Shards>(&plan.shard)?;
        (
            view.table(plan.table)?,
            shard.ok_or_else(|| {
                WorkError::restart(format!("shard {} is not in the catalog", plan.shard))
            })?,
        )
    };
    let output = write(services, &table, &shard, plan, LARGE_GROUP).await?;
    let inputs: Vec<FileId> = plan.inputs.iter().map(|e| e.file.id).collect();
    let count = inputs.len() as u64;
    let command = Command::ReplaceBronze(ReplaceBronze { table: plan.table, inputs, output });
    match services.catalog.propose("node", command).await {
        Ok(_) => {
            metrics::repacked(services, &table, count);
            Ok(count)
        }
        // An input was folded or replaced meanwhile: the next round reads the state again.
        Err(ProposeError::NotDone(e)) if e.code == ErrorCode::Conflict => Ok(0),
        Err(e) => Err(e.into()),
    }
}

async fn write(
    services: &Services,
    table: &Table,
    shard: &Shard,
    plan: &RepackPlan,
    large_group: u64,
) -> Result<DataFile, WorkError> {
    let file = FileId::generate();
    let first = plan.inputs.first().map(|e| e.file.path.as_str()).unwrap_or_default();
    let Key::Bronze { tenant, source, day, .. } = first.parse::<Key>()? else {
        return Err(WorkError::broken(format!("{first} is not a Bronze file")));
    };
    let key = Key::Bronze { tenant, source, day, file };
    let layout = layout_of(services, plan).await?;
    let mut writer = FileWriter::start(&services.store, key, &layout, &Profile::Bronze)?;
    let mut footers: Vec<Footer> = Vec::with_capacity(plan.inputs.len());
    let mut next = plan.first;
    let mut deliveries = Vec::new();
    for entry in &plan.inputs {
        let reader = FileReader::open(&services.store, &entry.file.path, entry.file.size).await?;
        let footer = reader.footer()?;
        if let Some(origin) = &footer.origin {
            deliveries.extend(Delivery::recorded_in(origin, &entry.file.path)?);
        }
        footers.push(footer);
        let weight = entry.file.size.max(entry.file.rows * ROW_WEIGHT);
        if weight / large_group.max(1) >= reader.groups().len() as u64
            && has_layout(&reader, &layout)
        {
            next = copy_row_groups(&reader, shard, next, &entry.file.path, &mut writer).await?;
        } else {
            let mut rows = reader.stream_stored()?;
            while let Some(batch) = rows.try_next().await? {
                next = follow(&batch, shard, next, &entry.file.path)?;
                writer.write(batch).await?;
            }
        }
        if reader.rows() != entry.file.rows {
            return Err(WorkError::broken(format!(
                "{} has {} rows; expected {}",
                entry.file.path,
                reader.rows(),
                entry.file.rows
            )));
        }
    }
    let span = Span::Offsets { first: plan.first, end: next };
    let label =
        services.footer(table.tenant_id, table.id, file, Owner::Shard(shard.id), shard.epoch, span);
    let origins = plan
        .inputs
        .iter()
        .zip(&footers)
        .map(|(entry, footer)| (first_offset(entry), footer.origin.as_ref()));
    let origin = shard.packed_origin().joined(origins);
    if !deliveries.is_empty() {
        // A restore prefers this file to its inputs, and finds the other deliveries in the journal.
        services.catalog.persist().await?;
        deliveries.retain(Delivery::is_permanent);
    }
    let label = Footer { origin: Some(Delivery::record_in(origin, &deliveries)), ..label };
    Ok(writer.finish(&merge_footers(label, &footers)).await?)
}

/// Returns the columns of the combined file: those of the largest input that has member columns.
async fn layout_of(services: &Services, plan: &RepackPlan) -> Result<SchemaRef, WorkError> {
    let mut files = Vec::from_iter(plan.inputs.iter().map(|entry| &entry.file));
    files.retain(|file| file.rows >= MIN_COLUMN_RECORDS as u64);
    files.sort_by_key(|file| Reverse(file.size));
    for file in files.into_iter().take(LAYOUT_CANDIDATES) {
        let reader = FileReader::open(&services.store, &file.path, file.size).await?;
        if reader.schema().fields().iter().any(|field| is_member(field)) {
            return Ok(Arc::new(Schema::new(reader.schema().fields().clone())));
        }
    }
    Ok(schemas::bronze())
}

/// Returns whether a file's row groups can be copied into one with these columns.
fn has_layout(reader: &FileReader, layout: &Schema) -> bool {
    let same = |(a, b): (&FieldRef, &FieldRef)| {
        (a.name(), a.data_type(), a.is_nullable()) == (b.name(), b.data_type(), b.is_nullable())
            && (!is_member(a) || a.metadata() == b.metadata())
    };
    reader.schema().fields().len() == layout.fields().len()
        && reader.schema().fields().iter().zip(layout.fields()).all(same)
}

/// Copies a file's row groups, decoding only addresses and timestamps. Returns the next offset.
async fn copy_row_groups(
    reader: &FileReader,
    shard: &Shard,
    mut next: u64,
    path: &str,
    writer: &mut FileWriter,
) -> Result<u64, WorkError> {
    let schema = reader.schema();
    let time = schema.index_of(TIME).map_err(StorageError::from)?;
    let others: Vec<usize> = (0..schema.fields().len()).filter(|column| *column != time).collect();
    for (group, count) in reader.groups().into_iter().enumerate() {
        let rows = reader.group(group, &["_shard", "_offset", TIME]).await?;
        next = follow(&rows, shard, next, path)?;
        let chunks = reader.chunks(group, &others).await?;
        let mut columns: Vec<GroupColumn> =
            chunks.into_iter().map(|chunk| GroupColumn::Chunk(Box::new(chunk))).collect();
        let times = rows
            .column_by_name(TIME)
            .ok_or_else(|| WorkError::broken(format!("{path} has no _ingested_at column")))?;
        columns.insert(time, GroupColumn::Values(Arc::clone(times)));
        writer.write_group(columns, count).await?;
    }
    Ok(next)
}

fn first_offset(entry: &FileEntry) -> u64 {
    match &entry.range {
        FileRange::Offsets { first, .. } => *first,
        FileRange::Commit(_) | FileRange::Watermark(_) | FileRange::Versions { .. } => 0,
    }
}

/// Merges the input footers, keeping their common values and the first and last positions.
fn merge_footers(label: Footer, inputs: &[Footer]) -> Footer {
    fn common<T: Clone + PartialEq>(mut all: impl Iterator<Item = Option<T>>) -> Option<T> {
        let first = all.next()??;
        all.all(|other| other.as_ref() == Some(&first)).then_some(first)
    }
    Footer {
        previous: inputs.first().and_then(|f| f.previous.clone()),
        next: inputs.last().and_then(|f| f.next.clone()),
        run: common(inputs.iter().map(|f| f.run)),
        pack: common(inputs.iter().map(|f| f.pack.clone())),
        ..label
    }
}

/// Checks that the rows continue the shard from `next`, and returns the next offset.
pub fn follow(batch: &RecordBatch, shard: &Shard, next: u64, path: &str) -> Result<u64, WorkError> {
    let column =
        |name: &str| batch.column_by_name(name).and_then(|c| c.as_primitive_opt::<Int64Type>());
    let (Some(shards), Some(offsets)) = (column("_shard"), column("_offset")) else {
        return Err(WorkError::broken(format!("{path} has no _shard or _offset column")));
    };
    let expected = (next..).map(|n| (shard.id.0 as i64, n as i64));
    let same =
        shards.values().iter().zip(offsets.values()).zip(expected).all(|((s, o), e)| (*s, *o) == e);
    if !same {
        return Err(WorkError::broken(format!(
            "{path} does not contain the records of shard {} starting at offset {next}",
            shard.id
        )));
    }
    Ok(next + batch.num_rows() as u64)
}

#[cfg(test)]
mod tests;
