//! Puts each export that a reader has finished in the place of its slice, or holds it.

use std::sync::Arc;

use lakewright_catalog::command::OperationStep as Step;
use lakewright_catalog::records::{Disposition, Question, RunScope, Slice, Table};
use lakewright_catalog::Read as _;
use lakewright_connector::delivery::exports::{Door, Finished};
use lakewright_connector::{RawBatch, SourceNotice};
use lakewright_proto::{ErrorCode, RunId};

use super::{shard_record, ReadLoop};
use crate::error::WorkError;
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

    /// Passes the ledger to a reader that has found exports.
    pub(super) async fn judge_exports(&mut self, offset: u64) -> Result<(), WorkError> {
        if !self.await_commit(offset).await? {
            return Ok(());
        }
        let (services, table) = (Arc::clone(&self.services), self.sliced_table()?);
        let scope = services.catalog.view().key_scope(&self.shard)?;
        let ledger = ledger(&services, &table, &self.shard.stream, &scope).await?;
        // With a column, an export that is read again would replace the rows of later ones.
        let repeats =
            self.run.scope == RunScope::Full && !matches!(table.slice, Some(Slice::Column(_)));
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

    /// Applies or holds the export that ends at `offset`. The next fetch notices a stop.
    pub(super) async fn apply_export(
        &mut self,
        export: Finished,
        offset: u64,
    ) -> Result<(), WorkError> {
        let (by, staged) = (Arc::clone(&self.validator), self.staged.take());
        let Finished { name, fault, has_changed } = export;
        if by.is_load {
            let fault = fault.or(has_changed.then(|| "it changed while it was read".to_owned()));
            let refusal =
                |why| WorkError::Broken(format!("cannot load the export of {name}: {why}"));
            return fault.map_or(Ok(()), |why| Err(refusal(why)));
        }
        if has_changed {
            // The next listing finds the new version.
            return Ok(());
        }
        let Some(staged) = staged else {
            let message = format!("skipped the export of {name}: it has no records");
            return by.report(&SourceNotice { kind: "file_skipped", message }).await;
        };
        if !self.await_commit(offset).await? {
            return Ok(());
        }
        let (table, shard) = (self.sliced_table()?, shard_record(&by.services, self.shard.id)?);
        let last = by.services.catalog.view().deliveries(&shard, 1)?.pop();
        let own = last.filter(|own| own.is_staged && own.offsets.contains(staged.first_offset));
        let id = own.ok_or_else(|| WorkError::Restart(format!("the ledger lacks {name}")))?.id();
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
                let outcome = by.services.rebuilds.correct(&table, id);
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
