//! Infers parts of a stored pack again, and keeps what the user has edited.

use std::collections::HashMap;

use lakewright_proto::Error;
use lakewright_storage::pack::draft::{EntityDraft, Missing};
use lakewright_storage::pack::origin::UNIT_PREFIX;
use lakewright_storage::pack::{
    FieldDef, FieldSource, FieldType, Format, KeyOrigin, OnError, TypeOrigin,
};

use super::{Stored, extend_pack, invalid, written};
use crate::packs::infer::identity::Identity;
use crate::packs::infer::spellings::path_of;
use crate::packs::infer::{Field, Kind, Table, entities, paths};

/// What a replacement keeps of a table's inferred columns.
pub enum Columns {
    /// Nothing, because the table has no records in effect or shares no field with the files.
    Discarded,
    /// All of them, and no type narrows. These text columns get a type again, at least this one.
    Kept(HashMap<String, Kind>),
}

impl Columns {
    /// Returns the field whose type replaces a column's. Without one, the column can only widen.
    fn retyped(&self, def: &FieldDef, field: &Field) -> Option<Field> {
        match self {
            Self::Discarded => Some(field.clone()),
            Self::Kept(restored) if def.kind == FieldType::Text => {
                restored.get(&def.name).map(|earlier| field.at_least(*earlier))
            }
            Self::Kept(_) => field.needs_other_type(def).then(|| field.at_least(def.kind.into())),
        }
    }
}

/// Returns whether a column has an inferred type, and only the settings that inference writes.
fn is_inferred(def: &FieldDef) -> bool {
    let FieldSource::Path(path, how) = &def.source else { return false };
    let is_text = matches!(def.kind, FieldType::Text | FieldType::Json);
    def.origin == TypeOrigin::Inferred
        && def.on_error == if is_text { OnError::Reject } else { OnError::Flag }
        && !def.enumerated
        && path.0.len() == 1
        && how.map.is_none()
        && how.otherwise.is_none()
        && !how.format.as_ref().is_some_and(has_zone)
}

fn has_zone(format: &Format) -> bool {
    match format {
        Format::Any(all) => all.iter().any(has_zone),
        single => matches!(single, Format::Clocks(_) | Format::Time { zone: Some(_), .. }),
    }
}

fn has_own_description(def: &FieldDef) -> bool {
    !def.description.is_empty() && !def.description.starts_with(UNIT_PREFIX)
}

impl Stored {
    /// Returns whether the pack has one entity besides its children, with inferred columns.
    pub fn is_inferred(&self) -> bool {
        let mut origins = self.entity.fields().iter().map(|def| def.origin);
        (self.entity.is_inferred() || origins.any(|origin| origin == TypeOrigin::Inferred))
            && super::Pack::parse(&self.files).is_ok_and(|pack| pack.roots().count() == 1)
    }

    /// Returns whether `missing: null` is due to rows that are identified by position.
    pub(super) fn is_positional(&self) -> bool {
        self.entity.decisions().is_positional || !self.identity.is_keyed()
    }

    /// Returns whether the key was written by `load` rather than by hand.
    pub fn has_generated_key(&self) -> bool {
        self.identity != Identity::Declared || self.entity.key_origin() == KeyOrigin::Declared
    }

    /// Returns the text columns with inferred types for which `table` has another type.
    pub fn typed_texts(&self, table: &Table) -> Vec<String> {
        let is_typed = |def: &&FieldDef| {
            def.kind == FieldType::Text
                && self
                    .field_of(def, table)
                    .is_some_and(|f| !matches!(f.1.kind, Kind::Text | Kind::Json))
                && is_inferred(def)
        };
        self.entity.fields().iter().filter(is_typed).map(|def| def.name.clone()).collect()
    }

    /// Marks the types of these columns as the user's.
    ///
    /// # Errors
    /// Fails if the resulting pack is invalid, as do the other revisions.
    pub fn declare_types(&mut self, columns: &[String]) -> Result<(), Error> {
        self.edit(|entity| {
            for name in columns {
                entity.edit_column(name, |column| {
                    if column.typed.origin != TypeOrigin::Fixed {
                        column.typed.origin = TypeOrigin::Declared;
                    }
                });
            }
        })
    }

    /// Gives the `selected` columns the types of `table`, unless the user chose theirs.
    pub fn infer_types(
        &mut self,
        table: &Table,
        selected: impl Fn(&String) -> bool,
    ) -> Result<(), Error> {
        self.set_types(table, |def, field| selected(&def.name).then(|| field.clone()))
    }

