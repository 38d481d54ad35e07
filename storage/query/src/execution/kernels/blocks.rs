//! A vector that grows without moving its values. One that doubles copies them to new pages, which
//! causes half of the page faults of a large aggregate.

use std::ops::{Index, IndexMut};

use arrow_array::{Array as _, ArrayRef};

/// The values of every block but the last.
pub(super) const BLOCK: usize = 1 << 16;

/// A column of groups, with an array for each block.
pub(super) type Column = Vec<ArrayRef>;

/// Divides an array at the ends of blocks.
pub(super) fn divide(array: &ArrayRef) -> Column {
    let starts = (0..array.len()).step_by(BLOCK);
    starts.map(|at| array.slice(at, BLOCK.min(array.len() - at))).collect()
}

#[derive(Default)]
pub(super) struct Blocks<T> {
    blocks: Vec<Vec<T>>,
    count: usize,
}

impl<T: Copy> Blocks<T> {
    pub fn count(&self) -> usize {
        self.count
    }

    pub fn bytes(&self) -> usize {
        self.blocks.iter().map(Vec::capacity).sum::<usize>() * size_of::<T>()
    }

    #[inline]
    pub fn push(&mut self, value: T) {
        self.open_block().push(value);
        self.count += 1;
    }

    /// Appends copies of a value until there are `count` values.
    pub fn fill_to(&mut self, count: usize, value: T) {
        while self.count < count {
            let added = (count - self.count).min(BLOCK - self.count % BLOCK);
            let block = self.open_block();
            block.resize(block.len() + added, value);
            self.count += added;
        }
    }

    /// Returns the block of the next value. The first one starts small, as most aggregates are.
    #[inline]
    fn open_block(&mut self) -> &mut Vec<T> {
        let at = self.count / BLOCK;
        if at == self.blocks.len() {
            self.blocks.push(Vec::with_capacity(if at == 0 { 0 } else { BLOCK }));
        }
        &mut self.blocks[at]
    }

    pub fn values(&self) -> impl Iterator<Item = T> {
        self.blocks.iter().flatten().copied()
    }

    pub fn into_blocks(self) -> std::vec::IntoIter<Vec<T>> {
        self.blocks.into_iter()
    }
}

impl<T> Index<usize> for Blocks<T> {
    type Output = T;

    #[inline]
    fn index(&self, at: usize) -> &T {
        &self.blocks[at / BLOCK][at % BLOCK]
    }
}

impl<T> IndexMut<usize> for Blocks<T> {
    #[inline]
    fn index_mut(&mut self, at: usize) -> &mut T {
        &mut self.blocks[at / BLOCK][at % BLOCK]
    }
}
