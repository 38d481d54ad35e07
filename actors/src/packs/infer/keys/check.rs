//! Verifies a key over every record of a load, spilling hashes to disk to bound memory. They are
//! sorted only if the key does not ascend.

use std::fs::{File, OpenOptions};
use std::io;
use std::ops::Range;
use std::os::unix::fs::{FileExt as _, OpenOptionsExt as _};

use bytes::Bytes;
use lakewright_connector::csv::trim;
use lakewright_storage::pack::Entity;
use lakewright_storage::table::{KeyKind, KeyType};
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::ascent::Ascent;
use crate::packs::infer::types::field_of;
use crate::packs::infer::{Field, Kind, Table};
use crate::pipeline::keys::KeyForm;

/// The number of records that are sorted in memory.
const RUN_RECORDS: usize = 2 << 20;
/// The number of hash ranges in which spilled records are read back.
const RANGES: usize = 1 << 10;
/// The number of entries in one read or write of a whole run.
const BLOCK_ENTRIES: usize = 1 << 14;

/// A record's key hash (64 bits), file number (32 bits) and content hash (32 bits).
type Entry = u128;

/// What the records of a load show about a key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Evidence {
    /// Records that have a value in every key column.
    pub complete: u64,
    /// Records whose key also belongs to an earlier record of the same file.
    pub repeated: u64,
    /// Records whose key occurs in an earlier file.
    pub shared: u64,
    /// The shared records that equal the earlier record.
    pub identical: u64,
    /// Whether each file numbers its records 1, 2, 3 and so on.
    pub is_row_number: bool,
    /// Whether such files have unrelated rows under the same numbers. The caller sets this.
    pub are_unrelated: bool,
}

impl Evidence {
    /// Counts the repeats among sorted entries.
    fn count(&mut self, entries: &[Entry]) {
        for pair in entries.windows(2).filter(|pair| pair[0] >> 64 == pair[1] >> 64) {
            if pair[0] >> 32 == pair[1] >> 32 {
                self.repeated += 1;
            } else {
                self.shared += 1;
                self.identical += u64::from(pair[0] << 96 == pair[1] << 96);
            }
        }
    }
}

/// The hashes of the record that is being read.
#[derive(Default)]
struct Record {
    number: u64,
    key: u64,
    parts: usize,
    content: u64,
}

/// How the key of a record is hashed.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct KeyColumns {
    /// Whether each column, up to the last one of the key, belongs to the key.
    in_key: Vec<bool>,
    /// The type of each typed key column, and whether the column has since become text.
    types: Vec<Option<(KeyType, bool)>>,
    /// The key columns that may be empty.
    optional: Vec<usize>,
    /// The number of other key columns.
    parts: usize,
    compares_content: bool,
    /// The number of the current file.
    file: u32,
}

impl KeyColumns {
    /// Starts to follow the order of the values, if each is a whole key.
    fn ascent(&self) -> Option<Ascent> {
        (self.in_key.iter().filter(|in_key| **in_key).count() == 1).then(Ascent::default)
    }

    fn forms(&self) -> Vec<Option<KeyForm>> {
        let form = |(of, is_text): &(KeyType, bool)| match is_text {
            true => KeyForm::widened(of),
            false => KeyForm::new(of),
        };
        self.types.iter().map(|key_type| key_type.as_ref().map(form)).collect()
    }
}

/// The keys of a part of a file.
#[derive(Serialize, Deserialize)]
pub(crate) struct Keys {
    /// Entries, in little-endian order.
    entries: Bytes,
    /// The number of key values, and the number before the first if they count up from it.
    values: u64,
    after: Option<u64>,
    ascent: Option<Ascent>,
}

/// Collects the keys of records.
#[derive(Default)]
pub struct KeyCheck {
    key: KeyColumns,
    /// The canonical form of each typed key column.
    forms: Vec<Option<KeyForm>>,
    buffer: String,
    pub(super) run_records: usize,
    /// The number of key values in the file so far.
    in_file: u64,
    /// The row number before the first value. In a part of a file, that value determines it.
    after: Option<u64>,
    record: Record,
    entries: Vec<Entry>,
    /// Set while the key values of all files ascend.
    ascent: Option<Ascent>,
    spill: Option<File>,
    /// The size of the spill file.
    spilled: usize,
    /// The byte ranges of the runs that were spilled while the values ascended.
    unsorted: Vec<Range<usize>>,
    /// The byte offsets of the hash ranges in each sorted run, followed by its end.
    runs: Vec<Vec<usize>>,
    evidence: Evidence,
}

impl KeyCheck {
    /// Creates a check of these columns over a number of files.
    pub fn new(columns: &[usize], files: usize) -> Self {
        let end = columns.iter().max().map_or(0, |last| last + 1);
        let key = KeyColumns {
            in_key: (0..end).map(|at| columns.contains(&at)).collect(),
            parts: (0..end).filter(|at| columns.contains(at)).count(),
            compares_content: files > 1 && !columns.is_empty(),
            ..KeyColumns::default()
        };
        Self {
            ascent: key.ascent(),
            key,
            after: Some(0),
            run_records: RUN_RECORDS,
            evidence: Evidence { is_row_number: columns.len() == 1, ..Evidence::default() },
            ..Self::default()
        }
    }

