//! Key constraints and their nominal indexes. Only primary keys are enforced; the others are
//! declared by packs.

use std::slice::from_ref;

use arrow_schema::Field;
use lakewright_proto::Behaviour;
use lakewright_sql::rewrite::names::star::is_hidden;
use lakewright_storage::error::Result;

use super::views::{self, dependency};
use crate::planning::client::identifiers::quoted;
use crate::planning::client::relations::{find, schema_oid, Relation};
use crate::planning::client::table::{Generator, Metadata, SparseRow};
use crate::relations::system::cells::{number, text, Cell};

/// The first OID for keys and indexes, below the range for tables.
const FIRST_KEY: i64 = 100_000;
/// The only schema whose tables have keys.
pub(crate) const SILVER: &str = "silver";

/// The type of a key constraint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum KeyKind {
    Primary,
    /// A business key beside a generated ID, or a column that a foreign key references.
    Unique,
    /// A reference to the given table and column.
    Foreign {
        table: String,
        column: String,
    },
}

/// A key of a Silver table.
pub(crate) struct Key {
    pub(crate) oid: i64,
    pub(crate) name: String,
    pub(crate) kind: KeyKind,
    /// The table's OID.
    pub(crate) table: i64,
    pub(crate) table_name: String,
    pub(crate) columns: Vec<String>,
    /// The OID of the key's index, if it has one.
    pub(crate) index: Option<i64>,
}

impl Key {
    fn column_list(&self) -> String {
        self.columns.iter().map(|c| quoted(c)).collect::<Vec<_>>().join(", ")
    }

    /// Returns the primary or unique key that a foreign key references.
    pub(crate) fn target<'a>(&self, all: &'a [Key]) -> Option<&'a Key> {
        let KeyKind::Foreign { table, column } = &self.kind else { return None };
        all.iter()
            .find(|k| k.index.is_some() && k.table_name == *table && k.columns == from_ref(column))
    }

    /// Returns the SQL definition of the key's index.
    pub(crate) fn index_definition(&self) -> String {
        let (name, table) = (quoted(&self.name), quoted(&self.table_name));
        format!(
            "CREATE UNIQUE INDEX {name} ON {SILVER}.{table} USING btree ({})",
            self.column_list()
        )
    }

    /// Returns the constraint's SQL definition.
    pub(crate) fn definition(&self, known: &Metadata<'_>) -> String {
        let columns = self.column_list();
        match &self.kind {
            KeyKind::Primary => format!("PRIMARY KEY ({columns})"),
            KeyKind::Unique => format!("UNIQUE ({columns})"),
            KeyKind::Foreign { table, column } => {
                let table = quoted(table);
                let is_bare = known.scope.session_settings.is_postgres
                    && find(known.scope, &known.relations, &table)
                        .is_some_and(|r| r.schema == SILVER);
                let table = if is_bare { table } else { format!("{SILVER}.{table}") };
                format!("FOREIGN KEY ({columns}) REFERENCES {table}({})", quoted(column))
            }
        }
    }
}

/// Returns the primary and business keys. On the PostgreSQL listener, they have only listed columns.
pub(crate) fn own_keys(known: &Metadata<'_>) -> Result<Vec<Key>> {
    let (scope, mut out) = (known.scope, Vec::new());
    let is_postgres =
        scope.session_settings.is_postgres && scope.follows_postgres(Behaviour::PostgresListener);
    let business =
        is_postgres.then(|| scope.keys.business(&scope.catalog, scope.tenant)).transpose()?;
    for r in known.relations.iter().filter(|r| r.schema == SILVER) {
        let primary = scope.keys.primary(&scope.catalog, scope.tenant, &r.name)?;
        let mut unique = vec![primary];
        if let Some(business) = &business {
            unique.extend(business.get(&r.name).cloned());
            unique.retain(|columns| !columns.iter().any(|name| is_hidden(name)));
        }
        unique.retain(|columns| !columns.is_empty());
        for (columns, kind) in unique.into_iter().zip([KeyKind::Primary, KeyKind::Unique]) {
            add(&mut out, r, kind, columns);
        }
    }
    Ok(out)
}

/// Returns all keys.
pub(crate) fn keys(known: &Metadata<'_>) -> Result<Vec<Key>> {
    let (scope, mut out) = (known.scope, own_keys(known)?);
    let silver: Vec<&Relation> = known.relations.iter().filter(|r| r.schema == SILVER).collect();
    let foreign = scope.keys.foreign(&scope.catalog, scope.tenant)?;
    for key in &foreign {
        let to = from_ref(&key.to_column);
        let is_known = out.iter().any(|k| k.table_name == key.to_table && k.columns == to);
        if let Some(r) = silver.iter().find(|r| r.name == key.to_table && !is_known) {
            add(&mut out, r, KeyKind::Unique, to.to_vec());
        }
    }
    for key in foreign {
        if let Some(r) = silver.iter().find(|r| r.name == key.table) {
            add(
                &mut out,
                r,
                KeyKind::Foreign { table: key.to_table, column: key.to_column },
                vec![key.column],
            );
        }
    }
    Ok(out)
}

