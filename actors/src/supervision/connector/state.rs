//! Tracks a run's shards to decide which can start and when the run is complete.

use std::collections::{BTreeSet, HashMap, HashSet};

use lakewright_catalog::NodeAssignments;
use lakewright_catalog::records::{Run, RunMode, Shard, ShardStatus};
use lakewright_proto::{Message, ShardId};

use crate::supervision::shard::ShardEnd;

/// An open run and one node's share of it.
#[derive(Clone, Debug, PartialEq)]
pub struct RunWork {
    /// The run.
    pub run: Run,
    /// The run's shards on all nodes.
    pub shards: Vec<Shard>,
    /// This node's assignments.
    pub mine: NodeAssignments,
    /// The shards that any node has reported as fully read.
    pub read: BTreeSet<ShardId>,
}

/// The connector's state for an open run.
#[derive(Debug)]
pub(super) struct OpenRun {
    /// The run.
    pub run: Run,
    /// Its shards.
    pub shards: HashMap<ShardId, Shard>,
    mine: NodeAssignments,
    read: BTreeSet<ShardId>,
    /// Shards whose reading ended in this run.
    pub ends: HashMap<ShardId, ShardEnd>,
    /// Whether `FinishRun` was proposed.
    pub finishing: bool,
    /// The shard that failed permanently on this node, and its error.
    pub failure: Option<(ShardId, Message)>,
}

impl OpenRun {
    pub fn new(work: RunWork) -> Self {
        let RunWork { run, shards, mine, read } = work;
        let shards = shards.into_iter().map(|s| (s.id, s)).collect();
        Self { run, shards, mine, read, ends: HashMap::new(), finishing: false, failure: None }
    }

    /// Updates the shards and assignments from the catalog.
    pub fn refresh(&mut self, work: RunWork) {
        self.mine = work.mine;
        self.read = work.read;
        for shard in work.shards {
            // The local result is stale if the shard has moved, even if it has since moved back.
            if !self.mine.has(shard.assigned)
                || self.ends.get(&shard.id) == Some(&ShardEnd::Superseded)
            {
                self.ends.remove(&shard.id);
            }
            self.shards.insert(shard.id, shard);
        }
        // The failed shard may succeed on its new node.
        if self.failure.as_ref().is_some_and(|(shard, _)| !self.has(shard)) {
            self.failure = None;
            self.finishing = false;
        }
    }

    /// Adds the successors of a closed shard.
    pub fn add_successors(&mut self, shards: Vec<Shard>) {
        let scope = self.run.scope;
        for shard in shards.into_iter().filter(|s| scope.reads(&s.key)) {
            self.shards.entry(shard.id).or_insert(shard);
        }
    }

    /// Returns whether the shard is assigned to this node.
    pub fn has(&self, shard: &ShardId) -> bool {
        self.shards.get(shard).is_some_and(|s| self.mine.has(s.assigned))
    }

    /// Returns the keys of the shards that their children must wait for. A parent that the source
    /// no longer lists counts as closed.
    fn unclosed(&self) -> HashSet<&str> {
        let is_open = |s: &&Shard| {
            s.status != ShardStatus::Ended && self.ends.get(&s.id) != Some(&ShardEnd::Closed)
        };
        self.shards.values().filter(is_open).map(|s| s.key.as_str()).collect()
    }

    /// Returns the unfinished local shards whose parents are all closed.
    pub fn ready(&self) -> Vec<ShardId> {
        let unclosed = self.unclosed();
        let may = |s: &&Shard| {
            s.status == ShardStatus::Open
                && self.mine.has(s.assigned)
                && !self.read.contains(&s.id)
                && !self.ends.contains_key(&s.id)
                && !s.parents.iter().any(|p| unclosed.contains(p.as_str()))
        };
        let mut ready: Vec<ShardId> = self.shards.values().filter(may).map(|s| s.id).collect();
        ready.sort_unstable();
        ready
    }

    /// Returns whether every shard is exhausted or closed. The children of a shard that closes
    /// after it was exhausted are left to the next run.
    pub fn is_read(&self) -> bool {
        let unclosed = self.unclosed();
        let done = |s: &Shard| {
            s.status == ShardStatus::Ended
                || s.parents.iter().any(|p| unclosed.contains(p.as_str()))
                || (self.run.mode == RunMode::Batch && self.read.contains(&s.id))
                || match self.ends.get(&s.id) {
                    Some(ShardEnd::Exhausted) => self.run.mode == RunMode::Batch,
                    Some(ShardEnd::Closed) => true,
                    _ => false,
                }
        };
        self.shards.values().all(done)
    }
}
