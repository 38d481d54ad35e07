//! The days that a question reads, including ranges that move with the current date.

use chrono::NaiveDate;
use lakewright_proto::{Error, invalid, quote};

use super::{Bound, Comparison, Dates, Period, Question};
use crate::calendar::Grain::{self, Day, FiscalQuarter, FiscalYear, Month, Quarter, Year};
use crate::calendar::{Calendar, Span};

/// Consecutive periods, counted from the current one.
#[derive(Clone, Copy, Debug)]
pub struct Range {
    /// The name in a question.
    pub name: &'static str,
    /// The length of a period.
    pub unit: Grain,
    first: i32,
    last: i32,
}

const fn range(name: &'static str, unit: Grain, first: i32, last: i32) -> Range {
    Range { name, unit, first, last }
}

/// All named ranges.
pub const RANGES: [Range; 16] = [
    range("last_30_days", Day, -29, 0),
    range("this_month", Month, 0, 0),
    range("last_month", Month, -1, -1),
    range("this_quarter", Quarter, 0, 0),
    range("last_quarter", Quarter, -1, -1),
    range("last_12_months", Month, -11, 0),
    range("this_year", Year, 0, 0),
    range("last_year", Year, -1, -1),
    range("this_fiscal_quarter", FiscalQuarter, 0, 0),
    range("last_fiscal_quarter", FiscalQuarter, -1, -1),
    range("this_fiscal_year", FiscalYear, 0, 0),
    range("last_fiscal_year", FiscalYear, -1, -1),
    range("next_30_days", Day, 0, 29),
    range("next_90_days", Day, 0, 89),
    range("next_quarter", Quarter, 1, 1),
    range("next_12_months", Month, 0, 11),
];

impl Range {
    pub(super) fn named(name: &str) -> Option<Self> {
        RANGES.into_iter().find(|range| range.name == name)
    }

    /// Returns the ranges to offer for figures whose shortest period is `grain`.
    pub fn offered(grain: Grain, calendar: &Calendar) -> impl Iterator<Item = Self> + use<> {
        let has_fiscal_year = calendar.is_fiscal();
        let fits = move |range: &Self| has_fiscal_year || !range.unit.is_fiscal();
        RANGES.into_iter().filter(move |range| range.unit >= grain).filter(fits)
    }

    /// Returns the SQL for the first and the last day, so that a saved query moves too.
    fn sql(self, calendar: &Calendar) -> [String; 2] {
        let unit = self.unit.name().trim_start_matches("fiscal_");
        let (length, step) = match self.unit.span() {
            Span::Days(length) => (length as i32, "day"),
            Span::Months(length) => (length as i32, "month"),
        };
        let now = format!("now() AT TIME ZONE {}", quote::literal(&calendar.zone));
        let offset = calendar.offset(self.unit) as i32;
        let current = match offset {
            0 => format!("date_trunc('{unit}', {now})"),
            _ => format!("date_trunc('{unit}', ({now}) - INTERVAL '{offset} month')"),
        };
        let start = |at: i32| {
            format!("CAST({current} + INTERVAL '{} {step}' AS DATE)", at * length + offset)
        };
        [start(self.first), format!("{} - 1", start(self.last + 1))]
    }

    fn on(self, today: NaiveDate, calendar: &Calendar) -> Period {
        let current = Period::around(self.unit, today, calendar);
        current.shifted(self.first).through(current.shifted(self.last))
    }
}

/// Reads a day or a month, and returns its first and its last day. Empty text sets no limit.
fn limit(text: &str) -> Result<Option<[NaiveDate; 2]>, Error> {
    let text = text.trim();
    if text.is_empty() {
        return Ok(None);
    }
    let period = Period::parse(text, &Calendar::default()).ok();
    match period.filter(|period| [Day, Month].contains(&period.grain) && !text.contains("..")) {
        Some(period) => Ok(Some(period.days())),
        None => Err(invalid(format!("{text:?} is not a date such as 2026-03-31"))),
    }
}

