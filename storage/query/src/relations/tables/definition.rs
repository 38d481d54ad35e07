//! What a SQL table's definition has beyond its columns.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// A table. Its queries are kept only in the pack that its build names.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SavedTable {
    /// Changes with the rows, so that a concurrent replacement conflicts.
    pub revision: String,
    /// The SQL types of the columns. Those that were not declared are empty or missing.
    pub types: Vec<String>,
    pub constraints: Vec<Constraint>,
    /// The Silver table into which its inserted rows were loaded.
    pub seed: Option<String>,
    /// The digest of the query that created it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub query: Option<String>,
    /// The expressions of `DEFAULT`, by column.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub defaults: BTreeMap<String, String>,
    /// The last value of each `serial` column.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub sequences: BTreeMap<String, i64>,
    /// The constraints that have a name, including unique indexes.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub named: BTreeMap<String, NamedConstraint>,
    #[serde(skip)]
    pub on_commit: OnCommit,
}

impl SavedTable {
    /// Returns whether every column has a declared type.
    pub fn is_declared(&self) -> bool {
        !self.types.is_empty() && !self.types.contains(&String::new())
    }
}

/// What a commit does to a temporary table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum OnCommit {
    #[default]
    Preserve,
    DeleteRows,
    Drop,
}

/// A condition or a list of expressions, in SQL.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Constraint {
    Check(String),
    Unique(Vec<String>),
    /// `target` is the ID of a unique constraint, whose order the columns have.
    Foreign {
        columns: Vec<String>,
        target: String,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct NamedConstraint {
    pub id: String,
    pub constraint: Constraint,
    pub is_primary: bool,
}
