//! Reads the state of all streams of a connector from one catalog view.

use lakewright_catalog::keyspace::{OpenRuns, Shards, SourceShards, Tables};
use lakewright_catalog::{Read as _, View};
use lakewright_connector::host::Streams;
use lakewright_proto::{ConnectorId, Layer, TenantId};
use lakewright_storage::StorageError;

pub(super) fn of(
    view: &View<'_>,
    tenant: TenantId,
    connector: ConnectorId,
) -> Result<Streams, StorageError> {
    let mut streams = Streams::default();
    for ((_, _, stream, _), id) in view.scan::<SourceShards>(&(tenant, connector))? {
        streams.positions.insert(stream, view.get::<Shards>(&id)?.and_then(|shard| shard.position));
    }
    for ((_, _, stream), _) in view.scan::<OpenRuns>(&(tenant, connector))? {
        streams.running.insert(stream);
    }
    for (_, table) in view.scan::<Tables>(&(tenant, Layer::Silver))? {
        streams.mapped.extend(table.streams);
    }
    Ok(streams)
}
