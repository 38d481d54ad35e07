//! Accepts the standard's spelling of an array type in a cast.
//!
//! ```text
//! Before: CAST(a AS int ARRAY), b::text ARRAY[3]
//! After:  CAST(a AS int[]), b::text[]
//! ```

use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::parser::Parser;
use datafusion::sql::sqlparser::tokenizer::{Span, Token, TokenWithSpan};

use super::{is_any, significant, suffix};

/// More than the tokens of `pg_catalog.numeric(10, 2)` or `timestamp(3) without time zone`.
const MAX_TYPE_TOKENS: usize = 12;

/// Returns whether the tokens end with the type of a cast. `open` is the innermost parenthesis.
pub(super) fn ends_with_cast(tokens: &[TokenWithSpan], open: Option<&usize>) -> bool {
    let before = open.and_then(|open| tokens.get(..*open)).unwrap_or_default();
    let in_cast = ["CAST", "TRY_CAST"].iter().any(|word| suffix(before, word).is_some());
    let mut last = significant(tokens).rev().take(MAX_TYPE_TOKENS);
    let start =
        last.find(|(_, token)| **token == Token::DoubleColon || in_cast && is_any(token, &["AS"]));
    start.is_some_and(|(at, _)| {
        let written = tokens[at + 1..].to_vec();
        let mut parser = Parser::new(&GenericDialect).with_tokens_with_locations(written);
        parser.parse_data_type().is_ok() && parser.peek_token_ref().token == Token::EOF
    })
}

/// Returns the replacement of `ARRAY`, and consumes any size. PostgreSQL does not enforce it either.
pub(super) fn brackets(
    mut span: Span,
    rest: &mut std::vec::IntoIter<TokenWithSpan>,
) -> [TokenWithSpan; 2] {
    let next: Vec<_> = significant(rest.as_slice()).take(3).collect();
    if let [(_, Token::LBracket), (_, Token::Number(..)), (end, Token::RBracket)] = next[..] {
        span.end = rest.nth(end).map_or(span.end, |last| last.span.end);
    }
    [Token::LBracket, Token::RBracket].map(|token| TokenWithSpan::new(token, span))
}
