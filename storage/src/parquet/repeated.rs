//! Shares constant text columns, such as the run ID, between batches. In a narrow table they are
//! many times as large as the records.

use std::collections::VecDeque;

use arrow_array::{Array as _, StringArray};
use parking_lot::Mutex;

/// The memory that the process keeps for shared columns.
const BUDGET: usize = 24 << 20;
/// A shorter column is cheap to build. This also limits the number of cached columns.
const MIN_ROWS: usize = 4_096;

static RECENT: Cache = Cache(Mutex::new(VecDeque::new()));

/// Returns a column in which every row is `text`.
pub fn repeated(text: &str, rows: usize) -> StringArray {
    RECENT.column(text, rows)
}

/// Returns whether a column is part of a shared one, so that it is known to be constant.
pub(super) fn is_shared(column: &StringArray) -> bool {
    let has_it = |cached: &StringArray| {
        cached.values().ptr_eq(column.values())
            && cached.value_offsets().as_ptr_range().contains(&column.value_offsets().as_ptr())
    };
    column.len() >= MIN_ROWS && RECENT.0.lock().iter().any(has_it)
}

/// Columns, from the newest to the oldest.
#[derive(Default)]
struct Cache(Mutex<VecDeque<StringArray>>);

impl Cache {
    fn column(&self, text: &str, rows: usize) -> StringArray {
        if rows < MIN_ROWS || (text.len() + size_of::<i32>()) * rows > BUDGET / 4 {
            return StringArray::new_repeated(text, rows);
        }
        // Memory budgets count the whole buffer of a slice, so it must not be much longer.
        let lengths = rows..=rows + rows / 4;
        let fits =
            |cached: &&StringArray| lengths.contains(&cached.len()) && cached.value(0) == text;
        if let Some(column) = self.0.lock().iter().find(fits) {
            return column.slice(0, rows);
        }
        let column = StringArray::new_repeated(text, rows + rows / 16);
        let mut columns = self.0.lock();
        let mut bytes = 0;
        columns.push_front(column.clone());
        columns.retain(|cached| {
            bytes += cached.get_buffer_memory_size();
            bytes <= BUDGET
        });
        column.slice(0, rows)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_equal_texts_of_similar_length_share_a_buffer() {
        let cache = Cache::default();
        let first = cache.column("ab", 8_000);
        for (text, rows, is_shared) in [
            ("ab", 8_100, true),
            ("ab", 7_500, true),
            ("ac", 8_000, false),
            ("", 8_000, false),
            ("ab", 5_000, false),
            ("ab", 9_000, false),
            ("ab", 0, false),
        ] {
            let column = cache.column(text, rows);
            assert!(column.iter().eq(vec![Some(text); rows]), "{text} {rows}");
            assert_eq!(column.values().ptr_eq(first.values()), is_shared, "{text} {rows}");
        }
    }

    #[test]
    fn old_columns_are_dropped() {
        let cache = Cache::default();
        for number in 0..10 {
            cache.column(&format!("{number:1000}"), MIN_ROWS);
        }
        let bytes: usize = cache.0.lock().iter().map(|cached| cached.values().len()).sum();
        assert!((BUDGET / 2..=BUDGET).contains(&bytes), "{bytes}");
    }
}
