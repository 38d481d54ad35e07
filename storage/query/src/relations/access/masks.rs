//! Decides which stored columns a user reads as null. Within Silver, a mask follows the pack's
//! mappings and lookups.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::TableIds;
use lakewright_catalog::records::{AccessRules, ColumnMask, ColumnName, Privilege};
use lakewright_proto::{Error, Layer, TableId, invalid};
use lakewright_storage::pack::marks::{inputs, lost, marked_paths, overlap, source_path};
use lakewright_storage::pack::{Entity, FieldSource, Link, Pack, Path};
use lakewright_storage::table::evolve::id_of;
use lakewright_storage::table::stored_schema::decode_schema;

use super::{Address, Privileges, Rights, is_raw};
use crate::relations::marts::{LoadedPack, closed_rows};
use crate::relations::scope::Scope;

/// The cause of the masks that `RAW` lifts.
pub(crate) const RAW: &str = "raw data";
/// The columns that identify a Silver row at its source.
pub(crate) const KEYS: [&str; 2] = ["_key_scope", "_source_key"];
/// The columns of `system` tables that can quote a record.
const QUOTING: [&str; 7] =
    ["detail", "error", "location", "payload", "payload_sha256", "source_key", "waits_for"];

/// The masks of the columns from which one relation is computed.
pub(crate) struct Masks<'a> {
    scope: &'a Scope,
    rights: &'a Rights,
    /// The user's privileges on that relation.
    privileges: &'a Privileges,
    tables: HashMap<String, Option<Arc<Marks>>>,
}

pub(crate) fn entity<'a>(pack: &'a LoadedPack, table: &str) -> Option<&'a Entity> {
    pack.pack.entities().iter().find(|entity| entity.table() == table)
}

/// The marks that apply to one Silver table.
struct Marks {
    pack: Arc<LoadedPack>,
    /// All pinned packs, which may read the same streams.
    pinned: Vec<Arc<LoadedPack>>,
    /// Set if there are stored masks.
    id: Option<TableId>,
    /// The masks that the access rules add to those of the pack.
    stored: Vec<ColumnMask>,
}

impl Marks {
    fn is_on(&self, mask: &ColumnMask, column: &str) -> bool {
        self.id.is_some_and(|id| mask.is_on(id, column, None))
    }

    /// Returns whether a path reads a value that is masked in any table of the same stream.
    fn reads_pii(&self, entity: &Entity, path: &Path) -> bool {
        self.stored.iter().any(|mask| mask.overlaps(path))
            || self
                .pinned
                .iter()
                .chain([&self.pack])
                .flat_map(|of| marked_paths(&of.pack, entity))
                .any(|marked| overlap(path, marked))
    }

    fn has_pii_key(&self, entity: &Entity) -> bool {
        entity.key_and().iter().chain([entity.key()]).any(|key| self.reads_pii(entity, key))
    }
}

impl Scope {
    /// Returns the pack whose marks apply to a Silver table.
    pub(crate) fn marking_pack(&self, table: &str) -> Result<Option<Arc<LoadedPack>>, Error> {
        // A new mark applies at once, even if the table awaits a rebuild.
        if let Some(pinned) = self.packs()?.iter().find(|p| entity(p, table).is_some()) {
            return Ok(Some(Arc::clone(pinned)));
        }
        let hash = self.find(Layer::Silver, table)?.and_then(|table| table.pack);
        Ok(hash.map(|hash| self.resources.pack(&hash)).transpose()?.flatten())
    }

    fn marks(&self, rules: &AccessRules, table: &str) -> Result<Option<Marks>, Error> {
        let Some(pack) = self.marking_pack(table)? else { return Ok(None) };
        let mut marks =
            Marks { pack, pinned: self.packs()?.to_vec(), id: None, stored: Vec::new() };
        // A pin may have moved a mark from the pack to the rules since the session read them.
        let current = self.resources.access_rules(self.tenant)?;
        let masks = if current.revision > rules.revision { &current.masks } else { &rules.masks };
        if masks.is_empty() {
            return Ok(Some(marks));
        }
        if let Some(table) = self.find(Layer::Silver, table)? {
            marks.id = Some(table.id);
            marks.stored.extend(masks.iter().filter(|mask| mask.concerns(&table)).cloned());
        }
        Ok(Some(marks))
    }

