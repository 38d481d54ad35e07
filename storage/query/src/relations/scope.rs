//! SQL name resolution. The catalog is the tenant's slug, schemas are layers, and unqualified names
//! use the search path.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use arrow_schema::SchemaRef;
use datafusion::catalog::TableProvider;
use lakewright_catalog::records::Table;
use lakewright_catalog::{Catalog, ManifestCache, TableSnapshot};
use lakewright_proto::{Error, ErrorCode, Layer, TenantId};
use lakewright_search::segments::Segments;
use lakewright_sql::rewrite::names::star::is_hidden;
use lakewright_storage::deletion_vector::DeletedRows;
use lakewright_storage::error::Result;
use lakewright_storage::pack::FieldType;
use lakewright_storage::paths::Key;
use lakewright_storage::table::stored_schema::decode_schema;
use object_store::ObjectStore;

use crate::execution::stream::client_schema;
use crate::execution::table::scan::SnapshotTable;
use crate::execution::table::snapshots::Snapshots;
use crate::relations::access::Access;
use crate::relations::changes::stored_name;
use crate::relations::chunks::SegmentTable;
use crate::relations::client::session_settings::SessionSettings;
use crate::relations::keys::{ForeignKey, KeyCache};
use crate::relations::marts::{self, Overlay, closed_rows, days, rates};
use crate::relations::options::QueryOptions;
use crate::relations::passport::Passport;
use crate::relations::relation::Named;
use crate::relations::resources::Resources;
use crate::relations::system::pages::in_catalog;
use crate::relations::system::{SystemTable, cells};
use crate::relations::views::ViewScope;

/// The default search path.
pub const SEARCH: [Layer; 5] =
    [Layer::Gold, Layer::Silver, Layer::Platinum, Layer::System, Layer::Bronze];

/// Returns the search path with `first` moved to the front.
pub(crate) fn search(first: Option<Layer>) -> Arc<[Layer]> {
    first.into_iter().chain(SEARCH.into_iter().filter(|l| Some(*l) != first)).collect()
}

/// Replacement Silver tables by name. Their manifests must already be resolved.
pub type TableOverrides = BTreeMap<String, TableSnapshot>;

/// One tenant at one catalog version.
#[derive(Clone)]
pub(crate) struct Scope {
    pub(crate) catalog: Catalog,
    pub(crate) store: Arc<dyn ObjectStore>,
    pub(crate) deletes: Arc<dyn DeletedRows>,
    pub(crate) manifests: Arc<ManifestCache>,
    pub(crate) options: Arc<QueryOptions>,
    pub(crate) tenant: TenantId,
    /// The tenant's slug, which is the SQL catalog name.
    pub(crate) slug: String,
    /// Whether the tenant's stored SQL had been rewritten for this release when the session opened.
    pub(crate) is_migrated: bool,
    /// The user and their session settings.
    pub(crate) session_settings: Arc<SessionSettings>,
    pub(crate) version: u64,
    /// The `system` tables that are hidden from the caller.
    pub(crate) hidden: Arc<[&'static str]>,
    pub(crate) access: Access,
    /// The search path.
    pub(crate) search: Arc<[Layer]>,
    /// The passport of the client's last query.
    pub(crate) last: Option<Arc<Passport>>,
    pub(crate) keys: Arc<KeyCache>,
    /// Silver tables that override those in the catalog.
    pub(crate) overrides: Arc<TableOverrides>,
    pub(crate) snapshots: Arc<Snapshots>,
    /// Search indexes in use on this node.
    pub(crate) segments: Arc<Segments>,
    pub(crate) resources: Resources,
    pub(crate) views: ViewScope,
    /// Metric definitions that replace the pinned ones.
    pub(crate) definitions: Option<Arc<lakewright_metrics::Definitions>>,
    /// How the session differs from a client's.
    pub(crate) overlay: Overlay,
}

impl fmt::Debug for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "tenant {} at version {}", self.tenant, self.version)
    }
}

