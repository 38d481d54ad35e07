//! Business periods, such as `2026-Q1`, and the conditions that select them.

use chrono::{Datelike as _, Days, Months, NaiveDate, TimeDelta, Weekday};
use lakewright_proto::{Error, invalid};

use crate::calendar::{Calendar, Grain, Span};
use crate::style::Format;

/// Consecutive periods of one grain, by their first days.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Period {
    /// The length of each.
    pub grain: Grain,
    first: NaiveDate,
    last: NaiveDate,
    /// The months by which the year starts after January. It is 0 unless the grain is fiscal.
    offset: u32,
}

/// Returns the format that names a fiscal period by its first day, as in "FY2027 Q1".
pub(super) fn fiscal_format(grain: Grain, offset: u32) -> Format {
    Format::fiscal(if grain == Grain::FiscalYear { "FYyyyy" } else { "FYyyyy Qq" }, offset + 1)
}

impl Period {
    /// Reads a period's name.
    pub fn parse(text: &str, calendar: &Calendar) -> Result<Self, Error> {
        let (first, last) = text.split_once("..").unwrap_or((text, text));
        match (single(first, calendar), single(last, calendar)) {
            (Some((grain, first)), Some((other, last))) if grain == other && first <= last => {
                Ok(Self { grain, first, last, offset: calendar.offset(grain) })
            }
            _ => Err(invalid(format!(
                "invalid period {text:?}; use a form such as 2026, 2026-Q1, 2026-03, 2026-W10, \
                 2026-03-02, 2026-01..2026-06, FY2027 or FY2027-Q1"
            ))),
        }
    }

    /// Returns the period with this first day. A fiscal one needs [`Self::around`] for its label.
    pub fn starting(grain: Grain, day: NaiveDate) -> Self {
        Self { grain, first: day, last: day, offset: 0 }
    }

    /// Returns the period that has a day. The grain must not be fiscal.
    pub fn containing(grain: Grain, day: NaiveDate) -> Self {
        let first = match grain.span() {
            Span::Days(n) => day - Days::new((day.weekday().num_days_from_monday() % n).into()),
            Span::Months(n) => day - Days::new(day.day0().into()) - Months::new(day.month0() % n),
        };
        Self::starting(grain, first)
    }

    /// Like [`Self::containing`], for any grain.
    pub fn around(grain: Grain, day: NaiveDate, calendar: &Calendar) -> Self {
        let offset = calendar.offset(grain);
        let first = Self::containing(grain, day - Months::new(offset)).first + Months::new(offset);
        Self { grain, first, last: first, offset }
    }

    /// Extends the period to the end of a later one of the same grain.
    pub fn through(self, later: Self) -> Self {
        Self { last: later.last, ..self }
    }

    /// Moves the period forward by a number of its grain, or back if that is negative.
    pub fn shifted(self, steps: i32) -> Self {
        let shift = |day: NaiveDate| match self.grain.span() {
            Span::Days(n) => day + TimeDelta::days(i64::from(steps) * i64::from(n)),
            Span::Months(n) if steps < 0 => day - Months::new(n * steps.unsigned_abs()),
            Span::Months(n) => day + Months::new(n * steps.unsigned_abs()),
        };
        Self { first: shift(self.first), last: shift(self.last), ..self }
    }

    /// Returns the text that [`Self::parse`] reads.
    pub fn name(self) -> String {
        let pattern = match self.grain {
            Grain::Day => "%F",
            Grain::Week => "%G-W%V",
            Grain::Month => "%Y-%m",
            Grain::Quarter => "%Y-Q%q",
            Grain::Year => "%Y",
            Grain::FiscalQuarter => "fiscal_quarter=%F",
            Grain::FiscalYear => "fiscal_year=%F",
        };
        self.written("..", |day| day.format(pattern).to_string())
    }

    /// Returns the period in words.
    pub fn label(self) -> String {
        let pattern = match self.grain {
            Grain::Day => "%-d %B %Y",
            Grain::Week => "week %-V of %G",
            Grain::Month => "%B %Y",
            Grain::Quarter => "Q%q %Y",
            Grain::Year => "%Y",
            Grain::FiscalQuarter | Grain::FiscalYear => {
                let format = fiscal_format(self.grain, self.offset);
                return self.written(" to ", |day| format.apply(&day.to_string()));
            }
        };
        self.written(" to ", |day| day.format(pattern).to_string())
    }

    fn written(self, separator: &str, write: impl Fn(NaiveDate) -> String) -> String {
        let mut ends = Vec::from([self.first, self.last].map(write));
        ends.dedup();
        ends.join(separator)
    }

