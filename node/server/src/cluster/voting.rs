//! The settings that decide whether a node votes.

use std::time::Duration;

use lakewright_storage::clock::cluster_us;

use crate::config::Config;

/// A restart takes less than this, so it moves no votes.
const DEPARTED_AFTER: Duration = Duration::from_secs(60);

/// The settings that decide who votes.
#[derive(Clone, Copy, Debug)]
pub struct Voting {
    pub(super) target: usize,
    pub(super) remove_dead_after: Option<Duration>,
}

impl Voting {
    pub(super) fn of(config: &Config) -> Self {
        let remove_dead_after = Some(config.cluster.remove_dead_after).filter(|d| !d.is_zero());
        Self { target: config.cluster.voters as usize, remove_dead_after }
    }

    /// Returns the time before which a node must have died to count as departed.
    pub(super) fn departed_before(self) -> i64 {
        let after = self.remove_dead_after.map_or(DEPARTED_AFTER, |d| d.min(DEPARTED_AFTER));
        cluster_us() - after.as_micros() as i64
    }
}