impl Dates {
    /// Returns the first day of `from` and the last day of `to`.
    pub(crate) fn limits(&self) -> Result<[Option<NaiveDate>; 2], Error> {
        let from = limit(&self.from)?.map(|[first, _]| first);
        let to = limit(&self.to)?.map(|[_, last]| last);
        if let Some((from, to)) = from.zip(to).filter(|(from, to)| from > to) {
            let [from, to] = [from, to].map(|day| Period::starting(Day, day).label());
            return Err(invalid(format!("the period starts on {from}, after it ends on {to}")));
        }
        Ok([from, to])
    }

    /// Returns the range, unless it is absent or moves.
    fn fixed(&self, calendar: &Calendar) -> Result<Option<Period>, Error> {
        if self.range.is_empty() || Range::named(&self.range).is_some() {
            return Ok(None);
        }
        let names = RANGES.map(|range| range.name).join(", ");
        let period = Period::parse(&self.range, calendar);
        period.map(Some).map_err(|e| invalid(format!("{}, or one of {names}", e.message)))
    }

    /// Returns the first and the last day, if they are limited, or `None` for invalid dates.
    pub fn bounds(&self, calendar: &Calendar, today: NaiveDate) -> Option<[Option<NaiveDate>; 2]> {
        let [from, to] = self.limits().ok()?;
        let moving = Range::named(&self.range).map(|range| range.on(today, calendar));
        let range = self.fixed(calendar).ok()?.or(moving).map(Period::days);
        Some([from.or(range.map(|days| days[0])), to.or(range.map(|days| days[1]))])
    }

    /// Returns the SQL for the first and the last day, if they are limited.
    pub(crate) fn days(&self, calendar: &Calendar) -> Result<[Option<String>; 2], Error> {
        let period = self.fixed(calendar)?;
        let limits = self.limits()?;
        let literal = |day: NaiveDate| format!("DATE '{day}'");
        let moving = Range::named(&self.range).map(|range| range.sql(calendar));
        let range = moving.or(period.map(|period| period.days().map(literal)));
        Ok([0, 1]
            .map(|at: usize| limits[at].map(literal).or(range.as_ref().map(|sql| sql[at].clone()))))
    }

    /// Returns the whole periods of a grain that the dates touch, if those have more days.
    pub fn widened(&self, grain: Grain, calendar: &Calendar, today: NaiveDate) -> Option<Self> {
        let asked = self.bounds(calendar, today)?;
        let [first, last] = asked.map(|day| Some(Period::around(grain, day?, calendar)));
        let covered = [first.map(Period::start), last.map(|period| period.days()[1])];
        if covered == asked {
            return None;
        }
        let [from, to] = covered.map(|day| day.map(|day| day.to_string()).unwrap_or_default());
        Some(match first.zip(last) {
            Some((first, last)) => Self { range: first.through(last).name(), ..Self::default() },
            None => Self { range: String::new(), from, to },
        })
    }

    /// Says that these dates are read in place of shorter ones.
    pub(crate) fn widening_notice(&self, grain: Grain, calendar: &Calendar) -> String {
        let start = if self.range.is_empty() { "the time " } else { "" };
        let period = self.words(calendar);
        format!(
            "Covers {start}{period}, because the figures exist only for whole {}s",
            grain.name()
        )
    }
}

impl Bound {
    /// Returns the range, unless it is absent or moves.
    fn fixed_period(&self) -> Result<Option<Period>, Error> {
        self.question.dates.fixed(&self.outline.calendar)
    }

    /// Returns that range if no day limits it and the metrics have its grain.
    fn selected_period(&self) -> Result<Option<Period>, Error> {
        let is_whole = self.question.dates.limits()? == [None; 2];
        Ok(self.fixed_period()?.filter(|period| is_whole && self.allows(period.grain.name())))
    }

