//! Column statistics of a data file. They include deleted rows, so they can exclude a file from a
//! scan but cannot answer a query.

use arrow_schema::{DataType, TimeUnit};
use serde::{Deserialize, Serialize};

/// The statistics of one column in one file. They contain no text values.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ColumnSummary {
    /// The column's name.
    #[serde(rename = "c")]
    pub column: String,
    /// The estimated number of distinct values.
    #[serde(rename = "d")]
    pub distinct: u64,
    /// The number of nulls.
    #[serde(rename = "n")]
    pub nulls: u64,
    /// The average size of a value in bytes.
    #[serde(rename = "w")]
    pub width: u32,
    /// Inclusive bounds of all values.
    #[serde(rename = "b", default, skip_serializing_if = "Option::is_none")]
    pub bounds: Option<(Unit, i64, i64)>,
}

/// The unit of a column's bounds. Widening a column can change it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Unit {
    /// A number with this many decimal places.
    Scale(i8),
    /// Days since 1970.
    Days,
    /// Microseconds since 1970.
    Micros,
}

impl Unit {
    /// Returns the unit of a type, or `None` if its columns have no bounds.
    pub fn of(data_type: &DataType) -> Option<Self> {
        match data_type {
            DataType::Int32 | DataType::Int64 => Some(Self::Scale(0)),
            DataType::Decimal128(_, scale) => Some(Self::Scale(*scale)),
            DataType::Date32 => Some(Self::Days),
            DataType::Timestamp(TimeUnit::Microsecond, _) => Some(Self::Micros),
            _ => None,
        }
    }
}

impl ColumnSummary {
    /// Returns the bounds if they are valid for the column's current type.
    pub fn bounds_as(&self, data_type: &DataType) -> Option<(i64, i64)> {
        let (unit, low, high) = self.bounds?;
        (Unit::of(data_type)? == unit).then_some((low, high))
    }
}
