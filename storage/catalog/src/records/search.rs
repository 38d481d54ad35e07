//! Sinks and quality probes of search indexes.

use lakewright_proto::{CommitSeq, ConnectorId, TenantId};
use serde::{Deserialize, Serialize};

/// The stores that vectors are copied to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SinkKind {
    /// PostgreSQL with the extension pgvector.
    Pgvector,
    /// OpenSearch.
    OpenSearch,
    /// Pinecone.
    Pinecone,
}

/// An external store that mirrors a search index's vectors.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sink {
    /// The tenant.
    pub tenant_id: TenantId,
    /// The ID under which its secret is encrypted and stored, like a connector's.
    pub id: ConnectorId,
    /// Its name within the tenant.
    pub name: String,
    /// The search index.
    pub index: String,
    /// The type of store.
    pub kind: SinkKind,
    /// Its address, without a password.
    pub url: String,
    /// The table, index or namespace there.
    pub target: String,
    /// Microseconds since 1970.
    pub created_at: i64,
    /// Time and row count of the last successful sync.
    pub synced: Option<super::SinkSync>,
    /// The last error, cleared by a successful sync.
    pub last_error: Option<String>,
}

impl Sink {
    /// The field name of its password or API key.
    pub const SECRET: &'static str = "sink";

    /// Returns its key in the `Secrets` key space.
    pub fn secret_key(&self) -> (TenantId, ConnectorId, String) {
        (self.tenant_id, self.id, Self::SECRET.to_owned())
    }
}

/// The last probe of a search index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct IndexProbe {
    /// Probe time in microseconds since 1970.
    pub at: i64,
    /// The catalog version that it read.
    pub snapshot: u64,
    /// The true neighbours that the index found.
    pub found: u32,
    /// Those that an exact scan found.
    pub wanted: u32,
    /// The Silver table's watermark.
    pub watermark: CommitSeq,
    /// Whether the index has yet to reach the previous probe's watermark.
    pub is_late: bool,
}

impl IndexProbe {
    /// An index of recall 0.99 falls below this in a sample of 200 once in 200 probes.
    const LOW_RECALL: f64 = 0.97;

    /// Returns the recall, or `None` if the index has no vectors.
    pub fn recall(&self) -> Option<f64> {
        (self.wanted > 0).then(|| f64::from(self.found) / f64::from(self.wanted))
    }

    /// Whether the recall is cause for an alert.
    pub fn is_poor(&self) -> bool {
        self.recall().is_some_and(|recall| recall < Self::LOW_RECALL)
    }
}
