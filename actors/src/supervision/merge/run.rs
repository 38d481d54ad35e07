//! The merge loop: claim a bucket, then repeatedly open a session, merge, commit and compact.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, CommitSilver, Reply};
use lakewright_catalog::keyspace::Runs;
use lakewright_catalog::records::{BronzeCommit, Run, RunMode, RunStatus, Table};
use lakewright_proto::{CommitSeq, RunId, ShardEpoch, TableId, TenantId};
use lakewright_storage::crash;
use lakewright_storage::object::bundle::Bundle;
use lakewright_storage::table::BucketState;
use tokio::sync::{OwnedMutexGuard, watch};

use super::compact::compact_if_due;
use super::context::silver_context;
use super::from_bronze::Revalidation;
use super::index::IndexMerger;
use super::key_buckets::Sessions;
use super::lookups::look_up_if_due;
use super::message::MergeEnd;
use super::state::{Next, Pending, next};
use crate::error::WorkError;
use crate::handover::buffer::CommittedBatch;
use crate::handover::held::KeyRange;
use crate::placement::UnitId;
use crate::services::Services;
use crate::supervision::bundling;
use crate::tasks;

/// Bronze commits read from the queue at a time.
const QUEUE_PAGE: usize = 64;

/// Merges a bucket until there is nothing to do, the node stops, or it fails.
pub(super) async fn merge_bucket(
    services: Arc<Services>,
    table: TableId,
    bucket: u32,
) -> Result<MergeEnd, WorkError> {
    super::pause::wait(&services, table, bucket).await?;
    let rebuild_lock = services.rebuilds.hold(table).await;
    let claim = Command::ClaimBucket { table, bucket, node: services.node };
    let Reply::Epoch(epoch) = services.catalog.propose("node", claim).await? else {
        return Err(WorkError::restart("unexpected catalog response to a bucket claim"));
    };
    drop(rebuild_lock);
    let tenant = services.catalog.view().table(table)?.tenant_id;
    let index = IndexMerger::start(&services, tenant, table, bucket, epoch);
    let changed = services.catalog.store().subscribe();
    let last = None;
    let took = Duration::ZERO;
    let runs = BTreeSet::new();
    let deferred_since = None;
    let mut merge = Merge {
        services,
        table,
        bucket,
        epoch,
        changed,
        last,
        took,
        runs,
        deferred_since,
        held: None,
        rest: None,
        last_rows: 0,
        last_months: 1,
        has_overlapped: false,
        splitting: Splitting::Allowed,
    };
    loop {
        index.keep_up().await?;
        let rebuild_lock = merge.services.rebuilds.hold(table).await;
        let stops = merge.services.stop_merging.is_cancelled();
        if !stops
            && look_up_if_due(&merge.services, table, bucket, epoch).await?
            && !merge.is_loading()?
        {
            compact_if_due(&merge.services, table, bucket, epoch).await?;
        }
        drop(rebuild_lock);
        match merge.attempt().await? {
            Some(MergeEnd::Idle) if index.is_busy() => {}
            Some(end) => return Ok(end),
            None => {
                let since = *merge.deferred_since.get_or_insert_with(Instant::now);
                if since.elapsed() < MAX_COMPACTION_DELAY && merge.is_loading()? {
                    continue;
                }
                merge.deferred_since = None;
                let _held = merge.services.rebuilds.hold(table).await;
                compact_if_due(&merge.services, table, bucket, epoch).await?;
            }
        }
    }
}

struct Merge {
    services: Arc<Services>,
    table: TableId,
    bucket: u32,
    epoch: ShardEpoch,
    changed: watch::Receiver<u64>,
    last: Option<Instant>,
    took: Duration,
    /// The runs that contributed to the last commit.
    runs: BTreeSet<(TenantId, RunId)>,
    /// A batch deferred to the next session.
    held: Option<(CommitSeq, CommittedBatch)>,
    /// The further rows of the batch that was taken last, if they are read from Bronze in parts.
    rest: Option<Box<Revalidation>>,
    /// When compaction was first deferred for a running load.
    deferred_since: Option<Instant>,
    /// The rows of the last commit, which predict those of the next during a run.
    last_rows: u64,
    /// The months that it wrote. Each key bucket needs a file for each.
    last_months: u64,
    /// Whether the keys of the current runs' commits have overlapped, as those of files that are
    /// read together can. Merging whole commits would then end after each.
    has_overlapped: bool,
    splitting: Splitting,
}

/// Whether the current merge uses key buckets.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Splitting {
    Allowed,
    Active,
    /// It repeats a failed merge in one session, which depends on no other node.
    Failed,
}

