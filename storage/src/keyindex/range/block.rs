//! A block of a range run: one Zstandard frame of variable-length integers.
//!
//! ```text
//! files | file IDs: [[u8; 16]] | time unit
//! numbers | versions | commits | shards | offsets | partition times | (file, row) pairs
//! ```
//!
//! Each value is the difference from the previous one of its column, and each row that from the
//! previous row of its file. A file is its position in the list.

use std::collections::HashMap;

use lakewright_proto::{CommitSeq, FileId, RecordAddress, ShardId};
use uuid::Uuid;

use super::BLOCK_ROWS;
use super::varint::{put, put_next, take, take_next};
use crate::error::{Result, StorageError};
use crate::keyindex::entry::{Entry, Key, State, UNHASHED};
use crate::keyindex::v2::{seal, unseal};

/// Partition times are stored in the largest of these units that divides them all, or else in
/// microseconds: days, seconds and milliseconds.
const TIME_UNITS: [i64; 3] = [86_400_000_000, 1_000_000, 1_000];
/// The size of a block whose values all have the greatest length, before compression.
const MAX_BYTES: usize = 20 + BLOCK_ROWS * (16 + 8 * 10);

/// A live row in a range run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RangeRow {
    /// The number that ends its source key.
    pub number: u64,
    pub version: i64,
    pub commit: CommitSeq,
    pub address: RecordAddress,
    pub partition_at: i64,
    pub file: FileId,
    pub row: u32,
}

impl RangeRow {
    /// Takes what an entry says about a row at this location.
    pub fn of(number: u64, entry: &Entry, file: FileId, row: u32) -> Self {
        let Entry { version, commit, address, partition_at, .. } = *entry;
        Self { number, version, commit, address, partition_at, file, row }
    }

    pub fn entry(&self, key: Key) -> Entry {
        let Self { version, commit, address, partition_at, file, row, .. } = *self;
        let state = State::Live { file, row };
        Entry { key, version, commit, address, hash: UNHASHED, partition_at, state }
    }
}

fn put_column(rows: &[RangeRow], out: &mut Vec<u8>, value: impl Fn(&RangeRow) -> u64) {
    let mut last = 0;
    for row in rows {
        put_next(value(row), &mut last, out);
    }
}

fn take_column(
    rows: &mut [RangeRow],
    rest: &mut &[u8],
    set: impl Fn(&mut RangeRow, u64),
) -> Option<()> {
    let mut last = 0;
    for row in rows {
        set(row, take_next(&mut last, rest)?);
    }
    Some(())
}

/// Appends a block of at most [`BLOCK_ROWS`] rows, and its checksum.
pub(super) fn encode(rows: &[RangeRow], out: &mut Vec<u8>) -> Result<()> {
    let mut files: HashMap<FileId, (usize, u64)> = HashMap::new();
    let mut ids = Vec::new();
    let mut places = Vec::with_capacity(rows.len() * 2);
    for same in rows.chunk_by(|a, b| a.file == b.file) {
        let (position, last) = files.entry(same[0].file).or_insert_with(|| {
            ids.push(*same[0].file.0.as_bytes());
            (ids.len() - 1, 0)
        });
        for row in same {
            put(*position as u64, &mut places);
            put_next(u64::from(row.row), last, &mut places);
        }
    }
    let times = || rows.chunk_by(|a, b| a.partition_at == b.partition_at);
    let divides = |unit: &i64| times().all(|same| same[0].partition_at % unit == 0);
    let unit = TIME_UNITS.into_iter().find(divides).unwrap_or(1);
    let mut plain = Vec::with_capacity(rows.len() * 10);
    put(ids.len() as u64, &mut plain);
    plain.extend_from_slice(ids.as_flattened());
    put(unit as u64, &mut plain);
    put_column(rows, &mut plain, |row| row.number);
    put_column(rows, &mut plain, |row| row.version as u64);
    put_column(rows, &mut plain, |row| row.commit.0);
    put_column(rows, &mut plain, |row| row.address.shard.0);
    put_column(rows, &mut plain, |row| row.address.offset);
    put_column(rows, &mut plain, |row| (row.partition_at / unit) as u64);
    plain.extend_from_slice(&places);
    let packed = zstd::bulk::compress(&plain, 1);
    let packed = packed.map_err(|e| StorageError::corrupt("a key index", e.to_string()))?;
    let start = out.len();
    out.extend_from_slice(&packed);
    seal(out, start);
    Ok(())
}

/// Decodes a block of `count` rows. Returns `None` if it is corrupt.
pub(super) fn decode(bytes: &[u8], count: usize) -> Option<Vec<RangeRow>> {
    let plain = zstd::bulk::decompress(unseal(bytes)?, MAX_BYTES).ok()?;
    let rest = &mut plain.as_slice();
    let id_bytes = usize::try_from(take(rest)?).ok()?.checked_mul(16)?;
    let ids = rest.split_off(..id_bytes)?.as_chunks::<16>().0;
    let unit = take(rest)? as i64;
    let blank = RangeRow {
        number: 0,
        version: 0,
        commit: CommitSeq(0),
        address: RecordAddress { shard: ShardId(0), offset: 0 },
        partition_at: 0,
        file: FileId(Uuid::nil()),
        row: 0,
    };
    let mut rows = vec![blank; count];
    take_column(&mut rows, rest, |row, value| row.number = value)?;
    take_column(&mut rows, rest, |row, value| row.version = value as i64)?;
    take_column(&mut rows, rest, |row, value| row.commit = CommitSeq(value))?;
    take_column(&mut rows, rest, |row, value| row.address.shard = ShardId(value))?;
    take_column(&mut rows, rest, |row, value| row.address.offset = value)?;
    take_column(&mut rows, rest, |row, value| {
        row.partition_at = (value as i64).wrapping_mul(unit);
    })?;
    let mut lasts = vec![0; ids.len()];
    for row in &mut rows {
        let position = take(rest)? as usize;
        row.file = FileId(Uuid::from_bytes(*ids.get(position)?));
        row.row = u32::try_from(take_next(&mut lasts[position], rest)?).ok()?;
    }
    rest.is_empty().then_some(rows)
}
