//! Parsing and quoting of SQL identifiers.

use lakewright_proto::quote;

/// The words that PostgreSQL accepts as column names only in quotes.
const RESERVED: &str = "\
    all analyse analyze and any array as asc asymmetric authorization binary both case cast \
    check collate collation column concurrently constraint create cross current_catalog \
    current_date current_role current_schema current_time current_timestamp current_user default \
    deferrable desc distinct do else end except false fetch for foreign freeze from full grant \
    group having ilike in initially inner intersect into is isnull join lateral leading left \
    like limit localtime localtimestamp natural not notnull null offset on only or order outer \
    overlaps placing primary references returning right select session_user similar some \
    symmetric table tablesample then to trailing true union unique user using variadic verbose \
    when where window with";

pub(super) fn is_reserved(word: &str) -> bool {
    RESERVED.split(' ').any(|reserved| reserved == word)
}

/// Splits a qualified name such as `"My schema".sale`, folding unquoted parts to lower case.
pub(super) fn parts(written: &str) -> Vec<String> {
    let mut out = Vec::new();
    let mut part = String::new();
    let mut is_quoted = false;
    let mut rest = written.trim().chars().peekable();
    while let Some(c) = rest.next() {
        match c {
            '"' if is_quoted && rest.peek() == Some(&'"') => part.extend(rest.next()),
            '"' => is_quoted = !is_quoted,
            '.' if !is_quoted => out.push(std::mem::take(&mut part)),
            c if is_quoted => part.push(c),
            ' ' if part.is_empty() || rest.clone().find(|next| *next != ' ') == Some('.') => {}
            c => part.extend(c.to_lowercase()),
        }
    }
    out.push(part);
    out
}

/// Quotes an identifier if necessary.
pub(super) fn quoted(name: &str) -> String {
    let is_plain = name.starts_with(|c: char| c.is_ascii_lowercase() || c == '_')
        && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_');
    if is_plain && !is_reserved(name) { name.to_owned() } else { quote::identifier(name) }
}

/// Joins a schema and a name, and quotes them if necessary.
pub(super) fn qualified(schema: &str, name: &str) -> String {
    format!("{}.{}", quoted(schema), quoted(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoted_identifiers_round_trip() {
        assert_eq!(parts("Silver.\"My \"\"Sale\"\".x\""), ["silver", "My \"Sale\".x"]);
        assert_eq!(parts("\"gold\" . \" a\""), ["gold", " a"]);
        for name in ["sale", "_x1", "My \"Sale\".x", "1a"] {
            assert_eq!(parts(&quoted(name)), [name]);
        }
        assert_eq!(quoted("sale"), "sale");
    }
}
