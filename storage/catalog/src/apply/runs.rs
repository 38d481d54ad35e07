//! The run lifecycle. A run reads its shards, waits for the Silver merges and is then finalized.

use lakewright_proto::{
    CommitSeq, ConnectorId, ErrorCode, Feature, Message, RunId, ShardEpoch, ShardId, TableId,
    TenantId,
};
use lakewright_storage::table::StreamCounts;

use super::table_definitions::ensure_table;
use crate::command::{Command, Reply};
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

pub(super) fn start(tx: &mut Tx<'_>, command: &Command) -> Result<Reply, ApplyError> {
    let Command::StartRun {
        run,
        tenant,
        connector,
        stream,
        mode,
        trigger,
        replay_of,
        bronze,
        shards,
        scope,
        node,
    } = command
    else {
        return refuse(ErrorCode::Internal, "not a command of runs");
    };
    let c = tx.need::<Connectors>(&(*tenant, *connector), || format!("connector {connector}"))?;
    match &c.status {
        ConnectorStatus::Active => {}
        ConnectorStatus::Paused => {
            return refuse(
                ErrorCode::Conflict,
                format!(
                    "connector {:?} is paused; `lakewright connector resume {}`",
                    c.name, c.name
                ),
            );
        }
        ConnectorStatus::Broken { reason, .. } => {
            return refuse(
                ErrorCode::Conflict,
                format!(
                    "connector {:?} is broken ({reason}); mend it, then `lakewright connector clear-broken {}`",
                    c.name, c.name
                ),
            );
        }
        // Replays do not read the source.
        ConnectorStatus::Deleted { .. } if replay_of.is_some() => {}
        ConnectorStatus::Deleted { .. } => {
            return refuse(ErrorCode::NotFound, format!("connector {:?} was deleted", c.name));
        }
    }
    super::open_operations::admit_run(tx, *tenant, *run)?;
    let open_key = (*tenant, *connector, scope.open_name(stream));
    if let (Some(open), None) = (tx.get::<OpenRuns>(&open_key)?, replay_of) {
        return refuse(
            ErrorCode::AlreadyExists,
            format!("run {open} of {}/{stream} is still reading; wait for it or cancel it", c.name),
        );
    }
    super::unique_ids::require_unused_id(tx.get::<Runs>(&(*tenant, *run))?.is_none(), "run", run)?;
    if tx.need::<Tenants>(tenant, || "the run's tenant".into())?.status == Status::Suspended {
        return refuse(
            ErrorCode::PermissionDenied,
            "the tenant is suspended; an administrator has to activate it first",
        );
    }
    if let Some(first) = replay_of
        && tx.run(*tenant, *first)?.is_none()
    {
        return refuse(ErrorCode::NotFound, format!("run {first}, to be replayed, does not exist"));
    }
    let table = ensure_table(tx, *tenant, bronze, None)?;
    let is_load = tx.has::<OperationRuns>(&(*tenant, *run))?;
    let ids = self::shards(tx, (*tenant, *connector), stream, table, shards, is_load)?;
    let mut cluster = tx.cluster()?;
    cluster.last_scan += 1;
    let scan = cluster.last_scan;
    tx.put_cluster(&cluster)?;
    let record = Run {
        id: *run,
        tenant_id: *tenant,
        connector_id: *connector,
        entity: stream.clone(),
        mode: *mode,
        status: RunStatus::Running,
        trigger: trigger.clone(),
        replay_of: *replay_of,
        started_at: tx.now,
        ended_at: None,
        scan,
        commits: 0,
        last_commit: CommitSeq(0),
        counts: StreamCounts::default(),
        ledger: Default::default(),
        feeds: Vec::new(),
        error: None,
        scope: *scope,
        awaits: Default::default(),
        node: *node,
        waits: None,
        has_held: false,
        events: Default::default(),
        gaps: Vec::new(),
    };
    tx.put::<Runs>(&(*tenant, *run), &record)?;
    tx.put::<OpenRuns>(&(*tenant, *connector, record.open_name()), run)?;
    let unreadable = (*tenant, *connector, String::new());
    if replay_of.is_none() && tx.has::<StreamReads>(&unreadable)? {
        tx.remove::<StreamReads>(&unreadable);
    }
    super::lineage::note_run(tx, &record)?;
    Ok(Reply::Run { shards: ids, scan })
}

