//! Chooses the largest values of a dimension, and combines the others.

use std::collections::{BTreeMap, HashMap};

use crate::analysis::look::number;
use crate::analysis::result::Row;

/// The number of chart colours.
pub(crate) const MAX_SERIES: usize = 6;
pub(super) const MAX_BARS: usize = 36;
/// The labels that are kept when not all of them fit.
pub(crate) const TOP_LABELS: usize = 15;

/// The values of a dimension that a chart names.
pub(crate) struct Ranking {
    /// Largest first, and never empty.
    pub kept: Vec<Option<String>>,
    /// The number of other values.
    pub others: usize,
}

impl Ranking {
    /// Returns the kept value at a position, or the name of the others.
    pub fn label(&self, at: usize) -> Option<String> {
        self.kept.get(at).cloned().unwrap_or_else(|| Some(format!("Other ({})", self.others)))
    }
}

pub(super) fn magnitude(cell: &Option<String>) -> f64 {
    cell.as_deref().and_then(number).unwrap_or_default().abs()
}

/// Returns the values of a column with their total magnitudes, largest first.
fn sizes(rows: &[Row], key: usize, numbers: &[usize]) -> Vec<(Option<String>, f64)> {
    let mut sizes = BTreeMap::<Option<String>, f64>::new();
    for row in rows {
        *sizes.entry(row[key].clone()).or_default() +=
            numbers.iter().map(|at| magnitude(&row[*at])).sum::<f64>();
    }
    let mut sizes: Vec<_> = sizes.into_iter().collect();
    sizes.sort_by(|a, b| b.1.total_cmp(&a.1));
    sizes
}

fn top(sizes: &[(Option<String>, f64)], most: usize) -> Ranking {
    let count = sizes.iter().take(most).filter(|(_, size)| *size > 0.0).count().max(1);
    let kept: Vec<_> = sizes.iter().take(count).map(|(value, _)| value.clone()).collect();
    Ranking { others: sizes.len() - kept.len(), kept }
}

/// Ranks the labels in the first column and the series in the second, unless they all fit.
pub(crate) fn rankings(
    rows: &[Row],
    numbers: &[usize],
    is_split: bool,
    has_bars: bool,
) -> [Option<Ranking>; 2] {
    let series = if is_split { sizes(rows, 1, numbers) } else { Vec::new() };
    let per_label = series.len().max(numbers.len()).clamp(1, MAX_SERIES);
    let most = (MAX_BARS / per_label - 1).min(TOP_LABELS);
    [
        (has_bars && rows.len() * numbers.len() > MAX_BARS)
            .then(|| top(&sizes(rows, 0, numbers), most)),
        (series.len() > MAX_SERIES).then(|| top(&series, MAX_SERIES - 1)),
    ]
}

/// Returns the rows whose keys are all kept, largest label first.
pub(super) fn omit(rows: &[Row], rankings: &[Option<Ranking>]) -> Vec<Row> {
    let position = |row: &Row, at: usize| {
        rankings[at]
            .as_ref()
            .map_or(Some(0), |ranking| ranking.kept.iter().position(|kept| *kept == row[at]))
    };
    let mut kept = Vec::from_iter(
        rows.iter()
            .filter(|row| (0..rankings.len()).all(|at| position(row, at).is_some()))
            .cloned(),
    );
    kept.sort_by_key(|row| position(row, 0));
    kept.truncate(if rankings[0].is_some() { MAX_BARS } else { usize::MAX });
    kept
}

/// Adds up the rows that have the same keys once the others are combined. Each key has one ranking.
pub(super) fn fold(rows: &[Row], rankings: &[Option<Ranking>], numbers: &[usize]) -> Vec<Row> {
    let mut folded = BTreeMap::<Vec<usize>, Row>::new();
    let mut seen = HashMap::new();
    for row in rows {
        let mut place = Vec::new();
        let mut keys = vec![None; row.len()];
        for (at, ranking) in rankings.iter().enumerate() {
            let next = seen.len();
            let position = match ranking {
                Some(Ranking { kept, .. }) => {
                    kept.iter().position(|v| *v == row[at]).unwrap_or(kept.len())
                }
                None => *seen.entry((at, &row[at])).or_insert(next),
            };
            keys[at] = ranking.as_ref().map_or_else(|| row[at].clone(), |r| r.label(position));
            place.push(position);
        }
        let total = folded.entry(place).or_insert(keys);
        for at in numbers {
            total[*at] = match (&total[*at], &row[*at]) {
                (Some(a), Some(b)) => Some(add(a, b)),
                (a, b) => a.as_ref().or(b.as_ref()).cloned(),
            };
        }
    }
    folded.into_values().collect()
}

fn add(a: &str, b: &str) -> String {
    let sum: f64 = [a, b].iter().map(|text| text.parse().unwrap_or(f64::NAN)).sum();
    // Rounding to the precision of a float removes the noise of binary fractions.
    format!("{sum:.14e}").parse().unwrap_or(sum).to_string()
}
