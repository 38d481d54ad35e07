//! Recovers lost batches by revalidating Bronze with each commit's pack version.

use std::collections::VecDeque;
use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_array::cast::AsArray as _;
use futures::TryStreamExt as _;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Shards;
use lakewright_catalog::reads::lake::damage::lost_records;
use lakewright_catalog::records::{BronzeCommit, BronzeSource, FileRange, RecordSet, Run, Shard};
use lakewright_proto::{Error, TableId, TenantId, boxed};
use lakewright_storage::pack::Pack;
use lakewright_storage::parquet::FileReader;
use lakewright_storage::silver::MergeBatch;
use lakewright_storage::table::DataFile;
use tokio::task::JoinHandle;

use crate::error::WorkError;
use crate::pipeline::pack_cache::pipeline;
use crate::pipeline::{EntityBatch, Pipeline, PipelineOutput};
use crate::services::Services;

/// The batches that are validated at a time, as many as when they are first read.
const PARALLEL_CHECKS: usize = 3;
/// The payload bytes of a batch whose lists become child rows.
const LIST_BATCH_BYTES: usize = 1 << 20;
/// The child rows of a commit are returned in parts of about this size.
const PART_BYTES: usize = 32 << 20;

type Normalise = fn(&Pipeline, &RecordBatch) -> Result<PipelineOutput, Error>;

enum Step {
    Waiting(RecordBatch),
    Running(JoinHandle<Result<Vec<PipelineOutput>, Error>>),
}

/// Validates Bronze records again, one batch at a time. Every output has its child rows.
pub(crate) struct Revalidation {
    pipelines: Arc<Vec<Pipeline>>,
    normalise: Normalise,
    steps: VecDeque<Step>,
}

/// Divides a batch so that its child rows usually fit in memory.
fn divide(batch: &RecordBatch) -> Vec<RecordBatch> {
    let payloads = &batch["payload"];
    let bytes = match payloads.as_binary_view_opt() {
        Some(views) => views.lengths().map(|length| length as usize).sum(),
        None => payloads.get_buffer_memory_size(),
    };
    let count = batch.num_rows();
    let step = count.div_ceil(1 + bytes / LIST_BATCH_BYTES).max(1);
    (0..count).step_by(step).map(|first| batch.slice(first, step.min(count - first))).collect()
}

impl Revalidation {
    /// Includes withdrawn records, and reads CSV as columns.
    pub async fn of_all(
        services: &Services,
        commit: &BronzeCommit,
        offsets: &[(u64, u64)],
        packs: &[Arc<Pack>],
    ) -> Result<Self, WorkError> {
        Self::new(services, commit, offsets, packs, Pipeline::normalise_stored).await
    }

    /// Skips withdrawn records.
    pub async fn in_effect(
        services: &Services,
        commit: &BronzeCommit,
        offsets: &[(u64, u64)],
        packs: &[Arc<Pack>],
    ) -> Result<Self, WorkError> {
        let mut withdrawn = RecordSet::default();
        withdrawn.insert(commit.shard, &services.catalog.view().withdrawn(commit.shard)?);
        let offsets = withdrawn.exclude(commit.shard, offsets);
        Self::new(services, commit, &offsets, packs, Pipeline::normalise_bronze).await
    }

    /// Also skips the records that are known to be lost, so that they do not block later commits.
    pub async fn for_merge(
        services: &Services,
        commit: &BronzeCommit,
        pack: &str,
    ) -> Result<Self, WorkError> {
        let lost = lost_records(&services.catalog.view(), commit.tenant_id)?;
        let offsets = lost.exclude(commit.shard, &offsets_of(commit));
        let pack = services.packs.pack(&services.catalog, pack)?;
        Self::in_effect(services, commit, &offsets, &[pack]).await
    }

    #[boxed]
    async fn new(
        services: &Services,
        commit: &BronzeCommit,
        offsets: &[(u64, u64)],
        packs: &[Arc<Pack>],
        normalise: Normalise,
    ) -> Result<Self, WorkError> {
        let mut steps = VecDeque::new();
        if offsets.is_empty() {
            return Ok(Self { pipelines: Arc::default(), normalise, steps });
        }
        let (shard, run) = {
            let view = services.catalog.view();
            (shard_of(&view, commit)?, run_of(&view, commit.tenant_id, commit)?)
        };
        let pipelines = packs
            .iter()
            .map(|pack| pipeline(&services.catalog, &shard, &run, pack))
            .collect::<Result<Vec<_>, _>>()?;
        for file in bronze_files(services, &shard, offsets).await? {
            let mut batches = rows(services, &file, offsets).await?;
            if pipelines.iter().any(Pipeline::has_lists) {
                batches = batches.iter().flat_map(divide).collect();
            }
            steps.extend(batches.into_iter().map(Step::Waiting));
        }
        Ok(Self { pipelines: Arc::new(pipelines), normalise, steps })
    }

