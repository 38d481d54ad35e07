//! The snapshots and schemas that one metadata file passes on to the next.

use std::collections::BTreeMap;

use iceberg::spec::Schema;
use lakewright_catalog::records::{SNAPSHOT_GRACE_US, SnapshotPin};
use lakewright_storage::error::Result;
use serde::{Deserialize, Serialize};

use crate::error::invalid;
use crate::schema::evolves;

/// The newest snapshots that are all kept. Of the older ones, one is kept for each hour.
const RECENT: usize = 60;
const HOUR_MS: i64 = 3_600_000;
/// The summary property that holds the catalog time of a snapshot.
pub(super) const CATALOG_TIME: &str = "lakewright.catalog-time";

#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) struct Snapshot {
    pub(super) snapshot_id: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) parent_snapshot_id: Option<i64>,
    pub(super) sequence_number: i64,
    pub(super) timestamp_ms: i64,
    pub(super) manifest_list: String,
    pub(super) summary: BTreeMap<String, String>,
    pub(super) schema_id: i32,
}

impl Snapshot {
    pub(super) fn pin(&self) -> SnapshotPin {
        let at = self.summary.get(CATALOG_TIME).and_then(|at| at.parse().ok());
        SnapshotPin { version: self.snapshot_id.unsigned_abs(), at: at.unwrap_or(0) }
    }
}

/// Both lists are ordered from oldest to newest.
#[derive(Default, Deserialize)]
pub(super) struct History {
    pub(super) schemas: Vec<Schema>,
    pub(super) snapshots: Vec<Snapshot>,
}

impl History {
    /// Makes a schema the current one and returns it with its ID. A change that Iceberg forbids
    /// ends all snapshots.
    pub(super) fn adopt(&mut self, schema: Schema) -> Result<Schema> {
        let mut id = 0;
        if let Some(last) = self.schemas.last() {
            if last.as_struct() == schema.as_struct() {
                return Ok(last.clone());
            }
            if !evolves(last, &schema) {
                self.snapshots.clear();
            }
            id = last.schema_id() + 1;
        }
        let schema = schema.into_builder().with_schema_id(id).build().map_err(invalid)?;
        self.schemas.push(schema.clone());
        Ok(schema)
    }

    /// Thins out the snapshots, and removes those that were superseded a day ago.
    pub(super) fn expire(&mut self, now_us: i64) {
        let cutoff = (now_us - SNAPSHOT_GRACE_US) / 1_000;
        let old = self.snapshots.partition_point(|s| s.timestamp_ms <= cutoff);
        self.snapshots.drain(..old.saturating_sub(1));
        let recent = self.snapshots.split_off(self.snapshots.len().saturating_sub(RECENT));
        self.snapshots.dedup_by_key(|s| s.timestamp_ms / HOUR_MS);
        self.snapshots.extend(recent);
        self.schemas
            .retain(|schema| self.snapshots.iter().any(|s| s.schema_id == schema.schema_id()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_an_hour_by_the_minute_and_a_day_by_the_hour() {
        let mut history = History::default();
        let end = 72 * 60;
        for minute in 0..=end {
            history
                .snapshots
                .push(Snapshot { timestamp_ms: minute * 60_000, ..Snapshot::default() });
            history.expire(minute * 60_000_000);
        }
        let kept: Vec<i64> = history.snapshots.iter().map(|s| s.timestamp_ms / 60_000).collect();
        let expected: Vec<i64> = (48..72).map(|hour| hour * 60).chain(end - 59..=end).collect();
        assert_eq!(kept, expected);
        history.expire(end * 60_000_000 + SNAPSHOT_GRACE_US);
        assert_eq!(history.snapshots.len(), 1);
    }
}
