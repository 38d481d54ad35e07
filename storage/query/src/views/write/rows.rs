//! Fills tables that have declared columns. Their rows are held as text until the commit.

use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, ArrayRef, RecordBatch, StringArray};
use arrow_schema::{ArrowError, DataType};
use futures::TryStreamExt as _;
use lakewright_proto::{quote, reasons, Error, ErrorCode};

use super::parse::Source;
use super::IN_PLACE_HINT;
use crate::session::QuerySession;
use crate::views::saved::{Pending, SavedView, Views};
use crate::views::{invalid, INSERTED, QUERY_SEED};
use crate::{Planned, Relation};

/// Maximum memory for the rows of the tables into which a transaction inserts.
const MAX_INSERTED_BYTES: usize = 64 << 20;

/// Returns the query that gives each column its type. `value` receives the column's position.
pub(super) fn select(
    names: &[String],
    types: &[String],
    value: impl Fn(usize) -> Option<String>,
    from: &str,
) -> String {
    let items = names.iter().zip(types).enumerate().map(|(at, (name, of))| {
        let value = value(at).unwrap_or_else(|| "NULL".to_owned());
        format!("CAST({value} AS {of}) AS {}", quote::identifier(name))
    });
    format!("SELECT {} {from}", items.collect::<Vec<_>>().join(", "))
}

/// Returns the query of a table without rows.
pub(super) fn no_rows(names: &[String], types: &[String]) -> String {
    select(names, types, |_| None, "WHERE false")
}

impl SavedView {
    /// Returns the names and SQL types of the columns.
    pub(super) fn declared(&self, key: &str) -> Result<(Vec<String>, Vec<String>), Error> {
        match self.table.as_ref().filter(|table| !table.types.is_empty()) {
            Some(table) => {
                Ok((self.columns.iter().map(|c| c.0.clone()).collect(), table.types.clone()))
            }
            None => Err(in_place(key)),
        }
    }

    pub(super) fn truncate(&mut self, key: &str) -> Result<(), Error> {
        let (names, types) = self.declared(key)?;
        (self.sql, self.pending) = (no_rows(&names, &types), Some(Pending::Rows(Vec::new())));
        self.reads.clear();
        Ok(())
    }
}

fn in_place(key: &str) -> Error {
    invalid(format!("{key} can only be replaced as a whole; {IN_PLACE_HINT}"))
        .because(reasons::READ_ONLY, &[])
}

fn inserted_bytes(views: &Views) -> usize {
    let rows = views.all.values().flat_map(|view| view.inserted());
    rows.map(RecordBatch::get_array_memory_size).sum()
}

impl QuerySession {
    /// Adds rows to a table of the session's draft.
    pub(super) async fn insert(
        &self,
        (key, table): (&str, &mut SavedView),
        listed: &[String],
        source: &Source,
    ) -> Result<(), Error> {
        let (names, types) = table.declared(key)?;
        let width = match source {
            Source::Values(values) => values.columns.len(),
            Source::Query(sql) => self.plan(sql).await?.plan().schema().fields().len(),
        };
        let targets = if listed.is_empty() { &names[..width.min(names.len())] } else { listed };
        for (at, column) in targets.iter().enumerate() {
            if !names.contains(column) {
                return Err(invalid(format!("column {column} of {key} does not exist")));
            } else if targets[..at].contains(column) {
                return Err(invalid(format!("column {column} is specified more than once")));
            }
        }
        if targets.len() != width {
            let count = targets.len();
            return Err(invalid(format!("INSERT has {width} values for {count} columns")));
        }
        let position = |at: usize| targets.iter().position(|target| *target == names[at]);
        let stored = format!("gold.{}", quote::identifier(key));
        let values = match source {
            Source::Values(values) => values,
            Source::Query(sql) => {
                if self.has_rows(&format!("SELECT 1 FROM {stored}")).await? {
                    return Err(in_place(key));
                }
                let own: Vec<_> = (0..width).map(|at| format!("c{at}")).collect();
                let from = format!("FROM ({sql}) AS v ({})", own.join(", "));
                table.sql = select(&names, &types, |at| Some(own[position(at)?].clone()), &from);
                table.pending = Some(Pending::Query);
                return Ok(());
            }
        };
        let (mut rows, mut bytes) = (table.inserted().to_vec(), inserted_bytes(&*self.views()?));
        let own: Vec<_> = (0..names.len()).map(|at| format!("c{at}")).collect();
        let texts = vec!["text".to_owned(); names.len()];
        if !matches!(table.pending, Some(Pending::Rows(_))) {
            let column = |at: usize| Some(quote::identifier(&names[at]));
            let sql = select(&own, &texts, column, &format!("FROM {stored}"));
            rows = self.texts(self.plan(&sql).await?, &mut bytes).await?;
            if let Some(own) = &mut table.table {
                own.seeds_query = rows.iter().any(|batch| batch.num_rows() > 0)
                    && (table.pending == Some(Pending::Query)
                        || own.seed.as_ref().is_none_or(|seed| seed.starts_with(QUERY_SEED)));
            }
        }
        let (mut session, batch, from) =
            (self.clone(), values.batch()?, format!("FROM {INSERTED}"));
        session.scope.views.inserted = Some(Relation::from_batches(batch.schema(), vec![batch])?);
        let value = |at: usize| Some(values.expression(position(at)?, &types[at]));
        let sql = select(&own, &texts, value, &from);
        let planned = session.plan(&sql).await?;
        if let Some(own) = &mut table.table {
            own.seeds_query |= !session.tables_of(&planned)?.is_empty();
        }
        rows.extend(session.texts(planned, &mut bytes).await?);
        table.sql = select(&names, &types, |at| Some(own[at].clone()), &from);
        table.pending = Some(Pending::Rows(rows));
        table.reads.clear();
        Ok(())
    }

    /// Returns whether a query has a row.
    pub(super) async fn has_rows(&self, sql: &str) -> Result<bool, Error> {
        Ok(self.collect(&format!("{sql} LIMIT 1")).await?.iter().any(|rows| rows.num_rows() > 0))
    }

    /// Collects the rows of a query, and adds their size to `bytes`.
    async fn texts(&self, planned: Planned, bytes: &mut usize) -> Result<Vec<RecordBatch>, Error> {
        let (mut all, mut result) = (Vec::new(), self.run(planned).await?);
        while let Some(batch) = result.try_next().await? {
            let batch = uniform(&batch).map_err(|e| invalid(e.to_string()))?;
            *bytes += batch.get_array_memory_size();
            if *bytes > MAX_INSERTED_BYTES {
                let message = format!(
                    "the tables that a transaction inserts into are limited to \
                     {MAX_INSERTED_BYTES} bytes; use `lakewright load`"
                );
                return Err(Error::new(ErrorCode::ResourceExhausted, message));
            }
            all.push(batch);
        }
        Ok(all)
    }
}

/// Gives the results of different queries the same schema, and frees their unused capacity.
fn uniform(batch: &RecordBatch) -> Result<RecordBatch, ArrowError> {
    let mut columns = Vec::new();
    for (at, column) in batch.columns().iter().enumerate() {
        let texts = cast(column, &DataType::Utf8)?;
        let mut texts: StringArray = texts.as_string::<i32>().iter().collect();
        texts.shrink_to_fit();
        columns.push((format!("c{at}"), Arc::new(texts) as ArrayRef, true));
    }
    RecordBatch::try_from_iter_with_nullable(columns)
}
