//! Assigns shards and buckets to nodes.
//!
//! A **unit** is a shard or a bucket, and its **weight** is its load as an integer. A **pool** is a
//! set of nodes that may take the same units. A **round** is one call of the solver. A **pinned**
//! unit stays on its node as long as that is eligible.
//!
//! The leader calls [`solve_colocated`] with data from the catalog and heartbeats, and proposes the
//! result. [`solve`] is pure, deterministic and independent of input order. Its rules, by priority:
//!
//! 1. Each unit is on an eligible node (`rules.rs`) or is reported as unplaced, with the reason.
//! 2. Units stay in place unless node loads differ by more than [`TOLERANCE`]. Then the minimum
//!    load moves, with a limit on units per round. Pinned units never move for balance.
//! 3. A round that evacuates an ineligible node makes no other moves.
//! 4. Small tenants use few nodes, and large tenants are spread across nodes and zones.

mod balance;
#[cfg(test)]
mod check;
mod colocate;
mod home;
pub mod load_meter;
mod place;
mod plan;
pub mod refusals;
mod rules;
mod solve;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use lakewright_proto::{NodeId, ShardId, TableId, TenantId};

pub use colocate::{Feed, solve_colocated};
pub use home::{home, home_candidates};
pub use rules::{labelled, merging_nodes};
pub use solve::solve;

/// The allowed relative gap between the busiest and idlest nodes of a pool. Moving a unit pauses it
/// briefly, so a smaller gap would cause pauses for measurement noise. A larger one would waste
/// capacity.
pub const TOLERANCE: f64 = 0.2;

/// The solver's input.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Problem {
    /// All nodes, each once.
    pub nodes: Vec<PlacementNode>,
    /// All work, each unit once.
    pub units: Vec<PlacementUnit>,
}

/// A node as the solver sees it.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacementNode {
    /// Its id.
    pub id: NodeId,
    /// The failure domain, such as a rack or data centre.
    pub zone: String,
    /// Operator-defined labels. `query`, `ingest` and `spot` affect placement.
    pub labels: BTreeMap<String, String>,
    /// Whether it is active: neither draining nor dead.
    pub takes_work: bool,
    /// Total relative capacity, such as the core count. Free capacity would change with every move.
    /// Zero means unknown and is treated as the average.
    pub spare: f64,
}

/// The ID of a unit of work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum UnitId {
    /// A connector's shard.
    Shard(ShardId),
    /// A bucket of a Silver table.
    Bucket(TableId, u32),
}

/// A shard or bucket as the solver sees it.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacementUnit {
    /// Its id.
    pub id: UnitId,
    /// The owning tenant.
    pub tenant: TenantId,
    /// The measured load, such as bytes per second, averaged over minutes. The solver uses only
    /// ratios, so the caller must apply a floor to keep negligible loads from causing moves.
    pub load: f64,
    /// The current node.
    pub at: Option<NodeId>,
    /// Whether it stays on its node as long as that is eligible.
    pub is_pinned: bool,
    /// Required node labels and their exact values.
    pub wants: BTreeMap<String, String>,
    /// The nodes that cannot access the source.
    pub refused_by: BTreeSet<NodeId>,
}

/// The solver's output.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Solution {
    /// The units that get a new node, in order of their ids; all others stay.
    pub moves: Vec<(UnitId, NodeId)>,
    /// The units that no node may take, in order of their ids.
    pub unplaced: Vec<(UnitId, Unplaced)>,
    /// False if another round is needed after these moves.
    pub settled: bool,
}

/// Why no node may take a unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unplaced {
    /// All nodes are draining or dead.
    NoActiveNode,
    /// All active nodes are for queries.
    OnlyForQueries,
    /// No eligible node has the required labels.
    NoSuchLabels,
    /// No eligible node can access the source.
    Refused,
}

impl fmt::Display for Unplaced {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NoActiveNode => "no node is active",
            Self::OnlyForQueries => {
                "all active nodes are query-only (labelled query but not ingest)"
            }
            Self::NoSuchLabels => "no active ingestion node has all the required labels",
            Self::Refused => "no node may read the source (see the run or the alert for details)",
        })
    }
}
