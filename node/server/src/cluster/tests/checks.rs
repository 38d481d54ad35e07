//! What must hold, judged from the log and the replies instead of the catalog's own records.

use std::collections::BTreeMap;

use lakewright_catalog::command::Command;
use lakewright_catalog::records::{NodeRecord, NodeState};
use lakewright_proto::{NodeId, ShardId, TenantId};

/// One run of a node, from its start to its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Process {
    pub node: NodeId,
    pub number: u32,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Violation {
    /// Two nodes took a tenant for theirs at the same position in the log.
    TwoHomes { tenant: TenantId, nodes: [NodeId; 2], states: [NodeState; 2] },
    /// A commit was accepted from a process that did not own the shard.
    TwoWriters { shard: ShardId, writer: Process, owner: Option<Process> },
    /// A commit repeated or skipped a position.
    BrokenSequence { shard: ShardId, position: u64, expected: u64 },
    /// A read without a notice missed a change that was acknowledged before it began.
    StaleRead { node: NodeId, shard: ShardId, position: u64, acknowledged: u64 },
    /// A replica or a retry gave another reply to the same command.
    DifferentReply { node: NodeId, command: String },
    /// The cluster did not recover after the last fault.
    Unsettled(String),
}

#[derive(Default)]
pub struct Checks {
    pub owners: BTreeMap<ShardId, Process>,
    pub committed: BTreeMap<ShardId, u64>,
    /// The positions whose writers have had their replies.
    pub acknowledged: BTreeMap<ShardId, u64>,
    /// The node that claimed a tenant after applying that many entries.
    homes: BTreeMap<(usize, TenantId), NodeId>,
}

impl Checks {
    /// Follows a command that the catalog has accepted.
    pub fn accepted(&mut self, from: Process, command: &Command) -> Result<(), Violation> {
        match command {
            Command::ClaimShard { shard, .. } => drop(self.owners.insert(*shard, from)),
            Command::Assign { shards, .. } => self.owners.retain(|shard, owner| {
                shards.iter().all(|(moved, to)| moved != shard || *to == owner.node)
            }),
            Command::CommitBronze(commit) => {
                let shard = commit.shard;
                let position = commit.position.0.parse().unwrap();
                let owner = self.owners.get(&shard).copied();
                if owner != Some(from) {
                    return Err(Violation::TwoWriters { shard, writer: from, owner });
                }
                let expected = self.committed.insert(shard, position).unwrap_or(0) + 1;
                if position != expected {
                    return Err(Violation::BrokenSequence { shard, position, expected });
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Notes that a node takes a tenant for its own.
    pub fn claim_home(
        &mut self,
        applied: usize,
        tenant: TenantId,
        node: NodeId,
        members: &[NodeRecord],
    ) -> Result<(), Violation> {
        // If every node is recorded as dead, each does the work rather than none.
        if members.iter().all(|member| member.state == NodeState::Dead) {
            return Ok(());
        }
        let nodes = [*self.homes.entry((applied, tenant)).or_insert(node), node];
        if nodes[0] == node {
            return Ok(());
        }
        let states = nodes.map(|id| members.iter().find(|member| member.id == id).unwrap().state);
        Err(Violation::TwoHomes { tenant, nodes, states })
    }
}
