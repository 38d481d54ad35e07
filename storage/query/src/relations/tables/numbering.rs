//! Numbers the rows of a table, for `ctid`.
//!
//! The rows of a committed file have the [`row_numbers`] that its ID gives them, which mean the
//! same on every node and in every snapshot. A new file starts above all that its table's name has
//! had, so later rows sort later. Uncommitted rows take their numbers from a counter.

use std::ops::Range;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};

use lakewright_catalog::reads::row_numbers;
use lakewright_proto::{Error, FileId};
use lakewright_storage::table::DataFile;
use roaring::RoaringTreemap;
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_64;

use crate::relations::scope::Scope;

pub(crate) use row_numbers::{end, of_file};

/// The counter starts above the rows of all files, and well below the highest `ctid`.
const COUNTED: u64 = 5 << 42;
/// The largest gap before a file that a statement writes, perhaps at the same time as another.
const STATEMENT_GAP: u64 = 1 << 25;

/// A rollback must not release numbers, so no transaction holds the counter. It starts at random,
/// so that other nodes and later runs give other numbers.
static NEXT: LazyLock<AtomicU64> = LazyLock::new(|| AtomicU64::new(COUNTED + random(1 << 41)));

fn random(limit: u64) -> u64 {
    xxh3_64(Uuid::new_v4().as_bytes()) % limit
}

/// Reserves the numbers of uncommitted rows.
pub(crate) fn reserve(count: u64) -> Range<u64> {
    let first = NEXT.fetch_add(count, Ordering::Relaxed);
    first..first + count
}

pub(crate) fn overlap(a: &DataFile, b: &DataFile) -> bool {
    let a = of_file(a);
    let b = of_file(b);
    a.start < b.end && b.start < a.end
}

/// Returns the first unused number of a table if the catalog knows it, and the end of its files.
fn limits(scope: &Scope, key: &str) -> Result<(Option<u64>, Option<u64>), Error> {
    let table = scope.committed(key).map(|(table, _)| table);
    let files = table.and_then(|table| scope.files_at(&table, table.version.max(scope.version)));
    let last = end(files.iter().flatten().map(|part| &part.file));
    Ok((scope.catalog.view().unused_row_number(scope.tenant, key, last)?, last))
}

/// Returns the lowest number that the rows of a new table may have.
pub(crate) fn first_unused(scope: &Scope, key: &str) -> Result<u64, Error> {
    Ok(limits(scope, key)?.0.unwrap_or(0))
}

/// The writer of a file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Writer {
    Statement,
    Commit,
}

/// Returns the ID of a file that follows a table's committed rows and the number `after`.
pub(crate) fn new_file(
    scope: &Scope,
    key: &str,
    after: Option<u64>,
    writer: Writer,
) -> Result<FileId, Error> {
    let (unused, last) = limits(scope, key)?;
    let gap = if writer == Writer::Statement { random(STATEMENT_GAP) } else { 0 };
    Ok(row_numbers::file_from(unused.or(last).max(after).map(|first| first + gap)))
}

/// The numbers of the rows that a transaction has held in memory, in the order of those rows.
#[derive(Clone, Debug, Default)]
pub(crate) struct Counted {
    pub(super) buffered: RoaringTreemap,
    /// The rows that it has moved to files since.
    pub(super) flushed: Vec<(FileId, RoaringTreemap)>,
}

impl Counted {
    /// Numbers the new rows at the end of a buffer that now has so many.
    pub(super) fn extend_to(&mut self, rows: u64) {
        self.buffered.extend(reserve(rows.saturating_sub(self.buffered.len())));
    }

    /// Records that the whole buffer has become a file.
    pub fn flush(&mut self, file: FileId) {
        self.flushed.push((file, std::mem::take(&mut self.buffered)));
    }

    pub(super) fn of_flushed(&self, file: FileId) -> Option<&RoaringTreemap> {
        self.flushed
            .iter()
            .find(|(flushed_file, _)| *flushed_file == file)
            .map(|(_, numbers)| numbers)
    }
}

/// Returns the position of the row with a number, among those that have these numbers.
pub(super) fn position(numbers: &RoaringTreemap, number: u64) -> Option<u64> {
    numbers.contains(number).then(|| numbers.rank(number) - 1)
}
