//! Primary and foreign keys declared in packs. They let clients display relationships; queries do
//! not enforce them.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use lakewright_catalog::keyspace::{
    Connectors, PackPins, Packs, Shards, SourceShards, TableRecordVersions, TableRecords,
};
use lakewright_catalog::{Catalog, Read, ReadCache};
use lakewright_proto::{Layer, TenantId};
use lakewright_storage::cache::Cache;
use lakewright_storage::error::Result;
use lakewright_storage::pack::{Entity, FieldSource, KeyScope, Pack, SearchIndex, VersionType};

use crate::relations::marts::{LoadedPack, VIEWS};
use crate::relations::tables::records::Records;
use crate::relations::views::Views;

/// A column that references another Silver table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ForeignKey {
    /// The referencing table.
    pub table: String,
    /// The referencing column.
    pub column: String,
    /// The referenced table.
    pub to_table: String,
    /// The referenced column.
    pub to_column: String,
}

/// The keys of a pack version's tables.
#[derive(Debug, Default)]
struct PackKeys {
    primary: HashMap<String, Vec<String>>,
    /// The columns that hold the source's key, and the streams that the table reads.
    business: HashMap<String, (Vec<String>, Vec<String>)>,
    foreign: Vec<ForeignKey>,
    search: Vec<SearchIndex>,
    traits: HashMap<String, TableTraits>,
}

/// Properties of a table that come from its pack.
#[derive(Clone, Debug, Default)]
pub(crate) struct TableTraits {
    /// Whether record versions are timestamps.
    pub is_dated: bool,
    /// Whether history has the versions that were never current.
    pub keeps_versions: bool,
    /// The enumerated columns.
    pub words: Vec<String>,
}

/// Caches parsed packs by version, weighted by the size of the pack's files.
pub(crate) struct KeyCache {
    packs: Cache<String, Option<Arc<LoadedPack>>>,
    /// Every query with `GROUP BY` needs these.
    business: ReadCache<TenantId, Arc<HashMap<String, Vec<String>>>>,
    /// Every query needs these, and each loaded table has a pack.
    pinned: ReadCache<(TenantId, u64), Arc<[Arc<LoadedPack>]>>,
}

impl KeyCache {
    pub(crate) fn new(budget: u64) -> Self {
        Self {
            packs: Cache::new(budget),
            business: ReadCache::default(),
            pinned: ReadCache::default(),
        }
    }

    /// Returns the usage and limit in bytes.
    pub(crate) fn budget(&self) -> (u64, u64) {
        (self.packs.used(), self.packs.budget())
    }

    /// Returns a stored pack, or `None` if it is missing or invalid. The code that runs a pack
    /// reports its errors.
    pub(crate) fn pack(&self, catalog: &Catalog, hash: &str) -> Result<Option<Arc<LoadedPack>>> {
        let hash = hash.to_owned();
        if let Some(cached) = self.packs.get(&hash) {
            return Ok(cached);
        }
        let Some(record) = catalog.view().get::<Packs>(&hash)? else { return Ok(None) };
        Ok(self.parse(hash, record.files.into_iter().map(|f| (f.path, f.content)).collect()))
    }

    /// Returns a tenant's pinned packs, ordered by name. That of the views also has the SQL tables.
    pub(crate) fn pinned(
        &self,
        catalog: &Catalog,
        tenant: TenantId,
    ) -> Result<Arc<[Arc<LoadedPack>]>> {
        // A session can read a version before it is published, which clears the cache.
        let version = catalog.view().version()?;
        let read = || self.read_pinned(catalog, tenant).map(Some);
        Ok(self.pinned.get(catalog.store(), (tenant, version), read)?.unwrap_or_default())
    }

