//! Makes untrusted text safe to print to a terminal.

use std::borrow::Cow;

/// Returns whether a character can control a terminal or reverse the text that follows it.
fn is_unsafe(c: char) -> bool {
    c.is_control() && c != '\n' || matches!(c, '\u{202d}' | '\u{202e}')
}

/// Escapes control characters in JSON's notation. Line feeds are kept, and tabs and carriage
/// returns become spaces.
pub fn printable(text: &str) -> Cow<'_, str> {
    if !text.contains(is_unsafe) {
        return Cow::Borrowed(text);
    }
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '\t' | '\r' => escaped.push(' '),
            c if is_unsafe(c) => escaped += &format!("\\u{:04x}", u32::from(c)),
            c => escaped.push(c),
        }
    }
    Cow::Owned(escaped)
}
