//! Writes a snapshot and the metadata file that makes it current.

mod history;
pub(crate) mod objects;
mod summary;

use std::sync::Arc;

use iceberg::spec::{Schema, TableMetadata};
use lakewright_catalog::SilverFile;
use lakewright_catalog::reads::lake::publish::Publishable;
use lakewright_catalog::records::{IcebergMetadata, SnapshotPin};
use lakewright_proto::{Layer, boxed};
use lakewright_storage::error::{Result, StorageError};
use lakewright_storage::object::Store;
use lakewright_storage::table::stored_schema::{decode_schema, user_columns_first};
use serde_json::json;
use tokio::sync::{Mutex, OnceCell};
use uuid::Uuid;

use crate::avro::read_list;
use crate::data::Writer;
use crate::days::{is_partitioned, partition_spec, split_day};
use crate::error::invalid;
use crate::layout::{METADATA, Names};
use crate::manifests::has_live_files;
use crate::members::Members;
use crate::schema;
use history::{History, Snapshot};
use summary::{puts, summary};

/// The table property that warns the readers of a mart.
pub const NOTICE: &str = "lakewright.notice";

/// The `last-partition-id` of an unpartitioned table.
const NO_PARTITION_ID: i32 = 999;

/// A table version to publish.
pub struct Request<'a> {
    /// The lake.
    pub store: &'a Store,
    /// The table and its previous publication.
    pub target: &'a Publishable,
    /// The catalog version and time at which the table was read.
    pub read: SnapshotPin,
    /// Changes whenever rows change, but not when their files are compacted.
    pub content: String,
    /// The value of the property [`NOTICE`], or an empty string.
    pub notice: String,
    /// The cluster's incarnation.
    pub incarnation: u32,
    /// The current time in microseconds since 1970.
    pub now: i64,
    /// Whether to omit all earlier snapshots.
    pub purge: bool,
    /// Whether to show only the columns that the statements of a SQL table have declared.
    pub is_declared: bool,
    /// Whether to partition the table by the day of a mart, which all files then have in common.
    pub is_one_day: bool,
}

/// Writes the metadata of `files`. Readers do not see it until it is committed to the catalog.
/// Also returns the PUTs that the snapshot takes.
#[boxed]
pub async fn write(
    request: &Request<'_>,
    mut files: Vec<SilverFile>,
) -> Result<(IcebergMetadata, u32)> {
    files.retain(|f| f.file.rows > 0);
    if let Some(previous) = request.target.metadata() {
        match Box::pin(write_after(request, previous, &mut files)).await {
            // Everything can be derived again from the data files.
            Err(e) if e.is_lost() => {}
            result => return result,
        }
    }
    Box::pin(write_with(request, History::default(), &mut files)).await
}

async fn read_history(store: &Store, key: &str) -> Result<History> {
    serde_json::from_slice(&store.get(key).await?)
        .map_err(|e| StorageError::corrupt(key, e.to_string()))
}

async fn write_after(
    request: &Request<'_>,
    previous: &IcebergMetadata,
    files: &mut [SilverFile],
) -> Result<(IcebergMetadata, u32)> {
    let mut history = read_history(request.store, &previous.key).await?;
    // A moved lake has other paths, and a restored one may lack the objects of earlier snapshots.
    if previous.store != request.store.location("") || previous.incarnation != request.incarnation {
        history.snapshots.clear();
    }
    // Snapshots must be in time order, which is impossible after a wrong clock has been set back.
    if previous.published_at > request.now {
        history.snapshots.clear();
    }
    write_with(request, history, files).await
}

