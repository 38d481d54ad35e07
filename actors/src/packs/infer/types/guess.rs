//! Guesses the type of an undeclared column. A type is chosen only if every value survives it.

use super::column::Column;
use super::field::{Ambiguity, FormatHints};
use super::kind::{DIGITS, Kind};
use super::numbers::{Numbers, Reading};
use super::times::Times;
use crate::packs::infer::names::{column_name, has_word};

/// Names of codes that consist of digits.
const CODES: &[&str] = &[
    "zip",
    "zipcode",
    "postal",
    "postalcode",
    "postcode",
    "plz",
    "phone",
    "phonenumber",
    "telephone",
    "tel",
    "telefon",
    "telefonnummer",
    "fax",
    "iban",
    "ssn",
];
/// Names of dotted labels, where `1.10` follows `1.9`.
const LABELS: &[&str] = &["version", "release", "clause", "section", "chapter"];
/// Names of amounts, where trailing zeros mean nothing.
const AMOUNTS: &[&str] = &["amount", "price", "total", "cost", "revenue", "balance"];
/// Names of points in time.
const INSTANTS: &[&str] = &[
    "at",
    "ts",
    "time",
    "timestamp",
    "date",
    "datetime",
    "created",
    "updated",
    "changed",
    "modified",
];
/// Words that only qualify the word before them.
const QUALIFIERS: &[&str] = &["code", "number", "no", "nr", "on", "ms", "utc", "unix", "epoch"];

/// A type and the grounds for it.
pub struct Guess {
    pub kind: Kind,
    pub format: Option<&'static str>,
    /// What keeps a column of numbers or dates as text.
    pub reason: Option<String>,
    pub ambiguity: Option<Ambiguity>,
}

impl Guess {
    pub fn of(kind: Kind) -> Self {
        Self { kind, format: None, reason: None, ambiguity: None }
    }

    pub fn text(reason: String) -> Self {
        Self { reason: Some(reason), ..Self::of(Kind::Text) }
    }

    fn ambiguous(ambiguity: Ambiguity) -> Self {
        Self { ambiguity: Some(ambiguity), ..Self::of(Kind::Text) }
    }
}

/// Returns the narrowest type that preserves the column's values.
pub fn guess(column: &Column, hints: FormatHints) -> Guess {
    if column.markers == column.values || column.has_free_strings {
        Guess::of(Kind::Text)
    } else if column.is_boolean() {
        Guess::of(Kind::Bool)
    } else if let Some(reading) = column.numbers.reading(hints.points) {
        number(column, reading, hints)
    } else {
        time(column, hints)
    }
}

/// Describes the distinction that a numeric type would erase, if any.
pub fn numeric_loss(column: &Column) -> Option<String> {
    column.numbers.mixed_units().or_else(|| {
        let (first, second) = column.numbers.synonyms.as_ref()?;
        (!has_word(&column.name, AMOUNTS)).then(|| format!("both {first} and {second}"))
    })
}

/// Returns whether the name's main word is listed: `created_at` is a time, but not `created_by`.
fn is_named(column: &Column, words: &[&str]) -> bool {
    let name = column_name(&column.name);
    let mut parts = name.rsplit(|c: char| c == '_' || c.is_ascii_digit());
    let main = parts.find(|part| !part.is_empty() && !QUALIFIERS.contains(part));
    main.is_some_and(|main| words.contains(&main))
}

/// Returns whether the column's name is that of a dotted label.
pub fn is_label(column: &Column) -> bool {
    is_named(column, LABELS)
}

