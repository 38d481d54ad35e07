//! Lists the paths that an entity reads, by how the scan treats them.

use lakewright_storage::pack::{
    Entity, FieldSource, FieldType, Format, KeyScope, Path, RuleCheck, Transform,
};

/// Returns every path that an entity reads.
pub(super) fn paths(entity: &Entity) -> Vec<&Path> {
    let mut out = vec![entity.key()];
    out.extend(entity.key_and());
    if let KeyScope::Path(path) = entity.scope() {
        out.push(path);
    }
    out.extend(entity.version().map(|v| v.0));
    out.extend(entity.older());
    out.extend(entity.then());
    out.extend(entity.partition());
    out.extend(entity.operation().map(|o| &o.path));
    out.extend(entity.only().map(|o| &o.path));
    out.extend(entity.fields().iter().filter_map(|f| match &f.source {
        FieldSource::Path(path, _) if f.kind != FieldType::Json => Some(path),
        _ => None,
    }));
    out.extend(entity.rules().iter().filter_map(|r| match &r.check {
        RuleCheck::Matches(path, _)
        | RuleCheck::Absent(path, _)
        | RuleCheck::InCurrency(path, ..) => Some(path),
        _ => None,
    }));
    out
}

/// Returns the paths that have a custom number format.
pub(super) fn formatted_paths(entity: &Entity) -> impl Iterator<Item = &Path> {
    entity.fields().iter().filter_map(|f| match &f.source {
        FieldSource::Path(path, Transform { format: Some(Format::Number { .. }), .. }) => {
            Some(path)
        }
        _ => None,
    })
}

/// Returns the paths of JSON columns.
pub(super) fn json_paths(entity: &Entity) -> impl Iterator<Item = &Path> {
    entity.fields().iter().filter_map(|f| match &f.source {
        FieldSource::Path(path, _) if f.kind == FieldType::Json => Some(path),
        _ => None,
    })
}
