//! The parts of `INSERT`, `UPDATE`, `DELETE` and `MERGE`. Expressions and queries are kept as syntax
//! trees, from which the statement's queries are composed.

use std::sync::Arc;

use lakewright_proto::{Error, quote};
use lakewright_sql::compose;
use lakewright_sql::statement::{Fragment, Sql};
use parking_lot::Mutex;

use super::constants::Value;
use super::grammar;
use crate::relations::tables::{Batches, SavedTable};
use crate::statements::syntax::ViewName;

/// A statement that changes rows.
#[derive(Clone)]
pub(crate) struct Change {
    pub with: With,
    pub main: Main,
    pub parameter_count: usize,
}

/// What follows the `WITH` clause.
#[derive(Clone)]
pub(crate) enum Main {
    Table(Box<TableChange>),
    /// A query, in which case the clause has all the changes.
    Query(Fragment),
}

#[derive(Clone, Default)]
pub(crate) struct With {
    pub is_recursive: bool,
    pub items: Vec<WithItem>,
}

#[derive(Clone)]
pub(crate) struct WithItem {
    pub name: String,
    /// The name and any column names, as they were written.
    pub head: String,
    pub body: Main,
    /// Whether several parts of a statement with several changes read it.
    pub is_shared: bool,
}

/// The change of one table.
#[derive(Clone)]
pub(crate) struct TableChange {
    pub name: ViewName,
    /// The quoted alias of the table.
    pub alias: Option<String>,
    pub action: Action,
    /// The list after `RETURNING`.
    pub returning: Option<Fragment>,
}

#[derive(Clone)]
pub(crate) enum Action {
    Insert {
        columns: Vec<String>,
        overriding: Overriding,
        source: Source,
        conflict: Option<OnConflict>,
    },
    /// `UPDATE` or `DELETE`, with the other tables that it reads.
    Modify {
        from: Option<FromList>,
        clause: Clause,
    },
    Merge {
        source: MergeSource,
        on: Fragment,
        clauses: Vec<(Match, Clause)>,
    },
}

/// What becomes of the values that an `INSERT` gives to identity columns.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Overriding {
    /// They are stored, unless the column is `GENERATED ALWAYS`.
    #[default]
    Nothing,
    /// They are stored.
    System,
    /// They are discarded.
    User,
}

#[derive(Clone)]
pub(crate) enum Source {
    Values(Vec<Vec<Value>>),
    Query {
        sql: Fragment,
        /// The index of the parameter that each of the first columns consists of, if any.
        parameters: Vec<Option<usize>>,
    },
    Copy(Arc<Mutex<Option<Batches>>>),
}

#[derive(Clone)]
pub(crate) struct OnConflict {
    /// The expressions of a unique constraint. Empty for all constraints.
    pub key: Vec<String>,
    /// The condition of a partial index that may have this key.
    pub predicate: Option<Fragment>,
    /// The name after `ON CONSTRAINT`, which replaces `key`.
    pub constraint: Option<String>,
    pub clause: Clause,
    /// Whether the clause has a subquery, which may read any row of the table.
    pub has_query: bool,
}

#[derive(Clone)]
pub(crate) struct FromList {
    pub tables: Fragment,
    /// The quoted alias or name of each relation.
    pub names: Vec<String>,
}

#[derive(Clone)]
pub(crate) struct MergeSource {
    /// The item of a `FROM` clause.
    pub table: Fragment,
    /// Its quoted alias or name, unless it is a join.
    pub alias: Option<String>,
    pub is_query: bool,
    /// Whether the condition or a clause has a subquery, which may read any row of the table.
    pub precedes_query: bool,
}

/// The rows to which a clause of `MERGE` applies.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Match {
    Both,
    OnlySource,
    OnlyTarget,
}

#[derive(Clone)]
pub(crate) struct Clause {
    pub condition: Fragment,
    pub effect: Effect,
}

