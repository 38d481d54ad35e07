//! Gives a reader of files its table, and holds the files that have other columns.

use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Connectors;
use lakewright_catalog::records::{Disposition, Question, Rule, Table};
use lakewright_connector::RawBatch;
use lakewright_connector::delivery::{Arrival, FileEvent, Policy, Survey, Target};
use lakewright_proto::{Advise as _, Layer, Step};
use lakewright_storage::clock::now_us;
use lakewright_storage::pack::Entity;

use super::{ReadLoop, committing_ended, shard_record};
use crate::error::WorkError;
use crate::pipeline::PipelineOutput;
use crate::supervision::shard::events::ReaderEvent;
use crate::supervision::shard::intake::foreign::Fields;
use crate::supervision::shard::intake::{examine, ledger, policy};
use crate::supervision::shard::validator::Validator;

/// Returns a stream's table, unless it has several.
pub(super) fn target(by: &Validator) -> Result<Option<(&Entity, Table)>, WorkError> {
    let mut entities = by.pipeline.entities();
    let (Some(entity), None) = (entities.next(), entities.next()) else { return Ok(None) };
    let table = by.services.catalog.view().table_by_name(
        by.shard.tenant_id,
        Layer::Silver,
        entity.table(),
    )?;
    Ok(table.map(|table| (entity, table)))
}

/// Returns the table whose rule applies to a stream's files. Among several, that is one with a
/// recorded rule, or else one without a key, in which a file can count twice.
pub(super) fn ruling_table(by: &Validator) -> Result<Option<(Table, Policy)>, WorkError> {
    let view = by.services.catalog.view();
    let mut all = Vec::new();
    for entity in by.pipeline.entities() {
        let table = view.table_by_name(by.shard.tenant_id, Layer::Silver, entity.table())?;
        let is_keyed = !entity.is_per_record() && !by.pipeline.has_positional_keys;
        let policy = policy(table.as_ref(), entity, is_keyed);
        all.extend(table.map(|table| (table, policy)));
    }
    let rank = |(table, policy): &(Table, Policy)| {
        (table.slice.is_none(), table.rule().is_none(), policy.is_keyed)
    };
    Ok(all.into_iter().min_by_key(rank))
}

/// Returns the recorded rule of a stream's files.
pub(super) fn rule(by: &Validator) -> Result<Option<Rule>, WorkError> {
    Ok(ruling_table(by)?.and_then(|(table, _)| table.rule()))
}

/// Returns whether a stream's table is deleted but can return, with its rule and its ledger.
pub(super) fn awaits_undelete(by: &Validator) -> Result<bool, WorkError> {
    if by.pipeline.entities().next().is_some() {
        return Ok(false);
    }
    let deleted = by.services.catalog.view().deleted_tables(by.shard.tenant_id)?;
    Ok(deleted
        .iter()
        .any(|of| of.connector.is_none() && of.table.streams.contains(&by.shard.stream)))
}

/// Marks the new files of a batch that have other columns than their table.
fn mark_foreign(by: &Validator, batch: &mut RawBatch) -> Result<(), WorkError> {
    let is_examined = |file: &Arrival| file.is_new || file.file.export.is_some();
    if by.is_load || !batch.arrivals.iter().any(is_examined) {
        return Ok(());
    }
    let Some((entity, table)) = target(by)? else { return Ok(()) };
    let is_keyed = !entity.is_per_record() && !by.pipeline.has_positional_keys;
    let is_export = batch.arrivals.iter().any(|file| file.file.export.is_some());
    // The records of a written pack are rejected without their key, and can be replayed.
    let is_rejected = is_keyed && !entity.follows() && !is_export;
    if table.rows == 0 || is_rejected {
        return Ok(());
    }
    let fields = Fields::of(entity, &policy(Some(&table), entity, is_keyed));
    let foreign = Vec::from_iter(fields.foreign_files(batch).into_iter().map(str::to_owned));
    let effect = if is_keyed { Disposition::Merge } else { Disposition::Append };
    for file in batch.arrivals.iter_mut().filter(|file| is_examined(file)) {
        if foreign.iter().any(|name| is_export || *name == file.file.name) {
            let reason = "it has none of the table's columns, apart from any key".to_owned();
            file.question = Some(Question::about_file(file.file.name.clone(), reason, effect));
            file.is_foreign = true;
        }
    }
    Ok(())
}

