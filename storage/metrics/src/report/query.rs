//! The query that answers a block under a reader's period and filters.

use lakewright_proto::{Error, invalid, quote};

use super::{Block, NONE, Report, Show};
use crate::question::OVER_TIME;
use crate::question::{Bound, Dates, Field, Filter, Measure, Outline, Period, Question, Sort};
use crate::{Calendar, Format, Grain, ORDER, Order};

/// The length of a trend, which ends with the period of its figure.
const TREND_MONTHS: i32 = 12;
const NO_PERIOD: &str = "Not limited to the period";
const AS_OF_TODAY: &str = "As of today, not of the chosen period";

/// What a reader has chosen for a whole report.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Selection {
    /// The period of the blocks that have none of their own.
    pub dates: Dates,
    /// The chosen values of the report's filters.
    pub filters: Vec<Filter>,
    /// The instant as of which metrics are read, or none for the present.
    pub known_at: Vec<String>,
    /// Whether `dates` also replaces the blocks' own periods, as at the end of a month.
    pub replaces_periods: bool,
}

/// How to answer a block.
#[derive(Clone, Debug)]
pub struct BlockQuery {
    /// The query. That of a question has the columns of [`Bound::statement`].
    pub sql: String,
    /// The time zone in which `sql` must run, unless any will do.
    pub zone: Option<String>,
    /// The question, unless the block has `sql` or `table`.
    pub bound: Option<Bound>,
    /// A figure's first metric over time.
    pub trend: Option<Bound>,
    /// The days that are read. They are whole periods if the figures have no days.
    pub dates: Dates,
    /// The most rows to show. If there are more, the query returns at least one of them.
    pub limit: Option<usize>,
    /// The parts of the selection that do not apply. They must be shown with the answer.
    pub notices: Vec<String>,
}

fn during(range: &str) -> Dates {
    Dates { range: range.to_owned(), ..Dates::default() }
}

/// Returns the column of an entry of `order`, and whether it descends, if that is stated.
pub(super) fn sort_key(key: &str) -> (&str, Option<bool>) {
    match key.trim().rsplit_once(' ') {
        Some((name, word)) if word.eq_ignore_ascii_case("desc") => (name.trim(), Some(true)),
        Some((name, word)) if word.eq_ignore_ascii_case("asc") => (name.trim(), Some(false)),
        _ => (key.trim(), None),
    }
}

fn directed(sql: &str, descends: Option<bool>) -> String {
    format!("{sql} {} NULLS LAST", if descends == Some(true) { "DESC" } else { "ASC" })
}

impl Selection {
    /// Fails if the dates are invalid, which a block without a time dimension would not report.
    pub fn check(&self, calendar: &Calendar) -> Result<(), Error> {
        self.dates.days(calendar).map(drop)
    }
}

impl BlockQuery {
    /// Asks for the parts of a figure that has a trend: its first metric over its own dates.
    pub fn breakdown(&self) -> Result<Option<Bound>, Error> {
        let with_dates = |question: Question| Question { dates: self.dates.clone(), ..question };
        self.trend.as_ref().map(|trend| trend.with(with_dates)).transpose()
    }
}

impl Report {
    /// Returns what applies until the reader chooses.
    pub fn selection(&self) -> Selection {
        Selection { dates: during(&self.period), ..Selection::default() }
    }

    /// Applies a period, unless it is empty, and filters as in [`Question::filtered`].
    pub fn select<T: AsRef<str>>(&self, period: &str, filters: &[T]) -> Result<Selection, Error> {
        let filters = Question::default().filtered(filters).filters;
        if let Some(other) = filters.iter().find(|filter| !self.filters.contains(&filter.dimension))
        {
            let title = &self.title;
            let name = &other.dimension;
            return Err(invalid(match self.filters.join(", ").as_str() {
                "" => format!("the report {title} has no filters"),
                all => format!("{name} is not a filter of the report {title}; available: {all}"),
            }));
        }
        let dates = match period {
            "" => during(&self.period),
            NONE => Dates::default(),
            period => during(period),
        };
        Ok(Selection { dates, filters, ..Selection::default() })
    }
}

