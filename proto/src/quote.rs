//! Quotes names and strings for SQL and for a shell, and removes quoted values from messages.

/// Returns a quoted identifier: `a"b` becomes `"a""b"`.
pub fn identifier(name: &str) -> String {
    format!("\"{}\"", name.replace('"', "\"\""))
}

/// Returns a string literal: `it's` becomes `'it''s'`. A backslash is an ordinary character, so a
/// PostgreSQL session needs `standard_conforming_strings`.
pub fn literal(text: &str) -> String {
    format!("'{}'", text.replace('\'', "''"))
}

/// Returns one word of a POSIX shell, quoted only if it must be: `it's` becomes `'it'\''s'`.
pub fn shell_word(text: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "_-./:=,@+".contains(c);
    match !text.is_empty() && text.chars().all(is_plain) {
        true => text.to_owned(),
        false => format!("'{}'", text.replace('\'', r"'\''")),
    }
}

/// Replaces each quoted text of a message, which may be the value of a record, unless it is one of
/// `names`. Commands in backticks are kept.
pub fn redact(message: &str, names: &[&str]) -> String {
    let mut redacted = String::with_capacity(message.len());
    let mut rest = message;
    while let Some(start) = rest.find(['"', '\'', '`']) {
        let (before, quoted) = rest.split_at(start);
        let (mark, inside) = quoted.split_at(1);
        redacted.push_str(before);
        let is_apostrophe = mark == "'" && redacted.ends_with(char::is_alphanumeric);
        redacted.push_str(mark);
        let end = closing_mark(inside, mark);
        if is_apostrophe || mark == "`" && end.is_none() {
            rest = inside;
            continue;
        }
        let (text, after) = inside.split_at(end.unwrap_or(inside.len()));
        let is_command = mark == "`" && text.starts_with("lakewright ");
        if mark == "`" && !is_command {
            redacted.push_str(&redact(text, names));
        } else {
            redacted.push_str(if is_command || names.contains(&text) { text } else { "..." });
        }
        redacted.push_str(mark);
        rest = after.get(1..).unwrap_or_default();
    }
    redacted + rest
}

/// Finds the end of a quoted text. A mark that is escaped or within a word belongs to the text.
fn closing_mark(text: &str, mark: &str) -> Option<usize> {
    text.match_indices(mark).map(|(at, _)| at).find(|at| {
        let escapes = text[..*at].bytes().rev().take_while(|byte| *byte == b'\\').count();
        escapes.is_multiple_of(2) && !text[at + 1..].starts_with(char::is_alphanumeric)
    })
}

#[cfg(test)]
mod tests {
    use super::{identifier, literal, redact};

    #[test]
    fn redaction_leaves_no_quoted_value() {
        for (message, redacted) in [
            (r#"table "pay" has "a \"b\" c" twice"#, r#"table "pay" has "..." twice"#),
            ("the file's cell 'O'Hara' is no number", "the file's cell '...' is no number"),
            (r#"cut at "9100"#, r#"cut at "...""#),
            (r#"run `lakewright sync "x"` or set `a`"#, r#"run `lakewright sync "x"` or set `a`"#),
        ] {
            assert_eq!(redact(message, &["pay"]), redacted);
        }
    }

    #[test]
    fn only_the_enclosing_quote_is_doubled() {
        assert_eq!(identifier(r#"a"b'c\"#), r#""a""b'c\""#);
        assert_eq!(literal(r#"a"b'c\"#), r#"'a"b''c\'"#);
    }
}
