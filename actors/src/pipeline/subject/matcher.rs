//! Matches hashed identifiers against texts and rows.

use std::collections::{BTreeSet, HashMap, HashSet};

use arrow::compute::cast;
use arrow_array::cast::AsArray;
use arrow_array::RecordBatch;
use arrow_schema::{ArrowError, DataType};
use lakewright_catalog::records::{Renaming, SubjectTerm, TermScope, TermShape};
use lakewright_storage::pack::{Pack, OF_RECORD};

use super::key::ErasureKey;
use super::text::{cells, fields, fold, words, Fit};

/// Returns whether a column holds values from records, as opposed to bookkeeping.
pub fn holds_values(column: &str) -> bool {
    !column.starts_with('_')
        || column.starts_with(OF_RECORD)
        || ["_source_key", "_extra"].contains(&column)
}

/// The identifiers and row keys of one or more people.
pub struct Subject {
    key: ErasureKey,
    shapes: HashMap<u16, BTreeSet<TermShape>>,
    terms: HashMap<[u8; 32], Vec<SubjectTerm>>,
    scopes: BTreeSet<TermScope>,
    keys: HashSet<[u8; 32]>,
    /// The earlier names of renamed tables, with which keys may have been hashed.
    former_names: HashMap<String, BTreeSet<String>>,
    /// The `personal` columns of the tables that have any.
    personal: HashMap<String, Vec<String>>,
}

