//! Commands that replace files with copies from which rows were removed.

use std::fmt;

use lakewright_proto::{FileId, ShardEpoch, TableId, TenantId};
use lakewright_storage::table::{DataFile, SilverDelta};
use serde::{Deserialize, Serialize};

use crate::records::{FileEntry, RewrittenFile};

/// A step of a rewrite.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RewriteCommand {
    /// Moves a manifest's entries back into the catalog, where they can be replaced.
    Unfold {
        /// The table.
        table: TableId,
        /// A manifest of live files.
        manifest: FileId,
        /// All its entries.
        entries: Vec<FileEntry>,
    },
    /// Fences a bucket's merge and asks it to wait. Returns the new epoch.
    Pause {
        /// The Silver table.
        table: TableId,
        /// The bucket.
        bucket: u32,
    },
    /// Extends a pause, which otherwise lapses.
    Renew {
        /// The Silver table.
        table: TableId,
        /// The bucket.
        bucket: u32,
        /// The epoch of the pause.
        epoch: ShardEpoch,
    },
    /// Ends a pause.
    Resume {
        /// The Silver table.
        table: TableId,
        /// The bucket.
        bucket: u32,
        /// The epoch of the pause.
        epoch: ShardEpoch,
    },
    /// Replaces files of an append-only table.
    Appended(Box<RewriteAppended>),
    /// Replaces files and the key index of a Silver bucket.
    Silver(Box<RewriteSilver>),
}

/// The files that a command adds to an erasure's certificate.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RewriteReceipt {
    /// The erasure request.
    pub request: u32,
    /// The replaced files.
    pub files: Vec<RewrittenFile>,
}

/// Replaces files of Bronze, a change table, the quality results or the dead letters.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RewriteAppended {
    /// The table.
    pub table: TableId,
    /// Each file and its replacement, unless no row remains.
    pub files: Vec<(FileId, Option<DataFile>)>,
    /// Silver tables in which an erased record shares a key with other records.
    pub rebuild: Vec<TableId>,
    /// The entries for the certificate.
    pub receipt: RewriteReceipt,
}

/// Removes rows from a Silver bucket without change rows and without moving its watermark.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RewriteSilver {
    /// The table.
    pub table: TableId,
    /// The bucket.
    pub bucket: u32,
    /// The epoch of the pause.
    pub epoch: ShardEpoch,
    /// The table version that was read. A rebuild can commit during a pause.
    pub version: u64,
    /// The change.
    pub delta: SilverDelta,
    /// The number of live rows removed.
    pub rows: u64,
    /// The entries for the certificate, if this is part of an erasure.
    pub receipt: Option<RewriteReceipt>,
}

impl RewriteCommand {
    /// Returns false, because the request that causes a rewrite is audited instead.
    pub fn is_audited(&self) -> bool {
        false
    }

    /// Returns `None`, because these commands identify only a table.
    pub fn tenant(&self) -> Option<TenantId> {
        None
    }
}

impl fmt::Display for RewriteCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unfold { table, .. } => write!(f, "unfold a manifest of table {table}"),
            Self::Pause { table, .. } => write!(f, "pause merges of table {table}"),
            Self::Renew { table, .. } => write!(f, "extend the pause of table {table}"),
            Self::Resume { table, .. } => write!(f, "resume merges of table {table}"),
            Self::Appended(c) => write!(f, "rewrite files of table {}", c.table),
            Self::Silver(c) => write!(f, "rewrite bucket {} of table {}", c.bucket, c.table),
        }
    }
}
