//! Numbers the rows of a table, for `ctid`.
//!
//! The rows of a committed file have consecutive numbers, which start at the last bits of the file's
//! ID. They thus mean the same on every node and in every snapshot. A new file starts above the
//! table's others, so later rows sort later and no number is used again. Uncommitted rows take their
//! numbers from a counter.

use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::LazyLock;

use lakewright_proto::FileId;
use lakewright_storage::table::DataFile;
use roaring::RoaringTreemap;
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_64;

use crate::relations::scope::Scope;

/// The bits of a file's ID that are the number of its first row.
const FIRST_ROW: u64 = (1 << 44) - 1;
/// The counter starts above the rows of all files, and well below the highest `ctid`.
const COUNTED: u64 = 5 << 42;
/// The largest gap before a file that a commit writes. A restore does not repeat the random gaps.
pub(crate) const COMMIT_GAP: u64 = 1 << 20;
/// The same for a file that a statement writes, perhaps at the same time as another.
pub(crate) const STATEMENT_GAP: u64 = 1 << 28;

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

/// Returns the numbers that a file's rows have once it is committed.
pub(crate) fn of_file(file: &DataFile) -> Range<u64> {
    let first = file.id.0.as_u64_pair().1 & FIRST_ROW;
    first..first + file.rows
}

/// Returns the number after those of all these files.
pub(crate) fn end<'a>(files: impl Iterator<Item = &'a DataFile>) -> Option<u64> {
    files.map(|file| of_file(file).end).max()
}

pub(crate) fn overlap(a: &DataFile, b: &DataFile) -> bool {
    let (a, b) = (of_file(a), of_file(b));
    a.start < b.end && b.start < a.end
}

/// Returns the ID of a file that follows a table's committed files and the number `after`. It starts
/// at random if the table has no file, or has used all numbers.
pub(crate) fn new_file(scope: &Scope, key: &str, after: Option<u64>, gap: u64) -> FileId {
    let table = scope.committed(key).map(|(table, _)| table);
    let files = table.and_then(|table| scope.files_at(&table, table.version.max(scope.version)));
    let last = end(files.iter().flatten().map(|own| &own.file)).max(after);
    let next = last.map(|last| last + random(gap)).filter(|next| *next <= FIRST_ROW);
    let (time, rest) = FileId::generate().0.as_u64_pair();
    let first = next.unwrap_or_else(|| random(FIRST_ROW / 2));
    FileId(Uuid::from_u64_pair(time, (rest & !FIRST_ROW) | first))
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
        self.flushed.iter().find(|(own, _)| *own == file).map(|(_, numbers)| numbers)
    }
}

/// Returns the position of the row with a number, among those that have these numbers.
pub(super) fn position(numbers: &RoaringTreemap, number: u64) -> Option<u64> {
    numbers.contains(number).then(|| numbers.rank(number) - 1)
}
