//! Reads definitions and access statements with the parser of queries.
//!
//! The parser's own statements lack many of PostgreSQL's clauses, and accept those of other
//! dialects. A caller therefore asks for each clause that it implements, and any other is an error.

use std::ops::Range;

use datafusion::error::DataFusionError;
use datafusion::sql::sqlparser::ast::DataType;
use datafusion::sql::sqlparser::parser::{Parser, ParserError};
use datafusion::sql::sqlparser::tokenizer::{Span, Token};
use lakewright_proto::{Error, reasons};
use lakewright_sql::dialect::Original;
use lakewright_sql::statement::Sql;

use crate::execution::failure::query_error;
use crate::relations::views::invalid;
use crate::relations::views::tokens::{is_keyword, name_of};

/// A parser, with the text that it reads.
pub(crate) struct Syntax<'a, 'p> {
    pub parser: &'a mut Parser<'p>,
    original: &'a Original<'a>,
    sql: &'a str,
}

/// Calls `parse` at the start of a statement. Returns `None` for a text that has invalid tokens,
/// which the query planner reports.
pub(crate) fn read<T>(
    statement: &Sql,
    parse: impl Fn(&mut Syntax<'_, '_>) -> Result<Option<T>, Error>,
) -> Result<Option<T>, Error> {
    let sql = statement.text();
    match statement.read(|parser, original| Ok(parse(&mut Syntax { parser, original, sql }))) {
        Ok(parsed) => parsed,
        Err(DataFusionError::SQL(..)) => Ok(None),
        Err(e) => Err(query_error(&e)),
    }
}

pub(crate) fn unparsable(e: ParserError) -> Error {
    query_error(&DataFusionError::from(e))
}

