//! An entity as data, with the decisions about it.

use serde::{Deserialize, Serialize};
use serde_yaml_ng::Mapping;

use super::settings::{ColumnDraft, Key, Lookup, Only, Operation, Rule, Version};
use crate::pack::decisions::{Decisions, KeyOrigin, TypeOrigin};
use crate::pack::load::raw::Missing;
use crate::pack::origin::{Follows, RawOrigin, is_default};
use crate::pack::path::Path;

/// An entity. A child has no streams, key or version, which it takes from its parent.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub struct EntityDraft {
    /// Its name.
    pub name: String,
    /// Its table.
    pub table: String,
    /// The entity whose rows have its list.
    #[serde(default, skip_serializing_if = "is_default")]
    pub parent: Option<String>,
    /// The path of the elements of that list.
    #[serde(default, skip_serializing_if = "is_default")]
    pub each: Option<String>,
    /// The streams that it reads.
    #[serde(default, skip_serializing_if = "is_default")]
    pub streams: Vec<String>,
    /// Its key.
    #[serde(default, skip_serializing_if = "is_default")]
    pub key: Option<Key>,
    /// Its version.
    #[serde(default, skip_serializing_if = "is_default")]
    pub version: Option<Version>,
    /// The path by which its table is partitioned.
    #[serde(default, skip_serializing_if = "is_default")]
    pub partition: Option<String>,
    /// The field that marks deletions.
    #[serde(default, skip_serializing_if = "is_default")]
    pub operation: Option<Operation>,
    /// The field that selects its records.
    #[serde(default, skip_serializing_if = "is_default")]
    pub only: Option<Only>,
    /// The treatment of a column that a file lacks.
    #[serde(default, skip_serializing_if = "is_default")]
    pub missing: Missing,
    /// The paths that inference leaves alone.
    #[serde(default, skip_serializing_if = "is_default")]
    pub known: Vec<String>,
    /// Its decisions. The checksum in `follows` is empty until the entity is written.
    #[serde(default, skip_serializing_if = "is_default")]
    pub origin: Option<RawOrigin>,
    /// The settings that no command changes.
    #[serde(flatten)]
    pub other: Mapping,
    /// Its lookups.
    #[serde(default, skip_serializing_if = "is_default")]
    pub lookups: Vec<Lookup>,
    /// Its rules.
    #[serde(default, skip_serializing_if = "is_default")]
    pub rules: Vec<Rule>,
    /// Its columns.
    pub fields: Vec<ColumnDraft>,
}

impl EntityDraft {
    /// Changes a column, if the entity has one with this name.
    pub fn edit_column(&mut self, name: &str, change: impl FnOnce(&mut ColumnDraft)) {
        if let Some(column) = self.fields.iter_mut().find(|column| column.name == name) {
            change(column);
        }
    }

    /// Declares the key. Without any paths, each record is a row.
    pub fn declare_key(&mut self, paths: &[String], rekey: bool) {
        self.key = Some(Key { rekey, ..Key::of(paths) });
        let origin = self.origin.get_or_insert_default();
        origin.declared_key = true;
        origin.guessed_key.clear();
        origin.positional = false;
    }

    /// Makes the entity follow its source until a person edits it, unless a person has decided.
    pub fn follow_source(&mut self) {
        let origin = self.origin.get_or_insert_default();
        origin.follows.get_or_insert(Follows::UntilEdited(String::new()));
    }

    /// Returns whether the entity follows its source until a person edits it.
    pub fn follows_until_edited(&self) -> bool {
        matches!(self.origin, Some(RawOrigin { follows: Some(Follows::UntilEdited(_)), .. }))
    }

    /// Replaces every use of a path, so that the key, the version and the rules read the same field.
    /// The key's scope stays, because any change to its path counts as a change of the key.
    pub fn replace_path(&mut self, old: &Path, new: &str) {
        let mut paths: Vec<&mut String> = self.known.iter_mut().collect();
        paths.extend(self.each.iter_mut().chain(&mut self.partition));
        if let Some(key) = &mut self.key {
            paths.extend(key.path.iter_mut().chain(&mut key.and));
        }
        if let Some(version) = &mut self.version {
            paths.push(&mut version.path);
            paths.extend(version.older.iter_mut().chain(&mut version.then));
        }
        paths.extend(self.operation.iter_mut().map(|operation| &mut operation.path));
        paths.extend(self.only.iter_mut().map(|only| &mut only.path));
        paths.extend(self.origin.iter_mut().flat_map(|origin| &mut origin.guessed_key));
        paths.extend(self.rules.iter_mut().filter_map(|rule| rule.path.as_mut()));
        paths.extend(self.fields.iter_mut().filter_map(|column| column.from.as_mut()));
        for path in paths {
            if Path::parse(path).as_ref() == Ok(old) {
                new.clone_into(path);
            }
        }
    }

    /// Returns the entity with these decisions in its settings, however its text stated them.
    pub(super) fn stating(mut self, decisions: &Decisions) -> Self {
        if decisions.is_inferred {
            self.state_types(decisions);
            let key = self.key.iter().flat_map(|key| key.path.iter().chain(&key.and));
            let is_guessed = decisions.key == KeyOrigin::Guessed;
            let origin = self.origin.get_or_insert_default();
            origin.guessed_key = key.filter(|_| is_guessed).cloned().collect();
            origin.declared_key = decisions.key == KeyOrigin::Declared;
            origin.positional = decisions.is_positional;
        }
        if let Some(origin) = &mut self.origin {
            origin.follows.take_if(|follows| matches!(follows, Follows::UntilEdited(_)));
        }
        if decisions.follows {
            self.follow_source();
        }
        self
    }

    fn state_types(&mut self, decisions: &Decisions) {
        for (column, origin) in self.fields.iter_mut().zip(&decisions.types) {
            column.typed.origin = *origin;
            if self.origin.is_some() || *origin == TypeOrigin::Written {
                continue;
            }
            let path = column.from.as_deref().and_then(|path| Path::parse(path).ok());
            if path.is_some_and(|path| path.falls_back_to(&column.name)) {
                column.aliases = vec![column.name.clone()];
            }
        }
    }
}
