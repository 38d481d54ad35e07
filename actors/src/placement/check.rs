//! Independent checks of the solver's invariants, for tests.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::NodeId;

use super::plan::Plan;
use super::{PlacementNode, PlacementUnit, Problem, Solution, UnitId, balance, labelled};

/// Returns the problem with the moves applied.
pub fn after(problem: &Problem, solution: &Solution) -> Problem {
    let moves: BTreeMap<UnitId, NodeId> = solution.moves.iter().copied().collect();
    let mut after = problem.clone();
    after.units.iter_mut().for_each(|unit| unit.at = moves.get(&unit.id).copied().or(unit.at));
    after
}

/// Checks that each unit is on an eligible node or has none, is listed at most once, and is not
/// moved to its current node.
pub fn is_placed(problem: &Problem, solution: &Solution) -> Result<(), String> {
    let named: Vec<UnitId> =
        solution.moves.iter().map(|m| m.0).chain(solution.unplaced.iter().map(|u| u.0)).collect();
    let unplaced: BTreeSet<UnitId> = solution.unplaced.iter().map(|u| u.0).collect();
    if named.iter().collect::<BTreeSet<_>>().len() != named.len() {
        return Err("a unit is listed twice".into());
    }
    let current_nodes: BTreeMap<UnitId, Option<NodeId>> =
        problem.units.iter().map(|u| (u.id, u.at)).collect();
    if let Some((id, node)) = solution
        .moves
        .iter()
        .find(|(id, node)| current_nodes.get(id).is_none_or(|at| *at == Some(*node)))
    {
        return Err(format!("{id:?} is unknown or already on node {node}"));
    }
    let nodes: BTreeMap<NodeId, &PlacementNode> = problem.nodes.iter().map(|n| (n.id, n)).collect();
    let choices = Choices::new(problem);
    for unit in &after(problem, solution).units {
        let node = unit.at.and_then(|id| nodes.get(&id));
        match (unplaced.contains(&unit.id), node) {
            (true, _) if problem.nodes.iter().any(|n| choices.allow(n, unit)) => {
                return Err(format!("{unit:?} is unplaced although a node is eligible"));
            }
            (false, None) => return Err(format!("{unit:?} has no node")),
            (false, Some(node)) if !choices.allow(node, unit) => {
                return Err(format!("{unit:?} may not be on {node:?}"));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Checks that there are at most `limit` optional moves, and none alongside forced moves.
pub fn check_move_limit(
    problem: &Problem,
    solution: &Solution,
    limit: usize,
) -> Result<(), String> {
    let choices = Choices::new(problem);
    let may_stay = |unit: &PlacementUnit| {
        problem.nodes.iter().any(|n| Some(n.id) == unit.at && choices.allow(n, unit))
    };
    let moved: BTreeSet<UnitId> = solution.moves.iter().map(|m| m.0).collect();
    let mut had_to = 0;
    let mut need_not = 0;
    for unit in problem.units.iter().filter(|u| u.at.is_some() && moved.contains(&u.id)) {
        *(if may_stay(unit) { &mut need_not } else { &mut had_to }) += 1;
    }
    if need_not > limit || need_not > 0 && had_to > 0 {
        return Err(format!("too many optional moves: {need_not}, with {had_to} forced moves"));
    }
    Ok(())
}

/// Checks that no single move would correct an imbalance.
pub fn is_even(problem: &Problem) -> Result<(), String> {
    let plan = Plan::new(problem);
    for (unit, weight) in plan.weight.iter().enumerate() {
        let (Some(from), Ok(pool)) = (plan.place[unit], plan.pool[unit]) else { continue };
        let busy = plan.level(from);
        let takes = |to: &&usize| {
            let idle = plan.level(**to);
            balance::is_imbalanced(busy, idle)
                && *weight as f64 <= balance::max_movable_weight(busy, idle, plan.capacity[**to])
        };
        if let Some(to) = plan.pools[pool].iter().find(takes) {
            let id = plan.units[unit].id;
            let from = plan.nodes[from].id;
            let to = plan.nodes[*to].id;
            return Err(format!("{id:?} should move from {from} (level {busy}) to {to}"));
        }
    }
    Ok(())
}

/// Evaluates the label rules for one node and unit at a time.
struct Choices<'a> {
    nodes: &'a [PlacementNode],
    ingest: bool,
}

impl<'a> Choices<'a> {
    fn new(problem: &'a Problem) -> Self {
        let ingest = problem.nodes.iter().any(|n| n.takes_work && labelled(&n.labels, "ingest"));
        Self { nodes: &problem.nodes, ingest }
    }

    fn fits(&self, node: &PlacementNode, unit: &PlacementUnit) -> bool {
        let has = |label| labelled(&node.labels, label);
        let wanted = unit.wants.iter().all(|(label, value)| node.labels.get(label) == Some(value));
        node.takes_work
            && wanted
            && !unit.refused_by.contains(&node.id)
            && (has("ingest") || !self.ingest && !has("query"))
    }

    fn allow(&self, node: &PlacementNode, unit: &PlacementUnit) -> bool {
        let spot = |n: &PlacementNode| labelled(&n.labels, "spot");
        let last_resort = matches!(unit.id, UnitId::Bucket(..)) && spot(node);
        self.fits(node, unit)
            && !(last_resort && self.nodes.iter().any(|n| !spot(n) && self.fits(n, unit)))
    }
}
