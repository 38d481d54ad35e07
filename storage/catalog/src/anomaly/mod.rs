//! Detects anomalous runs. This runs inside `apply`, so it uses only integers and its messages are
//! part of the replicated state.
//!
//! The expected range of a measure is `median ± max(6 × MAD, 50% of the median, floor)` over the
//! last 14 runs, where MAD is the median absolute deviation. At least 5 runs are required.
//!
//! - Volume has a floor of 20 records. If most runs are empty, deliveries are compared instead.
//! - Null rates have a floor of 5 percentage points and require at least 20 records.
//! - The rejection rate is checked like null rates, but only for increases. A run that rejects
//!   every record is reported even without a history.
//! - An enum value is new if it appeared in none of the last 14 runs.
//!
//! Every checked run joins the history, so a lasting change eventually stops raising alerts.

mod cadence;
mod scale;
#[cfg(test)]
mod year_tests;

use crate::records::{EntityCounts, EntityProfile, History};

/// Number of runs in the baseline.
pub const RUNS: usize = 14;
/// Minimum number of runs for a baseline.
pub const MIN_RUNS: usize = 5;
/// Deviation from the median volume that is always tolerated.
const VOLUME_FLOOR: u64 = 20;
/// Deviation from a median rate that is always tolerated, in parts per million.
const SHARE_FLOOR: u64 = 50_000;
/// Minimum number of records for computing a rate.
const MIN_ROWS: u64 = 20;
/// Alert kind for an anomalous rejection rate.
pub const REJECTS: &str = "anomaly_rejects";
/// Maximum number of columns or values listed in one finding.
const MAX_LISTED: usize = 10;

/// A detected anomaly.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The kind of alert.
    pub kind: &'static str,
    /// Describes the observed and expected values.
    pub text: String,
}

/// The range that recent runs predict for a measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExpectedRange {
    /// The median.
    pub median: u64,
    /// Inclusive lower bound.
    pub low: u64,
    /// Inclusive upper bound.
    pub high: u64,
}

fn median(mut values: Vec<u64>) -> u64 {
    values.sort_unstable();
    let mid = values.len() / 2;
    match (values.len() % 2, values.get(mid), mid.checked_sub(1).and_then(|i| values.get(i))) {
        (0, Some(a), Some(b)) => b + (a - b) / 2,
        (1, Some(a), _) => *a,
        _ => 0,
    }
}

/// Returns the expected range, or `None` if there are too few runs.
pub fn expected_range(last: &[u64], floor: u64) -> Option<ExpectedRange> {
    if last.len() < MIN_RUNS {
        return None;
    }
    let middle = median(last.to_vec());
    let spread = median(last.iter().map(|v| v.abs_diff(middle)).collect());
    let width = spread.saturating_mul(6).max(middle / 2).max(floor);
    Some(ExpectedRange {
        median: middle,
        low: middle.saturating_sub(width),
        high: middle.saturating_add(width),
    })
}

/// Compares a run with its history and returns the anomalies.
pub fn detect(history: &History, checked: &EntityCounts, profile: &EntityProfile) -> Vec<Finding> {
    let findings = [
        volume_of(history, checked.total()),
        rejects_of(history, checked),
        nulls_of(history, profile),
        values_of(history, profile),
    ];
    findings.into_iter().flatten().collect()
}

/// Checks and records the deliveries and amounts of a run. Call this before [`add_to_history`].
pub fn observe(
    history: &mut History,
    records: u64,
    profile: &EntityProfile,
    now: i64,
) -> Vec<Finding> {
    if records == 0 {
        // Empty polls would otherwise make every enum value expire within a day.
        let seen =
            history.values.values_mut().flat_map(|column_values| column_values.last.values_mut());
        seen.for_each(|run| *run += 1);
    }
    let findings = [cadence::observe(history, records, now), scale::observe(history, profile)];
    findings.into_iter().flatten().collect()
}

fn volume_of(history: &History, volume: u64) -> Option<Finding> {
    let expected = expected_range(&history.volumes, VOLUME_FLOOR)
        .filter(|u| u.median > 0 && !(u.low..=u.high).contains(&volume))?;
    let text = format!(
        "{volume} records; the last {} runs had {} to {} (median {})",
        history.volumes.len(),
        expected.low,
        expected.high,
        expected.median
    );
    Some(Finding { kind: "anomaly_volume", text })
}

