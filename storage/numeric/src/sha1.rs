//! SHA-1 (FIPS 180-4) of many short messages at once, one in each SIMD lane.

use crate::simd::with_widest;

const LANES: usize = 16;
const BLOCK: usize = 64;
const INITIAL: [u32; 5] = [0x6745_2301, 0xefcd_ab89, 0x98ba_dcfe, 0x1032_5476, 0xc3d2_e1f0];

/// One word of each message.
type Words = [u32; LANES];

/// Hashes messages that have a common prefix, whose whole blocks are compressed only once.
pub struct Sha1Batch {
    /// The state after the prefix's whole blocks.
    start: [Words; 5],
    prefix_len: usize,
    /// The remaining blocks of each pending message. They start with the rest of the prefix.
    lanes: [Vec<u8>; LANES],
    pending: usize,
    digests: Vec<[u8; 20]>,
}

impl Sha1Batch {
    /// Starts a batch with room for `messages` digests.
    pub fn new(prefix: &[u8], messages: usize) -> Self {
        let mut start = INITIAL.map(|word| [word; LANES]);
        let (blocks, rest) = prefix.as_chunks::<BLOCK>();
        for block in blocks {
            compress(&mut start, [block; LANES]);
        }
        let lanes = std::array::from_fn(|_| rest.to_vec());
        let digests = Vec::with_capacity(messages);
        Self { start, prefix_len: prefix.len(), lanes, pending: 0, digests }
    }

    /// Adds the message that consists of the prefix and `suffix`.
    pub fn push(&mut self, suffix: &[u8]) {
        let bits = (self.prefix_len + suffix.len()) as u64 * 8;
        let lane = &mut self.lanes[self.pending];
        lane.truncate(self.prefix_len % BLOCK);
        lane.extend_from_slice(suffix);
        lane.push(0x80);
        lane.resize((lane.len() + 8).next_multiple_of(BLOCK) - 8, 0);
        lane.extend_from_slice(&bits.to_be_bytes());
        self.pending += 1;
        if self.pending == LANES {
            self.hash_pending();
        }
    }

    /// Returns the digests in the order of their messages.
    pub fn finish(mut self) -> Vec<[u8; 20]> {
        self.hash_pending();
        self.digests
    }

    fn hash_pending(&mut self) {
        let pending = &self.lanes[..std::mem::take(&mut self.pending)];
        let first = self.digests.len();
        let mut state = self.start;
        self.digests.resize(first + pending.len(), [0; 20]);
        for at in 0..pending.iter().map(Vec::len).max().unwrap_or(0) / BLOCK {
            // A lane whose message has ended hashes zeros, and that result is ignored.
            let mut blocks = [&[0; BLOCK]; LANES];
            for (block, message) in blocks.iter_mut().zip(pending) {
                *block = message.as_chunks::<BLOCK>().0.get(at).unwrap_or(&[0; BLOCK]);
            }
            compress(&mut state, blocks);
            for (lane, digest) in self.digests[first..].iter_mut().enumerate() {
                if pending[lane].len() == (at + 1) * BLOCK {
                    for (bytes, words) in digest.as_chunks_mut::<4>().0.iter_mut().zip(&state) {
                        *bytes = words[lane].to_be_bytes();
                    }
                }
            }
        }
    }
}

fn compress(state: &mut [Words; 5], blocks: [&[u8; BLOCK]; LANES]) {
    let mut schedule = [[0; LANES]; 80];
    for (lane, block) in blocks.into_iter().enumerate() {
        for (words, bytes) in schedule.iter_mut().zip(block.as_chunks::<4>().0) {
            words[lane] = u32::from_be_bytes(*bytes);
        }
    }
    with_widest(
        #[inline(always)]
        |_| all_rounds(state, &mut schedule),
    );
}

#[inline(always)]
fn all_rounds(state: &mut [Words; 5], w: &mut [Words; 80]) {
    for t in 16..80 {
        w[t] = each(|i| (w[t - 3][i] ^ w[t - 8][i] ^ w[t - 14][i] ^ w[t - 16][i]).rotate_left(1));
    }
    // Each round adds one value, and the five working variables are the last five values. Keeping
    // them in memory lets the compiler vectorize every round.
    let mut values = [[0_u32; LANES]; 85];
    for (age, words) in state.iter().enumerate() {
        values[4 - age] = each(|i| words[i].rotate_right(rotation(age)));
    }
    rounds(&mut values, w, 0, 0x5a82_7999, |b, c, d| (b & c) | (!b & d));
    rounds(&mut values, w, 20, 0x6ed9_eba1, |b, c, d| b ^ c ^ d);
    rounds(&mut values, w, 40, 0x8f1b_bcdc, |b, c, d| (b & c) | (d & (b | c)));
    rounds(&mut values, w, 60, 0xca62_c1d6, |b, c, d| b ^ c ^ d);
    for (age, words) in state.iter_mut().enumerate() {
        *words = each(|i| words[i].wrapping_add(values[84 - age][i].rotate_left(rotation(age))));
    }
}

/// Returns the rotation that makes a working variable of the value from `age` rounds ago.
#[inline(always)]
fn rotation(age: usize) -> u32 {
    30 * u32::from(age >= 2)
}

#[inline(always)]
fn rounds(
    values: &mut [Words; 85],
    schedule: &[Words; 80],
    first: usize,
    constant: u32,
    mix: impl Fn(u32, u32, u32) -> u32,
) {
    for t in first..first + 20 {
        values[t + 5] = each(|i| {
            let variable = |age: usize| values[t + 4 - age][i].rotate_left(rotation(age));
            let sum = variable(4).wrapping_add(constant).wrapping_add(schedule[t][i]);
            let mixed = mix(variable(1), variable(2), variable(3));
            sum.wrapping_add(mixed).wrapping_add(variable(0).rotate_left(5))
        });
    }
}

#[inline(always)]
fn each(of_lane: impl Fn(usize) -> u32) -> Words {
    let mut words = [0; LANES];
    for (lane, word) in words.iter_mut().enumerate() {
        *word = of_lane(lane);
    }
    words
}
