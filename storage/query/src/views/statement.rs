//! Parses `CREATE VIEW`, `DROP VIEW` and `REFRESH MATERIALIZED VIEW`. The query is kept as text.

use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::tokenizer::{Location, Token, TokenWithSpan, Tokenizer};
use lakewright_proto::Error;

use super::invalid;

/// Maximum length of a statement in bytes.
const MAX_VIEW_SQL: usize = 60 << 10;

/// A view's name as written, with its optional catalog and schema.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ViewName(Vec<String>);

impl ViewName {
    /// Returns the unqualified name, or an error if it is not in the catalog's `gold` schema.
    pub fn in_gold(&self, catalog: &str) -> Result<&str, Error> {
        match self.0.as_slice() {
            [name] => Ok(name),
            [schema, name] if schema == "gold" => Ok(name),
            [own, schema, name] if own == catalog && schema == "gold" => Ok(name),
            parts => Err(invalid(format!(
                "views belong to schema {catalog}.gold, so {} cannot be one",
                parts.join(".")
            ))),
        }
    }
}

/// `CREATE [OR REPLACE] [MATERIALIZED] VIEW`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CreateView {
    /// The view.
    pub name: ViewName,
    /// Whether the rows are stored.
    pub materialized: bool,
    pub(super) or_replace: bool,
    pub(super) if_not_exists: bool,
    pub(super) columns: Vec<String>,
    pub(super) sql: String,
}

/// `DROP [MATERIALIZED] VIEW`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DropViews {
    pub(super) names: Vec<ViewName>,
    pub(super) materialized: bool,
    pub(super) if_exists: bool,
    pub(super) cascade: bool,
}

/// A statement that changes a view.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ViewStatement {
    /// Creates or replaces a view.
    Create(CreateView),
    /// Drops views.
    Drop(DropViews),
    /// Rebuilds a materialized view.
    Refresh(ViewName),
}

impl ViewStatement {
    /// Parses a statement. Returns `None` if it is not about a view.
    pub fn parse(sql: &str) -> Result<Option<Self>, Error> {
        if sql.len() > MAX_VIEW_SQL {
            let length = sql.len();
            return Err(invalid(format!(
                "the statement is {length} bytes long; the limit for views is {MAX_VIEW_SQL}"
            )));
        }
        // The query planner reports tokenizer errors.
        let Ok(mut tokens) = Tokenizer::new(&GenericDialect, sql).tokenize_with_location() else {
            return Ok(None);
        };
        tokens.retain(|t| !matches!(t.token, Token::Whitespace(_)));
        while tokens.last().is_some_and(|t| t.token == Token::SemiColon) {
            tokens.pop();
        }
        let mut rest = Tokens(&tokens);
        let statement = if rest.words("create") {
            rest.create(sql)?.map(Self::Create)
        } else if rest.words("drop") {
            rest.drop_views()?.map(Self::Drop)
        } else if rest.words("refresh materialized view") {
            rest.words("concurrently");
            rest.last_words("with data");
            Some(Self::Refresh(rest.name()?))
        } else if rest.words("alter view") || rest.words("alter materialized view") {
            return Err(invalid("ALTER VIEW is not supported; use CREATE OR REPLACE VIEW"));
        } else {
            None
        };
        if statement.is_some() && !rest.0.is_empty() {
            return Err(rest.expected("the end of the statement"));
        }
        Ok(statement)
    }
}

/// The tokens that remain to be parsed.
struct Tokens<'a>(&'a [TokenWithSpan]);

