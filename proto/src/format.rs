//! Display formats for the values of metrics and dimensions.

use std::fmt;

const MAX_FORMAT_BYTES: usize = 40;
const NAMED: [(&str, &str); 4] =
    [("integer", "#,##0"), ("number", "#,##0.00"), ("percent", "0.0%"), ("usd", "$#,##0.00")];
const MONTHS: &str =
    "January February March April May June July August September October November December";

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
        let mut text = self.0.replace('q', &(index / 3 + 1).to_string());
        for (token, field) in
            [("yyyy", year), ("dd", day), ("mmmm", name), ("mmm", &name[..3]), ("mm", month)]
        {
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
