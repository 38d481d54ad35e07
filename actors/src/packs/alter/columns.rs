//! Drops, renames and retypes a column in a pack.

use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::pack::draft::{ColumnDraft, Draft, EntityDraft, File};
use lakewright_storage::pack::{
    Entity, FieldDef, FieldSource, FieldType, Format, OF_RECORD, OnError, Path, TypeOrigin,
};

use super::references::Rename;
use super::{Files, NewType, invalid};
use crate::packs::infer::paths::written;
use crate::pipeline::scan::names::fold_name;

/// A column of a pack's entity.
#[derive(Clone, Copy)]
pub struct Column<'a> {
    files: &'a [File],
    entity: &'a Entity,
    /// Its definition.
    pub def: &'a FieldDef,
}

fn path_of(def: &FieldDef) -> Option<&Path> {
    let FieldSource::Path(path, _) = &def.source else { return None };
    Some(path)
}

impl<'a> Column<'a> {
    /// Finds a column of an entity that `files` define.
    pub fn find(files: &'a [File], entity: &'a Entity, name: &str) -> Result<Self, Error> {
        let all = || entity.fields().iter().filter(|def| !def.name.starts_with(OF_RECORD));
        let def = all().find(|def| def.name == name).ok_or_else(|| {
            let names: Vec<&str> = all().map(|def| def.name.as_str()).collect();
            let table = entity.table();
            let names = names.join(", ");
            let message = format!("table {table} has no column {name:?}; its columns are {names}");
            Error::new(ErrorCode::NotFound, message)
        })?;
        Ok(Self { files, entity, def })
    }

