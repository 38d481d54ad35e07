//! Lists the work that the leader assigns. Each node finds its share with [`super::desired`].

use std::collections::HashMap;

use lakewright_catalog::keyspace::{Buckets, Connectors, OpenRuns, Runs, Tables};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{ConnectorId, Layer, NodeId, TenantId};
use lakewright_storage::Result;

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
    /// For a bucket, the shard that feeds it, if there is exactly one.
    pub reader: Option<UnitId>,
}

/// Returns a tenant's units of work, if any.
pub fn work_of(view: &View<'_>, id: TenantId) -> Result<Option<Vec<Work>>> {
    let (mut work, mut fed) = (Vec::new(), HashMap::<String, Vec<UnitId>>::new());
    for ((_, connector, _), run) in view.scan::<OpenRuns>(&id)? {
        let Some(run) = view.get::<Runs>(&(id, run))?.filter(|r| r.replay_of.is_none()) else {
            continue;
        };
        let shards = view.shards(id, connector, &run.entity)?;
        let readers = fed.entry(run.entity.clone()).or_default();
        let source = view.get::<Connectors>(&(id, connector))?.map(|c| (connector, c.version));
        for shard in shards.into_iter().filter(|s| run.scope.reads(&s.key)) {
            let unit = UnitId::Shard(shard.id);
            readers.push(unit);
            work.push(Work { unit, at: shard.assigned, source, reader: None });
        }
    }
    for (_, table) in view.scan::<Tables>(&(id, Layer::Silver))? {
        // Assign the bucket before the run's first commit, so that its rows can be routed.
        if table.buckets > 0
            && (table.streams.iter().any(|s| fed.contains_key(s)) || view.has_merge_work(&table)?)
        {
            let at = view.get::<Buckets>(&(table.id, 0))?.and_then(|b| b.assigned);
            let mut readers = table.streams.iter().filter_map(|s| fed.get(s)).flatten().copied();
            let reader = readers.next().filter(|_| readers.next().is_none());
            work.push(Work { unit: UnitId::Bucket(table.id, 0), at, source: None, reader });
        }
    }
    Ok((!work.is_empty()).then_some(work))
}
