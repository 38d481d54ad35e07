//! Ends transactions: rolls back those that did not commit, journals the result and frees the table.

use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::command::{Command, Deletion, OperationStep as Step};
use lakewright_catalog::keyspace::{Nodes, OpenOperations, Packs, Queue};
use lakewright_catalog::records::{
    Alert, NodeState, OpenOperation, OperationKind, OperationState, Revision, Table,
};
use lakewright_catalog::{ProposeError, Read as _, View};
use lakewright_proto::{CommitSeq, Error, ErrorCode, Layer, NodeId, RunId, TenantId, boxed};
use lakewright_storage::clock::cluster_us;

use super::revision;
use crate::reprocess::rebuild::failure;
use crate::reprocess::repair::require_index;
use crate::services::Services;

/// The interval between searches for the transactions of failed nodes.
pub(super) const INTERVAL: Duration = Duration::from_secs(3);
/// How long a dead node keeps its transactions. It may only have stalled, and unlike its shards,
/// they cannot continue elsewhere.
const DEAD_GRACE: Duration = Duration::from_secs(15);
const INTERRUPTED: &str = "the operation failed or was interrupted";

/// A transaction's tenant, table and ID.
type Key<'a> = (TenantId, &'a str, RunId);

/// Returns whether nobody runs a transaction. The caller must hold the table's local lock.
pub(super) fn is_abandoned(
    view: &View<'_>,
    me: NodeId,
    open: &OpenOperation,
) -> Result<bool, Error> {
    let is_gone = view.get::<Nodes>(&open.node)?.is_none_or(|node| match node.state {
        NodeState::Active | NodeState::Draining => false,
        NodeState::Dead => Duration::from_micros(cluster_us().abs_diff(node.since)) > DEAD_GRACE,
        NodeState::Left => true,
    });
    Ok(open.node == me || is_gone)
}

/// Returns `Some` unless a table has a pending rebuild, and an error if that has failed.
pub(super) fn rebuilt(view: &View<'_>, tenant: TenantId, table: &str) -> Result<Option<()>, Error> {
    let record = view.table_by_name(tenant, Layer::Silver, table)?;
    let Some(record) = record.filter(|record| record.pending_rebuild.is_some()) else {
        return Ok(Some(()));
    };
    match failure(view, &record)? {
        Some(why) => Err(Error::new(ErrorCode::Unavailable, why)),
        None => Ok(None),
    }
}

/// Returns `Some` once a table is repaired and has merged its commits up to `last`.
pub(super) fn merged(
    view: &View<'_>,
    tenant: TenantId,
    table: &str,
    last: CommitSeq,
) -> Result<Option<()>, Error> {
    let Some(table) = view.table_by_name(tenant, Layer::Silver, table)? else {
        return Ok(Some(()));
    };
    require_index(view, &table)?;
    let is_merged = view.previous::<Queue>(&table.id, &(table.id, last))?.is_none();
    Ok((is_merged && !view.is_repairing(&table)?).then_some(()))
}

/// Proposes a step that another node may have made unnecessary.
async fn step(services: &Services, key: Key<'_>, step: Step) -> Result<(), Error> {
    match services.propose_step("node", key, step).await {
        Err(ProposeError::NotDone(e)) if e.code == ErrorCode::Fenced => Ok(()),
        outcome => Ok(outcome?),
    }
}

/// Deletes the pack version of a failed change, unless it was stored before `since` or is in use.
/// It would otherwise be the pack's latest version.
#[boxed]
pub async fn discard_pack(services: &Services, tenant: TenantId, hash: &str, since: i64) {
    let is_unused = || -> Result<bool, Error> {
        let view = services.catalog.view();
        let open = view.scan::<OpenOperations>(&tenant)?;
        Ok(view.get::<Packs>(&hash.to_owned())?.is_some_and(|pack| pack.created_at >= since)
            && open.iter().flat_map(|(_, of)| &of.revision).all(|of| of.pack != hash))
    };
    if is_unused().unwrap_or(false) {
        let delete = Command::Delete { tenant, what: Deletion::Pack(hash.to_owned()) };
        if let Err(e) = services.catalog.propose("node", delete).await {
            tracing::info!(hash, error = %Error::from(e), "a failed change keeps its pack version");
        }
    }
}

/// Marks a transaction as failed, which cancels its revision.
async fn fail(services: &Services, key: Key<'_>, open: &OpenOperation) -> Result<(), Error> {
    step(services, key, Step::Fail(INTERRUPTED.to_owned())).await?;
    if let (Some(revision), OperationKind::Alter) = (&open.revision, open.operation.kind) {
        discard_pack(services, key.0, &revision.pack, open.operation.started_at).await;
    }
    Ok(())
}

/// Stops the runs and revisions that this node left open. Call this before it starts any work.
#[boxed]
pub async fn fail_interrupted(services: &Services) -> Result<(), Error> {
    let all = services.catalog.view().all::<OpenOperations>()?;
    for ((tenant, table), open) in all {
        if open.node == services.node
            && open.failure.is_none()
            && open.operation.state == OperationState::Open
        {
            fail(services, (tenant, &table, open.id), &open).await?;
        }
    }
    Ok(())
}

