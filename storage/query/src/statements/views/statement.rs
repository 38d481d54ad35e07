//! Parses `CREATE VIEW`, `DROP VIEW` and `REFRESH MATERIALIZED VIEW`. The query is kept as text.

use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::Error;

use crate::relations::views::invalid;
use crate::relations::views::tokens::{tokenize, Tokens};
use crate::statements::access::statement::AccessStatement;

/// Maximum length of a statement in bytes.
const MAX_VIEW_SQL: usize = 60 << 10;

/// A view's name as written, with its optional catalog and schema.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ViewName(pub Vec<String>);

impl ViewName {
    /// Returns the schema, if one was written, and the unqualified name.
    pub(crate) fn split(&self, catalog: &str) -> Result<(Option<&str>, &str), Error> {
        match self.0.as_slice() {
            [name] => Ok((None, name.as_str())),
            [schema, name] => Ok((Some(schema.as_str()), name.as_str())),
            [own, schema, name] if own == catalog => Ok((Some(schema.as_str()), name.as_str())),
            parts => Err(invalid(format!("{} is not in database {catalog}", parts.join(".")))),
        }
    }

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
    pub(crate) or_replace: bool,
    pub(crate) if_not_exists: bool,
    pub(crate) columns: Vec<String>,
    pub(crate) sql: String,
}

impl CreateView {
    /// Returns the part of `CREATE TABLE` that it shares with a view.
    pub(crate) fn table(name: ViewName, sql: String) -> Self {
        Self {
            name,
            materialized: true,
            or_replace: false,
            if_not_exists: false,
            columns: Vec::new(),
            sql,
        }
    }
}

/// `DROP [MATERIALIZED] VIEW`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DropViews {
    pub(crate) names: Vec<ViewName>,
    pub(crate) materialized: bool,
    pub(crate) if_exists: bool,
    pub(crate) cascade: bool,
}

/// A statement that changes a view or the access rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ViewStatement {
    /// Creates or replaces a view.
    Create(CreateView),
    /// Drops views.
    Drop(DropViews),
    /// Rebuilds a materialized view.
    Refresh(ViewName),
    /// Changes the access rules.
    Access(Vec<AccessStatement>),
}

impl ViewStatement {
    /// Returns the query whose rows the statement stores.
    pub fn stored_query(&self) -> Option<&str> {
        let Self::Create(create) = self else { return None };
        create.materialized.then_some(create.sql.as_str())
    }

    /// Parses a statement. Returns `None` if it is of another kind.
    pub fn parse(sql: &str) -> Result<Option<Self>, Error> {
        check_length(sql)?;
        let Some(tokens) = tokenize(sql) else { return Ok(None) };
        if let Some(all) = AccessStatement::of(&tokens, sql)? {
            return Ok(Some(Self::Access(all)));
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
        statement.map(|statement| rest.end().map(|()| statement)).transpose()
    }
}

pub(crate) fn check_length(sql: &str) -> Result<(), Error> {
    if sql.len() > MAX_VIEW_SQL {
        let length = sql.len();
        return Err(invalid(format!(
            "the statement is {length} bytes long; the limit for views is {MAX_VIEW_SQL}"
        )));
    }
    Ok(())
}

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
        let sql = self.query(sql)?;
        Ok(Some(CreateView { name, materialized, or_replace, if_not_exists, columns, sql }))
    }

    /// Parses `AS query`.
    pub(crate) fn query(&mut self, sql: &str) -> Result<String, Error> {
        self.require("as")?;
        if self.last_words("with no data") {
            return Err(invalid(
                "WITH NO DATA is not supported; views are refreshed automatically",
            ));
        }
        self.last_words("with data");
        self.rest(sql)
    }

    /// Consumes the remaining tokens as a query, without the parentheses around it.
    pub(crate) fn rest(&mut self, sql: &str) -> Result<String, Error> {
        let all = *self;
        let query = self.group().filter(|_| self.0.is_empty()).unwrap_or(all);
        self.0 = &[];
        match query.text(sql) {
            "" => Err(self.expected("a query")),
            text => Ok(text.to_owned()),
        }
    }

    fn drop_views(&mut self) -> Result<Option<DropViews>, Error> {
        let materialized = self.words("materialized");
        if !self.words("view") {
            return Ok(None);
        }
        self.dropped(materialized).map(Some)
    }

    pub(crate) fn dropped(&mut self, materialized: bool) -> Result<DropViews, Error> {
        let if_exists = self.words("if exists");
        let names = self.list(&Token::Comma, Self::name)?;
        Ok(DropViews { names, materialized, if_exists, cascade: self.cascade() })
    }

    pub(crate) fn cascade(&mut self) -> bool {
        !self.words("restrict") && self.words("cascade")
    }

    pub(crate) fn name(&mut self) -> Result<ViewName, Error> {
        self.list(&Token::Period, Self::identifier).map(ViewName)
    }
}
