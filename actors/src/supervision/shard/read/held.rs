//! Settles a folder's held files once their table has a rule, and reports those that remain.
//!
//! Holds are stored with their records, so the next reader continues this after a crash.

use lakewright_catalog::records::Question;
use lakewright_connector::SourceNotice;
use lakewright_proto::{Advice, Advise as _, Message, Step};

use super::files::ruling_table;
use super::{ReadLoop, shard_record};
use crate::error::WorkError;
use crate::services::rebuilds::Successor;
use crate::supervision::shard::intake::question;

/// The kind of the alert and of the run's event.
const DELIVERY_HELD: &str = "delivery_held";

/// Words the question about a file that no rule answers.
fn about_file(table: &str, asked: &Question) -> Message {
    let Question { file, reason, .. } = asked;
    let resolve = Step::Resolve.on(table);
    let quoted = file.replace('\'', r"'\''");
    let clause = format!("; decide with `{} apply|skip --file '{quoted}'`", resolve.command());
    Message {
        text: format!(
            "{file} is held in Bronze and has changed no row of {table}: {reason}{clause}"
        ),
        advice: vec![Advice { clause, remedies: vec![resolve] }],
    }
}

impl ReadLoop {
    /// Returns the questions of the shard's held deliveries with their numbers, oldest first.
    fn held(&self) -> Result<Vec<(u64, Question)>, WorkError> {
        if self.services.catalog.view().withdrawn(self.shard.id)?.is_empty() {
            return Ok(Vec::new());
        }
        let shard = shard_record(&self.services, self.shard.id)?;
        let all = self.services.catalog.view().deliveries(&shard, usize::MAX)?;
        Ok(all.into_iter().rev().filter_map(|of| Some((of.number, of.question?))).collect())
    }

    /// Applies the held files that need no decision any more. Returns false if stopped.
    pub(super) async fn settle_held(&mut self) -> Result<bool, WorkError> {
        let Some((table, policy)) = ruling_table(&self.validator)? else { return Ok(true) };
        let is_answered =
            |asked: &Question| asked.is_settled() || policy.is_confirmed && asked.is_about_rule();
        if !self.held()?.iter().any(|(_, asked)| is_answered(asked)) {
            return Ok(true);
        }
        let outcome = self.services.rebuilds.correct(&table, Successor::Held);
        match self.stop.run_until_cancelled(outcome).await {
            None | Some(Err(_)) => return Ok(false),
            Some(Ok(Ok(()))) => self.validator.count("slice_replaced", None).await?,
            Some(Ok(Err(e))) => {
                let message = e
                    .to_message()
                    .within(|why| {
                        format!("the held files of {} cannot be applied: {why}", table.name)
                    })
                    .advise("; see `{}`", [Step::Resolve.on(&table.name)]);
                let notice = SourceNotice::new(DELIVERY_HELD, message);
                self.validator.alert_once(&notice, &notice.message).await?;
            }
        }
        Ok(true)
    }

    /// Settles or reports the held files before `offset`. Returns false if stopped.
    pub(super) async fn review_held(&mut self, offset: u64) -> Result<bool, WorkError> {
        if !self.await_commit(offset).await? || !Box::pin(self.settle_held()).await? {
            return Ok(false);
        }
        let held_files = self.held()?;
        // The question states the table's rows.
        if !held_files.is_empty() && !self.await_merge(offset).await? {
            return Ok(false);
        }
        let Some((table, policy)) = ruling_table(&self.validator)? else { return Ok(true) };
        let name = &table.name;
        let mut is_asked = false;
        for (number, asked) in held_files {
            let message = if !asked.is_about_rule() {
                about_file(name, &asked)
            } else if std::mem::replace(&mut is_asked, true) {
                continue;
            } else {
                let Some(choice) = question(&self.services, &table).await? else { continue };
                choice.message(name, policy.is_keyed).within(|text| {
                    format!("a file is held in Bronze and has changed no row of {name}: {text}")
                })
            };
            let notice = SourceNotice::new(DELIVERY_HELD, message);
            self.validator.alert_once(&notice, &format!("{} {number}", self.shard.id)).await?;
        }
        Ok(true)
    }
}