impl Block {
    /// Lists the answer to a question. Without dates, it follows the report's period.
    pub fn of_question(title: &str, question: &Question) -> Result<Self, Error> {
        if question.comparison.is_some() || !question.known_at.is_empty() {
            return Err(invalid("a report cannot have a comparison or an earlier instant"));
        }
        let period = match &question.dates {
            Dates { range, from, to } if from.is_empty() && to.is_empty() => range.clone(),
            // Both are days, or both are months.
            Dates { from, to, .. } if !from.is_empty() && from.len() == to.len() => {
                format!("{from}..{to}")
            }
            dates => match dates.limits()? {
                [Some(from), Some(to)] => format!("{from}..{to}"),
                _ => return Err(invalid("choose a period, or both a first and a last day")),
            },
        };
        let filters = question.filters.iter().map(|f| (f.dimension.clone(), f.values.clone()));
        Ok(Self {
            title: title.to_owned(),
            metrics: question.metrics.clone(),
            by: question.by.clone(),
            filters: filters.collect(),
            conditions: question.conditions.clone(),
            period,
            ..Self::default()
        })
    }

    /// Returns the block's own question, unless it has `sql` or `table`.
    pub fn question(&self) -> Option<Question> {
        (!self.metrics.is_empty()).then(|| Question {
            by: self.by.clone(),
            filters: self.own_filters(),
            conditions: self.conditions.clone(),
            dates: self.dates(&Selection::default()),
            ..Question::of(&self.metrics)
        })
    }

    /// Returns a block that is blank only if the source of this one has never had data. A blank
    /// answer alone does not show that, because its period or filters may select nothing.
    pub fn probe(&self) -> Self {
        let whole = Self { title: self.title.clone(), period: NONE.to_owned(), ..Self::default() };
        if self.metrics.is_empty() {
            let Self { show, sql, table, by, .. } = self.clone();
            return Self { show, sql, table, by, limit: Some(1), ..whole };
        }
        // A balance can have returned to zero.
        let by = vec![OVER_TIME.to_owned()];
        Self { metrics: self.metrics.clone(), by, omits_zeros: true, limit: Some(1), ..whole }
    }

    /// Names the time that an answer covers, as in "last month". It is empty if nothing limits the
    /// block or its report, or if a notice says that the block ignores the period.
    pub fn period_words(
        &self,
        query: &BlockQuery,
        selection: &Selection,
        calendar: &Calendar,
    ) -> String {
        if query.dates != Dates::default() || selection.dates == Dates::default() {
            return query.dates.words(calendar);
        }
        if query.notices.iter().any(|notice| [NO_PERIOD, AS_OF_TODAY].contains(&notice.as_str())) {
            return String::new();
        }
        let has_history = match &query.bound {
            Some(ask) => ask.grain().is_some() && !ask.metrics[0].is_balance,
            None => !self.time.is_empty(),
        };
        if has_history { "all time" } else { "as of today" }.to_owned()
    }

    /// Returns the heading and the format of a column. A question has an outline.
    pub fn field(&self, name: &str, outline: Option<&Outline>) -> Field {
        let of_budget = outline.filter(|_| self.show == Show::Budget);
        let mut field = match of_budget {
            Some(outline) => super::budget::field(name, outline),
            None => outline.unwrap_or(&Outline::default()).field(name),
        };
        if let Some(column) = self.columns.iter().find(|column| column.name == name) {
            if !column.label.is_empty() {
                field.label.clone_from(&column.label);
            }
            field.format = Format::parse(&column.format).ok().or(field.format);
        }
        field
    }

    /// Returns the query of a block that has `metrics`.
    pub fn ask(&self, outline: Outline, selection: &Selection) -> Result<BlockQuery, Error> {
        let unbound = self.question().ok_or_else(|| invalid("the block has no metrics"))?;
        let block_question = unbound.bind(outline)?;
        let mut question = block_question.question.clone();
        let mut notices = Vec::new();
        question.known_at.clone_from(&selection.known_at);
        question.dates = self.dates(selection);
        if self.period.is_empty()
            && block_question.grain().is_none()
            && question.dates != Dates::default()
        {
            question.dates = Dates::default();
            notices.push(NO_PERIOD.to_owned());
        }
        for filter in &selection.filters {
            if block_question.allows(&filter.dimension) {
                narrow(&mut question, filter);
            } else {
                notices.push(self.unfiltered(filter, Some(&block_question.outline)));
            }
        }
        let mut bound = question.bind(block_question.outline)?;
        let today = bound.outline.calendar.today();
        notices.extend(self.as_of_today(&bound.outline.calendar, selection));
        notices.extend(bound.widening(today));
        if let Some(whole) = bound.widened(today) {
            bound.question.dates = whole;
        }
        let values = bound.metrics.iter().map(|metric| metric.name.clone());
        let measures = Vec::from_iter(values.chain(bound.metrics.iter().map(Measure::missing)));
        let keys = Vec::from_iter(self.zeros_last(&bound).into_iter().chain(self.keys(&bound)?));
        let mut sql = bound.select_groups(&measures, &self.having(&bound), &keys)?;
        sql.extend(self.limit.map(|limit| format!("\nLIMIT {}", limit + 1)));
        let trend = self.trend_of(&bound, selection)?;
        let dates = bound.question.dates.clone();
        Ok(BlockQuery {
            sql,
            zone: None,
            bound: Some(bound),
            trend,
            dates,
            limit: self.limit,
            notices,
        })
    }

