//! `pg_constraint`, and the definitions of constraints.

use lakewright_storage::error::Result;

use super::dependency;
use super::keys::{Key, KeyKind, keys};
use crate::planning::client::expressions;
use crate::planning::client::identifiers::{qualified, quoted};
use crate::planning::client::relations::{find, schema_oid};
use crate::planning::client::table::{Metadata, SparseRow};
use crate::relations::system::cells::{Cell, number, text};
use crate::relations::tables::definition::{ReferentialAction, Timing};

fn column_list(columns: &[String]) -> String {
    columns.iter().map(|name| quoted(name)).collect::<Vec<_>>().join(", ")
}

/// Returns a constraint as `ALTER TABLE ... ADD` takes it.
pub(crate) fn definition(metadata: &Metadata<'_>, key: &Key, is_pretty: bool) -> Option<String> {
    let columns = column_list(&key.columns);
    let options = key.options;
    let mut sql = match &key.kind {
        KeyKind::Index => return None,
        KeyKind::Primary => format!("PRIMARY KEY ({columns})"),
        KeyKind::Unique => format!("UNIQUE ({columns})"),
        KeyKind::Check(sql) => format!("CHECK ({})", expressions::shown(sql, is_pretty)),
        KeyKind::Foreign(target) => {
            let name = quoted(&target.table.name);
            let is_bare = metadata.scope.session_settings.is_postgres
                && find(metadata.scope, &metadata.relations, &name)
                    .is_some_and(|r| r.oid == target.table.oid);
            let name =
                if is_bare { name } else { qualified(&target.table.schema, &target.table.name) };
            format!("FOREIGN KEY ({columns}) REFERENCES {name}({})", column_list(&target.columns))
        }
    };
    sql.extend(options.is_full.then_some(" MATCH FULL"));
    for (event, action) in [(" ON UPDATE ", options.on_update), (" ON DELETE ", options.on_delete)]
    {
        if action != ReferentialAction::NoAction {
            sql.extend([event, action.keywords()]);
        }
    }
    sql.push_str(match options.timing {
        Timing::Immediate => "",
        Timing::Deferrable => " DEFERRABLE",
        Timing::Deferred => " DEFERRABLE INITIALLY DEFERRED",
    });
    Some(sql)
}

fn action_code(action: ReferentialAction) -> Cell {
    text(match action {
        ReferentialAction::NoAction => "a",
        ReferentialAction::Restrict => "r",
        ReferentialAction::Cascade => "c",
        ReferentialAction::SetNull => "n",
        ReferentialAction::SetDefault => "d",
    })
}

pub(super) fn rows(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let all = keys(metadata)?;
    let mut out = Vec::new();
    for key in &all {
        let kind = match key.kind {
            KeyKind::Primary => "p",
            KeyKind::Unique => "u",
            KeyKind::Check(_) => "c",
            KeyKind::Foreign(_) => "f",
            KeyKind::Index => continue,
        };
        let mut row = vec![
            ("oid", number(key.oid)),
            ("conname", text(&key.name)),
            ("connamespace", number(schema_oid(&key.table.schema))),
            ("contype", text(kind)),
            ("condeferrable", Cell::Flag(key.options.timing != Timing::Immediate)),
            ("condeferred", Cell::Flag(key.options.timing == Timing::Deferred)),
            ("convalidated", Cell::Flag(key.is_enforced)),
            ("conrelid", number(key.table.oid)),
            ("conindid", number(key.target(&all).unwrap_or(key).index_oid().unwrap_or(0))),
            ("conislocal", Cell::Flag(true)),
            ("conkey", places(metadata, key.table.oid, &key.columns)?),
        ];
        match &key.kind {
            KeyKind::Check(sql) => row.push(("conbin", text(expressions::shown(sql, false)))),
            KeyKind::Foreign(target) => row.extend([
                ("confrelid", number(target.table.oid)),
                ("confupdtype", action_code(key.options.on_update)),
                ("confdeltype", action_code(key.options.on_delete)),
                ("confmatchtype", text(if key.options.is_full { "f" } else { "s" })),
                ("confkey", places(metadata, target.table.oid, &target.columns)?),
            ]),
            _ => {}
        }
        out.push(row);
    }
    Ok(out)
}

/// Links constraints and indexes to their tables, and each foreign key to the index that it
/// references, which is how older drivers find it.
pub(super) fn dependencies(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let all = keys(metadata)?;
    let mut out = Vec::new();
    for key in &all {
        let constraint = ("pg_constraint", key.oid);
        let table = ("pg_class", key.table.oid);
        let index = key.index_oid().map(|oid| ("pg_class", oid));
        if key.is_constraint() {
            let referenced = key.target(&all).and_then(Key::index_oid);
            out.push(dependency(constraint, table, "a"));
            out.extend(index.map(|index| dependency(index, constraint, "i")));
            out.extend(referenced.map(|oid| dependency(constraint, ("pg_class", oid), "n")));
        } else {
            out.extend(index.map(|index| dependency(index, table, "a")));
        }
    }
    Ok(out)
}

/// Returns the `pg_attribute.attnum` of each column.
fn places(metadata: &Metadata<'_>, table: i64, columns: &[String]) -> Result<Cell> {
    let Some(r) = metadata.by_oid(table) else { return Ok(Cell::Null) };
    let schema = r.columns(metadata.scope)?;
    Ok(Cell::Numbers(
        columns.iter().filter_map(|c| Some(schema.index_of(c).ok()? as i64 + 1)).collect(),
    ))
}
