//! Tests of when a table is merged on the node that reads it.

use super::*;

/// Gives each tenant a shard that feeds a bucket, both at the given nodes, and returns their nodes
/// after one round. A second round must move nothing.
fn placed(nodes: Vec<PlacementNode>, at: &[[Option<u64>; 2]], is_busy: bool) -> Vec<[u64; 2]> {
    let mut units = Vec::new();
    let mut feeds = Vec::new();
    for (n, at) in (1..).zip(at) {
        let reader = PlacementUnit { at: at[0].map(NodeId), ..shard(n, n, 1.0) };
        let merger = PlacementUnit { at: at[1].map(NodeId), ..bucket(0, n, 1.0) };
        feeds.push(Feed { shard: reader.id, follower: merger.id, is_busy });
        units.extend([reader, merger]);
    }
    let problem = Problem { nodes, units };
    let solution = solve_colocated(problem.clone(), &feeds, 64);
    check::is_placed(&problem, &solution).unwrap();
    let after = check::after(&problem, &solution);
    assert_eq!(solve_colocated(after.clone(), &feeds, 64).moves, []);
    let node_of = |id| after.units.iter().find(|unit| unit.id == id).unwrap().at.unwrap().0;
    feeds.iter().map(|feed| [node_of(feed.shard), node_of(feed.follower)]).collect()
}

fn two_nodes(cores: f64) -> Vec<PlacementNode> {
    nodes(1..3).into_iter().map(|node| PlacementNode { spare: cores, ..node }).collect()
}

#[test]
fn a_new_merge_starts_beside_its_reader() {
    assert_eq!(placed(two_nodes(2.0), &[[None; 2]], true), [[1, 1]]);
    assert_eq!(placed(two_nodes(1.0), &[[None; 2]], true), [[1, 1]]);
    let mut eight = placed(two_nodes(1.0), &[[None; 2]; 8], true);
    eight.sort_unstable();
    assert_eq!(eight, [[[1, 1]; 4], [[2, 2]; 4]].concat());
}

#[test]
fn a_merge_moves_only_to_join_a_busy_reader() {
    let apart = [[Some(1), Some(2)]];
    assert_eq!(placed(two_nodes(2.0), &apart, true), [[1, 1]]);
    assert_eq!(placed(two_nodes(2.0), &apart, false), [[1, 2]]);
    assert_eq!(placed(two_nodes(2.0), &[[None, Some(2)]], false), [[2, 2]]);
    assert_eq!(placed(two_nodes(1.0), &[[Some(2); 2]], true), [[2, 2]]);
}

#[test]
fn pinned_units_move_only_off_a_failed_node() {
    let on = |node, unit| PlacementUnit { at: Some(NodeId(node)), is_pinned: true, ..unit };
    let mut units = Vec::from_iter((1..=4).map(|n| on(1, shard(n, n, 9.0))));
    units.push(on(2, bucket(0, 1, 1.0)));
    let feeds = [Feed { shard: units[0].id, follower: units[4].id, is_busy: true }];
    let mut problem = Problem { nodes: two_nodes(2.0), units };
    assert_eq!(solve_colocated(problem.clone(), &feeds, 64).moves, []);
    problem.units[3].is_pinned = false;
    let moves = solve_colocated(problem.clone(), &feeds, 64).moves;
    assert_eq!(moves, [(problem.units[3].id, NodeId(2))]);
    problem.nodes[0].takes_work = false;
    assert_eq!(solve_colocated(problem, &feeds, 64).moves.len(), 4);
}

#[test]
fn both_leave_a_failed_node() {
    let mut nodes = two_nodes(2.0);
    nodes[0].takes_work = false;
    assert_eq!(placed(nodes, &[[Some(1); 2]], false), [[2, 2]]);
}

#[test]
fn a_merge_does_not_follow_its_reader_to_a_spot_node() {
    let mut nodes = two_nodes(2.0);
    nodes[0].labels = texts(&[("spot", "true")]);
    assert_eq!(placed(nodes, &[[Some(1), None]], true), [[1, 2]]);
}

#[test]
fn the_tables_of_a_shard_join_it_within_the_move_limit() {
    let reader = PlacementUnit { at: Some(NodeId(1)), ..shard(1, 1, 9.0) };
    let tables = [0, 1, 2].map(|n| PlacementUnit { at: Some(NodeId(2)), ..bucket(n, 1, 1.0) });
    let feeds = tables.each_ref().map(|t| Feed { shard: reader.id, follower: t.id, is_busy: true });
    let problem = Problem { nodes: two_nodes(2.0), units: [&[reader][..], &tables].concat() };
    let moved = [0, 2, 64].map(|limit| solve_colocated(problem.clone(), &feeds, limit).moves.len());
    assert_eq!(moved, [0, 2, 3]);
}

#[test]
fn shards_with_one_connection_run_on_one_node() {
    let units = [1, 2].map(|n| PlacementUnit { at: Some(NodeId(n)), ..shard(n, 1, 1.0) });
    let feeds = [Feed { shard: units[0].id, follower: units[1].id, is_busy: false }];
    let problem = Problem { nodes: two_nodes(1.0), units: units.to_vec() };
    let solution = solve_colocated(problem.clone(), &feeds, 64);
    assert_eq!(solution.moves, [(units[1].id, NodeId(1))]);
    assert_eq!(solve_colocated(check::after(&problem, &solution), &feeds, 64).moves, []);
}
