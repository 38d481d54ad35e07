//! Predicts from the beginning of a CSV file that the rest gives the same table, so that a load
//! parses the file only once.
//!
//! A *form* is a way to spell a column's values in which no further value can change its inferred
//! type. A *forecast* names the form of each column. Validation compares every batch with it, and
//! the load examines the whole file if one differs.

use std::collections::BTreeMap;

use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, RecordBatch};
use lakewright_connector::csv::is_null_word;
use serde::{Deserialize, Serialize};

use super::{Field, Kind, Table};
use crate::pipeline::PipelineOutput;

/// The member of a run's configuration that has its forecast.
pub const SETTING: &str = "forecast";
/// The error of a run that has met a value which its forecast excludes.
pub const MISSED: &str = "a later record changes the inferred table, so the load starts again";

/// A longer fraction may be floating-point noise, which inference rounds.
const MAX_DIGITS: usize = 14;
/// The places of a second that a timestamp stores.
const MICROSECOND_DIGITS: usize = 6;

/// A way to spell values. Validation checks that they are valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Form {
    Text,
    Boolean,
    Integer,
    /// Numbers with exactly this many places.
    Padded(usize),
    /// Numbers with at most this many places, and no needless zero other than that of `1.0`.
    Shortest(usize),
    Date,
    Instant,
    LocalTime,
}

/// Returns the digits before and after the point of a number without leading zeros.
fn number_parts(text: &[u8]) -> Option<(&[u8], &[u8])> {
    let unsigned = text.strip_prefix(b"-").unwrap_or(text);
    let (whole, rest) = split_digits(unsigned);
    if whole.is_empty() || whole.len() > 1 && whole[0] == b'0' {
        return None;
    }
    match rest {
        [] => Some((whole, rest)),
        [b'.', places @ ..] if !places.is_empty() && split_digits(places).1.is_empty() => {
            Some((whole, places))
        }
        _ => None,
    }
}

fn split_digits(text: &[u8]) -> (&[u8], &[u8]) {
    text.split_at(text.iter().take_while(|byte| byte.is_ascii_digit()).count())
}

/// Returns what follows an ISO date.
fn after_date(text: &[u8]) -> Option<&[u8]> {
    after_pattern(text, b"9999-99-99")
}

/// Returns the rest of a text that starts with a pattern, in which `9` stands for any digit.
fn after_pattern<'a>(text: &'a [u8], pattern: &[u8]) -> Option<&'a [u8]> {
    let (start, rest) = text.split_at_checked(pattern.len())?;
    let fits =
        |(byte, wanted): (&u8, &u8)| byte == wanted || *wanted == b'9' && byte.is_ascii_digit();
    start.iter().zip(pattern).all(fits).then_some(rest)
}

/// Returns what follows the seconds of an ISO timestamp and their fraction.
fn zone(text: &[u8]) -> Option<&[u8]> {
    let [b'T' | b' ', time @ ..] = after_date(text)? else { return None };
    let rest = after_pattern(time, b"99:99:99")?;
    let (places, zone) = rest.strip_prefix(b".").map_or((&[][..], rest), split_digits);
    (places.len() <= MICROSECOND_DIGITS).then_some(zone)
}

impl Form {
    /// Returns those that the values of a field may have.
    fn candidates(field: &Field) -> Vec<Self> {
        match field.kind {
            _ if field.format.is_some() || field.unit().is_some() => Vec::new(),
            Kind::Text if field.stays_text() => vec![Self::Text],
            Kind::Bool => vec![Self::Boolean],
            Kind::Int => vec![Self::Integer],
            Kind::Decimal(places @ 1.., _) => {
                vec![Self::Padded(places.into()), Self::Shortest(places.into())]
            }
            Kind::Date => vec![Self::Date],
            Kind::Timestamp => vec![Self::Instant],
            Kind::LocalTimestamp => vec![Self::LocalTime],
            _ => Vec::new(),
        }
    }

