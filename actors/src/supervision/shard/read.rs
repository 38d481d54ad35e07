//! The read loop. Fetching and validation run a bounded number of batches ahead of commits.

mod exports;
mod files;
mod held;
mod policies;
mod records_path;
mod slices;
mod stored_keys;
mod submit;
mod suspects;

use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Reply};
use lakewright_catalog::keyspace::{PackPins, Shards};
use lakewright_catalog::records::{Recopy, Run, RunMode, Shard, ShardStatus};
use lakewright_connector::delivery::FileEvent;
use lakewright_connector::records_path::RecordsPath;
use lakewright_connector::{
    Connector, Fetch, OpenShard, RawBatch, ShardReader, SourceNotice, SourceShard,
};
use lakewright_proto::{ShardEpoch, ShardId, SourcePosition, TenantId};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::commit::Committer;
use super::events::{self, ReaderEvent};
use super::export::Export;
use super::gather::commit_loop;
use super::message::ShardEnd;
use super::recopy;
use super::schema::{Mismatch, SchemaGuard};
use super::split::Splitter;
use super::validator::Validator;
use super::waits::{SLOW_STEP, WaitReporter};
use crate::error::WorkError;
use crate::handover::credit::Permit;
use crate::pipeline::arrival::Arrival;
use crate::services::Services;

/// The least credit for a record, because even a narrow one gets an ID and system columns.
const RECORD_CREDIT: usize = 128;

/// How often a folder whose table is deleted looks for it again.
const UNDELETE_POLL: Duration = Duration::from_secs(10);

/// The wait reasons of slow steps.
const SLOW_SOURCE: &str = "the source has not yet returned its next records";
const SLOW_MERGE: &str = "earlier records must be merged into Silver first";
const SLOW_COMMIT: &str = "earlier records are still being written to Bronze";

/// Reads a shard until it ends, is stopped or fails.
pub(super) async fn read_shard(
    services: Arc<Services>,
    source: Arc<dyn Connector>,
    run: Run,
    id: ShardId,
    stop: CancellationToken,
) -> Result<ShardEnd, WorkError> {
    let reply = services
        .catalog
        .propose("node", Command::ClaimShard { shard: id, node: services.node })
        .await?;
    let Reply::Epoch(epoch) = reply else {
        return Err(WorkError::restart("unexpected catalog response to a shard claim"));
    };
    let shard = shard_record(&services, id)?;
    if shard.status == ShardStatus::Ended {
        return Ok(ShardEnd::Closed);
    }
    let waits = WaitReporter::new(&services, run.id, &shard, epoch);
    let mut shard = shard;
    let mut mismatches = 0;
    loop {
        let started = Instant::now();
        let read = read_with_pack(&services, &source, &run, &shard, epoch, &stop, &waits).await;
        match &read {
            Err(why @ (WorkError::Broken(_) | WorkError::Restart(_)))
                if source.has_new_secrets(started).await =>
            {
                return Err(WorkError::Source(why.to_string()));
            }
            Err(WorkError::Restart(why)) => waits.report_advised(why).await,
            Err(WorkError::Source(why)) => waits.report_reason(why).await,
            Err(e @ WorkError::Lake(_)) => {
                waits.report_reason(&format!("{e}; the run will resume automatically")).await
            }
            _ => {}
        }
        let end = match read? {
            Ok(end) => {
                mismatches = 0;
                end
            }
            Err(mismatch) => {
                let resumes = Box::pin(mismatch.wait(&waits, &stop, mismatches)).await?;
                mismatches += 1;
                (!resumes).then_some(ShardEnd::Stopped)
            }
        };
        match end {
            Some(ShardEnd::Exhausted) => {
                if !services.catalog.view().assignments(services.node)?.is_alone() {
                    // Record completion, because another node may be the one to finish the run.
                    services
                        .catalog
                        .propose("node", Command::ShardRead { run: run.id, shard: id, epoch })
                        .await?;
                }
                return Ok(ShardEnd::Exhausted);
            }
            Some(end) => return Ok(end),
            // The pack changed, so resume from the last commit with the new version.
            None => shard = shard_record(&services, id)?,
        }
    }
}

