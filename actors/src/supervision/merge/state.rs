//! Decides when to commit merged rows.

use std::time::{Duration, Instant};

/// The row limit per session. Each key uses a few hundred bytes until the commit.
const MAX_ROWS: u64 = 250_000;

/// The commit interval is at least this multiple of the last commit's duration.
const COMMIT_TIME_FACTOR: u32 = 8;
/// The cap on that extension, as a multiple of the configured interval.
const MAX_INTERVAL_FACTOR: u32 = 10;

/// The uncommitted work of a merge session.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pending {
    /// Bronze commits merged.
    pub commits: usize,
    /// Payload bytes merged, per key bucket.
    pub bytes: u64,
    /// Accepted rows merged, per key bucket.
    pub rows: u64,
    /// When the first commit was merged.
    pub began: Option<Instant>,
    /// Whether a batch run is active, so that more rows are about to follow.
    pub is_loading: bool,
    /// Whether all contributing runs have finished.
    pub over: bool,
    /// The time of this owner's last Silver commit.
    pub last: Option<Instant>,
    /// The duration of that commit, measured from its last row.
    pub took: Duration,
}

/// The next action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Next {
    /// Take more from the queue.
    Take,
    /// Commit.
    Commit,
    /// Wait for the queue, with an optional deadline.
    Wait(Option<Instant>),
}

/// Chooses the next action. While runs are active, a table commits at most once per `interval`;
/// waiting is cheap because rows stream to files. Finished runs commit immediately, as does a
/// streaming run after a quiet interval. Each commit reads replaced rows and merges the key index,
/// so slow commits lengthen the interval.
pub(super) fn next(
    pending: &Pending,
    queued: usize,
    stopping: bool,
    now: Instant,
    interval: Duration,
    max_bytes: u64,
) -> Next {
    if pending.commits == 0 {
        return if queued > 0 && !stopping { Next::Take } else { Next::Wait(None) };
    }
    if stopping || pending.bytes >= max_bytes || pending.rows >= MAX_ROWS {
        return Next::Commit;
    }
    let interval =
        interval.max((pending.took * COMMIT_TIME_FACTOR).min(interval * MAX_INTERVAL_FACTOR));
    let due = match (pending.last, pending.began) {
        (Some(last), _) => last + interval,
        (None, Some(began)) if pending.is_loading => began + interval / 4,
        (None, Some(began)) => began,
        (None, None) => now,
    };
    match queued {
        1.. if now < due + interval => Next::Take,
        0 if !pending.over && now < due => Next::Wait(Some(due)),
        _ => Next::Commit,
    }
}
