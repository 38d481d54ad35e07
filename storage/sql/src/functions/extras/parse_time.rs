//! Reads a date or time with a PostgreSQL pattern and returns it in ISO 8601, for `to_date` and
//! `to_timestamp`. Unlike with `strftime` patterns, any field may be missing.

use std::sync::Arc;

use arrow_array::{ArrayRef, StringArray};
use arrow_schema::DataType::Utf8;
use chrono::{Days, NaiveDate, NaiveTime, Weekday};
use datafusion::common::exec_datafusion_err;
use datafusion::error::Result as DfResult;

use crate::scalar::{Fails, ResultType, RowStrings, Scalar, expect_arguments};

pub(super) const FUNCTION: Scalar = Scalar {
    name: "parse_time",
    coerce: |types| expect_arguments("parse_time", types, 2, &[Utf8, Utf8]),
    returns: |_| Utf8,
    sql_type: ResultType::OfResult,
    fails: Fails::ForAny,
    work,
};

/// Keywords and their number of digits, which is 0 for words. Each precedes its prefixes.
#[rustfmt::skip]
const KEYWORDS: [(&str, usize); 48] = [
    ("SSSSS", 5), ("SSSS", 5), ("SS", 2), ("YYYY", 4), ("YYY", 3), ("YY", 2), ("Y", 1), ("IYYY", 4),
    ("IW", 2), ("ID", 1), ("I", 1), ("HH24", 2), ("HH12", 2), ("HH", 2), ("MI", 2), ("MS", 3),
    ("US", 6), ("FF1", 1), ("FF2", 2), ("FF3", 3), ("FF4", 4), ("FF5", 5), ("FF6", 6), ("MONTH", 0),
    ("MON", 0), ("MM", 2), ("DDD", 3), ("DD", 2), ("DAY", 0), ("DY", 0), ("D", 1), ("WW", 2), ("W", 1),
    ("Q", 1), ("J", 7), ("CC", 2), ("AM", 0), ("PM", 0), ("A.M.", 0), ("P.M.", 0), ("TZH", 0),
    ("TZM", 2), ("TZ", 0), ("OF", 0), ("BC", 0), ("AD", 0), ("RM", 0), ("TH", 0),
];
const MONTHS: &str =
    "January February March April May June July August September October November December";
const DAYS: &str = "Monday Tuesday Wednesday Thursday Friday Saturday Sunday";

#[derive(Clone, Copy)]
enum Item {
    Field(&'static str, usize),
    /// Skips one punctuation character or space, if there is one.
    Separator,
    /// Skips any character.
    Character,
}

fn work(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let texts = RowStrings::new(&columns[0]);
    let patterns = RowStrings::new(&columns[1]);
    let mut cached = ("", Vec::new());
    let times = (0..rows).map(|row| {
        let Some((text, pattern)) = texts.at(row).zip(patterns.at(row)) else { return Ok(None) };
        if pattern != cached.0 {
            cached = (pattern, items(pattern));
        }
        parse(text, &cached.1).map(Some).ok_or_else(|| {
            exec_datafusion_err!(
                "cannot read {text:?} as a date or time with the pattern {pattern:?}"
            )
        })
    });
    Ok(Arc::new(times.collect::<DfResult<StringArray>>()?))
}

/// Removes a prefix, ignoring case. Returns whether it was present.
fn skip(rest: &mut &str, prefix: &str) -> bool {
    let has_prefix =
        rest.get(..prefix.len()).is_some_and(|start| start.eq_ignore_ascii_case(prefix));
    *rest = &rest[if has_prefix { prefix.len() } else { 0 }..];
    has_prefix
}

fn items(mut pattern: &str) -> Vec<Item> {
    let mut out = Vec::new();
    let mut is_quoted = false;
    while let Some(next) = pattern.chars().next() {
        if !is_quoted && (skip(&mut pattern, "FM") || skip(&mut pattern, "FX")) {
            continue;
        }
        // In `DDTHH24`, T separates the date from the time.
        let is_literal = is_quoted || skip(&mut { pattern }, "THH");
        if let Some((name, width)) =
            KEYWORDS.iter().find(|k| !is_literal && skip(&mut pattern, k.0))
        {
            out.push(Item::Field(name, *width));
            continue;
        }
        pattern = &pattern[next.len_utf8()..];
        match next {
            '"' => is_quoted = !is_quoted,
            _ if is_quoted || next.is_alphanumeric() => out.push(Item::Character),
            _ => out.push(Item::Separator),
        }
    }
    out
}

fn parse(mut text: &str, items: &[Item]) -> Option<String> {
    let mut fields = Fields::default();
    text = Some(text.trim()).filter(|text| !text.is_empty())?;
    for (at, item) in items.iter().enumerate() {
        let Some(first) = text.chars().next() else { break };
        match (*item, items.get(at + 1)) {
            (Item::Separator, Some(Item::Field("TZH" | "TZ" | "OF", _))) if first == '-' => {}
            (Item::Separator, _) if first.is_alphanumeric() => {}
            (Item::Separator | Item::Character, _) => text = &text[first.len_utf8()..],
            (Item::Field(name, 0), _) => fields.read_word(name, &mut text)?,
            (Item::Field(name, width), Some(Item::Field(_, 1..))) => {
                fields.set(name, digits(&mut text, width))?;
            }
            (Item::Field(name, _), _) => fields.set(name, digits(&mut text, usize::MAX))?,
        }
    }
    fields.to_iso()
}

fn digits<'a>(text: &mut &'a str, limit: usize) -> &'a str {
    let all = text.trim_start();
    let (digits, rest) =
        all.split_at(all.bytes().take(limit).take_while(u8::is_ascii_digit).count());
    *text = rest;
    digits
}

