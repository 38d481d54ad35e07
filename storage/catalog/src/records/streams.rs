//! What is known about a connector's stream besides its position. A reset keeps it.

use lakewright_proto::{ConnectorId, TenantId};
use serde::{Deserialize, Serialize};

/// A stream's tenant, connector and name.
pub type StreamKey = (TenantId, ConnectorId, String);

/// The state of a stream.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamState {
    /// The last source schema that the pack fitted.
    pub schema: StreamSchema,
    /// The reported reason why the pack does not fit a later schema.
    pub mismatch: Option<String>,
    /// The request that the stream's reader has yet to complete.
    pub recopy: Option<Recopy>,
    /// Hashes of the recurring events that have raised their alert, oldest first. Written from
    /// level 25.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reported: Vec<u64>,
}

/// The columns of a source.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamSchema {
    /// The declared columns.
    pub columns: Vec<StreamColumn>,
    /// For JSON without a schema, the fields that every examined record has had.
    pub regular: Option<Vec<String>>,
}

/// A declared column.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamColumn {
    /// Its name in the records.
    pub name: String,
    /// The name of its type.
    pub declared: String,
    /// The source's identifier, which a rename keeps.
    pub id: Option<u64>,
    /// Its earlier names, the latest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former: Vec<String>,
}

/// Asks a reader to copy some key ranges again, and then to catch up with its source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recopy {
    /// Identifies the request.
    pub id: u64,
    /// The ranges in ascending order. Without any, the reader only catches up.
    pub ranges: Vec<u16>,
}

impl Recopy {
    /// The number of ranges. They divide the hashes of keys, so no collation is involved.
    pub const RANGES: usize = 1 << 14;

    /// Hashes a source key.
    pub fn hash(key: &str) -> u64 {
        xxhash_rust::xxh3::xxh3_64(key.as_bytes())
    }

    /// Returns the range of a key's hash.
    pub fn range(hash: u64) -> u16 {
        (hash >> (u64::BITS - Self::RANGES.ilog2())) as u16
    }

    /// Returns whether a key is in one of the ranges.
    pub fn covers(&self, key: &str) -> bool {
        self.ranges.binary_search(&Self::range(Self::hash(key))).is_ok()
    }
}

/// A change to a [`StreamState`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StreamChange {
    /// Stores a schema that the pack fits.
    Schema(StreamSchema),
    /// Records that a mismatch was reported.
    Mismatch(String),
    /// Stores a request. It is refused while another one is pending.
    Request(Recopy),
    /// Removes the request with this ID.
    Complete(u64),
    /// Counts a routine event of a run.
    Event {
        /// The run.
        run: lakewright_proto::RunId,
        /// The kind of event.
        kind: String,
        /// What to add to [`StreamState::reported`].
        topic: Option<u64>,
    },
}
