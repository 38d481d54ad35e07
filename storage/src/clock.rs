//! The cluster clock. Work moves between machines with different clocks, so scheduling uses the
//! leader's.

use std::sync::atomic::{AtomicI64, Ordering};

use lakewright_proto::time;

/// This machine's offset from the leader's clock, in microseconds.
static AHEAD: AtomicI64 = AtomicI64::new(0);

/// Smaller offsets are ignored as network measurement error.
const SAME: i64 = 500_000;

/// Sets how far this machine's clock is ahead of the leader's, in microseconds.
pub fn set_ahead(us: i64) {
    AHEAD.store(if us.abs() < SAME { 0 } else { us }, Ordering::Relaxed);
}

/// Returns how far this machine's clock is ahead of the cluster's, or 0 if that is negligible.
pub fn ahead() -> i64 {
    let wrong_by = time::substitute().map_or(0, |time| machine_us() - time.as_micros() as i64);
    AHEAD.load(Ordering::Relaxed) + wrong_by
}

/// Returns the machine's clock in microseconds since 1970, even if it is known to be wrong.
pub fn machine_us() -> i64 {
    time::machine().as_micros() as i64
}

/// Returns local time in microseconds since 1970. Use it for records, not for decisions.
pub fn now_us() -> i64 {
    time::local().as_micros() as i64
}

/// Microseconds since 1970 by the leader's clock.
pub fn cluster_us() -> i64 {
    now_us().saturating_sub(AHEAD.load(Ordering::Relaxed))
}
