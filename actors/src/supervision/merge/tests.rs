//! The decision to take, commit or wait.

use std::time::{Duration, Instant};

use super::state::{Next, Pending, next};

const INTERVAL: Duration = Duration::from_secs(2);

fn pending(commits: usize, last: Option<Instant>) -> Pending {
    Pending {
        commits,
        bytes: 10,
        rows: 10,
        began: Some(Instant::now()),
        is_loading: true,
        over: false,
        last,
        took: Duration::ZERO,
    }
}

#[test]
fn an_empty_session_takes_or_waits_and_never_commits() {
    let now = Instant::now();
    assert_eq!(next(&pending(0, None), 1, false, now, INTERVAL, 100), Next::Take);
    assert_eq!(next(&pending(0, None), 0, false, now, INTERVAL, 100), Next::Wait(None));
    assert_eq!(
        next(&pending(0, None), 3, true, now, INTERVAL, 100),
        Next::Wait(None),
        "a stopping merge takes nothing new"
    );
}

#[test]
fn the_first_rows_wait_a_little_and_later_ones_for_the_interval() {
    let now = Instant::now();
    let first = Pending { began: Some(now), ..pending(1, None) };
    assert_eq!(next(&first, 0, false, now, INTERVAL, 100), Next::Wait(Some(now + INTERVAL / 4)));
    assert_eq!(next(&first, 0, false, now + INTERVAL / 4, INTERVAL, 100), Next::Commit);
    assert_eq!(
        next(&pending(1, Some(now)), 0, false, now, INTERVAL, 100),
        Next::Wait(Some(now + INTERVAL))
    );
    assert_eq!(next(&pending(1, Some(now)), 0, false, now + INTERVAL, INTERVAL, 100), Next::Commit);
}

#[test]
fn a_streaming_run_commits_at_once_after_a_quiet_interval() {
    let now = Instant::now();
    let streamed = |last| Pending { is_loading: false, began: Some(now), ..pending(1, last) };
    assert_eq!(next(&streamed(None), 0, false, now, INTERVAL, 100), Next::Commit);
    let due = Next::Wait(Some(now + INTERVAL));
    assert_eq!(next(&streamed(Some(now)), 0, false, now, INTERVAL, 100), due);
}

#[test]
fn finished_run_commits_immediately() {
    let now = Instant::now();
    let over = Pending { over: true, ..pending(1, Some(now)) };
    assert_eq!(next(&over, 0, false, now, INTERVAL, 100), Next::Commit);
    assert_eq!(
        next(&over, 3, false, now, INTERVAL, 100),
        Next::Take,
        "another run's records are here already"
    );
}

#[test]
fn busy_queue_delays_the_commit_within_a_bound() {
    let now = Instant::now();
    assert_eq!(next(&pending(1, Some(now)), 5, false, now + INTERVAL, INTERVAL, 100), Next::Take);
    assert_eq!(
        next(&pending(1, Some(now)), 5, false, now + 2 * INTERVAL, INTERVAL, 100),
        Next::Commit
    );
    let full = Pending { bytes: 100, ..pending(9, None) };
    assert_eq!(next(&full, 5, false, now, INTERVAL, 100), Next::Commit);
}

#[test]
fn slow_commits_lengthen_the_interval() {
    let now = Instant::now();
    let due = |took| next(&Pending { took, ..pending(1, Some(now)) }, 0, false, now, INTERVAL, 100);
    assert_eq!(due(INTERVAL / 8), Next::Wait(Some(now + INTERVAL)));
    assert_eq!(due(INTERVAL), Next::Wait(Some(now + 8 * INTERVAL)));
    assert_eq!(due(INTERVAL * 100), Next::Wait(Some(now + 10 * INTERVAL)));
}

#[test]
fn a_stopping_merge_commits_what_it_has() {
    let now = Instant::now();
    assert_eq!(next(&pending(1, Some(now)), 5, true, now, INTERVAL, 100), Next::Commit);
}
