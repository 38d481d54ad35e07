//! What inference or the user has decided about an entity.

use serde::{Deserialize, Serialize};

/// How inference treats objects and lists.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Nested {
    /// Each is one `jsonb` column.
    #[default]
    Json,
    /// The fields of objects also become columns.
    Columns,
    /// Lists also become child tables.
    Tables,
}

impl Nested {
    /// Returns the name in packs and options.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Json => "json",
            Self::Columns => "columns",
            Self::Tables => "tables",
        }
    }

    /// Parses an option, which is `None` if it is empty.
    pub fn parse(name: &str) -> Result<Option<Self>, lakewright_proto::Error> {
        match [Self::Json, Self::Columns, Self::Tables].into_iter().find(|n| n.as_str() == name) {
            None if !name.is_empty() => {
                Err(lakewright_proto::invalid("--nested must be json, columns or tables"))
            }
            decisions => Ok(decisions),
        }
    }
}

/// Who chose a key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum KeyOrigin {
    /// The author of the pack.
    #[default]
    Written,
    /// The user or the source, in an inferred pack.
    Declared,
    /// Inference.
    Guessed,
}

/// Who chose a column's type.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum TypeOrigin {
    /// The author of the pack. A load does not change the column.
    #[default]
    Written,
    /// Inference, which may widen the type or infer it again.
    Inferred,
    /// The user. The type widens rather than lose a value.
    Declared,
    /// The user, who accepted null for the values that do not fit.
    Fixed,
}

/// The decisions about one entity.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Decisions {
    /// Whether inference wrote the entity, even if it was edited since.
    pub is_inferred: bool,
    /// Whether connectors adapt it to their source.
    pub follows: bool,
    /// Who chose the key.
    pub key: KeyOrigin,
    /// Whether the key is a placeholder for the connector's `row_keys`.
    pub is_positional: bool,
    /// What inference makes of objects and lists.
    pub nested: Nested,
    /// Who chose the type of each column.
    pub(super) types: Vec<TypeOrigin>,
}
