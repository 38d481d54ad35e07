//! Spherical k-means with stable cluster numbers. Lance's k-means balances sizes and moves the
//! centres of small clusters, which suits an index but not a report.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use lakewright_search::vectors::{add, dot, unit};
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// The number of random restarts, followed by the iteration limit for each.
const STARTS: u64 = 4;
const ROUNDS: usize = 25;
/// New clusters replace the previous ones if their loss is below this fraction of the old loss.
const MUCH_BETTER: f32 = 0.95;

/// Cluster centres by number, with `None` for an empty cluster.
pub type Centres = Vec<Option<Vec<f32>>>;

/// Returns a point's nearest cluster and the cosine similarity to its centre.
pub fn nearest(centres: &Centres, point: &[f32]) -> Option<(usize, f32)> {
    let all = centres.iter().enumerate().filter_map(|(n, c)| Some((n, dot(c.as_ref()?, point))));
    all.max_by(|a, b| a.1.total_cmp(&b.1))
}

struct Fit {
    centres: Centres,
    groups: Vec<Option<usize>>,
    loss: f32,
}

/// Computes up to `count` centres for unit vectors. `before` holds each point's previous cluster.
pub fn centres(points: &[Vec<f32>], before: &[Option<usize>], count: usize, seed: u64) -> Centres {
    let kept = fit(points, means(points, before, count), seed);
    let fresh = (1..=STARTS).map(|n| fit(points, vec![None; count], seed.wrapping_add(n << 32)));
    let bar = if before.iter().any(Option::is_some) { MUCH_BETTER } else { 1.0 };
    match fresh.min_by(|a, b| a.loss.total_cmp(&b.loss)) {
        Some(fresh) if fresh.loss < kept.loss * bar => renumbered(fresh, before),
        _ => kept.centres,
    }
}

fn means(points: &[Vec<f32>], groups: &[Option<usize>], count: usize) -> Centres {
    let mut sums = vec![Vec::new(); count];
    for (point, group) in points.iter().zip(groups) {
        if let Some(sum) = group.and_then(|group| sums.get_mut(group)) {
            add(sum, point);
        }
    }
    sums.into_iter().map(unit).collect()
}

fn distance(cosine: f32) -> f32 {
    // Equal points must have zero distance despite rounding.
    (1.0 - 1e-5 - cosine).max(0.0)
}

/// Initializes the missing centres with k-means++.
fn fill(points: &[Vec<f32>], centres: &mut Centres, seed: u64) {
    let far = |point: &Vec<f32>| distance(nearest(centres, point).map_or(-1.0, |(_, c)| c));
    let mut weights: Vec<f32> = points.iter().map(far).collect();
    for (centre, number) in centres.iter_mut().zip(0u64..).filter(|(c, _)| c.is_none()) {
        // Use a hash, because random generators can change between library versions.
        let share = xxh3_64_with_seed(&number.to_le_bytes(), seed) as f64 / u64::MAX as f64;
        let mut left = share * weights.iter().copied().map(f64::from).sum::<f64>();
        let chosen = weights.iter().position(|weight| {
            left -= f64::from(*weight);
            left < 0.0
        });
        let Some(chosen) = chosen.map(|at| &points[at]) else { return };
        weights.iter_mut().zip(points).for_each(|(w, p)| *w = w.min(distance(dot(p, chosen))));
        *centre = Some(chosen.clone());
    }
}

fn fit(points: &[Vec<f32>], mut centres: Centres, seed: u64) -> Fit {
    fill(points, &mut centres, seed);
    let mut fit = Fit { centres, groups: Vec::new(), loss: 0.0 };
    for _ in 0..ROUNDS {
        let assignments: Vec<_> = points.iter().map(|point| nearest(&fit.centres, point)).collect();
        let groups: Vec<_> =
            assignments.iter().map(|assignment| assignment.map(|(group, _)| group)).collect();
        fit.loss = assignments.iter().flatten().map(|(_, cosine)| distance(*cosine)).sum();
        if groups == fit.groups {
            break;
        }
        fit.centres = means(points, &groups, fit.centres.len());
        fit.groups = groups;
    }
    fit
}

/// Gives each cluster the number of the previous cluster with which it shares the most members.
fn renumbered(mut fit: Fit, before: &[Option<usize>]) -> Centres {
    let mut shared: BTreeMap<(usize, usize), usize> = BTreeMap::new();
    for pair in fit.groups.iter().zip(before).filter_map(|(new, old)| new.zip(*old)) {
        *shared.entry(pair).or_default() += 1;
    }
    let mut shared: Vec<_> = shared.into_iter().collect();
    shared.sort_by_key(|(_, members)| Reverse(*members));
    let mut centres = vec![None; fit.centres.len()];
    for ((new, old), _) in shared {
        if let Some(free @ None) = centres.get_mut(old) {
            *free = fit.centres[new].take();
        }
    }
    let mut others = fit.centres.into_iter().flatten();
    centres.into_iter().map(|centre| centre.or_else(|| others.next())).collect()
}

#[cfg(test)]
mod tests {
    //! Points around three axes.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn groups(before: &[Option<usize>], count: usize, noise: f32) -> Vec<usize> {
        let point = |n: usize| {
            let mut point = vec![0.0, 0.0, 0.0, noise * (n as f32).sin()];
            point[n % 3] = 1.0;
            unit(point).unwrap()
        };
        let points: Vec<_> = (0..30).map(point).collect();
        let centres = centres(&points, before, count, 7);
        points.iter().map(|point| nearest(&centres, point).unwrap().0).collect()
    }

    #[test]
    fn cluster_numbers_are_stable_as_members_are_added() {
        for numbers in [[0, 1, 2], [2, 0, 1], [1, 0, 2]] {
            assert_eq!(groups(&numbers.map(Some), 3, 0.2), numbers.repeat(10));
        }
    }

    #[test]
    fn poor_previous_clusters_are_replaced() {
        // The first axis was split, and the two others shared a group.
        let group =
            |n: usize| if n.is_multiple_of(3) { usize::from((n as f32).sin() > 0.0) } else { 2 };
        let labels = groups(&(0..30).map(|n| Some(group(n))).collect::<Vec<_>>(), 3, 0.2);
        assert_eq!(labels, labels[..3].repeat(10));
        assert!(labels[0] < 2 && labels[1] != labels[2] && labels[1..3].contains(&2), "{labels:?}");
    }

    #[test]
    fn identical_points_stay_in_one_cluster() {
        let labels = groups(&[], 8, 0.0);
        assert_eq!(labels, labels[..3].repeat(10));
        assert!(labels.iter().all(|group| *group < 3), "{labels:?}");
    }
}
