//! Calendar units and PostgreSQL-compatible arithmetic on microseconds since the Unix epoch, the
//! timestamp format of tables.

use arrow_buffer::IntervalMonthDayNano;
use chrono::{Datelike as _, Months, NaiveDate};
use datafusion::common::exec_datafusion_err;
use datafusion::error::DataFusionError;
use lakewright_proto::time::DAY_US;

/// Days from the start of the common era to the Unix epoch.
const TO_1970: i64 = 719_163;

/// The unit argument of a date or time function.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unit {
    /// A fixed length in microseconds, and the offset by which unit 0 precedes the epoch.
    Clock(i64, i64),
    /// A length in months.
    Calendar(i32),
}

/// The unit names of Redshift, Snowflake, Athena and DuckDB.
const UNITS: [(&[&str], Unit); 13] = [
    (
        &["us", "usec", "usecs", "microsec", "microsecs", "microsecond", "microseconds"],
        Unit::Clock(1, 0),
    ),
    (
        &["ms", "msec", "msecs", "millisec", "millisecs", "millisecond", "milliseconds"],
        Unit::Clock(1_000, 0),
    ),
    (&["s", "sec", "secs", "second", "seconds"], Unit::Clock(1_000_000, 0)),
    (&["m", "mi", "min", "mins", "minute", "minutes"], Unit::Clock(60_000_000, 0)),
    (&["h", "hh", "hr", "hrs", "hour", "hours"], Unit::Clock(3_600_000_000, 0)),
    (&["d", "dd", "day", "days"], Unit::Clock(DAY_US, 0)),
    // 1970 began on a Thursday, and weeks begin on Mondays.
    (&["w", "wk", "week", "weeks", "isoweek"], Unit::Clock(7 * DAY_US, 3 * DAY_US)),
    (&["mm", "mon", "mons", "month", "months"], Unit::Calendar(1)),
    (&["q", "qtr", "qtrs", "quarter", "quarters"], Unit::Calendar(3)),
    (&["y", "yy", "yyy", "yyyy", "yr", "yrs", "year", "years"], Unit::Calendar(12)),
    (&["dec", "decs", "decade", "decades"], Unit::Calendar(120)),
    (&["c", "cent", "cents", "century", "centuries"], Unit::Calendar(1_200)),
    (&["mil", "mils", "millennium", "millennia"], Unit::Calendar(12_000)),
];

impl Unit {
    /// Looks up a unit by name.
    pub(crate) fn named(name: &str) -> Option<Self> {
        let has_name = |names: &[&str]| names.iter().any(|n| n.eq_ignore_ascii_case(name));
        UNITS.iter().find(|(names, _)| has_name(names)).map(|(_, unit)| *unit)
    }

    /// Returns the ordinal of the unit that contains a timestamp.
    pub(crate) fn number(self, at: i64) -> Option<i64> {
        Some(match self {
            Self::Clock(length, before) => at.checked_add(before)?.div_euclid(length),
            Self::Calendar(months) => {
                let date = date(at)?;
                // Centuries and millennia start in year 1, not year 0.
                let since = if months < 1_200 { 0 } else { 12 };
                (i64::from(date.year()) * 12 + i64::from(date.month0()) - since)
                    .div_euclid(months.into())
            }
        })
    }
}

/// Returns the date of a timestamp.
pub(crate) fn date(at: i64) -> Option<NaiveDate> {
    day(at.div_euclid(DAY_US))
}

/// Converts days since the epoch to a date.
pub(crate) fn day(since_1970: i64) -> Option<NaiveDate> {
    NaiveDate::from_num_days_from_ce_opt(i32::try_from(since_1970.checked_add(TO_1970)?).ok()?)
}

/// Converts a date to days since the epoch.
pub(crate) fn days(date: NaiveDate) -> i64 {
    i64::from(date.num_days_from_ce()) - TO_1970
}

/// Adds months to a date, clamping to the end of the month.
pub(crate) fn shift_months(date: NaiveDate, months: i32) -> Option<NaiveDate> {
    let distance = Months::new(months.unsigned_abs());
    if months < 0 { date.checked_sub_months(distance) } else { date.checked_add_months(distance) }
}

/// Returns the last day of a date's month.
pub(crate) fn month_end(date: NaiveDate) -> Option<NaiveDate> {
    shift_months(date.with_day(1)?, 1)?.pred_opt()
}

/// Adds an interval to a timestamp: months first, then days, then time.
pub(crate) fn add_interval(at: i64, by: IntervalMonthDayNano) -> Option<i64> {
    let mut day = at.div_euclid(DAY_US);
    if by.months != 0 {
        day = days(shift_months(date(at)?, by.months)?);
    }
    let day = day.checked_add(by.days.into())?;
    day.checked_mul(DAY_US)?.checked_add(at.rem_euclid(DAY_US))?.checked_add(by.nanoseconds / 1_000)
}

pub(crate) fn timestamp_out_of_range() -> DataFusionError {
    exec_datafusion_err!("timestamp out of range")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adding_months_clamps_to_the_month_end() {
        let at = |y, m, d| NaiveDate::from_ymd_opt(y, m, d).map(|d| days(d) * DAY_US + 7);
        let month = |n| IntervalMonthDayNano::new(n, 0, 0);
        assert_eq!(at(2026, 1, 31).and_then(|t| add_interval(t, month(1))), at(2026, 2, 28));
        assert_eq!(at(2024, 3, 31).and_then(|t| add_interval(t, month(-1))), at(2024, 2, 29));
        assert_eq!(
            at(2026, 1, 31).and_then(|t| add_interval(t, IntervalMonthDayNano::new(1, 1, 0))),
            at(2026, 3, 1)
        );
        assert_eq!(
            at(1969, 12, 31).and_then(|t| add_interval(t, IntervalMonthDayNano::new(0, 0, 1_000))),
            at(1969, 12, 31).map(|t| t + 1)
        );
        assert_eq!(add_interval(0, month(i32::MAX)), None);
    }

    #[test]
    fn units_are_parsed_by_name() {
        assert_eq!(
            Unit::named("Weeks").and_then(|w| w.number(4 * DAY_US)),
            Some(1),
            "1970-01-05 was a Monday"
        );
        assert_eq!(Unit::named("week").and_then(|w| w.number(4 * DAY_US - 1)), Some(0));
        assert_eq!(
            (Unit::named("fortnight"), Unit::named("M")),
            (None, Some(Unit::Clock(60_000_000, 0)))
        );
    }
}
