//! Stage 4: carries out a plan in its transaction, with runs of the table's `files` connector.

pub(crate) mod bulk;
mod summary;
pub(crate) mod trial;

use std::future::Future;
use std::time::Instant;

use lakewright_actors::packs::infer::forecast;
use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::packs::infer::stored::Files;
use lakewright_actors::repair::require_index;
use lakewright_actors::transaction::Transaction;
use lakewright_actors::transaction::slices::SlicedLoad;
use lakewright_api::admin::{LoadProgress, LoadedTable};
use lakewright_api::advice;
use lakewright_catalog::Read as _;
use lakewright_catalog::records::{Rule, Run, RunStatus};
use lakewright_connector::is_damage;
use lakewright_proto::quote::literal;
use lakewright_proto::{Error, ErrorCode, RunId};
use serde_json::Value;
use tracing::{Instrument as _, Span};

use crate::client::{PROGRESS, stage};
use crate::decide::{Job, Plan, entries};
use crate::decode::input::Input;
use crate::host::Lake;
use crate::{internal, invalid};
use summary::{MAX_KEYS, REASONS, Summary};

/// The files of one run, whose configuration must fit in a catalog command.
const RUN_FILES: usize = 2_000;

/// The reason of the error after which a load must examine its whole file.
pub(crate) const FORECAST_MISSED: &str = "forecast_missed";

fn forecast_missed() -> Error {
    Error::new(ErrorCode::Conflict, forecast::MISSED).because(FORECAST_MISSED, &[])
}

/// The inputs of one run, and its configuration.
type Step<'a> = (&'a [Input], Value);

/// Waits for a run, and passes its state to `show` now and then. Fails unless it succeeded.
async fn wait(lake: &Lake, id: RunId, mut show: impl FnMut(&Run)) -> Result<Run, Error> {
    let catalog = &lake.services.catalog;
    let mut changed = catalog.store().subscribe();
    let mut shown = Instant::now();
    loop {
        let run = catalog.view().run(lake.tenant, id)?;
        let run = run.ok_or_else(|| internal(format!("run {id} was deleted")))?;
        if run.ended_at.is_some() || shown.elapsed() >= PROGRESS {
            shown = Instant::now();
            show(&run);
        }
        match run.ended_at {
            Some(_) if run.status == RunStatus::Succeeded => return Ok(run),
            Some(_) if run.error.as_deref() == Some(forecast::MISSED) => {
                return Err(forecast_missed());
            }
            Some(_) => {
                let why = run.error.unwrap_or_else(|| "it was cancelled".into());
                let why = why.within(|why| format!("the run did not succeed: {why}"));
                let show = [lakewright_proto::Step::ShowRun.on(id)];
                return Err(Error::new(ErrorCode::Unavailable, why).advise("; see `{}`", show));
            }
            None => {
                let view = catalog.view();
                for table in run.feeds.iter().filter_map(|id| view.table(*id).ok()) {
                    require_index(&view, &table)?;
                }
            }
        }
        if let Ok(Err(e)) = tokio::time::timeout(PROGRESS, changed.changed()).await {
            return Err(internal(e));
        }
    }
}

/// Returns the location, reason and key of a run's first rejected records, by default for any entity.
async fn dead_letters(
    lake: &Lake,
    run: &Run,
    entity: Option<&str>,
    limit: usize,
) -> Result<Vec<Vec<String>>, Error> {
    let entity_filter =
        entity.map(|name| format!("AND (entity IS NULL OR entity = {})", literal(name)));
    let entity_filter = entity_filter.unwrap_or_default();
    let query = |filter: &str| {
        format!(
            "SELECT location, detail, source_key FROM system.dead_letters WHERE \
             ingestion_run_id = '{}' {entity_filter} {filter} ORDER BY address_offset LIMIT {limit}",
            run.id
        )
    };
    let lost = match lake.host.query(&query("")).await {
        Err(e) if crate::is_lost(&e) => e,
        outcome => return outcome,
    };
    // This skips the files of earlier runs. It relies on clocks, so the rows are counted.
    let since = format!("AND rejected_at >= to_timestamp_micros({})", run.started_at);
    let rows = lake.host.query(&query(&since)).await?;
    (rows.len() >= limit.min(run.counts.rejected as usize)).then_some(rows).ok_or(lost)
}

/// Runs the load of one table in its span, and logs its end.
pub(crate) async fn traced<T>(
    span: Span,
    load: impl Future<Output = Result<T, Error>>,
) -> Result<T, Error> {
    let outcome = load.instrument(span.clone()).await;
    span.in_scope(|| match outcome.as_ref().err() {
        Some(e) if e.code.is_fault() => {
            tracing::warn!(error = %e, cause = e.causes(), "a load failed");
        }
        error => {
            let code = error.map(|e| tracing::field::debug(e.code));
            tracing::debug!(code, "a load ended");
        }
    });
    outcome
}

