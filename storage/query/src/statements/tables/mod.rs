//! The statements that write SQL tables, and the transactions in which they and views change.
//!
//! A **draft** holds the uncommitted changes of a transaction, and its session's temporary tables.
//! A **step** is a query that returns rows for a statement to add or delete. `relations::tables`
//! and `relations::views` define the terms for the rows and definitions.
//!
//! Statements change only a [`Draft`]. Each computes its rows once, into memory or uncommitted
//! files. The commit applies them to the table's current files, and commits everything in one command.

mod actions;
mod alter;
mod arrow_types;
mod attributes;
mod change;
mod clauses;
mod columns;
pub(crate) mod commit;
mod constants;
mod constraints;
mod create;
pub(crate) mod declared;
mod definition;
mod edit;
pub(crate) mod execute;
mod footprint;
mod grammar;
mod grants;
mod in_memory;
mod indexes;
pub(crate) mod ingest;
mod lineage;
mod merge;
mod modify;
mod output;
mod parameters;
mod parse;
mod plain;
mod plain_views;
pub(crate) mod probes;
mod queries;
mod references;
pub(crate) mod returning;
mod sequences;
mod steps;
mod store;
mod with;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_catalog::command::UnchangedTable;
use lakewright_proto::Error;

use crate::relations::tables::conflict;
use crate::relations::tables::definition::OnCommit;
use crate::relations::views::{SavedRelation, Views};
use crate::statements::access::statement::AccessStatement;
use sequences::edits::SequenceEdits;

pub use constraints::CONSTRAINT_REASONS;
pub use definition::TableEdit;
pub use execute::Written;
pub use ingest::{IfExists, Target};
pub use parse::WriteStatement;
pub use returning::Returned;

type Entry = Option<Arc<SavedRelation>>;

/// Returns whether two states of a table differ only in their rows and comments.
fn is_same_table(a: &SavedRelation, b: &SavedRelation) -> bool {
    a.as_table().zip(b.as_table()).is_some_and(|(a, b)| a.is_defined_like(b))
}

/// Returns whether two committed states of a relation have the same query, or the same revision.
fn has_same_rows(a: &SavedRelation, b: &SavedRelation) -> bool {
    let [first, second] = [a, b].map(|relation| relation.as_view().map(|view| &view.sql));
    first == second && a.table_definition() == b.table_definition()
}

/// The uncommitted changes of a transaction, and the temporary tables of its session.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Draft {
    /// The definitions before and after the transaction, by key.
    edits: BTreeMap<String, (Entry, Entry)>,
    temporary: BTreeMap<String, Arc<SavedRelation>>,
    /// The keys of the tables that have lost a column with `CASCADE`.
    reshaped: BTreeSet<String>,
    /// Whether each created or dropped schema exists afterwards.
    schemas: BTreeMap<String, bool>,
    sequences: SequenceEdits,
    /// The keys of dbt's backups, by the key that they had before.
    backups: BTreeMap<String, String>,
    /// The committed key of each renamed relation, by its present key.
    renamed: BTreeMap<String, String>,
    /// The committed name of each renamed column, by its table's committed key and its present name.
    renamed_columns: BTreeMap<String, BTreeMap<String, String>>,
    /// The keys of the views that `CASCADE` has dropped.
    cascaded: BTreeSet<String>,
    /// The keys of the other relations that statements have dropped.
    dropped: BTreeSet<String>,
    /// Whether all changes are those of views that are no models.
    has_only_plain_views: bool,
    /// A change to a Silver table, which is then the only one.
    pub silver: Option<(String, TableEdit)>,
    /// Changes to the access rules, which apply to the result of the others.
    pub access: Vec<AccessStatement>,
    /// The tables that the commit requires to be as the transaction has read them.
    pub unchanged: Vec<UnchangedTable>,
}

impl Draft {
    /// Returns whether there is nothing to commit.
    pub fn is_empty(&self) -> bool {
        !self.changes_objects() && self.silver.is_none() && self.access.is_empty()
    }

    /// Returns whether it changes a permanent view, SQL table, schema or sequence.
    fn changes_objects(&self) -> bool {
        !self.edits.is_empty() || !self.schemas.is_empty() || !self.sequences.is_empty()
    }

    /// Returns whether the session's queries see only committed relations.
    pub fn is_transparent(&self) -> bool {
        self.is_empty() && self.temporary.is_empty()
    }

