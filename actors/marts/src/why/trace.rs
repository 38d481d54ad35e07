//! Selects the Silver rows behind each line, and derives the line's cause from their changes.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use arrow::compute::cast;
use arrow_array::{RecordBatch, StringArray};
use futures::TryStreamExt as _;
use lakewright_proto::{Error, Layer};
use lakewright_query::{Planned, QuerySession};
use lakewright_storage::pack::Mart;

use super::records::{Selected, Selector, add_changed, add_unchanged};
use super::subject::{Base, Subject, silver_key};
use super::text::{self, Row, failed};
use super::{Cause, Line, Period};

/// Selected rows that are held before their changes are looked up.
const MAX_PENDING: usize = 100_000;
/// Maximum lines that are traced through a plan, which takes several queries for each.
const MAX_FOLLOWED_LINES: usize = 100;
/// Maximum Silver rows that are found in this way for one row of the model.
const MAX_FOLLOWED_ROWS: usize = 10_000;

struct Tracer<'a> {
    period: &'a Period,
    subject: &'a Subject<'a>,
    lines: Vec<&'a mut Line>,
    pending: BTreeMap<Selector, Selected>,
    /// Whether the mart's `explain` query has identified Silver rows.
    is_traceable: bool,
}

/// Sets the cause and the source records of each line.
pub(super) async fn trace<'a>(
    period: &'a Period,
    subject: &'a Subject<'a>,
    lines: Vec<&'a mut Line>,
) -> Result<(), Error> {
    let mut tracer =
        Tracer { period, subject, lines, pending: BTreeMap::new(), is_traceable: false };
    if let Base::Mart(pack, mart) = &subject.base {
        tracer.explain(&period.before.for_mart(pack, mart)?, mart, 0).await?;
        tracer.explain(&period.after.for_mart(pack, mart)?, mart, 1).await?;
    }
    if !tracer.is_traceable {
        let same: Vec<_> = subject.key.iter().map(|name| (name.clone(), name.clone())).collect();
        for table in &subject.inputs {
            let Ok(schema) = period.changes.table_schema(Layer::Silver, table) else { continue };
            // A part of the key would also select the rows of other lines.
            if subject.key.iter().all(|name| schema.column_with_name(name).is_some()) {
                tracer.select_by(table, &same, false);
            }
        }
        if !matches!(subject.base, Base::Silver) && !subject.key.is_empty() {
            tracer.flush().await?;
            // The amounts are still useful if their causes are unknown.
            if let Err(e) = Box::pin(tracer.follow_plan()).await {
                tracing::warn!(error = e.redacted(), "cannot trace the changed rows of a metric");
            }
        }
    }
    for join in subject.model.joins.iter().filter(|join| subject.words.contains(&join.table)) {
        tracer.select_by(&join.table, &join.on, true);
    }
    tracer.flush().await?;
    for line in tracer.lines.into_iter().filter(|line| line.cause.is_in_data()) {
        line.cause = match line.records.first().and_then(|record| record.cause) {
            Some(cause) => cause,
            None if matches!(subject.base, Base::Silver) => Cause::Time,
            // Quality results, dead letters and the audit log only grow.
            None if subject.reads_system => Cause::Source,
            None => Cause::Unknown,
        };
    }
    Ok(())
}

