//! Selects the records of a valid batch that can show a type to be too narrow. Validation reads
//! `007` as 7 without a flag, but examining every value would cost a quarter of the ingestion.

use std::collections::HashSet;

use arrow_array::{RecordBatch, StringArray};
use lakewright_storage::pack::{Entity, FieldType};

use super::path_of;
use crate::pipeline::values::extract::texts;
use crate::pipeline::values::floats::round_trips_as_float;
use crate::pipeline::values::{cast, parse};

/// A float preserves any number of this length.
const SHORT_NUMBER: usize = 15;

/// Returns a row for each digit pattern of each typed column, or `None` if all must be examined.
pub(super) fn rows(entities: &[&Entity], decoded: &RecordBatch, is_csv: bool) -> Option<Vec<u32>> {
    let mut rows = Vec::from_iter((decoded.num_rows() > 0).then_some(0));
    for def in entities.iter().flat_map(|entity| entity.fields()) {
        let is_typed = !matches!(def.kind, FieldType::Text | FieldType::Json | FieldType::TextList);
        let Some(path) = path_of(def).filter(|_| is_typed) else { continue };
        // Every value that can be cast is kept exactly.
        if let Some(values) = cast::column(decoded, path, def.kind) {
            rows.extend((0..values.len()).find(|row| values.is_valid(*row)).map(|row| row as u32));
            continue;
        }
        let values = texts(decoded, path).ok()?;
        let patterns = distinct_patterns(&values, def.kind, is_csv);
        let is_fraction = matches!(def.kind, FieldType::Float | FieldType::Decimal { .. });
        if is_csv && is_fraction && may_have_synonyms(&values, &patterns) {
            return None;
        }
        rows.extend(patterns);
    }
    rows.sort_unstable();
    rows.dedup();
    Some(rows)
}

fn distinct_patterns(values: &StringArray, kind: FieldType, is_csv: bool) -> Vec<u32> {
    let mut rows = Vec::new();
    let mut seen = HashSet::new();
    let mut recent = [0; 256];
    for (row, text) in values.iter().enumerate() {
        let Some(text) = text else { continue };
        let loses_digits = match kind {
            FieldType::Float if text.len() > SHORT_NUMBER => {
                (is_csv || !text.contains('.')) && !round_trips_as_float(text)
            }
            FieldType::Timestamp | FieldType::LocalTimestamp if text.len() > 26 => {
                parse::omitted_nanoseconds(text) != 0
            }
            _ => false,
        };
        let text_pattern = pattern(text.as_bytes()) ^ u64::from(loses_digits);
        if std::mem::replace(&mut recent[(text_pattern >> 56) as usize], text_pattern)
            != text_pattern
            && seen.insert(text_pattern)
        {
            rows.push(row as u32);
        }
    }
    rows
}

/// Hashes the length, the other characters than digits, and whether the outer digits are zeros.
fn pattern(text: &[u8]) -> u64 {
    let mix =
        |hash: u64, n: usize| (hash.rotate_left(23) ^ n as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let is_padded = text.iter().find(|b| b.is_ascii_digit()) == Some(&b'0');
    let start =
        mix(1, text.len() * 4 + usize::from(is_padded) * 2 + usize::from(text.ends_with(b"0")));
    let others = text.iter().enumerate().filter(|(_, b)| !b.is_ascii_digit());
    others.fold(start, |hash, (at, b)| mix(hash, at * 256 + usize::from(*b)))
}

/// Returns whether the patterns allow two spellings of one number, such as `1.1` and `1.10`.
fn may_have_synonyms(values: &StringArray, rows: &[u32]) -> bool {
    let fractions =
        || rows.iter().filter_map(|row| Some(values.value(*row as usize).split_once('.')?.1));
    let shortest = fractions().map(str::len).min().unwrap_or(0);
    fractions().any(|digits| digits.len() > shortest && digits.ends_with('0'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_that_its_type_would_change_has_a_pattern_of_its_own() {
        for (kind, usual, odd) in [
            (FieldType::Int, "107", "007"),
            (FieldType::Int, "-17", "-07"),
            (FieldType::Int, "1203", "12E3"),
            (FieldType::Float, "9007199254740992", "9007199254740993"),
            (
                FieldType::Timestamp,
                "2026-01-01T00:00:00.123456000Z",
                "2026-01-01T00:00:00.123456001Z",
            ),
        ] {
            let values = StringArray::from(vec![usual, usual, odd, odd]);
            assert_eq!(distinct_patterns(&values, kind, false), [0, 2], "{odd}");
        }
        for (first, expected) in [("1.1", true), ("1.15", false)] {
            assert_eq!(may_have_synonyms(&vec![first, "1.10"].into(), &[0, 1]), expected);
        }
    }
}
