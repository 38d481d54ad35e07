//! The settings of an entity and its columns, in the order in which they are written.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_yaml_ng::Mapping;

use crate::pack::decisions::TypeOrigin;
use crate::pack::entity::OnError;
use crate::pack::origin::is_default;

/// A column. Its path is written before its type, so that its layout states no decision.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub struct ColumnDraft {
    /// Its name.
    pub name: String,
    /// The path that it reads.
    #[serde(default, skip_serializing_if = "is_default")]
    pub from: Option<String>,
    /// Its type.
    #[serde(flatten)]
    pub typed: ColumnType,
    /// The fields that it reads only because it was renamed.
    #[serde(default, skip_serializing_if = "is_default")]
    pub aliases: Vec<String>,
    /// The lookup and the column that it copies, as `LOOKUP.COLUMN`.
    #[serde(default, skip_serializing_if = "is_default")]
    pub lookup: Option<String>,
    /// The columns from which it is computed.
    #[serde(default, skip_serializing_if = "is_default")]
    pub first_of: Vec<Choice>,
    /// The column with its currency.
    #[serde(default, skip_serializing_if = "is_default")]
    pub currency: Option<String>,
    /// The column with the day of its exchange rate.
    #[serde(default, skip_serializing_if = "is_default")]
    pub rates_at: Option<String>,
    /// The column that it refers to, as `TABLE.COLUMN`.
    #[serde(default, skip_serializing_if = "is_default")]
    pub references: Option<String>,
    /// Its description.
    #[serde(default, skip_serializing_if = "is_default")]
    pub description: Option<String>,
    /// The settings that no command changes.
    #[serde(flatten)]
    pub other: Mapping,
}

/// A column's type, and the settings that change with it.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub struct ColumnType {
    /// The name of the type.
    #[serde(rename = "type")]
    pub kind: String,
    /// The format of the source's values.
    #[serde(default, skip_serializing_if = "is_default")]
    pub format: Option<String>,
    /// The time zone of times without an offset.
    #[serde(default, skip_serializing_if = "is_default")]
    pub zone: Option<String>,
    /// The treatment of a value that does not fit.
    #[serde(default, skip_serializing_if = "is_default")]
    pub on_error: Option<OnError>,
    /// The currency symbol or other unit of the values.
    #[serde(default, skip_serializing_if = "is_default")]
    pub unit: Option<String>,
    /// Whether a time at midnight UTC counts as a date.
    #[serde(default, skip_serializing_if = "is_default")]
    pub dates: Option<bool>,
    /// The type that SQL clients see.
    #[serde(default, skip_serializing_if = "is_default")]
    pub sql_type: Option<String>,
    /// Who chose the type.
    #[serde(default, skip_serializing_if = "is_default")]
    pub origin: TypeOrigin,
}

/// One source of a computed column.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub struct Choice {
    /// The column.
    pub field: String,
    /// The column by which it is multiplied.
    #[serde(default, skip_serializing_if = "is_default")]
    pub times: Option<String>,
    /// The column with its currency.
    #[serde(default, skip_serializing_if = "is_default")]
    pub currency: Option<String>,
    /// The settings that no command changes.
    #[serde(flatten)]
    pub other: Mapping,
}

/// The key of an entity.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub struct Key {
    /// The first path.
    #[serde(default, skip_serializing_if = "is_default")]
    pub path: Option<String>,
    /// The remaining paths.
    #[serde(default, skip_serializing_if = "is_default")]
    pub and: Vec<String>,
    /// Whether every record is a row.
    #[serde(default, skip_serializing_if = "is_default")]
    pub per_record: bool,
    /// Whether the key may replace that of a table with rows.
    #[serde(default, skip_serializing_if = "is_default")]
    pub rekey: bool,
    /// The settings that no command changes.
    #[serde(flatten)]
    pub other: Mapping,
}

/// The version of an entity.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub struct Version {
    /// Its path.
    pub path: String,
    /// Whether a record may lack it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub optional: bool,
    /// The name of its type.
    #[serde(rename = "type")]
    pub kind: String,
    /// The path that orders the records without it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub older: Option<String>,
    /// The path that orders the records with equal versions.
    #[serde(default, skip_serializing_if = "is_default")]
    pub then: Option<String>,
}

/// The field that states a record's operation.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub struct Operation {
    /// Its path.
    pub path: String,
    /// The values that delete a row.
    #[serde(default, skip_serializing_if = "is_default")]
    pub delete: Vec<String>,
    /// The settings that no command changes.
    #[serde(flatten)]
    pub other: Mapping,
}

/// The field that selects the records of an entity.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub struct Only {
    /// Its path.
    pub path: String,
    /// The settings that no command changes.
    #[serde(flatten)]
    pub other: Mapping,
}

/// A validation rule.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub struct Rule {
    /// Its name.
    pub name: String,
    /// The name of its type.
    #[serde(rename = "type")]
    pub kind: String,
    /// The columns that must have values.
    #[serde(default, skip_serializing_if = "is_default")]
    pub required: Option<Vec<String>>,
    /// The path that it checks.
    #[serde(default, skip_serializing_if = "is_default")]
    pub path: Option<String>,
    /// The column that it checks.
    #[serde(default, skip_serializing_if = "is_default")]
    pub field: Option<String>,
    /// The settings that no command changes.
    #[serde(flatten)]
    pub other: Mapping,
}

/// A lookup in other tables.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub struct Lookup {
    /// Its name.
    pub name: String,
    /// Its joins.
    pub steps: Vec<Step>,
    /// The column that chooses among several rows.
    #[serde(default, skip_serializing_if = "is_default")]
    pub latest: Option<String>,
}

/// One join of a lookup.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub struct Step {
    /// The joined table.
    pub table: String,
    /// Its columns, each with that of the previous table.
    pub on: BTreeMap<String, String>,
}

impl ColumnDraft {
    /// Returns a column that inference has chosen.
    pub fn inferred(name: String, from: String, kind: String) -> Self {
        let typed = ColumnType { kind, origin: TypeOrigin::Inferred, ..ColumnType::default() };
        Self { name, from: Some(from), typed, ..Self::default() }
    }
}

impl Key {
    /// Returns the key with these paths. Without any, each record is a row.
    pub fn of(paths: &[String]) -> Self {
        match paths.split_first() {
            Some((first, and)) => {
                Self { path: Some(first.clone()), and: and.to_vec(), ..Self::default() }
            }
            None => Self { per_record: true, ..Self::default() },
        }
    }
}
