//! Record counts for the run ledger.

use serde::{Deserialize, Serialize};

/// Merge outcomes for one entity. Each record has exactly one outcome per entity.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutcomeCounts {
    /// Its key had no live row.
    pub inserted: u64,
    /// It replaced a live row.
    pub updated: u64,
    /// It deleted a live row.
    pub deleted: u64,
    /// It matched the stored version and content, or deleted a missing key.
    pub unchanged: u64,
    /// It was older than the stored version.
    pub stale: u64,
    /// In a child table the other counts are of elements. This is their sum minus the records.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub surplus: i64,
}

impl OutcomeCounts {
    /// Returns the number of records that have these outcomes.
    pub fn total(&self) -> u64 {
        let rows = self.inserted + self.updated + self.deleted + self.unchanged + self.stale;
        rows.saturating_add_signed(-self.surplus)
    }

    /// Adds another count.
    pub fn add(&mut self, o: &Self) {
        self.inserted += o.inserted;
        self.updated += o.updated;
        self.deleted += o.deleted;
        self.unchanged += o.unchanged;
        self.stale += o.stale;
        self.surplus += o.surplus;
    }
}

/// Validation counts of a Bronze commit, known before any merge.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamCounts {
    /// Bronze rows, counted by the decoder before writing.
    pub read: u64,
    /// Accepted for the entity, and so handed to its merge.
    pub accepted: u64,
    /// In the dead letters.
    pub rejected: u64,
    /// Records that map to no entity.
    pub unmapped: u64,
    /// Accepted with a failed format rule.
    pub flagged: u64,
    /// Accepted with a failed business rule.
    pub warned: u64,
    /// Payload bytes.
    pub bytes: u64,
    /// Accepted without unmapped fields, and without flags unless counted as `flagged`. Recorded
    /// from catalog level 18.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub plain: u64,
}

fn is_zero<T: Default + PartialEq>(n: &T) -> bool {
    *n == T::default()
}

impl StreamCounts {
    /// Adds another count.
    pub fn add(&mut self, o: &Self) {
        self.read += o.read;
        self.accepted += o.accepted;
        self.rejected += o.rejected;
        self.unmapped += o.unmapped;
        self.flagged += o.flagged;
        self.warned += o.warned;
        self.bytes += o.bytes;
        self.plain += o.plain;
    }
}

/// How a revision changes a table's rows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Effect {
    /// Rows only in the new table.
    pub inserted: u64,
    /// Rows whose values differ.
    pub updated: u64,
    /// Rows only in the old table.
    pub deleted: u64,
    /// Rows that are the same in both.
    pub unchanged: u64,
}
