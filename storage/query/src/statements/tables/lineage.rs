//! Records where the rows of a table came from. A commit stores this as a pack that is never
//! pinned, in which the table is the only mart. Masks, `explain` and erasures read it; nothing
//! builds from it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures::FutureExt as _;
use lakewright_proto::{Error, Layer};

use super::queries::Query;
use crate::planning::access::deriver;
use crate::planning::catalog;
use crate::planning::planner::Planner;
use crate::relations::marts::Input;
use crate::relations::tables::ctid;
use crate::relations::tables::definition::SavedTable;
use crate::relations::tables::origins::{Lineage, SourceQuery, Supply};
use crate::relations::views::{self, invalid, Project, SavedView, Views};
use crate::statements::views::check;

/// Returns the definition of a relation that has this query and the same columns.
fn defined_as(
    view: &SavedView,
    sql: String,
    reads: BTreeSet<String>,
    materialized: bool,
) -> SavedView {
    let (renamed_from, table, pending) = Default::default();
    SavedView { sql, reads, materialized, renamed_from, table, pending, ..view.clone() }
}

/// Returns the lineage of all rows of a changed table, including the committed ones.
pub(super) async fn of(planner: &Planner, view: &SavedView) -> Result<Lineage, Error> {
    let Some(rows) = view.rows() else { return Ok(Lineage::default()) };
    let mut all = match &rows.base {
        Some(base) => committed(planner, &base.key).boxed().await?,
        None => Lineage::default(),
    };
    let own = rows.lineage.clone();
    all.add_inputs(&own);
    all.derivation.add(own.derivation);
    all.derivation.select(&view.column_names());
    all.reads.extend(own.reads);
    all.context.all.extend(own.context.all);
    for query in own.queries {
        all.add_query(query);
    }
    all.writes += own.writes;
    all.supply = all.supply.max(own.supply);
    (all.snapshot, all.now) = (all.snapshot.max(own.snapshot), all.now.max(own.now));
    Ok(all)
}

async fn committed(planner: &Planner, key: &str) -> Result<Lineage, Error> {
    let (_, build) = planner.scope.committed(key)?;
    if build.rows == 0 && build.inputs.is_empty() {
        return Ok(Lineage::default());
    }
    let pack = planner.scope.resources.pack(&build.pack)?;
    let mut context = Views::clone(&Views::of(pack.as_slice()));
    let supply = context.supply();
    let Project { queries: listed, zone, .. } = context.project.take().unwrap_or_default();
    let own = context.all.remove(key);
    let only = own.as_ref().map(|own| SourceQuery {
        sql: own.mart_query(),
        columns: own.column_names().into_iter().zip(own.column_names()).collect(),
        reads: own.reads.clone(),
        zone,
    });
    Ok(Lineage {
        supply,
        derivation: deriver::derivation_of(&planner.scope, key, &build).await?,
        uncommitted: BTreeSet::new(),
        reads: own.map(|own| own.reads.clone()).unwrap_or_default(),
        writes: if listed.is_some() { 2 } else { 1 },
        queries: listed.unwrap_or_else(|| Vec::from_iter(only)),
        context,
        snapshot: build.snapshot,
        now: build.refresh.as_ref().map_or(build.built_at, |refresh| refresh.now),
        inputs: build.inputs,
    })
}

/// Records the inputs of a query, whose first columns supply values to `columns`.
pub(super) async fn trace(
    lineage: &mut Lineage,
    query: &Query,
    columns: &[String],
) -> Result<(), Error> {
    let Query { planner, planned, reads } = query;
    let (views, mut known) = (planner.scope.saved_views()?, BTreeMap::new());
    (lineage.snapshot, lineage.now) = (planner.scope.version, planner.scope.overlay.now_us);
    let is_temporary_view = |read: &String| {
        let view = read.strip_prefix("gold.").and_then(|key| views.all.get(key));
        view.is_some_and(|view| view.is_temporary() && !view.is_table())
    };
    lineage.reads.extend(reads.iter().filter(|read| !is_temporary_view(read)).cloned());
    for (layer, name) in catalog::tables_read(planned.plan())? {
        if layer == Layer::Bronze {
            return Err(invalid(format!("a table cannot store the rows of bronze.{name}")));
        }
        lineage.reads.insert(format!("{layer}.{}", views::base(&name)));
        let view =
            views.all.get(&name).filter(|view| layer == Layer::Gold && view.rows().is_some());
        let Some(view) = view else {
            let input =
                Input::of(&planner.scope.catalog.view(), planner.scope.tenant, layer, &name)?;
            input.into_iter().for_each(|input| lineage.add_input(input.state));
            continue;
        };
        let mut upstream = of(planner, view).await?;
        lineage.add_inputs(&upstream);
        if view.is_temporary() {
            lineage.reads.remove(&format!("gold.{name}"));
            lineage.reads.extend(upstream.reads);
        } else {
            lineage.uncommitted.insert(name.clone());
            // Row policies refer to a renamed table by either name.
            upstream.derivation.add_table(&name);
            if let Some(base) = view.rows().and_then(|rows| rows.base.as_ref()) {
                upstream.derivation.add_table(&base.key);
            }
        }
        known.insert(name, upstream.derivation);
    }
    lineage.derivation.add(deriver::derive_plan(planner, planned, columns, known).await?);
    Ok(())
}

