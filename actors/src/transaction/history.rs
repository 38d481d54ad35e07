//! Lists what has happened to a table: its logged operations and the runs of its connectors.

use lakewright_catalog::keyspace::{BronzeCommits, Connectors};
use lakewright_catalog::records::{
    Delivery, OffsetSet, Operation, OperationKind, OperationState, RecordSet, Run, RunMode, Shard,
    Table,
};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, Layer, RecordAddress, RunId, TenantId};

use super::corrections::corrected_by;
use super::deliveries::Log;
use crate::packs::tables::shards;
use crate::services::Services;

/// Returns the loads into a table that are in effect, oldest first.
pub fn loads(view: &View<'_>, tenant: TenantId, table: &str) -> Result<Vec<Operation>, Error> {
    let mut loads = Vec::new();
    let Some(table) = view.table_by_name(tenant, Layer::Silver, table)? else { return Ok(loads) };
    let withdrawn = view.withdrawn_from(&table)?;
    let mut undone = Vec::<Operation>::new();
    let mut replaced = RecordSet::default();
    for operation in view.operations(table.id) {
        let mut operation = operation?;
        // The entry of a delivery is always later than that of its load.
        if Delivery::key_of(operation.id).is_some() {
            match operation.state {
                OperationState::Committed => replaced = replaced.with(&operation.replaced),
                _ => undone.push(operation),
            }
            continue;
        }
        for part in undone.iter().filter(|of| of.runs.iter().any(|id| operation.runs.contains(id)))
        {
            let listed = |name: &str| object_store::path::Path::from(name).to_string();
            operation
                .files
                .retain(|of| of.name != part.summary && listed(&of.name) != part.summary);
        }
        if !operation.records.is_empty() && operation.records.without(&replaced).is_empty() {
            operation.files.clear();
        }
        // A later version of the corrected file has taken its place.
        if corrected_by(&operation).is_some() && operation.records.without(&withdrawn).is_empty() {
            operation.files.clear();
        }
        if operation.is_boundary() {
            loads.push(operation);
            break;
        }
        if (operation.kind, operation.state) == (OperationKind::Load, OperationState::Committed) {
            loads.push(operation);
        }
    }
    loads.reverse();
    Ok(loads)
}

/// Returns whether a table only remains from loads that failed or were undone.
pub fn is_blank(view: &View<'_>, table: &Table) -> Result<bool, Error> {
    if table.rows > 0 || !view.all_records(table)?.without(&view.withdrawn_from(table)?).is_empty()
    {
        return Ok(false);
    }
    let log: Vec<Operation> = view.operations(table.id).collect::<Result<_, _>>()?;
    let is_inferred = log.last().is_some_and(|first| first.pack_before.is_none());
    Ok(is_inferred && log.iter().all(|of| of.state != OperationState::Committed))
}

