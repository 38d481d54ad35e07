//! Runs the statements that create a table or change its rows.

use std::sync::Arc;

use arrow_schema::Field;
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_catalog::records::Exposure;
use lakewright_proto::sql_type::SqlType;
use lakewright_proto::Error;
use lakewright_storage::table::evolve::with_dates;
use lakewright_storage::table::schemas::MIXED_MIDNIGHTS;

use super::change::{Action, Change, Source};
use super::columns::select_list;
use super::constants::EXPRESSIONS;
use super::edit::Edit;
use super::execute::{self, Execution};
use super::parse::{Write, WriteStatement};
use super::queries::{self, Query};
use super::steps::Steps;
use crate::planning::planner::Planner;
use crate::relations::scope::Scope;
use crate::relations::tables::definition::SavedTable;
use crate::relations::tables::rows::Rows;
use crate::relations::tables::scan::ADDRESS;
use crate::relations::views::names::{key, TEMPORARY};
use crate::relations::views::saved::Pending;
use crate::relations::views::tokens::{tokenize, Tokens};
use crate::relations::views::{invalid, SavedView};
use crate::statements::views::statement::{CreateView, ViewName};
use crate::statements::views::{check, edit};

impl Query {
    /// Returns the stored form of the result's columns.
    async fn fields(&self, names: &[String]) -> Result<Vec<Field>, Error> {
        let schema = self.planner.schema(&self.planned).await?;
        let fields = schema.fields().iter().zip(names).map(|(own, name)| {
            let mut field = own.as_ref().clone().with_name(name);
            let of = self.planned.sql_type(own.name());
            field.metadata_mut().extend(of.map(|of| (SqlType::KEY.to_owned(), of.to_string())));
            if self.planned.has_mixed_midnights(own.name()) {
                field.metadata_mut().insert(MIXED_MIDNIGHTS.to_owned(), true.to_string());
            }
            with_dates(field, self.planned.has_dates(own.name()))
        });
        Ok(fields.collect())
    }
}