impl<'a> Syntax<'a, '_> {
    /// Returns the token that is `skipped` places after the next.
    pub fn peek(&self, skipped: usize) -> &Token {
        &self.parser.peek_nth_token_ref(skipped).token
    }

    /// Returns whether these keywords come next. Not all of them are known to the parser.
    pub fn follows(&self, keywords: &str) -> bool {
        keywords.split(' ').enumerate().all(|(at, keyword)| is_keyword(self.peek(at), keyword))
    }

    /// Consumes the keywords if they all come next.
    pub fn words(&mut self, keywords: &str) -> bool {
        let are_next = self.follows(keywords);
        if are_next {
            keywords.split(' ').for_each(|_| self.parser.advance_token());
        }
        are_next
    }

    pub fn any(&mut self, choices: &[&str]) -> bool {
        choices.iter().any(|keywords| self.words(keywords))
    }

    pub fn require(&mut self, keywords: &str) -> Result<(), Error> {
        self.words(keywords).then_some(()).ok_or_else(|| self.expected(&keywords.to_uppercase()))
    }

    pub fn symbol(&mut self, symbol: &Token) -> bool {
        self.parser.consume_token(symbol)
    }

    pub fn require_symbol(&mut self, symbol: &Token) -> Result<(), Error> {
        self.symbol(symbol).then_some(()).ok_or_else(|| self.expected(&symbol.to_string()))
    }

    pub fn identifier(&mut self) -> Result<String, Error> {
        let name = name_of(self.peek(0)).ok_or_else(|| self.expected("a name"))?;
        let start = self.mark();
        let span = self.parser.next_token().span;
        if span == Span::empty() || self.parser.peek_token_ref().span != span {
            return Ok(name);
        }
        // The dialect has replaced a word such as `isnull` with several.
        while self.parser.peek_token_ref().span == span {
            self.parser.advance_token();
        }
        Ok(self.since(start).to_ascii_lowercase())
    }

    /// Parses a name with its optional catalog and schema.
    pub fn name(&mut self) -> Result<ViewName, Error> {
        self.separated(&Token::Period, Self::identifier).map(ViewName)
    }

    pub fn list<T>(
        &mut self,
        item: impl FnMut(&mut Self) -> Result<T, Error>,
    ) -> Result<Vec<T>, Error> {
        self.separated(&Token::Comma, item)
    }

    fn separated<T>(
        &mut self,
        separator: &Token,
        mut item: impl FnMut(&mut Self) -> Result<T, Error>,
    ) -> Result<Vec<T>, Error> {
        let mut items = vec![item(self)?];
        while self.symbol(separator) {
            items.push(item(self)?);
        }
        Ok(items)
    }

    /// Parses a list in parentheses. Returns no items if none follows.
    pub fn enclosed_list<T>(
        &mut self,
        item: impl FnMut(&mut Self) -> Result<T, Error>,
    ) -> Result<Vec<T>, Error> {
        if !self.symbol(&Token::LParen) {
            return Ok(Vec::new());
        }
        let items = self.list(item)?;
        self.require_symbol(&Token::RParen).map(|()| items)
    }

    pub fn string(&mut self) -> Option<String> {
        let Token::SingleQuotedString(text) = self.peek(0).clone() else { return None };
        self.parser.advance_token();
        Some(text)
    }

    /// Parses an expression, and returns it as it was written.
    pub fn expression(&mut self) -> Result<String, Error> {
        let start = self.mark();
        self.parser.parse_expr().map_err(unparsable)?;
        Ok(self.since(start).to_owned())
    }

    /// Parses a type, and also returns it as SQL. As in PostgreSQL, `ARRAY[n]` limits no length.
    pub fn data_type(&mut self) -> Result<(Option<DataType>, String), Error> {
        let start = self.mark();
        let parsed = self.parser.parse_data_type().map_err(unparsable)?;
        // A column of a Silver table can have a pack's type.
        if self.since(start).eq_ignore_ascii_case("list") && self.symbol(&Token::Lt) {
            self.parser.parse_data_type().map_err(unparsable)?;
            self.require_symbol(&Token::Gt)?;
        }
        let written = self.since(start);
        if !self.words("array") {
            return Ok((Some(parsed), written.to_owned()));
        } else if self.symbol(&Token::LBracket) {
            self.parser.parse_literal_uint().map_err(unparsable)?;
            self.require_symbol(&Token::RBracket)?;
        }
        Ok((None, format!("{written}[]")))
    }

    /// Consumes a pair of parentheses and returns their content, which is parsed when it is planned.
    pub fn enclosed(&mut self) -> Result<&'a str, Error> {
        self.require_symbol(&Token::LParen)?;
        let start = self.mark();
        let mut depth = 0_usize;
        loop {
            match self.peek(0) {
                Token::RParen if depth == 0 => break,
                Token::RParen => depth -= 1,
                Token::LParen => depth += 1,
                Token::EOF | Token::SemiColon => return Err(self.expected(")")),
                _ => {}
            }
            self.parser.advance_token();
        }
        let content = self.since(start);
        self.parser.advance_token();
        Ok(content)
    }

    /// Consumes a keyword and a list in parentheses, if both follow.
    pub fn skip_list(&mut self, keyword: &str) -> Result<bool, Error> {
        let follows = *self.peek(1) == Token::LParen && self.words(keyword);
        follows.then(|| self.enclosed()).transpose().map(|_| follows)
    }

    /// Consumes the rest as a query with an optional `WITH [NO] DATA`. The planner parses it.
    pub fn query(&mut self) -> Result<QueryText, Error> {
        let mut places = Vec::new();
        while *self.peek(0) != Token::EOF {
            places.push(self.mark());
            self.parser.advance_token();
        }
        let token = |at: &usize| &self.parser.token_at(*at).token;
        while places.pop_if(|last| *token(last) == Token::SemiColon).is_some() {}
        let mut strip = |keywords: &[&str]| {
            let Some(first) = places.len().checked_sub(keywords.len()) else { return false };
            let ends = places[first..].iter().zip(keywords).all(|(at, k)| is_keyword(token(at), k));
            places.truncate(if ends { first } else { usize::MAX });
            ends
        };
        let has_data = strip(&["with", "data"]) || !strip(&["with", "no", "data"]);
        let mut depths = places.iter().scan(0, |depth, at| {
            *depth +=
                i32::from(*token(at) == Token::LParen) - i32::from(*token(at) == Token::RParen);
            Some(*depth)
        });
        let closed = depths.position(|depth| depth == 0);
        let inner = match places.as_slice() {
            [_, inner @ .., _] if closed == Some(places.len() - 1) => inner,
            all => all,
        };
        let Some((first, last)) = inner.first().zip(inner.last()) else {
            return Err(self.expected("a query"));
        };
        Ok(QueryText { sql: self.text(*first..last + 1).to_owned(), has_data })
    }

    /// Consumes `CASCADE` or `RESTRICT`, and returns whether it was the former.
    pub fn cascade(&mut self) -> bool {
        !self.words("restrict") && self.words("cascade")
    }

    /// Returns the index of the next token.
    pub fn mark(&self) -> usize {
        let is_significant =
            |at: &usize| !matches!(self.parser.token_at(*at).token, Token::Whitespace(_));
        (self.parser.index()..usize::MAX).find(is_significant).unwrap_or_default()
    }

    pub fn rewind(&mut self, mark: usize) {
        while self.parser.index() > mark {
            self.parser.prev_token();
        }
    }

    /// Returns the text that has been consumed since a mark.
    pub fn since(&self, mark: usize) -> &'a str {
        self.text(mark..self.parser.index())
    }

    /// Returns the tokens with these indexes as they were written.
    pub fn text(&self, tokens: Range<usize>) -> &'a str {
        self.sql.get(self.original.range(self.parser, tokens)).unwrap_or_default()
    }

    /// Returns whether the statement ends here.
    pub fn is_at_end(&self) -> bool {
        matches!(self.peek(0), Token::EOF | Token::SemiColon)
    }

    /// Fails unless only semicolons remain.
    pub fn end(&mut self) -> Result<(), Error> {
        while self.symbol(&Token::SemiColon) {}
        self.is_at_end().then_some(()).ok_or_else(|| self.expected("the end of the statement"))
    }

    pub fn expected(&self, what: &str) -> Error {
        let actual = if self.is_at_end() { "its end".to_owned() } else { self.peek(0).to_string() };
        invalid(format!("the statement cannot be parsed: expected {what}, found {actual}"))
            .because(reasons::SYNTAX, &[])
    }
}

