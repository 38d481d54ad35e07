//! Parses `CREATE VIEW`, `DROP VIEW` and `REFRESH MATERIALIZED VIEW`. The query is kept as text.

use lakewright_proto::Error;
use lakewright_sql::statement::Sql;

use crate::relations::views::invalid;
use crate::statements::access::statement::AccessStatement;
use crate::statements::syntax::{self, Syntax, ViewName};

/// Maximum length of a statement in bytes.
const MAX_VIEW_SQL: usize = 60 << 10;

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

    /// Returns the views that the statement creates, drops or refreshes.
    pub fn names(&self) -> Vec<&ViewName> {
        match self {
            Self::Create(CreateView { name, .. }) | Self::Refresh(name) => vec![name],
            Self::Drop(drop) => drop.names.iter().collect(),
            Self::Access(_) => Vec::new(),
        }
    }

    /// Parses a statement. Returns `None` if it is of another kind.
    pub fn parse(sql: impl Into<Sql>) -> Result<Option<Self>, Error> {
        let sql: &Sql = &sql.into();
        if !["alter", "create", "drop", "grant", "refresh", "revoke"].contains(&&*sql.verb()) {
            return Ok(None);
        }
        check_length(sql)?;
        syntax::read(sql, |s| {
            if let Some(all) = AccessStatement::read(s)? {
                return Ok(Some(Self::Access(all)));
            }
            Self::read(s)?.map(|statement| s.end().map(|()| statement)).transpose()
        })
    }

    /// Parses a statement for views. Consumes nothing if it is of another kind.
    pub(crate) fn read(s: &mut Syntax<'_, '_>) -> Result<Option<Self>, Error> {
        let start = s.mark();
        if s.words("create") {
            let or_replace = s.words("or replace");
            let materialized = s.words("materialized");
            if s.words("view") {
                return Ok(Some(Self::Create(CreateView { materialized, ..view(s, or_replace)? })));
            }
        } else if s.words("drop view") {
            return Ok(Some(Self::Drop(dropped(s)?)));
        } else if s.words("drop materialized view") {
            return Ok(Some(Self::Drop(DropViews { materialized: true, ..dropped(s)? })));
        } else if s.words("refresh materialized view") {
            s.words("concurrently");
            let name = s.name()?;
            s.words("with data");
            return Ok(Some(Self::Refresh(name)));
        }
        s.rewind(start);
        Ok(None)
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

/// Parses what follows `CREATE VIEW`.
pub(crate) fn view(s: &mut Syntax<'_, '_>, or_replace: bool) -> Result<CreateView, Error> {
    let if_not_exists = s.words("if not exists");
    if or_replace && if_not_exists {
        return Err(invalid("OR REPLACE cannot be combined with IF NOT EXISTS"));
    }
    let name = s.name()?;
    let columns = s.enclosed_list(Syntax::identifier)?;
    s.require("as")?;
    let query = s.query()?;
    if !query.has_data {
        return Err(invalid("WITH NO DATA is not supported; views are refreshed automatically"));
    }
    Ok(CreateView { name, materialized: false, or_replace, if_not_exists, columns, sql: query.sql })
}

/// Parses what follows `DROP` and the kind of relation.
pub(crate) fn dropped(s: &mut Syntax<'_, '_>) -> Result<DropViews, Error> {
    let if_exists = s.words("if exists");
    let names = s.list(Syntax::name)?;
    Ok(DropViews { names, materialized: false, if_exists, cascade: s.cascade() })
}
