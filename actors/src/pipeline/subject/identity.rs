//! The values that say whom a row describes, which tell two owners of one key apart.

use std::collections::BTreeMap;

use arrow_array::RecordBatch;
use arrow_schema::ArrowError;

use super::roles::PEOPLE;
use super::text::{cells, fold, is_email, words};

const NAMES: [&str; 8] = [
    "name",
    "displayname",
    "familyname",
    "firstname",
    "fullname",
    "givenname",
    "lastname",
    "surname",
];
const EMAILS: [&str; 5] = ["email", "emailaddress", "mail", "personalemail", "workemail"];
/// A longer value is a document rather than an identifier.
const MAX_BYTES: usize = 256;

fn is_one_of(column: &str, names: &[&str]) -> bool {
    let column = column.replace('_', "");
    names.contains(&PEOPLE.iter().find_map(|who| column.strip_prefix(*who)).unwrap_or(&column))
}

/// Returns whether a column conventionally holds the name of the person whom a row describes.
fn is_name(column: &str) -> bool {
    PEOPLE.contains(&column) || is_one_of(column, &NAMES)
}

/// Returns the column name and text of each value in a row.
pub(super) fn values(rows: &RecordBatch, row: usize) -> Result<Vec<(&str, String)>, ArrowError> {
    let mut all = Vec::new();
    for (field, column) in rows.schema_ref().fields().iter().zip(rows.columns()) {
        let name = field.name().as_str();
        if !name.starts_with('_') {
            cells(&column.slice(row, 1), &mut |_, value| {
                all.push((name, value.trim().to_owned()))
            })?;
        }
    }
    Ok(all)
}

/// The names, email addresses and requested identifiers in one row.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Identity {
    /// Each column and its value in lower case.
    pub cells: Vec<(String, String)>,
}

impl Identity {
    /// Reads a row. `identifies` selects further cells by column and value.
    pub fn of(
        rows: &RecordBatch,
        row: usize,
        identifies: &dyn Fn(&str, &str) -> bool,
    ) -> Result<Self, ArrowError> {
        Ok(Self::among(&values(rows, row)?, identifies))
    }

    pub(super) fn among(
        values: &[(&str, String)],
        identifies: &dyn Fn(&str, &str) -> bool,
    ) -> Self {
        let mut cells = Vec::new();
        for (column, value) in values {
            let fits = (1..=MAX_BYTES).contains(&value.len()) && !value.starts_with('{');
            if fits && (is_name(column) || is_email(value) || identifies(column, value)) {
                cells.push(((*column).to_owned(), fold(value).into_owned()));
            }
        }
        Self { cells }
    }

    /// Returns the columns of the identifiers that are neither names nor email addresses.
    pub fn other_columns(&self) -> impl Iterator<Item = &str> {
        let others =
            self.cells.iter().filter(|(column, value)| !is_name(column) && !is_email(value));
        others.map(|(column, _)| column.as_str())
    }

    /// Returns the parts of the name by column.
    pub fn name(&self) -> BTreeMap<&str, &str> {
        let parts = self.cells.iter().filter(|(column, _)| is_name(column));
        parts.map(|(column, part)| (column.as_str(), part.as_str())).collect()
    }

    fn name_words(&self) -> impl Iterator<Item = &str> {
        self.name().into_values().flat_map(words).map(|(_, word)| word)
    }

    /// Returns the row's own email addresses, as opposed to that of an account manager.
    pub fn emails(&self) -> impl Iterator<Item = &str> {
        let email_cells = self.cells.iter().filter(|(column, _)| is_one_of(column, &EMAILS));
        email_cells.map(|(_, email)| email.as_str())
    }

    /// Returns the words of the name that are in the key. A key that is made from a name, such as a
    /// login, outlasts changes to the rest of it.
    pub(super) fn words_in(&self, key: &str) -> Vec<&str> {
        let key = fold(key);
        let shared = self.name_words().filter(|word| {
            word.len() > 1
                && word.contains(char::is_alphabetic)
                && !PEOPLE.contains(word)
                && words(&key).any(|(_, part)| part == *word)
        });
        shared.collect()
    }

    /// Returns whether a later version of `key` evidently describes the same person.
    pub fn continues_in(&self, later: &Self, key: &str) -> bool {
        let name = self.name();
        let login = self.words_in(key);
        !name.is_empty() && name == later.name()
            || self.emails().any(|email| later.emails().any(|other| email == other))
            || later.emails().next().is_none() && later.name_words().any(|w| login.contains(&w))
    }

    /// Returns whether both rows have a name and an email address, and share no part of either.
    pub fn is_unrelated_to(&self, other: &Self) -> bool {
        let is_complete = |of: &Self| !of.name().is_empty() && of.emails().next().is_some();
        let is_same_user = |a: &str, b: &str| a.split('@').next() == b.split('@').next();
        is_complete(self)
            && is_complete(other)
            && !self.name_words().any(|a| other.name_words().any(|b| a == b))
            && !self.emails().any(|a| other.emails().any(|b| is_same_user(a, b)))
    }
}
