//! The hidden column `ctid`, by which a client can name a row in a later statement.
//!
//! It is the text of the row's number, which [`super::numbering`] assigns.

use std::ops::Range;

use crate::relations::scope::Scope;
use crate::relations::views::{Heading, SavedRelation};

pub(crate) const CTID: &str = "ctid";

/// Both parts have a fixed width, so that the texts sort like the numbers. DuckDB reads them as
/// signed integers.
const BLOCKS: Range<u64> = 1_000_000_000..i32::MAX as u64;
const OFFSETS: Range<u64> = 10_000..i16::MAX as u64;
const BLOCK_ROWS: u64 = OFFSETS.end - OFFSETS.start;

/// Returns whether a statement may use the column, which other statements never see.
pub(crate) fn is_named(sql: &str) -> bool {
    sql.split(|c: char| !c.is_alphanumeric() && c != '_')
        .any(|word| word.eq_ignore_ascii_case(CTID))
}

/// Returns whether the running statement sees the column in a table.
pub(crate) fn is_shown(scope: &Scope, table: &Heading) -> bool {
    scope.views.shows_ctid && table.position(CTID).is_none()
}

/// Returns whether a relation has the column. Earlier releases let a table have its own.
pub(crate) fn belongs_to(relation: &SavedRelation) -> bool {
    relation.is_table() && relation.position(CTID).is_none()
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

#[cfg(test)]
mod tests {
    use super::*;

    const NUMBERS: u64 = (BLOCKS.end - BLOCKS.start) * BLOCK_ROWS;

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
