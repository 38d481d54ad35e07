//! Reverses the encodings in which a text can hide an identifier.

use std::borrow::Cow;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use icu_normalizer::ComposingNormalizerBorrowed;

/// Maximum layers of escapes. A URL in a redirect in an HTML page has three.
const MAX_LAYERS: usize = 3;
/// The shortest run of characters that is decoded as Base64 or hexadecimal.
const MIN_RUN: usize = 8;
const ENTITIES: [(&str, char); 8] = [
    ("amp", '&'),
    ("apos", '\''),
    ("commat", '@'),
    ("gt", '>'),
    ("lt", '<'),
    ("nbsp", ' '),
    ("period", '.'),
    ("quot", '"'),
];

/// Returns the byte that two hexadecimal digits at the start of a text denote.
fn hex_byte(text: &str) -> Option<u8> {
    hex::decode(text.get(..2)?).ok()?.pop()
}

/// Returns the character of an HTML reference or `\u` escape at the start of a text, and its length.
fn reference(text: &str) -> Option<(char, usize)> {
    let number = |digits: &str, radix| char::from_u32(u32::from_str_radix(digits, radix).ok()?);
    if let Some(rest) = text.strip_prefix("\\u") {
        return Some((number(rest.get(..4)?, 16)?, 6));
    }
    let rest = text.strip_prefix('&')?;
    let name = &rest[..rest.bytes().take(10).position(|b| b == b';')?];
    let character = match name.strip_prefix('#') {
        Some(digits) if digits.starts_with(['x', 'X']) => number(&digits[1..], 16)?,
        Some(digits) => number(digits, 10)?,
        None => ENTITIES.iter().find(|(entity, _)| *entity == name)?.1,
    };
    Some((character, name.len() + 2))
}

/// Decodes references, and bytes that are written as the ASCII `mark` and two hexadecimal digits.
fn unescape(text: &str, mark: char) -> String {
    let mut bytes = Vec::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find([mark, '&', '\\']) {
        bytes.extend_from_slice(&rest.as_bytes()[..at]);
        rest = &rest[at..];
        let length = if let Some(byte) = rest.strip_prefix(mark).and_then(hex_byte) {
            bytes.push(byte);
            3
        } else {
            let (character, length) = reference(rest).unwrap_or((rest.as_bytes()[0].into(), 1));
            bytes.extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes());
            length
        };
        rest = &rest[length..];
    }
    bytes.extend_from_slice(rest.as_bytes());
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Converts to NFKC and removes invisible characters.
pub fn compose(text: &str) -> String {
    let invisible = ['\u{ad}', '\u{200b}', '\u{200c}', '\u{200d}', '\u{2060}', '\u{feff}'];
    ComposingNormalizerBorrowed::new_nfkc().normalize(&text.replace(invisible, "")).into_owned()
}

/// Decodes URL, HTML and `\u` escapes and [composes](compose) the result.
pub(super) fn normalize(text: &str) -> Cow<'_, str> {
    let mut text = Cow::Borrowed(text);
    for _ in 0..MAX_LAYERS {
        if memchr::memchr3(b'%', b'&', b'\\', text.as_bytes()).is_none() {
            break;
        }
        text = unescape(&text, '%').into();
    }
    if !text.is_ascii() {
        text = compose(&text).into();
    }
    text
}

/// Puts spaces around the runs of Thai, Chinese, Japanese and Korean, in which a foreign word needs
/// none. Returns `None` if there are no such runs.
pub(super) fn separate_scripts(text: &str) -> Option<String> {
    let is_unspaced = |c: char| matches!(c, '\u{e00}'..='\u{eff}' | '\u{2e80}'..='\u{d7af}');
    if text.is_ascii() || !text.contains(is_unspaced) {
        return None;
    }
    let mut separated = String::with_capacity(text.len());
    for c in text.chars() {
        if is_unspaced(c) != separated.ends_with(is_unspaced) {
            separated.push(' ');
        }
        separated.push(c);
    }
    Some(separated)
}

/// Returns whether any plausible decoding of the bytes satisfies `test`. Many are guesses, so a
/// match is a reason to report a record but not to erase it.
pub fn any_decoding(bytes: &[u8], test: &dyn Fn(&str) -> bool) -> bool {
    let check = |text: &str| test(text) || matches!(normalize(text), Cow::Owned(new) if test(&new));
    let text = String::from_utf8_lossy(bytes);
    let is_invalid = matches!(text, Cow::Owned(_));
    if check(&text)
        || is_invalid && check(&bytes.iter().map(|b| char::from(*b)).collect::<String>())
    {
        return true;
    }
    // These undo the Latin part of UTF-16, JSON escapes, the line breaks of quoted-printable text
    // and the spaces of form data.
    let replacements = [
        ("\0", ""),
        ("\\n", "\n"),
        ("\\r", "\r"),
        ("\\t", "\t"),
        ("=\r\n", ""),
        ("=\n", ""),
        ("+", " "),
    ];
    let mut plain = Cow::Borrowed(&*text);
    for (from, to) in replacements {
        if plain.contains(from) {
            plain = plain.replace(from, to).into();
            if check(&plain) {
                return true;
            }
        }
    }
    if plain.contains('=') && check(&unescape(&plain, '=')) {
        return true;
    }
    let runs = text.split(|c: char| !c.is_ascii_alphanumeric() && !"+/-_".contains(c));
    let segments = runs.clone().filter(|run| run.contains('/')).flat_map(|run| run.split('/'));
    runs.chain(segments).filter(|run| run.len() >= MIN_RUN).any(|run| {
        let base64 = STANDARD_NO_PAD.decode(run.replace('-', "+").replace('_', "/"));
        let hex = hex::decode(run.rsplit('x').next().unwrap_or(run));
        base64.into_iter().chain(hex).any(|bytes| std::str::from_utf8(&bytes).is_ok_and(check))
    })
}
