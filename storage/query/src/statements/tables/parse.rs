//! Parses the statements of a write transaction. Queries, types and conditions are kept as text.

use std::fmt;

use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::{Error, Feature};
use parking_lot::Mutex;

use super::change::{Action, Change, Clause, Effect, Source};
use super::definition::{Alteration, CreateTable, NewConstraint, Rule};
use crate::relations::tables::Batches;
use crate::relations::views::tokens::{tokenize, Tokens};
use crate::statements::access::statement::AccessStatement;
use crate::statements::views::statement::{check_length, DropViews, ViewName, ViewStatement};

pub(crate) enum Write {
    View(ViewStatement),
    CreateTable(CreateTable),
    DropTables(DropViews),
    Alter { name: ViewName, if_exists: bool, is_view: bool, actions: Vec<Alteration> },
    Change(Change),
    Truncate { names: Vec<ViewName>, restarts: bool },
    Comment { name: ViewName, column: Option<String>, text: String },
    Index { name: ViewName, if_not_exists: bool, unique: Option<NewConstraint> },
    DropIndexes(DropViews),
    Maintenance(&'static str),
    CreateSchema { name: String, if_not_exists: bool },
    DropSchema { name: String, if_exists: bool, cascade: bool },
}

impl Write {
    /// Returns whether the statement also drops what depends on its object.
    pub(super) fn cascades(&self) -> bool {
        match self {
            Self::DropTables(drop) | Self::DropIndexes(drop) => drop.cascade,
            Self::DropSchema { cascade, .. } => *cascade,
            Self::Alter { actions, .. } => actions.iter().any(|action| {
                matches!(
                    action,
                    Alteration::Drop { cascade: true, .. }
                        | Alteration::DropConstraint { cascade: true, .. }
                )
            }),
            _ => false,
        }
    }

    pub(super) fn renames(&self) -> bool {
        matches!(self, Self::Alter { actions, .. } if matches!(actions.as_slice(), [Alteration::Rename(_)]))
    }
}

/// A statement that changes a view, a table, a schema or the access rules.
pub struct WriteStatement(pub(super) Write);

impl fmt::Debug for WriteStatement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.tag(0))
    }
}

impl WriteStatement {
    /// Returns a `COPY FROM`. The batches have the listed columns, or all, in any types.
    pub fn copy(name: ViewName, columns: Vec<String>, rows: Batches) -> Self {
        let source = Source::Copy(Mutex::new(Some(rows)));
        let action = Action::Insert { columns, source, conflict: None };
        Self(Write::Change(Change { name, with: String::new(), alias: None, action }))
    }

    /// Returns the query of the materialized view that the statement creates.
    pub fn stored_query(&self) -> Option<&str> {
        let Write::View(view) = &self.0 else { return None };
        view.stored_query()
    }

    /// Returns the feature that the statement needs.
    pub(super) fn feature(&self) -> Feature {
        let is_new = match &self.0 {
            Write::Change(change) => {
                !matches!(change.action, Action::Insert { conflict: None, .. })
            }
            Write::CreateTable(CreateTable { columns: Some(columns), .. }) => {
                columns.all.iter().any(|own| own.default.is_some() || own.is_serial)
            }
            _ => false,
        };
        if is_new {
            Feature::TableEdits
        } else {
            Feature::SqlTables
        }
    }

    /// Parses a statement. Returns `None` if it is of another kind.
    pub fn parse(sql: &str) -> Result<Option<Self>, Error> {
        let Some(tokens) = tokenize(sql) else { return Ok(None) };
        if let Some(all) = AccessStatement::of(&tokens, sql)? {
            return Ok(Some(Self(Write::View(ViewStatement::Access(all)))));
        }
        let mut rest = Tokens(&tokens);
        let Some(write) = rest.write(sql)? else {
            return Ok(ViewStatement::parse(sql)?.map(|view| Self(Write::View(view))));
        };
        if !matches!(write, Write::Change(_)) {
            check_length(sql)?;
        }
        rest.end().map(|()| Some(Self(write)))
    }

    /// Returns PostgreSQL's completion tag, given the number of affected rows.
    pub fn tag(&self, rows: u64) -> String {
        let tag = match &self.0 {
            Write::View(ViewStatement::Create(c)) if c.materialized => "CREATE MATERIALIZED VIEW",
            Write::View(ViewStatement::Create(_)) => "CREATE VIEW",
            Write::View(ViewStatement::Drop(d)) if d.materialized => "DROP MATERIALIZED VIEW",
            Write::View(ViewStatement::Drop(_)) => "DROP VIEW",
            Write::View(ViewStatement::Refresh(_)) => "REFRESH MATERIALIZED VIEW",
            Write::CreateTable(table) if table.columns.is_some() => "CREATE TABLE",
            Write::CreateTable(table) if !table.has_rows => "CREATE TABLE AS",
            Write::CreateTable(_) => return format!("SELECT {rows}"),
            Write::Change(change) => {
                let verb = match &change.action {
                    Action::Insert { source: Source::Copy(_), .. } => "COPY",
                    Action::Insert { .. } => "INSERT 0",
                    Action::Modify { clause: Clause { effect: Effect::Delete, .. }, .. } => {
                        "DELETE"
                    }
                    Action::Modify { .. } => "UPDATE",
                    Action::Merge { .. } => "MERGE",
                };
                return format!("{verb} {rows}");
            }
            Write::DropTables(_) => "DROP TABLE",
            Write::Alter { is_view: true, .. } => "ALTER VIEW",
            Write::Alter { .. } => "ALTER TABLE",
            Write::Truncate { .. } => "TRUNCATE TABLE",
            Write::Comment { .. } => "COMMENT",
            Write::Index { .. } => "CREATE INDEX",
            Write::DropIndexes(_) => "DROP INDEX",
            Write::Maintenance(verb) => *verb,
            Write::View(ViewStatement::Access(all)) => all.last().map_or("", |last| last.tag),
            Write::CreateSchema { .. } => "CREATE SCHEMA",
            Write::DropSchema { .. } => "DROP SCHEMA",
        };
        tag.to_owned()
    }

