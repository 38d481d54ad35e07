//! Writes a shard's records to Bronze, quality and dead letter files until a commit is due.
//!
//! A batch arrives as a [`ReaderEvent`], accumulates per table in an [`EntityBuffer`], and is
//! committed as part of a [`PendingCommit`]. It reaches its merge as a `CommittedBatch`, first
//! travelling as a `RemoteBatch` if the merge is on another node.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use lakewright_catalog::command::{Command, CommitBronze};
use lakewright_catalog::keyspace::Histories;
use lakewright_catalog::records::{EntityCounts, EntityProfile, FollowedPack, Shard};
use lakewright_catalog::Read as _;
use lakewright_connector::{SourceNotice, SourceShard};
use lakewright_proto::{Error, Layer, RunId, ShardEpoch, SourcePosition, TableId};
use lakewright_storage::parquet::{Origin, Profile};
use lakewright_storage::paths::{Day, Key, Month};
use lakewright_storage::silver::COLUMN_NAME_SEPARATOR;
use lakewright_storage::table::{schemas, StreamCounts};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;
use tokio_util::task::task_tracker::TaskTrackerToken;
use tokio_util::task::AbortOnDropHandle;

use super::commit::PendingCommit;
use super::deliveries::{self, Deliveries};
use super::open_file::{append, packed_payload, OpenFile};
use super::repeats::Repeats;
use super::schema::{Checked, Mismatch, SchemaGuard, Validator};
use super::state::{is_due, BufferStats, Pressure};
use crate::error::WorkError;
use crate::handover::credit::Permit;
use crate::pipeline::verdict::missing_columns;
use crate::pipeline::verdict::reject::ReasonCounts;
use crate::pipeline::{EntityBatch, PipelineOutput};
use crate::services::Services;

/// An event from the reader to the committer.
pub(super) enum ReaderEvent {
    /// Records being validated, and the position after them.
    Batch {
        checking: JoinHandle<Result<Box<Checked>, Error>>,
        /// Delays the end of an export until the pack is known to fit the batch.
        unreviewed: TaskTrackerToken,
        position: SourcePosition,
        ingested_at: i64,
        permit: Permit,
    },
    /// The position moved without records.
    Moved(SourcePosition),
    /// Commit the buffered records.
    Flush,
    /// The source closed the shard. Contains the stream's current shards.
    End(Vec<SourceShard>),
}

/// The context shared by a shard's commits.
pub(super) struct Committer {
    pub services: Arc<Services>,
    pub run: RunId,
    pub epoch: ShardEpoch,
    pub pack: String,
    /// The origin recorded in file footers.
    pub origin: Origin,
    /// The last durable position, for the reader to acknowledge.
    pub durable: watch::Sender<Option<SourcePosition>>,
}

impl Committer {
    pub fn new(
        by: &Validator,
        epoch: ShardEpoch,
        durable: watch::Sender<Option<SourcePosition>>,
    ) -> Self {
        let (services, pack) = (Arc::clone(&by.services), by.pipeline.pack_hash());
        let origin = by.shard.origin(&by.run, pack);
        Self { services, run: by.run.id, epoch, pack: pack.to_owned(), origin, durable }
    }
}

