//! Bounds a sample, so that the samples of different files stay comparable.

pub(super) fn keep_smallest<T: Ord>(sample: &mut Vec<T>, size: usize) {
    sample.sort_unstable();
    sample.dedup();
    sample.truncate(size);
    sample.shrink_to_fit();
}
