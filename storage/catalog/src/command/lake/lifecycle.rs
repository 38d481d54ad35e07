//! Commands for retention, legal holds and storage tiers.

use std::fmt;

use lakewright_proto::{CommitSeq, FileId, ShardId, TableId, TenantId};
use serde::{Deserialize, Serialize};

use super::rewrite::RewriteSilver;
use crate::records::{Alert, Hold, HoldScope, LifecyclePolicy, StorageClass};

/// A change to a tenant's policy or holds, or a step that enforces the policy.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LifecycleCommand {
    /// Replaces a tenant's policy, unless it has changed.
    SetPolicy {
        /// The tenant.
        tenant: TenantId,
        /// The policy that the caller read.
        old: LifecyclePolicy,
        /// The new policy.
        new: LifecyclePolicy,
    },
    /// Places a legal hold.
    PlaceHold(TenantId, Hold),
    /// Releases a legal hold by name.
    ReleaseHold(TenantId, String),
    /// Records that files of a table have moved to other classes.
    Tiered(TableId, Vec<(FileId, StorageClass)>),
    /// Removes expired data.
    Expire(Box<Expire>),
    /// Raises the alert about a table's current rows from before an instant.
    Announce(TableId, i64, Box<Alert>),
}

/// One step of a table's expiry.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Expire {
    /// The tenant.
    pub tenant: TenantId,
    /// The table.
    pub table: TableId,
    /// The table's qualified name, for the audit log.
    pub name: String,
    /// The instant before which data expires. The current policy must permit it.
    pub before: i64,
    /// The placement time of the newest hold that the step takes into account.
    pub holds_seen: i64,
    /// What to remove.
    pub what: Expired,
}

/// The data that a step removes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Expired {
    /// Files of an append-only table. Bronze files are the oldest of one shard, in order.
    Files(Vec<FileId>),
    /// Builds of a Gold or Platinum table, by day.
    Builds(Vec<u32>),
    /// The superseded rows of a feature table, which its next build omits.
    Features,
    /// Rows of a Silver table, whose files have been rewritten.
    Rows(RewriteSilver),
    /// Records of a shard's expired commits.
    BronzeCommits {
        /// The shard.
        shard: ShardId,
        /// The first offset of each commit.
        offsets: Vec<u64>,
        /// Replays of expired records.
        replays: Vec<CommitSeq>,
    },
    /// Records of a Silver bucket's old commits.
    SilverCommits {
        /// The bucket.
        bucket: u32,
        /// Merges by watermark.
        merges: Vec<CommitSeq>,
        /// Lookup refreshes by catalog version.
        refreshes: Vec<u64>,
    },
}

impl Expired {
    /// Returns whether the step removes rows rather than commit records.
    pub fn removes_rows(&self) -> bool {
        !matches!(
            self,
            Self::BronzeCommits { .. }
                | Self::SilverCommits { .. }
                | Self::Rows(RewriteSilver { rows: 0, .. })
        )
    }
}

impl LifecycleCommand {
    /// Returns whether the audit log records the command.
    pub fn is_audited(&self) -> bool {
        match self {
            Self::Tiered(..) | Self::Announce(..) => false,
            Self::Expire(step) => step.what.removes_rows(),
            _ => true,
        }
    }

    /// Returns the tenant whose audit log records the command.
    pub fn tenant(&self) -> Option<TenantId> {
        match self {
            Self::SetPolicy { tenant, .. }
            | Self::PlaceHold(tenant, _)
            | Self::ReleaseHold(tenant, _) => Some(*tenant),
            Self::Expire(step) => Some(step.tenant),
            Self::Tiered(..) | Self::Announce(..) => None,
        }
    }
}

impl fmt::Display for LifecycleCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SetPolicy { new, .. } => write!(
                f,
                "set retention {} (days: bronze {}, silver {}, gold {}, platinum {}, IA {}, \
                 Glacier IR {}){}{}",
                if new.retention { "on" } else { "off" },
                new.bronze_days,
                new.silver_days,
                new.gold_days,
                new.platinum_days,
                new.ia_days,
                new.glacier_days,
                match new.current_rows {
                    Some(true) => "; expire current rows",
                    Some(false) => "; keep current rows",
                    None => "",
                },
                if new.expires_undecided { "; expire undecided records" } else { "" }
            ),
            Self::PlaceHold(_, hold) => {
                write!(f, "place hold {} on ", hold.name)?;
                match &hold.scope {
                    HoldScope::Tenant => f.write_str("the tenant"),
                    HoldScope::Table(layer, name) => write!(f, "{layer}.{name}"),
                    HoldScope::Subject(_) => f.write_str("a subject"),
                }
            }
            Self::Announce(table, ..) => write!(f, "announce expiry in {table}"),
            Self::ReleaseHold(_, name) => write!(f, "release hold {name}"),
            Self::Tiered(table, files) => write!(f, "tier {} files of {table}", files.len()),
            Self::Expire(step) => {
                write!(f, "expire data of {}: ", step.name)?;
                match &step.what {
                    Expired::Files(files) => write!(f, "{} files", files.len()),
                    Expired::Builds(days) => write!(f, "{} builds", days.len()),
                    Expired::Features => f.write_str("superseded features"),
                    Expired::Rows(rewrite) => write!(f, "{} rows", rewrite.rows),
                    _ => f.write_str("commit records"),
                }
            }
        }
    }
}
