//! PostgreSQL numeric patterns, such as `FM9,999,999.00`, `S0999` and `999D99PR`.
//!
//! A pattern is parsed once. Each number is passed as a sign and digits, already rounded to the
//! pattern's scale.

use std::fmt::{self, Write};

use super::times::ordinal_suffix;

/// Maximum pattern length in bytes.
const MAX_PATTERN_BYTES: usize = 255;

/// An element of a pattern.
#[derive(Clone, Debug, PartialEq)]
enum Mark {
    Digit,
    Point,
    /// A thousands separator.
    Group,
    /// `-` if the number is negative.
    Minus,
    Plus,
    Sign,
    /// An ordinal suffix, in upper case if the flag is set.
    Ordinal(bool),
    Text(char),
}

/// The position of the sign.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum Sign {
    /// Before the first digit, with a space for non-negative numbers.
    #[default]
    Usual,
    /// `+` or `-` before the first digit.
    First,
    /// `+` or `-` after the last digit.
    Last,
    /// Angle brackets around negative numbers.
    Brackets,
    /// At the position of `MI` or `SG`.
    Explicit,
}

/// A parsed pattern.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Pattern {
    marks: Vec<Mark>,
    /// Digit positions before the decimal point.
    whole: usize,
    /// Digit positions after the decimal point.
    pub(super) decimals: usize,
    /// Positions before the first zero-padded one.
    blank: usize,
    /// Fractional digits that are printed even if they are zero.
    kept: usize,
    sign: Sign,
    /// Fill mode (`FM`), which suppresses padding.
    fill_mode: bool,
    has_point: bool,
    /// Scientific notation (`EEEE`).
    pub(super) is_scientific: bool,
}

/// Pattern keywords. Each must precede any keyword that is its prefix.
const NAMES: [&str; 19] = [
    "EEEE", "FM", "MI", "PL", "PR", "SG", "RN", "TH", "SP", "9", "0", ".", "D", ",", "G", "S", "L",
    "V", "B",
];

impl Pattern {
    /// Parses a pattern.
    pub(super) fn read(pattern: &str) -> Result<Self, String> {
        if pattern.len() > MAX_PATTERN_BYTES {
            return Err(format!("the pattern is longer than {MAX_PATTERN_BYTES} bytes"));
        }
        let mut read = Self { blank: usize::MAX, ..Self::default() };
        let mut rest = pattern;
        while let Some(next) = rest.chars().next() {
            if let Some((text, after)) =
                rest.strip_prefix('"').and_then(|quoted| quoted.split_once('"'))
            {
                read.marks.extend(text.chars().map(Mark::Text));
                rest = after;
                continue;
            }
            let keyword = NAMES
                .iter()
                .find(|name| rest.get(..name.len()).is_some_and(|p| p.eq_ignore_ascii_case(name)));
            match keyword {
                Some(&"TH") => {
                    read.marks.push(Mark::Ordinal(next == 'T'));
                    rest = &rest[2..];
                }
                Some(name) => {
                    read.mark(name, pattern)?;
                    rest = &rest[name.len()..];
                }
                None => {
                    read.marks.push(Mark::Text(next));
                    rest = &rest[next.len_utf8()..];
                }
            }
        }
        if read.whole + read.decimals == 0 {
            return Err(format!(
                "pattern {pattern:?} has no digit positions; use '9' or '0' for each digit"
            ));
        }
        read.blank = read.blank.min(read.whole);
        Ok(read)
    }

    fn mark(&mut self, name: &str, pattern: &str) -> Result<(), String> {
        let signs = |sign: &mut Sign, wanted: Sign| {
            let is_taken =
                *sign != Sign::Usual && !(*sign == Sign::Explicit && wanted == Sign::Explicit);
            *sign = wanted;
            if is_taken {
                Err(format!("pattern {pattern:?} has more than one sign"))
            } else {
                Ok(())
            }
        };
        match name {
            "9" | "0" => {
                let is_zero = name == "0";
                self.marks.push(Mark::Digit);
                if self.has_point {
                    self.decimals += 1;
                    self.kept = if is_zero { self.decimals } else { self.kept };
                } else {
                    self.blank = if is_zero { self.blank.min(self.whole) } else { self.blank };
                    self.whole += 1;
                }
            }
            "." | "D" if self.has_point => {
                return Err(format!("pattern {pattern:?} has more than one decimal point"));
            }
            "." | "D" => {
                self.has_point = true;
                self.marks.push(Mark::Point);
            }
            "," | "G" => self.marks.push(Mark::Group),
            "FM" => self.fill_mode = true,
            // PostgreSQL accepts and ignores `B`.
            "B" => {}
            "EEEE" => self.is_scientific = true,
            "L" => self.marks.push(Mark::Text('$')),
            "S" => signs(
                &mut self.sign,
                if self.whole + self.decimals == 0 { Sign::First } else { Sign::Last },
            )?,
            "PR" => signs(&mut self.sign, Sign::Brackets)?,
            // `PL` is printed in addition to the default sign.
            "PL" => self.marks.push(Mark::Plus),
            "MI" | "SG" => {
                signs(&mut self.sign, Sign::Explicit)?;
                self.marks.push(if name == "MI" { Mark::Minus } else { Mark::Sign });
            }
            other => return Err(format!("{other} in pattern {pattern:?} is not supported")),
        }
        Ok(())
    }

