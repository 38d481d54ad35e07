//! Property tests of failure detection and voter selection.

use std::collections::BTreeMap;

use lakewright_raft::members::MembershipView;
use proptest::prelude::*;

use super::tests::{node, roll};
use super::voters::{CLOSE, Selection};
use super::*;
use crate::cluster::heartbeat_tracker::Beat;

const NODES: std::ops::RangeInclusive<u64> = 1..=5;
/// The clock's step, ms.
const TICK: u64 = 100;
/// [`DEAD_AFTER`] in ms.
const WINDOW: u64 = 3_000;
/// Maximum heartbeat age of a reachable voter, in ms.
const THERE: u64 = 2_000;

#[derive(Clone, Debug)]
enum Step {
    Pass(u64),
    /// The leader stalls for this many ticks, then reads its queued heartbeats.
    Stall(u64),
    /// Toggles the loss of a node's heartbeats.
    Cut(u64),
    /// A process stops, gracefully or not.
    Stops(u64, bool),
    /// A process starts or restarts.
    Starts(u64),
    Drains(u64),
    Leads(u64),
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        8 => (1u64..60).prop_map(Step::Pass),
        1 => (1u64..60).prop_map(Step::Stall),
        3 => NODES.prop_map(Step::Cut),
        2 => (NODES, any::<bool>()).prop_map(|(node, farewell)| Step::Stops(node, farewell)),
        4 => NODES.prop_map(Step::Starts),
        1 => NODES.prop_map(Step::Drains),
        1 => NODES.prop_map(Step::Leads),
    ]
}

/// A received heartbeat.
#[derive(Clone, Copy)]
struct ReceivedBeat {
    at: u64,
    node: u64,
    farewell: bool,
}

/// A simulated cluster with heartbeats and leader checks every 500 ms.
struct Cluster {
    begun: Instant,
    now: u64,
    leader: u64,
    voters: BTreeSet<u64>,
    records: Vec<NodeRecord>,
    runs: BTreeSet<u64>,
    cut: BTreeSet<u64>,
    heard: HeartbeatHistory,
    seen: NodeChanges,
    /// All heartbeats received by this leader.
    received: Vec<ReceivedBeat>,
    /// When each node last registered a start in the catalog.
    started: BTreeMap<u64, u64>,
}

impl Cluster {
    fn new(voters: u64) -> Self {
        Self {
            begun: Instant::now(),
            now: 0,
            leader: 1,
            voters: (1..=voters).collect(),
            records: (1..=voters).map(|id| node(id, "", NodeState::Active)).collect(),
            runs: (1..=voters).collect(),
            cut: BTreeSet::new(),
            heard: HeartbeatHistory::default(),
            seen: NodeChanges::default(),
            received: Vec::new(),
            started: BTreeMap::new(),
        }
    }

    fn at(&self, ms: u64) -> Instant {
        self.begun + Duration::from_millis(ms)
    }

    fn hear(&mut self, node: u64, farewell: bool) {
        if node != self.leader && self.cut.contains(&node) {
            return;
        }
        self.received.push(ReceivedBeat { at: self.now, node, farewell });
        let beat = Beat { leaving: farewell, ..Beat::new(self.at(self.now)) };
        self.heard.take(node, beat, &self.voters);
    }

    fn set(&mut self, id: u64, state: NodeState) {
        let since = self.now as i64;
        for node in self.records.iter_mut().filter(|n| n.id.0 == id && n.state != state) {
            let was_draining = state == NodeState::Dead && node.state == NodeState::Draining;
            *node = NodeRecord { state, since, was_draining, ..node.clone() };
        }
    }

