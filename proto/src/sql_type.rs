//! PostgreSQL types that share another type's storage but behave differently in queries.

use std::collections::HashMap;
use std::fmt;

use serde::{Deserialize, Serialize};

/// PostgreSQL's limit on the length of `char(n)`.
const MAX_LENGTH: u32 = 10_485_760;

/// The type that queries give a stored column.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SqlType {
    /// A 16-bit integer, stored in 64 bits.
    SmallInt,
    /// A 32-bit integer, stored in 64 bits.
    Integer,
    /// A decimal without a declared scale.
    Numeric,
    /// A string that is padded to this length, stored without the padding. With the length 0,
    /// which is `bpchar`, it is never padded.
    Char(u32),
    /// A 32-bit float, stored in 64 bits.
    Real,
    /// A string with a maximum length, which is not recorded.
    Varchar,
    /// A UUID, stored as a string.
    Uuid,
    /// The address of a row, stored as a string.
    Tid,
    /// `json`, stored as a string.
    Json,
    /// `jsonb`, stored as a string.
    Jsonb,
    /// An enum with its labels in order, stored as a string.
    Enum(Vec<String>),
}

/// Parses a list such as `'a', 'it''s'`.
fn labels(mut rest: &str) -> Option<Vec<String>> {
    let mut labels = Vec::new();
    loop {
        let mut parts = Vec::new();
        rest = rest.trim_start();
        while let Some(quoted) = rest.strip_prefix('\'') {
            let (part, after) = quoted.split_once('\'')?;
            parts.push(part);
            rest = after;
        }
        labels.push((!parts.is_empty()).then(|| parts.join("'"))?);
        if rest.trim().is_empty() {
            return Some(labels);
        }
        rest = rest.trim_start().strip_prefix(',')?;
    }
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
            "bpchar" => Some(Self::Char(0)),
            "real" => Some(Self::Real),
            "varchar" => Some(Self::Varchar),
            "uuid" => Some(Self::Uuid),
            "tid" => Some(Self::Tid),
            "json" => Some(Self::Json),
            "jsonb" => Some(Self::Jsonb),
            _ => {
                if let Some(list) = name.strip_prefix("enum(") {
                    return labels(list.strip_suffix(')')?).map(Self::Enum);
                }
                let length = name.strip_prefix("char(")?.strip_suffix(')')?.parse().ok()?;
                (1..=MAX_LENGTH).contains(&length).then_some(Self::Char(length))
            }
        }
    }

    /// Returns the name in `pg_type`.
    pub fn pg_name(&self) -> &'static str {
        match self {
            Self::SmallInt => "int2",
            Self::Integer => "int4",
            Self::Numeric => "numeric",
            Self::Char(_) => "bpchar",
            Self::Real => "float4",
            Self::Varchar => "varchar",
            Self::Uuid => "uuid",
            Self::Tid => "tid",
            Self::Json => "json",
            Self::Jsonb => "jsonb",
            Self::Enum(_) => "text",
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
            Self::Char(length @ 1..) => write!(f, "char({length})"),
            Self::Enum(labels) => {
                let escaped: Vec<_> =
                    labels.iter().map(|label| label.replace('\'', "''")).collect();
                write!(f, "enum('{}')", escaped.join("', '"))
            }
            other => f.write_str(other.pg_name()),
        }
    }
}
