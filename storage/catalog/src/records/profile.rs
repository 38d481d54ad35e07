//! Data profiles of runs, a few KiB each, and their history.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// Maximum columns with null counts.
pub const MAX_COLUMNS: usize = 128;
/// Maximum numeric columns with a tracked magnitude.
pub const MAX_AMOUNTS: usize = 24;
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
    /// The sizes of the numbers in columns without PII. Stored from level 20.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub magnitudes: BTreeMap<String, Magnitude>,
}

/// The geometric mean of a column's non-zero numbers, which a few large ones hardly move.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Magnitude {
    /// The numbers counted.
    pub count: u64,
    /// The sum of their logarithms.
    pub sum: u64,
}

impl Magnitude {
    /// The amount by which a logarithm grows when its number doubles.
    pub const DOUBLING: u64 = 16;

    /// Measures some numbers. The exponent and four more bits of a float serve as its logarithm.
    pub fn of(numbers: impl Iterator<Item = f64>) -> Self {
        numbers.filter(|number| number.is_normal()).fold(Self::default(), |all, number| Self {
            count: all.count + 1,
            sum: all.sum + (number.abs().to_bits() >> 48),
        })
    }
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
        for (column, more) in &other.magnitudes {
            if self.magnitudes.len() < MAX_AMOUNTS || self.magnitudes.contains_key(column) {
                let total = self.magnitudes.entry(column.clone()).or_default();
                *total = Magnitude { count: total.count + more.count, sum: total.sum + more.sum };
            }
        }
        for (column, values) in &other.values {
            if self.values.len() < MAX_ENUMS || self.values.contains_key(column) {
                let distinct = self.values.entry(column.clone()).or_default();
                values.seen.iter().for_each(|v| distinct.insert(v));
                if values.many {
                    *distinct = Distinct { many: true, ..Distinct::default() };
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
    /// The mean logarithms of numeric columns, oldest first.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub magnitudes: BTreeMap<String, Vec<u64>>,
    /// The last deliveries, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub receipts: Vec<Receipt>,
}

/// A delivery that one run, or several in a row, received between empty ones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Receipt {
    /// The number of the last of those runs.
    pub run: u64,
    /// When it ended, in microseconds since 1970.
    pub at: i64,
    /// The records of all of them.
    pub records: u64,
    /// Whether the next delivery has been reported as missing.
    pub is_next_overdue: bool,
}

/// The values that an enum column had in the last runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownValues {
    /// Runs that had the column.
    pub runs: u64,
    /// Each value with the number of the last run that had it.
    pub last: BTreeMap<String, u64>,
}
