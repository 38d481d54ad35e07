//! Finds the relations that a change creates, renames and drops, so that access rules follow them.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_catalog::records::{Exposure, NameChange};
use lakewright_proto::Error;

use super::check::ViewChange;
use crate::relations::scope::Scope;
use crate::relations::tables::definition::TableDefinition;
use crate::relations::views::{SavedRelation, Views};

/// What determines the rows of a derived relation, including the views behind it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Definition {
    /// The digests of the queries.
    pub queries: Vec<String>,
    /// The revisions of the SQL tables.
    pub revisions: Vec<String>,
}

impl Views {
    /// Returns the definitions by `schema.name`.
    pub fn definitions(&self) -> BTreeMap<String, Definition> {
        let mut all = BTreeMap::new();
        for (key, view) in &self.all {
            let sources = self.sources(key);
            let mut definition = Definition::default();
            let read = sources.iter().filter_map(|name| self.all.get(name.strip_prefix("gold.")?));
            for relation in read.chain([view]) {
                match relation.as_ref() {
                    SavedRelation::Table(table) => {
                        let TableDefinition { query, revision, .. } = &table.definition;
                        definition.revisions.push(revision.clone());
                        definition.queries.push(query.as_ref().unwrap_or(revision).clone());
                    }
                    SavedRelation::View(view) => {
                        definition.queries.push(Exposure::digest(&view.sql))
                    }
                }
            }
            let (schema, name) = view.address(key);
            all.insert(format!("{schema}.{name}"), definition);
        }
        all
    }
}

/// The relations from which the rows of each written table come, by its key.
pub(crate) type Inputs = BTreeMap<String, BTreeSet<String>>;

/// Compares a change with the session's views.
pub(crate) fn name_changes(
    scope: &Scope,
    change: &ViewChange,
    tables: &Inputs,
) -> Result<Vec<NameChange>, Error> {
    let old = scope.saved_views()?;
    let new = &change.views;
    let mut all = Vec::new();
    let is_in = |views: &Views, key: &String, view: &SavedRelation| {
        views.all.get(key).is_some_and(|other| other.address(key) == view.address(key))
    };
    for (key, view) in &old.all {
        let is_dropped = !is_in(new, key, view) && !change.only_replaces;
        if is_dropped || change.renamed.contains_key(key) {
            let (schema, name) = view.address(key);
            let exposure = exposure(scope, key, view, &Inputs::new())?;
            all.push(NameChange {
                schema: schema.to_owned(),
                from_schema: None,
                from: Some(name.to_owned()),
                to: None,
                exposure,
            });
        }
    }
    for (key, view) in &new.all {
        let former = change.renamed.get(key).and_then(|from| old.all.get_key_value(from));
        let from = former.map(|(key, view)| view.address(key).1.to_owned());
        // A replacement within one transaction continues the relation, unless that lives on.
        let is_vacant = !is_in(&old, key, view) || change.renamed.values().any(|from| from == key);
        if from.is_some() || is_vacant {
            let (schema, name) = view.address(key);
            let exposure = exposure(scope, key, view, tables)?;
            all.push(NameChange {
                schema: schema.to_owned(),
                from_schema: former
                    .map(|(key, view)| view.address(key).0.to_owned())
                    .filter(|former| former != schema),
                from,
                to: Some(name.to_owned()),
                exposure,
            });
        }
    }
    Ok(all)
}

fn exposure(
    scope: &Scope,
    key: &str,
    view: &SavedRelation,
    tables: &Inputs,
) -> Result<Exposure, Error> {
    let mut reads = tables.get(key).unwrap_or(view.reads()).clone();
    if view.is_table() && !tables.contains_key(key) {
        let build = scope.newest_build(key)?;
        let lineage = build.map(|build| scope.resources.lineage(&build)).transpose()?.flatten();
        let query = lineage.as_ref().and_then(|lineage| lineage.query(key));
        reads.extend(query.iter().flat_map(|query| query.reads.iter().cloned()));
    }
    if let Some(seed) = view.as_table().and_then(|table| table.seed()) {
        reads.remove(&format!("silver.{seed}"));
    }
    let columns = view.columns.iter().map(|(name, _)| name.clone()).collect();
    // dbt drops a view with its input, and may create it with an edited query.
    Ok(Exposure { columns, reads, query: None })
}
