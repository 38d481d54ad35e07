//! Compares a column of text with a constant.

use arrow_array::{Array as _, StringArray};
use arrow_buffer::{BooleanBuffer, BooleanBufferBuilder};
use memchr::memmem::Finder;

const WORD: usize = size_of::<u64>();
/// The most text that `ILIKE` copies, since the memory budget does not count the copy.
const MAX_FOLDED_BYTES: usize = 8 << 20;
/// The only other characters that equal an ASCII letter when case is ignored: the Kelvin sign and
/// the long s.
const FOLD_TO_ASCII: [&str; 2] = ["\u{212A}", "\u{17F}"];

#[derive(Debug)]
pub(super) enum TextTest {
    Equals(String),
    /// The text contains these parts in order.
    Contains {
        parts: Vec<Finder<'static>>,
        ignores_case: bool,
    },
}

impl TextTest {
    /// Accepts patterns such as `%a%b%`, for which Arrow compiles a regular expression per batch.
    pub fn like(pattern: &str, ignores_case: bool) -> Option<Self> {
        let inner = pattern.strip_prefix('%')?.strip_suffix('%')?;
        if inner.contains(['_', '\\']) || ignores_case && !inner.is_ascii() {
            return None;
        }
        let inner = if ignores_case { inner.to_ascii_lowercase() } else { inner.to_owned() };
        let parts = inner.split('%').filter(|part| !part.is_empty());
        let parts = parts.map(|part| Finder::new(part).into_owned()).collect();
        Some(Self::Contains { parts, ignores_case })
    }

    /// Returns a bit for each row, which is undefined for a null.
    pub fn matches(&self, texts: &StringArray) -> Option<BooleanBuffer> {
        let offsets = texts.value_offsets();
        let bytes = &texts.value_data()[offsets[0] as usize..offsets[texts.len()] as usize];
        match self {
            Self::Equals(constant) => Some(equals(texts, constant.as_bytes())),
            Self::Contains { parts, ignores_case: false } => contains(bytes, offsets, parts),
            Self::Contains { parts, ignores_case: true } => {
                let occurs = |letter: &&str| Finder::new(letter).find(bytes).is_some();
                if bytes.len() > MAX_FOLDED_BYTES || FOLD_TO_ASCII.iter().any(occurs) {
                    return None;
                }
                contains(&bytes.to_ascii_lowercase(), offsets, parts)
            }
        }
    }
}

/// Returns the first bytes as an integer, padded with zeros.
pub(super) fn first_word(bytes: &[u8]) -> u64 {
    match bytes.first_chunk() {
        Some(word) => u64::from_le_bytes(*word),
        None => bytes.iter().rfold(0, |word, byte| (word << 8) | u64::from(*byte)),
    }
}

/// Compares the length and the first word without a branch, which a status column would mispredict.
fn equals(texts: &StringArray, constant: &[u8]) -> BooleanBuffer {
    let offsets = texts.value_offsets();
    let bytes = texts.value_data();
    let word = first_word(constant);
    let mask = first_word(&[u8::MAX; WORD][..constant.len().min(WORD)]);
    let starts_alike = BooleanBuffer::collect_bool(texts.len(), |row| {
        let start = offsets[row] as usize;
        (offsets[row + 1] as usize - start == constant.len())
            & (first_word(&bytes[start..]) & mask == word)
    });
    if constant.len() <= WORD {
        return starts_alike;
    }
    let mut matches = no_rows(texts.len());
    for row in starts_alike.set_indices() {
        matches.set_bit(row, texts.value(row).as_bytes() == constant);
    }
    matches.finish()
}

/// Searches the bytes of all rows at once for the first part, so other rows cost no call.
fn contains(bytes: &[u8], offsets: &[i32], parts: &[Finder<'_>]) -> Option<BooleanBuffer> {
    let (first, others) = parts.split_first()?;
    let start_of = |row: usize| (offsets[row] - offsets[0]) as usize;
    let mut matches = no_rows(offsets.len() - 1);
    let mut row = 0;
    while let Some(distance) = first.find(&bytes[start_of(row)..]) {
        let at = start_of(row) + distance;
        while start_of(row + 1) <= at {
            row += 1;
        }
        // There is no rest if the occurrence continues into the next row.
        let mut rest = bytes.get(at + first.needle().len()..start_of(row + 1));
        for part in others {
            let Some(text) = rest else { break };
            rest = part.find(text).map(|at| &text[at + part.needle().len()..]);
        }
        matches.set_bit(row, rest.is_some());
        row += 1;
    }
    Some(matches.finish())
}

fn no_rows(rows: usize) -> BooleanBufferBuilder {
    let mut bits = BooleanBufferBuilder::new(rows);
    bits.resize(rows);
    bits
}
