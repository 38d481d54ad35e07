//! Decides which runs to merge, from the catalog's state alone.
//!
//! A commit merges only the small newest layers. Background merges take the others, in tiers:
//! eight layers of similar size become one. They proceed one key range at a time, so the sizes of
//! layers are compared at one key and not in total.
//!
//! Range runs are merged only with each other, and only in the background.

use serde::{Deserialize, Serialize};

use super::ordinals::Ordinals;
use crate::table::{BucketState, IndexRun};

/// The layers of one tier that start a merge.
const FAN_IN: usize = 8;
/// The same for large layers of range runs that do not overlap, which slow no lookup.
const DISJOINT_FAN_IN: usize = 64;
/// The most layers that are chosen for one merge.
const MAX_LAYERS: usize = 16;
/// The greatest ratio of sizes within a tier.
const TIER_RATIO: f64 = 4.0;
/// Entries per live row at which layers are merged to drop superseded entries.
const MAX_COPIES: f64 = 2.5;
/// The layers at which commits should wait for background merges.
const BACKLOG_LAYERS: usize = 48;
/// The range of a run with fewer entries says little about its density.
const MIN_SAMPLE: u64 = 32;

/// Sizes in entries. Tests use smaller ones.
pub(super) struct Limits {
    /// The intended size of a run.
    pub run: u64,
    /// Commits merge the layers below this size.
    pub small: u64,
    /// The input of one background merge.
    pub step: u64,
}

pub(super) const LIMITS: Limits = Limits { run: 1 << 19, small: 1 << 16, step: 1 << 23 };

/// One background merge. Its output can replace the inputs as long as the bucket has all of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MergePlan {
    /// The runs to replace, oldest first. They are all sorted runs or all range runs.
    pub inputs: Vec<IndexRun>,
    /// The leading bits that the keys of each output run share.
    pub(super) prefix_bits: u32,
}

/// Returns the next background merge, if one is due.
pub fn plan_merge(state: &BucketState) -> Option<MergePlan> {
    LIMITS.plan(state).or_else(|| LIMITS.plan_ranges(&state.index))
}

/// Returns whether background merges are so far behind that commits should wait for them.
pub fn is_backlogged(state: &BucketState) -> bool {
    layers(&of_kind(&state.index, false)).count() > BACKLOG_LAYERS && LIMITS.plan(state).is_some()
}

/// Returns the range runs or the sorted runs.
pub(super) fn of_kind(runs: &[IndexRun], is_range: bool) -> Vec<IndexRun> {
    runs.iter().filter(|run| run.is_range() == is_range).cloned().collect()
}

fn layers(runs: &[IndexRun]) -> impl DoubleEndedIterator<Item = &[IndexRun]> {
    runs.chunk_by(|a, b| a.level_order == b.level_order)
}

pub(super) fn entries(runs: &[IndexRun]) -> u64 {
    runs.iter().map(|run| run.entries).sum()
}

/// Returns the smallest range that covers all ranges.
pub(super) fn hull(ranges: impl Iterator<Item = (u128, u128)>) -> (u128, u128) {
    ranges.fold((u128::MAX, 0), |a, b| (a.0.min(b.0), a.1.max(b.1)))
}

/// Scales the entries of a range to the whole key space.
fn extrapolate(entries: u64, (first, last): (u128, u128)) -> f64 {
    entries as f64 * u128::MAX as f64 / (last.saturating_sub(first) as f64 + 1.0)
}

fn shared_bits(run: &IndexRun) -> u32 {
    let (first, last) = run.range();
    (first ^ last).leading_zeros()
}

/// A run, with the size of a layer that is as dense everywhere.
#[derive(Clone, Copy)]
struct Weighted<'a> {
    run: &'a IndexRun,
    size: f64,
}

/// Returns the runs of a layer in key order.
fn weigh(layer: &[IndexRun]) -> Vec<Weighted<'_>> {
    let total = entries(layer) as f64;
    let mut runs = Vec::with_capacity(layer.len());
    for run in layer {
        let is_sample = run.entries >= MIN_SAMPLE;
        let size = if is_sample { extrapolate(run.entries, run.range()) } else { total };
        runs.push(Weighted { run, size });
    }
    runs.sort_by_key(|weighted| weighted.run.range());
    runs
}

fn total_size(runs: &[Weighted<'_>]) -> f64 {
    runs.iter().map(|run| run.size).sum()
}

/// Returns the runs whose ranges contain a key, oldest first.
fn stack_at<'a>(layers: &[Vec<Weighted<'a>>], key: u128) -> Vec<Weighted<'a>> {
    let nearest = layers.iter().filter_map(|l| l.get(l.partition_point(|w| w.run.range().1 < key)));
    nearest.filter(|weighted| weighted.run.range().0 <= key).copied().collect()
}

/// Returns the consecutive runs of a stack that are due to be merged.
fn due<'a>(stack: &[Weighted<'a>], live_rows: u64) -> Option<Vec<Weighted<'a>>> {
    // Tombstones are never dropped, so the live rows alone would trigger merges too often.
    let needed = stack.first()?.size.max(live_rows as f64);
    let mut chosen = (total_size(stack) > MAX_COPIES * needed).then_some(stack);
    let mut rest = stack;
    while rest.len() >= FAN_IN {
        // A tier includes the smaller layers between its members.
        let largest = rest.iter().map(|run| run.size).fold(0.0, f64::max);
        let last = rest.iter().rposition(|run| run.size * TIER_RATIO >= largest)?;
        let tier;
        (tier, rest) = rest.split_at(last + 1);
        if tier.len() >= FAN_IN {
            chosen = Some(tier);
        }
    }
    chosen.map(|runs| runs[..runs.len().min(MAX_LAYERS)].to_vec())
}

