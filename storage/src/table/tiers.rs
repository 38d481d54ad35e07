//! Size-tiered selection of files to combine. A file is rewritten only with others that total at
//! least half its size. Each rewrite therefore grows it by at least 1.5 times, and each byte is
//! rewritten O(log n) times.

use std::ops::Range;

/// Files of at least this size are not rewritten.
pub const LARGE: u64 = 64 << 20;
/// Number of small files tolerated without a rewrite.
pub const MANY: usize = 8;
/// Maximum inputs per rewrite, which bounds the work of `apply`.
pub const MAX_INPUTS: usize = 256;
/// Minimum number of files worth combining into a `LARGE` one.
const MIN_FULL_GROUP: usize = 4;

/// Whether the largest of some files may be written again with the others.
fn is_fair(largest: u64, total: u64) -> bool {
    largest <= 2 * (total - largest)
}

/// Returns ranges of adjacent files to combine, preserving their order.
pub fn stretches(sizes: &[u64]) -> Vec<Range<usize>> {
    let mut out = Vec::new();
    let mut first = 0;
    let mut total = 0;
    for (i, size) in sizes.iter().enumerate() {
        if *size >= LARGE {
            select_balanced(sizes, first..i, &mut out);
            first = i + 1;
            total = 0;
            continue;
        }
        total += size;
        let n = i + 1 - first;
        if total >= LARGE {
            // The output will be large, so this is the final rewrite.
            if n >= MIN_FULL_GROUP {
                out.push(first..i + 1);
            }
            first = i + 1;
            total = 0;
        } else if n == MAX_INPUTS {
            select_balanced(sizes, first..i + 1, &mut out);
            first = i + 1;
            total = 0;
        }
    }
    select_balanced(sizes, first..sizes.len(), &mut out);
    out
}

/// Selects a range of more than `MANY` files, splitting it around any file that dominates it.
fn select_balanced(sizes: &[u64], all: Range<usize>, out: &mut Vec<Range<usize>>) {
    let from = out.len();
    let mut rest = vec![all];
    while let Some(part) = rest.pop() {
        let sizes = sizes.get(part.clone()).unwrap_or_default();
        let largest = sizes
            .iter()
            .copied()
            .enumerate()
            .max_by_key(|(_, size)| *size)
            .filter(|_| sizes.len() > MANY);
        let Some((at, largest)) = largest else { continue };
        if is_fair(largest, sizes.iter().sum()) {
            out.push(part);
        } else {
            rest.extend([part.start + at + 1..part.end, part.start..part.start + at]);
        }
    }
    out[from..].sort_by_key(|r| r.start);
}

/// Returns how many of the smallest files to combine when order does not matter. Returns 0 if there
/// are few files or each dominates the smaller ones.
pub fn smallest(ascending: &[u64]) -> usize {
    if ascending.len() <= MANY {
        return 0;
    }
    let mut total = 0;
    let mut fair = 0;
    for (i, size) in ascending.iter().enumerate() {
        total += size;
        if i > 0 && is_fair(*size, total) {
            fair = i + 1;
        }
    }
    fair
}

#[cfg(test)]
mod tests {
    //! File counts stay low and write amplification is logarithmic.

    use proptest::prelude::*;

    use super::*;

    const KB: u64 = 1 << 10;

    fn one(stretch: std::ops::Range<usize>) -> Vec<std::ops::Range<usize>> {
        std::iter::once(stretch).collect()
    }

    /// A simulated table that receives one file at a time.
    #[derive(Debug, Default)]
    struct Grown {
        files: Vec<u64>,
        came: u64,
        written: u64,
        /// The peak number of small files.
        peak: usize,
    }

    impl Grown {
        fn come(&mut self, size: u64) {
            self.files.push(size);
            self.came += size;
        }

        fn in_order(&mut self) {
            for stretch in stretches(&self.files).into_iter().rev() {
                let size: u64 = self.files[stretch.clone()].iter().sum();
                assert!(stretch.len() > 1 && stretch.len() <= MAX_INPUTS && size < 2 * LARGE);
                self.written += size;
                self.files.splice(stretch, [size]);
            }
            self.seen();
        }