fn rejects_of(history: &History, checked: &EntityCounts) -> Option<Finding> {
    let rejected = checked.rejected;
    let total = checked.total();
    let text = match expected_range(&history.rejects, SHARE_FLOOR) {
        Some(expected) => {
            let share = share(rejected, total).filter(|s| *s > expected.high)?;
            format!(
                "{rejected} of {total} records rejected, {} (median {})",
                percent(share),
                percent(expected.median)
            )
        }
        // Once there is a history, a small run with only bad records is not an anomaly.
        None if total > 0
            && rejected == total
            && (total >= MIN_ROWS || history.volumes.len() < MIN_RUNS) =>
        {
            format!("every record rejected, {total} in all")
        }
        None => return None,
    };
    Some(Finding { kind: REJECTS, text })
}

fn nulls_of(history: &History, profile: &EntityProfile) -> Option<Finding> {
    let mut descriptions = Vec::new();
    for (column, share) in shares(profile) {
        let Some(expected) =
            history.shares.get(column).and_then(|last| expected_range(last, SHARE_FLOOR))
        else {
            continue;
        };
        if !(expected.low..=expected.high).contains(&share) {
            descriptions.push(format!(
                "{column} {} (median {})",
                percent(share),
                percent(expected.median)
            ));
        }
    }
    finding("anomaly_nulls", "records without a value: ", descriptions)
}

fn values_of(history: &History, profile: &EntityProfile) -> Option<Finding> {
    let mut descriptions = Vec::new();
    for (column, values) in &profile.values {
        let Some(recent) = history.values.get(column).filter(|k| k.runs >= MIN_RUNS as u64) else {
            continue;
        };
        let new = values.seen.iter().filter(|v| !recent.last.contains_key(*v));
        descriptions.extend(new.map(|v| format!("{column} = {v:?}")));
    }
    finding("anomaly_values", "values that no recent run had: ", descriptions)
}

fn finding(kind: &'static str, what: &str, mut descriptions: Vec<String>) -> Option<Finding> {
    let more = descriptions.len().saturating_sub(MAX_LISTED);
    descriptions.truncate(MAX_LISTED);
    let rest = if more > 0 { format!(", and {more} more") } else { String::new() };
    (!descriptions.is_empty())
        .then(|| Finding { kind, text: format!("{what}{}{rest}", descriptions.join(", ")) })
}

/// Returns each column's null rate in parts per million, if there are enough records.
fn shares(profile: &EntityProfile) -> impl Iterator<Item = (&String, u64)> {
    profile.nulls.iter().filter_map(|(column, nulls)| Some((column, share(*nulls, profile.rows)?)))
}

/// Returns a rate in parts per million, if there are enough records.
fn share(part: u64, rows: u64) -> Option<u64> {
    (rows >= MIN_ROWS).then(|| part.saturating_mul(1_000_000) / rows)
}

fn percent(millionths: u64) -> String {
    format!("{}.{}%", millionths / 10_000, millionths % 10_000 / 1_000)
}

/// Adds a run to the history.
pub fn add_to_history(history: &mut History, checked: &EntityCounts, profile: &EntityProfile) {
    history.runs += 1;
    push(&mut history.volumes, checked.total());
    if let Some(share) = share(checked.rejected, checked.total()) {
        push(&mut history.rejects, share);
    }
    for (column, share) in shares(profile) {
        push(history.shares.entry(column.clone()).or_default(), share);
    }
    let run = history.runs;
    let oldest = run.saturating_sub(RUNS as u64);
    for (column, values) in &profile.values {
        if values.many {
            // The column has too many values. If it becomes an enum again, its history restarts.
            history.values.remove(column);
            continue;
        }
        let recent = history.values.entry(column.clone()).or_default();
        recent.runs += 1;
        recent.last.extend(values.seen.iter().map(|v| (v.clone(), run)));
        recent.last.retain(|_, last| *last > oldest);
    }
    if profile.rows > 0 {
        // Drop columns that were removed from the pack.
        history.shares.retain(|column, _| profile.nulls.contains_key(column));
        history.values.retain(|column, _| profile.values.contains_key(column));
    }
}

fn push<T>(last: &mut Vec<T>, value: T) {
    last.push(value);
    let surplus = last.len().saturating_sub(RUNS);
    last.drain(..surplus);
}

#[cfg(test)]
mod tests {
    //! Anomaly detection.

    use super::*;
    use crate::records::{Distinct, MAX_ENUMS, MAX_VALUES};

