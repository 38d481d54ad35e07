//! Holds decoded column chunks within a budget, and decides which ones to evict.
//!
//! The owner that holds the most bytes gives up a chunk. It first loses those that only marts read,
//! then those of large scans, then the least recently used. Only a small scan evicts what its own
//! owner's queries read.

use std::collections::{BTreeMap, HashMap};
use std::hash::Hash;
use std::sync::Arc;
use std::time::{Duration, Instant};

use arrow_array::{Array as _, ArrayRef};
use arrow_schema::FieldRef;
use object_store::path::Path;

/// The bookkeeping that is charged for each array, in bytes.
const OVERHEAD: usize = 512;
/// Chunks of replaced files are no longer read, so they expire after this time.
const IDLE: Duration = Duration::from_secs(15 * 60);
/// Marts read every table several times, so without a limit they would fill a cache of any size.
const MART_BYTES: usize = 512 << 20;

/// The unit of eviction.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct ChunkId {
    pub file: Arc<Path>,
    pub content: Content,
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum Content {
    /// One column of one row group.
    Values { group: usize, column: usize },
    /// The index of a table's column in the whole file.
    Index(FieldRef),
    /// All rows of a small file of a SQL table.
    Rows,
}

/// What reads a chunk, in the order of eviction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ScanKind {
    Mart,
    /// A query's scan that is large in relation to the budget.
    Large,
    Small,
}

/// A position in the order of eviction.
type Rank = (ScanKind, u64);

struct Chunk {
    /// Each batch has its own buffers, because operators charge a slice for its whole buffer.
    batches: Vec<Option<ArrayRef>>,
    bytes: usize,
    rank: Rank,
    used: Instant,
}

/// The chunks of one owner.
#[derive(Default)]
struct Share {
    chunks: HashMap<ChunkId, Chunk>,
    order: BTreeMap<Rank, ChunkId>,
    bytes: usize,
    /// The part of `bytes` that only marts have read.
    mart_bytes: usize,
}

impl Share {
    /// Marks a chunk as the most recently used one.
    fn touch(&mut self, id: &ChunkId, (kind, tick): Rank) -> Option<&mut Chunk> {
        let chunk = self.chunks.get_mut(id)?;
        self.order.remove(&chunk.rank);
        if chunk.rank.0 == ScanKind::Mart && kind != ScanKind::Mart {
            self.mart_bytes -= chunk.bytes;
        }
        chunk.rank = (kind.max(chunk.rank.0), tick);
        chunk.used = Instant::now();
        self.order.insert(chunk.rank, id.clone());
        Some(chunk)
    }

    /// Removes a chunk and returns its bytes.
    fn remove(&mut self, rank: Rank) -> usize {
        let chunk = self.order.remove(&rank).and_then(|id| self.chunks.remove(&id));
        let bytes = chunk.map_or(0, |chunk| chunk.bytes);
        self.bytes -= bytes;
        if rank.0 == ScanKind::Mart {
            self.mart_bytes -= bytes;
        }
        bytes
    }

    fn oldest_if_idle(&self, kind: ScanKind, now: Instant) -> Option<Rank> {
        let (rank, id) = self.order.range((kind, 0)..).next()?;
        (now.saturating_duration_since(self.chunks.get(id)?.used) > IDLE).then_some(*rank)
    }
}

/// The chunks of all owners.
pub(super) struct Chunks<O> {
    shares: HashMap<O, Share>,
    budget: usize,
    bytes: usize,
    ticks: u64,
}

impl<O: Copy + Eq + Hash> Chunks<O> {
    pub fn new(budget: usize) -> Self {
        Self { shares: HashMap::new(), budget, bytes: 0, ticks: 0 }
    }

    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns how many bytes an owner may hold that only its marts have read.
    pub fn mart_limit(&self) -> usize {
        MART_BYTES.min(self.budget / 2)
    }

    pub fn owners(&self) -> Vec<O> {
        self.shares.keys().copied().collect()
    }

