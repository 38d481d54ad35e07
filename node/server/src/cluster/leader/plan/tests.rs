//! Tests of failure detection and voter selection.

use std::collections::BTreeMap;

use lakewright_raft::RaftNode;
use lakewright_raft::members::MembershipView;

use super::voters::{CLOSE, Selection};
use super::*;
use crate::cluster::heartbeat_tracker::Beat;

pub fn node(id: u64, zone: &str, state: NodeState) -> NodeRecord {
    NodeRecord {
        id: NodeId(id),
        instance: String::new(),
        name: String::new(),
        cluster_address: String::new(),
        admin_address: String::new(),
        flight_address: String::new(),
        zone: zone.to_owned(),
        labels: BTreeMap::new(),
        version: String::new(),
        level: 0,
        state,
        since: 0,
        joined_at: 0,
        was_draining: false,
    }
}

fn active(ids: &[u64]) -> Vec<NodeRecord> {
    ids.iter().map(|id| node(*id, "", NodeState::Active)).collect()
}

pub fn roll(voters: &[u64], all: &[u64], behind: u64) -> MembershipView {
    MembershipView {
        voters: voters.iter().copied().collect(),
        is_joint: false,
        nodes: all.iter().map(|id| (*id, RaftNode::default())).collect(),
        behind: all.iter().map(|id| (*id, behind)).collect(),
    }
}

const DEFAULT: Selection =
    Selection { leader: 1, target: 5, departed_before: 0, is_moving_work: false };

fn voters(nodes: &[NodeRecord], roll: &MembershipView, leader: u64) -> Option<BTreeSet<u64>> {
    Selection { leader, ..DEFAULT }.voters(nodes, roll)
}

/// Selects among nodes that are `A`ctive, `D`raining or dead (`X`). Spot nodes are in lower case.
fn select(selection: Selection, layout: &str, current: &[u64]) -> Option<BTreeSet<u64>> {
    let record = |(id, letter): (u64, char)| {
        let state = match letter.to_ascii_uppercase() {
            'A' => NodeState::Active,
            'D' => NodeState::Draining,
            _ => NodeState::Dead,
        };
        let label = letter.is_lowercase().then(|| ("spot".to_owned(), String::new()));
        NodeRecord { labels: label.into_iter().collect(), ..node(id, "", state) }
    };
    let nodes: Vec<_> = (1..).zip(layout.chars()).map(record).collect();
    let all: Vec<u64> = nodes.iter().map(|n| n.id.0).collect();
    selection.voters(&nodes, &roll(current, &all, 0))
}

fn set(ids: &[u64]) -> Option<BTreeSet<u64>> {
    Some(ids.iter().copied().collect())
}

#[test]
fn a_cluster_grows_by_odd_numbers_and_shrinks_again() {
    assert_eq!(voters(&active(&[1, 2]), &roll(&[1], &[1, 2], 0), 1), None);
    assert_eq!(voters(&active(&[1, 2, 3]), &roll(&[1], &[1, 2, 3], 0), 1), set(&[1, 2, 3]));
    assert_eq!(
        voters(&active(&[1, 2, 3]), &roll(&[1], &[1, 2, 3], CLOSE + 1), 1),
        None,
        "the new nodes have not caught up"
    );
    assert_eq!(
        voters(&active(&[1, 2, 3, 4, 5]), &roll(&[1, 2, 3], &[1, 2, 3, 4, 5], 0), 2),
        set(&[1, 2, 3, 4, 5])
    );
    let seven: Vec<u64> = (1..=7).collect();
    assert_eq!(voters(&active(&seven), &roll(&[1, 2, 3, 4, 5], &seven, 0), 2), None);
    // 3 was removed, and 2 leads.
    let mut nodes = active(&[1, 2]);
    nodes.push(node(3, "", NodeState::Left));
    assert_eq!(voters(&nodes, &roll(&[1, 2, 3], &[1, 2, 3], 0), 2), set(&[2]));
}

#[test]
fn dead_voter_stays_until_a_replacement_exists() {
    let mut nodes = active(&[1, 2]);
    nodes.push(node(3, "", NodeState::Dead));
    assert_eq!(voters(&nodes, &roll(&[1, 2, 3], &[1, 2, 3], 0), 1), None);
    nodes.push(node(4, "", NodeState::Active));
    assert_eq!(voters(&nodes, &roll(&[1, 2, 3], &[1, 2, 3, 4], 0), 1), set(&[1, 2, 4]));
}

