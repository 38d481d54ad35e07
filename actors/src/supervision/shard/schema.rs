//! Keeps a shard's pack in step with its source's schema. Each batch is compared after validation
//! and before it is buffered, so no record commits under a pack that does not fit it.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Packs, StreamStates, Tables};
use lakewright_catalog::records::{
    Run, RunMode, RunStatus, Shard, StreamChange, StreamKey, StreamSchema, StreamState,
};
use lakewright_connector::SourceNotice;
use lakewright_connector::schema::SourceColumn;
use lakewright_proto::{Advise as _, Error, ErrorCode, Layer, Step};
use lakewright_storage::pack::draft::Draft;
use lakewright_storage::pack::{Entity, Pack};
use lakewright_storage::retry::Backoff;
use lakewright_storage::silver::COLUMN_NAME_SEPARATOR;
use lakewright_storage::silver::rebuild::samples::shortened;
use tokio_util::sync::CancellationToken;

use super::checked::{Checked, Fit};
use super::midnights::{DatedColumn, Midnights};
use super::repeats::{KEY_REPEATED, Needs, Repeats, unchecked_keys};
use super::waits::WaitReporter;
use super::zoned_keys::ZonedKey;
use crate::error::WorkError;
use crate::packs::infer::follow::{Presence, Review};
use crate::packs::infer::forecast::{self, Forecast};
use crate::packs::masks::Extension;
use crate::pipeline::{Pipeline, PipelineOutput};
use crate::services::Services;
use crate::services::pack_updates::PackUpdate;

/// The pack versions that one batch may cause.
const MAX_VERSIONS: usize = 32;
/// When a waiting stream checks whether its source has changed back. The delay doubles up to about
/// an hour.
const RECHECK: Backoff = Backoff::new(Duration::from_secs(15), Duration::from_secs(3_840));
/// The delay between attempts to pin an update, and between checks of its rebuild.
const POLL: Duration = Duration::from_millis(200);
/// How long a batch run waits for a rebuild, which continues without it.
const REBUILD_WAIT: Duration = Duration::from_secs(600);
/// The maximum length of a list of changes, in characters.
const MAX_LISTED_CHARS: usize = 4_000;

/// Validates a shard's batches with one pack version.
pub(super) struct Validator {
    pub services: Arc<Services>,
    pub shard: Shard,
    pub run: Run,
    pub pipeline: Pipeline,
    pub pack: Arc<Pack>,
    /// The pack's entities, if one of the stream follows the source.
    pub draft: Option<Draft>,
    /// Whether the run belongs to a load, which has already fitted the pack to its files.
    pub is_load: bool,
    /// What such a load expects, if it has examined only the beginning of its file.
    pub forecast: Option<Forecast>,
    pub dated: Vec<DatedColumn>,
    pub zoned: Vec<ZonedKey>,
}

impl Validator {
    /// Creates a validator for the run's current pack version.
    pub fn new(services: &Arc<Services>, shard: &Shard, run: &Run) -> Result<Arc<Self>, WorkError> {
        let pipeline = services.packs.pipeline(&services.catalog, shard, run)?;
        let pack = services.packs.pack(&services.catalog, pipeline.pack_hash())?;
        let is_load = services.catalog.view().operation_run(run.tenant_id, run.id)?.is_some();
        let config = services.catalog.view().transaction_of(run)?.and_then(|open| open.config);
        let forecast = config.as_deref().and_then(Forecast::in_config);
        let dated = DatedColumn::all(services, shard, &pack)?;
        let zoned = ZonedKey::all(services, shard, &pack)?;
        let follows = !is_load && pack.entities_for(&shard.stream).any(Entity::follows);
        let mut validator = Self {
            services: Arc::clone(services),
            shard: shard.clone(),
            run: run.clone(),
            pipeline,
            pack,
            draft: None,
            is_load,
            forecast,
            dated,
            zoned,
        };
        if follows {
            validator.draft = Draft::read(&validator.files()?).ok();
        }
        Ok(Arc::new(validator))
    }

