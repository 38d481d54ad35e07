//! Stores a segment's vectors at three precisions. One bit per dimension prunes most vectors, one
//! byte per dimension ranks the rest, and the exact values on disk rerank the best.
//!
//! The bits are signs after a random rotation, so the Hamming distance estimates the angle with a
//! known error. A vector is pruned only if it is too far even allowing for that error, so difficult
//! data costs time instead of recall. A scan reads the first 256 bits of every vector in the nearby
//! cells, and the remaining bits only for the survivors.
//!
//! The distance to a cell boundary is a lower bound for the vectors in that cell, but a loose one
//! in high dimensions. Each segment calibrates the bound on its own vectors, so unclustered data
//! scans more cells and keeps its recall.

use std::collections::BinaryHeap;
use std::f32::consts::PI;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use arrow_buffer::ToByteSlice as _;
use lakewright_storage::error::Result;
use lance_linalg::distance::dot_f32;
use lance_linalg::distance::dot_u8::dot_u8;
use xxhash_rust::xxh3::xxh3_64;

use super::cells::Cells;
use crate::flat::FlatFile;

/// The allowed overestimate of an angle in standard deviations. `FIRST_MARGIN` applies to the
/// prefix.
const MARGIN: f32 = 2.5;
const FIRST_MARGIN: f32 = 3.0;
/// The length of the prefix that is read for every vector, in 64-bit words.
const FIRST: usize = 4;
/// Rounds of sign flips and Hadamard transforms that make one rotation.
const ROUNDS: usize = 3;
/// Vectors compared per block, sized for the L1 cache.
const BLOCK: usize = 128;
/// The zero point of byte quantization.
const ZERO: i64 = 128;
/// The number of sample queries used to calibrate the reach.
const TRIALS: usize = 64;
const NEIGHBOURS: usize = 10;
/// One in this many sampled neighbours may exceed the calibrated reach.
const OUTLIERS: usize = 200;
/// The safety factor for the calibrated reach.
const REACH_MARGIN: f32 = 1.2;
const MIN_REACH: f32 = 0.25;
/// A segment with fewer vectors has a single cell.
const MIN_PARTITIONED: usize = 2_048;
/// Bytes to prefetch per list. The hardware prefetcher handles the rest.
const PREFETCHED: usize = 2_048;
const CACHE_LINE: usize = 64;

/// Runs `work` with AVX2 and POPCNT if available. Only inlined code uses them.
fn with_simd(work: impl FnOnce()) {
    #[cfg(target_arch = "x86_64")]
    if let Some(simd) = pulp::x86::V3::try_new() {
        return simd.vectorize(work);
    }
    work();
}

/// Prefetches the start of a slice.
#[inline(always)]
fn prefetch<T>(values: &[T]) {
    #[cfg(target_arch = "x86_64")]
    if let Some(sse) = pulp::core_arch::x86::Sse::try_new() {
        let first = values.as_ptr().cast::<i8>();
        for at in (0..size_of_val(values).min(PREFETCHED)).step_by(CACHE_LINE) {
            sse._mm_prefetch::<{ std::arch::x86_64::_MM_HINT_T0 }>(first.wrapping_add(at));
        }
    }
    #[cfg(not(target_arch = "x86_64"))]
    let _ = (values, PREFETCHED, CACHE_LINE);
}

/// The nearest vectors found so far, across all segments.
pub struct Candidates {
    /// The squared distance as order-preserving bits, the segment and the position.
    heap: BinaryHeap<(u32, u32, u32)>,
    limit: usize,
    /// The squared distance beyond which vectors are pruned.
    bound: f32,
}

impl Candidates {
    pub fn new(limit: usize) -> Self {
        Self { heap: BinaryHeap::with_capacity(limit + 1), limit, bound: f32::INFINITY }
    }