impl Scope {
    /// Returns whether the result goes to a client of the PostgreSQL listener, even from inside a view.
    pub(crate) fn answers_listener(&self) -> bool {
        self.session_settings.backend.is_some() && !self.views.is_writing
    }

    /// Looks up a table in one schema.
    pub(crate) fn find(&self, layer: Layer, name: &str) -> Result<Option<Table>> {
        if self.is_withheld(layer, name) {
            return Ok(None);
        }
        if let Some(table) = self.overrides(layer, name) {
            return Ok(Some(table.table.clone()));
        }
        match layer {
            Layer::System if name == rates::NAME => return rates::record(self.tenant).map(Some),
            Layer::Silver => {
                if let Some(stored) = stored_name(name) {
                    return self.find(layer, &stored);
                }
                if let Some(lent) = self.lent(name)? {
                    return Ok(Some(lent));
                }
            }
            _ => {}
        }
        let stored = self.catalog.view().table_by_name(
            self.tenant,
            layer,
            marts::days::base(layer, name),
        )?;
        if stored.is_none() && closed_rows::is(layer, name) {
            return closed_rows::record(self.tenant).map(Some);
        }
        if let Some(table) = stored.as_ref().filter(|table| table.name != name)
            && !days::has_days(&self.catalog.view(), table)?
        {
            return Ok(None);
        }
        let stored = stored.filter(|table| !self.is_renamed(table));
        let committed = stored
            .map(|table| self.catalog.view().committed_table_at(table, self.version))
            .transpose()?;
        let staged = committed.as_ref().and_then(|table| self.overlay.staged(table));
        let visible = staged.map(|staged| staged.table.clone()).or(committed);
        Ok(visible.map(|table| Table { name: name.to_owned(), ..table }))
    }

    /// Returns the schema, among `layers`, in which a name resolves.
    pub(crate) fn locate(&self, layers: &[Layer], name: &str) -> Result<Option<Layer>> {
        if let Some(pack_layer) = self.own_layer(name)?.filter(|layer| layers.contains(layer)) {
            return Ok(Some(pack_layer));
        }
        let is_defined =
            |layer| self.definition(layer, marts::days::base(layer, name)).map(|d| d.is_some());
        let mut fallback = None;
        for &layer in layers {
            // Stored SQL must mean the same before and after the first build of a mart.
            if self.exists(layer, name) || self.overlay.is_in_mart() && is_defined(layer)? {
                if !self.yields(layer, name)? {
                    return Ok(Some(layer));
                }
                fallback = fallback.or(Some(layer));
            }
        }
        for &layer in layers {
            if fallback.is_none() && is_defined(layer)? {
                fallback = Some(layer);
            }
        }
        Ok(fallback)
    }

    /// Returns the columns of a table that `SELECT *` omits, if there are any.
    pub(crate) fn hidden_columns(
        &self,
        layers: &[Layer],
        name: &str,
    ) -> Result<Option<Vec<String>>> {
        let layer = match self.locate(layers, name)? {
            None | Some(Layer::Bronze | Layer::System) => return Ok(None),
            Some(layer) => layer,
        };
        if let Some(hidden) = self.hidden_in_mart(layer, name)? {
            return Ok(Some(hidden));
        }
        let Some(table) = self.find(layer, name)? else { return Ok(None) };
        let schema = decode_schema(&table.name, &table.schema_ipc)?;
        Ok(Some(
            schema.fields().iter().map(|f| f.name().clone()).filter(|n| is_hidden(n)).collect(),
        ))
    }

    /// Returns whether an override gives a stored table another name.
    fn is_renamed(&self, table: &Table) -> bool {
        self.overrides.iter().any(|(name, other)| other.table.id == table.id && *name != table.name)
    }

    fn overrides(&self, layer: Layer, name: &str) -> Option<&TableSnapshot> {
        self.overrides.get(name).filter(|_| layer == Layer::Silver)
    }

    pub(crate) fn is_withheld(&self, layer: Layer, name: &str) -> bool {
        layer == Layer::System && self.hidden.contains(&name)
    }

