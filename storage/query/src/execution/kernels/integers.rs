//! Numbers the groups of one integer key: in an array while the keys lie close together, and then
//! in a hash table.

use arrow::compute::cast;
use arrow_array::{Array as _, Int64Array};
use arrow_buffer::{BooleanBuffer, NullBuffer};
use arrow_schema::DataType;
use datafusion::error::Result as DfResult;

use super::blocks::{BLOCK, Blocks, Column};
use super::sparse::{MAX_KEYS, Sparse};

/// The consecutive integers of a page, and the most pages.
const PAGE_KEYS: usize = 4_096;
const PAGES: usize = 8_192;
/// Pages may have this many slots, and this many more for each group.
const FREE_SLOTS: usize = 1 << 18;
const SLOTS_PER_GROUP: usize = 16;

/// The distinct keys of some rows, in order of arrival.
pub(super) struct Integers {
    of: DataType,
    keys: Blocks<i64>,
    null_group: Option<usize>,
    /// Finds all groups, if it is set.
    paged: Option<Paged>,
    sparse: Sparse,
}

impl Integers {
    pub fn new(of: DataType) -> Self {
        let paged = Some(Paged { directory: vec![0; PAGES], pages: Vec::new() });
        Self { of, keys: Blocks::default(), null_group: None, paged, sparse: Sparse::new() }
    }

    pub fn count(&self) -> usize {
        self.keys.count()
    }

    pub fn bytes(&self) -> usize {
        let pages = self.paged.as_ref().map_or(0, Paged::bytes);
        pages + self.sparse.bytes() + self.keys.bytes()
    }

    /// Replaces `groups` with the group of each row. Returns `None` if there are too many groups.
    pub fn assign(&mut self, keys: &Int64Array, groups: &mut Vec<usize>) -> Option<()> {
        if self.keys.count() + keys.len() > MAX_KEYS {
            return None;
        }
        groups.resize(keys.len(), 0);
        if let Some(mut paged) = self.paged.take()
            && self
                .each_row(keys, groups, |integers, key| paged.group(key, &mut integers.keys))
                .is_some()
        {
            self.paged = Some(paged);
            return Some(());
        }
        self.each_row(keys, groups, |integers, key| {
            Some(integers.sparse.group(key, &mut integers.keys, integers.null_group))
        })
    }

    /// Stops at the first key for which `find` returns `None`.
    fn each_row(
        &mut self,
        keys: &Int64Array,
        groups: &mut [usize],
        mut find: impl FnMut(&mut Self, i64) -> Option<usize>,
    ) -> Option<()> {
        let nulls = keys.nulls();
        for (row, (key, group)) in keys.values().iter().zip(groups).enumerate() {
            *group = match nulls.is_some_and(|nulls| nulls.is_null(row)) {
                true => *self.null_group.get_or_insert_with(|| {
                    self.keys.push(0);
                    self.keys.count() - 1
                }),
                false => find(self, *key)?,
            };
        }
        Some(())
    }

    pub fn into_keys(self) -> DfResult<Column> {
        let blocks = self.keys.into_blocks().enumerate().map(|(block, keys)| {
            let null = self.null_group.filter(|group| group / BLOCK == block);
            let valid =
                null.map(|null| BooleanBuffer::collect_bool(keys.len(), |at| at != null % BLOCK));
            Ok(cast(&Int64Array::new(keys.into(), valid.map(NullBuffer::new)), &self.of)?)
        });
        blocks.collect()
    }
}

/// An array with a slot for each integer, of which only the pages in use exist. Keys that arrive in
/// order access it sequentially, where a large hash table misses the CPU's cache for each of them.
struct Paged {
    /// For the low bits of a page's number, its position in `pages` plus one, or zero.
    directory: Vec<u16>,
    pages: Vec<Page>,
}

struct Page {
    number: u64,
    /// A key's group plus one, or zero.
    slots: Vec<u32>,
}

impl Paged {
    fn bytes(&self) -> usize {
        self.pages.len() * PAGE_KEYS * size_of::<u32>()
    }

    /// Returns a key's position in `group_keys`, where it is appended if it is new, or `None` if
    /// the keys are too far apart.
    #[inline]
    fn group(&mut self, key: i64, group_keys: &mut Blocks<i64>) -> Option<usize> {
        let number = key as u64 / PAGE_KEYS as u64;
        let position = &mut self.directory[number as usize % PAGES];
        if *position == 0 {
            if self.pages.len() * PAGE_KEYS >= FREE_SLOTS + SLOTS_PER_GROUP * group_keys.count() {
                return None;
            }
            self.pages.push(Page { number, slots: vec![0; PAGE_KEYS] });
            *position = self.pages.len() as u16;
        }
        let page = &mut self.pages[usize::from(*position) - 1];
        if page.number != number {
            return None;
        }
        let slot = &mut page.slots[key as usize % PAGE_KEYS];
        if *slot == 0 {
            group_keys.push(key);
            *slot = group_keys.count() as u32;
        }
        Some(*slot as usize - 1)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::collections::HashMap;

    use arrow_array::cast::AsArray as _;
    use arrow_array::types::Int64Type;

    use super::*;

    /// Checks that the groups are numbered in order of arrival, and that each has its key.
    fn check(keys: &[Option<i64>]) {
        let mut integers = Integers::new(DataType::Int64);
        let mut expected = HashMap::new();
        let mut groups = Vec::new();
        for batch in keys.chunks(1_000) {
            integers.assign(&Int64Array::from(batch.to_vec()), &mut groups).unwrap();
            assert_eq!(groups.len(), batch.len());
            for (key, group) in batch.iter().zip(&groups) {
                let next = expected.len();
                assert_eq!(*group, *expected.entry(*key).or_insert(next), "{key:?}");
            }
        }
        assert!(integers.bytes() >= expected.len() * (size_of::<i64>() + size_of::<u32>()));
        let blocks = integers.into_keys().unwrap();
        let distinct: Vec<_> =
            blocks.iter().flat_map(|keys| keys.as_primitive::<Int64Type>()).collect();
        assert_eq!(distinct.len(), expected.len());
        for (group, key) in distinct.into_iter().enumerate() {
            assert_eq!(expected[&key], group);
        }
    }

    #[test]
    fn groups_survive_the_change_of_table_and_its_growth() {
        let close = (-1_250..1_250).map(Some);
        let apart = (1..70_000).map(|n: i64| Some(n << 33));
        let extreme = [None, Some(i64::MIN), Some(i64::MAX)];
        let keys: Vec<_> = close.chain(apart).chain(extreme).collect();
        check(&keys.repeat(2));
        check(&[]);
    }

    #[test]
    fn a_null_is_not_zero() {
        let apart = (1..10_000).map(|n: i64| Some(n << 33));
        let keys: Vec<_> = [None].into_iter().chain(apart).chain([Some(0), None]).collect();
        check(&keys.repeat(2));
    }
}
