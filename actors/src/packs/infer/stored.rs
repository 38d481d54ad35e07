//! Adapts a table's stored pack to new records: columns, spellings and the key.

mod again;
mod aliases;
mod revise;

use std::collections::HashSet;

use lakewright_proto::{Error, Step, invalid};
use lakewright_storage::pack::draft::{Draft, EntityDraft, Missing};
use lakewright_storage::pack::{
    Entity, FieldDef, FieldType, KeyOrigin, KeyScope, Pack, Path, TypeOrigin,
};

pub use self::again::{source_pack, source_text};
pub use self::aliases::{alias_in_use, lost_aliases};
pub use self::revise::Columns;
use super::identity::Identity;
use super::keys::naming::is_plausible;
use super::names::column_name;
use super::spellings::{dropped_names, path_of, sources, spelling};
use super::types::{field_of, widen_columns};
use super::{Field, Table, entities, paths};
use crate::pipeline::scan::names::fold_name;

/// The paths and contents of a pack's files.
pub type Files = Vec<(String, Vec<u8>)>;

/// The result of extending a pack.
#[derive(Debug, Default)]
pub struct Merged {
    /// The updated pack, or `None` if it is unchanged.
    pub files: Option<Files>,
    /// Notices for the user.
    pub remarks: Vec<String>,
}

/// Creates or extends the pack for an inferred table. `stored` is the existing pack of that name,
/// if any. `is_explicit` is true if the user chose the table name.
///
/// # Errors
/// Fails if an unrelated pack or table has the same name, or if values would be lost or misread.
pub fn extend_pack(table: &Table, stored: Files, is_explicit: bool) -> Result<Merged, Error> {
    let stored_pack = Pack::parse(&stored).ok();
    let entity =
        stored_pack.as_ref().and_then(|p| p.entities().iter().find(|e| e.table() == table.name));
    let Some(entity) = entity else {
        if stored_pack.is_some() {
            return Err(invalid(format!(
                "pack {0} already exists and has no table {0}",
                table.name
            ))
            .advise("; choose a different name with {}", [Step::ChooseTable]));
        }
        let files = new_pack(table, Identity::Position);
        return Ok(Merged { files: Some(files), remarks: Vec::new() });
    };
    let added = table.new_fields(entity);
    // Detect unrelated files that happen to have the same name.
    let lacking = (entity.fields().len() + added.len()).saturating_sub(table.fields.len());
    let is_other = added.len() * 4 >= table.fields.len() && lacking * 4 >= entity.fields().len();
    if is_other && !is_explicit {
        return Err(invalid(format!("table {} already exists with different columns", table.name))
            .advise(
                "; choose another table with {}, or pass {} to add these columns",
                [Step::ChooseTable.into(), Step::UseTable.on(&table.name)],
            ));
    }
    let mut draft = Draft::read(&stored)?;
    let edited = draft.entity_mut(&table.name)?;
    let mut remarks = widen_columns(edited, table, entity)
        .map_err(|(fault, remedy)| invalid(format!("{fault}; {remedy}")))?;
    let names: Vec<&str> = added.iter().map(|f| f.name.as_str()).collect();
    remarks.extend((!added.is_empty()).then(|| format!("new columns: {}", names.join(", "))));
    if remarks.is_empty() {
        return Ok(Merged::default());
    }
    edited.fields.extend(added.iter().map(entities::column));
    Ok(Merged { files: Some(draft.write(&stored)?), remarks })
}

/// Returns the pack of a new table whose rows have this identity.
pub fn new_pack(table: &Table, identity: Identity) -> Files {
    let entity = table.entity(identity == Identity::Position);
    // YAML holds every inferred value.
    Draft::new(&table.name, vec![entity]).write(&[]).unwrap_or_default()
}

/// Formats a path as inference writes it.
fn written(path: &Path) -> String {
    paths::written(path.alternatives())
}

/// An existing table and its pack.
#[derive(Clone, Debug)]
pub struct Stored {
    /// The pack's files.
    pub files: Files,
    /// The table's entity.
    pub entity: Entity,
    /// How a load without options identifies rows.
    pub identity: Identity,
}

fn entity_of(files: &Files, table: &str) -> Result<Entity, Error> {
    let pack = Pack::parse(files).ok();
    let entity = pack.and_then(|pack| pack.entities().iter().find(|e| e.table() == table).cloned());
    entity.ok_or_else(|| {
        invalid(format!("pack {table} does not define a valid table {table}"))
            .advise("; choose a different name with {}", [Step::ChooseTable])
    })
}

