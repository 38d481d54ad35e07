//! The states of a merge's keys. They are stored in order of arrival and the hash table holds only
//! their numbers, so growing it is cheap and a batch hashes each key once.

use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};

use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::key_state::KeyState;
use crate::keyindex::Key;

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

/// Key states by key and by number.
#[derive(Default)]
pub(crate) struct Slots {
    numbers: HashMap<Key, u32, BuildHasherDefault<KeyHasher>>,
    /// The states by number.
    pub states: Vec<KeyState>,
}

impl Slots {
    /// Returns a key's number and whether the key is new. A new key has no index entry.
    pub fn add(&mut self, key: Key) -> (usize, bool) {
        let next = self.states.len();
        let number = *self.numbers.entry(key).or_insert(next as u32) as usize;
        if number == next {
            self.states.push(KeyState::of(None));
        }
        (number, number == next)
    }

    /// Returns a key's state.
    pub fn get(&self, key: &Key) -> Option<&KeyState> {
        self.states.get(*self.numbers.get(key)? as usize)
    }

    /// Returns a key's state for an update.
    pub fn get_mut(&mut self, key: &Key) -> Option<&mut KeyState> {
        self.states.get_mut(*self.numbers.get(key)? as usize)
    }

    /// Frees the hash table and returns the states.
    pub fn into_states(self) -> Vec<KeyState> {
        self.states
    }
}
