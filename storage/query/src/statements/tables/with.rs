//! Runs the changes in a `WITH` clause. Every part of the statement reads the tables as they were
//! before it, and learns of an earlier part's changes only through `RETURNING`.

use std::collections::BTreeMap;

use futures::FutureExt as _;
use lakewright_catalog::records::GoldInput;
use lakewright_proto::{Error, quote};
use lakewright_sql::compose;
use lakewright_sql::statement::Fragment;
use roaring::RoaringTreemap;
use xxhash_rust::xxh3::xxh3_64;

use super::change::{Action, Effect, Main, TableChange, With};
use super::execute::Execution;
use super::{lineage, queries, returning};
use crate::planning::planner::Planner;
use crate::relations::tables::SavedTable;
use crate::relations::tables::origins::Supply;
use crate::relations::tables::rows::Rows;

/// What the finished parts of a statement have done.
pub(super) struct Parts {
    /// The session as it was before the statement.
    reader: Planner,
    /// The keys of the tables that exist only during the statement.
    held: Vec<String>,
    pub changed: BTreeMap<String, Changed>,
}

/// A table that the statement has changed.
pub(super) struct Changed {
    pub table: SavedTable,
    /// The addresses of the rows that it has replaced or deleted, which later parts skip.
    pub deleted: RoaringTreemap,
}

/// Returns definitions with the same columns as those of the clause, which change nothing.
pub(super) fn described(with: &With) -> Vec<Option<Fragment>> {
    let items = with.items.iter().map(|item| match &item.body {
        Main::Query(sql) => Some(item.defined_as(sql)),
        Main::Table(change) => returning::described(change).map(|sql| item.defined_as(&sql)),
    });
    items.collect()
}

impl Execution<'_> {
    pub(super) fn begin_parts(&self) -> Parts {
        Parts { reader: self.reader.clone(), held: Vec::new(), changed: BTreeMap::new() }
    }

    /// Makes the changes of all parts visible.
    pub(super) fn end_parts(&mut self, parts: Parts) {
        self.reader = parts.reader;
        for key in &parts.held {
            self.views.all.remove(key);
        }
        for (key, changed) in parts.changed {
            self.put(key, changed.table);
        }
    }

    /// Lets the rest of the statement read some rows. Returns their name in SQL. It depends on their
    /// `origin`, because a table that stores them remembers its definition under that name.
    pub(super) fn hold(
        &mut self,
        parts: &mut Parts,
        rows: SavedTable,
        origin: &str,
    ) -> Result<String, Error> {
        let purpose = format!("held_{}_{:08x}", parts.held.len(), xxh3_64(origin.as_bytes()) >> 32);
        let (key, view) = queries::temporary(&purpose, rows);
        self.views.put(&key, view.clone());
        let name = queries::show(&mut self.reader, &key, view)?;
        parts.held.push(key);
        Ok(name)
    }

    /// Runs the changes, and returns a clause that reads their results.
    pub(super) async fn run_with(
        &mut self,
        with: &With,
        parts: &mut Parts,
    ) -> Result<Fragment, Error> {
        let mut all = Vec::new();
        for item in &with.items {
            let query = match &item.body {
                Main::Query(sql) if !item.is_shared => {
                    all.push(Some(item.defined_as(sql)));
                    continue;
                }
                // Each part that reads it must get the same rows.
                Main::Query(sql) => {
                    let visible = [all.as_slice(), &[Some(item.defined_as(sql))]].concat();
                    let name = quote::identifier(&item.name);
                    compose!("{} SELECT * FROM {}", with.clause(&visible), name)
                }
                Main::Table(change) => {
                    let clause = with.clause(&all);
                    let outcome = self.change_table(change, &clause, parts, true).boxed().await?;
                    let Some(query) = outcome.query else { continue };
                    query
                }
            };
            let mut origin = query.printed();
            let mut rows = self.scratch(origin.clone(), true).await?;
            if let Main::Table(change) = &item.body {
                let clause = with.clause(&all);
                (rows, origin) = self.traced(rows, change, &clause, parts).boxed().await?;
            }
            let name = self.hold(parts, rows, &origin)?;
            all.push(Some(item.defined_as(&compose!("SELECT * FROM {}", name))));
        }
        Ok(with.clause(&all))
    }

    /// Gives the result of `RETURNING` a query of the changed table, which an erasure can repeat.
    /// Also returns that query, or nothing if no query accounts for the rows.
    async fn traced(
        &self,
        result: SavedTable,
        change: &TableChange,
        with: &Fragment,
        parts: &Parts,
    ) -> Result<(SavedTable, String), Error> {
        let described = returning::described(change);
        let Some((mut rows, mut sql)) = result.rows().map(|rows| Rows::clone(rows)).zip(described)
        else {
            return Ok((result, String::new()));
        };
        let (key, before) = self.table(&change.name)?;
        let table = parts.changed.get(&key).map_or(before, |changed| changed.table.clone());
        let table = table.with_rows(self.rows_of(&key, &table)?);
        let source = lineage::of(&self.reader, &table).await?.without_readers_of(&key);
        let clause = match &change.action {
            Action::Modify { clause, .. } => Some(clause),
            _ => None,
        };
        let may_be_gone = change.others().is_some()
            || clause.is_some_and(|clause| matches!(clause.effect, Effect::Delete));
        if may_be_gone {
            // An erasure lists the tables that have read one which no longer exists.
            let version = self.reader.scope.version;
            rows.lineage.add_input(GoldInput::at_version(rows.layout.table, version));
        }
        // A query that returns the person's row instead of an equal one that was stored would make
        // an erasure remove the latter. Only the table's own queries always return both.
        match clause {
            Some(clause) => sql = compose!("{} WHERE ({})", sql, &clause.condition),
            None if source.supply == Supply::Queried && !source.queries.is_empty() => {}
            None => return Ok((result.with_rows(rows), String::new())),
        }
        let names = result.column_names();
        let list: Vec<_> = names.iter().map(|name| quote::identifier(name)).collect();
        let sql = compose!("{} SELECT * FROM ({}) AS returned ({})", with, sql, list.join(", "));
        let sql = queries::qualified(&self.reader, &sql.printed(), self.by).boxed().await?;
        let mut planner = queries::writing(&self.reader.scope)?;
        queries::show(&mut planner, &key, table)?;
        let rows_key = rows.layout.key.clone();
        let columns = names.iter().cloned().zip(names.clone());
        lineage::remember(&mut rows.lineage, &planner, &rows_key, sql.clone(), columns.collect())
            .boxed()
            .await?;
        Ok((result.with_rows(rows), sql))
    }
}
