//! Weighs the occurrences of a person's [traces](super::traces) in the rows of Gold and Platinum.
//!
//! A value is never enough to remove a row of a SQL table, which is that row's only copy. In a mart,
//! it is enough if the column's lineage leaves no source for it but an erased row.

use std::collections::BTreeSet;

use arrow::array::RecordBatch;
use lakewright_actors::pipeline::subject::{ErasureKey, Subject, cells, holds_values};
use lakewright_catalog::records::SubjectTerm;
use lakewright_proto::Layer;
use lakewright_storage::Result;

use super::days::Day;
use super::recompute::{ColumnName, Lineage, Origins};
use super::tables::{Derived, has_rows, input_name};
use super::traces::{digest, is_id};
use crate::journal::Findings;

/// What a value says about its row, from weakest to strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Evidence {
    /// The person's rows have the same value.
    Equal,
    /// The column also comes from one in which they have it.
    Likely,
    /// The value can have come from no other row.
    Certain,
}

/// A person's values.
pub(crate) struct Values<'a> {
    /// Those in the request.
    pub identifiers: Subject,
    /// The traces, and the identifiers within longer texts.
    others: Subject,
    unique: BTreeSet<&'a SubjectTerm>,
    findings: &'a Findings,
}

impl<'a> Values<'a> {
    pub fn new(
        key: &ErasureKey,
        identifiers: &[SubjectTerm],
        mut mentions: Vec<SubjectTerm>,
        findings: &'a Findings,
    ) -> Self {
        mentions.extend(findings.traces.iter().chain(&findings.ambiguous).cloned());
        Self {
            identifiers: Subject::of(key, identifiers, []),
            others: Subject::of(key, &mentions, []),
            unique: findings.traces.iter().collect(),
            findings,
        }
    }

    /// Marks the rows that refer to the person without being theirs.
    pub(super) fn referring(&self, rows: &RecordBatch) -> Result<Vec<bool>> {
        let references = self.identifiers.references("", rows)?;
        let pairs = references.iter().zip(self.identified(rows)?);
        Ok(pairs.map(|(reference, is_own)| reference.is_some() && !is_own).collect())
    }

    /// Marks the rows that an identifier shows to be the person's.
    pub fn identified(&self, rows: &RecordBatch) -> Result<Vec<bool>> {
        Ok(self.identifiers.rows("", rows)?)
    }

    /// Marks the rows that have any other value, in whichever column.
    pub(super) fn suspected(&self, rows: &RecordBatch) -> Result<Vec<bool>> {
        Ok(self.others.rows("", rows)?)
    }
}

/// Where the values of one column come from.
#[derive(Default)]
struct Source<'a> {
    /// The person's values in the Silver columns among its origins.
    origins: Vec<&'a BTreeSet<u64>>,
    /// Their values in the Silver columns of the same name, if a client may have filled it.
    namesakes: Vec<&'a BTreeSet<u64>>,
    /// Whether an origin was itself computed from the person's tables, such as a cluster's member.
    has_computed_origin: bool,
    /// Whether an origin has nothing to do with the person.
    has_unrelated_origin: bool,
    /// Whether all its values come from Silver.
    is_from_silver: bool,
    /// Whether it is the copy of one column.
    is_copy: bool,
}

/// Weighs the values of one day.
pub(super) struct Scale<'a> {
    pub values: &'a Values<'a>,
    pub day: &'a Day,
    pub lineage: Option<&'a Lineage>,
    pub tables: &'a [Derived],
    /// The origins of the SQL tables that the day has read.
    pub upstream: &'a Origins,
}