impl Subject {
    /// Creates a matcher for terms that were hashed with `key`.
    pub fn of<'a>(
        key: &ErasureKey,
        terms: &[SubjectTerm],
        packs: impl IntoIterator<Item = &'a Pack>,
    ) -> Self {
        let mut subject = Self {
            key: key.clone(),
            shapes: HashMap::new(),
            terms: HashMap::new(),
            scopes: terms.iter().map(|term| term.scope.clone()).collect(),
            keys: HashSet::new(),
            former_names: HashMap::new(),
            personal: HashMap::new(),
        };
        for term in terms {
            subject.shapes.entry(term.shape.tag).or_default().insert(term.shape);
            subject.terms.entry(term.hmac).or_default().push(term.clone());
        }
        for entity in packs.into_iter().flat_map(Pack::entities) {
            for field in entity.fields().iter().filter(|field| field.personal) {
                let columns = subject.personal.entry(entity.table().to_owned()).or_default();
                columns.push(field.name.clone());
            }
        }
        subject
    }

    /// Also matches every version of the rows with these [hashed keys](ErasureKey::row).
    #[must_use]
    pub fn with_keys(mut self, keys: impl IntoIterator<Item = [u8; 32]>) -> Self {
        self.keys.extend(keys);
        self
    }

    /// Also matches the keys that were hashed before their tables were renamed.
    #[must_use]
    pub fn with_renamings(mut self, renamings: &[Renaming]) -> Self {
        for renaming in renamings.iter().filter(|renaming| renaming.column.is_none()) {
            let mut names = self.former_names.remove(&renaming.table).unwrap_or_default();
            names.insert(renaming.table.clone());
            self.former_names.insert(renaming.to.clone(), names);
        }
        self
    }

    /// Returns which rows of a table belong to the subject. Any column may be missing.
    pub fn rows(&self, table: &str, rows: &RecordBatch) -> Result<Vec<bool>, ArrowError> {
        let table = table.strip_suffix("__changes").unwrap_or(table);
        let mut hits = vec![false; rows.num_rows()];
        self.visit_rows(table, rows, &mut |row, _| hits[row] = true)?;
        let both = rows.column_by_name("_key_scope").zip(rows.column_by_name("_source_key"));
        if let Some((scopes, keys)) = both.filter(|_| !self.keys.is_empty()) {
            let scopes = cast(scopes, &DataType::Utf8)?;
            let scopes = scopes.as_string::<i32>();
            cells(keys, &mut |row, key| hits[row] |= self.has_key(table, scopes.value(row), key))?;
        }
        Ok(hits)
    }

    /// Visits each row and term that match.
    pub fn visit_rows(
        &self,
        table: &str,
        rows: &RecordBatch,
        visit: &mut dyn FnMut(usize, &SubjectTerm),
    ) -> Result<(), ArrowError> {
        for (field, column) in rows.schema_ref().fields().iter().zip(rows.columns()) {
            let name = field.name().as_str();
            if holds_values(name) && self.reads(table, name) {
                cells(column, &mut |row, cell| {
                    self.visit_cell(table, name, cell, &mut |term| visit(row, term));
                })?;
            }
        }
        Ok(())
    }

    /// Returns whether a value in a column identifies the subject.
    pub fn cell(&self, table: &str, column: &str, cell: &str) -> bool {
        let mut is_hit = false;
        self.visit_cell(table, column, cell, &mut |_| is_hit = true);
        is_hit
    }

    /// Returns whether a text of unknown structure identifies the subject.
    pub fn text(&self, bytes: &[u8]) -> bool {
        let (text, mut is_hit) = (String::from_utf8_lossy(bytes), false);
        let mut check = |text: &str| {
            self.occurrences(text, true, &mut |term, fit| {
                is_hit |= match term.scope {
                    TermScope::Mention => true,
                    TermScope::Field => term.is_email || fit >= Fit::Delimited,
                    TermScope::Column { .. } => term.is_email,
                };
            });
        };
        check(&text);
        if text.contains('\\') {
            fields(&text, &mut check);
        }
        is_hit
    }

    pub(super) fn has_key(&self, table: &str, scope: &str, key: &str) -> bool {
        let former = self.former_names.get(table).into_iter().flatten().map(String::as_str);
        former.chain([table]).any(|table| self.keys.contains(&self.key.row(table, scope, key)))
    }

    /// Returns whether any term can match in a column.
    pub(super) fn reads(&self, table: &str, column: &str) -> bool {
        self.scopes.iter().any(|scope| self.covers(scope, table, column))
    }

    /// Returns the approximate memory use in bytes.
    pub(crate) fn bytes(&self) -> usize {
        1_024 + self.terms.len() * 512 + self.keys.len() * 48
    }

    fn covers(&self, scope: &TermScope, table: &str, column: &str) -> bool {
        let column = column.strip_prefix(OF_RECORD).unwrap_or(column);
        match scope {
            TermScope::Mention => true,
            TermScope::Field => self.personal.get(table).is_none_or(|personal| {
                column == "_source_key" || personal.iter().any(|name| name == column)
            }),
            TermScope::Column { table: only, column: name } => {
                name == column && only.as_ref().is_none_or(|only| only == table)
            }
        }
    }

    /// Visits the terms that a value in a column matches.
    pub fn visit_cell(
        &self,
        table: &str,
        column: &str,
        cell: &str,
        visit: &mut dyn FnMut(&SubjectTerm),
    ) {
        let in_words = self.scopes.contains(&TermScope::Mention);
        fields(cell, &mut |field| {
            self.occurrences(field, in_words, &mut |term, fit| {
                let fits = fit == Fit::Whole || term.scope == TermScope::Mention;
                if fits && self.covers(&term.scope, table, column) {
                    visit(term);
                }
            });
        });
    }

    /// Visits the terms that equal a text or, with `in_words`, any whole words in it.
    fn occurrences(&self, text: &str, in_words: bool, visit: &mut dyn FnMut(&SubjectTerm, Fit)) {
        let text = text.trim();
        let folded = fold(text);
        let (count, least) = if in_words { (usize::MAX, Fit::Words) } else { (1, Fit::Whole) };
        for (at, word) in words(&folded).take(count) {
            for shape in self.shapes.get(&self.key.tag(word)).into_iter().flatten() {
                let Some(start) = at.checked_sub(shape.lead) else { continue };
                let source: &str = if shape.ignores_case { &folded } else { text };
                let Some(value) = source.get(start..start + shape.length) else { continue };
                let fit = Fit::between(&source[..start], &source[start + shape.length..]);
                if fit >= least {
                    let terms = self.terms.get(&self.key.value(value)).into_iter().flatten();
                    terms.filter(|term| term.shape == *shape).for_each(|term| visit(term, fit));
                }
            }
        }
    }
}
