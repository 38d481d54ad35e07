//! Views and applies do not deadlock.
#![expect(clippy::unwrap_used, reason = "tests")]

use super::*;

#[test]
fn a_nested_view_does_not_deadlock_with_a_waiting_apply() {
    let dir = tempfile::tempdir().unwrap();
    let (store, _) = CatalogStore::open(dir.path(), 1 << 20).unwrap();
    std::thread::scope(|s| {
        let first = store.view();
        let apply = s.spawn(|| store.write(vec![(vec![1], Some(vec![0, 7]))], 1).unwrap());
        while !store.gate.is_locked_exclusive() {
            std::thread::yield_now();
        }
        let second = store.view();
        assert_eq!((first.version().unwrap(), second.version().unwrap()), (0, 0));
        drop((first, second));
        apply.join().unwrap();
    });
    assert!(!store.gate.is_locked());
}
