//! Splits `INSERT`, `UPDATE`, `DELETE` and `MERGE` into clauses, whose text the query planner parses.

use std::cell::Cell;

use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::{quote, Error};
use parking_lot::Mutex;

use super::constants::Value;
use crate::relations::tables::Batches;
use crate::relations::views::invalid;
use crate::relations::views::tokens::Tokens;
use crate::statements::views::statement::ViewName;

/// A statement that changes rows.
pub(crate) struct Change {
    pub name: ViewName,
    /// The `WITH` clause, or nothing.
    pub with: String,
    /// The quoted alias of the table.
    pub alias: Option<String>,
    pub action: Action,
}

pub(crate) enum Action {
    Insert {
        columns: Vec<String>,
        source: Source,
        conflict: Option<OnConflict>,
    },
    /// `UPDATE` or `DELETE`, with the other tables that it reads.
    Modify {
        from: Option<String>,
        clause: Clause,
    },
    Merge {
        source: MergeSource,
        on: String,
        clauses: Vec<(Match, Clause)>,
    },
}

pub(crate) enum Source {
    Values(Vec<Vec<Value>>),
    Query(String),
    Copy(Mutex<Option<Batches>>),
}

pub(crate) struct OnConflict {
    /// The expressions of a unique constraint. Empty for all constraints.
    pub key: Vec<String>,
    /// The name after `ON CONSTRAINT`, which replaces `key`.
    pub constraint: Option<String>,
    pub clause: Clause,
}

pub(crate) struct MergeSource {
    /// The item of a `FROM` clause.
    pub text: String,
    /// Its quoted alias or name.
    pub alias: String,
    pub is_query: bool,
}

/// The rows to which a clause of `MERGE` applies.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Match {
    Both,
    OnlySource,
    OnlyTarget,
}

pub(crate) struct Clause {
    pub condition: String,
    pub effect: Effect,
}

pub(crate) enum Effect {
    Nothing,
    Delete,
    Update(Assignments),
    Insert(Assignments),
}

#[derive(Default)]
pub(crate) struct Assignments {
    /// Empty for the first columns of the table.
    pub columns: Vec<String>,
    pub values: Vec<String>,
}

