//! Closed months, and the table events that queries of an earlier instant depend on.
//!
//! A **closing** stores a month's figures as they were known when it was closed. Closing the month
//! again adds a closing with the next revision number.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::{Message, TenantId};
use serde::{Deserialize, Serialize};

/// A change to a Silver table that has no commit record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TableEvent {
    /// The table was created for records that were already in Bronze.
    CreatedLate,
    /// Columns were added after the table had received rows.
    Added {
        /// Their names.
        columns: Vec<String>,
        /// Whether a rebuild fills them. Otherwise a lookup refresh does.
        by_rebuild: bool,
    },
    /// A revision replaced the columns. Change tables have this event too.
    Altered {
        /// The resulting catalog version.
        version: u64,
        /// The schema of earlier versions, as an IPC message.
        #[serde(with = "crate::records::bytes")]
        schema_ipc: Vec<u8>,
        /// The columns whose earlier values the history may not reproduce.
        unknown: Vec<String>,
        /// The start of the period in which they are unknown.
        since: i64,
    },
    /// A rebuild was committed.
    Rebuilt {
        /// The resulting catalog version.
        version: u64,
        /// The time of the previous rebuild, which has no event if it predates level 10.
        previous: Option<i64>,
    },
}

/// The figures of a month as they were known when it was closed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Closing {
    /// The tenant.
    pub tenant: TenantId,
    /// The month, as `YYYY-MM`.
    pub month: String,
    /// 1 for the month's first closing, and one more for each later closing.
    pub revision: u32,
    /// The catalog time of the figures, in microseconds since 1970.
    pub known_at: i64,
    /// The user who closed the month.
    pub closed_by: String,
    /// The pinned pack versions by pack name.
    pub packs: BTreeMap<String, String>,
    /// The figures by `MODEL.METRIC`.
    pub figures: BTreeMap<String, Option<String>>,
    /// The figures that differed at the last check, by `MODEL.METRIC`.
    pub restated: BTreeMap<String, Restatement>,
    /// The marts whose rows are locked up to the end of the month.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub locked: BTreeSet<String>,
}

impl Closing {
    /// Maximum closings per tenant. Superseded revisions are deleted to make room.
    pub const MAX: usize = 240;
    /// Maximum figures per closing.
    pub const MAX_FIGURES: usize = 500;
}

/// The current value of a closed figure that has changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Restatement {
    /// The value.
    pub value: Option<String>,
    /// A summary of the causes.
    pub why: String,
    /// Whether the causes have yet to be determined.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_pending: bool,
}

/// What the last complete check of a closed month read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckedMonth {
    /// Identifies the closing.
    pub known_at: i64,
    /// The time of the check, in microseconds since 1970.
    pub at: i64,
    /// The pinned pack versions by pack name.
    pub packs: BTreeMap<String, String>,
    /// The last computation of each model's figures.
    pub models: BTreeMap<String, CheckedModel>,
}

/// The last computation of the figures that one model has in a closing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckedModel {
    /// Its time, in microseconds since 1970.
    pub at: i64,
    /// The catalog version that it read.
    pub version: u64,
    /// The tables that it read, or `None` if the figures may depend on any table.
    pub tables: Option<Vec<lakewright_proto::TableId>>,
}

/// The result of comparing a closing with the current figures.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClosingCheck {
    /// The tenant.
    pub tenant: TenantId,
    /// The month.
    pub month: String,
    /// Identifies the closing, because a reopened month reuses revision numbers.
    pub known_at: i64,
    /// All figures that differ.
    pub restated: BTreeMap<String, Restatement>,
    /// The message of the alert.
    pub message: Message,
}
