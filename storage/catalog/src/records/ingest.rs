//! Shards, runs and commits.

use std::collections::BTreeMap;

use lakewright_proto::{
    CommitSeq, ConnectorId, FileId, Message, NodeId, RunId, ShardEpoch, ShardId, SourcePosition,
    TableId, TenantId,
};
use lakewright_storage::parquet::{Origin, OriginRun};
use lakewright_storage::table::{OutcomeCounts, RunMode, RunScope, StreamCounts};
use serde::{Deserialize, Serialize};

/// Whether a shard is read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ShardStatus {
    /// It may be read.
    Open,
    /// The source closed it and it is drained.
    Ended,
}

/// A connector shard: the unit of order and ownership.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Shard {
    /// Its number.
    pub id: ShardId,
    /// Its tenant.
    pub tenant_id: TenantId,
    /// Its connector.
    pub connector_id: ConnectorId,
    /// Its stream.
    pub stream: String,
    /// The source's name for it.
    pub key: String,
    /// Shards that must end first.
    pub parents: Vec<String>,
    /// Its Bronze table.
    pub bronze_table: TableId,
    /// The assigned node. `None` in a single-node cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assigned: Option<NodeId>,
    /// The node that has claimed the shard.
    pub owner: Option<NodeId>,
    /// The owner's fencing token.
    pub epoch: ShardEpoch,
    /// The source checkpoint. All earlier records are in Bronze.
    pub position: Option<SourcePosition>,
    /// The position that a reset cleared, until the next one is committed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub former_position: Option<SourcePosition>,
    /// Incremented with each new position.
    pub position_no: u64,
    /// The offset that the next record gets.
    pub next_offset: u64,
    /// Open or ended.
    pub status: ShardStatus,
    /// The key scope that it shares in place of its connector's. Written from level 18.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key_scope: Option<String>,
    /// Whether a load created it. Written from level 18.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_loaded: bool,
    /// The number that its next delivery gets.
    #[serde(default, skip_serializing_if = "super::operation::is_zero")]
    pub next_delivery: u64,
}

impl Shard {
    /// Returns the origin of a file written by one run.
    pub fn origin(&self, run: &Run, pack: &str) -> Origin {
        let Run { id, scan, mode, scope, .. } = *run;
        let run = OriginRun { from: 0, run: id, pack: pack.to_owned(), scan, mode, scope };
        Origin { runs: vec![run], packed: false, ..self.packed_origin() }
    }

    /// Returns the origin of a repacked file, without runs.
    pub fn packed_origin(&self) -> Origin {
        Origin {
            connector: self.connector_id,
            stream: self.stream.clone(),
            shard: self.key.clone(),
            parents: self.parents.clone(),
            runs: Vec::new(),
            packed: true,
            deliveries: Vec::new(),
        }
    }
}

/// The status of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RunStatus {
    /// Reading.
    Running,
    /// Reading has finished, and Silver merges are pending.
    Settling,
    /// Finalized, with an outcome for every record.
    Succeeded,
    /// Stopped by an error. Committed data is kept.
    Failed,
    /// Stopped by an operator. Committed data is kept.
    Cancelled,
}

/// Validation counts of one entity in a commit or run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntityCounts {
    /// Passed to the merge.
    pub accepted: u64,
    /// Stored as dead letters.
    pub rejected: u64,
    /// Accepted with a failed format rule.
    pub flagged: u64,
    /// Accepted with a failed business rule.
    pub warned: u64,
}

impl EntityCounts {
    /// Returns the number of validated records.
    pub fn total(&self) -> u64 {
        self.accepted + self.rejected
    }

    /// Adds `other` to these counts.
    pub fn add(&mut self, other: &Self) {
        self.accepted += other.accepted;
        self.rejected += other.rejected;
        self.flagged += other.flagged;
        self.warned += other.warned;
    }
}