/// Ends abandoned transactions and applies queued corrections, until shutdown.
#[boxed]
pub async fn watch(services: Arc<Services>) {
    loop {
        let corrections = std::mem::take(&mut *services.rebuilds.corrections.lock());
        for request in corrections {
            let task_services = Arc::clone(&services);
            services.work.spawn(async move {
                let outcome = super::undo::correct(&task_services, &request).await;
                // The shard may have stopped.
                let _ = request.outcome.send(outcome);
            });
        }
        let all = services.catalog.view().all::<OpenOperations>().unwrap_or_default();
        for (key, open) in all {
            let Ok(turn) = services.rebuilds.transactions.of(key.clone()).try_lock_owned() else {
                continue;
            };
            let is_mine = open.node == services.node || services.is_home(key.0);
            if is_mine
                && is_abandoned(&services.catalog.view(), services.node, &open).unwrap_or(false)
            {
                let task_services = Arc::clone(&services);
                services.work.spawn(async move {
                    if let Err(e) =
                        Box::pin(conclude(&task_services, (key.0, &key.1, open.id))).await
                    {
                        tracing::warn!(table = key.1, error = %e, "failed to end a transaction");
                    }
                    drop(turn);
                });
            }
        }
        tokio::select! {
            () = services.stop_fetching.cancelled() => return,
            () = services.rebuilds.due.notified() => {}
            () = tokio::time::sleep(INTERVAL) => {}
        }
    }
}

/// Ends an abandoned transaction for the next one, even if the rebuild of its rollback fails.
pub(super) async fn take_over(services: &Services, key: Key<'_>) -> Result<(), Error> {
    let outcome = conclude(services, key).await;
    let is_stuck = outcome.is_err() && rebuilt(&services.catalog.view(), key.0, key.1).is_err();
    if !is_stuck {
        return outcome;
    }
    step(services, key, Step::Settle(OperationState::Failed)).await?;
    conclude(services, key).await
}

/// Takes a transaction from any state to its release. Several nodes may do so at once.
pub(super) async fn conclude(services: &Services, key: Key<'_>) -> Result<(), Error> {
    let (tenant, name, id) = key;
    loop {
        let settled = |view: &View<'_>| {
            let open = view.transaction_on(tenant, name)?.filter(|open| open.id == id);
            let table = view.table_by_name(tenant, Layer::Silver, name)?;
            let rollback =
                open.as_ref().and_then(|open| open.failure.as_ref().and(open.revision.as_ref()));
            let pack = table.as_ref().and_then(|table| table.pack.as_ref());
            if rollback.is_some_and(|revision| pack == Some(&revision.from_pack)) {
                return rebuilt(view, tenant, name).map(|_| None);
            }
            Ok(Some((open, table)))
        };
        let (Some(open), table) = services.wait_for(settled).await? else { return Ok(()) };
        let of = &open.operation;
        let has_changes =
            !of.runs.is_empty() || of.pack_before != of.pack_after || open.revision.is_some();
        let next = match table {
            Some(_) if of.state != OperationState::Open => {
                services.catalog.persist().await?;
                Step::Release
            }
            Some(_) if has_changes && open.failure.is_none() => {
                fail(services, key, &open).await?;
                continue;
            }
            Some(table) if has_changes => match roll_back(services, &table, &open) {
                Err(e) if e.code == ErrorCode::Conflict => keep(services, &table, &e).await?,
                planned => planned?,
            },
            _ => Step::Release,
        };
        step(services, key, next).await?;
    }
}

/// Returns the step that withdraws a failed load.
fn roll_back(services: &Services, table: &Table, open: &OpenOperation) -> Result<Step, Error> {
    if let Some(outdated) = open.revision.clone() {
        let pack = table.pack.clone().unwrap_or_default();
        // Another table of the pack may have pinned the same version first.
        let wanted = (outdated.pack == pack).then(|| pack.clone());
        let mut revision =
            Revision { from_pack: pack.clone(), pack, tables: Vec::new(), ..outdated };
        wanted
            .map(|hash| revision::set_pack(services, table, &mut revision, &hash, &[]))
            .transpose()?;
        return Ok(Step::Revise(Box::new(revision)));
    }
    let load = &open.operation;
    let earlier = load
        .pack_before
        .as_ref()
        .filter(|_| table.pack == load.pack_after && load.pack_before != load.pack_after);
    let mut accepted = 0;
    for run in &load.runs {
        accepted += services
            .catalog
            .view()
            .run(table.tenant_id, *run)?
            .map_or(0, |run| run.counts.accepted);
    }
    if load.kind == OperationKind::Replace || accepted == 0 && earlier.is_none() {
        return Ok(Step::Settle(OperationState::Failed));
    }
    let mut revision = revision::of(services, table, load.clone(), OperationState::Failed)?;
    if let Some(Err(e)) =
        earlier.map(|hash| revision::set_pack(services, table, &mut revision, hash, &[]))
    {
        tracing::warn!(table = table.name, error = %e, "a rollback keeps the load's columns");
    }
    Ok(Step::Revise(Box::new(revision)))
}

/// Reports a load that cannot be rolled back, and returns the step that keeps its records.
async fn keep(services: &Services, table: &Table, why: &Error) -> Result<Step, Error> {
    let message =
        format!("part of a failed load remains in silver.{}: {}", table.name, why.message);
    let alert = Alert::new(table.tenant_id, "rollback_failed", table.name.as_str(), message);
    services.catalog.propose("node", Command::RaiseAlert(alert)).await?;
    Ok(Step::Settle(OperationState::Committed))
}
