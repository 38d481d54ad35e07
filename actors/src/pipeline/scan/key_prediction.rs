//! Predicts the next object key. A source's records usually have the same keys in the same order,
//! and a correct prediction costs one byte comparison.

use std::collections::HashMap;
use std::hash::BuildHasherDefault;

use super::layout::{IdentityHasher, Layout, ROOT, child};

/// No key.
pub const NONE: u32 = u32::MAX;
/// The root entry, which owns the top-level keys.
pub const RECORD: u32 = 0;
/// The maximum number of cached keys. Others use the slow path.
const KEYS: usize = 4_096;
/// The maximum length of a cached key.
const MAX_KEY_LENGTH: usize = 256;

/// A key at a specific path.
pub struct Key {
    /// The raw bytes, with quotes and colon.
    raw: Box<[u8]>,
    /// Its hash.
    pub hash: u64,
    /// The path of the enclosing object.
    parent: u64,
    /// Its path.
    pub path: u64,
    /// The layout slot, if the key is mapped.
    pub slot: Option<u16>,
    /// The slot and path of the pack field that has the same normalized name.
    pub alias: Option<(u16, u64)>,
    /// The key that last followed this one.
    next: u32,
    /// The first key last seen in the nested object.
    below: u32,
    /// The last object that contained this key.
    seen_in: u64,
}

/// The keys seen so far and their order.
pub struct KeyPredictor {
    keys: Vec<Key>,
    by_path: HashMap<u64, u32, BuildHasherDefault<IdentityHasher>>,
}

impl Default for KeyPredictor {
    /// Creates a predictor with only the root entry.
    fn default() -> Self {
        let record = Key {
            raw: Box::default(),
            hash: 0,
            parent: ROOT,
            path: ROOT,
            slot: None,
            alias: None,
            next: NONE,
            below: NONE,
            seen_in: 0,
        };
        Self { keys: vec![record], by_path: HashMap::default() }
    }
}

impl KeyPredictor {
    /// Returns a cached key.
    pub fn key(&self, at: u32) -> &Key {
        &self.keys[at as usize]
    }

    /// Matches `bytes` against the predicted key and its successor. Returns the key and its length,
    /// including the colon. `last` is the previous key of the object at path `parent`, nested under
    /// the key `owner`. Both are needed because `owner` may hold an object in one record and a list
    /// in another.
    pub fn guess(
        &self,
        (parent, owner, last): (u64, u32, u32),
        bytes: &[u8],
    ) -> Option<(u32, usize)> {
        let first = match self.keys.get(last as usize) {
            Some(last) => last.next,
            None => self.keys.get(owner as usize)?.below,
        };
        let key = self.keys.get(first as usize).filter(|key| key.parent == parent)?;
        if bytes.starts_with(&key.raw) {
            return Some((first, key.raw.len()));
        }
        let second = self.keys.get(key.next as usize).filter(|key| key.parent == parent)?;
        bytes.starts_with(&second.raw).then_some((key.next, second.raw.len()))
    }

    /// Finds or inserts the key `name` under `parent` and updates the prediction. Returns `None` if
    /// it cannot be cached. `read` is its unescaped hash and length.
    pub fn find(
        &mut self,
        layout: &Layout,
        (parent, owner, last): (u64, u32, u32),
        name: &[u8],
        read: (u64, usize),
    ) -> Option<u32> {
        let (hash, length) = read;
        let path = child(parent, hash);
        let key_index = match self.by_path.get(&path) {
            Some(key_index) => *key_index,
            None if self.keys.len() == KEYS || length > MAX_KEY_LENGTH => return None,
            None => {
                let new = self.keys.len() as u32;
                let raw = [b"\"", name, b"\":"].concat().into();
                let slot = layout.slot(path);
                let means = || std::str::from_utf8(name).ok().and_then(|name| layout.alias(name));
                self.keys.push(Key {
                    raw,
                    hash,
                    parent,
                    path,
                    slot,
                    alias: if slot.is_none() && parent == ROOT { means() } else { None },
                    next: NONE,
                    below: NONE,
                    seen_in: 0,
                });
                self.by_path.insert(path, new);
                new
            }
        };
        match (self.keys.get(last as usize).is_some(), self.keys.get(owner as usize).is_some()) {
            (true, _) => self.keys[last as usize].next = key_index,
            (false, true) => self.keys[owner as usize].below = key_index,
            (false, false) => {}
        }
        Some(key_index)
    }

    /// Returns whether the key at `path` occurred in an object.
    pub fn was_seen(&self, path: u64, object: u64) -> bool {
        self.by_path.get(&path).is_some_and(|at| self.keys[*at as usize].seen_in == object)
    }

    /// Records a key in an object, numbered from 1. Returns true for a duplicate.
    pub fn mark_seen(&mut self, at: u32, object: u64) -> bool {
        std::mem::replace(&mut self.keys[at as usize].seen_in, object) == object
    }
}

#[cfg(test)]
mod tests {
    use arrow_schema::Schema;
    use xxhash_rust::xxh3::xxh3_64;

    use super::*;

    #[test]
    fn predicts_keys_from_previous_records() {
        let layout = Layout::new(&Schema::empty(), []);
        let mut predictor = KeyPredictor::default();
        let find = |predictor: &mut KeyPredictor, last, name: &[u8]| {
            predictor
                .find(&layout, (ROOT, RECORD, last), name, (xxh3_64(name), name.len()))
                .unwrap_or(NONE)
        };
        assert_eq!(predictor.guess((ROOT, RECORD, NONE), b"\"a\":1"), None, "nothing is known yet");
        let a = find(&mut predictor, NONE, b"a");
        let b = find(&mut predictor, a, b"b");
        let c = find(&mut predictor, b, b"c");
        assert_eq!(predictor.guess((ROOT, RECORD, NONE), b"\"a\":1"), Some((a, 4)));
        assert_eq!(predictor.guess((ROOT, RECORD, a), b"\"b\":1"), Some((b, 4)));
        assert_eq!(
            predictor.guess((ROOT, RECORD, a), b"\"c\":1"),
            Some((c, 4)),
            "one key may be missing"
        );
        assert_eq!(
            predictor.guess((ROOT, RECORD, a), b"\"b\" :1"),
            None,
            "different whitespace needs a lookup"
        );
        assert_eq!(find(&mut predictor, a, b"b"), b, "and it is the same key");
        assert!(
            !predictor.mark_seen(b, 1) && predictor.mark_seen(b, 1) && !predictor.mark_seen(b, 2)
        );
    }
}
