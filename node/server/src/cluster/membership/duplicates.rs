//! Detects two processes with the same node ID, for example after cloning a machine. The older
//! process keeps running.

use std::collections::HashMap;
use std::time::{Duration, Instant};

/// A process with no heartbeat for this long is considered stopped.
const SILENT: Duration = Duration::from_secs(2);
/// Grace period for the delayed heartbeats of a stopped process.
const GRACE_PERIOD: Duration = Duration::from_secs(1);

/// Tracks which process owns each node ID.
#[derive(Debug, Default)]
pub struct DuplicateNodeDetector(HashMap<u64, ProcessClaims>);

#[derive(Debug)]
struct ProcessClaims {
    process: String,
    address: String,
    last: Instant,
    /// A competing process and the time of its first heartbeat.
    other: Option<(String, Instant)>,
}

/// The result of checking a process's claim to a node ID.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeIdentity {
    /// The process owns the ID.
    Known,
    /// The previous process may still be running.
    Unconfirmed,
    /// The node is already running at this address, and the caller must stop.
    Duplicate(String),
}

impl DuplicateNodeDetector {
    /// Records contact from a process. Older releases send no process ID.
    pub fn hear(&mut self, node: u64, process: &str, address: &str, now: Instant) -> NodeIdentity {
        let fresh = || ProcessClaims {
            process: process.to_owned(),
            address: address.to_owned(),
            last: now,
            other: None,
        };
        if process.is_empty() {
            return NodeIdentity::Known;
        }
        let seen = self.0.entry(node).or_insert_with(fresh);
        if seen.process == process {
            seen.last = now;
            return NodeIdentity::Known;
        }
        // Two processes cannot listen on the same address.
        if seen.address == address || now.saturating_duration_since(seen.last) > SILENT {
            *seen = fresh();
            return NodeIdentity::Known;
        }
        match &seen.other {
            Some((other, first)) if other == process => {
                if seen.last > *first + GRACE_PERIOD {
                    return NodeIdentity::Duplicate(seen.address.clone());
                }
            }
            _ => seen.other = Some((process.to_owned(), now)),
        }
        NodeIdentity::Unconfirmed
    }

    /// Releases the ID after a graceful shutdown.
    pub fn leaves(&mut self, node: u64) {
        self.0.remove(&node);
    }

    /// Clears all state when this node is not the leader.
    pub fn clear(&mut self) {
        self.0.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_duplicates_but_allows_restarts() {
        let mut twins = DuplicateNodeDetector::default();
        let begun = Instant::now();
        let mut hear = |process: &str, address: &str, ms: u64| {
            twins.hear(3, process, address, begun + Duration::from_millis(ms))
        };
        assert_eq!(hear("a", "one", 0), NodeIdentity::Known);
        assert_eq!(hear("b", "two", 400), NodeIdentity::Unconfirmed);
        assert_eq!(hear("a", "one", 500), NodeIdentity::Known);
        assert_eq!(
            hear("b", "two", 900),
            NodeIdentity::Unconfirmed,
            "the heartbeat may have been delayed"
        );
        assert_eq!(hear("a", "one", 1_500), NodeIdentity::Known);
        assert_eq!(hear("b", "two", 1_600), NodeIdentity::Duplicate("one".into()));

        // The first process crashes and restarts at another address.
        assert_eq!(hear("c", "three", 3_400), NodeIdentity::Unconfirmed);
        assert_eq!(hear("c", "three", 3_900), NodeIdentity::Known);
        assert_eq!(hear("d", "three", 4_000), NodeIdentity::Known, "restart at the same address");
        assert_eq!(hear("", "four", 4_100), NodeIdentity::Known);
    }

    #[test]
    fn graceful_shutdown_releases_the_id_immediately() {
        let mut twins = DuplicateNodeDetector::default();
        let now = Instant::now();
        assert_eq!(twins.hear(3, "a", "one", now), NodeIdentity::Known);
        twins.leaves(3);
        assert_eq!(twins.hear(3, "b", "two", now), NodeIdentity::Known);
    }
}
