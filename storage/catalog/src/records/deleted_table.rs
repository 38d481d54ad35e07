//! What a deletion takes from a table, so that it can be undone while the table's files exist.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::{ConnectorId, TableId};
use serde::{Deserialize, Serialize};

use super::{AccessRules, Arrival, QualitySummary, RecordSet, Securable, Table};

/// A deleted table that can be brought back. The records under its ID are kept as long as this.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeletedTable {
    /// The table as it was.
    pub table: Table,
    /// Microseconds since 1970.
    pub deleted_at: i64,
    /// Whether a pinned pack defined it.
    pub was_pinned: bool,
    /// Its definition, if SQL created it.
    pub sql: Option<SqlTable>,
    /// The connector of `load`, which was deleted with it.
    pub connector: Option<ConnectorId>,
    /// The Bronze records that were in effect.
    pub records: RecordSet,
    /// Those of them that the deletion withdrew.
    pub withdrawn: RecordSet,
    /// Its grants, including default ones, its row policies and its masks.
    pub rules: AccessRules,
    /// The Silver tables that those policies read, by `schema.name`.
    pub policy_inputs: BTreeMap<String, TableId>,
    /// The groups whose presets had been applied to it.
    pub presets: BTreeSet<String>,
    /// The last arrival of records.
    pub arrival: Option<Arrival>,
    /// The summary of its last run.
    pub quality: Option<QualitySummary>,
    /// For a child table, the ancestor with which it was deleted and returns. Written from level 27.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deleted_with: Option<TableId>,
}

/// A table that SQL created, whose Gold table is named after its key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SqlTable {
    /// Its schema.
    pub schema: String,
    /// Its name in that schema.
    pub name: String,
    /// Its definition, as JSON.
    pub definition: String,
}

impl DeletedTable {
    /// Returns the schema and the name that users know.
    pub fn address(&self) -> (&str, &str) {
        match &self.sql {
            Some(sql) => (sql.schema.as_str(), sql.name.as_str()),
            None => (self.table.layer.as_str(), self.table.name.as_str()),
        }
    }

    /// Returns `schema.name`.
    pub fn qualified(&self) -> String {
        format!("{}.{}", self.address().0, self.address().1)
    }

    pub(crate) fn securable(&self) -> Securable {
        Securable::Table(self.address().0.to_owned(), self.address().1.to_owned())
    }

    /// Returns whether an ID is that of the table or of its changes.
    pub fn includes(&self, id: TableId) -> bool {
        self.table.id == id || self.table.changes == Some(id)
    }
}
