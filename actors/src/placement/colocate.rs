//! Merges a table on the node that reads it. Sending rows to another node takes up to 40% more CPU
//! time, so it pays only if it puts an idle node to work for a reader that has no second core.

use std::collections::{BTreeSet, HashMap};

use super::{rules, solve, PlacementNode, PlacementUnit, Problem, Solution, UnitId};

/// A bucket whose rows all come from one shard.
#[derive(Clone, Copy, Debug)]
pub struct Feed {
    /// The shard.
    pub shard: UnitId,
    /// The bucket.
    pub bucket: UnitId,
    /// Whether the shard reads enough to justify moving the bucket.
    pub is_busy: bool,
}

/// Computes one round of moves, placing a shard and the buckets that it feeds as one unit. A node's
/// capacity must be its number of cores.
pub fn solve_colocated(mut problem: Problem, feeds: &[Feed], limit: usize) -> Solution {
    let before: HashMap<_, _> = problem.units.iter().map(|unit| (unit.id, unit.at)).collect();
    let followers = fold(&mut problem, feeds, limit);
    let mut solution = solve(&problem, limit);
    let mut after: HashMap<_, _> =
        problem.units.iter().filter_map(|unit| Some((unit.id, unit.at?))).collect();
    after.extend(solution.moves);
    for (bucket, shard) in followers {
        after.extend(after.get(&shard).map(|node| (bucket, *node)));
    }
    solution.moves = after.into_iter().filter(|(id, node)| before[id] != Some(*node)).collect();
    solution.moves.sort_unstable();
    solution
}

/// Removes the buckets that follow their shards and adds their load to those. Returns the shard of
/// each removed bucket. At most `limit` of them leave another node to join it.
fn fold(problem: &mut Problem, feeds: &[Feed], mut limit: usize) -> HashMap<UnitId, UnitId> {
    let Problem { nodes, units } = problem;
    let nodes: Vec<&PlacementNode> = nodes.iter().collect();
    let positions: HashMap<_, _> = units.iter().enumerate().map(|(n, u)| (u.id, n)).collect();
    let (mut followers, mut pools) = (HashMap::new(), HashMap::new());
    for feed in feeds {
        let (Some(&s), Some(&b)) = (positions.get(&feed.shard), positions.get(&feed.bucket)) else {
            continue;
        };
        let (shard, bucket) = (&units[s], &units[b]);
        let constraints = (shard.wants.clone(), shard.refused_by.clone(), bucket.wants.clone());
        let pool = pools.entry(constraints).or_insert_with(|| shared_pool(&nodes, shard, bucket));
        let Some(pool) = pool else { continue };
        // A node that has not reported its cores yet has a capacity of 0.
        let sending_pays = units.len() <= pool.len() && pool.iter().all(|node| node.spare <= 1.0);
        // A move discards the rows that are not yet committed, so it needs a reason.
        let follows = match shard.at.zip(bucket.at) {
            Some((reader, merger)) if reader == merger => true,
            Some(_) => {
                let joins = feed.is_busy && !sending_pays && limit > 0;
                limit -= usize::from(joins);
                joins
            }
            None => !sending_pays,
        };
        if follows {
            (units[s].at, units[s].load) = (shard.at.or(bucket.at), shard.load + bucket.load);
            followers.insert(feed.bucket, feed.shard);
        }
    }
    units.retain(|unit| !followers.contains_key(&unit.id));
    followers
}

/// Returns the nodes that may run the shard, if all of them may also run the bucket.
fn shared_pool<'a>(
    nodes: &[&'a PlacementNode],
    shard: &PlacementUnit,
    bucket: &PlacementUnit,
) -> Option<Vec<&'a PlacementNode>> {
    let readers = rules::allowed(nodes, false, &shard.wants, &shard.refused_by).ok()?;
    let mergers = rules::allowed(nodes, true, &bucket.wants, &BTreeSet::new()).ok()?;
    readers.into_iter().map(|n| mergers.binary_search(&n).ok().map(|_| nodes[n])).collect()
}
