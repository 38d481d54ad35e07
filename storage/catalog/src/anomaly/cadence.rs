//! Detects a missing or short delivery of a feed that is polled more often than it delivers.

use lakewright_proto::time::DAY_US;

use super::{Finding, MIN_RUNS, VOLUME_FLOOR, median, push};
use crate::records::{History, Receipt};

const HOUR_US: u64 = 3_600_000_000;
const WEEK_US: i64 = 7 * DAY_US;

/// The intervals between deliveries, in runs or in microseconds.
struct Intervals {
    usual: u64,
    spread: u64,
}

impl Intervals {
    fn of(receipts: &[Receipt], clock: fn(&Receipt) -> u64) -> Option<Self> {
        let between = |pair: &[Receipt]| clock(&pair[1]).saturating_sub(clock(&pair[0]));
        let all: Vec<u64> = receipts.windows(2).map(between).collect();
        let usual = median(all.clone());
        let spread = median(all.iter().map(|interval| interval.abs_diff(usual)).collect());
        (receipts.len() >= MIN_RUNS).then_some(Self { usual, spread })
    }

    fn are_exceeded_by(&self, interval: u64) -> bool {
        interval > self.usual + self.usual / 2
    }
}

/// Returns whether earlier weeks had no delivery in this part of the week either, as on a weekend.
fn is_weekly_pause(receipts: &[Receipt], usual: i64, now: i64) -> bool {
    let [first, .., last] = receipts else { return false };
    let pause = last.at + usual / 2..now - usual / 2;
    let recurs_in_pause =
        |old: &Receipt| (1..=2).any(|weeks| pause.contains(&(old.at + weeks * WEEK_US)));
    usual < WEEK_US / 2
        && first.at + WEEK_US <= pause.start
        && !receipts.iter().any(recurs_in_pause)
}

fn detect(history: &History, records: u64, now: i64) -> Option<Finding> {
    let runs = Intervals::of(&history.receipts, |receipt| receipt.run)?;
    let time = Intervals::of(&history.receipts, |receipt| receipt.at as u64)?;
    // Changes at random times have no schedule, and frequent ones have their volume checked.
    if 8 * runs.spread > runs.usual || median(history.volumes.clone()) > 0 {
        return None;
    }
    let last = history.receipts.last()?;
    let polls = history.runs - last.run;
    let waited = (now - last.at).max(0) as u64;
    if records == 0 {
        // Extra runs by hand, or a pause of the connector, exceed only one of the limits.
        let is_overdue = !last.is_next_overdue
            && runs.are_exceeded_by(polls)
            && time.are_exceeded_by(waited)
            && !is_weekly_pause(&history.receipts, time.usual as i64, now);
        let waited = waited / HOUR_US;
        let usual = (time.usual + HOUR_US / 2) / HOUR_US;
        let text = format!(
            "no records in {polls} runs ({waited} h); deliveries came every {} runs ({usual} h)",
            runs.usual
        );
        return is_overdue.then_some(Finding { kind: "anomaly_missing", text });
    }
    let mut sizes: Vec<u64> = history.receipts.iter().map(|receipt| receipt.records).collect();
    sizes.sort_unstable();
    // Small deliveries that recur are expected. A single one is not.
    let count = sizes.len();
    let small = sizes[1];
    let usual = median(sizes);
    let limit = (usual / 2).min(small - small / 4).min(usual.saturating_sub(VOLUME_FLOOR));
    let text = format!("{records} records; the last {count} deliveries had a median of {usual}");
    (polls > 1 && records < limit).then_some(Finding { kind: "anomaly_volume", text })
}

/// Checks a run that has not yet been counted in the history, and records its delivery.
pub(super) fn observe(history: &mut History, records: u64, now: i64) -> Option<Finding> {
    let finding = detect(history, records, now);
    let run = history.runs;
    let mut receipt = Receipt { run, at: now, records, is_next_overdue: false };
    match history.receipts.last_mut() {
        Some(last) if records == 0 => last.is_next_overdue |= finding.is_some(),
        None if records == 0 => {}
        Some(last) if last.run + 1 == run => {
            receipt.records += last.records;
            *last = receipt;
        }
        _ => push(&mut history.receipts, receipt),
    }
    finding
}
