//! Finds the live keys that a listing lacks, in bounded memory.
//!
//! The hashes of listed and live keys are sorted together, each live one with its number in the
//! scan. A second scan of the same snapshot turns the unmatched numbers back into keys. A collision
//! between two keys keeps a row and never deletes one.

use std::collections::VecDeque;
use std::io;

use xxhash_rust::xxh3::xxh3_64;

use super::rejected::Rejected;
use super::sorter::{Sorted, Sorter};
use crate::error::WorkError;
use crate::runs::live_keys::LiveKeys;

/// Values passed to or from the blocking pool at a time.
const CHUNK: usize = 1 << 15;

/// The keys of a listing.
pub(super) struct Listing {
    hashes: Sorter,
    /// The number of listed keys.
    pub listed: usize,
    /// The number of records without a readable key.
    pub unknown: usize,
    failure: Option<io::Error>,
}

/// Live keys are numbered from 1, so a listed key sorts before its rows.
pub(super) fn entry(key: &str, number: u64) -> u128 {
    (u128::from(xxh3_64(key.as_bytes())) << 64) | u128::from(number)
}

impl Listing {
    pub fn new(hashes: Sorter) -> Self {
        Self { hashes, listed: 0, unknown: 0, failure: None }
    }

    /// Returns the listing and leaves an empty one.
    pub fn take(&mut self) -> Self {
        let empty = Self::new(self.hashes.empty());
        std::mem::replace(self, empty)
    }

    /// Adds a key, which can block. A failure is reported by [`Self::compare`].
    pub fn add(&mut self, key: &str) {
        self.listed += 1;
        if self.failure.is_none() {
            self.failure = self.hashes.push(entry(key, 0)).err();
        }
    }

    /// Compares the listing with the live keys, and with those of `rejected` records.
    pub async fn compare(
        mut self,
        mut keys: LiveKeys,
        mut rejected: Rejected,
    ) -> Result<Absent, WorkError> {
        if let Some(e) = &self.failure {
            return Err(spill_error(e));
        }
        let mut scanned = 0;
        let mut has_more = true;
        while has_more {
            let mut entries = Vec::new();
            while has_more && entries.len() < CHUNK {
                let mut visit = |key: &str, _: i64| {
                    scanned += 1;
                    entries.push(entry(key, scanned));
                };
                has_more = keys.read(&mut visit).await?;
            }
            let mut hashes = self.hashes;
            let add = move || entries.into_iter().try_for_each(|e| hashes.push(e)).map(|()| hashes);
            self.hashes = blocking(add).await?;
        }
        let hashes = if keys.has_other_stream() { self.hashes.empty() } else { self.hashes };
        if keys.has_other_stream() {
            rejected.clear();
        }
        let compare = move || Ok((unmatched(hashes, &mut rejected)?, rejected));
        let ((numbers, missing, live), rejected) = blocking(compare).await?;
        keys.rewind();
        Ok(Absent { missing, live, rejected, keys, numbers, upcoming: VecDeque::new(), scanned: 0 })
    }
}

/// Returns the numbers of the unlisted keys, their count and the count of live keys. A key that
/// feeds several tables counts once. Listed and live keys are removed from `rejected`.
pub(super) fn unmatched(
    hashes: Sorter,
    rejected: &mut Rejected,
) -> io::Result<(Sorted, usize, usize)> {
    let mut numbers = hashes.empty();
    let mut entries = hashes.sorted()?;
    let mut last_listed = None;
    let mut last_live = None;
    let mut missing = 0;
    let mut live = 0;
    while let Some(entry) = entries.pop()? {
        let hash = Some(entry >> 64);
        let number = entry as u64;
        if !rejected.is_empty() {
            rejected.remove(&((entry >> 64) as u64));
        }
        if number == 0 {
            last_listed = hash;
        } else if hash != last_live {
            last_live = hash;
            live += 1;
            if hash != last_listed {
                missing += 1;
                numbers.push(u128::from(number))?;
            }
        }
    }
    Ok((numbers.sorted()?, missing, live))
}

/// The live keys that a listing lacks.
pub(super) struct Absent {
    /// The number of keys that have yet to be taken.
    pub missing: usize,
    /// The number of live keys.
    pub live: usize,
    /// The rejected records whose keys are neither listed nor live.
    pub rejected: Rejected,
    keys: LiveKeys,
    numbers: Sorted,
    upcoming: VecDeque<u64>,
    scanned: u64,
}

impl Absent {
    /// Returns the absent keys among the next rows of the scan.
    pub async fn take(&mut self) -> Result<Vec<String>, WorkError> {
        // A batch of the scan has fewer rows than a chunk.
        if self.upcoming.len() < CHUNK.min(self.missing) {
            let mut numbers = std::mem::take(&mut self.numbers);
            let (more, numbers) = blocking(move || {
                let more = std::iter::from_fn(|| numbers.pop().transpose()).take(CHUNK);
                let more = more.collect::<io::Result<Vec<u128>>>()?;
                Ok((more, numbers))
            })
            .await?;
            self.numbers = numbers;
            self.upcoming.extend(more.into_iter().map(|number| number as u64));
        }
        let mut absent_keys = Vec::new();
        let mut visit = |key: &str, _: i64| {
            self.scanned += 1;
            if self.upcoming.front() == Some(&self.scanned) {
                self.upcoming.pop_front();
                absent_keys.push(key.to_owned());
            }
        };
        if !self.keys.read(&mut visit).await? {
            return Err(WorkError::restart("a table's keys changed between two scans"));
        }
        self.missing -= absent_keys.len();
        Ok(absent_keys)
    }
}

fn spill_error(e: &io::Error) -> WorkError {
    WorkError::restart(format!(
        "cannot sort the keys of a snapshot ({e}); free disk space in the node's data directory"
    ))
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> Result<T, WorkError> {
    let done = tokio::task::spawn_blocking(work).await;
    done.map_err(|e| WorkError::restart(e.to_string()))?.map_err(|e| spill_error(&e))
}
