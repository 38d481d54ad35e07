//! Detects a changed scale of amounts, such as cents in place of dollars.

use super::{Finding, MIN_ROWS, MIN_RUNS, finding, median, push};
use crate::records::{EntityProfile, History, Magnitude};

/// The change of a logarithm that is always tolerated, which is a factor of five.
const FLOOR: u64 = 37;

/// Returns the approximate factor for a difference of logarithms.
fn factor(distance: u64) -> u64 {
    let doublings = distance / Magnitude::DOUBLING;
    let rest = distance % Magnitude::DOUBLING;
    ((Magnitude::DOUBLING + rest) << doublings.min(56)) / Magnitude::DOUBLING
}

/// Checks the numeric columns of a run, and adds them to the history.
pub(super) fn observe(history: &mut History, profile: &EntityProfile) -> Option<Finding> {
    let mut descriptions = Vec::new();
    for (column, magnitude) in
        profile.magnitudes.iter().filter(|(_, magnitude)| magnitude.count >= MIN_ROWS)
    {
        let last = history.magnitudes.entry(column.clone()).or_default();
        let mean = magnitude.sum / magnitude.count;
        let usual = median(last.clone());
        let spread = median(last.iter().map(|old| old.abs_diff(usual)).collect());
        let distance = mean.abs_diff(usual);
        if last.len() >= MIN_RUNS && distance > FLOOR.max(6 * spread) {
            let direction = if mean > usual { "larger" } else { "smaller" };
            descriptions.push(format!("{column} about {} times {direction}", factor(distance)));
        }
        push(last, mean);
    }
    if profile.rows > 0 {
        history.magnitudes.retain(|column, _| profile.magnitudes.contains_key(column));
    }
    finding("anomaly_scale", "typical values have changed: ", descriptions)
}
