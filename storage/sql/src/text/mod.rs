//! Works on the text of a statement, for the listeners, before it is planned.

mod constants;
mod template;

use std::ops::Range;
use std::str::CharIndices;

use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::tokenizer::{Location, Token, Tokenizer};
use lakewright_proto::{invalid, quote, reasons, Error};

pub use template::Template;

/// A token and its position in bytes.
pub type Lexeme = (Token, Range<usize>);

/// Converts ascending locations to byte offsets.
struct Offsets<'a> {
    chars: CharIndices<'a>,
    at: Location,
}

impl<'a> Offsets<'a> {
    fn new(sql: &'a str) -> Self {
        Self { chars: sql.char_indices(), at: Location::new(1, 1) }
    }

    fn of(&mut self, location: Location) -> usize {
        while self.at < location {
            match self.chars.next() {
                Some((_, '\n')) => self.at = Location::new(self.at.line + 1, 1),
                Some(_) => self.at.column += 1,
                None => break,
            }
        }
        self.chars.offset()
    }
}

/// Returns the tokens other than space and comments, as the engine's parser reads them.
pub fn lexemes(sql: &str) -> Result<Vec<Lexeme>, Error> {
    let tokens = Tokenizer::new(&GenericDialect, sql).tokenize_with_location();
    let tokens = tokens.map_err(|e| invalid(e.to_string()).because(reasons::SYNTAX, &[]))?;
    let (mut offsets, mut lexemes, mut end) = (Offsets::new(sql), Vec::new(), 0);
    for token in tokens {
        let range = offsets.of(token.span.start)..offsets.of(token.span.end);
        // The tokenizer reads such a comment as code, which a parameter value could then close.
        if sql[end..].starts_with("/*!") {
            return Err(invalid("a comment must not start with /*!"));
        }
        end = range.end;
        if !matches!(token.token, Token::Whitespace(_)) {
            lexemes.push((token.token, range));
        }
    }
    Ok(lexemes)
}

/// Returns the statements that are not empty, without surrounding comments.
pub fn split(sql: &str) -> Result<Vec<&str>, Error> {
    let lexemes = lexemes(sql)?;
    let statements = lexemes.split(|(token, _)| *token == Token::SemiColon);
    Ok(statements.filter_map(|all| sql.get(all.first()?.1.start..all.last()?.1.end)).collect())
}

/// Returns a statement without comments, with single spaces, and with strings in plain quotes.
pub fn simplified(sql: &str) -> Result<String, Error> {
    let (mut text, mut end) = (String::new(), 0);
    for (token, range) in lexemes(sql)? {
        text.extend((range.start > end && !text.is_empty()).then_some(' '));
        end = range.end;
        match token {
            Token::SingleQuotedString(own) | Token::EscapedStringLiteral(own) => {
                text += &quote::literal(&own);
            }
            Token::DollarQuotedString(own) => text += &quote::literal(&own.value),
            _ => text += &sql[range],
        }
    }
    Ok(text)
}
