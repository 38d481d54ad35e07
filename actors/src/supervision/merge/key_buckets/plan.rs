//! Chooses the number of key buckets and their nodes.

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Shards;
use lakewright_catalog::records::Table;
use lakewright_proto::{NodeId, ShardId};
use lakewright_storage::Result;
use lakewright_storage::silver::key_buckets::Division;
use lakewright_storage::table::schemas::PAYLOAD;
use lakewright_storage::table::stored_schema::decode_schema;

use crate::handover::task_state::Reservation;
use crate::placement::merging_nodes;
use crate::services::Services;
use crate::tasks::other_nodes;

/// The limit per table. All files go into one command.
const MAX_KEY_BUCKETS: u64 = 16;
/// Key buckets compress payloads again, and each scans the tables of the lookups. With fewer of
/// them, that costs more than they gain.
const MIN_WITH_REPEATED_WORK: u64 = 4;
/// Compaction would rewrite files with fewer rows.
const MIN_FILE_ROWS: u64 = 65_536;

/// The placement of one merge's key buckets.
pub(super) struct Plan {
    /// The node of each key bucket.
    pub nodes: Vec<NodeId>,
    /// Covers the sessions on this node.
    pub reservation: Reservation,
}

/// Returns the number of key buckets in which a large merge into the table runs.
pub fn key_buckets(services: &Services, table: &Table) -> Result<usize> {
    let nodes = merging_nodes(&services.catalog.view().members()?).len();
    count(services, table, Division::ById, nodes.max(1), MAX_KEY_BUCKETS)
}

fn count(
    services: &Services,
    table: &Table,
    division: Division,
    nodes: usize,
    limit: u64,
) -> Result<usize> {
    let options = &services.options;
    let cores = nodes.saturating_mul(options.key_buckets_per_node) as u64;
    let rows = match division {
        Division::ById => table.rows,
        // No rows are copied, so even an empty table gains.
        Division::ByCommit => u64::MAX,
    };
    let count = doubled(rows, options.key_bucket_rows, limit.min(cores));
    // The elements of a list must be merged in the session of their head.
    if count == 1 || table.parent.is_some() {
        return Ok(1);
    }
    let schema = decode_schema(&table.name, &table.schema_ipc)?;
    let has_payloads = schema.fields().iter().any(|f| f.metadata().contains_key(PAYLOAD));
    let repeats_work = has_payloads || table.lookups.is_some();
    Ok(if repeats_work && count < MIN_WITH_REPEATED_WORK { 1 } else { count as usize })
}

/// Doubles the count until no key bucket exceeds `rows_each`, without exceeding `limit`.
fn doubled(rows: u64, rows_each: u64, limit: u64) -> u64 {
    let mut count = 1;
    while count * 2 <= limit && rows > rows_each.saturating_mul(count) {
        count *= 2;
    }
    count
}

/// Plans a merge of about `rows` rows per month. Returns `None` if it should use one session.
/// `shard` read the first of them.
pub(super) fn plan(
    services: &Services,
    table: &Table,
    division: Division,
    rows: u64,
    shard: ShardId,
) -> Result<Option<Plan>> {
    let me = services.node;
    let options = &services.options;
    let budget = &services.key_buckets;
    let least = (options.key_bucket_rows / 8).clamp(1, MIN_FILE_ROWS);
    let mut limit = (rows / least).min(MAX_KEY_BUCKETS);
    if limit < 2 {
        return Ok(None);
    }
    let mut all = other_nodes(services)?;
    all.retain(|node| !budget.busy.has(*node));
    if options.key_buckets_per_node == 1 {
        // Reading takes that node's only core, so a key bucket there would slow the whole load.
        let reader = services.catalog.view().get::<Shards>(&shard)?.and_then(|s| s.assigned);
        all.retain(|node| Some(*node) != reader);
    }
    all.push(me);
    // Starting at the owner spreads tables with few key buckets over the cluster.
    all.sort_by_key(|node| (*node < me, *node));
    loop {
        let nodes = spread(count(services, table, division, all.len(), limit)?, &all);
        if nodes.len() == 1 {
            return Ok(None);
        }
        let here = nodes.iter().filter(|node| **node == me).count();
        if let Some(reservation) = budget.reserve(here, options.key_buckets_per_node) {
            return Ok(Some(Plan { nodes, reservation }));
        }
        limit = nodes.len() as u64 / 2;
    }
}

/// Gives each node adjacent key buckets, so that it keeps reading the same part of the index.
fn spread(count: usize, nodes: &[NodeId]) -> Vec<NodeId> {
    (0..count).map(|number| nodes[number * nodes.len() / count]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn count_doubles_with_the_rows_up_to_the_cores() {
        let counts = [0, 100, 101, 200, 201, 401, u64::MAX].map(|rows| doubled(rows, 100, 12));
        assert_eq!(counts, [1, 1, 2, 2, 4, 8, 8]);
    }

    #[test]
    fn split_keeps_most_keys_on_their_node() {
        let nodes = [1, 2, 3].map(NodeId);
        assert_eq!(spread(4, &nodes), [1, 1, 2, 3].map(NodeId));
        assert_eq!(spread(8, &nodes), [1, 1, 1, 2, 2, 2, 3, 3].map(NodeId));
    }
}
