//! Decides whether files have nothing to do with the rows that they would overwrite by position or
//! by a guessed key, as when each month is exported under the same name. A load and a watched folder
//! differ only in how they sample those rows.

use std::collections::{HashMap, HashSet};

use crate::packs::infer::keys::{FirstRows, Period};

/// The distinct identifiers of the rows.
struct Identifiers {
    at: usize,
    column: String,
    count: usize,
    /// Those that the files have not had so far.
    missing: HashSet<String>,
}

/// Compares a sample of rows with the values of files. Columns are identified by an index.
#[derive(Default)]
pub struct Check {
    /// Empty once a value lies in any of them.
    periods: HashMap<usize, Period>,
    /// The difference if none does.
    other_period: String,
    /// Unset once the files have had half of them.
    identifiers: Option<Identifiers>,
    /// The first difference between rows and records with the same key.
    other_rows: Option<String>,
}

impl Check {
    /// Expects a date within the rows' period, in this or another column. The message quotes `bounds`.
    pub fn expect_period(
        &mut self,
        at: usize,
        column: &str,
        period: Period,
        bounds: Option<(&str, &str)>,
    ) {
        self.periods.insert(at, period);
        let bounds = bounds.map(|(first, last)| format!(", {first} to {last}")).unwrap_or_default();
        self.other_period = format!("has no {column} in their period{bounds}");
    }

    /// Expects half of the rows' values in a column, if they are distinct.
    pub fn expect_identifiers(&mut self, at: usize, column: &str, values: &[impl AsRef<str>]) {
        let missing: HashSet<_> = values.iter().map(|own| own.as_ref().trim().to_owned()).collect();
        let (column, count) = (column.to_owned(), values.len());
        let are_distinct = count > 1 && missing.len() == count;
        self.identifiers = are_distinct.then_some(Identifiers { at, column, count, missing });
    }

    /// Compares the rows and records whose IDs count from 1. `columns` has the index of each other
    /// column, and whether it is text.
    pub fn compare_first_rows(
        &mut self,
        rows: &FirstRows,
        records: &FirstRows,
        columns: impl Iterator<Item = (usize, bool)>,
    ) {
        let is_other = rows.differs_in(records, columns);
        self.note(is_other, "repeats their IDs, counted from 1, for unrelated rows".to_owned());
    }

    /// Takes the number of rows that share a guessed key with a record, and of those that also have
    /// its period. A single other period may be a correction.
    pub fn compare_periods(&mut self, key: &str, (shared, equal): (u64, u64)) {
        self.note(
            shared > 1 && equal == 0,
            format!("repeats their guessed {key} for another period"),
        );
    }

    /// Like [`Self::compare_periods`], for all values. Successive exports have unchanged rows.
    pub fn compare_values(&mut self, key: &str, (shared, equal): (u64, u64)) {
        self.note(equal * 3 < shared, format!("repeats their guessed {key} with other values"));
    }

    fn note(&mut self, is_other: bool, difference: String) {
        if is_other {
            self.other_rows.get_or_insert(difference);
        }
    }

    /// Returns the columns whose values [`Self::take`] needs.
    pub fn columns(&self) -> Vec<usize> {
        self.periods.keys().copied().chain(self.identifiers.as_ref().map(|own| own.at)).collect()
    }

    /// Examines a value of the files. Returns true once no further value can change the result.
    pub fn take(&mut self, at: usize, text: &str) -> bool {
        if self.periods.get(&at).is_some_and(|period| period.contains(text)) {
            self.periods.clear();
        }
        self.identifiers.take_if(|own| {
            own.at == at && own.missing.remove(text.trim()) && own.missing.len() * 2 <= own.count
        });
        self.periods.is_empty() && self.identifiers.is_none()
    }

    /// Describes how the files differ from the rows, if they are unrelated.
    pub fn finish(self) -> Option<String> {
        let lost = |own: Identifiers| format!("no longer has most of their {} values", own.column);
        let period = (!self.periods.is_empty()).then_some(self.other_period);
        period.or(self.identifiers.map(lost)).or(self.other_rows)
    }
}
