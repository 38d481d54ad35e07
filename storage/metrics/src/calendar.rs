//! Time grains, spans and the tenant's calendar.

use std::fmt;

use chrono::{DateTime, NaiveDate, Utc};

/// The time zone and fiscal year of a tenant's metrics.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Calendar {
    /// A valid IANA time zone name.
    pub zone: String,
    /// The first month of the fiscal year, from 1 to 12.
    pub fiscal_year_starts: u32,
}

impl Default for Calendar {
    fn default() -> Self {
        Self { zone: "UTC".to_owned(), fiscal_year_starts: 1 }
    }
}

impl Calendar {
    /// Returns whether the fiscal year differs from the calendar year.
    pub fn is_fiscal(&self) -> bool {
        self.fiscal_year_starts != 1
    }

    /// Returns the number of months by which the periods of a grain start after January.
    pub(crate) fn offset(&self, grain: Grain) -> u32 {
        if grain.is_fiscal() { self.fiscal_year_starts.saturating_sub(1) } else { 0 }
    }

    /// Returns the local date.
    pub fn today(&self) -> NaiveDate {
        Utc::now().with_timezone(&self.zone.parse().unwrap_or(chrono_tz::UTC)).date_naive()
    }

    /// Returns the local date of an instant, in days since 1970.
    pub fn day_of(&self, instant: DateTime<Utc>) -> i32 {
        let local = instant.with_timezone(&self.zone.parse().unwrap_or(chrono_tz::UTC));
        local.naive_local().and_utc().timestamp().div_euclid(86_400) as i32
    }
}

/// A time dimension. Its value is the first day of the period.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Grain {
    /// A calendar day.
    Day,
    /// A week that starts on Monday.
    Week,
    /// A calendar month.
    Month,
    /// A calendar quarter.
    Quarter,
    /// A quarter of the fiscal year.
    FiscalQuarter,
    /// A calendar year.
    Year,
    /// A fiscal year.
    FiscalYear,
}

impl Grain {
    /// All grains, in column order.
    pub const ALL: [Self; 7] = [
        Self::Day,
        Self::Week,
        Self::Month,
        Self::Quarter,
        Self::Year,
        Self::FiscalQuarter,
        Self::FiscalYear,
    ];

    /// Returns the column name.
    pub fn name(self) -> &'static str {
        match self {
            Self::Day => "day",
            Self::Week => "week",
            Self::Month => "month",
            Self::Quarter => "quarter",
            Self::Year => "year",
            Self::FiscalQuarter => "fiscal_quarter",
            Self::FiscalYear => "fiscal_year",
        }
    }

    /// Returns the grain with this column name.
    pub fn by_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|grain| grain.name() == name)
    }

    /// Returns whether its periods follow the fiscal year.
    pub fn is_fiscal(self) -> bool {
        matches!(self, Self::FiscalQuarter | Self::FiscalYear)
    }

    /// Returns the length of one period.
    pub fn span(self) -> Span {
        match self {
            Self::Day => Span::Days(1),
            Self::Week => Span::Days(7),
            Self::Month => Span::Months(1),
            Self::Quarter | Self::FiscalQuarter => Span::Months(3),
            Self::Year | Self::FiscalYear => Span::Months(12),
        }
    }
}

/// A positive length of time. Weeks are stored as days, and quarters and years as months.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Span {
    /// Calendar days.
    Days(u32),
    /// Calendar months.
    Months(u32),
}

impl Span {
    /// Returns whether the span is a whole number of periods of `grain`.
    pub fn is_multiple_of(self, grain: Grain) -> bool {
        match (self, grain.span()) {
            (Self::Days(n), Self::Days(unit)) | (Self::Months(n), Self::Months(unit)) => {
                n.is_multiple_of(unit)
            }
            _ => grain == Grain::Day,
        }
    }
}

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (count, unit) = match *self {
            Self::Days(count) => (count, "day"),
            Self::Months(count) => (count, "month"),
        };
        write!(f, "{count} {unit}{}", if count == 1 { "" } else { "s" })
    }
}
