//! Merges the runs of a bucket's key index beside its merge loop, under the same epoch. It takes no
//! table lock: the catalog refuses a merge whose inputs have been replaced. Another node writes the
//! output of a large one.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt as _;
use lakewright_catalog::command::{Command, IndexCommand, IndexMerge};
use lakewright_catalog::keyspace::Buckets;
use lakewright_catalog::records::Alert;
use lakewright_catalog::{ProposeError, Read as _};
use lakewright_proto::{ErrorCode, ShardEpoch, TableId, TenantId};
use lakewright_storage::crash;
use lakewright_storage::keyindex::{IndexTarget, MergePlan, is_backlogged, plan_merge, run_merge};
use lakewright_storage::paths::belongs_to;
use lakewright_storage::retry::Backoff;
use lakewright_storage::table::{BucketState, IndexRun};
use serde::{Deserialize, Serialize};
use tokio::sync::{Notify, watch};
use tokio_util::sync::{CancellationToken, DropGuard};

use super::key_buckets::while_owned;
use crate::error::WorkError;
use crate::runtime::supervise::supervise;
use crate::services::Services;
use crate::tasks::{Answer, Call, Slots, Stage, Task, failed, open};

/// A long series of compactions adds runs without waking the job.
const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// Consecutive failures that raise an alert.
const ALERT_AFTER: u32 = 3;
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(300));
/// The wait between attempts during an outage.
const OUTAGE_RETRY: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Status {
    Idle,
    Merging,
    /// Commits do not wait, because that would stop ingestion for as long as the failure lasts.
    Failing,
}

/// The handle of a bucket's index merges. Dropping it stops them.
pub(super) struct IndexMerger {
    job: Arc<Job>,
    status: watch::Receiver<Status>,
    _stop: DropGuard,
}

struct Job {
    services: Arc<Services>,
    tenant: TenantId,
    table: TableId,
    bucket: u32,
    epoch: ShardEpoch,
    slots: Arc<Slots>,
    wake: Notify,
    stop: CancellationToken,
}

impl IndexMerger {
    /// Starts the job. Its task is never aborted, so that it can delete uncommitted runs.
    pub(super) fn start(
        services: &Arc<Services>,
        tenant: TenantId,
        table: TableId,
        bucket: u32,
        epoch: ShardEpoch,
    ) -> Self {
        let wake = Notify::new();
        let stop = services.stop_merging.child_token();
        let _stop = stop.clone().drop_guard();
        let slots = Slots::new(services, tenant, Stage::Index);
        let job_services = Arc::clone(services);
        let job = Job { services: job_services, tenant, table, bucket, epoch, slots, wake, stop };
        let job = Arc::new(job);
        let (sender, status) = watch::channel(Status::Idle);
        let shared = Arc::clone(&job);
        let mut has_panicked = false;
        let work = supervise("index_merge", move || {
            // Commits must not wait for a merge that keeps panicking.
            let failures = if std::mem::replace(&mut has_panicked, true) { ALERT_AFTER } else { 0 };
            Arc::clone(&shared).run(sender.clone(), failures)
        });
        services.work.spawn(services.work.clone().of_tenant(tenant, work));
        Self { job, status, _stop }
    }

    /// Starts any merge that is due, and waits while the backlog is too large.
    pub(super) async fn keep_up(&self) -> Result<(), WorkError> {
        self.job.wake.notify_one();
        let mut status = self.status.clone();
        loop {
            let is_merging = *status.borrow_and_update() == Status::Merging;
            let must_wait = is_merging && is_backlogged(&self.job.state()?);
            if !must_wait || status.changed().await.is_err() {
                return Ok(());
            }
        }
    }

    /// Returns whether a merge is running or due.
    pub(super) fn is_busy(&self) -> bool {
        self.status.has_changed().is_ok() && *self.status.borrow() != Status::Idle
    }
}

