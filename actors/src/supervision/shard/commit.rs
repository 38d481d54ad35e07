//! Finishes a Bronze commit's files and publishes them atomically with the source position. This
//! runs in parallel with buffering the next commit.

use std::sync::Arc;
use std::time::Instant;

use lakewright_catalog::Read as _;
use lakewright_catalog::command::{CommitBronze, Reply};
use lakewright_catalog::keyspace::Buckets;
use lakewright_catalog::records::{Delivery, Shard};
use lakewright_proto::{RunId, ShardEpoch, SourcePosition, TableId};
use lakewright_storage::crash;
use lakewright_storage::parquet::{Origin, Span};
use tokio::sync::watch;

use super::draft::{Label, Written};
use super::intake::siblings;
use super::split::Files;
use super::validator::Validator;
use crate::error::WorkError;
use crate::handover::buffer::CommittedBatch;
use crate::handover::credit::Permit;
use crate::handover::remote::{CommitTicket, RemoteBatch};
use crate::placement::UnitId;
use crate::services::Services;
use crate::tasks::other_nodes;

/// Buffered records and their metadata, ready to commit.
pub(super) struct PendingCommit {
    pub committer: Arc<Committer>,
    /// The shard, with its position before these records.
    pub shard: Shard,
    pub first_offset: u64,
    pub records: u64,
    pub bytes: u64,
    pub deliveries: Vec<Delivery>,
    pub permits: Vec<Arc<Permit>>,
    pub ingested_at: i64,
    /// The position after these records.
    pub position: SourcePosition,
}

/// The validated rows of each table.
type Rows = Vec<(TableId, CommittedBatch)>;

impl PendingCommit {
    /// Commits the records, hands them to their merges and notifies the reader.
    pub async fn commit(mut self, files: Files) -> Result<(), WorkError> {
        let services = Arc::clone(&self.committer.services);
        services.outages.check().map_err(WorkError::Lake)?;
        let label = Label {
            run: self.committer.run,
            epoch: self.committer.epoch,
            pack: self.committer.pack.clone(),
            origin: self.committer.origin.clone(),
            span: Span::Offsets { first: self.first_offset, end: self.first_offset + self.records },
            previous: self.shard.position.clone(),
            next: self.position.clone(),
            deliveries: std::mem::take(&mut self.deliveries),
        };
        let (written, rows) = Box::pin(files.finish(&services, &self.shard, &label)).await?;
        crash::point("bronze.file.written");
        // The source forgets what is committed, so a restore must find these files.
        services.check_store().await.map_err(|e| WorkError::Lake(e.message))?;
        let Written { files, quality, dead_letters, rejected, counts, tables } = written;
        let whole = tables.iter().zip(rows).filter(|(counts, _)| !counts.lacks_rows);
        let mut rows: Rows = whole.map(|(counts, batch)| (counts.table, batch)).collect();
        let command = CommitBronze {
            shard: self.shard.id,
            epoch: label.epoch,
            run: label.run,
            first_offset: self.first_offset,
            count: self.records,
            files,
            quality,
            dead_letters,
            position: label.next,
            counts,
            entities: tables.iter().map(|totals| (totals.table, totals.counts)).collect(),
            profiles: tables.into_iter().map(|totals| (totals.table, totals.profile)).collect(),
            deliveries: label.deliveries,
            pack: label.pack,
            ingested_at: self.ingested_at,
        };
        crash::point("bronze.commit.before");
        let posted = self.post(&mut rows)?;
        let announce = |(table, _): &(TableId, CommittedBatch)| {
            services.exchange.announce(*table, self.shard.id, self.first_offset)
        };
        let announced: Vec<_> = rows.iter().map(announce).collect();
        let started = Instant::now();
        let reply = Box::pin(siblings::propose(&services, &self.shard, command)).await?;
        crash::point("bronze.commit.after");
        let Reply::Bronze(seq) = reply else {
            return Err(WorkError::restart("unexpected catalog response to a Bronze commit"));
        };
        services.outages.record_success(self.shard.tenant_id);
        services.loads.add(UnitId::Shard(self.shard.id), self.bytes);
        crate::services::metrics::bronze_commit(
            &services,
            &self.shard,
            self.records,
            self.bytes,
            rejected,
            started.elapsed(),
        );
        posted.into_iter().for_each(|p| p.committed(seq));
        if rows.iter().all(|(_, batch)| batch.held.is_some()) {
            // The reader runs only as far ahead as the other nodes can hold rows. Otherwise it would
            // validate the excess itself, although it has the most work.
            let nodes = other_nodes(&services)?.len();
            self.permits
                .iter_mut()
                .filter_map(Arc::get_mut)
                .for_each(|permit| permit.shrink(nodes));
        }
        for (table, mut batch) in rows {
            // If the table is unassigned or has moved, its merge will read Bronze instead.
            if services.catalog.view().merges(services.node, table).unwrap_or_default() {
                batch.permits.extend(self.permits.iter().cloned());
                services.exchange.offer(table, seq, batch);
            }
        }
        drop(announced);
        self.committer.durable.send_replace(Some(self.position));
        Ok(())
    }

    /// Sends the batches that other nodes merge and keeps the local ones.
    fn post(&self, rows: &mut Rows) -> Result<Vec<CommitTicket>, WorkError> {
        let services = &self.committer.services;
        let view = services.catalog.view();
        let mut posted = Vec::new();
        for (table, batch) in std::mem::take(rows) {
            let to = view
                .get::<Buckets>(&(table, 0))?
                .and_then(|b| b.assigned)
                .filter(|to| *to != services.node && batch.held.is_none());
            let Some(to) = to else {
                rows.push((table, batch));
                continue;
            };
            let outbound = RemoteBatch {
                tenant: self.shard.tenant_id,
                table,
                shard: self.shard.id,
                first_offset: self.first_offset,
                bytes: self.bytes,
                batches: batch.batches,
                permits: self.permits.clone(),
            };
            posted.push(services.remote_handover.post(to, outbound));
        }
        Ok(posted)
    }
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
        let services = Arc::clone(&by.services);
        let pack = by.pipeline.pack_hash();
        let origin = by.shard.origin(&by.run, pack);
        Self { services, run: by.run.id, epoch, pack: pack.to_owned(), origin, durable }
    }
}
