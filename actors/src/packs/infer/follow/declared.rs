//! Compares an entity with the columns that its source declares.
//!
//! A hand-written entity may differ from its source on purpose, so only a change in the source is a
//! mismatch. A name takes precedence over an identifier: a column that takes over another's name
//! also takes over its place in the table.

use lakewright_catalog::records::StreamColumn;
use lakewright_connector::{DeclaredColumn, DeclaredType};
use lakewright_proto::{Advise as _, Step};
use lakewright_storage::pack::edit::quoted;
use lakewright_storage::pack::{FieldDef, FieldSource, FieldType, OnError, Path, Segment};

use super::{Subject, path_of, root, sources, types};
use crate::packs::infer::Kind;
use crate::packs::infer::paths::written;
use crate::pipeline::scan::names::fold_name;

impl Subject<'_> {
    pub(super) fn compare_declared(&mut self) -> Result<(), String> {
        let entity = self.entity;
        let before = self.before;
        if self.evidence.columns.is_empty() {
            return Ok(());
        }
        for def in entity.fields() {
            let Some(path) = path_of(def) else { continue };
            let old = self.find(def, &before.columns).map(|at| &before.columns[at]);
            match self.find(def, &self.review.schema.columns) {
                Some(at) => {
                    self.compare_identity(def, path, old, at)?;
                    self.compare_type(def, old, at)?;
                }
                // Rows keep the values of a column that one file lacks.
                None if !self.evidence.is_of_stream => {}
                None => self.compare_missing(def, path, old)?,
            }
        }
        Ok(())
    }

    /// Returns the index of the source column that the pipeline would read.
    fn find(&self, def: &FieldDef, columns: &[StreamColumn]) -> Option<usize> {
        let exact = |name: &str| columns.iter().position(|column| column.name == name);
        let similar = |name: &str| {
            let folded = fold_name(name);
            columns.iter().position(|c| fold_name(&c.name) == folded && !self.is_read(&c.name))
        };
        let is_scalar = def.kind != FieldType::Json && path_of(def)?.0.len() == 1;
        sources(def)
            .find_map(exact)
            .or_else(|| sources(def).filter(|_| is_scalar).find_map(similar))
    }

    fn compare_missing(
        &mut self,
        def: &FieldDef,
        path: &Path,
        old: Option<&StreamColumn>,
    ) -> Result<(), String> {
        let columns = &self.review.schema.columns;
        let renamed = columns.iter().position(|column| {
            let had_name = |name: &str| column.former.iter().any(|former| former == name);
            sources(def).any(had_name) && (self.draft.is_none() || !self.is_read(&column.name))
        });
        let name = self.name(def);
        let waits = self.draft.is_none() && !self.is_settled(def);
        let source = old.map(|old| old.name.as_str()).or(root(path)).unwrap_or_default();
        if let Some(at) = renamed.filter(|_| waits || self.draft.is_some()) {
            let new = columns[at].name.clone();
            let mut fallback = Path(path.0.clone(), Vec::new());
            fallback.0[0] = Segment::Field(new.clone());
            // Bronze has records with either name.
            let both = written(path.alternatives().chain([&fallback]));
            if waits {
                self.review.mismatches.push(format!(
                    "{source:?} was renamed to {new:?}, so column {name} needs `from: {}`",
                    quoted(&both)
                ));
            } else {
                self.review.changes.push(format!("reading {new:?} as column {}", def.name));
                self.edit(|entity| entity.replace_path(path, &both))?;
            }
            return self.compare_type(def, old, at);
        }
        // Only a database is sure to declare every column.
        let is_first_sight =
            self.before.columns.is_empty() && columns.iter().any(|c| c.id.is_some());
        if waits && (old.is_some() || is_first_sight && self.evidence.was_altered) {
            self.review.mismatches.push(format!(
                "{source:?} no longer exists, so remove column {name} or change its `from`"
            ));
        } else if old.is_some() || is_first_sight {
            let message = format!(
                "the source has no column {source:?}, so {name} is null in the rows read from now on"
            );
            self.notice("column_missing", message);
        }
        Ok(())
    }

    /// Handles a name that now belongs to another column of the same source table.
    fn compare_identity(
        &mut self,
        def: &FieldDef,
        path: &Path,
        old: Option<&StreamColumn>,
        at: usize,
    ) -> Result<(), String> {
        let columns = &self.review.schema.columns;
        let now = &columns[at];
        let name = self.name(def);
        if now.id.is_none() {
            return Ok(());
        }
        let message = format!(
            "{:?} is now a different column of the source, whose values replace those of {name}",
            now.name
        );
        let is_other = |way: &Path| {
            columns.iter().any(|column| column.id != now.id && root(way) == Some(&column.name))
        };
        if self.draft.is_some() && path.alternatives().any(is_other) {
            let remaining = written(path.alternatives().filter(|way| !is_other(way)));
            self.review.changes.push(message);
            return self.edit(|entity| entity.replace_path(path, &remaining));
        }
        if old.is_some_and(|old| old.id != now.id)
            && self.before.columns.iter().any(|old| columns.iter().any(|new| new.id == old.id))
        {
            self.notice("schema_changed", message);
        }
        Ok(())
    }

    /// Updates a column's `sql_type`. A column without one never gains it.
    fn compare_sql_type(&mut self, def: &FieldDef, now: &DeclaredColumn) -> Result<(), String> {
        let is_list = now.native.kind.is_some_and(FieldType::is_list);
        let new = now.native.sql_type.as_ref().filter(|_| is_list == def.kind.is_list());
        let Some(old) = def.sql_type.as_ref().filter(|old| Some(*old) != new) else {
            return Ok(());
        };
        let change = format!("{:?} no longer has the type {old}", now.name);
        if self.draft.is_none() {
            let message =
                format!("{change}, so update or remove the `sql_type` of {}", self.name(def));
            self.notice("schema_changed", message);
            return Ok(());
        }
        self.review.changes.push(change);
        self.edit_field(def, |field| field.typed.sql_type = new.map(ToString::to_string))
    }

    /// Reports a column that stays text, and sorts as text, although its source gained a type.
    /// Earlier records need not fit that type, and queries may depend on text.
    fn report_narrowed(&mut self, def: &FieldDef, old: &StreamColumn, now: &DeclaredColumn) {
        use DeclaredType::{Json, Nested, Text, Uuid};
        let is_typed = !matches!(now.declared, Text | Uuid | Json | Nested);
        if is_typed && matches!(def.kind, FieldType::Text | FieldType::Json) {
            let table = self.entity.table();
            let column = def.display_name();
            let message = format!(
                "{:?} changed from {} to {}, but {table}.{column} is still {}",
                now.name, old.declared, now.declared, def.kind
            )
            .advise("; change it with `{} TYPE`", [Step::RetypeColumn.on(table).with(column)]);
            self.notice("schema_changed", message);
        }
    }

    fn compare_type(
        &mut self,
        def: &FieldDef,
        old: Option<&StreamColumn>,
        at: usize,
    ) -> Result<(), String> {
        let FieldSource::Path(path, transform) = &def.source else { return Ok(()) };
        let evidence = self.evidence;
        let now = &evidence.columns[at].column;
        let is_database = evidence.columns[at].id.is_some();
        let has_failed = evidence.has_failed(def);
        let is_native = is_database
            && (def.reads_array_text()
                || matches!(
                    def.kind,
                    FieldType::LocalTimestamp | FieldType::Time | FieldType::Interval
                ));
        let is_converted = transform.map.is_some()
            || transform.format.is_some()
                && !def.reads_array_text()
                && now.declared == DeclaredType::Text;
        if path.0.len() > 1 || is_converted || self.is_settled(def) {
            return Ok(());
        }
        if is_database {
            self.compare_sql_type(def, now)?;
        }
        let wanted = match (def.kind, now.declared) {
            _ if is_native => types::wider_native(def.kind, now, has_failed),
            (FieldType::Date, DeclaredType::Timestamp) if self.draft.is_some() => {
                Some(now.native.kind.map_or(Kind::Timestamp, Kind::from))
            }
            // The table is copied again, and its strings would otherwise gain quotes.
            (FieldType::Json, DeclaredType::Text) if is_database => Some(Kind::Text),
            (stored, declared) => types::wider(stored, declared),
        };
        let changed = old.filter(|old| old.declared != now.declared.to_string());
        let Some(kind) = wanted else {
            if let Some(old) = changed.filter(|_| evidence.is_of_stream) {
                self.report_narrowed(def, old, now);
            }
            return Ok(());
        };
        if self.draft.is_some() {
            // The types of a file are compared by value, as in `load`.
            let applies = evidence.is_of_stream && (is_database || changed.is_some() || has_failed);
            if applies {
                self.widen(def, kind)?;
                // The database has converted its dates, and the table must agree with it.
                if is_database && (def.kind, kind) == (FieldType::Date, Kind::Timestamp) {
                    self.edit_field(def, |field| field.typed.dates = Some(false))?;
                }
            }
            return Ok(());
        }
        if evidence.was_altered
            && self.before.columns.is_empty()
            && (has_failed || kind != Kind::Text)
        {
            let source = &now.name;
            let name = self.name(def);
            let declared = now.declared;
            self.review.mismatches.push(format!(
                "{source:?} is now {declared}, so column {name} needs `type: '{kind}'`"
            ));
        }
        let Some(old) = changed else { return Ok(()) };
        if has_failed || evidence.is_of_stream && def.on_error != OnError::Round {
            let mismatch = format!(
                "{:?} changed from {} to {}, so column {} needs `type: '{kind}'`",
                now.name,
                old.declared,
                now.declared,
                self.name(def)
            );
            self.review.mismatches.push(mismatch);
        } else {
            // These values fit, but the next ones may not.
            self.review.schema.columns[at].declared.clone_from(&old.declared);
        }
        Ok(())
    }
}
