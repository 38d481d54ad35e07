//! Tests of the layout that edits preserve.
#![expect(clippy::unwrap_used, reason = "tests")]

use super::{Value, edit};

#[test]
fn changes_only_the_text_that_differs() {
    for (before, after) in [
        ("# top\na: 'x' # why\nb: 1\n", "# top\na: 'y' # why\nb: 1\n"),
        ("a: {b: 'it''s, #1', c: 2}\n", "a: {b: 'it''s, #1', c: 2, d: ['$.x y']}\n"),
        ("a: [{b: 1}, {b: 2}, {b: 3}] # c\n", "a: [{b: 2}] # c\n"),
        ("a:\n- b: 1\n  c: 2\n# next\n- b: 3\nd: 4\n", "a:\n# next\n- b: 3\nd: 4\n"),
        ("a:\n  - b: 1\n    c: ü # x\n", "a:\n  - c: ü # x\n    d: 3\n"),
        ("---\r\na: \"\\\" #\"\r\nb: 1\r\n", "---\r\na: \"\\\" #\"\r\nb: 2\r\n"),
        ("a:\n- {name: x} # c\n", "a:\n- {name: w}\n- {name: x, b: 1} # c\n"),
        ("a:\n- {name: x} # c\n- {name: z}\n", "a:\n- {name: x, b: 1} # c\n"),
        ("a: &x [1, 2]\nb: *x\n", "a: &x [1]\nb: [1, 2]\n"),
        ("a: | # c\n  x > y\n\nb: 1 # d\n", "a: z\n\nb: 1 # d\n"),
        (
            "a:\n  b: {c: 'x\n y',\n d: 1} # e\nf:\t2\n",
            "a:\n  b: {c: 'x\n y',\n d: 3} # e\nf:\t4\n",
        ),
        ("a:\nb: # c\n", "a: 1\nb: 2 # c\n"),
        ("a:\n  b: [\n    1, # c\n  ]\n  d: 2 # e\n", "a:\n  b: [\n    1, # c\n  ]\n  d: 3 # e\n"),
        ("a:\r\n- x # c\r\n", "a:\r\n- x # c\r\n- fields:\r\n    - {b: 1}\r\n"),
        ("a: >\n  it's: [long\nb:\n- 1\n", "a: >\n  it's: [long\nb:\n []\n"),
    ] {
        let wanted: Value = serde_yaml_ng::from_str(after).unwrap();
        assert_eq!(edit(before, |document| *document = wanted).unwrap(), after);
    }
}

#[test]
fn expands_the_aliases_of_a_removed_anchor() {
    let edited = edit("a: &x [1]\nb: *x\n", |document| {
        document.as_mapping_mut().unwrap().shift_remove("a");
    });
    assert_eq!(edited.unwrap(), "b:\n- 1\n");
}
