//! The time of this process. It is the machine's clock, unless the other nodes contradict that.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

/// The day since 1970 that stands for the date or timestamp `infinity`: 99999-12-31.
pub const INFINITY_DAY: i32 = 35_804_721;
/// The day that stands for `-infinity`: 0000-01-01.
pub const MINUS_INFINITY_DAY: i32 = -719_528;

/// A day in microseconds.
pub const DAY_US: i64 = 86_400 * 1_000_000;
/// A clock that is off by more than this is wrong, and not merely unsynchronized.
pub const WRONG_BY: Duration = Duration::from_secs(15 * 60);
/// Catalog time that is ahead by less than this is ignored.
const TOLERATED_SKEW: Duration = Duration::from_secs(5);

/// Readings of other clocks, each with the instant at which it was taken.
struct References {
    /// The time on which a majority of the voters agreed.
    majority: Option<(Duration, Instant)>,
    /// Catalog time, which is ahead of the clock if a leader's clock was fast.
    catalog: Option<(Duration, Instant)>,
    /// The number of live [`Rewinding`] guards.
    rewinds: usize,
}

fn references() -> MutexGuard<'static, References> {
    static ALL: Mutex<References> =
        Mutex::new(References { majority: None, catalog: None, rewinds: 0 });
    ALL.lock().unwrap_or_else(PoisonError::into_inner)
}

fn reading(now_us: i64) -> (Duration, Instant) {
    (Duration::from_micros(u64::try_from(now_us).unwrap_or(0)), Instant::now())
}

/// Returns the machine's clock.
pub fn machine() -> Duration {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default()
}

/// Records the time of a majority of the voters, or `None` if this node is the only one.
pub fn observe_majority(now_us: Option<i64>) {
    references().majority = now_us.map(reading);
}

/// Returns the majority's time if the machine's clock is wrong.
pub fn substitute() -> Option<Duration> {
    let (time, at) = references().majority?;
    Some(time + at.elapsed()).filter(|time| time.abs_diff(machine()) > WRONG_BY)
}

/// Returns the time since 1970.
pub fn local() -> Duration {
    substitute().unwrap_or_else(machine)
}

/// Records catalog time, which decreases only when a wrong clock is repaired.
pub fn observe_catalog(now_us: i64) {
    let new = reading(now_us);
    let mut clocks = references();
    if clocks.catalog.is_none_or(|old| new.0 < old.0 || extrapolate(old) < new.0) {
        clocks.catalog = Some(new);
    }
}

/// Returns the time for objects and commands, if the machine's clock is not suitable.
pub(crate) fn adjusted() -> Option<Duration> {
    let catalog =
        Some(references()).and_then(|clocks| clocks.catalog.filter(|_| clocks.rewinds == 0));
    catalog.map(extrapolate).filter(|time| *time > local() + TOLERATED_SKEW).or_else(substitute)
}

/// Advances an observed time at 90% speed, so that local clocks eventually catch up.
fn extrapolate((reached, observed_at): (Duration, Instant)) -> Duration {
    reached + observed_at.elapsed().mul_f64(0.9)
}

/// Makes commands ignore catalog time, so that those queued behind a repair do not undo it.
pub struct Rewinding(());

impl Rewinding {
    /// Takes effect until the guard is dropped.
    pub fn begin() -> Self {
        references().rewinds += 1;
        Self(())
    }
}

impl Drop for Rewinding {
    fn drop(&mut self) {
        references().rewinds -= 1;
    }
}