    /// Returns whether a schema contains the table.
    pub(crate) fn exists(&self, layer: Layer, name: &str) -> bool {
        let computed = layer == Layer::System
            && SystemTable::by_name(name).is_some()
            && !self.is_withheld(layer, name);
        computed || self.find(layer, name).is_ok_and(|t| t.is_some())
    }

    /// Returns the sorted table names of a schema.
    pub(crate) fn names(&self, layer: Layer) -> Result<Vec<String>> {
        self.names_matching(layer, None)
    }

    /// Like [`Self::names`]. With `only`, it reads no table that has another name.
    pub(crate) fn names_matching(&self, layer: Layer, only: Option<&str>) -> Result<Vec<String>> {
        let view = self.catalog.view();
        let tables = match only.map(|name| marts::days::base(layer, name)) {
            Some(name) => Vec::from_iter(view.table_by_name(self.tenant, layer, name)?),
            None => view.tables(self.tenant)?,
        };
        let mut names = Vec::new();
        for table in tables.into_iter().filter(|t| t.layer == layer && !self.is_renamed(t)) {
            if layer == Layer::Gold && days::has_days(&view, &table)? {
                names.push(format!("{}{}", table.name, days::SUFFIX));
            }
            names.push(table.name);
        }
        if layer == Layer::Silver {
            names.extend(self.overrides.keys().cloned());
        }
        if layer == Layer::System {
            names.extend(SystemTable::ALL.iter().map(|t| t.name().to_owned()));
            names.push(rates::NAME.to_owned());
        }
        drop(view);
        names.retain(|name| only.is_none_or(|only| only == name.as_str()));
        names.retain(|name| !self.is_withheld(layer, name) && self.is_granted(layer, name));
        names.sort();
        names.dedup();
        Ok(names)
    }

    /// Returns the files of all of a table's days, and whether its newest day has none.
    fn snapshot(
        &self,
        layer: Layer,
        name: &str,
        version: u64,
    ) -> Result<Option<(TableSnapshot, bool)>> {
        if let Some(table) = self.overrides(layer, name) {
            return Ok(Some((table.clone(), false)));
        }
        let view = self.catalog.view();
        let Some(table) = view.table_by_name(self.tenant, layer, name)? else { return Ok(None) };
        let mut snapshot = view.daily_snapshot(&table, version)?;
        let Some(staged) = self.overlay.staged(&table) else {
            return Ok(Some((snapshot, view.is_newest_day_unfiled(&table, version)?)));
        };
        snapshot.table = staged.table.clone();
        snapshot.files.retain(|file| file.day() < Some(staged.date));
        snapshot.files.extend(staged.files.iter().map(|file| file.clone().listed_on(staged.date)));
        Ok(Some((snapshot, staged.files.is_empty())))
    }

    /// Returns the `jsonb` columns of a Silver table.
    fn documents(&self, table: &Table) -> Result<Vec<String>> {
        let hash = table.pack.as_ref().filter(|_| table.layer == Layer::Silver);
        let pack = hash.map(|hash| self.keys.pack(&self.catalog, hash)).transpose()?.flatten();
        let entities = pack.iter().flat_map(|loaded| loaded.pack.entities());
        let fields = entities.filter(|e| e.table() == table.name).flat_map(|e| e.fields());
        Ok(fields.filter(|f| f.kind == FieldType::Json).map(|f| f.name.clone()).collect())
    }

