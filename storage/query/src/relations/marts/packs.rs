//! A tenant's packs as a session sees them: which pack defines a name, and which tables it borrows.

use std::any::Any;
use std::fmt;
use std::sync::Arc;

use arrow_schema::Schema;
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, Layer, TableId, TenantId};
use lakewright_storage::error::Result as StorageResult;
use lakewright_storage::pack::{
    ADAPTATION, Entity, FOLLOWED_RATES, KEY_REPAIRS, Mart, Pack, RATES, SETTINGS,
};
use lakewright_storage::table::schemas::gold_columns;
use lakewright_storage::table::stored_schema::{decode_schema, encode_schema};
use parking_lot::Mutex;

use super::borrowed::TEMPLATE_TENANT;
use super::days;
use super::superseded::Meaning;
use crate::relations::scope::Scope;

/// The pack that holds a tenant's views.
pub const VIEWS: &str = "views";

/// The name of each built-in pack, with the path and contents of its files.
pub type BuiltinPacks = &'static [(&'static str, &'static [(&'static str, &'static str)])];

/// A mart and the pack that defines it.
pub(crate) type Definition = (Arc<LoadedPack>, Mart);

/// A parsed pack version with its files.
pub struct LoadedPack {
    /// The parsed pack.
    pub pack: Pack,
    /// The path and contents of each file.
    pub files: Vec<(String, Vec<u8>)>,
    derived: Mutex<Vec<Arc<dyn Any + Send + Sync>>>,
}

impl fmt::Debug for LoadedPack {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "pack {} ({})", self.pack.name(), self.pack.hash())
    }
}

impl LoadedPack {
    /// Combines a pack with the files that it was parsed from.
    pub fn new(pack: Pack, files: Vec<(String, Vec<u8>)>) -> Arc<Self> {
        Arc::new(Self { pack, files, derived: Mutex::default() })
    }

    /// Returns the value of type `T` for this version, computing it on first use.
    pub fn derived<T: Send + Sync + 'static>(&self, compute: impl FnOnce(&Self) -> T) -> Arc<T> {
        let cached = self.derived.lock().iter().find_map(|v| Arc::clone(v).downcast::<T>().ok());
        cached.unwrap_or_else(|| {
            let value = Arc::new(compute(self));
            self.derived.lock().push(value.clone());
            value
        })
    }

    /// Returns the pack's mart with this schema and name.
    pub fn mart(&self, layer: Layer, name: &str) -> Option<&Mart> {
        self.pack.marts().iter().find(|mart| mart.is(layer, name))
    }

    /// Returns whether this is a version of a built-in pack, changed or not.
    pub fn has_builtin_name(&self, builtin: BuiltinPacks) -> bool {
        builtin.iter().any(|(name, _)| *name == self.pack.name())
    }

    /// Returns whether the pack equals a built-in one, apart from the tenant's own files.
    pub fn is_builtin(&self, builtin: BuiltinPacks) -> bool {
        struct IsBuiltin(bool);
        self.has_builtin_name(builtin)
            && self.derived(|loaded| IsBuiltin(loaded.equals_any(builtin))).0
    }

    /// Returns the hash of the files, apart from the tenant's own.
    pub fn digest(&self) -> String {
        struct Digest(String);
        let hash =
            |loaded: &Self| Digest(Pack::hash_of(&Vec::from_iter(loaded.definitions().cloned())));
        self.derived(hash).0.clone()
    }

    /// Returns the files, apart from the tenant's own.
    fn definitions(&self) -> impl Iterator<Item = &(String, Vec<u8>)> {
        let tenant_files = [ADAPTATION, RATES, FOLLOWED_RATES, KEY_REPAIRS, SETTINGS];
        self.files.iter().filter(move |(path, _)| !tenant_files.contains(&path.as_str()))
    }

    fn equals_any(&self, builtin: BuiltinPacks) -> bool {
        builtin.iter().any(|(_, files)| {
            self.definitions().count() == files.len()
                && self.definitions().all(|(path, content)| {
                    files.iter().any(|(p, text)| {
                        *p == path.as_str() && text.as_bytes() == content.as_slice()
                    })
                })
        })
    }

    pub(crate) fn entity(&self, table: &str) -> Option<&Entity> {
        self.pack.entities().iter().find(|entity| entity.table() == table)
    }
}

