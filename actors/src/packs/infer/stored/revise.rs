//! Infers parts of a stored pack again, and keeps what the user has edited.

use std::collections::HashMap;

use lakewright_proto::Error;
use lakewright_storage::pack::{FieldDef, FieldType};

use super::{extend_pack, invalid, new_pack, path_of, text_of, with_text, written, Stored};
use crate::packs::infer::keys::Identity;
use crate::packs::infer::names::yaml_name;
use crate::packs::infer::types::{retype, setting, UNIT_PREFIX};
use crate::packs::infer::{yaml, Field, Kind, Table};

const KEY: &str = "    key: {";
const VERSION: &str = "    version: {";
const FIELDS: &str = "    fields:";
/// Makes the columns that a file lacks null.
pub(super) const NO_CARRY: &str = "    missing: null # Rows are identified by position.";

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

fn line_of(lines: &[String], column: &str) -> Option<usize> {
    let head = format!("      - {{name: {}, type: ", yaml_name(column));
    lines.iter().position(|line| line.starts_with(&head) && line.contains('}'))
}

/// Returns the line of a column that has only the type settings that inference writes.
fn inferred_line(lines: &[String], def: &FieldDef) -> Option<usize> {
    let at = line_of(lines, &def.name)?;
    let (line, is_text) = (&lines[at], matches!(def.kind, FieldType::Text | FieldType::Json));
    let on_error = setting(line, "on_error").map(|range| &line[range]);
    let is_inferred = on_error == (!is_text).then_some(yaml::LENIENT)
        && line.contains(", type: '")
        && line.ends_with('}')
        && !def.enumerated
        && path_of(def).is_some_and(|path| path.0.len() == 1)
        && ["map", "otherwise", "zone"].iter().all(|key| setting(line, key).is_none());
    is_inferred.then_some(at)
}

fn has_own_description(def: &FieldDef) -> bool {
    !def.description.is_empty() && !def.description.starts_with(UNIT_PREFIX)
}

fn is_key_line(line: &str) -> bool {
    line.starts_with(KEY) || line.contains(yaml::DECLARED) || line.contains(yaml::POSITIONAL)
}

fn set_type(line: &mut String, def: &FieldDef, field: &Field) {
    // Text has no type settings, so this removes those of the old type.
    retype(line, def, Kind::Text);
    retype(line, def, field.kind);
    line.insert_str(line.len() - 1, &yaml::type_settings(field, !has_own_description(def)));
}

impl Stored {
    fn lines(&self) -> Vec<String> {
        text_of(&self.files).lines().map(str::to_owned).collect()
    }

    fn set_lines(&mut self, lines: &[String]) -> Result<(), Error> {
        if lines == self.lines() {
            return Ok(());
        }
        self.update(with_text(self.files.clone(), lines.join("\n") + "\n"))
    }

    /// Returns whether the pack has one entity, in the layout that inference writes.
    pub fn is_inferred(&self) -> bool {
        let lines = self.lines();
        let has_one = |head: &str| lines.iter().filter(|line| line.starts_with(head)).count() == 1;
        ["    table: ", KEY, FIELDS].into_iter().all(has_one)
            && lines.iter().any(|line| line.contains(", type: '"))
    }

    /// Returns whether the key was written by `load` rather than by hand.
    pub fn has_generated_key(&self) -> bool {
        self.identity != Identity::Declared || text_of(&self.files).contains(yaml::DECLARED)
    }

    /// Returns the text columns with inferred types for which `table` has another type.
    pub fn typed_texts(&self, table: &Table) -> Vec<String> {
        let lines = self.lines();
        let is_typed = |def: &&FieldDef| {
            def.kind == FieldType::Text
                && self
                    .field_of(def, table)
                    .is_some_and(|f| !matches!(f.1.kind, Kind::Text | Kind::Json))
                && inferred_line(&lines, def).is_some()
        };
        self.entity.fields().iter().filter(is_typed).map(|def| def.name.clone()).collect()
    }

    /// Marks the types of these columns as the user's.
    ///
    /// # Errors
    /// Fails if the resulting pack is invalid, as do the other revisions.
    pub fn declare_types(&mut self, columns: &[String]) -> Result<(), Error> {
        let mut lines = self.lines();
        for def in self.entity.fields().iter().filter(|def| columns.contains(&def.name)) {
            if let Some(at) = inferred_line(&lines, def) {
                lines[at].push_str(yaml::DECLARED_TYPE);
            }
        }
        self.set_lines(&lines)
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
        let mut lines = self.lines();
        for def in self.entity.fields() {
            let field = self.field_of(def, table).filter(|(_, field)| field.has_type());
            let field = field.and_then(|(_, field)| retyped(def, field));
            if let Some((at, field)) = inferred_line(&lines, def).zip(field) {
                set_type(&mut lines[at], def, &field);
            }
        }
        self.set_lines(&lines)
    }

    /// Makes a column reject the records whose values do not fit its type.
    pub fn reject_invalid(&mut self, column: &str) -> Result<(), Error> {
        let mut lines = self.lines();
        let Some(at) = line_of(&lines, column).filter(|_| self.is_inferred()) else {
            return Err(invalid(format!(
                "column {column} cannot be changed automatically; remove its `on_error` from the pack"
            )));
        };
        if let Some(range) = setting(&lines[at], "on_error") {
            lines[at].replace_range(range, "");
        }
        self.set_lines(&lines)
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
        let mut lines = self.lines();
        lines.retain(|line| !line.starts_with("    missing:"));
        let at = lines.iter().position(|line| line.starts_with(FIELDS)).unwrap_or_default();
        lines.insert(at, NO_CARRY.to_owned());
        self.set_lines(&lines)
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
        let (mut lines, mut added) = (self.lines(), Vec::new());
        if !keeps_key {
            lines.retain(|line| !is_key_line(line) && line != NO_CARRY);
            let fresh = text_of(&new_pack(table, identity));
            added.extend(fresh.lines().filter(|line| is_key_line(line)).map(str::to_owned));
        }
        if !identity.is_keyed() || !self.has_version_in(table) {
            lines.retain(|line| !line.starts_with(VERSION));
            let path = table.version.and_then(|at| self.version_path(table, at, columns));
            let line =
                |path: String| format!("{VERSION}path: {}, type: timestamp}}", yaml::quoted(&path));
            added.extend(path.map(line));
        }
        let is_after = |line: &String| line.starts_with(VERSION) || line.starts_with(FIELDS);
        let at = lines.iter().position(is_after).unwrap_or_default();
        lines.splice(at..at, added);
        self.set_lines(&lines)?;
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
            field.kind != Kind::Text || inferred_line(&self.lines(), def).is_none()
        })
    }

    /// Returns the path that will read a field, unless its column was dropped or stays text.
    fn version_path(&self, table: &Table, at: usize, columns: &Columns) -> Option<String> {
        let reads = |def: &&FieldDef| self.field_of(def, table).is_some_and(|found| found.0 == at);
        if let Some(def) = self.entity.fields().iter().find(reads) {
            let is_typed =
                def.kind != FieldType::Text || columns.retyped(def, &table.fields[at]).is_some();
            return path_of(def).filter(|_| is_typed).map(written);
        }
        let from = &table.fields[at].from;
        table.new_fields(&self.entity).iter().any(|f| f.from == *from).then(|| yaml::path(&[from]))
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
            let mut lines = self.lines();
            let Some(at) = inferred_line(&lines, def) else { return false };
            lines.remove(at);
            // The pack is invalid without a column that a rule or an index uses.
            self.set_lines(&lines).is_ok()
        });
        absent.into_iter().map(|def| def.name).collect()
    }
}
