//! Guesses what a file means for a table without a slice, as every release has. `load`, uploads and
//! watched folders gather the same [`Facts`], and act on the result of [`decide`].
//!
//! Do not refine these rules: a new case needs a recorded choice instead of another guess.

mod contents;
mod late;
mod names;

use lakewright_catalog::records::Disposition;

pub use self::contents::{Likeness, Namesake};
pub use self::names::{follows, is_other_delivery, is_same_series, is_stamped, kinship, Kinship};
use super::{Doubt, Place, Policy};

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

#[cfg(test)]
mod tests;
