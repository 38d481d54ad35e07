//! Puts each export that a reader has finished in the place of its slice, or holds it.

use std::sync::Arc;

use lakewright_catalog::command::OperationStep as Step;
use lakewright_catalog::records::{
    Disposition, LoadedFile, Question, RecordSet, RunScope, Slice, Table,
};
use lakewright_catalog::Read as _;
use lakewright_connector::delivery::exports::{covers, Door, Finished};
use lakewright_connector::delivery::{Delivered, Ledger};
use lakewright_connector::{RawBatch, SourceNotice};
use lakewright_proto::{ErrorCode, RunId};

use super::{shard_record, ReadLoop};
use crate::error::WorkError;
use crate::services::rebuilds::Successor;
use crate::supervision::shard::deliveries;
use crate::supervision::shard::intake::ledger;

/// The export that is being read.
pub(super) struct Staged {
    first_offset: u64,
    /// The number of records that the run had rejected before it.
    rejected: u64,
    /// Why it must be held.
    fault: Option<String>,
}

impl ReadLoop {
    fn sliced_table(&self) -> Result<Table, WorkError> {
        let (view, stream) = (self.services.catalog.view(), &self.shard.stream);
        let table = view.sliced_table(self.shard.tenant_id, stream)?;
        table.ok_or_else(|| WorkError::Restart(format!("stream {stream} has no table")))
    }

    fn rejected(&self) -> Result<u64, WorkError> {
        let run = self.services.catalog.view().run(self.run.tenant_id, self.run.id)?;
        Ok(run.map_or(0, |run| run.counts.rejected))
    }

    async fn ledger_of(&mut self, table: &Table) -> Result<Ledger, WorkError> {
        let scope = self.services.catalog.view().key_scope(&self.shard)?;
        Ok(ledger(&self.services, table, &self.shard.stream, &scope).await?)
    }

    /// Passes the ledger to a reader that has found exports.
    pub(super) async fn judge_exports(&mut self, offset: u64) -> Result<(), WorkError> {
        if !self.await_commit(offset).await? {
            return Ok(());
        }
        let table = self.sliced_table()?;
        let ledger = self.ledger_of(&table).await?;
        // With these slices, an export that is read again would replace the rows of later ones.
        let repeats = self.run.scope == RunScope::Full
            && !matches!(table.slice, Some(Slice::Column(_) | Slice::Table));
        let repeats_before = if repeats { self.run.started_at } else { 0 };
        self.reader.judge_exports(ledger, Door { is_load: self.validator.is_load, repeats_before });
        Ok(())
    }

    /// Notes a batch of an export. Its questions wait until all of its files are read.
    pub(super) fn stage(
        &mut self,
        batch: &RawBatch,
        offset: u64,
        questions: &mut Vec<Question>,
    ) -> Result<(), WorkError> {
        let Some(own) = batch.arrivals.iter().find(|own| own.file.export.is_some()) else {
            return Ok(());
        };
        if own.is_new {
            self.staged =
                Some(Staged { first_offset: offset, rejected: self.rejected()?, fault: None });
        }
        if let Some((staged, asked)) = self.staged.as_mut().zip(std::mem::take(questions).pop()) {
            staged.fault.get_or_insert(asked.reason);
        }
        Ok(())
    }

