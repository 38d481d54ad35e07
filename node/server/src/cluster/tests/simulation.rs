//! The clock, the network and the log that connect the simulated nodes. Times are in milliseconds.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::{Duration, Instant};

use lakewright_actors::services::Services;
use lakewright_catalog::command::{Command, Envelope};
use lakewright_catalog::records::NodeState;
use lakewright_catalog::{decode_response, encode_command};
use lakewright_proto::{NodeId, ShardId, TenantId};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};

use super::checks::{Checks, Process, Violation};
use super::faults::Fault;
use super::fixture;
use super::node::{IndexRequest, Node};
use crate::cluster::heartbeat;
use crate::cluster::heartbeat_tracker::Beat;

const TICK: u64 = 50;
const FAULTS_UNTIL: u64 = 50_000;
/// The longest fault has ended and the latest proposal has arrived.
const SETTLED_AT: u64 = FAULTS_UNTIL + 30_000;
const END: u64 = SETTLED_AT + 5_000;
/// A node waits this long for a reply. Its proposal may still arrive a little later.
const REPLY_WITHIN: u64 = 15_000;
const ARRIVES_WITHIN: u64 = 20_000;
const TENANTS: usize = 3;

/// The decisions that a test can replace, to show that the checks notice.
#[derive(Clone, Copy)]
pub struct Rules {
    pub is_home: fn(&Services, TenantId) -> bool,
    pub has_barrier: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub struct Report {
    /// Every fault, election and log entry.
    pub trace: Vec<String>,
    pub violation: Option<Violation>,
}

struct Proposal {
    number: u64,
    from: Process,
    sent: u64,
    command: Command,
    bytes: Vec<u8>,
}

enum Message {
    Proposal(Rc<Proposal>),
    Beat { catalog_at: usize, leaving: bool },
    AskIndex(IndexRequest),
    Index(IndexRequest, usize),
}

struct Simulation {
    rules: Rules,
    rng: StdRng,
    origin: Instant,
    now: u64,
    tenants: Vec<TenantId>,
    nodes: Vec<Node>,
    leader: Option<usize>,
    election_at: u64,
    /// Each entry with the time of its commit.
    log: Vec<(u64, Rc<Proposal>)>,
    /// The first reply to each proposal, by its number.
    replies: BTreeMap<u64, Vec<u8>>,
    /// Messages between a node and the leader, by arrival time and then in the order of sending.
    network: BTreeMap<(u64, u64), (usize, Message)>,
    sent: u64,
    checks: Checks,
    /// The reads that each node has answered since the cluster should have settled.
    late_reads: BTreeMap<NodeId, usize>,
    trace: Vec<String>,
}

/// Runs one seed to its end or to its first violation.
pub fn simulate(seed: u64, rules: Rules) -> Report {
    let directory = tempfile::tempdir().unwrap();
    let mut rng = StdRng::seed_from_u64(seed);
    let ids: Vec<NodeId> = (1..=*[3, 3, 5].choose(&mut rng).unwrap()).map(NodeId).collect();
    let tenants: Vec<TenantId> =
        (0..TENANTS).map(|_| TenantId(uuid::Uuid::from_u128(rng.random()))).collect();
    let start = |(n, tenant): (usize, &TenantId)| fixture::start_tenant(*tenant, format!("t{n}"));
    let founding: Vec<Vec<u8>> = std::iter::once(fixture::init_cluster())
        .chain(ids.iter().copied().map(fixture::register))
        .chain(tenants.iter().enumerate().flat_map(start))
        .map(|command| encode_command(&Envelope::new("node", command)).unwrap())
        .collect();
    let node = |id: &NodeId| Node::new(fixture::services(*id, directory.path(), &founding));
    let mut simulation = Simulation {
        rules,
        rng,
        origin: Instant::now(),
        now: 0,
        tenants,
        nodes: ids.iter().map(node).collect(),
        leader: None,
        election_at: 0,
        log: Vec::new(),
        replies: BTreeMap::new(),
        network: BTreeMap::new(),
        sent: 0,
        checks: Checks::default(),
        late_reads: BTreeMap::new(),
        trace: Vec::new(),
    };
    let violation = simulation.run().err();
    Report { trace: simulation.trace, violation }
}

impl Simulation {
    fn run(&mut self) -> Result<(), Violation> {
        let mut next_fault = 3_000;
        let mut settled_positions = BTreeMap::new();
        while self.now < END {
            self.now += TICK;
            if (next_fault..FAULTS_UNTIL).contains(&self.now) {
                self.inject();
                next_fault = self.now + self.rng.random_range(200..5_000);
            }
            match self.now {
                FAULTS_UNTIL => self.nodes.iter_mut().for_each(|node| node.delay %= 200),
                SETTLED_AT => settled_positions = self.checks.committed.clone(),
                _ => {}
            }
            self.elect()?;
            self.deliver()?;
            for at in 0..self.nodes.len() {
                if self.nodes[at].is_running(self.now) {
                    self.step(at)?;
                }
            }
        }
        self.check_settled(&settled_positions).map_err(Violation::Unsettled)
    }

