//! Chooses the storage class of one file. This module does no I/O.

use lakewright_catalog::records::{FileTier, LifecyclePolicy, StorageClass};
use lakewright_proto::time::DAY_US;

/// S3 bills smaller objects as this size outside Standard.
pub(super) const MIN_BYTES: u64 = 128 << 10;
/// The largest object that a single request can copy.
const MAX_BYTES: u64 = 5_000_000_000;

/// What the choice depends on. Times are microseconds since 1970.
#[derive(Clone, Copy, Debug)]
pub(super) struct Facts {
    pub size: u64,
    /// The time of the newest data.
    pub data_at: i64,
    /// When the file stops being a likely input of compaction or repacking.
    pub settled_at: i64,
    pub tier: FileTier,
}

/// Returns the class that a file should have. `lasts` says whether the file will outlive the
/// minimum duration of a class. Files never move to a warmer class.
pub(super) fn class(
    policy: &LifecyclePolicy,
    now: i64,
    file: Facts,
    lasts: impl Fn(StorageClass) -> bool,
) -> StorageClass {
    use StorageClass::{GlacierIr, StandardIa};
    let is_movable = (MIN_BYTES..=MAX_BYTES).contains(&file.size)
        && now >= file.settled_at
        && file.tier.is_paid(now);
    let age = now.saturating_sub(file.data_at) / DAY_US;
    [(GlacierIr, policy.glacier_days), (StandardIa, policy.ia_days)]
        .into_iter()
        .find(|&(class, days)| is_movable && days > 0 && age >= i64::from(days) && lasts(class))
        .map_or(file.tier.class, |(class, _)| class.max(file.tier.class))
}

#[cfg(test)]
mod tests {
    //! Simulates the life of single files, day by day.

    use StorageClass::{GlacierIr, StandardIa};

    use super::*;

    /// Returns the moves of a file written on day 0 and deleted on day `end`. Panics on a fee.
    fn moves(size: u64, data_age: i64, end: i64) -> Vec<(i64, StorageClass)> {
        let data_at = -data_age * DAY_US;
        let tier = FileTier::default();
        let mut file = Facts { size, data_at, settled_at: DAY_US, tier };
        let mut moves = Vec::new();
        for day in 0..end {
            let lasts = |class: StorageClass| class.minimum_us() <= (end - day) * DAY_US;
            let class = class(&LifecyclePolicy::default(), day * DAY_US, file, lasts);
            if class != file.tier.class {
                file.tier = FileTier { class, since: day * DAY_US };
                moves.push((day, class));
            }
        }
        let left = moves.iter().skip(1).map(|(day, _)| *day).chain([end]);
        for ((entered, class), left) in moves.iter().zip(left) {
            assert!(left - entered >= if *class == StandardIa { 30 } else { 90 }, "{moves:?}");
        }
        moves
    }

    #[test]
    fn classes_follow_the_age_of_the_data() {
        assert_eq!(moves(MIN_BYTES, 0, 365), [(30, StandardIa), (90, GlacierIr)]);
        assert_eq!(moves(MIN_BYTES, 80, 365), [(1, StandardIa), (31, GlacierIr)]);
        assert_eq!(moves(MIN_BYTES, 400, 365), [(1, GlacierIr)]);
        assert_eq!(moves(MIN_BYTES, 0, 179), [(30, StandardIa)]);
    }

    #[test]
    fn no_lifetime_incurs_a_fee_or_moves_a_small_file() {
        for (end, data_age) in (1..=365).flat_map(|end| [0, 29, 75, 200].map(|age| (end, age))) {
            assert!(moves(MIN_BYTES, data_age, end).len() <= 2);
            assert_eq!(moves(MIN_BYTES - 1, data_age, end), []);
        }
    }
}
