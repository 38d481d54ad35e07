//! The commands that settle a jump of the clock. Times are microseconds since 1970.

use std::fmt;

use lakewright_proto::{ConnectorId, TenantId};
use serde::{Deserialize, Serialize};

use crate::records::ClockJump;

/// A decision about catalog time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ClockCommand {
    /// Records a jump of this size that preceded the upgrade to level 14.
    Note(i64),
    /// Accepts a jump, unless the clock has jumped again.
    Confirm(ClockJump),
    /// Moves catalog time and all later stored times back, and removes builds of later days.
    Rewind {
        /// The right time.
        to: i64,
        /// Whether an operator has confirmed it.
        is_confirmed: bool,
        /// The next occurrence of each schedule that has skipped ahead.
        schedules: Vec<(TenantId, ConnectorId, i64)>,
    },
}

impl fmt::Display for ClockCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Note(_) => "note clock jump",
            Self::Confirm(_) => "confirm clock jump",
            Self::Rewind { is_confirmed: true, .. } => "accept clock",
            Self::Rewind { .. } => "undo clock jump",
        })
    }
}
