//! Compaction of a bucket by its owner, between two merges, under the same epoch.

use std::collections::HashMap;
use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, CommitCompaction, Reply};
use lakewright_catalog::keyspace::{FileTiers, OpenRuns, Runs};
use lakewright_catalog::records::Table;
use lakewright_proto::{ShardEpoch, TableId, boxed};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::keyindex::is_backlogged;
use lakewright_storage::silver::compact;
use lakewright_storage::table::BucketState;

use super::context::silver_context;
use crate::error::WorkError;
use crate::services::Services;

/// The steps and rows after which compaction yields to waiting work. One merge can add files to
/// several monthly partitions.
const TURN_STEPS: usize = 4;
const TURN_ROWS: u64 = 100_000;

/// Compacts until nothing is due. If other work waits, it ends after one turn, unless small files
/// accumulate faster than turns remove them.
pub(super) async fn compact_if_due(
    services: &Arc<Services>,
    table: TableId,
    bucket: u32,
    epoch: ShardEpoch,
) -> Result<(), WorkError> {
    let mut steps = 0;
    let mut rows = 0;
    while !services.stop_merging.is_cancelled() {
        let (record, state) = {
            let view = services.catalog.view();
            (view.table(table)?, view.bucket_state(table, bucket)?)
        };
        let Some(plan) = compact::plan(&candidates(services, table, &state)?) else { break };
        let had_turn = steps >= TURN_STEPS || rows >= TURN_ROWS;
        if had_turn && !plan.is_urgent() && services.catalog.view().has_merge_work(&record)? {
            break;
        }
        // Each step adds a layer to the key index.
        if had_turn && is_backlogged(&state) {
            break;
        }
        services.outages.check().map_err(WorkError::Lake)?;
        tracing::debug!(table = record.name, inputs = plan.inputs().len(), "compacting");
        let mut context = silver_context(services, &record, bucket, epoch)?;
        context.store = services.caching_store.clone();
        let step = Box::pin(async move { compact::execute(context, &state, &plan).await });
        // The table's next merge waits for this step.
        let (delta, inputs) = match expects_rows(services, &record)? {
            true => step.await?,
            false => services.compaction_workers().of_tenant(record.tenant_id, step).await?,
        };
        steps += 1;
        rows += delta.added.iter().map(|file| file.rows).sum::<u64>();
        let command = CommitCompaction { table, bucket, epoch, inputs, delta };
        services.catalog.propose("node", Command::CommitCompaction(command)).await?;
    }
    Ok(())
}

/// Returns whether rows wait to be merged into a table, or a run may add some.
fn expects_rows(services: &Services, table: &Table) -> Result<bool, WorkError> {
    let view = services.catalog.view();
    for (_, run) in view.scan::<OpenRuns>(&table.tenant_id)? {
        if view
            .get::<Runs>(&(table.tenant_id, run))?
            .is_some_and(|r| table.streams.contains(&r.entity))
        {
            return Ok(true);
        }
    }
    Ok(view.has_merge_work(table)?)
}

/// Omits lost files, and tiered ones unless a quarter of their rows is deleted and no
/// early-deletion fee applies.
fn candidates(
    services: &Services,
    table: TableId,
    state: &BucketState,
) -> Result<BucketState, WorkError> {
    let tiers = services.catalog.view().scan::<FileTiers>(&table)?;
    let tiers: HashMap<_, _> = tiers.into_iter().map(|((_, file), tier)| (file, tier)).collect();
    let deleted: HashMap<_, _> =
        state.deletion_vectors.iter().map(|v| (v.data_file, v.cardinality)).collect();
    let mut state = state.clone();
    let record = services.catalog.view().table(table)?;
    let lost = services.catalog.view().lost_files(&record)?;
    state.files.retain(|file| !lost.contains(&file.id));
    state.files.retain(|file| {
        let is_sparse = deleted.get(&file.id).is_some_and(|rows| rows * 4 >= file.rows);
        tiers.get(&file.id).is_none_or(|tier| is_sparse && tier.is_paid(cluster_us()))
    });
    Ok(state)
}

/// Claims and compacts a bucket. Any running merge is superseded and restarts on demand.
#[boxed]
pub async fn compact_now(
    services: &Arc<Services>,
    table: TableId,
    bucket: u32,
) -> Result<(), WorkError> {
    let _held = services.rebuilds.hold(table).await;
    let claim = Command::ClaimBucket { table, bucket, node: services.node };
    let Reply::Epoch(epoch) = services.catalog.propose("node", claim).await? else {
        return Err(WorkError::restart("unexpected catalog response to a bucket claim"));
    };
    compact_if_due(services, table, bucket, epoch).await
}
