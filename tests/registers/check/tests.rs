//! Tests the checker on fixed histories and against a brute-force search.
#![expect(clippy::panic, reason = "tests")]

use proptest::prelude::*;

use super::{Action, Operation, Verdict, check};

fn write(value: u64, begun: u64, ended: u64) -> Operation {
    Operation { action: Action::Write(value), begun, ended: Some(ended) }
}

fn read(value: u64, begun: u64, ended: u64) -> Operation {
    Operation { action: Action::Read(value), begun, ended: Some(ended) }
}

fn lost(value: u64, begun: u64) -> Operation {
    Operation { action: Action::Write(value), begun, ended: None }
}

fn right(history: &[Operation]) {
    assert_eq!(check(history, 0), Verdict::Linearizable, "{history:?}");
}

fn wrong(history: &[Operation]) {
    match check(history, 0) {
        Verdict::Wrong(shown) => assert!(!shown.is_empty()),
        other => panic!("{history:?} is {other:?}"),
    }
}

#[test]
fn linearizable_histories_pass() {
    right(&[]);
    right(&[read(0, 1, 2)]);
    right(&[write(1, 1, 2), read(1, 3, 4)]);
    // During a write, reads may return the old value and then the new one.
    right(&[write(1, 1, 9), read(0, 2, 3), read(1, 4, 5)]);
    // Concurrent writes may take effect in either order.
    right(&[write(1, 1, 9), write(2, 1, 9), read(2, 2, 3), read(1, 4, 5), read(1, 10, 11)]);
}

#[test]
fn a_stale_read_is_wrong() {
    wrong(&[write(1, 1, 2), read(0, 3, 4)]);
    wrong(&[write(1, 1, 2), write(2, 3, 4), read(1, 5, 6)]);
}

#[test]
fn reverting_value_is_rejected() {
    wrong(&[write(1, 1, 9), read(1, 2, 3), read(0, 4, 5)]);
    // Two readers see two writes in different orders.
    wrong(&[write(1, 1, 20), write(2, 1, 20), read(1, 2, 3), read(2, 4, 5), read(1, 6, 7)]);
}

#[test]
fn unwritten_value_is_rejected() {
    wrong(&[write(1, 1, 2), read(7, 3, 4)]);
}

#[test]
fn unacknowledged_write_takes_effect_at_most_once() {
    right(&[lost(1, 1), read(0, 2, 3), read(0, 4, 5)]);
    right(&[lost(1, 1), read(0, 2, 3), write(2, 4, 5), read(2, 6, 7), read(1, 8, 9)]);
    wrong(&[lost(1, 1), read(1, 2, 3), write(2, 4, 5), read(2, 6, 7), read(1, 8, 9)]);
    wrong(&[read(1, 1, 2), lost(1, 3)]);
    wrong(&[lost(1, 1), read(1, 2, 3), read(0, 4, 5)]);
}

#[test]
fn single_violation_in_a_long_history_is_found() {
    let mut history: Vec<Operation> = Vec::new();
    for i in 0..4_000 {
        // Three concurrent clients with an occasional unacknowledged write.
        let t = i * 10;
        history.push(write(2 * i + 1, t, t + 6));
        history.push(read(2 * i + 1, t + 4, t + 9));
        if i % 5 == 0 {
            history.push(lost(2 * i + 2, t + 3));
        }
    }
    right(&history);
    history.push(read(2 * 3_000 + 1, 30_025, 30_026));
    wrong(&history);
}

/// Checks linearizability by trying every order.
fn explained(history: &[Operation], value: u64) -> bool {
    let due = history.iter().filter_map(|o| o.ended).min().unwrap_or(u64::MAX);
    history.iter().all(|o| o.ended.is_none())
        || (0..history.len()).any(|i| {
            let first = history[i];
            let mut rest = history.to_vec();
            rest.remove(i);
            let after = match first.action {
                Action::Write(written) => Some(written),
                Action::Read(seen) => (seen == value).then_some(seen),
            };
            first.begun <= due && after.is_some_and(|value| explained(&rest, value))
        })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(3_000))]

    #[test]
    fn checker_matches_brute_force(raw in prop::collection::vec((0u64..4, any::<bool>(), 0u64..12, 0u64..5, 0u8..5), 0..7)) {
        let history: Vec<Operation> = raw
            .into_iter()
            .map(|(value, is_write, begun, took, fate)| Operation {
                action: if is_write { Action::Write(value) } else { Action::Read(value) },
                begun,
                ended: (!is_write || fate > 0).then_some(begun + took),
            })
            .collect();
        prop_assert_eq!(check(&history, 0) == Verdict::Linearizable, explained(&history, 0), "{:?}", history);
    }
}