    fn read_pinned(&self, catalog: &Catalog, tenant: TenantId) -> Result<Arc<[Arc<LoadedPack>]>> {
        let slot = format!("views of {tenant}");
        let mut cached_pack = self.packs.get(&slot).flatten();
        let cached_views = Views::of(cached_pack.as_slice());
        // The pins and the records must be of one catalog version.
        let view = catalog.view();
        let pins = view.scan::<PackPins>(&tenant)?;
        let versions = view.get::<TableRecordVersions>(&tenant)?;
        let is_known = pins.iter().any(|(_, hash)| cached_views.hash.as_ref() == Some(hash))
            && cached_views.records.as_ref().map(|records| records.versions) == versions;
        cached_pack.take_if(|_| !is_known);
        let versions = versions.filter(|_| !is_known);
        let stored = versions.map(|_| view.scan::<TableRecords>(&tenant)).transpose()?;
        drop(view);
        let packs = pins.iter().filter_map(|(_, hash)| self.pack(catalog, hash).transpose());
        let mut packs = packs.collect::<Result<Vec<_>>>()?;
        if let Some(pack) = packs.iter_mut().find(|loaded| loaded.pack.name() == VIEWS) {
            if let Some((versions, stored)) = versions.zip(stored) {
                let stored = stored.into_iter().map(|(_, record)| record);
                let records = Records::parse(versions, stored, cached_views.records.as_deref())?;
                let files: usize = pack.files.iter().map(|(_, content)| content.len()).sum();
                let bytes = files + records.bytes;
                let views = Views::of(std::slice::from_ref(pack)).with_records(records);
                cached_pack = Some(views.attached_to(pack));
                self.packs.force_put(slot, cached_pack.clone(), bytes);
            }
            if let Some(cached_pack) = cached_pack {
                *pack = cached_pack;
            }
        }
        Ok(packs.into())
    }

    /// Returns a built-in pack.
    pub(crate) fn builtin(&self, name: &str, files: &[(&str, &str)]) -> Option<Arc<LoadedPack>> {
        self.packs.get(&name.to_owned()).unwrap_or_else(|| {
            let files =
                files.iter().map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec()));
            self.parse(name.to_owned(), files.collect())
        })
    }

    fn parse(&self, key: String, files: Vec<(String, Vec<u8>)>) -> Option<Arc<LoadedPack>> {
        let bytes = files.iter().map(|(_, content)| content.len()).sum();
        let pack = Pack::parse(&files).ok().map(|pack| LoadedPack::new(pack, files));
        self.packs.force_put(key, pack.clone(), bytes);
        pack
    }

    fn of(&self, catalog: &Catalog, hash: &str) -> Result<Arc<PackKeys>> {
        Ok(self.pack(catalog, hash)?.map(|p| p.derived(|p| keys(&p.pack))).unwrap_or_default())
    }

    /// Returns the primary key of a Silver table.
    pub(crate) fn primary(
        &self,
        catalog: &Catalog,
        tenant: TenantId,
        table: &str,
    ) -> Result<Vec<String>> {
        let silver_table = catalog.view().table_by_name(tenant, Layer::Silver, table)?;
        let Some(hash) = silver_table.and_then(|t| t.pack) else { return Ok(Vec::new()) };
        Ok(self.of(catalog, &hash)?.primary.get(table).cloned().unwrap_or_default())
    }

    /// Returns the business keys by Silver table. A table with rows from several key scopes has none,
    /// because each scope can use the same key.
    pub(crate) fn business(
        &self,
        catalog: &Catalog,
        tenant: TenantId,
    ) -> Result<Arc<HashMap<String, Vec<String>>>> {
        let read = || self.read_business(catalog, tenant).map(Arc::new).map(Some);
        Ok(self.business.get(catalog.store(), tenant, read)?.unwrap_or_default())
    }

    fn read_business(
        &self,
        catalog: &Catalog,
        tenant: TenantId,
    ) -> Result<HashMap<String, Vec<String>>> {
        let connectors = catalog.view().scan::<Connectors>(&tenant)?;
        let connectors: HashMap<_, _> =
            connectors.iter().map(|(_, c)| (c.id, c.key_scope())).collect();
        let mut scopes = HashMap::<String, HashSet<String>>::new();
        for ((_, connector, stream, _), id) in catalog.view().scan::<SourceShards>(&tenant)? {
            let shared = catalog.view().get::<Shards>(&id)?.and_then(|shard| shard.key_scope);
            let scope = shared.or_else(|| connectors.get(&connector).cloned());
            scopes.entry(stream).or_default().extend(scope);
        }
        let tables = catalog.view().tables(tenant)?;
        let mut out = HashMap::new();
        for table in tables.into_iter().filter(|table| table.layer == Layer::Silver) {
            let Some(hash) = &table.pack else { continue };
            let keys = self.of(catalog, hash)?;
            let Some((columns, streams)) = keys.business.get(&table.name) else { continue };
            let used: HashSet<_> = streams.iter().filter_map(|s| scopes.get(s)).flatten().collect();
            if used.len() <= 1 {
                out.insert(table.name, columns.clone());
            }
        }
        Ok(out)
    }

    /// Returns the properties of a Silver table.
    pub(crate) fn traits(
        &self,
        catalog: &Catalog,
        tenant: TenantId,
        table: &str,
    ) -> Result<TableTraits> {
        let silver_table = catalog.view().table_by_name(tenant, Layer::Silver, table)?;
        let Some(hash) = silver_table.and_then(|t| t.pack) else {
            return Ok(TableTraits::default());
        };
        Ok(self.of(catalog, &hash)?.traits.get(table).cloned().unwrap_or_default())
    }

    /// Returns a search index definition from a pack version.
    pub(crate) fn search(
        &self,
        catalog: &Catalog,
        pack: &str,
        index: &str,
    ) -> Result<Option<SearchIndex>> {
        Ok(self.of(catalog, pack)?.search.iter().find(|i| i.name == index).cloned())
    }

    /// Returns the foreign keys between the tenant's Silver tables.
    pub(crate) fn foreign(&self, catalog: &Catalog, tenant: TenantId) -> Result<Vec<ForeignKey>> {
        let tables: Vec<_> = catalog
            .view()
            .tables(tenant)?
            .into_iter()
            .filter(|t| t.layer == Layer::Silver)
            .collect();
        let mut out = Vec::new();
        for table in &tables {
            let Some(hash) = &table.pack else { continue };
            let of_table = self.of(catalog, hash)?;
            let exists = |k: &&ForeignKey| {
                k.table == table.name && tables.iter().any(|t| t.name == k.to_table)
            };
            out.extend(of_table.foreign.iter().filter(exists).cloned());
        }
        Ok(out)
    }
}

