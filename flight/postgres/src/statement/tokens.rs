//! Reads the tokens of the statements that belong to this protocol.

pub(crate) use lakewright_sql::lexer::Lexeme;
use lakewright_sql::statement::Sql;
use sqlparser::tokenizer::Token;

use crate::error::{Result, SqlError, SqlState};

/// Longer names are truncated, as in PostgreSQL.
const MAX_NAME_BYTES: usize = 63;

pub(crate) fn truncate_name(name: &str) -> String {
    name[..name.floor_char_boundary(MAX_NAME_BYTES)].to_owned()
}

/// The unread part of a statement.
#[derive(Clone, Copy)]
pub(crate) struct Tokens<'a> {
    pub(crate) sql: &'a Sql,
    pub(crate) rest: &'a [Lexeme],
}

impl<'a> Tokens<'a> {
    pub(crate) fn of(sql: &'a Sql) -> Result<Self> {
        let rest = sql.lexemes().map_err(|e| SqlState::SYNTAX_ERROR.error(e.message))?;
        Ok(Self { sql, rest })
    }

    /// Returns the statement that these tokens are.
    pub(crate) fn to_sql(self) -> Sql {
        self.sql.part("", self.rest)
    }

    pub(crate) fn text(&self) -> &'a str {
        self.rest
            .first()
            .zip(self.rest.last())
            .map_or("", |(a, b)| &self.sql.text()[a.1.start..b.1.end])
    }

    /// Returns the text of the next token.
    pub(crate) fn peek(&self) -> &'a str {
        self.rest.first().map_or("", |(_, range)| &self.sql.text()[range.clone()])
    }

    /// Consumes a sequence of keywords and symbols, separated by spaces, if all of it matches.
    pub(crate) fn eat(&mut self, words: &str) -> bool {
        let mut after = *self;
        let matches = words.split(' ').all(|word| {
            after.peek().eq_ignore_ascii_case(word) && after.rest.split_off_first().is_some()
        });
        if matches {
            *self = after;
        }
        matches
    }

    pub(crate) fn eat_any(&mut self, choices: &[&str]) -> bool {
        choices.iter().any(|words| self.eat(words))
    }

    pub(crate) fn require(&mut self, words: &str) -> Result<()> {
        self.eat(words).then_some(()).ok_or_else(|| self.unexpected())
    }

    pub(crate) fn end(&self) -> Result<()> {
        self.rest.is_empty().then_some(()).ok_or_else(|| self.unexpected())
    }

    pub(crate) fn unexpected(&self) -> SqlError {
        let error = SqlState::SYNTAX_ERROR.error(match self.peek() {
            "" => "syntax error at end of input".to_owned(),
            token => format!("syntax error at or near \"{token}\""),
        });
        SqlError { subject: Some(self.peek().to_owned()), ..error }
    }

    fn take<T>(&mut self, read: impl FnOnce(&Token) -> Option<T>) -> Result<T> {
        let value = self.rest.first().and_then(|(token, _)| read(token));
        let value = value.ok_or_else(|| self.unexpected())?;
        self.rest = &self.rest[1..];
        Ok(value)
    }

    pub(crate) fn name(&mut self) -> Result<String> {
        self.take(|token| match token {
            Token::Word(word) if word.quote_style.is_some() => Some(truncate_name(&word.value)),
            Token::Word(word) => Some(truncate_name(&word.value.to_ascii_lowercase())),
            _ => None,
        })
    }

    pub(crate) fn string(&mut self) -> Result<String> {
        self.take(|token| match token {
            Token::SingleQuotedString(text) | Token::EscapedStringLiteral(text) => {
                Some(text.clone())
            }
            Token::DollarQuotedString(text) => Some(text.value.clone()),
            _ => None,
        })
    }

    pub(crate) fn number(&mut self) -> Result<usize> {
        self.take(|token| match token {
            Token::Number(digits, _) => digits.parse().ok(),
            _ => None,
        })
    }

    /// Consumes the tokens before the first `stop` that is outside all brackets.
    pub(crate) fn until(&mut self, stop: &Token) -> Self {
        let mut depth = 0;
        let stop_at = self.rest.iter().position(|(token, _)| {
            let is_stop = depth == 0 && token == stop;
            match token {
                Token::LParen | Token::LBracket => depth += 1,
                Token::RParen | Token::RBracket => depth -= 1,
                _ => {}
            }
            is_stop
        });
        let (before, after) = self.rest.split_at(stop_at.unwrap_or(self.rest.len()));
        self.rest = after;
        Self { sql: self.sql, rest: before }
    }

    /// Consumes a pair of parentheses, if one follows, and returns its content.
    pub(crate) fn group(&mut self) -> Result<Option<Self>> {
        if !self.eat("(") {
            return Ok(None);
        }
        let inner = self.until(&Token::RParen);
        self.require(")").map(|()| Some(inner))
    }

    /// Consumes an optional list in parentheses.
    pub(crate) fn list(&mut self) -> Result<Vec<Self>> {
        let Some(mut inner) = self.group()? else { return Ok(Vec::new()) };
        let mut items = vec![inner.until(&Token::Comma)];
        while inner.eat(",") {
            items.push(inner.until(&Token::Comma));
        }
        Ok(items)
    }
}
