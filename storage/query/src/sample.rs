//! Recognizes the sample records of `lakewright demo`.

use std::collections::BTreeSet;

use lakewright_catalog::keyspace::{Shards, SourceShards};
use lakewright_catalog::records::{Connector, ConnectorStatus};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Layer, TenantId};
use lakewright_storage::error::Result;

/// The connectors that the demo creates.
const CONNECTORS: [&str; 3] = ["demo-partner-central", "demo-marketplace", "demo-crm"];

/// Returns a tenant's sample connectors.
pub fn connectors(view: &View<'_>, tenant: TenantId) -> Result<Vec<Connector>> {
    let mut found = Vec::new();
    for name in CONNECTORS {
        found.extend(view.connector_by_name(tenant, name)?.filter(|connector| {
            let config: serde_json::Value =
                serde_json::from_str(&connector.config_json).unwrap_or_default();
            config["url"].as_str().and_then(|url| url.strip_prefix("upload:")) == Some(name)
                && !matches!(connector.status, ConnectorStatus::Deleted { .. })
        }));
    }
    Ok(found)
}

/// Returns a warning if these Silver tables are filled by both sample and other connectors.
pub(crate) fn notice<'a>(
    view: &View<'_>,
    tenant: TenantId,
    tables: impl Iterator<Item = &'a str>,
) -> Result<Option<String>> {
    let samples = connectors(view, tenant)?;
    if samples.is_empty() {
        return Ok(None);
    }
    let (mut streams, mut kinds) = (BTreeSet::new(), BTreeSet::new());
    for name in tables {
        let table = view.table_by_name(tenant, Layer::Silver, name)?;
        streams.extend(table.into_iter().flat_map(|table| table.streams));
    }
    for ((_, connector, stream, _), shard) in view.scan::<SourceShards>(&tenant)? {
        if streams.contains(&stream)
            && view.get::<Shards>(&shard)?.is_some_and(|shard| shard.next_offset > 0)
        {
            kinds.insert(samples.iter().any(|sample| sample.id == connector));
        }
    }
    let text = "this result mixes sample records with your own; remove them in the console or \
                with `lakewright demo --remove`";
    Ok((kinds.len() == 2).then(|| text.to_owned()))
}