impl Tokens<'_> {
    /// Parses a statement that changes rows. Consumes nothing if it is of another kind.
    pub(super) fn change(&mut self, sql: &str) -> Result<Option<Change>, Error> {
        const VERBS: [&str; 5] = ["insert into", "update", "delete from", "merge into", "select"];
        let mut rest = *self;
        let with = if { rest }.words("with") { rest.clause(&VERBS).text(sql) } else { "" };
        let Some(verb) = VERBS[..4].iter().find(|verb| rest.words(verb)) else { return Ok(None) };
        let mut after = rest;
        after.clause(&["returning"]);
        if !after.0.is_empty() {
            return Err(invalid("RETURNING is not supported; query the table afterwards"));
        }
        rest.words("only");
        let name = rest.name()?;
        let is_bare = *verb != "insert into"
            && !rest.0.is_empty()
            && !{ rest }.any(&["set", "using", "where"]);
        let alias = (rest.words("as") || is_bare).then(|| rest.identifier()).transpose()?;
        let action = match *verb {
            "insert into" => rest.insert(sql)?,
            "merge into" => rest.merge(sql)?,
            _ => {
                let (effect, keyword) = match *verb {
                    "update" => (Effect::Update(rest.assignments(sql)?), "from"),
                    _ => (Effect::Delete, "using"),
                };
                let from =
                    rest.words(keyword).then(|| rest.required(sql, &["where"])).transpose()?;
                let condition = rest.condition_after("where", sql)?;
                Action::Modify { from, clause: Clause { condition, effect } }
            }
        };
        *self = rest;
        let alias = alias.map(|alias| quote::identifier(&alias));
        Ok(Some(Change { name, with: with.to_owned(), alias, action }))
    }

    /// Consumes the tokens before the first of some keywords that is not part of an expression.
    pub(super) fn clause(&mut self, keywords: &[&str]) -> Self {
        let (cases, is_continued) = (Cell::new(0), Cell::new(false));
        self.until(|rest| {
            let continues = { rest }.any(&["distinct", "as"]) || { rest }.symbol(&Token::Period);
            if is_continued.replace(continues) && !{ rest }.words("case") {
                return false;
            }
            let opened = i32::from({ rest }.words("case")) - i32::from({ rest }.words("end"));
            let is_outside = cases.replace((cases.get() + opened).max(0)) == 0;
            is_outside && ({ rest }.any(keywords) || { rest }.symbol(&Token::RParen))
        })
    }

    fn required(&mut self, sql: &str, before: &[&str]) -> Result<String, Error> {
        match self.clause(before).text(sql) {
            "" => Err(self.expected("an expression")),
            text => Ok(text.to_owned()),
        }
    }

    fn condition_after(&mut self, keyword: &str, sql: &str) -> Result<String, Error> {
        match self.words(keyword) {
            true => self.required(sql, &["then"]),
            false => Ok("true".to_owned()),
        }
    }

    fn assignments(&mut self, sql: &str) -> Result<Assignments, Error> {
        self.require("set")?;
        let mut all = Assignments::default();
        for mut item in self.clause(&["from", "where", "when"]).items() {
            let list = item.group();
            match list {
                Some(list) => all.columns.extend(list.identifiers()?),
                None => all.columns.push(item.identifier()?),
            }
            if !item.symbol(&Token::Eq) {
                return Err(item.expected("="));
            } else if list.is_none() {
                all.values.push(item.required(sql, &[])?);
                continue;
            }
            item.words("row");
            let values = item.group().ok_or_else(|| item.expected("("))?;
            item.end()?;
            if { values }.any(&["select", "with"]) {
                let count = all.columns.len() - all.values.len();
                let own: Vec<_> = (0..count).map(|at| format!("c{at}")).collect();
                let from = format!("({}) AS v ({})", values.text(sql), own.join(", "));
                all.values
                    .extend(own.iter().map(|column| format!("(SELECT {column} FROM {from})")));
            } else {
                all.values.extend(values.texts(sql));
            }
            if all.values.len() != all.columns.len() {
                return Err(invalid("the number of columns does not match the number of values"));
            }
        }
        Ok(all)
    }

    /// Consumes a list of columns, but not a query in parentheses.
    fn column_list(&mut self) -> Vec<String> {
        let mut after = *self;
        let columns = after.group().and_then(|list| list.identifiers().ok());
        columns.inspect(|_| *self = after).unwrap_or_default()
    }

    fn insert(&mut self, sql: &str) -> Result<Action, Error> {
        let (columns, mut rows) = (self.column_list(), self.clause(&["on conflict"]));
        let source = match Value::rows(rows, sql) {
            Some(values) => Source::Values(values),
            None => Source::Query(rows.rest(sql)?),
        };
        let mut conflict = None;
        if self.words("on conflict") {
            let constraint = self.words("on constraint").then(|| self.identifier()).transpose()?;
            let key = self.group().map(|list| list.texts(sql)).unwrap_or_default();
            let clause = if self.words("do nothing") {
                Clause { condition: String::new(), effect: Effect::Nothing }
            } else if key.is_empty() && constraint.is_none() {
                return Err(self.expected("the columns of a key, or DO NOTHING"));
            } else {
                self.require("do update")?;
                let effect = Effect::Update(self.assignments(sql)?);
                Clause { effect, condition: self.condition_after("where", sql)? }
            };
            conflict = Some(OnConflict { key, constraint, clause });
        }
        Ok(Action::Insert { columns, source, conflict })
    }

    fn merge(&mut self, sql: &str) -> Result<Action, Error> {
        self.require("using")?;
        let mut item = self.clause(&["on"]);
        let (text, mut is_query) = (item.text(sql).to_owned(), item.group().is_some());
        let mut alias = "source".to_owned();
        if !is_query {
            alias = item.name()?.0.pop().unwrap_or_default();
            is_query = item.group().is_some();
        }
        if item.words("as") || !item.0.is_empty() {
            alias = item.identifier()?;
        }
        let source = MergeSource { text, alias: quote::identifier(&alias), is_query };
        self.require("on")?;
        let (on, mut clauses) = (self.required(sql, &["when"])?, Vec::new());
        while clauses.is_empty() || !self.0.is_empty() {
            let rows = if self.words("when not matched by source") {
                Match::OnlyTarget
            } else if self.any(&["when not matched by target", "when not matched"]) {
                Match::OnlySource
            } else {
                self.require("when matched").map(|()| Match::Both)?
            };
            let condition = self.condition_after("and", sql)?;
            self.require("then")?;
            clauses.push((rows, Clause { condition, effect: self.effect(sql, rows)? }));
        }
        Ok(Action::Merge { source, on, clauses })
    }

    fn effect(&mut self, sql: &str, rows: Match) -> Result<Effect, Error> {
        if self.words("do nothing") {
            Ok(Effect::Nothing)
        } else if rows != Match::OnlySource && self.words("delete") {
            Ok(Effect::Delete)
        } else if rows != Match::OnlySource {
            self.require("update")?;
            self.assignments(sql).map(Effect::Update)
        } else if self.words("insert default values") {
            Ok(Effect::Insert(Assignments::default()))
        } else {
            self.require("insert")?;
            let columns = self.column_list();
            self.require("values")?;
            let values = self.group().ok_or_else(|| self.expected("("))?.texts(sql);
            Ok(Effect::Insert(Assignments { columns, values }))
        }
    }
}
