//! The parts of file names, and their order.

const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];

pub(super) fn month(word: &str) -> Option<usize> {
    MONTHS.iter().position(|month| word.len() >= 3 && month.starts_with(word))
}

/// Returns whether a lower-case word is the name of a month or its abbreviation.
pub fn is_month(word: &str) -> bool {
    month(word).is_some()
}

/// Returns a sort key that puts `part2` before `part10`, and `jan` before `feb`. Different names
/// have different keys. Stored positions depend on this order.
pub fn natural_order(name: &str) -> Vec<u8> {
    const END: u8 = 0;
    const NUMBER: u8 = 1;
    const WORD: u8 = 2;
    let lower = name.to_lowercase();
    let mut key = Vec::new();
    let mut last_month = 0;
    for run in runs(&lower) {
        if run.starts_with(|c: char| c.is_ascii_digit()) {
            let digits = run.trim_start_matches('0');
            key.extend([NUMBER, u8::try_from(digits.len()).unwrap_or(u8::MAX)]);
            key.extend_from_slice(digits.as_bytes());
        } else if let Some(month) = month(run) {
            last_month = month as u8 + 1;
        } else {
            key.push(WORD);
            key.extend_from_slice(run.as_bytes());
            key.push(END);
        }
    }
    key.extend([END, last_month]);
    key.extend_from_slice(name.as_bytes());
    key
}

/// Splits a name into its numbers, words and separators.
pub(super) fn runs(mut rest: &str) -> impl Iterator<Item = &str> {
    let class = |c: char| (c.is_ascii_digit(), c.is_alphabetic());
    std::iter::from_fn(move || {
        let first = class(rest.chars().next()?);
        let run;
        (run, rest) = rest.split_at(rest.find(|c| class(c) != first).unwrap_or(rest.len()));
        Some(run)
    })
}

fn uncompressed(path: &str) -> &str {
    [".gz", ".gzip", ".zst", ".zstd"].iter().find_map(|end| path.strip_suffix(end)).unwrap_or(path)
}

/// Returns a path without its folders and the extension of its compression.
pub fn file_name(path: &str) -> &str {
    uncompressed(path.rsplit('/').next().unwrap_or(path))
}

/// Returns the folders of a path with the final `/`, or nothing for a bare name.
pub fn folder_of(path: &str) -> &str {
    &path[..path.rfind('/').map_or(0, |at| at + 1)]
}

/// Returns the name of a file's folder. A short number continues the name above it, so
/// `2026/02/04` and `2026-02-04/18` are one name each.
pub(super) fn own_folder(path: &str) -> &str {
    let folder = folder_of(path).trim_end_matches('/');
    let is_short = |name: &&str| name.len() <= 2 && name.parse::<u8>().is_ok();
    let numbers = folder.rsplit('/').take_while(is_short).map(|name| name.len() + 1).sum();
    &folder[folder_of(&folder[..folder.len().saturating_sub(numbers)]).len()..]
}

/// Returns the path that a file would have if a browser had not numbered it, as in `all (1).csv`.
pub fn without_download(path: &str) -> String {
    let parts = stem(path);
    format!("{}{}", parts.text, parts.extension)
}

/// Returns whether a file's name says that it is one of several parts.
pub(super) fn is_part(path: &str) -> bool {
    runs(file_name(path)).any(|word| word.eq_ignore_ascii_case("part"))
}

/// The parts of a path such as `report (2).csv`.
pub(super) struct Stem<'a> {
    pub text: &'a str,
    /// The number that a browser gives a repeated download, or 0.
    pub download: u8,
    pub extension: &'a str,
}

pub(super) fn stem(path: &str) -> Stem<'_> {
    let plain = uncompressed(path);
    let is_extension = |end: &str| end.chars().all(char::is_alphabetic);
    let whole = plain.rsplit_once('.').filter(|(_, end)| is_extension(end)).map_or(plain, |s| s.0);
    let numbered = whole.strip_suffix(')').and_then(|rest| rest.rsplit_once('('));
    let numbered = numbered.and_then(|(text, n)| Some((text.trim_end(), n.parse().ok()?)));
    let (text, download) = numbered.unwrap_or((whole, 0));
    Stem { text, download, extension: &path[whole.len()..] }
}

/// Returns the words that `app.csv`, `app.1.csv` and `app.csv-2026-03-01T10.gz` have in common.
pub fn family(path: &str) -> String {
    let name = file_name(path).to_lowercase();
    name.split(|c: char| !c.is_alphabetic()).filter(|w| w.len() > 1 && !is_month(w)).collect()
}

/// Returns whether two names differ only in their numbers and months, or in a random part.
pub(super) fn share_pattern(a: &str, b: &str) -> bool {
    let shape = |path: &str| {
        let name = stem(file_name(path)).text;
        if name.chars().all(|c| c.is_ascii_hexdigit() || c == '-') {
            return Some((String::new(), name.len()));
        }
        let (prefix, suffix) = name.split_once(|c: char| !c.is_alphanumeric())?;
        Some((prefix.to_owned(), suffix.len()))
    };
    family(a) == family(b) || shape(a).is_some() && shape(a) == shape(b)
}

/// Returns a file's name without the number that a folder gives it if the name was taken.
pub fn without_number(label: &str) -> &str {
    let numbered = label.rsplit_once('~').filter(|(_, id)| id.parse::<u64>().is_ok());
    numbered.map_or(label, |(name, _)| name)
}

/// Returns the name of an uploaded file without the tag that a load puts before it.
pub fn without_tag(name: &str) -> &str {
    name.split_once('-').map_or(name, |(_, original_name)| original_name)
}

/// Returns the name that an uploaded file would have in a folder. Its location is percent-encoded.
pub fn uploaded_name(location: &str) -> String {
    let mut parts = without_tag(location).split('%');
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        let escape = part
            .split_at_checked(2)
            .and_then(|(hex, rest)| Some((u8::from_str_radix(hex, 16).ok()?, rest)));
        let (byte, rest) = escape.unwrap_or((b'%', part));
        bytes.push(byte);
        bytes.extend_from_slice(rest.as_bytes());
    }
    String::from_utf8_lossy(&bytes).into_owned()
}