/// Returns whether a column cannot be NULL. Files declare even the primary key as nullable.
pub(crate) fn is_required(all: &[Key], table: i64, field: &Field) -> bool {
    let is_in = |k: &Key| {
        k.table == table && k.kind == KeyKind::Primary && k.columns.contains(field.name())
    };
    all.iter().any(is_in)
}

fn add(all: &mut Vec<Key>, table: &Relation, kind: KeyKind, columns: Vec<String>) {
    let name = match &kind {
        KeyKind::Primary => format!("{}_pkey", table.name),
        KeyKind::Unique => format!("{}_{}_key", table.name, columns.join("_")),
        KeyKind::Foreign { .. } => format!("{}_{}_fkey", table.name, columns.join("_")),
    };
    let oid = FIRST_KEY + 2 * all.len() as i64;
    let index = (!matches!(kind, KeyKind::Foreign { .. })).then_some(oid + 1);
    all.push(Key {
        oid,
        name,
        kind,
        table: table.oid,
        table_name: table.name.clone(),
        columns,
        index,
    });
}

pub(crate) static TABLES: &[Generator] = &[
    Generator { name: "pg_constraint", rows: constraints },
    Generator { name: "pg_index", rows: indexes },
    Generator { name: "pg_indexes", rows: index_definitions },
    Generator { name: "pg_depend", rows: dependencies },
];

fn index_definitions(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let row = |key: &Key| {
        vec![
            ("schemaname", text(SILVER)),
            ("tablename", text(&key.table_name)),
            ("indexname", text(&key.name)),
            ("indexdef", text(key.index_definition())),
        ]
    };
    Ok(keys(known)?.iter().filter(|key| key.index.is_some()).map(row).collect())
}

/// Links each foreign key to the index that it references, which is how older drivers find it.
fn dependencies(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let all = keys(known)?;
    let row = |key: &Key| {
        Some(dependency(("pg_constraint", key.oid), ("pg_class", key.target(&all)?.index?), "n"))
    };
    Ok(all.iter().filter_map(row).chain(views::dependencies(known)).collect())
}

fn constraints(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let (all, mut out) = (keys(known)?, Vec::new());
    for key in &all {
        let kind = match key.kind {
            KeyKind::Primary => "p",
            KeyKind::Unique => "u",
            KeyKind::Foreign { .. } => "f",
        };
        let mut row = vec![
            ("oid", number(key.oid)),
            ("conname", text(&key.name)),
            ("connamespace", number(schema_oid(SILVER))),
            ("contype", text(kind)),
            ("convalidated", Cell::Flag(key.kind == KeyKind::Primary)),
            ("conrelid", number(key.table)),
            ("conindid", number(key.target(&all).unwrap_or(key).index.unwrap_or(0))),
            ("conislocal", Cell::Flag(true)),
            ("conkey", places(known, key.table, &key.columns)?),
        ];
        if let KeyKind::Foreign { table, column } = &key.kind {
            let to = known
                .relations
                .iter()
                .find(|r| r.schema == SILVER && r.name == *table)
                .map_or(0, |r| r.oid);
            // NO ACTION and MATCH SIMPLE.
            row.extend([
                ("confrelid", number(to)),
                ("confupdtype", text("a")),
                ("confdeltype", text("a")),
                ("confmatchtype", text("s")),
            ]);
            row.push(("confkey", places(known, to, from_ref(column))?));
        }
        out.push(row);
    }
    Ok(out)
}

fn indexes(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    for key in keys(known)? {
        let Some(index) = key.index else { continue };
        let mut row = vec![
            ("indexrelid", number(index)),
            ("indrelid", number(key.table)),
            ("indnatts", number(key.columns.len())),
            ("indnkeyatts", number(key.columns.len())),
            ("indisprimary", Cell::Flag(key.kind == KeyKind::Primary)),
            ("indkey", places(known, key.table, &key.columns)?),
        ];
        row.extend(
            ["indcollation", "indclass", "indoption"]
                .map(|column| (column, Cell::Numbers(vec![0; key.columns.len()]))),
        );
        row.extend(
            ["indisunique", "indimmediate", "indisvalid", "indisready", "indislive"]
                .map(|column| (column, Cell::Flag(true))),
        );
        out.push(row);
    }
    Ok(out)
}

/// Returns the `pg_attribute.attnum` of each column.
fn places(known: &Metadata<'_>, table: i64, columns: &[String]) -> Result<Cell> {
    let Some(r) = known.relations.iter().find(|r| r.oid == table) else { return Ok(Cell::Null) };
    let schema = r.columns(known.scope)?;
    Ok(Cell::Numbers(
        columns.iter().filter_map(|c| Some(schema.index_of(c).ok()? as i64 + 1)).collect(),
    ))
}
