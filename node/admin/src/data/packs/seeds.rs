//! Undoes the loads of seeds whose transactions have not committed.
//!
//! A commit loads a seed's Silver table first, and then records that table's watermark in its
//! build. It holds a lock meanwhile, so a load that the next holder finds beyond the watermark
//! belongs to a commit that has failed.

use std::time::Duration;

use lakewright_actors::services::jobs::{may_have_rows, Cadence, TenantJob};
use lakewright_actors::transaction::Transaction;
use lakewright_api::admin::UndoOperationRequest;
use lakewright_catalog::records::{OperationKind, OperationState};
use lakewright_proto::{boxed, Error, Layer, RecordAddress, RunId, TenantId};
use lakewright_query::marts::last_build;

use crate::service::AdminService;

/// Marks the loads of seeds in a table's log. It is stored, so it must not change.
pub(crate) const SEED_LOAD: &str = "seed";

impl AdminService {
    /// Waits for the commits on all nodes that load a seed.
    pub(super) async fn lock_seed(
        &self,
        tenant: TenantId,
        seed: &str,
    ) -> Result<Transaction, Error> {
        // The load and its undo hold the table's own name.
        let (name, kind) = (format!("{seed} (commit)"), OperationKind::Undo);
        Transaction::begin(self.services(), "node", tenant, &name, kind, String::new()).await
    }

    /// Returns the loads of a seed that its table lacks, newest first.
    fn uncommitted_loads(&self, tenant: TenantId, seed: &str) -> Result<Vec<RunId>, Error> {
        let (views, mut found) = (self.views(tenant)?, Vec::new());
        let Some(key) = views.key_of_seed(seed) else { return Ok(found) };
        let view = self.services().catalog.view();
        let table = view.table_by_name(tenant, Layer::Gold, key)?;
        let copy = view.table_by_name(tenant, Layer::Silver, seed)?;
        let Some((table, copy)) = table.zip(copy) else { return Ok(found) };
        let inputs = last_build(&view, table.id)?.map(|build| build.inputs).unwrap_or_default();
        let Some(read) = inputs.iter().find(|input| input.table == copy.id) else {
            return Ok(found);
        };
        for load in view.operations(copy.id) {
            let load = load?;
            let first = load.records.shards().iter().find_map(|(shard, offsets)| {
                Some(RecordAddress { shard: *shard, offset: offsets.ranges().next()?.start })
            });
            let Some(first) = first else { continue };
            if view.find_commit(first)?.is_none_or(|commit| commit.seq <= read.watermark) {
                break;
            }
            // Any other load, and a redo, is the user's own decision.
            let is_own = load.summary == SEED_LOAD && load.reversed == 0;
            if is_own && load.state == OperationState::Committed {
                found.push(load.id);
            }
        }
        Ok(found)
    }

    /// Undoes the uncommitted loads of a seed. The caller must hold its lock.
    #[boxed]
    pub(super) async fn roll_back_seed(&self, tenant: TenantId, seed: &str) -> Result<(), Error> {
        for id in self.uncommitted_loads(tenant, seed)? {
            let request = UndoOperationRequest { id: id.to_string(), ..Default::default() };
            Box::pin(self.undo(tenant, "node", seed, &request)).await.map_err(|e| {
                let what = format!("cannot remove the rows of a failed commit from silver.{seed}");
                Error::new(e.code, format!("{what}: {}", e.message))
            })?;
        }
        Ok(())
    }
}

/// Rolls back the seeds of commits that crashed or were cancelled.
pub struct SeedsJob(pub AdminService);

impl TenantJob for SeedsJob {
    type State = ();

    fn name(&self) -> &'static str {
        "seeds"
    }

    fn cadence(&self) -> Cadence {
        Cadence {
            start_after: Duration::ZERO,
            min_interval: Duration::from_secs(5),
            max_tenants: 2,
        }
    }

    fn applies(&self, tenant: TenantId) -> Result<bool, Error> {
        Ok(may_have_rows(self.0.services(), tenant)? && !self.0.views(tenant)?.seeds().is_empty())
    }

    #[boxed]
    async fn run(&self, tenant: TenantId, _: &mut ()) -> Result<Option<i64>, Error> {
        let (seeds, mut outcome) = (self.0.views(tenant)?.seeds(), Ok(()));
        for seed in seeds {
            if !self.0.uncommitted_loads(tenant, &seed)?.is_empty() {
                let lock = self.0.lock_seed(tenant, &seed).await?;
                outcome = outcome.and(self.0.roll_back_seed(tenant, &seed).await);
                lock.finish().await?;
            }
        }
        outcome.map(|()| None)
    }
}
