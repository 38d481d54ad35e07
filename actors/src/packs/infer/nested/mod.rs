//! Gives the fields of objects columns, and lists child tables, as an entity's `nested` says.
//!
//! This only adds to an entity. Its `jsonb` columns stay, so a value of an unexpected shape is
//! never lost, and the option can be set for a table that has rows.

mod survey;

use std::collections::HashSet;

use lakewright_storage::pack::draft::{ColumnDraft, ColumnType, Draft, EntityDraft, Origin};
use lakewright_storage::pack::marks::source_path;
use lakewright_storage::pack::{
    Entity, FieldDef, FieldSource, FieldType, Link, PARENT_KEY, Pack, Path, Segment, TypeOrigin,
};

use self::survey::Shape;
pub use self::survey::Survey;
use super::names::{column_name, distinct, stream_table_name};
use super::types::widen_matching;
use super::{Field, Table, entities};

/// Further fields stay in their `jsonb` column.
const MAX_COLUMNS: usize = 1_600;

/// A pack that is being adapted to a survey.
pub struct Nesting<'a> {
    /// Its entities.
    pub draft: Draft,
    /// Describes the changes.
    pub notices: Vec<String>,
    taken: &'a mut HashSet<String>,
    is_sample: bool,
}

fn path(steps: &[Segment]) -> Path {
    Path(steps.to_vec(), Vec::new())
}

/// Joins the names of the fields that lead from an entity's rows to a path.
fn words(within: &Entity, path: &Path) -> String {
    let outer = within.list().map_or(0, |list| list.each.0.len());
    let inner = self::path(&path.0[outer..]);
    let names: Vec<&str> = inner.field_names().collect();
    if names.is_empty() { "value".to_owned() } else { names.join("_") }
}

/// Returns whether the user has dropped the column or table of a path, or all of those around it.
fn is_dropped(entity: &Entity, path: &Path) -> bool {
    let is_read = |known_path: &Path| {
        entity.fields().iter().filter_map(source_path).any(|read| read.0.starts_with(&known_path.0))
    };
    let is_list =
        |known_path: &Path| path.0.strip_prefix(&known_path.0[..]) == Some(&[Segment::Each][..]);
    let mut around = entity.known().iter().filter(|known_path| path.0.starts_with(&known_path.0));
    around.any(|known_path| known_path.0 == path.0 || is_list(known_path) || !is_read(known_path))
}

impl Survey {
    /// Returns whether the objects and lists that lead to a path have the shapes that it needs.
    fn leads_to(&self, to: &Path) -> bool {
        (1..to.0.len()).all(|end| {
            let wanted = if to.0[end] == Segment::Each { Shape::List } else { Shape::Object };
            self.shape(&path(&to.0[..end]).primary_text()) == Some(wanted)
        })
    }
}

impl<'a> Nesting<'a> {
    /// New tables avoid the `taken` names. With `is_sample`, types leave room for other records.
    pub fn new(draft: Draft, taken: &'a mut HashSet<String>, is_sample: bool) -> Self {
        Self { draft, notices: Vec::new(), taken, is_sample }
    }

    /// Records the survey's mode for a table, and adds or widens what the survey has found.
    ///
    /// # Errors
    /// Fails if a column would misread the values.
    pub fn apply(&mut self, table: &str, survey: &Survey) -> Result<(), String> {
        let root = self.edited(table)?;
        if root.origin.as_ref().map(|origin| origin.nested).unwrap_or_default() != survey.mode {
            root.origin.get_or_insert_default().nested = survey.mode;
        }
        for (list_path, surveyed) in survey.tables() {
            let list_path = Path::parse(list_path).ok();
            let mut entity = self.entity_at(table, list_path.as_ref())?;
            if let Some(list_path) =
                list_path.filter(|list_path| entity.is_none() && survey.leads_to(list_path))
            {
                entity = self.add_child(table, &list_path)?;
            }
            let Some(entity) = entity else { continue };
            self.adapt(&entity, survey, Table { name: entity.table().to_owned(), ..surveyed })?;
        }
        for child in self.pack()?.entities() {
            if child.list().is_some() && child.root().table() == table && child.is_inferred() {
                self.link(child)?;
            }
        }
        Ok(())
    }

    fn pack(&self) -> Result<Pack, String> {
        let files = self.draft.write(&[]).map_err(|e| e.message)?;
        Pack::parse(&files).map_err(|faults| format!("the pack would have {faults}"))
    }

    fn edited(&mut self, table: &str) -> Result<&mut EntityDraft, String> {
        self.draft.entity_mut(table).map_err(|e| e.message)
    }

    /// Returns a table's own entity, or its child for these elements.
    fn entity_at(&self, table: &str, list_path: Option<&Path>) -> Result<Option<Entity>, String> {
        let is_wanted = |entity: &&Entity| {
            entity.root().table() == table && entity.list().map(|list| &list.each) == list_path
        };
        Ok(self.pack()?.entities().iter().find(is_wanted).cloned())
    }