#[derive(Clone)]
pub(crate) enum Effect {
    Nothing,
    Delete,
    Update(Assignments),
    Insert(Assignments),
}

#[derive(Clone, Default)]
pub(crate) struct Assignments {
    /// Empty for the first columns of the table.
    pub columns: Vec<String>,
    pub values: Vec<Fragment>,
    pub overriding: Overriding,
}

impl Change {
    /// Parses a statement. Returns `None` if it is of another kind.
    pub fn parse(sql: impl Into<Sql>) -> Result<Option<Self>, Error> {
        grammar::parse(&sql.into())
    }

    /// Returns a `COPY FROM`. The batches have the listed columns, or all, in any types.
    pub fn copy(name: ViewName, columns: Vec<String>, rows: Batches) -> Self {
        let source = Source::Copy(Arc::new(Mutex::new(Some(rows))));
        let overriding = Overriding::System;
        let action = Action::Insert { columns, overriding, source, conflict: None };
        let change = TableChange { name, alias: None, action, returning: None };
        Self { with: With::default(), main: Main::Table(Box::new(change)), parameter_count: 0 }
    }

    /// Returns whether the statement has a result.
    pub fn returns_rows(&self) -> bool {
        !matches!(&self.main, Main::Table(change) if change.returning.is_none())
    }

    /// Returns PostgreSQL's completion tag, given the number of affected rows.
    pub fn tag(&self, rows: u64) -> String {
        let Main::Table(change) = &self.main else { return format!("SELECT {rows}") };
        let verb = match &change.action {
            Action::Insert { source: Source::Copy(_), .. } => "COPY",
            Action::Insert { .. } => "INSERT 0",
            Action::Modify { clause: Clause { effect: Effect::Delete, .. }, .. } => "DELETE",
            Action::Modify { .. } => "UPDATE",
            Action::Merge { .. } => "MERGE",
        };
        format!("{verb} {rows}")
    }
}

impl Overriding {
    /// Returns whether a column gets its default instead of the given value.
    pub fn discards(self, table: &SavedTable, column: &str) -> bool {
        self == Self::User && table.identity(column).is_some()
    }

    /// Fails if a column cannot be given a value.
    pub fn admit(self, table: &SavedTable, column: &str) -> Result<(), Error> {
        match self {
            Self::System => Ok(()),
            _ => table.require_assignable(column),
        }
    }
}

impl TableChange {
    /// Returns the table's name as it was written.
    pub fn quoted_name(&self) -> String {
        let parts: Vec<_> = self.name.0.iter().map(|part| quote::identifier(part)).collect();
        parts.join(".")
    }

    /// Returns the alias of the table, or the last part of its name.
    pub fn short_name(&self) -> String {
        let name = self.name.0.last().map(|name| quote::identifier(name));
        self.alias.clone().or(name).unwrap_or_default()
    }

    /// Returns the other tables that an `UPDATE` or `DELETE` reads.
    pub fn others(&self) -> Option<&FromList> {
        let Action::Modify { from, .. } = &self.action else { return None };
        from.as_ref()
    }

    /// Returns them as the rest of a `FROM` clause.
    pub fn other_tables(&self) -> Fragment {
        self.others().map(|from| compose!(", {}", &from.tables)).unwrap_or_default()
    }
}

impl With {
    pub fn changes_rows(&self) -> bool {
        self.items.iter().any(|item| matches!(item.body, Main::Table(_)))
    }

    /// Returns a clause that has these definitions, or nothing.
    pub fn clause(&self, definitions: &[Option<Fragment>]) -> Fragment {
        match Fragment::join(definitions.iter().flatten().cloned(), ", ") {
            all if all.is_empty() => all,
            all if self.is_recursive => compose!("WITH RECURSIVE {}", all),
            all => compose!("WITH {}", all),
        }
    }
}

impl WithItem {
    /// Returns the item with another query.
    pub fn defined_as(&self, query: &Fragment) -> Fragment {
        compose!("{} AS ({})", &self.head, query)
    }
}
