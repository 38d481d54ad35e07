//! Decides what becomes of the rows that may only refer to a person.

use std::collections::BTreeSet;

use lakewright_proto::{Error, ErrorCode};

use crate::rewrite::Found;

/// Places that a refusal names.
const SHOWN: usize = 10;

/// The user's choice for the rows that have an identifier, but are not evidently about the person.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OtherRows {
    /// They are kept without the identifier if they evidently refer to the person. Any others
    /// refuse the request.
    Undecided,
    /// They are kept without the identifier.
    Keep,
    /// They are erased.
    Erase,
}

/// Lists the columns, or else the Bronze tables, which have none.
fn listed(places: &BTreeSet<String>) -> String {
    let has_columns = places.iter().any(|place| !place.starts_with("bronze."));
    let shown = places.iter().filter(|place| !(has_columns && place.starts_with("bronze.")));
    Vec::from_iter(shown.take(SHOWN).map(String::as_str)).join(", ")
}

/// Returns why the rows that were found cannot be treated as the user has chosen, if they cannot.
pub(super) fn refusal(matches: &Found, choice: OtherRows) -> Option<Error> {
    let why = if choice == OtherRows::Undecided && !matches.undecided.is_empty() {
        format!(
            "the subject is in {}, whose rows may be about someone or something else; add \
             `--other-rows keep` to clear only the value, or `--other-rows erase` to erase those \
             rows, or name the subject's own columns, as in --subject TABLE.COLUMN=VALUE",
            listed(&matches.undecided)
        )
    } else if choice == OtherRows::Undecided && !matches.keyed.is_empty() {
        format!(
            "rows of {} refer to the subject in their key, which cannot be cleared; add \
             `--other-rows keep` to erase these rows and keep those of other tables",
            listed(&matches.keyed)
        )
    } else if !matches.required.is_empty() {
        format!(
            "rows that refer to the subject cannot be kept without the value, because {} requires \
             it; remove that rule or constraint, or add `--other-rows erase` to erase the rows",
            listed(&matches.required)
        )
    } else {
        return None;
    };
    Some(Error::new(ErrorCode::Unmet, why))
}
