//! The vectors of one segment at three precisions. One bit a dimension rules most of them out, one
//! byte a dimension ranks the rest, and the exact numbers on disk order the best.
//!
//! The bits are signs after a random rotation, so the share of bits in which two vectors differ
//! estimates their angle, with a known error. A vector is ruled out only if it is too far even with
//! that error. Hard data therefore costs time, and not recall.

use std::collections::BinaryHeap;
use std::f32::consts::PI;
use std::path::Path;

use arrow_buffer::ToByteSlice as _;
use lance_linalg::distance::dot_f32;
use lance_linalg::distance::dot_u8::dot_u8;
use lance_linalg::distance::hamming::hamming_batch_u64;
use xxhash_rust::xxh3::xxh3_64;

use crate::error::Result;
use crate::search::flat::FlatFile;

/// Standard deviations by which an estimated angle may be too wide.
const MARGIN: f32 = 2.5;
/// Rounds of sign flips and Hadamard transforms that make one rotation.
const ROUNDS: usize = 3;
/// Vectors whose bits are compared at once, within the first-level cache.
const BLOCK: usize = 512;
/// The byte that stands for 0.
const ZERO: i64 = 128;

/// The nearest vectors so far, of all segments.
pub struct Candidates {
    /// The bits of the squared distance, which order as it does; the segment; the place there.
    heap: BinaryHeap<(u32, u32, u32)>,
    most: usize,
    /// Nothing farther than this is of interest.
    bound: f32,
}

impl Candidates {
    pub fn new(most: usize) -> Self {
        Self { heap: BinaryHeap::with_capacity(most + 1), most, bound: f32::INFINITY }
    }

    fn offer(&mut self, distance: f32, segment: u32, at: usize) {
        if distance >= self.bound {
            return;
        }
        self.heap.push((distance.abs().to_bits(), segment, at as u32));
        if self.heap.len() > self.most {
            self.heap.pop();
            self.bound = self.heap.peek().map_or(0.0, |worst| f32::from_bits(worst.0));
        }
    }

    /// Segments and places, sorted.
    pub fn into_places(self) -> Vec<(u32, u32)> {
        let mut places: Vec<_> = self.heap.into_iter().map(|(_, of, at)| (of, at)).collect();
        places.sort_unstable();
        places
    }
}

/// What turns the bytes of a vector back into numbers.
#[derive(Clone, Copy, Debug, Default)]
struct Scale {
    step: f32,
    sum: u32,
}

/// One vector's difference from the centre, encoded.
#[derive(Default)]
struct Code {
    rotated: Vec<f32>,
    bytes: Vec<u8>,
    scale: Scale,
    length: f32,
}

impl Code {
    fn set(&mut self, vector: &[f32], centre: &[f32], flips: &[f32]) {
        let rest = &mut self.rotated;
        rest.clear();
        rest.extend(vector.iter().zip(centre).map(|(x, c)| x - c));
        self.length = dot_f32(rest, rest).sqrt();
        let step = rest.iter().fold(f32::EPSILON, |most, x| most.max(x.abs())) / 127.0;
        self.bytes.clear();
        self.bytes.extend(rest.iter().map(|x| (x / step + ZERO as f32 + 0.5) as u8));
        self.scale = Scale { step, sum: self.bytes.iter().copied().map(u32::from).sum() };
        rest.resize(flips.len() / ROUNDS, 0.0);
        for flips in flips.chunks_exact(rest.len()) {
            rest.iter_mut().zip(flips).for_each(|(x, flip)| *x *= flip);
            hadamard(rest);
        }
    }

    fn signs(&self) -> impl Iterator<Item = u64> + '_ {
        let word = |some: &[f32]| some.iter().fold(0, |word, x| word << 1 | u64::from(*x > 0.0));
        self.rotated.chunks_exact(64).map(word)
    }
}