impl Stored {
    /// Reads a table's pack. `row_keys` is the setting of its connector, if it has one.
    ///
    /// # Errors
    /// Fails if the pack does not define the table.
    pub fn new(files: Files, table: &str, row_keys: Option<bool>) -> Result<Self, Error> {
        let entity = entity_of(&files, table)?;
        let origin = entity.decisions().key;
        let is_positional = entity.decisions().is_positional;
        let has_scope = matches!(entity.scope(), KeyScope::Path(_));
        let mut stored = Self { files, entity, identity: Identity::Declared };
        if stored.entity.is_per_record() {
            stored.identity = Identity::Record;
        } else if !stored.entity.is_rekeyed() && origin != KeyOrigin::Declared {
            if row_keys.unwrap_or(is_positional) {
                stored.identity = stored.identity_without_key();
            } else if origin == KeyOrigin::Guessed && !has_scope {
                stored.identity = Identity::Guessed;
            }
        }
        Ok(stored)
    }

    /// Returns the identity of records that bypass the key. A version could prevent a record from
    /// replacing the row at its position.
    pub(super) fn identity_without_key(&self) -> Identity {
        match self.entity.version() {
            Some(_) => Identity::Appended,
            None => Identity::Position,
        }
    }

    /// Replaces the pack's files.
    ///
    /// # Errors
    /// Fails if they do not define the table.
    pub fn update(&mut self, files: Files) -> Result<(), Error> {
        self.entity = entity_of(&files, self.entity.table())?;
        self.files = files;
        Ok(())
    }

    /// Returns the pack's entities.
    ///
    /// # Errors
    /// Fails if its files are invalid.
    pub fn draft(&self) -> Result<Draft, Error> {
        Draft::read(&self.files)
    }

    /// Replaces the pack's entities.
    ///
    /// # Errors
    /// Fails, and changes nothing, if the resulting pack is invalid.
    pub fn set_draft(&mut self, draft: &Draft) -> Result<(), Error> {
        self.update(draft.write(&self.files)?)
    }

    /// Changes the table's entity, on the same condition.
    fn edit(&mut self, change: impl FnOnce(&mut EntityDraft)) -> Result<(), Error> {
        self.update(Draft::edit_entity(&self.files, self.entity.table(), change)?)
    }

    fn key_paths(&self) -> impl Iterator<Item = &Path> {
        let paths = std::iter::once(self.entity.key()).chain(self.entity.key_and());
        paths.filter(|_| self.identity.is_keyed())
    }

    fn written_key(&self) -> Vec<String> {
        self.key_paths().map(written).collect()
    }

    /// Returns the column that reads a path.
    pub fn column_at(&self, path: &Path) -> Option<&FieldDef> {
        self.entity.fields().iter().find(|def| path_of(def).is_some_and(|read| read.0 == path.0))
    }

    /// Counts the field names that some column reads, in any spelling.
    pub fn known_names(&self, names: &[String]) -> usize {
        let paths = self.entity.fields().iter().filter_map(path_of).chain(self.entity.known());
        let read: HashSet<String> = paths.flat_map(sources).map(spelling).collect();
        names.iter().filter(|name| read.contains(&spelling(name))).count()
    }

    /// Returns the columns that a file with these field names lacks.
    pub fn lacking(&self, names: &[String]) -> Vec<String> {
        let present: HashSet<String> = names.iter().map(|name| spelling(name)).collect();
        let is_lacking = |path: &Path| {
            path.0.len() == 1 && !sources(path).any(|name| present.contains(&spelling(name)))
        };
        let defs = self.entity.fields().iter().filter(|def| path_of(def).is_some_and(is_lacking));
        defs.map(|def| def.name.clone()).collect()
    }

    /// Returns the names of the key columns.
    pub fn key_columns(&self) -> Vec<String> {
        let name = |path: &Path| self.column_at(path).map(|def| def.name.clone());
        self.key_paths().map(|path| name(path).unwrap_or_else(|| path.to_string())).collect()
    }

