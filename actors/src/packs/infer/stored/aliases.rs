//! A renamed column also reads the field with its new name, until that proves to be another field.

use lakewright_proto::{Error, invalid};
use lakewright_storage::pack::{Entity, FieldDef};

use super::Stored;
use crate::packs::infer::paths;
use crate::packs::infer::spellings::{path_of, sources};
use crate::pipeline::scan::names::fold_name;

/// Returns the columns that no longer read one of their aliases.
pub fn lost_aliases(old: &Entity, new: &Entity) -> Vec<String> {
    let loses = |was: &&FieldDef| {
        !was.aliases.is_empty()
            && new.fields().iter().any(|is| is.name == was.name && is.aliases != was.aliases)
    };
    old.fields().iter().filter(loses).map(|def| def.name.clone()).collect()
}

/// Returns the error for a lost alias that stored records need.
pub fn alias_in_use(column: &str) -> Error {
    invalid(format!(
        "column {column} has read two fields that these records both have; rename one in the \
         source, or set the column's `from` and remove its `aliases`"
    ))
}

impl Stored {
    /// Removes each alias that a record with these fields has beside its column's own field, so
    /// that it becomes a column. Returns notices. Stored records may need the [`lost_aliases`].
    ///
    /// # Errors
    /// Fails if the resulting pack is invalid.
    pub fn separate_aliases(&mut self, names: &[String]) -> Result<Vec<String>, Error> {
        let is_present = |source: &&str| names.iter().any(|n| fold_name(n) == fold_name(source));
        let renamed = self.entity.fields().iter().filter(|def| !def.aliases.is_empty());
        let renamed: Vec<FieldDef> = renamed.cloned().collect();
        let mut notices = Vec::new();
        for def in &renamed {
            let Some(path) = path_of(def) else { continue };
            let present: Vec<&str> = sources(path).filter(is_present).collect();
            let (mut others, mut kept): (Vec<String>, Vec<String>) =
                def.aliases.iter().cloned().partition(|alias| present.contains(&alias.as_str()));
            if !others.is_empty() && others.len() == present.len() {
                kept.push(others.remove(0));
            }
            if others.is_empty() {
                continue;
            }
            let is_other = |name: &str| others.iter().any(|other| other == name);
            let remaining = path.alternatives().filter(|way| !way.field_names().any(is_other));
            self.edit(|entity| {
                entity.replace_path(path, &paths::written(remaining));
                entity.edit_column(&def.name, |column| column.aliases = kept);
            })?;
            let others = others.join(", ");
            notices.push(format!("the field {others} is not the renamed column {}", def.name));
        }
        Ok(notices)
    }
}
