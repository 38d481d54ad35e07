//! Builds of Gold tables and their Silver inputs.

use lakewright_proto::{CommitSeq, FileId, TableId};
use serde::{Deserialize, Serialize};

use super::LineageKey;

/// The state of an input table at build time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GoldInput {
    /// The table. For a change table, this is its base table.
    pub table: TableId,
    /// The last merged Bronze commit.
    pub watermark: CommitSeq,
    /// The catalog version of the last lookup refresh that changed rows, or 0. For an input outside
    /// Silver, the version that was read.
    #[serde(default)]
    pub looked_up: u64,
    /// Catalog time of the last rebuild, which does not move the watermark.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rebuilt_at: Option<i64>,
}

impl GoldInput {
    /// Represents `system.audit_days`, which is not a stored table.
    pub const AUDIT: TableId = TableId(uuid::Uuid::nil());
    /// Represents `system.access_days`.
    pub const ACCESS: TableId = TableId(uuid::Uuid::from_u128(u128::MAX - 1));
    /// The computed system tables that marts can read.
    pub const COUNTS: [(TableId, &'static str); 2] =
        [(Self::AUDIT, "audit_days"), (Self::ACCESS, "access_days")];
    /// Represents the metrics and rates that other packs define.
    pub const DEFINITIONS: TableId = TableId(uuid::Uuid::max());

    /// The version of a mart that is committed by the same command as the build that read it.
    pub const STAGED: u64 = u64::MAX;

    /// Returns whether the input is a mart's build that had not been committed when it was read.
    pub fn is_staged(&self) -> bool {
        self.is_table() && self.looked_up == Self::STAGED
    }

    /// Returns the state of an input outside Silver.
    pub fn at_version(table: TableId, version: u64) -> Self {
        Self { table, watermark: CommitSeq(0), looked_up: version, rebuilt_at: None }
    }

    /// Returns the input's qualified name if it is one of [`Self::COUNTS`].
    pub fn counts_name(&self) -> Option<String> {
        Self::COUNTS
            .iter()
            .find(|(id, _)| *id == self.table)
            .map(|(_, name)| format!("system.{name}"))
    }

    /// Returns whether the input is a stored table.
    pub fn is_table(&self) -> bool {
        ![Self::AUDIT, Self::ACCESS, Self::DEFINITIONS].contains(&self.table)
    }
}

/// One build of a mart for one day.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GoldBuild {
    /// The UTC day, in days since 1970.
    pub date: u32,
    /// The catalog version that its query read.
    pub snapshot: u64,
    /// The input tables.
    pub inputs: Vec<GoldInput>,
    /// Its files.
    pub files: Vec<FileId>,
    /// Its rows.
    pub rows: u64,
    /// The pack version that defined the query. Empty if the build has a [`Refresh::lineage`].
    pub pack: String,
    /// Build duration in microseconds.
    pub took_us: i64,
    /// When it was committed, microseconds since 1970, catalog time.
    pub built_at: i64,
    /// How a Gold table was built. Absent before catalog level 10.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refresh: Option<Box<Refresh>>,
}

/// How a build was computed, and what the next build needs to continue from it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Refresh {
    /// Whether the mart's earlier days expire.
    pub latest: bool,
    /// The query's `now()`, in microseconds since 1970.
    pub now: i64,
    /// The table version that the build changed. `None` if it replaced all rows.
    pub base: Option<u64>,
    /// Why the build computed all rows. With a `base`, it stored only those that differ.
    pub reason: String,
    /// The number of keys that an incremental build recomputed.
    pub changed_keys: u64,
    /// The number of distinct keys at the last full build. Only nodes before level 24 count them.
    pub keys: u64,
    /// A hash of the query plan and of its inputs' columns.
    pub definition: u64,
    /// Whether a statement built the table, which nothing then refreshes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub frozen: bool,
    /// The table of a built-in mart that this build drops, to take over its name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub supersedes: Option<TableId>,
    /// Set if the day began with the files of an earlier day.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kept: Option<KeptFiles>,
    /// Whether rows were refreshed by key since all of them were last computed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unverified: bool,
    /// The day on which the mart was last compared with a full build.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verified_on: Option<u32>,
    /// What this and earlier builds have measured.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cost: Option<Cost>,
    /// The lineage of a SQL table. Releases before 2.0 stored it as the build's pack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lineage: Option<LineageKey>,
}

/// The measurements of a mart's last full build.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cost {
    /// Its duration in microseconds, by which later builds and verifications are scheduled.
    pub full_us: i64,
    /// Its rows, by which a refresh chooses between the affected keys and all.
    pub full_rows: u64,
    /// Unused. Release 1.1 cannot read a record without it.
    pub fixed_us: i64,
}

/// The use of an earlier day's files. Of the days that share files, only the last lists them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptFiles {
    /// The day in the files' paths and in their column `as_of_date`.
    pub day: u32,
    /// The catalog version at which the use began. The catalog sets it.
    pub from: u64,
    /// The catalog version at which the day got files of its own. The catalog sets it.
    pub until: Option<u64>,
}

impl Refresh {
    fn is_by_key(&self) -> bool {
        self.base.is_some() && self.reason.is_empty()
    }
}

impl GoldBuild {
    /// Returns how the day has used the files of an earlier day, if it has.
    pub fn kept(&self) -> Option<KeptFiles> {
        self.refresh.as_ref()?.kept
    }

    /// Returns whether the rows are in the files of an earlier day.
    pub fn is_shared(&self) -> bool {
        self.kept().is_some_and(|kept| kept.until.is_none())
    }

    /// Returns the day on which the files of the rows were written.
    pub fn stored_on(&self) -> u32 {
        self.kept().filter(|kept| kept.until.is_none()).map_or(self.date, |kept| kept.day)
    }

    /// Returns the table of a built-in mart that the build drops.
    pub fn supersedes(&self) -> Option<TableId> {
        self.refresh.as_ref()?.supersedes
    }

    /// Returns whether the build kept the files of the previous one and stored its changes.
    pub fn is_incremental(&self) -> bool {
        self.refresh.as_ref().is_some_and(|r| r.base.is_some())
    }

    /// Returns whether the mart's earlier days expire.
    pub fn expires_days(&self) -> bool {
        self.refresh.as_ref().is_some_and(|r| r.latest)
    }

    /// Returns whether the rows stay until a statement replaces them.
    pub fn is_frozen(&self) -> bool {
        self.refresh.as_ref().is_some_and(|r| r.frozen)
    }

    /// Returns the key of a SQL table's lineage.
    pub fn lineage(&self) -> Option<&LineageKey> {
        self.refresh.as_ref()?.lineage.as_ref()
    }

    /// Returns `incremental` or `full`.
    pub fn method(&self) -> &'static str {
        if self.changed_keys().is_some() { "incremental" } else { "full" }
    }

    /// Returns why the build was full, if the reason was recorded.
    pub fn full_reason(&self) -> Option<&str> {
        self.refresh.as_ref().filter(|r| !r.is_by_key()).map(|r| r.reason.as_str())
    }

    /// Returns the number of keys that an incremental build recomputed.
    pub fn changed_keys(&self) -> Option<u64> {
        self.refresh.as_ref().filter(|r| r.is_by_key()).map(|r| r.changed_keys)
    }
}
