//! Rebalances nodes while moving as little load as possible.

use std::collections::BTreeSet;
use std::ops::Bound::{Excluded, Unbounded};
use std::ops::RangeInclusive;

use super::TOLERANCE;
use super::place::SLICE;
use super::plan::Plan;

/// The number of similar-weight candidates compared to minimize tenant fragmentation.
const MAX_CANDIDATES: usize = 16;

/// Returns whether two load levels differ by more than the tolerance.
pub(super) fn is_imbalanced(busy: f64, idle: f64) -> bool {
    idle < busy * (1.0 - TOLERANCE)
}

/// Returns the maximum weight that may move from a busy node to an idle one. The target must stay
/// half the tolerance below the source's old level, or large units would oscillate.
pub(super) fn max_movable_weight(busy: f64, idle: f64, capacity: f64) -> f64 {
    capacity * (busy * (1.0 - TOLERANCE / 2.0) - idle)
}

/// Moves units from the busiest to the idlest nodes, displacing at most `limit` from their original
/// nodes. Returns whether the plan is balanced.
///
/// This terminates because each target ends up less busy than its source was. The result is stable
/// because the last pass over all nodes finds no move, and the next round repeats it.
pub(super) fn balance(plan: &mut Plan<'_>, limit: usize) -> bool {
    let mut held_by_node = vec![Vec::new(); plan.nodes.len()];
    for unit in 0..plan.units.len() {
        if let (Ok(pool), Some(node)) = (plan.pool[unit], plan.place[unit]) {
            let is_unmoved = plan.original[unit] == Some(node);
            if !(is_unmoved && plan.units[unit].is_pinned) {
                held_by_node[node].push((pool, is_unmoved, plan.weight[unit], unit));
            }
        }
    }
    let held_by_node = held_by_node.into_iter().map(Held::from_iter).collect();
    let mut round =
        Round { steps: 4 * plan.units.len() + 1, plan, held: held_by_node, limit, more: false };
    loop {
        let before = round.steps;
        round.more = false;
        (0..round.plan.pools.len()).for_each(|pool| round.even_out(pool));
        if round.steps == before || round.steps == 0 {
            return !round.more && round.steps > 0;
        }
    }
}

/// A node's units, as (pool, is on its original node, weight, unit).
type Held = BTreeSet<(usize, bool, u64, usize)>;

struct Round<'p, 'a> {
    plan: &'p mut Plan<'a>,
    /// The units of each node.
    held: Vec<Held>,
    /// How many more units may leave their original nodes.
    limit: usize,
    /// The remaining move attempts, a generous bound on run time.
    steps: usize,
    /// Whether the limit prevented a move.
    more: bool,
}

/// The pool being balanced and the class of units to move.
#[derive(Clone, Copy)]
struct MoveScope {
    pool: usize,
    /// True selects units on their original nodes; false selects new and already moved units.
    unmoved: bool,
    /// The pool's mean level.
    mean: f64,
    /// The weight above which a tenant is spread across nodes.
    large: f64,
}

impl MoveScope {
    /// Returns the key range of these units up to a weight.
    fn up_to(&self, weight: u64) -> RangeInclusive<(usize, bool, u64, usize)> {
        (self.pool, self.unmoved, 0, 0)..=(self.pool, self.unmoved, weight, usize::MAX)
    }
}