#[test]
fn spot_nodes_vote_only_in_place_of_others() {
    assert_eq!(select(DEFAULT, "AAAaa", &[1, 2, 3]), None);
    assert_eq!(select(DEFAULT, "AAAxx", &[1, 2, 3, 4, 5]), set(&[1, 2, 3]));
    assert_eq!(select(DEFAULT, "aaAAA", &[1, 2, 3]), set(&[3, 4, 5]));
    assert_eq!(select(DEFAULT, "AAXaa", &[1, 2, 3]), set(&[1, 2, 4]));
    assert_eq!(select(DEFAULT, "Aax", &[1, 2, 3]), set(&[1]));
    assert_eq!(select(DEFAULT, "aaaaa", &[1, 2, 3]), set(&[1, 2, 3, 4, 5]));
}

#[test]
fn the_set_shrinks_to_its_target_and_after_departures() {
    let five = [1, 2, 3, 4, 5];
    let later = Selection { departed_before: 1, ..DEFAULT };
    assert_eq!(select(Selection { target: 3, ..DEFAULT }, "AAAAA", &five), set(&[1, 2, 3]));
    assert_eq!(select(DEFAULT, "AXXAA", &five), None);
    assert_eq!(select(later, "AXXAA", &five), set(&[1, 4, 5]));
    assert_eq!(select(later, "AAX", &[1, 2, 3]), None);
}

#[test]
fn the_majority_needs_no_draining_node() {
    assert_eq!(select(DEFAULT, "DAA", &[1, 2, 3]), None);
    assert_eq!(select(DEFAULT, "DA", &[1]), set(&[2]));
    assert_eq!(select(Selection { is_moving_work: true, ..DEFAULT }, "DA", &[1]), None);
    assert_eq!(select(DEFAULT, "ADX", &[1, 2, 3]), set(&[1]));
    assert_eq!(select(DEFAULT, "DDA", &[1, 2, 3]), set(&[3]));
    assert_eq!(select(DEFAULT, "AXX", &[1, 2, 3]), None, "a shutdown of all nodes moves no vote");
}

#[test]
fn an_interrupted_change_is_completed() {
    let joint = MembershipView { is_joint: true, ..roll(&[1, 2, 3], &[1, 2, 3], 0) };
    assert_eq!(voters(&active(&[1, 2, 3]), &joint, 1), set(&[1, 2, 3]));
}

#[test]
fn voters_are_spread_over_zones() {
    let nodes: Vec<_> = [(1, "a"), (2, "a"), (3, "a"), (4, "b"), (5, "c")]
        .map(|(id, zone)| node(id, zone, NodeState::Active))
        .into();
    let three = MembershipView { voters: BTreeSet::from([1]), ..roll(&[], &[1, 2, 4, 5], 0) };
    assert_eq!(voters(&nodes, &three, 1), set(&[1, 4, 5]));
}

/// A simulated leader, node 1. Times are in milliseconds.
struct TestLeader {
    heard: HeartbeatHistory,
    voters: BTreeSet<u64>,
    begun: Instant,
}

impl TestLeader {
    fn of(voters: &[u64]) -> Self {
        Self {
            heard: HeartbeatHistory::default(),
            voters: voters.iter().copied().collect(),
            begun: Instant::now(),
        }
    }

    fn hear(&mut self, ms: u64, nodes: &[u64]) {
        self.deliver(ms, nodes, false);
    }

    fn deliver(&mut self, ms: u64, nodes: &[u64], leaving: bool) {
        for node in nodes {
            let beat = Beat { leaving, ..Beat::new(self.begun + Duration::from_millis(ms)) };
            self.heard.take(*node, beat, &self.voters);
        }
    }

    /// Delivers heartbeats every 500 ms from `from` through `to`.
    fn send_beats(&mut self, from: u64, to: u64, nodes: &[u64]) {
        (from..=to).step_by(500).for_each(|ms| self.hear(ms, nodes));
    }

    fn decide(&self, ms: u64, nodes: &[NodeRecord]) -> Vec<(u64, NodeState)> {
        let now = self.begun + Duration::from_millis(ms);
        states(nodes, &NodeChanges::default(), &self.heard, &self.voters, now)
            .into_iter()
            .map(|(id, state)| (id.0, state))
            .collect()
    }
}

#[test]
fn node_dies_after_the_timeout_and_recovers_on_a_heartbeat() {
    let nodes = active(&[1, 2, 3]);
    let mut leader = TestLeader::of(&[1, 2, 3]);
    leader.send_beats(0, 10_000, &[1, 2, 3]);
    leader.send_beats(10_500, 13_000, &[1, 2]);
    assert_eq!(leader.decide(13_000, &nodes), []);
    assert_eq!(leader.decide(13_001, &nodes), [(3, NodeState::Dead)]);
    let dead = [node(3, "", NodeState::Dead)];
    assert_eq!(leader.decide(13_001, &dead), []);
    leader.hear(13_100, &[3]);
    assert_eq!(leader.decide(13_100, &dead), [(3, NodeState::Active)]);
    leader.deliver(13_200, &[3], true);
    assert_eq!(leader.decide(13_200, &nodes), [(3, NodeState::Dead)], "graceful shutdown");
}

