//! Guesses from their names whether two files are copies, siblings or successive deliveries.

use crate::delivery::names::{file_name, is_month, natural_order, stem};

/// Words that people add to the name of a copy.
const COPY_MARKS: [&str; 5] = ["copy", "old", "bak", "backup", "orig"];

/// Returns the lower-case words of a path, without its extension and the marks of a copy.
fn words(path: &str) -> Vec<String> {
    let words =
        stem(path).text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    words.map(str::to_lowercase).filter(|word| !COPY_MARKS.contains(&word.as_str())).collect()
}

/// Returns whether a word is a stamp: a number, a month or an ID with digits.
fn is_stamp(word: &str) -> bool {
    word.contains(|c: char| c.is_ascii_digit()) || is_month(word)
}

/// Returns whether a path has a stamp.
pub fn is_stamped(path: &str) -> bool {
    words(path).iter().any(|word| is_stamp(word))
}

/// Returns whether two paths differ only in their stamps.
pub fn is_same_series(a: &str, b: &str) -> bool {
    let (a, b) = (words(a), words(b));
    a.len() == b.len() && a.iter().zip(&b).all(|(a, b)| a == b || is_stamp(a) && is_stamp(b))
}

/// Returns whether a file continues another's series, as `day_3.csv` does `day_2.csv`.
pub fn follows(name: &str, last: &str) -> bool {
    let series = |name: &str| -> String {
        name.to_lowercase()
            .split(|c: char| !c.is_alphabetic())
            .filter(|word| !is_month(word))
            .collect()
    };
    // A browser names a second download `day_1 (2).csv`.
    !name.contains('(')
        && series(name) == series(last)
        && natural_order(&name.to_lowercase()) > natural_order(&last.to_lowercase())
}

/// Returns whether two paths name separate deliveries, whatever their content. The name of a copy
/// keeps the stamps of its original, or has none.
pub fn is_other_delivery(a: &str, b: &str) -> bool {
    // An archive's folders have their own dates.
    if file_name(a) == file_name(b) && !is_same_series(a, b) {
        return false;
    }
    // A random suffix need not have a digit, but it has a fixed length.
    if let ([start @ .., end], [other_start @ .., other_end]) =
        (words(file_name(a)).as_slice(), words(file_name(b)).as_slice())
    {
        let is_alike = !start.is_empty() && start == other_start && end.len() == other_end.len();
        if is_alike && end != other_end {
            return true;
        }
    }
    let mut stamps = [a, b].map(words);
    stamps.iter_mut().for_each(|all| all.retain(|word| is_stamp(word)));
    stamps.sort_by_key(Vec::len);
    let [fewer, more] = stamps;
    !fewer.is_empty() && more.windows(fewer.len()).all(|part| part != fewer.as_slice())
}

/// What the names of two files with equal content suggest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kinship {
    /// One is a copy of the other.
    Copy,
    /// They have the same stamps but other words, as `north_0301` and `south_0301` do.
    Sibling,
    /// They are separate deliveries.
    Separate,
}

/// Compares the paths of two files with equal content.
pub fn kinship(a: &str, b: &str) -> Kinship {
    if is_other_delivery(a, b) {
        return Kinship::Separate;
    }
    let (a, b) = (words(file_name(a)), words(file_name(b)));
    let differs = |own: &[String], other: &[String]| {
        own.iter().any(|word| is_stamp(word))
            && own.iter().any(|word| !is_stamp(word) && !other.contains(word))
    };
    match differs(&a, &b) && differs(&b, &a) {
        true => Kinship::Sibling,
        false => Kinship::Copy,
    }
}
