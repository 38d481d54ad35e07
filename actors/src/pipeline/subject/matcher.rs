//! Matches hashed identifiers against texts and rows.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::cast::AsArray;
use arrow_array::types::Int64Type;
use arrow_array::{ArrayRef, RecordBatch};
use arrow_schema::{ArrowError, DataType};
use lakewright_catalog::records::{Renaming, SubjectTerm, TermScope, TermShape};
use lakewright_proto::{RecordAddress, ShardId};
use lakewright_storage::pack::{FieldSource, OF_RECORD, Pack};

use super::claims::Claims;
use super::encodings::{normalize, separate_scripts};
use super::generations::{Generations, Place};
use super::key::ErasureKey;
use super::roles::Role;
use super::text::{Fit, cells, fields, fold, is_json, scalars, words};

/// Stands for the fields of a record that are not read as a particular column.
pub(super) const ANY_FIELD: &str = "_extra";

/// Returns whether a column holds values from records, as opposed to bookkeeping.
pub fn holds_values(column: &str) -> bool {
    !column.starts_with('_')
        || column.starts_with(OF_RECORD)
        || ["_source_key", "_extra"].contains(&column)
}

pub(super) fn column<'a>(rows: &'a RecordBatch, name: &str) -> Result<&'a ArrayRef, ArrowError> {
    Ok(rows.column(rows.schema_ref().index_of(name)?))
}

/// Reads the places of rows from the columns `PREFIX_shard` and `PREFIX_offset`.
pub(super) fn stored(rows: &RecordBatch, prefix: &str) -> Result<Vec<Place>, ArrowError> {
    let shards = column(rows, &format!("{prefix}_shard"))?.as_primitive::<Int64Type>();
    let offsets = column(rows, &format!("{prefix}_offset"))?.as_primitive::<Int64Type>();
    let places = shards.values().iter().zip(offsets.values().iter()).map(|(shard, offset)| {
        Place::Stored(RecordAddress { shard: ShardId(*shard as u64), offset: *offset as u64 })
    });
    Ok(places.collect())
}

