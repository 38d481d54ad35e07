//! Sets, clears and advances schedules, and records the starts that fail.

use lakewright_proto::{CommitSeq, ConnectorId, ErrorCode, Message, RunId, TenantId};

use crate::command::Reply;
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<Reply, ApplyError>;

/// Sets or replaces a connector's schedule.
pub(super) fn set(tx: &mut Tx<'_>, schedule: &Schedule) -> Done {
    let key = (schedule.tenant_id, schedule.connector_id);
    super::live_connectors::existing(tx, &key)?;
    let new = Schedule { created_at: tx.now, ..schedule.clone() };
    tx.put::<Schedules>(&key, &new)?;
    Ok(Reply::Done)
}

pub(super) fn clear(tx: &mut Tx<'_>, tenant: TenantId, connector: ConnectorId) -> Done {
    let key = (tenant, connector);
    tx.need::<Schedules>(&key, || format!("a schedule of connector {connector}"))?;
    tx.remove::<Schedules>(&key);
    Ok(Reply::Done)
}

pub(super) fn advance(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    connector: ConnectorId,
    due: i64,
    what: &Fired,
) -> Done {
    let key = (tenant, connector);
    let mut schedule =
        tx.need::<Schedules>(&key, || format!("a schedule of connector {connector}"))?;
    if schedule.next_at != due {
        return refuse(
            ErrorCode::Conflict,
            format!("the schedule of connector {connector} is at {}, not {due}", schedule.next_at),
        );
    }
    match what {
        Fired::Started { next_at, missed } => {
            if *next_at <= due {
                return refuse(ErrorCode::InvalidArgument, "a schedule goes forward");
            }
            schedule.last_at = Some(due);
            schedule.next_at = *next_at;
            schedule.missed += missed;
            schedule.last_error = None;
            schedule.retry_at = 0;
        }
        Fired::Failed { error, retry_at } => {
            schedule.last_error = Some(error.clone());
            schedule.retry_at = *retry_at;
        }
    }
    tx.put::<Schedules>(&key, &schedule)?;
    Ok(Reply::Done)
}

/// Stores a failed run without a stream, because the source could not even list its streams.
pub(super) fn fail_start(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    connector: ConnectorId,
    id: RunId,
    error: &Message,
) -> Done {
    super::live_connectors::existing(tx, &(tenant, connector))?;
    super::unique_ids::require_unused_id(tx.get::<Runs>(&(tenant, id))?.is_none(), "run", &id)?;
    let mut cluster = tx.cluster()?;
    cluster.last_scan += 1;
    tx.put_cluster(&cluster)?;
    let run = Run {
        id,
        tenant_id: tenant,
        connector_id: connector,
        entity: String::new(),
        mode: RunMode::Batch,
        status: RunStatus::Failed,
        trigger: Schedule::TRIGGER.to_owned(),
        replay_of: None,
        started_at: tx.now,
        ended_at: Some(tx.now),
        scan: cluster.last_scan,
        commits: 0,
        last_commit: CommitSeq(0),
        counts: Default::default(),
        ledger: Default::default(),
        feeds: Vec::new(),
        error: Some(error.clone()),
        scope: RunScope::Incremental,
        awaits: Default::default(),
        node: None,
        waits: None,
        has_held: false,
        events: Default::default(),
        gaps: Vec::new(),
    };
    tx.put::<Runs>(&(tenant, id), &run)?;
    super::quiet::prune_empty_runs(tx, &run)?;
    Ok(Reply::Done)
}

/// Forgets that a source was unreadable, and ends the delay of a start that failed.
pub(super) fn note_readable(tx: &mut Tx<'_>, tenant: TenantId, connector: ConnectorId) -> Done {
    let key = (tenant, connector);
    super::live_connectors::existing(tx, &key)?;
    let whole_source = (tenant, connector, String::new());
    if tx.has::<StreamReads>(&whole_source)? {
        tx.remove::<StreamReads>(&whole_source);
    }
    if let Some(schedule) = tx.get::<Schedules>(&key)? {
        tx.put::<Schedules>(&key, &Schedule { last_error: None, retry_at: 0, ..schedule })?;
    }
    Ok(Reply::Done)
}
