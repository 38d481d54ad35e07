//! One evaluation of a tenant's policy, with its legal holds and files.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use futures::TryStreamExt as _;
use lakewright_actors::pipeline::subject::Subject;
use lakewright_actors::services::Services;
use lakewright_catalog::appended::read::added_files;
use lakewright_catalog::command::{Command, Expire, Expired, LifecycleCommand};
use lakewright_catalog::keyspace::Files;
use lakewright_catalog::records::{FileEntry, HoldScope, LifecyclePolicy, Table, TermScope};
use lakewright_proto::{Error, ErrorCode, FileId, Layer, ShardId, TenantId};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::crash;
use lakewright_storage::error::Result;
use lakewright_storage::silver::current_rows;
use lakewright_storage::table::DataFile;
use lakewright_storage::table::stored_schema::decode_schema;
use roaring::RoaringTreemap;

/// The system table that records each delivery of a key.
pub(crate) const QUALITY_RESULTS: &str = "data_quality_results";
/// The catalog checks each cutoff against the leader's clock, which may be slightly behind.
const CLOCK_MARGIN_US: i64 = 1_000_000;

/// The records that await a user's decision, and must not expire.
#[derive(Default)]
pub(crate) struct Undecided {
    /// The first such offset of each shard, and what it belongs to.
    pub first: HashMap<ShardId, (u64, &'static str)>,
    /// When the oldest open dead letter was rejected.
    pub oldest_letter: Option<i64>,
}

/// A tenant's data under a policy at an instant.
pub struct Pass {
    /// The policy. A preview may replace it.
    pub policy: LifecyclePolicy,
    /// Microseconds since 1970. A preview may advance it.
    pub now: i64,
    /// During a restore, the files that the store lacks. No other file then expires.
    pub missing: Option<HashSet<FileId>>,
    pub(crate) services: Arc<Services>,
    pub(crate) tenant: TenantId,
    pub(crate) undecided: Undecided,
    holds_seen: i64,
    /// The holds on subjects by name.
    subjects: Arc<Vec<(String, Subject)>>,
}

impl Pass {
    /// Reads the tenant's current policy and holds.
    pub fn open(services: &Arc<Services>, tenant: TenantId) -> Result<Self> {
        let (policy, holds) = {
            let view = services.catalog.view();
            (view.lifecycle_policy(tenant)?, view.holds(tenant)?)
        };
        let mut subjects = Vec::new();
        for hold in &holds {
            if let HoldScope::Subject(terms) = &hold.scope {
                // Raw records have no columns, and keeping too much is the safe error.
                let mut terms = terms.clone();
                terms.iter_mut().for_each(|term| term.scope = TermScope::Mention);
                subjects.push((hold.name.clone(), Subject::new(services, tenant, &terms)?));
            }
        }
        Ok(Self {
            policy,
            now: cluster_us() - CLOCK_MARGIN_US,
            missing: None,
            undecided: Undecided::default(),
            services: Arc::clone(services),
            tenant,
            holds_seen: holds.iter().map(|hold| hold.placed_at).max().unwrap_or_default(),
            subjects: Arc::new(subjects),
        })
    }

    /// Returns the instant before which a table's data has expired at `at`, if it ever expires.
    pub(crate) fn cutoff(&self, table: &Table, at: i64) -> Option<i64> {
        let table_cutoff =
            self.policy.cutoff(table.layer, at).filter(|_| !table.has_closed_rows())?;
        // Quality results are the only evidence that a Silver row was delivered again unchanged.
        let renews_silver = table.layer == Layer::System && table.name == QUALITY_RESULTS;
        let silver = self.policy.cutoff(Layer::Silver, at).filter(|_| renews_silver);
        Some(silver.map_or(table_cutoff, |silver| silver.min(table_cutoff)))
    }

    pub(crate) fn tables(&self) -> Result<Vec<Table>> {
        self.services.catalog.view().tables(self.tenant)
    }

    /// Returns a table's live files. Those of an append-only table are in row order.
    pub(crate) async fn files(&self, table: &Table) -> Result<Vec<FileEntry>> {
        let catalog = &self.services.catalog;
        let store = &self.services.store;
        if table.is_append_only() {
            return added_files(catalog, store, table.id, &(0..=u64::MAX)).await;
        }
        let mut files = Vec::new();
        catalog.each::<Files>(&table.id, |_, entry| files.push(entry))?;
        files.retain(|entry| entry.removed.is_none());
        Ok(files)
    }

    /// Returns the name of a hold whose subject a file mentions, also in deleted rows.
    pub(crate) async fn subject_hold(
        &self,
        table: &Table,
        file: &DataFile,
    ) -> Result<Option<String>> {
        let Some((first, _)) = self.subjects.first() else { return Ok(None) };
        if !is_parquet(file) {
            return Ok(Some(first.clone()));
        }
        let schema = decode_schema(&table.name, &table.schema_ipc)?;
        let mut batches =
            current_rows(&self.services.store, file, &RoaringTreemap::new(), None, &schema).await?;
        while let Some(batch) = batches.try_next().await? {
            let subjects = Arc::clone(&self.subjects);
            let table = table.clone();
            let search = tokio::task::spawn_blocking(move || -> Result<Option<String>> {
                for (name, subject) in subjects.iter() {
                    if subject.rows(&table.name, &batch)?.contains(&true) {
                        return Ok(Some(name.clone()));
                    }
                }
                Ok(None)
            });
            let first_match =
                search.await.map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))??;
            if first_match.is_some() {
                return Ok(first_match);
            }
        }
        Ok(None)
    }

    /// Commits one step of expiry.
    pub(crate) async fn expire(&self, table: &Table, before: i64, what: Expired) -> Result<()> {
        let tenant = self.tenant;
        let holds_seen = self.holds_seen;
        let name = format!("{}.{}", table.layer, table.name);
        let step = Expire { tenant, table: table.id, name, before, holds_seen, what };
        crash::point("retention.commit.before");
        self.propose(LifecycleCommand::Expire(Box::new(step))).await?;
        crash::point("retention.commit.after");
        Ok(())
    }

    pub(crate) async fn propose(&self, command: LifecycleCommand) -> Result<()> {
        let proposed =
            self.services.catalog.propose("retention", Command::Lifecycle(command)).await;
        Ok(proposed.map(drop).map_err(Error::from)?)
    }
}

/// Returns false for a search segment.
pub(crate) fn is_parquet(file: &DataFile) -> bool {
    file.path.rsplit('.').next() == Some("parquet")
}