/// Returns a record for a table that is not in the catalog.
pub(super) fn unstored(
    tenant: TenantId,
    layer: Layer,
    name: &str,
    schema: &Schema,
) -> StorageResult<Table> {
    Ok(Table {
        id: TableId(uuid::Uuid::nil()),
        tenant_id: tenant,
        layer,
        name: name.to_owned(),
        subject: name.to_owned(),
        root: String::new(),
        schema_ipc: encode_schema(schema)?,
        last_field_id: 0,
        pack: None,
        streams: Vec::new(),
        changes: None,
        buckets: 0,
        version: 0,
        created_at: 0,
        updated_at: 0,
        files: 0,
        rows: 0,
        bytes: 0,
        lookups: None,
        pending_rebuild: None,
        last_rebuild: None,
        disposition: None,
        slice: None,
        mixed_midnights: Vec::new(),
        key_types: None,
        parent: None,
        records_path: None,
        encoding: None,
    })
}

impl Scope {
    /// Returns the pinned packs, which do not change during a session.
    pub(crate) fn packs(&self) -> StorageResult<Arc<[Arc<LoadedPack>]>> {
        if let Some(cached) = self.overlay.packs.get() {
            return Ok(Arc::clone(cached));
        }
        let packs = self.resources.packs(self.tenant)?;
        Ok(Arc::clone(self.overlay.packs.get_or_init(|| packs)))
    }

    /// Returns whether a pack's marts cannot read views or SQL tables, even through other marts.
    pub(crate) fn ignores_views(&self, pack: &LoadedPack) -> StorageResult<bool> {
        let is_plain = |loaded: &LoadedPack| loaded.pack.supplements().next().is_none();
        Ok(pack.is_builtin(self.options.builtin)
            && is_plain(pack)
            && self.packs()?.iter().all(|pinned| is_plain(pinned)))
    }

    /// Returns the mart that fills a table. A tenant's own mart or view supersedes a built-in one,
    /// so that a new release cannot take over its name.
    pub(crate) fn definition(&self, layer: Layer, name: &str) -> StorageResult<Option<Definition>> {
        if !matches!(layer, Layer::Gold | Layer::Platinum) {
            return Ok(None);
        }
        let packs = self.packs()?;
        let definitions = packs.iter().filter_map(|pack| Some((pack, pack.mart(layer, name)?)));
        let meaning = self.meaning_of(layer, name)?;
        let builtin = self.options.builtin;
        let definition = definitions
            .filter(|(pack, _)| meaning != Some(Meaning::View) || !pack.has_builtin_name(builtin))
            .min_by_key(|(pack, _)| {
                (meaning.is_some() && pack.pack.name() == VIEWS, pack.has_builtin_name(builtin))
            });
        Ok(definition.map(|(pack, mart)| (Arc::clone(pack), mart.clone())))
    }

    /// Returns whether an unqualified name means this mart only if no other table has the name.
    pub(crate) fn yields(&self, layer: Layer, name: &str) -> StorageResult<bool> {
        // A model can have the name of its source, which other packs must still find.
        let hides_source = layer == Layer::Gold
            && self.is_in_other_pack()
            && self.saved_views()?.all.contains_key(name);
        if hides_source || self.overlay.is_in(layer, name) {
            return Ok(true);
        }
        Ok(self.definition(layer, name)?.is_some_and(|(pack, _)| {
            layer == Layer::Gold && pack.has_builtin_name(self.options.builtin)
        }))
    }

    /// Returns the schema in which the session's own pack defines or borrows a table.
    pub(crate) fn own_layer(&self, name: &str) -> StorageResult<Option<Layer>> {
        let Some(current_pack) = &self.overlay.pack else { return Ok(None) };
        if current_pack.entity(name).is_some()
            || self.lenders().any(|pack| pack.entity(name).is_some())
        {
            return Ok(Some(Layer::Silver));
        }
        let is_own = current_pack.mart(Layer::Gold, name).is_some()
            && !self.overlay.is_in(Layer::Gold, name);
        Ok((is_own || self.borrowed(Layer::Gold, name)?.is_some()).then_some(Layer::Gold))
    }

