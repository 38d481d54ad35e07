//! Explains the change of a metric between two instants.
//!
//! A **line** of an explanation is a row, balance or distinct value whose contribution changed, and
//! its **cause** is the kind of change behind it.
//!
//! The formula is split into [`terms`] that are sums over rows. [`compare`] evaluates each term per
//! row at both instants, and [`trace`] follows the largest differences to their source [`records`].

mod compare;
mod figure;
mod moves;
mod plans;
mod records;
mod subject;
mod terms;
pub mod text;
mod trace;

use arrow::compute::kernels::cast_utils::string_to_datetime;
pub use bigdecimal::BigDecimal;
pub(crate) use figure::Figure;
use futures::future::BoxFuture;
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_actors::services::Services;
use lakewright_metrics::question::Omission;
use lakewright_metrics::{Calendar, Definitions, LACKS_RATE};
use lakewright_proto::{Error, ErrorCode, Layer, boxed};
use lakewright_query::QuerySession;
pub(crate) use plans::Plans;
use subject::Subject;
use terms::Term;
pub use text::difference;

use crate::chain::Round;

/// Why a row's contribution changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cause {
    /// The source added or updated a record.
    Source,
    /// A record is dated before the first instant, but arrived after it.
    LateRecord,
    /// A record is dated before the first instant, at which its table was still empty.
    FirstSync,
    /// The source deleted a record.
    Deletion,
    /// A looked-up or joined row changed.
    Lookup,
    /// The table was rebuilt from Bronze.
    Rebuild,
    /// The change would have happened without new data for the row.
    Time,
    /// An exchange rate was added or corrected.
    Rates,
    /// The Silver rows that changed cannot be identified.
    Unknown,
}

impl Cause {
    const ALL: [Self; 9] = [
        Self::Source,
        Self::LateRecord,
        Self::Deletion,
        Self::Lookup,
        Self::Rebuild,
        Self::Time,
        Self::Rates,
        Self::FirstSync,
        Self::Unknown,
    ];

    fn is_in_data(self) -> bool {
        !matches!(self, Self::Time | Self::Rates)
    }

    /// Returns the name shown to users.
    pub fn name(self) -> &'static str {
        match self {
            Self::Source => "source",
            Self::LateRecord => "late record",
            Self::Deletion => "deletion",
            Self::Lookup => "lookup",
            Self::Rebuild => "rebuild",
            Self::Time => "time",
            Self::Rates => "exchange rate",
            Self::FirstSync => "first sync",
            Self::Unknown => "unknown",
        }
    }
}

/// The source record of a Silver row.
#[derive(Clone, Debug)]
pub struct Record {
    /// The Silver table.
    pub table: String,
    /// The scope of the row's key.
    pub scope: String,
    /// The row's key.
    pub key: String,
    /// The Bronze address. For a deleted row, it is that of its last version.
    pub address: String,
    /// `None` if the row did not change.
    pub cause: Option<Cause>,
    /// Prefers changes to columns that are read, then the model's own table, then later commits.
    rank: (bool, bool, u64),
}

/// A row, balance or distinct value whose contribution changed.
#[derive(Clone, Debug)]
pub struct Line {
    /// The identifying columns and their values.
    pub key: Vec<(String, Option<String>)>,
    /// The contribution at the first instant.
    pub before: Option<BigDecimal>,
    /// The contribution at the second instant.
    pub after: Option<BigDecimal>,
    /// Their difference.
    pub amount: BigDecimal,
    /// The cause of the latest relevant change.
    pub cause: Cause,
    /// The most relevant source records.
    pub records: Vec<Record>,
    /// The encoded key.
    id: String,
    /// Its rows in the model at both instants.
    rows: [Vec<text::Row>; 2],
}

/// The change of one part of a metric, such as a numerator.
#[derive(Clone, Debug, Default)]
pub struct PartChange {
    /// The part's expression.
    pub expression: String,
    /// Whether the lines and the remainder add up to the change.
    pub additive: bool,
    /// The value at the first instant.
    pub before: Option<String>,
    /// The value at the second instant.
    pub after: Option<String>,
    /// The largest changes, in descending order.
    pub lines: Vec<Line>,
    /// The number of lines beyond the limit.
    pub remaining: u64,
    /// Their total amount.
    pub remainder: BigDecimal,
}

