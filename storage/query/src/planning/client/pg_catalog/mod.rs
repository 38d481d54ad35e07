//! The `pg_catalog` tables for relations, their descriptions and their dependencies.

pub(crate) mod columns;
pub(crate) mod constraints;
pub(crate) mod indexes;
pub(crate) mod keys;
pub(crate) mod policies;
pub(crate) mod sequences;
pub(crate) mod server;
pub(crate) mod statistics;
pub(crate) mod type_names;
pub(crate) mod views;

use std::collections::{HashMap, HashSet};

use lakewright_storage::error::Result;

use super::relations::{PUBLIC, Relation, schema_oid, schemas};
use super::table::{Generator, Metadata, SparseRow, table};
use crate::relations::system::cells::{Cell, number, text};
use crate::relations::views::names::TEMPORARY;
use keys::{Key, KeyKind};

/// The OID of the current user, who is reported as the owner of every object.
pub(super) const OWNER: i64 = 10;
/// The OID of the only database, which is the tenant's catalog. Tools hide those below 16,384.
pub(super) const DATABASE: i64 = 20_000;
/// PostgreSQL's OIDs for the default tablespace and table access method, which clients join on.
const TABLESPACE: i64 = 1_663;
const HEAP: i64 = 2;

pub(super) static TABLES: &[Generator] = &[
    Generator { name: "pg_class", rows: classes },
    Generator { name: "pg_attribute", rows: columns::attributes },
    Generator { name: "pg_attrdef", rows: columns::defaults },
    Generator { name: "pg_constraint", rows: constraints::rows },
    Generator { name: "pg_depend", rows: dependencies },
    Generator { name: "pg_description", rows: descriptions },
    Generator { name: "pg_policies", rows: policies::rows },
    Generator { name: "pg_policy", rows: policies::records },
    Generator { name: "pg_stats", rows: |metadata| Ok(statistics::rows(metadata)) },
    Generator {
        name: "pg_tables",
        rows: |metadata| {
            let rules = metadata.scope.resources.access_rules(metadata.scope.tenant)?;
            let owner = &metadata.scope.session_settings.user;
            let indexed = indexed_tables(&keys::keys(metadata)?);
            let row = |r: &Relation| {
                vec![
                    ("schemaname", text(&r.schema)),
                    ("tablename", text(&r.name)),
                    ("tableowner", text(owner)),
                    ("hasindexes", Cell::Flag(indexed.contains(&r.oid))),
                    ("rowsecurity", policies::is_enabled(&rules, r)),
                ]
            };
            Ok(metadata.relations.iter().filter(|r| r.kind() == "r").map(row).collect())
        },
    },
    Generator { name: "pg_stat_all_tables", rows: row_counts },
    Generator { name: "pg_stat_user_tables", rows: row_counts },
];

fn row_counts(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let row = |r: &Relation| {
        vec![
            ("relid", number(r.oid)),
            ("schemaname", text(&r.schema)),
            ("relname", text(&r.name)),
            ("n_live_tup", number(r.rows())),
        ]
    };
    Ok(metadata.relations.iter().filter(|r| r.rows() >= 0).map(row).collect())
}

/// Returns the OID of a table in `pg_catalog`.
pub(super) fn catalog_oid(name: &str) -> i64 {
    table("pg_catalog", name).map_or(0, |table| table.oid)
}

/// Returns a row of `pg_depend`, given the catalog and OID of both objects.
fn dependency(object: (&str, i64), on: (&str, i64), kind: &str) -> SparseRow {
    vec![
        ("classid", number(catalog_oid(object.0))),
        ("objid", number(object.1)),
        ("refclassid", number(catalog_oid(on.0))),
        ("refobjid", number(on.1)),
        ("deptype", text(kind)),
    ]
}

fn dependencies(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = constraints::dependencies(metadata)?;
    out.extend(columns::dependencies(metadata)?);
    out.extend(sequences::dependencies(metadata)?);
    out.extend(views::dependencies(metadata));
    Ok(out)
}

fn indexed_tables(keys: &[Key]) -> HashSet<i64> {
    keys.iter().filter(|key| key.index.is_some()).map(|key| key.table.oid).collect()
}