/// Returns the span of the load that holds `transaction`.
pub(crate) fn span(lake: &Lake, table: &str, transaction: &Transaction) -> Span {
    tracing::info_span!("load", tenant = %lake.tenant, table, operation = %transaction.id())
}

/// Rolls back a transaction that has failed because of `cause`.
async fn abandon(transaction: Transaction, cause: Error) -> Error {
    if let Err(e) = transaction.rollback().await {
        tracing::warn!(error = %e, "the rollback of a load continues in the background");
    }
    cause
}

/// Rebuilds a table with another pack.
pub(crate) async fn alter(
    lake: &Lake,
    transaction: Transaction,
    table: &str,
    files: Files,
) -> Result<(), Error> {
    let hash = lake.host.store_pack(files, Some(table), false).await?;
    Box::pin(transaction.alter(&hash, Vec::new())).await?;
    lake.host.after_pin(&*lake.pack(&hash)?).await;
    Ok(())
}

impl Job<'_> {
    /// Loads a table. A failure leaves it as it was.
    pub async fn load(
        self,
        plan: &Plan,
        mut transaction: Transaction,
    ) -> Result<LoadedTable, Error> {
        let mut summary = Summary::new(plan, self.client);
        if plan.inputs.is_empty() && !plan.is_pack_changed() {
            transaction.finish().await?;
            return Ok(summary.finish());
        }
        let mut hash = match Box::pin(self.write(plan, &mut transaction, &mut summary)).await {
            Ok(hash) => hash,
            Err(e) => return Err(abandon(transaction, e).await),
        };
        if summary.is_failure() {
            // Unless something must be taken back, the dead letters stay available for a replay.
            let is_same =
                plan.to.stored.as_ref().is_some_and(|old| old.identity == plan.target.identity);
            // A rejected correction would be a second dead letter for the same record.
            let replaces =
                plan.replaces || plan.slices.is_some() || !plan.displaced.records.is_empty();
            if is_same && !replaces && !plan.is_pack_changed() && summary.table.deleted == 0 {
                Box::pin(transaction.commit(Vec::new())).await?;
            } else {
                transaction.rollback().await?;
            }
            return Ok(summary.finish());
        }
        let files = match entries::record(self.lake, &plan.inputs).await {
            Ok(files) => files,
            Err(e) => return Err(abandon(transaction, e).await),
        };
        let mut typed = None;
        if plan.untyped.is_some() {
            match plan.store_pack(self.lake, false).await {
                Ok(stored) => typed = Some(stored),
                Err(e) => return Err(abandon(transaction, e).await),
            }
        }
        let supersedes = !plan.displaced.records.is_empty();
        if let Some(earlier) = plan.slices.clone() {
            let (_, Some(Rule::Replace(slice))) = plan.to.resolve_rule(self.lake)? else {
                return Err(internal("the load has no slice"));
            };
            let load = SlicedLoad {
                slice,
                files: &entries::entries(self.lake, &plan.inputs)?,
                entries: files,
                earlier,
                typed: typed.as_deref(),
            };
            let (effect, superseded) = Box::pin(transaction.commit_exports(load)).await?;
            summary.set_slice_effect(effect, superseded);
            hash = typed.unwrap_or(hash);
        } else if typed.is_some() || supersedes {
            let commit =
                transaction.commit_rebuilt(files, typed.as_deref(), supersedes, &plan.displaced);
            let rebuilt = Box::pin(commit).await?;
            match rebuilt {
                Ok(effect) => {
                    hash = typed.unwrap_or(hash);
                    summary.add_withdrawal(effect);
                }
                Err(why) if typed.is_some() => {
                    summary.notice(format!("empty columns remain text: {why}"));
                }
                Err(why) => summary.notice(why.to_message()),
            }
        } else if let Some(effect) = Box::pin(transaction.commit(files)).await? {
            summary.set_effect(effect);
        }
        if plan.is_pack_changed() {
            self.lake.host.after_pin(&*self.lake.pack(&hash)?).await;
        }
        summary.offer_undo();
        Ok(summary.finish())
    }

    /// Applies the pack and runs the connector. Returns the pack's hash.
    async fn write(
        self,
        plan: &Plan,
        transaction: &mut Transaction,
        summary: &mut Summary<'_>,
    ) -> Result<String, Error> {
        let Self { lake, client, .. } = self;
        let steps = self.stage(plan).await?;
        let hash = match &plan.untyped {
            Some(files) => lake.host.store_pack(files.clone(), None, false).await?,
            None => plan.store_pack(lake, false).await?,
        };
        let first = steps.first().map_or_else(|| plan.to.settings(), |step| step.1.clone());
        let connector = plan.to.connect(lake, &first).await?;
        let start = stage("loading", &plan.to.name, plan.records);
        if plan.replaces {
            Box::pin(transaction.replace(&hash, &connector)).await?;
        } else if plan.is_pack_changed() {
            let waits_for = "the table's columns are being updated".to_owned();
            client.progress(LoadProgress { waits_for, ..start.clone() });
            Box::pin(transaction.pin(&hash, &connector)).await?;
        }
        if plan.slices.is_some() {
            transaction.withhold().await?;
        }
        client.progress(start.clone());
        let mut earlier = 0;
        for (inputs, config) in &steps {
            let mut config = config.clone();
            if let Some(expected) = &plan.forecast {
                config[forecast::SETTING] = serde_json::json!(expected);
            }
            let id = Box::pin(transaction.start_run(&connector, &plan.stream, &config)).await?;
            let show = |run: &Run| {
                // A record counts once it is merged.
                let settling: i64 = run.ledger.values().map(|ledger| ledger.residue().max(0)).sum();
                let done = earlier + run.counts.read.saturating_sub(settling as u64);
                let waits = lake.services.catalog.view().wait_reason(run).ok().flatten();
                let waits_for = waits.map(|reason| reason.why.text).unwrap_or_default();
                client.progress(LoadProgress {
                    done,
                    total: start.total.max(done),
                    rejected: run.counts.rejected,
                    waits_for,
                    ..start.clone()
                });
            };
            let run = wait(lake, id, show).await?;
            earlier += run.counts.read;
            summary.add_run(&run);
            let LoadedTable { updated, unchanged, stale, .. } = summary.table;
            if plan.forecast.is_some() && updated + unchanged + stale > 0 {
                return Err(forecast_missed());
            }
            let mut alerts = lake.host.alerts(&run)?;
            if let Some(fault) = alerts.iter().find(|alert| is_damage(&alert.kind)) {
                let why = advice::message(&fault.message, &fault.advice);
                return Err(invalid(
                    why.within(|why| format!("nothing was loaded, because {why}")),
                ));
            }
            // This alert says that rows keep their values, but a replacement keeps none.
            let replaces = plan.replaces || plan.slices.is_some();
            alerts.retain(|alert| !replaces || alert.kind != "column_missing");
            for alert in &alerts {
                summary.alert(&alert.kind, advice::message(&alert.message, &alert.advice), inputs);
            }
            if run.counts.rejected > 0 {
                let limit = if plan.replaces { MAX_KEYS } else { REASONS };
                for row in dead_letters(lake, &run, summary.parent_entity(), limit).await? {
                    summary.add_reason(&row[0], &row[1], &row[2], inputs);
                }
            }
        }
        summary.require_all_records()?;
        transaction.kept = Box::pin(summary.keep_rejected(self)).await?;
        Ok(hash)
    }

    /// Returns whether the run of a URL must not skip or hold any object.
    fn applies_all(self, plan: &Plan) -> bool {
        let is_stated = self.options.append || self.options.reload || plan.to.records_rule;
        let has_declared_key = plan.target.identity == Identity::Declared;
        is_stated || has_declared_key || plan.replaces || plan.slices.is_some()
    }

    /// Uploads the inputs, for as few runs as their settings and order allow.
    async fn stage(self, plan: &Plan) -> Result<Vec<Step<'_>>, Error> {
        // A run reads its files in any order, so files that share keys need successive runs.
        let share_run = |a: &Input, b: &Input| {
            let has_same_archive =
                a.file.path == b.file.path || a.member.is_none() && b.member.is_none();
            !plan.is_ordered && a.config == b.config && has_same_archive
        };
        let mut steps = Vec::new();
        let runs = plan.inputs.chunk_by(share_run).flat_map(|inputs| {
            // The members of an archive are numbered together.
            inputs.chunks(if inputs[0].member.is_some() { usize::MAX } else { RUN_FILES })
        });
        for inputs in runs {
            let mut config = settings(plan, inputs);
            if inputs[0].file.path.is_some() {
                let upload =
                    self.uploads.store(self.lake, self.client, &plan.to.name, inputs).await?;
                config["url"] = Value::from(lakewright_proto::upload::url_of(&upload));
                // The files are already selected, so accept any name.
                config["pattern"] = Value::from("**");
                // The upload is complete, so the files cannot change.
                config["settle_ms"] = Value::from(0);
            } else if self.applies_all(plan) {
                config["applies_all"] = Value::from(true);
            }
            steps.push((inputs, config));
        }
        Ok(steps)
    }
}

fn settings(plan: &Plan, inputs: &[Input]) -> Value {
    let mut config = inputs[0].config.clone();
    config["stream"] = Value::from(plan.stream.as_str());
    config["url"] = Value::from(inputs[0].shown());
    if inputs[0].member.is_some() {
        config["members"] = inputs.iter().filter_map(|input| input.member.as_deref()).collect();
    }
    for input in inputs.iter().filter(|input| !input.file.origin.partitions.is_empty()) {
        config["folders"][&input.name] = Value::from(input.file.origin.partitions.as_str());
    }
    if inputs[0].has_manifests {
        config["manifests"] = Value::from(true);
    }
    config["row_keys"] =
        Value::from(matches!(plan.target.identity, Identity::Position | Identity::Appended));
    for input in inputs.iter().filter(|input| !input.yields_to.is_empty()) {
        config["yields_to"][&input.name] = serde_json::json!(input.yields_to);
    }
    config
}