    fn offer(&mut self, distance: f32, segment: u32, at: u32) {
        if distance >= self.bound {
            return;
        }
        self.heap.push((distance.abs().to_bits(), segment, at));
        if self.heap.len() > self.limit {
            self.heap.pop();
            self.bound = self.heap.peek().map_or(0.0, |worst| f32::from_bits(worst.0));
        }
    }

    /// Returns the sorted (segment, position) pairs.
    pub fn into_places(self) -> Vec<(u32, u32)> {
        let mut places: Vec<_> = self.heap.into_iter().map(|(_, of, at)| (of, at)).collect();
        places.sort_unstable();
        places
    }
}

/// The dequantization parameters of a vector.
#[derive(Clone, Copy, Debug, Default)]
struct Scale {
    step: f32,
    sum: u32,
}

/// The quantized residual of a vector from the segment's mean.
#[derive(Default)]
struct Code {
    rotated: Vec<f32>,
    signs: Vec<u64>,
    bytes: Vec<u8>,
    scale: Scale,
    length: f32,
}

impl Code {
    fn set(&mut self, vector: &[f32], centre: &[f32], flips: &[f32]) {
        with_simd(
            #[inline(always)]
            || self.set_inlined(vector, centre, flips),
        );
    }

    #[inline(always)]
    fn set_inlined(&mut self, vector: &[f32], centre: &[f32], flips: &[f32]) {
        let rest = &mut self.rotated;
        rest.clear();
        rest.extend(vector.iter().zip(centre).map(|(x, c)| x - c));
        self.length = dot_f32(rest, rest).sqrt();
        let step = rest.iter().fold(f32::EPSILON, |limit, x| limit.max(x.abs())) / 127.0;
        self.bytes.clear();
        self.bytes.extend(rest.iter().map(|x| (x / step + ZERO as f32 + 0.5) as u8));
        self.scale = Scale { step, sum: self.bytes.iter().copied().map(u32::from).sum() };
        rest.resize(flips.len() / ROUNDS, 0.0);
        for flips in flips.chunks_exact(rest.len()) {
            rest.iter_mut().zip(flips).for_each(|(x, flip)| *x *= flip);
            hadamard(rest);
        }
        let word =
            |some: &[f32; 64]| some.iter().fold(0, |word, x| word << 1 | u64::from(*x > 0.0));
        self.signs.clear();
        self.signs.extend(rest.as_chunks().0.iter().map(word));
    }

    /// Returns the prefix and the remaining sign bits.
    fn signs(&self) -> ([u64; FIRST], &[[u64; FIRST]]) {
        let parts = self.signs.as_chunks().0;
        (parts[0], &parts[1..])
    }
}

/// Applies the Walsh-Hadamard transform, unscaled because only the signs are used.
#[inline(always)]
fn hadamard(numbers: &mut [f32]) {
    // The first two stages are too narrow for SIMD.
    for [a, b, c, d] in numbers.as_chunks_mut().0 {
        let ab = *a + *b;
        let a_b = *a - *b;
        let cd = *c + *d;
        let c_d = *c - *d;
        *a = ab + cd;
        *b = a_b + c_d;
        *c = ab - cd;
        *d = a_b - c_d;
    }
    let mut half = 4;
    while half < numbers.len() {
        for pair in numbers.chunks_exact_mut(2 * half) {
            let (low, high) = pair.split_at_mut(half);
            low.iter_mut().zip(high).for_each(|(a, b)| (*a, *b) = (*a + *b, *a - *b));
        }
        half *= 2;
    }
}

#[inline(always)]
fn hamming_distance(code: &[u64; FIRST], other: &[u64; FIRST]) -> u32 {
    code.iter().zip(other).map(|(a, b)| (a ^ b).count_ones()).sum()
}

/// Returns the error margin of an angle estimate, as a fraction of `bits`.
fn error(margin: f32, bits: usize) -> f32 {
    margin * 0.5 / (bits as f32).sqrt()
}