    fn files(&self) -> Result<Vec<(String, Vec<u8>)>, WorkError> {
        let record = self.services.catalog.view().get::<Packs>(&self.pack.hash().to_owned())?;
        Ok(record.into_iter().flat_map(|pack| pack.files).map(|f| (f.path, f.content)).collect())
    }

    /// Returns a table's entity if its key is `unique`.
    pub fn unique_entity(&self, table: &str) -> Option<&Entity> {
        self.pack.entities().iter().find(|entity| entity.table() == table && entity.is_unique())
    }

    /// Returns whether the run should use another pack version.
    pub fn is_replaced(&self) -> Result<bool, WorkError> {
        if self.is_load {
            return Ok(false);
        }
        let Services { packs, catalog, .. } = &*self.services;
        let current = packs.of_stream(catalog, self.shard.tenant_id, &self.shard.stream)?;
        Ok(current.is_none_or(|current| current.hash() != self.pack.hash()))
    }

    /// Waits for the rebuilds that following the source has caused. Until they end, earlier rows
    /// show casts of their old values.
    pub async fn await_rebuilds(&self) {
        let catalog = &self.services.catalog;
        let is_pending = || {
            let tables = catalog.view().scan::<Tables>(&(self.shard.tenant_id, Layer::Silver));
            tables.unwrap_or_default().iter().any(|(_, table)| {
                let requested_at = table.pending_rebuild.as_ref().map(|wanted| wanted.requested_at);
                requested_at >= Some(self.run.started_at)
                    && table.streams.contains(&self.shard.stream)
            })
        };
        let until = tokio::time::Instant::now() + REBUILD_WAIT;
        while self.draft.is_some() && is_pending() && tokio::time::Instant::now() < until {
            tokio::time::sleep(POLL).await;
        }
    }

    /// Returns the stream's state. A recreated connector starts with its predecessor's schema.
    pub fn state(&self) -> Result<StreamState, WorkError> {
        let view = self.services.catalog.view();
        if let Some(state) = view.get::<StreamStates>(&key(&self.shard))? {
            return Ok(state);
        }
        let last = view.replaced_shards(self.shard.id)?.into_iter().max_by_key(|shard| shard.id);
        let state = last.map(|shard| view.get::<StreamStates>(&key(&shard))).transpose()?;
        Ok(StreamState {
            schema: state.flatten().unwrap_or_default().schema,
            ..StreamState::default()
        })
    }

    /// Changes the stream's state.
    pub async fn note(&self, change: StreamChange) -> Result<(), WorkError> {
        let command = Command::NoteStream(key(&self.shard), change);
        self.services.catalog.propose("node", command).await?;
        Ok(())
    }

    /// Masks the columns of a new pack version that may hold the values of a masked one.
    async fn pass_on_masks(
        &self,
        files: &[(String, Vec<u8>)],
        presence: &Presence,
        output: &PipelineOutput,
    ) -> Result<(), WorkError> {
        // The pin reports an invalid version.
        let Ok(next) = Pack::parse(files) else { return Ok(()) };
        for rows in &output.entities {
            let both = [&*self.pack, &next]
                .map(|pack| pack.entities().iter().find(|entity| entity.table() == rows.table));
            let [Some(old), Some(new)] = both else { continue };
            let lists: HashSet<&str> = rows.missing.iter().flatten().flatten().collect();
            let mut lacking = Vec::from_iter(
                lists.iter().flat_map(|list| list.split(COLUMN_NAME_SEPARATOR)).map(str::to_owned),
            );
            lacking.extend(
                old.fields()
                    .iter()
                    .filter(|def| presence.has_ended(def))
                    .map(|def| def.name.clone()),
            );
            let change = Extension { old, new, lacking };
            let catalog = &self.services.catalog;
            if let Some(message) =
                change.pass_on_masks(catalog, self.shard.tenant_id, false).await?
            {
                self.alert(&SourceNotice::new("schema_changed", message)).await?;
            }
        }
        Ok(())
    }
}

fn key(shard: &Shard) -> StreamKey {
    (shard.tenant_id, shard.connector_id, shard.stream.clone())
}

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