    /// Returns the first day.
    pub fn start(self) -> NaiveDate {
        self.first
    }

    /// Returns the period of the same length that ends before this one.
    pub fn previous(self) -> Self {
        let months = |day: NaiveDate| day.year().unsigned_abs() * 12 + day.month();
        let back = |day: NaiveDate| match self.grain.span() {
            Span::Days(n) => day - (self.last - self.first) - Days::new(n.into()),
            Span::Months(n) => day - Months::new(months(self.last) - months(self.first) + n),
        };
        Self { first: back(self.first), last: back(self.last), ..self }
    }

    /// Returns the first day after the period.
    pub fn end(self) -> NaiveDate {
        match self.grain.span() {
            Span::Days(n) => self.last + Days::new(n.into()),
            Span::Months(n) => self.last + Months::new(n),
        }
    }

    /// Returns the first and the last day.
    pub fn days(self) -> [NaiveDate; 2] {
        [self.first, self.end() - Days::new(1)]
    }

    /// Returns the SQL condition that selects it.
    pub fn condition(self) -> String {
        let grain = self.grain.name();
        let first = self.first;
        let last = self.last;
        match first == last {
            true => format!("{grain} = '{first}'"),
            false => format!("{grain} BETWEEN '{first}' AND '{last}'"),
        }
    }
}

fn single(text: &str, calendar: &Calendar) -> Option<(Grain, NaiveDate)> {
    if let Some((grain, day)) = text.split_once('=') {
        let grain = Grain::by_name(grain)?;
        let (_, day) = of_calendar_year(day)?;
        let (Grain::FiscalQuarter | Grain::FiscalYear, Span::Months(length)) =
            (grain, grain.span())
        else {
            return None;
        };
        let offset = day.month() + 12 - calendar.fiscal_year_starts;
        return (day.day() == 1 && offset.is_multiple_of(length)).then_some((grain, day));
    }
    if let Some(name) = text.strip_prefix("FY").or(text.strip_prefix("fy")) {
        // A fiscal year has the number of the calendar year in which it ends.
        let lead = Months::new((12 - calendar.offset(Grain::FiscalYear)) % 12);
        return match of_calendar_year(name)? {
            (Grain::Year, day) => Some((Grain::FiscalYear, day - lead)),
            (Grain::Quarter, day) => Some((Grain::FiscalQuarter, day - lead)),
            _ => None,
        };
    }
    of_calendar_year(text)
}

fn of_calendar_year(text: &str) -> Option<(Grain, NaiveDate)> {
    let (year, rest) = text.split_at_checked(4)?;
    let year = i32::from(year.parse::<u16>().ok()?);
    let month = |month: u32| NaiveDate::from_ymd_opt(year, month, 1);
    let number = |from: usize| rest.get(from..)?.parse::<u8>().ok().map(u32::from);
    Some(match rest.as_bytes() {
        [] => (Grain::Year, month(1)?),
        [b'-', b'Q' | b'q', _] => (Grain::Quarter, month((number(2)? * 3).checked_sub(2)?)?),
        [b'-', b'W' | b'w', ..] => {
            (Grain::Week, NaiveDate::from_isoywd_opt(year, number(2)?, Weekday::Mon)?)
        }
        [b'-', _, _] => (Grain::Month, month(number(1)?)?),
        [b'-', ..] => (Grain::Day, text.parse().ok()?),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::{Calendar, Period};

    #[test]
    fn the_previous_period_has_the_same_length() {
        let calendar = Calendar { fiscal_year_starts: 2, ..Calendar::default() };
        let previous =
            |text: &str| Period::parse(text, &calendar).ok().map(|p| p.previous().condition());
        for (text, expected) in [
            ("2026", "year = '2025-01-01'"),
            ("2026-Q1", "quarter = '2025-10-01'"),
            ("2026-W01", "week = '2025-12-22'"),
            ("2026-02..2026-04", "month BETWEEN '2025-11-01' AND '2026-01-01'"),
            ("2024-03-01..2024-03-02", "day BETWEEN '2024-02-28' AND '2024-02-29'"),
            ("fiscal_quarter=2026-02-01", "fiscal_quarter = '2025-11-01'"),
            ("FY2027-Q1", "fiscal_quarter = '2025-11-01'"),
            ("FY2027", "fiscal_year = '2025-02-01'"),
        ] {
            assert_eq!(previous(text).as_deref(), Some(expected));
        }
        for text in
            ["", "2026-Q0", "2026-13", "2026..2025", "2026..2026-03", "fiscal_year=2026-05-01"]
        {
            assert_eq!(previous(text), None, "{text}");
        }
    }
}