/// The maximum time that compaction is deferred.
const MAX_COMPACTION_DELAY: Duration = Duration::from_secs(60);

/// An open merge session.
struct OpenSession {
    session: Sessions,
    bundle: Option<Bundle>,
    table: Table,
    /// The table lock, which blocks rebuild swaps.
    _held: OwnedMutexGuard<()>,
    from: CommitSeq,
    to: CommitSeq,
    revised_from: CommitSeq,
    /// The heads and elements that a child table has merged.
    list_rows: u64,
}

impl Merge {
    /// Runs one session. If its key buckets fail, the next session reads their rows from Bronze.
    async fn attempt(&mut self) -> Result<Option<MergeEnd>, WorkError> {
        match Box::pin(self.session()).await {
            Err(error @ (WorkError::Restart(_) | WorkError::Broken(_)))
                if self.splitting == Splitting::Active =>
            {
                tracing::warn!(table = %self.table, %error, "repeating a merge in one session");
                self.splitting = Splitting::Failed;
                self.held = None;
                Ok(None)
            }
            result => result,
        }
    }

    /// Runs one session. Returns `Some` if the merge should stop.
    async fn session(&mut self) -> Result<Option<MergeEnd>, WorkError> {
        let options = self.services.options.clone();
        let idle_at = Instant::now() + options.merge_idle;
        let mut pending = Pending {
            commits: 0,
            bytes: 0,
            rows: 0,
            began: None,
            is_loading: false,
            over: false,
            last: self.last,
            took: self.took,
        };
        let mut runs = BTreeSet::new();
        let mut taken: Option<OpenSession> = None;
        let mut queue = VecDeque::new();
        loop {
            self.changed.borrow_and_update();
            if queue.is_empty() {
                queue = self.queue(taken.as_ref().map(|t| t.to))?;
            }
            let stopping = self.services.stop_merging.is_cancelled();
            // A change of schema or merge rules requires a new session.
            let changed = taken.as_ref().is_some_and(|t| self.is_outdated(t));
            let stopping = stopping || changed;
            pending.over = queue.is_empty() && self.are_over(&runs)?;
            pending.is_loading = self.has_batch_run(&runs)?;
            match next(
                &pending,
                queue.len(),
                stopping,
                Instant::now(),
                options.silver_interval,
                options.silver_bytes,
            ) {
                Next::Take => {
                    let Some(commit) = queue.pop_front() else { continue };
                    if taken.is_none() {
                        let rows = self.expected_rows(&commit, &queue)?;
                        taken = Some(Box::pin(self.open(&commit, rows)).await?);
                        // A rebuild may have consumed queued commits before the lock was acquired.
                        queue.clear();
                    }
                    let Some(t) = taken.as_mut() else { continue };
                    if !self.apply(t, &commit).await? {
                        if let Some(t) = taken.take() {
                            self.commit(t).await?;
                        }
                        self.runs = runs;
                        return Ok(None);
                    }
                    pending.began = pending.began.or_else(|| Some(Instant::now()));
                    runs.insert((commit.tenant_id, commit.run));
                    pending.commits += 1;
                    // Keys are hashes, so each key bucket has an equal share of them.
                    pending.rows += commit.counts.accepted.div_ceil(t.session.count());
                    pending.rows = pending.rows.max(t.list_rows).max(t.session.most_assigned());
                    pending.bytes += commit.counts.bytes / t.session.count();
                }
                Next::Commit => {
                    if let Some(t) = taken.take() {
                        self.commit(t).await?;
                    }
                    self.runs = runs;
                    return Ok(None);
                }
                Next::Wait(until) => {
                    let end = self.wait(until.unwrap_or(idle_at)).await;
                    if taken.is_none() {
                        if self.services.stop_merging.is_cancelled() {
                            return Ok(Some(MergeEnd::Stopped));
                        }
                        if self.lookups_are_due()?
                            || (self.deferred_since.is_some() && !self.is_loading()?)
                        {
                            return Ok(None);
                        }
                        if end && Instant::now() >= idle_at {
                            if self.deferred_since.is_some() {
                                // Treat an idle load as finished, and run the deferred compaction
                                // first.
                                self.runs.clear();
                                return Ok(None);
                            }
                            return Ok(Some(MergeEnd::Idle));
                        }
                    }
                }
            }
        }
    }

    fn is_outdated(&self, open: &OpenSession) -> bool {
        let view = self.services.catalog.view();
        view.table(self.table).is_ok_and(|now| now.schema_ipc != open.table.schema_ipc)
            || view.revised_from(&open.table).is_ok_and(|now| now != open.revised_from)
    }

    /// Returns whether a batch run is active. Compacting would delay it, and its updates would
    /// fragment the files again.
    fn is_loading(&self) -> Result<bool, WorkError> {
        self.has_batch_run(&self.runs)
    }

