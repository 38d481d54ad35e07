//! Accumulates what the values of one column reveal about its type, in bounded memory.

use lakewright_connector::DeclaredType;
use lakewright_connector::schema::NativeType;
use serde::{Deserialize, Serialize};

use super::layout::{LAYOUTS, Layout, LayoutKind};
use super::numbers::{DecimalSeparator, Numbers, Spellings};
use super::times::Times;
use crate::pipeline::values::{lenient, parse};

/// Boolean literals, in pairs.
const ANSWERS: [&str; 8] = ["true", "false", "yes", "no", "ja", "nein", "oui", "non"];
/// The maximum number of digit patterns for which an example is kept.
const SHAPES: usize = 128;
/// The values sampled from a text column, which a format set by the user may still read.
const TEXT_VALUES: u64 = 10_000;
/// A longer value is not a number, a date or a boolean.
const LONGEST_SCALAR: usize = 400;

/// What a record's format says about a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Origin {
    /// A CSV cell, which has no type.
    Untyped,
    /// A JSON string.
    String,
    /// A JSON number or boolean.
    Literal,
    /// An object or a list.
    Nested,
}

/// The inference state of a column.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Column {
    pub name: String,
    pub example: String,
    /// The distinct types that the source or its files declare.
    pub declared: Vec<DeclaredType>,
    pub native: NativeType,
    /// Whether some values come from a file that declares no type.
    pub has_undeclared: bool,
    /// Records with a value.
    pub values: u64,
    /// Values such as `n/a` and `#REF!`, which are null unless the column is text.
    pub markers: u64,
    /// Whether some of those are `NaN` or an infinity, which a float stores.
    pub has_non_finite: bool,
    pub has_untyped: bool,
    pub has_nested: bool,
    /// Whether the values are workbook cells, where a date is never a plain number.
    pub is_from_sheet: bool,
    /// Whether some string is not an RFC 3339 date or time, for which JSON has no other type.
    pub has_free_strings: bool,
    /// Whether some value cannot be a recent time in units since 1970.
    pub has_non_epoch: bool,
    pub numbers: Numbers,
    /// Whether more than one value suggests that commas are decimal separators.
    pub shows_comma: bool,
    /// Until then, the only value with a comma.
    comma: Option<String>,
    pub times: Times,
    /// One value per digit pattern, and each value that ruled out a date format.
    pub samples: Vec<(Origin, String)>,
    shapes: Vec<u64>,
    /// A bit for each of [`ANSWERS`] that occurs, and a ninth for any other value.
    answers: u16,
    /// For each [`Origin`], a bit for each [`Layout`] whose further values cannot change the formats
    /// or sizes.
    settled: [[u64; LAYOUTS / 64]; 4],
}

/// The effect of values that show nothing new about their column.
#[derive(Serialize, Deserialize)]
pub struct Counted {
    values: u64,
    markers: u64,
    spellings: Spellings,
}

impl Column {
    pub fn new(name: &str) -> Self {
        Self { name: name.to_owned(), ..Self::default() }
    }

    pub fn declare(&mut self, declared: DeclaredType) {
        if !self.declared.contains(&declared) {
            self.declared.push(declared);
        }
    }

    /// Examines a value that is not null, with little work if an earlier one had its layout.
    pub fn take(&mut self, origin: Origin, text: &str) {
        let Some(layout) = Layout::of(text) else {
            return self.take_in_full(origin, text);
        };
        let word = layout.index / 64;
        let bit = 1_u64 << (layout.index % 64);
        if self.settled[origin as usize][word] & bit != 0 {
            self.values += 1;
            if layout.kind == LayoutKind::Fraction && origin == Origin::Untyped {
                self.numbers.take_spelling(text);
            }
            return;
        }
        self.take_in_full(origin, text);
        let may_rule_out_float = layout.kind == LayoutKind::LongInteger
            && self.numbers.readings.iter().any(|reading| reading.fits_float);
        // Types and formats are only ever ruled out, so this remains true.
        if self.times.patterns.is_empty() && !may_rule_out_float {
            self.settled[origin as usize][word] |= bit;
        }
    }

