//! Gives a reader of files its table's ledger, and completes its decisions from the table's rows.

use std::collections::HashSet;
use std::sync::Arc;

use lakewright_catalog::records::{Disposition, Slice, Table};
use lakewright_connector::delivery::{Arrival, Doubt, Policy};
use lakewright_connector::{RawBatch, ShardReader, SourceNotice};
use lakewright_proto::{Layer, RecordAddress, TableId};
use lakewright_storage::clock::now_us;
use lakewright_storage::pack::Entity;

use super::{committing_ended, shard_record, ReadLoop};
use crate::error::WorkError;
use crate::pipeline::PipelineOutput;
use crate::supervision::shard::events::ReaderEvent;
use crate::supervision::shard::intake::foreign::Fields;
use crate::supervision::shard::intake::rows::Comparison;
use crate::supervision::shard::intake::signs::Signs;
use crate::supervision::shard::intake::{keep_places, ledger, policy, stops_at_doubts};
use crate::supervision::shard::schema::Validator;

/// The table of the files that were found together.
#[derive(Clone)]
pub(super) struct Pass {
    table: TableId,
    policy: Policy,
    signs: Signs,
    first: RecordAddress,
    reported: HashSet<String>,
}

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

/// Returns what a person has chosen for a stream's table.
pub(super) fn disposition(
    by: &Validator,
) -> Result<(Option<Disposition>, Option<Slice>), WorkError> {
    Ok(target(by)?.map(|(_, table)| (table.disposition, table.slice)).unwrap_or_default())
}

/// Doubts the new files of a batch that have other columns than their table.
fn hold_foreign(
    by: &Validator,
    reader: &dyn ShardReader,
    batch: &mut RawBatch,
) -> Result<(), WorkError> {
    let is_examined = |own: &Arrival| own.is_new || own.file.export.is_some();
    if by.is_load || !batch.arrivals.iter().any(is_examined) {
        return Ok(());
    }
    let Some((entity, table)) = target(by)? else { return Ok(()) };
    let is_keyed = !entity.is_per_record() && !by.pipeline.has_positional_keys;
    // The records of a written pack are rejected without their key, and can be replayed.
    let is_rejected = is_keyed && !entity.follows() && table.slice.is_none();
    if table.rows == 0 || is_rejected {
        return Ok(());
    }
    let excluded = |is_keyed: bool| {
        let fields = Fields::of(entity, is_keyed, table.disposition);
        Vec::from_iter(fields.foreign_files(batch).into_iter().map(str::to_owned))
    };
    let replaces = reader.replaces()
        || is_keyed && reader.follows_exports()
        || batch.arrivals.iter().any(|own| own.file.export.is_some());
    let doubtful = excluded(is_keyed);
    // A merged file that shares the key may add columns to the rows.
    let files = if replaces || doubtful.is_empty() { doubtful.clone() } else { excluded(false) };
    for file in doubtful.iter().filter(|file| !files.contains(file)) {
        batch.notices.push(applied_despite(file, &Doubt::Foreign(Disposition::Merge), &table));
    }
    let mode = match (replaces, is_keyed) {
        (true, _) => Disposition::Replace,
        (false, true) => Disposition::Merge,
        (false, false) => Disposition::Append,
    };
    for own in batch.arrivals.iter_mut().filter(|own| is_examined(own)) {
        if files.iter().any(|file| own.file.export.is_some() || *file == own.file.name) {
            (own.doubt, own.corrects) = (Some(Doubt::Foreign(mode)), Default::default());
        }
    }
    Ok(())
}

fn applied_despite(file: &str, doubt: &Doubt, table: &Table) -> SourceNotice {
    let message = format!(
        "{file} was applied, although it {doubt}; `lakewright undo {} --file NAME` takes it back",
        table.name
    );
    SourceNotice { kind: "file_ambiguous", message }
}

/// Turns a batch's doubts into alerts if its table does not hold files.
fn waive_doubts(by: &Validator, batch: &mut RawBatch) -> Result<(), WorkError> {
    if batch.arrivals.iter().all(|own| own.doubt.is_none() || own.file.export.is_some()) {
        return Ok(());
    }
    let Some((_, table)) = target(by)? else { return Ok(()) };
    if stops_at_doubts(&by.services.catalog.view(), &table)? {
        return Ok(());
    }
    for own in &mut batch.arrivals {
        // An equal file has never added rows.
        if let Some(doubt) = own.doubt.take_if(|doubt| !matches!(doubt, Doubt::Equals(_))) {
            own.corrects = Default::default();
            batch.notices.push(applied_despite(&own.file.name, &doubt, &table));
        }
    }
    Ok(())
}

