//! The comparison of listings and its safeguards.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::HashSet;

use proptest::prelude::*;

use super::absent::{entry, unmatched};
use super::*;

fn compare(listed: &[u16], live: &[u16], capacity: usize) -> (Vec<u16>, usize, usize) {
    let dir = tempfile::tempdir().unwrap();
    let mut hashes = Sorter::with_capacity(&dir.path().join("spill"), capacity);
    for (number, key) in std::iter::repeat(0).zip(listed).chain((1..).zip(live)) {
        hashes.push(entry(&key.to_string(), number)).unwrap();
    }
    let (mut numbers, missing, distinct) = unmatched(hashes, &mut Default::default()).unwrap();
    let keys = std::iter::from_fn(|| numbers.pop().unwrap()).map(|n| live[n as usize - 1]);
    (keys.collect(), missing, distinct)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn spilled_comparison_equals_a_set_difference(
        listed in prop::collection::vec(0u16..1_500, 0..1_500),
        live in prop::collection::vec(0u16..1_500, 0..1_500),
        capacity in prop_oneof![1usize..10, 250usize..700, Just(5_000usize)],
    ) {
        let mut seen: HashSet<u16> = listed.iter().copied().collect();
        let absent: Vec<u16> = live.iter().copied().filter(|key| seen.insert(*key)).collect();
        let missing = absent.len();
        let distinct = live.iter().collect::<HashSet<_>>().len();
        prop_assert_eq!(compare(&listed, &live, capacity), (absent, missing, distinct));
    }
}

#[test]
fn only_a_confirmed_listing_may_be_empty_or_much_smaller() {
    let plain = Claim::default();
    let confirmed = Claim { is_vouched: true, ..Claim::default() };
    for (listed, missing, is_refused) in
        [(1, 20, false), (800, 200, false), (79, 21, true), (0, 1, true), (1, 1 << 30, true)]
    {
        assert_eq!(plain.objection(listed, missing, listed + missing).is_some(), is_refused);
        assert_eq!(confirmed.objection(listed, missing, listed + missing), None);
    }
}
