//! Chooses a chart for a result. The first column is the axis, and each further numeric column is a
//! series. With two dimensions and one number, the second dimension names the series.

use arrow::datatypes::{DataType, Schema};
use askama::Template as _;
use chrono::{NaiveDate, NaiveDateTime};

use super::bars::{Bar, Bars, Style};
use super::lines::{Lines, Point, add_gaps};
use super::periods::longest_step;
use super::rank::{MAX_BARS, MAX_SERIES, fold, magnitude, omit, rankings};
use super::totals::additive_columns;
use super::{compact, in_unit};
use crate::analysis::clip;
use crate::analysis::look::Look;
pub(crate) use crate::analysis::look::number;
use crate::analysis::result::{ResultSet, Row};
use crate::web::{Result, fmt};

/// Maximum points of a line chart.
const MAX_POINTS: usize = 6_000;
/// A formatted value with more characters than this is abbreviated beside its bar.
const VALUE_CHARS: usize = 8;

#[derive(Default)]
pub(crate) struct Plot {
    /// Empty if there is no chart.
    pub html: String,
    /// What the chart omits, or why there is none.
    pub note: String,
}

/// The labels, formats and links of a metric's chart.
#[derive(Default)]
pub(crate) struct Dressing {
    /// One for each column, or none.
    pub looks: Vec<Look>,
    /// The URL of each label's bars.
    pub links: Vec<(Option<String>, String)>,
}

impl Dressing {
    fn show(&self, result: &ResultSet, column: usize, value: Option<&str>) -> String {
        let formatted = self.looks.get(column).zip(value).map(|(look, value)| look.show(value));
        match formatted.as_deref().or(value) {
            None => {
                let passport = &result.passport;
                let name = result.schema.field(column).name();
                let labelled =
                    self.looks.get(column).map(|look| look.missing(passport.is_masked(name)));
                labelled.unwrap_or(passport.null_text(name)).to_owned()
            }
            Some("") => "(empty)".to_owned(),
            Some(text) => clip(text, 80),
        }
    }

    fn label(&self, schema: &Schema, column: usize) -> String {
        clip(self.looks.get(column).map_or(schema.field(column).name(), |look| &look.label), 80)
    }
}

struct Value<'a> {
    x: Option<&'a str>,
    label: String,
    series: usize,
    amount: Option<f64>,
    text: String,
}

impl Value<'_> {
    fn title(&self, legend: &[String]) -> String {
        format!("{}, {}: {}", self.label, legend[self.series], self.text)
    }
}

/// Returns the seconds since 1970 in the time zone in which the value is displayed.
fn time(text: &str) -> Option<f64> {
    let at = match NaiveDateTime::parse_and_remainder(text, "%Y-%m-%dT%H:%M:%S%.f") {
        Ok((at, _)) => at,
        Err(_) => text.parse::<NaiveDate>().ok()?.and_hms_opt(0, 0, 0)?,
    };
    Some(at.and_utc().timestamp_micros() as f64 / 1e6)
}

pub(crate) fn has_time_axis(schema: &Schema) -> bool {
    let first = schema.fields().first().map(|field| field.data_type());
    matches!(first, Some(DataType::Date32 | DataType::Date64 | DataType::Timestamp(..)))
}

/// Returns whether a long result with these columns may be drawn.
pub(crate) fn is_likely(schema: &Schema, kind: &str) -> bool {
    matches!(kind, "bar" | "line")
        || kind != "none" && has_time_axis(schema) && schema.fields().len() <= 3
}

/// Draws a `bar` or `line` chart, or `none`. Any other kind draws a chart if the result looks like
/// a summary.
pub(crate) fn plot(result: &ResultSet, kind: &str, sql: &str) -> Result<Plot> {
    draw(result, kind, 1, &Dressing::default(), &additive_columns(sql))
}

/// Like [`plot`], with labels, formats and links. The first `dimensions` columns are not plotted.
pub(crate) fn dressed(
    result: &ResultSet,
    kind: &str,
    dimensions: usize,
    dressing: &Dressing,
) -> Result<Plot> {
    draw(result, kind, dimensions, dressing, &[])
}

