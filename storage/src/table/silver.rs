//! Silver's state per bucket, and the change that one merge makes to it.

use lakewright_proto::{CommitSeq, FileId, ShardEpoch};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{DataFile, IndexPin, OutcomeCounts};
use crate::error::{Result, StorageError};

/// The deletion vector of one data file: a Puffin file with one `deletion-vector-v1` blob.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeletionVectorRef {
    /// The data file whose rows it deletes.
    pub data_file: FileId,
    /// Incremented on each replacement, so that compaction can detect concurrent deletes.
    pub version: u32,
    /// The Puffin file's key.
    pub path: String,
    /// Bytes of the Puffin file.
    pub size: u64,
    /// Where the blob is in it.
    pub offset: u64,
    /// The blob's length.
    pub length: u64,
    /// Rows deleted.
    pub cardinality: u64,
}

/// One immutable run of the key index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IndexRun {
    /// The run's id.
    pub id: FileId,
    /// Its key in the object store.
    pub path: String,
    /// Bytes.
    pub size: u64,
    /// Entries.
    pub entries: u64,
    /// Newer runs have higher numbers and hide older entries of the same key. Runs with the same
    /// number share no key.
    pub level_order: u64,
    /// The bounds of its keys. Only runs in the first format lack them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keys: Option<RunKeys>,
}

impl IndexRun {
    /// Returns whether the run has a later format than the first.
    pub fn is_compact(&self) -> bool {
        self.keys.is_some()
    }

    /// Returns whether it is a range run, which is ordered by source key instead of by ID.
    pub fn is_range(&self) -> bool {
        self.keys.is_some_and(|keys| keys.is_range)
    }

    /// Returns the inclusive range of its keys, as big-endian numbers.
    pub fn range(&self) -> (u128, u128) {
        self.keys.map_or((0, u128::MAX), |keys| (keys.first.as_u128(), keys.last.as_u128()))
    }
}

/// The bounds of the keys in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunKeys {
    /// The lowest key.
    pub first: Uuid,
    /// The highest key.
    pub last: Uuid,
    /// The inclusive range of the ordinals of the source keys, if known.
    pub ordinals: Option<(u64, u64)>,
    /// Whether the run is a range run, whose IDs can be any. It needs `Feature::Version2`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_range: bool,
}

impl RunKeys {
    pub(crate) fn new((first, last): (u128, u128), ordinals: Option<(u64, u64)>) -> Self {
        Self {
            first: Uuid::from_u128(first),
            last: Uuid::from_u128(last),
            ordinals,
            is_range: false,
        }
    }

    pub(crate) fn of_range_run(ordinals: Option<(u64, u64)>) -> Self {
        Self { first: Uuid::nil(), last: Uuid::max(), ordinals, is_range: true }
    }
}

/// The state that the owner of a Silver bucket needs to resume merging.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BucketState {
    /// The bucket's number within the table.
    pub bucket: u32,
    /// Buckets that the table has; a key belongs to one of them by its hash.
    pub buckets: u32,
    /// The current owner's epoch.
    pub epoch: ShardEpoch,
    /// The last merged Bronze commit.
    pub watermark: CommitSeq,
    /// Live data files.
    pub files: Vec<DataFile>,
    /// At most one per data file.
    pub deletion_vectors: Vec<DeletionVectorRef>,
    /// Newest last.
    pub index: Vec<IndexRun>,
    /// Live rows.
    pub live_rows: u64,
    /// Keeps the index runs from being reclaimed.
    #[serde(skip)]
    pub pin: IndexPin,
}

/// The atomic change that one merge or compaction makes to a bucket.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SilverDelta {
    /// New data files.
    pub added: Vec<DataFile>,
    /// Data files that are no longer live (compaction only).
    pub removed: Vec<FileId>,
    /// New or replaced deletion vectors, for old or added files.
    pub deletion_vectors: Vec<DeletionVectorRef>,
    /// New index runs.
    pub index_added: Vec<IndexRun>,
    /// Index runs that the new ones replace.
    pub index_removed: Vec<FileId>,
    /// The change rows of this commit.
    pub changes: Vec<DataFile>,
    /// Outcomes per Bronze commit, in commit order.
    pub outcomes: Vec<(CommitSeq, OutcomeCounts)>,
}

impl BucketState {
    /// Applies a delta in the same way as the catalog.
    pub fn advance(&mut self, delta: &SilverDelta) -> Result<()> {
        self.files.retain(|f| !delta.removed.contains(&f.id));
        self.deletion_vectors.retain(|v| !delta.removed.contains(&v.data_file));
        self.files.extend(delta.added.iter().cloned());
        for vector in &delta.deletion_vectors {
            self.deletion_vectors.retain(|o| o.data_file != vector.data_file);
            self.deletion_vectors.push(vector.clone());
        }
        self.index.retain(|r| !delta.index_removed.contains(&r.id));
        self.index.extend(delta.index_added.iter().cloned());
        self.index.sort_by_key(|r| r.level_order);
        let live = self.live_rows.checked_add_signed(delta.live_rows_delta());
        self.live_rows = live.ok_or_else(|| {
            StorageError::corrupt("a merge", "it deletes more rows than the table has")
        })?;
        if let Some((to, _)) = delta.outcomes.last() {
            self.watermark = *to;
        }
        Ok(())
    }
}

impl SilverDelta {
    /// Returns the keys of all new files.
    pub fn keys_mut(&mut self) -> Vec<&mut String> {
        let files = self.added.iter_mut().chain(&mut self.changes).map(|file| &mut file.path);
        let vectors = self.deletion_vectors.iter_mut().map(|vector| &mut vector.path);
        files.chain(vectors).chain(self.index_added.iter_mut().map(|run| &mut run.path)).collect()
    }

    /// Inserted minus deleted.
    pub fn live_rows_delta(&self) -> i64 {
        self.outcomes.iter().map(|(_, o)| o.inserted as i64 - o.deleted as i64).sum()
    }
}