    fn instant(&self) -> Instant {
        self.origin + Duration::from_millis(self.now)
    }

    fn note(&mut self, at: usize, event: impl std::fmt::Display) {
        self.trace.push(format!("{:>6} node {}: {event}", self.now, self.nodes[at].process.node));
    }

    fn inject(&mut self) {
        let at = self.rng.random_range(0..self.nodes.len());
        let now = self.now;
        let fault = Fault::choose(&mut self.rng);
        self.note(at, format!("{fault:?}"));
        match fault {
            Fault::Delay(delay) => self.nodes[at].delay = delay,
            Fault::Partition(time) => self.nodes[at].cut_until = now + time,
            Fault::Drain => {
                let node = self.nodes[at].process.node;
                let through = self.leader.unwrap_or(at);
                self.propose(through, Command::SetNodeState { node, state: NodeState::Draining });
            }
            Fault::Restart { after, is_graceful } => {
                if is_graceful && self.nodes[at].is_connected(now) {
                    let catalog_at = self.nodes[at].applied;
                    self.send(at, 0, Message::Beat { catalog_at, leaving: true });
                }
                self.nodes[at].stop(now + after);
            }
        }
    }

    /// Ends a leadership without a majority, and elects a successor one to three seconds later.
    fn elect(&mut self) -> Result<(), Violation> {
        let connected: Vec<usize> =
            (0..self.nodes.len()).filter(|at| self.nodes[*at].is_connected(self.now)).collect();
        let has_majority = connected.len() * 2 > self.nodes.len();
        if self.leader.is_some_and(|at| !has_majority || !connected.contains(&at)) {
            self.leader = None;
            self.election_at = self.now + self.rng.random_range(1_000..3_000);
        }
        if self.leader.is_none() && has_majority && self.now >= self.election_at {
            let at = *connected.choose(&mut self.rng).unwrap();
            self.leader = Some(at);
            self.nodes[at].memory.leads = true;
            self.note(at, "leads");
            self.apply_until(at, self.now)?;
        }
        Ok(())
    }

    fn send(&mut self, at: usize, extra: u64, message: Message) {
        let delay = if self.leader == Some(at) { 0 } else { self.nodes[at].delay };
        self.sent += 1;
        self.network.insert((self.now + delay + extra, self.sent), (at, message));
    }

    fn propose(&mut self, at: usize, command: Command) {
        let bytes = encode_command(&Envelope::new("node", command.clone())).unwrap();
        let node = &mut self.nodes[at];
        let number = self.sent;
        let sent = self.now;
        node.memory.awaited.insert(number, (sent + REPLY_WITHIN, command.clone()));
        let proposal = Rc::new(Proposal { number, from: node.process, sent, command, bytes });
        // A node that has lost a reply sends the same command again.
        if self.rng.random_ratio(1, 10) {
            let extra = self.rng.random_range(0..REPLY_WITHIN);
            self.send(at, extra, Message::Proposal(Rc::clone(&proposal)));
        }
        self.send(at, 0, Message::Proposal(proposal));
    }

