//! Rate-limits repeated log messages.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use parking_lot::Mutex;

/// Maximum tracked messages. Reaching it clears the history.
const CAPACITY: usize = 256;

/// Allows each distinct message once per interval.
#[derive(Debug)]
pub struct LogThrottle {
    every: Duration,
    last_logged: Mutex<HashMap<String, Instant>>,
}

impl LogThrottle {
    /// Creates a throttle with the given interval.
    pub fn new(every: Duration) -> Self {
        Self { every, last_logged: Mutex::default() }
    }

    /// Returns whether the message should be logged now, and records it if so.
    pub fn is_due(&self, text: &str) -> bool {
        let mut last_logged = self.last_logged.lock();
        if last_logged.get(text).is_some_and(|at| at.elapsed() < self.every) {
            return false;
        }
        if last_logged.len() >= CAPACITY {
            last_logged.clear();
        }
        last_logged.insert(text.to_owned(), Instant::now());
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_are_throttled_independently() {
        let throttle = LogThrottle::new(Duration::from_secs(3_600));
        assert!(throttle.is_due("a") && !throttle.is_due("a") && throttle.is_due("b"));
        assert!(
            (0..2 * CAPACITY).all(|i| throttle.is_due(&i.to_string())),
            "new messages pass at capacity"
        );
        let always = LogThrottle::new(Duration::ZERO);
        assert!(always.is_due("a") && always.is_due("a"));
    }
}
