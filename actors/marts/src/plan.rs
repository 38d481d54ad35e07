//! Decides when to rebuild a mart. Does no I/O.

use std::time::Duration;

use lakewright_catalog::records::{GoldBuild, GoldInput};
use lakewright_proto::time::DAY_US;
use lakewright_storage::retry::Backoff;

/// Continuous changes delay a build by at most this many debounce intervals.
const MAX_DEBOUNCES: i64 = 3;
/// Maximum debounce intervals to wait for a batch run. Building from a partial load has little
/// value and slows the load.
pub(crate) const LOADING: i64 = 60;
/// The pause after a build is at least this multiple of its duration.
pub(crate) const SHARE: i64 = 10;
/// The builds of a mart that may skip the pause in a row, so that a single delivery never waits.
const BURST: u32 = 2;
/// The delays after failures on the same inputs.
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(60), Duration::from_secs(3_600));

/// A mart's current inputs and last build.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct State {
    /// The current state of the input tables that have ever had rows.
    pub inputs: Vec<GoldInput>,
    /// The time of the last input change, in Unix microseconds.
    pub changed_at: i64,
    /// The pack version.
    pub pack: String,
    /// The latest build.
    pub last: Option<GoldBuild>,
    /// Whether a batch run is still loading an input.
    pub loading: bool,
    /// When a pending build was first detected, in Unix microseconds.
    pub waiting_since: i64,
}

/// When to build.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum When {
    /// Not before something changes.
    Never,
    /// At this time, in Unix microseconds.
    At(i64),
    /// Now.
    Now,
}

/// Returns the UTC day of a timestamp, in days since 1970.
pub fn day(now: i64) -> u32 {
    u32::try_from(now.div_euclid(DAY_US)).unwrap_or_default()
}

/// Schedules the next build. A burst of changes or a load triggers one build at its end, and
/// continuous changes trigger periodic builds. A new day or pack version also triggers one.
pub fn when(state: &State, debounce: Duration, now: i64) -> When {
    match due_at(state, debounce, now).filter(|_| !state.inputs.is_empty()) {
        None => When::Never,
        Some(at) if at <= now => When::Now,
        Some(at) => When::At(at),
    }
}

/// Returns the time of the next build, or `None` if the last one is current.
pub(crate) fn due_at(state: &State, debounce: Duration, now: i64) -> Option<i64> {
    let debounce = i64::try_from(debounce.as_micros()).unwrap_or(i64::MAX / 16);
    let quiet = state.changed_at.saturating_add(debounce);
    let patient_until =
        |since: i64, pauses: i64| since.saturating_add(debounce.saturating_mul(pauses));
    let at = match &state.last {
        None => quiet.min(patient_until(state.waiting_since, MAX_DEBOUNCES)),
        Some(last) if last.date < day(now) || last.pack != state.pack => {
            last.built_at + last.took_us * SHARE
        }
        Some(last) if last.inputs == state.inputs => return None,
        Some(last) => quiet
            .min(patient_until(last.built_at, MAX_DEBOUNCES))
            .max(last.built_at + last.took_us * SHARE),
    };
    Some(if state.loading { at.max(patient_until(state.waiting_since, LOADING)) } else { at })
}

/// What the scheduler remembers about a pending build.
#[derive(Clone, Debug, Default)]
pub(crate) struct Pace {
    /// Set if the last attempt failed.
    pub failure: Option<Failure>,
    /// When the build was first found to be pending.
    pub waiting_since: Option<i64>,
    /// Whether the build before the last was refreshed by key.
    pub follows_keyed: bool,

    /// How many builds in a row became pending before the pause after their predecessor ended.
    pub early_builds: u32,
    /// The duration of the last full build, which the record of a skipped one does not have.
    pub full_took_us: i64,
}

impl Pace {
    /// Records that a build is pending after `last`.
    pub fn note_pending(&mut self, last: Option<&GoldBuild>, now: i64) {
        if self.waiting_since.is_none() {
            self.waiting_since = Some(now);
            let is_early = last.is_some_and(|last| now < last.built_at + last.took_us * SHARE);
            self.early_builds = if is_early { self.early_builds.saturating_add(1) } else { 0 };
        }
    }

    /// Returns whether the inputs keep changing, so that builds must pause.
    pub fn must_pause(&self) -> bool {
        self.early_builds > BURST
    }

    /// Returns the state of a mart that is current.
    pub fn rested(&self) -> Self {
        Self { failure: None, waiting_since: None, ..self.clone() }
    }
}

/// Consecutive build failures on the same inputs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The inputs of the failed build, or empty if unknown.
    pub inputs: Vec<GoldInput>,
    /// The time of the last failure, in Unix microseconds.
    pub at: i64,
    /// The number of consecutive failures.
    pub times: u32,
}

impl Failure {
    /// Records a failure that follows `before`.
    pub fn after(before: Option<Failure>, inputs: Vec<GoldInput>, at: i64) -> Failure {
        let times = before.filter(|b| b.inputs == inputs).map_or(0, |b| b.times);
        Failure { inputs, at, times: times.saturating_add(1) }
    }

    /// Returns the retry time. Changed inputs reset the backoff, because they may now be valid.
    pub fn retry_at(&self, inputs: &[GoldInput]) -> i64 {
        let earlier = if self.inputs == inputs { self.times.saturating_sub(1) } else { 0 };
        self.at + BACKOFF.delay_us(earlier)
    }

    /// Returns the earliest retry time regardless of input changes.
    pub fn pause(&self) -> i64 {
        self.at + BACKOFF.delay_us(0)
    }
}
