//! Derives the queries from which the types of a statement's parameters follow.

use lakewright_proto::Error;
use lakewright_sql::compose;
use lakewright_sql::statement::{Fragment, Sql, constant};

use super::change::{Action, Change, Main, Source, TableChange};
use super::constants::EXPRESSIONS;
use super::parse::{Write, WriteStatement};
use super::steps::{Steps, arbiters, assigned, select};
use super::{returning, with};
use crate::relations::scope::Scope;
use crate::relations::tables::scan::ADDRESS;

/// Returns queries in which the statement's parameters have the same types as in it.
pub(crate) fn probes(scope: &Scope, statement: &WriteStatement) -> Result<Vec<Sql>, Error> {
    let parsed;
    let change = match &statement.0 {
        Write::Change(change) => change,
        Write::CreateTable(new) if new.columns.is_none() => {
            let query = Sql::new(&new.create.sql);
            parsed = Change::parse(&query)?;
            let Some(change) = &parsed else { return Ok(vec![query]) };
            change
        }
        _ => return Ok(Vec::new()),
    };
    let definitions = with::described(&change.with);
    let mut queries = Vec::new();
    let parts = change.with.items.iter().map(|item| &item.body).chain([&change.main]);
    for (at, part) in parts.enumerate() {
        let with = change.with.clause(&definitions[..at]);
        match part {
            Main::Table(table_change) => {
                queries.extend(of_table(scope, table_change, &with)?);
                queries.extend(
                    returning::described(table_change).map(|sql| compose!("{} {}", &with, sql)),
                );
            }
            Main::Query(sql) if at == definitions.len() => {
                queries.push(compose!("{} {}", with, sql))
            }
            Main::Query(_) => {}
        }
    }
    Ok(queries.iter().map(Fragment::to_sql).collect())
}

fn of_table(scope: &Scope, change: &TableChange, with: &Fragment) -> Result<Vec<Fragment>, Error> {
    let (schema, name) = change.name.split(&scope.slug)?;
    let saved = scope.view_named(schema.or(scope.listed_schema_of(name)?), name)?;
    // Running the statement reports the error.
    let Some((key, table)) = saved.and_then(|(key, view)| Some((key, view.as_table()?.clone())))
    else {
        return Ok(Vec::new());
    };
    let address = table.columns.first().map_or(ADDRESS, |(name, _)| name.as_str());
    let dated = Vec::new();
    let carried = Vec::new();
    let mut queries = Vec::new();
    let steps = Steps { change, with, table: &table, dated, carried, watched: Vec::new(), address };
    let all = match &change.action {
        Action::Modify { clause, .. } => vec![steps.modify(clause)?],
        Action::Merge { source, on, clauses } => steps.merge(&source.table, on, clauses)?,
        Action::Insert { columns, source, conflict, .. } => {
            let mut values = Vec::new();
            match source {
                Source::Query { sql, parameters } => {
                    let names =
                        if columns.is_empty() { table.column_names() } else { columns.clone() };
                    let pairs = parameters.iter().zip(names);
                    values.extend(pairs.filter_map(|(index, name)| {
                        let parameter = constant::parameter((*index)?).to_string();
                        Some(assigned(&table, &name, &parameter.into()))
                    }));
                    queries.push(compose!("{} ({})", with, sql));
                }
                Source::Copy(_) => {}
                Source::Values(rows) => {
                    let columns = table.targets(columns, rows.first().map_or(0, Vec::len))?;
                    let cells = rows.iter().flat_map(|row| row.iter().zip(&columns));
                    let cells = cells.filter(|(value, _)| value.sql.parameter_count() > 0);
                    values.extend(cells.map(|(value, name)| assigned(&table, name, &value.sql)));
                }
            }
            queries.extend(values.chunks(EXPRESSIONS).map(|some| select(with, some)));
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
