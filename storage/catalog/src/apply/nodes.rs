//! Node registration, state changes and work assignment.

use std::collections::btree_map::{BTreeMap, Entry};

use lakewright_proto::{ErrorCode, Feature, NodeId, ShardEpoch, ShardId, TableId};

use super::claims::touch_tenant;
use super::shard_epochs::next_epoch;
use crate::command::Reply;
use crate::keyspace::*;
use crate::levels::check_build;
use crate::reads::lake::children::child_tables;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<Reply, ApplyError>;

/// Registers a starting node and activates it, even if it was dead or draining.
pub(super) fn put(tx: &mut Tx<'_>, registration: &NodeRecord) -> Done {
    let mut node = NodeRecord {
        state: NodeState::Active,
        since: tx.now,
        joined_at: tx.now,
        was_draining: false,
        ..registration.clone()
    };
    let members: Vec<NodeRecord> = tx
        .all::<Nodes>()?
        .into_iter()
        .map(|(_, n)| n)
        .filter(|n| n.state != NodeState::Left)
        .collect();
    if let Some(registered) = tx.get::<Nodes>(&registration.id)? {
        if registered.state == NodeState::Left {
            let message = format!(
                "node {} was removed, and its number is not used again; join with an empty data directory and another node.id",
                registration.id
            );
            return refuse(ErrorCode::Conflict, message);
        }
        if registered.instance != registration.instance {
            let message = format!(
                "node {} is a member with another disk; if that is lost, `lakewright cluster remove {}` and join with another node.id",
                registration.id, registration.id
            );
            return refuse(ErrorCode::Conflict, message);
        }
        node.joined_at = registered.joined_at;
        if registered.state == NodeState::Active {
            node.since = registered.since;
        }
    }
    check_build(registration.level, &members).map_err(ApplyError::Refused)?;
    let replaced = tx.get::<Nodes>(&registration.id)?.map(|registered| registered.level);
    tx.put::<Nodes>(&registration.id, &node)?;
    super::control::store_compatibility(tx, replaced)
}

pub(super) fn set_state(tx: &mut Tx<'_>, id: NodeId, state: NodeState) -> Done {
    let mut node = tx.need::<Nodes>(&id, || format!("node {id}"))?;
    if node.state == NodeState::Left {
        return refuse(
            ErrorCode::Conflict,
            format!("node {id} was removed; it can only join anew, with another node.id"),
        );
    }
    let others = tx
        .all::<Nodes>()?
        .into_iter()
        .filter(|(other, n)| *other != id && n.state == NodeState::Active)
        .count();
    // `Dead` is an observation, so it is allowed even for the last active node.
    if others == 0 && matches!(state, NodeState::Draining | NodeState::Left) {
        return refuse(
            ErrorCode::Conflict,
            format!("node {id} is the only one that works: nobody could take over what it does"),
        );
    }
    if node.state != state {
        node.was_draining = state == NodeState::Dead && node.state == NodeState::Draining;
        node.state = state;
        node.since = tx.now;
        tx.put::<Nodes>(&id, &node)?;
    }
    // Removing the last older node also completes an upgrade.
    super::control::store_compatibility(tx, Some(node.level))
}

pub(super) fn create_join_token(tx: &mut Tx<'_>, hash: &[u8; 32], token: &JoinToken) -> Done {
    for (old, t) in tx.all::<JoinTokens>()? {
        if t.expires_at < tx.now {
            tx.remove::<JoinTokens>(&old);
        }
    }
    tx.put::<JoinTokens>(hash, token)?;
    Ok(Reply::Done)
}

pub(super) fn use_join_token(
    tx: &mut Tx<'_>,
    hash: &[u8; 32],
    node: NodeId,
    instance: &str,
) -> Done {
    let who = (node, instance.to_owned());
    match tx.get::<JoinTokens>(hash)? {
        Some(t) if t.expires_at >= tx.now && t.used_by.as_ref().is_none_or(|by| *by == who) => {
            tx.put::<JoinTokens>(hash, &JoinToken { used_by: Some(who), ..t })?;
            Ok(Reply::Done)
        }
        _ => refuse(
            ErrorCode::Unauthenticated,
            "the join token is not known, was used or has expired; `lakewright cluster token` makes another",
        ),
    }
}

/// Assigns work to nodes and fences the previous owners.
pub(super) fn assign(
    tx: &mut Tx<'_>,
    shards: &[(ShardId, NodeId)],
    buckets: &[(TableId, u32, NodeId)],
) -> Done {
    for (id, node) in shards {
        require_active(tx, *node)?;
        // The connector may have been deleted in the meantime.
        let Some(mut shard) = tx.get::<Shards>(id)? else { continue };
        shard.assigned = Some(*node);
        if shard.owner.is_some_and(|owner| owner != *node) {
            shard.owner = None;
            shard.epoch = next_epoch(tx)?;
        }
        tx.put::<Shards>(id, &shard)?;
        touch_tenant(tx, shard.tenant_id)?;
    }
    // One command swaps a table and its children, under the locks of one node.
    let is_joint = tx.supports(Feature::ChildSwaps)?;
    let mut children_by_tenant = BTreeMap::new();
    for (table, number, node) in buckets {
        require_active(tx, *node)?;
        if !tx.has::<Buckets>(&(*table, *number))? {
            continue;
        }
        let table = super::tables::table_by_id(tx, *table)?;
        let all = match children_by_tenant.entry(table.tenant_id) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert(child_tables(tx, table.tenant_id)?),
        };
        let children = all.iter().filter(|child| is_joint && child.is_child_of(&table));
        for key in [&table].into_iter().chain(children).map(|member| (member.id, *number)) {
            let Some(mut bucket) = tx.get::<Buckets>(&key)? else { continue };
            bucket.assigned = Some(*node);
            if bucket.owner.is_some_and(|owner| owner != *node) {
                bucket.owner = None;
                bucket.epoch = next_epoch(tx)?;
            }
            tx.put::<Buckets>(&key, &bucket)?;
        }
        touch_tenant(tx, table.tenant_id)?;
    }
    Ok(Reply::Done)
}

fn require_active(tx: &Tx<'_>, node: NodeId) -> Result<(), ApplyError> {
    match tx.get::<Nodes>(&node)? {
        Some(n) if n.state == NodeState::Active => Ok(()),
        _ => refuse(ErrorCode::Conflict, format!("node {node} takes no work now")),
    }
}

/// Records that a run has finished a shard, for the nodes that read its other shards.
pub(super) fn shard_read(
    tx: &mut Tx<'_>,
    run: lakewright_proto::RunId,
    id: ShardId,
    epoch: ShardEpoch,
) -> Done {
    let shard = tx.need::<Shards>(&id, || format!("shard {id}"))?;
    super::shard_epochs::fence(&shard, epoch)?;
    if tx.get::<Runs>(&(shard.tenant_id, run))?.is_some_and(|r| !r.is_over()) {
        tx.put::<ShardsRead>(&(run, id), &())?;
        touch_tenant(tx, shard.tenant_id)?;
    }
    Ok(Reply::Done)
}