/// Returns the named shards of a stream, creating any that are missing.
pub(super) fn shards(
    tx: &mut Tx<'_>,
    (tenant, connector): (TenantId, ConnectorId),
    stream: &str,
    table: TableId,
    named: &[(String, Vec<String>)],
    is_load: bool,
) -> Result<Vec<ShardId>, ApplyError> {
    let mut cluster = tx.cluster()?;
    let mut ids = Vec::with_capacity(named.len());
    let mut scope = None;
    for (key, parents) in named {
        let source = (tenant, connector, stream.to_owned(), key.clone());
        let id = match tx.get::<SourceShards>(&source)? {
            Some(id) => id,
            None => {
                cluster.last_shard += 1;
                let id = ShardId(cluster.last_shard);
                tx.put::<SourceShards>(&source, &id)?;
                let mut shard = new_shard(id, tenant, connector, stream, key, parents, table);
                match scope.clone() {
                    Some(first) => (shard.key_scope, shard.is_loaded) = first,
                    None => super::deliveries::join_scope(tx, &mut shard, is_load)?,
                }
                scope = Some((shard.key_scope.clone(), shard.is_loaded));
                tx.put::<Shards>(&id, &shard)?;
                id
            }
        };
        ids.push(id);
    }
    tx.put_cluster(&cluster)?;
    Ok(ids)
}

pub(super) fn new_shard(
    id: ShardId,
    tenant: TenantId,
    connector: ConnectorId,
    stream: &str,
    key: &str,
    parents: &[String],
    table: TableId,
) -> Shard {
    Shard {
        id,
        tenant_id: tenant,
        connector_id: connector,
        stream: stream.to_owned(),
        key: key.to_owned(),
        parents: parents.to_vec(),
        bronze_table: table,
        assigned: None,
        owner: None,
        epoch: ShardEpoch(0),
        position: None,
        former_position: None,
        key_scope: None,
        is_loaded: false,
        next_delivery: 0,
        position_no: 0,
        next_offset: 0,
        status: ShardStatus::Open,
    }
}

pub(super) fn finish(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    id: RunId,
    status: RunStatus,
    error: Option<Message>,
) -> Result<(), ApplyError> {
    let key = (tenant, id);
    let mut run = tx.need::<Runs>(&key, || format!("run {id}"))?;
    if run.is_over() {
        return refuse(ErrorCode::Conflict, format!("run {id} is over already ({:?})", run.status));
    }
    if matches!(status, RunStatus::Running | RunStatus::Succeeded) {
        return refuse(
            ErrorCode::InvalidArgument,
            "a run is finished as settling, failed or cancelled",
        );
    }
    run.status = status;
    run.error = error;
    run.waits = None;
    if status != RunStatus::Settling {
        super::anomalies::forget(tx, tenant, id)?;
        run.ended_at = Some(tx.now);
    }
    let open_key = (tenant, run.connector_id, run.open_name());
    super::claims::forget_read(tx, id)?;
    if tx.get::<OpenRuns>(&open_key)? == Some(id) {
        tx.remove::<OpenRuns>(&open_key);
    }
    tx.put::<Runs>(&key, &run)?;
    if status != RunStatus::Settling {
        super::lineage::note_run(tx, &run)?;
        note_outcome(tx, &run)?;
        return Ok(super::quiet::prune_empty_runs(tx, &run)?);
    }
    try_finalize(tx, tenant, id)
}

/// Sets or clears the reason that a shard is blocking its run.
pub(super) fn set_wait_reason(
    tx: &mut Tx<'_>,
    run: RunId,
    id: ShardId,
    epoch: ShardEpoch,
    why: Option<&Message>,
) -> Result<Reply, ApplyError> {
    let shard = tx.need::<Shards>(&id, || format!("shard {id}"))?;
    super::shard_epochs::fence(&shard, epoch)?;
    let key = (shard.tenant_id, run);
    let Some(mut run) = tx.get::<Runs>(&key)?.filter(|r| !r.is_over()) else {
        return Ok(Reply::Done);
    };
    // Builds below level 4 reset the start time when another shard reports.
    let is_one = tx.supports(Feature::SharedWaits)?;
    match why {
        Some(why) => {
            let since =
                run.waits.as_ref().filter(|w| is_one || w.shard == id).map_or(tx.now, |w| w.since);
            run.waits = Some(RunWaits { shard: id, why: why.clone(), since });
        }
        // A shard can clear only the reason that it set.
        None if run.waits.as_ref().is_some_and(|w| w.shard == id) => run.waits = None,
        None => return Ok(Reply::Done),
    }
    tx.put::<Runs>(&key, &run)?;
    Ok(Reply::Done)
}

