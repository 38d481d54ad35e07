//! Answers the blocks of a report concurrently. A block that fails does not affect the others.

use std::collections::HashMap;

use futures::{FutureExt as _, StreamExt as _, stream};
use lakewright_api::admin as pb;
use lakewright_metrics::MASKED_INPUT;
use lakewright_metrics::question::{Bound, Question, Sort};
use lakewright_metrics::report::{Block, BlockQuery, MAX_LIMIT, Selection, Show};
use lakewright_proto::{Error, ErrorCode, boxed};
use tokio::time::{Instant, timeout_at};

use super::{MAX_BYTES, Purpose, Runner};
use crate::answer::Answer;
use crate::look::number;
use crate::notes::Notes;
use crate::rows::Rows;
use crate::task::{Done, Outcome, Task};

/// The blocks of one report that run at once.
const CONCURRENT_BLOCKS: usize = 4;
/// The rows of a list that states no limit.
const LISTED_ROWS: usize = 1_000;
/// The periods of a trend that are read.
const MAX_TREND_PERIODS: usize = 400;
/// The bytes of all blocks that are sent in one message.
const MAX_MESSAGE_BYTES: usize = 48 << 20;

/// What the blocks of one run share.
struct Run {
    /// The most rows of a block, in place of the default.
    max_rows: Option<usize>,
    max_bytes: usize,
    deadline: Instant,
    /// The tables whose blocks are not run.
    empty_tables: Vec<String>,
}

/// Returns whether an error can mean that a viewer lacks a grant.
fn may_be_ungranted(e: &Error) -> bool {
    matches!(e.code, ErrorCode::PermissionDenied | ErrorCode::NotFound | ErrorCode::InvalidArgument)
}

/// Returns the query of a question's first metric and of its count of omitted rows.
fn first_metric(ask: &Bound) -> Result<String, Error> {
    let first = &ask.metrics[0];
    ask.select(&[first.name.clone(), first.missing()], Sort::Defined)
}

/// Returns whether a metric by two dimensions adds up to its totals by the first.
fn matches_totals(parts: &Rows, totals: &Rows) -> bool {
    let amount = |cell: Option<&str>| cell.and_then(number).unwrap_or_default();
    // The difference in each group, and the size that bounds its rounding error.
    let mut groups = HashMap::<Option<&str>, (f64, f64)>::new();
    for row in &parts.rows {
        let part = amount(row[2].as_deref());
        let group = groups.entry(row[0].as_deref()).or_default();
        group.0 += part;
        group.1 += part.abs();
    }
    for row in &totals.rows {
        if let Some(group) = groups.get_mut(&row[0].as_deref()) {
            group.0 -= amount(row[1].as_deref());
        }
    }
    groups.into_values().all(|(difference, size)| difference.abs() <= size * 1e-6)
}

impl Runner {
    /// Answers tasks, and returns them in their order. `max_rows` limits the rows of each.
    #[boxed]
    pub async fn run(&self, tasks: Vec<Task>, max_rows: Option<usize>) -> Result<Vec<Done>, Error> {
        let share = MAX_MESSAGE_BYTES / tasks.len().max(1);
        let skips_empty = self.purpose == Purpose::Headlines && !self.reader.is_viewer();
        let run = Run {
            max_rows,
            max_bytes: match self.purpose {
                Purpose::Rows => share,
                Purpose::Page | Purpose::Headlines => share.min(MAX_BYTES),
                Purpose::Download => MAX_BYTES,
            },
            deadline: Instant::now() + self.purpose.time(),
            empty_tables: if skips_empty { self.reader.empty_tables()? } else { Vec::new() },
        };
        let mut jobs = Vec::new();
        for (at, task) in tasks.into_iter().enumerate() {
            let job = self.settle(task, &run);
            jobs.push(async move { (at, job.await) }.boxed());
        }
        let running = stream::iter(jobs).buffer_unordered(CONCURRENT_BLOCKS);
        let mut results = running.collect::<Vec<_>>().boxed().await;
        results.sort_by_key(|(at, _)| *at);
        Ok(results.into_iter().map(|(_, done)| done).collect())
    }

