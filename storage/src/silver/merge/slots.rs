//! The states of a merge's keys. They are stored in order of arrival and the hash table holds only
//! their numbers, so growing it is cheap and a batch hashes each key once.

use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};
use std::ops::{Index, IndexMut};

use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::key_state::KeyState;
use crate::keyindex::Key;

/// The states in one allocation.
const CHUNK: usize = 4_096;

/// Hashes a key in one call. A streaming hasher would spend longer on its own state.
#[derive(Default)]
struct KeyHasher(u64);

impl Hasher for KeyHasher {
    fn write(&mut self, bytes: &[u8]) {
        self.0 = xxh3_64_with_seed(bytes, self.0);
    }

    // All keys have the same length.
    fn write_usize(&mut self, _: usize) {}

    fn finish(&self) -> u64 {
        self.0
    }
}

/// Key states by number. They are kept in chunks, because one growing vector would be copied
/// repeatedly and is too large for the allocator to reuse.
#[derive(Default)]
pub(crate) struct States(Vec<Vec<KeyState>>);

impl States {
    fn push(&mut self, state: KeyState) {
        match self.0.last_mut() {
            Some(last) if last.len() < CHUNK => last.push(state),
            Some(_) => {
                let mut chunk = Vec::with_capacity(CHUNK);
                chunk.push(state);
                self.0.push(chunk);
            }
            // Most merges are small.
            None => self.0.push(vec![state]),
        }
    }

    /// Returns the states in order of their numbers.
    pub fn iter(&self) -> impl Iterator<Item = &KeyState> {
        self.0.iter().flatten()
    }
}

impl Index<usize> for States {
    type Output = KeyState;

    #[inline]
    fn index(&self, number: usize) -> &KeyState {
        &self.0[number / CHUNK][number % CHUNK]
    }
}

impl IndexMut<usize> for States {
    #[inline]
    fn index_mut(&mut self, number: usize) -> &mut KeyState {
        &mut self.0[number / CHUNK][number % CHUNK]
    }
}

/// Key states by key and by number.
#[derive(Default)]
pub(crate) struct Slots {
    numbers: HashMap<Key, u32, BuildHasherDefault<KeyHasher>>,
    /// The states by number.
    pub states: States,
}

impl Slots {
    /// Makes room for more keys, so that the table grows at most once per batch.
    pub fn reserve(&mut self, keys: usize) {
        self.numbers.reserve(keys);
    }

    /// Returns a key's number and whether the key is new. A new key has no index entry.
    pub fn add(&mut self, key: Key) -> (usize, bool) {
        let next = self.numbers.len();
        let number = *self.numbers.entry(key).or_insert(next as u32) as usize;
        if number == next {
            self.states.push(KeyState::of(None));
        }
        (number, number == next)
    }

    /// Returns a key's state.
    pub fn get(&self, key: &Key) -> Option<&KeyState> {
        Some(&self.states[*self.numbers.get(key)? as usize])
    }

    /// Returns a key's state for an update.
    pub fn get_mut(&mut self, key: &Key) -> Option<&mut KeyState> {
        Some(&mut self.states[*self.numbers.get(key)? as usize])
    }

    /// Frees the hash table and returns the states.
    pub fn into_states(self) -> States {
        self.states
    }
}