impl Tracer<'_> {
    /// Returns the rows of the model at one instant, each with its lines.
    fn rows(&self, side: usize) -> BTreeMap<Row, BTreeSet<usize>> {
        let mut rows: BTreeMap<Row, BTreeSet<usize>> = BTreeMap::new();
        for (i, line) in self.lines.iter().enumerate() {
            // A new Silver row can remove a row from a mart, and a deleted one can add it.
            let side = if line.rows[side].is_empty() { 1 - side } else { side };
            for row in &line.rows[side] {
                rows.entry(row.clone()).or_default().insert(i);
            }
        }
        rows
    }

    fn select(&mut self, selector: Selector, values: Row, lines: &BTreeSet<usize>) {
        self.pending.entry(selector).or_default().entry(values).or_default().extend(lines);
    }

    /// Selects the rows of `table` by pairs of one of its columns and a column of the model.
    fn select_by(&mut self, table: &str, on: &[(String, String)], is_joined: bool) {
        let columns = on.iter().map(|(column, _)| column.clone()).collect();
        let selector = Selector { table: table.to_owned(), columns, is_joined };
        let names = &self.subject.columns;
        let places: Vec<usize> = on
            .iter()
            .filter_map(|(_, column)| names.iter().position(|name| name == column))
            .collect();
        for (row, lines) in self.rows(0).into_iter().chain(self.rows(1)) {
            let values = places.iter().map(|i| row.get(*i).cloned().flatten()).collect();
            self.select(selector.clone(), values, &lines);
        }
    }

    /// Selects the rows that the mart's `explain` query returns.
    async fn explain(
        &mut self,
        session: &QuerySession,
        mart: &Mart,
        side: usize,
    ) -> Result<(), Error> {
        let rows = self.rows(side);
        let Some(sql) = mart.explain.as_ref().filter(|_| !rows.is_empty()) else { return Ok(()) };
        let mut keys = [silver_key(), vec!["_table".to_owned()]].concat();
        for table in &self.subject.inputs {
            keys.extend(session.primary_key(Layer::Silver, table)?);
        }
        let planned = session.plan(sql).await?.with_only(&keys)?;
        for (row, lines) in rows {
            let mut batches = session.run(self.bind(planned.clone(), mart, &row)?).await?;
            while let Some(batch) = batches.try_next().await? {
                self.select_explained(&batch, &lines)?;
                self.flush_if_full().await?;
            }
        }
        Ok(())
    }

    fn bind(&self, planned: Planned, mart: &Mart, row: &Row) -> Result<Planned, Error> {
        if mart.grain.is_empty() {
            return Ok(planned);
        }
        planned.bind_row(&self.typed_key(row)?, &mart.grain)
    }

    /// Returns the part of a row's key that is in the model's table, with that table's types.
    fn typed_key(&self, row: &Row) -> Result<RecordBatch, Error> {
        let mut columns = Vec::new();
        for (name, value) in self.subject.key.iter().zip(row) {
            let Ok(field) = self.subject.schema.field_with_name(name) else { continue };
            let value = StringArray::from(vec![value.as_deref()]);
            columns.push((name, cast(&value, field.data_type()).map_err(failed)?));
        }
        RecordBatch::try_from_iter(columns).map_err(failed)
    }

    /// Selects the rows behind the largest unexplained lines, as `explain cell` finds them.
    async fn follow_plan(&mut self) -> Result<(), Error> {
        let period = self.period;
        let subject = self.subject;
        let mut open: Vec<usize> = (0..self.lines.len()).collect();
        open.retain(|i| {
            let line = &self.lines[*i];
            !line.records.iter().any(|record| record.cause.is_some() || !line.cause.is_in_data())
        });
        open.sort_by_cached_key(|i| Reverse(self.lines[*i].amount.abs()));
        open.truncate(MAX_FOLLOWED_LINES);
        if open.is_empty() {
            return Ok(());
        }
        for (side, session) in [(0, &period.before), (1, &period.after)] {
            let (session, sql) = match &subject.base {
                Base::Mart(pack, mart) => (session.for_mart(pack, mart)?, mart.sql.as_str()),
                _ => (session.clone(), subject.table_sql.as_str()),
            };
            let planned = session.plan(sql).await?;
            for (row, lines) in self.rows(side) {
                if !open.iter().any(|line| lines.contains(line)) {
                    continue;
                }
                let key = self.typed_key(&row)?;
                let traced = session.trace(&planned, &key, MAX_FOLLOWED_ROWS).await?;
                for source_row in traced.rows {
                    self.select_key(
                        &source_row.table,
                        vec![Some(source_row.scope), Some(source_row.key)],
                        &lines,
                    );
                }
                self.flush_if_full().await?;
            }
        }
        Ok(())
    }

    fn select_key(&mut self, table: &str, key: Row, lines: &BTreeSet<usize>) {
        let table = table.trim_start_matches("silver.").to_owned();
        self.select(Selector { table, columns: silver_key(), is_joined: false }, key, lines);
    }

    /// Identifies explained rows by `_table` and their Silver key, or else by a primary key.
    fn select_explained(
        &mut self,
        batch: &RecordBatch,
        lines: &BTreeSet<usize>,
    ) -> Result<(), Error> {
        let project = |names: &[String]| {
            let places: Option<Vec<usize>> =
                names.iter().map(|name| batch.schema_ref().index_of(name).ok()).collect();
            batch.project(&places.filter(|places| !places.is_empty())?).ok()
        };
        if let Some(keys) = project(&[silver_key(), vec!["_table".to_owned()]].concat()) {
            self.is_traceable = true;
            for mut row in text::rows(&keys)? {
                let Some(table) = row.pop().flatten() else { continue };
                self.select_key(&table, row, lines);
            }
            return Ok(());
        }
        for table in self.subject.inputs.clone() {
            let primary = self.period.changes.primary_key(Layer::Silver, &table)?;
            let mut choices = [silver_key(), primary, vec!["_source_key".to_owned()]].into_iter();
            let Some((keys, columns)) = choices.find_map(|c| Some((project(&c)?, c))) else {
                continue;
            };
            self.is_traceable = true;
            let selector = Selector { table, columns, is_joined: false };
            for row in text::rows(&keys)? {
                self.select(selector.clone(), row, lines);
            }
        }
        Ok(())
    }

    async fn flush_if_full(&mut self) -> Result<(), Error> {
        if self.pending.values().map(Selected::len).sum::<usize>() >= MAX_PENDING {
            self.flush().await?;
        }
        Ok(())
    }

    async fn flush(&mut self) -> Result<(), Error> {
        let mut pending = std::mem::take(&mut self.pending);
        pending.retain(|selector, _| self.period.has_changes(&selector.table));
        for (selector, selected) in &pending {
            add_changed(self.period, self.subject, selector, selected, &mut self.lines).await?;
        }
        for (selector, selected) in &pending {
            add_unchanged(self.period, selector, selected, &mut self.lines).await?;
        }
        Ok(())
    }
}
