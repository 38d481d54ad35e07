//! Removes literals and comments from SQL.

use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::keywords::Keyword;
use datafusion::sql::sqlparser::tokenizer::{Token, Tokenizer};
use lakewright_proto::{reasons, Error, ErrorCode};

const MAX_TEXT_BYTES: usize = 8 << 10;

pub(super) fn head(text: &str, bytes: usize) -> &str {
    (0..=bytes.min(text.len())).rev().find_map(|end| text.get(..end)).unwrap_or_default()
}

/// Replaces each literal with `?`. If `error` suggests that a value was quoted wrongly, names are
/// replaced too.
pub(super) fn redact(sql: &str, error: Option<&Error>) -> String {
    // The tokenizer would read such a comment as SQL.
    let sql = sql.replace("/*!", "/* ");
    let mut tokens = Vec::new();
    let is_whole =
        Tokenizer::new(&GenericDialect, &sql).tokenize_with_location_into_buf(&mut tokens).is_ok();
    let hides_names = error
        .is_some_and(|e| !is_whole || e.is(reasons::SYNTAX) || e.is(reasons::UNDEFINED_COLUMN));
    let hides_quoted = error.is_some_and(|e| e.code != ErrorCode::Cancelled);
    let mut text = String::new();
    for token in tokens {
        let written = token.token.to_string();
        let is_kept = match &token.token {
            Token::Whitespace(_) => {
                text.extend((!text.ends_with(' ')).then_some(' '));
                continue;
            }
            Token::Word(word) if matches!(word.keyword, Keyword::TRUE | Keyword::FALSE) => false,
            Token::Word(word) if word.keyword != Keyword::NoKeyword => true,
            Token::Word(_) if hides_names => false,
            // Tools quote every name, and a refusal must still show the table.
            Token::Word(word) if hides_quoted && word.quote_style.is_some() => {
                word.value.chars().all(|c| c.is_lowercase() || c.is_numeric() || c == '_')
            }
            // The rest of a number such as 1_000 or 0b101.
            Token::Word(_) => !text.ends_with('?'),
            Token::Placeholder(_) => !hides_names,
            // Only operators remain, whatever kinds of literals the tokenizer has.
            _ => written.chars().all(|c| c.is_ascii_punctuation() && !"'\"$".contains(c)),
        };
        text.push_str(if is_kept { written.as_str() } else { "?" });
    }
    let rest = if is_whole && text.len() <= MAX_TEXT_BYTES { "" } else { " ..." };
    format!("{}{rest}", head(&text, MAX_TEXT_BYTES).trim())
}