/// Keeps a query that supplies rows to the table `key`, if it can be run again later.
pub(super) async fn remember(
    lineage: &mut Lineage,
    planner: &Planner,
    key: &str,
    sql: String,
    columns: BTreeMap<String, String>,
) -> Result<(), Error> {
    let (views, reads) =
        (planner.scope.saved_views()?, check::relations_in(planner, &sql, None).await?);
    let zone = planner.scope.session_settings.zone.as_deref().map(str::to_owned);
    // The definitions that stand for its tables later have no such column.
    let needed = views.needed_by(&reads);
    if ctid::is_named(&sql) && needed.iter().any(|key| ctid::belongs_to(&views.all[key])) {
        lineage.supply = Supply::Mixed;
        return Ok(());
    }
    let mut context = Views::default();
    for name in needed {
        let view = &views.all[&name];
        let mut upstream = of(planner, view).await?.without_readers_of(&name);
        upstream.repeat_in(zone.as_deref());
        // Uncommitted rows are in no snapshot, so their queries represent them.
        let definition = if !upstream.queries.is_empty() {
            let definition = definition(&upstream, view, false);
            lineage.supply = lineage.supply.max(upstream.supply);
            context.all.extend(upstream.context.all);
            definition
        } else if view.is_temporary() {
            lineage.supply = Supply::Mixed;
            return Ok(());
        } else if view.is_table() || view.is_stored() {
            let stored = defined_as(view, String::new(), BTreeSet::new(), true);
            SavedView { table: Some(SavedTable::default()), ..stored }
        } else {
            SavedView { materialized: false, pending: None, ..SavedView::clone(view) }
        };
        context.all.insert(name, Arc::new(definition));
    }
    if context.with_sources(&reads).contains(&format!("gold.{key}")) {
        lineage.supply = Supply::Mixed;
    } else {
        lineage.context.all.extend(context.all);
        lineage.add_query(SourceQuery { sql, columns, reads, zone });
    }
    Ok(())
}

/// Returns a view of the rows that all queries supply.
fn definition(lineage: &Lineage, table: &SavedView, materialized: bool) -> SavedView {
    let branch = |query: &SourceQuery| {
        let is_same = |(name, _): &(String, String)| query.columns.get(name) == Some(name);
        match lineage.writes == 1 && table.columns.iter().all(is_same) {
            true => query.sql.clone(),
            false => table.select(
                |name| query.columns.get(name).cloned(),
                &format!("FROM ({}) AS q", query.sql),
            ),
        }
    };
    let sql = match lineage.queries.as_slice() {
        [] => table.select(|_| None, "WHERE false"),
        all => all.iter().map(branch).collect::<Vec<_>>().join(" UNION ALL "),
    };
    defined_as(table, sql, &lineage.named() | &lineage.reads, materialized)
}

/// Returns the content of the pack.
pub(super) fn pack(
    lineage: Lineage,
    planner: &Planner,
    key: &str,
    table: &SavedView,
) -> Result<Views, Error> {
    let mut own = lineage.without_readers_of(key);
    let zone = own.queries.last().and_then(|query| query.zone.clone());
    own.repeat_in(zone.as_deref());
    let definition = definition(&own, table, true);
    let Lineage { mut context, queries, writes, derivation, supply, .. } = own;
    let queries = (writes > 1 || writes != queries.len()).then_some(queries);
    let (builds, supply) = (Some(key.to_owned()), Some(supply));
    let mut project = Project { builds, queries, supply, zone, ..Project::default() };
    planner.scope.record_derivation(&mut project, key, derivation)?;
    context.all.insert(key.to_owned(), Arc::new(definition));
    Ok(Views { all: context.all, project: Some(project), ..Views::default() })
}
