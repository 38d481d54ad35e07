//! Distributes the values of records to their columns, and derives the fields of a table.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_schema::ArrowError;
use lakewright_connector::schema::from_arrow;
use lakewright_connector::{DeclaredColumn, METADATA_MEMBER, PayloadFormat, RawBatch, python};
use lakewright_storage::records::{AllValues, with_all_digits};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use super::COLUMNS;
use super::column::{Column, Counted, Origin};
use super::declared::declared_guess;
use super::field::{Ambiguity, Field, FormatHints};
use super::guess::{Guess, guess};
use super::kind::Kind;
use super::numbers::DecimalSeparator;
use super::rows::Values;
use crate::packs::infer::names::{column_name, distinct};
use crate::pipeline::scan::json_text::split_line;
use crate::pipeline::scan::null_words::csv_value;

/// The columns of the records examined so far, in order of first appearance.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Columns {
    columns: Vec<Column>,
    by_name: HashMap<String, usize>,
    /// The columns that are declared for all records.
    declared: HashSet<usize>,
    records: u64,
}

/// The effect of records that show nothing new about their columns.
#[derive(Serialize, Deserialize)]
pub struct Growth {
    records: u64,
    columns: Vec<Counted>,
}

impl Columns {
    /// Returns the number of columns.
    pub fn count(&self) -> usize {
        self.columns.len()
    }

    /// Returns what was counted since an earlier state, or `None` if anything else has changed.
    pub fn since(&self, earlier: &Self) -> Option<Growth> {
        let since = |(at, column): (usize, &Column)| column.since(earlier.columns.get(at)?);
        let columns = self.columns.iter().enumerate().map(since).collect::<Option<_>>()?;
        Some(Growth { records: self.records - earlier.records, columns })
    }

    /// Adds what was counted after `earlier`. Returns false if these columns might count otherwise.
    pub fn grow(&mut self, earlier: &Self, growth: Growth) -> bool {
        let mut columns = self.columns.iter().zip(&earlier.columns).zip(&growth.columns);
        if self.count() != earlier.count()
            || !columns.all(|((column, old), new)| column.accepts(old, new))
        {
            return false;
        }
        self.columns.iter_mut().zip(growth.columns).for_each(|(column, new)| column.add(new));
        self.records += growth.records;
        true
    }

    /// Declares types for all records that follow.
    pub fn declare(&mut self, declared: &[DeclaredColumn]) {
        self.declared = self.add_declared(declared);
    }

    fn add_declared(&mut self, declared: &[DeclaredColumn]) -> HashSet<usize> {
        let mut places = self.declared.clone();
        for column in declared {
            let Some(at) = self.place(&column.name) else { continue };
            self.columns[at].declare(column.declared);
            self.columns[at].native = column.native.clone();
            places.insert(at);
        }
        places
    }

    /// Examines a batch, and passes the record number, column and text of each value to `visit`.
    /// A generic loop would be compiled in the command line's crate, which is optimised for size.
    pub fn take(&mut self, batch: &RawBatch, visit: &mut dyn FnMut(u64, usize, &str)) {
        let before = self.value_counts();
        if let (PayloadFormat::Csv(dialect), Some(header)) = (batch.format, &batch.csv_header) {
            let places: Vec<_> = header.iter().map(|name| self.place(name)).collect();
            // Files use semicolons because their numbers have commas.
            for at in places.iter().flatten().filter(|_| dialect.delimiter == b';') {
                self.columns[*at].shows_comma = true;
            }
            let mut cells = Vec::with_capacity(places.len());
            for line in batch.payload.iter().flatten() {
                let Ok(line) = simdutf8::basic::from_utf8(line) else { continue };
                if split_line(line, dialect, places.len(), &mut cells).is_err() {
                    continue;
                }
                // The pipeline rejects such a line, so its shifted cells must not affect the types.
                let is_malformed = cells.iter().skip(places.len()).any(|cell| !cell.is_empty())
                    || cells.len() == 1 && places.len() > 1;
                for (place, cell) in places.iter().zip(&cells) {
                    let Some(at) = *place else { continue };
                    // A null word says nothing about the type, and a text column keeps it.
                    let Some(text) = csv_value(cell, false) else { continue };
                    if !is_malformed {
                        self.columns[at].take(Origin::Untyped, text);
                    }
                    visit(self.records, at, text);
                }
                self.records += 1;
            }
        } else {
            let is_sheet = batch.format == PayloadFormat::SheetJson;
            for record in batch.payload.iter().flatten() {
                Members::of(record, |members| self.take_members(&members, is_sheet, visit));
            }
        }
        self.end_batch(&before, &batch.columns);
    }

