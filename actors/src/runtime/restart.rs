//! The restart policy: exponential backoff with jitter, and a limit on repeated failures.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use lakewright_storage::retry::Backoff;

/// When to restart a failed child, and when to stop trying.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RestartPolicy {
    /// The number of failures allowed within `window` before the child is marked broken.
    pub max_restarts: u32,
    /// The time in which failures are counted.
    pub window: Duration,
    /// The initial delay.
    pub backoff_min: Duration,
    /// The maximum delay.
    pub backoff_max: Duration,
}

impl Default for RestartPolicy {
    fn default() -> Self {
        Self {
            max_restarts: 12,
            window: Duration::from_secs(600),
            backoff_min: Duration::from_millis(200),
            backoff_max: Duration::from_secs(30),
        }
    }
}

/// The retry delay when the catalog is unavailable. Proposals already wait for a leader.
pub const CATALOG_RETRY_DELAY: Duration = Duration::from_millis(500);

/// The response to a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Restart after this delay.
    Restart(Duration),
    /// Stop until an operator intervenes.
    Broken,
}

/// A child's failures so far.
#[derive(Clone, Debug, Default)]
pub struct History {
    failures: VecDeque<Instant>,
}

impl RestartPolicy {
    /// Records a failure and decides the response.
    pub fn decide(&self, history: &mut History, now: Instant) -> Verdict {
        while history.failures.front().is_some_and(|t| now.duration_since(*t) > self.window) {
            history.failures.pop_front();
        }
        history.failures.push_back(now);
        let n = history.failures.len() as u32;
        if n > self.max_restarts {
            return Verdict::Broken;
        }
        Verdict::Restart(Backoff::new(self.backoff_min, self.backoff_max).jittered(n - 1))
    }
}

#[cfg(test)]
mod tests {
    //! Tests of backoff bounds and the failure window.

    use proptest::prelude::*;

    use super::*;

    #[test]
    fn stops_after_too_many_failures_in_the_window() {
        let policy = RestartPolicy { max_restarts: 3, ..RestartPolicy::default() };
        let mut history = History::default();
        let now = Instant::now();
        for _ in 0..3 {
            assert!(matches!(policy.decide(&mut history, now), Verdict::Restart(_)));
        }
        assert_eq!(policy.decide(&mut history, now), Verdict::Broken);
    }

    #[test]
    fn retries_for_between_one_and_ten_minutes() {
        let policy = RestartPolicy::default();
        for _ in 0..100 {
            let start = Instant::now();
            let mut history = History::default();
            let mut now = start;
            // Immediate failures are the worst case, since only the backoff takes time.
            while let Verdict::Restart(wait) = policy.decide(&mut history, now) {
                now += wait;
                assert!(now - start < Duration::from_secs(600), "it never gives up");
            }
            assert!(now - start > Duration::from_secs(60), "gave up after {:?}", now - start);
        }
    }

    #[test]
    fn old_failures_expire() {
        let policy = RestartPolicy {
            max_restarts: 1,
            window: Duration::from_secs(10),
            ..RestartPolicy::default()
        };
        let mut history = History::default();
        let now = Instant::now();
        assert!(matches!(policy.decide(&mut history, now), Verdict::Restart(_)));
        assert!(matches!(
            policy.decide(&mut history, now + Duration::from_secs(11)),
            Verdict::Restart(_)
        ));
    }

    proptest! {
        #[test]
        fn waits_stay_within_bounds(n in 1usize..60) {
            let policy = RestartPolicy { max_restarts: 100, ..RestartPolicy::default() };
            let mut history = History::default();
            let now = Instant::now();
            for _ in 0..n {
                match policy.decide(&mut history, now) {
                    Verdict::Restart(wait) => {
                        prop_assert!(wait >= policy.backoff_min / 2);
                        prop_assert!(wait <= policy.backoff_max);
                    }
                    Verdict::Broken => prop_assert!(false, "100 restarts are allowed"),
                }
            }
        }
    }
}
