//! The `pg_catalog` tables for schemas, tables, columns, settings and the current user.

pub(crate) mod empty;
pub(crate) mod keys;
pub(crate) mod type_names;
pub(crate) mod views;

use lakewright_storage::error::Result;
use Kind::{Flag, Number, Real, Text, Texts, Time};

use super::relations::{schema_oid, schemas, Relation};
use super::settings::{value, Setting, SETTINGS};
use super::table::{MetaTable, Metadata, SparseRow};
use super::types;
use crate::system::cells::{number, text, Cell, Kind};

/// The OID of the current user, who is reported as the owner of every object.
pub(super) const OWNER: i64 = 10;
/// The OID of the only database, which is the tenant's catalog.
const DATABASE: i64 = 5;

pub(super) static TABLES: [MetaTable; 11] = [
    MetaTable {
        name: "pg_namespace",
        columns: &[
            ("oid", Number),
            ("nspname", Text),
            ("nspowner", Number),
            ("nspacl", Texts),
            ("xmin", Number),
        ],
        rows: |_| {
            let row = |(name, oid): (&str, i64)| {
                vec![("oid", number(oid)), ("nspname", text(name)), ("nspowner", number(OWNER))]
            };
            Ok(schemas().map(row).collect())
        },
    },
    MetaTable { name: "pg_class", columns: CLASS, rows: classes },
    MetaTable { name: "pg_attribute", columns: ATTRIBUTE, rows: attributes },
    MetaTable {
        name: "pg_description",
        columns: &[
            ("objoid", Number),
            ("classoid", Number),
            ("objsubid", Number),
            ("description", Text),
        ],
        rows: descriptions,
    },
    MetaTable { name: "pg_type", columns: type_names::COLUMNS, rows: |_| Ok(type_names::rows()) },
    MetaTable { name: "pg_database", columns: DATABASES, rows: databases },
    MetaTable {
        name: "pg_tables",
        columns: &[
            ("schemaname", Text),
            ("tablename", Text),
            ("tableowner", Text),
            ("tablespace", Text),
            ("hasindexes", Flag),
            ("hasrules", Flag),
            ("hastriggers", Flag),
            ("rowsecurity", Flag),
        ],
        rows: |known| {
            let owner = &known.scope.session_settings.user;
            let row = |r: &Relation| {
                vec![
                    ("schemaname", text(r.schema)),
                    ("tablename", text(&r.name)),
                    ("tableowner", text(owner)),
                    ("tablespace", Cell::Null),
                ]
            };
            Ok(known.relations.iter().filter(|r| r.view.is_none()).map(row).collect())
        },
    },
    MetaTable {
        name: "pg_stat_user_tables",
        columns: &[
            ("relid", Number),
            ("schemaname", Text),
            ("relname", Text),
            ("n_live_tup", Number),
            ("n_dead_tup", Number),
        ],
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
    MetaTable {
        name: "pg_settings",
        columns: &[
            ("name", Text),
            ("setting", Text),
            ("unit", Text),
            ("category", Text),
            ("short_desc", Text),
            ("context", Text),
            ("vartype", Text),
            ("source", Text),
            ("boot_val", Text),
            ("reset_val", Text),
        ],
        rows: |known| {
            let row = |s: &Setting| {
                let now = value(known.scope, s.name).unwrap_or_default();
                vec![
                    ("name", text(s.shown)),
                    ("source", text(if now == s.default { "default" } else { "session" })),
                    ("setting", text(now)),
                    ("unit", Cell::Null),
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
    MetaTable { name: "pg_roles", columns: ROLE, rows: role },
    MetaTable {
        name: "pg_user",
        columns: &[
            ("usename", Text),
            ("usesysid", Number),
            ("usecreatedb", Flag),
            ("usesuper", Flag),
            ("userepl", Flag),
            ("usebypassrls", Flag),
        ],
        rows: |known| {
            Ok(vec![vec![
                ("usename", text(&known.scope.session_settings.user)),
                ("usesysid", number(OWNER)),
            ]])
        },
    },
];

const CLASS: &[(&str, Kind)] = &[
    ("oid", Number),
    ("relname", Text),
    ("relnamespace", Number),
    ("reltype", Number),
    ("reloftype", Number),
    ("relowner", Number),
    ("relam", Number),
    ("relfilenode", Number),
    ("reltablespace", Number),
    ("relpages", Number),
    ("reltuples", Real),
    ("relallvisible", Number),
    ("reltoastrelid", Number),
    ("relhasindex", Flag),
    ("relisshared", Flag),
    ("relpersistence", Text),
    ("relkind", Text),
    ("relnatts", Number),
    ("relchecks", Number),
    ("relhasrules", Flag),
    ("relhastriggers", Flag),
    ("relhassubclass", Flag),
    ("relrowsecurity", Flag),
    ("relforcerowsecurity", Flag),
    ("relispopulated", Flag),
    ("relreplident", Text),
    ("relispartition", Flag),
    ("relrewrite", Number),
    ("relfrozenxid", Number),
    ("relminmxid", Number),
    ("relacl", Texts),
    ("reloptions", Texts),
    ("relpartbound", Text),
    ("xmin", Number),
];

/// Lists tables and key indexes.
fn classes(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let class = |oid: i64, schema: &str, name: &str, kind: &str, columns: usize, rows: i64| {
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
            ("relreplident", text("n")),
            ("relpartbound", Cell::Null),
        ]
    };
    let keys = keys::keys(known)?;
    let mut out = Vec::with_capacity(known.relations.len());
    for r in &known.relations {
        let kind = r.view.as_ref().map_or("r", |view| if view.materialized { "m" } else { "v" });
        let mut row = class(r.oid, r.schema, &r.name, kind, r.columns()?.fields().len(), r.rows());
        row.push((
            "relhasindex",
            Cell::Flag(keys.iter().any(|k| k.index.is_some() && k.table == r.oid)),
        ));
        out.push(row);
    }
    out.extend(
        keys.iter()
            .filter_map(|k| Some(class(k.index?, "silver", &k.name, "i", k.columns.len(), -1))),
    );
    Ok(out)
}

const ATTRIBUTE: &[(&str, Kind)] = &[
    ("attrelid", Number),
    ("attname", Text),
    ("atttypid", Number),
    ("attstattarget", Number),
    ("attlen", Number),
    ("attnum", Number),
    ("attndims", Number),
    ("attcacheoff", Number),
    ("atttypmod", Number),
    ("attbyval", Flag),
    ("attalign", Text),
    ("attstorage", Text),
    ("attcompression", Text),
    ("attnotnull", Flag),
    ("atthasdef", Flag),
    ("atthasmissing", Flag),
    ("attidentity", Text),
    ("attgenerated", Text),
    ("attisdropped", Flag),
    ("attislocal", Flag),
    ("attinhcount", Number),
    ("attcollation", Number),
    ("attacl", Texts),
    ("attoptions", Texts),
    ("attfdwoptions", Texts),
];

fn attributes(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    for r in &known.relations {
        for (field, at) in r.types()?.fields().iter().zip(1..) {
            let (oid, digits) = types::of(field.data_type());
            out.push(vec![
                ("attrelid", number(r.oid)),
                ("attname", text(field.name())),
                ("atttypid", number(oid)),
                ("attlen", number(types::by_oid(oid).map_or(-1, |t| t.length))),
                ("attnum", Cell::Number(at)),
                ("atttypmod", number(digits)),
                ("attstattarget", number(-1)),
                ("attislocal", Cell::Flag(true)),
            ]);
        }
    }
    Ok(out)
}

/// Lists the field descriptions from packs.
fn descriptions(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let class = known
        .relations
        .iter()
        .find(|r| r.schema == "pg_catalog" && r.name == "pg_class")
        .map_or(0, |r| r.oid);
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

const DATABASES: &[(&str, Kind)] = &[
    ("oid", Number),
    ("datname", Text),
    ("datdba", Number),
    ("encoding", Number),
    ("datlocprovider", Text),
    ("datistemplate", Flag),
    ("datallowconn", Flag),
    ("datconnlimit", Number),
    ("datfrozenxid", Number),
    ("dattablespace", Number),
    ("datcollate", Text),
    ("datctype", Text),
    ("daticulocale", Text),
    ("datacl", Texts),
];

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
        ("datcollate", text("C")),
        ("datctype", text("C")),
        ("daticulocale", Cell::Null),
    ]])
}

const ROLE: &[(&str, Kind)] = &[
    ("oid", Number),
    ("rolname", Text),
    ("rolsuper", Flag),
    ("rolinherit", Flag),
    ("rolcreaterole", Flag),
    ("rolcreatedb", Flag),
    ("rolcanlogin", Flag),
    ("rolreplication", Flag),
    ("rolconnlimit", Number),
    ("rolpassword", Text),
    ("rolvaliduntil", Time),
    ("rolbypassrls", Flag),
    ("rolconfig", Texts),
];

/// Lists only the current user.
fn role(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    Ok(vec![vec![
        ("oid", number(OWNER)),
        ("rolname", text(&known.scope.session_settings.user)),
        ("rolinherit", Cell::Flag(true)),
        ("rolcanlogin", Cell::Flag(true)),
        ("rolconnlimit", number(-1)),
        ("rolpassword", Cell::Null),
    ]])
}
