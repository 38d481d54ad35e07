//! Maps SQL names to keys. A view of any schema is stored in Gold, where its key is its name.

use std::sync::Arc;

use lakewright_catalog::command::PinViews;
use lakewright_proto::{Error, Layer};
use lakewright_storage::paths::is_identifier;
use xxhash_rust::xxh3::xxh3_64;

use super::SavedRelation;
use crate::relations::scope::{SEARCH, Scope};

/// The suffixes of the relations that exist as long as their table.
const SUFFIXES: [&str; 6] =
    ["__days", "__history", "__versions", "__changes", "__all_changes", "__vectors"];

/// The schema of a session's temporary tables.
pub(crate) const TEMPORARY: &str = "pg_temp";

/// Removes a suffix such as `__history`.
pub fn base(name: &str) -> &str {
    SUFFIXES.iter().find_map(|suffix| name.strip_suffix(suffix)).unwrap_or(name)
}

/// Returns whether every tenant has this schema.
pub(crate) fn is_builtin(schema: &str) -> bool {
    SEARCH.iter().any(|layer| layer.as_str() == schema)
        || ["metrics", "information_schema"].contains(&schema)
        || schema.starts_with("pg_")
}

/// Returns the key of a name. The mapping is a stored format.
pub(crate) fn key(schema: Option<&str>, name: &str) -> String {
    let joined = match schema {
        None | Some("gold" | "public") => name.to_owned(),
        Some(schema) => format!("{schema}__{name}"),
    };
    match is_identifier(&joined) && base(&joined) == joined {
        true => joined,
        false => hashed("t", &joined),
    }
}

/// Derives a valid table name from any text.
pub(crate) fn hashed(prefix: &str, text: &str) -> String {
    let words = text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let mut name = [prefix].into_iter().chain(words).collect::<Vec<_>>().join("_").to_lowercase();
    name.truncate(48);
    format!("{}_{:08x}", name.trim_end_matches('_'), xxh3_64(text.as_bytes()) >> 32)
}

impl Scope {
    /// Returns whether the SQL being planned belongs to another pack than that of the views.
    pub(crate) fn is_in_other_pack(&self) -> bool {
        self.overlay
            .pack
            .as_ref()
            .is_some_and(|current_pack| current_pack.pack.name() != PinViews::PACK)
    }

    /// Returns the first schema that the session's `search_path` lists and that has this relation.
    pub(crate) fn listed_schema_of(&self, name: &str) -> Result<Option<&str>, Error> {
        for schema in [TEMPORARY].into_iter().chain(self.session_settings.listed_schemas()) {
            let layer = SEARCH.into_iter().find(|layer| layer.as_str() == schema);
            if self.view_named(Some(schema), name)?.is_some()
                || self.locate(layer.as_slice(), name)?.is_some()
            {
                return Ok(Some(schema));
            }
        }
        Ok(None)
    }

    /// Returns the key and definition of the view that a name refers to.
    pub(crate) fn view_named(
        &self,
        schema: Option<&str>,
        name: &str,
    ) -> Result<Option<(String, Arc<SavedRelation>)>, Error> {
        if schema.is_none()
            && let Some(temporary) = self.view_named(Some(TEMPORARY), name)?
        {
            return Ok(Some(temporary));
        }
        let key = key(schema, name);
        let views = self.saved_views()?;
        let Some(view) = views.all.get(&key).cloned() else { return Ok(None) };
        let reader = self.views.enclosing.last().and_then(|reader| views.all.get(reader));
        let is_meant = match schema {
            // A temporary table must not change the meaning of saved SQL.
            Some(TEMPORARY)
                if self.is_in_other_pack()
                    || reader
                        .is_some_and(|reader| !reader.reads().contains(&format!("gold.{key}"))) =>
            {
                false
            }
            // Analysts must not be able to change the marts and metrics of other packs.
            _ if self.is_in_other_pack() && !view.is_model() => false,
            _ if self.is_in_other_pack() && self.own_layer(&key)? == Some(Layer::Gold) => false,
            None if self.is_in_other_pack() => self.locate(&SEARCH[1..], name)?.is_none(),
            None if view.is_model() => {
                self.locate(&self.search[..1], name)?.is_none_or(|layer| layer == Layer::Gold)
            }
            None | Some("gold" | "public") => true,
            Some(schema) => view.address(&key) == (schema, name),
        };
        Ok(is_meant.then_some((key, view)))
    }
}
