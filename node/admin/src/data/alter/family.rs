//! Removes a table from a pack with its child tables, and returns them.
//!
//! A table's *family* is the table and its child tables at any depth.

use lakewright_actors::packs::alter;
use lakewright_actors::packs::infer::stored::Files;
use lakewright_proto::Error;
use lakewright_storage::pack::{Entity, Pack};

/// The removal of a family from a pack, one table at a time.
pub(crate) struct Removal {
    /// Each table with the version from which it is removed. Children precede their parents.
    pub steps: Vec<(String, Files)>,
    /// The version without the family, unless nothing is left of the pack.
    pub rest: Option<Files>,
}

fn is_in_family(entity: &Entity, table: &str) -> bool {
    entity.table() == table || entity.list().is_some_and(|list| is_in_family(&list.parent, table))
}

/// Returns the names of a table's family. Children precede their parents.
pub(super) fn members<'a>(pack: &'a Pack, table: &str) -> Vec<&'a str> {
    // A pack defines a parent before its children.
    let entities = pack.entities().iter().rev();
    entities.filter(|entity| is_in_family(entity, table)).map(Entity::table).collect()
}

impl Removal {
    /// Removes a table's family from the files of `pack`.
    pub fn of(pack: &Pack, files: &Files, table: &str) -> Result<Self, Error> {
        let mut steps = Vec::new();
        let mut rest = Some(files.clone());
        for member in members(pack, table) {
            let Some(version) = rest else { break };
            rest = alter::drop_table(&version, member)?;
            steps.push((member.to_owned(), version));
        }
        Ok(Self { steps, rest })
    }

    /// Returns the family to the version that is pinned now, whose other changes are kept.
    pub fn reverse(&self, mut pinned: Option<Files>) -> Result<Files, Error> {
        for (table, version) in self.steps.iter().rev() {
            pinned = Some(alter::return_table(version, pinned.as_deref(), table)?);
        }
        Ok(pinned.unwrap_or_default())
    }
}