/// The query of a view or a new table.
pub(crate) struct QueryText {
    /// As it was written, without the parentheses around it.
    pub sql: String,
    /// False for `WITH NO DATA`.
    pub has_data: bool,
}

/// A view's name as written, with its optional catalog and schema.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ViewName(pub Vec<String>);

impl ViewName {
    /// Returns the schema, if one was written, and the unqualified name.
    pub(crate) fn split(&self, catalog: &str) -> Result<(Option<&str>, &str), Error> {
        match self.0.as_slice() {
            [name] => Ok((None, name.as_str())),
            [schema, name] => Ok((Some(schema.as_str()), name.as_str())),
            [database, schema, name] if database == catalog => {
                Ok((Some(schema.as_str()), name.as_str()))
            }
            parts => Err(invalid(format!("{} is not in database {catalog}", parts.join(".")))),
        }
    }

    /// Returns the unqualified name, or an error if it is not in the catalog's `gold` schema.
    pub fn in_gold(&self, catalog: &str) -> Result<&str, Error> {
        match self.0.as_slice() {
            [name] => Ok(name),
            [schema, name] if schema == "gold" => Ok(name),
            [database, schema, name] if database == catalog && schema == "gold" => Ok(name),
            parts => Err(invalid(format!(
                "views belong to schema {catalog}.gold, so {} cannot be one",
                parts.join(".")
            ))),
        }
    }
}
