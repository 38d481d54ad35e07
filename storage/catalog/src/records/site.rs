//! Where the lake is stored, and what a copy of it must leave to the original.
//!
//! A **place** is one way to reach the store, and an **integration** is something through which the
//! cluster changes another system. A lake that is opened in a new place pauses its integrations.
//! The operator declares it **moved** if the original has stopped for good, and otherwise a
//! **clone**.

use lakewright_proto::{Advise as _, ClusterId, ConnectorId, Message, Step, TenantId};
use serde::{Deserialize, Serialize};

/// Alert kind: the lake was opened in a new place.
pub const LAKE_COPIED: &str = "lake_copied";
/// Alert kind: an operator has declared the lake moved or cloned.
pub const LAKE_DECLARED: &str = "lake_declared";

/// One way to reach a store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    /// The URL, with symbolic links resolved.
    pub url: String,
    /// The machine of a directory, or the endpoint of a bucket outside AWS.
    pub server: String,
    /// A directory's inode, which survives a rename but not a copy.
    pub inode: Option<u64>,
    /// A directory's creation time in microseconds since 1970, if its file system has one.
    pub created_at: Option<u64>,
}

impl Place {
    /// Returns whether at most one part differs, as after a rename, a remount or a new container.
    pub fn matches(&self, other: &Self) -> bool {
        if self
            .created_at
            .zip(other.created_at)
            .is_some_and(|(created_at, other_created_at)| created_at != other_created_at)
        {
            return false;
        }
        let is_same_inode = self.inode.is_some() && self.inode == other.inode;
        match (self.url == other.url, self.server == other.server) {
            (true, true) => true,
            (false, false) => false,
            _ => is_same_inode,
        }
    }
}

/// Something through which a cluster changes another system.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Integration {
    /// A source that has acknowledgements, slots, rotating credentials or quotas.
    Connector(TenantId, ConnectorId),
    /// A vector store.
    Sink(TenantId, ConnectorId),
    /// A receiver of alerts or lineage events.
    Webhook(TenantId, String),
    /// The Glue Data Catalog.
    Glue,
    /// A tenant's mail server.
    Mail(TenantId),
}

impl Integration {
    /// Returns its tenant, unless it belongs to the cluster.
    pub fn tenant(&self) -> Option<TenantId> {
        match self {
            Self::Connector(tenant, _) | Self::Sink(tenant, _) | Self::Webhook(tenant, _) => {
                Some(*tenant)
            }
            Self::Mail(tenant) => Some(*tenant),
            Self::Glue => None,
        }
    }
}

/// An integration that was copied with the lake.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Inherited {
    /// What is paused.
    pub integration: Integration,
    /// Whether it is a connector that runs again when it is resumed.
    pub was_active: bool,
    /// Whether it belongs to a clone's original, so that moving the clone does not resume it.
    pub is_cloned: bool,
}

/// The lake's place and identity. Empty in the state of a release before 1.0.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Site {
    /// The ways in which nodes reach the store.
    pub places: Vec<Place>,
    /// Identifies the last opening in a new place. The lake there has an object of this name.
    pub copy: Option<ClusterId>,
    /// The previous places, until the lake is declared moved or cloned.
    pub origin: Option<Vec<Place>>,
    /// A clone's cluster ID. Files and backups keep the ID of the cluster that began the lake.
    pub clone_id: Option<ClusterId>,
    /// The paused integrations. Some may have been deleted.
    pub paused: Vec<Inherited>,
}

impl Site {
    /// The instructions for a lake that is not yet declared moved or cloned, as `apply` stores them.
    pub const UNDECIDED: &str = "the lake was opened in a new place, so the connectors, sinks, webhooks and Glue updates \
         that could affect the original are paused; if the original has stopped for good, resume \
         them with `lakewright cluster place --moved`, and otherwise run `lakewright cluster \
         place --clone`";

    /// Returns those instructions with their remedies.
    pub fn undecided() -> Message {
        let problem = "the lake was opened in a new place, so the connectors, sinks, webhooks and \
                       Glue updates that could affect the original are paused";
        problem.advise(
            "; if the original has stopped for good, resume them with `{}`, and otherwise run `{}`",
            [Step::DeclareMoved, Step::DeclareClone],
        )
    }

    /// Returns whether the lake has yet to be declared moved or cloned.
    pub fn is_undecided(&self) -> bool {
        self.origin.is_some()
    }

    /// Returns whether the lake was declared a clone in its current place.
    pub fn was_cloned_here(&self) -> bool {
        self.clone_id.is_some() && self.clone_id == self.copy
    }

    /// Says what a copy has paused, and how to resume it.
    pub fn notice(&self) -> Option<Message> {
        let of_clone = "the lake is a clone, so integrations are paused to protect the original"
            .advise("; `{}` lists and resumes them", [Step::ShowPlace]);
        self.is_undecided().then(Self::undecided).or(self.clone_id.map(|_| of_clone))
    }

    /// Returns whether an integration must not contact its system.
    pub fn pauses(&self, integration: &Integration) -> bool {
        // Glue is a setting of the nodes, so it may have been turned on since the copy was opened.
        *integration == Integration::Glue && self.is_undecided()
            || self.paused.iter().any(|paused| paused.integration == *integration)
    }
}
