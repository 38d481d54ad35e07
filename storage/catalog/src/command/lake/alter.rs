//! The command that drops or renames a table of a pinned pack, or brings back a deleted table.

use std::fmt;

use lakewright_proto::{ConnectorId, TableId, TenantId};
use serde::{Deserialize, Serialize};

use crate::command::TableSpec;

/// Changes a Silver table and its pack in one step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AlterTable {
    /// The tenant.
    pub tenant: TenantId,
    /// The table.
    pub table: TableId,
    /// The name that it must still have.
    pub name: String,
    /// The change.
    pub change: TableChange,
}

/// A change to a table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TableChange {
    /// Drops the table.
    Drop(PackSwap),
    /// Gives the table this name.
    Rename(String, PackSwap),
    /// Makes earlier erasures also apply to the name that a column is about to get.
    ExtendErasures {
        /// The column.
        column: String,
        /// Its new name.
        to: String,
    },
    /// Brings back the deleted table and the child tables that were deleted with it, with their
    /// definitions if a pinned pack had them.
    Undelete(Option<PackReturn>),
    /// Records that the column with this ID has both dates and instants at midnight UTC.
    MixMidnights(i32),
    /// Drops the table and these child tables, each of which precedes its parent.
    DropWithChildren(PackSwap, Vec<TableId>),
}

/// The pack version that defines an undeleted table again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PackReturn {
    /// The version that must still be pinned under the pack's name, if any.
    pub old: Option<String>,
    /// The stored version to pin.
    pub new: String,
    /// The tables of that version.
    pub tables: Vec<TableSpec>,
}

/// The changes that accompany the drop or renaming of a table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PackSwap {
    /// The pack version to unpin, which must still be pinned.
    pub old: String,
    /// The stored version to pin, unless nothing is left of the pack.
    pub new: Option<String>,
    /// The tables of that version.
    pub tables: Vec<TableSpec>,
    /// The search indexes that the pack no longer defines.
    pub indexes: Vec<String>,
    /// The connector of `load`, which is deleted or renamed with the table.
    pub connector: Option<ConnectorId>,
}

impl fmt::Display for AlterTable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { table, name, .. } = self;
        match &self.change {
            TableChange::Drop(_) => write!(f, "delete table {table} (silver.{name})"),
            TableChange::DropWithChildren(_, children) => {
                write!(
                    f,
                    "delete table {table} (silver.{name}) and {} child tables",
                    children.len()
                )
            }
            TableChange::Undelete(_) => write!(f, "undelete table {table} ({name})"),
            TableChange::MixMidnights(id) => {
                write!(f, "mark the midnights of column {id} of {name} as ambiguous")
            }
            TableChange::Rename(to, _) => write!(f, "rename table {name} to {to}"),
            TableChange::ExtendErasures { column, to } => {
                write!(f, "extend erasures from {name}.{column} to {name}.{to}")
            }
        }
    }
}
