//! Caches frequent reads, such as token lookups, until the next commit.

use std::collections::HashMap;
use std::hash::Hash;

use parking_lot::Mutex;

use super::store::CatalogStore;

/// Maximum cached values per catalog version.
const MAX_KEPT: usize = 1_024;

struct CachedValues<K, V> {
    version: u64,
    values: HashMap<K, V>,
}

/// A cache that is always consistent with the catalog.
pub struct ReadCache<K, V>(Mutex<CachedValues<K, V>>);

impl<K, V> Default for ReadCache<K, V> {
    fn default() -> Self {
        Self(Mutex::new(CachedValues { version: 0, values: HashMap::new() }))
    }
}

impl<K: Eq + Hash, V: Clone> ReadCache<K, V> {
    /// Returns the cached value or calls `read`. Missing values are not cached.
    pub fn get<E>(
        &self,
        store: &CatalogStore,
        key: K,
        read: impl FnOnce() -> Result<Option<V>, E>,
    ) -> Result<Option<V>, E> {
        // Get the version first, so that a value is never older than its cache version.
        let version = store.published_version();
        {
            let mut kept = self.0.lock();
            if kept.version != version {
                kept.version = version;
                kept.values.clear();
            }
            if let Some(cached) = kept.values.get(&key) {
                return Ok(Some(cached.clone()));
            }
        }
        let value = read()?;
        let mut kept = self.0.lock();
        if let Some(value) =
            value.as_ref().filter(|_| kept.version == version && kept.values.len() < MAX_KEPT)
        {
            kept.values.insert(key, value.clone());
        }
        Ok(value)
    }
}

#[cfg(test)]
mod tests {
    //! Every commit invalidates the cache.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::cell::Cell;

    use super::*;
    use crate::state::pairs::CLOCK_KEY;
    use crate::state::store::encode_clock;

    #[test]
    fn commits_invalidate_values_and_misses_are_not_cached() {
        let dir = tempfile::tempdir().unwrap();
        let (store, _) = CatalogStore::open(dir.path(), 1 << 20).unwrap();
        let commit = |version: u64| {
            store
                .write(vec![(CLOCK_KEY.to_vec(), Some(encode_clock(0, version)))], version)
                .unwrap()
        };
        let kept = ReadCache::<&str, u64>::default();
        let reads = Cell::new(0);
        let ask = |key, value: Option<u64>| {
            let read = || {
                reads.set(reads.get() + 1);
                Ok::<_, ()>(value)
            };
            kept.get(&store, key, read).unwrap()
        };
        assert_eq!((ask("a", Some(1)), ask("a", Some(2)), reads.get()), (Some(1), Some(1), 1));
        commit(1);
        assert_eq!((ask("a", Some(2)), ask("b", Some(3)), reads.get()), (Some(2), Some(3), 3));
        assert_eq!((ask("c", None), ask("c", Some(4)), reads.get()), (None, Some(4), 5));
        commit(2);
        assert_eq!(ask("a", None), None, "a deleted value is not returned");
    }
}