/// Returns the columns that hold an entity's key unchanged, if every part of it has one.
fn business_key(entity: &Entity) -> Option<Vec<String>> {
    let scope = match entity.scope() {
        _ if entity.is_per_record() || entity.list().is_some() => return None,
        KeyScope::Path(path) => Some(path),
        KeyScope::Connector => None,
    };
    let parts = scope.into_iter().chain([entity.key()]).chain(entity.key_and());
    let columns = parts.map(|part| {
        let field = entity.fields().iter().find(|field| {
            matches!(&field.source, FieldSource::Path(path, how) if path == part && how.map.is_none())
        });
        field.map(|field| field.name.clone())
    });
    columns.collect()
}

fn keys(pack: &Pack) -> PackKeys {
    let business =
        |e: &Entity| Some((e.table().to_owned(), (business_key(e)?, e.streams().to_vec())));
    let business = pack.entities().iter().filter_map(business).collect();
    let primary = pack.entities().iter().map(|e| (e.table().to_owned(), e.primary_key())).collect();
    let of_entity = |e: &Entity| -> Vec<ForeignKey> {
        let refers =
            e.fields().iter().filter_map(|f| f.references.as_ref().map(|(t, c)| (f, t, c)));
        let key = |(f, t, c): (&lakewright_storage::pack::FieldDef, &String, &String)| ForeignKey {
            table: e.table().to_owned(),
            column: f.name.clone(),
            to_table: t.clone(),
            to_column: c.clone(),
        };
        refers.map(key).collect()
    };
    let foreign = pack.entities().iter().flat_map(of_entity).collect();
    let traits = |e: &Entity| {
        let words = e.fields().iter().filter(|f| f.enumerated).map(|f| f.name.clone()).collect();
        let is_dated = matches!(e.version(), Some((_, VersionType::Timestamp)));
        (e.table().to_owned(), TableTraits { is_dated, keeps_versions: e.keeps_versions(), words })
    };
    let traits = pack.entities().iter().map(traits).collect();
    PackKeys { primary, business, foreign, search: pack.search().to_vec(), traits }
}
