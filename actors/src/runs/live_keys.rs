//! Scans the source keys of a stream's live rows.

use std::cmp::Reverse;
use std::collections::HashMap;

use arrow_array::RecordBatch;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use futures::stream::{self, BoxStream};
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_catalog::keyspace::{Connectors, Shards, Tables};
use lakewright_catalog::reads::manifests;
use lakewright_catalog::records::Connector;
use lakewright_catalog::{Catalog, Read as _, SilverFile};
use lakewright_connector::Rows;
use lakewright_proto::{ConnectorId, Layer, RecordAddress, ShardId, SourceKind, TenantId};
use lakewright_storage::StorageError;
use lakewright_storage::error::Result;
use lakewright_storage::object::Store;
use lakewright_storage::silver::{live_keys, live_rows};
use lakewright_storage::table::DataFile;
use roaring::RoaringTreemap;

/// The columns of dead letters that a scan reads.
const LETTER_COLUMNS: [&str; 3] = ["address_shard", "address_offset", "source_key"];
/// The most rejected keys that are compared with a listing.
const MAX_REJECTED: usize = 100_000;

/// How the shard that wrote a row relates to the request.
#[derive(Clone, Copy)]
enum Writer {
    Selected,
    Ignored,
    OtherStream,
}

/// A scan of one snapshot, which yields the same keys in the same order when it is repeated.
pub(crate) struct LiveKeys {
    catalog: Catalog,
    store: Store,
    connector: (TenantId, ConnectorId),
    stream: String,
    scope: String,
    alike: Option<(String, String)>,
    /// The selected shards, or none to select all.
    shard_ids: Vec<ShardId>,
    writers: HashMap<ShardId, Writer>,
    /// Each file, and whether several streams feed its table.
    files: Vec<(SilverFile, bool)>,
    /// Files of dead letters, which are read last.
    letters: Vec<DataFile>,
    opened: usize,
    batches: BoxStream<'static, Result<RecordBatch>>,
    has_other_stream: bool,
}

impl LiveKeys {
    /// Starts a scan of the current snapshot.
    pub fn open(
        catalog: &Catalog,
        store: &Store,
        connector: (TenantId, ConnectorId),
        request: Rows<'_>,
    ) -> Result<Self> {
        let view = catalog.view();
        let mut files = Vec::new();
        let mut shard_ids = Vec::new();
        for (_, table) in view.scan::<Tables>(&(connector.0, Layer::Silver))? {
            // A data subscription never replaces the row of another source.
            let streams = table.streams.iter().filter(|of| !SourceKind::is_data_subscription(of));
            let is_shared = streams.count() > 1;
            // The rows of a child table end with those of its parent.
            let is_fed = table.parent.is_none()
                && table.streams.iter().any(|stream| stream == request.stream);
            if is_fed && table.buckets > 0 && (!is_shared || request.only.is_some()) {
                let snapshot = view.table_snapshot(&table, None)?;
                files.extend(snapshot.files.into_iter().map(|file| (file, is_shared)));
            }
        }
        if let Some(only) = request.only {
            shard_ids
                .extend(view.replaced_shards(only)?.iter().map(|shard| shard.id).chain([only]));
        }
        Ok(Self {
            catalog: catalog.clone(),
            store: store.clone(),
            connector,
            stream: request.stream.to_owned(),
            scope: request.scope.to_owned(),
            alike: request.alike.map(|(name, default)| (name.to_owned(), default.to_owned())),
            shard_ids,
            writers: HashMap::new(),
            files,
            letters: Vec::new(),
            opened: 0,
            batches: stream::empty().boxed(),
            has_other_stream: false,
        })
    }

    /// Selects the rows that loads have written into the scope, or for a load, all of its rows.
    pub fn include_loads(&mut self) -> Result<()> {
        let feeds = self.catalog.view().feeds(self.connector.0, &self.stream)?;
        let is_load = feeds.iter().any(|of| of.is_loaded() && of.connector.id == self.connector.1);
        self.shard_ids
            .extend(feeds.iter().filter(|of| is_load || of.is_loaded()).map(|of| of.shard.id));
        Ok(())
    }

    /// Returns the last rejected record of each key in the selected shards, the newest files first.
    pub async fn rejected(&mut self) -> Result<HashMap<String, RecordAddress>> {
        self.include_rejected().await?;
        let mut files = std::mem::take(&mut self.letters);
        let none = RoaringTreemap::new();
        files.sort_unstable_by_key(|file| Reverse(file.id));
        let mut last_rejected: HashMap<String, RecordAddress> = HashMap::new();
        for file in files {
            let mut batches =
                Box::pin(live_rows(&self.store, &file, &none, Some(&LETTER_COLUMNS))).await?;
            while let Some(batch) = batches.try_next().await? {
                let numbers = |name: &str| batch[name].as_primitive::<Int64Type>().clone();
                let shards = numbers("address_shard");
                let offsets = numbers("address_offset");
                for (row, key) in batch["source_key"].as_string::<i32>().iter().enumerate() {
                    let shard = ShardId(shards.value(row) as u64);
                    let address = RecordAddress { shard, offset: offsets.value(row) as u64 };
                    if let Some(key) =
                        key.filter(|k| !k.is_empty() && self.shard_ids.contains(&shard))
                    {
                        let last = last_rejected.entry(key.to_owned()).or_insert(address);
                        *last = address.max(*last);
                    }
                }
                if last_rejected.len() >= MAX_REJECTED {
                    return Ok(last_rejected);
                }
            }
        }
        Ok(last_rejected)
    }