    /// Returns the cached batches of a chunk by their position.
    pub fn get(&mut self, owner: O, kind: ScanKind, id: &ChunkId) -> Vec<Option<ArrayRef>> {
        let rank = self.next_rank(kind);
        let chunk = self.shares.get_mut(&owner).and_then(|share| share.touch(id, rank));
        chunk.map(|chunk| chunk.batches.clone()).unwrap_or_default()
    }

    /// Adds one batch of a chunk, if there is room for it.
    pub fn put(&mut self, owner: O, kind: ScanKind, id: &ChunkId, at: usize, array: &ArrayRef) {
        let bytes = array.get_array_memory_size() + OVERHEAD;
        let cached = self.shares.get(&owner).and_then(|share| share.chunks.get(id));
        let is_known = cached.is_some_and(|chunk| matches!(chunk.batches.get(at), Some(Some(_))));
        if is_known || !self.make_room(owner, kind, bytes) {
            return;
        }
        let rank = self.next_rank(kind);
        let share = self.shares.entry(owner).or_default();
        let empty = || Chunk { batches: Vec::new(), bytes: 0, rank, used: Instant::now() };
        share.chunks.entry(id.clone()).or_insert_with(empty);
        let Some(chunk) = share.touch(id, rank) else { return };
        chunk.batches.resize(chunk.batches.len().max(at + 1), None);
        chunk.batches[at] = Some(Arc::clone(array));
        chunk.bytes += bytes;
        if chunk.rank.0 == ScanKind::Mart {
            share.mart_bytes += bytes;
        }
        share.bytes += bytes;
        self.bytes += bytes;
    }

    /// Removes all chunks of an owner.
    pub fn clear(&mut self, owner: O) {
        self.bytes -= self.shares.remove(&owner).map_or(0, |share| share.bytes);
    }

    /// Removes idle chunks.
    pub fn expire(&mut self, now: Instant) {
        for share in self.shares.values_mut() {
            for kind in [ScanKind::Mart, ScanKind::Large, ScanKind::Small] {
                while let Some(rank) = share.oldest_if_idle(kind, now) {
                    self.bytes -= share.remove(rank);
                }
            }
        }
        self.shares.retain(|_, share| share.bytes > 0);
    }

    fn next_rank(&mut self, kind: ScanKind) -> Rank {
        self.ticks += 1;
        (kind, self.ticks)
    }

    fn make_room(&mut self, owner: O, kind: ScanKind, bytes: usize) -> bool {
        if bytes > self.budget / 4 {
            return false;
        }
        let mart_limit = self.mart_limit();
        if let Some(share) = self.shares.get_mut(&owner).filter(|_| kind == ScanKind::Mart) {
            while share.mart_bytes + bytes > mart_limit {
                let Some(&rank @ (ScanKind::Mart, _)) = share.order.keys().next() else {
                    return false;
                };
                self.bytes -= share.remove(rank);
            }
        }
        while self.bytes + bytes > self.budget {
            let shares = self.shares.iter_mut();
            let largest = shares.max_by_key(|(holder, share)| (share.bytes, **holder == owner));
            let Some((holder, share)) = largest else { return false };
            match share.order.keys().next().copied() {
                Some(rank)
                    if *holder != owner || kind == ScanKind::Small || rank.0 == ScanKind::Mart =>
                {
                    self.bytes -= share.remove(rank);
                }
                _ => return false,
            }
        }
        true
    }
}

#[cfg(test)]
mod tests {
    //! The budget, the order of eviction and expiry.

    use std::ops::Range;

    use arrow_array::Int64Array;

    use super::ScanKind::{Large, Mart, Small};
    use super::*;

    fn array() -> ArrayRef {
        Arc::new(Int64Array::from(vec![7; 100]))
    }

    fn id(group: usize) -> ChunkId {
        ChunkId {
            file: Arc::new(Path::from("file")),
            content: Content::Values { group, column: 0 },
        }
    }

    fn with_room_for(arrays: usize) -> Chunks<u8> {
        Chunks::new(arrays * (array().get_array_memory_size() + OVERHEAD))
    }

