//! Commands that merge key index runs and keep replaced ones.

use std::collections::BTreeSet;
use std::fmt;

use lakewright_proto::{FileId, NodeId, ShardEpoch, TableId};
use lakewright_storage::table::{IndexRun, IndexVersion};
use serde::{Deserialize, Serialize};

/// A change to key indexes that changes no row.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum IndexCommand {
    /// Commits a background merge.
    Merge(IndexMerge),
    /// Replaces the index versions that a node's long-running work reads.
    PinReaders(NodeId, BTreeSet<IndexVersion>),
    /// Pins a backup's catalog version. `None` pins all versions until its snapshot is taken.
    PinBackup(FileId, Option<u64>),
}

/// Replaces runs with others that give the same entry for every key.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct IndexMerge {
    /// The Silver table.
    pub table: TableId,
    /// The bucket.
    pub bucket: u32,
    /// The owner's fencing token.
    pub epoch: ShardEpoch,
    /// The inputs, which must all be live.
    pub removed: Vec<FileId>,
    /// The outputs.
    pub added: Vec<IndexRun>,
}

impl fmt::Display for IndexCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Merge(c) => write!(f, "commit index merge {}/{}", c.table, c.bucket),
            Self::PinReaders(node, _) => write!(f, "pin index runs for node {node}"),
            Self::PinBackup(backup, _) => write!(f, "pin index runs for backup {backup}"),
        }
    }
}
