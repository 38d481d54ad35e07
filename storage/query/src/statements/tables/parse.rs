//! Recognizes the statements of a write transaction.

use std::fmt;

use lakewright_proto::Error;
use lakewright_sql::statement::Sql;

use super::change::Change;
use super::clauses::{alter, index, table};
use super::definition::{Alteration, Commented, CreateIndex, CreateTable, Owner};
use super::ingest::Ingest;
use super::sequences::parse::{self as sequences, SequenceStatement};
use crate::relations::tables::Batches;
use crate::statements::access::statement::AccessStatement;
use crate::statements::syntax::{self, Syntax, ViewName};
use crate::statements::views::statement::{
    CreateView, DropViews, ViewStatement, check_length, dropped, view,
};

/// The first words of the statements that change neither rows nor storage.
const DEFINITIONS: [&str; 8] =
    ["alter", "comment", "create", "drop", "grant", "refresh", "revoke", "truncate"];
const MAINTENANCE: [&str; 4] = ["ANALYZE", "CLUSTER", "REINDEX", "VACUUM"];

pub(crate) enum Write {
    View(ViewStatement),
    TemporaryView(CreateView),
    CreateTable(CreateTable),
    DropTables(DropViews),
    Alter { name: ViewName, if_exists: bool, is_view: bool, actions: Vec<Alteration> },
    Change(Change),
    Ingest(Ingest),
    Truncate { names: Vec<ViewName>, restarts: bool, cascade: bool },
    Comment { on: Commented, text: String },
    Index(CreateIndex),
    RenameIndex { name: ViewName, if_exists: bool, new: String },
    DropIndexes(DropViews),
    Maintenance(&'static str),
    CreateSchema { name: String, if_not_exists: bool },
    SchemaOwner { name: String, owner: Owner },
    DropSchema { name: String, if_exists: bool, cascade: bool },
    Sequence(SequenceStatement),
}

impl Write {
    /// Returns whether the statement also drops what depends on its object.
    pub(super) fn cascades(&self) -> bool {
        match self {
            Self::DropTables(drop) | Self::DropIndexes(drop) => drop.cascade,
            Self::DropSchema { cascade, .. } => *cascade,
            Self::Sequence(statement) => statement.cascades(),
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
        let Self::Alter { actions, .. } = self else { return false };
        matches!(actions.as_slice(), [Alteration::Rename(_) | Alteration::Schema(_)])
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
        Self(Write::Change(Change::copy(name, columns, rows)))
    }

    /// Returns the statement if it concerns permanent views or the access rules.
    pub fn as_view(&self) -> Option<&ViewStatement> {
        let Write::View(view) = &self.0 else { return None };
        Some(view)
    }

    /// Returns the query of the materialized view that the statement creates.
    pub fn stored_query(&self) -> Option<&str> {
        self.as_view()?.stored_query()
    }

    /// Parses a statement. Returns `None` if it is of another kind.
    pub fn parse(sql: impl Into<Sql>) -> Result<Option<Self>, Error> {
        let sql: &Sql = &sql.into();
        let verb = sql.verb();
        if ["insert", "update", "delete", "merge", "with"].contains(&&*verb)
            && let Some(change) = Change::parse(sql)?
        {
            return Ok(Some(Self(Write::Change(change))));
        }
        let write = match verb.as_str() {
            "select" | "with" => table::select_into(sql)?.map(Write::CreateTable),
            verb if DEFINITIONS.contains(&verb) => syntax::read(sql, definition)?,
            verb => {
                let command =
                    MAINTENANCE.into_iter().find(|command| command.eq_ignore_ascii_case(verb));
                command.map(Write::Maintenance)
            }
        };
        let statement = write.map(Self);
        if statement.as_ref().is_some_and(|write| !write.changes_access()) {
            check_length(sql)?;
        }
        Ok(statement)
    }

    /// Returns PostgreSQL's completion tag, given the number of affected rows.
    pub fn tag(&self, rows: u64) -> String {
        let tag = match &self.0 {
            Write::View(ViewStatement::Create(c)) if c.materialized => "CREATE MATERIALIZED VIEW",
            Write::View(ViewStatement::Create(_)) | Write::TemporaryView(_) => "CREATE VIEW",
            Write::View(ViewStatement::Drop(d)) if d.materialized => "DROP MATERIALIZED VIEW",
            Write::View(ViewStatement::Drop(_)) => "DROP VIEW",
            Write::View(ViewStatement::Refresh(_)) => "REFRESH MATERIALIZED VIEW",
            Write::CreateTable(table) if table.columns.is_some() => "CREATE TABLE",
            Write::CreateTable(table) if !table.has_rows => "CREATE TABLE AS",
            Write::CreateTable(_) => return format!("SELECT {rows}"),
            Write::Change(change) => return change.tag(rows),
            Write::Ingest(_) => return format!("COPY {rows}"),
            Write::DropTables(_) => "DROP TABLE",
            Write::Alter { is_view: true, .. } => "ALTER VIEW",
            Write::Alter { .. } => "ALTER TABLE",
            Write::Truncate { .. } => "TRUNCATE TABLE",
            Write::Comment { .. } => "COMMENT",
            Write::Index(_) => "CREATE INDEX",
            Write::RenameIndex { .. } => "ALTER INDEX",
            Write::DropIndexes(_) => "DROP INDEX",
            Write::Maintenance(verb) => *verb,
            Write::View(ViewStatement::Access(all)) => all.last().map_or("", |last| last.tag),
            Write::CreateSchema { .. } => "CREATE SCHEMA",
            Write::SchemaOwner { .. } => "ALTER SCHEMA",
            Write::DropSchema { .. } => "DROP SCHEMA",
            Write::Sequence(statement) => statement.tag(),
        };
        tag.to_owned()
    }

    /// Returns whether the statement changes the access rules.
    pub fn changes_access(&self) -> bool {
        matches!(self.0, Write::View(ViewStatement::Access(_)))
    }
}

fn definition(s: &mut Syntax<'_, '_>) -> Result<Option<Write>, Error> {
    let write = if let Some(all) = AccessStatement::read(s)? {
        Write::View(ViewStatement::Access(all))
    } else if let Some(statement) = ViewStatement::read(s)? {
        Write::View(statement)
    } else if let Some(statement) = sequences::statement(s)? {
        Write::Sequence(statement)
    } else if s.words("create") {
        let Some(write) = create(s)? else { return Ok(None) };
        write
    } else if s.words("alter table") {
        alter::relation(s, false)?
    } else if s.any(&["alter view", "alter materialized view"]) {
        alter::relation(s, true)?
    } else if s.words("alter index") {
        let if_exists = s.words("if exists");
        let name = s.name()?;
        s.require("rename to")?;
        Write::RenameIndex { name, if_exists, new: s.identifier()? }
    } else if s.words("alter schema") {
        let name = s.identifier()?;
        s.require("owner to")?;
        Write::SchemaOwner { name, owner: alter::owner(s)? }
    } else if s.words("drop table") {
        Write::DropTables(dropped(s)?)
    } else if s.any(&["drop index concurrently", "drop index"]) {
        Write::DropIndexes(dropped(s)?)
    } else if s.words("drop schema") {
        let if_exists = s.words("if exists");
        let name = s.identifier()?;
        Write::DropSchema { name, if_exists, cascade: s.cascade() }
    } else if s.any(&["truncate table", "truncate"]) {
        let names = s.list(table::only_name)?;
        let restarts = !s.words("continue identity") && s.words("restart identity");
        Write::Truncate { names, restarts, cascade: s.cascade() }
    } else if s.words("comment on") {
        comment(s)?
    } else {
        return Ok(None);
    };
    s.end().map(|()| Some(write))
}

/// Parses what follows `CREATE`, unless it is a permanent view or a sequence.
fn create(s: &mut Syntax<'_, '_>) -> Result<Option<Write>, Error> {
    let or_replace = s.words("or replace");
    let has_scope = s.any(&["local", "global"]);
    let is_temporary = s.any(&["temp", "temporary"]);
    Ok(Some(if is_temporary && s.words("view") {
        Write::TemporaryView(view(s, or_replace)?)
    } else if or_replace || has_scope && !is_temporary {
        return Ok(None);
    } else if s.words("table") || !is_temporary && s.words("unlogged table") {
        Write::CreateTable(table::create(s, is_temporary)?)
    } else if is_temporary {
        return Ok(None);
    } else if s.words("index") {
        Write::Index(index::create(s, false)?)
    } else if s.words("unique index") {
        Write::Index(index::create(s, true)?)
    } else if s.words("schema") {
        let if_not_exists = s.words("if not exists");
        Write::CreateSchema { name: s.identifier()?, if_not_exists }
    } else {
        return Ok(None);
    }))
}

fn comment(s: &mut Syntax<'_, '_>) -> Result<Write, Error> {
    let on = if s.any(&["table", "view", "materialized view"]) {
        Commented::Relation(s.name()?)
    } else if s.words("column") {
        let mut table = s.name()?;
        let column = table.0.pop().unwrap_or_default();
        Commented::Column { table, column }
    } else if s.words("constraint") {
        let name = s.identifier()?;
        s.require("on")?;
        Commented::Constraint { table: s.name()?, name }
    } else if s.words("index") {
        Commented::Index(s.name()?)
    } else {
        return Err(s.expected("TABLE, VIEW, COLUMN, CONSTRAINT or INDEX"));
    };
    s.require("is")?;
    let text = s.words("null").then(String::new).or_else(|| s.string());
    Ok(Write::Comment { on, text: text.ok_or_else(|| s.expected("a string"))? })
}
