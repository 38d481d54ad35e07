//! The position of a Marketplace stream.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::records::Listed;

/// Maximum IDs stored for one timestamp. Any others are read again.
const MAX_SEEN: usize = 500;
/// Maximum skipped records that every pass retries. Any others wait for the next full read.
const MAX_SKIPPED: usize = 200;
/// Incremented when records gain content, so that existing connectors read them again.
const REVISION: u32 = 1;

/// The latest change read and the records that share its timestamp.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// The latest modification time read, in Unix microseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<i64>,
    /// The IDs already read with that modification time.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub seen: Vec<String>,
    /// The hash of the last listing, for streams that are read as snapshots.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub list: Option<u64>,
    /// The start of the last full read, in Unix seconds on the local clock.
    #[serde(default)]
    pub whole_at: i64,
    /// The modification times of the records that could not be described, by ID.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub skipped: BTreeMap<String, i64>,
    /// The [`REVISION`] that wrote this position.
    #[serde(default)]
    pub revision: u32,
    /// Whether `after` also applies to principal agreements, because the last pass listed them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_principal: bool,
}

impl Position {
    /// Returns whether a listed record is unread.
    pub fn is_new(&self, listed: &Listed) -> bool {
        match (self.after, listed.changed) {
            _ if self.skipped.contains_key(&listed.id) => true,
            (Some(after), Some(changed)) if changed == after => !self.seen.contains(&listed.id),
            (Some(after), Some(changed)) => changed > after,
            _ => true,
        }
    }

    /// Returns whether a newest-first listing can stop at this record.
    pub fn is_before_checkpoint(&self, listed: &Listed) -> bool {
        let oldest = self.after.map(|after| self.skipped.values().copied().fold(after, i64::min));
        matches!((oldest, listed.changed), (Some(oldest), Some(changed)) if changed < oldest)
    }

    /// Returns whether another skipped record can be remembered.
    pub fn can_skip(&self) -> bool {
        self.skipped.len() < MAX_SKIPPED
    }

    /// Marks a record for the next pass. Returns false if it was already marked.
    pub fn skip(&mut self, listed: &Listed) -> bool {
        let is_first = !self.skipped.contains_key(&listed.id);
        if self.can_skip() {
            self.skipped.insert(listed.id.clone(), listed.changed.unwrap_or_default());
        }
        is_first
    }

    /// Marks a record as read. Records must arrive in modification order.
    pub fn advance(&mut self, listed: &Listed) {
        let Some(changed) = listed.changed.filter(|at| self.after.is_none_or(|a| *at >= a)) else {
            return;
        };
        if self.after != Some(changed) {
            self.seen.clear();
        }
        self.after = Some(changed);
        if self.seen.len() < MAX_SEEN && !self.seen.contains(&listed.id) {
            self.seen.push(listed.id.clone());
        }
    }

    /// Moves back to the oldest principal agreement if the last pass did not list them.
    pub fn include_principal(&mut self, listed: &[Listed]) {
        let oldest = listed.iter().filter_map(|entry| entry.changed).min();
        if !self.has_principal && oldest.is_some() && oldest < self.after {
            self.after = oldest;
            self.seen = Vec::new();
        }
        self.has_principal = true;
    }

    /// Resets the position if a full read is due. It then advances normally, so a restart resumes
    /// the full read. `now` is in Unix seconds.
    pub fn rewind_if_due(&mut self, every: Option<Duration>, now: i64) {
        if self.revision < REVISION
            || every.is_some_and(|every| now - self.whole_at >= every.as_secs() as i64)
        {
            *self = Self { whole_at: now, revision: REVISION, ..Self::default() };
        }
    }
}
