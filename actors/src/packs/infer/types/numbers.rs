//! Tracks the number formats that preserve all values of a column, and the digits that they need.

use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};
use std::net::Ipv4Addr;

use lakewright_storage::pack::{FieldType, Format};
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::numeric_size::Size;
use crate::pipeline::values::floats::{round_trips_as_float, without_noise};
use crate::pipeline::values::typed::canonicalize;

/// The decimal separator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DecimalSeparator {
    /// `1,234.56`.
    Point,
    /// `1.234,56`.
    Comma,
}

/// Candidate formats in pack syntax, in order of preference.
const FORMATS: [(Option<&str>, DecimalSeparator); 6] = [
    (None, DecimalSeparator::Point),
    (Some("1,234.56"), DecimalSeparator::Point),
    (Some("1.234,56"), DecimalSeparator::Comma),
    (Some("1 234,56"), DecimalSeparator::Comma),
    (Some("1234,56"), DecimalSeparator::Comma),
    (Some("1'234.56"), DecimalSeparator::Point),
];
/// The number of fractions per column whose spelling is remembered.
const SPELLINGS: usize = 7_000;

/// A format that reads every value so far.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(into = "Measures", try_from = "Measures")]
pub struct Reading {
    // Otherwise the derived code would borrow it from its input.
    #[serde(skip)]
    pub pattern: Option<&'static str>,
    pub format: Option<Format>,
    pub separator: DecimalSeparator,
    /// The digits of the values as written.
    pub size: Size,
    /// The digits of the values without floating-point noise.
    pub rounded: Size,
    pub fits_int: bool,
    pub fits_float: bool,
}

/// The serialized form of a [`Reading`].
#[derive(Serialize, Deserialize)]
struct Measures {
    pattern: Option<String>,
    size: Size,
    rounded: Size,
    fits_int: bool,
    fits_float: bool,
}

impl From<Reading> for Measures {
    fn from(Reading { pattern, size, rounded, fits_int, fits_float, .. }: Reading) -> Self {
        Self { pattern: pattern.map(str::to_owned), size, rounded, fits_int, fits_float }
    }
}

impl TryFrom<Measures> for Reading {
    type Error = &'static str;

    fn try_from(measures: Measures) -> Result<Self, Self::Error> {
        let Measures { pattern, size, rounded, fits_int, fits_float } = measures;
        let format = FORMATS.into_iter().find(|format| format.0 == pattern.as_deref());
        Ok(Self {
            size,
            rounded,
            fits_int,
            fits_float,
            ..Self::new(format.ok_or("unknown format")?)
        })
    }
}

impl Reading {
    fn new((pattern, separator): (Option<&'static str>, DecimalSeparator)) -> Self {
        Self {
            pattern,
            format: Format::new(pattern, None, FieldType::Float).ok(),
            separator,
            size: Size::default(),
            rounded: Size::default(),
            fits_int: true,
            fits_float: true,
        }
    }

    /// Measures a number in canonical form. Returns false if it is not a number.
    fn measure(&mut self, number: &str) -> bool {
        let number = number.strip_suffix('.').unwrap_or(number);
        let Some(size) = Size::of_text(number) else { return false };
        let rounded = without_noise(number).and_then(|rounded| Size::of_text(&rounded));
        self.size = self.size.max(size);
        self.rounded = self.rounded.max(rounded.unwrap_or(size));
        self.fits_int = self.fits_int && number.parse::<i64>().is_ok();
        self.fits_float = self.fits_float && (size.digits() <= 15 || round_trips_as_float(number));
        true
    }
}

/// Hashes the keys of a small map that is searched for most cells of a file.
#[derive(Default)]
struct FastHasher(u64);

impl Hasher for FastHasher {
    fn write(&mut self, bytes: &[u8]) {
        self.0 = xxh3_64_with_seed(bytes, self.0);
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

/// The number of trailing zeros, by the digits and scale of a fraction.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Spellings(HashMap<u32, u8, BuildHasherDefault<FastHasher>>);

impl Spellings {
    /// Returns those that an earlier state lacks.
    pub fn since(&self, earlier: &Self) -> Self {
        let new = self.0.iter().filter(|(key, _)| !earlier.0.contains_key(key));
        Self(new.map(|(key, zeros)| (*key, *zeros)).collect())
    }

    /// Returns whether the values that added `new` to `earlier` would add the same to these.
    pub fn accepts(&self, earlier: &Self, new: &Self) -> bool {
        let is_limit_alike = earlier.0.len() >= SPELLINGS || self.0.len() + new.0.len() < SPELLINGS;
        is_limit_alike
            && new.0.iter().all(|(key, of)| self.0.get(key).is_none_or(|existing| existing == of))
    }

    pub fn add(&mut self, new: Self) {
        self.0.extend(new.0);
    }
}

/// Observations of a column's values as numbers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Numbers {
    /// Empty if some value is not a number.
    pub readings: Vec<Reading>,
    /// The first text with a point or a comma.
    pub separated: Option<String>,
    /// Whether some value is clearly a quantity, unlike `(40,75)` or `10.100.200.250`.
    pub has_quantity: bool,
    /// Two texts with the same value, such as `1.1` and `1.10`.
    pub synonyms: Option<(String, String)>,
    /// The first two currencies or percent signs.
    units: Vec<String>,
    has_bare: bool,
    pub spellings: Spellings,
}

impl Default for Numbers {
    fn default() -> Self {
        Self {
            readings: FORMATS.into_iter().map(Reading::new).collect(),
            separated: None,
            has_quantity: false,
            synonyms: None,
            units: Vec::new(),
            has_bare: false,
            spellings: Spellings::default(),
        }
    }
}

impl Numbers {
    /// Returns all but the spellings, for comparison.
    pub fn rules(&self) -> impl PartialEq + '_ {
        let Self { spellings: _, readings, separated, has_quantity, synonyms, units, has_bare } =
            self;
        (readings, separated, has_quantity, synonyms, units, has_bare)
    }