/// The Walsh-Hadamard transform, not scaled: only signs are taken of it.
fn hadamard(numbers: &mut [f32]) {
    // Runs that are too short for vector instructions.
    for [a, b, c, d] in numbers.as_chunks_mut().0 {
        let (ab, a_b, cd, c_d) = (*a + *b, *a - *b, *c + *d, *c - *d);
        (*a, *b, *c, *d) = (ab + cd, a_b + c_d, ab - cd, a_b - c_d);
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

/// The vectors of a segment.
pub struct Quantized {
    exact: FlatFile,
    /// Their mean: vectors of many models lie close together, and differ in what is left.
    centre: Vec<f32>,
    flips: Vec<f32>,
    /// By the number of bits that differ: the largest cosine that is plausible.
    cosines: Vec<f32>,
    /// The first 64 bits of all vectors, the next 64 of all, and so on.
    signs: Vec<Vec<u64>>,
    bytes: Vec<u8>,
    scales: Vec<Scale>,
    lengths: Vec<f32>,
}

impl Quantized {
    /// Encodes vectors of `width` numbers, and keeps the numbers in `dir`. Blocks.
    pub fn new(dir: &Path, numbers: &[f32], width: usize) -> Result<Self> {
        let (count, bits) = (numbers.len() / width, width.next_power_of_two().max(128));
        let mut centre = vec![0.0; width];
        for vector in numbers.chunks_exact(width) {
            centre.iter_mut().zip(vector).for_each(|(mean, x)| *mean += x / count as f32);
        }
        let flip = |n: usize| if xxh3_64(&n.to_le_bytes()) & 1 == 0 { 1.0 } else { -1.0 };
        let error = MARGIN * 0.5 / (bits as f32).sqrt();
        let cosine = |differ: usize| (PI * (differ as f32 / bits as f32 - error).max(0.0)).cos();
        let mut all = Self {
            exact: FlatFile::write(dir, [numbers.to_byte_slice()])?,
            centre,
            flips: (0..ROUNDS * bits).map(flip).collect(),
            cosines: (0..=bits).map(cosine).collect(),
            signs: (0..bits / 64).map(|_| Vec::with_capacity(count)).collect(),
            bytes: Vec::with_capacity(numbers.len()),
            scales: Vec::with_capacity(count),
            lengths: Vec::with_capacity(count),
        };
        let mut code = Code::default();
        for vector in numbers.chunks_exact(width) {
            code.set(vector, &all.centre, &all.flips);
            all.signs.iter_mut().zip(code.signs()).for_each(|(lane, word)| lane.push(word));
            all.bytes.extend(&code.bytes);
            all.scales.push(code.scale);
            all.lengths.push(code.length);
        }
        Ok(all)
    }

    /// How many numbers a vector has.
    pub fn width(&self) -> usize {
        self.centre.len()
    }

    /// Its bytes in memory.
    pub fn memory(&self) -> usize {
        let each = size_of::<u64>() * self.signs.len() + size_of::<Scale>() + size_of::<f32>();
        self.bytes.len() + self.lengths.len() * each + size_of_val(self.flips.as_slice())
    }

    /// Offers the live vectors that may be among the nearest. `query` has their width.
    pub fn scan(&self, query: &[f32], live: &[bool], segment: u32, best: &mut Candidates) {
        let mut code = Code::default();
        code.set(query, &self.centre, &self.flips);
        let signs: Vec<u64> = code.signs().collect();
        let (square, twice) = (code.length * code.length, 2.0 * code.length);
        let mut of_lane = [0; BLOCK];
        for (block, lengths) in self.lengths.chunks(BLOCK).enumerate() {
            let (first, mut differ) = (block * BLOCK, [0; BLOCK]);
            let of_lane = &mut of_lane[..lengths.len()];
            for (lane, word) in self.signs.iter().zip(&signs) {
                hamming_batch_u64(*word, &lane[first..first + lengths.len()], of_lane);
                differ.iter_mut().zip(&*of_lane).for_each(|(sum, bits)| *sum += bits);
            }
            for (i, (length, differ)) in lengths.iter().zip(&differ).enumerate() {
                let at_least = square + length * (length - twice * self.cosines[*differ as usize]);
                if at_least < best.bound && live[first + i] {
                    let distance = square + length * length - 2.0 * self.dot(&code, first + i);
                    best.offer(distance.max(0.0), segment, first + i);
                }
            }
        }
    }

    fn dot(&self, code: &Code, at: usize) -> f32 {
        let (width, scale) = (self.width(), self.scales[at]);
        let shifted = i64::from(dot_u8(&code.bytes, &self.bytes[at * width..][..width]));
        let shift = ZERO * (i64::from(code.scale.sum + scale.sum) - ZERO * width as i64);
        (shifted - shift) as f32 * code.scale.step * scale.step
    }

    /// Appends the exact numbers of the vectors at these places. Blocks.
    pub fn read(&self, places: impl IntoIterator<Item = u32>, out: &mut Vec<f32>) -> Result<()> {
        let (mut file, size) = (self.exact.open()?, size_of_val(self.centre.as_slice()));
        for at in places {
            let bytes = file.read(at as usize * size, size)?;
            out.extend(bytes.as_chunks().0.iter().copied().map(f32::from_ne_bytes));
        }
        Ok(())
    }
}
