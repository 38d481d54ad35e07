//! Decides what a file means for its table. `load`, uploads and watched folders gather the same
//! [`Facts`] from the table's [`Ledger`], and act on the result of [`decide`]. Nothing here does I/O.

mod dates;
pub mod exports;
mod ledger;
pub mod manifest;
pub mod names;
mod order;

use std::fmt;

use lakewright_catalog::records::{Disposition, LoadedFile, Question, RecordSet};

pub use self::dates::is_dated;
pub use self::ledger::{content_id, Delivered, Ledger, Likeness, Namesake, Place, Unlisted};
use self::names::{kinship, Kinship};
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

impl Policy {
    /// Returns whether [`decide`] needs a file's records compared with those of earlier files.
    pub fn compares_records(self) -> bool {
        self.checks_repeats() || self.disposition == Disposition::Append && self.takes_corrections
    }

    fn checks_repeats(self) -> bool {
        self.disposition == Disposition::Append && !self.is_declared
    }
}

/// What is known about a file.
#[derive(Clone, Copy, Debug, Default)]
pub struct Facts<'a> {
    /// Its name.
    pub name: &'a str,
    /// An earlier file with the same content.
    pub twin: Option<&'a str>,
    /// An earlier file, most of whose records it repeats.
    pub repeated: Option<&'a str>,
    /// How it relates to its [`Namesake`].
    pub namesake: Option<Likeness>,
    /// Its place, if the table has a later file of its series.
    pub place: Option<&'a Place>,
    /// A file for the same rows that may be earlier or later.
    pub rival: Option<&'a str>,
    /// How it differs from the rows that it would overwrite, if those are unrelated to it.
    pub unrelated: Option<&'a str>,
}

/// What a file does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision {
    /// It is merged, appended or replaces the rows, as the table's disposition says.
    Apply,
    /// It is merged, except where it would take back the changes of later files.
    KeepPlace,
    /// It takes the place of its namesake.
    Correct,
    /// It is a copy, and changes nothing.
    Skip,
    /// A person must choose.
    Ask(Doubt),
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

/// Decides what a file does. The first rule that matches applies.
pub fn decide(table: Policy, file: &Facts<'_>) -> Decision {
    let ask = |doubt: fn(String) -> Doubt, about: &str| Decision::Ask(doubt(about.to_owned()));
    let twin = file.twin.map(|twin| (kinship(file.name, twin), twin));
    let is_next = |other: &str| kinship(file.name, other) != Kinship::Copy;
    match (table.disposition, twin, *file) {
        (Disposition::Replace, _, Facts { rival: Some(other), .. }) => ask(Doubt::Order, other),
        (Disposition::Replace, _, Facts { place: Some(at), .. }) if !at.later.is_empty() => {
            ask(Doubt::Outdated, &at.before)
        }
        (Disposition::Replace, ..) => Decision::Apply,
        (Disposition::Append, Some((Kinship::Sibling, other)), _) => ask(Doubt::Equals, other),
        (_, Some((Kinship::Copy | Kinship::Sibling, _)), _) => Decision::Skip,
        // Only a key can be confirmed. The position in a file is never chosen.
        (Disposition::Append, _, Facts { unrelated: Some(how), .. }) => ask(Doubt::Rewrites, how),
        (Disposition::Append, _, Facts { namesake: Some(likeness), .. })
            if table.takes_corrections =>
        {
            match likeness {
                Likeness::Edited => Decision::Correct,
                Likeness::Outdated => Decision::Skip,
                Likeness::Different if table.is_declared => Decision::Apply,
                Likeness::Different => Decision::Ask(Doubt::Namesake),
            }
        }
        (_, _, Facts { unrelated: Some(how), .. }) if !table.is_declared => {
            ask(Doubt::Overwrites, how)
        }
        // If the records have no dates, only the file names distinguish daily deliveries.
        (_, None, Facts { repeated: Some(other), .. })
            if table.checks_repeats() && (table.has_dates || !is_next(other)) =>
        {
            ask(Doubt::Repeats, other)
        }
        (Disposition::Merge, _, Facts { rival: Some(other), .. }) if !table.has_version => {
            ask(Doubt::Order, other)
        }
        (Disposition::Merge, _, Facts { place: Some(_), .. }) if !table.has_version => {
            Decision::KeepPlace
        }
        _ => Decision::Apply,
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

#[cfg(test)]
mod tests;