/// Returns the maximum prefix Hamming distance of a vector within `bound` of the query. `query` is
/// the query's norm, and `lengths` is the range of the vector's norm.
fn max_hamming_distance(query: f32, lengths: (f32, f32), bound: f32) -> u32 {
    let beyond = query * query - bound;
    // The norm that permits the widest angle.
    let length = beyond.max(0.0).sqrt().max(lengths.0).min(lengths.1);
    let cosine = (beyond + length * length) / (2.0 * query * length);
    // NaN, as from a zero norm, must not prune anything.
    let angle = if cosine > -1.0 { cosine.min(1.0).acos() } else { PI };
    ((angle / PI + error(FIRST_MARGIN, 64 * FIRST)) * (64 * FIRST) as f32) as u32
}

/// A segment's calibration for cell pruning.
#[derive(Clone, Copy, Default)]
struct Reach {
    /// The largest ratio of boundary distance to neighbour distance.
    part: f32,
    /// The squared distance up to which the ratio is valid.
    within: f32,
}

impl Reach {
    /// Returns whether a cell at distance `border` may have a vector within the squared distance
    /// `bound`. Filtered or large searches can exceed the calibrated range, and then use the
    /// boundary distance alone.
    fn includes(self, border: f32, bound: f32) -> bool {
        let part = if bound < self.within { self.part } else { 1.0 };
        (border / part).powi(2) < bound
    }
}

/// The vectors of one cell.
struct Members {
    /// The range of their codes.
    codes: Range<usize>,
    /// Their minimum and maximum norm.
    lengths: (f32, f32),
}

/// The quantized vectors of a segment, grouped by cell.
pub struct Quantized {
    exact: FlatFile,
    cells: Option<Arc<Cells>>,
    reach: Reach,
    members: Vec<Members>,
    /// The segment position of each code.
    places: Vec<u32>,
    /// The mean vector. It is subtracted because many models' vectors share a large common
    /// component.
    centre: Vec<f32>,
    flips: Vec<f32>,
    /// The largest plausible cosine for each Hamming distance.
    cosines: Vec<f32>,
    /// The sign prefix of each vector. `others` holds the remaining bits.
    first: Vec<[u64; FIRST]>,
    others: Vec<[u64; FIRST]>,
    bytes: Vec<u8>,
    scales: Vec<Scale>,
    lengths: Vec<f32>,
}

impl Quantized {
    /// Quantizes vectors of `width` dimensions and writes the exact values to `dir`. Reuses the
    /// cells of another segment if `known` is given. This call blocks.
    pub fn new(
        dir: &Path,
        numbers: &[f32],
        width: usize,
        previous_cells: Option<Arc<Cells>>,
    ) -> Result<Self> {
        let count = numbers.len() / width;
        let bits = width.next_power_of_two().max(64 * FIRST);
        let mut centre = vec![0.0; width];
        for vector in numbers.chunks_exact(width) {
            centre.iter_mut().zip(vector).for_each(|(mean, x)| *mean += x / count as f32);
        }
        let flip = |n: usize| if xxh3_64(&n.to_le_bytes()) & 1 == 0 { 1.0 } else { -1.0 };
        let error = error(MARGIN, bits);
        let cosine = |differ: usize| (PI * (differ as f32 / bits as f32 - error).max(0.0)).cos();
        let reusable = previous_cells.filter(|cells| cells.width() == width);
        let new_cells = || Arc::new(Cells::new(numbers, width));
        let cells = (count >= MIN_PARTITIONED).then(|| reusable.unwrap_or_else(new_cells));
        let homes = cells.as_ref().map_or_else(|| vec![0; count], |cells| cells.homes(numbers));
        let mut places: Vec<u32> = (0..count as u32).collect();
        places.sort_by_key(|place| homes[*place as usize]);
        let mut all = Self {
            members: Vec::new(),
            cells,
            reach: Reach::default(),
            places,
            exact: FlatFile::write(dir, [numbers.to_byte_slice()])?,
            centre,
            flips: (0..ROUNDS * bits).map(flip).collect(),
            cosines: (0..=bits).map(cosine).collect(),
            first: Vec::with_capacity(count),
            others: Vec::with_capacity(count * (bits / 64 / FIRST - 1)),
            bytes: Vec::with_capacity(numbers.len()),
            scales: Vec::with_capacity(count),
            lengths: Vec::with_capacity(count),
        };
        let mut code = Code::default();
        for place in &all.places {
            code.set(&numbers[*place as usize * width..][..width], &all.centre, &all.flips);
            let (first, others) = code.signs();
            all.first.push(first);
            all.others.extend(others);
            all.bytes.extend(&code.bytes);
            all.scales.push(code.scale);
            all.lengths.push(code.length);
        }
        let widen = |(least, limit): (f32, f32), x: &f32| (least.min(*x), limit.max(*x));
        let first = |cell| all.places.partition_point(|place| homes[*place as usize] < cell);
        let cells = all.cells.as_ref().map_or(1, |cells| cells.count());
        for codes in (0..cells).map(|cell| first(cell)..first(cell + 1)) {
            let lengths = all.lengths[codes.clone()].iter().fold((f32::MAX, 0.0), widen);
            all.members.push(Members { codes, lengths });
        }
        if let Some(cells) = &all.cells {
            all.reach = all.measure_reach(cells, numbers, &homes);
        }
        Ok(all)
    }

