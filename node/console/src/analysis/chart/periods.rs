//! Finds the periods of a time axis that have no rows.

use chrono::{DateTime, Datelike as _, NaiveDate};
use lakewright_metrics::question::Period;
use lakewright_metrics::{Grain, Span};

const DAY: f64 = 86_400.0;

/// Returns the seconds between consecutive periods at most, or `None` if the times are instants.
/// Without a grain in the column's name, it is the shortest one that fits, so no gap is bridged.
pub(super) fn longest_step(column: &str, times: &[f64]) -> Option<f64> {
    if times.iter().any(|time| time % DAY != 0.0) {
        return None;
    }
    let start_months = |shift: f64| {
        times.iter().all(|time| {
            DateTime::from_timestamp((time + shift) as i64, 0).is_some_and(|at| at.day() == 1)
        })
    };
    let days = match Grain::by_name(column).map(Grain::span) {
        Some(Span::Days(days)) => days,
        Some(Span::Months(months)) => 31 * months,
        None if start_months(0.0) || start_months(DAY) => 31,
        None if times.iter().all(|time| (time - times[0]) % (7.0 * DAY) == 0.0) => 7,
        None => 1,
    };
    Some(f64::from(days) * DAY)
}

/// Returns the first day of each period from the earliest of `days` to the latest, unless there are
/// more than `most` or the days do not all start one.
pub(crate) fn all_periods(column: &str, days: &[NaiveDate], most: usize) -> Option<Vec<NaiveDate>> {
    let grain = Grain::by_name(column).unwrap_or_else(|| {
        if days.iter().all(|day| day.day() == 1) { Grain::Month } else { Grain::Day }
    });
    let first = Period::starting(grain, *days.iter().min()?);
    let last = *days.iter().max()?;
    let starts = (0..).map(|steps| first.shifted(steps).start());
    let all = Vec::from_iter(starts.take(most + 1).take_while(|day| *day <= last));
    let is_complete = all.len() <= most && days.iter().all(|day| all.binary_search(day).is_ok());
    is_complete.then_some(all)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn yearly_rows_are_consecutive_only_on_a_yearly_axis() {
        let step = |column: &str, days: [f64; 2]| {
            longest_step(column, &days.map(|day| day * DAY)).map(|step| step / DAY)
        };
        assert_eq!(
            ["year", "month", "m"].map(|name| step(name, [0.0, 365.0])),
            [372.0, 31.0, 31.0].map(Some)
        );
        assert_eq!(
            [[30.0, 58.0], [4.0, 18.0], [4.0, 9.0], [4.0, 4.5]].map(|days| step("at", days)),
            [Some(31.0), Some(7.0), Some(1.0), None]
        );
    }
}
