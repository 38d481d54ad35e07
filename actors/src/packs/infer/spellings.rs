//! The spellings of source fields that a stored entity reads or has dropped.

use std::collections::HashSet;

use lakewright_storage::pack::{Entity, FieldDef, FieldSource, Path, Segment};

use super::names::essence;
use crate::pipeline::scan::names::fold_name;

/// Reduces a header so that those which would get the same column are equal, such as `Close Date`,
/// `close/date` and `CloseDate`.
pub fn spelling(name: &str) -> String {
    essence(&fold_name(name).replace([' ', '_', '-', '.'], ""))
}

pub(super) fn path_of(def: &FieldDef) -> Option<&Path> {
    let FieldSource::Path(path, _) = &def.source else { return None };
    Some(path)
}

/// Returns the top-level fields that a path reads as a whole.
pub(super) fn sources(path: &Path) -> impl Iterator<Item = &str> {
    path.alternatives().filter_map(|way| match way.0.as_slice() {
        [Segment::Field(name)] => Some(name.as_str()),
        _ => None,
    })
}

/// Returns the spellings of the fields that the user chose not to read.
pub(super) fn dropped_names(entity: &Entity) -> HashSet<String> {
    let read: HashSet<&str> =
        entity.fields().iter().filter_map(path_of).flat_map(sources).collect();
    entity
        .known()
        .iter()
        .flat_map(sources)
        .filter(|name| !read.contains(name))
        .map(spelling)
        .collect()
}
