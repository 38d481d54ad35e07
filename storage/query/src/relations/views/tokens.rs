//! A cursor over the tokens of a statement.

use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::tokenizer::{Location, Token, TokenWithSpan, Tokenizer};
use lakewright_proto::{reasons, Error};

use super::invalid;

/// Returns the tokens without comments and final semicolons. The query planner reports errors.
pub(crate) fn tokenize(sql: &str) -> Option<Vec<TokenWithSpan>> {
    let mut tokens = Tokenizer::new(&GenericDialect, sql).tokenize_with_location().ok()?;
    tokens.retain(|t| !matches!(t.token, Token::Whitespace(_)));
    while tokens.last().is_some_and(|t| t.token == Token::SemiColon) {
        tokens.pop();
    }
    Some(tokens)
}

/// The tokens that remain to be parsed.
#[derive(Clone, Copy)]
pub(crate) struct Tokens<'a>(pub &'a [TokenWithSpan]);

impl Tokens<'_> {
    pub fn list<T>(
        &mut self,
        separator: &Token,
        item: fn(&mut Self) -> Result<T, Error>,
    ) -> Result<Vec<T>, Error> {
        let mut items = vec![item(self)?];
        while self.symbol(separator) {
            items.push(item(self)?);
        }
        Ok(items)
    }

    pub fn identifier(&mut self) -> Result<String, Error> {
        let [TokenWithSpan { token: Token::Word(word), .. }, rest @ ..] = self.0 else {
            return Err(self.expected("a name"));
        };
        self.0 = rest;
        Ok(match word.quote_style {
            Some(_) => word.value.clone(),
            None => word.value.to_ascii_lowercase(),
        })
    }

    pub fn symbol(&mut self, symbol: &Token) -> bool {
        let is_next = self.0.first().is_some_and(|t| t.token == *symbol);
        self.0 = &self.0[usize::from(is_next)..];
        is_next
    }

    /// Consumes the keywords if they all come next.
    pub fn words(&mut self, keywords: &str) -> bool {
        let mut rest = self.0.iter();
        let are_next = keywords.split(' ').all(|keyword| is_keyword(rest.next(), keyword));
        if are_next {
            self.0 = rest.as_slice();
        }
        are_next
    }

    /// Consumes the keywords if they end the statement.
    pub fn last_words(&mut self, keywords: &str) -> bool {
        let mut rest = self.0.iter();
        let are_last = keywords.rsplit(' ').all(|keyword| is_keyword(rest.next_back(), keyword));
        if are_last {
            self.0 = rest.as_slice();
        }
        are_last
    }

    pub fn any(&mut self, choices: &[&str]) -> bool {
        choices.iter().any(|keywords| self.words(keywords))
    }

    pub fn require(&mut self, keywords: &str) -> Result<(), Error> {
        self.words(keywords).then_some(()).ok_or_else(|| self.expected(&keywords.to_uppercase()))
    }

    pub fn end(&self) -> Result<(), Error> {
        self.0.is_empty().then_some(()).ok_or_else(|| self.expected("the end of the statement"))
    }

    pub fn string(&mut self) -> Option<String> {
        let (first, rest) = self.0.split_first()?;
        let text = match &first.token {
            Token::SingleQuotedString(text) | Token::EscapedStringLiteral(text) => text,
            Token::DollarQuotedString(text) => &text.value,
            _ => return None,
        };
        self.0 = rest;
        Some(text.clone())
    }

    /// Consumes the tokens before the first place outside all brackets at which `stops` holds.
    pub fn until(&mut self, stops: impl Fn(Self) -> bool) -> Self {
        let (all, mut depth) = (self.0, 0);
        let found = (0..all.len()).find(|at| {
            let is_end = depth == 0 && stops(Self(&all[*at..]));
            match all[*at].token {
                Token::LParen | Token::LBracket => depth += 1,
                Token::RParen | Token::RBracket => depth -= 1,
                _ => {}
            }
            is_end
        });
        let (before, after) = all.split_at(found.unwrap_or(all.len()));
        self.0 = after;
        Self(before)
    }

    /// Consumes a pair of parentheses, if one follows, and returns its content.
    pub fn group(&mut self) -> Option<Self> {
        let mut after = *self;
        after.symbol(&Token::LParen).then_some(())?;
        let inner = after.until(|mut rest| rest.symbol(&Token::RParen));
        after.symbol(&Token::RParen).then_some(())?;
        *self = after;
        Some(inner)
    }

    /// Splits the tokens at commas.
    pub fn items(mut self) -> Vec<Self> {
        let mut items = Vec::new();
        while items.is_empty() || self.symbol(&Token::Comma) {
            items.push(self.until(|mut rest| rest.symbol(&Token::Comma)));
        }
        items
    }

    pub fn identifiers(mut self) -> Result<Vec<String>, Error> {
        let names = self.list(&Token::Comma, Self::identifier)?;
        self.0.is_empty().then_some(names).ok_or_else(|| self.expected(")"))
    }

    /// Returns the tokens as they were written.
    pub fn text(self, sql: &str) -> &str {
        let (Some(first), Some(last)) = (self.0.first(), self.0.last()) else { return "" };
        sql.get(offset(sql, first.span.start)..offset(sql, last.span.end)).unwrap_or_default()
    }

    pub fn texts(self, sql: &str) -> Vec<String> {
        self.items().into_iter().map(|item| item.text(sql).to_owned()).collect()
    }

    pub fn expected(&self, what: &str) -> Error {
        let found = self.0.first().map_or_else(|| "its end".to_owned(), |t| t.token.to_string());
        invalid(format!("the statement cannot be parsed: expected {what}, found {found}"))
            .because(reasons::SYNTAX, &[])
    }
}

fn is_keyword(token: Option<&TokenWithSpan>, keyword: &str) -> bool {
    let Some(Token::Word(word)) = token.map(|t| &t.token) else { return false };
    word.quote_style.is_none() && word.value.eq_ignore_ascii_case(keyword)
}

/// Converts a line and a column, both counted from 1, to a byte offset.
pub(crate) fn offset(sql: &str, at: Location) -> usize {
    let before = |n: u64| usize::try_from(n.saturating_sub(1)).unwrap_or(usize::MAX);
    let line: usize = sql.split_inclusive('\n').take(before(at.line)).map(str::len).sum();
    line + sql[line..].chars().take(before(at.column)).map(char::len_utf8).sum::<usize>()
}

/// Returns the texts of successive tokens in one pass over a long statement.
pub(crate) struct Texts<'a> {
    rest: std::str::Chars<'a>,
    at: Location,
}

impl<'a> Texts<'a> {
    pub fn new(sql: &'a str) -> Self {
        Self { rest: sql.chars(), at: Location::new(1, 1) }
    }

    pub fn of(&mut self, tokens: Tokens<'_>) -> &'a str {
        let (Some(first), Some(last)) = (tokens.0.first(), tokens.0.last()) else { return "" };
        let text = self.skip_to(first.span.start);
        &text[..text.len() - self.skip_to(last.span.end).len()]
    }

    fn skip_to(&mut self, end: Location) -> &'a str {
        while self.at < end {
            self.at = match self.rest.next() {
                Some('\n') => Location::new(self.at.line + 1, 1),
                Some(_) => Location::new(self.at.line, self.at.column + 1),
                None => end,
            };
        }
        self.rest.as_str()
    }
}