/// Finalizes the runs that a Silver commit completes.
pub(super) fn settle(tx: &mut Tx<'_>, merged: &[CommitSeq]) -> Result<(), ApplyError> {
    let mut runs = Vec::new();
    for seq in merged {
        let commit = tx.need::<BronzeCommits>(seq, || format!("Bronze commit {seq}"))?;
        let key = (commit.tenant_id, commit.run);
        if !runs.contains(&key) {
            runs.push(key);
        }
    }
    for (tenant, run) in runs {
        try_finalize(tx, tenant, run)?;
    }
    Ok(())
}

fn try_finalize(tx: &mut Tx<'_>, tenant: TenantId, id: RunId) -> Result<(), ApplyError> {
    let mut run = tx.need::<Runs>(&(tenant, id), || format!("run {id}"))?;
    if run.status != RunStatus::Settling {
        return Ok(());
    }
    for table in &run.feeds {
        // Wait only for this run's commits, as merging other runs does not trigger a recheck.
        let last = run.awaits.get(table).copied().unwrap_or(run.last_commit);
        if !tx.between::<Queue>(&(*table, CommitSeq(0)), &(*table, last), 1)?.is_empty() {
            return Ok(());
        }
    }
    run.status = RunStatus::Succeeded;
    run.ended_at = Some(tx.now);
    if !run.is_exact() {
        let message = format!(
            "run {id} read {} records and accounts for {} accepted, {} rejected, {} unmapped; ledger {:?}",
            run.counts.read,
            run.counts.accepted,
            run.counts.rejected,
            run.counts.unmapped,
            run.ledger
        );
        let about = Alert::new(tenant, "ledger_residue", id.to_string(), message);
        super::alerts::raise(
            tx,
            &Alert { run: Some(id), connector: Some(run.connector_id), ..about },
        )?;
    }
    super::anomalies::compare(tx, &run)?;
    tx.put::<Runs>(&(tenant, id), &run)?;
    super::lineage::note_run(tx, &run)?;
    note_outcome(tx, &run)?;
    Ok(super::quiet::prune_empty_runs(tx, &run)?)
}

pub(super) fn note_unreadable(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    connector: ConnectorId,
) -> Result<Reply, ApplyError> {
    super::live_connectors::existing(tx, &(tenant, connector))?;
    let failure = StreamRead { succeeded_at: None, failed_at: Some(tx.now) };
    tx.put::<StreamReads>(&(tenant, connector, String::new()), &failure)?;
    Ok(Reply::Done)
}

/// Records whether a run that has ended could read its source.
fn note_outcome(tx: &mut Tx<'_>, run: &Run) -> Result<(), ApplyError> {
    if run.replay_of.is_some() || !tx.supports(Feature::StreamReads)? {
        return Ok(());
    }
    let key = (run.tenant_id, run.connector_id, run.entity.clone());
    let mut read = tx.get::<StreamReads>(&key)?.unwrap_or_default();
    match run.status {
        RunStatus::Succeeded => {
            read.succeeded_at = read.succeeded_at.max(Some(run.started_at));
            read.failed_at = read.failed_at.filter(|at| *at > run.started_at);
        }
        RunStatus::Failed => read.failed_at = run.ended_at,
        // A streaming run ends only by cancellation. One that committed could read its source.
        _ if run.commits > 0 => read.failed_at = None,
        _ => return Ok(()),
    }
    tx.put::<StreamReads>(&key, &read)?;
    Ok(())
}

pub(super) fn reset_stream(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    connector: ConnectorId,
    stream: &str,
) -> Result<Reply, ApplyError> {
    super::live_connectors::existing(tx, &(tenant, connector))?;
    for scope in [RunScope::Incremental, RunScope::Backfill] {
        let Some(run) = tx.get::<OpenRuns>(&(tenant, connector, scope.open_name(stream)))? else {
            continue;
        };
        return refuse(
            ErrorCode::Conflict,
            format!("run {run} is reading {stream}; cancel it first"),
        );
    }
    for (_, id) in tx.scan::<SourceShards>(&(tenant, connector, stream.to_owned()))? {
        let mut shard = tx.need::<Shards>(&id, || format!("shard {id}"))?;
        let cleared = shard.position.take();
        if cleared.is_some() && tx.supports(Feature::FormerPositions)? {
            shard.former_position = cleared;
        }
        shard.position_no += 1;
        shard.status = ShardStatus::Open;
        // Fence existing readers so that they cannot restore the old position.
        shard.epoch = super::shard_epochs::next_epoch(tx)?;
        tx.put::<Shards>(&id, &shard)?;
    }
    Ok(Reply::Done)
}
