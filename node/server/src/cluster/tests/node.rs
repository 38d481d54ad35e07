//! One simulated node: its catalog, its shard writers, its reads and its duties as leader.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};
use std::time::Instant;

use futures::channel::oneshot;
use futures::future::LocalBoxFuture;
use lakewright_actors::placement::UnitId;
use lakewright_actors::services::Services;
use lakewright_actors::supervision::root::work_of;
use lakewright_catalog::command::{Command, Reply};
use lakewright_proto::{NodeId, ShardEpoch, ShardId, TenantId};

use super::checks::{Process, Violation};
use super::fixture;
use crate::cluster::heartbeat_tracker::HeartbeatHistory;
use crate::cluster::leader::reconciler::Duties;
use crate::cluster::rounds::Rounds;

const COMMIT_EVERY: u64 = 2_000;

/// Receives the length of the leader's log, or `None` if no leader could be reached.
pub type IndexRequest = oneshot::Sender<Option<usize>>;

enum Writer {
    /// It waits for the reply to a claim or a commit.
    Waiting,
    Ready {
        epoch: ShardEpoch,
        position: u64,
        due: u64,
    },
}

struct Read {
    acknowledged: BTreeMap<ShardId, u64>,
    round: LocalBoxFuture<'static, Option<usize>>,
    index: Option<usize>,
}

/// What a process loses when it ends.
#[derive(Default)]
pub struct Memory {
    /// The proposals without a reply, and when the node gives up on each.
    pub awaited: BTreeMap<u64, (u64, Command)>,
    pub is_registered: bool,
    /// A leader that is cut off does not know that it has been replaced.
    pub leads: bool,
    pub last_leader: Option<(NodeId, Instant)>,
    pub heard: HeartbeatHistory,
    pub duties: Duties,
    pub index_requests: Rc<RefCell<Vec<IndexRequest>>>,
    assigned: BTreeMap<ShardId, TenantId>,
    writers: BTreeMap<ShardId, Writer>,
    rounds: Rc<Rounds<Option<usize>>>,
    reads: Vec<Read>,
}

pub struct Node {
    pub services: Services,
    pub process: Process,
    pub applied: usize,
    pub delay: u64,
    pub cut_until: u64,
    pub down_until: u64,
    pub memory: Memory,
}

impl Node {
    pub fn new(services: Services) -> Self {
        let process = Process { node: services.node, number: 0 };
        let memory = Memory::default();
        Self { services, process, applied: 0, delay: 0, cut_until: 0, down_until: 0, memory }
    }

    pub fn is_running(&self, now: u64) -> bool {
        now >= self.down_until
    }

    pub fn is_connected(&self, now: u64) -> bool {
        self.is_running(now) && now >= self.cut_until
    }

    pub fn stop(&mut self, until: u64) {
        self.down_until = until;
        self.memory = Memory::default();
        self.process.number += 1;
    }

    /// Reads which shards the node's catalog assigns to it.
    pub fn reconcile(&mut self, tenants: &[TenantId]) {
        let view = self.services.catalog.view();
        let mine = view.assignments(self.services.node).unwrap();
        self.memory.assigned.clear();
        for tenant in tenants {
            for work in work_of(&view, *tenant).unwrap().into_iter().flatten() {
                if let (UnitId::Shard(shard), true) = (work.unit, mine.has(work.at)) {
                    self.memory.assigned.insert(shard, *tenant);
                }
            }
        }
    }

    /// Returns the claims and commits that are due.
    pub fn write(&mut self, now: u64) -> Vec<Command> {
        let Memory { assigned, writers, .. } = &mut self.memory;
        writers.retain(|shard, w| assigned.contains_key(shard) || matches!(w, Writer::Waiting));
        let mut commands = Vec::new();
        for (&shard, &tenant) in assigned.iter() {
            commands.push(match writers.get(&shard) {
                None => Command::ClaimShard { shard, node: self.services.node },
                Some(Writer::Ready { epoch, position, due }) if *due <= now => {
                    fixture::commit(tenant, shard, *epoch, position + 1)
                }
                Some(_) => continue,
            });
            writers.insert(shard, Writer::Waiting);
        }
        commands
    }

    /// Continues after a proposal. `reply` is `None` if it was refused or its outcome is unknown.
    /// Returns the position that the node may now acknowledge.
    pub fn resume(
        &mut self,
        command: &Command,
        reply: Option<&Reply>,
        now: u64,
    ) -> Option<(ShardId, u64)> {
        let writers = &mut self.memory.writers;
        match (command, reply) {
            (Command::PutNode(_), _) => self.memory.is_registered = reply.is_some(),
            (Command::ClaimShard { shard, .. }, Some(Reply::Epoch(epoch))) => {
                let position = fixture::position(&self.services.catalog.view(), *shard);
                writers.insert(*shard, Writer::Ready { epoch: *epoch, position, due: now });
            }
            (Command::CommitBronze(commit), Some(_)) => {
                let position = commit.position.0.parse().unwrap();
                let due = now + COMMIT_EVERY;
                writers.insert(commit.shard, Writer::Ready { epoch: commit.epoch, position, due });
                return Some((commit.shard, position));
            }
            (Command::ClaimShard { shard, .. }, _) => drop(writers.remove(shard)),
            (Command::CommitBronze(commit), None) => drop(writers.remove(&commit.shard)),
            _ => {}
        }
        None
    }

    /// Starts a read, which must see the `acknowledged` positions.
    pub fn begin_read(&mut self, acknowledged: BTreeMap<ShardId, u64>, has_barrier: bool) {
        let rounds = Rc::clone(&self.memory.rounds);
        let requests = Rc::clone(&self.memory.index_requests);
        let ask = || async move {
            let (request, index) = oneshot::channel();
            requests.borrow_mut().push(request);
            index.await.ok().flatten()
        };
        let round = Box::pin(async move { rounds.join(ask).await });
        self.memory.reads.push(Read { acknowledged, round, index: (!has_barrier).then_some(0) });
    }

    /// Answers the reads that have passed the barrier, and returns their number.
    pub fn answer_reads(&mut self) -> Result<usize, Violation> {
        let mut answered = 0;
        for mut read in std::mem::take(&mut self.memory.reads) {
            if read.index.is_none() {
                match read.round.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
                    // It is answered with a notice, which promises nothing.
                    Poll::Ready(None) => continue,
                    Poll::Ready(index) => read.index = index,
                    Poll::Pending => {}
                }
            }
            if read.index.is_none_or(|index| self.applied < index) {
                self.memory.reads.push(read);
                continue;
            }
            let view = self.services.catalog.view();
            let node = self.services.node;
            for (shard, acknowledged) in read.acknowledged {
                let position = fixture::position(&view, shard);
                if position < acknowledged {
                    return Err(Violation::StaleRead { node, shard, position, acknowledged });
                }
            }
            answered += 1;
        }
        Ok(answered)
    }
}