    fn happen(&mut self, step: &Step) -> Result<(), TestCaseError> {
        match *step {
            Step::Pass(ticks) => {
                for _ in 0..ticks {
                    self.now += TICK;
                    let beats = |id: &u64| (self.now + id * TICK).is_multiple_of(500);
                    let beating: Vec<u64> = self.runs.iter().copied().filter(beats).collect();
                    beating.into_iter().for_each(|id| self.hear(id, false));
                    if self.now.is_multiple_of(500) {
                        self.observe()?;
                    }
                }
            }
            Step::Stall(ticks) => {
                self.now += ticks * TICK;
                self.observe()?;
                self.runs.clone().into_iter().for_each(|id| self.hear(id, false));
            }
            Step::Cut(id) if !self.cut.remove(&id) => {
                self.cut.insert(id);
            }
            Step::Stops(id, farewell) if id != self.leader && self.runs.remove(&id) && farewell => {
                self.hear(id, true)
            }
            Step::Starts(id) if self.runs.insert(id) => {
                let state = self.records.iter().find(|n| n.id.0 == id).map(|n| n.state);
                if state.is_none() {
                    self.records.push(NodeRecord {
                        since: self.now as i64,
                        ..node(id, "", NodeState::Active)
                    });
                }
                // A node that is still marked active does not register again.
                if state != Some(NodeState::Active) {
                    self.started.insert(id, self.now);
                    self.set(id, NodeState::Active);
                }
                self.observe()?;
            }
            Step::Drains(id) => self.set(id, NodeState::Draining),
            Step::Leads(id) if self.runs.contains(&id) && self.voters.contains(&id) => {
                self.leader = id;
                self.heard = HeartbeatHistory::default();
                self.seen = NodeChanges::default();
                self.received.clear();
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns whether a majority of voters was reachable at the given time.
    fn reached_majority(&self, at: u64, inclusive: bool) -> bool {
        let heard = |id: &&u64| {
            let before = |w: &ReceivedBeat| w.at < at || inclusive && w.at == at;
            self.received.iter().any(|w| w.node == **id && before(w) && at - w.at <= THERE)
        };
        self.voters.iter().filter(heard).count() * 2 > self.voters.len()
    }

    /// Returns whether quorum contact has lasted longer than a full window.
    fn knows_silence(&self) -> bool {
        let Some(from) = self.now.checked_sub(WINDOW + TICK) else { return false };
        self.reached_majority(from, true)
            && (from + TICK..=self.now)
                .step_by(TICK as usize)
                .all(|at| self.reached_majority(at, false))
    }

    /// Applies the leader's decisions and checks that its heartbeats justify each one.
    fn observe(&mut self) -> Result<(), TestCaseError> {
        let now = self.at(self.now);
        self.seen.observe(&self.records, now);
        let proposed = states(&self.records, &self.seen, &self.heard, &self.voters, now);
        prop_assert!(
            proposed.is_empty() || self.reached_majority(self.now, true),
            "a partitioned leader proposed {:?}",
            proposed
        );
        let knows = self.knows_silence();
        for record in self.records.clone() {
            let id = record.id.0;
            let last = self.received.iter().rev().find(|w| w.node == id);
            let began = self.started.get(&id).copied().unwrap_or(0);
            let silent =
                knows && self.now - began > WINDOW && last.is_none_or(|w| self.now - w.at > WINDOW);
            let to = proposed.iter().find(|(node, _)| *node == record.id).map(|(_, state)| *state);
            let why = format!(
                "node {id} is {:?} at {}, proposed {to:?}, started at {began}",
                record.state, self.now
            );
            match (record.state, to) {
                (NodeState::Active | NodeState::Draining, Some(NodeState::Dead)) => {
                    prop_assert!(
                        silent || last.is_some_and(|w| w.farewell && w.at >= began),
                        "{}",
                        why
                    );
                }
                (NodeState::Dead, Some(_)) => {
                    prop_assert!(
                        last.is_some_and(|w| !w.farewell && self.now - w.at <= WINDOW),
                        "{}",
                        why
                    );
                }
                (NodeState::Active, None) => {
                    prop_assert!(!silent || self.now - record.since as u64 <= WINDOW, "{}", why)
                }
                (_, to) => prop_assert!(to.is_none(), "{}", why),
            }
        }
        for (id, state) in proposed {
            self.set(id.0, state);
        }
        self.seen.observe(&self.records, now);
        let again = states(&self.records, &self.seen, &self.heard, &self.voters, now);
        prop_assert!(again.is_empty(), "unstable decision: {:?}", again);
        Ok(())
    }
}

/// Generates a member's zone, its state and whether it lags.
fn member() -> impl Strategy<Value = (usize, Option<NodeState>, bool)> {
    let state = prop_oneof![
        5 => Just(Some(NodeState::Active)),
        2 => Just(Some(NodeState::Dead)),
        1 => Just(Some(NodeState::Draining)),
        1 => Just(Some(NodeState::Left)),
        1 => Just(None),
    ];
    (0..3usize, state, prop::bool::weighted(0.2))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(256))]

    #[test]
    fn state_changes_are_justified_and_stable(voters in 1u64..6, steps in prop::collection::vec(step(), 1..60)) {
        let mut cluster = Cluster::new(voters);
        for step in &steps {
            cluster.happen(step)?;
        }
    }

    /// Member 1 is a healthy leader. Each round changes the other members.
    #[test]
    fn voter_set_is_odd_healthy_and_shrinks_only_for_a_drain(rounds in prop::collection::vec(prop::collection::vec(member(), 0..8), 1..8)) {
        let selection = Selection { leader: 1, target: 5, departed_before: 0, is_moving_work: false };
        let mut votes = BTreeSet::from([1]);
        for members in rounds {
            let all: Vec<u64> = (1..=members.len() as u64 + 1).collect();
            let record = |(id, (zone, state, _)): (u64, &(usize, Option<NodeState>, bool))| state.map(|s| node(id, ["", "a", "b"][*zone], s));
            let mut nodes: Vec<NodeRecord> = (2..).zip(&members).filter_map(record).collect();
            nodes.push(node(1, "", NodeState::Active));
            let state = |id: &u64| nodes.iter().find(|n| n.id.0 == *id).map(|n| n.state);
            let works = |id: &u64| matches!(state(id), Some(NodeState::Active | NodeState::Draining));
            votes.retain(|id| all.contains(id));
            let mut roll = MembershipView { voters: votes.clone(), ..roll(&[], &all, 0) };
            (2..).zip(&members).filter(|(_, m)| m.2).for_each(|(id, _)| {
                roll.behind.insert(id, CLOSE + 1);
            });

            let Some(chosen) = selection.voters(&nodes, &roll) else { continue };
            let working = |of: &BTreeSet<u64>| of.iter().filter(|id| works(id)).count();
            prop_assert!(chosen.len() % 2 == 1 && chosen.len() <= 5, "{:?}", chosen);
            prop_assert!(chosen.contains(&1), "the leader was demoted");
            let new = chosen.difference(&votes).all(|id| works(id) && roll.behind[id] <= CLOSE);
            prop_assert!(new, "{:?} after {:?}, of {:?}", chosen, votes, nodes);
            prop_assert!(working(&chosen) * 2 > chosen.len() || working(&votes) * 2 <= votes.len(), "a majority is lost: {:?}", chosen);
            let stay = votes.iter().filter(|id| state(id).is_some_and(|s| s != NodeState::Left)).count();
            let drains = all.iter().any(|id| state(id) == Some(NodeState::Draining));
            prop_assert!(drains || chosen.len() + 1 >= stay, "{:?} are fewer than {:?}", chosen, votes);
            roll.voters.clone_from(&chosen);
            prop_assert_eq!(selection.voters(&nodes, &roll), None, "unstable decision");
            votes = chosen;
        }
    }
}
