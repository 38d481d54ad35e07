//! The `pg_catalog` tables for relations, columns and their descriptions.

pub(crate) mod keys;
pub(crate) mod policies;
pub(crate) mod server;
pub(crate) mod statistics;
pub(crate) mod type_names;
pub(crate) mod views;

use arrow_schema::Field;
use lakewright_storage::error::Result;

use super::relations::{schema_oid, Relation};
use super::table::{table, Generator, Metadata, SparseRow};
use super::types;
use crate::relations::system::cells::{number, text, Cell};

/// The OID of the current user, who is reported as the owner of every object.
pub(super) const OWNER: i64 = 10;
/// The OID of the only database, which is the tenant's catalog. Tools hide those below 16,384.
pub(super) const DATABASE: i64 = 20_000;
/// PostgreSQL's OIDs for the default tablespace and access methods, which clients join on.
const TABLESPACE: i64 = 1_663;
const HEAP: i64 = 2;
const BTREE: i64 = 403;

pub(super) static TABLES: &[Generator] = &[
    Generator { name: "pg_class", rows: classes },
    Generator { name: "pg_attribute", rows: attributes },
    Generator { name: "pg_description", rows: descriptions },
    Generator { name: "pg_policies", rows: policies::rows },
    Generator { name: "pg_policy", rows: policies::records },
    Generator { name: "pg_stats", rows: |known| Ok(statistics::rows(known)) },
    Generator {
        name: "pg_tables",
        rows: |known| {
            let rules = known.scope.resources.access_rules(known.scope.tenant)?;
            let owner = &known.scope.session_settings.user;
            let row = |r: &Relation| {
                vec![
                    ("schemaname", text(&r.schema)),
                    ("tablename", text(&r.name)),
                    ("tableowner", text(owner)),
                    ("rowsecurity", policies::is_enabled(&rules, r)),
                ]
            };
            Ok(known.relations.iter().filter(|r| r.kind() == "r").map(row).collect())
        },
    },
    Generator { name: "pg_stat_all_tables", rows: row_counts },
    Generator { name: "pg_stat_user_tables", rows: row_counts },
];

fn row_counts(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let row = |r: &Relation| {
        vec![
            ("relid", number(r.oid)),
            ("schemaname", text(&r.schema)),
            ("relname", text(&r.name)),
            ("n_live_tup", number(r.rows())),
        ]
    };
    Ok(known.relations.iter().filter(|r| r.rows() >= 0).map(row).collect())
}

/// Returns the OID of a table in `pg_catalog`.
pub(super) fn catalog_oid(name: &str) -> i64 {
    table("pg_catalog", name).map_or(0, |table| table.oid)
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
            ("relnamespace", number(schema_oid(schema))),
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
    let rules = known.scope.resources.access_rules(known.scope.tenant)?;
    let user = &known.scope.session_settings.user;
    let mut out = Vec::with_capacity(known.relations.len());
    for r in &known.relations {
        let width = r.columns(known.scope)?.fields().len();
        let mut row = class(r.oid, &r.schema, &r.name, r.kind(), width, r.rows());
        // Clients would divide a table with pages into ranges of `ctid`, which does not exist.
        if !known.scope.session_settings.is_postgres {
            row.push(("relpages", number(r.bytes().unsigned_abs().div_ceil(8_192))));
        }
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
            ("relrowsecurity", policies::is_enabled(&rules, r)),
            ("relhasrules", Cell::Flag(r.query().is_some())),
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
        let schema = r.columns(known.scope)?;
        for (field, at) in schema.fields().iter().zip(1..) {
            let mut row = attribute(r.type_of(known.scope, field), r.oid, field, at);
            row.push(("attnotnull", Cell::Flag(keys::is_required(&keys, r.oid, field))));
            out.push(row);
        }
        for key in keys.iter().filter(|key| key.table == r.oid) {
            let Some(index) = key.index else { continue };
            let fields = key.columns.iter().filter_map(|name| schema.field_with_name(name).ok());
            out.extend(
                fields
                    .zip(1..)
                    .map(|(field, at)| attribute(r.type_of(known.scope, field), index, field, at)),
            );
        }
    }
    Ok(out)
}

fn attribute((oid, digits): (i64, i64), relation: i64, field: &Field, position: i64) -> SparseRow {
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

/// Lists the descriptions of relations and columns.
fn descriptions(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let class = catalog_oid("pg_class");
    let mut out = Vec::new();
    for r in &known.relations {
        let columns = r.columns(known.scope)?;
        let of_columns = columns.fields().iter().map(|f| f.metadata().get("description").cloned());
        for (description, at) in
            [r.description(known.scope)?].into_iter().chain(of_columns).zip(0..)
        {
            let Some(description) = description else { continue };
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
