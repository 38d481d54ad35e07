//! Per-key locks that use memory only while they are held or awaited.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::{Arc, Weak};

use tokio::sync::Mutex;

/// Locks by key.
pub struct Locks<K>(parking_lot::Mutex<HashMap<K, Weak<Mutex<()>>>>);

impl<K> Default for Locks<K> {
    fn default() -> Self {
        Self(parking_lot::Mutex::default())
    }
}

impl<K: Eq + Hash> Locks<K> {
    /// Returns a key's lock.
    pub fn of(&self, key: K) -> Arc<Mutex<()>> {
        let mut locks = self.0.lock();
        locks.retain(|_, lock| lock.strong_count() > 0);
        let lock = locks.get(&key).and_then(Weak::upgrade).unwrap_or_default();
        locks.insert(key, Arc::downgrade(&lock));
        lock
    }
}

#[cfg(test)]
mod tests {
    //! Tests of lock sharing and cleanup.

    use super::*;

    #[test]
    fn unused_locks_are_removed() {
        let locks = Locks::default();
        let lock = locks.of(1);
        drop(locks.of(2));
        assert!(Arc::ptr_eq(&lock, &locks.of(1)));
        assert_eq!(locks.0.lock().len(), 1);
    }
}
