//! What was read of the lake's files and of pack versions, within a budget.
//!
//! These never change, so an entry is never wrong. But commits replace files all the time, and
//! nobody asks for those again. An entry therefore ends when it is idle: memory follows what is in
//! use, and does not creep up to the budget over hours.

use std::hash::Hash;
use std::time::Duration;

use moka::policy::EvictionPolicy;

/// An entry that nobody has asked for so long is dropped.
const IDLE: Duration = Duration::from_secs(15 * 60);

/// Values with their weights. The one that was used longest ago makes room.
pub struct Cache<K, V> {
    budget: u64,
    entries: moka::sync::Cache<K, (V, u32)>,
}

impl<K: Hash + Eq + Send + Sync + 'static, V: Clone + Send + Sync + 'static> Cache<K, V> {
    /// Holds at most this weight.
    pub fn new(budget: u64) -> Self {
        Self::idle_for(budget, IDLE)
    }

    fn idle_for(budget: u64, idle: Duration) -> Self {
        let entries = moka::sync::Cache::builder()
            .max_capacity(budget)
            .weigher(|_, (_, weight): &(V, u32)| *weight)
            // By frequency, a new file would lose against those that it replaces.
            .eviction_policy(EvictionPolicy::lru())
            .time_to_idle(idle);
        Self { budget, entries: entries.build() }
    }

    /// The value of a key, where it is kept.
    pub fn get(&self, key: &K) -> Option<V> {
        self.entries.get(key).map(|(value, _)| value)
    }

    /// Keeps a value, unless it is more than the budget by itself.
    pub fn put(&self, key: K, value: V, weight: usize) {
        let Some(weight) = u32::try_from(weight).ok().filter(|w| u64::from(*w) <= self.budget)
        else {
            return;
        };
        self.entries.insert(key, (value, weight));
        // Left to itself, moka makes room after dozens of entries, however large.
        self.entries.run_pending_tasks();
    }

    /// Keeps a value that is dear to make. One that is more than the budget stays alone.
    pub fn put_anyway(&self, key: K, value: V, weight: usize) {
        self.put(key, value, weight.min(usize::try_from(self.budget).unwrap_or(usize::MAX)));
    }

    /// Takes a value out.
    pub fn remove(&self, key: &K) -> Option<V> {
        self.entries.remove(key).map(|(value, _)| value)
    }

    /// Every entry. It does not count as a use of them.
    pub fn all(&self) -> impl Iterator<Item = (K, V)> + '_
    where
        K: Clone,
    {
        self.entries.iter().map(|(key, (value, _))| (K::clone(&key), value))
    }

    /// The weight that it holds, after it has dropped what is idle.
    pub fn used(&self) -> u64 {
        self.entries.run_pending_tasks();
        self.entries.weighted_size()
    }

    /// The weight that it may hold.
    pub fn budget(&self) -> u64 {
        self.budget
    }
}

#[cfg(test)]
mod tests {
    //! What makes room, and what goes by itself.

    use super::*;

    #[test]
    fn what_was_used_longest_ago_makes_room() {
        let cache = Cache::new(100);
        (1..=3).for_each(|key| cache.put(key, key, 30));
        assert_eq!(cache.get(&1), Some(1));
        cache.put(4, 4, 30);
        cache.put(5, 5, 101);
        let kept: Vec<u8> = (1..=5).filter_map(|key| cache.get(&key)).collect();
        assert_eq!((kept, cache.used()), (vec![1, 3, 4], 90));
    }

    #[test]
    fn what_is_dear_stays_alone_where_it_is_too_large() {
        let cache = Cache::new(100);
        cache.put(1, 1, 30);
        cache.put_anyway(2, 2, 500);
        assert_eq!((cache.get(&1), cache.get(&2), cache.used()), (None, Some(2), 100));
    }

    #[test]
    fn what_is_idle_goes_although_there_is_room() {
        let cache = Cache::idle_for(100, Duration::ZERO);
        cache.put(1, 1, 30);
        assert_eq!((cache.used(), cache.get(&1)), (0, None));
    }
}