    fn has_batch_run(&self, runs: &BTreeSet<(TenantId, RunId)>) -> Result<bool, WorkError> {
        let view = self.services.catalog.view();
        for run in runs {
            let is_active = |r: Run| {
                r.mode == RunMode::Batch
                    && matches!(r.status, RunStatus::Running | RunStatus::Settling)
            };
            if view.get::<Runs>(run)?.is_some_and(is_active) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn lookups_are_due(&self) -> Result<bool, WorkError> {
        let view = self.services.catalog.view();
        Ok(view.lookups_are_due(&view.table(self.table)?)?)
    }

    fn are_over(&self, runs: &BTreeSet<(TenantId, RunId)>) -> Result<bool, WorkError> {
        let view = self.services.catalog.view();
        for run in runs {
            if view.get::<Runs>(run)?.is_some_and(|r| !r.is_over()) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Returns the next queued commits.
    fn queue(&self, after: Option<CommitSeq>) -> Result<VecDeque<BronzeCommit>, WorkError> {
        let queue = self.services.catalog.view().queue_after(
            self.table,
            after.unwrap_or(CommitSeq(0)),
            QUEUE_PAGE,
        )?;
        Ok(queue.into())
    }

    /// Waits for a catalog change, shutdown or the deadline. Returns true on timeout.
    async fn wait(&mut self, until: Instant) -> bool {
        tokio::select! {
            () = self.services.stop_merging.cancelled() => false,
            changed = self.changed.changed() => changed.is_err(),
            () = tokio::time::sleep_until(until.into()) => true,
        }
    }

    /// Estimates the rows of the merge that starts with `first`.
    fn expected_rows(
        &self,
        first: &BronzeCommit,
        queue: &VecDeque<BronzeCommit>,
    ) -> Result<u64, WorkError> {
        if self.splitting == Splitting::Failed {
            return Ok(0);
        }
        let queued: u64 = queue.iter().chain([first]).map(|commit| commit.counts.accepted).sum();
        Ok(if self.are_over(&self.runs)? { queued } else { queued.max(self.last_rows) })
    }

    async fn open(&mut self, first: &BronzeCommit, rows: u64) -> Result<OpenSession, WorkError> {
        let rebuild_lock = self.services.rebuilds.hold(self.table).await;
        let (table, state): (Table, BucketState) = {
            let view = self.services.catalog.view();
            (view.table(self.table)?, view.bucket_state(self.table, self.bucket)?)
        };
        if state.epoch != self.epoch {
            return Err(WorkError::Superseded(format!(
                "bucket {} of {} has another owner",
                self.bucket, table.name
            )));
        }
        let from = state.watermark;
        let mut context = silver_context(&self.services, &table, self.bucket, self.epoch)?;
        let store = &self.services.caching_store;
        let run = self.services.catalog.view().get::<Runs>(&(first.tenant_id, first.run))?;
        let bundle = run.map_or(Ok(None), |run| bundling::start(&self.services, store, &run))?;
        context.store = bundle.as_ref().map_or_else(|| store.clone(), Bundle::store);
        let revised_from = context.revised_from;
        let hand_over = self.take(&table, first).await?;
        let mut shape = hand_over.shape()?;
        self.has_overlapped &= !self.are_over(&self.runs)?;
        shape.keys = shape.keys.filter(|_| !self.has_overlapped);
        let rows = rows / self.last_months.max(shape.months);
        let session =
            Sessions::open(&self.services, &table, context, state, rows, (first, shape)).await?;
        self.held = Some((first.seq, hand_over));
        if session.count() > 1 {
            self.splitting = Splitting::Active;
        }
        Ok(OpenSession {
            session,
            bundle,
            table,
            _held: rebuild_lock,
            from,
            to: from,
            revised_from,
            list_rows: 0,
        })
    }

    /// Merges a commit. Returns false, deferring it, if it needs rows that this session writes.
    async fn apply(
        &mut self,
        taken: &mut OpenSession,
        commit: &BronzeCommit,
    ) -> Result<bool, WorkError> {
        let mut hand_over = self.take(&taken.table, commit).await?;
        if let Some(held_rows) = hand_over.held.take_if(|_| taken.session.count() == 1) {
            let rows = tasks::rows::take(
                &self.services,
                commit.tenant_id,
                held_rows.address,
                KeyRange::ALL,
            );
            hand_over = match Box::pin(rows).await {
                Ok(batches) => CommittedBatch { batches, ..hand_over },
                Err(error) => {
                    tracing::info!(table = %self.table, %error, "reading a split from Bronze");
                    self.read_again(&taken.table, commit, &commit.pack).await?
                }
            };
        }
        if !taken.session.prepare(commit.seq, &hand_over)? {
            self.has_overlapped |= taken.session.most_assigned() > 0;
            self.held = Some((commit.seq, hand_over));
            return Ok(false);
        }
        let started = Instant::now();
        let mut rest = self.rest.take();
        loop {
            if taken.table.parent.is_some() {
                taken.list_rows +=
                    hand_over.batches.iter().map(|b| b.rows.num_rows() as u64).sum::<u64>();
            }
            taken.session.apply(commit.seq, hand_over).await?;
            let Some(more) = rest.as_mut().filter(|rest| !rest.is_done()) else { break };
            let part = Box::pin(more.next_part(&taken.table.subject, |_| Ok(())));
            hand_over = CommittedBatch::of(part.await?);
        }
        taken.to = commit.seq;
        self.services.loads.add(UnitId::Bucket(self.table, self.bucket), commit.counts.bytes);
        crate::services::metrics::merged(
            &self.services,
            &taken.table,
            commit.counts.accepted,
            started.elapsed(),
        );
        Ok(true)
    }

    /// Returns the table's pack version if a revision has outdated a commit's rows: they are
    /// withdrawn, or may have columns that the table no longer has.
    fn revised_pack<'t>(
        &self,
        table: &'t Table,
        commit: &BronzeCommit,
    ) -> Result<Option<&'t str>, WorkError> {
        let view = self.services.catalog.view();
        let is_late = table.pending_rebuild.is_some()
            && table.pack.as_ref() != Some(&commit.pack)
            && view.was_altered(table.id)?
            && view.table(table.id)?.pack == table.pack;
        let is_revised = is_late || view.is_withdrawn(commit)?;
        Ok(table.pack.as_deref().filter(|_| is_revised))
    }

    /// Returns a commit's rows from the handover buffer, or else from Bronze.
    async fn take(
        &mut self,
        table: &Table,
        commit: &BronzeCommit,
    ) -> Result<CommittedBatch, WorkError> {
        let rows = match self.held.take().filter(|(seq, _)| *seq == commit.seq) {
            Some((_, held_rows)) => Some(held_rows),
            None => {
                self.rest = None;
                self.services.exchange.take(self.table, commit).await
            }
        };
        let revised = self.revised_pack(table, commit)?;
        let is_reachable = |rows: &CommittedBatch| {
            rows.held
                .as_ref()
                .is_none_or(|held_rows| !self.services.tasks.avoids(held_rows.address.node))
        };
        match rows.filter(|rows| revised.is_none() && is_reachable(rows)) {
            Some(hand_over) => Ok(hand_over),
            None => self.read_again(table, commit, revised.unwrap_or(&commit.pack)).await,
        }
    }

    async fn read_again(
        &mut self,
        table: &Table,
        commit: &BronzeCommit,
        pack: &str,
    ) -> Result<CommittedBatch, WorkError> {
        crate::services::metrics::read_again(&self.services, table);
        let mut records = Box::new(Revalidation::for_merge(&self.services, commit, pack).await?);
        let first = Box::pin(records.next_part(&table.subject, |_| Ok(()))).await?;
        self.rest = Some(records);
        Ok(CommittedBatch::of(first))
    }

    async fn commit(&mut self, taken: OpenSession) -> Result<(), WorkError> {
        let OpenSession { session, bundle, table, _held, from, to, .. } = taken;
        let ended = Instant::now();
        self.services.outages.check().map_err(WorkError::Lake)?;
        let mut delta = Box::pin(session.finish()).await?;
        if let Some(bundle) = bundle {
            Box::pin(bundle.finish(delta.keys_mut())).await?;
        }
        self.last_rows = delta.outcomes.iter().map(|(_, counts)| counts.total()).sum();
        let months = delta.added.iter().map(|file| &file.partition).collect::<BTreeSet<_>>().len();
        self.last_months = months.max(1) as u64;
        self.services.outages.record_success(table.tenant_id);
        crash::point("silver.files.written");
        crash::point("silver.commit.before");
        let started = Instant::now();
        let command = CommitSilver {
            table: self.table,
            bucket: self.bucket,
            epoch: self.epoch,
            from,
            to,
            delta,
        };
        self.services.catalog.propose("node", Command::CommitSilver(command)).await?;
        crash::point("silver.commit.after");
        crate::services::metrics::silver_commit(&self.services, &table, started.elapsed());
        self.services.exchange.drop_up_to(self.table, to);
        self.splitting = Splitting::Allowed;
        self.last = Some(Instant::now());
        self.took = ended.elapsed();
        Ok(())
    }
}