/// The change of a metric.
#[derive(Clone, Debug)]
pub struct Change {
    /// `MODEL.METRIC`.
    pub metric: String,
    /// The value at the first instant.
    pub before: Option<String>,
    /// The value at the second instant.
    pub after: Option<String>,
    /// Whether the values are floating-point numbers.
    pub is_float: bool,
    /// The parts of its formula.
    pub parts: Vec<PartChange>,
    /// Why a value is unknown. The values then have no difference, as a null otherwise is zero.
    pub lacking_rates: Vec<String>,
    /// Reasons why the values may be inexact.
    pub notices: Vec<String>,
}

/// The lake at two instants. A mart is read if its stored rows are those of the instant, and is
/// otherwise computed once for all explanations.
pub struct Period {
    session: QuerySession,
    marts: Round,
    since: i64,
    until: i64,
    before: QuerySession,
    pub(crate) after: QuerySession,
    /// Like `after`, but its plans show the inputs of all marts.
    unstored: QuerySession,
    /// The data of `before` with the clock of `after`, and then also with its rates.
    trials: Vec<(Cause, QuerySession)>,
    changes: QuerySession,
    pub(crate) plans: Plans,
}

impl Period {
    /// Opens the sessions for two instants, in microseconds since 1970.
    #[boxed]
    pub async fn open(
        services: &Services,
        session: &QuerySession,
        since: i64,
        until: i64,
    ) -> Result<Self, Error> {
        let before = session.known_at(since)?;
        let after = session.known_at(until)?;
        if since > until {
            let message = "--since must not be later than --until, which defaults to now";
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        let marts = Round::open(services, session, None, until).await?;
        let unchanged = marts.exact(session, since, None)?;
        let aged = session.known_at_with_clock(since, until)?.with_current(unchanged.clone())?;
        let mut trials = vec![(Cause::Time, aged.clone())];
        if session.rates_differ(since, until)? {
            trials.push((Cause::Rates, aged.with_rates_at(until)?));
        }
        Ok(Self {
            session: session.clone(),
            since,
            until,
            before: before.with_current(unchanged)?,
            after: after.with_current(marts.exact(session, until, None)?)?,
            unstored: after,
            marts,
            trials,
            changes: session.changes_between(since, until)?,
            plans: Plans::default(),
        })
    }

    /// Explains a metric under SQL conditions, with at most `limit` lines for each part.
    pub fn explain<'a>(
        &'a self,
        definitions: &'a Definitions,
        metric: &'a str,
        filters: &'a [String],
        limit: usize,
    ) -> BoxFuture<'a, Result<Change, Error>> {
        async move {
            let subject = Subject::new(self, definitions, metric, None, filters).await?;
            let total = subject.total_sql(&subject.metric.name);
            let before = self.figure(&self.before, &total).await?.value;
            let Figure { value: after, is_float } = self.figure(&self.after, &total).await?;
            let mut parts = Vec::new();
            let terms = terms::terms(&subject.metric.formula);
            let by_model: Vec<&[Term]> = terms.chunk_by(|a, b| a.model() == b.model()).collect();
            for terms in by_model {
                let other = match terms[0].model() {
                    None => None,
                    model => Some(
                        Box::pin(Subject::new(self, definitions, metric, model, filters)).await?,
                    ),
                };
                parts.extend(
                    Box::pin(self.parts(other.as_ref().unwrap_or(&subject), terms, limit)).await?,
                );
            }
            let metric = format!("{}.{}", subject.model.name, subject.metric.name);
            let mut notices = Vec::from_iter(self.before.history_notice()?);
            notices.extend(self.after.history_notice()?);
            let mut lacking_rates = Vec::new();
            // The lines add up only the amounts that have a rate.
            if before.is_none()
                && let Some(notice) = self.lacking_rate(&self.before, &subject, "before").await?
            {
                parts.iter_mut().for_each(|part: &mut PartChange| part.before = None);
                lacking_rates.push(notice);
            }
            if after.is_none()
                && let Some(notice) = self.lacking_rate(&self.after, &subject, "after").await?
            {
                parts.iter_mut().for_each(|part: &mut PartChange| part.after = None);
                lacking_rates.push(notice);
            }
            Ok(Change { metric, before, after, is_float, parts, lacking_rates, notices })
        }
        .boxed()
    }

    /// Says so if the metric is unknown in a session for lack of an exchange rate.
    async fn lacking_rate(
        &self,
        session: &QuerySession,
        subject: &Subject<'_>,
        side: &str,
    ) -> Result<Option<String>, Error> {
        if subject.metric.lacks_rate.is_none() {
            return Ok(None);
        }
        let sql = subject.total_sql(&format!("{}{LACKS_RATE}", subject.metric.name));
        let currency = Box::pin(self.value(session, &sql)).await?;
        Ok(currency.map(|code| {
            let code = Omission::list_currencies([&code]);
            format!("the value {side} is unknown without an exchange rate for {code}")
        }))
    }

    /// Explains terms of one model.
    async fn parts(
        &self,
        subject: &Subject<'_>,
        terms: &[Term],
        limit: usize,
    ) -> Result<Vec<PartChange>, Error> {
        let mut parts = Vec::new();
        for term in terms {
            parts.push(Box::pin(compare::compare(self, subject, term, limit)).await?);
        }
        let lines: Vec<_> = parts.iter_mut().flat_map(|part| &mut part.lines).collect();
        Box::pin(trace::trace(self, subject, lines)).await?;
        for (part, term) in parts.iter_mut().zip(terms) {
            Box::pin(compare::drop_bystanders(self, subject, term, &mut part.lines)).await?;
            part.lines.sort_by_cached_key(|line| std::cmp::Reverse(line.amount.abs()));
        }
        Ok(parts)
    }

    /// Returns the first value of a query.
    async fn value(&self, session: &QuerySession, sql: &str) -> Result<Option<String>, Error> {
        Ok(self.figure(session, sql).await?.value)
    }

    async fn figure(&self, session: &QuerySession, sql: &str) -> Result<Figure, Error> {
        let mut batches = session.run(self.plans.plan(session, sql).await?).await?;
        while let Some(batch) = batches.try_next().await? {
            if let Some(row) = text::rows(&batch)?.into_iter().next() {
                let is_float = batch
                    .schema_ref()
                    .fields()
                    .first()
                    .is_some_and(|f| f.data_type().is_floating());
                return Ok(Figure { value: row.into_iter().next().flatten(), is_float });
            }
        }
        Ok(Figure::default())
    }

    /// Returns the lake at the second instant, with one Silver table as it was at the first.
    fn without_changes_of(&self, table: &str) -> Result<QuerySession, Error> {
        let unchanged_session = self.session.known_at_except(self.until, table, self.since)?;
        unchanged_session.with_current(self.marts.exact(&self.session, self.until, Some(table))?)
    }

    fn has_changes(&self, table: &str) -> bool {
        self.changes.table_schema(Layer::Silver, &format!("{table}__changes")).is_ok()
    }
}

/// Parses a date or timestamp. Without an offset, it is in the calendar's time zone.
pub fn parse_instant(text: &str, calendar: &Calendar) -> Result<i64, Error> {
    let zone: chrono_tz::Tz = calendar.zone.parse().unwrap_or(chrono_tz::UTC);
    let parsed = string_to_datetime(&zone, text)
        .or_else(|_| string_to_datetime(&zone, &format!("{text}:00")));
    parsed.map(|at| at.timestamp_micros()).map_err(|_| {
        let message = format!(
            "invalid instant {text:?}; use a form such as 2026-03-02 or 2026-03-02T14:30:00Z"
        );
        Error::new(ErrorCode::InvalidArgument, message)
    })
}
