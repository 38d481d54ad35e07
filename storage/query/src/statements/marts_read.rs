//! Finds what the query of a `fresh` session waits for: the marts that it reads, whether or not they
//! have been built, and the Silver tables that await a rebuild.

use std::collections::BTreeSet;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Tables;
use lakewright_proto::{Error, Layer, boxed};
use lakewright_sql::statement::Sql;

use crate::planning::catalog;
use crate::planning::planner::Planner;
use crate::relations::marts::days;
use crate::relations::scope::Scope;
use crate::statements::views::check;

/// Returns whether a query that names these relations can read a mart.
pub(crate) fn may_be_among(scope: &Scope, named: &BTreeSet<String>) -> Result<bool, Error> {
    for read in scope.saved_views()?.with_sources(named) {
        let is_mart = match read.split_once('.') {
            Some(("gold", name)) => scope.definition(Layer::Gold, name)?.is_some(),
            other => other.is_some_and(|(schema, _)| ["metrics", "platinum"].contains(&schema)),
        };
        if is_mart {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns the marts and the awaited tables that a query reads directly or through views and metrics.
#[boxed]
pub(crate) async fn of_query(caller: &Planner, sql: &Sql) -> Result<Vec<(Layer, String)>, Error> {
    let scope = &caller.scope;
    let silver = scope.catalog.view().scan::<Tables>(&(scope.tenant, Layer::Silver))?;
    if silver.iter().all(|(_, table)| table.pending_rebuild.is_none()) {
        if scope.packs()?.iter().all(|loaded| loaded.pack.marts().is_empty()) {
            return Ok(Vec::new());
        }
        let named = check::relations_in(caller, sql, scope.search.first().copied()).await?;
        if !may_be_among(scope, &named)? {
            return Ok(Vec::new());
        }
    }
    let planned = caller.with_empty_marts()?.plan_statement(sql).await?;
    let views = scope.saved_views()?;
    let mut marts = BTreeSet::new();
    for (layer, name) in catalog::tables_read(planned.plan())? {
        if layer == Layer::Silver {
            let awaited = scope.catalog.view().rebuilding(scope.tenant, &name)?;
            marts.extend(awaited.map(|table| (layer, table.name)));
            continue;
        }
        let is_table = views.all.get(&name).is_some_and(|view| view.is_table());
        let mart = scope.definition(layer, days::base(layer, &name))?.filter(|_| !is_table);
        marts.extend(mart.map(|(_, mart)| (layer, mart.name.clone())));
    }
    Ok(Vec::from_iter(marts))
}
