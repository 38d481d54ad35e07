//! Recognizes the sample records of `lakewright demo`.

use std::collections::BTreeSet;

use lakewright_catalog::keyspace::{Connectors, Shards, SourceShards, Tables};
use lakewright_catalog::records::{Connector, ConnectorStatus, OffsetSet};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Layer, ShardId, TenantId};
use lakewright_storage::error::Result;

/// The connectors that the demo creates.
const CONNECTORS: [&str; 3] = ["demo-partner-central", "demo-marketplace", "demo-crm"];

const ONLY_SAMPLES: &str = "this result comes from sample data, not from your business";
const MIXED: &str = "this result mixes sample records with your own; remove them in the console \
                     or with `lakewright demo --remove`";
pub(crate) const REMOVED: &str =
    "this result includes the removed sample data until its marts are rebuilt";

/// Returns a tenant's sample connectors, including deleted ones whose records are still in a table.
pub fn connectors(view: &View<'_>, tenant: TenantId) -> Result<Vec<Connector>> {
    let mut found = Vec::new();
    for (_, connector) in view.scan::<Connectors>(&tenant)? {
        let is_deleted = matches!(connector.status, ConnectorStatus::Deleted { .. });
        if is_sample(&connector) && (!is_deleted || has_rows(view, &connector)?) {
            found.push(connector);
        }
    }
    Ok(found)
}

fn is_sample(connector: &Connector) -> bool {
    if !CONNECTORS.contains(&connector.name.as_str()) {
        return false;
    }
    let config: serde_json::Value =
        serde_json::from_str(&connector.config_json).unwrap_or_default();
    config["url"].as_str().and_then(|url| url.strip_prefix("upload:"))
        == Some(connector.name.as_str())
}

/// Returns the shards whose sample records had been removed by an instant.
pub(crate) fn removed_shards(view: &View<'_>, tenant: TenantId, by: i64) -> Result<Vec<ShardId>> {
    let mut removed = Vec::new();
    for (_, connector) in view.scan::<Connectors>(&tenant)? {
        if matches!(connector.status, ConnectorStatus::Deleted { at } if at <= by)
            && is_sample(&connector)
        {
            for (_, shard) in view.scan::<SourceShards>(&(tenant, connector.id))? {
                removed.extend((!has_records(view, shard)?).then_some(shard));
            }
        }
    }
    Ok(removed)
}

/// Returns whether a shard has records that are not withdrawn.
fn has_records(view: &View<'_>, shard: ShardId) -> Result<bool> {
    let end = view.get::<Shards>(&shard)?.map_or(0, |shard| shard.next_offset);
    Ok(!OffsetSet::from(0..end).without(&view.withdrawn(shard)?).is_empty())
}

fn has_rows(view: &View<'_>, connector: &Connector) -> Result<bool> {
    let (tenant, mut streams) = (connector.tenant_id, BTreeSet::new());
    for ((_, _, stream, _), shard) in view.scan::<SourceShards>(&(tenant, connector.id))? {
        if has_records(view, shard)? {
            streams.insert(stream);
        }
    }
    if streams.is_empty() {
        return Ok(false);
    }
    let tables = view.scan::<Tables>(&(tenant, Layer::Silver))?;
    Ok(tables.iter().flat_map(|(_, table)| &table.streams).any(|own| streams.contains(own)))
}

/// Returns a warning if these Silver tables have sample records, or had them when a mart that is
/// now stale was built.
pub(crate) fn notice<'a>(
    view: &View<'_>,
    tenant: TenantId,
    tables: impl Iterator<Item = &'a str>,
    stale_since: Option<i64>,
) -> Result<Option<&'static str>> {
    let mut samples = view.scan::<Connectors>(&tenant)?;
    samples.retain(|(_, connector)| is_sample(connector));
    if samples.is_empty() {
        return Ok(None);
    }
    let mut streams = BTreeSet::new();
    for name in tables {
        let table = view.table_by_name(tenant, Layer::Silver, name)?;
        streams.extend(table.into_iter().flat_map(|table| table.streams));
    }
    let (mut has_samples, mut had_samples, mut has_own) = (false, false, false);
    for (key, sample) in &samples {
        let is_in_build = match sample.status {
            ConnectorStatus::Deleted { at } => stale_since.is_some_and(|built| built <= at),
            _ => stale_since.is_some(),
        };
        for ((_, _, stream, _), shard) in view.scan::<SourceShards>(key)? {
            has_samples |= streams.contains(&stream) && has_records(view, shard)?;
            had_samples |= streams.contains(&stream) && is_in_build;
        }
    }
    if !has_samples {
        return Ok(had_samples.then_some(REMOVED));
    }
    for ((_, connector, stream, _), shard) in view.scan::<SourceShards>(&tenant)? {
        let is_own = samples.iter().all(|(_, sample)| sample.id != connector);
        has_own |= is_own && streams.contains(&stream) && has_records(view, shard)?;
    }
    Ok(Some(if has_own { MIXED } else { ONLY_SAMPLES }))
}
