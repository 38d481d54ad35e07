//! Finds the relations that a change creates, renames and drops, so that access rules follow them.

use std::collections::BTreeMap;

use lakewright_catalog::command::TableBuild;
use lakewright_catalog::records::{Exposure, NameChange};
use lakewright_proto::{Error, Layer};

use super::check::ViewChange;
use crate::relations::scope::Scope;
use crate::relations::views::{SavedView, Views};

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
            let (sources, mut found) = (self.sources(key), Definition::default());
            let read = sources.iter().filter_map(|name| self.all.get(name.strip_prefix("gold.")?));
            for own in read.chain([view]) {
                found.revisions.extend(own.table.iter().map(|table| table.revision.clone()));
                found.queries.push(match &own.table {
                    Some(table) => table.query.as_ref().unwrap_or(&table.revision).clone(),
                    None => Exposure::digest(&own.sql),
                });
            }
            let (schema, name) = view.address(key);
            all.insert(format!("{schema}.{name}"), found);
        }
        all
    }
}

/// Compares a change, which fills `tables`, with the session's views.
pub(crate) fn name_changes(
    scope: &Scope,
    change: &ViewChange,
    tables: &[TableBuild],
) -> Result<Vec<NameChange>, Error> {
    let (old, new, mut all) = (scope.saved_views()?, &change.views, Vec::new());
    let is_in = |views: &Views, key: &String, view: &SavedView| {
        views.all.get(key).is_some_and(|other| other.address(key) == view.address(key))
    };
    for (key, view) in &old.all {
        let is_dropped = !is_in(new, key, view) && !change.only_replaces;
        if is_dropped || change.renamed.contains_key(key) {
            let ((schema, name), exposure) = (view.address(key), exposure(scope, key, view, &[])?);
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
            let ((schema, name), exposure) =
                (view.address(key), exposure(scope, key, view, tables)?);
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
    view: &SavedView,
    tables: &[TableBuild],
) -> Result<Exposure, Error> {
    // The query of a table is in the pack that built it.
    let mut files = Vec::new();
    if let Some(table) = tables.iter().find(|table| table.commit.spec.name == key) {
        files.extend(table.pack.files.iter().map(|f| (f.path.clone(), f.content.clone())));
    } else if view.is_table() {
        let hash = scope.find(Layer::Gold, key)?.and_then(|table| table.pack);
        let pack = hash.map(|hash| scope.resources.pack(&hash)).transpose()?.flatten();
        files.extend(pack.iter().flat_map(|pack| pack.files.clone()));
    }
    let lineage = Views::parse(&files)?.unwrap_or_default();
    let built = lineage.all.get(key).map_or(view, |built| built.as_ref());
    let mut reads = built.reads.clone();
    if let Some(seed) = view.table.as_ref().and_then(|table| table.seed.as_ref()) {
        reads.remove(&format!("silver.{seed}"));
    }
    let columns = view.columns.iter().map(|(name, _)| name.clone()).collect();
    // dbt drops a view with its input, and may create it with an edited query.
    Ok(Exposure { columns, reads, query: None })
}
