//! The definitions and the lineage of SQL tables, and the masks of their columns.

use std::collections::BTreeSet;

use lakewright_proto::TableId;
use serde::{Deserialize, Serialize};

use super::AccessRules;

/// A table that SQL created.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TableRecord {
    /// Outlasts a rename and a rewrite, unlike the ID of the Gold table.
    pub id: TableId,
    /// The name of the Gold table that has its files.
    pub key: String,
    /// Its name, columns, constraints, defaults, sequences and revision, as JSON.
    pub definition: String,
    /// The catalog version of the last change to its rows or definition. `apply` sets it.
    pub version: u64,
}

/// Names a [`LineageRecord`] by the ID of the Gold table and a digest of the content.
pub type LineageKey = (TableId, String);

/// Where the rows of a SQL table came from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineageRecord {
    /// The origins of the columns and the queries that supplied rows, as JSON.
    pub content: String,
    /// Catalog time of its first commit.
    pub created_at: i64,
}

/// The catalog versions at which a tenant's SQL tables last changed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordVersions {
    /// The last change of any kind.
    pub any: u64,
    /// The last change that did more than insert, update or delete rows.
    pub definitions: u64,
}

/// A column of a SQL table. Like a policy, its mask belongs to the name, because scripts replace
/// tables, and because copies outlast them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ColumnName {
    /// The table's schema.
    pub schema: String,
    /// The table's name in that schema.
    pub table: String,
    /// The column.
    pub column: String,
}

impl ColumnName {
    /// Names a column of the table with this schema and name.
    pub fn new((schema, table): (&str, &str), column: &str) -> Self {
        Self { schema: schema.to_owned(), table: table.to_owned(), column: column.to_owned() }
    }

    /// Returns the table's schema and name.
    pub fn address(&self) -> (&str, &str) {
        (&self.schema, &self.table)
    }
}

/// A column that gets another name, or whose table does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ColumnRename {
    /// The name that it had.
    pub from: ColumnName,
    /// The name that it gets.
    pub to: ColumnName,
}

/// How masks follow one commit.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MaskSuccession {
    /// The columns that get a mask because their values may be those of a masked column.
    pub adopted: BTreeSet<ColumnName>,
    /// The renamed columns.
    pub renamed: Vec<ColumnRename>,
}

impl AccessRules {
    /// Applies the changes of one commit. A former name keeps its mask, for the earlier copies.
    pub fn follow_masks(&mut self, succession: &MaskSuccession) {
        self.table_masks.extend(succession.adopted.iter().cloned());
        let masked =
            succession.renamed.iter().filter(|rename| self.table_masks.contains(&rename.from));
        let names = Vec::from_iter(masked.map(|rename| rename.to.clone()));
        self.table_masks.extend(names);
    }

    /// Returns the masked columns under a table's schema and name.
    pub fn masks_on(&self, address: (&str, &str)) -> Vec<&ColumnName> {
        let from = self.table_masks.range(ColumnName::new(address, "")..);
        from.take_while(|entry| entry.address() == address).collect()
    }
}
