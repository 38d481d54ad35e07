//! Recovers lost batches by revalidating Bronze with each commit's pack version.

use std::sync::Arc;

use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_catalog::keyspace::Shards;
use lakewright_catalog::reads::lake::damage::lost_records;
use lakewright_catalog::records::{BronzeCommit, BronzeSource, FileRange, RecordSet, Run, Shard};
use lakewright_catalog::Read as _;
use lakewright_proto::{boxed, Error, TableId, TenantId};
use lakewright_storage::pack::Pack;
use lakewright_storage::parquet::FileReader;
use lakewright_storage::table::DataFile;

use crate::error::WorkError;
use crate::pipeline::pack_cache::pipeline;
use crate::pipeline::{EntityBatch, Pipeline, PipelineOutput};
use crate::services::Services;

/// The batches that are validated at a time, as many as when they are first read.
const PARALLEL_CHECKS: usize = 3;

/// Returns a commit's accepted rows for a table in offset order, using its own pack version.
pub async fn from_bronze(
    services: &Services,
    commit: &BronzeCommit,
    table: TableId,
) -> Result<Vec<EntityBatch>, WorkError> {
    from_bronze_by(services, commit, table, &commit.pack).await
}

/// Returns a commit's accepted rows for a table in offset order, using `pack`. Records that are
/// known to be lost are skipped, so that they do not block later commits.
pub async fn from_bronze_by(
    services: &Services,
    commit: &BronzeCommit,
    table: TableId,
    pack: &str,
) -> Result<Vec<EntityBatch>, WorkError> {
    let lost = lost_records(&services.catalog.view(), commit.tenant_id)?;
    accepted_rows(services, commit, table, pack, &lost.exclude(commit.shard, &offsets_of(commit)))
        .await
}

/// Returns the accepted rows among some offsets of a commit.
pub(crate) async fn accepted_rows(
    services: &Services,
    commit: &BronzeCommit,
    table: TableId,
    pack: &str,
    offsets: &[(u64, u64)],
) -> Result<Vec<EntityBatch>, WorkError> {
    let entity = services.catalog.view().table(table)?.subject;
    let pack = services.packs.pack(&services.catalog, pack)?;
    let mut out = Vec::new();
    let take = |outputs: Vec<PipelineOutput>| {
        out.extend(
            outputs
                .into_iter()
                .flat_map(PipelineOutput::into_batches)
                .filter(|e| e.entity == entity),
        );
    };
    revalidate(services, commit, offsets, &[pack], take).await?;
    Ok(out)
}

/// Revalidates a commit's records. For each batch, `take` receives one output per pack, in order.
/// Withdrawn records are skipped.
pub async fn revalidate(
    services: &Services,
    commit: &BronzeCommit,
    offsets: &[(u64, u64)],
    packs: &[Arc<Pack>],
    take: impl FnMut(Vec<PipelineOutput>),
) -> Result<(), WorkError> {
    let mut withdrawn = RecordSet::default();
    withdrawn.insert(commit.shard, &services.catalog.view().withdrawn(commit.shard)?);
    let offsets = withdrawn.exclude(commit.shard, offsets);
    revalidate_by(services, commit, &offsets, packs, Pipeline::normalise_bronze, take).await
}

/// Like [`revalidate`], but includes withdrawn records and reads CSV as columns.
pub async fn revalidate_all(
    services: &Services,
    commit: &BronzeCommit,
    offsets: &[(u64, u64)],
    packs: &[Arc<Pack>],
    take: impl FnMut(Vec<PipelineOutput>),
) -> Result<(), WorkError> {
    revalidate_by(services, commit, offsets, packs, Pipeline::normalise_stored, take).await
}

async fn revalidate_by(
    services: &Services,
    commit: &BronzeCommit,
    offsets: &[(u64, u64)],
    packs: &[Arc<Pack>],
    normalise: fn(&Pipeline, &arrow_array::RecordBatch) -> Result<PipelineOutput, Error>,
    mut take: impl FnMut(Vec<PipelineOutput>),
) -> Result<(), WorkError> {
    if offsets.is_empty() {
        return Ok(());
    }
    let (shard, run) = {
        let view = services.catalog.view();
        (shard_of(&view, commit)?, run_of(&view, commit.tenant_id, commit)?)
    };
    let files = bronze_files(services, &shard, offsets).await?;
    let pipelines = packs
        .iter()
        .map(|pack| pipeline(&services.catalog, &shard, &run, pack))
        .collect::<Result<Vec<_>, _>>()?;
    let pipelines = Arc::new(pipelines);
    for file in files {
        let pipelines = Arc::clone(&pipelines);
        let check = move |batch: arrow_array::RecordBatch| {
            let pipelines = Arc::clone(&pipelines);
            tokio::task::spawn_blocking(move || {
                pipelines.iter().map(|p| normalise(p, &batch)).collect::<Result<Vec<_>, _>>()
            })
        };
        let batches = rows(services, &file, offsets).await?;
        let mut checks = futures::stream::iter(batches).map(check).buffered(PARALLEL_CHECKS);
        while let Some(checked) = checks.next().await {
            let outputs = checked
                .map_err(|e| WorkError::Restart(format!("record validation failed: {e}")))?;
            take(outputs?);
        }
    }
    Ok(())
}

