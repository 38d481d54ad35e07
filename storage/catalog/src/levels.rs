//! Compatibility levels for rolling upgrades. Every node must understand every command in the log,
//! so each node registers its build's level and the cluster uses the lowest. The cluster's level
//! never decreases, which lets a node check it against local state.

use lakewright_proto::{Error, ErrorCode, Feature};
use lakewright_storage::error::Result;

use super::keyspace::Nodes;
use super::records::{NodeRecord, NodeState};
use super::state::store::CatalogStore;
use super::state::transaction::Tx;
use super::state::view::{Read, View};

/// The level of this build's commands and `apply` behaviour.
pub const LEVEL: u32 = Feature::NEWEST.level();

/// The level of the previous release, the oldest whose nodes can serve beside this build.
pub const PREVIOUS_LEVEL: u32 = 26;

/// Returns this build's level. With debug assertions, `LAKEWRIGHT_CATALOG_LEVEL` overrides it so
/// that tests can simulate an upgrade with one binary.
pub fn level() -> u32 {
    #[cfg(debug_assertions)]
    if let Some(pretended) =
        std::env::var("LAKEWRIGHT_CATALOG_LEVEL").ok().and_then(|level| level.parse().ok())
    {
        return pretended;
    }
    LEVEL
}

/// Returns whether every member supports a feature.
pub(crate) fn all_support(catalog: &impl Read, feature: Feature) -> Result<bool> {
    let level = feature.level();
    Ok(catalog.all::<Nodes>()?.iter().all(|(_, n)| n.state == NodeState::Left || n.level >= level))
}

/// Rejects a command that would stop a member that lacks the feature.
///
/// # Errors
/// Returns `Unavailable` and lists the nodes to upgrade.
pub fn check_command(feature: Feature, members: &[NodeRecord]) -> Result<(), Error> {
    let old: Vec<String> = members
        .iter()
        .filter(|n| n.level < feature.level())
        .map(|n| format!("node {} ({})", n.id, n.version))
        .collect();
    if old.is_empty() {
        return Ok(());
    }
    let message = format!(
        "this operation needs a newer lakewright on every node; upgrade {}, or remove \
         permanently lost nodes, and retry",
        old.join(", ")
    );
    Err(Error::new(ErrorCode::Unavailable, message))
}

/// Rejects a build below the cluster's level. `apply` stores the message in the replicated state.
///
/// # Errors
/// Returns `Conflict` and lists the members' versions.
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

impl View<'_> {
    /// Returns whether every member supports a feature.
    pub fn supports(&self, feature: Feature) -> Result<bool> {
        all_support(self, feature)
    }

    /// Returns the cluster's level, which is unknown until a node has registered.
    pub fn lowest_level(&self) -> Result<Option<u32>> {
        Ok(self.members()?.iter().map(|node| node.level).min())
    }

    /// Returns whether the release that stored this state wrote a journal.
    pub fn has_journal(&self) -> Result<bool> {
        self.supports(Feature::Journal)
    }

    /// Returns whether the next command would record a jump of the clock.
    pub fn records_clock_jumps(&self) -> Result<bool> {
        self.supports(Feature::ClockJumps)
    }
}

impl Tx<'_> {
    /// Returns whether every member supports a feature, which switches the behaviour of `apply` on
    /// all nodes at the same log entry.
    pub(crate) fn supports(&self, feature: Feature) -> Result<bool> {
        all_support(self, feature)
    }
}

impl CatalogStore {
    /// Rejects state from a newer cluster, whose unknown fields this build would lose.
    pub(super) fn check_level(&self) -> Result<()> {
        Ok(check_build(level(), &self.view().members()?)?)
    }
}
