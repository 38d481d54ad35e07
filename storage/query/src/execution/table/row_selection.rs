//! Converts a deletion vector and a part of a file to a Parquet row selection.

use datafusion::datasource::physical_plan::parquet::{ParquetAccessPlan, RowGroupAccess};
use parquet::arrow::arrow_reader::{RowSelection, RowSelector};
use roaring::RoaringTreemap;

/// The usual rows per page. Dividing a page would decode it twice.
const PAGE_ROWS: u64 = 8_192;

/// Builds an access plan that skips deleted rows, given the row count of each row group. It
/// also skips the row groups for whose index `is_read` is false.
pub(crate) fn without_deleted(
    row_groups: &[u64],
    deleted: &RoaringTreemap,
    is_read: impl Fn(usize) -> bool,
) -> ParquetAccessPlan {
    let mut first = 0u64;
    let mut groups = Vec::with_capacity(row_groups.len());
    for (index, rows) in row_groups.iter().enumerate() {
        let end = first + rows;
        groups.push(match is_read(index) {
            true => group_access(first, end, deleted),
            false => RowGroupAccess::Skip,
        });
        first = end;
    }
    ParquetAccessPlan::new(groups)
}

/// Like [`without_deleted`], but selects only some rows, which must ascend.
pub(crate) fn only_rows(
    row_groups: &[u64],
    mut wanted: &[u64],
    deleted: &RoaringTreemap,
    is_read: impl Fn(usize) -> bool,
) -> ParquetAccessPlan {
    let mut plan = ParquetAccessPlan::new_none(row_groups.len());
    let mut first = 0;
    for (group, rows) in row_groups.iter().enumerate() {
        let within;
        (within, wanted) = wanted.split_at(wanted.partition_point(|row| *row < first + rows));
        let live = within.iter().filter(|row| !deleted.contains(**row));
        let ranges = live.map(|row| (row - first) as usize).map(|row| row..row + 1);
        let selection = RowSelection::from_consecutive_ranges(ranges, *rows as usize);
        if selection.selects_any() && is_read(group) {
            plan.set(group, RowGroupAccess::Selection(selection));
        }
        first += rows;
    }
    plan
}

/// Builds an access plan for the live rows in the fraction `start / size..end / size` of a file.
/// Adjacent fractions meet at the same row, which can be inside a row group.
pub(crate) fn part_of_file(
    row_groups: &[u64],
    deleted: &RoaringTreemap,
    (start, end): (u64, u64),
    size: u64,
) -> ParquetAccessPlan {
    let total = u128::from(row_groups.iter().sum::<u64>());
    let bounds = [start, end].map(|at| (total * u128::from(at) / u128::from(size.max(1))) as u64);
    let mut first = 0;
    let mut parts = Vec::new();
    for rows in row_groups {
        let cut = |row: u64| row.saturating_sub(first).next_multiple_of(PAGE_ROWS).min(*rows);
        parts.push(cut(bounds[0]) as usize..cut(bounds[1]) as usize);
        first += *rows;
    }
    let mut plan = without_deleted(row_groups, deleted, |group| !parts[group].is_empty());
    for (group, part) in parts.into_iter().enumerate() {
        let rows = row_groups[group] as usize;
        if !part.is_empty() && part.len() < rows {
            let selection = RowSelection::from_consecutive_ranges(std::iter::once(part), rows);
            plan.scan_selection(group, selection);
        }
    }
    plan
}

/// Returns the memory that the row selections of a plan occupy.
pub(crate) fn selection_bytes(plan: &ParquetAccessPlan) -> usize {
    let selectors = plan.inner().iter().map(|group| match group {
        RowGroupAccess::Selection(rows) => rows.iter().count(),
        _ => 0,
    });
    selectors.sum::<usize>() * size_of::<RowSelector>()
}

fn group_access(first: u64, end: u64, deleted: &RoaringTreemap) -> RowGroupAccess {
    let rank = |n: u64| if n == 0 { 0 } else { deleted.rank(n - 1) };
    let gone = rank(end) - rank(first);
    if gone == 0 {
        return RowGroupAccess::Scan;
    }
    if gone == end - first {
        return RowGroupAccess::Skip;
    }
    let mut selectors = Vec::new();
    let mut at = first;
    let mut skipped = 0usize;
    let mut iter = deleted.iter();
    iter.advance_to(first);
    for row in iter.take_while(|r| *r < end) {
        if row > at {
            if skipped > 0 {
                selectors.push(RowSelector::skip(skipped));
                skipped = 0;
            }
            selectors.push(RowSelector::select((row - at) as usize));
        }
        skipped += 1;
        at = row + 1;
    }
    if skipped > 0 {
        selectors.push(RowSelector::skip(skipped));
    }
    if at < end {
        selectors.push(RowSelector::select((end - at) as usize));
    }
    RowGroupAccess::Selection(RowSelection::from(selectors))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn kept(row_groups: &[u64], plan: &ParquetAccessPlan) -> Vec<u64> {
        let mut out = Vec::new();
        let mut first = 0;
        for (i, rows) in row_groups.iter().enumerate() {
            match &plan.inner()[i] {
                RowGroupAccess::Scan => out.extend(first..first + rows),
                RowGroupAccess::Skip => {}
                RowGroupAccess::Selection(s) => {
                    let mut at = first;
                    for r in s.iter() {
                        if !r.skip {
                            out.extend(at..at + r.row_count as u64);
                        }
                        at += r.row_count as u64;
                    }
                    assert_eq!(at, first + rows, "a selection must cover its whole row group");
                }
            }
            first += rows;
        }
        out
    }

    proptest::proptest! {
        #[test]
        fn exactly_the_live_rows_are_read(
            groups in proptest::collection::vec(1u64..40, 1..6),
            gone in proptest::collection::btree_set(0u64..200, 0..150),
        ) {
            let total: u64 = groups.iter().sum();
            let deleted: RoaringTreemap = gone.iter().copied().filter(|r| *r < total).collect();
            let expected: Vec<u64> = (0..total).filter(|r| !deleted.contains(*r)).collect();
            let plan = without_deleted(&groups, &deleted, |_| true);
            proptest::prop_assert_eq!(&kept(&groups, &plan), &expected);

            let wanted: Vec<u64> = (0..total).filter(|row| row % 5 < 2).collect();
            let read = kept(&groups, &only_rows(&groups, &wanted, &deleted, |_| true));
            proptest::prop_assert!(read.iter().eq(expected.iter().filter(|row| *row % 5 < 2)));
        }

        #[test]
        fn the_parts_of_a_file_are_even_and_have_each_live_row_once(
            groups in proptest::collection::vec(1u64..30_000, 1..4),
            gone in proptest::collection::btree_set(0u64..60_000, 0..20),
            count in 1u64..7,
        ) {
            let total: u64 = groups.iter().sum();
            let deleted: RoaringTreemap = gone.iter().copied().filter(|r| *r < total).collect();
            let mut read = Vec::new();
            for part in 0..count {
                let rows = kept(&groups, &part_of_file(&groups, &deleted, (part, part + 1), count));
                proptest::prop_assert!(rows.len() as u64 <= total / count + PAGE_ROWS);
                read.extend(rows);
            }
            for row in &deleted {
                read.insert(row as usize, row);
            }
            proptest::prop_assert!(read.into_iter().eq(0..total));
        }
    }
}