    #[boxed]
    async fn settle(&self, task: Task, run: &Run) -> Done {
        let model = task.block.metrics.first().and_then(|name| self.reader.model(name).ok());
        let table = model.map(|model| model.table).unwrap_or_default();
        let mut cause = None;
        let outcome = match &task.gap {
            Some(gap) if gap.denied && !task.is_editable => Outcome::Withheld,
            Some(gap) => Outcome::Gap(gap.clone()),
            None if run.empty_tables.contains(&table) => Outcome::Waiting(table),
            None => match self.in_time(&task, run).await {
                Ok(answer) => Outcome::Answered(Box::new(answer)),
                Err(e) => self.outcome_of(cause.insert(e), &task, table).await,
            },
        };
        let mut done = Done { task, outcome, cause, has_source: false };
        let is_blank = done.answer().is_some() && !done.has_content();
        if is_blank && done.task.has_needs && self.purpose != Purpose::Download {
            let probed = timeout_at(run.deadline, self.has_source(&done.task.block)).await;
            done.has_source = matches!(probed, Ok(Ok(true)));
        }
        done
    }

    async fn in_time(&self, task: &Task, run: &Run) -> Result<Answer, Error> {
        timeout_at(run.deadline, self.answer(task, run)).await.unwrap_or_else(|_| {
            let message =
                format!("the report took more than {} seconds", self.purpose.time().as_secs());
            Err(Error::new(ErrorCode::ResourceExhausted, message))
        })
    }

    /// Decides what the error of a block means to its reader. `table` is that of its model.
    async fn outcome_of(&self, error: &Error, task: &Task, table: String) -> Outcome {
        if error.is(MASKED_INPUT) {
            return Outcome::Masked;
        }
        if !may_be_ungranted(error) {
            return Outcome::Failed(error.clone());
        }
        let is_viewer = self.reader.is_viewer();
        match self.unbuilt_mart(task, &table).await {
            Some(mart) if mart.error.is_empty() => Outcome::Waiting(format!("gold.{}", mart.name)),
            Some(mart) => {
                let message = format!("the build of {} failed", mart.name);
                Outcome::Failed(Error::new(ErrorCode::Unmet, message))
            }
            // A viewer cannot list the built marts.
            None if is_viewer && error.code == ErrorCode::NotFound && !table.is_empty() => {
                Outcome::Waiting(table)
            }
            None if is_viewer && !task.is_editable => Outcome::Withheld,
            None => Outcome::Failed(error.clone()),
        }
    }

    /// Returns a mart that a failed block names and that has never been built.
    async fn unbuilt_mart(&self, task: &Task, table: &str) -> Option<pb::Mart> {
        let marts = self.reader.marts().await.ok()?;
        let texts = [table, &task.block.table, &task.block.sql];
        let words =
            texts.iter().flat_map(|text| text.split(|c: char| !c.is_alphanumeric() && c != '_'));
        let words = Vec::from_iter(words);
        marts.into_iter().find(|m| m.built_at.is_none() && words.contains(&m.name.as_str()))
    }

    fn query_of(&self, block: &Block, selection: &Selection) -> Result<BlockQuery, Error> {
        let Some(first) = block.metrics.first() else {
            return block.select(&self.calendar, selection);
        };
        // The groups beyond the limit can omit rows too, and cost less than another query.
        let whole = Block { limit: None, ..block.clone() };
        whole.ask(self.reader.model(first)?.outline, selection)
    }