    /// Adds the entity for a list, with the columns that identify its rows.
    fn add_child(&mut self, table: &str, list_path: &Path) -> Result<Option<Entity>, String> {
        let levels = list_path.levels();
        let parent = self.entity_at(table, levels.iter().rev().nth(1))?;
        let Some(parent) = parent.filter(|parent| !is_dropped(parent, list_path)) else {
            return Ok(None);
        };
        self.taken.extend(self.draft.entities.iter().flat_map(|e| [&e.name, &e.table]).cloned());
        let name = stream_table_name(&format!("{}_{}", parent.table(), words(&parent, list_path)));
        let name = distinct(name, self.taken);
        let mut names = HashSet::new();
        let mut fields = self.key_columns(parent.root(), &mut names)?;
        for level in &levels {
            let list = level.field_names().last().unwrap_or_default();
            let name = distinct(column_name(&format!("{list}_position")), &mut names);
            let from =
                if level == list_path { "$position".to_owned() } else { level.position_member() };
            fields.push(ColumnDraft::inferred(name, from, "int64".to_owned()));
        }
        self.draft.entities.push(EntityDraft {
            name: name.clone(),
            table: name.clone(),
            parent: Some(parent.name().to_owned()),
            each: Some(list_path.primary_text()),
            origin: Some(Origin::default()),
            fields,
            ..EntityDraft::default()
        });
        self.notices.push(format!("new table {name} for the elements of {list_path}"));
        self.entity_at(table, Some(list_path))
    }

    /// Returns the columns by which a child refers to the rows of its root.
    fn key_columns(
        &self,
        root: &Entity,
        names: &mut HashSet<String>,
    ) -> Result<Vec<ColumnDraft>, String> {
        let has_key = !root.is_per_record() && !root.decisions().is_positional;
        let key: Option<Vec<&FieldDef>> = root.key_paths().map(|p| root.key_column(p)).collect();
        let Some(key) = key.filter(|_| has_key) else {
            let name = distinct("parent_key".to_owned(), names);
            return Ok(vec![ColumnDraft::inferred(
                name,
                PARENT_KEY.to_owned(),
                "string".to_owned(),
            )]);
        };
        let mut columns = Vec::new();
        for original in &self.draft.entity(root.table()).map_err(|e| e.message)?.fields {
            if key.iter().all(|def| def.name != original.name) {
                continue;
            }
            let name = match original.name.as_str() {
                "id" => column_name(&format!("{}_id", root.table())),
                name => name.to_owned(),
            };
            let mut column =
                ColumnDraft::inferred(distinct(name, names), String::new(), String::new());
            copy_settings(original, &mut column);
            if key.len() == 1 {
                column.references = Some(format!("{}.{}", root.table(), original.name));
            }
            columns.push(column);
        }
        Ok(columns)
    }

    /// Makes a child's key columns follow the key of its root, and the types of that.
    fn link(&mut self, child: &Entity) -> Result<(), String> {
        let mut names = child.fields().iter().map(|def| def.name.clone()).collect();
        let wanted = self.key_columns(child.root(), &mut HashSet::new())?;
        let entity = self.edited(child.table())?;
        for mut column in wanted {
            let from = column.from.as_deref().and_then(|from| Path::parse(from).ok());
            let is_same = |def: &&FieldDef| match &def.source {
                FieldSource::Path(read, _) => from.as_ref().is_some_and(|from| from.0 == read.0),
                source => from.is_none() && matches!(source, FieldSource::Link(Link::ParentKey)),
            };
            match child.fields().iter().find(is_same) {
                Some(def) if def.origin == TypeOrigin::Inferred => {
                    entity.edit_column(&def.name, |copy| copy_settings(&column, copy));
                }
                None if from.is_none_or(|from| !is_dropped(child, &from)) => {
                    column.name = distinct(column.name, &mut names);
                    entity.fields.push(column);
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Widens an entity's columns for the `surveyed` values, and adds the missing ones.
    fn adapt(&mut self, entity: &Entity, survey: &Survey, surveyed: Table) -> Result<(), String> {
        let field_of = |def: &FieldDef| {
            let from = source_path(def)?.primary_text();
            surveyed.fields.iter().find(|field| field.from == from)
        };
        let mut changes =
            widen_matching(self.edited(entity.table())?, &surveyed, entity, &field_of)
                .map_err(|(fault, _)| fault)?;
        // One path cannot be read both as a scalar and as an object or list.
        let conflicts = |def: &FieldDef, new: &Path| {
            source_path(def).into_iter().flat_map(Path::alternatives).any(|read| {
                read.0.starts_with(&new.0)
                    || def.kind != FieldType::Json && new.0.starts_with(&read.0)
            })
        };
        let mut names = entity.fields().iter().map(|def| def.name.clone()).collect();
        let mut added = Vec::new();
        for field in surveyed.fields.iter().filter(|field| field.nulls < surveyed.records) {
            let Ok(path) = Path::parse(&field.from) else { continue };
            let is_leaf = survey.needs_column(&field.from);
            let is_read = entity.fields().iter().any(|def| conflicts(def, &path));
            if is_leaf && survey.leads_to(&path) && !is_read && !is_dropped(entity, &path) {
                let mut new = field.clone();
                new.name = distinct(column_name(&words(entity, &path)), &mut names);
                added.push(new);
            }
        }
        let room = MAX_COLUMNS.saturating_sub(entity.fields().len());
        added.truncate(room);
        added.iter_mut().filter(|_| self.is_sample).for_each(Field::allow_for_unsampled);
        if !added.is_empty() {
            let names: Vec<&str> = added.iter().map(|field| field.name.as_str()).collect();
            changes.push(format!("new columns: {}", names.join(", ")));
        }
        // The name of a surveyed field is already a path.
        let column = |field: &Field| ColumnDraft {
            from: Some(field.from.clone()),
            ..entities::column(field)
        };
        self.edited(entity.table())?.fields.extend(added.iter().map(column));
        self.notices.extend(changes.iter().map(|change| format!("{}: {change}", entity.table())));
        Ok(())
    }
}

/// Makes a child's copy of a key column read the same values.
fn copy_settings(original: &ColumnDraft, copy: &mut ColumnDraft) {
    copy.from.clone_from(&original.from);
    copy.typed = ColumnType {
        unit: copy.typed.unit.take(),
        origin: copy.typed.origin,
        ..original.typed.clone()
    };
}
