//! The types by which the parts of a key are compared.

use serde::{Deserialize, Serialize};

/// A type whose values have several spellings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum KeyKind {
    /// An integer.
    Int,
    /// A decimal with this scale.
    Decimal(i8),
    /// A floating-point number.
    Float,
    /// A boolean.
    Bool,
    /// A date.
    Date,
    /// A timestamp.
    Timestamp,
    /// A time of day.
    Time,
    /// An interval.
    Interval,
}

/// The type of the column that reads one part of a key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyType {
    /// The part's path, without fallbacks.
    pub path: String,
    /// The column's type.
    pub kind: KeyKind,
    /// The column's `format`.
    pub format: Option<String>,
    /// The column's `zone`.
    pub zone: Option<String>,
}