    fn scan(chunks: &mut Chunks<u8>, owner: u8, kind: ScanKind, groups: Range<usize>) {
        for id in groups.map(id) {
            if chunks.get(owner, kind, &id).is_empty() {
                chunks.put(owner, kind, &id, 0, &array());
            }
        }
    }

    fn held(chunks: &Chunks<u8>, owner: u8) -> Vec<usize> {
        (0..100).filter(|group| chunks.shares[&owner].chunks.contains_key(&id(*group))).collect()
    }

    #[test]
    fn large_scans_use_free_space_and_are_evicted_first() {
        let mut chunks = with_room_for(4);
        scan(&mut chunks, 1, Small, 0..2);
        scan(&mut chunks, 1, Large, 0..50);
        scan(&mut chunks, 1, Large, 2..50);
        assert_eq!(held(&chunks, 1), [0, 1, 2, 3]);
        scan(&mut chunks, 1, Small, 60..62);
        assert_eq!(held(&chunks, 1), [0, 1, 60, 61]);
        scan(&mut chunks, 1, Small, 0..1);
        scan(&mut chunks, 1, Small, 70..71);
        assert_eq!(held(&chunks, 1), [0, 60, 61, 70]);
    }

    #[test]
    fn marts_have_a_limit_and_evict_nothing_that_queries_read() {
        let mut chunks = with_room_for(6);
        scan(&mut chunks, 1, Mart, 0..50);
        assert_eq!(held(&chunks, 1), [47, 48, 49]);
        scan(&mut chunks, 1, Small, 47..48);
        scan(&mut chunks, 1, Large, 60..64);
        scan(&mut chunks, 1, Mart, 0..10);
        assert_eq!(held(&chunks, 1), [9, 47, 60, 61, 62, 63]);
    }

    #[test]
    fn owners_share_a_full_cache_equally() {
        for kind in [Large, Small] {
            let mut chunks = with_room_for(8);
            scan(&mut chunks, 1, Small, 0..8);
            scan(&mut chunks, 2, kind, 0..50);
            assert_eq!((held(&chunks, 1).len(), held(&chunks, 2).len()), (4, 4));
        }
    }

    #[test]
    fn idle_chunks_expire() {
        let mut chunks = with_room_for(8);
        scan(&mut chunks, 1, Small, 0..2);
        scan(&mut chunks, 1, Large, 2..3);
        scan(&mut chunks, 1, Mart, 3..4);
        chunks.expire(Instant::now());
        assert_eq!(held(&chunks, 1), [0, 1, 2, 3]);
        chunks.expire(Instant::now() + 2 * IDLE);
        assert_eq!((chunks.bytes(), chunks.owners()), (0, Vec::new()));
    }

    proptest::proptest! {
        #[test]
        fn the_bytes_are_those_of_the_arrays_and_fit_the_budget(
            steps in proptest::collection::vec((0u8..3, 0u8..9, 0usize..6, 0usize..3), 0..200),
        ) {
            let mut chunks = with_room_for(10);
            let array_bytes = chunks.budget / 10;
            for (owner, action, group, at) in steps {
                match action {
                    0 => chunks.clear(owner),
                    1..=4 => chunks.put(owner, Mart, &id(group), at, &array()),
                    5..=6 => chunks.put(owner, Large, &id(group), at, &array()),
                    _ => chunks.put(owner, Small, &id(group), at, &array()),
                }
                let all = chunks.shares.values().flat_map(|share| share.chunks.values());
                let arrays = all.flat_map(|chunk| chunk.batches.iter().flatten()).count();
                proptest::prop_assert!(arrays <= 10 && chunks.bytes() == arrays * array_bytes);
                let is_ordered = |share: &Share| share.order.len() == share.chunks.len();
                proptest::prop_assert!(chunks.shares.values().all(is_ordered));
                for share in chunks.shares.values() {
                    let of_marts = share.chunks.values().filter(|chunk| chunk.rank.0 == Mart);
                    let bytes: usize = of_marts.map(|chunk| chunk.bytes).sum();
                    proptest::prop_assert!(bytes == share.mart_bytes && bytes <= 5 * array_bytes);
                }
            }
        }
    }
}
