//! Commands that publish or replace files.

use lakewright_proto::{
    CommitSeq, FileId, RunId, ShardEpoch, ShardId, SourcePosition, TableId, TenantId,
};
use lakewright_storage::table::{
    BucketState, DataFile, DeletionVectorRef, SilverDelta, StreamCounts,
};
use serde::{Deserialize, Serialize};

use super::{ReplaceDay, TableSpec};
use crate::records::*;

/// Atomically commits Bronze files and the source position.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CommitBronze {
    /// The shard.
    pub shard: ShardId,
    /// The writer's fencing token.
    pub epoch: ShardEpoch,
    /// The run.
    pub run: RunId,
    /// The first record's offset; must be the shard's next one.
    pub first_offset: u64,
    /// Number of records. If 0, only the position advances.
    pub count: u64,
    /// Bronze files, in offset order.
    pub files: Vec<DataFile>,
    /// Quality result files.
    pub quality: Vec<DataFile>,
    /// Dead-letter files.
    pub dead_letters: Vec<DataFile>,
    /// The new source position.
    pub position: SourcePosition,
    /// Validation counts.
    pub counts: StreamCounts,
    /// Validation counts per Silver table.
    pub entities: Vec<(TableId, EntityCounts)>,
    /// Profiles of the accepted records per Silver table.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub profiles: Vec<(TableId, EntityProfile)>,
    /// The deliveries that the records begin or continue. The catalog sets their times.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deliveries: Vec<Delivery>,
    /// The pack version used for validation.
    pub pack: String,
    /// Ingestion time stored in each row, in microseconds since 1970.
    pub ingested_at: i64,
}

/// One replay of dead letters of one shard.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CommitReplay {
    /// The shard that the records belong to.
    pub shard: ShardId,
    /// The replaying run.
    pub run: RunId,
    /// Offsets, ascending.
    pub offsets: Vec<u64>,
    /// Quality result files.
    pub quality: Vec<DataFile>,
    /// Dead-letter files for records that were rejected again.
    pub dead_letters: Vec<DataFile>,
    /// Validation counts.
    pub counts: StreamCounts,
    /// Validation counts per Silver table.
    pub entities: Vec<(TableId, EntityCounts)>,
    /// The pack version used for validation.
    pub pack: String,
    /// Replay time in microseconds since 1970.
    pub ingested_at: i64,
}

/// Replaces small Bronze files with one file, preserving record addresses.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ReplaceBronze {
    /// The Bronze table.
    pub table: TableId,
    /// Contiguous files of one shard and day, in offset order.
    pub inputs: Vec<FileId>,
    /// The replacement file.
    pub output: DataFile,
}

/// Replaces small files of a non-Bronze append-only table with one, preserving row order.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ReplaceAppended {
    /// The table.
    pub table: TableId,
    /// Files of one partition, in commit order.
    pub inputs: Vec<FileId>,
    /// The replacement file.
    pub output: DataFile,
}

/// One merge into a bucket.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CommitSilver {
    /// The Silver table.
    pub table: TableId,
    /// The bucket.
    pub bucket: u32,
    /// The owner's fencing token.
    pub epoch: ShardEpoch,
    /// The watermark that it starts from; must be the current one.
    pub from: CommitSeq,
    /// The new watermark. `delta` must cover every queued commit up to it.
    pub to: CommitSeq,
    /// The change.
    pub delta: SilverDelta,
}

/// One compaction of a bucket: the same rows in fewer files.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CommitCompaction {
    /// The Silver table.
    pub table: TableId,
    /// The bucket.
    pub bucket: u32,
    /// The owner's fencing token.
    pub epoch: ShardEpoch,
    /// Data files read, with the version of the deletion vector read (0: none).
    pub inputs: Vec<(FileId, u32)>,
    /// The change.
    pub delta: SilverDelta,
}

/// Commits rows with refreshed lookup columns, without moving the watermark.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CommitLookups {
    /// The Silver table.
    pub table: TableId,
    /// The bucket.
    pub bucket: u32,
    /// The owner's fencing token.
    pub epoch: ShardEpoch,
    /// The watermark that was read.
    pub watermark: CommitSeq,
    /// Each lookup source and the catalog version up to which its changes are applied.
    pub sources: Vec<(TableId, u64)>,
    /// The change: rows replaced one for one.
    pub delta: SilverDelta,
}

/// Replaces a Silver table's contents with a rebuild from Bronze.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CommitRebuild {
    /// The Silver table.
    pub table: TableId,
    /// The bucket.
    pub bucket: u32,
    /// The owner's fencing token.
    pub epoch: ShardEpoch,
    /// The rebuild's watermark, which must equal the table's.
    pub watermark: CommitSeq,
    /// The table version to replace.
    pub version: u64,
    /// The pack version used for the rebuild.
    pub pack: String,
    /// The rebuilt bucket.
    pub made: BucketState,
    /// Change files that describe the difference.
    pub changes: Vec<DataFile>,
    /// Quality results of previously accepted records that are now rejected.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub quality: Vec<DataFile>,
    /// Dead letters of those records.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dead_letters: Vec<DataFile>,
    /// Whether all commits were merged under the rules of level 9.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub revised: bool,
    /// Set if only some keys were rebuilt. The files and runs of `made` then add to the bucket's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub partial: Option<Box<PartialRebuild>>,
}

/// What a rebuild of some keys does to the other rows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartialRebuild {
    /// The data files that have no live row left.
    pub emptied: Vec<FileId>,
    /// The last commit whose rows may have been written by a pack version with other columns.
    pub kept_upto: Option<CommitSeq>,
}

/// The rows of a Gold table for one day.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CommitGold {
    /// The tenant.
    pub tenant: TenantId,
    /// The table, created if missing.
    pub spec: TableSpec,
    /// The build and its inputs.
    pub build: GoldBuild,
    /// The new files, all listed in `build`.
    pub files: Vec<DataFile>,
    /// New deletion vectors for the files that an incremental build keeps.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub vectors: Vec<DeletionVectorRef>,
}

/// A change to marts other than a single build.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub enum MartCommand {
    /// Commits all of these builds or none. Each follows those that it read.
    CommitChain(Vec<CommitGold>),
    /// Gives a day that has the files of an earlier day a file of its own.
    DetachDay(TenantId, Box<ReplaceDay>),
}