    /// Returns what the check of a later part of the current file needs.
    pub(crate) fn columns(&self) -> KeyColumns {
        self.key.clone()
    }

    /// Creates the check of such a part.
    pub(crate) fn of_part(key: &KeyColumns) -> Self {
        let evidence = Evidence { is_row_number: true, ..Evidence::default() };
        Self {
            key: key.clone(),
            forms: key.forms(),
            ascent: key.ascent(),
            evidence,
            ..Self::default()
        }
    }

    /// Ends the check of a part.
    pub(crate) fn into_keys(mut self) -> Keys {
        self.end_record();
        let entries = Vec::from_iter(self.entries.iter().map(|entry| entry.to_le_bytes()));
        let after = self.after.filter(|_| self.evidence.is_row_number);
        Keys {
            entries: entries.into_flattened().into(),
            values: self.in_file,
            after,
            ascent: self.ascent,
        }
    }

    /// Adds the next part of the current file.
    pub(crate) fn add(&mut self, keys: Keys) {
        self.end_record();
        let entries = keys.entries.as_chunks::<16>().0;
        self.entries.extend(entries.iter().map(|bytes| Entry::from_le_bytes(*bytes)));
        self.evidence.complete += entries.len() as u64;
        self.evidence.is_row_number &= keys.values == 0 || keys.after == Some(self.in_file);
        self.in_file += keys.values;
        self.ascent =
            self.ascent.take().zip(keys.ascent).and_then(|(ascent, next)| ascent.followed_by(next));
    }

    /// Also checks the records in which these key columns are empty.
    #[must_use]
    pub fn with_optional(mut self, columns: Vec<usize>) -> Self {
        self.key.parts -= (0..self.key.in_key.len()).filter(|at| columns.contains(at)).count();
        self.key.optional = columns;
        self
    }

    /// Compares keys by value, as the merge does. `table` describes the first records, and `stored`
    /// is the entity of an existing table.
    #[must_use]
    pub fn with_types(mut self, table: &Table, stored: Option<&Entity>) -> Self {
        let form = |field: &Field| {
            let column = stored.and_then(|entity| {
                let path = entity.key_paths().find(|path| {
                    let read = entity.key_column(path).and_then(|def| field_of(def, table, entity));
                    read.is_some_and(|read| read.from == field.from)
                })?;
                Some(entity.key_types().iter().find(|of| of.path == path.primary_text()))
            });
            match (column, inferred_type(field)) {
                (Some(stored), None) => stored.map(|of| (of.clone(), true)),
                (Some(stored), Some(_)) => stored.map(|of| (of.clone(), false)),
                (None, inferred) => inferred.map(|of| (of, false)),
            }
        };
        let columns = table.fields.iter().zip(&self.key.in_key);
        self.key.types = columns.map(|(field, in_key)| form(field).filter(|_| *in_key)).collect();
        self.forms = self.key.forms();
        self
    }

    /// Returns whether the check needs the values of a column.
    #[inline]
    pub fn reads(&self, column: usize) -> bool {
        self.key.compares_content || self.key.in_key.get(column) == Some(&true)
    }

    /// Examines a value.
    pub fn take(&mut self, record: u64, column: usize, text: &str) {
        let is_key = self.key.in_key.get(column) == Some(&true);
        if !is_key && !self.key.compares_content {
            return;
        }
        if record != self.record.number {
            self.end_record();
            self.record.number = record;
        }
        // The merge ignores spaces around a key. Sums do not depend on the order of the columns.
        let text = match (trim(text), self.forms.get(column)) {
            (text, Some(Some(form))) if !is_code(text) => form.apply(text, true, &mut self.buffer),
            (text, _) => text,
        };
        let hash = xxh3_64_with_seed(text.as_bytes(), column as u64);
        self.record.content = self.record.content.wrapping_add(hash);
        if is_key && !text.is_empty() {
            self.record.key = self.record.key.wrapping_add(hash);
            self.record.parts += usize::from(!self.key.optional.contains(&column));
            self.in_file += 1;
            self.ascent.take_if(|ascent| !ascent.take(text.as_bytes()));
            if self.evidence.is_row_number {
                let after = text.parse::<u64>().ok().and_then(|n| n.checked_sub(self.in_file));
                self.after = self.after.or(after);
                self.evidence.is_row_number = after.is_some() && after == self.after;
            }
        }
    }

    /// Adds a hashed record. Different contents under one key count as [`Evidence::shared`].
    pub fn take_hashes(&mut self, key: u64, content: u64) {
        self.ascent = None;
        self.entries.push((Entry::from(key) << 64) | Entry::from(content));
    }

    fn end_record(&mut self) {
        let Record { key, parts, content, .. } = std::mem::take(&mut self.record);
        if parts > 0 && parts == self.key.parts {
            self.evidence.complete += 1;
            let rest = (u64::from(self.key.file) << 32) | (content >> 32);
            self.entries.push((Entry::from(key) << 64) | Entry::from(rest));
        }
    }

