//! Writes equal values of a key column in one canonical form.
//!
//! Row IDs are derived from this form, so it must never change. It is the same for every type that
//! a column can widen to, and it never rounds, so distinct values stay distinct.

use std::fmt::Write as _;

use arrow_array::builder::StringBuilder;
use arrow_array::{Array as _, StringArray};
use chrono::DateTime;
use lakewright_connector::csv::trim;
use lakewright_proto::time::DAY_US;
use lakewright_storage::pack::{FieldType, Format};
use lakewright_storage::table::{KeyKind, KeyType, literals};

use crate::pipeline::values::floats::{round_trips_as_float, without_noise};
use crate::pipeline::values::lenient::{self, LenientValue};
use crate::pipeline::values::parse;
use crate::pipeline::values::typed::canonicalize;

/// The canonical form of one part of a key.
#[derive(Clone, Debug)]
pub struct KeyForm {
    kind: KeyKind,
    format: Option<Format>,
    is_text: bool,
}

impl KeyForm {
    /// Returns the form of a typed column.
    pub fn new(of: &KeyType) -> Self {
        let is_time = matches!(of.kind, KeyKind::Date | KeyKind::Timestamp);
        let widest = if is_time { FieldType::Timestamp } else { FieldType::Float };
        let format = |kind| Format::new(of.format.as_deref(), of.zone.as_deref(), kind).ok();
        let format = format(widest).or_else(|| format(FieldType::Date)).map(Format::for_keys);
        Self { kind: of.kind, format, is_text: false }
    }

    /// Returns the form of a column that had this type before it became text. Its rows keep their
    /// keys, but a number with leading zeros or more places than that type may now be a code.
    pub fn widened(of: &KeyType) -> Self {
        Self { is_text: true, ..Self::new(of) }
    }

    /// Returns the canonical text, using `buffer` if it differs. An unreadable value is unchanged.
    #[inline]
    pub fn apply<'a>(&self, text: &'a str, is_csv: bool, buffer: &'a mut String) -> &'a str {
        if self.is_canonical(text) {
            return text;
        }
        buffer.clear();
        match self.write(trim(text), is_csv, buffer) {
            Some(()) => buffer.as_str(),
            None => text,
        }
    }

    /// Converts a stored key, which may already be canonical and must then not be read in the
    /// column's format.
    pub(super) fn apply_to_stored(&self, text: &str) -> String {
        let plain = Self { format: None, ..*self };
        let mut buffer = String::new();
        if plain.write(text, true, &mut buffer).is_some() && buffer == text {
            return buffer;
        }
        self.apply(text, true, &mut buffer).to_owned()
    }

    /// Converts a column, without copying it if it is canonical.
    pub(super) fn column(&self, texts: StringArray, is_csv: impl Fn(usize) -> bool) -> StringArray {
        if texts.iter().flatten().all(|text| self.is_canonical(text)) {
            return texts;
        }
        let mut out = StringBuilder::with_capacity(texts.len(), texts.len() * 20);
        let mut buffer = String::new();
        for (row, text) in texts.iter().enumerate() {
            match text {
                Some(text) => out.append_value(self.apply(text, is_csv(row), &mut buffer)),
                None => out.append_null(),
            }
        }
        out.finish()
    }

    /// Recognizes the usual canonical values without parsing them.
    #[inline]
    fn is_canonical(&self, text: &str) -> bool {
        match self.kind {
            KeyKind::Int | KeyKind::Decimal(_) => is_natural(text),
            KeyKind::Float => text.len() < 16 && is_natural(text),
            KeyKind::Time | KeyKind::Interval => false,
            KeyKind::Bool => matches!(text, "true" | "false"),
            KeyKind::Date | KeyKind::Timestamp => self.format.is_none() && is_day(text.as_bytes()),
        }
    }

    fn write(&self, text: &str, is_csv: bool, out: &mut String) -> Option<()> {
        match self.kind {
            KeyKind::Bool => match (parse::boolean(text), lenient::boolean(text)) {
                (Ok(Some(value)), _) => write!(out, "{value}").ok(),
                (_, Some(LenientValue::Canonical(value))) => out.write_str(&value).ok(),
                _ => None,
            },
            KeyKind::Date | KeyKind::Timestamp => self.write_time(text, out),
            KeyKind::Time => {
                let at = parse::time(text).ok()?.filter(|_| !has_nanoseconds(text))?;
                write!(out, "{}", DateTime::from_timestamp_micros(at)?.time()).ok()
            }
            KeyKind::Interval => {
                let span = literals::interval(text)?;
                write!(
                    out,
                    "{} mons {} days {} nanoseconds",
                    span.months, span.days, span.nanoseconds
                )
                .ok()
            }
            KeyKind::Int | KeyKind::Decimal(_) | KeyKind::Float => {
                self.write_number(text, is_csv, out)
            }
        }
    }

