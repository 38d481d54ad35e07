//! An invertible Bloom lookup table. It summarizes any number of keys in a few hundred bytes, and
//! can recover the difference between two sets if that is small.

use std::collections::HashSet;

use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

/// The number of partitions. A key occupies one cell in each.
const PARTS: usize = 4;
/// The serialized size of a cell.
const CELL_BYTES: usize = 9;

/// A hash with a checksum that distinguishes one key from the XOR of several.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Key(u64);

impl Key {
    /// Hashes `bytes` into a key.
    pub fn of(bytes: &[u8]) -> Self {
        Self::marked(xxh3_64(bytes) >> 16)
    }

    fn marked(hash: u64) -> Self {
        Self(hash | xxh3_64(&hash.to_le_bytes()) << 48)
    }

    fn is_one(self) -> bool {
        self == Self::marked(self.0 & (u64::MAX >> 16))
    }

    fn places(self, cells: usize) -> [usize; PARTS] {
        let part = cells / PARTS;
        let hash = xxh3_64_with_seed(&self.0.to_le_bytes(), 1);
        std::array::from_fn(|i| i * part + (hash >> (16 * i)) as usize % (1 << 16) % part)
    }
}

/// The wrapping count and the XOR of the keys in a cell.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Cell {
    count: i8,
    keys: u64,
}

/// A fixed-size summary of a set of keys.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sketch(Vec<Cell>);

impl Sketch {
    /// Creates an empty sketch that can decode about `cells / 2` differences.
    pub fn new(cells: usize) -> Self {
        Self(vec![Cell::default(); cells])
    }

    /// Adds a key.
    pub fn add(&mut self, key: Key) {
        self.change(key, 1);
    }

    /// Removes a key.
    pub fn remove(&mut self, key: Key) {
        self.change(key, -1);
    }

    fn change(&mut self, key: Key, by: i8) {
        for at in key.places(self.0.len()) {
            let cell = &mut self.0[at];
            cell.count = cell.count.wrapping_add(by);
            cell.keys ^= key.0;
        }
    }

    /// Returns the keys only in `self` and the number only in `other`, or `None` if there are too
    /// many to decode.
    pub fn difference(&self, other: &Self) -> Option<(HashSet<Key>, usize)> {
        let cells = self.0.iter().zip(&other.0);
        let mut left = Self(
            cells
                .map(|(a, b)| Cell { count: a.count.wrapping_sub(b.count), keys: a.keys ^ b.keys })
                .collect(),
        );
        let mut added = HashSet::new();
        let mut others = 0;
        // Peel off cells that hold a single key. Each removal may expose more of them.
        for _ in 0..=left.0.len() {
            let single = left
                .0
                .iter()
                .find(|cell| cell.count.abs() == 1 && Key(cell.keys).is_one())
                .copied();
            let Some(Cell { count, keys }) = single else { break };
            left.change(Key(keys), -count);
            if count > 0 {
                added.insert(Key(keys));
            } else {
                others += 1;
            }
        }
        left.is_empty().then_some((added, others))
    }

    /// Returns whether all cells are zero.
    pub fn is_empty(&self) -> bool {
        self.0.iter().all(|cell| *cell == Cell::default())
    }

    /// Serializes the sketch.
    pub fn bytes(&self) -> impl Iterator<Item = u8> + '_ {
        self.0
            .iter()
            .flat_map(|cell| cell.count.to_le_bytes().into_iter().chain(cell.keys.to_le_bytes()))
    }

    /// Deserializes a sketch.
    pub fn from_bytes(bytes: &[u8]) -> Self {
        let cell = |bytes: &[u8; CELL_BYTES]| Cell {
            count: bytes[0] as i8,
            keys: bytes[1..].iter().rev().fold(0, |all, b| all << 8 | u64::from(*b)),
        };
        Self(bytes.as_chunks().0.iter().map(cell).collect())
    }
}
