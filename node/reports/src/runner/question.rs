//! Answers one question, batch by batch, so that an answer can have any size.

use std::collections::BTreeMap;

use arrow::array::{AsArray as _, RecordBatch};
use arrow::compute::cast;
use arrow::datatypes::{DataType, Float64Type};
use futures::{StreamExt as _, TryStreamExt as _, stream};
use lakewright_metrics::question::{Bound, Filter, Measure, Sort};
use lakewright_proto::{Error, boxed};

use super::{MAX_BYTES, Runner};
use crate::notes::Notes;
use crate::rows::{Query, Rows, unreadable};

/// A question whose rows are being read. They have the keys, the metrics, and the number of rows
/// that each metric omits.
pub struct Answering {
    /// The question.
    pub ask: Bound,
    /// The statement.
    pub sql: String,
    /// Its columns and passport.
    pub query: Query,
    /// Whether a row beyond the limit has been seen.
    pub is_truncated: bool,
    runner: Runner,
    rows_left: usize,
    /// The omitted rows so far, by the name of their count.
    omitted: BTreeMap<String, f64>,
    notes: Notes,
}

impl Runner {
    /// Starts to answer a question. If some groups of a dimension are `named`, the others are
    /// combined, and the rows have the order of the names.
    #[boxed]
    pub async fn begin(
        &self,
        ask: &Bound,
        sort: Sort,
        named: &[Filter],
        max_rows: usize,
    ) -> Result<Answering, Error> {
        let counts = Vec::from_iter(ask.metrics.iter().map(Measure::missing));
        let values = ask.metrics.iter().map(|metric| metric.name.clone());
        let measures = Vec::from_iter(values.chain(counts.clone()));
        let sql = match named {
            [] => ask.select(&measures, sort)?,
            _ => ask.select_named(&measures, named)?,
        };
        let mut query = self.reader.query(&sql, None).await?;
        let mut notes = Notes::default();
        let mut is_truncated = false;
        notes.notices.extend(ask.widening(self.calendar.today()));
        if named.is_empty() && self.closed.may_replace(ask) {
            // It has one row for each period, so it fits in memory.
            let mut result = query.fetch(max_rows, MAX_BYTES).await?;
            self.closed.apply(ask, &mut result, &mut notes)?;
            is_truncated = result.is_truncated;
            let batches = stream::iter([Ok(result.batch())]).boxed();
            query = Query { schema: result.schema, passport: result.passport, batches };
        } else {
            notes.notices.extend(self.closed.replace(ask, &mut []).notices);
        }
        let omitted = counts.into_iter().map(|name| (name, 0.0)).collect();
        let rows_left = max_rows;
        Ok(Answering {
            sql,
            query,
            is_truncated,
            runner: self.clone(),
            ask: ask.clone(),
            rows_left,
            omitted,
            notes,
        })
    }

    /// Returns the whole answer to a question, up to a number of rows.
    #[boxed]
    pub async fn question(
        &self,
        ask: &Bound,
        sort: Sort,
        max_rows: usize,
    ) -> Result<(Rows, Notes), Error> {
        let mut answering = self.begin(ask, sort, &[], max_rows).await?;
        let mut batches = Vec::new();
        let mut bytes = 0;
        while bytes <= MAX_BYTES
            && let Some(batch) = answering.next_batch().await?
        {
            bytes += batch.get_array_memory_size();
            batches.push(Ok(batch));
        }
        answering.is_truncated |= bytes > MAX_BYTES;
        let whole = Query {
            schema: answering.query.schema.clone(),
            passport: answering.query.passport.clone(),
            batches: stream::iter(batches).boxed(),
        };
        let mut rows = whole.fetch(usize::MAX, usize::MAX).await?;
        rows.is_truncated = answering.is_truncated;
        Ok((rows, answering.finish().await?))
    }
}

impl Answering {
    /// Returns the next rows.
    #[boxed]
    pub async fn next_batch(&mut self) -> Result<Option<RecordBatch>, Error> {
        let Some(batch) = self.query.batches.try_next().await? else { return Ok(None) };
        if batch.num_rows() > self.rows_left {
            self.is_truncated = true;
            self.query.batches = stream::empty().boxed();
        }
        let batch = batch.slice(0, batch.num_rows().min(self.rows_left));
        self.rows_left -= batch.num_rows();
        for (name, total) in &mut self.omitted {
            let Some(column) = batch.column_by_name(name) else { continue };
            let counts = cast(column, &DataType::Float64).map_err(unreadable)?;
            *total += counts.as_primitive::<Float64Type>().iter().flatten().sum::<f64>();
        }
        Ok(Some(batch))
    }

    /// Returns the notes, once the rows have been read.
    #[boxed]
    pub async fn finish(self) -> Result<Notes, Error> {
        let Self { query, runner, ask, omitted, is_truncated, mut notes, .. } = self;
        // The next queries may need its slot.
        drop(query);
        let counted = ask.omissions(|name| omitted.get(name).copied().unwrap_or_default());
        runner.note_omissions(&ask, counted, is_truncated, &mut notes).await?;
        Ok(notes)
    }
}