    /// Drops the temporary tables.
    pub fn without_temporary(&self) -> Self {
        Self { temporary: BTreeMap::new(), ..self.clone() }
    }

    /// Returns the temporary tables and views that outlast a commit.
    pub fn after_commit(&self) -> Self {
        let lasting = self.temporary.iter().filter_map(|(key, view)| {
            let on_commit = view.table_definition().map(|table| table.on_commit);
            let view = match on_commit.unwrap_or_default() {
                OnCommit::Preserve => Arc::clone(view),
                OnCommit::DeleteRows => {
                    Arc::new(view.as_table()?.with_rows(view.rows()?.emptied()).into())
                }
                OnCommit::Drop => return None,
            };
            Some((key.clone(), view))
        });
        let mut lasting = Views { all: lasting.collect(), ..Views::default() };
        let dropped = self.temporary.keys().filter(|key| !lasting.all.contains_key(*key));
        let readers = lasting.readers_of(&dropped.cloned().collect());
        lasting.all.retain(|key, _| !readers.contains(key));
        Self { temporary: lasting.all, ..Self::default() }
    }

    /// Applies the changes. Fails if another transaction has changed one of the same relations,
    /// unless both changed only rows.
    pub fn apply(&self, committed: &Views) -> Result<Views, Error> {
        let mut views = committed.clone();
        for (key, (before, after)) in &self.edits {
            let mut after = after.clone();
            let is_unchanged = match (views.all.remove(key), before) {
                (Some(mut now), Some(before)) => {
                    let before = &indexes::rebase(before, &mut after, &mut now);
                    let only_rows = after.as_ref().is_some_and(|after| {
                        after.rows().is_some_and(|rows| rows.continues(key))
                            && is_same_table(before, after)
                    });
                    has_same_rows(before, &now) || only_rows && is_same_table(before, &now)
                }
                (Some(_), None) => false,
                (None, _) => before.is_none() || after.is_none(),
            };
            if !is_unchanged {
                return Err(conflict(key));
            }
            views.all.extend(after.map(|view| (key.clone(), view)));
        }
        views.all.extend(self.temporary.clone());
        // Only the marts of a project can store a column `as_of_date`.
        let mut written = self.edits.values().filter_map(|(_, after)| after.as_ref());
        let needs_project =
            !self.has_only_plain_views || written.any(|view| view.is_mart() && view.has_own_day());
        if !needs_project && views.project.is_none() {
            return Ok(views);
        }
        let project = views.project.get_or_insert_default();
        project.replaceable.retain(|key| views.all.contains_key(key));
        project.replaceable.retain(|key| !self.edits.contains_key(key));
        project.schemas.extend(self.schemas.keys().cloned());
        project.schemas.retain(|schema| self.schemas.get(schema) != Some(&false));
        self.sequences.apply(project)?;
        // A schema stays if another transaction has added to it.
        let with_sequences = SequenceEdits::schemas(project);
        project.schemas.extend(with_sequences);
        let used = views.all.iter().map(|(key, view)| view.address(key).0);
        project.schemas.extend(used.filter(|schema| *schema != "gold").map(str::to_owned));
        Ok(views)
    }

    /// Returns whether a key still belongs to the relation that had it before the transaction.
    fn is_original(&self, key: &String) -> bool {
        self.edits.get(key).is_none_or(|(before, _)| before.is_some())
            && !self.dropped.contains(key)
            && !self.cascaded.contains(key)
            && self.renamed.values().all(|from| from != key)
    }

    /// Records the differences between two states.
    fn record(&mut self, before: &Views, after: &Views) {
        self.sequences.record(before, after);
        let address = |views: &Views, key: &String| views.all.get(key).map(Arc::as_ptr);
        let keys = before.all.keys().chain(after.all.keys());
        let keys: BTreeSet<String> =
            keys.filter(|key| address(before, key) != address(after, key)).cloned().collect();
        for key in &keys {
            if after.all.get(key).or(before.all.get(key)).is_some_and(|view| view.is_temporary()) {
                self.temporary.remove(key);
                self.temporary
                    .extend(after.all.get(key).map(|view| (key.clone(), Arc::clone(view))));
                self.renamed.remove(key);
                continue;
            }
            let first = (before.all.get(key).cloned(), None);
            self.edits.entry(key.clone()).or_insert(first).1 = after.all.get(key).cloned();
        }
        self.renamed.retain(|key, from| key != from && after.all.contains_key(key));
        self.edits.retain(|_, (before, after)| before.is_some() || after.is_some());
    }
}
