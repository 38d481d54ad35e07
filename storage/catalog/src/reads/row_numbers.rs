//! The numbers of the rows of SQL tables, which clients see as `ctid`.
//!
//! The rows of a file have consecutive numbers, which start at the last bits of its ID. The catalog
//! remembers the highest number of each table name, so that none is used twice.

use std::ops::Range;

use lakewright_proto::{FileId, TenantId};
use lakewright_storage::error::Result;
use lakewright_storage::table::DataFile;
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_64;

use crate::keyspace::RowNumbers;
use crate::state::view::{Read as _, View};

/// The bits of a file's ID that are the number of its first row.
pub const FIRST_ROW: u64 = (1 << 44) - 1;
/// A tenant's table names share this many records, which outlast the tables.
const SLOTS: u64 = 4_096;
/// A restore skips this many numbers, which commits after its backup may have used.
const RESTORE_GAP: u64 = 1 << 37;

/// Returns the key of a Gold table's record.
pub(crate) fn slot(tenant: TenantId, name: &str) -> (TenantId, u32) {
    (tenant, (xxh3_64(name.as_bytes()) % SLOTS) as u32)
}

/// Returns the amount by which the numbers of files exceed those in the records.
pub(crate) fn skipped(incarnation: u32) -> u64 {
    u64::from(incarnation.saturating_sub(1)).saturating_mul(RESTORE_GAP)
}

/// Returns the numbers that a file's rows have once it is committed.
pub fn of_file(file: &DataFile) -> Range<u64> {
    let first = file.id.0.as_u64_pair().1 & FIRST_ROW;
    first..first + file.rows
}

/// Returns the number after those of all these files.
pub fn end<'a>(files: impl Iterator<Item = &'a DataFile>) -> Option<u64> {
    files.map(|file| of_file(file).end).max()
}

/// Returns a new ID whose file starts at this number, or at a random one if there is none.
pub fn file_from(first: Option<u64>) -> FileId {
    let (time, rest) = FileId::generate().0.as_u64_pair();
    let random = || xxh3_64(Uuid::new_v4().as_bytes()) % (FIRST_ROW / 2);
    let first = first.filter(|first| *first <= FIRST_ROW).unwrap_or_else(random);
    FileId(Uuid::from_u64_pair(time, (rest & !FIRST_ROW) | first))
}

impl View<'_> {
    /// Returns the number above all that a table with this name has had, given the [`end`] of its
    /// files. Returns `None` if the numbers are used up.
    pub fn unused_row_number(
        &self,
        tenant: TenantId,
        name: &str,
        end: Option<u64>,
    ) -> Result<Option<u64>> {
        let skipped = skipped(self.cluster()?.map_or(1, |cluster| cluster.incarnation));
        let end = end.unwrap_or(0);
        let recorded = self.get::<RowNumbers>(&slot(tenant, name))?.unwrap_or(0);
        // The files of earlier releases start at random, and are in no record.
        let last = if recorded.saturating_add(skipped) >= end { recorded } else { end };
        Ok(Some(last.saturating_add(skipped)).filter(|next| *next <= FIRST_ROW))
    }
}
