//! Parses names, time spans and calendar settings.

use lakewright_storage::paths::is_identifier;

use crate::calendar::{Grain, Span};
use crate::definitions::{KNOWN_AT, SCHEMA};
use crate::formula::{At, Window};
use crate::style::Order;

/// The maximum length of `window` and `ago`.
const MAX_SPAN_YEARS: u32 = 100;

/// A table name with an optional schema.
#[derive(Clone, Debug)]
pub(crate) struct TableName {
    pub(crate) schema: Option<String>,
    pub(crate) name: String,
}

pub(crate) fn name(text: &str) -> Result<String, String> {
    if !is_identifier(text) || text.contains("__") {
        return Err(format!(
            "{text:?} is invalid; use at most 63 bytes of lower-case letters, digits and single \
             '_', starting with a letter"
        ));
    }
    if text == KNOWN_AT || Grain::by_name(text).is_some() {
        return Err(format!("{text} is reserved for a time dimension"));
    }
    Ok(text.to_owned())
}

pub(super) fn table(text: &str) -> Result<TableName, String> {
    let (schema, name) = text.split_once('.').map_or((None, text), |(s, name)| (Some(s), name));
    if schema == Some(SCHEMA) {
        return Err("a model cannot read another model; use that model's table".to_owned());
    }
    if !schema.is_none_or(is_identifier) || name.is_empty() || name.contains([' ', '"', '(']) {
        return Err(format!("expected TABLE or SCHEMA.TABLE without quotes, found {text:?}"));
    }
    Ok(TableName { schema: schema.map(str::to_owned), name: name.to_owned() })
}

pub(super) fn step(text: &str) -> Result<Grain, String> {
    Grain::by_name(text)
        .filter(|grain| !matches!(grain, Grain::FiscalQuarter | Grain::FiscalYear))
        .ok_or_else(|| format!("expected day, week, month, quarter or year, found {text:?}"))
}

pub(super) fn today(text: &str) -> Result<(), String> {
    match text {
        "today" => Ok(()),
        _ => Err(format!("expected today, found {text:?}")),
    }
}

pub(super) fn at(text: &str) -> Result<At, String> {
    match text {
        "first" => Ok(At::First),
        "last" => Ok(At::Last),
        _ => Err(format!("expected first or last, found {text:?}")),
    }
}

pub(super) fn window(text: &str) -> Result<Window, String> {
    match text {
        "week_to_date" => Ok(Window::ToDate(Grain::Week)),
        "month_to_date" => Ok(Window::ToDate(Grain::Month)),
        "quarter_to_date" => Ok(Window::ToDate(Grain::FiscalQuarter)),
        "year_to_date" => Ok(Window::ToDate(Grain::FiscalYear)),
        "all" => Ok(Window::All),
        _ => span(text).map(Window::Rolling).map_err(|e| {
            format!("{e}, or week_to_date, month_to_date, quarter_to_date, year_to_date or all")
        }),
    }
}

pub(super) fn span(text: &str) -> Result<Span, String> {
    let parsed = text.split_once(' ').and_then(|(count, unit)| {
        let count = u32::from(count.parse::<u16>().ok().filter(|count| *count > 0)?);
        let unit = unit.trim().to_ascii_lowercase();
        match step(unit.strip_suffix('s').unwrap_or(&unit)).ok()?.span() {
            Span::Days(n) => (n * count <= MAX_SPAN_YEARS * 366).then_some(Span::Days(n * count)),
            Span::Months(n) => {
                (n * count <= MAX_SPAN_YEARS * 12).then_some(Span::Months(n * count))
            }
        }
    });
    parsed.ok_or_else(|| {
        format!(
            "{text:?} is invalid; use a whole number of days, weeks, months, quarters or years, \
             from `1 day` to `{MAX_SPAN_YEARS} years`"
        )
    })
}

pub(super) fn zone(text: &str) -> Result<String, String> {
    match text.parse::<chrono_tz::Tz>() {
        Ok(zone) => Ok(zone.name().to_owned()),
        Err(_) => Err(format!("unknown time zone {text:?}; use a name such as America/New_York")),
    }
}

pub(super) fn month(text: &str) -> Result<u32, String> {
    let by_name = || text.parse::<chrono::Month>().ok().map(|month| month.number_from_month());
    let number = text.parse().ok().filter(|n| (1..=12).contains(n)).or_else(by_name);
    number.ok_or_else(|| format!("expected a month name or a number from 1 to 12, found {text:?}"))
}

pub(super) fn direction(text: &str) -> Result<Order, String> {
    match text {
        "asc" => Ok(Order::Ascending),
        "desc" => Ok(Order::Descending),
        _ => Err(format!("expected asc or desc, found {text:?}")),
    }
}