    /// Returns the query of a block that has `sql` or `table`.
    pub fn select(&self, calendar: &Calendar, selection: &Selection) -> Result<BlockQuery, Error> {
        let mut dates = self.dates(selection);
        let mut notices = Vec::new();
        if self.time.is_empty() && dates != Dates::default() {
            dates = Dates::default();
            notices.push(NO_PERIOD.to_owned());
        }
        notices.extend(self.as_of_today(calendar, selection));
        // A row of a month belongs to all of its days, whichever of them the column has.
        if self.time == Grain::Month.name()
            && let Some(whole) = dates.widened(Grain::Month, calendar, calendar.today())
        {
            notices.push(whole.widening_notice(Grain::Month, calendar));
            dates = whole;
        }
        let day = format!("CAST({} AS DATE)", quote::identifier(&self.time));
        let limits = [">=", "<="].into_iter().zip(dates.days(calendar)?);
        let mut conditions =
            Vec::from_iter(limits.filter_map(|(op, sql)| Some(format!("{day} {op} {}", sql?))));
        let (shared, others): (Vec<_>, Vec<_>) = selection
            .filters
            .iter()
            .partition(|filter| self.dimensions.contains(&filter.dimension));
        notices.extend(others.into_iter().map(|filter| self.unfiltered(filter, None)));
        for Filter { dimension, values } in self.own_filters().iter().chain(shared) {
            let any = values.iter().map(|value| Filter::equals(dimension, value.as_deref()));
            conditions.push(format!("({})", Vec::from_iter(any).join(" OR ")));
        }
        conditions.extend(self.conditions.iter().map(|sql| format!("({sql}\n)")));
        if !selection.known_at.is_empty() {
            notices.push("Shows the data as it is known now".to_owned());
        }
        let sql = self.rows(&conditions);
        let zone = Some(calendar.zone.clone());
        Ok(BlockQuery { sql, zone, bound: None, trend: None, dates, limit: self.limit, notices })
    }

    /// Removes the groups that are selected only for their counts of omitted rows. Returns whether
    /// there were any. They come last, so no other row is then beyond the limit.
    pub fn drop_zeros(&self, query: &BlockQuery, rows: &mut Vec<Vec<Option<String>>>) -> bool {
        let Some(bound) = query.bound.as_ref().filter(|_| self.omits_zeros) else { return false };
        let is_zero =
            |value: &Option<String>| value.as_ref().is_some_and(|v| v.parse() == Ok(0.0_f64));
        let count = rows.len();
        let keys = bound.question.by.len();
        rows.retain(|row| {
            keys == 0 || !row.iter().skip(keys).take(bound.metrics.len()).all(is_zero)
        });
        rows.len() < count
    }

    /// Returns `sql` without a final semicolon.
    pub(super) fn statement(&self) -> &str {
        self.sql.trim().trim_end_matches(';')
    }

    fn rows(&self, conditions: &[String]) -> String {
        // Only a query can be in parentheses.
        let query = format!("({}\n)", self.statement());
        let mut sql = match self.sql.is_empty() {
            true => format!("SELECT * FROM {}", self.table),
            // A subquery would lose its order.
            false if conditions.is_empty() && self.order.is_empty() => return query,
            false => format!("SELECT * FROM {query} AS block"),
        };
        let keys = self.order.iter().map(|key| sort_key(key));
        let keys = Vec::from_iter(keys.map(|(name, way)| directed(&quote::identifier(name), way)));
        sql.extend(
            (!conditions.is_empty()).then(|| format!("\nWHERE {}", conditions.join(" AND "))),
        );
        sql.extend((!keys.is_empty()).then(|| format!("\nORDER BY {}", keys.join(", "))));
        sql.extend(self.limit.map(|limit| format!("\nLIMIT {}", limit + 1)));
        sql
    }

    fn own_filters(&self) -> Vec<Filter> {
        let all = self.filters.clone().into_iter();
        all.map(|(dimension, values)| Filter { dimension, values }).collect()
    }

    fn dates(&self, selection: &Selection) -> Dates {
        match self.period.as_str() {
            NONE => Dates::default(),
            period if period.is_empty() || selection.replaces_periods => selection.dates.clone(),
            period => during(period),
        }
    }

