//! PostgreSQL types that share another type's storage but behave differently in queries.

use std::collections::HashMap;
use std::fmt;

/// PostgreSQL's limit on the length of `char(n)`.
const MAX_LENGTH: u32 = 10_485_760;

/// The type that queries give a stored column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SqlType {
    /// A 16-bit integer, stored in 64 bits.
    SmallInt,
    /// A 32-bit integer, stored in 64 bits.
    Integer,
    /// A decimal without a declared scale.
    Numeric,
    /// A string that is padded to this length, stored without the padding.
    Char(u32),
    /// A 32-bit float, stored in 64 bits.
    Real,
    /// A string with a maximum length, which is not recorded.
    Varchar,
    /// A UUID, stored as a string.
    Uuid,
    /// `json`, stored as a string.
    Json,
    /// `jsonb`, stored as a string.
    Jsonb,
}

impl SqlType {
    /// The key in a stored column's metadata.
    pub const KEY: &'static str = "lakewright.sql_type";

    /// Parses the name that packs and metadata use.
    pub fn parse(name: &str) -> Option<Self> {
        match name {
            "smallint" => Some(Self::SmallInt),
            "integer" => Some(Self::Integer),
            "numeric" => Some(Self::Numeric),
            "real" => Some(Self::Real),
            "varchar" => Some(Self::Varchar),
            "uuid" => Some(Self::Uuid),
            "json" => Some(Self::Json),
            "jsonb" => Some(Self::Jsonb),
            _ => {
                let length = name.strip_prefix("char(")?.strip_suffix(')')?.parse().ok()?;
                (1..=MAX_LENGTH).contains(&length).then_some(Self::Char(length))
            }
        }
    }

    /// Returns the name in `pg_type`.
    pub fn pg_name(self) -> &'static str {
        match self {
            Self::SmallInt => "int2",
            Self::Integer => "int4",
            Self::Numeric => "numeric",
            Self::Char(_) => "bpchar",
            Self::Real => "float4",
            Self::Varchar => "varchar",
            Self::Uuid => "uuid",
            Self::Json => "json",
            Self::Jsonb => "jsonb",
        }
    }

    /// Reads the type from a stored column's metadata.
    pub fn of(metadata: &HashMap<String, String>) -> Option<Self> {
        Self::parse(metadata.get(Self::KEY)?)
    }
}

impl fmt::Display for SqlType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SmallInt => f.write_str("smallint"),
            Self::Integer => f.write_str("integer"),
            Self::Real => f.write_str("real"),
            Self::Char(length) => write!(f, "char({length})"),
            other => f.write_str(other.pg_name()),
        }
    }
}
