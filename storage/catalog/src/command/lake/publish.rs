//! The command that records the progress of publishing a table as Iceberg.

use std::fmt;

use lakewright_proto::{Message, TableId, TenantId};
use serde::{Deserialize, Serialize};

use crate::records::{IcebergMetadata, Publication, TableName};

/// Changes a publication unless another publisher has changed it first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublishCommand {
    /// The name in SQL.
    pub name: TableName,
    /// The stored table.
    pub table: TableId,
    /// The expected revision, or 0 if the table has never been published.
    pub revision: u64,
    /// The change.
    pub step: PublishStep,
}

/// A change to a publication.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PublishStep {
    /// Makes a metadata file the current one.
    Commit {
        /// The file.
        metadata: Box<IcebergMetadata>,
        /// Whether earlier snapshots end without a grace period.
        purge: bool,
    },
    /// Records that the version hint and this external catalog point to the current metadata.
    Acknowledge(Option<String>),
    /// Records why the publication is out of date.
    Fail {
        /// The error.
        message: String,
        /// The text of an alert, which is raised once for each outage.
        alert: Option<String>,
    },
    /// Records that unused objects below this catalog version were deleted.
    Cleaned(u64),
    /// Ends all snapshots, optionally with the text of an alert.
    Withdraw(Option<Message>),
    /// Deletes the record.
    Forget,
}

impl PublishCommand {
    /// Creates a command that applies only to this revision of a publication.
    pub fn on(publication: &Publication, step: PublishStep) -> Self {
        let Publication { name, table, revision, .. } = publication;
        Self { name: name.clone(), table: *table, revision: *revision, step }
    }

    /// Returns whether it commits metadata that has a notice.
    pub fn has_notice(&self) -> bool {
        matches!(&self.step, PublishStep::Commit { metadata, .. } if !metadata.notice.is_empty())
    }

    /// Returns the affected tenant.
    pub fn tenant(&self) -> Option<TenantId> {
        Some(self.name.tenant_id)
    }
}

impl fmt::Display for PublishCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "publish {} after revision {}", self.name.qualified(), self.revision)
    }
}