    /// Returns whether the statement changes the access rules.
    pub fn changes_access(&self) -> bool {
        matches!(self.0, Write::View(ViewStatement::Access(_)))
    }

    /// Returns whether the statement stores the result of a query, which is computed in UTC.
    pub fn stores_query(&self) -> bool {
        match &self.0 {
            Write::View(ViewStatement::Create(create)) => create.materialized,
            Write::CreateTable(table) => table.columns.is_none(),
            Write::Change(change) => {
                matches!(change.action, Action::Insert { source: Source::Query(_), .. })
            }
            _ => false,
        }
    }
}

impl Tokens<'_> {
    fn write(&mut self, sql: &str) -> Result<Option<Write>, Error> {
        Ok(Some(if self.any(&["create table", "create unlogged table"]) {
            Write::CreateTable(self.create_table(sql, false)?)
        } else if self.any(&["create temp table", "create temporary table"]) {
            Write::CreateTable(self.create_table(sql, true)?)
        } else if self.words("drop table") {
            Write::DropTables(self.dropped(false)?)
        } else if self.words("alter table") {
            self.alter(sql, false)?
        } else if self.any(&["alter view", "alter materialized view"]) {
            self.alter(sql, true)?
        } else if let Some(change) = self.change(sql)? {
            Write::Change(change)
        } else if let Some(table) = self.select_into(sql)? {
            Write::CreateTable(table)
        } else if self.any(&["truncate table", "truncate"]) {
            let names = self.list(&Token::Comma, Self::name)?;
            let restarts = !self.words("continue identity") && self.words("restart identity");
            self.cascade();
            Write::Truncate { names, restarts }
        } else if self.words("comment on") {
            self.comment()?
        } else if self.words("create index") {
            self.index(sql, false)?
        } else if self.words("create unique index") {
            self.index(sql, true)?
        } else if self.any(&["drop index concurrently", "drop index"]) {
            Write::DropIndexes(self.dropped(false)?)
        } else if let Some(verb) =
            ["ANALYZE", "CLUSTER", "REINDEX", "VACUUM"].into_iter().find(|verb| self.words(verb))
        {
            self.0 = &[];
            Write::Maintenance(verb)
        } else if self.words("create schema") {
            let if_not_exists = self.words("if not exists");
            Write::CreateSchema { name: self.identifier()?, if_not_exists }
        } else if self.words("drop schema") {
            let (if_exists, name) = (self.words("if exists"), self.identifier()?);
            Write::DropSchema { name, if_exists, cascade: self.cascade() }
        } else {
            return Ok(None);
        }))
    }

    fn alter(&mut self, sql: &str, is_view: bool) -> Result<Write, Error> {
        let if_exists = self.words("if exists");
        self.words("only");
        let name = self.name()?;
        let actions = self.until(|_| false).items().into_iter().map(|item| item.alteration(sql));
        Ok(Write::Alter { name, if_exists, is_view, actions: actions.collect::<Result<_, _>>()? })
    }

    fn comment(&mut self) -> Result<Write, Error> {
        let is_column = self.words("column");
        if !is_column && !self.any(&["table", "view", "materialized view"]) {
            return Err(self.expected("TABLE, VIEW or COLUMN"));
        }
        let mut name = self.name()?;
        let column = name.0.pop_if(|_| is_column);
        self.require("is")?;
        let text = self.words("null").then(String::new).or_else(|| self.string());
        Ok(Write::Comment { name, column, text: text.ok_or_else(|| self.expected("a string"))? })
    }

    fn index(&mut self, sql: &str, is_unique: bool) -> Result<Write, Error> {
        self.words("concurrently");
        let if_not_exists = self.words("if not exists");
        let index = self.clause(&["on"]).identifier().ok();
        self.require("on")?;
        let name = self.name()?;
        if self.words("using") {
            self.identifier()?;
        }
        let key = self.group().ok_or_else(|| self.expected("("))?;
        self.skip_list("include");
        self.skip_list("with");
        let condition = self.words("where").then(|| self.clause(&[]).text(sql));
        let columns = key.items().into_iter().map(|mut item| {
            let part = item.clause(&["asc", "desc", "nulls first", "nulls last"]).text(sql);
            // Null keys never collide, which exempts the rows outside a partial index.
            condition
                .map_or_else(|| part.to_owned(), |own| format!("CASE WHEN {own} THEN {part} END"))
        });
        let unique = NewConstraint { name: index, columns: columns.collect(), rule: Rule::Index };
        Ok(Write::Index { name, if_not_exists, unique: is_unique.then_some(unique) })
    }
}