    fn accepts(self, text: &[u8]) -> bool {
        let fraction = |places: usize| {
            let (whole, fraction) = number_parts(text)?;
            (whole.len() + places <= MAX_DIGITS && fraction.len() <= places).then_some(fraction)
        };
        match self {
            Self::Text => true,
            Self::Boolean => {
                text.eq_ignore_ascii_case(b"true") || text.eq_ignore_ascii_case(b"false")
            }
            Self::Integer => number_parts(text).is_some_and(|(_, places)| places.is_empty()),
            Self::Padded(places) => fraction(places).is_some_and(|digits| digits.len() == places),
            Self::Shortest(places) => {
                fraction(places).is_some_and(|digits| !matches!(digits, [_, .., b'0']))
            }
            Self::Date => after_date(text).is_some_and(<[u8]>::is_empty),
            Self::Instant => matches!(zone(text), Some([b'Z' | b'+' | b'-', ..])),
            Self::LocalTime => zone(text).is_some_and(<[u8]>::is_empty),
        }
    }
}

/// What is expected of one column.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Expected {
    form: Form,
    /// Whether it is the key or the version, which inference chooses only if it is never null.
    is_required: bool,
}

impl Expected {
    fn holds(self, decoded: &RecordBatch, name: &str) -> bool {
        let cells = decoded.column_by_name(name).and_then(|cells| cells.as_string_opt::<i32>());
        let Some(cells) = cells else { return false };
        let texts = || cells.iter().flatten();
        if self.is_required && (cells.null_count() > 0 || texts().any(is_null_word)) {
            return false;
        }
        self.form == Form::Text || texts().all(|text| self.form.accepts(text.as_bytes()))
    }
}

/// What is expected of each column, by its name in the file. It contains no value.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Forecast(BTreeMap<String, Expected>);

/// Returns the cells of a batch, unless some record was rejected or flagged.
fn clean_cells(output: &PipelineOutput) -> Option<&RecordBatch> {
    let is_clean = output.is_columnar && output.counts.rejected + output.counts.flagged == 0;
    output.decoded.as_ref().filter(|_| is_clean)
}

/// Returns whether the keys ascend, which makes a later repeat unlikely.
fn keys_ascend(beginning: &[PipelineOutput]) -> bool {
    let batches = beginning.iter().flat_map(|output| &output.entities);
    let keys = batches.flat_map(|batch| batch.rows["_source_key"].as_string::<i32>().iter());
    keys.flatten().is_sorted_by_key(|key| (key.len(), key))
}

impl Forecast {
    /// Makes the forecast for the `table` of a file's validated `beginning`. Returns `None` unless
    /// all its values have a form.
    pub fn of(table: &Table, beginning: &[PipelineOutput]) -> Option<Self> {
        let batches = beginning.iter().map(clean_cells).collect::<Option<Vec<_>>>()?;
        let mut columns = BTreeMap::new();
        for (at, field) in table.fields.iter().enumerate() {
            let is_required = table.key.contains(&at) || table.version == Some(at);
            let forms = Form::candidates(field).into_iter();
            let expected = forms
                .map(|form| Expected { form, is_required })
                .find(|expected| batches.iter().all(|cells| expected.holds(cells, &field.from)))?;
            columns.insert(field.from.clone(), expected);
        }
        (table.key.is_empty() || keys_ascend(beginning)).then_some(Self(columns))
    }

    /// Returns the forecast in the configuration of a load's run, if it has one.
    pub(crate) fn in_config(config: &str) -> Option<Self> {
        let mut settings: serde_json::Value = serde_json::from_str(config).ok()?;
        serde_json::from_value(settings.get_mut(SETTING)?.take()).ok()
    }

    /// Returns whether a validated batch is as expected. Only the merge finds repeated keys.
    pub fn holds(&self, output: &PipelineOutput) -> bool {
        let has_forms = |cells| self.0.iter().all(|(name, expected)| expected.holds(cells, name));
        output.counts.read == 0 || clean_cells(output).is_some_and(has_forms)
    }
}

#[cfg(test)]
mod tests;
