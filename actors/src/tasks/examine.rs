//! Examines the batches of a load on several cores and nodes.
//!
//! After its first records, a file rarely shows anything new about its columns. A task starts from
//! the columns as they stand, and returns only counts and keys. A batch that does show something new
//! is examined again in its turn, so the result equals that of one pass.

use std::collections::VecDeque;
use std::sync::Arc;

use cpu_time::ThreadTime;
use lakewright_connector::RawBatch;
use lakewright_proto::{Error, TenantId};
use serde::{Deserialize, Serialize};
use tokio_util::task::AbortOnDropHandle;

use super::{Answer, Call, Slots, Stage, Task, blocking, failed, is_portable, open};
use crate::error::WorkError;
use crate::packs::infer::divided::{Examination, Findings, Snapshot};
use crate::services::Services;

/// The limit on batches that are examined ahead, whatever the size of the cluster.
const MAX_AHEAD: usize = 16;

/// Announces a batch.
#[derive(Serialize, Deserialize)]
pub(crate) struct Request {
    bytes: usize,
}

/// A batch whose turn has not come.
struct Started {
    batch: RawBatch,
    from: Arc<Snapshot>,
    task: AbortOnDropHandle<Result<Option<Findings>, WorkError>>,
}

/// The batches of one file that are being examined.
pub struct Examiner {
    slots: Arc<Slots>,
    /// Set while the columns are stable.
    snapshot: Option<Arc<Snapshot>>,
    started: VecDeque<Started>,
}

impl Examiner {
    /// Creates an examiner for the batches that follow the beginning of a file.
    pub fn new(services: &Arc<Services>, tenant: TenantId) -> Self {
        let slots = Slots::new(services, tenant, Stage::Examine);
        Self { slots, snapshot: None, started: VecDeque::new() }
    }

    /// Examines a batch, now or in a later call. This can block the thread.
    pub async fn take(
        &mut self,
        state: &mut Examination<'_>,
        batch: RawBatch,
    ) -> Result<(), Error> {
        let Some(from) = self.snapshot.clone() else {
            self.finish(state).await?;
            self.take_now(state, &batch);
            return Ok(());
        };
        let work = examine(Arc::clone(&self.slots), Arc::clone(&from), batch.clone());
        let workers = &self.slots.services.work;
        let task = workers.spawn(workers.clone().of_tenant(self.slots.tenant, work));
        self.started.push_back(Started { batch, from, task: AbortOnDropHandle::new(task) });
        // A core that is done must find its next batch waiting.
        let ahead = (self.slots.count()? * 2).min(MAX_AHEAD);
        self.finish_until(state, ahead).await
    }

    /// Waits for the remaining batches.
    pub async fn finish(&mut self, state: &mut Examination<'_>) -> Result<(), Error> {
        self.finish_until(state, 0).await
    }

    async fn finish_until(
        &mut self,
        state: &mut Examination<'_>,
        left: usize,
    ) -> Result<(), Error> {
        while self.started.len() > left {
            let Some(Started { batch, from, task }) = self.started.pop_front() else { break };
            let findings = task.await.map_err(failed)??;
            if !findings.is_some_and(|findings| state.add(&from, findings)) {
                self.take_now(state, &batch);
            }
        }
        Ok(())
    }

    fn take_now(&mut self, state: &mut Examination<'_>, batch: &RawBatch) {
        let begun = ThreadTime::now();
        self.snapshot = state.take(batch).map(Arc::new);
        self.slots.services.work.shares().add(self.slots.tenant, begun.elapsed());
    }
}

async fn examine(
    slots: Arc<Slots>,
    from: Arc<Snapshot>,
    batch: RawBatch,
) -> Result<Option<Findings>, WorkError> {
    // Inference reads only the payloads.
    let batch = RawBatch { location: None, key: None, ..batch };
    let services = &slots.services;
    let tenant = slots.tenant;
    let from = &from;
    let batch = &batch;
    let there = |node| async move {
        let request = Request { bytes: batch.bytes() };
        let Some(mut call) = open(services, node, tenant, Task::Examine, &request).await? else {
            return Ok(None);
        };
        call.send(from).await?;
        call.send_records(batch).await?;
        call.receive().await.map(Some)
    };
    let here = examine_here(services, tenant, Arc::clone(from), batch.clone());
    slots.run(is_portable(batch), there, here).await
}

async fn examine_here(
    services: &Services,
    tenant: TenantId,
    from: Arc<Snapshot>,
    batch: RawBatch,
) -> Result<Option<Findings>, WorkError> {
    let share = services.work.shares().of(tenant);
    blocking(move || {
        let begun = ThreadTime::now();
        let findings = from.examine(&batch);
        share.add(begun.elapsed());
        Ok(findings)
    })
    .await
}

/// Examines a batch for another node.
pub(crate) async fn serve(
    services: Arc<Services>,
    tenant: TenantId,
    request: Request,
    mut call: Call,
) -> Result<(), WorkError> {
    let Some(_credit) = services.credit.try_lend(tenant, request.bytes) else {
        return call.send(&Answer::Declined).await;
    };
    call.send(&Answer::Accepted).await?;
    let from = call.receive().await?;
    let batch = call.receive_records().await?;
    lakewright_storage::crash::point("split.examine");
    call.send(&examine_here(&services, tenant, from, batch).await?).await
}