impl Round<'_, '_> {
    /// Moves a pool's units until its nodes are balanced.
    fn even_out(&mut self, pool: usize) {
        let nodes = &self.plan.pools[pool];
        let mut levels: BTreeSet<(u64, usize)> =
            nodes.iter().map(|n| self.plan.by_level(*n)).collect();
        let (load, capacity) = nodes
            .iter()
            .fold((0, 0.0), |(l, c), n| (l + self.plan.load[*n], c + self.plan.capacity[*n]));
        let large = load as f64 / nodes.len() as f64 * SLICE;
        let moving = MoveScope { pool, unmoved: false, mean: load as f64 / capacity, large };
        let unmoved = MoveScope { unmoved: true, ..moving };
        // Nodes beyond this bound have no movable units.
        let mut end = Unbounded;
        while let Some(&busiest) = levels.range((Unbounded, end)).next_back() {
            let from = busiest.1;
            let idlest = levels.first().map_or(from, |(_, n)| *n);
            if !is_imbalanced(self.plan.level(from), self.plan.level(idlest)) || self.steps == 0 {
                return;
            }
            // Prefer units that are moving anyway, since redirecting them is free.
            let mut next_move = self.find(&levels, from, moving);
            if next_move.is_none() && (self.limit > 0 || !self.more) {
                next_move = self.find(&levels, from, unmoved);
                self.more |= next_move.is_some() && self.limit == 0;
                next_move = next_move.filter(|_| self.limit > 0);
            }
            let Some((unit, to)) = next_move else {
                end = Excluded(busiest);
                continue;
            };
            levels.remove(&self.plan.by_level(from));
            levels.remove(&self.plan.by_level(to));
            self.hand_over(unit, from, to);
            levels.extend([self.plan.by_level(from), self.plan.by_level(to)]);
        }
    }

    fn hand_over(&mut self, unit: usize, from: usize, to: usize) {
        let (Ok(pool), weight, original) =
            (self.plan.pool[unit], self.plan.weight[unit], self.plan.original[unit])
        else {
            return;
        };
        self.held[from].remove(&(pool, original == Some(from), weight, unit));
        self.held[to].insert((pool, original == Some(to), weight, unit));
        self.limit -= usize::from(original == Some(from));
        self.steps -= 1;
        self.plan.put(unit, to);
    }

    /// Selects a unit of a busy node and the idlest node that can take it.
    fn find(
        &self,
        levels: &BTreeSet<(u64, usize)>,
        from: usize,
        scope: MoveScope,
    ) -> Option<(usize, usize)> {
        let smallest = self.held[from].range(scope.up_to(u64::MAX)).next()?;
        let plan = &self.plan;
        let busy = self.plan.level(from);
        let mut idle =
            levels.iter().map(|(_, to)| *to).take_while(|to| is_imbalanced(busy, plan.level(*to)));
        let to = idle.find(|to| {
            smallest.2 as f64 <= max_movable_weight(busy, plan.level(*to), plan.capacity[*to])
        })?;
        let idle = plan.level(to);
        let capacity = plan.capacity[to];
        // Move enough to bring either node to the mean, or a small step if one is already there.
        // This avoids overshooting.
        let step = busy * TOLERANCE / 4.0;
        let enough = (plan.capacity[from] * step.max(busy - scope.mean))
            .min(capacity * step.max(scope.mean - idle));
        let max_weight = enough.min(max_movable_weight(busy, idle, capacity)) as u64;
        let mut fitting =
            self.held[from].range(scope.up_to(max_weight)).rev().take(MAX_CANDIDATES).peekable();
        let half = fitting.peek().map_or(0, |entry| entry.2 / 2);
        let alike = fitting.take_while(|entry| entry.2 >= half);
        let best = alike.min_by_key(|entry| self.fragmentation(entry.3, from, to, scope.large));
        Some((best.unwrap_or(smallest).3, to))
    }

    /// Scores how much a move fragments a tenant. The score is 0 if its last unit on `from` joins
    /// others on `to`, and always 1 for a large tenant.
    fn fragmentation(&self, unit: usize, from: usize, to: usize, large: f64) -> u8 {
        let tenant = &self.plan.tenants[self.plan.tenant[unit]];
        if tenant.weight as f64 > large {
            return 1;
        }
        u8::from(tenant.on.get(&from) != Some(&self.plan.weight[unit]))
            + u8::from(!tenant.on.contains_key(&to))
    }
}
