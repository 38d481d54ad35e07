//! The hidden column `ctid`, by which a client can name a row in a later statement.
//!
//! It is the text of a number. The rows of a file have consecutive numbers, from a start that is
//! derived from the file's ID. A number thus does not depend on the table's other files, and means
//! the same on every node. Rows that are in no file yet take their numbers from a counter.

use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::LazyLock;

use lakewright_proto::FileId;
use lakewright_storage::table::DataFile;
use roaring::RoaringTreemap;
use xxhash_rust::xxh3::xxh3_64;

use crate::relations::scope::Scope;
use crate::relations::views::SavedView;

pub(crate) const CTID: &str = "ctid";

/// Both parts have a fixed width, so that the texts sort like the numbers. DuckDB reads them as
/// signed integers.
const BLOCKS: Range<u64> = 1_000_000_000..i32::MAX as u64;
const OFFSETS: Range<u64> = 10_000..i16::MAX as u64;
const BLOCK_ROWS: u64 = OFFSETS.end - OFFSETS.start;
const NUMBERS: u64 = (BLOCKS.end - BLOCKS.start) * BLOCK_ROWS;
/// The numbers of files are below this one, and those of the counter are above it.
const COUNTED: u64 = NUMBERS / 16 * 15;

/// A rollback must not release numbers, so no transaction holds the counter. It starts at random,
/// so that other nodes and later runs give other numbers.
static NEXT: LazyLock<AtomicU64> = LazyLock::new(|| {
    AtomicU64::new(COUNTED + xxh3_64(FileId::generate().as_bytes()) % (NUMBERS / 32))
});

/// Returns whether a statement may use the column, which other statements never see.
pub(crate) fn is_named(sql: &str) -> bool {
    sql.split(|c: char| !c.is_alphanumeric() && c != '_').any(|own| own.eq_ignore_ascii_case(CTID))
}

/// Returns whether the running statement sees the column in a relation.
pub(crate) fn is_shown(scope: &Scope, view: &SavedView) -> bool {
    scope.views.shows_ctid && belongs_to(view)
}

/// Returns whether a relation has the column. Earlier releases let a table have its own.
pub(crate) fn belongs_to(view: &SavedView) -> bool {
    view.is_table() && view.columns.iter().all(|(name, _)| name != CTID)
}

impl Scope {
    /// Returns whether the running statement sees `ctid` in the table with this key.
    pub(crate) fn shows_ctid_of(&self, key: &str) -> lakewright_storage::Result<bool> {
        Ok(self.views.shows_ctid && self.saved_views()?.all.get(key).is_some_and(|v| belongs_to(v)))
    }
}

/// Returns the block and the offset in a value of type `tid`.
pub fn parse_tid(text: &str) -> Option<(u32, u16)> {
    // PostgreSQL ignores what surrounds the parentheses, and DuckDB sends quotes there.
    let (block, offset) =
        text.trim().trim_matches('\'').strip_prefix('(')?.strip_suffix(')')?.split_once(',')?;
    block.trim().parse().ok().zip(offset.trim().parse().ok())
}

pub(super) fn text(number: u64) -> String {
    format!("({},{})", BLOCKS.start + number / BLOCK_ROWS, OFFSETS.start + number % BLOCK_ROWS)
}

/// Reverses [`text`].
pub(super) fn number(text: &str) -> Option<u64> {
    let (block, offset) = parse_tid(text)?;
    let offset = Some(u64::from(offset)).filter(|offset| OFFSETS.contains(offset))?;
    Some(u64::from(block).checked_sub(BLOCKS.start)? * BLOCK_ROWS + offset - OFFSETS.start)
}

/// Returns the numbers of a file's rows.
pub(super) fn of_file(file: &DataFile) -> Range<u64> {
    let first = xxh3_64(file.id.as_bytes()) % COUNTED.saturating_sub(file.rows).max(1);
    first..first + file.rows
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
        let count = rows.saturating_sub(self.buffered.len());
        let first = NEXT.fetch_add(count, Ordering::Relaxed);
        self.buffered.extend(first..first + count);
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

#[cfg(test)]
mod tests {
    use super::*;

    proptest::proptest! {
        #[test]
        fn texts_keep_the_value_and_the_order_of_numbers(a in 0..NUMBERS, b in 0..NUMBERS) {
            proptest::prop_assert_eq!(number(&text(a)), Some(a));
            for other in [0, a / BLOCK_ROWS * BLOCK_ROWS, b, NUMBERS - 1] {
                proptest::prop_assert_eq!(text(a).cmp(&text(other)), a.cmp(&other));
            }
        }
    }
}