    /// Returns the conditions that select the periods which the dates touch.
    pub(super) fn date_conditions(&self) -> Result<Vec<String>, Error> {
        let dates = &self.question.dates;
        if *dates == Dates::default() {
            return Ok(Vec::new());
        }
        if let Some(period) = self.selected_period()? {
            return Ok(vec![period.condition()]);
        }
        let Some(grain) = self.grain().map(Grain::name) else {
            return Err(invalid("a period requires metrics that have a time dimension"));
        };
        let [from, to] = dates.days(&self.outline.calendar)?;
        let from = from.map(|day| format!("{grain} >= CAST(date_trunc('{grain}', {day}) AS DATE)"));
        Ok(from.into_iter().chain(to.map(|day| format!("{grain} <= {day}"))).collect())
    }

    /// Returns the period that the dates select, if they have an end or began before today.
    pub fn period(&self, today: NaiveDate) -> Result<Option<Period>, Error> {
        let dates = &self.question.dates;
        let fixed = self.fixed_period()?;
        let [from, to] = dates.limits()?;
        if self.selected_period()?.is_some() {
            return Ok(fixed);
        }
        let calendar = &self.outline.calendar;
        let moving = Range::named(&dates.range).map(|range| range.on(today, calendar));
        let is_fiscal =
            |period: &Period| period.grain.is_fiscal() && self.allows(period.grain.name());
        if from.or(to).is_none() && moving.as_ref().is_some_and(is_fiscal) {
            return Ok(moving);
        }
        let range = fixed.or(moving).map(Period::days);
        let days = match [from.or(range.map(|days| days[0])), to.or(range.map(|days| days[1]))] {
            [Some(from), to] => [from, to.unwrap_or(today)],
            [None, Some(to)] => [Period::containing(Month, to).start(), to],
            [None, None] => return Ok(None),
        };
        let covering = |grain: Grain| {
            Period::containing(grain, days[0]).through(Period::containing(grain, days[1]))
        };
        let grains =
            [Year, Quarter, Month, Day].into_iter().filter(|grain| self.allows(grain.name()));
        let periods: Vec<Period> = grains.map(covering).collect();
        let exact = periods.iter().find(|period| period.days() == days);
        Ok(exact.or(periods.last()).copied().filter(|_| days[0] <= days[1]))
    }

    /// Returns the dates that are read, if they have more days than those of the question because
    /// the metrics have no finer period.
    pub fn widened(&self, today: NaiveDate) -> Option<Dates> {
        if self.selected_period().ok()?.is_some() {
            return None;
        }
        self.question.dates.widened(self.grain()?, &self.outline.calendar, today)
    }

    /// Returns the notice for [`Self::widened`].
    pub fn widening(&self, today: NaiveDate) -> Option<String> {
        Some(self.widened(today)?.widening_notice(self.grain()?, &self.outline.calendar))
    }

    /// Asks why the first metric changed in the question's period, under the same filters.
    pub fn compared(&self, today: NaiveDate) -> Result<Question, Error> {
        let mut question = self.question.clone();
        let mut to = self.period(today)?;
        for filter in &self.question.filters {
            let Some(grain) = Grain::by_name(&filter.dimension) else { continue };
            let days =
                filter.values.iter().flatten().filter_map(|text| self.first_day(grain, text));
            let ends =
                [days.clone().min(), days.max()].map(|day| Some(Period::starting(grain, day?)));
            to = ends[0].zip(ends[1]).map(|(first, last)| first.through(last)).or(to);
            question = question.without(&filter.dimension);
        }
        question.metrics.truncate(1);
        question.by.retain(|name| self.outline.is_group(name));
        let to = to.map(Period::name).unwrap_or_default();
        let comparison = Some(Comparison { from: String::new(), to });
        Ok(Question { dates: Dates::default(), comparison, ..question })
    }

    /// Reads a value of a time dimension, which is a date or a period such as `2026-03`.
    pub(super) fn first_day(&self, grain: Grain, text: &str) -> Option<NaiveDate> {
        let period = Period::parse(text, &self.outline.calendar).ok()?;
        ([grain, Day].contains(&period.grain) && !text.contains("..")).then_some(period.start())
    }
}
