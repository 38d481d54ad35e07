//! Display formats for the values of metrics and dimensions.

use std::fmt;

const MAX_FORMAT_BYTES: usize = 40;
const NAMED: [(&str, &str); 4] =
    [("integer", "#,##0"), ("number", "#,##0.00"), ("percent", "0.0%"), ("usd", "$#,##0.00")];
const MONTHS: &str =
    "January February March April May June July August September October November December";

/// Precedes the first month of a fiscal year in a date pattern, as in `FYyyyy Qq from April`.
const FISCAL_START: &str = " from ";

/// A valid number or date pattern in spreadsheet notation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Format(String);

/// The parts of a number pattern.
struct Layout<'a> {
    prefix: &'a str,
    has_groups: bool,
    places: usize,
    suffix: &'a str,
}

impl Format {
    /// Parses a pattern or the name of one.
    pub fn parse(text: &str) -> Result<Self, String> {
        let named = NAMED.iter().find(|(name, _)| *name == text);
        let format = Self(named.map_or(text, |(_, pattern)| pattern).to_owned());
        if text.len() <= MAX_FORMAT_BYTES && (format.layout().is_some() || text.contains("yyyy")) {
            return Ok(format);
        }
        Err(format!(
            "{text:?} is invalid; use integer, number, percent, usd, or a pattern of at most \
             {MAX_FORMAT_BYTES} bytes such as \"#,##0.00 EUR\", \"0.0%\" or \"mmm yyyy\""
        ))
    }

    /// Makes a date pattern count years and quarters from a month, which is from 1 to 12. Such a
    /// year has the number of the calendar year in which it ends.
    pub fn fiscal(pattern: &str, first_month: u32) -> Self {
        match MONTHS.split(' ').zip(1..).find(|(_, number)| *number == first_month) {
            Some((name, 2..)) => Self(format!("{pattern}{FISCAL_START}{name}")),
            _ => Self(pattern.to_owned()),
        }
    }

    /// Returns whether a spreadsheet has the pattern's notation, which it lacks for quarters and
    /// fiscal years.
    pub fn suits_spreadsheets(&self) -> bool {
        self.layout().is_some() || !self.0.contains('q') && self.fiscal_start().is_none()
    }

    /// Returns the pattern without its first fiscal month, and that month's index.
    fn fiscal_start(&self) -> Option<(&str, usize)> {
        let (pattern, month) = self.0.rsplit_once(FISCAL_START)?;
        Some((pattern, MONTHS.split(' ').position(|name| name == month)?))
    }

    /// Formats a value's text. A value that the pattern does not fit is returned unchanged.
    pub fn apply(&self, value: &str) -> String {
        let formatted = match self.layout() {
            Some(layout) => layout.apply(value),
            None => self.date(value),
        };
        formatted.unwrap_or_else(|| value.to_owned())
    }

    fn layout(&self) -> Option<Layout<'_>> {
        let (prefix, rest) = self.0.split_at(self.0.find(['#', '0'])?);
        let (digits, suffix) = rest.split_at(rest.rfind(['#', '0'])? + 1);
        let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
        let is_valid = matches!(whole, "0" | "#,##0")
            && fraction.bytes().all(|b| b == b'0')
            && !prefix.ends_with(['.', ','])
            && !suffix.starts_with(',');
        is_valid.then_some(Layout {
            prefix,
            has_groups: whole != "0",
            places: fraction.len(),
            suffix,
        })
    }

    fn date(&self, value: &str) -> Option<String> {
        let (year, rest) = value.get(..10)?.split_once('-')?;
        let (month, day) = rest.split_once('-')?;
        let index = month.parse::<usize>().ok()?.checked_sub(1)?;
        let name = MONTHS.split(' ').nth(index)?;
        let (pattern, first_index) = self.fiscal_start().unwrap_or((&self.0, 0));
        let ends_next_year = first_index > 0 && index >= first_index;
        let year = format!("{:04}", year.parse::<u32>().ok()? + u32::from(ends_next_year));
        let quarter = (index + 12 - first_index) % 12 / 3 + 1;
        let mut text = pattern.replace('q', &quarter.to_string());
        for (token, field) in [
            ("yyyy", year.as_str()),
            ("dd", day),
            ("mmmm", name),
            ("mmm", &name[..3]),
            ("mm", month),
        ] {
            text = text.replace(token, field);
        }
        Some(text)
    }
}

impl fmt::Display for Format {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl Layout<'_> {
    /// Rounds the decimal digits, half away from zero, so that large amounts stay exact.
    fn apply(&self, value: &str) -> Option<String> {
        let Self { prefix, has_groups, places, suffix } = *self;
        let float = value.parse::<f64>().ok()?.to_string();
        let value = if value.contains(['e', 'E']) { float.as_str() } else { value };
        let (whole, fraction) = value.split_once('.').unwrap_or((value, ""));
        let kept = places + 1 + if prefix.contains('%') || suffix.contains('%') { 2 } else { 0 };
        let scaled: i128 = format!("{whole}{fraction:0<kept$.kept$}").parse().ok()?;
        let rounded = (scaled.unsigned_abs() + 5) / 10;
        let mut digits = format!("{rounded:0width$}", width = places + 1);
        let mut at = digits.len() - places;
        if places > 0 {
            digits.insert(at, '.');
        }
        while has_groups && at > 3 {
            at -= 3;
            digits.insert(at, ',');
        }
        let sign = if scaled < 0 && rounded > 0 { "-" } else { "" };
        Some(format!("{sign}{prefix}{digits}{suffix}"))
    }
}
