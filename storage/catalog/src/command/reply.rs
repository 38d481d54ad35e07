//! Responses to catalog commands.

use lakewright_proto::{CommitSeq, Error, ShardEpoch, ShardId, TableId};
use serde::{Deserialize, Serialize};

use crate::records::{QuotaGrant, SequenceRange};

/// The result of a successful command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// Done.
    Done,
    /// A run was started.
    Run {
        /// Shards of the stream.
        shards: Vec<ShardId>,
        /// The scan number.
        scan: u64,
    },
    /// A shard or bucket was claimed under this epoch.
    Epoch(ShardEpoch),
    /// The Bronze commit number, or 0 if only the position advanced.
    Bronze(CommitSeq),
    /// The catalog version of a Silver commit.
    Silver(u64),
    /// The Silver tables of a pinned pack.
    Tables(Vec<TableId>),
    /// The table of a Gold commit.
    Gold(TableId),
    /// A quota grant or denial.
    Quota(QuotaGrant),
    /// The values that were reserved of a sequence.
    Sequence(SequenceRange),
}

/// A command's reply or rejection.
pub type CommandResult = Result<Reply, Error>;