    /// Returns the built-in packs that the session's own pack reads.
    pub(super) fn lenders(&self) -> impl Iterator<Item = Arc<LoadedPack>> + '_ {
        self.overlay.pack.iter().flat_map(|current_pack| current_pack.pack.reads()).filter_map(
            |wanted| {
                let (name, files) =
                    self.options.builtin.iter().find(|(name, _)| *name == wanted.as_str())?;
                self.keys.builtin(name, files)
            },
        )
    }

    /// Returns the empty Silver table that `reads:` lends, unless the tenant has the real one.
    pub(crate) fn lent(&self, name: &str) -> StorageResult<Option<Table>> {
        let base = name.strip_suffix("__changes").unwrap_or(name);
        let Some(current_pack) = &self.overlay.pack else { return Ok(None) };
        if current_pack.entity(base).is_some() && self.tenant != TEMPLATE_TENANT {
            return Ok(None);
        }
        let empty = |entity: &Entity| {
            let schema =
                if base == name { entity.silver_schema() } else { entity.changes_schema() };
            unstored(self.tenant, Layer::Silver, name, &schema).map(Some)
        };
        if let Some(omitted) =
            current_pack.pack.omitted().iter().find(|entity| entity.table() == base)
        {
            return empty(omitted);
        }
        for lender in std::iter::once(Arc::clone(current_pack)).chain(self.lenders()) {
            let Some(entity) = lender.entity(base) else { continue };
            let stored = match self.overrides.get(base) {
                Some(trial) => Some(trial.table.clone()),
                None => self.catalog.view().table_by_name(self.tenant, Layer::Silver, base)?,
            };
            if let Some(stored) = stored {
                let is_lender = |p: &Arc<LoadedPack>| {
                    p.pack.name() == lender.pack.name() && p.entity(base).is_some()
                };
                if self.packs()?.iter().any(is_lender) {
                    return Ok(None);
                }
                // An unrelated table can have the same name.
                let columns = decode_schema(&stored.name, &stored.schema_ipc)?;
                if entity
                    .fields()
                    .iter()
                    .all(|field| columns.column_with_name(&field.name).is_some())
                {
                    return Ok(None);
                }
            }
            return empty(entity);
        }
        Ok(None)
    }

    /// Returns the columns that `SELECT *` omits if the table is a mart, built or not.
    pub(crate) fn hidden_in_mart(
        &self,
        layer: Layer,
        name: &str,
    ) -> StorageResult<Option<Vec<String>>> {
        let base = days::base(layer, name);
        let borrowed = self.borrowed(layer, base)?.map(|(definition, _)| definition);
        let current_pack = self.overlay.pack.as_ref();
        let local =
            current_pack.and_then(|pack| Some((Arc::clone(pack), pack.mart(layer, base)?.clone())));
        let Some((pack, mart)) = local.or(borrowed).or(self.definition(layer, base)?) else {
            return Ok(None);
        };
        let mut hidden: Vec<String> = gold_columns().iter().map(|f| f.name().clone()).collect();
        // A mart cannot return the column, and a materialized view has only those of its query.
        let in_view = self
            .overlay
            .pack
            .as_ref()
            .is_some_and(|current_pack| current_pack.pack.name() == VIEWS);
        let omits_date = self.overlay.is_in_mart() && !in_view || pack.pack.name() == VIEWS;
        if omits_date
            && layer == Layer::Gold
            && mart.name == name
            && !self.saved_views()?.has_own_day(name)
        {
            hidden.push(days::COLUMN.to_owned());
        }
        Ok(Some(hidden))
    }

    /// Returns the tenant's marts with their packs, except those that another pack supersedes.
    pub(crate) fn marts(&self) -> Result<Vec<(Arc<LoadedPack>, Mart)>, Error> {
        let mut marts = Vec::new();
        for pack in self.packs()?.iter() {
            for mart in pack.pack.marts() {
                marts.extend(
                    self.definition(mart.layer, &mart.name)?.filter(|(p, _)| Arc::ptr_eq(p, pack)),
                );
            }
        }
        Ok(marts)
    }
}
