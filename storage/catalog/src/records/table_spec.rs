//! Table definitions in commands.

use lakewright_proto::{Layer, TableId};
use serde::{Deserialize, Serialize};

use crate::records::TableLookups;

/// The desired definition of a table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TableSpec {
    /// The id it gets if it is new.
    pub id: TableId,
    /// Its layer.
    pub layer: Layer,
    /// Its name in SQL.
    pub name: String,
    /// Entity or source.
    pub subject: String,
    /// Key prefix of its files.
    pub root: String,
    /// Its Arrow schema, as an IPC message.
    #[serde(with = "crate::records::bytes")]
    pub schema_ipc: Vec<u8>,
    /// Streams that feed it, for Silver.
    pub streams: Vec<String>,
    /// The name of its change table, for Silver; it is in the same layer and list.
    pub changes: Option<String>,
    /// Lookups into other tables, for Silver.
    #[serde(default)]
    pub lookups: Option<TableLookups>,
    /// The reason to rebuild a Silver table from Bronze, if it needs a rebuild.
    #[serde(default)]
    pub rebuild: Option<String>,
    /// The key types of a new Silver table. Requires level 13.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key_types: Option<Vec<lakewright_storage::table::KeyType>>,
    /// For a child table, the entity that has a row for each record. Requires level 25.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parent: Option<String>,
}

impl TableSpec {
    /// Describes a table that no stream feeds. It has a new ID, and is its own subject.
    pub fn new(layer: Layer, name: &str, root: String, schema_ipc: Vec<u8>) -> Self {
        Self {
            id: TableId::generate(),
            layer,
            name: name.to_owned(),
            subject: name.to_owned(),
            root,
            schema_ipc,
            streams: Vec::new(),
            changes: None,
            lookups: None,
            rebuild: None,
            key_types: None,
            parent: None,
        }
    }
}
