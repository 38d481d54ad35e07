//! Spaces the scheduled snapshots of a table in a bucket, so that they keep to a budget of requests.

use std::time::Duration;

use lakewright_storage::cache::Cache;

/// The PUTs that a table may use in each interval.
const BUDGET: u32 = 10;
/// The longest wait, in intervals.
const MAX_INTERVALS: u32 = 10;
/// The longest wait, unless one interval is longer.
const MAX_WAIT: Duration = Duration::from_secs(600);
/// The memory for the keys of costly snapshots.
const KEY_BYTES: u64 = 1 << 20;

/// The PUTs of the snapshots that exceeded the budget, by the key of their metadata file. A table
/// that another process has published waits for one interval.
pub(super) struct Pace(Cache<String, u32>);

impl Pace {
    pub(super) fn new() -> Self {
        Self(Cache::new(KEY_BYTES))
    }

    pub(super) fn note(&self, key: &str, puts: u32) {
        if puts > BUDGET {
            self.0.put(key.to_owned(), puts, key.len());
        }
    }

    /// Returns the wait after a snapshot.
    pub(super) fn after(&self, key: &String, interval: Duration) -> Duration {
        let paid = |puts| (interval.saturating_mul(puts) / BUDGET).min(Self::longest(interval));
        self.0.get(key).map_or(interval, paid)
    }

    pub(super) fn longest(interval: Duration) -> Duration {
        interval.saturating_mul(MAX_INTERVALS).min(MAX_WAIT).max(interval)
    }
}

#[cfg(test)]
mod tests {
    //! Tests the wait after a snapshot.

    use super::*;

    #[test]
    fn a_snapshot_over_the_budget_delays_the_next_in_proportion() {
        let pace = Pace::new();
        for (puts, interval, wait) in
            [(6, 60, 60), (25, 60, 150), (500, 60, 600), (500, 1, 10), (500, 3_600, 3_600)]
        {
            let key = format!("{puts}-{interval}");
            pace.note(&key, puts);
            assert_eq!(pace.after(&key, Duration::from_secs(interval)).as_secs(), wait, "{key}");
        }
    }
}