    /// Returns whether all records have been returned.
    pub fn is_done(&self) -> bool {
        self.steps.is_empty()
    }

    /// Returns one output per pack for the next batch.
    async fn next(&mut self) -> Result<Option<Vec<PipelineOutput>>, WorkError> {
        loop {
            for step in self.steps.iter_mut().take(PARALLEL_CHECKS) {
                let Step::Waiting(batch) = step else { continue };
                let batch = batch.clone();
                let pipelines = Arc::clone(&self.pipelines);
                let normalise = self.normalise;
                let check = move || pipelines.iter().map(|p| normalise(p, &batch)).collect();
                *step = Step::Running(tokio::task::spawn_blocking(check));
            }
            let Some(Step::Running(task)) = self.steps.pop_front() else { return Ok(None) };
            let outputs = task
                .await
                .map_err(|e| WorkError::restart(format!("record validation failed: {e}")))??;
            let Some(large) = outputs.iter().find(|output| !output.portions.is_empty()) else {
                return Ok(Some(outputs));
            };
            large.portion_rows().rev().for_each(|rows| self.steps.push_front(Step::Waiting(rows)));
        }
    }

    async fn for_each(
        mut self,
        mut take: impl FnMut(Vec<PipelineOutput>),
    ) -> Result<(), WorkError> {
        while let Some(outputs) = self.next().await? {
            take(outputs);
        }
        Ok(())
    }

    /// Returns the next accepted rows of an entity, and lets `inspect` see their outputs. Only a
    /// child table has more than one part.
    pub async fn next_part(
        &mut self,
        entity: &str,
        mut inspect: impl FnMut(&PipelineOutput) -> Result<(), WorkError>,
    ) -> Result<Vec<MergeBatch>, WorkError> {
        let mut batches = Vec::new();
        let mut bytes = 0;
        while bytes < PART_BYTES {
            let Some(outputs) = self.next().await? else { break };
            for output in outputs {
                inspect(&output)?;
                if output.lists.iter().any(|list| list.entity == entity) {
                    bytes += output.list_bytes;
                }
                let wanted = output.into_batches().filter(|rows| rows.entity == entity);
                batches.extend(wanted.map(MergeBatch::from));
            }
        }
        Ok(batches)
    }
}

/// Returns a commit's accepted rows for a table in offset order, using its own pack version.
pub async fn from_bronze(
    services: &Services,
    commit: &BronzeCommit,
    table: TableId,
) -> Result<Vec<EntityBatch>, WorkError> {
    let entity = services.catalog.view().table(table)?.subject;
    let mut rows = Vec::new();
    let take = |outputs: Vec<PipelineOutput>| {
        let batches = outputs.into_iter().flat_map(PipelineOutput::into_batches);
        rows.extend(batches.filter(|batch| batch.entity == entity));
    };
    Revalidation::for_merge(services, commit, &commit.pack).await?.for_each(take).await?;
    Ok(rows)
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
    Revalidation::in_effect(services, commit, offsets, packs).await?.for_each(take).await
}

/// Like [`revalidate`], but includes withdrawn records and reads CSV as columns.
pub async fn revalidate_all(
    services: &Services,
    commit: &BronzeCommit,
    offsets: &[(u64, u64)],
    packs: &[Arc<Pack>],
    take: impl FnMut(Vec<PipelineOutput>),
) -> Result<(), WorkError> {
    Revalidation::of_all(services, commit, offsets, packs).await?.for_each(take).await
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
        let from = covered.max(*first);
        let end = first.saturating_add(*count);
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
) -> Result<Vec<RecordBatch>, WorkError> {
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
        .ok_or_else(|| WorkError::restart(format!("shard {} is not in the catalog", commit.shard)))
}

fn run_of(
    view: &lakewright_catalog::View<'_>,
    tenant: TenantId,
    commit: &BronzeCommit,
) -> Result<Run, WorkError> {
    view.run(tenant, commit.run)?
        .ok_or_else(|| WorkError::restart(format!("run {} is not in the catalog", commit.run)))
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
