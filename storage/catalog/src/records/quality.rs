//! Precomputed quality counts of Silver tables, so that queries need not compute them.

use lakewright_proto::{RunId, ShardId};
use serde::{Deserialize, Serialize};

use super::ingest::EntityCounts;

/// Dead letters that a user has dismissed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dismissal {
    /// The shard of their records.
    pub shard: ShardId,
    /// The run that rejected them.
    pub run: RunId,
    /// The entity that rejected them, or an empty string.
    pub entity: String,
    /// Their offsets, as ascending (first, count) ranges.
    pub ranges: Vec<(u64, u64)>,
}

impl Dismissal {
    /// Describes dismissals for the audit log.
    pub fn describe(all: &[Self]) -> String {
        let count: u64 = all.iter().flat_map(|d| &d.ranges).map(|(_, count)| count).sum();
        let first = all.first().and_then(|d| Some(format!("{}/{}", d.shard, d.ranges.first()?.0)));
        match (count, first.unwrap_or_default()) {
            (1, address) => format!("dismiss dead letter {address}"),
            (_, address) => format!("dismiss {count} dead letters, starting at {address}"),
        }
    }
}

/// A Silver table's latest validation summary.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QualitySummary {
    /// The last run that ingested records. Its ledger holds their counts.
    pub run: RunId,
    /// Its rejected records that replays have accepted since.
    #[serde(rename = "mended")]
    pub replayed: EntityCounts,
    /// Dead letters of all runs that no replay has accepted.
    pub open_letters: u64,
    /// How many of those were closed in another way when they were last counted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resolved: Option<u64>,
}

impl QualitySummary {
    /// Creates an empty summary.
    pub fn new(run: RunId) -> Self {
        Self { run, replayed: EntityCounts::default(), open_letters: 0, resolved: None }
    }

    /// Returns the number of dead letters that need attention.
    pub fn unresolved(&self) -> u64 {
        self.open_letters.saturating_sub(self.resolved.unwrap_or(0))
    }

    /// Adds the counts of a commit from the source.
    pub fn record_commit(&mut self, run: RunId, checked: &EntityCounts) {
        if self.run != run {
            self.run = run;
            self.replayed = EntityCounts::default();
        }
        self.open_letters += checked.rejected;
    }

    /// Adds the counts of a dead-letter replay.
    pub fn record_replay(&mut self, of: Option<RunId>, checked: &EntityCounts) {
        if of == Some(self.run) {
            self.replayed.accepted += checked.accepted;
            self.replayed.flagged += checked.flagged;
        }
        self.open_letters = self.open_letters.saturating_sub(checked.accepted);
    }
}

/// Returns the valid and total record counts. A record is valid if `failed_rules` is empty.
pub fn valid_counts(checked: &EntityCounts, replayed: &EntityCounts) -> (u64, u64) {
    let all = checked.total();
    let good = checked.accepted.saturating_sub(checked.flagged)
        + replayed.accepted.saturating_sub(replayed.flagged);
    (good.min(all), all)
}
