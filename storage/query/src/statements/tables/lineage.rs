//! Records where the rows of a table came from. A commit stores this as a pack that is never
//! pinned, in which the table is the only mart. Masks, `explain` and erasures read it; nothing
//! builds from it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures::FutureExt as _;
use lakewright_catalog::records::GoldInput;
use lakewright_proto::{Error, Feature, Layer};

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

/// The queries that a table remembers: its first, and its latest others.
const MAX_QUERIES: usize = 8;

impl SavedView {
    /// Returns the definition of a relation that has this query and the same columns.
    fn defined_as(&self, sql: String, reads: BTreeSet<String>, materialized: bool) -> Self {
        let (renamed_from, table, pending) = Default::default();
        Self { sql, reads, materialized, renamed_from, table, pending, ..self.clone() }
    }
}

impl Lineage {
    /// Returns the lineage of all rows of a changed table, including the committed ones.
    pub async fn of(planner: &Planner, view: &SavedView) -> Result<Self, Error> {
        let Some(rows) = view.rows() else { return Ok(Self::default()) };
        let mut all = match &rows.base {
            Some(base) => Self::committed(planner, &base.key).boxed().await?,
            None => Self::default(),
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

    async fn committed(planner: &Planner, key: &str) -> Result<Self, Error> {
        let (_, build) = planner.scope.committed(key)?;
        if build.rows == 0 && build.inputs.is_empty() {
            return Ok(Self::default());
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
        Ok(Self {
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

    pub fn add_input(&mut self, input: GoldInput) {
        match self.inputs.iter_mut().find(|known| known.table == input.table) {
            Some(known)
                if (known.watermark, known.looked_up) > (input.watermark, input.looked_up) => {}
            Some(known) => *known = input,
            None => self.inputs.push(input),
        }
    }

    fn add_inputs(&mut self, other: &Self) {
        for input in &other.inputs {
            self.add_input(input.clone());
        }
        self.uncommitted.extend(other.uncommitted.iter().cloned());
    }

    /// Notes that the queries are repeated together, in this zone.
    fn repeat_in(&mut self, zone: Option<&str>) {
        if self.queries.iter().any(|query| query.zone.as_deref() != zone) {
            self.supply = Supply::Mixed;
        }
    }

    fn add_query(&mut self, query: SourceQuery) {
        if !self.queries.contains(&query) {
            self.queries.push(query);
        }
        if self.queries.len() > MAX_QUERIES {
            self.queries.remove(1);
            self.supply = Supply::Mixed;
        }
    }

    /// Records the inputs of a query, whose first columns supply values to `columns`.
    pub async fn trace(&mut self, query: &Query, columns: &[String]) -> Result<(), Error> {
        let Query { planner, planned, reads } = query;
        let (views, mut known) = (planner.scope.saved_views()?, BTreeMap::new());
        (self.snapshot, self.now) = (planner.scope.version, planner.scope.overlay.now_us);
        let is_temporary_view = |read: &String| {
            let view = read.strip_prefix("gold.").and_then(|key| views.all.get(key));
            view.is_some_and(|view| view.is_temporary() && !view.is_table())
        };
        self.reads.extend(reads.iter().filter(|read| !is_temporary_view(read)).cloned());
        for (layer, name) in catalog::tables_read(planned.plan())? {
            if layer == Layer::Bronze {
                return Err(invalid(format!("a table cannot store the rows of bronze.{name}")));
            }
            self.reads.insert(format!("{layer}.{}", views::base(&name)));
            let view =
                views.all.get(&name).filter(|view| layer == Layer::Gold && view.rows().is_some());
            let Some(view) = view else {
                let input =
                    Input::of(&planner.scope.catalog.view(), planner.scope.tenant, layer, &name)?;
                input.into_iter().for_each(|input| self.add_input(input.state));
                continue;
            };
            let mut upstream = Self::of(planner, view).await?;
            self.add_inputs(&upstream);
            if view.is_temporary() {
                self.reads.remove(&format!("gold.{name}"));
                self.reads.extend(upstream.reads);
            } else {
                self.uncommitted.insert(name.clone());
                // Row policies refer to a renamed table by either name.
                upstream.derivation.add_table(&name);
                if let Some(base) = view.rows().and_then(|rows| rows.base.as_ref()) {
                    upstream.derivation.add_table(&base.key);
                }
            }
            known.insert(name, upstream.derivation);
        }
        self.derivation.add(deriver::derive_plan(planner, planned, columns, known).await?);
        Ok(())
    }

    /// Keeps a query that supplies rows to the table `key`, if it can be run again later.
    pub async fn remember(
        &mut self,
        planner: &Planner,
        key: &str,
        sql: String,
        columns: BTreeMap<String, String>,
    ) -> Result<(), Error> {
        let (views, reads) =
            (planner.scope.saved_views()?, check::relations_in(planner, &sql, None).await?);
        let zone = planner.scope.session_settings.zone.as_deref().map(str::to_owned);
        // An older node would repeat the query in UTC.
        if zone.is_some() && !planner.scope.catalog.supports(Feature::QueryZones)? {
            self.supply = Supply::Mixed;
        }
        // The definitions that stand for its tables later have no such column.
        let needed = views.needed_by(&reads);
        if ctid::is_named(&sql) && needed.iter().any(|key| ctid::belongs_to(&views.all[key])) {
            self.supply = Supply::Mixed;
            return Ok(());
        }
        let mut context = Views::default();
        for name in needed {
            let view = &views.all[&name];
            let mut upstream = Self::of(planner, view).await?.without_readers_of(&name);
            upstream.repeat_in(zone.as_deref());
            // Uncommitted rows are in no snapshot, so their queries represent them.
            let definition = if !upstream.queries.is_empty() {
                let definition = upstream.definition(view, false);
                self.supply = self.supply.max(upstream.supply);
                context.all.extend(upstream.context.all);
                definition
            } else if view.is_temporary() {
                self.supply = Supply::Mixed;
                return Ok(());
            } else if view.is_table() || view.is_stored() {
                let stored = view.defined_as(String::new(), BTreeSet::new(), true);
                SavedView { table: Some(SavedTable::default()), ..stored }
            } else {
                SavedView { materialized: false, pending: None, ..SavedView::clone(view) }
            };
            context.all.insert(name, Arc::new(definition));
        }
        if context.with_sources(&reads).contains(&format!("gold.{key}")) {
            self.supply = Supply::Mixed;
        } else {
            self.context.all.extend(context.all);
            self.add_query(SourceQuery { sql, columns, reads, zone });
        }
        Ok(())
    }

    /// Removes the queries that read the table itself, and the definitions that no query needs.
    fn without_readers_of(mut self, key: &str) -> Self {
        let own = format!("gold.{key}");
        self.reads.remove(&own);
        let before = self.queries.len();
        self.queries.retain(|query| !self.context.with_sources(&query.reads).contains(&own));
        if self.queries.len() < before {
            self.supply = Supply::Mixed;
        }
        let needed = self.context.needed_by(&self.named());
        self.context.all.retain(|name, _| needed.contains(name));
        self
    }

    fn named(&self) -> BTreeSet<String> {
        self.queries.iter().flat_map(|query| query.reads.iter().cloned()).collect()
    }

    /// Prepares a rewrite, which derives the columns again. They are given with their former names.
    pub fn reshape(&mut self, columns: &BTreeMap<String, String>) {
        for query in &mut self.queries {
            let kept = columns
                .iter()
                .filter_map(|(new, old)| Some((new.clone(), query.columns.get(old)?.clone())));
            query.columns = kept.collect();
        }
        self.derivation.select(&[]);
    }

    /// Returns a view of the rows that all queries supply.
    fn definition(&self, table: &SavedView, materialized: bool) -> SavedView {
        let branch = |query: &SourceQuery| {
            let is_same = |(name, _): &(String, String)| query.columns.get(name) == Some(name);
            match self.writes == 1 && table.columns.iter().all(is_same) {
                true => query.sql.clone(),
                false => table.select(
                    |name| query.columns.get(name).cloned(),
                    &format!("FROM ({}) AS q", query.sql),
                ),
            }
        };
        let sql = match self.queries.as_slice() {
            [] => table.select(|_| None, "WHERE false"),
            all => all.iter().map(branch).collect::<Vec<_>>().join(" UNION ALL "),
        };
        table.defined_as(sql, &self.named() | &self.reads, materialized)
    }

    /// Returns the content of the pack.
    pub fn pack(self, planner: &Planner, key: &str, table: &SavedView) -> Result<Views, Error> {
        let mut own = self.without_readers_of(key);
        let zone = own.queries.last().and_then(|query| query.zone.clone());
        own.repeat_in(zone.as_deref());
        let definition = own.definition(table, true);
        let Self { mut context, queries, writes, derivation, supply, .. } = own;
        let queries = (writes > 1 || writes != queries.len()).then_some(queries);
        let (builds, supply) = (Some(key.to_owned()), Some(supply));
        let mut project = Project { builds, queries, supply, zone, ..Project::default() };
        planner.scope.record_derivation(&mut project, key, derivation)?;
        context.all.insert(key.to_owned(), Arc::new(definition));
        Ok(Views { all: context.all, project: Some(project), ..Views::default() })
    }
}

impl Views {
    /// Returns whether this version describes a table whose rows are not the result of one query.
    pub fn describes_edited_table(&self) -> bool {
        self.project.as_ref().is_some_and(|project| project.queries.is_some())
    }

    /// Returns how the table that this version describes got its rows.
    pub fn supply(&self) -> Supply {
        let assumed = if self.describes_edited_table() { Supply::Mixed } else { Supply::Queried };
        self.project.as_ref().and_then(|project| project.supply).unwrap_or(assumed)
    }

    /// Returns the columns of a table that a sequence fills, and no query.
    pub fn serial_columns(&self, key: &str) -> Vec<String> {
        let Some(view) = self.all.get(key) else { return Vec::new() };
        view.column_names().into_iter().filter(|name| view.uses_sequence(name)).collect()
    }

    /// Adds everything that the views among some `schema.name` read.
    pub(super) fn with_sources(&self, reads: &BTreeSet<String>) -> BTreeSet<String> {
        let views = reads.iter().filter_map(|read| read.strip_prefix("gold."));
        views.flat_map(|key| self.sources(key)).chain(reads.iter().cloned()).collect()
    }

    /// Returns the keys of the definitions without which a query could not be planned.
    fn needed_by(&self, reads: &BTreeSet<String>) -> Vec<String> {
        let all = self.with_sources(reads);
        // A metric can read any model.
        let has_metrics = all.iter().any(|read| read.starts_with("metrics."));
        let needed = self.all.iter().filter(|(key, view)| {
            all.contains(&format!("gold.{key}")) || has_metrics && !view.is_temporary()
        });
        needed.map(|(key, _)| key.clone()).collect()
    }
}