    /// Returns whether a block's source has data at all.
    #[boxed]
    async fn has_source(&self, block: &Block) -> Result<bool, Error> {
        let probe = block.probe();
        let query = self.query_of(&probe, &Selection::default())?;
        let running = self.reader.query(&query.sql, query.zone.as_deref()).await?;
        let result = running.fetch(LISTED_ROWS, MAX_BYTES).await?;
        Ok(!Answer::new(&probe, query, result, Notes::default())?.is_blank(&probe))
    }

    #[boxed]
    async fn answer(&self, task: &Task, run: &Run) -> Result<Answer, Error> {
        let block = &task.block;
        let default_limit = if block.show == Show::List { LISTED_ROWS } else { MAX_LIMIT };
        let shown = block.limit.into_iter().chain(run.max_rows).min().unwrap_or(default_limit);
        let query = self.query_of(block, &task.selection)?;
        if block.show == Show::Budget {
            return self.compare_with_budget(block, query, shown).await;
        }
        let max_rows = if query.bound.is_some() { shown.max(MAX_LIMIT) } else { shown };
        let running = self.reader.query(&query.sql, query.zone.as_deref()).await?;
        let mut result = running.fetch(max_rows, run.max_bytes).await?;
        let mut notes = Notes { notices: query.notices.clone(), ..Notes::default() };
        if let Some(ask) = &query.bound {
            self.closed.apply(ask, &mut result, &mut notes)?;
            let counted = ask.omissions(|name| result.total(name));
            self.note_omissions(ask, counted, result.is_truncated, &mut notes).await?;
        }
        result.drop_zeros(block, &query)?;
        result.is_truncated |= result.rows.len() > shown;
        result.rows.truncate(shown);
        let mut answer = Answer::new(block, query, result, notes)?;
        let is_drawn = matches!(self.purpose, Purpose::Page | Purpose::Headlines);
        if block.show == Show::Bars && is_drawn {
            answer.adds_up = self.adds_up(block, &answer).await.unwrap_or_default();
        }
        if self.purpose != Purpose::Rows {
            self.add_trend(&mut answer).await?;
        }
        Ok(answer)
    }

    #[boxed]
    async fn add_trend(&self, answer: &mut Answer) -> Result<(), Error> {
        // The rows of a sheet must be the parts of its figure.
        if self.purpose == Purpose::Download {
            answer.query.trend = answer.query.breakdown()?;
        }
        let Some(trend) = &answer.query.trend else { return Ok(()) };
        let mut periods = self.select(&first_metric(trend)?, MAX_TREND_PERIODS).await?;
        let mut notes = Notes::default();
        self.closed.apply(trend, &mut periods, &mut notes)?;
        if self.purpose == Purpose::Download {
            notes.notices.retain(|notice| !answer.notes.notices.contains(notice));
            answer.notes.notices.extend(notes.notices);
            answer.notes.has_closed_totals |= notes.has_closed_totals;
            let counted = trend.omissions(|name| periods.total(name));
            answer.trend_omissions = Some(self.omissions(trend, counted, false).await?);
        }
        answer.trend = Some(periods);
        Ok(())
    }

    /// Returns whether the series of bars are known to add up. A query does not reveal that, because
    /// a stored number can be a ratio. Nor do several metrics, of which one can include another.
    #[boxed]
    async fn adds_up(&self, block: &Block, answer: &Answer) -> Result<bool, Error> {
        let Some(ask) = &answer.query.bound else { return Ok(block.is_stacked) };
        let are_totals = ask.metrics.iter().all(|metric| metric.aggregate == "sum");
        let axis = match ask.question.by.as_slice() {
            [axis, _] if are_totals && !block.is_stacked => axis,
            _ => return Ok(are_totals && block.is_stacked),
        };
        // An outline does not distinguish a sum from a distinct count or a derived balance.
        let whole = ask.with(|question| Question { by: vec![axis.clone()], ..question })?;
        let totals = self.select(&first_metric(&whole)?, MAX_LIMIT).await?;
        Ok(matches_totals(&answer.result, &totals))
    }
}
