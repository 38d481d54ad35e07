//! Missing and damaged objects, and the state of their repair.

use lakewright_proto::{TableId, TenantId};
use lakewright_storage::damage::ObjectKind;
use lakewright_storage::table::RecordSet;
use serde::{Deserialize, Serialize};

use super::archive::RawKey;

/// The tenant, table and path of a damaged object.
pub type DamageKey = (TenantId, TableId, String);

/// What an object contains, which decides how it is repaired.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Contents {
    /// Rows, deletions or index entries of a Silver table.
    Silver,
    /// A part of the current build of a mart or search index.
    Build,
    /// A part of an Iceberg table.
    Publication,
    /// Bronze records.
    Records(RecordSet),
    /// The list of a table's older files.
    FileList,
    /// Archived catalog records, up to this key.
    Archive(RawKey),
    /// Anything else that cannot be derived.
    Original,
}

/// An object that is missing or fails its checksum.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Damage {
    /// Its tenant, or the system tenant.
    pub tenant: TenantId,
    /// Its table, or [`Self::NO_TABLE`].
    pub table: TableId,
    /// Its key in the lake.
    pub path: String,
    /// What it contains.
    pub contents: Contents,
    /// What is wrong with it.
    pub fault: String,
    /// The catalog time at which it was recorded.
    pub found_at: i64,
    /// The repairs that have failed.
    pub failures: u32,
    /// What is lost and why, once no repair is possible.
    pub loss: Option<String>,
    /// Whether an operator has accepted its loss, or that of the rows that its repair cannot derive.
    pub is_accepted: bool,
    /// Whether the key index lacks its rows, so that other files can have the same keys.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unindexed: bool,
    /// The tables that had yet to merge its records, and are rebuilt when it is back.
    pub unmerged: Vec<TableId>,
}

impl Damage {
    /// Stands for the table of an object that has none.
    pub const NO_TABLE: TableId = TableId(uuid::Uuid::nil());

    /// Returns its key in the catalog.
    pub fn key(&self) -> DamageKey {
        (self.tenant, self.table, self.path.clone())
    }

    /// Returns whether it awaits the repair of a Silver table.
    pub fn is_repairing_silver(&self) -> bool {
        self.contents == Contents::Silver && self.loss.is_none()
    }

    /// Returns whether it is a part of a Silver table that could not be repaired.
    pub fn is_lost_silver(&self) -> bool {
        self.contents == Contents::Silver && self.loss.is_some()
    }

    /// Returns whether it is a run of a key index.
    pub fn is_index(&self) -> bool {
        ObjectKind::of(&self.path) == Some(ObjectKind::KeyIndex)
    }

    /// Returns whether it is lost and is no longer reported as a problem.
    pub fn is_accepted_loss(&self) -> bool {
        self.is_accepted && self.loss.is_some()
    }

    /// Describes it for an alert or a status.
    pub fn describe(&self) -> String {
        let outlook = self.loss.as_deref().unwrap_or("it is being repaired");
        let lack =
            if self.unmerged.is_empty() { "" } else { "; until then, Silver may lack its rows" };
        format!("{} {}; {outlook}{lack}", self.path, self.fault)
    }
}
