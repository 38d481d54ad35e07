//! The heading of a column, its number format and its text for null.

use lakewright_api::admin as pb;
use lakewright_metrics::MISSING;
use lakewright_metrics::question::{Bound, Field};
use lakewright_proto::format::Format;

/// The decimal places of a long fraction that has no format.
const PLACES: usize = 4;
/// The text of a figure that has no value.
pub const DASH: &str = "–";
/// The text of a masked value.
pub const HIDDEN: &str = "(hidden)";

/// How the values of a column are shown.
#[derive(Clone)]
pub struct Look {
    /// The heading.
    pub label: String,
    format: Option<Format>,
    null: String,
}

impl Look {
    /// Returns the look of a column with the style that the admin API gives it.
    pub fn new(name: &str, style: Option<&pb::ColumnStyle>) -> Self {
        let label = style.map(|style| style.label.clone()).filter(|label| !label.is_empty());
        let format = style.and_then(|style| Format::parse(&style.format).ok());
        let null = style.map(|style| style.null_label.as_str()).filter(|text| !text.is_empty());
        let null = null.unwrap_or(DASH).to_owned();
        Self { label: label.unwrap_or_else(|| self::label(name)), format, null }
    }

    /// Returns the look of a column in the answer to a question.
    pub fn of(ask: &Bound, column: &str) -> Self {
        let is_figure = ask.outline.metric(column).is_some() || column.ends_with(MISSING);
        Self::of_field(ask.outline.field(column), is_figure)
    }

    /// Without a label for null, a figure shows a dash and a dimension says that it has no value.
    pub fn of_field(field: Field, is_figure: bool) -> Self {
        let null = if is_figure { DASH } else { "(none)" };
        let null = field.null_label.unwrap_or_else(|| null.to_owned());
        Self { label: field.label, format: field.format, null }
    }

    /// Returns the text that stands for null.
    pub fn missing(&self, is_masked: bool) -> &str {
        if is_masked { HIDDEN } else { &self.null }
    }

    /// Uses `pattern` unless the definition has a format.
    pub fn or(self, pattern: &str) -> Self {
        Self { format: self.format.or_else(|| Format::parse(pattern).ok()), ..self }
    }

    /// Formats a value.
    pub fn show(&self, value: &str) -> String {
        let is_long = value.split_once('.').is_some_and(|(_, places)| places.len() > 2 * PLACES);
        match (&self.format, value.parse::<f64>()) {
            (Some(format), _) => format.apply(value),
            (None, Ok(number)) if is_long && (0.01..1e12).contains(&number.abs()) => {
                format!("{number:.PLACES$}")
            }
            (None, _) => value.to_owned(),
        }
    }
}

/// Turns a name such as `closed_lost` into "Closed lost".
pub fn label(identifier: &str) -> String {
    let mut text = identifier.replace('_', " ");
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}

/// Writes a whole number with separators.
pub(crate) fn count(number: usize) -> String {
    Look::new("", None).or("#,##0").show(&number.to_string())
}

/// Rejects NaN and numbers whose differences could overflow.
pub fn number(text: &str) -> Option<f64> {
    text.parse().ok().filter(|value: &f64| value.abs() < 1e300)
}

/// Abbreviates a number to three significant digits.
pub fn compact(value: f64) -> String {
    if value != 0.0 && !(1e-4..1e15).contains(&value.abs()) {
        return format!("{value:.2e}");
    }
    let rounded: f64 = format!("{value:.2e}").parse().unwrap_or(value);
    let units = [(1e12, "T"), (1e9, "B"), (1e6, "M"), (1e3, "k")];
    let (unit, suffix) =
        units.into_iter().find(|(unit, _)| rounded.abs() >= *unit).unwrap_or((1.0, ""));
    format!("{}{suffix}", rounded / unit)
}

/// Gives an abbreviated number the currency symbol or percent sign of a format.
pub fn in_unit(look: Option<&Look>, value: f64, text: &str) -> String {
    let zero = look.map(|look| look.show("0")).unwrap_or_default();
    if zero.contains('%') {
        return format!("{}%", compact(value * 100.0));
    }
    let (sign, digits) = text.split_at(usize::from(text.starts_with('-')));
    format!("{sign}{}{digits}", zero.split('0').next().unwrap_or_default())
}