    fn take_in_full(&mut self, origin: Origin, raw: &str) {
        self.values += 1;
        if self.example.is_empty() {
            self.example = raw.chars().take(60).collect();
        }
        self.has_nested |= origin == Origin::Nested;
        self.has_untyped |= origin == Origin::Untyped;
        if self.has_nested || self.is_sampled(self.values) {
            return;
        }
        let text = raw.trim();
        let is_marker = !matches!(text.as_bytes().first(), Some(b'1'..=b'9'))
            && (lenient::is_null_marker(text) || lenient::is_error_value(text));
        let is_non_finite = is_marker && parse::non_finite(text).is_some();
        self.has_non_finite |= is_non_finite;
        // JSON has only strings for such numbers.
        if origin == Origin::String && !is_non_finite {
            self.has_free_strings |=
                is_marker || !matches!(raw.as_bytes(), [_, _, _, _, b'-', _, _, b'-', _, _, ..]);
            self.times.has_time |= raw.len() > 10;
        }
        if is_marker {
            self.markers += 1;
        } else if text.len() > LONGEST_SCALAR {
            self.take_scalar(origin, "…");
        } else {
            self.take_scalar(origin, text);
        }
    }

    /// Returns whether the column is text and has been sampled enough after this many values.
    fn is_sampled(&self, values: u64) -> bool {
        values > TEXT_VALUES && self.is_text()
    }

    /// Returns whether its samples are complete, because it is text.
    pub fn has_all_samples(&self) -> bool {
        self.is_sampled(self.values)
    }

    /// Returns whether every type other than text is ruled out.
    pub fn is_text(&self) -> bool {
        self.numbers.readings.is_empty()
            && self.times.candidates() == 0
            && self.answers >> ANSWERS.len() != 0
    }

    /// Returns whether both columns treat every further value alike.
    fn is_like(&self, other: &Self) -> bool {
        self.rules() == other.rules() && self.numbers.rules() == other.numbers.rules()
    }

    /// Returns all but the counts and numbers. Each batch compares these, so nothing is copied.
    fn rules(&self) -> impl PartialEq + '_ {
        let Self {
            values,
            markers: _,
            numbers: _,
            name,
            example,
            declared,
            native,
            has_undeclared,
            has_non_finite,
            has_untyped,
            has_nested,
            is_from_sheet,
            has_free_strings,
            has_non_epoch,
            shows_comma,
            comma,
            times,
            samples,
            shapes,
            answers,
            settled,
        } = self;
        let origins = [has_undeclared, has_untyped, has_nested, is_from_sheet];
        let signs = [has_non_finite, has_free_strings, has_non_epoch, shows_comma];
        let seen = (example, comma, times, samples, shapes, answers, settled);
        (name, declared, native, origins, signs, seen, self.is_sampled(*values))
    }

    /// Returns what was counted since an earlier state, or `None` if anything else has changed.
    pub fn since(&self, earlier: &Self) -> Option<Counted> {
        self.is_like(earlier).then(|| Counted {
            values: self.values - earlier.values,
            markers: self.markers - earlier.markers,
            spellings: self.numbers.spellings.since(&earlier.numbers.spellings),
        })
    }

    /// Returns whether the values that were counted after `earlier` would count the same here.
    pub fn accepts(&self, earlier: &Self, counted: &Counted) -> bool {
        self.is_like(earlier)
            && self.is_sampled(self.values) == self.is_sampled(self.values + counted.values)
            && self.numbers.spellings.accepts(&earlier.numbers.spellings, &counted.spellings)
    }

    pub fn add(&mut self, counted: Counted) {
        self.values += counted.values;
        self.markers += counted.markers;
        self.numbers.spellings.add(counted.spellings);
    }

    fn take_scalar(&mut self, origin: Origin, text: &str) {
        if self.answers >> ANSWERS.len() == 0 {
            let answer = ANSWERS.iter().position(|word| text.eq_ignore_ascii_case(word));
            self.answers |= 1 << answer.unwrap_or(ANSWERS.len());
        }
        self.has_non_epoch |= !(matches!(text.len(), 10 | 13 | 16) && text.starts_with('1'));
        let candidates = self.times.candidates();
        if candidates > 0 {
            self.times.take(text);
        }
        if origin == Origin::Untyped {
            self.numbers.take_spelling(text);
        }
        if !self.shows_comma && !self.numbers.readings.is_empty() && text.contains(',') {
            self.shows_comma = self.comma.get_or_insert_with(|| text.to_owned()).as_str() != text;
        }
        let shape = shape(origin, text);
        let is_new = !self.shapes.contains(&shape);
        // The pattern of a short number determines its formats and size, unless it has an exponent.
        let is_measured = !is_new && text.len() <= 15 && !text.bytes().any(|b| b | 0x20 == b'e');
        match origin {
            _ if is_measured && self.numbers.has_quantity => {}
            Origin::Literal => self.numbers.take_number(text),
            _ => self.numbers.take_text(text),
        }
        let is_kept = is_new && self.shapes.len() < SHAPES;
        if is_kept {
            self.shapes.push(shape);
        }
        if is_kept || self.times.candidates() < candidates {
            self.samples.push((origin, text.to_owned()));
        }
    }

    /// Returns the one value, such as `2,2`, that alone would make the comma a decimal separator.
    /// It may as well be a list.
    pub fn lone_comma(&self) -> Option<&str> {
        let is_bare = |text: &&str| text.bytes().all(|b| b.is_ascii_digit() || b == b',');
        let is_decimal = self.numbers.separator() == Some(DecimalSeparator::Comma);
        self.comma.as_deref().filter(is_bare).filter(|_| is_decimal && !self.shows_comma)
    }

    /// Returns whether the values are booleans. `NO` alone may be a country, `ja` beside `no` a
    /// language, and `none` beside `yes` a third answer.
    pub fn is_boolean(&self) -> bool {
        matches!(self.answers, 0b01..=0b11)
            || matches!(self.answers, 0b1100 | 0b11_0000 | 0b1100_0000) && self.markers == 0
    }
}