impl Job {
    async fn run(self: Arc<Self>, status: watch::Sender<Status>, mut failures: u32) {
        while !self.stop.is_cancelled() {
            let busy = if failures < ALERT_AFTER { Status::Merging } else { Status::Failing };
            let is_due = self.is_due();
            status.send_replace(if matches!(is_due, Ok(false)) { Status::Idle } else { busy });
            let outcome = match is_due {
                Ok(true) => self.merge().boxed().await,
                Ok(false) => {
                    let woken = tokio::time::timeout(POLL_INTERVAL, self.wake.notified());
                    self.stop.run_until_cancelled(woken).await;
                    Ok(())
                }
                Err(e) => Err(e),
            };
            match outcome {
                Ok(()) => failures = 0,
                Err(_) if self.stop.is_cancelled() || !self.is_owner() => return,
                // Outages have their own alerts.
                Err(e) if self.is_outage(&e) => self.sleep(OUTAGE_RETRY).await,
                Err(e) => {
                    failures += 1;
                    self.back_off(failures, &e).boxed().await;
                }
            }
        }
    }

    fn state(&self) -> Result<BucketState, WorkError> {
        Ok(self.services.catalog.view().bucket_state(self.table, self.bucket)?)
    }

    fn is_due(&self) -> Result<bool, WorkError> {
        Ok(plan_merge(&self.state()?).is_some())
    }

    fn is_outage(&self, error: &WorkError) -> bool {
        matches!(error, WorkError::CatalogUnavailable(_))
            || self.services.outages.problem(None).is_some()
    }

    fn is_owner(&self) -> bool {
        let bucket = self.services.catalog.view().get::<Buckets>(&(self.table, self.bucket));
        bucket.ok().flatten().is_some_and(|bucket| bucket.epoch == self.epoch)
    }

    /// Completes when the job must stop. An erasure starts a new epoch, after which no more of the
    /// old keys may be written.
    async fn superseded(&self) -> WorkError {
        let mut changed = self.services.catalog.store().subscribe();
        let fenced = async { while self.is_owner() && changed.changed().await.is_ok() {} };
        self.stop.run_until_cancelled(fenced).await;
        WorkError::Superseded("the index merge was stopped".into())
    }

    /// Runs and commits one merge, or deletes its output.
    async fn merge(&self) -> Result<(), WorkError> {
        let _turn = tokio::select! {
            turn = self.services.index_merges.acquire() => turn,
            e = self.superseded() => return Err(e),
        };
        // The state pins the inputs.
        let state = self.state()?;
        let mut written = Vec::new();
        let Some(plan) = plan_merge(&state) else { return Ok(()) };
        let outcome = match self.write(&plan, &mut written).await {
            Ok(added) => match self.commit(&plan, added, &mut written).await {
                Ok(()) => return Ok(()),
                // The runs may be live. If they are not, the orphan sweep deletes them.
                Err(e @ ProposeError::Unknown(_)) => return Err(e.into()),
                // A rebuild or a commit replaced an input first.
                Err(ProposeError::NotDone(e)) if e.code == ErrorCode::NotFound => Ok(()),
                Err(e) => Err(e.into()),
            },
            Err(e) => Err(e),
        };
        for path in written {
            if let Err(e) = self.services.store.delete(&path).await {
                tracing::warn!(path, error = %e, "failed to delete an uncommitted index run");
                break;
            }
        }
        outcome
    }