async fn write_with(
    request: &Request<'_>,
    mut history: History,
    files: &mut [SilverFile],
) -> Result<(IcebergMetadata, u32)> {
    let Request { store, target, read, .. } = *request;
    let table = &target.table;
    let directory = target.name.iceberg_directory(&target.table);
    let stored_schema = decode_schema(&table.name, &table.schema_ipc)?;
    let columns = match request.is_declared {
        true => schema::declared_columns(&stored_schema),
        false => user_columns_first(&stored_schema),
    };
    let columns = schema::convert(&columns, request.is_one_day)?;
    let mut partitioned = is_partitioned(&columns).then(|| split_day(files));
    let (day, files) = match &mut partitioned {
        Some((day, stored)) => (Some(*day), stored.as_mut_slice()),
        None => (None, files),
    };
    let members = Members::of(history.schemas.last());
    let writer = Writer {
        store,
        names: Names::new(&directory, target.metadata().map(|m| m.key.as_str()), read.version),
        snapshot: i64::try_from(read.version).map_err(invalid)?,
        schema: Arc::new(history.adopt(members.add_to(&columns)?)?),
        day,
        members: Mutex::new(members),
        stored_schema,
        hides_versions: table.layer == Layer::Silver && table.is_append_only(),
        revision: target.publication.as_ref().map_or(0, |p| p.revision),
        leftovers: OnceCell::new(),
    };
    let mut previous = match history.snapshots.last() {
        Some(last) => read_list(store, &directory, &last.manifest_list).await?,
        None => Vec::new(),
    };
    previous.retain(has_live_files);
    let manifests = writer.manifests(files, &previous, request.purge).await?;
    let puts = puts(&manifests, files, read.version);
    if request.purge {
        history.snapshots.clear();
    }
    // New Bronze files may have further member columns.
    let schema = history.adopt(writer.members.lock().await.add_to(&columns)?)?;
    let schema_id = schema.schema_id();
    let parent = history.snapshots.last();
    if manifests != previous || parent.is_none_or(|parent| parent.schema_id != schema_id) {
        let parent_snapshot_id = parent.map(|parent| parent.snapshot_id);
        // DuckDB reads a table as of the start of its transaction, which precedes a snapshot that
        // is published on its request. The first snapshot therefore dates from the last commit.
        let committed_at = table.updated_at.max(table.created_at).min(request.now);
        let valid_from = if parent.is_some() { request.now } else { committed_at };
        let snapshot = Snapshot {
            snapshot_id: writer.snapshot,
            parent_snapshot_id,
            sequence_number: writer.snapshot,
            timestamp_ms: valid_from / 1_000,
            summary: summary(request, parent, &manifests),
            manifest_list: writer.write_list(parent_snapshot_id, manifests).await?,
            schema_id,
        };
        history.snapshots.push(snapshot);
    }
    history.expire(request.now);
    let (current, older) = history.snapshots.split_last().ok_or_else(|| invalid("no snapshot"))?;
    let key = writer.names.metadata(METADATA);
    let encoded = encode(request, &history, &schema, current.snapshot_id)?;
    store.put(&key, encoded.into()).await?;
    let snapshot = SnapshotPin { at: read.at, ..current.pin() };
    let metadata = IcebergMetadata {
        key,
        store: store.location(""),
        incarnation: request.incarnation,
        fingerprint: table.fingerprint(),
        published_at: request.now,
        snapshot,
        oldest: older.first().map_or(snapshot, Snapshot::pin),
        notice: request.notice.clone(),
    };
    Ok((metadata, puts))
}

/// Encodes the metadata file. The library's builder would renumber the columns, so the library
/// only validates the result.
fn encode(request: &Request<'_>, history: &History, schema: &Schema, id: i64) -> Result<Vec<u8>> {
    let Publishable { name, table, .. } = request.target;
    // Readers reject a table whose UUID changes, so it must survive a rename.
    let identity = if name.name == table.name { table.directory() } else { name.name.as_str() };
    let logged =
        |s: &Snapshot| json!({ "snapshot-id": s.snapshot_id, "timestamp-ms": s.timestamp_ms });
    // Other engines then refuse to expire snapshots or remove files.
    let mut properties = json!({ "gc.enabled": "false" });
    if !request.notice.is_empty() {
        properties[NOTICE] = request.notice.as_str().into();
    }
    let spec = partition_spec(schema)?;
    let metadata = json!({
        "format-version": 2,
        "table-uuid": Uuid::new_v5(&table.id.0, identity.as_bytes()),
        // ClickHouse assumes that this is the path that it was given.
        "location": request.store.location(&name.iceberg_directory(table)),
        "last-sequence-number": request.read.version,
        "last-updated-ms": request.now / 1_000,
        "last-column-id": schema.highest_field_id(),
        "schemas": history.schemas,
        "current-schema-id": schema.schema_id(),
        "partition-specs": [{ "spec-id": 0, "fields": spec.fields() }],
        "default-spec-id": 0,
        "last-partition-id": spec.highest_field_id().unwrap_or(NO_PARTITION_ID),
        "sort-orders": [{ "order-id": 0, "fields": [] }],
        "default-sort-order-id": 0,
        "properties": properties,
        "current-snapshot-id": id,
        "refs": { "main": { "snapshot-id": id, "type": "branch" } },
        "snapshots": history.snapshots,
        "snapshot-log": history.snapshots.iter().map(logged).collect::<Vec<_>>(),
        "metadata-log": [],
    });
    let encoded = serde_json::to_vec(&metadata).map_err(invalid)?;
    serde_json::from_slice::<TableMetadata>(&encoded).map_err(invalid)?;
    Ok(encoded)
}
