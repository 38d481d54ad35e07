//! The EXCLUDE clause of a window frame. It passes through the planner as a constant partition key.
//!
//! ```text
//! Before: OVER (ORDER BY a ROWS 2 PRECEDING EXCLUDE TIES)
//! After:  OVER (PARTITION BY 'EXCLUDE TIES' ORDER BY a ROWS 2 PRECEDING)
//! ```

use std::ops::Range;

use serde::{Deserialize, Serialize};

/// The rows that are removed from a frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) enum Exclusion {
    NoOthers,
    CurrentRow,
    Group,
    Ties,
}

impl Exclusion {
    pub(in crate::dialect) const ALL: [Self; 4] =
        [Self::NoOthers, Self::CurrentRow, Self::Group, Self::Ties];

    /// Returns the SQL clause, which is also the value of the partition key.
    pub(in crate::dialect) fn clause(self) -> &'static str {
        match self {
            Self::NoOthers => "EXCLUDE NO OTHERS",
            Self::CurrentRow => "EXCLUDE CURRENT ROW",
            Self::Group => "EXCLUDE GROUP",
            Self::Ties => "EXCLUDE TIES",
        }
    }

    pub(super) fn from_clause(clause: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|exclusion| exclusion.clause() == clause)
    }

    /// Returns the remaining parts of a row's frame in order. They may be empty.
    pub(super) fn apply(
        self,
        frame: &Range<usize>,
        row: usize,
        peers: &Range<usize>,
    ) -> [Range<usize>; 3] {
        let kept = match self {
            Self::NoOthers => [0..frame.end, 0..0, 0..0],
            Self::CurrentRow => [0..row, 0..0, row + 1..frame.end],
            Self::Group => [0..peers.start, 0..0, peers.end..frame.end],
            Self::Ties => [0..peers.start, row..row + 1, peers.end..frame.end],
        };
        kept.map(|part| part.start.max(frame.start)..part.end.min(frame.end))
    }
}
