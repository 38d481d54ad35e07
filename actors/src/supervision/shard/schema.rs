//! Keeps a shard's pack in step with its source's schema. Each batch is compared after validation
//! and before it is buffered, so no record commits under a pack that does not fit it.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::{RunMode, RunStatus, StreamChange, StreamSchema, StreamState};
use lakewright_connector::SourceNotice;
use lakewright_connector::schema::SourceColumn;
use lakewright_proto::{Advise as _, Error, ErrorCode, Step};
use lakewright_storage::retry::Backoff;
use lakewright_storage::silver::rebuild::samples::shortened;
use tokio_util::sync::CancellationToken;

use super::checked::{Checked, Fit};
use super::midnights::Midnights;
use super::repeats::{KEY_REPEATED, Needs, Repeats, unchecked_keys};
use super::validator::{POLL, Validator};
use super::waits::WaitReporter;
use crate::error::WorkError;
use crate::packs::infer::follow::{Presence, Review};
use crate::packs::infer::forecast;
use crate::pipeline::PipelineOutput;
use crate::services::pack_updates::PackUpdate;

/// The pack versions that one batch may cause.
const MAX_VERSIONS: usize = 32;
/// When a waiting stream checks whether its source has changed back. The delay doubles up to about
/// an hour.
const RECHECK: Backoff = Backoff::new(Duration::from_secs(15), Duration::from_secs(3_840));
/// The maximum length of a list of changes, in characters.
const MAX_LISTED_CHARS: usize = 4_000;

fn listed(changes: &[String]) -> String {
    shortened(&changes.join("; "), MAX_LISTED_CHARS)
}

/// Compares a shard's batches with its pack, in order.
pub(super) struct SchemaGuard {
    /// The validator of the last admitted batch.
    pub validator: Arc<Validator>,
    /// The declared columns of the last admitted batch.
    admitted: Vec<SourceColumn>,
    /// The fields of that batch.
    presence: Presence,
    /// The notices that were raised. Each column has only a few.
    raised: HashSet<String>,
    stop: CancellationToken,
}

impl SchemaGuard {
    pub fn new(validator: Arc<Validator>, stop: CancellationToken) -> Self {
        Self {
            validator,
            admitted: Vec::new(),
            presence: Presence::default(),
            raised: HashSet::new(),
            stop,
        }
    }

    /// Returns a batch as validated by a pack version that fits it, pinning one if necessary.
    pub async fn admit(
        &mut self,
        mut checked: Box<Checked>,
        repeats: &mut Repeats,
    ) -> Result<Result<PipelineOutput, Mismatch>, WorkError> {
        let mut versions = 0;
        let reviewed = loop {
            let by = Arc::clone(&self.validator);
            if checked.by.pack.hash() != by.pack.hash() {
                let by = Arc::clone(&by);
                let fetched = checked.fetched;
                let again = tokio::task::spawn_blocking(move || by.check(fetched)).await;
                checked = again
                    .map_err(|e| WorkError::restart(format!("record validation failed: {e}")))??;
            }
            if checked.misses_forecast {
                return Ok(Err(Mismatch { by, needs: Needs::Examination }));
            }
            if let Some(change) = checked.key_fault.clone() {
                if !by.is_replaced()? {
                    return Ok(Err(Mismatch { by, needs: Needs::Pack(change) }));
                }
                self.validator = Validator::new(&by.services, &by.shard, &by.run)?;
                continue;
            }
            let evidence = &checked.evidence;
            if evidence.is_plain()
                && evidence.columns == self.admitted
                && evidence.presence == self.presence
            {
                break None;
            }
            let state = by.state()?;
            let review = checked.review(&state)?;
            if review.draft.is_none() && review.mismatches.is_empty() {
                self.admitted.clone_from(&checked.evidence.columns);
                self.presence.clone_from(&checked.evidence.presence);
                break Some((review, state));
            }
            if !by.is_replaced()? {
                let Some(draft) = review.draft.filter(|_| review.mismatches.is_empty()) else {
                    return Ok(Err(Mismatch {
                        by,
                        needs: Needs::Pack(listed(&review.mismatches)),
                    }));
                };
                let changes = listed(&review.changes);
                if versions == MAX_VERSIONS {
                    return Err(WorkError::restart(format!(
                        "the pack needs more changes: {changes}"
                    )));
                }
                let files = draft.write(&by.files()?)?;
                Box::pin(by.pass_on_masks(&files, &checked.evidence.presence, &checked.output))
                    .await?;
                match self.pin(files).await {
                    Ok(()) => {
                        versions += 1;
                        let pack = by.pack.name();
                        let stream = &by.shard.stream;
                        let message =
                            format!("pack {pack} was updated for stream {stream}: {changes}");
                        by.alert(&SourceNotice::new("schema_changed", message)).await?;
                    }
                    // After another stream's update, this one appears to narrow that table.
                    Err(_) if by.is_replaced()? => {}
                    Err(e) if e.code == ErrorCode::Conflict => tokio::time::sleep(POLL).await,
                    Err(e) if e.code == ErrorCode::InvalidArgument => {
                        let why = e.message.replace("\n- ", " ");
                        let needs = Needs::Pack(format!("after its update ({changes}), {why}"));
                        return Ok(Err(Mismatch { by, needs }));
                    }
                    Err(e) => return Err(e.into()),
                }
            }
            self.validator = Validator::new(&by.services, &by.shard, &by.run)?;
        };
        let started = checked.fetched.batch.started_files.as_deref();
        let output = &checked.output;
        let keys = unchecked_keys(output)?;
        Box::pin(repeats.check(&self.validator, &output.bronze, &keys, started)).await?;
        if let Some(needs) = repeats.needs.take() {
            return Ok(Err(Mismatch { by: Arc::clone(&self.validator), needs }));
        }
        if let Some((review, state)) = reviewed {
            self.accept(review, &state).await?;
        }
        for Midnights { notice, mix } in checked.midnights {
            let catalog = &self.validator.services.catalog;
            if let Some(mix) = mix.filter(|_| !self.raised.contains(&notice.message.text)) {
                catalog.propose("node", Command::AlterTable(mix)).await?;
            }
            self.raise(&[notice]).await?;
        }
        Ok(Ok(checked.output))
    }

