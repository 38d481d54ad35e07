//! The retry policy for failed transfers.

use std::time::Duration;

use lakewright_storage::retry::Backoff;

/// Maximum number of attempts.
const TRIES: u32 = 4;
const BACKOFF: Backoff = Backoff::new(Duration::from_millis(50), RETRY_WINDOW).with_factor(4.0);
/// After this time an unreachable node is considered dead and its tables are reassigned.
const RETRY_WINDOW: Duration = Duration::from_secs(3);

/// The failure history of a transfer.
#[derive(Clone, Copy, Debug)]
pub(super) struct TransferFailure {
    /// The number of attempts so far.
    pub tries: u32,
    /// Time since the first failure.
    pub since: Duration,
    /// Whether the connection failed. Rejections by the receiver are not retried.
    pub broken: bool,
    /// Whether the Bronze commit was abandoned.
    pub void: bool,
}

/// Returns the retry delay, or `None` to let the merge read from Bronze.
pub(super) fn retry_delay(lost: TransferFailure) -> Option<Duration> {
    let worth = lost.broken && !lost.void && lost.tries < TRIES && lost.since < RETRY_WINDOW;
    worth.then(|| BACKOFF.delay(lost.tries.saturating_sub(1)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const LOST: TransferFailure =
        TransferFailure { tries: 1, since: Duration::ZERO, broken: true, void: false };

    #[test]
    fn only_connection_failures_are_retried() {
        assert!(retry_delay(LOST).is_some());
        assert_eq!(retry_delay(TransferFailure { broken: false, ..LOST }), None);
        assert_eq!(retry_delay(TransferFailure { void: true, ..LOST }), None);
        assert_eq!(retry_delay(TransferFailure { since: RETRY_WINDOW, ..LOST }), None);
    }

    #[test]
    fn retries_are_bounded() {
        let mut lost = LOST;
        let mut pauses = Vec::new();
        while let Some(pause) = retry_delay(lost) {
            pauses.push(pause.as_millis());
            lost = TransferFailure { tries: lost.tries + 1, since: lost.since + pause, ..lost };
        }
        assert_eq!(pauses, [50, 200, 800]);
    }
}
