//! The parts of `CREATE TABLE`, `ALTER TABLE` and `CREATE INDEX`. Queries, types and expressions are
//! kept as they were written.

use std::collections::BTreeSet;

use super::sequences::parse::{Generation, IdentityChange};
use crate::relations::tables::definition::{Constraint, ConstraintOptions, Index, OnCommit};
use crate::statements::syntax::ViewName;
use crate::statements::views::statement::CreateView;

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

impl CreateTable {
    pub fn new(create: CreateView, is_temporary: bool) -> Self {
        Self { create, columns: None, is_temporary, on_commit: OnCommit::Preserve, has_rows: true }
    }
}

#[derive(Default)]
pub(crate) struct Columns {
    pub all: Vec<Column>,
    pub likes: Vec<Like>,
    /// Those that follow from the columns' types and `NOT NULL`.
    pub constraints: Vec<Constraint>,
    pub named: Vec<NewConstraint>,
}

pub(crate) struct Column {
    pub name: String,
    pub declared: String,
    /// The type without a length, because a cast would cut off a value that is too long.
    pub cast: String,
    pub default: Option<String>,
    /// Set for a `serial` or identity column.
    pub generation: Option<Generation>,
}

/// A relation whose columns a new table copies.
pub(crate) struct Like {
    /// The number of the table's own columns that precede them.
    pub position: usize,
    pub source: ViewName,
    pub included: BTreeSet<Included>,
}

/// What `LIKE` can copy besides names, types and `NOT NULL`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Included {
    Comments,
    Checks,
    Defaults,
    Identity,
    Indexes,
}

/// A constraint as it was written.
#[derive(Clone)]
pub(crate) struct NewConstraint {
    pub name: Option<String>,
    /// In SQL.
    pub columns: Vec<String>,
    pub rule: Rule,
    pub options: ConstraintOptions,
}

#[derive(Clone)]
pub(crate) enum Rule {
    Primary,
    Unique,
    Check(String),
    /// `referenced` is empty for the primary key.
    Foreign {
        table: ViewName,
        referenced: Vec<String>,
    },
}

pub(crate) struct CreateIndex {
    pub name: Option<String>,
    pub table: ViewName,
    pub if_not_exists: bool,
    pub index: Index,
}

/// The object of `COMMENT ON`.
pub(crate) enum Commented {
    Relation(ViewName),
    Column { table: ViewName, column: String },
    Constraint { table: ViewName, name: String },
    Index(ViewName),
}

/// The role of `OWNER TO`.
pub(crate) enum Owner {
    CurrentUser,
    Named(String),
}

/// An action of `ALTER TABLE`.
pub(crate) enum Alteration {
    Rename(String),
    Schema(String),
    Owner(Owner),
    RenameColumn(String, String),
    RenameConstraint(String, String),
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
    Identity(String, IdentityChange),
    DropNotNull(String),
    DropConstraint {
        name: String,
        if_exists: bool,
        cascade: bool,
    },
    /// Has no effect, because a constraint is checked for all rows when it is added.
    Validate(String),
    /// An option of PostgreSQL's storage, which has no effect.
    Storage,
}
