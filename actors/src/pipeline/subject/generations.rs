//! Divides a table's records into generations, within which a key has one meaning.
//!
//! A replacement starts a generation, because a new export can number its rows differently.

use std::collections::HashMap;

use lakewright_catalog::keyspace::{OpenOperations, Shards};
use lakewright_catalog::records::{Operation, OperationKind, OperationState, RecordSet};
use lakewright_catalog::{Catalog, Read as _, View};
use lakewright_proto::{ConnectorId, Layer, RecordAddress, ShardId, TenantId};
use lakewright_storage::error::Result;
use parking_lot::Mutex;
use uuid::Uuid;

/// The ID of the replacement that started a generation, or that of the table for the first.
pub type Generation = Uuid;

/// Where a record is.
#[derive(Clone, Copy, Debug)]
pub enum Place {
    /// In Bronze.
    Stored(RecordAddress),
    /// In a batch that a connector has just read.
    Incoming(ConnectorId),
}

/// The generations of a tenant's tables, read when they are needed.
pub struct Generations {
    catalog: Catalog,
    tenant: TenantId,
    /// By table, with the catalog version that was read.
    logs: Mutex<HashMap<String, (u64, Log)>>,
}

#[derive(Default)]
struct Log {
    first: Option<Generation>,
    /// The replacements in effect, newest first, each with the records that precede it.
    replacements: Vec<(Generation, Option<ConnectorId>, RecordSet)>,
    /// The connector whose records are being replaced.
    replacing: Option<ConnectorId>,
    /// The records of undone, failed and unfinished loads and of dropped tables.
    revoked: RecordSet,
}

fn connector_of(view: &View<'_>, shard: ShardId) -> Result<Option<ConnectorId>> {
    Ok(view.get::<Shards>(&shard)?.map(|shard| shard.connector_id))
}

fn replaced_connector(view: &View<'_>, operation: &Operation) -> Result<Option<ConnectorId>> {
    operation.boundary.shards().keys().next().map_or(Ok(None), |shard| connector_of(view, *shard))
}

impl Log {
    fn read(view: &View<'_>, tenant: TenantId, name: &str) -> Result<Self> {
        let mut log = Self::default();
        let Some(table) = view.table_by_name(tenant, Layer::Silver, name)? else { return Ok(log) };
        let mut replaced = RecordSet::default();
        let mut undone = RecordSet::default();
        for operation in view.operations(table.id) {
            let operation = operation?;
            match operation.state {
                OperationState::Committed => replaced = replaced.with(&operation.replaced),
                _ => undone = undone.with(&operation.records),
            }
            if operation.is_boundary() {
                let connector = replaced_connector(view, &operation)?;
                log.replacements.push((operation.id.0, connector, operation.boundary));
            }
        }
        let open = view.get::<OpenOperations>(&(tenant, name.to_owned()))?;
        if let Some(open) = open.filter(|open| open.operation.kind == OperationKind::Replace) {
            log.replacing = replaced_connector(view, &open.operation)?;
        }
        log.first = Some(table.id.0);
        log.revoked = view.withdrawn_from(&table)?.without(&replaced.without(&undone));
        Ok(log)
    }
}

impl Generations {
    /// Creates a reader for one tenant.
    pub fn new(catalog: &Catalog, tenant: TenantId) -> Self {
        Self { catalog: catalog.clone(), tenant, logs: Mutex::default() }
    }

    /// Returns the generation of a record in a Silver table, or `None` if its load is not in effect.
    pub fn of(&self, table: &str, place: Place) -> Result<Option<Generation>> {
        let mut logs = self.logs.lock();
        let view = self.catalog.view();
        let version = view.version()?;
        let (read_at, log) = logs.entry(table.to_owned()).or_default();
        if *read_at != version {
            *log = Log::read(&view, self.tenant, table)?;
            *read_at = version;
        }
        let (connector, address) = match place {
            Place::Stored(address) if log.revoked.contains(address) => return Ok(None),
            Place::Incoming(connector) if log.replacing == Some(connector) => return Ok(None),
            Place::Stored(address) => (connector_of(&view, address.shard)?, Some(address)),
            Place::Incoming(connector) => (Some(connector), None),
        };
        let started = log.replacements.iter().find(|(_, of, earlier)| {
            *of == connector && address.is_none_or(|address| !earlier.contains(address))
        });
        Ok(started.map(|(id, ..)| *id).or(log.first))
    }
}
