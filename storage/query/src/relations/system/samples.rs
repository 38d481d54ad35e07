//! `system.removed_samples`, with which marts omit the checks of sample records that were removed.
//! Before version 2.0, `lakewright demo` stored them in the user's own tenant.

use std::collections::BTreeSet;

use arrow_array::RecordBatch;
use lakewright_catalog::keyspace::{Connectors, Shards, SourceShards};
use lakewright_catalog::records::{Connector, ConnectorStatus, OffsetSet};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, ShardId, TenantId, upload};
use lakewright_storage::error::Result;

use super::cells::{Cell, Kind, batch, number};
use crate::relations::scope::Scope;

/// The connectors that the demo creates.
const CONNECTORS: [&str; 3] = ["demo-partner-central", "demo-marketplace", "demo-crm"];

pub(super) const COLUMNS: &[(&str, Kind)] = &[("address_shard", Kind::Number)];

pub(super) fn rows(scope: &Scope, at: i64) -> Result<Vec<Vec<Cell>>> {
    let shards = removed_shards(&scope.catalog.view(), scope.tenant, at)?;
    Ok(shards.into_iter().map(|shard| vec![number(shard.0)]).collect())
}

/// Returns the rows that the table had at an instant.
pub(crate) fn removed_samples_at(scope: &Scope, at: i64) -> Result<RecordBatch, Error> {
    Ok(batch(COLUMNS, &rows(scope, at)?)?)
}

fn is_sample(connector: &Connector) -> bool {
    if !CONNECTORS.contains(&connector.name.as_str()) {
        return false;
    }
    upload::name_in_config(&connector.config_json).as_ref() == Some(&connector.name)
}

/// Returns the names of the sample connectors whose records have not been removed.
pub fn sample_connectors(view: &View<'_>, tenant: TenantId) -> Result<BTreeSet<String>> {
    let mut names = BTreeSet::new();
    for (key, connector) in view.scan::<Connectors>(&tenant)? {
        if !is_sample(&connector) {
            continue;
        }
        for (_, shard) in view.scan::<SourceShards>(&key)? {
            names.extend(has_records(view, shard)?.then(|| connector.name.clone()));
        }
    }
    Ok(names)
}

/// Returns the shards whose sample records had been removed by an instant.
fn removed_shards(view: &View<'_>, tenant: TenantId, by: i64) -> Result<Vec<ShardId>> {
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