#[test]
fn silence_before_the_election_counts_only_for_the_previous_leader() {
    let nodes = active(&[1, 2, 3, 4]);
    let mut leader = TestLeader::of(&[1, 2, 3]);
    let dead = |leader: &TestLeader, last_contact, now| {
        let at = |ms| leader.begun + Duration::from_millis(ms);
        let mut seen = NodeChanges::default();
        seen.follow(Some((NodeId(3), at(last_contact))));
        seen.follow(None);
        seen.observe(&nodes, at(now));
        states(&nodes, &seen, &leader.heard, &leader.voters, at(now))
    };
    leader.hear(3_200, &[1, 2]);
    assert_eq!(dead(&leader, 0, 3_400), [], "it can still report");
    assert_eq!(dead(&leader, 0, 3_500), [(NodeId(3), NodeState::Dead)]);
    assert_eq!(dead(&leader, 3_000, 3_500), [], "it was healthy until the election");
    leader.hear(3_400, &[3]);
    assert_eq!(dead(&leader, 0, 3_500), []);
}

#[test]
fn node_with_stalled_replication_is_declared_dead() {
    let nodes = active(&[1, 2, 3]);
    let mut leader = TestLeader::of(&[1, 2, 3]);
    leader.send_beats(0, 10_000, &[1, 2, 3]);
    let mut deliver = |ms: u64, is_current, catalog_at| {
        leader.hear(ms, &[1, 2]);
        let at = leader.begun + Duration::from_millis(ms);
        leader.heard.take(3, Beat { is_current, catalog_at, ..Beat::new(at) }, &leader.voters);
        leader.decide(ms, &nodes)
    };
    // A busy node lags but makes progress.
    for ms in (10_500..20_000).step_by(500) {
        assert_eq!(deliver(ms, false, ms), []);
    }
    for ms in (20_000..=22_500).step_by(500) {
        assert_eq!(deliver(ms, false, 19_500), []);
    }
    assert_eq!(deliver(23_000, false, 19_500), [(3, NodeState::Dead)]);
    // An up-to-date node does not need to advance.
    assert_eq!(deliver(23_500, true, 19_500), []);
    assert_eq!(leader.decide(23_500, &[node(3, "", NodeState::Dead)]), [(3, NodeState::Active)]);
}

#[test]
fn new_leader_waits_a_full_window() {
    let nodes = active(&[1, 2, 3]);
    let mut leader = TestLeader::of(&[1, 2, 3]);
    assert_eq!(leader.decide(9_000, &nodes), []);
    leader.send_beats(10_000, 13_000, &[1, 2]);
    assert_eq!(leader.decide(13_000, &nodes), []);
    assert_eq!(leader.decide(13_001, &nodes), [(3, NodeState::Dead)]);
    // One voter is a majority of one.
    let mut alone = TestLeader::of(&[1]);
    alone.send_beats(0, 3_000, &[1]);
    assert_eq!(alone.decide(3_001, &active(&[1, 2])), [(2, NodeState::Dead)]);
}

#[test]
fn stalled_leader_declares_no_node_dead() {
    for voters in [&[1, 2, 3][..], &[1]] {
        let nodes = active(&[1, 2, 3]);
        let mut leader = TestLeader::of(voters);
        leader.send_beats(0, 10_000, &[1, 2, 3]);
        assert_eq!(leader.decide(60_000, &nodes), [], "queued heartbeats are still unread");
        // The queued heartbeats arrive first.
        leader.hear(60_000, &[2]);
        assert_eq!(leader.decide(60_000, &nodes), []);
        leader.send_beats(60_001, 63_001, &[1, 2]);
        assert_eq!(leader.decide(63_001, &nodes), []);
        assert_eq!(leader.decide(63_002, &nodes), [(3, NodeState::Dead)], "node 3 is still silent");
        assert_eq!(
            leader.decide(63_002, &[node(3, "", NodeState::Dead)]),
            [],
            "an old heartbeat must not revive it"
        );
    }
}

#[test]
fn partitioned_leader_declares_no_node_dead() {
    let nodes = active(&[1, 2, 3]);
    let mut leader = TestLeader::of(&[1, 2, 3]);
    leader.send_beats(0, 10_000, &[1, 2]);
    leader.send_beats(400, 10_400, &[3]);
    for ms in (10_500..30_000).step_by(100) {
        leader.hear(ms, &[1]);
        assert_eq!(leader.decide(ms, &nodes), []);
    }
    leader.hear(30_000, &[2]);
    assert_eq!(leader.decide(30_000, &nodes), [], "nodes reconnect at different times");
}