    /// Adds the keys of the selected shards' rejected records to the scan, with version 0.
    async fn include_rejected(&mut self) -> Result<()> {
        let snapshot = {
            let view = self.catalog.view();
            let table = view.table_by_name(self.connector.0, Layer::System, "dead_letters")?;
            let Some(table) = table else { return Ok(()) };
            view.table_snapshot(&table, None)?
        };
        self.letters.extend(snapshot.files.into_iter().map(|file| file.file));
        let damaged = self.catalog.view().damage_to(&snapshot.table)?;
        let is_lost = |path: &str| damaged.iter().any(|damage| damage.path == path);
        for manifest in &snapshot.manifests {
            if is_lost(&manifest.path) {
                continue;
            }
            let entries = manifests::load(self.store.inner().as_ref(), manifest).await?;
            self.letters.extend(
                entries.into_iter().filter(|e| e.is_live_at(snapshot.version)).map(|e| e.file),
            );
        }
        self.letters.retain(|file| !is_lost(&file.path));
        Ok(())
    }

    /// Starts the scan again.
    pub fn rewind(&mut self) {
        self.opened = 0;
        self.batches = stream::empty().boxed();
    }

    /// Returns whether the scan ended at a row of another stream. Its keys must then be discarded,
    /// because a key that is missing from this stream may still exist in the other.
    pub fn has_other_stream(&self) -> bool {
        self.has_other_stream
    }

    /// Visits the keys and versions of the next batch. Returns false at the end.
    pub async fn read(&mut self, visit: &mut (dyn FnMut(&str, i64) + Send)) -> Result<bool> {
        while !self.has_other_stream {
            if let Some(batch) = self.batches.try_next().await? {
                self.select(&batch, visit)?;
                tokio::task::yield_now().await;
                return Ok(true);
            }
            self.batches = if let Some((file, _)) = self.files.get(self.opened) {
                Box::pin(live_keys(&self.store, &file.file, file.vector.as_ref())).await?
            } else if let Some(file) = self.letters.get(self.opened - self.files.len()) {
                let none = RoaringTreemap::new();
                Box::pin(live_rows(&self.store, file, &none, Some(&LETTER_COLUMNS))).await?
            } else {
                break;
            };
            self.opened += 1;
        }
        Ok(false)
    }

    fn select(
        &mut self,
        batch: &RecordBatch,
        visit: &mut (dyn FnMut(&str, i64) + Send),
    ) -> Result<()> {
        let column = |name: &str| {
            let missing = || StorageError::corrupt("a Silver file", format!("it lacks {name}"));
            batch.column_by_name(name).ok_or_else(missing)
        };
        if self.opened > self.files.len() {
            let shards = column("address_shard")?.as_primitive::<Int64Type>();
            for (key, shard) in column("source_key")?.as_string::<i32>().iter().zip(shards.values())
            {
                if let Some(key) = key.filter(|_| self.shard_ids.contains(&ShardId(*shard as u64)))
                {
                    visit(key, 0);
                }
            }
            return Ok(());
        }
        let scopes = column("_key_scope")?.as_string::<i32>();
        let keys = column("_source_key")?.as_string::<i32>();
        let versions = column("_version")?.as_primitive::<Int64Type>();
        let shards = column("_address_shard")?.as_primitive::<Int64Type>();
        for row in 0..batch.num_rows() {
            let below = match scopes.value(row).strip_prefix(self.scope.as_str()) {
                Some("") => None,
                Some(rest) if rest.starts_with('/') => Some(&rest[1..]),
                _ => continue,
            };
            let key = keys.value(row);
            let version = versions.value(row);
            match (self.writer(ShardId(shards.value(row) as u64))?, below) {
                (Writer::Selected, None) => visit(key, version),
                (Writer::Selected, Some(scope)) => visit(&format!("{scope}/{key}"), version),
                (Writer::OtherStream, _) => self.has_other_stream |= self.files[self.opened - 1].1,
                (Writer::Ignored, _) => {}
            }
        }
        Ok(())
    }

    fn writer(&mut self, id: ShardId) -> Result<Writer> {
        let is_own = self.shard_ids.is_empty() || self.shard_ids.contains(&id);
        if let Some(writer) = self.writers.get(&id) {
            return Ok(*writer);
        }
        let shard = self.catalog.view().get::<Shards>(&id)?;
        let writer = match shard {
            Some(shard) if SourceKind::is_data_subscription(&shard.stream) => Writer::Ignored,
            _ if is_own && self.alike.is_none() => Writer::Selected,
            Some(shard) if is_own && self.is_alike(shard.connector_id)? => Writer::Selected,
            Some(shard) if shard.stream == self.stream => Writer::Ignored,
            _ if is_own => Writer::Ignored,
            _ => Writer::OtherStream,
        };
        self.writers.insert(id, writer);
        Ok(writer)
    }

    /// Returns whether a connector, even a deleted one, has the same kind and setting.
    fn is_alike(&self, other: ConnectorId) -> Result<bool> {
        let Some((name, default)) = &self.alike else { return Ok(true) };
        let describe = |connector: Connector| {
            let config: serde_json::Value =
                serde_json::from_str(&connector.config_json).unwrap_or_default();
            let value = config.get(name).and_then(|value| value.as_str());
            (value.unwrap_or(default).to_owned(), connector.kind)
        };
        let view = self.catalog.view();
        let other = view.get::<Connectors>(&(self.connector.0, other))?.map(describe);
        Ok(other.is_some() && other == view.get::<Connectors>(&self.connector)?.map(describe))
    }
}
