//! A pack's entities as typed values, which inference, table changes and undo edit.
//!
//! A **draft** is not validated, and holds the **decisions** of `origin` as settings. YAML is only
//! rendered from it. Writing it over a stored file changes just the values that differ, so an
//! unchanged draft keeps the pack's hash, and a changed one keeps its author's comments.

mod entity;
mod indexes;
mod merge;
mod settings;
mod source;
#[cfg(test)]
mod tests;

use std::borrow::Cow;

use lakewright_proto::{Error, invalid};
use serde_yaml_ng::{Mapping, Value};

pub use self::entity::EntityDraft;
pub use self::indexes::{IndexDraft, edit_indexes, indexes};
pub use self::settings::{
    Choice, ColumnDraft, ColumnType, Key, Lookup, Only, Operation, Rule, Step, Version,
};
pub use self::source::inherit;
use self::source::{Source, sealed, to_value};
use super::edit::render;
pub use super::load::raw::Missing;
pub use super::origin::{Follows, RawOrigin as Origin};

/// The file that defines the entities.
pub const ENTITIES: &str = "entities.yaml";

/// The path and the content of a pack's file.
pub type File = (String, Vec<u8>);

/// The contents of an `entities.yaml`.
#[derive(Clone, Debug, PartialEq)]
pub struct Draft {
    /// The pack's name.
    pub pack: String,
    /// Its entities, each before its children.
    pub entities: Vec<EntityDraft>,
    /// The settings that no command changes.
    other: Mapping,
}

fn text_of<'a>(files: &'a [File], path: &str) -> Option<Cow<'a, str>> {
    files.iter().find(|file| file.0 == path).map(|file| String::from_utf8_lossy(&file.1))
}

fn with_file(mut files: Vec<File>, path: &str, text: String) -> Vec<File> {
    match files.iter_mut().find(|file| file.0 == path) {
        Some(file) => file.1 = text.into_bytes(),
        None => files.insert(0, (path.to_owned(), text.into_bytes())),
    }
    files
}

fn no_table(table: &str) -> Error {
    invalid(format!("the pack has no table {table}"))
}

impl Draft {
    /// Returns a new pack.
    pub fn new(pack: &str, entities: Vec<EntityDraft>) -> Self {
        Self { pack: pack.to_owned(), entities, other: Mapping::new() }
    }

    /// Reads the entities of a pack.
    ///
    /// # Errors
    /// Fails if the files are not those of a pack.
    pub fn read(files: &[File]) -> Result<Self, Error> {
        let text = text_of(files, ENTITIES).unwrap_or_default();
        let source = Source::parse(&text)?;
        Ok(Self { entities: source.drafts(), pack: source.pack, other: source.other })
    }

    /// Returns the entity of a table.
    ///
    /// # Errors
    /// Fails if there is none, as does [`Self::entity_mut`].
    pub fn entity(&self, table: &str) -> Result<&EntityDraft, Error> {
        self.entities.iter().find(|entity| entity.table == table).ok_or_else(|| no_table(table))
    }

    /// Returns the entity of a table, to change it.
    pub fn entity_mut(&mut self, table: &str) -> Result<&mut EntityDraft, Error> {
        self.entities.iter_mut().find(|entity| entity.table == table).ok_or_else(|| no_table(table))
    }

    /// Returns the draft as a new `entities.yaml`.
    ///
    /// # Errors
    /// Fails if YAML cannot hold it, as do the other methods that write.
    pub fn render(&self) -> Result<String, Error> {
        let mut document = Value::Mapping(Mapping::new());
        document["pack"] = self.pack.as_str().into();
        for (key, value) in &self.other {
            document[key] = value.clone();
        }
        let entities = self.entities.iter().map(|entity| Ok(sealed(entity, to_value(entity)?)));
        document["entities"] = entities.collect::<Result<Vec<Value>, Error>>()?.into();
        render(&document).map_err(invalid)
    }

    /// Returns a pack's files with these entities. A new pack has no `files` yet.
    pub fn write(&self, files: &[File]) -> Result<Vec<File>, Error> {
        let text = match text_of(files, ENTITIES) {
            Some(stored) => Source::parse(&stored)?.with(&self.pack, &self.entities)?,
            None => self.render()?,
        };
        Ok(with_file(files.to_vec(), ENTITIES, text))
    }

    /// Returns a pack's files after a change to the entity of a table.
    pub fn edit_entity(
        files: &[File],
        table: &str,
        change: impl FnOnce(&mut EntityDraft),
    ) -> Result<Vec<File>, Error> {
        let mut draft = Self::read(files)?;
        change(draft.entity_mut(table)?);
        draft.write(files)
    }
}