impl Execution<'_> {
    /// Returns a table that a statement changes, with its key.
    pub(super) fn table(&self, name: &ViewName) -> Result<(String, SavedView), Error> {
        let (key, view) = self.saved(name)?;
        match view.is_table() {
            true => Ok((key, view)),
            false => Err(execute::read_only(format!("{key} is a view, not a table"))),
        }
    }

    pub(super) fn rows_of(&self, key: &str, table: &SavedView) -> Result<Rows, Error> {
        Rows::of(&self.reader.scope, self.host, key, table)
    }

    /// Starts a change of `rows`. Its queries see the changes of the statement so far.
    pub(super) fn edit(&self, key: &str, table: SavedView, rows: Rows) -> Result<Edit<'_>, Error> {
        let planner =
            queries::writing(&self.reader.among(self.views.clone()).scope, self.keeps_zone)?;
        Ok(Edit::new((&self.reader, self.by), planner, (key, table), rows))
    }

    /// Returns a new table with the rows of its query, and their number.
    pub(super) async fn computed(
        &mut self,
        (key, mut view): (&str, SavedView),
        listed: &[String],
        has_rows: bool,
    ) -> Result<(SavedView, u64), Error> {
        view.sql = queries::qualified(&self.reader, &view.sql, self.by).boxed().await?;
        view.table.get_or_insert_default().query = Some(Exposure::digest(&view.sql));
        view.pending = Some(Pending::Query);
        // The query of a temporary table can read the relation that it is about to hide.
        let checked = if view.is_temporary() { "lakewright_temporary" } else { key };
        let mut views = self.views.clone();
        edit::define(self.checker, &mut views, (checked, view), listed, self.by).boxed().await?;
        check::check_view(self.checker, &mut views, checked).boxed().await?;
        let view = &views.all[checked];
        let (sql, names) = (view.mart_query(), view.column_names());
        let rows = Rows::empty(&self.reader.scope, self.host, key, &[])?;
        let mut edit = self.edit(key, view.with_rows(rows.clone()), rows)?;
        let query = edit.plan(&sql, &names).boxed().await?;
        let fields = query.fields(&names).await?;
        edit.rows.layout.define(&fields);
        edit.defers_errors = true;
        if !has_rows {
            edit.table.declare_modifiers();
            edit.rows.lineage = Default::default();
            return Ok((edit.table.with_rows(edit.rows), 0));
        }
        let columns = names.iter().cloned().zip(names.clone()).collect();
        edit.rows.lineage.remember(&edit.planner, key, sql, columns).boxed().await?;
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
    ) -> Result<SavedView, Error> {
        let name = "lakewright_scratch";
        let mut view = SavedView::new(&CreateView::table(ViewName(Vec::new()), sql), self.by);
        view.model = Some((TEMPORARY.to_owned(), name.to_owned()));
        view.table = Some(SavedTable::default());
        Ok(self.computed((&key(Some(TEMPORARY), name), view), &[], has_rows).boxed().await?.0)
    }

    pub(super) fn truncate(&mut self, name: &ViewName, restarts: bool) -> Result<(), Error> {
        let (key, mut view) = self.table(name)?;
        let fields = self.rows_of(&key, &view)?.fields(&view)?;
        let mut rows = Rows::empty(&self.reader.scope, self.host, &key, &fields)?;
        let table = view.table.get_or_insert_default();
        (rows.is_seed, table.seed) = (table.is_declared(), None);
        table.sequences.values_mut().filter(|_| restarts).for_each(|last| *last = 0);
        self.put(key, view.with_rows(rows));
        Ok(())
    }

    pub(super) async fn change(&mut self, change: &Change) -> Result<(), Error> {
        let ((key, table), mut merged) = (self.table(&change.name)?, None);
        if let Action::Merge { source, clauses, .. } = &change.action {
            // Each clause reads the source, and all must get the same rows.
            let sql = format!("{} SELECT * FROM {}", change.with, source.text);
            let named = check::relations_in(&self.reader, &sql, self.by.first).await?;
            let is_computed =
                source.is_query
                    || !change.with.is_empty()
                    || self.views.all.iter().any(|(key, view)| {
                        !view.is_table() && named.contains(&format!("gold.{key}"))
                    });
            if clauses.len() > 1 && is_computed {
                merged = Some(self.scratch(sql, true).await?);
            }
        }
        let mut edit = self.edit(&key, table.clone(), self.rows_of(&key, &table)?)?;
        let steps = Steps { change, table: &table, address: ADDRESS };
        let all = match &change.action {
            Action::Insert { columns, source, conflict } => {
                edit.defers_errors = conflict.is_none() && !matches!(source, Source::Copy(_));
                self.insert(&mut edit, &steps, columns, source).boxed().await?;
                match conflict {
                    Some(conflict) => steps.upsert(conflict, &edit.propose().await?)?,
                    None => Vec::new(),
                }
            }
            Action::Modify { from, clause } => vec![steps.modify(from.as_deref(), clause)?],
            Action::Merge { source, on, clauses } => {
                let name = merged
                    .map(|rows| queries::show_as(&mut edit.planner, "source", rows))
                    .transpose()?;
                let text = name.map(|name| format!("{name} AS {}", source.alias));
                edit.rows.lineage.writes += 1;
                steps.merge(text.as_ref().unwrap_or(&source.text), on, clauses)?
            }
        };
        if !all.is_empty() {
            edit.address_rows().boxed().await?;
        }
        for step in &all {
            edit.run(step).boxed().await?;
        }
        let changed = edit.finish().boxed().await?;
        let has_failed = edit.rows.failure.is_some();
        let Edit { count, sources, .. } = edit;
        self.sources.extend(sources);
        self.count = count;
        // A new table also records a query without rows, and a sequence its unused values.
        if count > 0 || has_failed || changed.table != table.table || table.rows().is_some() {
            self.put(key, changed);
        }
        Ok(())
    }

    async fn insert(
        &self,
        edit: &mut Edit<'_>,
        steps: &Steps<'_>,
        listed: &[String],
        source: &Source,
    ) -> Result<(), Error> {
        let with = &steps.change.with;
        match source {
            Source::Values(rows) => {
                let columns = steps.table.targets(listed, rows.first().map_or(0, Vec::len))?;
                let rows = edit.evaluate(&columns, rows, with).boxed().await?;
                edit.append(&columns, rows, false).await
            }
            Source::Query(sql) => {
                let all = format!("{with} ({sql})");
                let all = queries::qualified(&self.reader, &all, self.by).boxed().await?;
                let width = width_of(&edit.planner, all).await?;
                edit.run(&steps.insert(listed, sql, width)?).await
            }
            Source::Copy(batches) => {
                let batches = batches.lock().take();
                let mut batches = batches.ok_or_else(|| invalid("a COPY can run only once"))?;
                edit.rows.is_seed = false;
                while let Some(rows) = batches.try_next().await? {
                    let columns = steps.table.targets(listed, rows.num_columns())?;
                    edit.append(&columns, rows, true).await?;
                }
                Ok(())
            }
        }
    }
}

