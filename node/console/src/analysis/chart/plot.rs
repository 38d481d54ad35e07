//! Chooses a chart for a result. The first column is the axis, and each further numeric column is a
//! series. With two dimensions and one number, the second dimension names the series.

use arrow::datatypes::DataType;
use askama::Template as _;
use chrono::{NaiveDate, NaiveDateTime};

use super::bars::{Bar, Bars, Style};
use super::compact;
use super::lines::{Lines, Point};
use crate::analysis::clip;
use crate::analysis::result::ResultSet;
use crate::web::Result;

/// The number of chart colours.
const MAX_SERIES: usize = 6;
const MAX_BARS: usize = 36;

#[derive(Default)]
pub(crate) struct Plot {
    /// Empty if there is no chart.
    pub html: String,
    /// What the chart omits, or why there is none.
    pub note: String,
}

struct Value<'a> {
    x: Option<&'a str>,
    series: usize,
    text: Option<&'a str>,
}

impl Value<'_> {
    fn title(&self, legend: &[String]) -> String {
        format!("{}, {}: {}", name(self.x), legend[self.series], name(self.text))
    }
}

fn name(value: Option<&str>) -> String {
    match value {
        None => "NULL".to_owned(),
        Some("") => "(empty)".to_owned(),
        Some(text) => clip(text, 80),
    }
}

/// Rejects NaN and numbers whose differences could overflow.
fn number(text: &str) -> Option<f64> {
    text.parse().ok().filter(|value: &f64| value.abs() < 1e300)
}

/// Returns the seconds since 1970 in the time zone in which the value is displayed.
fn time(text: &str) -> Option<f64> {
    let at = match NaiveDateTime::parse_and_remainder(text, "%Y-%m-%dT%H:%M:%S%.f") {
        Ok((at, _)) => at,
        Err(_) => text.parse::<NaiveDate>().ok()?.and_hms_opt(0, 0, 0)?,
    };
    Some(at.and_utc().timestamp_micros() as f64 / 1e6)
}

/// Draws a `bar` or `line` chart, or `none`. Any other kind draws a chart if the result looks like
/// a summary. The first `dimensions` columns are not plotted even if they are numbers.
pub(crate) fn plot(result: &ResultSet, kind: &str, dimensions: usize) -> Result<Plot> {
    let fields = result.schema.fields();
    let numbers: Vec<usize> =
        (dimensions..fields.len()).filter(|at| fields[*at].data_type().is_numeric()).collect();
    let is_chosen = matches!(kind, "bar" | "line");
    let refuse = |why: &str| -> Result<Plot> {
        Ok(Plot { html: String::new(), note: if is_chosen { why } else { "" }.to_owned() })
    };
    if kind == "none" || numbers.is_empty() || result.rows.is_empty() {
        return refuse(
            "A chart needs rows with a label or time in the first column and a number in another.",
        );
    }
    let is_split = fields.len() == 3 && numbers == [2];
    let is_time = matches!(
        fields[0].data_type(),
        DataType::Date32 | DataType::Date64 | DataType::Timestamp(..)
    );
    let is_summary = (is_split || numbers.len() + 1 == fields.len())
        && result.rows.len() > 1
        && result.rows.iter().any(|row| row[0].is_some())
        && (is_time || result.rows.len() * numbers.len() <= MAX_BARS);
    if !is_chosen && !is_summary {
        return Ok(Plot::default());
    }

    let (mut legend, mut values) = series(result, &numbers, is_split);
    let total = values.len();
    let mut notes = Vec::new();
    if legend.len() > MAX_SERIES {
        notes.push(format!("The chart has the first {MAX_SERIES} of {} series.", legend.len()));
        legend.truncate(MAX_SERIES);
        values.retain(|value| value.series < MAX_SERIES);
    }
    let title = format!("Chart of {} by {}", legend.join(", "), fields[0].name());
    let html = if kind == "line" || kind != "bar" && is_time {
        let mut lines: Vec<Vec<Point>> = legend.iter().map(|_| Vec::new()).collect();
        values.retain(|value| {
            let Some(x) = value.x.and_then(|x| if is_time { time(x) } else { number(x) }) else {
                return false;
            };
            lines[value.series].push(Point {
                x,
                y: value.text.and_then(number),
                title: value.title(&legend),
            });
            true
        });
        if values.is_empty() {
            return refuse("A line chart needs dates, timestamps or numbers in the first column.");
        }
        Lines::new(title, legend, lines, is_time).render()?
    } else {
        values.truncate(MAX_BARS);
        let bars = bars(&values, &legend);
        Bars::new(title, Style::Plain, legend, bars).render()?
    };
    if values.len() < total {
        notes.push(format!("{} of the {total} values in the table are drawn.", values.len()));
    }
    if result.is_truncated {
        notes.push("The result has further rows, which are not drawn.".to_owned());
    }
    Ok(Plot { html, note: notes.join(" ") })
}

fn series<'a>(
    result: &'a ResultSet,
    numbers: &[usize],
    is_split: bool,
) -> (Vec<String>, Vec<Value<'a>>) {
    let mut names: Vec<Option<&str>> = Vec::new();
    if !is_split {
        names.extend(numbers.iter().map(|at| Some(result.schema.field(*at).name().as_str())));
    }
    let mut values = Vec::new();
    for row in &result.rows {
        for (mut series, at) in numbers.iter().enumerate() {
            if is_split {
                series =
                    names.iter().position(|name| *name == row[1].as_deref()).unwrap_or(names.len());
                if series == names.len() {
                    names.push(row[1].as_deref());
                }
            }
            values.push(Value { x: row[0].as_deref(), series, text: row[*at].as_deref() });
        }
    }
    (names.into_iter().map(name).collect(), values)
}

fn bars(values: &[Value<'_>], legend: &[String]) -> Vec<Bar> {
    let mut bars = Vec::new();
    for (at, value) in values.iter().enumerate() {
        let is_grouped = at > 0 && values[at - 1].x == value.x && legend.len() > 1;
        let amount = value.text.and_then(number);
        bars.push(Bar {
            label: if is_grouped { String::new() } else { name(value.x) },
            to: amount.unwrap_or_default(),
            value: amount.map_or_else(|| name(value.text), compact),
            title: value.title(legend),
            class: format!("series-{}", value.series + 1),
            ..Bar::default()
        });
    }
    bars
}
