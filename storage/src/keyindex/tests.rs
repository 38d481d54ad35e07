//! The key index against a plain map: look-ups, merges, block edges, damage, the cache, frozen
//! bytes.
#![expect(clippy::unwrap_used, reason = "tests")]

mod compact;
mod damage;
mod format_1;
mod frozen;
mod lookups;
mod model;
mod ranges;
mod uploads;

use std::sync::Arc;

use lakewright_proto::{CommitSeq, FileId, RecordAddress, ShardId, TenantId};
use object_store::memory::InMemory;
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_128;

use self::format_1::BLOCK_ENTRIES;
use super::*;
use crate::object::Store;
use crate::table::{IndexRun, SilverDelta};

/// The key of a number; keys ascend with their numbers.
fn key(n: u32) -> Key {
    let mut key = [0; 16];
    key[..4].copy_from_slice(&n.to_be_bytes());
    key[12..].copy_from_slice(&n.wrapping_mul(0x9e37_79b9).to_be_bytes());
    key
}

fn entry(n: u32, version: i64) -> Entry {
    Entry {
        key: key(n),
        version,
        commit: CommitSeq(version as u64 + 1),
        address: RecordAddress { shard: ShardId(3), offset: u64::from(n) },
        hash: u128::from(n) << 64 | version as u128,
        partition_at: -5,
        state: State::Live { file: FileId(Uuid::from_u128(9)), row: n },
    }
}

fn tombstone(n: u32, version: i64) -> Entry {
    Entry { state: State::Tombstone, ..entry(n, version) }
}

/// Returns the sorted entries of a bulk load, whose keys are hashes.
fn loaded(records: std::ops::Range<u32>) -> Vec<Entry> {
    let hashed = |n: u32| Entry {
        key: xxh3_128(&n.to_le_bytes()).to_be_bytes(),
        ..entry(n, i64::from(n / 50_000))
    };
    let mut entries: Vec<Entry> = records.map(hashed).collect();
    entries.sort_unstable_by_key(|entry| u128::from_be_bytes(entry.key));
    entries
}

fn block_on(test: impl std::future::Future<Output = ()>) {
    tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(test);
}

struct Lake {
    store: Store,
    cache: Arc<BlockCache>,
    written: u128,
}

impl Lake {
    fn new() -> Self {
        Self {
            store: Store::over(Arc::new(InMemory::new()), "memory"),
            cache: Arc::new(BlockCache::new(8 << 20)),
            written: 0,
        }
    }

    /// Stores entries in format 1.
    async fn run(&mut self, entries: &[Entry]) -> IndexRun {
        self.written += 1;
        let id = FileId(Uuid::from_u128(self.written));
        let bytes = format_1::file(entries);
        let run = IndexRun {
            id,
            path: format!("index/{id}.run"),
            size: bytes.len() as u64,
            entries: entries.len() as u64,
            level_order: self.written as u64,
            keys: None,
        };
        self.store.put(&run.path, bytes.into()).await.unwrap();
        run
    }

    fn target(&self) -> IndexTarget {
        let store = self.store.clone();
        let cache = Arc::clone(&self.cache);
        IndexTarget { store, cache, tenant: TenantId(Uuid::nil()), table: "t".into() }
    }

    /// Writes entries in the compact format.
    async fn layer(&self, entries: &[Entry], ordinals: Ordinals) -> Vec<IndexRun> {
        let mut delta = SilverDelta::default();
        add_run(&self.target(), &[], entries.to_vec(), ordinals, &mut delta).await.unwrap();
        delta.index_added
    }

    async fn scanned(&self, runs: &[IndexRun]) -> Vec<Entry> {
        let index = self.index(runs).await;
        let mut all = Vec::new();
        let scanned = scan_all(index.runs(), |entry| {
            all.push(entry);
            Ok(())
        });
        scanned.await.unwrap();
        all
    }

    /// Looks up the keys of `entries`.
    async fn lookup(
        &self,
        runs: &[IndexRun],
        entries: &[Entry],
        ordinals: Ordinals,
    ) -> crate::Result<Vec<Entry>> {
        let keys: Vec<Key> = entries.iter().map(|entry| entry.key).collect();
        let mut out = Vec::new();
        self.index(runs).await.lookup_named(&keys, &ordinals.into(), |e| out.push(e)).await?;
        out.sort_by_key(|e| e.key);
        Ok(out)
    }

    async fn index(&self, runs: &[IndexRun]) -> KeyIndex {
        KeyIndex::open(&self.store, runs, &self.cache).await.unwrap()
    }

    async fn entries_for(&self, runs: &[IndexRun], keys: &[u32]) -> Vec<Entry> {
        let keys: Vec<Key> = keys.iter().map(|n| key(*n)).collect();
        let mut out = Vec::new();
        self.index(runs).await.lookup(&keys, |e| out.push(e)).await.unwrap();
        out.sort_by_key(|e| e.key);
        out
    }
}
