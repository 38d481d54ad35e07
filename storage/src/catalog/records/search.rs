//! What is kept beside a search index: where its vectors are copied to, and how well it does.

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

/// A store that follows the vectors of a search index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sink {
    /// The tenant.
    pub tenant_id: TenantId,
    /// Its secret is kept and sealed under this id as a connector's is.
    pub id: ConnectorId,
    /// Its name within the tenant.
    pub name: String,
    /// The search index.
    pub index: String,
    /// What the store is.
    pub kind: SinkKind,
    /// Its address, without a password.
    pub url: String,
    /// The table, index or namespace there.
    pub target: String,
    /// Microseconds since 1970.
    pub created_at: i64,
    /// When the store last came to equal the index, and its rows then.
    pub synced: Option<(i64, u64)>,
    /// Why the last attempt failed; none once the store equals the index.
    pub last_error: Option<String>,
}

impl Sink {
    /// The field that its password or key is sealed as.
    pub const SECRET: &'static str = "sink";

    /// Where its secret stands among those of connectors.
    pub fn secret_key(&self) -> (TenantId, ConnectorId, String) {
        (self.tenant_id, self.id, Self::SECRET.to_owned())
    }
}

/// The last probe of a search index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct IndexProbe {
    /// When it was made, microseconds since 1970.
    pub at: i64,
    /// The catalog version that it read.
    pub snapshot: u64,
    /// The true neighbours that the index found.
    pub found: u32,
    /// Those that an exact scan found.
    pub wanted: u32,
    /// Where the Silver table stood.
    pub watermark: CommitSeq,
    /// The index lacked what the table had at the probe before.
    pub is_late: bool,
}

impl IndexProbe {
    /// An index of recall 0.99 falls below this in a sample of 200 once in 200 probes.
    const LOW_RECALL: f64 = 0.97;

    /// None: the index has no vectors.
    pub fn recall(&self) -> Option<f64> {
        (self.wanted > 0).then(|| f64::from(self.found) / f64::from(self.wanted))
    }

    /// Whether the recall is cause for an alert.
    pub fn is_poor(&self) -> bool {
        self.recall().is_some_and(|recall| recall < Self::LOW_RECALL)
    }
}