    fn deliver(&mut self) -> Result<(), Violation> {
        let later = self.network.split_off(&(self.now + 1, 0));
        for (at, message) in std::mem::replace(&mut self.network, later).into_values() {
            let node = &self.nodes[at];
            // A message outlives the process that sent it, but not a partition.
            let leader = self.leader.filter(|_| self.now >= node.cut_until);
            match (message, leader) {
                (Message::Proposal(proposal), _) if self.now > proposal.sent + ARRIVES_WITHIN => {}
                (Message::Proposal(proposal), Some(leader)) => {
                    self.log.push((self.now, proposal));
                    self.apply_until(leader, self.now)?;
                }
                (message @ Message::Proposal(_), None) => self.send(at, TICK, message),
                (Message::Beat { catalog_at, leaving }, Some(leader)) => {
                    let beat = Beat {
                        is_current: catalog_at == self.log.len(),
                        catalog_at: catalog_at as u64,
                        leaving,
                        cores: 2,
                        ..Beat::new(self.instant())
                    };
                    let id = node.process.node.0;
                    let voters = self.voters();
                    self.nodes[leader].memory.heard.take(id, beat, &voters);
                }
                (Message::AskIndex(request), Some(_)) => {
                    self.send(at, 0, Message::Index(request, self.log.len()));
                }
                (Message::Index(request, index), Some(_)) => drop(request.send(Some(index))),
                (_, None) => {}
            }
        }
        Ok(())
    }

    fn voters(&self) -> BTreeSet<u64> {
        self.nodes.iter().map(|node| node.process.node.0).collect()
    }