/// Reads a shard with the pinned pack version. Returns `None` when the pins change.
async fn read_with_pack(
    services: &Arc<Services>,
    source: &Arc<dyn Connector>,
    run: &Run,
    shard: &Shard,
    epoch: ShardEpoch,
    stop: &CancellationToken,
    waits: &WaitReporter,
) -> Result<Result<Option<ShardEnd>, Mismatch>, WorkError> {
    let pins = services.catalog.view().scan::<PackPins>(&shard.tenant_id)?;
    let validator = Validator::new(services, shard, run)?;
    let source_shard = SourceShard { key: shard.key.clone(), parents: shard.parents.clone() };
    let replaced = services.catalog.view().replaced_shards(shard.id)?;
    let open = OpenShard {
        stream: shard.stream.clone(),
        shard: source_shard,
        position: shard.position.clone(),
        scope: run.scope,
        scan: run.scan,
        offset: replaced.iter().chain([shard]).map(|shard| shard.next_offset).sum(),
        shows_currencies: validator.pack.entities_for(&shard.stream).any(|e| e.checks_currency()),
    };
    let reader = waits.during(SLOW_SOURCE, source.open(open)).await?;

    let (events, batches) = events::channel();
    let (durable, acknowledged) = watch::channel(None);
    let guard = SchemaGuard::new(Arc::clone(&validator), stop.clone());
    let commits = commit_loop(Committer::new(&validator, epoch, durable), guard, batches);
    let commits = tokio::spawn(services.work.clone().of_tenant(shard.tenant_id, commits));
    let spill_dir = &services.options.spill_dir;
    let export = Export::new(spill_dir, shard.position.clone());
    let mut reading = ReadLoop {
        services: Arc::clone(services),
        source: Arc::clone(source),
        run: run.clone(),
        shard: shard.clone(),
        splitter: Splitter::new(&validator),
        validator,
        pins,
        reader,
        events,
        acknowledged,
        stop: stop.clone(),
        waits: waits.clone(),
        export,
        checks: TaskTracker::new(),
        arrival: Arrival::default(),
        staged: None,
        is_foreign: false,
        records_path: None,
        may_have_held: shard.next_delivery > 0 && !shard.is_loaded,
        request: None,
        is_recopying: false,
        is_quiet: true,
    };
    let read = reading.run().await;
    reading.splitter.cut();
    // Closing the channel makes the committer flush and exit.
    let ReadLoop { mut reader, acknowledged, events, validator, .. } = reading;
    drop(events);
    match commits.await {
        Ok(committed) => {
            let mismatch = committed?;
            let position = acknowledged.borrow().clone();
            if let Some(position) = position {
                reader.acknowledge(&position).await?;
            }
            if matches!(read, Ok(Some(ShardEnd::Exhausted))) {
                let rebuilt = waits.during(SLOW_MERGE, validator.await_rebuilds());
                Box::pin(stop.run_until_cancelled(rebuilt)).await;
            }
            mismatch.map_or(read.map(Ok), |mismatch| Ok(Err(mismatch)))
        }
        Err(e) if e.is_panic() => Err(WorkError::restart(format!(
            "the commit task panicked: {}",
            crate::runtime::background::panic_text(&e.into_panic())
        ))),
        Err(e) => Err(WorkError::restart(e.to_string())),
    }
}

/// Returns the credit for a batch that is already fetched.
pub(super) fn weight(batch: &RawBatch) -> usize {
    batch.bytes().max(batch.records() as usize * RECORD_CREDIT)
}

fn committing_ended() -> WorkError {
    WorkError::restart("the commit task has stopped")
}

fn shard_record(services: &Services, id: ShardId) -> Result<Shard, WorkError> {
    let shard = services.catalog.view().get::<Shards>(&id)?;
    shard.ok_or_else(|| WorkError::Superseded(format!("shard {id} no longer exists")))
}

struct ReadLoop {
    services: Arc<Services>,
    source: Arc<dyn Connector>,
    run: Run,
    shard: Shard,
    validator: Arc<Validator>,
    /// The pinned pack versions when the pipeline was created.
    pins: Vec<((TenantId, String), String)>,
    reader: Box<dyn ShardReader>,
    events: events::Sender,
    splitter: Splitter,
    acknowledged: watch::Receiver<Option<SourcePosition>>,
    stop: CancellationToken,
    waits: WaitReporter,
    /// The keys of the export that is being read.
    export: Export,
    /// The batches that are not yet validated and compared with the pack.
    checks: TaskTracker,
    arrival: Arrival,
    staged: Option<slices::Staged>,
    /// Whether the last file has other columns than the table.
    is_foreign: bool,
    records_path: Option<RecordsPath>,
    /// Whether a held file may need to be settled or reported.
    may_have_held: bool,
    /// The request of `connector verify` in progress, and whether its copy is.
    request: Option<Recopy>,
    is_recopying: bool,
    /// Whether the last poll followed a whole delay and found no records. Only then does an arrival
    /// end the next delay, so that a busy source is still read in batches.
    is_quiet: bool,
}

