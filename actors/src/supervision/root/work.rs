//! Lists the work that the leader assigns. Each node finds its share with [`super::desired`].

use std::collections::HashMap;

use lakewright_catalog::keyspace::{Buckets, Connectors, OpenRuns, Runs, Tables};
use lakewright_catalog::records::Table;
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{CommitSeq, ConnectorId, Layer, NodeId, RunId, TenantId};
use lakewright_storage::Result;
use lakewright_storage::table::RunMode;

use crate::placement::UnitId;

/// A unit of work and its assignment.
#[derive(Clone, Debug)]
pub struct Work {
    /// A shard or bucket.
    pub unit: UnitId,
    /// The assigned node.
    pub at: Option<NodeId>,
    /// For a shard, the connector and its configuration version.
    pub source: Option<(ConnectorId, u64)>,
    /// The shard whose node it should share: a bucket's only reader, or the first shard of a shared
    /// replication connection.
    pub reader: Option<UnitId>,
    /// The batch runs that it works for.
    pub batch_runs: Vec<RunId>,
    /// Whether it is a bucket that merges the last commits of runs that are no longer read.
    pub is_settling: bool,
}

/// Returns a tenant's units of work, if any.
pub fn work_of(view: &View<'_>, id: TenantId) -> Result<Option<Vec<Work>>> {
    let mut work = Vec::new();
    let mut fed = HashMap::<String, Vec<Option<UnitId>>>::new();
    let mut first_shards = HashMap::<ConnectorId, UnitId>::new();
    let mut batches = HashMap::<String, Vec<RunId>>::new();
    for ((_, connector, _), run) in view.scan::<OpenRuns>(&id)? {
        let Some(run) = view.get::<Runs>(&(id, run))?.filter(|r| r.replay_of.is_none()) else {
            continue;
        };
        let shards = view.shards(id, connector, &run.entity)?;
        let readers = fed.entry(run.entity.clone()).or_default();
        let record = view.get::<Connectors>(&(id, connector))?;
        // Only one connection can stream a slot. Other nodes would decode the WAL on each poll.
        let shares_slot = run.mode == RunMode::Streaming
            && record.as_ref().is_some_and(|record| record.kind == "postgres");
        let batch_runs = Vec::from_iter((run.mode == RunMode::Batch).then_some(run.id));
        batches.entry(run.entity.clone()).or_default().extend(&batch_runs);
        let source = record.map(|record| (connector, record.version));
        for shard in shards.into_iter().filter(|s| run.scope.reads(&s.key)) {
            let unit = UnitId::Shard(shard.id);
            let first = shares_slot.then(|| *first_shards.entry(connector).or_insert(unit));
            let reader = first.filter(|first| *first != unit);
            // The merges of all these streams could be too much for one node.
            readers.push(reader.is_none().then_some(unit));
            work.push(Work {
                unit,
                at: shard.assigned,
                source,
                reader,
                batch_runs: batch_runs.clone(),
                is_settling: false,
            });
        }
    }
    let all = view.scan::<Tables>(&(id, Layer::Silver))?.into_iter().map(|(_, table)| table);
    let all = Vec::from_iter(all.filter(|table| table.buckets > 0));
    // The catalog assigns a child table together with its parent.
    let follows = |table: &&Table| {
        table.parent.is_some() && all.iter().any(|parent| table.is_child_of(parent))
    };
    let (children, others): (Vec<&Table>, Vec<&Table>) = all.iter().partition(follows);
    for table in others {
        // Assign the bucket before the run's first commit, so that its rows can be routed.
        let is_fed = table.streams.iter().any(|s| fed.contains_key(s));
        let mut has_work = is_fed;
        let mut nodes = Vec::new();
        for family_table in
            [&table].into_iter().chain(children.iter().filter(|of| of.is_child_of(table)))
        {
            has_work = has_work || view.has_merge_work(family_table)?;
            nodes.push(view.get::<Buckets>(&(family_table.id, 0))?.and_then(|b| b.assigned));
        }
        if has_work {
            let at = nodes[0].filter(|_| nodes.iter().all(|node| *node == nodes[0]));
            let mut readers = table.streams.iter().filter_map(|s| fed.get(s)).flatten().copied();
            let reader = readers.next().filter(|_| readers.next().is_none()).flatten();
            let runs = table.streams.iter().filter_map(|s| batches.get(s)).flatten();
            let unit = UnitId::Bucket(table.id, 0);
            let batch_runs = runs.copied().collect();
            let is_settling = !is_fed && !view.queue_after(table.id, CommitSeq(0), 1)?.is_empty();
            work.push(Work { unit, at, source: None, reader, batch_runs, is_settling });
        }
    }
    Ok((!work.is_empty()).then_some(work))
}