    fn write_number(&self, text: &str, is_csv: bool, out: &mut String) -> Option<()> {
        // The column does not read `1.000` either, because it may be a thousand.
        let has_few_places = matches!(self.kind, KeyKind::Int | KeyKind::Decimal(..3));
        if is_csv && has_few_places && self.format.is_none() && lenient::is_ambiguous(text) {
            return None;
        }
        let mut text = canonicalize(self.format.as_ref(), text).ok()?;
        if self.is_text {
            let (whole, fraction) = text.split_once('.')?;
            let fits = match self.kind {
                KeyKind::Decimal(scale) => fraction.len() <= usize::from(scale.unsigned_abs()),
                kind => kind == KeyKind::Float,
            };
            let last_digit = if fits { b'9' } else { b'0' };
            let is_plain = fraction.bytes().all(|byte| (b'0'..=last_digit).contains(&byte));
            (is_plain && is_natural(whole.strip_prefix('-').unwrap_or(whole))).then_some(())?;
        }
        if parse::float(&text).is_err() {
            let read = lenient::number(&text, self.kind == KeyKind::Int)?;
            let LenientValue::Canonical(plain) = read else { return None };
            text = plain.into();
        }
        let scale = match self.kind {
            KeyKind::Float if round_trips_as_float(&text) => {
                return write!(out, "{}", parse::float(&text).ok()??).ok();
            }
            KeyKind::Decimal(scale) => scale,
            _ => 0,
        };
        if parse::decimal(&text, 38, scale).is_err() {
            text = without_noise(&text).map_or(text, Into::into);
        }
        let (places, value) = (0..=38_u8)
            .find_map(|places| Some((places, parse::decimal(&text, 38, places as i8).ok()??)))?;
        if places == 0 {
            return write!(out, "{value}").ok();
        }
        let sign = if value < 0 { "-" } else { "" };
        let unit = 10_i128.pow(places.into());
        let width = usize::from(places);
        write!(out, "{sign}{}.{:0width$}", value.abs() / unit, value.abs() % unit).ok()
    }

    /// Midnight is written as a date, so that a date column can widen to a timestamp.
    fn write_time(&self, text: &str, out: &mut String) -> Option<()> {
        let text = canonicalize(self.format.as_ref(), text).unwrap_or(text.into());
        let day = if self.kind == KeyKind::Date { parse::date(&text).ok().flatten() } else { None };
        let at = match day {
            Some(day) => i64::from(day) * DAY_US,
            None => parse::timestamp(&text).ok()??,
        };
        if let Some((day, [_, _, _, b':', _, _, b':', b'0'..=b'5', _, zone @ ..])) =
            text.as_bytes().split_at_checked(10)
            && is_day(day)
            && matches!(zone, [] | [b'Z'])
            && at % DAY_US != 0
        {
            out.extend([text.get(..10)?, "T", text.get(11..19)?, "Z"]);
            return Some(());
        }
        let time = DateTime::from_timestamp_micros(at).filter(|_| !has_nanoseconds(&text))?;
        match at % DAY_US {
            0 => write!(out, "{}", time.date_naive()).ok(),
            _ => write!(out, "{}T{}Z", time.date_naive(), time.time()).ok(),
        }
    }
}

#[inline]
fn is_natural(text: &str) -> bool {
    matches!(text.as_bytes(), [b'0'] | [b'1'..=b'9', ..])
        && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_day(text: &[u8]) -> bool {
    matches!(text, [_, _, _, _, b'-', _, _, b'-', _, b'0'..=b'9'])
}

/// Returns whether a timestamp is more precise than its column.
fn has_nanoseconds(text: &str) -> bool {
    let (digits, kept) = text.rsplit_once(['.', ',']).map_or((text, 16), |(_, rest)| (rest, 6));
    digits.bytes().take_while(u8::is_ascii_digit).skip(kept).any(|digit| digit != b'0')
}