    async fn write(
        &self,
        plan: &MergePlan,
        written: &mut Vec<String>,
    ) -> Result<Vec<IndexRun>, WorkError> {
        let services = &self.services;
        let tenant = self.tenant;
        services.outages.check().map_err(WorkError::Lake)?;
        let Self { table, bucket, epoch, .. } = *self;
        let there = |node| async move {
            let request = Request { table, bucket, epoch, plan: plan.clone() };
            let Some(mut call) = open(services, node, tenant, Task::MergeIndex, &request).await?
            else {
                return Ok(None);
            };
            call.wait().await.map(Some)
        };
        let entries: u64 = plan.inputs.iter().map(|run| run.entries).sum();
        let merged = async {
            let here = write_here(services, table, plan, written);
            match entries > services.options.key_bucket_rows {
                true => self.slots.run(true, there, here).await,
                false => here.await,
            }
        };
        tokio::select! {
            biased;
            e = self.superseded() => Err(e),
            added = merged.boxed() => added,
        }
    }

    async fn commit(
        &self,
        plan: &MergePlan,
        added: Vec<IndexRun>,
        written: &mut Vec<String>,
    ) -> Result<(), ProposeError> {
        *written = added.iter().map(|run| run.path.clone()).collect();
        crash::point("index.files.written");
        let Self { table, bucket, epoch, .. } = *self;
        let removed = plan.inputs.iter().map(|run| run.id).collect();
        let merge = IndexCommand::Merge(IndexMerge { table, bucket, epoch, removed, added });
        self.services.catalog.propose("node", Command::Index(merge)).await?;
        crash::point("index.commit.after");
        tracing::debug!(%table, inputs = plan.inputs.len(), "index runs merged");
        Ok(())
    }

    async fn back_off(&self, failures: u32, error: &WorkError) {
        tracing::warn!(table = %self.table, %error, "failed to merge index runs; will retry");
        if failures == ALERT_AFTER
            && let Err(e) = self.alert(error).await
        {
            tracing::warn!(error = %e, "failed to raise an alert");
        }
        self.sleep(BACKOFF.delay(failures - 1)).await;
    }

    async fn sleep(&self, delay: Duration) {
        self.stop.run_until_cancelled(tokio::time::sleep(delay)).await;
    }

    async fn alert(&self, error: &WorkError) -> Result<(), WorkError> {
        let name = self.services.catalog.view().table(self.table)?.name;
        let message = format!(
            "failed to merge the key index of silver.{name}; ingestion slows down until a retry \
             succeeds: {error}"
        );
        let alert = Alert::new(self.tenant, "index_merge_failed", name.as_str(), message);
        self.services.catalog.propose("node", Command::RaiseAlert(alert)).await?;
        Ok(())
    }
}

async fn write_here(
    services: &Services,
    table: TableId,
    plan: &MergePlan,
    written: &mut Vec<String>,
) -> Result<Vec<IndexRun>, WorkError> {
    let table = services.catalog.view().table(table)?;
    let store = services.caching_store.clone();
    let cache = Arc::clone(&services.blocks);
    let target = IndexTarget { store, cache, tenant: table.tenant_id, table: table.name };
    Ok(run_merge(&target, plan, written).await?)
}

/// A merge for another node, which keeps its inputs readable.
#[derive(Serialize, Deserialize)]
pub(crate) struct Request {
    table: TableId,
    bucket: u32,
    epoch: ShardEpoch,
    plan: MergePlan,
}

/// Writes the output of another node's merge. If that is abandoned, the orphan sweep deletes it.
pub(crate) async fn serve(
    services: Arc<Services>,
    tenant: TenantId,
    Request { table, bucket, epoch, plan }: Request,
    mut call: Call,
) -> Result<(), WorkError> {
    let is_own = services.catalog.view().table(table)?.tenant_id == tenant;
    if !is_own || !plan.inputs.iter().all(|run| belongs_to(tenant, &run.path)) {
        return Err(failed("the request names another tenant's data"));
    }
    let Ok(_turn) = services.index_merges.try_acquire() else {
        return call.send(&Answer::Declined).await;
    };
    call.send(&Answer::Accepted).await?;
    let mut written = Vec::new();
    let merged = write_here(&services, table, &plan, &mut written).boxed();
    call.send(&while_owned(&services, (table, bucket), epoch, merged).await?).await
}
