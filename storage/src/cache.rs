//! A bounded cache for data derived from lake files and pack versions.
//!
//! Both are immutable, so entries never become stale. Commits replace files constantly, however, so
//! idle entries expire. This keeps memory proportional to the working set instead of letting it
//! grow to the budget.

use std::hash::Hash;
use std::time::Duration;

use moka::policy::EvictionPolicy;

/// Idle time after which an entry expires.
const IDLE: Duration = Duration::from_secs(15 * 60);

type Builder<K, V> = moka::sync::CacheBuilder<K, V, moka::sync::Cache<K, V>>;

/// A weighted LRU cache.
pub struct Cache<K, V> {
    budget: u64,
    entries: moka::sync::Cache<K, (V, u32)>,
}

impl<K: Hash + Eq + Send + Sync + 'static, V: Clone + Send + Sync + 'static> Cache<K, V> {
    /// Creates a cache with a maximum total weight.
    pub fn new(budget: u64) -> Self {
        Self::idle_for(budget, IDLE)
    }

    /// Creates a cache whose entries expire after `lifetime` even if they are in use.
    pub fn expiring(budget: u64, lifetime: Duration) -> Self {
        Self::with(budget, moka::sync::Cache::builder().time_to_live(lifetime))
    }

    fn idle_for(budget: u64, idle: Duration) -> Self {
        Self::with(budget, moka::sync::Cache::builder().time_to_idle(idle))
    }

    fn with(budget: u64, entries: Builder<K, (V, u32)>) -> Self {
        let entries = entries
            .max_capacity(budget)
            .weigher(|_, (_, weight): &(V, u32)| *weight)
            // A frequency-based policy would favour replaced files over new ones.
            .eviction_policy(EvictionPolicy::lru());
        Self { budget, entries: entries.build() }
    }

    /// Returns the cached value, if any.
    pub fn get(&self, key: &K) -> Option<V> {
        self.entries.get(key).map(|(value, _)| value)
    }

    /// Inserts a value unless its weight exceeds the whole budget.
    pub fn put(&self, key: K, value: V, weight: usize) {
        let Some(weight) = u32::try_from(weight).ok().filter(|w| u64::from(*w) <= self.budget)
        else {
            return;
        };
        self.entries.insert(key, (value, weight));
        // Otherwise moka defers eviction for dozens of inserts, however large.
        self.entries.run_pending_tasks();
    }

    /// Inserts an expensive value. If it exceeds the budget, it evicts all other entries.
    pub fn force_put(&self, key: K, value: V, weight: usize) {
        self.put(key, value, weight.min(usize::try_from(self.budget).unwrap_or(usize::MAX)));
    }

    /// Removes and returns a value.
    pub fn remove(&self, key: &K) -> Option<V> {
        self.entries.remove(key).map(|(value, _)| value)
    }

    /// Iterates over all entries without marking them as used.
    pub fn all(&self) -> impl Iterator<Item = (K, V)> + '_
    where
        K: Clone,
    {
        self.entries.iter().map(|(key, (value, _))| (K::clone(&key), value))
    }

    /// Evicts idle entries and returns the remaining weight.
    pub fn used(&self) -> u64 {
        self.entries.run_pending_tasks();
        self.entries.weighted_size()
    }

    /// Returns the maximum total weight.
    pub fn budget(&self) -> u64 {
        self.budget
    }
}

#[cfg(test)]
mod tests {
    //! Eviction and expiry.

    use super::*;

    #[test]
    fn evicts_the_least_recently_used_entry() {
        let cache = Cache::new(100);
        (1..=3).for_each(|key| cache.put(key, key, 30));
        assert_eq!(cache.get(&1), Some(1));
        cache.put(4, 4, 30);
        cache.put(5, 5, 101);
        let kept: Vec<u8> = (1..=5).filter_map(|key| cache.get(&key)).collect();
        assert_eq!((kept, cache.used()), (vec![1, 3, 4], 90));
    }

    #[test]
    fn a_forced_oversized_entry_evicts_all_others() {
        let cache = Cache::new(100);
        cache.put(1, 1, 30);
        cache.force_put(2, 2, 500);
        assert_eq!((cache.get(&1), cache.get(&2), cache.used()), (None, Some(2), 100));
    }

    #[test]
    fn idle_entries_expire_below_the_budget() {
        for cache in [Cache::idle_for(100, Duration::ZERO), Cache::expiring(100, Duration::ZERO)] {
            cache.put(1, 1, 30);
            assert_eq!((cache.used(), cache.get(&1)), (0, None));
        }
    }
}