    /// Examines a JSON number, to which formats do not apply.
    pub fn take_number(&mut self, number: &str) {
        self.has_quantity = true;
        self.has_bare = true;
        self.readings.retain_mut(|reading| reading.measure(number));
    }

    /// Examines a text.
    pub fn take_text(&mut self, text: &str) {
        if self.readings.is_empty() || is_code(text) {
            self.readings.clear();
            return;
        }
        self.readings.retain_mut(|reading| {
            canonicalize(reading.format.as_ref(), text).is_ok_and(|number| reading.measure(&number))
        });
        if self.separated.is_none() && text.contains(['.', ',']) {
            self.separated = Some(text.to_owned());
        }
        let is_plain = self.readings.first().is_none_or(|reading| reading.pattern.is_none());
        let is_unit =
            |c: &char| !(c.is_numeric() || c.is_whitespace() || ".,'+-−()．，".contains(*c));
        let unit: String =
            if is_plain { String::new() } else { text.chars().filter(is_unit).collect() };
        self.has_quantity = self.has_quantity
            || !unit.is_empty()
            || !(text.starts_with('(') || text.ends_with('-') || text.parse::<Ipv4Addr>().is_ok());
        if unit.is_empty() {
            self.has_bare = true;
        } else if self.units.len() < 2 && !self.units.contains(&unit) {
            self.units.push(unit);
        }
    }

    /// Looks for a short fraction that differs from an earlier one only in trailing zeros.
    pub fn take_spelling(&mut self, text: &str) {
        if self.readings.is_empty() || self.synonyms.is_some() || text.len() > 9 {
            return;
        }
        let Some(point) = text.bytes().position(|b| b == b'.') else { return };
        let short = text.trim_end_matches('0');
        let (Ok(whole), Ok(fraction)) =
            (short[..point].parse::<u32>(), short[point + 1..].parse::<u32>())
        else {
            return;
        };
        let places = (short.len() - point - 1) as u32;
        let key = (whole * 10u32.pow(places) + fraction) * 10 + places;
        let zeros = (text.len() - short.len()) as u8;
        match self.spellings.0.get(&key).copied() {
            Some(other) if other != zeros => {
                let earlier = format!("{short}{}", "0".repeat(usize::from(other)));
                self.synonyms = Some((earlier, text.to_owned()));
            }
            // Few fractions are as short as a typical version number, so all of them fit.
            None if self.spellings.0.len() < SPELLINGS || short.len() <= 4 => {
                self.spellings.0.insert(key, zeros);
            }
            _ => {}
        }
    }

    /// Returns the currency or percent sign of the values.
    pub fn unit(&self) -> Option<&str> {
        self.units.first().map(String::as_str)
    }

    /// Describes units that cannot share a numeric column.
    pub fn mixed_units(&self) -> Option<String> {
        match self.units.as_slice() {
            [first, second] => Some(format!("several currencies or units ({first} and {second})")),
            [only] if only == "%" && self.has_bare => Some("both percentages and numbers".into()),
            _ => None,
        }
    }

    /// Returns the decimal separator, if the values show it.
    pub fn separator(&self) -> Option<DecimalSeparator> {
        let first = self.readings.first()?.separator;
        let is_shown = self.separated.is_some() && self.has_quantity;
        (is_shown && self.readings.iter().all(|other| other.separator == first)).then_some(first)
    }

    /// Returns whether the values depend on the choice of decimal separator.
    pub fn is_ambiguous(&self) -> bool {
        self.separated.is_some()
            && self.readings.windows(2).any(|pair| pair[0].separator != pair[1].separator)
    }

    /// Returns the best reading. `points` resolves an ambiguity with an explicit format.
    pub fn reading(&self, points: Option<DecimalSeparator>) -> Option<&Reading> {
        match points.filter(|_| self.is_ambiguous()) {
            Some(points) => {
                self.readings.iter().find(|r| r.separator == points && r.pattern.is_some())
            }
            None => self.readings.first(),
        }
    }
}

/// Returns whether a number would lose part of the text, as with `007`, `+15550100`, `12E3`, `3.`.
fn is_code(text: &str) -> bool {
    let unsigned = text.trim_start_matches(['-', '+', '(']);
    let is_padded = matches!(unsigned.as_bytes(), [b'0', b'0'..=b'9', ..]);
    // A signed change such as `+1.25` or `+5%` is a quantity.
    let is_change =
        || text.ends_with('%') || text.rfind(['.', ',']).is_some_and(|at| text.len() - at <= 3);
    let is_digits = |part: &str| part.bytes().all(|b| b.is_ascii_digit());
    is_padded
        || text.starts_with('+') && !is_change()
        || text.starts_with("--")
        || text.strip_suffix(['.', ',']).is_some_and(is_digits)
        || unsigned.split_once(['e', 'E']).is_some_and(|(a, b)| is_digits(a) && is_digits(b))
}
