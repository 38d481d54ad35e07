//! Turns inferred tables and fields into the entities and columns of a pack's draft.

use std::collections::HashSet;

use lakewright_storage::pack::draft::{
    ColumnDraft, ColumnType, Draft, EntityDraft, Key, Origin, Version,
};
use lakewright_storage::pack::origin::UNIT_PREFIX;
use lakewright_storage::pack::{Entity, FieldDef, FieldType, OnError, TypeOrigin};

use super::names::distinct;
use super::paths::path;
use super::spellings::{dropped_names, spelling};
use super::types::field_of;
use super::{Field, Kind, Table};

/// The type of a version that is more precise than a timestamp.
pub(super) const NANOSECOND_VERSION: &str = "nanoseconds";

/// Returns the column for a top-level field.
pub(super) fn column(field: &Field) -> ColumnDraft {
    let is_parsed = !matches!(field.kind, Kind::Text | Kind::Json);
    ColumnDraft {
        name: field.name.clone(),
        from: Some(path(&[&field.from])),
        typed: ColumnType {
            kind: field.kind.to_string(),
            format: field.format.clone(),
            // One invalid value must not reject the whole record.
            on_error: is_parsed.then_some(OnError::Flag),
            unit: field.unit().map(str::to_owned),
            sql_type: field.sql_type.as_ref().map(ToString::to_string),
            origin: TypeOrigin::Inferred,
            ..ColumnType::default()
        },
        description: field.unit().map(|unit| format!("{UNIT_PREFIX}{unit}")),
        ..ColumnDraft::default()
    }
}

/// Returns the version at a field's path. A guess must not reject the records that lack the field.
pub(super) fn version(path: String, field: &Field) -> Version {
    let kind = if field.has_nanoseconds() { NANOSECOND_VERSION } else { "timestamp" };
    Version { path, optional: true, kind: kind.to_owned(), ..Version::default() }
}

impl Table {
    /// Returns the pack of these tables.
    pub fn pack(pack: &str, tables: &[Self]) -> Draft {
        Draft::new(pack, tables.iter().map(|table| table.entity(false)).collect())
    }

    /// Returns its entity. With `uses_row_keys`, a table without a key gets a placeholder for its
    /// connector's `row_keys`, instead of `per_record`.
    pub(super) fn entity(&self, uses_row_keys: bool) -> EntityDraft {
        let mut paths = self.key_paths();
        let positional = uses_row_keys && paths.is_empty();
        if positional {
            // A list or an object at the key's path would flag its record.
            let scalar = self.fields.iter().find(|field| field.kind != Kind::Json);
            paths = vec![path(&[scalar.map_or("_row", |field| field.from.as_str())])];
        }
        let key = Key::of(&paths);
        let origin = match self.source_key.is_empty() {
            true => Origin { guessed_key: paths, positional, ..Origin::default() },
            false => Origin { declared_key: true, ..Origin::default() },
        };
        let ordering = self.version.and_then(|at| self.fields.get(at));
        EntityDraft {
            name: self.name.clone(),
            table: self.name.clone(),
            streams: vec![self.stream.clone()],
            key: Some(key),
            version: ordering.map(|field| version(path(&[&field.from]), field)),
            origin: Some(origin),
            fields: self.fields.iter().map(column).collect(),
            ..EntityDraft::default()
        }
    }

    /// Returns a notice unless the key is declared.
    pub fn guessed_key(&self) -> Option<String> {
        let name = &self.name;
        let columns = self.key.iter().filter_map(|at| self.fields.get(*at));
        let key = Vec::from_iter(columns.map(|field| field.name.as_str())).join(" and ");
        self.source_key.is_empty().then(|| match key.is_empty() {
            false => {
                format!("The key of {name} is a guess: records with the same {key} are merged.")
            }
            true => format!(
                "No unique key was found for {name}: every record becomes a row. To merge \
                 updates, give the table a key."
            ),
        })
    }

    /// Returns the key's paths in pack syntax.
    pub(super) fn key_paths(&self) -> Vec<String> {
        if !self.source_key.is_empty() {
            return self.source_key.iter().map(|names| path(names)).collect();
        }
        self.key.iter().filter_map(|at| self.fields.get(*at)).map(|f| path(&[&f.from])).collect()
    }

    /// Returns the columns that the entity lacks, with names that it does not use.
    pub fn new_fields(&self, entity: &Entity) -> Vec<Field> {
        let paired = entity.fields().iter().filter_map(|def| field_of(def, self, entity));
        let paired_sources: HashSet<&str> = paired.map(|field| field.from.as_str()).collect();
        let mut taken = entity.fields().iter().map(|def| def.name.clone()).collect();
        let mut added: Vec<Field> = self
            .fields
            .iter()
            .filter(|f| !paired_sources.contains(f.from.as_str()))
            .cloned()
            .collect();
        let dropped = dropped_names(entity);
        added.retain(|field| !dropped.contains(&spelling(&field.from)));
        for field in &mut added {
            field.name = distinct(field.name.clone(), &mut taken);
        }
        added
    }
}

/// Sets a column's type, and removes the settings that no longer apply.
pub(super) fn set_kind(column: &mut ColumnDraft, def: &FieldDef, kind: Kind) {
    let typed = &mut column.typed;
    typed.kind = kind.to_string();
    if (def.kind, kind) == (FieldType::Date, Kind::Timestamp) {
        typed.dates = Some(true);
    }
    if matches!(kind, Kind::Text | Kind::Json) {
        *typed = ColumnType {
            kind: kind.to_string(),
            sql_type: typed.sql_type.take(),
            origin: typed.origin,
            ..ColumnType::default()
        };
        column.description.take_if(|description| description.starts_with(UNIT_PREFIX));
    }
}

/// Gives a column the type of a field, with its settings.
pub(super) fn set_type(old: &mut ColumnDraft, field: &Field) {
    let new = column(field);
    old.typed = ColumnType {
        sql_type: new.typed.sql_type.or(old.typed.sql_type.take()),
        origin: old.typed.origin,
        ..new.typed
    };
    let written = old.description.take().filter(|text| !text.starts_with(UNIT_PREFIX));
    old.description = written.or(new.description);
}
