//! Tokenizes JSON that is known to be valid UTF-8.

use std::collections::BTreeMap;

use serde_json::Value;
use serde_json::value::RawValue;
use xxhash_rust::xxh3::xxh3_64;

/// Returns the index of the next non-whitespace byte.
pub(super) fn skip_space(bytes: &[u8], mut i: usize) -> usize {
    while bytes.get(i).is_some_and(|b| matches!(b, b' ' | b'\n' | b'\r' | b'\t')) {
        i += 1;
    }
    i
}

/// Returns the index of the closing quote of the string whose content starts at `from`.
pub(crate) fn string_end(bytes: &[u8], from: usize) -> Option<usize> {
    text_end(bytes, from).map(|(end, _)| end)
}

/// Returns the index of the closing quote and whether the string has escapes.
fn text_end(bytes: &[u8], mut from: usize) -> Option<(usize, bool)> {
    let mut escaped = false;
    loop {
        let at = quote_or_escape(bytes, from)?;
        if bytes[at] == b'"' {
            return Some((at, escaped));
        }
        escaped = true;
        // Validate escapes here, because unmapped strings are never decoded.
        from = match bytes.get(at + 1)? {
            b'"' | b'\\' | b'/' | b'b' | b'f' | b'n' | b'r' | b't' => at + 2,
            b'u' if bytes.get(at + 2..at + 6)?.iter().all(u8::is_ascii_hexdigit) => at + 6,
            _ => return None,
        };
    }
}

/// Finds the next quote or backslash. Most strings are short, so the first bytes are scanned
/// inline, eight at a time.
fn quote_or_escape(bytes: &[u8], from: usize) -> Option<usize> {
    const ONES: u64 = 0x0101_0101_0101_0101;
    // Sets the high bit of each zero byte. Only the lowest match is reliable.
    let zeros = |word: u64| word.wrapping_sub(ONES) & !word & (ONES << 7);
    let mut at = from;
    while at < from + 32 {
        let Some(eight) = bytes.get(at..).and_then(|rest| rest.first_chunk::<8>()) else { break };
        let word = u64::from_le_bytes(*eight);
        let matches = zeros(word ^ (ONES * b'"' as u64)) | zeros(word ^ (ONES * b'\\' as u64));
        if matches != 0 {
            return Some(at + matches.trailing_zeros() as usize / 8);
        }
        at += 8;
    }
    memchr::memchr2(b'"', b'\\', bytes.get(at..)?).map(|n| at + n)
}

/// Returns the end of a scalar and whether it is a string with escapes.
pub(super) fn scalar_end(bytes: &[u8], at: usize) -> Option<(usize, bool)> {
    let word = |w: &[u8]| bytes[at..].starts_with(w).then(|| at + w.len());
    let end = match bytes.get(at)? {
        b'"' => return text_end(bytes, at + 1).map(|(end, escaped)| (end + 1, escaped)),
        b't' => word(b"true"),
        b'f' => word(b"false"),
        b'n' => word(b"null"),
        // Python writes these, although they are not valid JSON.
        b'N' => word(b"NaN"),
        b'I' => word(b"Infinity"),
        b'-' if bytes.get(at + 1) == Some(&b'I') => word(b"-Infinity"),
        _ => number_end(bytes, at),
    };
    end.map(|end| (end, false))
}

fn number_end(bytes: &[u8], at: usize) -> Option<usize> {
    let digits =
        |from: usize| from + bytes[from..].iter().take_while(|b| b.is_ascii_digit()).count();
    let some = |from: usize| Some(digits(from)).filter(|end| *end > from);
    let mut i = at + usize::from(bytes.get(at) == Some(&b'-'));
    i = if bytes.get(i) == Some(&b'0') { i + 1 } else { some(i)? };
    if bytes.get(i) == Some(&b'.') {
        i = some(i + 1)?;
    }
    if matches!(bytes.get(i), Some(b'e' | b'E')) {
        i = some(i + 1 + usize::from(matches!(bytes.get(i + 1), Some(b'+' | b'-'))))?;
    }
    Some(i)
}

/// Returns the hash and length of the unescaped key.
pub(super) fn key_hash(raw: &[u8]) -> (u64, usize) {
    if memchr::memchr(b'\\', raw).is_some() {
        let quoted = [b"\"", raw, b"\""].concat();
        if let Ok(Value::String(key)) = serde_json::from_slice(&quoted) {
            return (xxh3_64(key.as_bytes()), key.len());
        }
    }
    (xxh3_64(raw), raw.len())
}

/// Removes duplicate keys at every depth, keeping the last value.
pub(super) fn deduplicate_keys(bytes: &[u8]) -> Option<String> {
    let mut out = String::with_capacity(bytes.len());
    put_last(std::str::from_utf8(bytes).ok()?, &mut out)?;
    Some(out)
}

fn put_last(text: &str, out: &mut String) -> Option<()> {
    match text.as_bytes().first()? {
        b'{' => {
            let fields: BTreeMap<String, &RawValue> = serde_json::from_str(text).ok()?;
            out.push('{');
            for (i, (name, value)) in fields.iter().enumerate() {
                out.push_str(if i == 0 { "" } else { "," });
                out.push_str(&Value::from(name.as_str()).to_string());
                out.push(':');
                put_last(value.get(), out)?;
            }
            out.push('}');
        }
        b'[' => {
            let entries: Vec<&RawValue> = serde_json::from_str(text).ok()?;
            out.push('[');
            for (i, value) in entries.iter().enumerate() {
                out.push_str(if i == 0 { "" } else { "," });
                put_last(value.get(), out)?;
            }
            out.push(']');
        }
        _ => out.push_str(text),
    }
    Some(())
}

/// Returns whether there are duplicates. Sorts large inputs to avoid quadratic time.
pub(super) fn has_duplicates(keys: &mut [u64]) -> bool {
    if keys.len() <= 24 {
        return keys.iter().enumerate().any(|(i, k)| keys[..i].contains(k));
    }
    keys.sort_unstable();
    keys.windows(2).any(|w| w[0] == w[1])
}
