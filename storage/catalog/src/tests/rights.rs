//! A reference model of ownership and membership for the randomized tests.

use std::collections::BTreeSet;

use lakewright_proto::*;
use proptest::prelude::*;

use super::world::*;
use crate::Read as _;
use crate::command::*;
use crate::invariants;
use crate::keyspace::Nodes;
use crate::records::{NodeRecord, NodeState};

/// The expected ownership of a shard or bucket.
#[derive(Default)]
pub struct Rights {
    /// Epochs issued so far. Any of their holders may still try to write.
    given: Vec<ShardEpoch>,
    owner: Option<NodeId>,
    assigned: Option<NodeId>,
}

impl Rights {
    pub fn of(&self, back: usize) -> ShardEpoch {
        self.given[self.given.len().saturating_sub(1 + back)]
    }

    pub fn may_write(&self, epoch: ShardEpoch) -> bool {
        self.owner.is_some() && invariants::may_write(self.of(0), epoch)
    }

    fn may_claim(&self, node: NodeId) -> bool {
        self.assigned.is_none_or(|to| to == node)
    }

    fn claimed(&mut self, node: NodeId, epoch: ShardEpoch) {
        self.given.push(epoch);
        self.owner = Some(node);
    }

    fn assign(&mut self, node: NodeId) {
        self.assigned = Some(node);
        self.owner = self.owner.filter(|owner| *owner == node);
    }
}

/// The reference model.
pub struct Known {
    pub run: Option<RunId>,
    pub shards: [(ShardId, Rights); 2],
    pub bucket: Rights,
    removed: BTreeSet<NodeId>,
}

impl Known {
    pub fn new(w: &mut World) -> Self {
        (1..=3).for_each(|n| drop(w.done(Command::PutNode(a_node(n)))));
        let (run, first) = w.start_run();
        let mut model = Self {
            run: Some(run),
            shards: [first, ShardId(first.0 + 1)].map(|shard| (shard, Rights::default())),
            bucket: Rights::default(),
            removed: BTreeSet::new(),
        };
        for (shard, rights) in &mut model.shards {
            rights.claimed(NodeId(1), w.claim(*shard));
        }
        model.bucket.claimed(NodeId(1), w.claim_bucket());
        model
    }

    fn shard(&mut self, id: ShardId) -> &mut Rights {
        &mut self.shards.iter_mut().find(|(shard, _)| *shard == id).unwrap().1
    }

    /// Updates the model from a response and checks that exactly the non-owners are fenced.
    pub fn learn(
        &mut self,
        w: &World,
        command: &Command,
        answer: &CommandResult,
    ) -> Result<(), TestCaseError> {
        let fenced = matches!(answer, Err(e) if e.code == ErrorCode::Fenced);
        let wrote = |rights: &Rights, epoch| {
            let right = if answer.is_ok() {
                rights.may_write(epoch)
            } else {
                fenced != rights.may_write(epoch)
            };
            prop_assert!(right, "{} by epoch {}: {:?}", command, epoch, answer);
            Ok(())
        };
        let claimed = |rights: &mut Rights, node| {
            prop_assert_eq!(fenced, !rights.may_claim(node), "{} by {}", command, node);
            if let Ok(Reply::Epoch(epoch)) = answer {
                rights.claimed(node, *epoch);
            }
            Ok(())
        };
        match command {
            Command::CommitBronze(c) => wrote(self.shard(c.shard), c.epoch)?,
            Command::ShardRead { shard, epoch, .. } | Command::RunWaits { shard, epoch, .. } => {
                wrote(self.shard(*shard), *epoch)?
            }
            Command::CommitSilver(c) => wrote(&self.bucket, c.epoch)?,
            Command::ClaimShard { shard, node } => claimed(self.shard(*shard), *node)?,
            Command::ClaimBucket { node, .. } => claimed(&mut self.bucket, *node)?,
            Command::FinishRun { read_by, .. } => {
                if let Some((shard, node)) = read_by {
                    prop_assert_eq!(
                        fenced,
                        !self.shard(*shard).may_claim(*node),
                        "{} by {}",
                        command,
                        node
                    );
                }
                self.run = self.run.filter(|_| answer.is_err());
            }
            Command::ResetStream { .. } if answer.is_ok() => {
                self.shards.iter_mut().for_each(|(_, rights)| rights.owner = None)
            }
            Command::Assign { shards, buckets } => {
                let to: Vec<NodeId> =
                    shards.iter().map(|s| s.1).chain(buckets.iter().map(|b| b.2)).collect();
                prop_assert_eq!(
                    answer.is_ok(),
                    to.iter().all(|node| state(w, *node) == Some(NodeState::Active)),
                    "{:?}",
                    to
                );
                if answer.is_ok() {
                    shards.iter().for_each(|(shard, node)| self.shard(*shard).assign(*node));
                    buckets.iter().for_each(|(.., node)| self.bucket.assign(*node));
                }
            }
            Command::PutNode(NodeRecord { id, .. }) => {
                prop_assert!(answer.is_err() || !self.removed.contains(id), "{}", command)
            }
            Command::SetNodeState { node, state: to } if answer.is_ok() => {
                prop_assert!(!self.removed.contains(node), "{}", command);
                if matches!(to, NodeState::Draining | NodeState::Left) {
                    let others = (1..=3).map(NodeId).filter(|other| other != node);
                    prop_assert!(
                        others.clone().any(|other| state(w, other) == Some(NodeState::Active)),
                        "no active node remains"
                    );
                }
                self.removed.extend((*to == NodeState::Left).then_some(*node));
            }
            _ => {}
        }
        Ok(())
    }
}

fn state(w: &World, node: NodeId) -> Option<NodeState> {
    w.store.view().get::<Nodes>(&node).unwrap().map(|n| n.state)
}
