//! Decides what a file means for its table, from the table's [`Ledger`]. Nothing here does I/O.
//!
//! In a table with a slice, [`exports`] decides from the recorded choice. Other files are judged by
//! [`heuristics`], which no other module here imports.

mod dates;
pub mod exports;
pub mod heuristics;
mod ledger;
pub mod manifest;
pub mod names;
mod order;

use std::fmt;

use lakewright_catalog::records::{Disposition, LoadedFile, Question, RecordSet};

pub use self::dates::is_dated;
pub use self::ledger::{content_id, Delivered, Ledger, Place, Unlisted};
pub use self::order::{Listed, Order};

/// How a table takes files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Policy {
    /// What a new file means.
    pub disposition: Disposition,
    /// Whether a person chose that, or the key from which it follows.
    pub is_declared: bool,
    /// Whether records have a version, which orders them regardless of their files.
    pub has_version: bool,
    /// Whether records have a date, so that equal ones describe the same event.
    pub has_dates: bool,
    /// Whether a new version of a keyless file takes the place of the earlier one.
    pub takes_corrections: bool,
}

/// Why a file is ambiguous. It is displayed after the file's name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Doubt {
    /// It equals this file, but is not named like a copy.
    Equals(String),
    /// It repeats most of this file.
    Repeats(String),
    /// It has the name of an earlier file, but mostly other records.
    Namesake,
    /// It may be earlier or later than this file.
    Order(String),
    /// It would replace this later file.
    Outdated(String),
    /// It differs in this way from the rows that it would overwrite.
    Overwrites(String),
    /// It has no key, and differs in this way from the version that it would replace.
    Rewrites(String),
    /// It shares no column with the table, or only the key. It would be applied in this way.
    Foreign(Disposition),
}

impl Doubt {
    /// Returns the question that holds a file.
    pub fn question(&self, file: &str) -> Question {
        use Disposition::{Append, Merge, Replace};
        let choices = match self {
            Self::Equals(_) | Self::Namesake => vec![Append],
            Self::Rewrites(_) => vec![Merge],
            Self::Foreign(mode) => vec![*mode],
            Self::Repeats(_) => vec![Append, Replace],
            Self::Outdated(_) => vec![Replace],
            Self::Order(_) => vec![Merge, Replace],
            Self::Overwrites(_) => vec![Merge, Append, Replace],
        };
        Question {
            file: file.to_owned(),
            reason: format!("it {self}"),
            choices,
            ..Question::default()
        }
    }
}

impl fmt::Display for Doubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Equals(other) => {
                write!(f, "equals {other}, and may be a copy or a separate delivery")
            }
            Self::Repeats(other) => {
                write!(f, "repeats most records of {other}, which would count twice")
            }
            Self::Namesake => f.write_str(
                "has the name of an earlier file, and may correct it or be a separate delivery",
            ),
            Self::Foreign(_) => f.write_str("has none of the table's columns, apart from any key"),
            Self::Order(other) => write!(f, "may be earlier or later than {other}"),
            Self::Outdated(other) => write!(f, "would replace the later file {other}"),
            Self::Overwrites(how) | Self::Rewrites(how) => {
                write!(f, "would replace rows, but {how}")
            }
        }
    }
}

/// What a reader has found out about a file in its batch. The shard adds the facts that depend on
/// the table's rows.
#[derive(Clone, Debug, Default)]
pub struct Arrival {
    /// Its name in the locations of its records. It has a size if a folder's file starts here.
    pub file: LoadedFile,
    /// Whether it starts here, and the table does not have this version yet.
    pub is_new: bool,
    /// The place that it keeps.
    pub place: Option<Place>,
    /// A file that may be earlier or later.
    pub rival: Option<String>,
    /// Why it must be held.
    pub doubt: Option<Doubt>,
    /// Whether the table has rows of an earlier version at its location.
    pub is_rewritten: bool,
    /// The records of its namesake, which it corrects unless there is a doubt.
    pub corrects: RecordSet,
}