    /// Applies `SET MASK` or `DROP MASK`.
    pub(crate) fn set_mask(
        &self,
        rules: &mut AccessRules,
        address @ (schema, name): &Address,
        column: &str,
        is_masked: bool,
    ) -> Result<(), Error> {
        if schema != "silver" {
            return self.set_table_mask(rules, address, column, is_masked);
        }
        // The masks of a dropped table wait under its name.
        let has_dropped =
            !is_masked && rules.table_masks.remove(&ColumnName::new((schema, name), column));
        let table = self.find(Layer::Silver, name)?;
        let Some((table, pack)) = table.zip(self.marking_pack(name)?) else {
            if has_dropped {
                return Ok(());
            }
            return Err(invalid(format!(
                "{schema}.{name} has the masks of the Silver tables that it reads"
            )));
        };
        let definition = entity(&pack, name).and_then(|entity| {
            Some((entity, entity.fields().iter().find(|field| field.name == column)?))
        });
        let Some((entity, field)) = definition else {
            // A dropped column can still mask its copies.
            let has_mask = rules.masks.iter().any(|mask| mask.is_on(table.id, column, None));
            if is_masked || !(has_mask || has_dropped) {
                return Err(invalid(format!("column {column} of {name} does not exist")));
            }
            rules.masks.retain(|mask| !mask.is_on(table.id, column, None));
            return Ok(());
        };
        let column_mask = ColumnMask::new(Some(&table), entity, field);
        if is_masked {
            rules.masks.insert(column_mask);
            return Ok(());
        }
        let read = entity.of_record(column).unwrap_or(field);
        // The masks of other columns stay, unless no statement could name them.
        let mut kept = BTreeSet::new();
        for mask in &rules.masks {
            let home = mask.table.map(|id| self.catalog.view().get::<TableIds>(&id)).transpose()?;
            let is_left = home.flatten().is_none()
                && mask.concerns(&table)
                && source_path(read).is_some_and(|path| mask.overlaps(path));
            if !(is_left
                || mask.is_on(table.id, column, column_mask.column_id)
                || mask.is_on(table.id, &read.name, None))
            {
                kept.insert(mask.clone());
            }
        }
        rules.masks = kept;
        let nobody = Rights { rules: Arc::new(rules.clone()), grantees: BTreeSet::new() };
        let privileges = Privileges::from([Privilege::BypassRls]);
        match Masks::new(self, &nobody, &privileges).cause(Layer::Silver, name, column)? {
            None => Ok(()),
            Some(_) if field.pii || field.payload => Err(invalid(format!(
                "pack {} marks {name}.{column}; pin a version without the mark first",
                pack.pack.name()
            ))),
            Some(_) => Err(invalid(format!(
                "{name}.{column} holds raw data or the value of another masked column; drop the mask of that column"
            ))),
        }
    }

    /// Returns the statements that set the stored masks.
    pub(crate) fn mask_statements(&self, rules: &AccessRules) -> Result<BTreeSet<String>, Error> {
        let tables = self.catalog.view().tables(self.tenant)?;
        let mut all = BTreeSet::new();
        for mask in &rules.masks {
            let Some(table) = tables.iter().find(|table| Some(table.id) == mask.table) else {
                all.insert(format!(
                    "-- Copies of column {} of a dropped table are masked",
                    mask.column
                ));
                continue;
            };
            let schema = decode_schema(&table.name, &table.schema_ipc)?;
            let name = &table.name;
            all.insert(
                match schema.fields().iter().find(|f| mask.is_on(table.id, f.name(), id_of(f))) {
                    Some(field) => {
                        format!("ALTER TABLE silver.{name} ALTER COLUMN {} SET MASK", field.name())
                    }
                    None => {
                        format!("-- Copies of the dropped column {name}.{} are masked", mask.column)
                    }
                },
            );
        }
        Ok(all)
    }

    /// Describes the masks that the tables keep although a new version of their pack lacks them.
    pub(crate) fn kept_masks(&self, new: &Pack) -> Result<Vec<String>, Error> {
        let packs = self.packs()?;
        let Some(old) = packs.iter().find(|old| old.pack.name() == new.name()) else {
            return Ok(Vec::new());
        };
        let mut notices = Vec::new();
        for was in old.pack.entities() {
            let table = was.table();
            for column in lost(&old.pack, was, new, table).iter().map(|field| field.display_name())
            {
                notices.push(format!(
                    "The values of {table}.{column} stay masked until an administrator runs \
                     `ALTER TABLE {table} ALTER COLUMN {column} DROP MASK`."
                ));
            }
        }
        notices.dedup();
        Ok(notices)
    }
}

impl<'a> Masks<'a> {
    pub(crate) fn new(scope: &'a Scope, rights: &'a Rights, privileges: &'a Privileges) -> Self {
        Self { scope, rights, privileges, tables: HashMap::new() }
    }

    /// Returns whether the user may read values whose origin is unknown.
    pub(crate) fn reads_untraced(&self) -> bool {
        self.rights.reads_raw()
            || self.privileges.contains(&Privilege::Unmask)
                && self.privileges.contains(&Privilege::BypassRls)
    }

