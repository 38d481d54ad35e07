//! Tests of pack edits.
#![expect(clippy::unwrap_used, reason = "tests")]

use lakewright_storage::pack::FieldType;

use super::*;

/// The largest built-in pack has anchors, lookups, rules and computed columns.
const BUILTIN: &str = include_str!("../../../../packs/aws-partner/entities.yaml");

#[test]
fn references_follow_a_rename_and_comments_stay() {
    let files = vec![(ENTITIES.to_owned(), BUILTIN.as_bytes().to_vec())];
    let pack = parse(&files).unwrap();
    let entity = pack.entities().iter().find(|e| !e.lookups().is_empty()).unwrap();
    let step = &entity.lookups()[0].steps[0];
    let joined = pack.entities().iter().find(|e| e.table() == step.table).unwrap();
    for edited in [
        rename_table(&files, joined.name(), "other"),
        Column::find(&files, joined, &step.on[0].0).unwrap().renamed("other"),
        Column::find(&files, entity, &step.on[0].1).unwrap().renamed("other"),
    ] {
        let edited = edited.unwrap();
        assert_ne!(parse(&edited).unwrap().hash(), pack.hash());
        assert_eq!(
            String::from_utf8_lossy(&edited[0].1).matches("# ").count(),
            BUILTIN.matches("# ").count()
        );
    }
}

#[test]
fn a_format_is_inferred_from_the_values_that_fit() {
    let resolve = |name: &str, values: &[&str]| {
        let values: Vec<String> = values.iter().map(|value| (*value).to_owned()).collect();
        NewType::resolve(name, None, FieldType::Text, &values).map(|new| (new.name, new.format))
    };
    let (name, format) = resolve("numeric", &["1.200,5", "TBD", "see Q3", "3.400"]).unwrap();
    assert_eq!((name.as_str(), format.as_deref()), ("decimal(38,1)", Some("1.234,56")));
    assert_eq!(resolve("BIGINT", &["12", "?"]).unwrap(), ("int64".to_owned(), None));
    assert!(resolve("date", &["03/04/2026", "soon"]).unwrap_err().message.contains("ambiguous"));
    assert!(resolve("money", &[]).unwrap_err().message.contains("unknown type"));
}
