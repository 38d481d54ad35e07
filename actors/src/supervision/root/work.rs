//! Lists the work that the leader assigns. Each node finds its share with [`super::desired`].

use std::collections::HashSet;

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
}

/// Returns a tenant's units of work, if any.
pub fn work_of(view: &View<'_>, id: TenantId) -> Result<Option<Vec<Work>>> {
    let (mut work, mut fed) = (Vec::new(), HashSet::new());
    for ((_, connector, _), run) in view.scan::<OpenRuns>(&id)? {
        let Some(run) = view.get::<Runs>(&(id, run))?.filter(|r| r.replay_of.is_none()) else {
            continue;
        };
        let shards = view.shards(id, connector, &run.entity)?;
        fed.insert(run.entity.clone());
        let source = view.get::<Connectors>(&(id, connector))?.map(|c| (connector, c.version));
        let shards = shards.into_iter().filter(|s| run.scope.reads(&s.key));
        work.extend(shards.map(|s| Work { unit: UnitId::Shard(s.id), at: s.assigned, source }));
    }
    for (_, table) in view.scan::<Tables>(&(id, Layer::Silver))? {
        // Assign the bucket before the run's first commit, so that its rows can be routed.
        if table.buckets > 0
            && (table.streams.iter().any(|s| fed.contains(s)) || view.has_merge_work(&table)?)
        {
            let at = view.get::<Buckets>(&(table.id, 0))?.and_then(|b| b.assigned);
            work.push(Work { unit: UnitId::Bucket(table.id, 0), at, source: None });
        }
    }
    Ok((!work.is_empty()).then_some(work))
}
