//! The constraint tables of `information_schema`.

use lakewright_storage::error::Result;

use crate::planning::client::pg_catalog::keys::{keys, KeyKind, SILVER};
use crate::planning::client::table::{Metadata, SparseRow};
use crate::relations::system::cells::{maybe, maybe_number, text, Cell};

fn constraint(known: &Metadata<'_>, name: &str) -> SparseRow {
    vec![
        ("constraint_catalog", text(&known.scope.slug)),
        ("constraint_schema", text(SILVER)),
        ("constraint_name", text(name)),
    ]
}

fn of_table(known: &Metadata<'_>, name: &str) -> SparseRow {
    vec![
        ("table_catalog", text(&known.scope.slug)),
        ("table_schema", text(SILVER)),
        ("table_name", text(name)),
    ]
}

pub(crate) fn constraints(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    for key in keys(known)? {
        let (kind, enforced) = match key.kind {
            KeyKind::Primary => ("PRIMARY KEY", "YES"),
            KeyKind::Unique => ("UNIQUE", "NO"),
            KeyKind::Foreign { .. } => ("FOREIGN KEY", "NO"),
        };
        let mut row = constraint(known, &key.name);
        row.extend(of_table(known, &key.table_name));
        row.extend([("constraint_type", text(kind)), ("enforced", text(enforced))]);
        row.extend([("is_deferrable", text("NO")), ("initially_deferred", text("NO"))]);
        out.push(row);
    }
    Ok(out)
}

pub(crate) fn key_columns(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    for key in keys(known)? {
        let is_foreign = matches!(key.kind, KeyKind::Foreign { .. });
        for (column, at) in key.columns.iter().zip(1i64..) {
            let mut row = constraint(known, &key.name);
            row.extend(of_table(known, &key.table_name));
            row.extend([("column_name", text(column)), ("ordinal_position", Cell::Number(at))]);
            row.push(("position_in_unique_constraint", maybe_number(is_foreign.then_some(at))));
            out.push(row);
        }
    }
    Ok(out)
}

pub(crate) fn references(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let all = keys(known)?;
    let mut out = Vec::new();
    for key in all.iter().filter(|key| matches!(key.kind, KeyKind::Foreign { .. })) {
        let to = key.target(&all);
        let mut row = constraint(known, &key.name);
        row.extend([
            ("unique_constraint_catalog", text(&known.scope.slug)),
            ("unique_constraint_schema", text(SILVER)),
        ]);
        row.extend([
            ("unique_constraint_name", maybe(to.map(|k| &k.name))),
            ("match_option", text("NONE")),
        ]);
        row.extend([("update_rule", text("NO ACTION")), ("delete_rule", text("NO ACTION"))]);
        out.push(row);
    }
    Ok(out)
}

pub(crate) fn used_columns(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    for key in keys(known)? {
        // For a foreign key, list the referenced column.
        let (table, columns) = match key.kind {
            KeyKind::Foreign { table, column } => (table, vec![column]),
            _ => (key.table_name, key.columns),
        };
        for column in columns {
            let mut row = constraint(known, &key.name);
            row.extend(of_table(known, &table));
            row.push(("column_name", text(column)));
            out.push(row);
        }
    }
    Ok(out)
}