    /// Calibrates the reach by searching for a sample of the segment's own vectors.
    fn measure_reach(&self, cells: &Cells, numbers: &[f32], homes: &[usize]) -> Reach {
        let width = self.width();
        let live = vec![true; homes.len()];
        let mut parts = Vec::new();
        let mut bounds = Vec::new();
        for trial in 0..TRIALS as u64 {
            let place = (xxh3_64(&trial.to_le_bytes()) % homes.len() as u64) as usize;
            let query = &numbers[place * width..][..width];
            let mut best = Candidates::new(NEIGHBOURS);
            scan(&[(self, &live)], query, &mut best);
            let borders = cells.borders(query);
            let bound = best.bound.max(f32::EPSILON).sqrt();
            parts.extend(best.heap.iter().map(|(.., at)| borders[homes[*at as usize]] / bound));
            bounds.push(best.bound);
        }
        parts.sort_unstable_by(|a, b| b.total_cmp(a));
        bounds.sort_unstable_by(|a, b| b.total_cmp(a));
        let part = parts.get(parts.len() / OUTLIERS).map_or(1.0, |part| part * REACH_MARGIN);
        // Ignore outliers whose neighbours are distant.
        Reach { part: part.clamp(MIN_REACH, 1.0), within: bounds[TRIALS / 8] }
    }

    /// Returns the number of dimensions.
    pub fn width(&self) -> usize {
        self.centre.len()
    }

    /// Returns the memory usage in bytes.
    pub fn memory(&self) -> usize {
        let per_vector = size_of::<[u64; FIRST]>() + size_of::<(Scale, f32, u32)>();
        let lists = size_of_val(self.others.as_slice()) + size_of_val(self.flips.as_slice());
        self.bytes.len()
            + self.lengths.len() * per_vector
            + lists
            + self.cells.as_ref().map_or(0, |cells| cells.memory())
    }

    /// Returns the cells, or `None` for a small segment.
    pub fn cells(&self) -> Option<&Arc<Cells>> {
        self.cells.as_ref()
    }

    /// Prefetches a cell. Cells are small, so memory latency would otherwise dominate.
    fn prefetch(&self, cell: usize) {
        let Range { start, end } = self.members[cell].codes;
        let per_vector = self.others.len() / self.first.len().max(1);
        prefetch(&self.first[start..end]);
        prefetch(&self.others[start * per_vector..end * per_vector]);
        prefetch(&self.lengths[start..end]);
    }

