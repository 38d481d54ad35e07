//! Runs the changes in a `WITH` clause. Every part of the statement reads the tables as they were
//! before it, and learns of an earlier part's changes only through `RETURNING`.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::FutureExt as _;
use lakewright_proto::{quote, Error, Feature};
use roaring::RoaringTreemap;

use super::change::{Main, With};
use super::execute::Execution;
use super::{queries, returning};
use crate::planning::planner::Planner;
use crate::relations::views::SavedView;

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
    pub table: SavedView,
    /// The addresses of the rows that it has replaced or deleted, which later parts skip.
    pub deleted: RoaringTreemap,
}

/// Returns definitions with the same columns as those of the clause, which change nothing.
pub(super) fn described(with: &With) -> Vec<Option<String>> {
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

    /// Lets the rest of the statement read some rows. Returns their name in SQL.
    pub(super) fn hold(&mut self, parts: &mut Parts, rows: SavedView) -> Result<String, Error> {
        let (key, view) = queries::temporary(&format!("held_{}", parts.held.len()), rows);
        self.views.all.insert(key.clone(), Arc::new(view.clone()));
        let name = queries::show(&mut self.reader, &key, view)?;
        parts.held.push(key);
        Ok(name)
    }

    /// Runs the changes, and returns a clause that reads their results.
    pub(super) async fn run_with(
        &mut self,
        with: &With,
        parts: &mut Parts,
    ) -> Result<String, Error> {
        let mut all = Vec::new();
        for item in &with.items {
            let query = match &item.body {
                Main::Query(sql) if !item.is_shared => {
                    all.push(Some(item.defined_as(sql)));
                    continue;
                }
                // Each part that reads it must get the same rows.
                Main::Query(sql) => {
                    let own = [all.as_slice(), &[Some(item.defined_as(sql))]].concat();
                    let name = quote::identifier(&item.name);
                    format!("{} SELECT * FROM {name}", with.clause(&own))
                }
                Main::Table(change) => {
                    self.reader.scope.catalog.require(Feature::TableEdits)?;
                    let clause = with.clause(&all);
                    let outcome = self.change_table(change, &clause, parts, true).boxed().await?;
                    let Some(query) = outcome.query else { continue };
                    query
                }
            };
            let rows = self.scratch(query, true).await?;
            all.push(Some(item.defined_as(&format!("SELECT * FROM {}", self.hold(parts, rows)?))));
        }
        Ok(with.clause(&all))
    }
}
