//! Keeps the quorum when nodes leave.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::join_all;
use lakewright_actors::services::Services;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::{NodeRecord, NodeState};
use lakewright_proto::{Error, boxed};

use super::clock::read_peer;
use super::leader::plan::voters::is_spot;
use super::links::Links;

const RELEASE_WITHIN: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Returns the draining nodes that cannot be stopped yet. The other voters are called, because the
/// catalog records a failure only seconds later.
#[boxed]
pub async fn needed(links: &Links, members: &[NodeRecord]) -> BTreeSet<u64> {
    let mut draining = in_state(members, NodeState::Draining);
    let Some(voters) = links.members.settled_voters() else { return draining };
    draining.retain(|id| voters.contains(id));
    if draining.is_empty() {
        return draining;
    }
    let mut calls = Vec::new();
    for id in &in_state(members, NodeState::Active) & &voters {
        calls.extend(links.here.address_of(id).map(|address| answers(links, address)));
    }
    let answered = join_all(calls).await;
    if answered.into_iter().filter(|answers| *answers).count() * 2 > voters.len() {
        draining.clear();
    }
    draining
}

async fn answers(links: &Links, address: String) -> bool {
    address == links.address || read_peer(links, address).await.is_some()
}

fn in_state(members: &[NodeRecord], state: NodeState) -> BTreeSet<u64> {
    members.iter().filter(|n| n.state == state).map(|n| n.id.0).collect()
}

/// Drains a stopping voter that is not expected to return, so that the others keep a quorum.
#[boxed]
pub async fn release_vote(services: &Services, links: &Links) {
    match tokio::time::timeout(RELEASE_WITHIN, drain(services, links)).await {
        Ok(Ok(())) => {}
        Ok(Err(e)) => tracing::warn!(error = %e, "cannot pass on this node's vote"),
        Err(_) => tracing::warn!("stopping although the quorum needs this node's vote"),
    }
}

async fn drain(services: &Services, links: &Links) -> Result<(), Error> {
    let catalog = &services.catalog;
    let node = services.node;
    let members = catalog.view().members()?;
    if !is_leaving_for_good(node.0, &members, links) {
        return Ok(());
    }
    catalog.propose("node", Command::SetNodeState { node, state: NodeState::Draining }).await?;
    loop {
        let members = catalog.view().members()?;
        if !needed(links, &members).await.contains(&node.0) {
            return Ok(());
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Other nodes keep their votes, so that any majority can restart a cluster that was shut down.
fn is_leaving_for_good(me: u64, members: &[NodeRecord], links: &Links) -> bool {
    let voters = links.members.voters();
    let mut others = in_state(members, NodeState::Active);
    others.remove(&me);
    if !voters.contains(&me) || others.is_empty() || links.here.leader_id().is_none() {
        return false;
    }
    let departed_before = links.voting.departed_before();
    let may_return = |n: &NodeRecord| {
        voters.contains(&n.id.0) && n.state == NodeState::Dead && n.since >= departed_before
    };
    let is_scaling_in = links.voting.remove_dead_after.is_some()
        && others.intersection(&voters).count() * 2 <= voters.len()
        && !members.iter().any(may_return);
    is_scaling_in
        || members.iter().any(|n| n.id.0 == me && (is_spot(n) || n.state == NodeState::Draining))
}