impl Tokens<'_> {
    fn create(&mut self, sql: &str) -> Result<Option<CreateView>, Error> {
        let or_replace = self.words("or replace");
        if self.words("temp view") || self.words("temporary view") {
            return Err(invalid("temporary views are not supported; use WITH or CREATE VIEW"));
        }
        let materialized = self.words("materialized");
        if !self.words("view") {
            return Ok(None);
        }
        let if_not_exists = self.words("if not exists");
        if or_replace && if_not_exists {
            return Err(invalid("OR REPLACE cannot be combined with IF NOT EXISTS"));
        }
        let name = self.name()?;
        let mut columns = Vec::new();
        if self.symbol(&Token::LParen) {
            columns = self.list(&Token::Comma, Self::identifier)?;
            if !self.symbol(&Token::RParen) {
                return Err(self.expected(")"));
            }
        }
        if !self.words("as") {
            return Err(self.expected("AS"));
        }
        if self.last_words("with no data") {
            return Err(invalid(
                "WITH NO DATA is not supported; views are refreshed automatically",
            ));
        }
        self.last_words("with data");
        let query = std::mem::take(&mut self.0);
        let (Some(first), Some(last)) = (query.first(), query.last()) else {
            return Err(self.expected("a query"));
        };
        let text = sql.get(offset(sql, first.span.start)..offset(sql, last.span.end));
        let sql = text.unwrap_or_default().to_owned();
        Ok(Some(CreateView { name, materialized, or_replace, if_not_exists, columns, sql }))
    }

    fn drop_views(&mut self) -> Result<Option<DropViews>, Error> {
        let materialized = self.words("materialized");
        if !self.words("view") {
            return Ok(None);
        }
        let if_exists = self.words("if exists");
        let names = self.list(&Token::Comma, Self::name)?;
        let cascade = !self.words("restrict") && self.words("cascade");
        Ok(Some(DropViews { names, materialized, if_exists, cascade }))
    }

    fn name(&mut self) -> Result<ViewName, Error> {
        self.list(&Token::Period, Self::identifier).map(ViewName)
    }

    fn list<T>(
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

    fn identifier(&mut self) -> Result<String, Error> {
        let [TokenWithSpan { token: Token::Word(word), .. }, rest @ ..] = self.0 else {
            return Err(self.expected("a name"));
        };
        self.0 = rest;
        Ok(match word.quote_style {
            Some(_) => word.value.clone(),
            None => word.value.to_ascii_lowercase(),
        })
    }

    fn symbol(&mut self, symbol: &Token) -> bool {
        let is_next = self.0.first().is_some_and(|t| t.token == *symbol);
        self.0 = &self.0[usize::from(is_next)..];
        is_next
    }

    /// Consumes the keywords if they all come next.
    fn words(&mut self, keywords: &str) -> bool {
        let mut rest = self.0.iter();
        let are_next = keywords.split(' ').all(|keyword| is_keyword(rest.next(), keyword));
        if are_next {
            self.0 = rest.as_slice();
        }
        are_next
    }

    /// Consumes the keywords if they end the statement.
    fn last_words(&mut self, keywords: &str) -> bool {
        let mut rest = self.0.iter();
        let are_last = keywords.rsplit(' ').all(|keyword| is_keyword(rest.next_back(), keyword));
        if are_last {
            self.0 = rest.as_slice();
        }
        are_last
    }

    fn expected(&self, what: &str) -> Error {
        let found = self.0.first().map_or_else(|| "its end".to_owned(), |t| t.token.to_string());
        invalid(format!("the statement cannot be parsed: expected {what}, found {found}"))
    }
}

fn is_keyword(token: Option<&TokenWithSpan>, keyword: &str) -> bool {
    let Some(Token::Word(word)) = token.map(|t| &t.token) else { return false };
    word.quote_style.is_none() && word.value.eq_ignore_ascii_case(keyword)
}

/// Converts a line and a column, both counted from 1, to a byte offset.
fn offset(sql: &str, at: Location) -> usize {
    let before = |n: u64| usize::try_from(n.saturating_sub(1)).unwrap_or(usize::MAX);
    let line: usize = sql.split_inclusive('\n').take(before(at.line)).map(str::len).sum();
    line + sql[line..].chars().take(before(at.column)).map(char::len_utf8).sum::<usize>()
}