    fn set_types(
        &mut self,
        table: &Table,
        retyped: impl Fn(&FieldDef, &Field) -> Option<Field>,
    ) -> Result<(), Error> {
        let new = |def: &FieldDef| {
            let (_, field) = self.field_of(def, table).filter(|(_, field)| field.has_type())?;
            Some((def.clone(), retyped(def, field).filter(|_| is_inferred(def))?))
        };
        let all: Vec<(FieldDef, Field)> = self.entity.fields().iter().filter_map(new).collect();
        self.edit(|entity| {
            for (def, field) in &all {
                entity.edit_column(&def.name, |column| entities::set_type(column, field));
            }
        })
    }

    /// Makes a column reject the records whose values do not fit its type.
    pub fn reject_invalid(&mut self, column: &str) -> Result<(), Error> {
        self.edit(|entity| entity.edit_column(column, |column| column.typed.on_error = None))
    }

    /// Stops a record from inheriting values from the unrelated row that had its position.
    pub fn clear_missing_columns(&mut self) -> Result<(), Error> {
        if self.entity.missing_is_null() {
            return Ok(());
        }
        if !self.is_inferred() {
            return Err(invalid(format!(
                "the files lack columns of {}, which has no key; set `missing: null` in its pack",
                self.entity.table()
            )));
        }
        self.edit(|entity| entity.missing = Missing::Null)
    }

    /// Fits the `columns` and the version to records that replace all rows, and the key unless
    /// it `keeps_key`. Returns notices.
    pub fn infer_again(
        &mut self,
        table: &Table,
        identity: Identity,
        keeps_key: bool,
        columns: &Columns,
    ) -> Result<Vec<String>, Error> {
        let fresh = table.entity(identity == Identity::Position);
        let keeps_version = identity.is_keyed() && self.has_version_in(table);
        let version = table.version.and_then(|at| {
            Some(entities::version(self.version_path(table, at, columns)?, &table.fields[at]))
        });
        let was_positional = self.is_positional();
        self.edit(|entity| {
            if !keeps_key {
                entity.key = fresh.key;
                let follows = entity.origin.take().and_then(|origin| origin.follows);
                entity.origin.insert(fresh.origin.unwrap_or_default()).follows = follows;
                if was_positional {
                    entity.missing = Missing::Keep;
                }
            }
            if !keeps_version {
                entity.version = version;
            }
        })?;
        if !keeps_key {
            self.identity = identity;
        }
        self.set_types(table, |def, field| columns.retyped(def, field))?;
        let mut merged = extend_pack(table, self.files.clone(), true)?;
        merged.files.map(|files| self.update(files)).transpose()?;
        let dropped = match columns {
            Columns::Discarded => self.drop_absent_columns(table),
            Columns::Kept(_) => Vec::new(),
        };
        if !dropped.is_empty() {
            merged.remarks.push(format!("dropped columns: {}", dropped.join(", ")));
        }
        Ok(merged.remarks)
    }

    fn has_version_in(&self, table: &Table) -> bool {
        let Some((path, _)) = self.entity.version() else { return false };
        // Inference only chooses a column.
        let Some(def) = self.column_at(path) else { return true };
        self.field_of(def, table).is_some_and(|(_, field)| {
            field.kind != Kind::Text || field.has_nanoseconds() || !is_inferred(def)
        })
    }

    /// Returns the path that will read a field, unless its column was dropped or stays text.
    fn version_path(&self, table: &Table, at: usize, columns: &Columns) -> Option<String> {
        let reads =
            |def: &&FieldDef| self.field_of(def, table).is_some_and(|(index, _)| index == at);
        if let Some(def) = self.entity.fields().iter().find(reads) {
            let is_typed = def.kind != FieldType::Text
                || table.fields[at].has_nanoseconds()
                || columns.retyped(def, &table.fields[at]).is_some();
            return path_of(def).filter(|_| is_typed).map(written);
        }
        let from = &table.fields[at].from;
        table.new_fields(&self.entity).iter().any(|f| f.from == *from).then(|| paths::path(&[from]))
    }

    fn drop_absent_columns(&mut self, table: &Table) -> Vec<String> {
        let key = self.key_columns();
        let mut absent = self.entity.fields().to_vec();
        absent.retain(|def| {
            let is_annotated =
                def.pii || def.personal || def.references.is_some() || has_own_description(def);
            !is_annotated && !key.contains(&def.name) && self.field_of(def, table).is_none()
        });
        absent.retain(|def| {
            let without =
                |entity: &mut EntityDraft| entity.fields.retain(|column| column.name != def.name);
            // The pack is invalid without a column that a rule or an index uses.
            is_inferred(def) && self.edit(without).is_ok()
        });
        absent.into_iter().map(|def| def.name).collect()
    }
}
