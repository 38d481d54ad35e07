//! Parses `CREATE TABLE` and `ALTER TABLE`. Queries, types and conditions are kept as text.

use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::{quote, reasons, Error};

use crate::relations::tables::definition::{Constraint, OnCommit};
use crate::relations::views::invalid;
use crate::relations::views::tokens::Tokens;
use crate::statements::views::statement::{CreateView, ViewName};

/// The keywords that start a constraint, and so end a column's type. A table's come first.
const CONSTRAINTS: [&str; 11] = [
    "constraint",
    "primary key",
    "unique",
    "check",
    "foreign key",
    "references",
    "not",
    "null",
    "default",
    "generated",
    "collate",
];
/// The options of a foreign key that only refuse a change.
const REFERENCE_OPTIONS: [&str; 5] = [
    "match simple",
    "on delete no action",
    "on update no action",
    "on delete restrict",
    "on update restrict",
];
const SERIALS: [(&str, &str); 3] =
    [("smallserial", "smallint"), ("serial", "integer"), ("bigserial", "bigint")];

/// A change that `ALTER TABLE` or `DROP TABLE` makes to a Silver table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TableEdit {
    /// Drops the table.
    Drop,
    /// Renames the table.
    Rename(String),
    /// Drops a column. With `true`, it need not exist.
    DropColumn(String, bool),
    /// Gives a column another name.
    RenameColumn(String, String),
    /// Gives a column another type.
    RetypeColumn(String, String),
}

pub(crate) struct CreateTable {
    pub create: CreateView,
    /// `None` if a query defines the table.
    pub columns: Option<Columns>,
    pub is_temporary: bool,
    pub on_commit: OnCommit,
    /// False for `WITH NO DATA`.
    pub has_rows: bool,
}

#[derive(Default)]
pub(crate) struct Columns {
    /// The relation whose columns come first.
    pub like: Option<String>,
    pub all: Vec<Column>,
    /// Those that follow from the columns' types and `NOT NULL`.
    pub constraints: Vec<Constraint>,
    pub named: Vec<NewConstraint>,
}

/// A constraint as it was written.
pub(crate) struct NewConstraint {
    pub name: Option<String>,
    pub columns: Vec<String>,
    pub rule: Rule,
}

pub(crate) enum Rule {
    Primary,
    Unique,
    /// A unique index.
    Index,
    Check(String),
    /// `referenced` is empty for the primary key.
    Foreign {
        table: ViewName,
        referenced: Vec<String>,
    },
}

pub(crate) struct Column {
    pub name: String,
    pub declared: String,
    /// The type without a length, because a cast would cut off a value that is too long.
    pub cast: String,
    pub default: Option<String>,
    pub is_serial: bool,
}

/// An action of `ALTER TABLE`.
pub(crate) enum Alteration {
    Rename(String),
    RenameColumn(String, String),
    /// Adds a column or a constraint.
    Add {
        columns: Columns,
        if_not_exists: bool,
    },
    Drop {
        column: String,
        if_exists: bool,
        cascade: bool,
    },
    Retype {
        column: String,
        typed: Columns,
        using: Option<String>,
    },
    Default(String, Option<String>),
    DropNotNull(String),
    DropConstraint {
        name: String,
        if_exists: bool,
        cascade: bool,
    },
    /// An option of PostgreSQL's storage, which has no effect.
    Storage,
}

impl CreateTable {
    fn new(create: CreateView, is_temporary: bool) -> Self {
        Self { create, columns: None, is_temporary, on_commit: OnCommit::Preserve, has_rows: true }
    }
}

impl Columns {
    fn add(&mut self, name: String, mut of: Tokens<'_>, sql: &str) {
        let serial = SERIALS.iter().find(|(word, _)| of.0.len() == 1 && { of }.words(word));
        let declared = serial.map_or(of.text(sql), |(_, stored)| *stored).to_owned();
        let (mut cast, is_serial) = (declared.clone(), serial.is_some());
        let is_varying = of.any(&["varchar", "character varying"]);
        let is_text = is_varying || of.any(&["character", "char"]);
        if let Some(length) = of.group().filter(|_| is_text && of.0.is_empty()) {
            self.constraints.push(Constraint::length(&name, length.text(sql)));
            cast = if is_varying { "text" } else { "bpchar" }.to_owned();
        }
        self.constraints.extend(is_serial.then(|| Constraint::not_null(&quote::identifier(&name))));
        self.all.push(Column { name, declared, cast, default: None, is_serial });
    }
}