fn draw(
    result: &ResultSet,
    kind: &str,
    dimensions: usize,
    dressing: &Dressing,
    additive: &[bool],
) -> Result<Plot> {
    let fields = result.schema.fields();
    let mut numbers: Vec<usize> =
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
    let is_time = has_time_axis(&result.schema);
    let is_summary = (is_split || numbers.len() + 1 == fields.len())
        && result.rows.len() > 1
        && result.rows.iter().any(|row| row[0].is_some())
        && (is_time || result.rows.len() * numbers.len() <= MAX_BARS);
    if !is_chosen && !is_summary {
        return Ok(Plot::default());
    }

    let mut notes = Vec::new();
    if numbers.len() > MAX_SERIES {
        notes.push(format!("The chart has the largest {MAX_SERIES} of {} columns.", numbers.len()));
        let size = |at: usize| result.rows.iter().map(|row| magnitude(&row[at])).sum::<f64>();
        numbers.sort_by(|a, b| size(*b).total_cmp(&size(*a)));
        numbers.truncate(MAX_SERIES);
    }
    let has_lines = kind == "line" || kind != "bar" && is_time;
    let ranked = rankings(&result.rows, &numbers, is_split, !has_lines);
    let folded = ranked.iter().any(Option::is_some).then(|| {
        let ranked = &ranked[..=usize::from(is_split)];
        if numbers.iter().all(|at| additive.get(*at) == Some(&true)) {
            notes.push(
                "The chart names the largest totals. Other is the sum of the rest.".to_owned(),
            );
            return fold(&result.rows, ranked, &numbers);
        }
        let kept = omit(&result.rows, ranked);
        let omitted = fmt::plural((result.rows.len() - kept.len()) as u64, "row");
        notes.push(format!(
            "The chart has the largest groups. It omits {omitted}, whose values may not add up."
        ));
        kept
    });
    let rows = folded.as_ref().unwrap_or(&result.rows);
    let (mut legend, mut values) = series(result, rows, &numbers, is_split, dressing);
    if !is_split {
        legend.extend(numbers.iter().map(|at| dressing.label(&result.schema, *at)));
    }
    let total = values.len();
    let title = format!("Chart of {} by {}", legend.join(", "), dressing.label(&result.schema, 0));
    let times = Vec::from_iter(values.iter().filter_map(|value| time(value.x?)));
    let step = longest_step(fields[0].name(), &times).filter(|_| is_time);
    let html = if has_lines {
        values.truncate(MAX_POINTS);
        let mut lines: Vec<Vec<Point>> = legend.iter().map(|_| Vec::new()).collect();
        values.retain(|value| {
            let Some(x) = value.x.and_then(|x| if is_time { time(x) } else { number(x) }) else {
                return false;
            };
            lines[value.series].push(Point { x, y: value.amount, title: value.title(&legend) });
            true
        });
        if values.is_empty() {
            return refuse("A line chart needs dates, timestamps or numbers in the first column.");
        }
        if let Some(step) = step {
            let has_gaps = Vec::from_iter(lines.iter_mut().map(|line| add_gaps(line, step)));
            notes.extend(
                has_gaps.contains(&true).then(|| "A gap is a period without rows.".to_owned()),
            );
        }
        Lines::new(title, legend, lines, is_time).with_unit(dressing.looks.last()).render()?
    } else {
        let is_in_order =
            ranked[0].is_none() && (times.is_sorted() || times.iter().rev().is_sorted());
        let bars = bars(&values, &legend, dressing, step.filter(|_| is_in_order));
        Bars::new(title, Style::Plain, legend, bars).with_unit(dressing.looks.last()).render()?
    };
    if values.len() < total {
        notes.push(format!("{} of the {total} values are drawn.", values.len()));
    }
    if result.is_truncated {
        notes.push("The result has further rows, which are neither ranked nor drawn.".to_owned());
    }
    Ok(Plot { html, note: notes.join(" ") })
}

/// Returns the names in the second column if it splits the values, and the values.
fn series<'a>(
    result: &ResultSet,
    rows: &'a [Row],
    numbers: &[usize],
    is_split: bool,
    dressing: &Dressing,
) -> (Vec<String>, Vec<Value<'a>>) {
    let mut names: Vec<Option<&str>> = Vec::new();
    let mut values = Vec::new();
    for row in rows {
        for (mut series, at) in numbers.iter().enumerate() {
            if is_split {
                series =
                    names.iter().position(|name| *name == row[1].as_deref()).unwrap_or(names.len());
                if series == names.len() {
                    names.push(row[1].as_deref());
                }
            }
            let x = row[0].as_deref();
            let text = row[*at].as_deref();
            values.push(Value {
                x,
                label: dressing.show(result, 0, x),
                series,
                amount: text.and_then(number),
                text: dressing.show(result, *at, text),
            });
        }
    }
    (names.into_iter().map(|value| dressing.show(result, 1, value)).collect(), values)
}

/// Separates the periods that are more than `step` apart with an empty bar.
fn bars(
    values: &[Value<'_>],
    legend: &[String],
    dressing: &Dressing,
    step: Option<f64>,
) -> Vec<Bar> {
    let mut bars = Vec::new();
    for (at, value) in values.iter().enumerate() {
        let distance = || Some((time(value.x?)? - time(values[at.checked_sub(1)?].x?)?).abs());
        if step.is_some() && distance() > step {
            let title = "Periods without rows".to_owned();
            bars.push(Bar {
                label: "…".to_owned(),
                value: "No rows".to_owned(),
                title,
                ..Bar::default()
            });
        }
        let is_grouped = at > 0 && values[at - 1].x == value.x && legend.len() > 1;
        let look = dressing.looks.last();
        let abbreviated =
            value.amount.filter(|_| look.is_none() || value.text.chars().count() > VALUE_CHARS);
        let link = dressing.links.iter().find(|(label, _)| label.as_deref() == value.x);
        bars.push(Bar {
            label: if is_grouped { String::new() } else { value.label.clone() },
            to: value.amount.unwrap_or_default(),
            value: abbreviated
                .map_or_else(|| value.text.clone(), |n| in_unit(look, n, &compact(n))),
            href: link.map(|(_, href)| href.clone()).unwrap_or_default(),
            title: value.title(legend),
            class: format!("series-{}", value.series + 1),
            ..Bar::default()
        });
    }
    bars
}
