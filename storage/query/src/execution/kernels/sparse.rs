//! A hash table from integers to groups.
//!
//! Grouping by many integers waits mostly for cache misses and page faults. An entry of
//! DataFusion's table takes 17 bytes in two places. Here it takes four.

use std::hash::{BuildHasher as _, RandomState};

use super::blocks::Blocks;

/// The most keys, so that the slots can be numbered with 32 bits.
pub(super) const MAX_KEYS: usize = 1 << 29;
const MIN_SLOTS: usize = 4_096;
/// Growth inserts every key again, so it takes large steps.
const GROWTH: usize = 4;

/// Uses linear probing, and is at most half full. The caller keeps the key of each group.
pub(super) struct Sparse {
    /// Their number is a power of two. The low bits, as many as number a slot, hold a group plus
    /// one, or zero. The others come from the key's hash, and spare most comparisons of keys.
    slots: Vec<u32>,
    /// It is random, so that no set of keys always collides.
    seed: u64,
}

impl Sparse {
    /// The table reads the known keys at its first lookup.
    pub fn new() -> Self {
        Self { slots: Vec::new(), seed: RandomState::new().hash_one(0_u8) }
    }

    pub fn bytes(&self) -> usize {
        self.slots.capacity() * size_of::<u32>()
    }

    /// Returns a key's position in `group_keys`, where it is appended if it is new. The value at
    /// the position `null` is not a key.
    #[inline]
    pub fn group(&mut self, key: i64, group_keys: &mut Blocks<i64>, null: Option<usize>) -> usize {
        if 2 * group_keys.count() >= self.slots.len() {
            self.grow(group_keys, null);
        }
        let group = self.find_or_insert(key, group_keys, group_keys.count());
        if group == group_keys.count() {
            group_keys.push(key);
        }
        group
    }

    #[cold]
    fn grow(&mut self, group_keys: &Blocks<i64>, null: Option<usize>) {
        let needed = (2 * group_keys.count() + 1).next_power_of_two();
        let slots = needed.max(GROWTH * self.slots.len()).max(MIN_SLOTS);
        // Releases the old slots first. Zeroed pages would fault when read and again when written.
        self.slots.clear();
        self.slots.shrink_to_fit();
        self.slots.resize(slots, 0);
        for (group, key) in group_keys.values().enumerate() {
            if Some(group) != null {
                self.find_or_insert(key, group_keys, group);
            }
        }
    }

    /// A new key gets the group `next`.
    #[inline]
    fn find_or_insert(&mut self, key: i64, group_keys: &Blocks<i64>, next: usize) -> usize {
        const GOLDEN: u64 = 0x9E37_79B9_7F4A_7C15;
        let product = u128::from(key as u64 ^ self.seed) * u128::from(GOLDEN);
        let folded = (product >> 64) as u64 ^ product as u64;
        let hash = (folded.wrapping_mul(GOLDEN) >> 32) as u32;
        let mask = (self.slots.len() - 1) as u32;
        let mut at = hash & mask;
        loop {
            let slot = &mut self.slots[at as usize];
            if *slot == 0 {
                *slot = (hash & !mask) | (next as u32 + 1);
                return next;
            }
            let group = (*slot & mask) as usize - 1;
            if (*slot ^ hash) <= mask && group_keys[group] == key {
                return group;
            }
            at = (at + 1) & mask;
        }
    }
}