/// Returns a commit's offsets as (first, count) ranges.
pub fn offsets_of(commit: &BronzeCommit) -> Vec<(u64, u64)> {
    match &commit.source {
        BronzeSource::Read { first_offset, count, .. } => vec![(*first_offset, *count)],
        BronzeSource::Replay { offsets } => ranges(offsets),
    }
}

/// Returns the distinct Bronze files that cover these ascending ranges, searching manifests too.
/// Expired records are skipped.
#[boxed]
pub async fn bronze_files(
    services: &Services,
    shard: &Shard,
    ranges: &[(u64, u64)],
) -> Result<Vec<DataFile>, WorkError> {
    let mut files = Vec::new();
    let mut covered = services.catalog.view().first_retained(shard.id)?;
    for (first, count) in ranges {
        let (from, end) = (covered.max(*first), first.saturating_add(*count));
        if from >= end {
            continue;
        }
        let lookup = services.catalog.view().bronze_lookup(shard, from, end - from)?;
        for entry in lookup.resolve(services.store.inner().as_ref(), &services.manifests).await? {
            if let FileRange::Offsets { first, count, .. } = &entry.range {
                covered = covered.max(first + count);
            }
            files.push(entry.file);
        }
    }
    Ok(files)
}

/// Like [`bronze_files`], but also skips the records that are known to be lost.
#[boxed]
pub async fn readable_files(
    services: &Services,
    shard: &Shard,
    ranges: &[(u64, u64)],
) -> Result<Vec<DataFile>, WorkError> {
    let mut lost = lost_records(&services.catalog.view(), shard.tenant_id)?;
    lost.insert(shard.id, &(0..services.catalog.view().first_traceable(shard)?).into());
    bronze_files(services, shard, &lost.exclude(shard.id, ranges)).await
}

/// Reads these offset ranges from a Bronze file.
pub async fn rows(
    services: &Services,
    file: &DataFile,
    ranges: &[(u64, u64)],
) -> Result<Vec<arrow_array::RecordBatch>, WorkError> {
    let reader = FileReader::open(&services.store, &file.path, file.size).await?;
    let batches = match ranges {
        [(first, count)] => reader.read_range(*first..first + count, None).await?,
        _ => {
            let offsets: Vec<u64> =
                ranges.iter().flat_map(|(first, count)| *first..first + count).collect();
            reader.read_offsets(&offsets, None).await?
        }
    };
    Ok(batches.try_collect().await?)
}

fn shard_of(
    view: &lakewright_catalog::View<'_>,
    commit: &BronzeCommit,
) -> Result<Shard, WorkError> {
    view.get::<Shards>(&commit.shard)?
        .ok_or_else(|| WorkError::Restart(format!("shard {} is not in the catalog", commit.shard)))
}

fn run_of(
    view: &lakewright_catalog::View<'_>,
    tenant: TenantId,
    commit: &BronzeCommit,
) -> Result<Run, WorkError> {
    view.run(tenant, commit.run)?
        .ok_or_else(|| WorkError::Restart(format!("run {} is not in the catalog", commit.run)))
}

/// Groups ascending offsets into (first, count) ranges.
pub fn ranges(offsets: &[u64]) -> Vec<(u64, u64)> {
    let mut out: Vec<(u64, u64)> = Vec::new();
    for offset in offsets {
        match out.last_mut() {
            Some((first, count)) if *first + *count == *offset => *count += 1,
            _ => out.push((*offset, 1)),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::ranges;

    #[test]
    fn offsets_become_ranges() {
        assert_eq!(ranges(&[1, 2, 3, 7, 9, 10]), vec![(1, 3), (7, 1), (9, 2)]);
        assert!(ranges(&[]).is_empty());
    }
}