/// Buffers and commits records until the reader closes the channel or the pack no longer fits.
pub(super) async fn commit_loop(
    committer: Committer,
    mut guard: SchemaGuard,
    mut batches: mpsc::Receiver<ReaderEvent>,
) -> Result<Option<Mismatch>, WorkError> {
    let mut open = CommitBuffer::new(committer, guard.validator.shard.clone());
    open.deliveries = Deliveries::resume(&guard.validator)?;
    let mut repeats = Repeats::default();
    while repeats.needs.is_none() {
        let deadline = open.deadline();
        let next = tokio::select! {
            next = batches.recv() => next,
            () = tokio::time::sleep_until(deadline.into()) => Some(ReaderEvent::Flush),
        };
        match next {
            Some(ReaderEvent::Batch { checking, unreviewed, position, ingested_at, permit }) => {
                let checked = checking
                    .await
                    .map_err(|e| WorkError::Restart(format!("record validation failed: {e}")))??;
                let begun = checked.begun();
                let output = match Box::pin(guard.admit(checked, &mut repeats)).await? {
                    Ok(output) => output,
                    Err(mismatch) => return open.flush().await.map(|()| Some(mismatch)),
                };
                drop(unreviewed);
                // A commit has one pack version.
                let (before, after) = (&open.committer.pack, guard.validator.pipeline.pack_hash());
                let followed = (before != after)
                    .then(|| FollowedPack { before: before.clone(), after: after.to_owned() });
                if followed.is_some() {
                    open.flush().await?;
                    let (epoch, durable) = (open.committer.epoch, open.committer.durable.clone());
                    open.committer = Arc::new(Committer::new(&guard.validator, epoch, durable));
                }
                if let Some(ledger) = &mut open.deliveries {
                    // The alert precedes the commit, so that no delivery is held without one.
                    for question in begun.questions.iter().filter(|asked| !asked.is_settled()) {
                        let notice = deliveries::notice(&guard.validator, question)?;
                        guard.validator.alert(&notice).await?;
                    }
                    let first = open.first_offset + open.buffered.records;
                    ledger.add(&output, first, begun, followed.as_ref());
                }
                open.raise_missing_columns(&guard.validator, &output).await?;
                open.gather(output, position, ingested_at, permit).await?;
                open.commit_if_due(Pressure::Flowing).await?;
            }
            Some(ReaderEvent::Moved(position)) => {
                open.position = Some(position);
                open.commit_if_due(Pressure::Flush).await?;
                open.commit_position().await?;
            }
            Some(ReaderEvent::Flush) => {
                if open.buffered.records == 0 {
                    Box::pin(repeats.finish(&guard.validator)).await?;
                }
                open.flush().await?;
            }
            Some(ReaderEvent::End(shards)) => {
                open.commit_if_due(Pressure::Flush).await?;
                open.end_shard(shards).await?;
            }
            None => {
                Box::pin(repeats.finish(&guard.validator)).await?;
                break;
            }
        }
    }
    open.flush().await?;
    Ok(repeats.needs.map(|needs| Mismatch { by: guard.validator, needs }))
}

/// One Silver table's validated rows, buffered until the Bronze commit.
pub(super) struct EntityBuffer {
    pub table: TableId,
    pub counts: EntityCounts,
    pub profile: EntityProfile,
    pub batches: Vec<EntityBatch>,
}

/// Files being written for the next commit.
struct CommitBuffer {
    committer: Arc<Committer>,
    shard: Shard,
    buffered: BufferStats,
    first_offset: u64,
    bronze: Option<OpenFile>,
    quality: Option<OpenFile>,
    dead_letters: Option<OpenFile>,
    rejected: ReasonCounts,
    counts: StreamCounts,
    entities: Vec<EntityBuffer>,
    deliveries: Option<Deliveries>,
    /// Files already checked for missing columns.
    missing: BTreeSet<(String, String, String)>,
    permits: Vec<Arc<Permit>>,
    ingested_at: i64,
    /// The latest uncommitted position.
    position: Option<SourcePosition>,
    /// The previous commit, if it is still running. Aborted on drop.
    in_flight: Option<AbortOnDropHandle<Result<(), WorkError>>>,
}

impl CommitBuffer {
    fn new(committer: Committer, shard: Shard) -> Self {
        Self {
            first_offset: shard.next_offset,
            committer: Arc::new(committer),
            shard,
            buffered: BufferStats::default(),
            bronze: None,
            quality: None,
            dead_letters: None,
            rejected: ReasonCounts::default(),
            counts: StreamCounts::default(),
            entities: Vec::new(),
            deliveries: None,
            missing: BTreeSet::new(),
            permits: Vec::new(),
            ingested_at: 0,
            position: None,
            in_flight: None,
        }
    }

    fn deadline(&self) -> Instant {
        let interval = self.committer.services.options.commit_interval;
        self.buffered
            .since
            .map_or_else(|| Instant::now() + interval * 120, |since| since + interval)
    }

