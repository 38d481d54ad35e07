//! Samples a file's records, so that files can be compared without reading them again.
//!
//! A sample consists of the smallest hashes. Below the lower of their two bounds, two samples have
//! every hash of their files, so their overlap there estimates that of the files.

use lakewright_catalog::records::{Evidence, RecordPeriod};
use xxhash_rust::xxh3::xxh3_64;

use super::period::Times;
use super::sample::keep_smallest;

/// The records at the start of a file that are surveyed.
const SURVEYED: u64 = 100_000;
/// The size of a new file's samples. It is large, to find a much smaller file within it.
const COMPARED: usize = 2_048;
/// The size of the samples in the ledger.
const STORED: usize = 32;
/// A stored sample of this size may be partial, because earlier releases kept no more.
const PARTIAL: usize = 16;
/// Keys that count from 1 may be row numbers if there are this many.
const MIN_NUMBERED: usize = 3;

/// A sample of a file's records.
#[derive(Clone, Debug, Default)]
pub struct Survey {
    count: u64,
    pub(super) records: Vec<u32>,
    pub(super) keys: Vec<u32>,
    key_count: u64,
    /// The number of keys that equal their row number.
    numbered: u64,
    /// A hash of the first values of each text column.
    texts: Vec<u32>,
    /// The column that dates the records.
    column: String,
    /// Its values.
    pub(super) times: Times,
}

impl Survey {
    /// Returns whether further records would be ignored.
    pub fn is_full(&self) -> bool {
        self.count >= SURVEYED
    }

    /// Returns the number of surveyed records.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Adds the next records, as they are written.
    pub fn add_records<'a>(&mut self, records: impl Iterator<Item = &'a [u8]>) {
        for record in records.take((SURVEYED - self.count) as usize) {
            self.records.push(xxh3_64(record) as u32);
            self.count += 1;
        }
        keep_smallest(&mut self.records, COMPARED);
    }

    /// Adds their keys.
    pub fn add_keys<'a>(&mut self, keys: impl Iterator<Item = &'a str>) {
        for key in keys.take((SURVEYED - self.key_count) as usize) {
            self.keys.push(xxh3_64(key.as_bytes()) as u32);
            self.key_count += 1;
            self.numbered += u64::from(key.parse() == Ok(self.key_count));
        }
        keep_smallest(&mut self.keys, COMPARED);
    }

    /// Adds the values of a text column. Call this for the file's first records only.
    pub fn add_texts<'a>(&mut self, values: impl Iterator<Item = &'a str>) {
        let first = Vec::from_iter(values.take(MIN_NUMBERED));
        self.texts.push(xxh3_64(first.join("\n").as_bytes()) as u32);
    }

    /// Adds their times in microseconds. Only the first column that has any counts. Returns whether
    /// this is that column.
    pub fn add_times(&mut self, column: &str, times: impl Iterator<Item = i64>) -> bool {
        if self.times.count() > 0 && self.column != column {
            return false;
        }
        column.clone_into(&mut self.column);
        let room = SURVEYED - self.times.count();
        self.times.add(times.take(room as usize));
        self.times.count() > 0
    }

    /// Returns the period of the records.
    pub(super) fn period(&self) -> Option<RecordPeriod> {
        let (first, last) = self.times.period()?;
        Some(RecordPeriod { column: self.column.clone(), first, last })
    }

    /// Returns the hashes of the text columns if the keys may be row numbers.
    pub(super) fn numbered(&self) -> &[u32] {
        let counts = self.numbered == self.key_count && self.numbered >= MIN_NUMBERED as u64;
        &self.texts[..if counts { self.texts.len() } else { 0 }]
    }

    /// Returns the whole samples.
    pub(super) fn compared(&self) -> Evidence {
        self.sample(COMPARED)
    }

    /// Returns what the ledger keeps, if any record was surveyed.
    pub fn evidence(&self) -> Option<Box<Evidence>> {
        (self.count > 0).then(|| Box::new(self.sample(STORED)))
    }

    fn sample(&self, size: usize) -> Evidence {
        let smallest = |sample: &[u32]| sample.iter().copied().take(size).collect();
        Evidence {
            records: smallest(&self.records),
            keys: smallest(&self.keys),
            period: self.period(),
            numbered: self.numbered().to_vec(),
        }
    }
}

/// The numbers of hashes in the range that two samples both cover.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Overlap {
    pub old: u64,
    pub new: u64,
    pub shared: u64,
}

impl Overlap {
    /// Compares a sample of the ledger with a sorted one.
    pub fn of(old: &[u32], new: &[u32]) -> Self {
        let old_bound = old.iter().max().filter(|_| old.len() >= PARTIAL);
        let new_bound = new.last().filter(|_| [STORED, COMPARED].contains(&new.len()));
        let bound = old_bound.into_iter().chain(new_bound).min().copied().unwrap_or(u32::MAX);
        let covered = || old.iter().filter(|hash| **hash <= bound);
        Self {
            old: covered().count() as u64,
            new: new.partition_point(|hash| *hash <= bound) as u64,
            shared: covered().filter(|hash| new.binary_search(hash).is_ok()).count() as u64,
        }
    }

    /// Returns whether one file has at least half of the other. One hash may be a coincidence.
    pub fn is_large(self) -> bool {
        self.shared > 1 && 2 * self.shared >= self.old.min(self.new)
    }

    /// Returns how many of the new file's `records` the old one has.
    pub fn share_of(self, records: u64) -> u64 {
        records.saturating_mul(self.shared) / self.new.max(1)
    }
}
