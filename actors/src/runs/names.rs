//! Keeps a source out of the tables of other sources.
//!
//! Packs map *streams*, whose names a tenant's connectors share. A source's own name for its data
//! is a *source name*, such as a database's `orders`. If another source has that stream, the
//! connector `shop` reads it as `shop--orders`. Its shards then record that choice.

use std::collections::{HashMap, HashSet};

use lakewright_catalog::keyspace::{Connectors, Packs, SourceShards, Tables, Tenants};
use lakewright_catalog::records::{Connector, ConnectorStatus, Table};
use lakewright_catalog::{Read as _, View};
use lakewright_connector::host::Streams;
use lakewright_connector::names::stream_name;
use lakewright_proto::{ConnectorId, Layer, SourceKind};
use lakewright_storage::StorageError;
use lakewright_storage::pack::Pack;
use serde_json::Value;

use crate::packs::infer::table_name;

/// Separates a connector's name from a source name.
const SEPARATOR: &str = "--";
/// The kinds whose source names are those of someone's tables, which no built-in pack describes.
const DATABASES: [SourceKind; 3] = [SourceKind::Postgres, SourceKind::Singer, SourceKind::Airbyte];

/// Returns whether the user has given a connector this stream in its settings.
fn is_named(connector: &Connector, stream: &str) -> bool {
    let config: Value = serde_json::from_str(&connector.config_json).unwrap_or_default();
    config["stream"] == stream
}

/// Converts between the source names and the streams of one connector.
#[derive(Clone)]
pub struct StreamNames {
    connector: Connector,
    prefix: String,
}

/// What a tenant's streams are used for.
struct Usage {
    /// The connectors that have read each stream.
    readers: HashMap<String, HashSet<ConnectorId>>,
    /// A table that each stream feeds.
    tables: HashMap<String, Table>,
}

impl Usage {
    fn read(view: &View<'_>, connector: &Connector) -> Result<Self, StorageError> {
        let mut readers = HashMap::<String, HashSet<ConnectorId>>::new();
        for ((_, reader, stream, _), _) in view.scan::<SourceShards>(&connector.tenant_id)? {
            readers.entry(stream).or_default().insert(reader);
        }
        let mut tables = HashMap::new();
        for (_, table) in view.scan::<Tables>(&(connector.tenant_id, Layer::Silver))? {
            tables.extend(table.streams.iter().map(|stream| (stream.clone(), table.clone())));
        }
        Ok(Self { readers, tables })
    }

    fn readers_of(&self, stream: &str) -> impl Iterator<Item = ConnectorId> + '_ + use<'_> {
        self.readers.get(stream).into_iter().flatten().copied()
    }
}

impl StreamNames {
    /// Creates the names of a connector, which need not be stored.
    pub fn of(connector: &Connector) -> Self {
        let prefix = format!("{}{SEPARATOR}", stream_name(&connector.name));
        Self { connector: connector.clone(), prefix }
    }

    /// Returns whether a stream is named after the connector.
    pub fn is_qualified(&self, stream: &str) -> bool {
        self.at_source(stream) != stream
    }