    /// Returns the index and the field of `table` that a column reads.
    pub fn field_of<'a>(&self, def: &FieldDef, table: &'a Table) -> Option<(usize, &'a Field)> {
        let is_flattened =
            def.origin != TypeOrigin::Written && path_of(def).is_some_and(|path| path.0.len() > 1);
        let read = field_of(def, table, &self.entity).filter(|_| !is_flattened)?;
        table.fields.iter().enumerate().find(|(_, field)| field.from == read.from)
    }

    /// Returns the indexes of the key columns in `table`, or none if one is missing.
    pub(super) fn key_in(&self, table: &Table) -> Vec<usize> {
        let find = |path: &Path| {
            let names = || table.fields.iter().map(|field| fold_name(&field.from));
            sources(path).find_map(|source| names().position(|name| name == fold_name(source)))
        };
        self.key_paths().map(find).collect::<Option<_>>().unwrap_or_default()
    }

    /// Returns whether the fields that the key reads plausibly identify rows. The entity and the
    /// key's paths keep their first names, so renaming the table or a column casts no doubt on it.
    pub fn has_plausible_key(&self, key: &[&Field]) -> bool {
        let as_guessed = |(path, field): (&Path, &&Field)| {
            let mut first = Field::clone(field);
            first.name = column_name(sources(path).next().unwrap_or(&field.from));
            first
        };
        let first: Vec<Field> = self.key_paths().zip(key).map(as_guessed).collect();
        let first: Vec<&Field> = first.iter().collect();
        let names = [self.entity.table(), self.entity.name()];
        names.iter().any(|table| is_plausible(table, key) || is_plausible(table, &first))
    }

    /// Returns the columns of `key` that may be empty, because their path falls back to another.
    pub fn optional_in(&self, table: &Table, key: &[usize]) -> Vec<usize> {
        let optional = |path: &Path| {
            let mut columns = sources(path).filter_map(|source| {
                key.iter()
                    .copied()
                    .find(|at| fold_name(&table.fields[*at].from) == fold_name(source))
            });
            let first = columns.next()?;
            columns.any(|other| other != first).then_some(first)
        };
        self.key_paths().filter_map(optional).collect()
    }

    /// Adds a fallback path for each column that a file with these `names` spells differently.
    /// Returns a notice for each.
    ///
    /// # Errors
    /// Fails if the resulting pack is invalid.
    pub fn respell(&mut self, names: &[String]) -> Result<Vec<String>, Error> {
        let mut extended = Vec::new();
        let mut notices = Vec::new();
        let paths = || self.entity.fields().iter().filter_map(|def| Some((def, path_of(def)?)));
        let read: HashSet<_> = paths().flat_map(|(_, path)| sources(path)).map(fold_name).collect();
        let present: HashSet<_> = names.iter().map(|name| fold_name(name)).collect();
        let mut unread: Vec<_> = names.iter().filter(|n| !read.contains(&fold_name(n))).collect();
        let dropped = dropped_names(&self.entity);
        unread.retain(|name| !dropped.contains(&spelling(name)));
        // JSON columns do not support fallback paths.
        for (def, path) in paths().filter(|(def, _)| def.kind != FieldType::Json) {
            let is_written = def.origin == TypeOrigin::Written && !self.entity.is_inferred();
            if sources(path).any(|s| present.contains(&fold_name(s))) || is_written {
                continue;
            }
            let is_same = |name: &&String| {
                // The name of a nested field's column is not that of a top-level field.
                **name == def.name && path.0.len() == 1
                    || sources(path).any(|s| spelling(s) == spelling(name))
            };
            let Some(at) = unread.iter().position(is_same) else { continue };
            let name = unread.remove(at);
            let new = format!("{} | {}", written(path), paths::path(&[name]));
            extended.push((path.clone(), new));
            notices.push(format!("reading {name:?} as column {}", def.name));
        }
        if !notices.is_empty() {
            self.edit(|entity| {
                extended.iter().for_each(|(old, new)| entity.replace_path(old, new))
            })?;
        }
        Ok(notices)
    }

    /// Declares these columns as the key, or every record as a row if there are none. Returns
    /// whether the key changed, in which case pinning the pack rebuilds the table from Bronze.
    ///
    /// # Errors
    /// Fails if a column does not exist or the key has a scope.
    pub fn declare_key(&mut self, columns: &[String]) -> Result<bool, Error> {
        let table = self.entity.table();
        let find = |name: &String| {
            let defs = || self.entity.fields().iter();
            let is_source = |path: &&Path| sources(path).any(|s| spelling(s) == spelling(name));
            let exact = defs().find(|def| def.name == *name).and_then(path_of);
            let path = exact.or_else(|| defs().filter_map(path_of).find(is_source));
            path.map(written)
                .ok_or_else(|| invalid(format!("--key {name} is not a column of {table}")))
        };
        let paths = columns.iter().map(find).collect::<Result<Vec<_>, _>>()?;
        let identity = if paths.is_empty() { Identity::Record } else { Identity::Declared };
        let old = self.written_key();
        let has_same_paths = old.len() == paths.len() && old.iter().all(|p| paths.contains(p));
        if has_same_paths && identity == self.identity {
            return Ok(false);
        }
        let is_changed = !has_same_paths || paths.is_empty();
        if matches!(self.entity.scope(), KeyScope::Path(_)) {
            return Err(invalid(format!(
                "the key in pack {table} cannot be changed automatically; edit it and add \
                 `rekey: true`"
            )));
        }
        let was_positional = self.is_positional();
        self.edit(|entity| {
            entity.declare_key(if is_changed { &paths } else { &old }, is_changed);
            if was_positional {
                entity.missing = Missing::Keep;
            }
        })?;
        self.identity = identity;
        Ok(is_changed)
    }
}