    /// Formats a number. `whole` must have no leading zeros, and `decimals` must match the
    /// pattern's scale.
    pub(super) fn write(
        &self,
        out: &mut impl Write,
        is_negative: bool,
        whole: &str,
        decimals: &str,
    ) -> fmt::Result {
        let used = decimals.trim_end_matches('0').len().max(self.kept);
        let shown = if self.fill_mode { used } else { self.decimals };
        // Print a zero integer part only if the pattern requires it or there are no other digits.
        let is_bare = self.decimals == 0 || self.blank < self.whole || shown == 0;
        let whole = if whole.is_empty() && is_bare && self.whole > 0 { "0" } else { whole };
        let is_too_long = whole.len() > self.whole;
        let missing = self.whole.saturating_sub(whole.len());
        let mut place = 0_usize;
        let mut is_begun = false;
        for mark in &self.marks {
            match mark {
                Mark::Digit => {
                    let digit = match (place.checked_sub(self.whole), place.checked_sub(missing)) {
                        (Some(behind), _) if behind >= shown && !is_too_long => None,
                        _ if is_too_long => Some("#"),
                        (Some(behind), _) => decimals.get(behind..=behind),
                        (None, Some(of)) => whole.get(of..=of),
                        (None, None) => (place >= self.blank).then_some("0"),
                    };
                    place += 1;
                    match digit {
                        Some(digit) => {
                            self.begin(out, is_negative, &mut is_begun)?;
                            out.write_str(digit)?;
                        }
                        None if self.fill_mode => {}
                        None => out.write_char(' ')?,
                    }
                    if place == self.whole + self.decimals {
                        self.end(out, is_negative)?;
                    }
                }
                Mark::Point if self.decimals == 0 && !is_too_long => {}
                Mark::Point => {
                    self.begin(out, is_negative, &mut is_begun)?;
                    out.write_char('.')?;
                }
                Mark::Group if is_begun => out.write_char(',')?,
                Mark::Minus if is_negative => out.write_char('-')?,
                Mark::Plus if !is_negative => out.write_char('+')?,
                Mark::Group | Mark::Minus | Mark::Plus if self.fill_mode => {}
                Mark::Group | Mark::Minus | Mark::Plus => out.write_char(' ')?,
                Mark::Sign => out.write_char(if is_negative { '-' } else { '+' })?,
                Mark::Ordinal(_) if is_negative || is_too_long || self.has_point => {}
                Mark::Ordinal(is_capital) => out.write_str(&ordinal_suffix(whole, *is_capital))?,
                Mark::Text(text) => out.write_char(*text)?,
            }
        }
        Ok(())
    }

    /// Writes the leading sign before the first digit or the decimal point.
    fn begin(&self, out: &mut impl Write, is_negative: bool, is_begun: &mut bool) -> fmt::Result {
        if std::mem::replace(is_begun, true) {
            return Ok(());
        }
        match (self.sign, is_negative) {
            (Sign::Usual | Sign::First, true) => out.write_char('-'),
            (Sign::First, false) => out.write_char('+'),
            (Sign::Brackets, true) => out.write_char('<'),
            (Sign::Usual | Sign::Brackets, false) if !self.fill_mode => out.write_char(' '),
            _ => Ok(()),
        }
    }

    /// Writes the trailing sign after the last digit position.
    fn end(&self, out: &mut impl Write, is_negative: bool) -> fmt::Result {
        match (self.sign, is_negative) {
            (Sign::Last, true) => out.write_char('-'),
            (Sign::Last, false) => out.write_char('+'),
            (Sign::Brackets, true) => out.write_char('>'),
            (Sign::Brackets, false) if !self.fill_mode => out.write_char(' '),
            _ => Ok(()),
        }
    }
}