impl ReadLoop {
    /// Completes the doubts about the files of a batch.
    pub(super) fn settle_doubts(&mut self, batch: &mut RawBatch) -> Result<(), WorkError> {
        hold_foreign(&self.validator, self.reader.as_ref(), batch)?;
        waive_doubts(&self.validator, batch)?;
        let started = batch.started_files.as_deref().unwrap_or_default();
        let continues = |own: &&mut Arrival| !own.is_new && !started.contains(&own.file.name);
        if let Some(own) = batch.arrivals.first_mut().filter(continues) {
            own.doubt = own.doubt.take().or(self.foreign.take());
        }
        let last = batch.arrivals.last().and_then(|own| own.doubt.clone());
        self.foreign = last.filter(|doubt| matches!(doubt, Doubt::Foreign(_)));
        Ok(())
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

    /// Passes the ledger to the reader, once it has the records before `offset`.
    pub(super) async fn supply_ledger(&mut self, offset: u64) -> Result<(), WorkError> {
        let (by, services) = (Arc::clone(&self.validator), Arc::clone(&self.services));
        let Some((entity, table)) = target(&by)? else { return Ok(()) };
        if !self.await_commit(offset).await? {
            return Ok(());
        }
        let scope = services.catalog.view().key_scope(&by.shard)?;
        let is_keyed = !entity.is_per_record() && !by.pipeline.has_positional_keys;
        let shard = &by.shard;
        let mut policy = policy(entity, is_keyed, table.disposition);
        // A load has already asked its questions.
        policy.is_declared |= shard.is_loaded;
        policy.takes_corrections &= !shard.is_loaded;
        let ledger = ledger(&services, &table, &shard.stream, &scope).await?;
        self.reader.use_ledger(policy, ledger);
        if self.reader.replaces() || is_keyed && self.reader.follows_exports() {
            policy.disposition = Disposition::Replace;
        }
        self.pass = (is_keyed || policy.disposition == Disposition::Append).then(|| Pass {
            table: table.id,
            policy,
            signs: Signs::of(entity, policy),
            first: RecordAddress { shard: shard.id, offset },
            reported: HashSet::new(),
        });
        Ok(())
    }

    /// Validates a copy of a batch, for decisions about its files.
    pub(super) async fn normalised(
        &mut self,
        batch: &RawBatch,
    ) -> Result<PipelineOutput, WorkError> {
        let (by, own) = (Arc::clone(&self.validator), batch.clone());
        let output = tokio::task::spawn_blocking(move || {
            by.pipeline.normalise(&own, by.shard.id, 0, now_us())
        });
        let output = output
            .await
            .map_err(|e| WorkError::Restart(format!("record validation failed: {e}")))??;
        Ok(output)
    }

    /// Compares a batch's files with the table's rows if a decision depends on them. Returns false
    /// if reading was stopped.
    pub(super) async fn compare_files(
        &mut self,
        batch: &mut RawBatch,
        offset: u64,
    ) -> Result<bool, WorkError> {
        let is_export = batch.arrivals.iter().any(|own| own.file.export.is_some());
        let Some(pass) = self.pass.as_ref().filter(|_| !is_export) else { return Ok(true) };
        let has_rivals = pass.policy.disposition != Disposition::Append
            && batch.arrivals.iter().any(|own| own.is_new && own.rival.is_some());
        let may_ask = has_rivals || batch.arrivals.iter().any(|own| pass.signs.apply_to(own));
        let has_places = batch.arrivals.iter().any(|own| own.place.is_some());
        if !may_ask && !has_places {
            return Ok(true);
        }
        let mut pass = pass.clone();
        let output = self.normalised(batch).await?;
        let may_ask = has_rivals || may_ask && pass.signs.may_show_in(&output);
        if (may_ask || has_places) && !self.await_merge(offset).await? {
            return Ok(false);
        }
        let (services, pipeline) = (&*self.services, &self.validator.pipeline);
        let Pass { table, policy, first, .. } = pass;
        if may_ask {
            let comparison =
                Comparison { services, pipeline, table, policy, signs: &pass.signs, first };
            comparison.examine(&output, &mut batch.arrivals).await?;
        }
        if has_places {
            let mut notices = keep_places(services, table, &output, batch, true).await?;
            notices.retain(|notice| pass.reported.insert(notice.message.clone()));
            batch.notices.extend(notices);
        }
        self.pass = Some(pass);
        Ok(true)
    }
}
