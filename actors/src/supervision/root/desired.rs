//! Computes a node's desired work from one catalog view.

use lakewright_catalog::keyspace::{Connectors, OpenRuns, Runs, ShardsRead, Tables};
use lakewright_catalog::records::{ConnectorStatus, Status, Tenant};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Layer, NodeId, TenantId};
use lakewright_storage::Result;

use crate::supervision::connector::RunWork;
use crate::supervision::tenant::TenantDesired;

/// Returns a tenant's work on a node, if any.
pub fn desired(
    view: &View<'_>,
    node: NodeId,
    id: TenantId,
    tenant: &Tenant,
) -> Result<Option<TenantDesired>> {
    let mine = view.assignments(node)?;
    let mut wanted = TenantDesired::default();
    if tenant.status == Status::Active {
        for ((_, connector, _), run) in view.scan::<OpenRuns>(&id)? {
            let (Some(record), Some(run)) =
                (view.get::<Connectors>(&(id, connector))?, view.get::<Runs>(&(id, run))?)
            else {
                continue;
            };
            // Replays do not read the source.
            if record.status != ConnectorStatus::Active || run.replay_of.is_some() {
                continue;
            }
            let mut shards = view.shards(id, connector, &run.entity)?;
            shards.retain(|s| run.scope.reads(&s.key));
            // Any node can finish a run, so all nodes take a run without shards.
            if shards.is_empty() || shards.iter().any(|s| mine.has(s.assigned)) {
                let read = view
                    .scan::<ShardsRead>(&run.id)?
                    .into_iter()
                    .map(|((_, shard), ())| shard)
                    .collect();
                let work = RunWork { run, shards, mine, read };
                wanted
                    .connectors
                    .entry(connector)
                    .or_insert_with(|| (record, Vec::new()))
                    .1
                    .push(work);
            }
        }
    }
    // Acknowledged records must be merged even if the tenant is suspended.
    for (_, table) in view.scan::<Tables>(&(id, Layer::Silver))? {
        if table.buckets > 0 && view.needs_merge(&table)? && view.merges(node, table.id)? {
            wanted.merges.push(table.id);
        }
    }
    Ok((wanted != TenantDesired::default()).then_some(wanted))
}

#[cfg(test)]
mod tests;
