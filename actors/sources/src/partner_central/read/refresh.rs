//! Selects AWS opportunity summaries for a round-robin refresh at each reconciliation, because
//! their changes appear in no listing.

use std::collections::{HashMap, HashSet};

/// A closed opportunity is refreshed for this long after its last change, while AWS catches up.
const CLOSED_GRACE_US: i64 = 30 * 86_400 * 1_000_000;

/// Returns the opportunities that are open, or closed recently relative to the latest change.
pub fn may_change<'a>(
    listed: &'a HashMap<Box<str>, Option<i64>>,
    closed: &'a HashSet<Box<str>>,
) -> impl Iterator<Item = &'a str> {
    let newest = listed.values().flatten().max().copied().unwrap_or(i64::MIN);
    let is_fresh = move |changed: &Option<i64>| {
        changed.is_some_and(|at| at >= newest.saturating_sub(CLOSED_GRACE_US))
    };
    listed
        .iter()
        .filter(move |(id, changed)| !closed.contains(*id) || is_fresh(changed))
        .map(|(id, _)| &**id)
}

/// Returns the next keys after `last` in sorted order, wrapping around.
pub fn next<'a>(keys: impl Iterator<Item = &'a str>, last: &str, limit: usize) -> Vec<&'a str> {
    let mut keys: Vec<&str> = keys.collect();
    keys.sort_unstable();
    let first = keys.partition_point(|key| *key <= last);
    keys.rotate_left(first);
    keys.truncate(limit);
    keys
}

#[cfg(test)]
mod tests {
    //! Tests the selection of summaries to refresh.

    use std::collections::{HashMap, HashSet};

    use proptest::prelude::*;

    use super::{CLOSED_GRACE_US, may_change, next};

    #[test]
    fn long_closed_opportunities_are_not_refreshed() {
        let now = 3 * CLOSED_GRACE_US;
        let listed: HashMap<Box<str>, Option<i64>> = [
            ("open", Some(1)),
            ("undated", None),
            ("closed-just-now", Some(now)),
            ("closed-lately", Some(now - CLOSED_GRACE_US)),
            ("closed-long-ago", Some(now - CLOSED_GRACE_US - 1)),
            ("closed-undated", None),
        ]
        .map(|(id, at)| (id.into(), at))
        .into();
        let closed: HashSet<Box<str>> =
            listed.keys().filter(|id| id.starts_with("closed")).cloned().collect();
        let mut changeable: Vec<&str> = may_change(&listed, &closed).collect();
        changeable.sort_unstable();
        assert_eq!(changeable, ["closed-just-now", "closed-lately", "open", "undated"]);
        assert_eq!(may_change(&HashMap::new(), &closed).count(), 0);
    }

    #[test]
    fn refresh_wraps_around() {
        let keys = ["b", "d", "a", "c"];
        assert_eq!(next(keys.into_iter(), "", 3), ["a", "b", "c"]);
        assert_eq!(next(keys.into_iter(), "c", 3), ["d", "a", "b"]);
        // The last key may have been deleted.
        assert_eq!(next(keys.into_iter(), "bb", 2), ["c", "d"]);
        assert_eq!(next(keys.into_iter(), "z", 9), ["a", "b", "c", "d"]);
        assert!(next(std::iter::empty(), "a", 9).is_empty());
    }

    proptest! {
        #[test]
        fn every_key_is_refreshed_before_any_repeats(keys in proptest::collection::btree_set("[a-e]{1,4}", 1..60), limit in 1usize..20) {
            let mut last = String::new();
            let mut had = Vec::new();
            while had.len() < keys.len() {
                let chosen = next(keys.iter().map(String::as_str), &last, limit);
                prop_assert!(!chosen.is_empty() && chosen.len() <= limit);
                last = chosen.last().map(|k| (*k).to_owned()).unwrap_or_default();
                had.extend(chosen.into_iter().map(str::to_owned));
            }
            let distinct: std::collections::BTreeSet<_> = had[..keys.len()].iter().cloned().collect();
            prop_assert_eq!(distinct, keys);
        }
    }
}
