//! Measures each local shard's and bucket's payload bytes per second, averaged over about 90 s.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use crate::placement::UnitId;

/// The half-life of the moving average.
const HALF_LIFE: Duration = Duration::from_secs(60);
/// Loads below this are discarded.
const MIN_LOAD: f64 = 1.0;

#[derive(Clone, Copy, Debug)]
struct Load {
    /// The decayed byte count.
    bytes: f64,
    at: Instant,
}

impl Load {
    /// Returns the byte count decayed to `now`.
    fn now(self, now: Instant) -> f64 {
        let halves = now.saturating_duration_since(self.at).as_secs_f64() / HALF_LIFE.as_secs_f64();
        self.bytes * 0.5f64.powf(halves)
    }
}

/// The load meters of shards and buckets.
#[derive(Default)]
pub struct Loads(Mutex<HashMap<UnitId, Load>>);

impl Loads {
    /// Counts payload bytes.
    pub fn add(&self, unit: UnitId, bytes: u64) {
        self.add_at(unit, bytes, Instant::now());
    }

    fn add_at(&self, unit: UnitId, bytes: u64, now: Instant) {
        let mut all = self.0.lock();
        let before = all.get(&unit).map_or(0.0, |load| load.now(now));
        all.insert(unit, Load { bytes: before + bytes as f64, at: now });
    }

    /// Returns the bytes per second of active units and discards idle ones.
    pub fn now(&self) -> Vec<(UnitId, f64)> {
        self.at(Instant::now())
    }

    fn at(&self, now: Instant) -> Vec<(UnitId, f64)> {
        let mut all = self.0.lock();
        all.retain(|_, load| load.now(now) >= MIN_LOAD);
        // A steady b bytes per second converges to b * half-life / ln 2.
        let span = HALF_LIFE.as_secs_f64() / std::f64::consts::LN_2;
        all.iter().map(|(unit, load)| (*unit, load.now(now) / span)).collect()
    }
}

#[cfg(test)]
mod tests {
    //! Tests of rate estimation and decay.

    use lakewright_proto::ShardId;

    use super::*;

    #[test]
    fn reports_a_steady_rate_and_discards_idle_units() {
        let loads = Loads::default();
        let unit = UnitId::Shard(ShardId(1));
        let begun = Instant::now();
        let mut now = begun;
        while now < begun + 10 * HALF_LIFE {
            now += Duration::from_millis(500);
            loads.add_at(unit, 5_000, now);
        }
        let reported = loads.at(now);
        assert_eq!(reported.len(), 1);
        assert!((reported[0].1 / 10_000.0 - 1.0).abs() < 0.05, "{reported:?}");
        assert!(loads.at(now + HALF_LIFE)[0].1 < 0.55 * reported[0].1);
        assert_eq!(loads.at(now + 60 * HALF_LIFE), []);
        assert!(loads.0.lock().is_empty());
    }
}