    /// Returns the provider of a table as it is stored, ignoring replacements.
    pub(crate) async fn stored(
        &self,
        layer: Layer,
        name: &str,
    ) -> Result<Option<Arc<dyn TableProvider>>> {
        if layer == Layer::System && !self.is_withheld(layer, name) {
            if let Some(table) = SystemTable::by_name(name) {
                return Ok(Some(Arc::new(table.provider(self.clone()))));
            }
            if name == rates::NAME {
                return Ok(Some(rates::table(self)?.provider()));
            }
        }
        let Some(table) = self.find(layer, name)? else { return Ok(None) };
        let version = self.overlay.version_of(&table, self.version);
        let base = marts::days::base(layer, name).to_owned();
        let is_days = base != name;
        // An override can have the same record as the stored table.
        let is_committed =
            self.overlay.staged(&table).is_none() && self.overrides(layer, name).is_none();
        if let Some(cached) =
            self.snapshots.get(&table, version).filter(|_| is_committed && !is_days)
        {
            return Ok(Some(cached));
        }
        let scope = self.clone();
        let snapshot = in_catalog(move || scope.snapshot(layer, &base, version)).await?;
        let Some((snapshot, is_unfiled)) = snapshot else {
            return Ok(closed_rows::is(layer, name).then(|| closed_rows::empty().provider()));
        };
        let is_segment = |path: &str| matches!(path.parse(), Ok(Key::Segment { .. }));
        if snapshot.files.first().is_some_and(|f| is_segment(&f.file.path)) {
            return Ok(Some(Arc::new(SegmentTable::open(self, snapshot).await?)));
        }
        let mut snapshot = snapshot.with_folded(self.store.as_ref(), &self.manifests).await?;
        if layer == Layer::Gold && !is_days {
            match is_unfiled {
                true => snapshot.files.clear(),
                false => snapshot.keep_newest_day(),
            }
        }
        let documents = self.documents(&snapshot.table)?;
        let loss = self.catalog.view().unindexed_loss(&snapshot.table)?;
        let mut table = SnapshotTable::new(snapshot, self.tenant, self.deletes.clone())?;
        table.loss = loss.filter(|_| self.overrides(layer, name).is_none());
        let table = Arc::new(table.with_documents(documents));
        if is_days {
            return Ok(Some(Arc::new(Named::new(layer, name, table))));
        }
        if is_committed {
            self.snapshots.keep(&table, version);
        }
        Ok(Some(table))
    }

    /// Returns the `system` tables that are hidden from the caller.
    pub(crate) fn withheld(&self) -> &[&'static str] {
        &self.hidden
    }

    /// Returns a table's primary key columns in order. Empty if it has no key or does not exist.
    pub(crate) fn primary_key(&self, layer: Layer, table: &str) -> Result<Vec<String>, Error> {
        if layer != Layer::Silver {
            return Ok(Vec::new());
        }
        self.keys.primary(&self.catalog, self.tenant, table).map_err(Error::from)
    }

    /// Returns the foreign keys between the tenant's Silver tables.
    pub(crate) fn foreign_keys(&self) -> Result<Vec<ForeignKey>, Error> {
        self.keys.foreign(&self.catalog, self.tenant).map_err(Error::from)
    }

    /// Returns a table's schema.
    pub(crate) fn table_schema(&self, layer: Layer, name: &str) -> Result<SchemaRef, Error> {
        let missing =
            || Error::new(ErrorCode::NotFound, format!("table {layer}.{name} does not exist"));
        if layer == Layer::System
            && !self.hidden.contains(&name)
            && let Some(table) = SystemTable::by_name(name)
        {
            return Ok(client_schema(&cells::schema(table.columns())));
        }
        // The table record suffices, so avoid reading file lists.
        let table = self.find(layer, name).map_err(Error::from)?.ok_or_else(missing)?;
        let schema =
            lakewright_storage::table::stored_schema::decode_schema(&table.name, &table.schema_ipc)
                .map_err(Error::from)?;
        Ok(client_schema(&lakewright_storage::table::stored_schema::query_schema(&schema)))
    }

    /// Returns the columns that hold the source's key. Empty unless they identify a row.
    pub(crate) fn business_key(&self, layer: Layer, table: &str) -> Result<Vec<String>, Error> {
        if layer != Layer::Silver {
            return Ok(Vec::new());
        }
        let all = self.keys.business(&self.catalog, self.tenant)?;
        Ok(all.get(table).cloned().unwrap_or_default())
    }

    /// Returns the first schema on the search path that has a table.
    pub(crate) fn layer_of(
        &self,
        name: &str,
        first: Option<Layer>,
    ) -> Result<Option<Layer>, Error> {
        Ok(self.locate(&search(first), name)?)
    }
}