#[derive(Default)]
struct Fields {
    year: Option<u32>,
    month: u32,
    day: u32,
    day_of_year: Option<u32>,
    iso_week: Option<u32>,
    iso_day: u32,
    hour: u32,
    /// Set for the 12-hour clock.
    is_afternoon: Option<bool>,
    minute: u32,
    second: u32,
    micros: u32,
    /// The sign, hours and minutes.
    offset: Option<(char, u32, u32)>,
}

impl Fields {
    fn set(&mut self, name: &str, digits: &str) -> Option<()> {
        let n: u32 = digits.parse().ok()?;
        match name {
            // A short year is the one nearest to 2020.
            "YYY" | "YY" | "Y" if digits.len() < 4 => {
                self.year = Some(match n {
                    70..=99 => n + 1900,
                    520.. => n + 1000,
                    _ => n + 2000,
                });
            }
            "YYYY" | "IYYY" | "YYY" | "YY" | "Y" => self.year = Some(n),
            "MM" => self.month = n,
            "DD" => self.day = n,
            "DDD" => self.day_of_year = Some(n),
            "WW" => self.day_of_year = Some(n.checked_mul(7)?.checked_sub(6)?),
            "IW" => self.iso_week = Some(n),
            "ID" => self.iso_day = n.checked_sub(1)?,
            "HH24" => self.hour = n,
            "HH12" | "HH" => {
                (self.hour, self.is_afternoon) = (n, self.is_afternoon.or(Some(false)))
            }
            "MI" => self.minute = n,
            "SS" => self.second = n,
            "SSSSS" | "SSSS" => {
                (self.hour, self.minute, self.second) = (n / 3600, n / 60 % 60, n % 60)
            }
            "TZM" => self.offset.get_or_insert(('+', 0, 0)).2 = n,
            "D" | "Q" => {}
            _ if name == "MS" || name == "US" || name.starts_with("FF") => {
                self.micros = n * 10_u32.pow(6_u32.checked_sub(digits.len() as u32)?);
            }
            _ => return None,
        }
        Some(())
    }

    fn read_word(&mut self, name: &str, text: &mut &str) -> Option<()> {
        *text = text.trim_start();
        let mut among = |words: &str| {
            let is_next = |word: &str| {
                let short = word.get(..3).filter(|short| !short.contains('.'));
                skip(text, word) || short.is_some_and(|short| skip(text, short))
            };
            words.split(' ').position(is_next).map(|at| at as u32)
        };
        match name {
            "MONTH" | "MON" => self.month = among(MONTHS)? + 1,
            "DAY" | "DY" => self.iso_day = among(DAYS)?,
            "AM" | "PM" | "A.M." | "P.M." => {
                self.is_afternoon = Some(among("AM A.M. PM P.M.")? > 1)
            }
            "TH" => _ = among("st nd rd th")?,
            "TZ" | "OF" if among("UTC GMT Z").is_some() => self.offset = Some(('+', 0, 0)),
            "TZH" | "TZ" | "OF" => {
                let sign = if among("+ -") == Some(1) { '-' } else { '+' };
                let hours = digits(text, 2).parse().ok()?;
                let mut minutes = 0;
                if name != "TZH" {
                    skip(text, ":");
                    minutes = digits(text, 2).parse().unwrap_or(0);
                }
                self.offset = Some((sign, hours, minutes));
            }
            _ => return None,
        }
        Some(())
    }

    fn to_iso(&self) -> Option<String> {
        let year = self.year.or(Some(0)).filter(|year| *year < 10_000)? as i32;
        let date = match (self.iso_week, self.day_of_year) {
            (Some(week), _) => NaiveDate::from_isoywd_opt(year, week, Weekday::Mon)?
                .checked_add_days(Days::new(self.iso_day.into()))?,
            (_, Some(day)) if self.day == 0 => NaiveDate::from_yo_opt(year, day)?,
            _ => NaiveDate::from_ymd_opt(year, self.month.max(1), self.day.max(1))?,
        };
        let hour = match (self.is_afternoon, self.hour) {
            (None, hour) => hour,
            (Some(is_afternoon), hour @ 1..=12) => hour % 12 + 12 * u32::from(is_afternoon),
            _ => return None,
        };
        let time = NaiveTime::from_hms_micro_opt(hour, self.minute, self.second, self.micros)?;
        let offset =
            self.offset.map(|(sign, hours, minutes)| format!("{sign}{hours:02}:{minutes:02}"));
        Some(format!("{date}T{time}{}", offset.unwrap_or_default()))
    }
}
