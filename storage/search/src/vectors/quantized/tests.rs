//! Compares cell pruning with an exact scan.
#![expect(clippy::unwrap_used, reason = "tests")]

use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};

use super::*;
use crate::vectors::unit;

const WIDTH: usize = 32;

/// Searches two segments with `subjects` clusters. Returns the recall at `limit` and the fraction
/// of cells scanned. `is_live` receives the clusters of the query and of a vector.
fn found_and_read(subjects: usize, limit: usize, is_live: fn(usize, usize) -> bool) -> (f32, f32) {
    let mut random = StdRng::seed_from_u64(1);
    let mut some = |count: usize| (0..count).map(|_| random.random_range(-1.0..1.0)).collect();
    let centres: Vec<f32> = some(subjects * WIDTH);
    let spread: Vec<f32> = some(4_126 * WIDTH);
    let sums: Vec<f32> =
        spread.iter().zip(centres.iter().cycle()).map(|(x, c)| c + x / 2.0).collect();
    let all: Vec<f32> = sums.chunks(WIDTH).flat_map(|x| unit(x.to_vec()).unwrap()).collect();
    let (stored, queries) = all.split_at(2 * MIN_PARTITIONED * WIDTH);
    let dir = tempfile::tempdir().unwrap();
    let (older, newer) = stored.split_at(MIN_PARTITIONED * WIDTH);
    let older = Quantized::new(dir.path(), older, WIDTH, None).unwrap();
    let newer = Quantized::new(dir.path(), newer, WIDTH, older.cells().cloned()).unwrap();
    let cells = older.cells().unwrap();
    assert!(Arc::ptr_eq(cells, newer.cells().unwrap()));
    let mut recalled = 0;
    let mut read = 0;
    for (query, number) in queries.chunks(WIDTH).zip(2 * MIN_PARTITIONED..) {
        let live: Vec<_> =
            (0..2 * MIN_PARTITIONED).map(|at| is_live(number % subjects, at % subjects)).collect();
        let mut best = Candidates::new(limit + limit / 8 + 8);
        scan(
            &[(&older, &live[..MIN_PARTITIONED]), (&newer, &live[MIN_PARTITIONED..])],
            query,
            &mut best,
        );
        let borders = cells.borders(query).into_iter();
        read += borders.filter(|border| newer.reach.includes(*border, best.bound)).count();
        let fits = stored.chunks(WIDTH).map(|vector| dot_f32(query, vector));
        let mut exact: Vec<_> = fits.zip(0..).filter(|(_, at)| live[*at]).collect();
        exact.sort_by(|a, b| b.0.total_cmp(&a.0));
        let places = best.into_places();
        let is_found = |at: usize| {
            places.contains(&((at / MIN_PARTITIONED) as u32, (at % MIN_PARTITIONED) as u32))
        };
        recalled += exact[..limit].iter().filter(|(_, at)| is_found(*at)).count();
    }
    (recalled as f32 / (30 * limit) as f32, read as f32 / (30 * cells.count()) as f32)
}

#[test]
fn cells_prune_clustered_data_without_losing_recall() {
    let (recall, read) = found_and_read(31, 10, |_, _| true);
    assert!(recall >= 0.99 && read < 0.25, "{recall} found, {read} read");
}

#[test]
fn neighbours_are_found_outside_the_query_cluster() {
    let cases = [
        ("unclustered", found_and_read(1, 10, |_, _| true)),
        ("query cluster filtered out", found_and_read(31, 10, |subject, of| subject != of)),
        ("only two other clusters", found_and_read(31, 10, |subject, of| subject != of && of < 2)),
        ("limit exceeds the cluster size", found_and_read(31, 200, |_, _| true)),
    ];
    for (case, (recall, _)) in cases {
        assert!(recall >= 0.99, "{case}: {recall}");
    }
}
