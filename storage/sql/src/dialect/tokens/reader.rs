//! Lends the parser of queries to statements that enclose queries and expressions.

use std::cell::Cell;
use std::ops::Range;

use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::sql::sqlparser::ast::Expr;
use datafusion::sql::sqlparser::parser::{Parser, ParserError};
use datafusion::sql::sqlparser::tokenizer::{Location, Span, Token};

use super::grammar::Grammar;
use super::{adapt, is_any};
use crate::lexer::{self, Lexeme};
use crate::rewrite::limits;

/// The text of the statement that a parser reads.
pub struct Original<'a> {
    sql: &'a str,
    /// The last place that was converted, so that a long statement is traversed only once.
    last: Cell<(Location, usize)>,
}

impl<'a> Original<'a> {
    /// Returns the text that the parser has consumed since its index was `start`.
    pub fn since(&self, parser: &Parser<'_>, start: usize) -> &'a str {
        &self.sql[self.range(parser, start..parser.index())]
    }

    /// Returns the position in the text of the parser's tokens with these indexes.
    pub fn range(&self, parser: &Parser<'_>, tokens: Range<usize>) -> Range<usize> {
        let is_significant =
            |at: &usize| !matches!(parser.token_at(*at).token, Token::Whitespace(_));
        // The tokens that `adapt` inserts have no place in the text.
        let span = |at: usize| Some(parser.token_at(at).span).filter(|span| *span != Span::empty());
        let start = tokens.clone().find(is_significant).and_then(|first| match span(first) {
            Some(first_span) => Some(first_span.start),
            None => (0..first).rev().find_map(span).map(|before| before.end),
        });
        let end = tokens.rev().filter(is_significant).find_map(span).map(|last| last.end);
        start.zip(end).map_or(0..0, |(start, end)| self.offset(start)..self.offset(end))
    }

    fn offset(&self, wanted: Location) -> usize {
        let checkpoint = Some(self.last.get()).filter(|(at, _)| *at <= wanted);
        let (mut at, mut offset) = checkpoint.unwrap_or((Location::new(1, 1), 0));
        for next in self.sql[offset..].chars() {
            if at >= wanted {
                break;
            }
            offset += next.len_utf8();
            at = match next {
                '\n' => Location::new(at.line + 1, 1),
                _ => Location::new(at.line, at.column + 1),
            };
        }
        self.last.set((at, offset));
        offset
    }
}

/// Calls `parse` with a parser at the start of a statement, which may have any length.
pub(crate) fn read<T>(
    sql: &str,
    lexemes: &[Lexeme],
    parse: impl Fn(&mut Parser<'_>, &Original<'_>) -> Result<T, ParserError>,
) -> DfResult<T> {
    limits::check_depth(lexemes).map_err(|e| DataFusionError::External(Box::new(e)))?;
    let has = |word| lexemes.iter().any(|(token, _)| is_any(token, &[word]));
    let attempt = |nests_joins| {
        let tokens = lexer::located(sql, lexemes);
        let grammar = Grammar { nests_joins };
        let mut parser = Parser::new(&grammar).with_tokens_with_locations(adapt(tokens));
        let original = Original { sql, last: Cell::new((Location::new(1, 1), 0)) };
        parse(&mut parser, &original)
    };
    match attempt(false) {
        Err(error) if has("JOIN") && !has("NATURAL") => Ok(attempt(true).map_err(|_| error)?),
        parsed => Ok(parsed?),
    }
}

/// Parses a text that must be exactly one expression.
pub fn parse_expression(sql: &str) -> DfResult<Expr> {
    read(sql, &lexer::lexemes(sql).map_err(ParserError::from)?, |parser, _| {
        let expr = parser.parse_expr()?;
        parser.expect_token(&Token::EOF).map(|_| expr)
    })
}
