//! The types that columns are given.

use std::fmt;

/// Digits of a decimal at most.
pub(super) const DIGITS: u8 = 38;

/// A column's type, as packs write it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Text.
    Text,
    /// A whole number.
    Int,
    /// An exact number with so many decimals, and so many digits in all.
    Decimal(u8, u8),
    /// A floating-point number.
    Float,
    /// True or false.
    Bool,
    /// A day.
    Date,
    /// An instant.
    Timestamp,
    /// An object or a list.
    Json,
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Text => f.write_str("string"),
            Self::Int => f.write_str("int64"),
            Self::Decimal(scale, digits) => write!(f, "decimal({digits},{scale})"),
            Self::Float => f.write_str("float64"),
            Self::Bool => f.write_str("bool"),
            Self::Date => f.write_str("date"),
            Self::Timestamp => f.write_str("timestamp"),
            Self::Json => f.write_str("jsonb"),
        }
    }
}
