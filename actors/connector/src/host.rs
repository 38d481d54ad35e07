//! Services that the node provides to sources, such as quotas and lookups of ingested keys.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use lakewright_catalog::records::{QuotaGrant, QuotaRequest, Shard, Slice};
use lakewright_proto::{ConnectorId, ShardId, SourcePosition, TenantId};
use lakewright_storage::object::Store;
use lakewright_storage::shares::TenantShare;
use parking_lot::Mutex;

use crate::SourceError;
use crate::access::SourceReach;
use crate::inbox::Inbox;
use crate::suspects::Suspects;

/// Keys of a stream's live rows, with their version.
pub type Known = HashMap<Box<str>, i64>;

/// A filter that selects live rows.
#[derive(Clone, Copy, Debug)]
pub struct Rows<'a> {
    /// The stream. It must be the only one that feeds the table, or the only one with this scope.
    pub stream: &'a str,
    /// The key scope. Keys in nested scopes are returned as `SUBSCOPE/KEY`.
    pub scope: &'a str,
    /// A setting and its default. Selects rows from connectors of the same kind with the same
    /// value.
    pub alike: Option<(&'a str, &'a str)>,
    /// Selects rows last written by this shard.
    pub only: Option<ShardId>,
    /// The lookup fails if more rows match.
    pub max_keys: usize,
}

/// A connector's stored secrets, which its source replaces when a vendor rotates them.
#[async_trait]
pub trait SecretStore: Send + Sync + 'static {
    /// Returns a secret's current value. Fails if a user replaced it after the source was built.
    fn read(&self, field: &str) -> Result<Option<String>, SourceError>;
    /// Durably replaces `old` with `new`. Returns false if the secret has another value.
    async fn swap(
        &self,
        field: &str,
        old: Option<&str>,
        new: Option<&str>,
    ) -> Result<bool, SourceError>;
}

/// The secrets that a source has rotated before its connector is saved.
#[derive(Default)]
pub struct UnsavedSecrets(Mutex<HashMap<String, Option<String>>>);

#[async_trait]
impl SecretStore for UnsavedSecrets {
    fn read(&self, field: &str) -> Result<Option<String>, SourceError> {
        Ok(self.0.lock().get(field).cloned().flatten())
    }

    async fn swap(
        &self,
        field: &str,
        old: Option<&str>,
        new: Option<&str>,
    ) -> Result<bool, SourceError> {
        let mut fields = self.0.lock();
        let value = fields.entry(field.to_owned()).or_default();
        let is_expected = value.as_deref() == old;
        if is_expected {
            *value = new.map(str::to_owned);
        }
        Ok(is_expected)
    }
}

/// The catalog's state of a connector's single-shard streams, on all nodes.
#[derive(Clone, Debug, Default)]
pub struct Streams {
    /// The committed position of each stream that has ever run. A reset clears the position.
    pub positions: HashMap<String, Option<SourcePosition>>,
    /// The streams that have an open run.
    pub running: HashSet<String>,
    /// The stream names that feed a table of the tenant.
    pub mapped: HashSet<String>,
}

/// Whether the files of a stream form exports.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Slicing {
    /// Each file is a delivery, because the stream has no table or belongs to a load.
    #[default]
    Off,
    /// Each file is a delivery, because the table appends or merges.
    Single,
    /// Those that have a manifest do.
    Undecided,
    /// The table has this slice.
    Recorded(Slice),
}

/// The node's interface to a source.
#[async_trait]
pub trait SourceHost: Send + Sync + 'static {
    /// Returns the tenant that owns the source.
    fn tenant(&self) -> TenantId;
    /// Returns the source's connector.
    fn connector(&self) -> ConnectorId;
    /// Returns the tenant's access policy.
    fn reach(&self) -> &Arc<SourceReach>;
    /// Returns the tenant's CPU share, or `None` if the machine is not shared.
    fn share(&self) -> Option<TenantShare> {
        None
    }
    /// Returns the connector's secrets, or `None` if the connector is not stored.
    fn secrets(&self) -> Option<Arc<dyn SecretStore>> {
        None
    }
    /// Returns the tenant's inputs that have crashed a node, or `None` if the caller watches them.
    fn suspects(&self) -> Option<Suspects> {
        None
    }
    /// Acquires API calls from a quota.
    async fn take(&self, ask: QuotaRequest) -> Result<QuotaGrant, SourceError>;
    /// Returns a quota's usage in the last 24 hours, by this tenant and by all tenants.
    fn quota_used(&self, name: &str) -> Result<(u64, u64), SourceError>;
    /// Returns the files that the tenant uploaded under `name`.
    fn uploads(&self, name: &str) -> Result<Store, SourceError>;
    /// Returns the catalog's shards of one of the connector's streams.
    fn stored_shards(&self, _stream: &str) -> Result<Vec<Shard>, SourceError> {
        Ok(Vec::new())
    }
    /// Returns whether a stream's files form exports, for a run or for a sample.
    fn slicing(&self, _stream: &str, _is_sample: bool) -> Result<Slicing, SourceError> {
        Ok(Slicing::Off)
    }
    /// Returns whether what an earlier release stored for the tenant has been migrated.
    fn is_migrated(&self) -> Result<bool, SourceError> {
        Ok(true)
    }
    /// Returns the encoding that a stream's table remembers for its text files.
    fn table_encoding(&self, _stream: &str) -> Result<Option<String>, SourceError> {
        Ok(None)
    }
    /// Returns the store of the tenant's file ledgers, or `None` if the host has no lake.
    fn ledgers(&self) -> Result<Option<Store>, SourceError> {
        Ok(None)
    }
    /// Returns a shard's position before it was reset, or before its connector was created again.
    fn former_position(
        &self,
        _stream: &str,
        _shard: &str,
    ) -> Result<Option<SourcePosition>, SourceError> {
        Ok(None)
    }
    /// Returns the inbox of requests pushed to the connector.
    fn inbox(&self) -> Result<Inbox, SourceError> {
        Err(SourceError::fatal("this connector does not accept pushed records".to_owned()))
    }
    /// Returns how long the inbox's reader may rely on notifications instead of listing it, or
    /// `None` if no notification can be lost.
    fn relisting(&self) -> Result<Option<Duration>, SourceError> {
        Ok(Some(Duration::ZERO))
    }
    /// Returns the state of the connector's streams, for sources whose streams share one log.
    fn streams(&self) -> Result<Streams, SourceError> {
        Ok(Streams::default())
    }
    /// Returns the source keys that have a live row.
    async fn known(&self, rows: Rows<'_>) -> Result<Known, SourceError>;
}
