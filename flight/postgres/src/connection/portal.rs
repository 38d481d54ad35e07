//! Portals, which are bound statements and cursors. An open result holds one batch at a time.

use std::borrow::Cow;
use std::time::{Duration, Instant};

use arrow::array::RecordBatch;
use futures::TryStreamExt as _;
use lakewright_flight::{BoundQuery, MeteredStream, SqlSession};
use lakewright_query::activity::Statement;

use crate::error::{Result, SqlState};
use crate::statement::command::{Command, Direction};
use crate::values::columns::{Column, Formats};

/// Bounds on the rows that are encoded at a time.
const CHUNK_ROWS: usize = 1_024;
const CHUNK_BYTES: usize = 1 << 20;

pub(super) struct Portal {
    pub(super) action: Action,
    /// `None` if the statement returns no rows.
    pub(super) columns: Option<Vec<Column>>,
    pub(super) formats: Formats,
    /// Whether it outlives its transaction.
    pub(super) is_held: bool,
    /// Its position in the order of creation, by which a rollback finds the portals to close.
    pub(super) number: u64,
    /// Its statement, between `Bind` and the first `Execute`.
    pub(super) statement: Option<Statement>,
}

pub(super) enum Action {
    Query {
        cursor: Cursor,
        tag: Cow<'static, str>,
    },
    /// `None` once it has run.
    Other(Option<Command>),
}

enum Source {
    Planned(Box<BoundQuery>),
    Running(Box<MeteredStream>),
    /// The result of `RETURNING`.
    Computed(std::vec::IntoIter<RecordBatch>),
    Finished,
    Expired,
}

/// A position in the result of a query, which starts when the first row is requested.
pub(super) struct Cursor {
    source: Source,
    unread: Option<RecordBatch>,
    chunk_rows: usize,
    position: usize,
    opened: Instant,
}

impl Cursor {
    pub(super) fn new(query: BoundQuery) -> Self {
        Self::on(Source::Planned(Box::new(query)))
    }

    pub(super) fn of_rows(batches: Vec<RecordBatch>) -> Self {
        Self::on(Source::Computed(batches.into_iter()))
    }

    fn on(source: Source) -> Self {
        Self { source, unread: None, chunk_rows: CHUNK_ROWS, position: 0, opened: Instant::now() }
    }

    /// Returns up to `limit` rows, or `None` at the end or if `limit` is zero.
    pub(super) async fn next(
        &mut self,
        session: &SqlSession,
        limit: usize,
    ) -> Result<Option<RecordBatch>> {
        if limit == 0 {
            return Ok(None);
        }
        loop {
            if let Some(batch) = self.unread.take().filter(|batch| batch.num_rows() > 0) {
                let count = batch.num_rows().min(limit).min(self.chunk_rows);
                self.unread = Some(batch.slice(count, batch.num_rows() - count));
                self.position += count;
                // Encoding shares its threads with other connections. A lookup would only be delayed.
                if self.position > 1 {
                    tokio::task::yield_now().await;
                }
                return Ok(Some(batch.slice(0, count)));
            }
            match std::mem::replace(&mut self.source, Source::Finished) {
                Source::Planned(query) => {
                    self.source = Source::Running(Box::new(session.run(*query).await?))
                }
                Source::Running(mut rows) => {
                    let Some(batch) = rows.try_next().await? else { return Ok(None) };
                    session.check_access()?;
                    self.refill(batch, Source::Running(rows));
                }
                Source::Computed(mut batches) => {
                    let Some(batch) = batches.next() else { return Ok(None) };
                    self.refill(batch, Source::Computed(batches));
                }
                Source::Finished => return Ok(None),
                Source::Expired => {
                    return Err(SqlState::QUERY_CANCELED.error(
                        "the cursor has expired; fetch faster or increase flight.query_timeout",
                    ));
                }
            }
        }
    }

    fn refill(&mut self, batch: RecordBatch, rest: Source) {
        let chunks = batch.get_array_memory_size() / CHUNK_BYTES + 1;
        self.chunk_rows = (batch.num_rows() / chunks).clamp(1, CHUNK_ROWS);
        self.unread = Some(batch);
        self.source = rest;
    }

    /// Discards up to `limit` rows and returns their number.
    pub(super) async fn skip(&mut self, session: &SqlSession, limit: usize) -> Result<usize> {
        let mut count = 0;
        while let Some(batch) = self.next(session, limit - count).await? {
            count += batch.num_rows();
        }
        Ok(count)
    }

    /// Returns how many rows a `FETCH` skips and how many it then returns.
    pub(super) fn distance(&self, direction: Direction) -> Result<(usize, usize)> {
        use Direction::{Absolute, Forward, Relative};
        match direction {
            Forward(0) | Relative(0) | Absolute(0) if self.position == 0 => Ok((0, 0)),
            Forward(count @ 1..) => Ok((0, count)),
            Relative(count @ 1..) => Ok((count - 1, 1)),
            Absolute(row) if row > self.position => Ok((row - self.position - 1, 1)),
            _ => Err(SqlState::PREREQUISITE_STATE.error("cursor can only scan forward")),
        }
    }

    /// Frees the query's slot until it needs another batch.
    pub(super) fn suspend(&mut self) {
        if let Source::Running(rows) = &mut self.source {
            rows.release();
        }
    }

    /// Releases the query's memory if it is older than `lifetime`.
    pub(super) fn expire(&mut self, lifetime: Duration) {
        if self.opened.elapsed() > lifetime && !matches!(self.source, Source::Finished) {
            self.source = Source::Expired;
            self.unread = None;
        }
    }
}
