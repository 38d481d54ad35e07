//! The `pg_catalog` tables for schemas, tables, columns, settings and the current user.

pub(crate) mod keys;
pub(crate) mod statistics;
pub(crate) mod type_names;
pub(crate) mod views;

use arrow_schema::Field;
use datafusion::sql::sqlparser::keywords::ALL_KEYWORDS;
use lakewright_storage::error::Result;

use super::relations::{schema_oid, schemas, Relation};
use super::settings::{value, Setting, SETTINGS};
use super::table::{Generator, Metadata, SparseRow, KEYWORDS};
use super::{identifiers, types};
use crate::system::cells::{number, text, Cell};

/// The OID of the current user, who is reported as the owner of every object.
pub(super) const OWNER: i64 = 10;
/// The OID of the only database, which is the tenant's catalog.
pub(super) const DATABASE: i64 = 5;
/// PostgreSQL's OIDs for the default tablespace and access methods, which clients join on.
const TABLESPACE: i64 = 1_663;
const HEAP: i64 = 2;
const BTREE: i64 = 403;

pub(super) static TABLES: &[Generator] = &[
    Generator {
        name: "pg_namespace",
        rows: |_| {
            let row = |(name, oid): (&str, i64)| {
                vec![("oid", number(oid)), ("nspname", text(name)), ("nspowner", number(OWNER))]
            };
            Ok(schemas().map(row).collect())
        },
    },
    Generator { name: "pg_class", rows: classes },
    Generator { name: "pg_attribute", rows: attributes },
    Generator { name: "pg_description", rows: descriptions },
    Generator { name: "pg_type", rows: |_| Ok(type_names::rows()) },
    Generator { name: "pg_proc", rows: |_| Ok(type_names::procedures()) },
    Generator { name: "pg_stats", rows: |known| Ok(statistics::rows(known)) },
    Generator { name: KEYWORDS, rows: |_| Ok(ALL_KEYWORDS.iter().copied().map(keyword).collect()) },
    Generator {
        name: "pg_am",
        rows: |_| {
            let row = |oid: i64, name: &str, kind: &str| {
                vec![("oid", number(oid)), ("amname", text(name)), ("amtype", text(kind))]
            };
            Ok(vec![row(HEAP, "heap", "t"), row(BTREE, "btree", "i")])
        },
    },
    Generator {
        name: "pg_tablespace",
        rows: |_| {
            Ok(vec![vec![
                ("oid", number(TABLESPACE)),
                ("spcname", text("pg_default")),
                ("spcowner", number(OWNER)),
            ]])
        },
    },
    Generator { name: "pg_database", rows: databases },
    Generator {
        name: "pg_tables",
        rows: |known| {
            let owner = &known.scope.session_settings.user;
            let row = |r: &Relation| {
                vec![
                    ("schemaname", text(r.schema)),
                    ("tablename", text(&r.name)),
                    ("tableowner", text(owner)),
                ]
            };
            Ok(known.relations.iter().filter(|r| r.view.is_none()).map(row).collect())
        },
    },
    Generator {
        name: "pg_stat_user_tables",
        rows: |known| {
            let row = |r: &Relation| {
                vec![
                    ("relid", number(r.oid)),
                    ("schemaname", text(r.schema)),
                    ("relname", text(&r.name)),
                    ("n_live_tup", number(r.rows())),
                ]
            };
            Ok(known.relations.iter().filter(|r| r.rows() >= 0).map(row).collect())
        },
    },
    Generator {
        name: "pg_settings",
        rows: |known| {
            let row = |s: &Setting| {
                let now = value(known.scope, s.name).unwrap_or_default();
                vec![
                    ("name", text(s.shown)),
                    ("source", text(if now == s.default { "default" } else { "session" })),
                    ("setting", text(now)),
                    ("short_desc", text(s.about)),
                    ("context", text(if s.is_fixed() { "internal" } else { "user" })),
                    ("vartype", text("string")),
                    ("boot_val", text(s.default)),
                    ("reset_val", text(s.default)),
                ]
            };
            Ok(SETTINGS.iter().map(row).collect())
        },
    },
    Generator { name: "pg_roles", rows: role },
    Generator {
        name: "pg_user",
        rows: |known| {
            Ok(vec![vec![
                ("usename", text(&known.scope.session_settings.user)),
                ("usesysid", number(OWNER)),
            ]])
        },
    },
];

fn keyword(word: &str) -> SparseRow {
    let word = word.to_lowercase();
    let (code, category) =
        if identifiers::is_reserved(&word) { ("R", "reserved") } else { ("U", "unreserved") };
    vec![("word", text(word)), ("catcode", text(code)), ("catdesc", text(category))]
}

/// Returns the OID of a table in `pg_catalog`.
pub(super) fn catalog_oid(known: &Metadata<'_>, name: &str) -> i64 {
    known.relations.iter().find(|r| r.schema == "pg_catalog" && r.name == name).map_or(0, |r| r.oid)
}