    /// Ends a batch that belongs to the current file.
    ///
    /// # Errors
    /// Fails if the temporary file cannot be written.
    pub fn end_batch(&mut self) -> io::Result<()> {
        self.end_record();
        if self.entries.len() >= self.run_records {
            self.write_run()?;
        }
        Ok(())
    }

    /// Ends the current file.
    pub fn end_file(&mut self) {
        self.end_record();
        self.key.file += 1;
        self.in_file = 0;
    }

    fn write_run(&mut self) -> io::Result<()> {
        let run = self.spilled..self.spilled + size_of_val(self.entries.as_slice());
        self.spilled = run.end;
        match self.ascent {
            Some(_) => self.unsorted.push(run.clone()),
            None => self.sort_run(run.start),
        }
        self.write_entries(run.start)
    }

    /// Sorts the entries, as the run that starts at an offset of the spill file.
    fn sort_run(&mut self, start: usize) {
        self.entries.sort_unstable();
        let range_of = |entry: &Entry| (entry >> (Entry::BITS - RANGES.ilog2())) as usize;
        let before = |range: usize| self.entries.partition_point(|entry| range_of(entry) < range);
        let offsets = (0..=RANGES).map(|range| start + before(range) * size_of::<Entry>());
        self.runs.push(offsets.collect());
    }

    /// Moves the entries to an offset of the spill file.
    fn write_entries(&mut self, mut at: usize) -> io::Result<()> {
        let file = self.spill.take().map_or_else(temporary_file, Ok)?;
        let file = self.spill.insert(file);
        for block in self.entries.chunks(BLOCK_ENTRIES) {
            let bytes = Vec::from_iter(block.iter().map(|entry| entry.to_le_bytes()));
            file.write_all_at(bytes.as_flattened(), at as u64)?;
            at += size_of_val(block);
        }
        self.entries.clear();
        Ok(())
    }

    /// Sorts a spilled run in its place.
    fn sort_spilled(&mut self, run: Range<usize>) -> io::Result<()> {
        let Some(file) = &self.spill else { return Ok(()) };
        for at in run.clone().step_by(BLOCK_ENTRIES * size_of::<Entry>()) {
            let end = run.end.min(at + BLOCK_ENTRIES * size_of::<Entry>());
            self.entries.extend(read_entries(file, at..end)?);
        }
        self.sort_run(run.start);
        self.write_entries(run.start)
    }

    /// Returns the result.
    ///
    /// # Errors
    /// Fails if the temporary file cannot be written or read.
    pub fn finish(mut self) -> io::Result<Evidence> {
        self.end_record();
        if self.ascent.is_some() {
            return Ok(self.evidence);
        }
        if self.spill.is_some() {
            self.write_run()?;
        }
        for run in std::mem::take(&mut self.unsorted) {
            self.sort_spilled(run)?;
        }
        let Some(file) = &self.spill else {
            self.entries.sort_unstable();
            self.evidence.count(&self.entries);
            return Ok(self.evidence);
        };
        for range in 0..RANGES {
            self.entries.clear();
            for run in &self.runs {
                for entry in read_entries(file, run[range]..run[range + 1])? {
                    // Counting repeats here keeps a frequent key from filling the memory.
                    match self.entries.last() {
                        Some(last) if last >> 32 == entry >> 32 => self.evidence.repeated += 1,
                        _ => self.entries.push(entry),
                    }
                }
            }
            // The stable sort only has to merge the runs.
            self.entries.sort();
            self.evidence.count(&self.entries);
        }
        Ok(self.evidence)
    }
}

/// Reads a byte range of the spill file.
fn read_entries(file: &File, range: Range<usize>) -> io::Result<impl Iterator<Item = Entry>> {
    let mut entries = vec![[0; size_of::<Entry>()]; range.len() / size_of::<Entry>()];
    file.read_exact_at(entries.as_flattened_mut(), range.start as u64)?;
    Ok(entries.into_iter().map(Entry::from_le_bytes))
}

/// Returns whether a value has leading zeros, which make its column text.
fn is_code(text: &str) -> bool {
    text.len() > 1 && text.starts_with('0') && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn inferred_type(field: &Field) -> Option<KeyType> {
    let kind = match field.kind {
        Kind::Int => KeyKind::Int,
        Kind::Decimal(scale, _) => KeyKind::Decimal(scale as i8),
        Kind::Float => KeyKind::Float,
        Kind::Bool => KeyKind::Bool,
        Kind::Date => KeyKind::Date,
        Kind::Timestamp | Kind::LocalTimestamp => KeyKind::Timestamp,
        Kind::Text | Kind::Json | Kind::Native(_) => return None,
    };
    Some(KeyType { path: String::new(), kind, format: field.format.clone(), zone: None })
}

/// Creates an unlinked file, which disappears even if the process is killed.
fn temporary_file() -> io::Result<File> {
    let path = std::env::temp_dir().join(format!("lakewright-{}", uuid::Uuid::new_v4()));
    let file =
        OpenOptions::new().read(true).write(true).create_new(true).mode(0o600).open(&path)?;
    std::fs::remove_file(path)?;
    Ok(file)
}