        fn by_size(&mut self) {
            self.files.sort_unstable();
            let small = self.files.iter().filter(|f| **f < LARGE).count();
            let n = smallest(&self.files[..small]);
            if n > 0 {
                let size: u64 = self.files.drain(..n).sum();
                self.written += size;
                self.files.push(size);
            }
            self.seen();
        }

        fn seen(&mut self) {
            self.peak = self.peak.max(self.files.iter().filter(|f| **f < LARGE).count());
        }

        /// Returns the write amplification bound: one write per 1.5-fold growth, plus a final one.
        fn limit(&self, smallest: u64) -> f64 {
            (self.came as f64 / smallest as f64).log(1.5) + 1.0
        }
    }

    proptest! {
        #[test]
        fn bytes_are_written_about_log_n_times_and_files_stay_few(
            sizes in prop::collection::vec(prop_oneof![8 => KB..20 * KB, 1 => KB..2_000 * KB], 1..2_000),
            every in 1usize..40,
        ) {
            let mut ordered = Grown::default();
            let mut sorted = Grown::default();
            for (i, size) in sizes.iter().enumerate() {
                ordered.come(*size);
                sorted.come(*size);
                sorted.by_size();
                if i % every == every - 1 {
                    ordered.in_order();
                }
            }
            prop_assert_eq!(ordered.files.iter().sum::<u64>(), ordered.came);
            prop_assert_eq!(sorted.files.iter().sum::<u64>(), sorted.came);
            for grown in [&ordered, &sorted] {
                prop_assert!(grown.written as f64 <= grown.limit(KB) * grown.came as f64, "{grown:?}");
            }
            // Each remaining file dominates the smaller ones, so their number is logarithmic.
            prop_assert!(sorted.peak <= MANY + 8, "{sorted:?}");
            prop_assert!(ordered.peak <= 40, "{ordered:?}");
        }
    }

    #[test]
    fn a_stream_of_a_day_leaves_few_small_files_and_is_written_ten_times() {
        let mut ordered = Grown::default();
        let mut sorted = Grown::default();
        for i in 0..43_200u64 {
            let size = (6 + i * 7_919 % 9) * KB;
            ordered.come(size);
            sorted.come(size);
            sorted.by_size();
            if i % 30 == 29 {
                ordered.in_order();
            }
        }
        for grown in [ordered, sorted] {
            assert!(grown.written < 10 * grown.came, "{} of {}", grown.written, grown.came);
            assert!(
                grown.files.len() < 24 && grown.peak <= 16,
                "{} at the end, {} at most",
                grown.files.len(),
                grown.peak
            );
        }
    }

    #[test]
    fn small_groups_and_dominant_files_are_not_rewritten() {
        assert!(stretches(&[KB; MANY]).is_empty());
        assert_eq!(stretches(&[KB; MANY + 1]), one(0..MANY + 1));
        let mut sizes = [KB; 20];
        sizes[9] = 1_000 * KB;
        assert_eq!(stretches(&sizes), [0..9, 10..20]);
        assert_eq!(stretches(&sizes[1..]), one(9..19), "the first eight are too few");
        sizes[9] = LARGE;
        assert_eq!(stretches(&sizes), [0..9, 10..20]);
        assert_eq!(smallest(&[KB; MANY]), 0);
        assert_eq!(smallest(&[KB; MANY + 1]), MANY + 1);
        let mut ascending = [KB; 10];
        ascending[9] = 1_000 * KB;
        assert_eq!(smallest(&ascending), 9);
    }

    #[test]
    fn full_groups_are_rewritten_only_with_enough_files() {
        assert_eq!(stretches(&[LARGE / 4; 9]), [0..4, 4..8]);
        assert!(stretches(&[LARGE / 2; 9]).is_empty(), "half as large is large enough");
        assert_eq!(
            stretches(&vec![KB; MAX_INPUTS + 20]),
            [0..MAX_INPUTS, MAX_INPUTS..MAX_INPUTS + 20]
        );
    }
}
