//! Puts each export that a reader has finished in the place of its slice, or holds it.

use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::command::OperationStep as Step;
use lakewright_catalog::records::{Disposition, LoadedFile, Question, Rule, Slice, Table};
use lakewright_connector::delivery::Finished;
use lakewright_connector::{RawBatch, SourceNotice};
use lakewright_proto::{Advise as _, ErrorCode, Message};

use super::files::ruling_table;
use super::{ReadLoop, shard_record};
use crate::error::WorkError;
use crate::rules::record_rule;
use crate::services::rebuilds::Successor;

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
        let stream = &self.shard.stream;
        let table = ruling_table(&self.validator)?.map(|(table, _)| table);
        table.ok_or_else(|| WorkError::restart(format!("stream {stream} has no table")))
    }

    fn rejected(&self) -> Result<u64, WorkError> {
        let run = self.services.catalog.view().run(self.run.tenant_id, self.run.id)?;
        Ok(run.map_or(0, |run| run.counts.rejected))
    }

    /// Notes a batch of an export. Its questions wait until all of its files are read.
    pub(super) fn stage(
        &mut self,
        batch: &RawBatch,
        offset: u64,
        questions: &mut Vec<Question>,
    ) -> Result<(), WorkError> {
        let Some(export_arrival) =
            batch.arrivals.iter().find(|arrival| arrival.file.export.is_some())
        else {
            return Ok(());
        };
        if export_arrival.is_new {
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
        let Finished { name, export, earlier, slice, fault, .. } = finished;
        let by = Arc::clone(&self.validator);
        let table = self.sliced_table()?;
        let is_listed = slice == Slice::Manifest;
        let withdrawn = by.services.catalog.view().withdrawn_from(&table)?;
        let has_rows = !earlier.without(&withdrawn).is_empty();
        let why: Message = match fault {
            Some(fault) => fault.into(),
            None if !has_rows => return Ok(()),
            None if slice == Slice::Table => "it has no records, so the rows stay".into(),
            // A load already holds the table.
            None if !is_listed || by.is_load => "it has no records, so its earlier rows stay"
                .advise(
                    &format!(
                        "; to delete them, load it with `{{}} PATH --name {} --reload`",
                        table.name
                    ),
                    [lakewright_proto::Step::Load],
                ),
            None => {
                let export = Some(Box::new(export));
                let file = LoadedFile { name: name.clone(), export, ..LoadedFile::default() };
                let outcome = by.services.rebuilds.correct(&table, Successor::Empty(file, earlier));
                match self.stop.run_until_cancelled(outcome).await {
                    None | Some(Err(_)) => return Ok(()),
                    Some(Ok(Ok(()))) => return by.count("slice_replaced", None).await,
                    Some(Ok(Err(e))) if e.code == ErrorCode::Conflict => e.to_message(),
                    Some(Ok(Err(e))) => return Err(e.into()),
                }
            }
        };
        let message = why.within(|why| format!("skipped the export of {name}: {why}"));
        by.report(&SourceNotice::new("file_skipped", message)).await
    }

    /// Applies or holds the export that ends at `offset`. The next fetch notices a stop.
    pub(super) async fn apply_export(
        &mut self,
        export: Finished,
        offset: u64,
    ) -> Result<(), WorkError> {
        let by = Arc::clone(&self.validator);
        let staged = self.staged.take();
        let is_faulty_load = by.is_load && export.fault.is_some();
        if staged.is_none() && !export.has_changed && !is_faulty_load {
            return Box::pin(self.apply_empty_export(export)).await;
        }
        let Finished { name, slice, fault, has_changed, .. } = export;
        if by.is_load {
            let fault = fault.or(has_changed.then(|| "it changed while it was read".to_owned()));
            let refusal =
                |why| WorkError::broken(format!("cannot load the export of {name}: {why}"));
            return fault.map_or(Ok(()), |why| Err(refusal(why)));
        }
        // If it has changed, the next listing finds the new version.
        let Some(staged) = staged.filter(|_| !has_changed) else { return Ok(()) };
        if !self.await_commit(offset).await? {
            return Ok(());
        }
        let table = self.sliced_table()?;
        let shard = shard_record(&by.services, self.shard.id)?;
        let last = by.services.catalog.view().deliveries(&shard, 1)?.pop();
        let staged_delivery = last.filter(|delivery| {
            delivery.is_staged && delivery.offsets.contains(staged.first_offset)
        });
        let id = staged_delivery
            .ok_or_else(|| WorkError::restart(format!("the file history lacks {name}")))?
            .id();
        // A manifest or the connector's mode implies the rule.
        if table.rule() != Some(Rule::Replace(slice)) {
            record_rule(&by.services, "node", &table, Some(Rule::Replace(slice))).await?;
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
        let hold = Step::Hold(Some(Question::about_file(name, reason, Disposition::Replace)));
        self.may_have_held = true;
        Ok(by
            .services
            .propose_step("node", (table.tenant_id, table.name.as_str(), id), hold)
            .await?)
    }
}
