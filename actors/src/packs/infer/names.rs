//! Derives SQL identifiers from the names in a source.

use std::collections::HashSet;

use icu_normalizer::{ComposingNormalizerBorrowed, DecomposingNormalizerBorrowed};
use lakewright_connector::names::is_non_latin_letter;
use xxhash_rust::xxh3::xxh3_64;

/// The longest name of a table or column in bytes, before a prefix or suffix.
const MAX_NAME_LENGTH: usize = 60;
/// The longest identifier that a pack accepts.
const MAX_IDENTIFIER: usize = 63;

/// Reduces a name to lower-case letters, digits and underscores. Latin letters lose their accents.
fn plain(name: &str) -> String {
    let name = name.replace('ß', "ss").replace('&', " and ").replace('%', " percent ");
    let mut out = String::new();
    let mut last = ' ';
    for letter in ComposingNormalizerBorrowed::new_nfkc().normalize(&name).chars() {
        if letter.to_lowercase().all(is_non_latin_letter) {
            out.extend(letter.to_lowercase());
            last = letter;
            continue;
        }
        let decomposer = DecomposingNormalizerBorrowed::new_nfkd();
        let parts = decomposer.normalize_iter(std::iter::once(letter));
        for c in parts.filter(|c| !matches!(c, '\u{300}'..='\u{36f}')) {
            // `closeDate` has two words.
            if c.is_ascii_uppercase() && last.is_ascii_lowercase() {
                out.push('_');
            }
            match c {
                c if c.is_ascii_alphanumeric() => out.push(c.to_ascii_lowercase()),
                _ if !out.ends_with('_') && !out.is_empty() => out.push('_'),
                _ => {}
            }
            last = c;
        }
    }
    out
}

/// Returns at most `bytes` bytes of a name, without trailing underscores.
fn truncated(name: &str, bytes: usize) -> &str {
    let end = (0..=bytes.min(name.len())).rfind(|at| name.is_char_boundary(*at)).unwrap_or(0);
    name[..end].trim_end_matches('_')
}

fn identifier(plain: &str, fallback: &str, prefix: &str) -> String {
    match truncated(plain, MAX_NAME_LENGTH) {
        "" => fallback.to_owned(),
        digits if digits.starts_with(|c: char| c.is_ascii_digit()) => format!("{prefix}_{digits}"),
        name => name.to_owned(),
    }
}

/// Derives a column name from a source field name.
pub fn column_name(name: &str) -> String {
    identifier(&plain(name), "column", "c")
}

/// Reduces a name to the letters and digits of its column's name, and the symbols that can be all
/// that distinguishes two quantities, as in `Price ($)` and `Price (€)`.
pub(super) fn essence(name: &str) -> String {
    let is_punctuation = |c: char| matches!(c, '\u{300}'..='\u{36f}' | '\u{2000}'..='\u{206f}');
    let is_symbol = |c: &char| match c.is_ascii() {
        true => "$#+<=>".contains(*c),
        false => !(c.is_alphanumeric() || c.is_whitespace() || is_punctuation(*c)),
    };
    let letters = plain(name).replace('_', "");
    match letters.is_empty() {
        true => name.to_owned(),
        false => letters.chars().chain(name.chars().filter(is_symbol)).collect(),
    }
}

/// Derives a table name from a file name.
pub fn table_name(file: &str) -> String {
    let stem = file.rsplit('/').next().unwrap_or(file);
    stream_table_name(stem.split('.').find(|part| !part.is_empty()).unwrap_or_default())
}

/// Derives a table name from the whole of a text, such as a stream name.
pub fn stream_table_name(text: &str) -> String {
    let mut name = plain(text);
    // As few as 20 letters fill a name, so truncation alone would merge different tables.
    if name.len() > MAX_NAME_LENGTH && !name.is_ascii() {
        let hash = xxh3_64(name.as_bytes()) & 0xff_ffff;
        name = format!("{}_{hash:06x}", truncated(&name, MAX_NAME_LENGTH - 7));
    }
    identifier(&name, "data", "t")
}

/// Makes a name unique by appending a number if necessary.
pub fn distinct(name: String, taken: &mut HashSet<String>) -> String {
    let mut unique_name = name.clone();
    let mut number = 2;
    while !taken.insert(unique_name.clone()) {
        let suffix = format!("_{number}");
        unique_name = format!("{}{suffix}", truncated(&name, MAX_IDENTIFIER - suffix.len()));
        number += 1;
    }
    unique_name
}

/// Returns whether a name contains one of these words or `snake_case` phrases as a whole.
pub fn has_word(name: &str, words: &[&str]) -> bool {
    let name = format!("_{}_", plain(name));
    words.iter().any(|word| name.contains(&format!("_{word}_")))
}