impl Scale<'_> {
    fn source(&self, column: &str) -> Source<'_> {
        let subject_columns = &self.values.findings.columns;
        let is_table = self.day.build.is_frozen();
        let mut source = Source { is_from_silver: !is_table, ..Source::default() };
        let shown = self.lineage.and_then(|of| of.shows.get(column)).into_iter().flatten();
        let earlier = shown.clone().filter_map(|origin| self.upstream.get(origin)).flatten();
        let origins: BTreeSet<&ColumnName> = shown.chain(earlier).collect();
        for ((layer, table), name) in origins {
            let has_person = has_rows(self.values.findings, *layer, table);
            let table = input_name(*layer, table);
            let stored = self.tables.iter().find(|derived| derived.name() == table);
            source.has_unrelated_origin |=
                !stored.map_or(has_person, |derived| derived.is_affected);
            source.origins.extend(subject_columns.get(&format!("{table}.{name}")));
            if matches!(layer, Layer::Gold | Layer::Platinum) {
                let stored = stored.filter(|derived| derived.is_from_silver);
                source.is_from_silver &= stored.is_some();
                source.has_computed_origin |= stored.is_some_and(|derived| derived.is_affected);
            }
        }
        source.is_copy = self.lineage.is_some_and(|of| of.copies.contains(column));
        if is_table && self.lineage.is_none_or(|of| of.is_edited) {
            let suffix = format!(".{column}");
            let named = subject_columns.iter().filter(|(name, _)| name.ends_with(&suffix));
            source.namesakes.extend(named.map(|(_, values)| values));
        }
        source
    }

    fn weigh(&self, term: &SubjectTerm, source: &Source<'_>) -> Option<Evidence> {
        let is_unique = self.values.unique.contains(term);
        let is_among =
            |columns: &[&BTreeSet<u64>]| columns.iter().any(|c| c.contains(&digest(term)));
        let is_held = is_among(&source.origins) || is_unique && source.has_computed_origin;
        if !is_held {
            // A short ID is a number like any other, and a mart has no text of its own.
            let is_notable = match is_id(term) {
                true => is_among(&source.namesakes),
                false => self.day.build.is_frozen(),
            };
            return (is_unique || is_notable).then_some(Evidence::Equal);
        }
        if source.has_unrelated_origin && self.day.build.is_frozen() {
            return Some(Evidence::Equal);
        }
        let is_certain = source.is_from_silver && (is_unique || is_id(term) && source.is_copy);
        Some(if is_certain { Evidence::Certain } else { Evidence::Likely })
    }

    /// Visits the row, the column and the weight of each of the person's values.
    pub fn visit(
        &self,
        rows: &RecordBatch,
        visit: &mut dyn FnMut(usize, usize, Evidence),
    ) -> Result<()> {
        for (at, field) in rows.schema_ref().fields().iter().enumerate() {
            if !holds_values(field.name()) {
                continue;
            }
            let mut source = None;
            cells(rows.column(at), &mut |row, cell| {
                self.values.others.visit_cell("", "", cell, &mut |term| {
                    let source = source.get_or_insert_with(|| self.source(field.name()));
                    if let Some(evidence) = self.weigh(term, source) {
                        visit(row, at, evidence);
                    }
                });
            })?;
        }
        Ok(())
    }

    /// Marks the rows that have a value which probably came from an erased row, except in aggregates.
    pub fn likely(&self, rows: &RecordBatch) -> Result<Vec<bool>> {
        let mut hits = vec![false; rows.num_rows()];
        self.visit(rows, &mut |row, column, evidence| {
            let name = rows.schema_ref().field(column).name();
            let is_aggregate = self.lineage.is_some_and(|of| of.is_aggregate(name));
            hits[row] |= evidence >= Evidence::Likely && !is_aggregate;
        })?;
        Ok(hits)
    }

    /// Marks the rows that have an identifier or a value that is certainly the person's.
    pub fn certain(&self, rows: &RecordBatch) -> Result<Vec<bool>> {
        let mut hits = self.values.identified(rows)?;
        self.visit(rows, &mut |row, _, evidence| hits[row] |= evidence == Evidence::Certain)?;
        Ok(hits)
    }
}
