//! Implements [`SourceHost`] on the catalog and the object store.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use lakewright_catalog::command::{Command, Reply};
use lakewright_catalog::keyspace::{Quotas, Tenants};
use lakewright_catalog::records::{QuotaGrant, QuotaRequest, Rule, Shard, Slice};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_connector::access::SourceReach;
use lakewright_connector::host::{SecretStore, Streams};
use lakewright_connector::inbox::Inbox;
use lakewright_connector::suspects::Suspects;
use lakewright_connector::{Known, Rows, Slicing, SourceError, SourceHost};
use lakewright_proto::{ConnectorId, Error, ErrorCode, SourcePosition, TenantId};
use lakewright_storage::StorageError;
use lakewright_storage::clock::now_us;
use lakewright_storage::object::Store;
use lakewright_storage::shares::TenantShare;

use super::live_keys::LiveKeys;
use super::names::StreamNames;
use crate::rules::declared_rule;

/// The interval between listings of an idle inbox in a bucket, in case the notification of another
/// node was lost.
const RELIST: Duration = Duration::from_secs(60);

/// Gives a source access to the catalog and object store.
#[derive(Clone)]
pub struct NodeHost {
    /// The owning tenant.
    pub tenant: TenantId,
    /// The connector.
    pub connector: ConnectorId,
    /// Converts the names that the source uses to streams.
    pub names: StreamNames,
    /// The catalog.
    pub catalog: Catalog,
    /// The object store.
    pub store: Store,
    /// The access policy for the tenant's sources.
    pub reach: Arc<SourceReach>,
    /// The tenant's share of the machine.
    pub share: TenantShare,
    /// The connector's secrets.
    pub secrets: Option<Arc<dyn SecretStore>>,
}

impl NodeHost {
    /// Returns the stream of a name that the source uses.
    fn stream(&self, name: &str) -> Result<String, SourceError> {
        self.names.in_lake(&self.catalog.view(), name).map_err(read_error)
    }
}

#[async_trait]
impl SourceHost for NodeHost {
    fn tenant(&self) -> TenantId {
        self.tenant
    }

    fn connector(&self) -> ConnectorId {
        self.connector
    }

    fn reach(&self) -> &Arc<SourceReach> {
        &self.reach
    }

    fn share(&self) -> Option<TenantShare> {
        Some(self.share.clone())
    }

    fn secrets(&self) -> Option<Arc<dyn SecretStore>> {
        self.secrets.clone()
    }

    fn suspects(&self) -> Option<Suspects> {
        Some(Suspects { catalog: self.catalog.clone(), tenant: self.tenant })
    }

    async fn take(&self, ask: QuotaRequest) -> Result<QuotaGrant, SourceError> {
        let name = ask.name.clone();
        // If the response is lost, the quota is charged again. This wastes quota but never exceeds
        // it.
        match self.catalog.propose("node", Command::TakeQuota(ask)).await {
            Ok(Reply::Quota(grant)) => Ok(grant),
            Ok(_) => Err(SourceError::Retry {
                message: format!("unexpected catalog response for quota {name}"),
                after: None,
            }),
            Err(e) => {
                let e = lakewright_proto::Error::from(e);
                Err(SourceError::Retry {
                    message: format!("cannot reserve calls from quota {name}: {e}"),
                    after: None,
                })
            }
        }
    }

    fn quota_used(&self, name: &str) -> Result<(u64, u64), SourceError> {
        let quota = self
            .catalog
            .view()
            .get::<Quotas>(&name.to_owned())
            .map_err(read_error)?
            .unwrap_or_default();
        let used = lakewright_catalog::quota::used(&quota, now_us());
        Ok((used.get(&self.tenant).copied().unwrap_or_default(), used.values().sum()))
    }

    fn uploads(&self, name: &str) -> Result<Store, SourceError> {
        let place = lakewright_storage::paths::uploads(self.tenant, name);
        self.store.below(&place).map_err(|e| SourceError::fatal(format!("{name}: {e}")))
    }

    fn stored_shards(&self, stream: &str) -> Result<Vec<Shard>, SourceError> {
        let stream = self.stream(stream)?;
        self.catalog.view().shards(self.tenant, self.connector, &stream).map_err(read_error)
    }

