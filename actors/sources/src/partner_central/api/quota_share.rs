//! Limits polling to a share of the account's daily quota and derives the interval between passes.
//! The caller supplies the time.

use std::time::Duration;

use tokio::time::Instant;

const DAY: Duration = Duration::from_secs(86_400);

/// A percentage of the daily quota.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Share(u32);

impl Share {
    /// For polling changes, which usually takes one call.
    pub const CHANGES: Self = Self(20);
    /// For full listings of streams that cannot be filtered by modification time.
    pub const LISTS: Self = Self(5);
    /// For refreshing AWS opportunity summaries.
    pub const REFRESHES: Self = Self(10);
    /// For estimating the cost of a run.
    pub const PLANS: Self = Self(1);

    /// Returns the share in calls per day.
    pub fn of(self, per_day: u32) -> u64 {
        (u64::from(per_day) * u64::from(self.0) / 100).max(1)
    }

    /// Returns `poll`, extended if needed to keep passes of `lists` pages within the share.
    pub fn rest(self, poll: Duration, lists: u64, per_day: u32) -> Duration {
        poll.max(DAY.mul_f64(lists as f64 / self.of(per_day) as f64))
    }

    /// Returns the calls available to each execution of a task with the interval `every`.
    pub fn each(self, every: Duration, per_day: u32) -> usize {
        let part = every.min(DAY).as_secs_f64() / DAY.as_secs_f64();
        ((self.of(per_day) as f64 * part) as usize).max(1)
    }
}

/// Tracks the pause between two passes.
#[derive(Debug, Default)]
pub struct Pause {
    wait: Option<Duration>,
    until: Option<Instant>,
}

impl Pause {
    /// Starts a pause. Even a zero-length one is reported once, because that ends batch runs.
    pub fn begin(&mut self, wait: Duration) {
        self.wait = Some(wait);
    }

    /// Cancels the pause.
    pub fn end(&mut self) {
        self.wait = None;
        self.until = None;
    }

    /// Returns the remaining pause, or `None` if the next pass can start.
    pub fn left(&mut self, now: Instant) -> Option<Duration> {
        if let Some(wait) = self.wait.take() {
            self.until = Some(now + wait);
            return Some(wait);
        }
        let left = self
            .until
            .map(|until| until.saturating_duration_since(now))
            .filter(|left| !left.is_zero());
        self.until = self.until.filter(|_| left.is_some());
        left
    }
}

#[cfg(test)]
mod tests {
    //! Tests that polling stays within its quota share.

    use std::time::Duration;

    use proptest::prelude::*;
    use tokio::time::Instant;

    use super::{DAY, Pause, Share};

    const POLL: Duration = Duration::from_secs(60);
    const PER_DAY: u32 = 100_000;

    #[test]
    fn poll_interval_grows_with_listing_size() {
        assert_eq!(Share::LISTS.rest(POLL, 1, PER_DAY), POLL);
        assert_eq!(Share::CHANGES.rest(POLL, 1, PER_DAY), POLL);
        // 5,000 engagements in pages of 100: a hundred passes a day.
        assert_eq!(Share::LISTS.rest(POLL, 50, PER_DAY), DAY / 100);
        // A list longer than a day's share is read less than once a day.
        assert_eq!(Share::LISTS.rest(POLL, 10_000, PER_DAY), DAY * 2);
    }

    #[test]
    fn refresh_budget_scales_with_the_interval() {
        assert_eq!(Share::REFRESHES.each(DAY, PER_DAY), 10_000);
        assert_eq!(Share::REFRESHES.each(DAY * 7, PER_DAY), 10_000);
        assert_eq!(Share::REFRESHES.each(DAY / 4, PER_DAY), 2_500);
        assert_eq!(Share::REFRESHES.each(Duration::ZERO, PER_DAY), 1);
    }

    #[test]
    fn pause_is_reported_at_least_once_and_survives_polling() {
        let start = Instant::now();
        let mut rest = Pause::default();
        assert_eq!(rest.left(start), None);
        rest.begin(Duration::ZERO);
        assert_eq!((rest.left(start), rest.left(start)), (Some(Duration::ZERO), None));
        rest.begin(POLL * 3);
        assert_eq!(rest.left(start), Some(POLL * 3));
        assert_eq!(rest.left(start + POLL), Some(POLL * 2));
        assert_eq!(rest.left(start + POLL * 3), None);
        assert_eq!(rest.left(start), None, "an elapsed pause does not restart");
    }

    proptest! {
        /// Simulates a day of a streaming run, which polls its reader at least once a minute.
        #[test]
        fn the_passes_of_a_day_stay_within_their_share(lists in 1u64..5_000, poll in 1u64..600, per_day in 1_000u32..1_000_000) {
            let start = Instant::now();
            let mut now = Duration::ZERO;
            let mut rest = Pause::default();
            let mut calls = 0;
            while now < DAY {
                match rest.left(start + now) {
                    Some(left) => now += left.min(Duration::from_secs(60)).max(Duration::from_millis(1)),
                    None => {
                        calls += lists;
                        rest.begin(Share::LISTS.rest(Duration::from_secs(poll), lists, per_day));
                    }
                }
            }
            // The first pass runs immediately, regardless of cost.
            prop_assert!(calls <= Share::LISTS.of(per_day) + lists, "{} calls", calls);
        }
    }
}
