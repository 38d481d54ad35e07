//! Data profiles of runs, a few KiB each, and their history.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// Maximum columns with null counts.
pub const MAX_COLUMNS: usize = 128;
/// Maximum enum columns with tracked values.
pub const MAX_ENUMS: usize = 24;
/// Maximum distinct values for a column to count as an enum.
pub const MAX_VALUES: usize = 32;
/// Maximum total size of one column's tracked values.
pub const MAX_VALUE_BYTES: usize = 512;

/// The distinct values of an enum column.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Distinct {
    /// The values. Empty if there are too many.
    pub seen: BTreeSet<String>,
    /// There were too many to keep.
    #[serde(default)]
    pub many: bool,
}

impl Distinct {
    /// Adds a value, and stops tracking if a limit is exceeded.
    pub fn insert(&mut self, value: &str) {
        if self.many || self.seen.contains(value) {
            return;
        }
        self.seen.insert(value.to_owned());
        if self.seen.len() > MAX_VALUES
            || self.seen.iter().map(String::len).sum::<usize>() > MAX_VALUE_BYTES
        {
            self.seen.clear();
            self.many = true;
        }
    }
}

/// Statistics of an entity's accepted records in a batch, commit or run. Deletes are excluded
/// because they contain only a key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntityProfile {
    /// Records.
    pub rows: u64,
    /// Null counts by column.
    pub nulls: BTreeMap<String, u64>,
    /// Values of enum columns without PII.
    pub values: BTreeMap<String, Distinct>,
}

impl EntityProfile {
    /// Merges another profile into this one.
    pub fn add(&mut self, other: &Self) {
        self.rows += other.rows;
        for (column, nulls) in &other.nulls {
            if self.nulls.len() < MAX_COLUMNS || self.nulls.contains_key(column) {
                *self.nulls.entry(column.clone()).or_default() += nulls;
            }
        }
        for (column, values) in &other.values {
            if self.values.len() < MAX_ENUMS || self.values.contains_key(column) {
                let own = self.values.entry(column.clone()).or_default();
                values.seen.iter().for_each(|v| own.insert(v));
                if values.many {
                    *own = Distinct { many: true, ..Distinct::default() };
                }
            }
        }
    }
}

/// Statistics of a connector's recent runs for one entity.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct History {
    /// The stream that feeds the entity.
    pub stream: String,
    /// Runs so far.
    pub runs: u64,
    /// Records of the last runs, oldest first.
    pub volumes: Vec<u64>,
    /// Rejection rates in parts per million, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rejects: Vec<u64>,
    /// Null rates by column in parts per million, oldest first.
    pub shares: BTreeMap<String, Vec<u64>>,
    /// Values of enum columns.
    pub values: BTreeMap<String, KnownValues>,
}

/// The values that an enum column had in the last runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownValues {
    /// Runs that had the column.
    pub runs: u64,
    /// Each value with the number of the last run that had it.
    pub last: BTreeMap<String, u64>,
}
