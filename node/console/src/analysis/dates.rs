//! The fields in which a reader enters the start and the end of a period.

use askama::Template;
use chrono::NaiveDate;
use lakewright_metrics::question::Dates;
use lakewright_metrics::{Calendar, Grain};

/// They take months if the figures have no days.
#[derive(Template)]
#[template(path = "analysis/parts/dates.html")]
pub(crate) struct DateFields {
    has_months: bool,
    from: String,
    to: String,
}

impl DateFields {
    /// `grain` is the shortest period that the figures have.
    pub fn new(dates: &Dates, grain: Grain, calendar: &Calendar) -> Self {
        let has_months = grain >= Grain::Month;
        let pattern = if has_months { "%Y-%m" } else { "%F" };
        // Each is read alone, so that dates in the wrong order stay in their fields.
        let read = |alone: Dates| alone.bounds(calendar, calendar.today()).unwrap_or_default();
        let [first, _] = read(Dates { from: dates.from.clone(), ..Dates::default() });
        let [_, last] = read(Dates { to: dates.to.clone(), ..Dates::default() });
        let write = |day: Option<NaiveDate>| {
            day.map(|day| day.format(pattern).to_string()).unwrap_or_default()
        };
        Self { has_months, from: write(first), to: write(last) }
    }

    pub fn unit(&self) -> &'static str {
        if self.has_months { "months" } else { "dates" }
    }
}
