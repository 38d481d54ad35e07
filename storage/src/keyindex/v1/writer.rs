//! Writing a run: sorted entries in, blocks out as they fill, filter and block index at the end.
//!
//! `LWKI` 1, blocks (entries, CRC-32), footer: for each block its first key, offset and length; the
//! Bloom filter; then entries, blocks and filter words as u64, CRC-32 of the footer, its length,
//! `LWKI`.

use lakewright_proto::FileId;
use xxhash_rust::xxh3::xxh3_64;

use crate::error::{Result, StorageError};
use crate::keyindex::entry::{Entry, Key, ENTRY_BYTES};
use crate::object::parts::PartWriter;
use crate::object::Store;
use crate::table::IndexRun;

pub(super) const MAGIC: &[u8; 5] = b"LWKI\x01";
/// Entries of a full block: just under 64 KiB.
pub(crate) const BLOCK_ENTRIES: usize = 680;
/// Bloom filter size per key, and the number of bits that each key sets.
const BITS_PER_KEY: u64 = 10;
pub(super) const PROBES: u64 = 7;

/// The positions of a key's bits in a filter of `words` 64-bit words.
pub(super) fn probes(key: &Key, words: u64) -> impl Iterator<Item = (usize, u64)> {
    let hash = xxh3_64(key);
    let step = (hash >> 32) | 1;
    (0..PROBES).map(move |i| {
        let bit = hash.wrapping_add(i.wrapping_mul(step)) % (words * 64);
        ((bit / 64) as usize, 1u64 << (bit % 64))
    })
}

/// Writes a single run of any size in format 1.
pub struct RunWriter {
    id: FileId,
    level_order: u64,
    parts: PartWriter,
    buffer: Vec<u8>,
    block: Vec<u8>,
    block_entries: usize,
    blocks: Vec<(Key, u64, u32)>,
    first: Key,
    last: Option<Key>,
    filter: Vec<u64>,
    entries: u64,
}

impl RunWriter {
    /// Starts a run of at most about `expected` entries.
    pub fn new(store: &Store, id: FileId, path: String, level_order: u64, expected: u64) -> Self {
        let words = (expected.max(1) * BITS_PER_KEY).div_ceil(64);
        Self {
            id,
            level_order,
            parts: PartWriter::new(store, path),
            buffer: MAGIC.to_vec(),
            block: Vec::with_capacity(BLOCK_ENTRIES * ENTRY_BYTES + 4),
            block_entries: 0,
            blocks: Vec::new(),
            first: [0; 16],
            last: None,
            filter: vec![0; words as usize],
            entries: 0,
        }
    }

    /// Adds an entry; keys ascend.
    pub async fn add(&mut self, entry: &Entry) -> Result<()> {
        if self.last.is_some_and(|last| last >= entry.key) {
            return Err(StorageError::corrupt(self.parts.key(), "keys were added out of order"));
        }
        self.last = Some(entry.key);
        if self.block_entries == 0 {
            self.first = entry.key;
        }
        entry.encode(&mut self.block);
        let words = self.filter.len() as u64;
        for (word, bit) in probes(&entry.key, words) {
            self.filter[word] |= bit;
        }
        self.entries += 1;
        self.block_entries += 1;
        if self.block_entries == BLOCK_ENTRIES {
            self.end_block();
            self.parts.send(&mut self.buffer).await?;
            // Yield explicitly, because the same task also writes the merge's data files.
            tokio::task::yield_now().await;
        }
        Ok(())
    }

    fn end_block(&mut self) {
        if self.block_entries == 0 {
            return;
        }
        let checksum = crc32fast::hash(&self.block);
        self.block.extend_from_slice(&checksum.to_le_bytes());
        self.blocks.push((
            self.first,
            self.parts.sent() + self.buffer.len() as u64,
            self.block.len() as u32,
        ));
        self.buffer.append(&mut self.block);
        self.block_entries = 0;
    }

    /// Aborts the upload.
    pub async fn abort(&mut self) {
        self.parts.abort().await;
    }

    /// Ends the run and makes it durable.
    pub async fn finish(mut self) -> Result<IndexRun> {
        self.end_block();
        let mut footer = Vec::new();
        for (key, offset, length) in &self.blocks {
            footer.extend_from_slice(key);
            footer.extend_from_slice(&offset.to_le_bytes());
            footer.extend_from_slice(&length.to_le_bytes());
        }
        for word in &self.filter {
            footer.extend_from_slice(&word.to_le_bytes());
        }
        for n in [self.entries, self.blocks.len() as u64, self.filter.len() as u64] {
            footer.extend_from_slice(&n.to_le_bytes());
        }
        let checksum = crc32fast::hash(&footer);
        self.buffer.extend_from_slice(&footer);
        self.buffer.extend_from_slice(&checksum.to_le_bytes());
        self.buffer.extend_from_slice(&(footer.len() as u64).to_le_bytes());
        self.buffer.extend_from_slice(MAGIC);
        let path = self.parts.key().to_owned();
        let size = self.parts.finish(self.buffer).await?;
        Ok(IndexRun {
            id: self.id,
            path,
            size,
            entries: self.entries,
            level_order: self.level_order,
            keys: None,
        })
    }
}