    /// Returns the names of the columns.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.columns.iter().map(|column| column.name.as_str())
    }

    /// Returns the number of values in each column.
    pub fn value_counts(&self) -> Vec<u64> {
        self.columns.iter().map(|column| column.values).collect()
    }

    /// Records the types that are declared for the values which were added to the counts `before`.
    pub fn end_batch(&mut self, before: &[u64], declared: &[DeclaredColumn]) {
        let declared = self.add_declared(declared);
        for (at, column) in self.columns.iter_mut().enumerate() {
            let has_values = column.values > before.get(at).copied().unwrap_or(0);
            column.has_undeclared |= has_values && !declared.contains(&at);
        }
    }

    /// Examines Arrow rows, and passes the values of the `wanted` columns to `visit`.
    pub fn take_rows(
        &mut self,
        rows: &RecordBatch,
        wanted: &dyn Fn(usize) -> bool,
        visit: &mut dyn FnMut(u64, usize, &str),
    ) -> Result<(), ArrowError> {
        let options = AllValues::options();
        let columns: Vec<_> = rows.columns().iter().map(with_all_digits).collect();
        let mut passed = Vec::new();
        for (field, column) in rows.schema_ref().fields().iter().zip(&columns) {
            let Some(at) = self.place(field.name()) else { continue };
            let mut values = Values::new(field, column, &options)?;
            values.summarize(&mut self.columns[at])?;
            if wanted(at) {
                passed.push((at, values));
            }
        }
        for row in 0..rows.num_rows() {
            for (at, values) in &mut passed {
                if let Some(text) = values.text(row)? {
                    visit(self.records, *at, text);
                }
            }
            self.records += 1;
        }
        self.add_declared(&from_arrow(rows.schema_ref()));
        Ok(())
    }

    /// Examines the fields of one record.
    pub fn take_members(
        &mut self,
        members: &Members<'_>,
        is_sheet: bool,
        visit: &mut dyn FnMut(u64, usize, &str),
    ) {
        for (name, value) in members.0.iter().filter(|(name, _)| name != METADATA_MEMBER) {
            let Some(at) = self.place(name) else { continue };
            let raw = value.get();
            let unescaped: String;
            let (origin, text) = match raw.as_bytes() {
                [] | [b'n', ..] | [b'"', b'"'] => continue,
                [b'"', ..] if raw.contains('\\') => {
                    unescaped = serde_json::from_str(raw).unwrap_or_else(|_| raw.to_owned());
                    (Origin::String, unescaped.as_str())
                }
                [b'"', ..] => (Origin::String, &raw[1..raw.len() - 1]),
                [b'{' | b'[', ..] => (Origin::Nested, raw),
                _ => (Origin::Literal, raw),
            };
            // A workbook has no type for a text cell, any more than a CSV file has.
            let origin =
                if is_sheet && origin == Origin::String { Origin::Untyped } else { origin };
            self.columns[at].is_from_sheet = is_sheet;
            self.columns[at].take(origin, text);
            visit(self.records, at, text);
        }
        self.records += 1;
    }

    fn place(&mut self, name: &str) -> Option<usize> {
        if let Some(at) = self.by_name.get(name) {
            return Some(*at);
        }
        let at = self.columns.len();
        (at < COLUMNS).then(|| {
            self.columns.push(Column::new(name));
            self.by_name.insert(name.to_owned(), at);
            at
        })
    }

    /// Returns the number of records examined.
    pub fn records(&self) -> u64 {
        self.records
    }

    /// Returns the fields, and the formats that the user has to choose.
    pub fn fields(&self, hints: FormatHints) -> (Vec<Field>, Vec<Ambiguity>) {
        // Assume that all columns of a file use the same conventions.
        let comma = Some(DecimalSeparator::Comma);
        let commas =
            self.columns.iter().filter(|c| c.has_untyped && c.numbers.separator() == comma);
        let shows_comma = hints.points == comma || commas.count() > 1;
        let mut columns = self.columns.clone();
        columns.iter_mut().for_each(|column| column.shows_comma |= shows_comma);
        let untyped = || columns.iter().filter(|column| column.has_untyped);
        let numeric = untyped().filter(|column| guess(column, hints).kind != Kind::Text);
        let hints = FormatHints {
            points: hints.points.or(unanimous(numeric.filter_map(|c| c.numbers.separator()))),
            days: hints.days.or(unanimous(untyped().filter_map(|c| c.times.order()))),
        };
        let mut fields = Vec::new();
        let mut ambiguities = Vec::new();
        let mut taken = HashSet::new();
        for column in columns {
            let name = distinct(column_name(&column.name), &mut taken);
            let Guess { kind, format, reason, ambiguity } =
                declared_guess(&column).unwrap_or_else(|| guess(&column, hints));
            ambiguities.extend(ambiguity);
            let remark = reason.map(|why| format!("column {name} is text because it has {why}"));
            fields.push(Field {
                name,
                from: column.name.clone(),
                kind,
                format: format.map(str::to_owned),
                example: column.example.clone(),
                nulls: self.records.saturating_sub(column.values),
                remark,
                sql_type: None,
                size: None,
                column: Arc::new(column),
                hints,
                may_add_format: false,
            });
        }
        (fields, ambiguities)
    }
}

pub(super) fn unanimous<T: PartialEq>(mut votes: impl Iterator<Item = T>) -> Option<T> {
    let first = votes.next()?;
    votes.all(|other| other == first).then_some(first)
}

/// The members of an object in their order.
pub struct Members<'a>(pub Vec<(String, &'a RawValue)>);

impl Members<'_> {
    /// Calls `take` with the record's members if it is an object.
    pub fn of(record: &[u8], take: impl FnOnce(Members<'_>)) {
        if let Ok(members) = serde_json::from_slice(record) {
            take(members);
        } else if let Some(json) = python::quoted(record) {
            serde_json::from_slice(&json).map(take).unwrap_or_default();
        }
    }
}

impl<'de: 'a, 'a> serde::Deserialize<'de> for Members<'a> {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Visitor;
        impl<'de> serde::de::Visitor<'de> for Visitor {
            type Value = Members<'de>;

            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("an object")
            }

            fn visit_map<A: serde::de::MapAccess<'de>>(
                self,
                mut map: A,
            ) -> Result<Self::Value, A::Error> {
                let mut members = Vec::new();
                while let Some(member) = map.next_entry::<String, &'de RawValue>()? {
                    members.push(member);
                }
                Ok(Members(members))
            }
        }
        deserializer.deserialize_map(Visitor)
    }
}
