//! Finds the fields of a record that the rule of its dead letter has checked.

use lakewright_storage::pack::{Entity, FieldDef, FieldSource, Path, RuleCheck};

/// Returns their paths. `rule` is `key`, `version`, `type:COLUMN` or the name of one of the entity's.
pub(super) fn checked_by(entity: &Entity, rule: &str) -> Vec<String> {
    // The paths of a child table start at an element, which a dead letter does not identify.
    if let Some(list) = entity.list() {
        return vec![list.each.to_string()];
    }
    let fields = entity.fields();
    let of_column = |at: &usize| source(fields.get(*at)?);
    let check = entity.rules().iter().find(|known| known.name == rule).map(|known| &known.check);
    let paths: Vec<&Path> = match (rule, check) {
        (_, Some(RuleCheck::Required(columns))) => columns.iter().filter_map(of_column).collect(),
        (_, Some(RuleCheck::Compare(column, _))) => Vec::from_iter(of_column(column)),
        (
            _,
            Some(
                RuleCheck::Absent(path, _)
                | RuleCheck::InCurrency(path, ..)
                | RuleCheck::Matches(path, _),
            ),
        ) => vec![path],
        ("key", _) => entity.key_paths().collect(),
        ("version", _) | (_, Some(RuleCheck::MaxAge(_))) => {
            Vec::from_iter(entity.version().map(|(path, _)| path))
        }
        _ => {
            let column = rule.strip_prefix("type:");
            let typed = fields.iter().filter(|field| Some(field.display_name()) == column);
            typed.filter_map(source).collect()
        }
    };
    paths.iter().map(ToString::to_string).collect()
}

fn source(field: &FieldDef) -> Option<&Path> {
    match &field.source {
        FieldSource::Path(path, _) => Some(path),
        _ => None,
    }
}