    /// Returns whether [`Self::admit`] would change and report nothing about a batch.
    pub fn confirms(&self, fit: &Fit) -> Result<bool, WorkError> {
        let is_current = |schema: &StreamSchema| -> Result<bool, WorkError> {
            let state = self.validator.state()?;
            Ok(state.mismatch.is_none() && state.schema == *schema)
        };
        Ok(fit.pack == self.validator.pack.hash()
            && fit.notices.iter().all(|message| self.raised.contains(message))
            && fit.schema.as_ref().map_or(Ok(true), is_current)?)
    }

    async fn pin(&self, files: Vec<(String, Vec<u8>)>) -> Result<(), Error> {
        let Validator { services, run, pack, .. } = &*self.validator;
        let ended = || Error::new(ErrorCode::Fenced, "the run has stopped");
        let open = services.catalog.view().run(run.tenant_id, run.id)?;
        let run = open.filter(|run| !run.is_over()).ok_or_else(ended)?;
        let update = PackUpdate { run, replaces: pack.hash().to_owned(), files };
        self.stop.run_until_cancelled(services.pack_updates.pin(update)).await.ok_or_else(ended)?
    }

    async fn raise(&mut self, notices: &[SourceNotice]) -> Result<(), WorkError> {
        for notice in notices {
            if self.raised.insert(notice.message.text.clone()) {
                self.validator.alert(notice).await?;
            }
        }
        Ok(())
    }

    /// Raises the alerts before storing the schema, so that a crash cannot lose them.
    async fn accept(&mut self, review: Review, state: &StreamState) -> Result<(), WorkError> {
        self.raise(&review.notices).await?;
        if state.mismatch.is_some() || state.schema != review.schema {
            self.validator.note(StreamChange::Schema(review.schema)).await?;
        }
        Ok(())
    }
}

/// A pack or file that the user must change before the stream can continue.
pub(super) struct Mismatch {
    pub by: Arc<Validator>,
    pub needs: Needs,
}

impl Mismatch {
    /// Reports the mismatch, then fails a batch run or delays a streaming one. Returns whether to
    /// read again.
    pub async fn wait(
        self,
        waits: &WaitReporter,
        stop: &CancellationToken,
        attempts: u32,
    ) -> Result<bool, WorkError> {
        let Validator { services, shard, run, pack, .. } = &*self.by;
        let why = match &self.needs {
            Needs::Pack(change) => {
                let why = format!(
                    "pack {} no longer fits stream {}: {change}; the stream resumes from its \
                     checkpoint",
                    pack.name(),
                    shard.stream
                )
                .advise(" after `{}`", [Step::LoadPack.on("DIR")]);
                if self.by.state()?.mismatch.as_ref() != Some(&why.text) {
                    let notice = SourceNotice::new("schema_mismatch", why.clone());
                    self.by.alert(&notice).await?;
                    self.by.note(StreamChange::Mismatch(why.text.clone())).await?;
                }
                why
            }
            Needs::File(why) => {
                // A batch run has the alert of its failure.
                if run.mode != RunMode::Batch && attempts == 0 {
                    let notice = SourceNotice::new(KEY_REPEATED, why.clone());
                    self.by.alert(&notice).await?;
                }
                why.into()
            }
            Needs::Examination => forecast::MISSED.into(),
        };
        if run.mode == RunMode::Batch {
            // The connector is not broken, so the next run needs only that change.
            let finish = Command::FinishRun {
                tenant: run.tenant_id,
                run: run.id,
                status: match self.needs {
                    // The load continues, so nobody needs an alert.
                    Needs::Examination => RunStatus::Cancelled,
                    Needs::Pack(_) | Needs::File(_) => RunStatus::Failed,
                },
                error: Some(why),
                breaks: false,
                read_by: Some((shard.id, services.node)),
            };
            services.catalog.propose("node", finish).await?;
            return Ok(false);
        }
        waits.report_advised(&why).await;
        let mut changed = services.catalog.store().subscribe();
        let replaced = async {
            while matches!(self.by.is_replaced(), Ok(false)) && changed.changed().await.is_ok() {}
        };
        Ok(stop
            .run_until_cancelled(tokio::time::timeout(RECHECK.delay(attempts), replaced))
            .await
            .is_some())
    }
}