/// A run's ledger for one entity.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntityLedger {
    /// Validation counts.
    pub checked: EntityCounts,
    /// Merge outcomes.
    pub outcomes: OutcomeCounts,
}

impl EntityLedger {
    /// Returns the number of accepted records without a merge outcome. Zero once finalized.
    pub fn residue(&self) -> i64 {
        self.checked.accepted as i64 - self.outcomes.total() as i64
    }
}

/// One ingestion run of a connector's stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    /// Its id.
    pub id: RunId,
    /// Its tenant.
    pub tenant_id: TenantId,
    /// Its connector.
    pub connector_id: ConnectorId,
    /// The stream name.
    pub entity: String,
    /// Batch or streaming.
    pub mode: RunMode,
    /// The current status.
    pub status: RunStatus,
    /// `manual`, `schedule`, `replay`.
    pub trigger: String,
    /// The run whose dead letters it replays.
    pub replay_of: Option<RunId>,
    /// Microseconds since 1970.
    pub started_at: i64,
    /// End time in microseconds since 1970, once finalized, failed or cancelled.
    pub ended_at: Option<i64>,
    /// Used as the record version if the source provides none.
    pub scan: u64,
    /// Number of Bronze commits.
    pub commits: u64,
    /// The last Bronze commit.
    pub last_commit: CommitSeq,
    /// Record and byte counts.
    pub counts: StreamCounts,
    /// Per Silver table.
    pub ledger: BTreeMap<String, EntityLedger>,
    /// The Silver tables that it feeds.
    pub feeds: Vec<TableId>,
    /// Why it failed.
    pub error: Option<Message>,
    /// Incremental, full or backfill.
    #[serde(default)]
    pub scope: RunScope,
    /// The last commit that each Silver table must merge.
    #[serde(default)]
    pub awaits: BTreeMap<TableId, CommitSeq>,
    /// The node that runs a replay. The replay ends if this node fails.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<NodeId>,
    /// The reason that the run is blocked, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waits: Option<RunWaits>,
    /// The most recent gaps that its source reported, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gaps: Vec<Message>,
    /// Whether it has read records of a held or staged delivery. Written from level 18.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_held: bool,
    /// How often each kind of routine event occurred. Written from level 25.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub events: BTreeMap<String, u64>,
}

/// The outcome of a stream's latest runs, which outlives their records.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamRead {
    /// The start of the last successful run, in microseconds since 1970.
    pub succeeded_at: Option<i64>,
    /// The end of a failed run, unless a later one has succeeded.
    pub failed_at: Option<i64>,
}

/// The reason that an open run is blocked, such as an exhausted quota or an unavailable source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunWaits {
    /// The blocked shard that reported most recently.
    pub shard: ShardId,
    /// A message for the user.
    pub why: Message,
    /// Microseconds since 1970.
    pub since: i64,
}

impl Run {
    /// Returns the `OpenRuns` name. Each replay has a unique name so that it runs in parallel.
    pub fn open_name(&self) -> String {
        match self.replay_of {
            Some(_) => format!("{}~replay {}", self.entity, self.id),
            None => self.scope.open_name(&self.entity),
        }
    }

    /// Returns whether the run has stopped reading.
    pub fn is_over(&self) -> bool {
        !matches!(self.status, RunStatus::Running)
    }

    /// Every read record has one outcome per entity: read = accepted + rejected + unmapped, and no
    /// residue.
    pub fn is_exact(&self) -> bool {
        let outcomes = self.ledger.values().all(|l| l.residue() == 0);
        let one_entity = self.ledger.len() <= 1;
        let sums = !one_entity
            || self.counts.read
                == self.counts.accepted + self.counts.rejected + self.counts.unmapped;
        outcomes && sums
    }
}

