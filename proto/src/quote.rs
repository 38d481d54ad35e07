//! Quotes names and strings for Lakewright's SQL and for PostgreSQL.

/// Returns a quoted identifier: `a"b` becomes `"a""b"`.
pub fn identifier(name: &str) -> String {
    format!("\"{}\"", name.replace('"', "\"\""))
}

/// Returns a string literal: `it's` becomes `'it''s'`. A backslash is an ordinary character, so a
/// PostgreSQL session needs `standard_conforming_strings`.
pub fn literal(text: &str) -> String {
    format!("'{}'", text.replace('\'', "''"))
}

#[cfg(test)]
mod tests {
    use super::{identifier, literal};

    #[test]
    fn only_the_enclosing_quote_is_doubled() {
        assert_eq!(identifier(r#"a"b'c\"#), r#""a""b'c\""#);
        assert_eq!(literal(r#"a"b'c\"#), r#"'a"b''c\'"#);
    }
}
