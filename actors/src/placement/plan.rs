//! The solver's indexed working state.

use std::collections::BTreeMap;

use lakewright_proto::{NodeId, TenantId};

use super::{PlacementNode, PlacementUnit, Problem, UnitId, Unplaced, rules};

/// The weight of a unit with the mean load. Integer weights make sums independent of order.
const MEAN: f64 = 65_536.0;
/// The weight of an idle unit, which still has overhead and may become active.
const IDLE: f64 = MEAN / 16.0;

/// Nodes, units, tenants and pools, identified by index. Nodes and units are sorted by ID.
pub(super) struct Plan<'a> {
    pub(super) nodes: Vec<&'a PlacementNode>,
    pub(super) units: Vec<&'a PlacementUnit>,
    /// The capacity of each node.
    pub(super) capacity: Vec<f64>,
    /// The total weight on each node.
    pub(super) load: Vec<u64>,
    /// The integer weight of each unit.
    pub(super) weight: Vec<u64>,
    /// The tenant of each unit.
    pub(super) tenant: Vec<usize>,
    pub(super) tenants: Vec<Tenant>,
    /// The sets of nodes that may take the same work.
    pub(super) pools: Vec<Vec<usize>>,
    /// The eligible pool of each unit.
    pub(super) pool: Vec<Result<usize, Unplaced>>,
    /// The original node of each unit, if it is still eligible.
    pub(super) original: Vec<Option<usize>>,
    /// The current node of each unit.
    pub(super) place: Vec<Option<usize>>,
}

/// The total weight and distribution of a tenant.
#[derive(Default)]
pub(super) struct Tenant {
    pub(super) weight: u64,
    /// The tenant's weight by node.
    pub(super) on: BTreeMap<usize, u64>,
}

impl<'a> Plan<'a> {
    /// Creates a plan in which only units on eligible nodes are placed.
    pub(super) fn new(problem: &'a Problem) -> Self {
        let mut nodes: Vec<&PlacementNode> = problem.nodes.iter().collect();
        nodes.sort_by_key(|n| n.id);
        let mut units: Vec<&PlacementUnit> = problem.units.iter().collect();
        units.sort_by_key(|u| u.id);
        let (pools, pool) = pools(&nodes, &units);
        let (tenants, tenant) = tenants(&units);
        let node_index = |id: NodeId| nodes.binary_search_by_key(&id, |n| n.id).ok();
        let original: Vec<Option<usize>> = units
            .iter()
            .zip(&pool)
            .map(|(unit, pool)| {
                unit.at
                    .and_then(node_index)
                    .filter(|node| pool.is_ok_and(|p| pools[p].binary_search(node).is_ok()))
            })
            .collect();
        let mut plan = Self {
            capacity: capacities(&nodes),
            load: vec![0; nodes.len()],
            weight: weights(&units),
            place: vec![None; units.len()],
            original: Vec::new(),
            nodes,
            units,
            tenant,
            tenants,
            pools,
            pool,
        };
        for (unit, node) in original.iter().enumerate() {
            plan.tenants[plan.tenant[unit]].weight += plan.weight[unit];
            if let Some(node) = node {
                plan.put(unit, *node);
            }
        }
        plan.original = original;
        plan
    }

    /// Returns a node's load relative to its capacity.
    pub(super) fn level(&self, node: usize) -> f64 {
        self.load[node] as f64 / self.capacity[node]
    }

    /// Returns a key that sorts nodes by level. Non-negative floats sort by their bits.
    pub(super) fn by_level(&self, node: usize) -> (u64, usize) {
        (self.level(node).to_bits(), node)
    }

    /// Moves a unit to a node.
    pub(super) fn put(&mut self, unit: usize, node: usize) {
        let weight = self.weight[unit];
        let on = &mut self.tenants[self.tenant[unit]].on;
        if let Some(old) = self.place[unit].replace(node) {
            self.load[old] -= weight;
            if let Some(there) = on.get_mut(&old) {
                *there -= weight;
                if *there == 0 {
                    on.remove(&old);
                }
            }
        }
        self.load[node] += weight;
        *on.entry(node).or_default() += weight;
    }

    /// Returns the mean capacity of a pool's nodes.
    pub(super) fn mean_capacity(&self, pool: usize) -> f64 {
        let nodes = &self.pools[pool];
        nodes.iter().map(|n| self.capacity[*n]).sum::<f64>() / nodes.len() as f64
    }
}

fn pools(
    nodes: &[&PlacementNode],
    units: &[&PlacementUnit],
) -> (Vec<Vec<usize>>, Vec<Result<usize, Unplaced>>) {
    let mut pools = Vec::new();
    let mut sets = BTreeMap::new();
    let mut cache = BTreeMap::new();
    let pool = units
        .iter()
        .map(|unit| {
            let bucket = matches!(unit.id, UnitId::Bucket(..));
            *cache.entry((bucket, &unit.wants, &unit.refused_by)).or_insert_with(|| {
                rules::allowed(nodes, bucket, &unit.wants, &unit.refused_by).map(|allowed| {
                    *sets.entry(allowed).or_insert_with_key(|allowed| {
                        pools.push(allowed.clone());
                        pools.len() - 1
                    })
                })
            })
        })
        .collect();
    (pools, pool)
}

fn tenants(units: &[&PlacementUnit]) -> (Vec<Tenant>, Vec<usize>) {
    let mut ids: Vec<TenantId> = units.iter().map(|u| u.tenant).collect();
    ids.sort_unstable();
    ids.dedup();
    let of = units.iter().map(|u| ids.partition_point(|id| *id < u.tenant)).collect();
    (ids.iter().map(|_| Tenant::default()).collect(), of)
}

fn weights(units: &[&PlacementUnit]) -> Vec<u64> {
    let load = |u: &&PlacementUnit| if u.load.is_finite() { u.load.max(0.0) } else { 0.0 };
    let mean = units.iter().map(load).sum::<f64>() / units.len() as f64;
    let weight = |u| if mean > 0.0 { (load(u) / mean * MEAN).max(IDLE) } else { MEAN };
    units.iter().map(|u| weight(u) as u64).collect()
}

fn capacities(nodes: &[&PlacementNode]) -> Vec<f64> {
    let reported = |n: &&PlacementNode| {
        (n.spare.is_finite() && n.spare > 0.0).then(|| n.spare.clamp(1e-6, 1e9))
    };
    let all: Vec<f64> = nodes.iter().filter_map(reported).collect();
    let average = if all.is_empty() { 1.0 } else { all.iter().sum::<f64>() / all.len() as f64 };
    nodes.iter().map(|n| reported(n).unwrap_or(average)).collect()
}
