//! Tests of balance, movement and tenant affinity.

use proptest::prelude::*;

use super::*;

/// Builds a cluster of 20 tenants and 40 units per node, one of which has a fifth of the load.
fn busy(nodes: Vec<PlacementNode>) -> Problem {
    let load = |n: u64| if n.is_multiple_of(40) { 40.0 } else { 1.0 + (n % 7) as f64 };
    let units = (0..40 * nodes.len() as u64).map(|n| shard(n, n % 20, load(n))).collect();
    settle(Problem { nodes, units }, 0).0
}

fn moved(rounds: &[Solution]) -> Vec<(UnitId, NodeId)> {
    rounds.iter().flat_map(|r| r.moves.clone()).collect()
}

#[test]
fn new_node_receives_its_share_gradually() {
    let mut problem = busy(nodes(0..9));
    problem.nodes.push(node(9, &[]));
    let (after, rounds) = settle(problem, 5);
    assert!(rounds.iter().all(|r| r.moves.len() <= 5) && rounds.len() > 3, "{rounds:?}");
    assert!(moved(&rounds).iter().all(|(_, to)| *to == NodeId(9)));
    assert!(gap(&after) <= TOLERANCE);
    assert!(
        levels(&after)[9] <= levels(&after).iter().sum::<f64>() / 10.0,
        "more than its share moved"
    );
}

#[test]
fn node_failure_redistributes_only_its_units_in_one_round() {
    let mut problem = busy(nodes(0..10));
    let units_of_node: Vec<UnitId> =
        problem.units.iter().filter(|u| u.at == Some(NodeId(4))).map(|u| u.id).collect();
    problem.nodes[4].takes_work = false;
    let (after, rounds) = settle(problem, 100);
    assert_eq!(rounds.len(), 1);
    assert_eq!(moved(&rounds).iter().map(|m| m.0).collect::<Vec<_>>(), units_of_node);
    assert!(moved(&rounds).iter().map(|m| m.1).collect::<BTreeSet<_>>().len() >= 5);
    assert!(gap(&after) <= TOLERANCE);
}

#[test]
fn moves_minimal_load_and_only_beyond_the_tolerance() {
    let mut problem = busy(nodes(0..10));
    let scale = |problem: &mut Problem, by: f64| {
        problem.units.iter_mut().filter(|u| u.at == Some(NodeId(3))).for_each(|u| u.load *= by)
    };
    scale(&mut problem, 1.15);
    assert_eq!(solve(&problem, 100).moves, vec![]);
    scale(&mut problem, 1.3);
    let excess = levels(&problem)[3] - levels(&problem).iter().sum::<f64>() / 10.0;
    let (after, rounds) = settle(problem.clone(), 100);
    let left = levels(&problem)[3] - levels(&after)[3];
    assert!(left > 0.0 && left <= excess, "{left} left a node that had {excess} above the mean");
    let from_others = moved(&rounds)
        .iter()
        .filter(|m| problem.units.iter().any(|u| u.id == m.0 && u.at != Some(NodeId(3))))
        .count();
    assert_eq!(from_others, 0);
}

#[test]
fn large_units_do_not_oscillate() {
    let (mut problem, _) = settle(
        Problem { nodes: nodes(0..2), units: (0..3).map(|n| shard(n, n, 100.0)).collect() },
        9,
    );
    for round in 0..20 {
        problem
            .units
            .iter_mut()
            .enumerate()
            .for_each(|(n, u)| u.load = 100.0 + ((round * 7 + n * 5) % 9) as f64);
        assert_eq!(solve(&problem, 9).moves, vec![], "round {round}");
    }
}

#[test]
fn small_tenants_are_together_and_a_large_one_is_on_many_nodes_and_all_zones() {
    // Tenant 0 fills three nodes, and the other 70 fill a tenth of a node each.
    let large = (0..60).map(|n| shard(n, 0, 5.0));
    let small = (0..700).map(|n| shard(60 + n, 1 + n % 70, 1.0));
    let problem = Problem { nodes: nodes(0..10), units: large.chain(small).collect() };
    let (placed, _) = settle(problem, 0);
    let spread = nodes_of(&placed, 0);
    assert!((5..=8).contains(&spread.len()), "{spread:?}");
    assert_eq!(spread.iter().map(|n| n.0 % 3).collect::<BTreeSet<_>>().len(), 3);
    let homes: usize = (1..=70).map(|t| nodes_of(&placed, t).len()).sum();
    assert!(homes <= 80, "70 small tenants are on {homes} nodes together");
}

