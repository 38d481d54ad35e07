//! The types of a key's columns, and any repair of its table.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::{Error, ErrorCode};
use serde::{Deserialize, Serialize};

use crate::table::{KeyType, RecordSet};

/// The file with the [`KeyRepair`] of each entity. Nodes write it and copy it to later versions.
pub const KEY_REPAIRS: &str = "key-repairs.json";

/// How stored records are identified after `table verify --repair`, or after a replacement that
/// changed the key's types.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyRepair {
    /// Replaces the types with which the table was created.
    pub types: Vec<KeyType>,
    /// The scan number of the last run before the repair.
    pub last_scan: u64,
    /// Maps the scope of a deleted connector to that of its successor.
    pub scopes: BTreeMap<String, String>,
    /// The appended files whose records are identified by key instead of by position.
    pub files: BTreeSet<String>,
    /// The records of held deliveries that were appended, and so are identified by position.
    #[serde(default, skip_serializing_if = "RecordSet::is_empty")]
    pub appended: RecordSet,
}

impl KeyRepair {
    /// Reads the repairs of a pack, by entity name.
    pub fn read(files: &[(String, Vec<u8>)]) -> serde_json::Result<BTreeMap<String, Self>> {
        let file = files.iter().find(|(path, _)| path == KEY_REPAIRS);
        file.map_or_else(|| Ok(BTreeMap::new()), |(_, content)| serde_json::from_slice(content))
    }

    /// Stores this as an entity's repair in the files of a pack.
    pub fn write(self, entity: &str, files: &mut Vec<(String, Vec<u8>)>) -> Result<(), Error> {
        let invalid = |e| Error::new(ErrorCode::Internal, format!("invalid {KEY_REPAIRS}: {e}"));
        let mut all = Self::read(files).map_err(invalid)?;
        all.insert(entity.to_owned(), self);
        files.retain(|(path, _)| path != KEY_REPAIRS);
        files.push((KEY_REPAIRS.to_owned(), serde_json::to_vec(&all).map_err(invalid)?));
        Ok(())
    }
}

/// What the rest of a pack states about a key.
#[derive(Clone, Debug, Default)]
pub(super) struct KeyDetails {
    pub types: Vec<KeyType>,
    pub repair: Option<KeyRepair>,
}