    fn slicing(&self, stream: &str, is_sample: bool) -> Result<Slicing, SourceError> {
        let is_loaded = self.stored_shards(stream)?.iter().any(|shard| shard.is_loaded);
        if is_loaded {
            return Ok(Slicing::Off);
        }
        let stream = self.stream(stream)?;
        let table = self.catalog.view().sliced_table(self.tenant, &stream).map_err(read_error)?;
        let feeds = self.catalog.view().feeds(self.tenant, &stream).map_err(read_error)?;
        let mut others = feeds.iter().filter(|feed| feed.connector.id != self.connector);
        let is_of_other = others.any(|feed| declared_rule(&feed.connector).is_some());
        Ok(match table.map(|table| table.rule()) {
            // The mode of one folder does not make exports of another's files.
            Some(Some(Rule::Replace(Slice::Table | Slice::File))) if is_of_other => Slicing::Single,
            Some(Some(Rule::Replace(slice))) => Slicing::Recorded(slice),
            Some(Some(Rule::Append | Rule::Merge)) => Slicing::Single,
            Some(None) => Slicing::Undecided,
            None if is_sample => Slicing::Undecided,
            None => Slicing::Off,
        })
    }

    fn is_migrated(&self) -> Result<bool, SourceError> {
        let tenant = self.catalog.view().get::<Tenants>(&self.tenant).map_err(read_error)?;
        Ok(tenant.is_none_or(|tenant| tenant.is_migrated()))
    }

    fn table_encoding(&self, stream: &str) -> Result<Option<String>, SourceError> {
        let tables = self.catalog.view().tables(self.tenant).map_err(read_error)?;
        let stream = self.stream(stream)?;
        let mut fed = tables.into_iter().filter(|table| table.streams.contains(&stream));
        Ok(fed.find_map(|table| table.encoding))
    }

    fn ledgers(&self) -> Result<Option<Store>, SourceError> {
        let place = lakewright_storage::paths::ledgers(self.tenant);
        self.store.below(&place).map(Some).map_err(read_error)
    }

    fn former_position(
        &self,
        stream: &str,
        shard: &str,
    ) -> Result<Option<SourcePosition>, SourceError> {
        let stored_shard =
            self.stored_shards(stream)?.into_iter().find(|stored| stored.key == shard);
        let Some(stored_shard) = stored_shard else { return Ok(None) };
        let mut shards =
            self.catalog.view().replaced_shards(stored_shard.id).map_err(read_error)?;
        shards.sort_unstable_by_key(|shard| shard.id.0);
        shards.push(stored_shard);
        Ok(shards.into_iter().rev().find_map(|shard| shard.position.or(shard.former_position)))
    }

    fn inbox(&self) -> Result<Inbox, SourceError> {
        Inbox::new(&self.store, self.tenant, self.connector)
            .map_err(|e| SourceError::fatal(e.to_string()))
    }

    fn relisting(&self) -> Result<Option<Duration>, SourceError> {
        if !self.store.is_remote() {
            return Ok(Some(Duration::ZERO));
        }
        let nodes = self.catalog.view().members().map_err(read_error)?.len();
        Ok((nodes > 1).then_some(RELIST))
    }

    fn streams(&self) -> Result<Streams, SourceError> {
        self.names.streams_at_source(&self.catalog.view()).map_err(read_error)
    }

    async fn known(&self, request: Rows<'_>) -> Result<Known, SourceError> {
        let connector = (self.tenant, self.connector);
        let stream = self.stream(request.stream)?;
        let request = Rows { stream: &stream, ..request };
        let mut keys =
            LiveKeys::open(&self.catalog, &self.store, connector, request).map_err(read_error)?;
        let mut live_keys = Known::new();
        while live_keys.len() <= request.max_keys {
            let mut add = |key: &str, version: i64| {
                live_keys.insert(key.into(), version);
            };
            if !keys.read(&mut add).await.map_err(read_error)? {
                return Ok(if keys.has_other_stream() { Known::new() } else { live_keys });
            }
        }
        Err(SourceError::fatal(format!(
            "{} has more than {} existing keys, too many to compare with a full listing; raise \
             max_keys if the connector supports it",
            request.stream, request.max_keys
        )))
    }
}

pub(super) fn read_error(e: StorageError) -> SourceError {
    // The Parquet reader wraps the errors of the store.
    let code = if e.is_store_unavailable() { ErrorCode::Unavailable } else { e.code() };
    let error = Error::new(code, e.to_string()).caused_by(&e);
    SourceError::of_state("cannot read the stored ingestion state", &error)
}
