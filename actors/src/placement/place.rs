//! Places new units and those whose node is no longer eligible.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use super::TOLERANCE;
use super::plan::Plan;

/// The target fraction of a node's share per tenant. Larger tenants are spread across nodes and
/// zones, which limits the effect of bursts and node failures.
pub(super) const SLICE: f64 = 0.5;

/// Units above this fraction of a node's share are placed first, ignoring tenant affinity, because
/// a misplaced one cannot be compensated for.
const HEAVY: f64 = 0.25;

/// Assigns every unplaced unit that has an eligible node, without moving others.
pub(super) fn place(plan: &mut Plan<'_>) {
    let mut waiting = vec![Vec::new(); plan.pools.len()];
    for (unit, pool) in plan.pool.iter().enumerate() {
        if let (Ok(pool), None) = (pool, plan.place[unit]) {
            waiting[*pool].push(unit);
        }
    }
    // Place the most constrained work first.
    let mut pools: Vec<usize> = (0..waiting.len()).filter(|p| !waiting[*p].is_empty()).collect();
    pools.sort_by_key(|p| plan.pools[*p].len());
    for pool in pools {
        PoolFiller::new(plan, pool, &waiting[pool]).fill(&waiting[pool]);
    }
}

/// The state for assigning one pool's unplaced units.
struct PoolFiller<'p, 'a> {
    plan: &'p mut Plan<'a>,
    levels: BTreeSet<(u64, usize)>,
    mean_capacity: f64,
    /// The level that a node may reach to keep a tenant together.
    full: f64,
    /// The zone of each node.
    zones: Vec<usize>,
}

impl<'p, 'a> PoolFiller<'p, 'a> {
    fn new(plan: &'p mut Plan<'a>, pool: usize, units: &[usize]) -> Self {
        let levels: BTreeSet<_> = plan.pools[pool].iter().map(|n| plan.by_level(*n)).collect();
        let mut names: Vec<&str> = plan.nodes.iter().map(|n| n.zone.as_str()).collect();
        names.sort_unstable();
        names.dedup();
        let zones =
            plan.nodes.iter().map(|n| names.partition_point(|z| *z < n.zone.as_str())).collect();
        let poured = units.iter().map(|u| plan.weight[*u]).sum();
        let full = water_level(plan, &levels, poured) / (1.0 - TOLERANCE / 2.0);
        Self { mean_capacity: plan.mean_capacity(pool), plan, levels, full, zones }
    }

    /// Places large units first, so that small ones can even out the rest.
    fn fill(&mut self, units: &[usize]) {
        let (mut heavy, mut light): (Vec<usize>, Vec<usize>) =
            units.iter().partition(|u| self.share(self.plan.weight[**u]) > HEAVY);
        heavy.sort_by_key(|u| (Reverse(self.plan.weight[*u]), *u));
        light.sort_by_cached_key(|u| {
            let tenant = self.plan.tenant[*u];
            (Reverse(self.plan.tenants[tenant].weight), tenant, Reverse(self.plan.weight[*u]), *u)
        });
        for unit in heavy {
            let node = self.choose(unit, self.slice(unit), false);
            self.put(unit, node);
        }
        let mut rest = light.as_slice();
        while let Some(first) = rest.first() {
            let of_one = rest.partition_point(|u| self.plan.tenant[*u] == self.plan.tenant[*first]);
            self.fill_with(&rest[..of_one], self.slice(*first));
            rest = &rest[of_one..];
        }
    }

    /// Places one tenant's light units, filling one node at a time.
    fn fill_with(&mut self, units: &[usize], mut slice: f64) {
        let mut last = None;
        for &unit in units {
            if !last
                .is_some_and(|node| self.has_room(node, unit) && self.in_slice(node, unit, slice))
            {
                last = self.choose(unit, slice, true);
                if last.is_some_and(|node| !self.in_slice(node, unit, slice)) {
                    // Every node with room has its quota. Raise it instead of scattering single
                    // units.
                    slice *= 1.5;
                }
            }
            self.put(unit, last);
        }
    }

    fn put(&mut self, unit: usize, node: Option<usize>) {
        if let Some(node) = node {
            self.levels.remove(&self.plan.by_level(node));
            self.plan.put(unit, node);
            self.levels.insert(self.plan.by_level(node));
        }
    }

    /// Returns a weight as a fraction of an average node's share.
    fn share(&self, weight: u64) -> f64 {
        weight as f64 / (self.full * self.mean_capacity)
    }

    /// Returns the tenant's quota on a node of capacity 1, which is infinite for a small tenant.
    fn slice(&self, unit: usize) -> f64 {
        let weight = self.plan.tenants[self.plan.tenant[unit]].weight;
        let parts = (self.share(weight) / SLICE).ceil().min(self.levels.len() as f64);
        if parts > 1.0 { weight as f64 / parts / self.mean_capacity } else { f64::INFINITY }
    }

    /// Returns whether a node is at least half a unit below the tenant's quota.
    fn lacks(&self, node: usize, there: u64, unit: usize, slice: f64) -> bool {
        there as f64 + self.plan.weight[unit] as f64 / 2.0 <= slice * self.plan.capacity[node]
    }

    fn in_slice(&self, node: usize, unit: usize, slice: f64) -> bool {
        let there = self.plan.tenants[self.plan.tenant[unit]].on.get(&node);
        self.lacks(node, there.copied().unwrap_or(0), unit, slice)
    }

    fn has_room(&self, node: usize, unit: usize) -> bool {
        (self.plan.load[node] + self.plan.weight[unit]) as f64
            <= self.full * self.plan.capacity[node]
    }

    /// Chooses a node. Large tenants go to the zones and nodes that they use least, and small ones
    /// join their other units if `together` is set. The fallback is the idlest node.
    fn choose(&self, unit: usize, slice: f64, together: bool) -> Option<usize> {
        let idlest = self.levels.first()?.1;
        let on = &self.plan.tenants[self.plan.tenant[unit]].on;
        if !self.has_room(idlest, unit) || slice.is_infinite() && !together {
            return Some(idlest);
        }
        if slice.is_infinite() {
            let open = on.iter().filter(|(n, _)| {
                self.has_room(**n, unit) && self.levels.contains(&self.plan.by_level(**n))
            });
            return Some(
                open.max_by_key(|(n, there)| (**there, Reverse(**n))).map_or(idlest, |(n, _)| *n),
            );
        }
        let mut there = vec![0; self.zones.len()];
        let mut in_zone = vec![0; self.zones.len()];
        for (node, weight) in on {
            there[*node] = *weight;
            in_zone[self.zones[*node]] += weight;
        }
        let has_part = |n: usize| !self.lacks(n, there[n], unit, slice);
        let open = self.levels.iter().filter(|(_, n)| self.has_room(*n, unit));
        open.min_by_key(|(level, n)| (has_part(*n), in_zone[self.zones[*n]], there[*n], *level, *n))
            .map(|(_, n)| *n)
    }
}

/// Returns the level reached by adding this weight to the idlest nodes (water filling).
fn water_level(plan: &Plan<'_>, levels: &BTreeSet<(u64, usize)>, poured: u64) -> f64 {
    let mut load = poured;
    let mut capacity = 0.0;
    let mut level = f64::INFINITY;
    for (_, node) in levels {
        if plan.level(*node) >= level {
            break;
        }
        load += plan.load[*node];
        capacity += plan.capacity[*node];
        level = load as f64 / capacity;
    }
    level
}
