//! Infers the pack of a connector, some of whose tables may exist already.

use lakewright_proto::{Error, invalid};
use lakewright_storage::pack::draft::{ColumnDraft, Draft, ENTITIES, EntityDraft};
use lakewright_storage::pack::{Entity, Pack, Path};

use super::{Stored, column_name, field_of};
use crate::packs::infer::spellings::{path_of, sources};
use crate::packs::infer::{Table, entities, paths};

/// Returns the pack of tables that follow their source. One whose stream a `stored` table reads
/// keeps that table's entity, and only gains the source's new columns and key.
///
/// # Errors
/// Fails if a stored pack is invalid.
pub fn source_pack(pack: &str, tables: &[Table], stored: &[Stored]) -> Result<Draft, Error> {
    let mut draft = Table::pack(pack, tables);
    for (at, table) in tables.iter().enumerate() {
        let readers = stored.iter().filter(|old| old.entity.streams() == [table.stream.as_str()]);
        let Some(old) = readers.min_by_key(|old| old.entity.name() != table.name) else { continue };
        let earlier = old.draft()?;
        let mut entity = earlier.entity(old.entity.table())?.clone();
        let mut added = table.new_fields(&old.entity);
        // A sample has records from before and after a field was renamed.
        let paths = || old.entity.fields().iter().filter_map(path_of);
        added.retain(|field| !paths().any(|path| path.falls_back_to(&field.from)));
        entity.fields.extend(added.iter().map(entities::column));
        add_new_names(&mut entity.fields, &old.entity, table);
        let key = table.key_paths();
        let reads = |(stored, path): (&Path, &String)| {
            Path::parse(path).is_ok_and(|path| stored.has_alternative(&path.primary_text()))
        };
        let has_key = old.entity.key_paths().count() == key.len()
            && old.entity.key_paths().zip(&key).all(reads);
        if !(has_key || table.source_key.is_empty() || old.entity.is_rekeyed()) {
            entity.declare_key(&key, false);
        }
        draft.entities[at] = entity;
        let pack = Pack::parse(&old.files).map_err(|faults| invalid(faults.to_string()))?;
        for child in pack.entities().iter().filter(|entity| entity.list().is_some()) {
            if child.root().name() == old.entity.name() {
                draft.entities.push(earlier.entity(child.table())?.clone());
            }
        }
    }
    draft.entities.iter_mut().for_each(EntityDraft::follow_source);
    Ok(draft)
}

/// Returns the `entities.yaml` of a draft. That of a `stored` pack with the same entities is
/// returned as it is, so that inferring it again gives the same version.
///
/// # Errors
/// Fails if YAML cannot hold the draft.
pub fn source_text(draft: &Draft, stored: &[Stored]) -> Result<Vec<u8>, Error> {
    let mut packs = stored.iter().map(|old| &old.files);
    let same = packs.find(|files| Draft::read(files).is_ok_and(|old| old == *draft));
    match same.and_then(|files| files.iter().find(|(path, _)| path == ENTITIES)) {
        Some((_, text)) => Ok(text.clone()),
        None => draft.render().map(String::into_bytes),
    }
}

/// Adds a column under the new name of each field that the source has renamed, unless the user
/// named its column. The old column remains for the queries that use it.
fn add_new_names(columns: &mut Vec<ColumnDraft>, old: &Entity, table: &Table) {
    for def in old.fields() {
        let Some((path, field)) = path_of(def).zip(field_of(def, table, old)) else { continue };
        let is_renamed = path.falls_back_to(&field.from)
            && sources(path).next().is_some_and(|first| column_name(first) == def.name);
        let named = |name: &str| columns.iter().find(|column| column.name == name);
        if !is_renamed || named(&field.name).is_some() {
            continue;
        }
        let Some(copy) = named(&def.name).cloned() else { continue };
        // The new name comes first, because the source may reuse the old one.
        let mut ways: Vec<&Path> = path.alternatives().collect();
        ways.sort_by_key(|way| way.field_names().next() != Some(field.from.as_str()));
        let from = Some(paths::written(ways.into_iter()));
        columns.push(ColumnDraft { name: field.name.clone(), from, ..copy });
    }
}