async fn width_of(caller: &Planner, sql: String) -> Result<usize, Error> {
    let planner = caller.clone();
    let width = async move { Ok(planner.logical_plan(&sql).await?.schema().fields().len()) };
    caller.run_on_query_pool(width.boxed()).await
}

/// Returns the items of a plain `SELECT`, up to any that stands for several columns.
fn select_items(sql: &str) -> Vec<String> {
    let tokens = tokenize(sql).unwrap_or_default();
    let mut rest = Tokens(&tokens);
    let list = rest.words("select").then(|| rest.clause(&["from", "where"]).texts(sql));
    list.into_iter().flatten().take_while(|item| !item.ends_with('*')).collect()
}

impl WriteStatement {
    /// Returns queries in which the statement's parameters have the same types as in it.
    pub(crate) fn probes(&self, scope: &Scope) -> Result<Vec<String>, Error> {
        let change = match &self.0 {
            Write::Change(change) => change,
            Write::CreateTable(new) if new.columns.is_none() => {
                return Ok(vec![new.create.sql.clone()])
            }
            _ => return Ok(Vec::new()),
        };
        let (schema, name) = change.name.split(&scope.slug)?;
        let found = scope.view_named(schema.or(scope.listed_schema_of(name)?), name)?;
        let found: Option<Arc<SavedView>> =
            found.map(|(_, view)| view).filter(|view| view.is_table());
        // Running the statement reports the error.
        let Some(table) = found.as_deref() else { return Ok(Vec::new()) };
        let address = table.columns.first().map_or(ADDRESS, |(name, _)| name.as_str());
        let (steps, mut queries) = (Steps { change, table, address }, Vec::new());
        let all = match &change.action {
            Action::Modify { from, clause } => vec![steps.modify(from.as_deref(), clause)?],
            Action::Merge { source, on, clauses } => steps.merge(&source.text, on, clauses)?,
            Action::Insert { columns, source, conflict } => {
                let mut values = Vec::new();
                match source {
                    Source::Query(sql) => {
                        let names =
                            if columns.is_empty() { table.column_names() } else { columns.clone() };
                        let items = select_items(sql).into_iter().zip(names);
                        let bare = items.filter(|(item, _)| {
                            item.strip_prefix('$').is_some_and(|n| n.parse::<u16>().is_ok())
                        });
                        values.extend(bare.map(|(item, name)| table.assigned(&name, &item)));
                        queries.push(format!("{} ({sql})", change.with));
                    }
                    Source::Copy(_) => {}
                    Source::Values(rows) => {
                        let columns = table.targets(columns, rows.first().map_or(0, Vec::len))?;
                        let cells = rows.iter().flat_map(|row| row.iter().zip(&columns));
                        let cells = cells.filter(|(value, _)| value.sql.contains('$'));
                        values.extend(cells.map(|(value, name)| table.assigned(name, &value.sql)));
                    }
                }
                let select =
                    |some: &[String]| format!("{} SELECT {}", change.with, select_list(some));
                queries.extend(values.chunks(EXPRESSIONS).map(select));
                let upsert =
                    conflict.as_ref().map(|conflict| steps.upsert(conflict, &steps.name()));
                upsert.transpose()?.unwrap_or_default()
            }
        };
        queries.extend(all.into_iter().map(|step| step.sql));
        Ok(queries)
    }
}