    /// Applies the entries that were committed by `time` to a node's catalog.
    fn apply_until(&mut self, at: usize, time: u64) -> Result<(), Violation> {
        while let Some((committed, proposal)) =
            self.log.get(self.nodes[at].applied).filter(|entry| entry.0 <= time).cloned()
        {
            let node = &mut self.nodes[at];
            node.applied += 1;
            let index = node.applied.to_be_bytes();
            let time = fixture::catalog_time(committed);
            let commands = std::slice::from_ref(&proposal.bytes);
            let catalog = node.services.catalog.store();
            let encoded = catalog.apply_entry(&index, None, time, commands).unwrap().remove(0);
            let reply = decode_response(&encoded).unwrap();
            match self.replies.insert(proposal.number, encoded.clone()) {
                Some(first) if first == encoded => {}
                Some(_) => {
                    let node = node.process.node;
                    let command = proposal.command.to_string();
                    return Err(Violation::DifferentReply { node, command });
                }
                None => {
                    let outcome = reply.as_ref().map_err(|error| error.code);
                    let from = proposal.from.node;
                    self.note(at, format!("{} from {from}: {outcome:?}", proposal.command));
                    if reply.is_ok() {
                        self.checks.accepted(proposal.from, &proposal.command)?;
                    }
                }
            }
            let node = &mut self.nodes[at];
            if node.memory.awaited.remove(&proposal.number).is_some() {
                let acknowledged = node.resume(&proposal.command, reply.as_ref().ok(), self.now);
                if let Some((shard, position)) = acknowledged {
                    let highest = self.checks.acknowledged.entry(shard).or_default();
                    *highest = position.max(*highest);
                }
            }
            if !matches!(proposal.command, Command::CommitBronze(_) | Command::ClaimShard { .. }) {
                node.reconcile(&self.tenants);
                let members = node.services.catalog.view().members().unwrap();
                for tenant in self.tenants.iter().copied() {
                    if (self.rules.is_home)(&node.services, tenant) {
                        self.checks.claim_home(
                            node.applied,
                            tenant,
                            node.process.node,
                            &members,
                        )?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Runs a node for one tick.
    fn step(&mut self, at: usize) -> Result<(), Violation> {
        let now = self.now;
        let instant = self.instant();
        if let Some(leader) = self.leader.filter(|_| self.nodes[at].is_connected(now)) {
            let contact = (leader != at).then_some((self.nodes[leader].process.node, instant));
            let node = &mut self.nodes[at];
            node.memory.leads = leader == at;
            node.memory.last_leader = contact;
            self.apply_until(at, now.saturating_sub(self.nodes[at].delay))?;
        }
        let node = &mut self.nodes[at];
        let overdue = node.memory.awaited.iter().filter(|(_, (deadline, _))| *deadline <= now);
        for number in overdue.map(|(number, _)| *number).collect::<Vec<_>>() {
            let (_, command) = node.memory.awaited.remove(&number).unwrap();
            node.resume(&command, None, now);
        }
        if !node.memory.is_registered {
            if node.memory.awaited.is_empty() {
                let id = node.process.node;
                self.propose(at, fixture::register(id));
            }
            return Ok(());
        }
        let mut commands = node.write(now);
        if now.is_multiple_of(heartbeat::EVERY.as_millis() as u64) {
            let catalog_at = node.applied;
            self.send(at, 0, Message::Beat { catalog_at, leaving: false });
            commands.extend(self.lead(at));
        }
        commands.into_iter().for_each(|command| self.propose(at, command));
        self.read(at)
    }

    /// Returns the commands of one pass of the leader's loop.
    fn lead(&mut self, at: usize) -> Vec<Command> {
        let instant = self.instant();
        let voters = self.voters();
        let Node { services, memory, .. } = &mut self.nodes[at];
        if !memory.leads {
            memory.heard = Default::default();
            memory.duties.follow(memory.last_leader);
            return Vec::new();
        }
        let is_own = |command: &Command| {
            matches!(command, Command::SetNodeState { .. } | Command::Assign { .. })
        };
        if memory.awaited.values().any(|(_, command)| is_own(command)) {
            return Vec::new();
        }
        let view = services.catalog.view();
        let duties = &mut memory.duties;
        let nodes = view.members().unwrap();
        let changes = duties.state_changes(&nodes, &memory.heard, &voters, instant);
        match changes.is_empty() {
            true => duties.assignments(&view, &nodes, &memory.heard.beats, instant).unwrap(),
            false => changes,
        }
    }

    fn read(&mut self, at: usize) -> Result<(), Violation> {
        let node = &mut self.nodes[at];
        if self.rng.random_ratio(1, 8) {
            node.begin_read(self.checks.acknowledged.clone(), self.rules.has_barrier);
        }
        let answered = node.answer_reads()?;
        if self.now > SETTLED_AT {
            *self.late_reads.entry(node.process.node).or_default() += answered;
        }
        for request in node.memory.index_requests.take() {
            self.send(at, 0, Message::AskIndex(request));
        }
        Ok(())
    }

    /// Checks that all work is done again, on the nodes that are not draining.
    fn check_settled(&self, earlier: &BTreeMap<ShardId, u64>) -> Result<(), String> {
        let leader = &self.nodes[self.leader.ok_or("there is no leader")?];
        let members = leader.services.catalog.view().members().unwrap();
        let state = |id: NodeId| members.iter().find(|member| member.id == id).unwrap().state;
        for Node { process, .. } in &self.nodes {
            if state(process.node) == NodeState::Dead || self.late_reads[&process.node] == 0 {
                return Err(format!("node {} is dead or answers no read", process.node));
            }
        }
        for tenant in &self.tenants {
            let homes = self.nodes.iter().filter(|n| (self.rules.is_home)(&n.services, *tenant));
            let states: Vec<NodeState> = homes.map(|node| state(node.process.node)).collect();
            if states != [NodeState::Active] {
                return Err(format!("the homes of tenant {tenant} are {states:?}"));
            }
        }
        let written = self.checks.owners.iter().filter(|(shard, owner)| {
            state(owner.node) == NodeState::Active
                && self.checks.committed.get(shard) > earlier.get(shard)
        });
        match written.count() == 2 * TENANTS {
            true => Ok(()),
            false => {
                Err(format!("not every shard advances on an active node: {:?}", self.checks.owners))
            }
        }
    }
}
