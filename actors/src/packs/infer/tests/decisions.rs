//! Tests that decisions survive the formatting of a pack, and apply to later files.

use lakewright_storage::pack::edit::{self, Value};
use lakewright_storage::pack::{FieldType, KeyOrigin, TypeOrigin};
use proptest::prelude::*;

use super::{NO_HINTS, csv, infer};
use crate::packs::alter::{Column, NewType};
use crate::packs::infer::identity::Identity;
use crate::packs::infer::stored::{Columns, Files, Stored, extend_pack, new_pack, source_pack};

/// How a formatter writes YAML. It drops all comments.
#[derive(Debug)]
struct Style {
    indent: usize,
    /// The depth from which collections are written on one line.
    flow_depth: usize,
    sorts_keys: bool,
    has_single_quotes: bool,
}

impl Style {
    fn write(&self, value: &Value, depth: usize) -> String {
        let inner = |item: &Value| self.write(item, depth + 1);
        let (mut entries, brackets): (Vec<String>, _) = match value {
            Value::Mapping(all) => {
                let pair = |(key, item): (&Value, &Value)| {
                    format!("{}: {}", key.as_str().unwrap(), inner(item))
                };
                (all.iter().map(pair).collect(), ["{", "}"])
            }
            Value::Sequence(items) => (items.iter().map(inner).collect(), ["[", "]"]),
            Value::String(text) if self.has_single_quotes => return format!("'{text}'"),
            scalar => return serde_json::to_string(scalar).unwrap(),
        };
        if self.sorts_keys && value.is_mapping() {
            entries.sort();
        }
        if depth >= self.flow_depth || entries.is_empty() {
            return brackets.join(&entries.join(", "));
        }
        let dash = if value.is_sequence() { "- " } else { "" };
        let start = format!("\n{}{dash}", " ".repeat(depth * self.indent));
        start.clone() + &entries.join(&start)
    }
}

fn open(text: &str) -> Stored {
    Stored::new(vec![("entities.yaml".to_owned(), text.into())], "t", None).unwrap()
}

fn text(files: &Files) -> String {
    String::from_utf8(files[0].1.clone()).unwrap()
}

fn followed(header: &str, rows: &str) -> String {
    source_pack("t", &[infer(&[csv(header, rows)], NO_HINTS)], &[]).unwrap().render().unwrap()
}

/// Fits a pack to a file as a load does. Returns the notices, or the reason for a refusal.
fn load(stored: &mut Stored, header: &str, rows: &str) -> String {
    let names: Vec<String> = header.split(';').map(str::to_owned).collect();
    let mut notices = stored.respell(&names).unwrap();
    notices.extend(stored.separate_aliases(&names).unwrap());
    let mut table = infer(&[csv(header, rows)], NO_HINTS);
    table.learn_from(&stored.entity, true);
    if !table.ambiguities.is_empty() {
        return "ambiguous".to_owned();
    }
    let Ok(merged) = extend_pack(&table, stored.files.clone(), true) else {
        return "misread".to_owned();
    };
    merged.files.map(|files| stored.update(files)).transpose().unwrap();
    [notices, merged.remarks].concat().join("; ")
}

/// Makes one of the changes that loads and commands make. Returns its notices.
fn change(stored: &mut Stored, step: usize) -> String {
    let before = stored.clone();
    let amount = &before.entity.fields()[1].name;
    let column = Column::find(&before.files, &before.entity, amount).unwrap();
    let fixed = NewType::resolve("decimal(9,1)", None, FieldType::Text, &[]).unwrap();
    let export = infer(&[csv("id;net_sum", "4;2")], NO_HINTS);
    match step {
        0 => return load(stored, "id;net_sum", "1;100.25"),
        1 => return load(stored, "id;Net Sum;city", "1;TBD;Rome"),
        2 => return load(stored, "id;due", "1;25.01.2026"),
        3 => stored.update(column.renamed("total").unwrap()),
        4 => stored.update(column.retyped(&NewType { is_fixed: true, ..fixed }, true).unwrap()),
        5 => stored.declare_key(&["id".to_owned()]).map(drop),
        6 => stored.reject_invalid(amount),
        7 => stored.clear_missing_columns(),
        _ => stored.infer_again(&export, Identity::Guessed, false, &Columns::Discarded).map(drop),
    }
    .unwrap();
    String::new()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn a_reformatted_pack_behaves_the_same(
        has_key: bool,
        steps in prop::collection::vec((0..9_usize, 1..5_usize, 0..6_usize, any::<[bool; 2]>()), 1..5),
    ) {
        let header = "id;net_sum;due";
        let row = "1;100;2026-01-31";
        let keyless = infer(&[csv(header, &[row, row].join("|"))], NO_HINTS);
        let mut plain = match has_key {
            true => open(&followed(header, row)),
            false => open(&text(&new_pack(&keyless, Identity::Position))),
        };
        let mut formatted = plain.clone();
        for (step, indent, flow_depth, [sorts_keys, has_single_quotes]) in steps {
            let style = Style { indent, flow_depth, sorts_keys, has_single_quotes };
            formatted = open(&style.write(&edit::parse(&text(&formatted.files)).unwrap(), 0));
            prop_assert_eq!(plain.identity, formatted.identity);
            prop_assert_eq!(change(&mut plain, step), change(&mut formatted, step));
            prop_assert_eq!(plain.entity.decisions(), formatted.entity.decisions());
            prop_assert_eq!(formatted.entity.follows(), has_key);
            prop_assert_eq!(plain.draft().unwrap(), formatted.draft().unwrap());
        }
    }
}

