//! Edits a pack to drop or rename a table, or to drop, rename or retype a column.

mod columns;
mod references;
pub(crate) mod revert;
#[cfg(test)]
mod tests;
mod types;

pub use columns::Column;
use lakewright_proto::{Error, invalid};
use lakewright_storage::pack::draft::{Draft, ENTITIES, File, edit_indexes, indexes};
use lakewright_storage::pack::{
    Entity, FOLLOWED_RATES, KEY_REPAIRS, PLATINUM, Pack, RATES, SETTINGS,
};
use references::Rename;
pub use types::NewType;

use super::infer::stored::Files;

/// Parses an edited pack.
pub fn parse(files: &[File]) -> Result<Pack, Error> {
    Pack::parse(files).map_err(|faults| {
        let causes: Vec<String> = faults.0.into_iter().map(|fault| fault.message).collect();
        invalid(format!("the pack would be invalid: {}", causes.join("; ")))
    })
}

/// Lists the rules, lookups, columns and indexes of a pack that refer to a table or its column.
pub fn users(files: &[File], table: &str, column: Option<&str>) -> Result<Vec<String>, Error> {
    Ok(Rename { table, column, to: column.unwrap_or(table) }.apply(Draft::read(files)?, files)?.1)
}

/// Returns the parent of a child table, and the path of its list.
fn list_of<'a>(pack: &'a Pack, table: &str) -> Option<(&'a Entity, String)> {
    let list = pack.entities().iter().find(|entity| entity.table() == table)?.list()?;
    let path = list.each.primary_text().strip_suffix("[*]").unwrap_or_default().to_owned();
    Some((list.parent.as_ref(), path))
}

/// Removes a table and its search indexes. Returns `None` if the pack defines nothing else.
pub fn drop_table(files: &[File], table: &str) -> Result<Option<Files>, Error> {
    let old = parse(files)?;
    let is_child = |of: &&Entity| of.list().is_some_and(|list| list.parent.table() == table);
    let children = Vec::from_iter(old.entities().iter().filter(is_child).rev().map(Entity::table));
    if !children.is_empty() {
        let children = children.join(", ");
        return Err(invalid(format!("first delete the child tables of {table}: {children}")));
    }
    let mut draft = Draft::read(files)?;
    draft.entities.retain(|entity| entity.table != table);
    // Otherwise inference would add the child table again.
    if let Some((parent, path)) = list_of(&old, table) {
        let known_paths = &mut draft.entity_mut(parent.table())?.known;
        known_paths.retain(|other| *other != path);
        known_paths.push(path);
    }
    let files = edit_indexes(draft.write(files)?, |all| all.retain(|index| index.table != table))?;
    let is_empty = old.entities().len() == 1
        && old.marts().is_empty()
        && files.iter().all(|(path, _)| {
            [ENTITIES, KEY_REPAIRS, PLATINUM, RATES, FOLLOWED_RATES, SETTINGS]
                .contains(&path.as_str())
        });
    Ok((!is_empty).then_some(files))
}

/// Reverses [`drop_table`]. `old` is the last version with the table, and `pinned` the version that
/// is pinned under its name now, whose other changes are kept.
pub fn return_table(old: &[File], pinned: Option<&[File]>, table: &str) -> Result<Files, Error> {
    let hash = |files: &[File]| parse(files).map(|pack| pack.hash().to_owned());
    if drop_table(old, table)?.as_deref().map(hash).transpose()? == pinned.map(hash).transpose()? {
        return Ok(old.to_vec());
    }
    let mut earlier = Draft::read(old)?;
    let files = match pinned {
        Some(pinned) => {
            let mut draft = Draft::read(pinned)?;
            if let Some((parent, path)) = list_of(&parse(old)?, table)
                && !earlier.entity(parent.table())?.known.contains(&path)
                && let Some(parent) = draft.entities.iter_mut().find(|e| e.name == parent.name())
            {
                parent.known.retain(|other| *other != path);
            }
            draft.entities.push(earlier.entity(table)?.clone());
            draft.write(pinned)?
        }
        None => {
            let kept = [ENTITIES, KEY_REPAIRS, RATES, FOLLOWED_RATES, SETTINGS];
            let files = old.iter().filter(|(path, _)| kept.contains(&path.as_str()));
            earlier.entities.retain(|entity| entity.table == table);
            earlier.write(&Vec::from_iter(files.cloned()))?
        }
    };
    let returned = indexes(old)?.into_iter().filter(|index| index.table == table);
    edit_indexes(files, |all| all.extend(returned))
}

/// Renames an entity, also where its children name it.
pub fn rename_entity(files: &[File], old: &str, new: &str) -> Result<Files, Error> {
    let mut draft = Draft::read(files)?;
    for entity in &mut draft.entities {
        for name in entity.parent.iter_mut().chain([&mut entity.name]) {
            if *name == old {
                new.clone_into(name);
            }
        }
    }
    draft.write(files)
}

/// Renames the table of an entity. The pack and the default search index follow if they are named
/// after the table. The entity keeps its name, from which row IDs are derived.
pub fn rename_table(files: &[File], entity: &str, new: &str) -> Result<Files, Error> {
    let pack = parse(files)?;
    let old = pack.entities().iter().find(|e| e.name() == entity).map(|e| e.table());
    let Some(old) = old.filter(|old| *old != new) else { return Ok(files.to_vec()) };
    let mut draft = Draft::read(files)?;
    new.clone_into(&mut draft.entity_mut(old)?.table);
    if draft.pack == old {
        new.clone_into(&mut draft.pack);
    }
    let (edited, _) = Rename { table: old, column: None, to: new }.apply(draft, files)?;
    edit_indexes(edited, |all| {
        let default = format!("{old}_text");
        for index in all.iter_mut().filter(|index| index.name == default) {
            index.name = format!("{new}_text");
        }
    })
}