    /// Returns the source name of a stream.
    pub fn at_source<'a>(&self, stream: &'a str) -> &'a str {
        let name = stream.strip_prefix(&self.prefix);
        name.filter(|_| !is_named(&self.connector, stream)).unwrap_or(stream)
    }

    /// Returns the stream that only this connector reads, once a pack maps it. There is none if the
    /// user has named the stream.
    pub fn unshared(&self, name: &str) -> Option<String> {
        (!is_named(&self.connector, name)).then(|| self.qualified(name))
    }

    /// Returns the stream of a source name.
    pub fn in_lake(&self, view: &View<'_>, name: &str) -> Result<String, StorageError> {
        let Connector { tenant_id, id, .. } = self.connector;
        if is_named(&self.connector, name) {
            return Ok(name.to_owned());
        }
        let qualified = self.qualified(name);
        if name.starts_with(&self.prefix) || !view.shards(tenant_id, id, &qualified)?.is_empty() {
            return Ok(qualified);
        }
        if !view.shards(tenant_id, id, name)?.is_empty() {
            return Ok(name.to_owned());
        }
        self.choose(view, &Usage::read(view, &self.connector)?, name)
    }

    /// Returns the streams of many source names.
    pub fn all_in_lake(
        &self,
        view: &View<'_>,
        names: &[String],
    ) -> Result<Vec<String>, StorageError> {
        let usage = Usage::read(view, &self.connector)?;
        names.iter().map(|name| self.choose(view, &usage, name)).collect()
    }

    /// Describes the connector's streams by their source names.
    pub(super) fn streams_at_source(&self, view: &View<'_>) -> Result<Streams, StorageError> {
        let Connector { tenant_id, id, .. } = self.connector;
        let streams = super::streams::of(view, tenant_id, id)?;
        let usage = Usage::read(view, &self.connector)?;
        let may_be_read = |stream: &&String| {
            streams.positions.contains_key(*stream) || usage.readers_of(stream).next().is_none()
        };
        let rename = |stream: &String| self.at_source(stream).to_owned();
        Ok(Streams {
            mapped: streams.mapped.iter().filter(may_be_read).map(rename).collect(),
            running: streams.running.iter().map(rename).collect(),
            positions: streams.positions.iter().map(|(of, at)| (rename(of), at.clone())).collect(),
        })
    }

    fn qualified(&self, name: &str) -> String {
        format!("{}{name}", self.prefix)
    }

    fn choose(&self, view: &View<'_>, usage: &Usage, name: &str) -> Result<String, StorageError> {
        let qualified = self.qualified(name);
        let has_read = |stream: &str| usage.readers_of(stream).any(|id| id == self.connector.id);
        let is_qualified = if is_named(&self.connector, name) {
            false
        } else if name.starts_with(&self.prefix) || has_read(&qualified) {
            true
        } else if has_read(name) {
            false
        } else {
            usage.tables.contains_key(&qualified) || self.is_taken(view, usage, name)?
        };
        Ok(if is_qualified { qualified } else { name.to_owned() })
    }

    /// Returns whether a stream that the connector has never read belongs to another source.
    fn is_taken(&self, view: &View<'_>, usage: &Usage, stream: &str) -> Result<bool, StorageError> {
        let tenant = self.connector.tenant_id;
        let mut others = Vec::new();
        for id in usage.readers_of(stream) {
            others.extend(view.get::<Connectors>(&(tenant, id))?);
        }
        if others.iter().any(|other| self.continues(other)) {
            return Ok(false);
        }
        let hash = usage.tables.get(stream).and_then(|table| table.pack.as_ref());
        let Some(record) = hash.map(|hash| view.get::<Packs>(hash)).transpose()?.flatten() else {
            return Ok(others.iter().any(|other| !is_deleted(other)));
        };
        let packs = view.get::<Tenants>(&tenant)?.map(|tenant| tenant.builtin_packs);
        if packs.is_some_and(|packs| packs.contains_key(&record.name)) {
            return Ok(DATABASES.iter().any(|kind| kind.name() == self.connector.kind));
        }
        if others.is_empty() {
            // An inferred pack is named after its connector, which may not have run yet.
            let all = view.scan::<Connectors>(&tenant)?.into_iter().map(|(_, other)| other);
            others.extend(all.filter(|other| {
                !is_deleted(other)
                    && !other.reads_uploads()
                    && table_name(&other.name) == record.name
            }));
            let is_own =
                |other: &Connector| other.name == self.connector.name || self.continues(other);
            if others.is_empty() || others.iter().any(is_own) {
                return Ok(false);
            }
        }
        // The author of a pack has named its tables for all sources of the stream.
        let files: Vec<_> = record.files.into_iter().map(|of| (of.path, of.content)).collect();
        let is_written = Pack::parse(&files).is_ok_and(|pack| {
            let is_loaded = |table: &str| others.iter().any(|other| is_load_of(other, table));
            pack.entities_for(stream).all(|of| !of.is_inferred() && !is_loaded(of.table()))
        });
        Ok(!is_written)
    }

    /// Returns whether the connector reads the same source as another, or has taken its place.
    fn continues(&self, other: &Connector) -> bool {
        let is_successor = is_deleted(other)
            && !other.reads_uploads()
            && other.name == self.connector.name
            && other.kind == self.connector.kind;
        is_successor || other.key_scope() == self.connector.key_scope()
    }
}

fn is_deleted(connector: &Connector) -> bool {
    matches!(connector.status, ConnectorStatus::Deleted { .. })
}

/// `load` gives the connector of a table that it creates the table's name.
fn is_load_of(connector: &Connector, table: &str) -> bool {
    connector.reads_uploads() && connector.name == table
}