#[test]
fn a_large_tenants_few_units_are_in_different_zones() {
    let zoned = nodes(0..9)
        .into_iter()
        .map(|n| PlacementNode { zone: (n.id.0 / 3).to_string(), ..n })
        .collect();
    let units = (0..3).map(|n| shard(n, 0, 9.0)).chain((3..50).map(|n| shard(n, n, 1.0))).collect();
    let (placed, _) = settle(Problem { nodes: zoned, units }, 0);
    assert_eq!(nodes_of(&placed, 0).iter().map(|n| n.0 / 3).collect::<Vec<_>>(), [0, 1, 2]);
}

#[test]
fn small_tenants_stay_together_under_node_churn() {
    let units = (0..1_000).map(|n| shard(n, n % 100, 1.0 + (n % 9) as f64)).collect();
    let (mut problem, _) = settle(Problem { nodes: nodes(0..10), units }, 0);
    for next in 10..60 {
        problem.nodes.remove(0);
        problem = settle(problem, 50).0;
        problem.nodes.push(node(next, &[]));
        problem = settle(problem, 50).0;
    }
    let homes: usize = (0..100).map(|t| nodes_of(&problem, t).len()).sum();
    assert!(homes <= 200, "100 small tenants are on {homes} nodes together");
}

#[test]
fn heavy_units_are_as_even_as_they_can_be() {
    // Six units a node, of few tenants; the largest has more than a node's share.
    let load = |n: u64| 1_000f64.powf((n * 7_919 % 300) as f64 / 300.0);
    let units = (0..300).map(|n| shard(n, n * n % 30, load(n))).collect();
    let (placed, _) = settle(Problem { nodes: nodes(0..50), units }, 0);
    let largest = placed.units.iter().map(|u| u.load).fold(0.0, f64::max);
    let busiest = levels(&placed).into_iter().fold(0.0, f64::max);
    assert!(busiest <= largest, "a node has {busiest}, though no unit has more than {largest}");
}

#[test]
fn a_tenants_new_unit_joins_the_others_and_idle_units_are_spread() {
    let mut problem = busy(nodes(0..10));
    problem.units.extend((0..3).map(|n| shard(1_000 + n, 777, 0.0)));
    let (mut problem, _) = settle(problem, 0);
    assert_eq!(nodes_of(&problem, 777).len(), 1);
    problem.units.push(shard(2_000, 777, 3.0));
    assert_eq!(nodes_of(&settle(problem, 0).0, 777).len(), 1);

    let idle = (0..1_000).map(|n| shard(n, n, if n == 0 { 1.0 } else { 0.0 })).collect();
    let (placed, _) = settle(Problem { nodes: nodes(0..10), units: idle }, 0);
    let most =
        (0..10).map(|n| placed.units.iter().filter(|u| u.at == Some(NodeId(n))).count()).max();
    assert!(most < Some(150), "{most:?} of 1,000 idle units are on one node");
}

#[test]
fn tolerates_invalid_loads_and_capacities() {
    let odd = [f64::NAN, f64::INFINITY, -1.0, 0.0, f64::MAX, f64::MIN_POSITIVE];
    let nodes = odd
        .iter()
        .zip(1..)
        .map(|(spare, id)| PlacementNode { spare: *spare, ..node(id, &[]) })
        .collect();
    settle(
        Problem { nodes, units: (0..60).map(|n| shard(n, n, odd[n as usize % 6])).collect() },
        9,
    );
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    /// With small units, measured loads are balanced within the tolerance.
    #[test]
    fn small_units_are_balanced_within_the_tolerance(
        sizes in prop::collection::vec(1u32..5, 2..9),
        loads in prop::collection::vec(50u32..150, 1_000),
        tenants in 1u64..200,
        changes in prop::collection::vec((0usize..9, 0.5f64..2.0), 0..5),
    ) {
        let nodes = sizes.iter().zip(0..).map(|(size, id)| PlacementNode { spare: f64::from(*size), ..node(id, &[]) }).collect();
        let units = loads.iter().zip(0..).map(|(load, id)| shard(id, id * id % tenants, f64::from(*load))).collect();
        let (mut problem, _) = settle(Problem { nodes, units }, 20);
        prop_assert!(gap(&problem) <= TOLERANCE + 0.001, "{:?}", levels(&problem));
        for (node, by) in changes {
            problem.units.iter_mut().filter(|u| u.at == Some(NodeId(node as u64))).for_each(|u| u.load *= by);
            problem = settle(problem, 20).0;
            prop_assert!(gap(&problem) <= TOLERANCE + 0.001, "{:?}", levels(&problem));
        }
    }
}
