//! Takes an operation's changes out of a later version of its pack, column by column.

use std::collections::BTreeSet;

use lakewright_proto::Error;
use lakewright_storage::pack::draft::{ColumnDraft, Draft, ENTITIES, EntityDraft, File, Follows};
use lakewright_storage::pack::{FieldType, KEY_REPAIRS, PLATINUM, Path, TypeOrigin};

use super::references::Rename;
use super::types::infer;
use super::{Column, Files, parse};
use crate::packs::infer::stored::{Stored, extend_pack};

/// A change between two versions of a pack, to be made in the current one.
pub struct Reversal {
    pub table: String,
    pub current: Files,
    pub from: Files,
    pub to: Files,
}

/// The current version after a [`Reversal`].
pub struct Reverted {
    pub files: Files,
    /// The columns that stay as they are, because they have changed again.
    pub conflicts: BTreeSet<String>,
}

fn path(column: &ColumnDraft) -> Option<Path> {
    Path::parse(column.from.as_deref()?).ok()
}

/// Returns whether two columns read the same. A renamed one still has its first source field.
fn has_same_source(a: &ColumnDraft, b: &ColumnDraft) -> bool {
    let field = |of| path(of).map(|path| path.field_names().collect::<Vec<_>>().join("."));
    field(a) == field(b) && a.lookup == b.lookup && a.first_of == b.first_of
}

/// Finds a column of one `version` in an `other`.
fn find(column: &ColumnDraft, version: &[ColumnDraft], other: &[ColumnDraft]) -> Option<usize> {
    let is_same = |a: &ColumnDraft, b: &ColumnDraft| a.name == b.name && has_same_source(a, b);
    let is_renamed =
        |of: &ColumnDraft| has_same_source(of, column) && !version.iter().any(|c| is_same(c, of));
    let is_remapped = |of: &ColumnDraft| {
        of.name == column.name && !version.iter().any(|c| has_same_source(c, of))
    };
    let same = other.iter().position(|of| is_same(of, column));
    same.or_else(|| other.iter().position(is_renamed))
        .or_else(|| other.iter().position(is_remapped))
}

/// Changes a setting from one version's value to another's. Returns false if it has neither.
fn change<T: Clone + PartialEq>(current: &mut T, from: &T, to: &T) -> bool {
    if from != to && current == from {
        current.clone_from(to);
    }
    from == to || current == to
}

/// Changes a column's name together with its aliases.
fn change_name(current: &mut ColumnDraft, from: &ColumnDraft, to: &ColumnDraft) -> bool {
    let names = |column: &ColumnDraft| (column.name.clone(), column.aliases.clone());
    let mut changed = names(current);
    let is_clean = change(&mut changed, &names(from), &names(to));
    current.name = changed.0;
    current.aliases = changed.1;
    is_clean
}

fn file<'a>(files: &'a [File], path: &str) -> Option<&'a File> {
    files.iter().find(|file| file.0 == path)
}

/// Gives `files` the file that another version has at this path, if any.
fn copy(files: &mut Files, path: &str, of: &[File]) {
    files.retain(|file| file.0 != path);
    files.extend(file(of, path).cloned());
}

/// Returns a table's entity. Only a person's edit ends following, so that is not compared.
fn comparable(draft: &Draft, table: &str) -> Result<EntityDraft, Error> {
    let mut entity = draft.entity(table)?.clone();
    if let Some(origin) = &mut entity.origin {
        origin.follows.take_if(|follows| matches!(follows, Follows::UntilEdited(_)));
    }
    Ok(entity)
}

/// An entity whose columns are being reverted.
struct Merge<'a> {
    entity: EntityDraft,
    from: &'a EntityDraft,
    to: &'a EntityDraft,
    conflicts: BTreeSet<String>,
    /// Old and new names.
    renames: Vec<(String, String)>,
}

