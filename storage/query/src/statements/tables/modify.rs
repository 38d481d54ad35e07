//! Runs the statements that create a table or change its rows.

use arrow_schema::Field;
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_catalog::records::Exposure;
use lakewright_proto::Error;
use lakewright_proto::sql_type::SqlType;
use lakewright_sql::compose;
use lakewright_sql::statement::{Fragment, Sql};
use lakewright_storage::table::evolve::{has_dates, with_dates};
use lakewright_storage::table::schemas::MIXED_MIDNIGHTS;

use super::actions::watched_columns;
use super::change::{Action, Assignments, Change, Main, Source, TableChange};
use super::columns::numbered;
use super::constants::arranged;
use super::edit::Edit;
use super::execute::{Execution, not_a_table};
use super::queries::{self, Query};
use super::steps::{Steps, arbiters};
use super::with::{self, Changed, Parts};
use super::{lineage, returning};
use crate::planning::client::sequences::may_read_sequences;
use crate::planning::planner::Planner;
use crate::relations::tables::SavedTable;
use crate::relations::tables::files::in_utc;
use crate::relations::tables::rows::Rows;
use crate::relations::tables::scan::ADDRESS;
use crate::relations::views::names::{TEMPORARY, key};
use crate::relations::views::{SavedRelation, SavedView, invalid};
use crate::statements::syntax::ViewName;
use crate::statements::views::statement::CreateView;
use crate::statements::views::{check, edit};

/// The outcome of one part of a statement.
pub(super) struct Outcome {
    /// The rows that it has affected.
    pub count: u64,
    /// The query of its result, if it has one.
    pub query: Option<Fragment>,
}

impl Query {
    /// Returns the stored form of the result's columns.
    async fn fields(&self, names: &[String]) -> Result<Vec<Field>, Error> {
        let schema = self.planner.schema(&self.planned).await?;
        let fields = schema.fields().iter().zip(names).map(|(result_field, name)| {
            let mut field = result_field.as_ref().clone().with_name(name);
            let of = self.planned.sql_type(result_field.name());
            field.metadata_mut().extend(of.map(|of| (SqlType::KEY.to_owned(), of.to_string())));
            // The query has converted any dates to instants.
            if self.planner.scope.session_settings.zone.is_some() {
                field.set_data_type(in_utc(result_field.data_type()));
                return field;
            }
            if self.planned.has_mixed_midnights(result_field.name()) {
                field.metadata_mut().insert(MIXED_MIDNIGHTS.to_owned(), true.to_string());
            }
            with_dates(field, self.planned.has_dates(result_field.name()))
        });
        Ok(fields.collect())
    }
}

