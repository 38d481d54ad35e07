//! Decides which shards of a stream update the same rows.
//!
//! A connector stands for an account at its source. A load has no account, so it shares the key
//! scope of the stream's connector, whichever came first. A declared `key_scope` is never joined.

use std::collections::BTreeSet;

use lakewright_proto::{ConnectorId, Feature, TenantId};
use lakewright_storage::error::Result;
use lakewright_storage::pack::KeyRepair;

use super::operations::records_of;
use crate::keyspace::*;
use crate::levels::all_support;
use crate::records::*;
use crate::state::view::{Read, View};

/// A shard with its connector.
pub struct Feed {
    /// The shard.
    pub shard: Shard,
    /// Its connector.
    pub connector: Connector,
}

impl Feed {
    /// Returns the key scope of its records, before any repair of a table.
    pub fn scope(&self) -> String {
        self.shard.key_scope.clone().unwrap_or_else(|| self.connector.key_scope())
    }

    /// Returns whether it receives loads.
    pub fn is_loaded(&self) -> bool {
        self.shard.is_loaded || self.connector.reads_uploads()
    }

    fn is_active(&self) -> bool {
        !matches!(self.connector.status, ConnectorStatus::Deleted { .. })
    }
}

/// Returns the scope of some feeds, if they have only one and it is not declared. Deleted
/// connectors count only if there are no others.
fn only_scope<'a>(feeds: impl Iterator<Item = &'a Feed>) -> Option<String> {
    let (active, deleted): (Vec<_>, Vec<_>) = feeds.partition(|feed| feed.is_active());
    let counted = if active.is_empty() { deleted } else { active };
    let mut scopes: BTreeSet<String> = counted.into_iter().map(Feed::scope).collect();
    scopes.retain(|scope| scope.parse::<ConnectorId>().is_ok());
    scopes.pop_first().filter(|_| scopes.is_empty())
}

/// Returns the scope to which the loads into a stream belong, given all of its feeds.
pub fn source_scope(feeds: &[Feed]) -> Option<String> {
    only_scope(feeds.iter().filter(|feed| !feed.is_loaded()))
}

fn feeds(catalog: &impl Read, tenant: TenantId, stream: &str) -> Result<Vec<Feed>> {
    let mut feeds = Vec::new();
    for ((_, connector, shard_stream, _), id) in catalog.scan::<SourceShards>(&tenant)? {
        if shard_stream == stream {
            let connector = catalog.get::<Connectors>(&(tenant, connector))?;
            let pair = catalog.get::<Shards>(&id)?.zip(connector);
            feeds.extend(pair.map(|(shard, connector)| Feed { shard, connector }));
        }
    }
    Ok(feeds)
}

/// Returns the scope that a connector's shards in a stream use in place of its own, if any.
pub(crate) fn shared_scope(
    catalog: &impl Read,
    connector: &Connector,
    stream: &str,
    is_load: bool,
) -> Result<Option<String>> {
    let all = feeds(catalog, connector.tenant_id, stream)?;
    let scope = connector.key_scope();
    if let Some(earlier) = all.iter().find(|feed| feed.connector.key_scope() == scope) {
        return Ok(earlier.shard.key_scope.clone());
    }
    if connector.configured_scope().is_some() || !all_support(catalog, Feature::Deliveries)? {
        return Ok(None);
    }
    let has_source = all.iter().any(|feed| !feed.is_loaded());
    Ok(match (is_load, has_source) {
        (true, true) => source_scope(&all),
        (false, false) => only_scope(all.iter()),
        _ => None,
    })
}

/// Returns the records that a replacement through a connector takes the place of.
pub(crate) fn scope_records(
    catalog: &impl Read,
    table: &Table,
    connector: &Connector,
) -> Result<RecordSet> {
    let mut records = records_of(catalog, table, connector.id)?;
    if !all_support(catalog, Feature::Deliveries)? {
        return Ok(records);
    }
    let pack = table.pack.as_ref().map(|hash| catalog.get::<Packs>(hash)).transpose()?.flatten();
    let files = pack.into_iter().flat_map(|pack| pack.files).map(|file| (file.path, file.content));
    let mut repairs = KeyRepair::read(&files.collect::<Vec<_>>()).unwrap_or_default();
    let merged = repairs.remove(&table.subject).unwrap_or_default().scopes;
    let repaired = |scope: String| merged.get(&scope).cloned().unwrap_or(scope);
    // The first load into a table goes to the stream with its name, or else to its first one.
    let first =
        table.streams.iter().find(|stream| **stream == table.name).or(table.streams.first());
    for stream in &table.streams {
        let all = feeds(catalog, table.tenant_id, stream)?;
        if Some(stream) != first && all.iter().all(|feed| feed.connector.id != connector.id) {
            continue;
        }
        let shared = shared_scope(catalog, connector, stream, true)?;
        let connector_scope = repaired(shared.unwrap_or_else(|| connector.key_scope()));
        for feed in all.iter().filter(|feed| repaired(feed.scope()) == connector_scope) {
            records.insert(feed.shard.id, &(0..feed.shard.next_offset).into());
        }
    }
    Ok(records)
}

impl View<'_> {
    /// Returns the shards of a stream, from all connectors.
    pub fn feeds(&self, tenant: TenantId, stream: &str) -> Result<Vec<Feed>> {
        feeds(self, tenant, stream)
    }

    /// Returns the table whose slice applies to a stream: the first that it feeds.
    pub fn sliced_table(&self, tenant: TenantId, stream: &str) -> Result<Option<Table>> {
        let all = self.scan::<Tables>(&(tenant, lakewright_proto::Layer::Silver))?;
        let fed = all.into_iter().map(|(_, table)| table).filter(|table| {
            let is_root = table.buckets > 0 && table.parent.is_none();
            is_root && table.streams.iter().any(|listed| listed == stream)
        });
        Ok(fed.min_by_key(|table| table.slice.is_none()))
    }

    /// Returns the key scope of a shard's records, before any repair of a table.
    pub fn key_scope(&self, shard: &Shard) -> Result<String> {
        let connector = self.get::<Connectors>(&(shard.tenant_id, shard.connector_id))?;
        let connector_scope =
            || connector.map_or_else(|| shard.connector_id.to_string(), |c| c.key_scope());
        Ok(shard.key_scope.clone().unwrap_or_else(connector_scope))
    }

    /// Returns the key scope of a load. Its connector need not be stored yet.
    pub fn load_scope(&self, connector: &Connector, stream: &str) -> Result<String> {
        Ok(shared_scope(self, connector, stream, true)?.unwrap_or_else(|| connector.key_scope()))
    }

    /// Returns the records that a replacement through a connector takes the place of.
    pub fn scope_records(&self, table: &Table, connector: &Connector) -> Result<RecordSet> {
        scope_records(self, table, connector)
    }
}