/// Adds every run that overlaps the chosen ones and lies between them in order. If one were left
/// out, the output could hide its entries with older ones.
fn close_over(runs: &[IndexRun], chosen: &[Weighted<'_>]) -> Option<Vec<IndexRun>> {
    let orders = chosen.first()?.run.level_order..=chosen.last()?.run.level_order;
    let mut range = hull(chosen.iter().map(|weighted| weighted.run.range()));
    loop {
        let (first, last) = range;
        let inputs = runs
            .iter()
            .filter(|run| orders.contains(&run.level_order))
            .filter(|run| run.range().0 <= last && first <= run.range().1);
        range = hull(inputs.clone().map(IndexRun::range));
        if range == (first, last) {
            return Some(inputs.cloned().collect());
        }
    }
}

impl Limits {
    /// Returns the prefix length that divides a range into runs of the intended size.
    pub fn prefix_bits(&self, entries: u64, range: (u128, u128)) -> u32 {
        if entries <= self.run {
            return 0;
        }
        (extrapolate(entries, range) / self.run as f64).log2().ceil() as u32
    }

    /// Splits runs into those for background merges and those for commits.
    fn divide<'a>(&self, runs: &'a [IndexRun]) -> (&'a [IndexRun], &'a [IndexRun]) {
        let small = layers(runs).rev().take(MAX_LAYERS).take_while(|l| entries(l) < self.small);
        runs.split_at(runs.len() - small.map(<[IndexRun]>::len).sum::<usize>())
    }

    /// Returns the newest runs, which a commit merges with its `fresh` entries. A layer is included
    /// if it is at most twice the accumulated size, so layers grow geometrically.
    pub fn inline<'a>(&self, runs: &'a [IndexRun], fresh: u64) -> &'a [IndexRun] {
        let runs = self.divide(runs).1;
        let mut gathered = fresh;
        let mut start = runs.len();
        for layer in layers(runs).rev() {
            if entries(layer) > gathered.saturating_mul(2) {
                break;
            }
            gathered = gathered.saturating_add(entries(layer));
            start -= layer.len();
        }
        &runs[start..]
    }

    pub fn plan(&self, state: &BucketState) -> Option<MergePlan> {
        let sorted = of_kind(&state.index, false);
        let runs = self.divide(&sorted).0;
        // A run in format 1 has no range, so it is converted in one step, whatever its size.
        if let Some(run) = runs.iter().rfind(|run| !run.is_compact()) {
            return Some(self.merge(vec![run.clone()]));
        }
        let layers: Vec<&[IndexRun]> = layers(runs).collect();
        // Layers with a few keys may never overlap.
        let mut windows = layers.windows(FAN_IN);
        if let Some(tiny) = windows.find(|w| w.iter().all(|layer| entries(layer) < MIN_SAMPLE)) {
            return Some(self.merge(tiny.concat()));
        }
        let layers: Vec<_> = layers.into_iter().map(weigh).collect();
        // The smallest tier removes the most layers for its work.
        let chosen = runs
            .iter()
            .map(|run| u128::midpoint(run.range().0, run.range().1))
            .filter_map(|key| due(&stack_at(&layers, key), state.live_rows))
            .min_by(|a, b| total_size(a).total_cmp(&total_size(b)))?;
        let inputs = close_over(runs, &chosen)?;
        Some(self.split(&inputs).unwrap_or_else(|| self.merge(inputs)))
    }

    /// Chooses consecutive layers of range runs. None may hold more than half of their entries, so
    /// the layer of an entry at least doubles each time that it is rewritten.
    pub fn plan_ranges(&self, runs: &[IndexRun]) -> Option<MergePlan> {
        let runs = of_kind(runs, true);
        let layers: Vec<&[IndexRun]> = layers(&runs).collect();
        let total = |window: &[&[IndexRun]]| window.iter().map(|l| entries(l)).sum::<u64>();
        let is_tier = |window: &&[&[IndexRun]]| {
            let total = total(window);
            window.iter().all(|layer| entries(layer) * 2 <= total)
        };
        let is_urgent = |window: &&[&[IndexRun]]| {
            let newest = Ordinals::of_runs(window[FAN_IN - 1]);
            total(window) < self.small * FAN_IN as u64
                || window.iter().all(|layer| Ordinals::of_runs(layer).overlaps(newest))
        };
        let windows = layers.windows(FAN_IN).filter(is_urgent);
        let windows = windows.chain(layers.windows(DISJOINT_FAN_IN)).filter(is_tier);
        let chosen = windows.min_by_key(|window| total(window))?;
        Some(MergePlan { inputs: chosen.concat(), prefix_bits: 0 })
    }

    fn merge(&self, inputs: Vec<IndexRun>) -> MergePlan {
        let range = hull(inputs.iter().map(IndexRun::range));
        MergePlan { prefix_bits: self.prefix_bits(entries(&inputs), range), inputs }
    }

    /// If the inputs exceed one step, splits the widest, which connects the others.
    fn split(&self, inputs: &[IndexRun]) -> Option<MergePlan> {
        let steps = entries(inputs).div_ceil(self.step);
        let widest = inputs.iter().min_by_key(|run| shared_bits(run))?;
        (steps > 1 && widest.entries > 1).then(|| MergePlan {
            inputs: vec![widest.clone()],
            prefix_bits: shared_bits(widest) + steps.next_power_of_two().ilog2(),
        })
    }
}