    #[inline(always)]
    fn scan_cell(
        &self,
        code: &Code,
        cell: &Members,
        live: &[bool],
        segment: u32,
        best: &mut Candidates,
    ) {
        let square = code.length * code.length;
        let twice = 2.0 * code.length;
        let (first, others) = code.signs();
        let mut left = [(0, 0); BLOCK];
        let blocks = self.first[cell.codes.clone()].chunks(BLOCK);
        for (signs, begin) in blocks.zip(cell.codes.clone().step_by(BLOCK)) {
            let limit = max_hamming_distance(code.length, cell.lengths, best.bound);
            let mut count = 0;
            // These two loops are branch-free to avoid mispredictions.
            for (signs, at) in signs.iter().zip(begin as u32..) {
                let differ = hamming_distance(signs, &first);
                left[count % BLOCK] = (at, differ);
                count += usize::from(differ <= limit);
            }
            for (at, differ) in &mut left[..count] {
                for (stored, other) in self.others[*at as usize * others.len()..].iter().zip(others)
                {
                    *differ += hamming_distance(stored, other);
                }
            }
            for (at, differ) in left[..count].iter().map(|(at, bits)| (*at as usize, *bits)) {
                let length = self.lengths[at];
                let at_least = square + length * (length - twice * self.cosines[differ as usize]);
                if at_least < best.bound && live[self.places[at] as usize] {
                    let distance = square + length * length - 2.0 * self.dot(code, at);
                    best.offer(distance.max(0.0), segment, self.places[at]);
                }
            }
        }
    }

    fn dot(&self, code: &Code, at: usize) -> f32 {
        let width = self.width();
        let scale = self.scales[at];
        let shifted = i64::from(dot_u8(&code.bytes, &self.bytes[at * width..][..width]));
        let shift = ZERO * (i64::from(code.scale.sum + scale.sum) - ZERO * width as i64);
        (shifted - shift) as f32 * code.scale.step * scale.step
    }

    /// Appends the exact vectors at these positions. This call blocks.
    pub fn read(&self, places: impl IntoIterator<Item = u32>, out: &mut Vec<f32>) -> Result<()> {
        let mut file = self.exact.open()?;
        let size = size_of_val(self.centre.as_slice());
        for at in places {
            let bytes = file.read(at as usize * size, size)?;
            out.extend(bytes.as_chunks().0.iter().copied().map(f32::from_ne_bytes));
        }
        Ok(())
    }
}

/// Adds the nearest live vectors of the segments to `best`. `query` must have the same dimensions.
pub fn scan(segments: &[(&Quantized, &[bool])], query: &[f32], best: &mut Candidates) {
    let mut groups: Vec<(Option<&Arc<Cells>>, Vec<_>)> = Vec::new();
    for ((segment, live), number) in segments.iter().zip(0..) {
        let mut code = Code::default();
        code.set(query, &segment.centre, &segment.flips);
        let cells = segment.cells();
        let member = (segment, code, live, number);
        match groups.iter_mut().find(|(of, _)| of.map(Arc::as_ptr) == cells.map(Arc::as_ptr)) {
            Some((_, members)) => members.push(member),
            None => groups.push((cells, vec![member])),
        }
    }
    for (cells, group) in groups {
        let borders = cells.map_or_else(|| vec![0.0], |cells| cells.borders(query));
        let mut nearest_first: Vec<(f32, usize)> = borders.into_iter().zip(0..).collect();
        nearest_first.sort_unstable_by(|a, b| a.0.total_cmp(&b.0));
        for (at, &(border, cell)) in nearest_first.iter().enumerate() {
            for (segment, code, live, number) in &group {
                let is_near = |border| segment.reach.includes(border, best.bound);
                if let Some((_, next)) = nearest_first.get(at + 1).filter(|next| is_near(next.0)) {
                    segment.prefetch(*next);
                }
                if is_near(border) {
                    with_simd(
                        #[inline(always)]
                        || segment.scan_cell(code, &segment.members[cell], live, *number, best),
                    );
                }
            }
        }
    }
}

#[cfg(test)]
mod tests;