#[test]
fn only_an_edit_of_the_mapping_ends_following() {
    let pack = followed("id;n", "1;2");
    for (old, new, follows) in [
        ("name: n,", "name: n, description: Count, pii: true,", true),
        ("'", "\"", true),
        ("\n", "\r\n# note\r\n", true),
        ("name: n,", "name: m,", false),
        (", origin: inferred}", ", origin: inferred} # note", true),
    ] {
        assert_eq!(open(&pack.replace(old, new)).entity.follows(), follows, "{new}");
    }
    assert_eq!(open(&pack.replace("path: '$.id'", "path: '$.n'")).identity, Identity::Declared);
}

/// A pack as release 0.3 inferred it, whose comments and layout state its decisions.
const COMMENTED: &str = "pack: folder
entities:
  - name: items
    table: items
    streams: [items]
    key: {path: '$.id'}
    # Follows the source's schema until edited: 69b9772a
    fields:
      - {name: id, type: 'int64', from: '$.id', on_error: null_and_flag}
      - {name: n, type: 'int64', from: '$.n', on_error: null_and_flag}
";

#[test]
fn a_stored_pack_states_its_decisions_in_comments() {
    let entity = |text: &str| {
        let files = vec![("entities.yaml".to_owned(), text.into())];
        Stored::new(files, "items", None).unwrap().entity
    };
    let inferred = entity(COMMENTED);
    assert_eq!((inferred.key_origin(), inferred.follows()), (KeyOrigin::Guessed, true));
    assert_eq!(inferred.fields()[1].origin, TypeOrigin::Inferred);
    assert!(!entity(&COMMENTED.replace("name: n,", "name: m,")).follows());

    let declared = COMMENTED.replace("    fields:", "    # The key is declared.\n    fields:");
    let declared = entity(&format!("{} # The type is declared.\n", declared.trim_end()));
    assert_eq!(declared.key_origin(), KeyOrigin::Declared);
    assert_eq!(declared.fields()[1].origin, TypeOrigin::Declared);
}

#[test]
fn a_description_does_not_replace_the_unit() {
    let mut stored = open(&followed("x", "$1.50").replace("Unit: $", "Fee"));
    assert_eq!(load(&mut stored, "x", "€2.50"), "widened x to string");
}

#[test]
fn a_column_is_evidence_for_the_next_file() {
    for (name, first, later, expected) in [
        ("x", "9.25", "9.2|9.20", ""),
        ("id", "9", "9.2|9.20", "widened id to string"),
        ("release", "9", "9.2|9.20", "widened release to string"),
        ("x", "9.25", "1.250", "widened x to decimal(19,3)"),
        ("x", "1.234,5", "1.250", ""),
        ("x", "9", "1.250", "ambiguous"),
        ("x", "30/03/2026", "01/04/2026", ""),
        ("x", "30.03.2026", "01/04/2026", "ambiguous"),
        ("x", "30/03/2026", "03/31/2026", "misread"),
        ("x", "2026-03-30", "3/31/2026", "x now has the formats iso | %m/%d/%Y"),
        ("x", "30/03/2026", "01/04/2026|2026-03-31", "x now has the formats %d/%m/%Y | iso"),
        ("x", "2026-03-30", "2026-03-31|30.04.2026|31.04.2026", "widened x to string"),
        ("x", "30.03.2026", "2026-03-31", "x now has the formats %d.%m.%Y | iso"),
    ] {
        let mut stored = open(&followed(name, first));
        assert_eq!(load(&mut stored, name, later), expected, "{first}, then {later}");
    }
}

#[test]
fn dates_and_numbers_that_stay_text_are_explained() {
    let field = |values: &str| infer(&[csv("x", values)], NO_HINTS).fields.remove(0);
    for values in ["24-08-2022 07:00:15", "2026-01-31|31.01.2026", "1.5|2,5"] {
        assert!(field(values).remark.is_some(), "{values}");
    }
    for values in ["007", "+4930555010", "Rome", "08:15"] {
        assert_eq!(field(values).remark, None, "{values}");
    }
    assert_eq!(field("- $220.00|+ $5.50").kind.to_string(), "decimal(18,2)");
}