    pub(crate) fn untraced(&self) -> Option<String> {
        (!self.reads_untraced()).then(|| "unknown origin".to_owned())
    }

    pub(crate) fn raw(&self) -> Option<String> {
        (!self.rights.reads_raw()).then(|| RAW.to_owned())
    }

    fn marks(&mut self, table: &str) -> Result<Option<Arc<Marks>>, Error> {
        if let Some(cached) = self.tables.get(table) {
            return Ok(cached.clone());
        }
        let marks = self.scope.marks(&self.rights.rules, table)?.map(Arc::new);
        self.tables.insert(table.to_owned(), marks.clone());
        Ok(marks)
    }

    /// Returns whether the source keys of a Silver table may have masked values.
    pub(crate) fn covers_key(&mut self, table: &str) -> Result<bool, Error> {
        let Some(marks) = self.marks(table)? else { return Ok(true) };
        Ok(entity(&marks.pack, table).is_none_or(|entity| marks.has_pii_key(entity)))
    }

    /// Returns why a column is masked, if it is.
    pub(crate) fn cause(
        &mut self,
        layer: Layer,
        table: &str,
        column: &str,
    ) -> Result<Option<String>, Error> {
        Ok(match layer {
            Layer::Silver => self.in_silver(table, column, &mut HashSet::new())?,
            // A mart's own inputs decide the masks of the rows that it has locked.
            Layer::System if closed_rows::is(layer, table) => None,
            // Marts count dead letters by reason.
            Layer::System if table == "dead_letters" || !is_raw("system", table) => {
                self.raw().filter(|_| QUOTING.contains(&column))
            }
            Layer::System | Layer::Bronze => self.raw(),
            Layer::Gold | Layer::Platinum => self.untraced(),
        })
    }

    fn in_silver(
        &mut self,
        table: &str,
        column: &str,
        seen: &mut HashSet<(String, String)>,
    ) -> Result<Option<String>, Error> {
        if !seen.insert((table.to_owned(), column.to_owned())) {
            return Ok(None);
        } else if KEYS.contains(&column) || column == "_extra" {
            return Ok(self.raw());
        }
        let Some(marks) = self.marks(table)? else { return Ok(self.untraced()) };
        let Some(entity) = entity(&marks.pack, table) else { return Ok(self.untraced()) };
        let privileges = self.privileges | &self.rights.on_table("silver", table);
        let pii = (!privileges.contains(&Privilege::Unmask))
            .then(|| format!("PII in silver.{table}.{column}"));
        let Some(field) = entity.fields().iter().find(|field| field.name == column) else {
            // The origin of a copy whose column was dropped.
            let source = Path::parse(column).ok();
            let path = match column {
                _ if source.is_some() => source.as_ref(),
                "_version" | "valid_from" => entity.version().map(|(path, _)| path),
                "_partition_at" => entity.partition(),
                "known_from" | "known_to" => None,
                _ if column.starts_with('_') => None,
                _ => return Ok(self.untraced()),
            };
            return Ok(pii.filter(|_| path.is_some_and(|path| marks.reads_pii(entity, path))));
        };
        let mut is_pii = entity
            .fields()
            .iter()
            .any(|defined| defined.pii && defined.name == field.display_name());
        for mask in marks.stored.iter().filter(|mask| marks.is_on(mask, field.display_name())) {
            if mask.is_raw && !self.rights.reads_raw() {
                return Ok(self.raw());
            }
            is_pii |= !mask.is_raw;
        }
        match &field.source {
            FieldSource::Payload => return Ok(self.raw()),
            _ if field.payload && !self.rights.reads_raw() => return Ok(self.raw()),
            FieldSource::Tenant
            | FieldSource::FirstOf(_)
            | FieldSource::Link(Link::Position(_)) => {}
            // The ID is a hash of the key, so it would confirm a guess.
            FieldSource::Id | FieldSource::Link(Link::ParentKey) => {
                is_pii |= marks.has_pii_key(entity)
            }
            FieldSource::Path(path, _) => is_pii |= marks.reads_pii(entity, path),
            FieldSource::Lookup(name, _) => {
                let lookup = entity.lookups().iter().find(|lookup| lookup.name == *name);
                let Some(last) = lookup.and_then(|lookup| lookup.steps.last()) else {
                    return Ok(self.untraced());
                };
                if !privileges.contains(&Privilege::BypassRls)
                    && self.rights.policies("silver", &last.table).is_some()
                {
                    return Ok(Some(format!("row policies of silver.{}", last.table)));
                }
            }
        }
        let mut cause = pii.filter(|_| is_pii);
        for (table, column) in inputs(entity, field) {
            cause = cause.or(self.in_silver(table, column, seen)?);
        }
        Ok(cause)
    }
}
