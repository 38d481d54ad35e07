//! Starts a new incarnation after a restore and recovers later runs from file footers.

use lakewright_proto::{CommitSeq, ErrorCode};
use lakewright_storage::table::StreamCounts;

use super::runs::new_shard;
use super::table_definitions::ensure_table;
use crate::command::{AdoptRun, Reply, Restored};
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

type Done = Result<Reply, ApplyError>;

/// Advances all counters past any value issued after the backup and clears all ownership.
pub(super) fn begin_incarnation(tx: &mut Tx<'_>, r: &Restored) -> Done {
    let mut cluster = tx.cluster()?;
    if r.incarnation <= cluster.incarnation {
        let why = format!(
            "the cluster is at incarnation {} already, and a restore raises it",
            cluster.incarnation
        );
        return refuse(ErrorCode::Conflict, why);
    }
    let (Some(seq), Some(version)) =
        (cluster.last_commit_seq.checked_add(r.skip), tx.version.checked_add(r.skip))
    else {
        return refuse(ErrorCode::InvalidArgument, "there are no numbers so high");
    };
    tx.version = version;
    cluster.incarnation = r.incarnation;
    cluster.last_commit_seq = seq;
    cluster.last_shard = cluster.last_shard.max(r.last_shard);
    cluster.last_scan = cluster.last_scan.max(r.last_scan);
    cluster.held_until = Some(tx.now.saturating_add(r.hold_us));
    // Later versions are lost and earlier ones may lack files, so neither can be read.
    cluster.oldest_readable = version;
    tx.put_cluster(&cluster)?;
    for (id, shard) in
        tx.all::<Shards>()?.into_iter().filter(|(_, s)| s.owner.is_some() || s.assigned.is_some())
    {
        tx.put::<Shards>(&id, &Shard { owner: None, assigned: None, ..shard })?;
    }
    for (key, bucket) in
        tx.all::<Buckets>()?.into_iter().filter(|(_, b)| b.owner.is_some() || b.assigned.is_some())
    {
        tx.put::<Buckets>(&key, &Bucket { owner: None, assigned: None, ..bucket })?;
    }
    // The old nodes lost their disks, so any node that joins is new, whatever its ID.
    for (id, _) in tx.all::<Nodes>()? {
        tx.remove::<Nodes>(&id);
    }
    for (hash, _) in tx.all::<JoinTokens>()? {
        tx.remove::<JoinTokens>(&hash);
    }
    Ok(Reply::Done)
}

pub(super) fn hold(tx: &mut Tx<'_>, until: Option<i64>) -> Done {
    let cluster = tx.cluster()?;
    tx.put_cluster(&ClusterRecord { held_until: until, ..cluster })?;
    Ok(Reply::Done)
}

/// Creates the run, shard and Bronze table if missing. This is allowed only during a restore hold,
/// because a running cluster allocates these IDs itself.
pub(super) fn adopt_run(tx: &mut Tx<'_>, a: &AdoptRun) -> Done {
    let mut cluster = tx.cluster()?;
    if !cluster.holds_objects(tx.now) {
        return refuse(ErrorCode::Conflict, "only a restore adopts runs");
    }
    tx.need::<Tenants>(&a.tenant, || format!("tenant {}", a.tenant))?;
    tx.need::<Connectors>(&(a.tenant, a.connector), || format!("connector {}", a.connector))?;
    let source = (a.tenant, a.connector, a.stream.clone(), a.key.clone());
    match (tx.get::<Shards>(&a.shard)?, tx.get::<SourceShards>(&source)?) {
        (Some(s), Some(id))
            if id == a.shard && s.connector_id == a.connector && s.stream == a.stream => {}
        (None, None) => {
            let table = ensure_table(tx, a.tenant, &a.bronze, None)?;
            let mut shard =
                new_shard(a.shard, a.tenant, a.connector, &a.stream, &a.key, &a.parents, table);
            let is_load = tx.has::<OperationRuns>(&(a.tenant, a.run))?;
            super::deliveries::join_scope(tx, &mut shard, is_load)?;
            tx.put::<SourceShards>(&source, &a.shard)?;
            tx.put::<Shards>(&a.shard, &shard)?;
            cluster.last_shard = cluster.last_shard.max(a.shard.0);
        }
        _ => {
            let why = format!(
                "shard {} is not {:?} of {}/{} in this catalog",
                a.shard, a.key, a.connector, a.stream
            );
            return refuse(ErrorCode::Conflict, why);
        }
    }
    let key = (a.tenant, a.run);
    if tx.get::<Runs>(&key)?.is_none() {
        let run = Run {
            id: a.run,
            tenant_id: a.tenant,
            connector_id: a.connector,
            entity: a.stream.clone(),
            mode: a.mode,
            status: RunStatus::Running,
            trigger: "restore".into(),
            replay_of: None,
            started_at: a.started_at,
            ended_at: None,
            scan: a.scan,
            commits: 0,
            last_commit: CommitSeq(0),
            counts: StreamCounts::default(),
            ledger: Default::default(),
            feeds: Vec::new(),
            error: None,
            scope: a.scope,
            awaits: Default::default(),
            node: None,
            waits: None,
            has_held: false,
            events: Default::default(),
            gaps: Vec::new(),
        };
        cluster.last_scan = cluster.last_scan.max(a.scan);
        // Only a stream's newest run stays open. Earlier runs ended before it started.
        let open = (a.tenant, a.connector, run.open_name());
        if tx.get::<OpenRuns>(&open)?.is_none_or(|other| other.0 < a.run.0) {
            tx.put::<OpenRuns>(&open, &a.run)?;
        }
        tx.put::<Runs>(&key, &run)?;
    }
    tx.put_cluster(&cluster)?;
    Ok(Reply::Done)
}
