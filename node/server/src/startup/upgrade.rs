//! Holds back a node whose cluster is older than the previous release, until all are upgraded.
//!
//! Everything after this step may assume that all members have the features of that release.

use lakewright_catalog::command::{ClockCommand, Command};
use lakewright_catalog::keyspace::Nodes;
use lakewright_catalog::levels::{self, PREVIOUS_LEVEL};
use lakewright_catalog::records::{NodeRecord, NodeState};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_proto::{Error, ErrorCode, NodeId};
use lakewright_raft::RaftRuntime;

use crate::cluster::clock::unrecorded_jump;
use crate::cluster::startup_retry::wait_for;

/// Returns when no member is older than the previous release.
pub(super) async fn await_members(
    node: NodeId,
    raft: &RaftRuntime,
    catalog: &Catalog,
) -> Result<(), Error> {
    // The next command advances the catalog's clock, and would hide the jump.
    let jump = unrecorded_jump(catalog)?;
    wait_for(raft, "the upgrade of its cluster", || async {
        register_level(node, catalog).await?;
        check_members(catalog)
    })
    .await?;
    if let Some(by) = jump {
        let note =
            || async { Ok(catalog.propose("node", Command::Clock(ClockCommand::Note(by))).await?) };
        wait_for(raft, "its cluster", note).await?;
    }
    Ok(())
}

async fn register_level(node: NodeId, catalog: &Catalog) -> Result<(), Error> {
    let record = catalog.view().get::<Nodes>(&node)?;
    let outdated =
        record.filter(|record| record.level < PREVIOUS_LEVEL && record.state != NodeState::Left);
    if let Some(outdated) = outdated {
        let version = lakewright_proto::version!().to_owned();
        let upgraded = NodeRecord { level: levels::level(), version, ..outdated };
        catalog.propose("node", Command::PutNode(upgraded)).await?;
    }
    Ok(())
}

fn check_members(catalog: &Catalog) -> Result<(), Error> {
    let members = catalog.view().members()?;
    let outdated: Vec<String> = members
        .iter()
        .filter(|member| member.level < PREVIOUS_LEVEL)
        .map(|member| format!("node {} ({})", member.id, member.version))
        .collect();
    if outdated.is_empty() {
        return Ok(());
    }
    let message = format!(
        "a rolling upgrade is possible only from version 1.1; stop {} and start this version \
         there. To remove a node that is permanently lost, start the earlier version on the \
         others and run `lakewright cluster remove`",
        outdated.join(", ")
    );
    Err(Error::new(ErrorCode::Unavailable, message))
}