/// Returns the columns of `pg_class` that relations and indexes have in common.
fn class(oid: i64, schema: &str, name: &str, kind: &str) -> SparseRow {
    vec![
        ("oid", number(oid)),
        ("relname", text(name)),
        ("relnamespace", number(schema_oid(schema))),
        ("relowner", number(OWNER)),
        ("relpersistence", text(if schema == TEMPORARY { "t" } else { "p" })),
        ("relkind", text(kind)),
        ("relispopulated", Cell::Flag(true)),
        ("relreplident", text(if matches!(kind, "r" | "m") { "d" } else { "n" })),
    ]
}

/// Lists relations and indexes.
fn classes(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let scope = metadata.scope;
    let keys = keys::keys(metadata)?;
    let indexed = indexed_tables(&keys);
    let mut linked = HashSet::new();
    let mut checks = HashMap::new();
    for key in &keys {
        match &key.kind {
            KeyKind::Foreign(target) => linked.extend([key.table.oid, target.table.oid]),
            KeyKind::Check(_) => *checks.entry(key.table.oid).or_insert(0_i64) += 1,
            _ => {}
        }
    }
    let rules = scope.resources.access_rules(scope.tenant)?;
    let user = &scope.session_settings.user;
    let can_write = metadata.can_write()?;
    let mut out = Vec::with_capacity(metadata.relations.len());
    for r in &metadata.relations {
        let mut row = class(r.oid, &r.schema, &r.name, r.kind());
        // Clients would divide a table with pages into ranges of `ctid`.
        if !scope.session_settings.is_postgres {
            row.push(("relpages", number(r.bytes().unsigned_abs().div_ceil(8_192))));
        }
        // Without a list, the owner has all privileges.
        if !can_write || r.sql_table().is_none() && r.sequence().is_none() {
            row.push(("relacl", Cell::Texts(vec![format!("{user}=r/{user}")])));
        }
        row.extend([
            ("relam", number(if matches!(r.kind(), "r" | "m") { HEAP } else { 0 })),
            ("reltuples", Cell::Real(r.rows() as f64)),
            ("relnatts", number(r.columns(scope)?.fields().len())),
            ("relchecks", number(checks.get(&r.oid).copied().unwrap_or(0))),
            ("relhasindex", Cell::Flag(indexed.contains(&r.oid))),
            // PostgreSQL implements foreign keys as triggers, so psql looks for them only then.
            ("relhastriggers", Cell::Flag(linked.contains(&r.oid))),
            ("relrowsecurity", policies::is_enabled(&rules, r)),
            ("relhasrules", Cell::Flag(r.query().is_some())),
        ]);
        out.push(row);
    }
    for key in &keys {
        let Some((index, oid)) = key.index.as_ref().zip(key.index_oid()) else { continue };
        let mut row = class(oid, &key.table.schema, &key.name, "i");
        row.extend([
            ("relam", number(indexes::method_oid(index))),
            ("reltuples", Cell::Real(-1.0)),
            ("relnatts", number(index.parts.len() + index.included.len())),
        ]);
        out.push(row);
    }
    Ok(out)
}

/// Lists the descriptions of relations, columns, constraints and indexes.
fn descriptions(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let row = |(catalog, oid): (&str, i64), at: i64, description: &str| {
        vec![
            ("objoid", number(oid)),
            ("classoid", number(catalog_oid(catalog))),
            ("objsubid", Cell::Number(at)),
            ("description", text(description)),
        ]
    };
    let mut out = Vec::new();
    for r in &metadata.relations {
        let columns = r.columns(metadata.scope)?;
        let of_columns = columns.fields().iter().map(|f| f.metadata().get("description").cloned());
        for (description, at) in
            [r.description(metadata.scope)?].into_iter().chain(of_columns).zip(0..)
        {
            out.extend(description.map(|comment| row(("pg_class", r.oid), at, &comment)));
        }
    }
    // A dump would remove PostgreSQL's comment if it were missing.
    if schemas(metadata.scope)?.iter().any(|name| name == PUBLIC) {
        out.push(row(("pg_namespace", schema_oid(PUBLIC)), 0, "standard public schema"));
    }
    for key in keys::keys(metadata)? {
        out.extend(key.comment.as_ref().map(|comment| row(key.address(), 0, comment)));
    }
    Ok(out)
}
