//! Writes one run. Blocks are uploaded as they fill, and the keys are kept for the filter.

use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};

use lakewright_proto::FileId;

use super::block::{Base, Pending, encode};
use super::filter::Filter;
use super::footer::Footer;
use super::{BLOCK_ENTRIES, MAGIC, mix};
use crate::error::Result;
use crate::keyindex::entry::Entry;
use crate::keyindex::ordinals::Ordinals;
use crate::object::parts::{PART_BYTES, PartWriter};
use crate::table::{IndexRun, RunKeys};

/// A base saves space only if about this many entries share it.
const ENTRIES_PER_BASE: usize = 64;

/// A fast hasher for IDs that the cluster assigns.
#[derive(Default)]
struct IdHasher(u64);

impl Hasher for IdHasher {
    fn write(&mut self, bytes: &[u8]) {
        bytes.iter().for_each(|byte| self.write_u64(u64::from(*byte)));
    }

    fn write_u64(&mut self, value: u64) {
        self.0 = mix(self.0 ^ value);
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

/// Whether the entry is live, and its shard and file.
type Origin = (bool, u64, (u64, u64));

/// A run being written.
pub(crate) struct Writer {
    id: FileId,
    parts: PartWriter,
    buffer: Vec<u8>,
    block: Vec<Pending>,
    keys: Vec<u128>,
    footer: Footer,
    by_commit: HashMap<(Origin, u64), usize, BuildHasherDefault<IdHasher>>,
    by_origin: HashMap<Origin, usize, BuildHasherDefault<IdHasher>>,
    /// Beyond this many bases, the commits of a file share one.
    base_limit: usize,
}

impl Writer {
    pub fn new(id: FileId, parts: PartWriter, age: u64, expected: usize) -> Self {
        let mut buffer = Vec::with_capacity((expected * 44).min(PART_BYTES / 8 * 9));
        buffer.extend_from_slice(MAGIC);
        Self {
            id,
            parts,
            buffer,
            block: Vec::with_capacity(BLOCK_ENTRIES),
            keys: Vec::with_capacity(expected),
            footer: Footer { age, ..Footer::default() },
            by_commit: HashMap::default(),
            by_origin: HashMap::default(),
            base_limit: expected / ENTRIES_PER_BASE,
        }
    }

    pub fn entries(&self) -> u64 {
        self.keys.len() as u64
    }

    /// Adds an entry. The caller ensures that keys ascend.
    pub fn push(&mut self, entry: &Entry) {
        let key = u128::from_be_bytes(entry.key);
        let entry_base = Base::of(entry);
        let number = self.base_for(&entry_base, entry.commit.0);
        let fields = entry_base.fields(number, &self.footer.bases[number]);
        self.block.push(Pending { key, hash: entry.hash, fields });
        self.keys.push(key);
        if self.block.len() == BLOCK_ENTRIES {
            self.end_block();
        }
    }

    fn base_for(&mut self, entry_base: &Base, commit: u64) -> usize {
        let file = entry_base.file.map_or((0, 0), |file| file.0.as_u64_pair());
        let origin = (entry_base.file.is_some(), entry_base.shard, file);
        if let Some(number) = self.by_commit.get(&(origin, commit)) {
            return *number;
        }
        let next = self.footer.bases.len();
        let shared = *self.by_origin.entry(origin).or_insert(next);
        if shared != next && next >= self.base_limit {
            return shared;
        }
        self.by_commit.insert((origin, commit), next);
        self.footer.bases.push(*entry_base);
        next
    }

    fn offset(&self) -> u64 {
        self.parts.sent() + self.buffer.len() as u64
    }

    fn end_block(&mut self) {
        let (Some(first), Some(last)) = (self.block.first(), self.block.last()) else { return };
        self.footer.firsts.push(first.key);
        self.footer.last = last.key;
        encode(&self.block, &mut self.buffer);
        self.block.clear();
        // The limit on entries keeps a run far below 4 GiB.
        let end = self.offset() as u32;
        self.footer.ends.push(end);
    }

    /// Uploads the complete parts, and lets other work run on the thread.
    pub async fn flush(&mut self) -> Result<()> {
        tokio::task::yield_now().await;
        self.parts.send(&mut self.buffer).await
    }

    pub async fn abort(&mut self) {
        self.parts.abort().await;
    }

    /// Makes the run durable. It must have an entry.
    pub async fn finish(mut self, level_order: u64, ordinals: Ordinals) -> Result<IndexRun> {
        self.end_block();
        let entries = self.entries();
        self.footer.entries = entries;
        Filter::encode(&std::mem::take(&mut self.keys), &mut self.buffer);
        let footer_at = self.offset();
        self.footer.encode(&mut self.buffer);
        self.buffer.extend_from_slice(&footer_at.to_le_bytes());
        self.buffer.extend_from_slice(MAGIC);
        let keys = Some(RunKeys::new(self.footer.range(), ordinals.stored()));
        let path = self.parts.key().to_owned();
        let size = self.parts.finish(self.buffer).await?;
        Ok(IndexRun { id: self.id, path, size, entries, level_order, keys })
    }
}
