//! Admits a shard's batches in order, and buffers them until a commit is due.
//!
//! A batch arrives as a [`ReaderEvent`], is added to a [`Draft`], and is committed as part of a
//! [`PendingCommit`]. It reaches its merge as a `CommittedBatch`, first travelling as a
//! `RemoteBatch` if the merge is on another node. A split arrives with its own draft.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use arrow_array::RecordBatch;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, CommitBronze};
use lakewright_catalog::keyspace::Histories;
use lakewright_catalog::records::{FollowedPack, Shard};
use lakewright_connector::{SourceNotice, SourceShard};
use lakewright_proto::SourcePosition;
use lakewright_storage::silver::COLUMN_NAME_SEPARATOR;
use lakewright_storage::table::StreamCounts;
use tokio_util::task::AbortOnDropHandle;

use super::checked::Begun;
use super::commit::{Committer, PendingCommit};
use super::deliveries::Deliveries;
use super::draft::Draft;
use super::events::{ReaderEvent, Receiver};
use super::part::Checking;
use super::repeats::Repeats;
use super::schema::{Mismatch, SchemaGuard};
use super::split::{Files, Prepared, Split};
use super::state::{BufferStats, Pressure, is_due};
use super::validator::Validator;
use crate::error::WorkError;
use crate::handover::credit::Permit;
use crate::pipeline::verdict::missing_columns;
use crate::tasks::blocking;