impl Merge<'_> {
    fn columns(&mut self, kept: &BTreeSet<String>) {
        let from = &self.from.fields;
        let to = &self.to.fields;
        let current = self.entity.fields.clone();
        let mut columns = Vec::new();
        for column in &current {
            match find(column, &current, from).filter(|_| !kept.contains(&column.name)) {
                None => columns.push(column.clone()),
                Some(at) => {
                    let wanted = find(&from[at], from, to).map(|at| &to[at]);
                    columns.extend(self.column(column, &from[at], wanted));
                }
            }
        }
        let mut next = 0;
        for wanted in to {
            let is_dropped = find(wanted, to, from).is_none();
            match find(wanted, to, &columns) {
                Some(at) if !is_dropped || columns[at].from == wanted.from => next = at + 1,
                _ if !is_dropped => {}
                None if columns.iter().all(|other| other.name != wanted.name) => {
                    columns.insert(next, wanted.clone());
                    next += 1;
                }
                _ => self.conflicts.extend([wanted.name.clone()]),
            }
        }
        self.entity.fields = columns;
    }

    /// Returns a column without the operation's changes, or `None` if the operation added it.
    fn column(
        &mut self,
        current: &ColumnDraft,
        from: &ColumnDraft,
        to: Option<&ColumnDraft>,
    ) -> Option<ColumnDraft> {
        let mut new = current.clone();
        // Text also holds the values for which inference has widened the column since.
        let is_text = |of: &ColumnDraft| of.typed.kind == "string";
        if let Some(to) = to.filter(|to| is_text(to) && !is_text(from))
            && [current, from, to].iter().all(|of| of.typed.origin == TypeOrigin::Inferred)
        {
            new.typed = to.typed.clone();
        }
        let is_clean = match to {
            Some(to) => {
                change_name(&mut new, from, to)
                    && change(&mut new.from, &from.from, &to.from)
                    && change(&mut new.typed, &from.typed, &to.typed)
            }
            None => current.name == from.name && current.typed.origin == from.typed.origin,
        };
        if !is_clean {
            self.conflicts.insert(current.name.clone());
            return Some(current.clone());
        }
        // A later description stays.
        change(&mut new.description, &from.description, &to?.description);
        if new.name != current.name {
            self.renames.push((current.name.clone(), new.name.clone()));
        }
        if let Some((old, reads)) = path(current).zip(new.from.as_deref())
            && new.from != current.from
            && new.typed.kind == current.typed.kind
        {
            self.entity.replace_path(&old, reads);
        }
        Some(new)
    }

    /// Reverts the other settings, except those that an operation changes only through a column.
    /// Returns false if one of them has changed again.
    fn settings(&mut self, mut known_paths: Vec<String>) -> bool {
        let Self { entity, from, to, .. } = self;
        known_paths.retain(|path| to.known.contains(path) || !from.known.contains(path));
        for path in to.known.iter().filter(|path| !from.known.contains(path)) {
            if !known_paths.contains(path) {
                known_paths.push(path.clone());
            }
        }
        entity.known = known_paths;
        change(&mut entity.parent, &from.parent, &to.parent)
            && change(&mut entity.each, &from.each, &to.each)
            && change(&mut entity.streams, &from.streams, &to.streams)
            && change(&mut entity.key, &from.key, &to.key)
            && change(&mut entity.version, &from.version, &to.version)
            && change(&mut entity.partition, &from.partition, &to.partition)
            && change(&mut entity.operation, &from.operation, &to.operation)
            && change(&mut entity.only, &from.only, &to.only)
            && change(&mut entity.missing, &from.missing, &to.missing)
            && change(&mut entity.origin, &from.origin, &to.origin)
            && change(&mut entity.other, &from.other, &to.other)
    }
}

impl Reversal {
    /// Makes the change, except in the `kept` columns. Returns `None` if the key or version has
    /// changed again, or if a later definition needs the present columns.
    pub fn apply(&self, kept: &BTreeSet<String>) -> Result<Option<Reverted>, Error> {
        let table = self.table.as_str();
        let mut draft = Draft::read(&self.current)?;
        let from = comparable(&Draft::read(&self.from)?, table)?;
        let to = comparable(&Draft::read(&self.to)?, table)?;
        let mut merge = Merge {
            entity: comparable(&draft, table)?,
            from: &from,
            to: &to,
            conflicts: BTreeSet::new(),
            renames: Vec::new(),
        };
        merge.columns(kept);
        let is_last = kept.is_empty()
            && file(&self.current, ENTITIES) == file(&self.from, ENTITIES)
            && draft.entities.len() == 1;
        let entity = draft.entity_mut(table)?;
        if !merge.settings(entity.known.clone()) && !is_last {
            return Ok(None);
        }
        if entity.follows_until_edited() {
            merge.entity.follow_source();
        }
        *entity = merge.entity;
        let mut files = self.current.clone();
        for (old, new) in &merge.renames {
            let rename = Rename { table, column: Some(old), to: new };
            rename.in_entities(&mut draft);
            files = rename.in_indexes(files, &mut Vec::new())?;
        }
        if is_last {
            // This also restores the comments and the layout.
            copy(&mut files, ENTITIES, &self.to);
            merge.conflicts.clear();
        } else {
            files = draft.write(&files)?;
        }
        let repairs = |files: &Files| file(files, KEY_REPAIRS).cloned();
        if repairs(&self.from) != repairs(&self.to) && repairs(&files) != repairs(&self.to) {
            // A repair belongs to the key's types, so it is reverted with all columns or not at all.
            let is_whole = kept.is_empty() && merge.conflicts.is_empty();
            if !is_whole || repairs(&files) != repairs(&self.from) {
                return Ok(None);
            }
            copy(&mut files, KEY_REPAIRS, &self.to);
        }
        // Search indexes are defined outside operations, and stay unless they lose a column.
        if parse(&files).is_err() {
            copy(&mut files, PLATINUM, &self.to);
        }
        Ok(parse(&files).is_ok().then_some(Reverted { files, conflicts: merge.conflicts }))
    }
}

/// Widens a column for these values, as loading them would. Returns `None` if they need text.
pub fn widened(files: &Files, table: &str, column: &str, values: &[String]) -> Option<Files> {
    let mut stored = Stored::new(files.clone(), table, None).ok()?;
    let source = Column::find(files, &stored.entity, column).ok()?.path()?.field_names().next()?;
    let mut sample = infer(&Vec::from_iter(values));
    source.clone_into(&mut sample.fields.first_mut()?.from);
    table.clone_into(&mut sample.name);
    sample.learn_from(&stored.entity, false);
    stored.update(extend_pack(&sample, files.clone(), true).ok()?.files?).ok()?;
    let kind = Column::find(files, &stored.entity, column).ok()?.def.kind;
    (sample.ambiguities.is_empty() && kind != FieldType::Text).then_some(stored.files)
}