    /// Returns counts without rejections.
    fn good(accepted: u64) -> EntityCounts {
        EntityCounts { accepted, ..EntityCounts::default() }
    }

    fn profile(rows: u64, nulls: u64, values: &[&str]) -> EntityProfile {
        let distinct =
            Distinct { seen: values.iter().map(|v| (*v).to_owned()).collect(), many: false };
        EntityProfile {
            rows,
            nulls: [("amount".to_owned(), nulls)].into(),
            values: [("stage".to_owned(), distinct)].into(),
            ..EntityProfile::default()
        }
    }

    fn after(runs: &[(u64, EntityProfile)]) -> History {
        let mut history = History::default();
        runs.iter().for_each(|(volume, p)| add_to_history(&mut history, &good(*volume), p));
        history
    }

    fn kinds(history: &History, volume: u64, p: &EntityProfile) -> Vec<&'static str> {
        detect(history, &good(volume), p).into_iter().map(|f| f.kind).collect()
    }

    #[test]
    fn expected_range_uses_six_mads_half_the_median_or_the_floor() {
        assert_eq!(expected_range(&[1_000; 4], 20), None);
        assert_eq!(
            expected_range(&[1_000; 5], 20),
            Some(ExpectedRange { median: 1_000, low: 500, high: 1_500 })
        );
        assert_eq!(
            expected_range(&[10; 5], 20),
            Some(ExpectedRange { median: 10, low: 0, high: 30 })
        );
        // Distances 0, 100, 100, 200, 200: six times 100 is more than half of the median.
        assert_eq!(
            expected_range(&[800, 900, 1_000, 1_100, 1_200], 20),
            Some(ExpectedRange { median: 1_000, low: 400, high: 1_600 })
        );
        // One outlier does not widen the range.
        assert_eq!(
            expected_range(&[1_000, 1_000, 1_000, 1_000, 90_000], 20),
            Some(ExpectedRange { median: 1_000, low: 500, high: 1_500 })
        );
        assert_eq!(expected_range(&[0, 10, 20, 30, 40, 50], 0).map(|u| u.median), Some(25));
        assert_eq!(expected_range(&[u64::MAX; 5], 0).map(|u| u.high), Some(u64::MAX));
    }

    #[test]
    fn volume_anomalies_are_reported_from_the_sixth_run() {
        let same = |n| (1_000, profile(1_000, n, &["won"]));
        let four = after(&[same(0), same(0), same(0), same(0)]);
        assert!(kinds(&four, 0, &EntityProfile::default()).is_empty());
        let five = after(&[same(0), same(0), same(0), same(0), same(0)]);
        assert!(kinds(&five, 1_400, &profile(1_400, 0, &["won"])).is_empty());
        assert_eq!(kinds(&five, 1_600, &profile(1_600, 0, &["won"])), ["anomaly_volume"]);
        assert_eq!(
            detect(&five, &good(0), &EntityProfile::default())[0].text,
            "0 records; the last 5 runs had 500 to 1500 (median 1000)"
        );
    }

    #[test]
    fn volume_is_not_checked_for_mostly_empty_runs() {
        let nothing = || (0, EntityProfile::default());
        let history = after(&[
            (9_000, profile(9_000, 0, &[])),
            nothing(),
            nothing(),
            nothing(),
            nothing(),
            nothing(),
        ]);
        assert!(kinds(&history, 5_000, &profile(5_000, 0, &[])).is_empty());
    }

    #[test]
    fn reports_increased_or_total_rejection() {
        let checked = |rejected, total: u64| EntityCounts {
            accepted: total - rejected,
            rejected,
            ..EntityCounts::default()
        };
        let reported = |history: &History, checked: &EntityCounts| {
            let findings = detect(history, checked, &EntityProfile::default());
            findings.into_iter().find(|f| f.kind == "anomaly_rejects").map(|f| f.text)
        };
        let mut history = History::default();
        assert_eq!(
            reported(&history, &checked(3, 3)).as_deref(),
            Some("every record rejected, 3 in all")
        );
        assert_eq!(reported(&history, &checked(99, 100)), None, "no baseline yet");
        assert_eq!(reported(&history, &checked(0, 0)), None);
        (0..5).for_each(|_| {
            add_to_history(&mut history, &checked(20, 1_000), &EntityProfile::default())
        });
        assert_eq!(reported(&history, &checked(60, 1_000)), None, "within five points");
        assert_eq!(reported(&history, &checked(0, 1_000)), None, "a decrease is not an anomaly");
        assert_eq!(reported(&history, &checked(1, 1)), None, "too few records for a rate");
        assert_eq!(
            reported(&history, &checked(305, 1_000)).as_deref(),
            Some("305 of 1000 records rejected, 30.5% (median 2.0%)")
        );
    }

    #[test]
    fn reports_an_increased_null_rate() {
        let history = after(&vec![(1_000, profile(1_000, 20, &[])); 6]);
        assert!(kinds(&history, 1_000, &profile(1_000, 60, &[])).is_empty(), "within five points");
        let findings = detect(&history, &good(1_000), &profile(1_000, 305, &[]));
        assert_eq!((findings.len(), findings[0].kind), (1, "anomaly_nulls"));
        assert_eq!(findings[0].text, "records without a value: amount 30.5% (median 2.0%)");
        assert!(
            kinds(&history, 10, &profile(10, 10, &[])).iter().all(|k| *k == "anomaly_volume"),
            "too few records for a rate"
        );
    }

    #[test]
    fn a_value_is_new_if_absent_from_the_last_fourteen_runs() {
        let run = |values: &[&str]| (100, profile(100, 0, values));
        let mut history = after(&vec![run(&["won", "lost"]); 5]);
        let new = profile(100, 0, &["won", "lsot"]);
        let findings = detect(&history, &good(100), &new);
        assert_eq!(
            (findings[0].kind, findings[0].text.as_str()),
            ("anomaly_values", "values that no recent run had: stage = \"lsot\"")
        );
        add_to_history(&mut history, &good(100), &new);
        assert!(kinds(&history, 100, &new).is_empty());
        for _ in 0..13 {
            add_to_history(&mut history, &good(100), &profile(100, 0, &["won"]));
        }
        assert!(kinds(&history, 100, &new).is_empty(), "the history covers fourteen runs");
        add_to_history(&mut history, &good(100), &profile(100, 0, &["won"]));
        assert_eq!(kinds(&history, 100, &new), ["anomaly_values"]);
    }

    #[test]
    fn empty_runs_do_not_age_enum_values() {
        let both = profile(9, 0, &["won", "lost"]);
        let mut history = after(&vec![(9, both.clone()); 5]);
        for _ in 0..23 {
            observe(&mut history, 0, &EntityProfile::default(), 0);
            add_to_history(&mut history, &good(0), &EntityProfile::default());
        }
        add_to_history(&mut history, &good(9), &profile(9, 0, &["won"]));
        assert!(kinds(&history, 9, &both).is_empty());
    }

    #[test]
    fn a_lasting_change_becomes_the_baseline() {
        let mut history = after(&vec![(1_000, profile(1_000, 0, &[])); 14]);
        let reported = (0..14).filter(|_| {
            let anomalies = kinds(&history, 4_000, &EntityProfile::default());
            add_to_history(&mut history, &good(4_000), &EntityProfile::default());
            !anomalies.is_empty()
        });
        assert_eq!(reported.count(), 7);
    }

    #[test]
    fn profiles_and_histories_stay_small() {
        let mut p = EntityProfile::default();
        for n in 0..1_000u64 {
            let column = format!("{n:063}");
            let values = (0..20).map(|v| format!("{v:020}")).collect();
            let values = [(column.clone(), Distinct { seen: values, many: false })].into();
            p.add(&EntityProfile {
                rows: 1,
                nulls: [(column, n)].into(),
                values,
                ..EntityProfile::default()
            });
        }
        let mut history = History::default();
        for _ in 0..40 {
            add_to_history(&mut history, &good(1), &p);
        }
        let size = |bytes: usize| bytes / 1_024;
        assert_eq!(p.values.len(), MAX_ENUMS);
        assert!(size(serde_json::to_vec(&p).map_or(0, |b| b.len())) < 32);
        assert!(size(serde_json::to_vec(&history).map_or(0, |b| b.len())) < 64);
        let mut many = Distinct::default();
        (0..=MAX_VALUES).for_each(|n| many.insert(&n.to_string()));
        assert!(many.many && many.seen.is_empty());
        let mut sum = profile(1, 0, &["won"]);
        sum.add(&EntityProfile {
            values: [("stage".to_owned(), many)].into(),
            ..EntityProfile::default()
        });
        assert!(sum.values["stage"].many);
    }
}
