//! Derives the queries from which the types of a statement's parameters follow.

use lakewright_proto::Error;

use super::change::{Action, Change, Main, Source, TableChange};
use super::columns::select_list;
use super::constants::EXPRESSIONS;
use super::parse::{Write, WriteStatement};
use super::steps::{arbiters, Steps};
use super::{returning, with};
use crate::relations::scope::Scope;
use crate::relations::tables::scan::ADDRESS;

/// Returns queries in which the statement's parameters have the same types as in it.
pub(crate) fn probes(scope: &Scope, statement: &WriteStatement) -> Result<Vec<String>, Error> {
    let parsed;
    let change = match &statement.0 {
        Write::Change(change) => change,
        Write::CreateTable(new) if new.columns.is_none() => {
            parsed = Change::parse(&new.create.sql)?;
            let Some(change) = &parsed else { return Ok(vec![new.create.sql.clone()]) };
            change
        }
        _ => return Ok(Vec::new()),
    };
    let (definitions, mut queries) = (with::described(&change.with), Vec::new());
    let parts = change.with.items.iter().map(|item| &item.body).chain([&change.main]);
    for (at, part) in parts.enumerate() {
        let with = change.with.clause(&definitions[..at]);
        match part {
            Main::Table(own) => {
                queries.extend(of_table(scope, own, &with)?);
                queries.extend(returning::described(own).map(|sql| format!("{with} {sql}")));
            }
            Main::Query(sql) if at == definitions.len() => queries.push(format!("{with} {sql}")),
            Main::Query(_) => {}
        }
    }
    Ok(queries)
}

fn of_table(scope: &Scope, change: &TableChange, with: &str) -> Result<Vec<String>, Error> {
    let (schema, name) = change.name.split(&scope.slug)?;
    let found = scope.view_named(schema.or(scope.listed_schema_of(name)?), name)?;
    // Running the statement reports the error.
    let Some((key, table)) = found.filter(|(_, view)| view.is_table()) else {
        return Ok(Vec::new());
    };
    let address = table.columns.first().map_or(ADDRESS, |(name, _)| name.as_str());
    let (dated, carried, mut queries) = (Vec::new(), Vec::new(), Vec::new());
    let steps = Steps { change, with, table: &table, dated, carried, watched: Vec::new(), address };
    let all = match &change.action {
        Action::Modify { clause, .. } => vec![steps.modify(clause)?],
        Action::Merge { source, on, clauses } => steps.merge(&source.text, on, clauses)?,
        Action::Insert { columns, source, conflict, .. } => {
            let mut values = Vec::new();
            match source {
                Source::Query { sql, parameters } => {
                    let names =
                        if columns.is_empty() { table.column_names() } else { columns.clone() };
                    let pairs = parameters.iter().zip(names);
                    values.extend(
                        pairs.filter_map(|(own, name)| Some(table.assigned(&name, own.as_ref()?))),
                    );
                    queries.push(format!("{with} ({sql})"));
                }
                Source::Copy(_) => {}
                Source::Values(rows) => {
                    let columns = table.targets(columns, rows.first().map_or(0, Vec::len))?;
                    let cells = rows.iter().flat_map(|row| row.iter().zip(&columns));
                    let cells = cells.filter(|(value, _)| value.sql.contains('$'));
                    values.extend(cells.map(|(value, name)| table.assigned(name, &value.sql)));
                }
            }
            let select = |some: &[String]| format!("{with} SELECT {}", select_list(some));
            queries.extend(values.chunks(EXPRESSIONS).map(select));
            match conflict {
                Some(conflict) => {
                    let keys = arbiters(&*scope.saved_views()?, &key, conflict)?;
                    steps.upsert(conflict, &keys, &change.quoted_name())?
                }
                None => Vec::new(),
            }
        }
    };
    queries.extend(all.into_iter().map(|step| step.sql));
    Ok(queries)
}
