//! Tests that drafts keep the meaning, the hash and the comments of stored packs.
#![expect(clippy::unwrap_used, reason = "tests")]

use super::{ColumnDraft, Draft, ENTITIES, File};
use crate::pack::{EntityChange, KeyOrigin, Pack, TypeOrigin};

const BUILTIN: &str = include_str!("../../../../packs/aws-partner/entities.yaml");

/// A pack as release 0.3 inferred it, with the comments of a user.
const COMMENTED: &str = "pack: folder # ours
entities:
  - name: items
    table: items
    streams: [items]
    key: {path: '$.id'}
    # The key is declared.
    # Follows the source's schema until edited: 69b9772a
    fields:
      # Ask the warehouse.
      - {name: id, type: 'int64', from: '$.id', on_error: null_and_flag}
      - {name: n, type: 'int64', from: '$.n', on_error: null_and_flag}
";

fn files(text: &str) -> Vec<File> {
    vec![(ENTITIES.to_owned(), text.into())]
}

fn text(files: &[File]) -> &str {
    std::str::from_utf8(&files[0].1).unwrap()
}

#[test]
fn an_unchanged_draft_keeps_the_files() {
    for stored in [BUILTIN, COMMENTED].map(files) {
        assert_eq!(Draft::read(&stored).unwrap().write(&stored).unwrap(), stored);
    }
}

#[test]
fn a_rendered_draft_defines_the_same_tables() {
    for stored in [BUILTIN, COMMENTED].map(files) {
        let draft = Draft::read(&stored).unwrap();
        let rendered = draft.write(&[]).unwrap();
        assert!(!text(&rendered).contains("# "));
        assert_eq!(Draft::read(&rendered).unwrap(), draft);
        let old = Pack::parse(&stored).unwrap();
        let new = Pack::parse(&rendered).unwrap();
        for (old, new) in old.entities().iter().zip(new.entities()) {
            assert_eq!(EntityChange::between(old, new), EntityChange::default());
            assert_eq!((old.key_origin(), old.follows()), (new.key_origin(), new.follows()));
        }
    }
}

#[test]
fn an_edit_turns_comments_into_settings_and_keeps_the_others() {
    let added = ColumnDraft::inferred("m".to_owned(), "$.m".to_owned(), "date".to_owned());
    let edited = Draft::edit_entity(&files(COMMENTED), "items", |entity| entity.fields.push(added));
    let edited = edited.unwrap();
    for kept in ["# ours", "# Ask the warehouse.", "declared_key: true"] {
        assert!(text(&edited).contains(kept), "{}", text(&edited));
    }
    assert!(!text(&edited).contains("The key is declared"));
    let pack = Pack::parse(&edited).unwrap();
    let entity = &pack.entities()[0];
    assert_eq!((entity.key_origin(), entity.follows()), (KeyOrigin::Declared, true));
    assert!(entity.fields().iter().all(|column| column.origin == TypeOrigin::Inferred));
}

#[test]
fn an_edit_keeps_a_setting_that_has_its_default() {
    let written = "pack: p
entities:
  - name: t
    table: t
    streams: [t]
    key: {path: $.id, rekey: false}
    missing: keep
    fields:
      - {name: id, type: 'int64', from: $.id, origin: written} # why
";
    let edited = Draft::edit_entity(&files(written), "t", |entity| entity.fields[0].name.push('s'));
    assert_eq!(text(&edited.unwrap()), written.replace("name: id", "name: ids"));
}

#[test]
fn a_value_that_reads_like_a_comment_decides_nothing() {
    let header =
        r#"$["a # The type is declared. # The key is declared. # No unique key was found"]"#;
    let guessed = COMMENTED.replace("    # The key is declared.\n", "");
    let stored = files(&guessed.replace("'$.n'", &format!("{header:?}")));
    let added = ColumnDraft::inferred("m".to_owned(), "$.m".to_owned(), "date".to_owned());
    let edited = Draft::edit_entity(&stored, "items", |entity| entity.fields.push(added)).unwrap();
    let rendered = Draft::read(&edited).unwrap().write(&[]).unwrap();
    for version in [stored, edited, rendered] {
        assert_eq!(
            Draft::read(&version).unwrap().entities[0].fields[1].from.as_deref(),
            Some(header)
        );
        let pack = Pack::parse(&version).unwrap();
        let entity = &pack.entities()[0];
        assert_eq!(entity.key_origin(), KeyOrigin::Guessed, "{}", text(&version));
        assert!(!entity.decisions().is_positional);
    }
}

#[test]
fn a_comment_after_a_quoted_value_is_read() {
    let moved = COMMENTED.replace("    # The key is declared.\n", "");
    let moved = moved.replace("table: items", "table: 'items' # The key is declared.");
    assert_eq!(
        Pack::parse(&files(&moved)).unwrap().entities()[0].key_origin(),
        KeyOrigin::Declared
    );
}