    /// Empties the slice of an export without records, if a manifest vouches for it. Any other
    /// such file may be a saved error message.
    async fn apply_empty_export(&mut self, finished: Finished) -> Result<(), WorkError> {
        let Finished { name, export, is_listed, fault, .. } = finished;
        let (by, table) = (Arc::clone(&self.validator), self.sliced_table()?);
        let (slice, ledger) =
            (table.slice.unwrap_or(Slice::Manifest), self.ledger_of(&table).await?);
        let is_covered = |old: &&Delivered| !old.is_loaded && covers(slice, &name, &old.name);
        let versions = ledger.exports(&export.series).into_iter().map(|(_, old)| old);
        let earlier = versions.chain(ledger.files().iter().filter(is_covered));
        let earlier = earlier.fold(RecordSet::default(), |all, old| all.with(&old.records));
        let withdrawn = by.services.catalog.view().withdrawn_from(&table)?;
        let has_rows =
            !matches!(slice, Slice::Column(_)) && !earlier.without(&withdrawn).is_empty();
        let why = match fault {
            Some(fault) => fault,
            None if !has_rows => return Ok(()),
            None if slice == Slice::Table => "it has no records, so the rows stay".to_owned(),
            // A load already holds the table.
            None if !is_listed || by.is_load => format!(
                "it has no records, so its earlier rows stay; to delete them, load it with \
                 `lakewright load PATH --name {} --reload`",
                table.name
            ),
            None => {
                let export = Some(Box::new(export));
                let file = LoadedFile { name: name.clone(), export, ..LoadedFile::default() };
                let outcome = by.services.rebuilds.correct(&table, Successor::Empty(file, earlier));
                match self.stop.run_until_cancelled(outcome).await {
                    None | Some(Err(_)) => return Ok(()),
                    Some(Ok(Ok(()))) => return by.count("slice_replaced", None).await,
                    Some(Ok(Err(e))) if e.code == ErrorCode::Conflict => e.message,
                    Some(Ok(Err(e))) => return Err(e.into()),
                }
            }
        };
        let message = format!("skipped the export of {name}: {why}");
        by.report(&SourceNotice { kind: "file_skipped", message }).await
    }

    /// Applies or holds the export that ends at `offset`. The next fetch notices a stop.
    pub(super) async fn apply_export(
        &mut self,
        export: Finished,
        offset: u64,
    ) -> Result<(), WorkError> {
        let (by, staged) = (Arc::clone(&self.validator), self.staged.take());
        let is_faulty_load = by.is_load && export.fault.is_some();
        if staged.is_none() && !export.has_changed && !is_faulty_load {
            return Box::pin(self.apply_empty_export(export)).await;
        }
        let Finished { name, fault, has_changed, .. } = export;
        if by.is_load {
            let fault = fault.or(has_changed.then(|| "it changed while it was read".to_owned()));
            let refusal =
                |why| WorkError::Broken(format!("cannot load the export of {name}: {why}"));
            return fault.map_or(Ok(()), |why| Err(refusal(why)));
        }
        // If it has changed, the next listing finds the new version.
        let Some(staged) = staged.filter(|_| !has_changed) else { return Ok(()) };
        if !self.await_commit(offset).await? {
            return Ok(());
        }
        let (table, shard) = (self.sliced_table()?, shard_record(&by.services, self.shard.id)?);
        let last = by.services.catalog.view().deliveries(&shard, 1)?.pop();
        let own = last.filter(|own| own.is_staged && own.offsets.contains(staged.first_offset));
        let id =
            own.ok_or_else(|| WorkError::Restart(format!("the file history lacks {name}")))?.id();
        let step = |id: RunId, step: Step| {
            by.services.propose_step("node", (table.tenant_id, table.name.as_str(), id), step)
        };
        if table.slice.is_none() && table.disposition.is_none() {
            step(RunId::generate(), Step::SetSlice(Some(Slice::Manifest))).await?;
        }
        let is_rejected = self.rejected()? - staged.rejected >= offset - staged.first_offset;
        let rejection = is_rejected.then(|| "all of its records were rejected".to_owned());
        let reason = match fault.or(staged.fault).or(rejection) {
            Some(reason) => reason,
            None => {
                let outcome = by.services.rebuilds.correct(&table, Successor::Delivery(id));
                match self.stop.run_until_cancelled(outcome).await {
                    None | Some(Err(_)) => return Ok(()),
                    Some(Ok(Ok(()))) => return by.count("slice_replaced", None).await,
                    Some(Ok(Err(e))) if e.code == ErrorCode::Conflict => e.message,
                    Some(Ok(Err(e))) => return Err(e.into()),
                }
            }
        };
        let choices = vec![Disposition::Replace];
        let question = Question { file: name, reason, choices, ..Question::default() };
        by.alert(&deliveries::notice(&by, &question)?).await?;
        by.count("delivery_held", None).await?;
        Ok(step(id, Step::Hold(Some(question))).await?)
    }
}