/// Hashes a text with its digits masked, except a leading 0 or 1.
fn shape(origin: Origin, text: &str) -> u64 {
    let mut is_first = true;
    text.bytes().fold(0xcbf2_9ce4_8422_2325 ^ ((origin as u64) << 32), |hash, byte| {
        let is_masked = byte.is_ascii_digit() && (byte > b'1' || !is_first);
        is_first &= !byte.is_ascii_digit();
        (hash ^ u64::from(if is_masked { b'9' } else { byte })).wrapping_mul(0x100_0000_01b3)
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const ORIGINS: [Origin; 3] = [Origin::Untyped, Origin::String, Origin::Literal];

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(4_000))]

        #[test]
        fn a_known_layout_changes_nothing(
            origins in prop::array::uniform2(prop::sample::select(&ORIGINS)),
            cells in prop_oneof![
                prop::collection::vec(r"-?[1-3][01]?(\.[015]{1,3})?", 1..40),
                prop::collection::vec(r"-?[0-2]{1,2}([.,][01]{0,3})?|n/a|[12][05]{9}", 1..20),
                prop::collection::vec("[129]0[02]4-(00|01|02|04|12|13)-(0[01]|2[89]|3[0-2])", 1..6),
                prop::collection::vec("-?[0129][023]0{13,17}[01]", 1..12),
                prop::collection::vec("-?922337203685477580[6-9]|[1-9]0{18}", 1..12),
                prop::collection::vec("[19]00719925474099[1-4]", 1..12),
                prop::collection::vec("202[34]-02-2[89] (00|00|23|24):(00|00|60):0[01]", 1..6),
                prop::collection::vec(r"2024-01-31T00:00:00(\.0{0,6}[01]?)?", 1..12),
                prop::collection::vec(r"[19]999-12-31[T ]23:59:(59|61)(Z|\+00|\+00:00|\+0)?", 1..9),
            ],
        ) {
            let mut fast = Column::new("v");
            let mut plain = Column::new("v");
            for (cell, origin) in cells.iter().zip(origins.into_iter().cycle()) {
                // JSON has no number with a leading zero.
                let digits = cell.trim_start_matches('-').as_bytes();
                if origin == Origin::Literal && matches!(digits, [b'0', b'0'..=b'9', ..]) {
                    continue;
                }
                fast.take(origin, cell);
                plain.take_in_full(origin, cell);
            }
            fast.settled = plain.settled;
            prop_assert_eq!(format!("{:?}", fast), format!("{:?}", plain));
        }
    }
}
