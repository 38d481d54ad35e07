//! Puts a folder's keyless file in the place of a version that was loaded or uploaded.
//!
//! Their rows have different keys, so the file is held while it is read. One revision then releases
//! it and withdraws the other version. The hold is stored, so the next reader continues after a crash.

use lakewright_catalog::records::Question;
use lakewright_connector::{RawBatch, SourceNotice};

use super::files::target;
use super::{shard_record, ReadLoop};
use crate::error::WorkError;
use crate::services::rebuilds::Successor;
use crate::supervision::shard::deliveries;

impl ReadLoop {
    /// Records in the questions of a batch what its files correct.
    pub(super) fn hold_corrections(&mut self, batch: &RawBatch, questions: &mut Vec<Question>) {
        for own in batch.arrivals.iter().filter(|own| !own.corrects.is_empty()) {
            let (file, corrects) = (own.file.name.clone(), own.corrects.clone());
            match questions.iter_mut().find(|asked| asked.file == file) {
                Some(asked) => asked.corrects = corrects,
                None => {
                    let reason = "it is a new version of a loaded file".to_owned();
                    questions.push(Question { file, reason, choices: Vec::new(), corrects });
                    self.may_have_corrections = true;
                }
            }
        }
    }

    /// Applies the corrections before `offset` that need no decision. Returns false if stopped.
    pub(super) async fn apply_corrections(&mut self, offset: u64) -> Result<bool, WorkError> {
        let Some(table) = target(&self.validator)?.map(|(_, table)| table) else { return Ok(true) };
        if !self.await_commit(offset).await? {
            return Ok(false);
        }
        if self.services.catalog.view().withdrawn(self.shard.id)?.is_empty() {
            return Ok(true);
        }
        let shard = shard_record(&self.services, self.shard.id)?;
        let all = self.services.catalog.view().deliveries(&shard, usize::MAX)?;
        for held in all {
            let Some(question) = held.question.clone().filter(Question::is_settled) else {
                continue;
            };
            let outcome = self.services.rebuilds.correct(&table, Successor::Delivery(held.id()));
            let notice = match self.stop.run_until_cancelled(outcome).await {
                None | Some(Err(_)) => return Ok(false),
                Some(Ok(Ok(()))) => {
                    let message = format!(
                        "{} has replaced the rows of the version that was loaded; `lakewright undo {} \
                         --run {}` restores them",
                        question.file, table.name, held.id()
                    );
                    SourceNotice { kind: "file_replaced", message }
                }
                Some(Ok(Err(e))) => {
                    let reason = format!("{}, but {}", question.reason, e.message);
                    deliveries::notice(&self.validator, &Question { reason, ..question })?
                }
            };
            self.validator.alert(&notice).await?;
        }
        Ok(true)
    }
}
