//! The definition of a view or a materialized view.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Deref, DerefMut};

use lakewright_proto::quote;

use super::Heading;

/// A relation whose rows are the result of a query.
#[derive(Clone, Debug, PartialEq)]
pub struct SavedView {
    pub(crate) heading: Heading,
    /// The query as it was written.
    pub sql: String,
    /// Whether the rows are stored.
    pub materialized: bool,
    /// The query's own names for the columns, if a column list renames them.
    pub(crate) renamed_from: Vec<String>,
    /// The relations that the query reads, as `schema.name`.
    pub(crate) reads: BTreeSet<String>,
    /// The keys that only earlier releases and their migration read.
    pub earlier: BTreeMap<String, serde_json::Value>,
    /// Whether the open transaction has yet to store the rows.
    pub(crate) is_pending: bool,
}

impl Deref for SavedView {
    type Target = Heading;

    fn deref(&self) -> &Heading {
        &self.heading
    }
}

impl DerefMut for SavedView {
    fn deref_mut(&mut self) -> &mut Heading {
        &mut self.heading
    }
}

impl SavedView {
    /// Returns a view whose query has not been planned.
    pub(crate) fn new(heading: Heading, sql: String, materialized: bool) -> Self {
        Self {
            heading,
            sql,
            materialized,
            renamed_from: Vec::new(),
            reads: BTreeSet::new(),
            earlier: BTreeMap::new(),
            is_pending: false,
        }
    }

    /// Returns each column's name in the query and in the view.
    pub fn names(&self) -> impl Iterator<Item = (&String, &String)> {
        let columns = self.columns.iter().enumerate();
        columns.map(|(at, (name, _))| (self.renamed_from.get(at).unwrap_or(name), name))
    }

    /// Returns a query with exactly the view's columns, even if `*` later includes more.
    pub fn mart_query(&self) -> String {
        if self.renamed_from.is_empty() && !self.sql.contains('*') {
            return self.sql.clone();
        }
        let distinct: BTreeSet<_> = self.names().map(|(query_name, _)| query_name).collect();
        if distinct.len() < self.columns.len() {
            let aliases: Vec<_> = (0..self.columns.len()).map(|at| format!("c{at}")).collect();
            let items = aliases
                .iter()
                .zip(&self.columns)
                .map(|(alias, (name, _))| format!("{alias} AS {}", quote::identifier(name)));
            let items = items.collect::<Vec<_>>().join(", ");
            return format!("SELECT {items} FROM ({}) AS v ({})", self.sql, aliases.join(", "));
        }
        let items: Vec<_> = self
            .names()
            .map(|(query_name, name)| {
                format!("{} AS {}", quote::identifier(query_name), quote::identifier(name))
            })
            .collect();
        format!("SELECT {} FROM ({}) AS v", items.join(", "), self.sql)
    }
}
