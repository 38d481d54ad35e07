//! Helpers for placement tests.
#![expect(clippy::unwrap_used, reason = "tests")]

mod colocate;
mod even;
mod history;
mod rules;

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::{NodeId, ShardId, TableId, TenantId};
use uuid::Uuid;

use super::*;

fn texts(labels: &[(&str, &str)]) -> BTreeMap<String, String> {
    labels.iter().map(|(label, value)| ((*label).to_owned(), (*value).to_owned())).collect()
}

/// An active node in one of three zones.
fn node(id: u64, labels: &[(&str, &str)]) -> PlacementNode {
    PlacementNode {
        id: NodeId(id),
        zone: format!("zone-{}", id % 3),
        labels: texts(labels),
        takes_work: true,
        spare: 1.0,
    }
}

fn nodes(ids: std::ops::Range<u64>) -> Vec<PlacementNode> {
    ids.map(|id| node(id, &[])).collect()
}

fn tenant(n: u64) -> TenantId {
    TenantId(Uuid::from_u128(n.into()))
}

fn shard(id: u64, of: u64, load: f64) -> PlacementUnit {
    PlacementUnit {
        id: UnitId::Shard(ShardId(id)),
        tenant: tenant(of),
        load,
        at: None,
        is_pinned: false,
        wants: BTreeMap::new(),
        refused_by: Default::default(),
    }
}

fn bucket(id: u32, of: u64, load: f64) -> PlacementUnit {
    PlacementUnit {
        id: UnitId::Bucket(TableId(Uuid::from_u128(of.into())), id),
        ..shard(0, of, load)
    }
}

/// Solves until convergence, checking each round's invariants and the result's stability.
fn settle(mut problem: Problem, limit: usize) -> (Problem, Vec<Solution>) {
    let mut rounds = Vec::new();
    while rounds.len() < 4 * problem.units.len() + 4 {
        let solution = solve(&problem, limit);
        check::is_placed(&problem, &solution).unwrap();
        check::check_move_limit(&problem, &solution, limit).unwrap();
        problem = check::after(&problem, &solution);
        let settled = solution.settled;
        rounds.push(solution);
        if settled {
            check::is_even(&problem).unwrap();
            let again = solve(&problem, limit);
            assert!(
                again.settled && again.moves.is_empty(),
                "solving again moves {:?}",
                again.moves
            );
            return (problem, rounds);
        }
    }
    unreachable!("placement does not converge: {problem:?}")
}

/// Returns each active node's measured load relative to its capacity.
fn levels(problem: &Problem) -> Vec<f64> {
    let on = |n: &PlacementNode| {
        problem.units.iter().filter(|u| u.at == Some(n.id)).map(|u| u.load).sum::<f64>() / n.spare
    };
    problem.nodes.iter().filter(|n| n.takes_work).map(on).collect()
}

/// Returns the relative gap between the busiest and idlest nodes.
fn gap(problem: &Problem) -> f64 {
    let levels = levels(problem);
    let busiest = levels.iter().copied().fold(0.0, f64::max);
    1.0 - levels.into_iter().fold(busiest, f64::min) / busiest
}

/// The nodes that have units of a tenant.
fn nodes_of(problem: &Problem, of: u64) -> BTreeSet<NodeId> {
    problem.units.iter().filter(|u| u.tenant == tenant(of)).filter_map(|u| u.at).collect()
}