impl Execution<'_> {
    /// Returns a table that a statement changes, with its key.
    pub(super) fn table(&self, name: &ViewName) -> Result<(String, SavedTable), Error> {
        match self.saved(name)? {
            (key, SavedRelation::Table(table)) => Ok((key, table)),
            (key, SavedRelation::View(_)) => Err(not_a_table(&key)),
        }
    }

    pub(super) fn rows_of(&self, key: &str, table: &SavedTable) -> Result<Rows, Error> {
        Rows::of(&self.reader.scope, self.host, key, table)
    }

    /// Starts a change of `rows`. Its queries see the changes of the statement so far.
    pub(super) fn edit(&self, key: &str, table: SavedTable, rows: Rows) -> Result<Edit<'_>, Error> {
        let planner = queries::writing(&self.reader.among(self.views.clone()).scope)?;
        Ok(Edit::new((&self.reader, self.by), planner, (key, table), rows))
    }

    /// Returns a new table with the rows of its query, and their number. The query's `WITH` clause
    /// can change other tables.
    pub(super) async fn computed(
        &mut self,
        (key, mut view): (&str, SavedView),
        listed: &[String],
        has_rows: bool,
    ) -> Result<(SavedTable, u64), Error> {
        let Some(change) = Change::parse(&view.sql)? else {
            return self.queried((key, view), listed, has_rows).boxed().await;
        };
        let Main::Query(query) = &change.main else {
            return Err(invalid("a table must be defined by a query"));
        };
        let digest = Exposure::digest(&view.sql);
        let mut parts = self.begin_parts();
        let with = match has_rows {
            true => self.run_with(&change.with, &mut parts).boxed().await?,
            false => change.with.clause(&with::described(&change.with)),
        };
        view.sql = compose!("{} {}", with, query).printed();
        let (mut table, count) = self.queried((key, view), listed, has_rows).boxed().await?;
        table.definition.query = Some(digest);
        self.end_parts(parts);
        Ok((table, count))
    }

    /// Like [`Self::computed`], for a query that changes nothing.
    async fn queried(
        &mut self,
        (key, mut view): (&str, SavedView),
        listed: &[String],
        has_rows: bool,
    ) -> Result<(SavedTable, u64), Error> {
        view.sql = queries::qualified(&self.reader, &view.sql, self.by).boxed().await?;
        let digest = Exposure::digest(&view.sql);
        // The query is checked like that of a materialized view.
        view.is_pending = true;
        // The query of a temporary table can read the relation that it is about to hide.
        let checked = if view.is_temporary() { "lakewright_temporary" } else { key };
        let mut views = self.views.clone();
        let checker = self.checker()?;
        edit::define(&checker, &mut views, (checked, view), listed, self.by).boxed().await?;
        check::check_view(&checker, &mut views, checked).boxed().await?;
        let view =
            views.view(checked).ok_or_else(|| invalid("a table must be defined by a query"))?;
        let sql = view.mart_query();
        let names = view.column_names();
        let mut table = SavedTable::new(view.heading.clone());
        table.definition.query = Some(digest);
        let rows = Rows::empty(&self.reader.scope, self.host, key, &[])?;
        let mut edit = self.edit(key, table.with_rows(rows.clone()), rows)?;
        edit.planner.scope.views.converts_dates = true;
        let query = edit.plan(&sql, &names).boxed().await?;
        let fields = query.fields(&names).await?;
        edit.rows.layout.define(&fields);
        if !has_rows {
            edit.table.declare_modifiers();
            edit.rows.lineage = Default::default();
            return Ok((edit.table.with_rows(edit.rows), 0));
        }
        let columns = names.iter().cloned().zip(names.clone()).collect();
        lineage::remember(&mut edit.rows.lineage, &edit.planner, key, sql, columns).boxed().await?;
        edit.fill(query, &names).boxed().await?;
        let mut table = edit.finish().boxed().await?;
        table.declare_modifiers();
        let Edit { count, sources, .. } = edit;
        self.sources.extend(sources);
        Ok((table, count))
    }

    /// Computes a table that exists only during the statement.
    pub(super) async fn scratch(
        &mut self,
        sql: String,
        has_rows: bool,
    ) -> Result<SavedTable, Error> {
        let name = "lakewright_scratch";
        let mut view = edit::new_view(&CreateView::table(ViewName(Vec::new()), sql), self.by);
        view.model = Some((TEMPORARY.to_owned(), name.to_owned()));
        Ok(self.queried((&key(Some(TEMPORARY), name), view), &[], has_rows).boxed().await?.0)
    }

    pub(super) fn truncate(&mut self, name: &ViewName, restarts: bool) -> Result<(), Error> {
        let (key, mut view) = self.table(name)?;
        let fields = self.rows_of(&key, &view)?.fields(&view)?;
        let rows = Rows::empty(&self.reader.scope, self.host, &key, &fields)?;
        view.definition.seed = None;
        if restarts {
            view.definition.restart_sequences();
        }
        self.put(key, view.with_rows(rows));
        Ok(())
    }

    pub(super) async fn change(&mut self, change: &Change) -> Result<(), Error> {
        let mut parts = self.begin_parts();
        let with = self.run_with(&change.with, &mut parts).boxed().await?;
        let outcome = match &change.main {
            Main::Table(table_change) => {
                self.change_table(table_change, &with, &mut parts, false).boxed().await?
            }
            Main::Query(sql) => Outcome { count: 0, query: Some(compose!("{} {}", with, sql)) },
        };
        self.count = outcome.count;
        if let Some(sql) = &outcome.query {
            let mut result = returning::collect(&self.reader, sql, &mut self.sources).await?;
            // Only the columns of the changed table keep their types when they are copied.
            let is_exact = change.with.items.is_empty()
                && matches!(&change.main, Main::Table(table_change) if table_change.others().is_none());
            if let Some(sql) = returning::described_statement(change).filter(|_| !is_exact) {
                let planned = self.reader.plan_statement(&sql.to_sql()).await?;
                let described = self.reader.schema(&planned).await?;
                result = returning::as_described(&result, &described)?;
            }
            if matches!(change.main, Main::Query(_)) {
                self.count = result.rows();
            }
            self.returned = Some(result);
        }
        self.end_parts(parts);
        Ok(())
    }

    /// Runs one part of a statement. `is_inner` is set for a part of its `WITH` clause.
    pub(super) async fn change_table(
        &mut self,
        change: &TableChange,
        with: &Fragment,
        parts: &mut Parts,
        is_inner: bool,
    ) -> Result<Outcome, Error> {
        let candidates = self.candidates.take();
        let (key, before) = self.table(&change.name)?;
        let old = self.rows_of(&key, &before)?;
        let merged = self.merge_source(change, &key, with).boxed().await?;
        let shown = self.shown(change, with, before.with_rows(old.clone())).boxed().await?;
        let earlier = parts.changed.remove(&key);
        let mut edit = match &earlier {
            Some(changed) => {
                self.edit(&key, changed.table.clone(), self.rows_of(&key, &changed.table)?)?
            }
            None => self.edit(&key, before.clone(), old.clone())?,
        };
        edit.deleted = earlier.as_ref().map(|changed| changed.deleted.clone()).unwrap_or_default();
        edit.planner.scope.views.converts_dates = true;
        let has_zone = self.reader.scope.session_settings.zone.is_some();
        let dated = old.layout.schema.fields().iter().filter(|field| has_zone && has_dates(field));
        let dated = dated.map(|field| field.name().clone());
        let carried = returning::carried(&shown);
        let mut steps = Steps {
            change,
            with,
            table: &before,
            dated: dated.collect(),
            carried,
            watched: watched_columns(&self.views, &key),
            address: ADDRESS,
        };
        let mut holder = self.holder(&shown)?;
        let mut old = candidates.unwrap_or(old);
        let all = match &change.action {
            Action::Insert { conflict: None, .. } => {
                edit.returned = holder.take();
                self.insert(&mut edit, &steps).boxed().await?;
                Vec::new()
            }
            Action::Insert { conflict: Some(conflict), .. } => {
                let keys = arbiters(&self.views, &key, conflict)?;
                self.insert(&mut edit, &steps).boxed().await?;
                let (name, proposed) = edit.propose().await?;
                if !conflict.has_query {
                    old = old.sharing_keys(&proposed, &keys)?;
                }
                // Keys are unique as they are stored.
                edit.planner.scope.views.converts_dates = false;
                steps.dated.clear();
                steps.upsert(conflict, &keys, &name)?
            }
            Action::Modify { clause, .. } => vec![steps.modify(clause)?],
            Action::Merge { source, on, clauses } => {
                old = merged.matching(old, has_zone)?;
                let mut text = source.table.clone();
                if let Some((rows, alias)) = merged.rows.zip(source.alias.as_ref()) {
                    let name = queries::show_as(&mut edit.planner, "source", rows)?;
                    text = format!("{name} AS {alias}").into();
                }
                edit.rows.lineage.writes += 1;
                steps.merge(&text, on, clauses)?
            }
        };
        if all.iter().any(|step| step.watched > 0) {
            let log = self.key_log(&before.with_rows(old.clone()), &steps.watched)?;
            edit.key_log = Some(Box::new(log));
        }
        if !all.is_empty() {
            edit.returned = holder.take();
            edit.address_rows(old).boxed().await?;
        }
        if let Some(base) = &mut edit.rows.base {
            base.loses_keys |= all.iter().any(|step| step.loses_keys);
        }
        for step in &all {
            edit.run(step).boxed().await?;
        }
        // The list is evaluated after all rows have taken their values.
        if edit.count > 1 && change.returning.iter().any(|list| may_read_sequences(&list.text())) {
            return Err(invalid(
                "RETURNING cannot call currval or lastval for several rows; return the column instead",
            ));
        }
        let table = edit.finish().boxed().await?;
        let mut returned = Vec::new();
        if let Some(holder) = edit.returned.take() {
            returned = holder.finish(&shown, is_inner.then_some((&key, &table))).boxed().await?;
        }
        let mut changed_keys = None;
        if let Some(log) = edit.key_log.take() {
            changed_keys = log.finish(&key, &table).boxed().await?;
        }
        // A new table also records a query without rows, and a sequence its unused values.
        let is_changed = edit.count > 0
            || table.definition != before.definition
            || before.rows().is_some()
            || earlier.is_some();
        let count = edit.count;
        let sources = std::mem::take(&mut edit.sources);
        let deleted = std::mem::take(&mut edit.deleted);
        drop((edit, holder));
        self.changed_keys.extend(changed_keys);
        self.sources.extend(sources);
        parts.changed.extend(is_changed.then_some((key, Changed { table, deleted })));
        let names = returned.into_iter().map(|rows| self.hold(parts, rows, ""));
        let names = names.collect::<Result<Vec<_>, _>>()?;
        let query =
            |list| compose!("{} {}", with, returning::query(list, &shown, &names, !is_inner));
        Ok(Outcome { count, query: change.returning.as_ref().map(query) })
    }

    /// Adds the rows that an `INSERT` supplies.
    async fn insert(&self, edit: &mut Edit<'_>, steps: &Steps<'_>) -> Result<(), Error> {
        let Action::Insert { columns: listed, overriding, source, .. } = &steps.change.action
        else {
            return Ok(());
        };
        let with = steps.with;
        let overriding = *overriding;
        match source {
            Source::Values(rows) => {
                let columns = steps.table.targets(listed, rows.first().map_or(0, Vec::len))?;
                let (columns, rows) = arranged(steps.table, columns, rows)?;
                let rows = edit.evaluate(&columns, &rows, overriding, with).boxed().await?;
                edit.append(&columns, rows, false).await
            }
            Source::Query { sql, .. } => {
                let all = compose!("{} ({})", with, sql).to_sql();
                let all = queries::resolved(&self.reader, all, self.by).boxed().await?;
                let values = numbered(width_of(&edit.planner, all).await?);
                let values = values.into_iter().map(Fragment::from).collect();
                let assignments = Assignments { columns: listed.clone(), values, overriding };
                edit.run(&steps.insert(&assignments, sql)?).await
            }
            Source::Copy(batches) => {
                let batches = batches.lock().take();
                let mut batches = batches.ok_or_else(|| invalid("a COPY can run only once"))?;
                while let Some(rows) = batches.try_next().await? {
                    let columns = steps.table.targets(listed, rows.num_columns())?;
                    edit.append(&columns, rows, true).await?;
                }
                Ok(())
            }
        }
    }
}

async fn width_of(caller: &Planner, sql: Sql) -> Result<usize, Error> {
    let planner = caller.clone();
    let width = async move { Ok(planner.logical_plan_of(sql).await?.schema().fields().len()) };
    caller.run_on_query_pool(width.boxed()).await
}