impl ReadLoop {
    /// Returns the questions that hold files of a batch. A load cannot wait for an answer.
    pub(super) fn questions(&mut self, batch: &mut RawBatch) -> Result<Vec<Question>, WorkError> {
        mark_foreign(&self.validator, batch)?;
        let started = batch.started_files.as_deref().unwrap_or_default();
        let continues = |file: &&mut Arrival| !file.is_new && !started.contains(&file.file.name);
        if let Some(file) = batch.arrivals.first_mut().filter(continues) {
            file.is_foreign |= self.is_foreign;
        }
        self.is_foreign = batch.arrivals.last().is_some_and(|file| file.is_foreign);
        let questions = Vec::from_iter(batch.arrivals.iter().filter_map(|of| of.question.clone()));
        let Some(asked) = questions.first().filter(|_| self.validator.is_load) else {
            return Ok(questions);
        };
        let refusal = format!("cannot load {}, because {}", asked.file, asked.reason);
        Err(WorkError::broken(match asked.is_about_rule() || asked.is_settled() {
            true => refusal.advise(
                "; pass {} to add the records, {} to merge them, or {} to keep only the current \
                 objects",
                [Step::Append, Step::ChooseKey, Step::Replace],
            ),
            false => refusal.advise("; pass {} to load it anyway", [Step::Reload]),
        }))
    }

    /// Completes a request of a reader of files, which has returned the records before `offset`.
    pub(super) async fn serve_files(
        &mut self,
        event: FileEvent,
        offset: u64,
    ) -> Result<(), WorkError> {
        match event {
            // The reader owns the receiver, and outlives this call.
            FileEvent::Found(reply) => {
                drop(reply.send(Box::pin(self.describe_table(offset)).await?))
            }
            FileEvent::Exported(export) => Box::pin(self.apply_export(*export, offset)).await?,
            FileEvent::Unread(keys) => self.export.add_unread(&keys),
        }
        Ok(())
    }

    async fn describe_table(&mut self, offset: u64) -> Result<Target, WorkError> {
        let by = Arc::clone(&self.validator);
        let records_path = Some(self.share_records_path().await?);
        let key = (by.shard.tenant_id, by.shard.connector_id);
        let connector = by.services.catalog.view().get::<Connectors>(&key)?;
        // A load has decided about its uploads. The next fetch notices a stop.
        let is_decided = connector.is_some_and(|connector| connector.reads_uploads());
        if is_decided || !self.await_commit(offset).await? {
            return Ok(Target { records_path, ..Target::default() });
        }
        let Some((table, policy)) = ruling_table(&by)? else {
            return Ok(Target { records_path, ..Target::default() });
        };
        let scope = by.services.catalog.view().key_scope(&by.shard)?;
        let ledger = ledger(&by.services, &table, &by.shard.stream, &scope).await?;
        let examiner = move |batch: &RawBatch, survey: &mut Survey| {
            // The real reading fails in the same way.
            if let Err(e) = examine(&by.pipeline, &policy, batch, survey) {
                tracing::debug!(error = %e, "cannot survey a file");
            }
        };
        Ok(Target { policy, ledger, examiner: Some(Arc::new(examiner)), records_path })
    }

    /// Waits until Bronze has the records before `offset`. Returns false if stopped.
    pub(super) async fn await_commit(&mut self, offset: u64) -> Result<bool, WorkError> {
        let mut changed = self.services.catalog.store().subscribe();
        self.send(ReaderEvent::Flush).await?;
        while shard_record(&self.services, self.shard.id)?.next_offset < offset {
            tokio::select! {
                () = self.stop.cancelled() => return Ok(false),
                () = self.events.closed() => return Err(committing_ended()),
                changed = changed.changed() => changed.map_err(|_| committing_ended())?,
            }
        }
        Ok(true)
    }

    /// Validates a copy of a batch, for decisions about its files.
    pub(super) async fn normalised(
        &mut self,
        batch: &RawBatch,
    ) -> Result<PipelineOutput, WorkError> {
        let by = Arc::clone(&self.validator);
        let batch_copy = batch.clone();
        let output = tokio::task::spawn_blocking(move || {
            by.pipeline.normalise(&batch_copy, by.shard.id, 0, now_us())
        });
        let output = output
            .await
            .map_err(|e| WorkError::restart(format!("record validation failed: {e}")))??;
        Ok(output)
    }
}