    /// Returns the notice of a block without a period on a page about the past.
    fn as_of_today(&self, calendar: &Calendar, selection: &Selection) -> Option<String> {
        let today = calendar.today();
        let [_, last] = selection.dates.bounds(calendar, today)?;
        (self.period == NONE && last? < today).then(|| AS_OF_TODAY.to_owned())
    }

    fn unfiltered(&self, filter: &Filter, outline: Option<&Outline>) -> String {
        format!("Not filtered by {}", self.field(&filter.dimension, outline).label)
    }

    /// A group whose rows are omitted stays, so that they are still counted.
    fn having(&self, bound: &Bound) -> String {
        let remains = |metric: &Measure| {
            format!(
                "{} <> 0 OR MEASURE({}) > 0",
                metric.sql(),
                quote::identifier(&metric.missing())
            )
        };
        Vec::from_iter(bound.metrics.iter().filter(|_| self.omits_zeros).map(remains)).join(" OR ")
    }

    /// Returns the sort key that keeps those groups from displacing others under a limit.
    fn zeros_last(&self, bound: &Bound) -> Option<String> {
        let zeros = bound.metrics.iter().map(|metric| format!("{} = 0", metric.sql()));
        let key = format!("CASE WHEN {} THEN 1 ELSE 0 END", Vec::from_iter(zeros).join(" AND "));
        self.omits_zeros.then_some(key)
    }

    /// Returns the keys of `ORDER BY`. The dimensions follow, so that a limit is repeatable.
    fn keys(&self, bound: &Bound) -> Result<Vec<String>, Error> {
        if self.order.is_empty() {
            return Ok(bound.sorted(Sort::Ranked));
        }
        let mut keys = Vec::new();
        let mut rest = bound.question.by.clone();
        for (name, descends) in self.order.iter().map(|key| sort_key(key)) {
            require_column(bound, "order", name)?;
            rest.retain(|other| other != name);
            keys.push(match (bound.outline.metric(name), bound.outline.style(name).order) {
                (Some(metric), _) => directed(&metric.sql(), descends),
                _ if descends.is_none() => bound.order(name),
                (None, Some(Order::Listed(_))) => {
                    let position = quote::identifier(&format!("{name}{ORDER}"));
                    directed(&format!("min({position})"), descends)
                }
                (None, _) => directed(&quote::identifier(name), descends),
            });
        }
        keys.extend(rest.iter().map(|name| bound.order(name)));
        Ok(keys)
    }

    fn trend_of(&self, bound: &Bound, selection: &Selection) -> Result<Option<Bound>, Error> {
        if self.show != Show::Figure || self.trend == NONE || bound.grain().is_none() {
            return Ok(None);
        }
        let calendar = &bound.outline.calendar;
        let today = calendar.today();
        let last_day = bound.question.dates.bounds(calendar, today).and_then(|[_, last]| last);
        let last = Period::containing(Grain::Month, last_day.unwrap_or(today).min(today));
        let range = match self.trend.is_empty() || selection.replaces_periods {
            true => last.shifted(1 - TREND_MONTHS).through(last).name(),
            false => self.trend.clone(),
        };
        let over_time = |mut question: Question| {
            question.metrics.truncate(1);
            question.grouped_by(OVER_TIME).during(&range)
        };
        bound.with(over_time).map(Some)
    }
}

/// Adds a filter. Values of one dimension are alternatives, so only the common ones remain.
fn narrow(question: &mut Question, filter: &Filter) {
    match question.filters.iter_mut().find(|existing| existing.dimension == filter.dimension) {
        None => question.filters.push(filter.clone()),
        Some(existing) if existing.values.iter().any(|value| filter.values.contains(value)) => {
            existing.values.retain(|value| filter.values.contains(value));
        }
        Some(_) => {
            let values = filter.values.iter();
            let any = values.map(|value| Filter::equals(&filter.dimension, value.as_deref()));
            question.conditions.push(Vec::from_iter(any).join(" OR "));
        }
    }
}

/// Fails unless the answer to a question has a column.
pub(super) fn require_column(bound: &Bound, key: &str, name: &str) -> Result<(), Error> {
    let metrics = bound.metrics.iter().map(|metric| metric.name.as_str());
    let all = Vec::from_iter(bound.question.by.iter().map(String::as_str).chain(metrics));
    match all.contains(&name) {
        true => Ok(()),
        false => Err(invalid(format!(
            "`{key}`: there is no column {name}; available: {}",
            all.join(", ")
        ))),
    }
}
