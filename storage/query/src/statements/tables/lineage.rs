//! Records where the rows of a table came from. A commit stores this beside the table's build.
//! Masks, `explain` and erasures read it; nothing builds from it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures::FutureExt as _;
use lakewright_proto::{Error, Layer};

use super::queries::Query;
use crate::planning::access::deriver;
use crate::planning::catalog;
use crate::planning::planner::Planner;
use crate::relations::marts::Input;
use crate::relations::scope::Scope;
use crate::relations::tables::SavedTable;
use crate::relations::tables::ctid;
use crate::relations::tables::lineage::{Provenance, TableLineage};
use crate::relations::tables::origins::{Lineage, SourceQuery, Supply};
use crate::relations::views::{self, Heading, SavedRelation, SavedView, Views, invalid};
use crate::statements::views::check;

/// Returns the lineage of all rows of a changed table, including the committed ones.
pub(super) async fn of(planner: &Planner, table: &SavedTable) -> Result<Lineage, Error> {
    let Some(rows) = table.rows() else { return Ok(Lineage::default()) };
    let mut all = match &rows.base {
        Some(base) => committed(planner, &base.key).boxed().await?,
        None => Lineage::default(),
    };
    all.add(rows.lineage.clone());
    all.derivation.select(&table.column_names());
    Ok(all)
}

async fn committed(planner: &Planner, key: &str) -> Result<Lineage, Error> {
    let (_, build) = planner.scope.committed(key)?;
    if build.rows == 0 && build.inputs.is_empty() {
        return Ok(Lineage::default());
    }
    let stored = planner.scope.resources.lineage(&build)?;
    let mut context = stored.as_ref().map(|stored| stored.views()).unwrap_or_default();
    let provenance = stored.map(|stored| stored.provenance.clone()).unwrap_or_default();
    let supply = provenance.supply();
    let Provenance { queries: listed, zone, .. } = provenance;
    let view = context.all.remove(key).and_then(|relation| relation.as_view().cloned());
    let only = view.as_ref().map(|view| SourceQuery {
        sql: view.mart_query(),
        columns: view.column_names().into_iter().zip(view.column_names()).collect(),
        reads: view.reads.clone(),
        zone,
    });
    Ok(Lineage {
        supply,
        derivation: deriver::derivation_of(&planner.scope, key, &build).await?,
        uncommitted: BTreeSet::new(),
        reads: view.map(|view| view.reads.clone()).unwrap_or_default(),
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
    let views = planner.scope.saved_views()?;
    let mut uncommitted = BTreeMap::new();
    lineage.snapshot = planner.scope.version;
    lineage.now = planner.scope.overlay.now_us;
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
        let view = views.table(&name).filter(|view| layer == Layer::Gold && view.rows().is_some());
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
        uncommitted.insert(name, upstream.derivation);
    }
    lineage.derivation.add(deriver::derive_plan(planner, planned, columns, uncommitted).await?);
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
    let views = planner.scope.saved_views()?;
    let reads = check::relations_in(planner, &sql, None).await?;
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
        let mut upstream = match view.as_table() {
            Some(table) => of(planner, table).await?.without_readers_of(&name),
            None => Lineage::default(),
        };
        upstream.repeat_in(zone.as_deref());
        // Uncommitted rows are in no snapshot, so their queries represent them.
        let definition: SavedRelation = match view.as_ref() {
            SavedRelation::Table(table) if !upstream.queries.is_empty() => {
                let definition = definition(&upstream, table, false);
                lineage.supply = lineage.supply.max(upstream.supply);
                context.all.extend(upstream.context.all);
                definition.into()
            }
            _ if view.is_temporary() => {
                lineage.supply = Supply::Mixed;
                return Ok(());
            }
            SavedRelation::View(expanded) if !view.is_stored() => {
                SavedView { materialized: false, is_pending: false, ..expanded.clone() }.into()
            }
            stored => SavedTable::new(Heading::clone(stored)).into(),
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
fn definition(lineage: &Lineage, table: &SavedTable, materialized: bool) -> SavedView {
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
    let reads = &lineage.named() | &lineage.reads;
    SavedView { reads, ..SavedView::new(table.heading.clone(), sql, materialized) }
}

/// Returns what the commit stores.
pub(super) fn record(
    lineage: Lineage,
    scope: &Scope,
    key: &str,
    table: &SavedTable,
) -> Result<TableLineage, Error> {
    let mut lineage = lineage.without_readers_of(key);
    let zone = lineage.queries.last().and_then(|query| query.zone.clone());
    lineage.repeat_in(zone.as_deref());
    let definition = definition(&lineage, table, true);
    let Lineage { mut context, queries, writes, derivation, supply, .. } = lineage;
    let mut provenance = Provenance {
        table: Some(key.to_owned()),
        queries: (writes > 1 || writes != queries.len()).then_some(queries),
        supply: Some(supply),
        zone,
        ..Provenance::default()
    };
    scope.record_derivation(&mut provenance, key, derivation)?;
    context.put(key, definition);
    let definitions = context.all.into_iter().map(|(key, view)| (key, Arc::unwrap_or_clone(view)));
    Ok(TableLineage { provenance, definitions: definitions.collect() })
}
