//! Merges a table on the node that reads it. Sending all rows to another node takes up to 40% more
//! CPU time, and a large input reaches the other nodes as [tasks](crate::tasks).

use std::collections::{BTreeSet, HashMap};

use super::{PlacementNode, PlacementUnit, Problem, Solution, UnitId, rules, solve};

/// A unit whose rows all come from one shard, or through its connection.
#[derive(Clone, Copy, Debug)]
pub struct Feed {
    /// The shard.
    pub shard: UnitId,
    /// A bucket, or another shard.
    pub follower: UnitId,
    /// Whether the shard reads enough to justify moving the bucket.
    pub is_busy: bool,
}

/// Computes one round of moves, placing a shard and the buckets that it feeds as one unit.
pub fn solve_colocated(mut problem: Problem, feeds: &[Feed], limit: usize) -> Solution {
    let before: HashMap<_, _> = problem.units.iter().map(|unit| (unit.id, unit.at)).collect();
    let followers = fold(&mut problem, feeds, limit);
    let mut solution = solve(&problem, limit);
    let mut after: HashMap<_, _> =
        problem.units.iter().filter_map(|unit| Some((unit.id, unit.at?))).collect();
    after.extend(solution.moves);
    for (follower, shard) in followers {
        after.extend(after.get(&shard).map(|node| (follower, *node)));
    }
    solution.moves = after.into_iter().filter(|(id, node)| before[id] != Some(*node)).collect();
    solution.moves.sort_unstable();
    solution
}

/// Removes the units that follow their shards and adds their load to those. Returns the shard of
/// each removed unit. At most `limit` buckets leave another node to join it.
fn fold(problem: &mut Problem, feeds: &[Feed], mut limit: usize) -> HashMap<UnitId, UnitId> {
    let Problem { nodes, units } = problem;
    let nodes: Vec<&PlacementNode> = nodes.iter().collect();
    let positions: HashMap<_, _> = units.iter().enumerate().map(|(n, u)| (u.id, n)).collect();
    let mut followers = HashMap::new();
    let mut pools = HashMap::new();
    for feed in feeds {
        let (Some(&s), Some(&b)) = (positions.get(&feed.shard), positions.get(&feed.follower))
        else {
            continue;
        };
        let shard = &units[s];
        let follower = &units[b];
        let constraints = (shard.wants.clone(), shard.refused_by.clone(), follower.wants.clone());
        let can_share =
            *pools.entry(constraints).or_insert_with(|| share_pool(&nodes, shard, follower));
        // A move discards the rows that are not yet committed, so it needs a reason.
        let follows = match shard.at.zip(follower.at) {
            _ if matches!(feed.follower, UnitId::Shard(_)) => true,
            _ if !can_share => false,
            Some((reader, merger)) if reader == merger => true,
            Some(_) => {
                let joins = feed.is_busy && !follower.is_pinned && limit > 0;
                limit -= usize::from(joins);
                joins
            }
            None => true,
        };
        if follows {
            let is_pinned = shard.is_pinned || follower.is_pinned;
            let load = shard.load + follower.load;
            units[s].at = shard.at.or(follower.at);
            units[s].load = load;
            units[s].is_pinned = is_pinned;
            followers.insert(feed.follower, feed.shard);
        }
    }
    units.retain(|unit| !followers.contains_key(&unit.id));
    followers
}

/// Returns whether all nodes that may run the shard may also run the bucket.
fn share_pool(nodes: &[&PlacementNode], shard: &PlacementUnit, bucket: &PlacementUnit) -> bool {
    let readers = rules::allowed(nodes, false, &shard.wants, &shard.refused_by);
    let mergers = rules::allowed(nodes, true, &bucket.wants, &BTreeSet::new());
    let (Ok(readers), Ok(mergers)) = (readers, mergers) else { return false };
    readers.iter().all(|node| mergers.binary_search(node).is_ok())
}