impl Tokens<'_> {
    pub(super) fn create_table(
        &mut self,
        sql: &str,
        is_temporary: bool,
    ) -> Result<CreateTable, Error> {
        let (if_not_exists, name) = (self.words("if not exists"), self.name()?);
        let create = CreateView { if_not_exists, ..CreateView::table(name, String::new()) };
        let (mut table, list) = (CreateTable::new(create, is_temporary), self.group());
        self.skip_list("with");
        if is_temporary && self.words("on commit") {
            table.on_commit = if self.words("drop") {
                OnCommit::Drop
            } else if self.words("delete rows") {
                OnCommit::DeleteRows
            } else {
                self.require("preserve rows").map(|()| OnCommit::Preserve)?
            };
        }
        match list {
            Some(list) if self.0.is_empty() => {
                let columns = table.columns.insert(Columns::default());
                for (at, mut item) in list.items().into_iter().enumerate() {
                    let mut rest = item;
                    if !rest.words("like") {
                        item.column(sql, columns)?;
                        continue;
                    }
                    columns.like = Some(rest.text(sql).to_owned());
                    rest.name()?;
                    if at > 0 || !rest.0.is_empty() {
                        return Err(invalid(
                            "LIKE is not supported after a column or with options",
                        ));
                    }
                }
            }
            _ => {
                table.create.columns = list.map(Self::identifiers).transpose()?.unwrap_or_default();
                table.has_rows = !self.last_words("with no data");
                table.create.sql = self.query(sql)?;
            }
        }
        Ok(table)
    }

    /// Parses `SELECT ... INTO`. Consumes nothing if the statement is of another kind.
    pub(super) fn select_into(&mut self, sql: &str) -> Result<Option<CreateTable>, Error> {
        let mut rest = *self;
        let list = rest.clause(&["into", "from"]);
        if !{ list }.any(&["select", "with"]) || !rest.words("into") {
            return Ok(None);
        }
        let is_temporary = !rest.words("unlogged") && rest.any(&["temporary", "temp"]);
        rest.words("table");
        let create =
            CreateView::table(rest.name()?, format!("{} {}", list.text(sql), rest.text(sql)));
        self.0 = &[];
        Ok(Some(CreateTable::new(create, is_temporary)))
    }

    /// Parses a column or a table constraint.
    fn column(&mut self, sql: &str, all: &mut Columns) -> Result<(), Error> {
        let mut own = Vec::new();
        if !{ *self }.any(&CONSTRAINTS[..5]) {
            let name = self.identifier()?;
            if Tokens(self.0).identifier().is_err() {
                let message = format!("syntax error: a type must follow the column name {name}");
                return Err(invalid(message).because(reasons::SYNTAX, &[]));
            }
            own.push(quote::identifier(&name));
            all.add(name, self.clause(&CONSTRAINTS), sql);
        }
        while !self.0.is_empty() {
            let name = self.words("constraint").then(|| self.identifier()).transpose()?;
            let column = all.all.last_mut().filter(|_| !own.is_empty());
            if let Some(column) = column.filter(|_| self.words("default")) {
                let (is_null, value) = (self.words("null"), self.clause(&CONSTRAINTS));
                column.default = (!is_null).then(|| value.text(sql).to_owned());
            } else if self.words("not null") {
                all.constraints.extend(own.iter().map(|name| Constraint::not_null(name)));
            } else if !self.words("null") {
                let new = self.constraint(sql, name, &own)?;
                if matches!(new.rule, Rule::Primary) {
                    all.constraints
                        .extend(new.columns.iter().map(|part| Constraint::not_null(part)));
                }
                all.named.push(new);
            }
        }
        Ok(())
    }

    /// Parses a constraint, which applies to the column `own` unless it lists others.
    fn constraint(
        &mut self,
        sql: &str,
        name: Option<String>,
        own: &[String],
    ) -> Result<NewConstraint, Error> {
        let (mut start, mut columns) = (*self, own.to_vec());
        if self.any(&["primary key", "unique", "foreign key"]) {
            columns = self.group().map_or(columns, |list| list.texts(sql));
        }
        let rule = if start.words("primary key") {
            Rule::Primary
        } else if start.words("unique") {
            Rule::Unique
        } else if self.words("references") {
            let table = self.name()?;
            let referenced = self.group().map(|list| list.texts(sql)).unwrap_or_default();
            while self.any(&REFERENCE_OPTIONS) {}
            Rule::Foreign { table, referenced }
        } else if self.words("check") {
            Rule::Check(self.group().ok_or_else(|| self.expected("("))?.text(sql).to_owned())
        } else {
            return Err(invalid(format!(
                "{} is not supported; a table can have NOT NULL, CHECK, UNIQUE, PRIMARY KEY and REFERENCES",
                start.text(sql)
            )));
        };
        Ok(NewConstraint { name, columns, rule })
    }

    /// Consumes a keyword and a list in parentheses, if both follow.
    pub(super) fn skip_list(&mut self, keyword: &str) -> bool {
        let mut rest = *self;
        let follows = rest.words(keyword) && rest.group().is_some();
        if follows {
            *self = rest;
        }
        follows
    }

    pub(super) fn alteration(mut self, sql: &str) -> Result<Alteration, Error> {
        let alteration = if self.words("rename to") {
            Alteration::Rename(self.identifier()?)
        } else if self.words("rename constraint") {
            return Err(invalid("RENAME CONSTRAINT is not supported; drop it and add it again"));
        } else if self.words("drop constraint") {
            let (if_exists, name) = (self.words("if exists"), self.identifier()?);
            Alteration::DropConstraint { name, if_exists, cascade: self.cascade() }
        } else if self.any(&["cluster on", "replica identity"]) {
            self.identifier()?;
            Alteration::Storage
        } else if self.any(&["set logged", "set unlogged"])
            || self.skip_list("set")
            || self.skip_list("reset")
        {
            Alteration::Storage
        } else if self.any(&["rename column", "rename"]) {
            let column = self.identifier()?;
            self.require("to")?;
            Alteration::RenameColumn(column, self.identifier()?)
        } else if self.any(&["add column", "add"]) {
            let (if_not_exists, mut columns) = (self.words("if not exists"), Columns::default());
            self.column(sql, &mut columns)?;
            Alteration::Add { columns, if_not_exists }
        } else if self.any(&["drop column", "drop"]) {
            let (if_exists, column) = (self.words("if exists"), self.identifier()?);
            Alteration::Drop { column, if_exists, cascade: self.cascade() }
        } else if self.any(&["alter column", "alter"]) {
            self.column_alteration(sql)?
        } else {
            return Err(invalid("this form of ALTER is not supported, only RENAME, ADD, DROP COLUMN and ALTER COLUMN"));
        };
        self.end().map(|()| alteration)
    }

    fn column_alteration(&mut self, sql: &str) -> Result<Alteration, Error> {
        let (column, mut columns) = (self.identifier()?, Columns::default());
        if self.words("set default") {
            return Ok(Alteration::Default(column, Some(self.clause(&[]).text(sql).to_owned())));
        } else if self.words("drop default") {
            return Ok(Alteration::Default(column, None));
        } else if self.words("drop not null") {
            return Ok(Alteration::DropNotNull(column));
        } else if self.words("set not null") {
            columns.constraints.push(Constraint::not_null(&quote::identifier(&column)));
            return Ok(Alteration::Add { columns, if_not_exists: false });
        }
        self.words("set data");
        self.require("type")?;
        let of = self.clause(&["using"]);
        columns.add(column.clone(), of, sql);
        let is_cast = |mut value: Self| {
            value.identifier().is_ok_and(|name| name == column)
                && value.symbol(&Token::DoubleColon)
                && value.text(sql).eq_ignore_ascii_case(of.text(sql))
        };
        let using = self.words("using").then(|| self.clause(&[])).filter(|value| !is_cast(*value));
        Ok(Alteration::Retype {
            column,
            typed: columns,
            using: using.map(|value| value.text(sql).to_owned()),
        })
    }
}