    async fn gather(
        &mut self,
        output: PipelineOutput,
        position: SourcePosition,
        ingested_at: i64,
        permit: Permit,
    ) -> Result<(), WorkError> {
        let tenant = self.shard.tenant_id;
        if self.buffered.records == 0 {
            self.ingested_at = ingested_at;
        }
        self.position = Some(position);
        if output.counts.read == 0 {
            return Ok(());
        }
        let store = &self.committer.services.store;
        let source = bronze_subject(&self.committer.services, &self.shard)?;
        let key = |file| Key::Bronze { tenant, source, day: Day::of_micros(ingested_at), file };
        let system = |name: &'static str| {
            move |file| Key::System {
                tenant,
                table: name.to_owned(),
                month: Month::of_micros(ingested_at),
                file,
            }
        };
        let at = |column: &str| Profile::System { time_column: column.to_owned() };
        let (quality, dead) = (system("data_quality_results"), system("dead_letters"));
        self.rejected.add(&output.dead_letters);
        // Encoding dominates, so write the three files concurrently.
        tokio::try_join!(
            append(
                &mut self.bronze,
                store,
                key,
                (output.bronze, packed_payload(output.payload)?),
                schemas::bronze(),
                Profile::Bronze
            ),
            append(
                &mut self.quality,
                store,
                quality,
                (output.quality, Vec::new()),
                schemas::quality_results(),
                at("checked_at")
            ),
            append(
                &mut self.dead_letters,
                store,
                dead,
                (output.dead_letters, Vec::new()),
                schemas::dead_letters(),
                at("rejected_at")
            ),
        )?;
        let since = self.buffered.since.or_else(|| Some(Instant::now()));
        self.buffered = BufferStats {
            records: self.buffered.records + output.counts.read,
            bytes: self.buffered.bytes + output.counts.bytes as usize,
            since,
        };
        self.counts.add(&output.counts);
        let permit = Arc::new(permit);
        for batch in output.entities {
            self.add_entity(batch)?;
        }
        for batch in output.lists {
            // A replacement creates its child tables when it commits, and builds them from Bronze.
            let catalog = &self.committer.services.catalog;
            if catalog.view().table_by_name(tenant, Layer::Silver, &batch.table)?.is_some() {
                self.add_entity(batch)?;
            }
        }
        self.permits.push(permit);
        Ok(())
    }

    /// Reports each file that lacks columns which earlier ones had.
    async fn raise_missing_columns(
        &mut self,
        by: &Validator,
        output: &PipelineOutput,
    ) -> Result<(), WorkError> {
        for file in missing_columns::files(output) {
            if !self.missing.insert(file.clone()) {
                continue;
            }
            let (entity, name, columns) = file;
            let key = (self.shard.tenant_id, self.shard.connector_id, entity);
            let services = &self.committer.services;
            let history = services.catalog.view().get::<Histories>(&key)?.unwrap_or_default();
            // Small runs record no null ratios.
            let had_values = |column: &&str| {
                let shares = history.shares.get(*column);
                history.runs > 0 && shares.is_none_or(|all| all.iter().any(|s| *s < 1_000_000))
            };
            let known: Vec<&str> =
                columns.split(COLUMN_NAME_SEPARATOR).filter(had_values).collect();
            if known.is_empty() {
                continue;
            }
            let message = format!(
                "{name} has no column {}; updated rows keep their values, and new rows have null",
                known.join(", ")
            );
            let notice = SourceNotice { kind: "column_missing", message };
            by.alert_once(&notice, &known.join(", ")).await?;
        }
        Ok(())
    }

    fn add_entity(&mut self, batch: EntityBatch) -> Result<(), WorkError> {
        let view = self.committer.services.catalog.view();
        let table = view.table_by_name(self.shard.tenant_id, Layer::Silver, &batch.table)?;
        let table = table
            .ok_or_else(|| {
                WorkError::Restart(format!("table silver.{} does not exist", batch.table))
            })?
            .id;
        let at = match self.entities.iter().position(|f| f.table == table) {
            Some(at) => at,
            None => {
                let (counts, profile) = (EntityCounts::default(), EntityProfile::default());
                self.entities.push(EntityBuffer { table, counts, profile, batches: Vec::new() });
                self.entities.len() - 1
            }
        };
        let buffer = &mut self.entities[at];
        buffer.counts.add(&batch.counts);
        buffer.profile.add(&batch.profile);
        buffer.batches.push(batch);
        Ok(())
    }

    /// Starts a background commit if one is due, after waiting for the previous one to keep order.
    async fn commit_if_due(&mut self, pressure: Pressure) -> Result<(), WorkError> {
        let options = &self.committer.services.options;
        if !is_due(
            &self.buffered,
            pressure,
            Instant::now(),
            options.commit_bytes,
            options.commit_rows,
            options.commit_interval,
        ) {
            return Ok(());
        }
        self.await_commit().await?;
        let Some(position) = self.position.take() else {
            return Err(WorkError::Restart("buffered records have no source position".into()));
        };
        let buffered = std::mem::take(&mut self.buffered);
        let pending = PendingCommit {
            committer: Arc::clone(&self.committer),
            shard: self.shard.clone(),
            first_offset: self.first_offset,
            records: buffered.records,
            bytes: buffered.bytes as u64,
            bronze: self.bronze.take(),
            quality: self.quality.take(),
            dead_letters: self.dead_letters.take(),
            rejected: std::mem::take(&mut self.rejected),
            counts: std::mem::take(&mut self.counts),
            entities: std::mem::take(&mut self.entities),
            deliveries: self.deliveries.as_mut().map(Deliveries::take).unwrap_or_default(),
            permits: std::mem::take(&mut self.permits),
            ingested_at: self.ingested_at,
            position: position.clone(),
        };
        self.first_offset += buffered.records;
        self.shard.position = Some(position);
        self.in_flight = Some(AbortOnDropHandle::new(tokio::spawn(pending.commit())));
        Ok(())
    }

    async fn flush(&mut self) -> Result<(), WorkError> {
        self.commit_if_due(Pressure::Flush).await?;
        self.await_commit().await
    }

    /// Waits for the running commit.
    async fn await_commit(&mut self) -> Result<(), WorkError> {
        match self.in_flight.take() {
            Some(commit) => {
                commit.await.map_err(|e| WorkError::Restart(format!("a commit failed: {e}")))?
            }
            None => Ok(()),
        }
    }

    /// Commits a position that moved without records.
    async fn commit_position(&mut self) -> Result<(), WorkError> {
        self.await_commit().await?;
        let Some(position) = self.position.take() else { return Ok(()) };
        let command = CommitBronze {
            shard: self.shard.id,
            epoch: self.committer.epoch,
            run: self.committer.run,
            first_offset: self.first_offset,
            count: 0,
            files: Vec::new(),
            quality: Vec::new(),
            dead_letters: Vec::new(),
            position: position.clone(),
            counts: StreamCounts::default(),
            entities: Vec::new(),
            profiles: Vec::new(),
            deliveries: Vec::new(),
            pack: self.committer.pack.clone(),
            ingested_at: 0,
        };
        self.committer.services.check_store().await.map_err(|e| WorkError::Lake(e.message))?;
        self.committer.services.catalog.propose("node", Command::CommitBronze(command)).await?;
        self.shard.position = Some(position.clone());
        self.committer.durable.send_replace(Some(position));
        Ok(())
    }

    /// Ends the shard and adds its successors atomically, so the stream never appears finished.
    async fn end_shard(&mut self, shards: Vec<SourceShard>) -> Result<(), WorkError> {
        self.await_commit().await?;
        let (catalog, own) = (&self.committer.services.catalog, &self.shard);
        let known = catalog.view().shards(own.tenant_id, own.connector_id, &own.stream)?;
        let is_new = |shard: &SourceShard| known.iter().all(|known| known.key != shard.key);
        let next = shards.into_iter().filter(is_new).map(|s| (s.key, s.parents)).collect();
        let end = Command::EndShard { shard: own.id, epoch: self.committer.epoch, next };
        catalog.propose("node", end).await?;
        Ok(())
    }
}

/// Returns the Bronze table's subject, such as `files.opportunity`.
fn bronze_subject(services: &Services, shard: &Shard) -> Result<String, WorkError> {
    Ok(services.catalog.view().table(shard.bronze_table)?.subject)
}
