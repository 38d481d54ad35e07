//! Passes what a read loop has fetched to the committer.

use lakewright_connector::RawBatch;
use lakewright_proto::RecordOperation;
use lakewright_storage::clock::now_us;

use super::{ReadLoop, SLOW_COMMIT, committing_ended};
use crate::error::WorkError;
use crate::handover::credit::Permit;
use crate::supervision::shard::checked::Fetched;
use crate::supervision::shard::events::ReaderEvent;
use crate::supervision::shard::part::Part;

impl ReadLoop {
    /// Starts validating a batch in the background and queues it for the committer.
    pub(super) async fn check(
        &mut self,
        mut batch: RawBatch,
        offset: u64,
        permit: Permit,
    ) -> Result<u64, WorkError> {
        self.arrival.stamp(&self.services.catalog.view(), &self.shard, &self.run, &mut batch)?;
        let mut questions = self.questions(&mut batch)?;
        self.raise_alerts(&batch.notices).await?;
        if !Box::pin(self.protect_policies(&batch, offset, &mut questions)).await? {
            // The next fetch notices the stop.
            return Ok(offset);
        }
        self.stage(&batch, offset, &mut questions)?;
        self.may_have_held |= !questions.is_empty();
        self.export.has_held |= !questions.is_empty();
        let records = batch.records();
        // Absence markers are not part of the export.
        let absent = batch.operation.as_ref().is_some_and(|o| o.contains(&RecordOperation::Absent));
        let is_listed = self.reader.follows_exports() && !absent;
        let ingested_at = now_us();
        self.export.follow(&batch.position);
        let columns = self.reader.columns();
        let was_altered = self.reader.was_altered();
        let part = Part {
            fetched: Fetched {
                batch,
                columns,
                was_altered,
                is_listed,
                offset,
                ingested_at,
                questions,
            },
            is_suspect: self.watch(offset, records).await?.is_suspect(),
            export: is_listed.then(|| self.export.clone()),
            unreviewed: self.checks.token(),
            permit,
        };
        if !self.splitter.wants(&part, self.reader.is_bulk() && !absent)? {
            self.send(ReaderEvent::Batch(part.check(&self.validator))).await?;
        } else if let Some(task) = self.splitter.add(part) {
            self.send(ReaderEvent::Split(task)).await?;
        }
        Ok(offset + records)
    }

    pub(super) async fn send(&mut self, event: ReaderEvent) -> Result<(), WorkError> {
        if let ReaderEvent::Moved(position) = &event {
            self.export.follow(position);
        }
        if !matches!(event, ReaderEvent::Split(_)) {
            self.splitter.cut();
        }
        let is_sent = self.waits.during(SLOW_COMMIT, self.events.send(event)).await;
        is_sent.then_some(()).ok_or_else(committing_ended)
    }
}