/// Lists tables and key indexes.
fn classes(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let class = |oid: i64, schema: &str, name: &str, kind: &str, columns: usize, rows: i64| {
        let method = match kind {
            "i" => BTREE,
            "v" => 0,
            _ => HEAP,
        };
        vec![
            ("oid", number(oid)),
            ("relname", text(name)),
            ("relnamespace", schema_oid(schema).map_or(Cell::Null, number)),
            ("relowner", number(OWNER)),
            ("reltuples", Cell::Real(rows as f64)),
            ("relpersistence", text("p")),
            ("relkind", text(kind)),
            ("relnatts", number(columns)),
            ("relispopulated", Cell::Flag(true)),
            ("relreplident", text(if method == HEAP { "d" } else { "n" })),
            ("relam", number(method)),
        ]
    };
    let keys = keys::keys(known)?;
    let user = &known.scope.session_settings.user;
    let mut out = Vec::with_capacity(known.relations.len());
    for r in &known.relations {
        let kind = r.view.as_ref().map_or("r", |view| if view.materialized { "m" } else { "v" });
        let mut row = class(r.oid, r.schema, &r.name, kind, r.columns()?.fields().len(), r.rows());
        row.push((
            "relhasindex",
            Cell::Flag(keys.iter().any(|k| k.index.is_some() && k.table == r.oid)),
        ));
        // PostgreSQL implements foreign keys as triggers, so psql looks for them only if this is set.
        let is_linked = |k: &keys::Key| match &k.kind {
            keys::KeyKind::Foreign { table, .. } => {
                k.table == r.oid || (r.schema == keys::SILVER && *table == r.name)
            }
            _ => false,
        };
        row.extend([
            ("relhastriggers", Cell::Flag(keys.iter().any(is_linked))),
            ("relpages", number(r.bytes().unsigned_abs().div_ceil(8_192))),
            ("relacl", Cell::Texts(vec![format!("{user}=r/{user}")])),
        ]);
        out.push(row);
    }
    out.extend(
        keys.iter()
            .filter_map(|k| Some(class(k.index?, "silver", &k.name, "i", k.columns.len(), -1))),
    );
    Ok(out)
}

/// Lists the columns of tables and of key indexes.
fn attributes(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let (keys, mut out) = (keys::keys(known)?, Vec::new());
    for r in &known.relations {
        let schema = r.types()?;
        for (field, at) in schema.fields().iter().zip(1..) {
            let mut row = attribute(r.oid, field, at);
            row.push(("attnotnull", Cell::Flag(keys::is_required(&keys, r.oid, field))));
            out.push(row);
        }
        for key in keys.iter().filter(|key| key.table == r.oid) {
            let Some(index) = key.index else { continue };
            let fields = key.columns.iter().filter_map(|name| schema.field_with_name(name).ok());
            out.extend(fields.zip(1..).map(|(field, at)| attribute(index, field, at)));
        }
    }
    Ok(out)
}

fn attribute(relation: i64, field: &Field, position: i64) -> SparseRow {
    let (oid, digits) = types::of(field.data_type());
    let scalar = types::by_oid(oid);
    vec![
        ("attrelid", number(relation)),
        ("attname", text(field.name())),
        ("atttypid", number(oid)),
        ("attlen", number(scalar.map_or(-1, |t| t.length))),
        ("attnum", number(position)),
        ("attndims", number(scalar.is_none())),
        ("atttypmod", number(digits)),
        ("attstorage", text(types::storage(oid))),
        ("attstattarget", number(-1)),
        ("attislocal", Cell::Flag(true)),
    ]
}

/// Lists the field descriptions from packs.
fn descriptions(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let class = catalog_oid(known, "pg_class");
    let mut out = Vec::new();
    for r in &known.relations {
        for (field, at) in r.columns()?.fields().iter().zip(1..) {
            let Some(description) = field.metadata().get("description") else { continue };
            out.push(vec![
                ("objoid", number(r.oid)),
                ("classoid", number(class)),
                ("objsubid", Cell::Number(at)),
                ("description", text(description)),
            ]);
        }
    }
    Ok(out)
}

fn databases(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    Ok(vec![vec![
        ("oid", number(DATABASE)),
        ("datname", text(&known.scope.slug)),
        ("datdba", number(OWNER)),
        // UTF-8.
        ("encoding", number(6)),
        ("datlocprovider", text("c")),
        ("datallowconn", Cell::Flag(true)),
        ("datconnlimit", number(-1)),
        ("dattablespace", number(TABLESPACE)),
        ("datcollate", text("C")),
        ("datctype", text("C")),
    ]])
}

/// Lists only the current user.
fn role(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    Ok(vec![vec![
        ("oid", number(OWNER)),
        ("rolname", text(&known.scope.session_settings.user)),
        ("rolinherit", Cell::Flag(true)),
        ("rolcanlogin", Cell::Flag(true)),
        ("rolconnlimit", number(-1)),
    ]])
}