impl ReadLoop {
    async fn run(&mut self) -> Result<Option<ShardEnd>, WorkError> {
        let mut offset = self.shard.next_offset;
        let rule = files::rule(&self.validator)?;
        // The rest of a file is checked for repeated keys against the rows of its earlier part.
        if self.validator.pipeline.has_unchecked_keys() && !self.await_merge(offset).await? {
            return Ok(Some(ShardEnd::Stopped));
        }
        // Held files precede any that arrive under the rule that now applies to them.
        if self.may_have_held && !Box::pin(self.settle_held()).await? {
            return Ok(Some(ShardEnd::Stopped));
        }
        let mut has_exported = false;
        let mut progressed = Instant::now();
        let mut waited = false;
        loop {
            self.acknowledge().await?;
            if self.reader.awaits_commit() {
                self.send(ReaderEvent::Flush).await?;
                tokio::select! {
                    () = self.stop.cancelled() => return Ok(Some(ShardEnd::Stopped)),
                    changed = self.acknowledged.changed() => {
                        changed.map_err(|_| committing_ended())?;
                    }
                }
                continue;
            }
            // After an export, the reader must first record its files.
            let has_new_rule = files::rule(&self.validator)? != rule;
            if !std::mem::take(&mut has_exported) && (self.has_new_pins()? || has_new_rule) {
                return Ok(None);
            }
            let Some((fetched, permit)) = self.fetch(offset).await? else {
                return Ok(Some(ShardEnd::Stopped));
            };
            self.require_stored_keys()?;
            Box::pin(self.agree_on_records_path()).await?;
            let is_retry = std::mem::replace(&mut waited, matches!(fetched, Fetch::Wait(..)));
            match fetched {
                Fetch::Wait(..) => {}
                Fetch::Again if is_retry => {}
                Fetch::Again if self.run.mode == RunMode::Batch => {
                    if progressed.elapsed() > SLOW_STEP {
                        self.waits.report_reason(SLOW_SOURCE).await;
                    }
                }
                _ => {
                    progressed = Instant::now();
                    self.waits.clear().await;
                }
            }
            match fetched {
                Fetch::Batch(mut batch) => {
                    self.is_quiet = false;
                    if let Some(request) = self.request.clone().filter(|_| self.is_recopying) {
                        let by = Arc::clone(&self.validator);
                        let export = self.export.clone();
                        batch = recopy::select(by, export, request, batch).await?;
                        if batch.records() == 0 {
                            continue;
                        }
                    }
                    lakewright_storage::crash::point("fetch.done");
                    let bytes = weight(&batch) * self.validator.pipeline.growth();
                    let permit = match permit {
                        Some(permit) => permit,
                        None => match self.credit(bytes).await? {
                            Some(permit) => permit,
                            None => return Ok(Some(ShardEnd::Stopped)),
                        },
                    };
                    offset = self.check(batch, offset, permit).await?;
                }
                Fetch::Progress(position, notices) => {
                    self.raise_alerts(&notices).await?;
                    self.send(ReaderEvent::Moved(position)).await?;
                }
                Fetch::Files(FileEvent::Found(_)) if files::awaits_undelete(&self.validator)? => {
                    if self.run.mode == RunMode::Batch {
                        return Ok(Some(ShardEnd::Exhausted));
                    }
                    drop(permit);
                    self.send(ReaderEvent::Flush).await?;
                    return Ok(self.idle(UNDELETE_POLL).await?.then_some(ShardEnd::Stopped));
                }
                Fetch::Files(event) => {
                    drop(permit);
                    has_exported = matches!(event, FileEvent::Exported(_));
                    Box::pin(self.serve_files(event, offset)).await?;
                }
                Fetch::Again => {}
                Fetch::Idle(wait) => {
                    self.splitter.rest();
                    if let Some(position) = self.reader.end_export() {
                        self.checks.close();
                        self.checks.wait().await;
                        self.checks.reopen();
                        // The listed keys may not be those of a pack that followed the source.
                        if self.validator.is_replaced()? {
                            return Ok(None);
                        }
                        match self.end_export(offset, position).await? {
                            Some(next) => offset = next,
                            None => return Ok(Some(ShardEnd::Stopped)),
                        }
                        continue;
                    }
                    if std::mem::take(&mut self.may_have_held)
                        && !Box::pin(self.review_held(offset)).await?
                    {
                        return Ok(Some(ShardEnd::Stopped));
                    }
                    if self.source.can_recopy() && self.serve_request(offset).await? {
                        continue;
                    }
                    if self.run.mode == RunMode::Batch {
                        return Ok(Some(ShardEnd::Exhausted));
                    }
                    drop(permit);
                    self.send(ReaderEvent::Flush).await?;
                    if self.idle(wait).await? {
                        return Ok(Some(ShardEnd::Stopped));
                    }
                }
                Fetch::Wait(wait, why) => {
                    self.is_quiet = false;
                    drop(permit);
                    tracing::info!(shard = %self.shard.id, stream = self.shard.stream, why = lakewright_proto::quote::redact(&why, &[]), ?wait, "waiting for the source");
                    self.send(ReaderEvent::Flush).await?;
                    self.waits.report_delay(wait, progressed.elapsed(), &why).await;
                    if self.reader.is_retrying() {
                        self.waits.report_outage(&why).await;
                    }
                    if self.idle(wait).await? {
                        return Ok(Some(ShardEnd::Stopped));
                    }
                }
                Fetch::End => {
                    let shards = self.source.shards(&self.shard.stream, self.run.scope).await?;
                    self.send(ReaderEvent::End(shards)).await?;
                    return Ok(Some(ShardEnd::Closed));
                }
            }
        }
    }

