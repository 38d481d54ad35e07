//! The constraint tables of `information_schema`.

use lakewright_storage::error::Result;

use super::yes_or_no;
use crate::planning::client::expressions;
use crate::planning::client::pg_catalog::columns::Columns;
use crate::planning::client::pg_catalog::keys::{Key, KeyKind, TableName, keys};
use crate::planning::client::relations::schema_oid;
use crate::planning::client::table::{Metadata, SparseRow};
use crate::relations::system::cells::{Cell, maybe, maybe_number, text};
use crate::relations::tables::definition::Timing;

/// A `NOT NULL` of a SQL table, which the standard treats as a check.
struct NotNull {
    name: String,
    table: TableName,
    column: String,
}

fn not_nulls(metadata: &Metadata<'_>) -> Result<Vec<NotNull>> {
    let columns = Columns::new(metadata)?;
    let mut out = Vec::new();
    for r in metadata.relations.iter().filter(|r| r.sql_table().is_some()) {
        for column in columns.of(r)?.iter().filter(|column| column.is_required) {
            out.push(NotNull {
                name: format!("{}_{}_{}_not_null", schema_oid(&r.schema), r.oid, column.number),
                table: r.into(),
                column: column.field.name().clone(),
            });
        }
    }
    Ok(out)
}

fn constraint(metadata: &Metadata<'_>, table: &TableName, name: &str) -> SparseRow {
    vec![
        ("constraint_catalog", text(&metadata.scope.slug)),
        ("constraint_schema", text(&table.schema)),
        ("constraint_name", text(name)),
    ]
}

fn of_table(metadata: &Metadata<'_>, table: &TableName) -> SparseRow {
    vec![
        ("table_catalog", text(&metadata.scope.slug)),
        ("table_schema", text(&table.schema)),
        ("table_name", text(&table.name)),
    ]
}

/// Returns the columns that name a constraint and a table.
fn named(metadata: &Metadata<'_>, key: &Key, table: &TableName) -> SparseRow {
    [constraint(metadata, &key.table, &key.name), of_table(metadata, table)].concat()
}

pub(super) fn constraints(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let properties = |kind: &str, timing: Timing, is_enforced: bool| {
        vec![
            ("constraint_type", text(kind)),
            ("is_deferrable", yes_or_no(timing != Timing::Immediate)),
            ("initially_deferred", yes_or_no(timing == Timing::Deferred)),
            ("enforced", yes_or_no(is_enforced)),
            ("nulls_distinct", maybe((kind == "UNIQUE").then_some("YES"))),
        ]
    };
    let mut out = Vec::new();
    for key in keys(metadata)? {
        let kind = match key.kind {
            KeyKind::Primary => "PRIMARY KEY",
            KeyKind::Unique => "UNIQUE",
            KeyKind::Check(_) => "CHECK",
            KeyKind::Foreign(_) => "FOREIGN KEY",
            KeyKind::Index => continue,
        };
        let properties = properties(kind, key.options.timing, key.is_enforced);
        out.push([named(metadata, &key, &key.table), properties].concat());
    }
    for NotNull { name, table, .. } in not_nulls(metadata)? {
        let properties = properties("CHECK", Timing::Immediate, true);
        out.push(
            [constraint(metadata, &table, &name), of_table(metadata, &table), properties].concat(),
        );
    }
    Ok(out)
}

pub(super) fn checks(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    let mut add = |table: &TableName, name: &str, clause: String| {
        out.push(
            [constraint(metadata, table, name), vec![("check_clause", text(clause))]].concat(),
        );
    };
    for key in keys(metadata)? {
        if let KeyKind::Check(sql) = &key.kind {
            add(&key.table, &key.name, format!("({})", expressions::shown(sql, false)));
        }
    }
    for NotNull { name, table, column } in not_nulls(metadata)? {
        add(&table, &name, format!("{column} IS NOT NULL"));
    }
    Ok(out)
}

pub(super) fn key_columns(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    for key in keys(metadata)?.iter().filter(|key| !matches!(key.kind, KeyKind::Check(_))) {
        for (column, at) in key.columns.iter().zip(1i64..) {
            let mut row = named(metadata, key, &key.table);
            row.extend([("column_name", text(column)), ("ordinal_position", Cell::Number(at))]);
            // A foreign key has the order of the key that it references.
            row.push(("position_in_unique_constraint", maybe_number(key.reference().map(|_| at))));
            out.push(row);
        }
    }
    Ok(out)
}

pub(super) fn references(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let all = keys(metadata)?;
    let mut out = Vec::new();
    for key in &all {
        let Some(target) = key.reference() else { continue };
        let unique = key.target(&all).filter(|unique| unique.is_constraint());
        let mut row = constraint(metadata, &key.table, &key.name);
        row.extend([
            ("unique_constraint_catalog", text(&metadata.scope.slug)),
            ("unique_constraint_schema", text(&target.table.schema)),
            ("unique_constraint_name", maybe(unique.map(|unique| &unique.name))),
            ("match_option", text(if key.options.is_full { "FULL" } else { "NONE" })),
            ("update_rule", text(key.options.on_update.keywords())),
            ("delete_rule", text(key.options.on_delete.keywords())),
        ]);
        out.push(row);
    }
    Ok(out)
}

/// Returns the table and columns that a constraint uses, which a foreign key references.
fn used(key: &Key) -> (&TableName, &[String]) {
    key.reference().map_or((&key.table, &key.columns), |target| (&target.table, &target.columns))
}

pub(super) fn used_columns(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    for key in keys(metadata)? {
        let (table, columns) = used(&key);
        for column in columns {
            out.push([named(metadata, &key, table), vec![("column_name", text(column))]].concat());
        }
    }
    Ok(out)
}

pub(super) fn used_tables(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let is_key = |key: &&Key| !matches!(key.kind, KeyKind::Check(_) | KeyKind::Index);
    Ok(keys(metadata)?.iter().filter(is_key).map(|key| named(metadata, key, used(key).0)).collect())
}
