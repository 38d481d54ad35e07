//! `pg_type`, and the input and output functions in `pg_proc` by which drivers classify types.

use std::sync::LazyLock;

use super::OWNER;
use crate::planning::client::relations::schema_oid;
use crate::planning::client::table::SparseRow;
use crate::planning::client::types::{PgType, TYPES, storage};
use crate::relations::system::cells::{Cell, number, text};

/// The columns that name a function, and the suffix of each name.
const CONVERSIONS: [(&str, &str); 4] =
    [("typinput", "in"), ("typoutput", "out"), ("typreceive", "recv"), ("typsend", "send")];
const ARRAY_PREFIX: &str = "array_";
/// The first function OID, between those of schemas and keys.
const FIRST_PROCEDURE: i64 = 50_000;

static PROCEDURES: LazyLock<Vec<(String, i64)>> = LazyLock::new(|| {
    let prefixes = TYPES.iter().map(prefix).chain([ARRAY_PREFIX.to_owned()]);
    let names =
        prefixes.flat_map(|prefix| CONVERSIONS.map(|(_, suffix)| format!("{prefix}{suffix}")));
    names.zip(FIRST_PROCEDURE..).collect()
});

/// Returns the start of a type's function names, as in `int8recv` and `date_recv`.
fn prefix(of: &PgType) -> String {
    let has_underscore = matches!(of.category, "D" | "T" | "P")
        || matches!(of.name, "json" | "jsonb" | "numeric" | "uuid");
    format!("{}{}", of.name, if has_underscore { "_" } else { "" })
}

pub(crate) fn procedure_oid(name: &str) -> Option<i64> {
    PROCEDURES.iter().find(|(procedure, _)| procedure == name).map(|(_, oid)| *oid)
}

pub(super) fn procedures() -> Vec<SparseRow> {
    let row = |(name, oid): &(String, i64)| {
        vec![
            ("oid", number(*oid)),
            ("proname", text(name)),
            ("pronamespace", number(schema_oid("pg_catalog"))),
            ("proowner", number(OWNER)),
            ("prokind", text("f")),
        ]
    };
    PROCEDURES.iter().map(row).collect()
}

pub(super) fn rows() -> Vec<SparseRow> {
    let lists = TYPES.iter().filter(|t| t.list != 0).map(|t| {
        let mut row = row(t.list, &format!("_{}", t.name), "A", ARRAY_PREFIX);
        row.extend([("typlen", number(-1)), ("typelem", number(t.oid))]);
        row
    });
    let base_row = |t: &PgType| {
        let mut row = row(t.oid, t.name, t.category, &prefix(t));
        row.extend([("typlen", number(t.length)), ("typarray", number(t.list))]);
        row
    };
    TYPES.iter().map(base_row).chain(lists).collect()
}

fn row(oid: i64, name: &str, category: &str, prefix: &str) -> SparseRow {
    let mut row = vec![
        ("oid", number(oid)),
        ("typname", text(name)),
        ("typnamespace", number(schema_oid("pg_catalog"))),
        ("typowner", number(OWNER)),
        ("typtype", text(if matches!(category, "P" | "X") { "p" } else { "b" })),
        ("typcategory", text(category)),
        ("typisdefined", Cell::Flag(true)),
        ("typdelim", text(",")),
        ("typstorage", text(storage(oid))),
        ("typtypmod", number(-1)),
    ];
    row.extend(CONVERSIONS.map(|(column, suffix)| (column, text(format!("{prefix}{suffix}")))));
    row
}