/// Explains a text column in which each value by itself is a date or a number.
fn without_format(column: &Column) -> Guess {
    let is_date = |text: &str| {
        let mut times = Times::default();
        times.take(text);
        times.candidates() > 0
    };
    let is_time = |text: &str| {
        let is_clock = |clock: &str| clock.find(':').is_some_and(|at| at <= 2);
        is_date(text) || text.split_once(' ').is_some_and(|(day, at)| is_clock(at) && is_date(day))
    };
    let is_number = |text: &str| {
        let mut numbers = Numbers::default();
        let unsigned = text.trim_start_matches(['+', ' ']);
        numbers.take_text(unsigned);
        !numbers.readings.is_empty() && (unsigned == text || numbers.unit().is_some())
    };
    let texts = || column.samples.iter().map(|(_, text)| text.as_str());
    let what = match () {
        () if texts().all(is_time) => "dates",
        () if texts().all(is_number) => "numbers",
        () => return Guess::of(Kind::Text),
    };
    Guess::text(format!(
        "{what} in an unknown format or in several ({}); their type can be changed later",
        texts().take(3).collect::<Vec<_>>().join("; ")
    ))
}

fn number(column: &Column, reading: &Reading, hints: FormatHints) -> Guess {
    let numbers = &column.numbers;
    if let Some(reason) = numeric_loss(column) {
        return Guess::text(reason);
    }
    let is_code = is_named(column, CODES) || numbers.separated.is_some() && is_label(column);
    if !numbers.has_quantity || column.has_untyped && is_code {
        return Guess::of(Kind::Text);
    }
    let has_others = |comma: &&str| column.samples.iter().any(|(_, text)| text != comma);
    if let Some(comma) = column.lone_comma().filter(has_others) {
        return Guess::text(format!(
            "{comma} among integers; for a fraction, choose the decimal comma"
        ));
    }
    if numbers.is_ambiguous() && hints.points.is_none() {
        let example = numbers.separated.clone().unwrap_or_default();
        return Guess::ambiguous(Ambiguity::DecimalSeparator(column.name.clone(), example));
    }
    let is_epoch = !column.has_non_epoch
        && !column.is_from_sheet
        && column.declared.is_empty()
        && reading.pattern.is_none()
        && is_named(column, INSTANTS);
    // Spreadsheets export amounts with floating-point noise, which the pipeline rounds.
    let is_amount = column.has_untyped && reading.rounded.places == 2;
    let size = if is_amount { reading.rounded } else { reading.size };
    let is_exact = size.digits() <= usize::from(DIGITS);
    if column.has_non_finite && !reading.fits_float {
        return Guess::text("NaN or an infinity among numbers that a float would round".to_owned());
    }
    let kind = match () {
        () if column.has_non_finite => Kind::Float,
        () if reading.fits_int && is_epoch => Kind::Timestamp,
        () if reading.fits_int => Kind::Int,
        () if reading.fits_float && (size.places > 18 || !is_exact) => Kind::Float,
        () if is_exact => {
            let digits = (size.digits() + 4).max(size.places + 8).clamp(18, usize::from(DIGITS));
            Kind::Decimal(size.places as u8, digits as u8)
        }
        () => return Guess::text(format!("numbers that need more than {DIGITS} digits")),
    };
    Guess { format: reading.pattern, ..Guess::of(kind) }
}

fn time(column: &Column, hints: FormatHints) -> Guess {
    let times = &column.times;
    let kind = |has_time: bool| match has_time {
        true if times.has_offset => Kind::Timestamp,
        true => Kind::LocalTimestamp,
        false => Kind::Date,
    };
    if times.is_iso {
        return match times.loss() {
            Some(loss) => Guess::text(loss.to_owned()),
            None => Guess::of(kind(times.has_time)),
        };
    }
    let mut patterns = times
        .patterns
        .iter()
        .filter(|(_, _, order)| order.is_none() || hints.days.is_none() || *order == hints.days);
    let Some(&(pattern, has_time, order)) = patterns.next() else { return without_format(column) };
    if pattern.contains("%y") {
        return Guess::text(format!("two-digit years without a century ({})", column.example));
    }
    if patterns.any(|other| other.2 != order) {
        return Guess::ambiguous(Ambiguity::DayPosition(
            column.name.clone(),
            column.example.clone(),
        ));
    }
    Guess { format: Some(pattern), ..Guess::of(kind(has_time)) }
}