/// Buffers and commits records until the reader closes the channel or the pack no longer fits.
pub(super) async fn commit_loop(
    committer: Committer,
    guard: SchemaGuard,
    mut events: Receiver,
) -> Result<Option<Mismatch>, WorkError> {
    let mut open = CommitBuffer::new(committer, guard.validator.shard.clone());
    open.deliveries = Deliveries::resume(&guard.validator)?;
    let mut admission = Admission { open, guard, repeats: Repeats::default() };
    let mut mismatch = None;
    while mismatch.is_none() && admission.repeats.needs.is_none() {
        let Admission { open, guard, repeats } = &mut admission;
        let deadline = open.deadline();
        let next = tokio::select! {
            next = events.next() => next,
            () = tokio::time::sleep_until(deadline.into()) => Some(ReaderEvent::Flush),
        };
        match next {
            Some(ReaderEvent::Batch(checking)) => {
                mismatch = Box::pin(admission.batch(checking)).await?
            }
            Some(ReaderEvent::Split(task)) => {
                let split = task.await.map_err(validation_failed)??;
                mismatch = Box::pin(admission.split(split)).await?;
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
    admission.open.flush().await?;
    Ok(mismatch.or_else(|| admission.repeated_key()))
}

fn validation_failed(e: tokio::task::JoinError) -> WorkError {
    WorkError::restart(format!("record validation failed: {e}"))
}

/// The checks that depend on a shard's earlier records.
struct Admission {
    open: CommitBuffer,
    guard: SchemaGuard,
    repeats: Repeats,
}

impl Admission {
    fn repeated_key(&mut self) -> Option<Mismatch> {
        let by = Arc::clone(&self.guard.validator);
        self.repeats.needs.take().map(|needs| Mismatch { by, needs })
    }

    async fn batch(&mut self, checking: Checking) -> Result<Option<Mismatch>, WorkError> {
        let Self { open, guard, repeats } = self;
        let checked = checking.task.await.map_err(validation_failed)??;
        let begun = checked.fetched.begun();
        let ingested_at = checked.fetched.ingested_at;
        let position = checked.fetched.batch.position.clone();
        let output = match Box::pin(guard.admit(checked, repeats)).await? {
            Ok(output) => output,
            Err(mismatch) => return Ok(Some(mismatch)),
        };
        drop(checking.unreviewed);
        // A commit has one pack version.
        let by = &guard.validator;
        let before = &open.committer.pack;
        let after = by.pipeline.pack_hash();
        let followed = (before != after)
            .then(|| FollowedPack { before: before.clone(), after: after.to_owned() });
        if followed.is_some() {
            open.flush().await?;
            let epoch = open.committer.epoch;
            let durable = open.committer.durable.clone();
            open.committer = Arc::new(Committer::new(by, epoch, durable));
        }
        open.add_deliveries(&output.bronze, begun, followed.as_ref());
        open.raise_missing_columns(by, missing_columns::files(&output)).await?;
        let records = output.counts.read;
        let bytes = output.counts.bytes;
        open.position = Some(position);
        if records > 0 {
            open.draft.add(by, &open.shard, output, ingested_at).await?;
            open.count(records, bytes, ingested_at, checking.permit);
        }
        open.commit_if_due(Pressure::Flowing).await.map(|()| None)
    }

    async fn split(&mut self, split: Split) -> Result<Option<Mismatch>, WorkError> {
        let Split { parts, mut prepared } = split;
        let by = Arc::clone(&self.guard.validator);
        let mut is_confirmed = true;
        for outline in prepared.iter().flat_map(|part| &part.outlines) {
            is_confirmed &= self.guard.confirms(&outline.summary.fit)?;
        }
        let Some(Prepared { outlines, files }) = prepared.take().filter(|_| is_confirmed) else {
            for checking in Vec::from_iter(parts.into_iter().map(|part| part.check(&by))) {
                if let Some(mismatch) = Box::pin(self.batch(checking)).await? {
                    return Ok(Some(mismatch));
                }
            }
            return Ok(None);
        };
        self.open.commit_if_due(Pressure::Flush).await?;
        let mut records = Vec::with_capacity(parts.len());
        for (part, outline) in parts.iter().zip(&outlines) {
            let batch = &part.fetched.batch;
            let offset = part.fetched.offset;
            let bronze = by.pipeline.bronze_rows(batch, by.shard.id, offset)?;
            let started = batch.started_files.as_deref();
            Box::pin(self.repeats.check(&by, &bronze, &outline.unchecked, started)).await?;
            if let Some(mismatch) = self.repeated_key() {
                return Ok(Some(mismatch));
            }
            records.push(bronze);
        }
        for ((part, outline), bronze) in parts.into_iter().zip(outlines).zip(records) {
            let fetched = part.fetched;
            let open = &mut self.open;
            open.add_deliveries(&bronze, fetched.begun(), None);
            open.raise_missing_columns(&by, outline.summary.incomplete).await?;
            if let Some((export, keys)) = part.export.zip(outline.listed) {
                let list = move || {
                    export.add(&keys);
                    Ok(())
                };
                blocking(list).await?;
            }
            let records = fetched.batch.records();
            let bytes = outline.summary.bytes;
            open.count(records, bytes, fetched.ingested_at, part.permit);
            open.position = Some(fetched.batch.position);
        }
        self.open.start_commit(files).await.map(|()| None)
    }
}

/// Files being written for the next commit.
struct CommitBuffer {
    committer: Arc<Committer>,
    shard: Shard,
    buffered: BufferStats,
    first_offset: u64,
    draft: Box<Draft>,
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
            draft: Box::default(),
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

    /// Counts a batch whose records are written.
    fn count(&mut self, records: u64, bytes: u64, ingested_at: i64, permit: Permit) {
        if self.buffered.records == 0 {
            self.ingested_at = ingested_at;
            self.buffered.since = Some(Instant::now());
        }
        self.buffered.records += records;
        self.buffered.bytes += bytes as usize;
        self.permits.push(Arc::new(permit));
    }

    fn add_deliveries(
        &mut self,
        bronze: &RecordBatch,
        begun: Begun,
        followed: Option<&FollowedPack>,
    ) {
        if let Some(ledger) = &mut self.deliveries {
            ledger.add(bronze, self.first_offset + self.buffered.records, begun, followed);
        }
    }

    /// Reports each file that lacks columns which earlier ones had.
    async fn raise_missing_columns(
        &mut self,
        by: &Validator,
        files: BTreeSet<(String, String, String)>,
    ) -> Result<(), WorkError> {
        for file in files {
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
            let filled_columns: Vec<&str> =
                columns.split(COLUMN_NAME_SEPARATOR).filter(had_values).collect();
            if filled_columns.is_empty() {
                continue;
            }
            let message = format!(
                "{name} has no column {}; updated rows keep their values, and new rows have null",
                filled_columns.join(", ")
            );
            let notice = SourceNotice::new("column_missing", message);
            by.alert_once(&notice, &filled_columns.join(", ")).await?;
        }
        Ok(())
    }

    async fn commit_if_due(&mut self, pressure: Pressure) -> Result<(), WorkError> {
        let options = &self.committer.services.options;
        if !is_due(
            &self.buffered,
            pressure,
            Instant::now(),
            options.commit_bytes.saturating_sub(self.draft.list_bytes),
            options.commit_rows,
            options.commit_interval,
        ) {
            return Ok(());
        }
        let draft = std::mem::take(&mut self.draft);
        self.start_commit(Files::Local(draft)).await
    }

    /// Starts a background commit, after waiting for the previous one to keep order.
    async fn start_commit(&mut self, files: Files) -> Result<(), WorkError> {
        self.await_commit().await?;
        let Some(position) = self.position.take() else {
            return Err(WorkError::restart("buffered records have no source position"));
        };
        let buffered = std::mem::take(&mut self.buffered);
        let pending = PendingCommit {
            committer: Arc::clone(&self.committer),
            shard: self.shard.clone(),
            first_offset: self.first_offset,
            records: buffered.records,
            bytes: buffered.bytes as u64,
            deliveries: self.deliveries.as_mut().map(Deliveries::take).unwrap_or_default(),
            permits: std::mem::take(&mut self.permits),
            ingested_at: self.ingested_at,
            position: position.clone(),
        };
        self.first_offset += buffered.records;
        self.shard.position = Some(position);
        self.in_flight = Some(AbortOnDropHandle::new(tokio::spawn(pending.commit(files))));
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
                commit.await.map_err(|e| WorkError::restart(format!("a commit failed: {e}")))?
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
        let catalog = &self.committer.services.catalog;
        let current_shard = &self.shard;
        let stored_shards = catalog.view().shards(
            current_shard.tenant_id,
            current_shard.connector_id,
            &current_shard.stream,
        )?;
        let is_new =
            |shard: &SourceShard| stored_shards.iter().all(|stored| stored.key != shard.key);
        let next = shards.into_iter().filter(is_new).map(|s| (s.key, s.parents)).collect();
        let end = Command::EndShard { shard: current_shard.id, epoch: self.committer.epoch, next };
        catalog.propose("node", end).await?;
        Ok(())
    }
}
