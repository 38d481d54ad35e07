//! While a cluster is upgraded its nodes are of several builds, and each must know every command of
//! the log. So builds have a level, nodes tell theirs, and the cluster's is the lowest of them: it
//! never sinks, so any node may judge by what it has applied.

use lakewright_proto::{Error, ErrorCode};

use super::keyspace::Nodes;
use super::records::{NodeRecord, NodeState};
use super::state::store::CatalogStore;
use super::state::view::Read;
use crate::error::Result;

/// The level of what this build knows: commands, and what `apply` does.
/// [`Command`](super::command::Command) tells when it goes up.
pub const LEVEL: u32 = 8;

/// This build's level. With debug assertions `LAKEWRIGHT_CATALOG_LEVEL` pretends another one: a
/// test upgrades a cluster with one binary.
pub fn level() -> u32 {
    #[cfg(debug_assertions)]
    if let Some(pretended) =
        std::env::var("LAKEWRIGHT_CATALOG_LEVEL").ok().and_then(|level| level.parse().ok())
    {
        return pretended;
    }
    LEVEL
}

/// Whether every member knows this level: what `apply` does otherwise than before it does from then
/// on, on all of them at once.
pub(super) fn all_know(catalog: &impl Read, level: u32) -> Result<bool> {
    Ok(catalog.all::<Nodes>()?.iter().all(|(_, n)| n.state == NodeState::Left || n.level >= level))
}

/// Refuses a command of a level that a member does not know: it would end at it.
///
/// # Errors
/// `Unavailable` with the nodes that are to be upgraded first.
pub fn check_command(level: u32, members: &[NodeRecord]) -> Result<(), Error> {
    let old: Vec<String> = members
        .iter()
        .filter(|n| n.level < level)
        .map(|n| format!("node {} ({})", n.id, n.version))
        .collect();
    if old.is_empty() {
        return Ok(());
    }
    let message = format!(
        "this needs a newer lakewright on every node of the cluster: upgrade {}, or remove what is gone for good, and try again",
        old.join(", ")
    );
    Err(Error::new(ErrorCode::Unavailable, message))
}

/// Refuses a node whose build does not know all that the members do, and may have done.
///
/// # Errors
/// `Conflict` with the versions that they run.
pub fn check_build(level: u32, members: &[NodeRecord]) -> Result<(), Error> {
    if members.iter().map(|n| n.level).min().is_none_or(|lowest| lowest <= level) {
        return Ok(());
    }
    let mut versions: Vec<&str> = members.iter().map(|n| n.version.as_str()).collect();
    versions.sort_unstable();
    versions.dedup();
    let message = format!(
        "this lakewright is older than the cluster, which was upgraded to {}: start the node with the version of the others",
        versions.join(" and ")
    );
    Err(Error::new(ErrorCode::Conflict, message))
}

impl CatalogStore {
    /// Refuses a state of a cluster that this build is too old for: it would lose what it does not
    /// know.
    pub(super) fn check_level(&self) -> Result<()> {
        Ok(check_build(level(), &self.view().members()?)?)
    }
}