/// The identifiers and row keys of one or more people.
#[derive(Clone)]
pub struct Subject {
    key: ErasureKey,
    shapes: BTreeMap<u16, BTreeSet<TermShape>>,
    /// The lengths of the terms in bytes, which rule out most values before they are hashed.
    lengths: BTreeSet<usize>,
    terms: HashMap<[u8; 32], Vec<SubjectTerm>>,
    /// The scopes of the terms, and whether those keep references.
    scopes: BTreeSet<(TermScope, bool)>,
    has_mentions: bool,
    /// Whether any term keeps the records that only refer to the person.
    pub(super) keeps_references: bool,
    pub(super) claims: Claims,
    /// The `personal` columns of the tables that have any.
    personal: HashMap<String, Vec<String>>,
    /// The tables whose rows are the elements of a list in a record.
    children: HashSet<String>,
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
            shapes: BTreeMap::new(),
            lengths: terms.iter().map(|term| term.shape.length).collect(),
            terms: HashMap::new(),
            scopes: terms.iter().map(|term| (term.scope.clone(), term.keeps_references)).collect(),
            has_mentions: terms.iter().any(|term| term.scope == TermScope::Mention),
            keeps_references: terms.iter().any(|term| term.keeps_references),
            claims: Claims::new(key),
            personal: HashMap::new(),
            children: HashSet::new(),
        };
        for term in terms {
            subject.shapes.entry(term.shape.tag).or_default().insert(term.shape);
            subject.terms.entry(term.hmac).or_default().push(term.clone());
        }
        for entity in packs.into_iter().flat_map(Pack::entities) {
            if entity.fields().iter().any(|field| matches!(field.source, FieldSource::Link(_))) {
                subject.children.insert(entity.table().to_owned());
            }
            for field in entity.fields().iter().filter(|field| field.personal) {
                let columns = subject.personal.entry(entity.table().to_owned()).or_default();
                columns.push(field.name.clone());
            }
        }
        subject
    }

    /// Also matches every version of the rows with these [hashed keys](ErasureKey::row).
    #[must_use]
    pub fn with_keys(
        mut self,
        keys: impl IntoIterator<Item = [u8; 32]>,
        generations: Generations,
    ) -> Self {
        self.claims.hashes.extend(keys);
        self.claims.generations = Some(Arc::new(generations));
        self
    }

    /// Returns the matcher for a replacement that the catalog does not know, such as a dry run.
    #[must_use]
    pub fn in_new_generation(&self) -> Self {
        let mut subject = self.clone();
        subject.claims.generations = None;
        subject
    }

    /// Returns the tables in which it has passed over a key that was once the subject's.
    pub fn spared_tables(&self) -> BTreeSet<String> {
        self.claims.spared.lock().clone()
    }

    /// Also matches the keys that were hashed before their tables were renamed.
    #[must_use]
    pub fn with_renamings(mut self, renamings: &[Renaming]) -> Self {
        for renaming in renamings.iter().filter(|renaming| renaming.column.is_none()) {
            let mut names = self.claims.former_names.remove(&renaming.table).unwrap_or_default();
            names.insert(renaming.table.clone());
            self.claims.former_names.insert(renaming.to.clone(), names);
        }
        self
    }

    /// Returns which rows of a table belong to the subject. Any column may be missing.
    pub fn rows(&self, table: &str, rows: &RecordBatch) -> Result<Vec<bool>, ArrowError> {
        let table = table.strip_suffix("__changes").unwrap_or(table);
        let mut hits = vec![false; rows.num_rows()];
        self.visit_rows(table, rows, &mut |row, _| hits[row] = true)?;
        let has_keys = ["_key_scope", "_source_key", "_address_shard", "_address_offset"]
            .iter()
            .all(|name| rows.column_by_name(name).is_some());
        if has_keys && !self.claims.hashes.is_empty() {
            let scopes = cast(column(rows, "_key_scope")?, &DataType::Utf8)?;
            let keys = cast(column(rows, "_source_key")?, &DataType::Utf8)?;
            for (row, place) in stored(rows, "_address")?.into_iter().enumerate() {
                let key =
                    (scopes.as_string::<i32>().value(row), keys.as_string::<i32>().value(row));
                hits[row] |=
                    self.claims.holds(self.claims.on(table, key, place)?, key.1, rows, row)?;
            }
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

    /// Returns what replaces a value in a column, if it identifies the subject.
    pub fn pseudonym(&self, table: &str, column: &str, cell: &str) -> Option<String> {
        let is_hit = self.cell(table, column, cell) || self.text(cell.as_bytes());
        is_hit.then(|| self.key.pseudonym(cell))
    }

    /// Returns whether a text of unknown structure identifies the subject.
    pub fn text(&self, bytes: &[u8]) -> bool {
        let text = String::from_utf8_lossy(bytes);
        let mut is_hit = false;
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

    /// Returns whether any term can match in a column.
    pub(super) fn reads(&self, table: &str, column: &str) -> bool {
        self.scopes.iter().any(|(scope, keeps)| self.covers(scope, *keeps, table, column))
    }

    /// Returns the approximate memory use in bytes.
    pub(crate) fn bytes(&self) -> usize {
        1_024 + self.terms.len() * 512 + self.claims.hashes.len() * 48
    }

    /// Returns whether a table says that a column is personal, or `None` if it says so of none.
    fn is_personal(&self, table: &str, column: &str) -> Option<bool> {
        let personal = self.personal.get(table)?;
        Some(column == "_source_key" || personal.iter().any(|name| name == column))
    }

    fn covers(&self, scope: &TermScope, keeps_references: bool, table: &str, column: &str) -> bool {
        let column = column.strip_prefix(OF_RECORD).unwrap_or(column);
        match scope {
            TermScope::Mention => true,
            TermScope::Field => keeps_references || self.is_personal(table, column) != Some(false),
            TermScope::Column { table: only, column: name } => {
                name == column && only.as_ref().is_none_or(|only| only == table)
            }
        }
    }

    /// Visits the terms by which a value in a column makes its row the subject's.
    pub fn visit_cell(
        &self,
        table: &str,
        column: &str,
        cell: &str,
        visit: &mut dyn FnMut(&SubjectTerm),
    ) {
        self.visit_terms(cell, &mut |term| {
            if self.covers(&term.scope, term.keeps_references, table, column)
                && (!term.keeps_references || self.role(term, table, column, cell) == Role::Own)
            {
                visit(term);
            }
        });
    }

    /// Returns the strongest role that a value in a column has for a term that keeps references.
    pub(super) fn role_in(&self, table: &str, column: &str, cell: &str) -> Option<Role> {
        let mut strongest = None;
        self.visit_terms(cell, &mut |term| {
            if term.keeps_references && self.covers(&term.scope, true, table, column) {
                strongest = strongest.max(Some(self.role(term, table, column, cell)));
            }
        });
        strongest
    }

    /// Returns the role of a term that a value in a column has.
    fn role(&self, term: &SubjectTerm, table: &str, column: &str, cell: &str) -> Role {
        let column = column.strip_prefix(OF_RECORD).unwrap_or(column);
        match self.is_personal(table, column) {
            Some(true) => return Role::Own,
            Some(false) if term.scope == TermScope::Field => return Role::Reference,
            // A key or the name of a file cannot be cleared.
            _ if column == "_source_key" || column == ANY_FIELD && !is_json(cell) => {
                return Role::Own;
            }
            _ => {}
        }
        let mut outer = Vec::from_iter(self.children.contains(table).then_some(table));
        outer.extend((column != ANY_FIELD).then_some(column));
        let mut strongest = None;
        let mut weigh = |path: &[&str]| {
            let role = match Role::of(table, path) {
                // A user who names a column or a mention asks for its records.
                Role::Unknown if term.scope != TermScope::Field => Role::Own,
                role => role,
            };
            strongest = strongest.max(Some(role));
        };
        if is_json(cell) {
            scalars(cell, &mut |names, value| {
                let mut has_term = false;
                self.visit_terms(value, &mut |visited| has_term |= visited == term);
                if has_term {
                    let inner = names.iter().map(|name| &**name);
                    weigh(&Vec::from_iter(outer.iter().copied().chain(inner)));
                }
            });
        } else {
            weigh(&outer);
        }
        strongest.unwrap_or(Role::Unknown)
    }

    /// Visits the terms that a value has, whatever their columns.
    pub(super) fn visit_terms(&self, cell: &str, visit: &mut dyn FnMut(&SubjectTerm)) {
        fields(cell, &mut |field| {
            self.occurrences(field, self.has_mentions, &mut |term, fit| {
                if fit == Fit::Whole || term.scope == TermScope::Mention {
                    visit(term);
                }
            });
        });
    }

    /// Visits the terms that equal a text or, with `in_words`, any whole words in it.
    fn occurrences(&self, text: &str, in_words: bool, visit: &mut dyn FnMut(&SubjectTerm, Fit)) {
        self.literal(text, in_words, visit);
        let normal = normalize(text);
        let separated = if in_words { separate_scripts(&normal) } else { None };
        for other in separated.as_deref().into_iter().chain([&*normal]).filter(|t| *t != text) {
            self.literal(other, in_words, &mut |term, fit| {
                // IDs that differ only in their encoding can belong to different people.
                if term.shape.ignores_case {
                    visit(term, fit);
                }
            });
        }
    }

    fn literal(&self, text: &str, in_words: bool, visit: &mut dyn FnMut(&SubjectTerm, Fit)) {
        let text = text.trim();
        let can_fit = match in_words {
            true => self.lengths.first().is_some_and(|shortest| *shortest <= text.len()),
            false => self.lengths.contains(&text.len()),
        };
        if !can_fit {
            return;
        }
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