/// Where a Bronze commit's records come from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BronzeSource {
    /// Read from the source: offsets `[first, first + count)` of the shard, in these files.
    Read {
        /// The first record's offset.
        first_offset: u64,
        /// Records.
        count: u64,
        /// Bronze files.
        files: Vec<FileId>,
        /// The position before.
        previous: Option<SourcePosition>,
        /// The new position. Long positions are shortened, as sources never resume from here.
        position: SourcePosition,
    },
    /// Replayed dead letters, whose records are already in Bronze.
    Replay {
        /// Offsets, ascending.
        offsets: Vec<u64>,
    },
}

/// A Bronze commit: the unit that Silver consumes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BronzeCommit {
    /// Its number.
    pub seq: CommitSeq,
    /// Its tenant.
    pub tenant_id: TenantId,
    /// Its connector.
    pub connector_id: ConnectorId,
    /// Its stream.
    pub stream: String,
    /// Its shard.
    pub shard: ShardId,
    /// Its run.
    pub run: RunId,
    /// The pack version used for validation and for every later merge of this commit.
    pub pack: String,
    /// Its records.
    pub source: BronzeSource,
    /// Ingestion time stored in each row, in microseconds since 1970.
    pub ingested_at: i64,
    /// Silver tables that consume it.
    pub feeds: Vec<TableId>,
    /// Record and byte counts.
    pub counts: StreamCounts,
    /// When it was applied, microseconds since 1970, catalog time.
    pub committed_at: i64,
    /// The resulting catalog version. Recorded from level 10 on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<u64>,
}

/// The last arrival of accepted source records for a Silver table. Replays do not count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Arrival {
    /// The Bronze commit.
    pub seq: CommitSeq,
    /// When it was applied, microseconds since 1970, catalog time.
    pub at: i64,
}

/// A Silver commit: which Bronze commits went into which files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SilverCommit {
    /// The previous watermark (exclusive).
    pub from: CommitSeq,
    /// The watermark after: the last consumed commit.
    pub to: CommitSeq,
    /// Inclusive ranges of consumed commits, with gaps for other tables' commits. Empty means all
    /// commits after `from`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ranges: Vec<(CommitSeq, CommitSeq)>,
    /// The resulting catalog version.
    pub version: u64,
    /// Files added.
    pub added: Vec<FileId>,
    /// Change files.
    pub changes: Vec<FileId>,
    /// The job: `merge` or `rebuild`, with its owner's epoch.
    pub job: String,
    /// Total merge outcomes.
    pub outcomes: OutcomeCounts,
    /// Microseconds since 1970, catalog time.
    pub committed_at: i64,
}

impl SilverCommit {
    /// The ranges of Bronze commits that it consumed.
    pub fn consumed(&self) -> Vec<(CommitSeq, CommitSeq)> {
        if self.ranges.is_empty() {
            return vec![(CommitSeq(self.from.0 + 1), self.to)];
        }
        self.ranges.clone()
    }

    /// Computes `ranges` from sorted commit numbers.
    pub fn ranges_of(from: CommitSeq, consumed: &[CommitSeq]) -> Vec<(CommitSeq, CommitSeq)> {
        let mut ranges: Vec<(CommitSeq, CommitSeq)> = Vec::new();
        for seq in consumed {
            match ranges.last_mut() {
                Some((_, last)) if last.0 + 1 == seq.0 => *last = *seq,
                _ => ranges.push((*seq, *seq)),
            }
        }
        match ranges.as_slice() {
            [(first, _)] if first.0 == from.0 + 1 => Vec::new(),
            _ => ranges,
        }
    }
}

/// A refresh of a Silver table's lookup columns.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LookupCommit {
    /// Each lookup source with the range of catalog versions applied.
    pub sources: Vec<super::LookupRange>,
    /// The table's watermark at the time.
    pub watermark: CommitSeq,
    /// Files added.
    pub added: Vec<FileId>,
    /// Change files.
    pub changes: Vec<FileId>,
    /// Rows.
    pub rows: u64,
    /// Microseconds since 1970, catalog time.
    pub committed_at: i64,
}
