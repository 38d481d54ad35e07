//! The command that moves the counter of a SQL sequence.

use lakewright_proto::TenantId;
use serde::{Deserialize, Serialize};

use crate::records::{SequencePosition, SequenceRange, SequenceRule};

/// Moves a counter. The definition of its sequence is stored with the tenant's tables and views.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MoveSequence {
    /// The tenant.
    pub tenant: TenantId,
    /// The ID of the counter.
    pub counter: String,
    /// Its position, if this is its first command.
    pub initial: SequencePosition,
    /// The change.
    pub step: SequenceStep,
    /// The counters to delete, because no definition names them.
    pub unused: Vec<String>,
    /// Whether the lake must have the change. Otherwise a later commit takes it there.
    pub is_durable: bool,
}

/// A change to a counter.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum SequenceStep {
    /// Reserves up to this many values.
    Take(SequenceRule, u64),
    /// Replaces the position.
    Set(SequencePosition),
}

impl SequenceStep {
    /// Changes a position, and returns the reserved values.
    pub fn apply(self, position: &mut SequencePosition) -> SequenceRange {
        match self {
            Self::Take(rule, count) => rule.take(position, count),
            Self::Set(new) => SequenceRange { before: std::mem::replace(position, new), count: 0 },
        }
    }
}