    /// Waits for the next poll, acknowledging commits meanwhile. Returns true if stopped.
    async fn idle(&mut self, wait: Duration) -> Result<bool, WorkError> {
        let until = tokio::time::Instant::now() + wait.min(Duration::from_secs(60));
        loop {
            tokio::select! {
                () = self.stop.cancelled() => return Ok(true),
                () = tokio::time::sleep_until(until) => {
                    self.is_quiet = true;
                    return Ok(false);
                }
                () = self.reader.arrival(), if self.is_quiet => {
                    self.is_quiet = false;
                    return Ok(false);
                }
                changed = self.acknowledged.changed() => {
                    if changed.is_err() {
                        return Err(committing_ended());
                    }
                    self.acknowledge().await?;
                }
            }
        }
    }

    /// Fetches from the source and returns any credit acquired. Returns `None` if stopped.
    async fn fetch(&mut self, offset: u64) -> Result<Option<(Fetch, Option<Permit>)>, WorkError> {
        let watched = self.watch(offset, 1).await?;
        let ready = tokio::select! {
            biased;
            () = self.stop.cancelled() => return Ok(None),
            ready = self.waits.during(SLOW_SOURCE, watched.during(self.reader.ready())) => ready?,
        };
        if let Some(fetch) = ready {
            return Ok(Some((fetch, None)));
        }
        if let Some(wanted) = self.reader.take_wanted_keys() {
            Box::pin(self.supply_keys(wanted, offset)).await?;
        }
        // Acquire credit first, so that fetched data is always within the budget.
        let bytes = self.services.options.fetch_bytes;
        let Some(permit) = self.credit(bytes).await? else { return Ok(None) };
        // The credit must also cover the rows of child tables.
        let bytes = bytes.div_ceil(self.validator.pipeline.growth());
        tokio::select! {
            biased;
            () = self.stop.cancelled() => Ok(None),
            fetched = self.waits.during(SLOW_SOURCE, watched.during(self.reader.next(bytes))) => Ok(Some((fetched?, Some(permit)))),
        }
    }

    async fn credit(&mut self, bytes: usize) -> Result<Option<Permit>, WorkError> {
        let tenant = self.shard.tenant_id;
        if let Some(permit) = self.services.credit.try_acquire(tenant, bytes) {
            return Ok(Some(permit));
        }
        // Flush first, because only a commit releases the credit that this shard holds.
        self.send(ReaderEvent::Flush).await?;
        let permit = self.services.credit.acquire(tenant, bytes);
        tokio::select! {
            () = self.stop.cancelled() => Ok(None),
            permit = self.waits.during(SLOW_MERGE, permit) => Ok(Some(permit)),
        }
    }

    async fn acknowledge(&mut self) -> Result<(), WorkError> {
        let position = self.acknowledged.borrow_and_update().clone();
        match position {
            Some(position) => Ok(self.reader.acknowledge(&position).await?),
            None => Ok(()),
        }
    }

    /// Stores notices before their position can commit, so that none is lost.
    async fn raise_alerts(&mut self, notices: &[SourceNotice]) -> Result<(), WorkError> {
        for notice in notices {
            self.validator.report(notice).await?;
        }
        Ok(())
    }
}