/// Returns a table's last `limit` operations and runs, newest first. It includes the deliveries of
/// streaming runs, or with `has_files`, all of them. Held deliveries are in addition to the limit.
pub fn history(
    services: &Services,
    table: &Table,
    limit: usize,
    has_files: bool,
) -> Result<Vec<Operation>, Error> {
    let mut operations: Vec<Operation> =
        services.catalog.view().operations(table.id).take(limit).collect::<Result<_, _>>()?;
    let shards = shards(&services.catalog.view(), table.tenant_id, &table.streams)?;
    for shard in shards {
        let mut end = shard.next_offset;
        let traceable = services.catalog.view().first_traceable(&shard)?;
        for _ in 0..limit {
            let view = services.catalog.view();
            if end <= traceable.max(view.first_retained(shard.id)?) {
                break;
            }
            let Some(run) = run_at(&view, &shard, end - 1)? else { break };
            let first = first_of_scan(&view, &shard, run.scan)?;
            let is_withdrawn =
                OffsetSet::from(first..end).without(&view.withdrawn(shard.id)?).is_empty();
            end = first;
            let logged = operations
                .iter()
                .position(|of| of.id == run.id)
                .map(|at| operations.swap_remove(at));
            if logged.is_some()
                || !is_withdrawn && view.operation_run(table.tenant_id, run.id)?.is_none()
            {
                operations.push(of_run(&view, &run, logged)?);
            }
        }
    }
    let view = services.catalog.view();
    let mut held_operations = Vec::new();
    let log = Log::read(&view, table)?;
    for (age, delivery) in log.deliveries.iter().rev().enumerate() {
        let logged =
            operations.iter().position(|of| of.id == delivery.id()).map(|at| operations.remove(at));
        if delivery.question.is_some() {
            held_operations.push(log.describe(delivery));
        } else if age < limit || logged.is_some() {
            let operation = log.describe(delivery);
            let run = view.surviving_run(table.tenant_id, delivery.run)?;
            let is_listed = has_files || run.is_some_and(|run| run.mode != RunMode::Batch);
            if logged.is_some() || is_listed && log.is_in_effect(&operation) {
                operations.push(operation);
            }
        }
    }
    operations.sort_by_key(|operation| std::cmp::Reverse(operation.started_at));
    Ok(held_operations.into_iter().chain(operations.into_iter().take(limit)).collect())
}

/// Finds an operation by its ID or by that of one of its runs.
pub(super) fn find(view: &View<'_>, table: &Table, id: RunId) -> Result<Option<Operation>, Error> {
    let id = view.operation_run(table.tenant_id, id)?.map_or(id, |of| of.operation);
    let logged =
        view.operations(table.id).find(|of| !matches!(of, Ok(of) if of.id != id)).transpose()?;
    let run = view.run(table.tenant_id, id)?;
    match run.filter(|run| table.streams.contains(&run.entity) && run.replay_of.is_none()) {
        Some(run) => of_run(view, &run, logged).map(Some),
        None => Ok(logged),
    }
}

/// Describes a connector's run as an operation.
fn of_run(view: &View<'_>, run: &Run, logged: Option<Operation>) -> Result<Operation, Error> {
    let last = view.get::<BronzeCommits>(&run.last_commit)?;
    let mut operation = logged.unwrap_or_else(|| Operation {
        // Commits before level 10 have no version. Their numbers are lower than any later version.
        number: last.and_then(|commit| commit.version).unwrap_or(run.last_commit.0),
        state: OperationState::Committed,
        started_at: run.started_at,
        runs: vec![run.id],
        ..Operation::new(run.id, OperationKind::Run, "", String::new())
    });
    let connector = view.get::<Connectors>(&(run.tenant_id, run.connector_id))?;
    operation.summary = format!("{}/{}", connector.map(|c| c.name).unwrap_or_default(), run.entity);
    if operation.records.is_empty() {
        for shard in view.shards(run.tenant_id, run.connector_id, &run.entity)? {
            let offsets =
                first_of_scan(view, &shard, run.scan)?..first_of_scan(view, &shard, run.scan + 1)?;
            operation.records.insert(shard.id, &offsets.into());
        }
    }
    Ok(operation)
}

fn run_at(view: &View<'_>, shard: &Shard, offset: u64) -> Result<Option<Run>, Error> {
    Ok(view.run(shard.tenant_id, view.commit_of(RecordAddress { shard: shard.id, offset })?.run)?)
}

/// Returns the first retained offset of a scan or of a later one. Runs read a shard one at a time.
fn first_of_scan(view: &View<'_>, shard: &Shard, scan: u64) -> Result<u64, Error> {
    let mut low = view.first_traceable(shard)?;
    let mut high = shard.next_offset;
    while low < high {
        let middle = u64::midpoint(low, high);
        match run_at(view, shard, middle)?.is_none_or(|run| run.scan < scan) {
            true => low = middle + 1,
            false => high = middle,
        }
    }
    Ok(low)
}
