//! Capped exponential backoff.

use std::time::Duration;

use backon::{BackoffBuilder as _, ExponentialBuilder};

/// Every schedule has reached its cap after this many failures.
const MAX_STEPS: u32 = 64;

/// A capped exponential schedule. The caller counts the failures and decides when to stop.
#[derive(Clone, Copy, Debug)]
pub struct Backoff(ExponentialBuilder);

impl Backoff {
    /// Creates a schedule that doubles from `min` to `max`.
    pub const fn new(min: Duration, max: Duration) -> Self {
        Self(ExponentialBuilder::new().with_min_delay(min).with_max_delay(max).without_max_times())
    }

    /// Multiplies each delay by `factor` instead of two.
    #[must_use]
    pub const fn with_factor(self, factor: f32) -> Self {
        Self(self.0.with_factor(factor))
    }

    /// Returns the delay after a failure that follows `earlier` consecutive ones.
    pub fn delay(self, earlier: u32) -> Duration {
        let delay = self.0.build().nth(earlier.min(MAX_STEPS) as usize).unwrap_or_default();
        // `backon` multiplies in single precision.
        Duration::from_millis((delay.as_secs_f64() * 1e3).round() as u64)
    }

    /// Returns the delay in microseconds, the unit of catalog time.
    pub fn delay_us(self, earlier: u32) -> i64 {
        i64::try_from(self.delay(earlier).as_micros()).unwrap_or(i64::MAX)
    }

    /// Returns between 50% and 100% of the delay, so that tasks that fail together retry apart.
    pub fn jittered(self, earlier: u32) -> Duration {
        // `backon` adds up to 100%, which would exceed the cap.
        Self(self.0.with_jitter()).delay(earlier) / 2
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const BACKOFF: Backoff = Backoff::new(Duration::from_millis(200), Duration::from_secs(30));

    #[test]
    fn delays_double_up_to_the_cap() {
        let delays = [0, 1, 7, 8, u32::MAX].map(|earlier| BACKOFF.delay(earlier));
        assert_eq!(delays, [200, 400, 25_600, 30_000, 30_000].map(Duration::from_millis));
    }

    #[test]
    fn jitter_varies_below_the_delay() {
        for earlier in [0, 5, 1_000] {
            let full = BACKOFF.delay(earlier);
            let delays: BTreeSet<_> = (0..100).map(|_| BACKOFF.jittered(earlier)).collect();
            assert!(delays.len() > 10 && delays.iter().all(|d| (full / 2..=full).contains(d)));
        }
    }
}