    /// Returns the source field that the column reads, if any.
    pub fn path(&self) -> Option<&'a Path> {
        path_of(self.entity.of_record(&self.def.name).unwrap_or(self.def))
    }

    /// Returns whether the entity's version or partition is parsed with this column's format.
    pub fn lends_format(&self) -> bool {
        let e = self.entity;
        let times = [e.version().map(|(path, _)| path), e.older(), e.then(), e.partition()];
        matches!(&self.def.source, FieldSource::Path(path, transform)
            if transform.format.is_some() && times.contains(&Some(path)))
    }

    /// Returns the format with which another type reads this column's values, if it needs one.
    pub fn conversion_to(&self, kind: FieldType) -> Option<&'static str> {
        let FieldSource::Path(_, transform) = &self.def.source else { return None };
        match (self.def.kind, kind, &transform.format) {
            (FieldType::Bool, FieldType::Int | FieldType::Float | FieldType::Decimal { .. }, _) => {
                Some("boolean")
            }
            (
                FieldType::Timestamp | FieldType::LocalTimestamp,
                FieldType::Date,
                None | Some(Format::Clocks(_)),
            ) => Some("timestamp"),
            _ => None,
        }
    }

    fn edit(&self, change: impl FnOnce(&mut EntityDraft)) -> Result<Files, Error> {
        Draft::edit_entity(self.files, self.entity.table(), change)
    }

    /// Lists the source field under `known`, which inference leaves alone.
    fn mark_known(&self, entity: &mut EntityDraft) {
        let paths = self.path().into_iter().flat_map(Path::alternatives);
        let added = paths.filter(|path| self.entity.known().iter().all(|other| other.0 != path.0));
        entity.known.extend(added.map(Path::primary_text));
    }

    /// Returns the pack without the column.
    pub fn dropped(&self) -> Result<Files, Error> {
        let others = self.entity.fields().iter().filter(|def| def.name != self.def.name);
        let reads_same = |other: &Path| {
            let mut ways = self.path().into_iter().flat_map(Path::alternatives);
            ways.all(|way| other.has_alternative(&way.primary_text()))
        };
        // Listing the field under `known` would keep its other column from widening.
        let is_still_followed = self.entity.follows() && others.filter_map(path_of).any(reads_same);
        self.edit(|entity| {
            entity.fields.retain(|column| column.name != self.def.name);
            if !is_still_followed {
                self.mark_known(entity);
            }
        })
    }

    /// Returns the pack in which the column and the references to it have another name.
    pub fn renamed(&self, to: &str) -> Result<Files, Error> {
        let rename = Rename { table: self.entity.table(), column: Some(&self.def.name), to };
        let mut draft = Draft::read(self.files)?;
        let entity = draft.entity_mut(self.entity.table())?;
        entity.edit_column(&self.def.name, |column| to.clone_into(&mut column.name));
        Ok(rename.apply(draft, self.files)?.0)
    }

    /// Returns the pack in which the column also reads the top-level field `name`, unless that field
    /// has another use or the column cannot have a fallback.
    pub fn with_fallback(&self, name: &str) -> Result<Option<Files>, Error> {
        let used = self.entity.fields().iter().filter_map(path_of).chain(self.entity.known());
        let mut used = used.flat_map(Path::alternatives).filter_map(|p| p.field_names().next());
        let is_free = used.all(|other| fold_name(other) != fold_name(name));
        let fits = |path: &&Path| is_free && path.0.len() == 1 && self.def.kind != FieldType::Json;
        let Some(path) = self.path().filter(fits) else { return Ok(None) };
        let aliases = self.def.aliases.iter().cloned().chain([name.to_owned()]);
        let edited = self.edit(|entity| {
            entity.replace_path(path, &format!("{} | $.{name}", written(path.alternatives())));
            entity.edit_column(&self.def.name, |column| column.aliases = aliases.collect());
        });
        edited.map(Some)
    }

    /// Returns the pack in which the column has another type. With `nulls`, a value that does not
    /// fit never rejects its record.
    pub fn retyped(&self, new: &NewType, nulls: bool) -> Result<Files, Error> {
        let table = self.entity.table();
        let name = &self.def.name;
        if self.lends_format() && new.kind != self.def.kind {
            return Err(invalid(format!(
                "the format of column {name} is needed to order the records of {table}; change \
                 the entity's `version` or `partition` first"
            )));
        }
        self.edit(|entity| {
            if self.entity.follows() {
                self.mark_known(entity);
            }
            entity.edit_column(name, |column| self.set_type(column, new, nulls));
        })
    }

    fn set_type(&self, column: &mut ColumnDraft, new: &NewType, nulls: bool) {
        let old = self.def.kind;
        let reads_text =
            new.kind.is_list() && (new.format.is_some() || self.def.reads_array_text());
        let is_parsed = reads_text || !NewType::is_text(new.kind);
        let typed = &mut column.typed;
        typed.kind.clone_from(&new.name);
        typed.origin = if new.is_fixed { TypeOrigin::Fixed } else { TypeOrigin::Declared };
        typed.sql_type = None;
        // The format `timestamp` cuts instants to days, and the new type restores them.
        let cuts_instants = typed.format.as_deref() == Some("timestamp");
        if new.kind != FieldType::Timestamp {
            typed.dates = None;
            typed.zone = None;
        } else if old == FieldType::Date && !cuts_instants {
            typed.dates = Some(true);
        }
        if new.format.is_some() || !new.shares_format(old) || cuts_instants && new.kind != old {
            typed.format.clone_from(&new.format);
        }
        if !is_parsed && !NewType::is_text(old) {
            typed.on_error = None;
        }
        // Text rejected no record, so neither does the new type unless the pack asks for it.
        let is_unset = typed.on_error.is_none();
        let rejects = is_unset || self.def.on_error == OnError::Reject;
        if new.rounds {
            typed.on_error = Some(OnError::Round);
        } else if nulls && rejects || is_parsed && is_unset && NewType::is_text(old) {
            typed.on_error = Some(OnError::Flag);
        }
        let Some(from) = &mut column.from else { return };
        match (old.is_list() && !self.def.reads_array_text(), new.kind.is_list() && !reads_text) {
            (false, true) => from.push_str("[*]"),
            (true, false) => from.truncate(from.trim_end_matches("[*]").len()),
            _ => {}
        }
    }
}
