//! Matches a stored column with the inferred field that it reads.

use lakewright_storage::pack::{Entity, FieldDef, FieldSource, Segment};

use super::field::Field;
use super::kind::Kind;
use crate::packs::infer::Table;
use crate::pipeline::scan::names::fold_name;

/// Returns the top-level fields that a column reads.
fn sources(def: &FieldDef) -> impl Iterator<Item = &str> {
    let path = match &def.source {
        FieldSource::Path(path, _) => Some(path),
        _ => None,
    };
    path.into_iter().flat_map(|path| path.alternatives()).filter_map(|way| match way.0.first() {
        Some(Segment::Field(name)) => Some(name.as_str()),
        _ => None,
    })
}

/// Returns the inferred field that a column reads. As in the pipeline, a name that differs in case
/// or spacing matches only if it is the sole candidate on both sides.
pub fn field_of<'a>(def: &FieldDef, table: &'a Table, entity: &Entity) -> Option<&'a Field> {
    let exact = |name: &str| table.fields.iter().find(|field| field.from == name);
    let similar = |name: &str| {
        let folded = fold_name(name);
        let mut matches = table.fields.iter().filter(|field| fold_name(&field.from) == folded);
        let only = matches.next().filter(|field| field.kind != Kind::Json)?;
        let mut source_names = entity.fields().iter().flat_map(sources);
        let has_rival = source_names.any(|other| other != name && fold_name(other) == folded);
        (!has_rival && matches.next().is_none()).then_some(only)
    };
    sources(def).find_map(exact).or_else(|| sources(def).find_map(similar))
}
