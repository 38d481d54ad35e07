//! Replays dead letters after a pack fix. A new run merges the newly accepted records into Silver
//! at their original addresses. The original run's ledger does not change.

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_catalog::command::{Command, CommitReplay, Envelope, Requester};
use lakewright_catalog::keyspace::{Connectors, OpenRuns, Runs, Shards};
use lakewright_catalog::records::{EntityCounts, Run, RunMode, RunStatus, Shard};
use lakewright_catalog::{ProposeError, Read as _};
use lakewright_proto::{
    Advise as _, Error, ErrorCode, FileId, Layer, NodeId, RecordAddress, RunId, ShardId, Step,
    TenantId, boxed,
};
use lakewright_storage::clock::now_us;
use lakewright_storage::parquet::{Footer, Owner, Profile, Span, write_file};
use lakewright_storage::paths::{Key, Month};
use lakewright_storage::table::{StreamCounts, schemas};

use crate::error::WorkError;
use crate::runs::resolve_bronze_table;
use crate::services::Services;

/// The maximum number of records per replay.
pub const MAX_ADDRESSES: usize = 100_000;

/// The maximum attempts to learn a commit's outcome. Each takes a few seconds.
const MAX_ATTEMPTS: u32 = 60;

/// Revalidates the records at these addresses in a new run. A retry returns the original run.
pub async fn replay(
    services: &Arc<Services>,
    by: impl Into<Requester>,
    tenant: TenantId,
    of: RunId,
    addresses: &[RecordAddress],
) -> Result<RunId, Error> {
    replay_as(services, by.into(), tenant, of, addresses).await
}

#[boxed]
async fn replay_as(
    services: &Arc<Services>,
    by: Requester,
    tenant: TenantId,
    of: RunId,
    addresses: &[RecordAddress],
) -> Result<RunId, Error> {
    if addresses.is_empty() || addresses.len() > MAX_ADDRESSES {
        let message = format!(
            "a replay requires 1 to {MAX_ADDRESSES} dead letters, but {} were selected; \
             adjust the filter",
            addresses.len()
        );
        return Err(Error::new(ErrorCode::InvalidArgument, message));
    }
    let mut by_shard: BTreeMap<ShardId, Vec<u64>> = BTreeMap::new();
    for a in addresses {
        by_shard.entry(a.shard).or_default().push(a.offset);
    }
    for (shard, offsets) in &mut by_shard {
        let first = services.catalog.view().first_retained(*shard)?;
        let withdrawn = services.catalog.view().withdrawn(*shard)?;
        offsets.retain(|offset| *offset >= first && !withdrawn.contains(*offset));
    }
    by_shard.retain(|_, offsets| !offsets.is_empty());
    if by_shard.is_empty() {
        let message = "the source records of these dead letters have expired from Bronze or were \
                       withdrawn; ingest them again";
        return Err(Error::new(ErrorCode::NotFound, message));
    }
    let (first_run, connector) = {
        let view = services.catalog.view();
        let run = view.run(tenant, of).map_err(Error::from)?;
        let run =
            run.ok_or_else(|| Error::new(ErrorCode::NotFound, format!("run {of} does not exist")))?;
        let connector = view.get::<Connectors>(&(tenant, run.connector_id)).map_err(Error::from)?;
        (
            run,
            connector.ok_or_else(|| {
                Error::new(ErrorCode::NotFound, "the connector of the run does not exist")
            })?,
        )
    };
    let run = services.catalog.view().next_run_id(tenant)?;
    let start = Command::StartRun {
        run,
        node: Some(services.node),
        tenant,
        connector: connector.id,
        stream: first_run.entity.clone(),
        mode: RunMode::Batch,
        trigger: "replay".into(),
        replay_of: Some(of),
        bronze: resolve_bronze_table(services, tenant, &connector.kind, &first_run.entity)?,
        shards: Vec::new(),
        scope: first_run.scope,
    };
    let first = services.catalog.make(&by, start).await?.id;
    if first != run.to_string() {
        return first.parse();
    }
    let services = Arc::clone(services);
    let principal = by.principal;
    // Spawn a task so that a disconnecting caller cannot leave the run open.
    let work = services.work.spawn({
        let services = Arc::clone(&services);
        async move { run_replay(&services, &principal, tenant, run, by_shard).await }
    });
    let ended = work.await.map_err(|e| {
        Error::new(ErrorCode::Internal, format!("replay run {run} ended early: {e}"))
    })?;
    ended.map(|()| run)
}

async fn run_replay(
    services: &Arc<Services>,
    principal: &str,
    tenant: TenantId,
    run: RunId,
    by_shard: BTreeMap<ShardId, Vec<u64>>,
) -> Result<(), Error> {
    let outcome = replay_shards(services, tenant, run, by_shard).await;
    let (status, error) = match &outcome {
        Ok(()) => (RunStatus::Settling, None),
        // The commit may be in the log. Leave the run open for the next startup to resolve.
        Err(ReplayError::Unknown(e)) => {
            let message = format!("the replay may or may not have committed ({e})")
                .advise("; check with `{}`", [Step::ShowRun.on(run)]);
            return Err(Error::new(ErrorCode::UnknownOutcome, message));
        }
        Err(ReplayError::Failed(e)) => (RunStatus::Failed, Some(e.to_string().into())),
    };
    let finish = Command::FinishRun { tenant, run, status, error, breaks: false, read_by: None };
    services.catalog.propose(principal, finish).await?;
    outcome.map_err(|e| Error::new(ErrorCode::Unavailable, format!("replay run {run} failed: {e}")))
}

/// Fails the replays that `node` left open. Called when it dies, and at startup before any replay.
#[boxed]
pub async fn end_interrupted(services: &Services, node: NodeId) -> Result<(), Error> {
    for run in interrupted(services, node)? {
        let tenant = run.tenant_id;
        let id = run.id;
        let error = Some(
            format!(
                "the node stopped during the replay after committing {} records; replay the \
             remaining dead letters",
                run.counts.read
            )
            .into(),
        );
        let finish = Command::FinishRun {
            tenant,
            run: id,
            status: RunStatus::Failed,
            error,
            breaks: false,
            read_by: None,
        };
        tracing::warn!(run = %id, "marking a replay as failed because its node stopped");
        services.catalog.propose("node", finish).await?;
    }
    Ok(())
}

fn interrupted(services: &Services, node: NodeId) -> Result<Vec<Run>, Error> {
    let view = services.catalog.view();
    let mut records = Vec::new();
    for ((tenant, ..), id) in view.all::<OpenRuns>().map_err(Error::from)? {
        let run = view.get::<Runs>(&(tenant, id)).map_err(Error::from)?;
        records.extend(run.filter(|r| {
            r.replay_of.is_some()
                && r.node.is_none_or(|of| of == node)
                && r.status == RunStatus::Running
        }));
    }
    Ok(records)
}

/// An error that interrupted a replay.
#[derive(Debug, thiserror::Error)]
enum ReplayError {
    #[error("{0}")]
    Failed(WorkError),
    #[error("{0}")]
    Unknown(Error),
}

impl<E: Into<WorkError>> From<E> for ReplayError {
    fn from(e: E) -> Self {
        Self::Failed(e.into())
    }
}

async fn replay_shards(
    services: &Arc<Services>,
    tenant: TenantId,
    run: RunId,
    by_shard: BTreeMap<ShardId, Vec<u64>>,
) -> Result<(), ReplayError> {
    for (id, mut offsets) in by_shard {
        offsets.sort_unstable();
        offsets.dedup();
        let (shard, record) = {
            let view = services.catalog.view();
            let shard = view.get::<Shards>(&id)?.filter(|s| s.tenant_id == tenant);
            let record = view.get::<Runs>(&(tenant, run))?;
            let missing = || WorkError::broken(format!("shard {id} does not exist"));
            (shard.ok_or_else(missing)?, record.ok_or_else(missing)?)
        };
        replay_shard(services, &shard, &record, offsets).await?;
    }
    Ok(())
}

async fn replay_shard(
    services: &Arc<Services>,
    shard: &Shard,
    run: &Run,
    offsets: Vec<u64>,
) -> Result<(), ReplayError> {
    let pipeline = Arc::new(services.packs.pipeline(&services.catalog, shard, run)?);
    let now = now_us();
    let mut counts = StreamCounts::default();
    let mut entities: BTreeMap<String, EntityCounts> = BTreeMap::new();
    let mut quality = Vec::new();
    let mut dead_letters = Vec::new();
    let wanted = crate::supervision::merge::from_bronze::ranges(&offsets);
    let files =
        crate::supervision::merge::from_bronze::bronze_files(services, shard, &wanted).await?;
    for file in files {
        for batch in crate::supervision::merge::from_bronze::rows(services, &file, &wanted).await? {
            let pipeline = Arc::clone(&pipeline);
            let checked = tokio::task::spawn_blocking(move || pipeline.normalise_bronze(&batch));
            let output = checked
                .await
                .map_err(|e| WorkError::restart(format!("record validation failed: {e}")))??;
            counts.add(&output.counts);
            for e in output.batches() {
                entities.entry(e.table.clone()).or_default().add(&e.counts);
            }
            quality.push(output.quality);
            dead_letters.push(output.dead_letters);
        }
    }
    let mut tables = Vec::new();
    for (name, counts) in entities {
        let table = services.catalog.view().table_by_name(shard.tenant_id, Layer::Silver, &name)?;
        tables.push((
            table
                .ok_or_else(|| WorkError::restart(format!("table silver.{name} does not exist")))?
                .id,
            counts,
        ));
    }
    let mut written = Vec::new();
    let span = Span::Offsets {
        first: offsets.first().copied().unwrap_or(0),
        end: offsets.last().map_or(0, |o| o + 1),
    };
    for (name, time_column, schema, batches) in [
        ("data_quality_results", "checked_at", schemas::quality_results(), quality),
        ("dead_letters", "rejected_at", schemas::dead_letters(), dead_letters),
    ] {
        let batches: Vec<_> = batches.into_iter().filter(|b| b.num_rows() > 0).collect();
        if batches.is_empty() {
            written.push(Vec::new());
            continue;
        }
        let file = FileId::generate();
        let key = Key::System {
            tenant: shard.tenant_id,
            table: name.to_owned(),
            month: Month::of_micros(now),
            file,
        };
        let footer = Footer {
            run: Some(run.id),
            pack: Some(pipeline.pack_hash().to_owned()),
            ..services.footer(
                shard.tenant_id,
                shard.bronze_table,
                file,
                Owner::Shard(shard.id),
                shard.epoch,
                span,
            )
        };
        let profile = Profile::System { time_column: time_column.to_owned() };
        written.push(vec![
            write_file(&services.store, key, &schema, batches, &footer, &profile).await?,
        ]);
    }
    let dead_letters = written.pop().unwrap_or_default();
    let quality = written.pop().unwrap_or_default();
    let command = CommitReplay {
        shard: shard.id,
        run: run.id,
        offsets,
        quality,
        dead_letters,
        counts,
        entities: tables,
        pack: pipeline.pack_hash().to_owned(),
        ingested_at: now,
    };
    commit(services, command).await
}

/// Commits, retrying until the outcome is known. The command is idempotent.
async fn commit(services: &Services, command: CommitReplay) -> Result<(), ReplayError> {
    let envelope = Envelope::new("node", Command::CommitReplay(command));
    let mut attempts = 1;
    loop {
        match services.catalog.propose_envelope(&envelope).await {
            Ok(_) => return Ok(()),
            Err(ProposeError::NotDone(e)) => return Err(e.into()),
            Err(ProposeError::Unknown(e))
                if attempts == MAX_ATTEMPTS || services.stop_merging.is_cancelled() =>
            {
                return Err(ReplayError::Unknown(e));
            }
            Err(ProposeError::Unknown(e)) => {
                tracing::warn!(error = %e, "replay commit outcome is unknown; retrying");
                attempts += 1;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    //! Tests of lost responses and node failures during replay.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::sync::atomic::Ordering::Relaxed;

    use lakewright_catalog::records::RunScope;

    use super::*;
    use crate::testing::node::{SHOP, World};

    /// Creates a run with one dead letter, then pins a pack that accepts it.
    async fn rejected() -> (World, RunId, RecordAddress) {
        let w = World::new(SHOP).await;
        let connector = w.connect(serde_json::json!({"stream": "orders"})).await;
        w.write("a.ndjson", "{\"id\":\"a\",\"v\":1,\"total\":\"much\"}\n{\"id\":\"b\",\"v\":1,\"total\":\"2.50\"}\n");
        let run = w.run(connector, "orders").await;
        assert_eq!((run.counts.accepted, run.counts.rejected), (1, 1));
        w.pin(&SHOP.replace("from: $.total}", "from: $.total, on_error: null_and_flag}")).await;
        let lines = w.lines("select address_shard, address_offset from system.dead_letters").await;
        let (shard, offset) = lines[0].split_once('|').unwrap();
        (
            w,
            run.id,
            RecordAddress {
                shard: ShardId(shard.parse().unwrap()),
                offset: offset.parse().unwrap(),
            },
        )
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn retries_a_commit_until_its_outcome_is_known() {
        let (w, run, letter) = rejected().await;
        // Lose more responses than a single proposal retries.
        w.lossy.replays.store(6, Relaxed);
        let again = replay(&w.services, "test", w.tenant, run, &[letter]).await.unwrap();
        let again = w.sealed(again).await;
        assert_eq!(w.lossy.replays.load(Relaxed), 0);
        assert_eq!(
            (again.status, again.commits, again.counts.accepted),
            (RunStatus::Succeeded, 1, 1)
        );
        assert_eq!(w.lines("select count(*) from silver.purchase").await, ["2"]);
        w.end().await;
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn interrupted_replay_is_marked_failed() {
        let (w, first, _) = rejected().await;
        let view = w.services.catalog.view();
        let of = view.get::<Runs>(&(w.tenant, first)).unwrap().unwrap();
        let connector = view.get::<Connectors>(&(w.tenant, of.connector_id)).unwrap().unwrap();
        drop(view);
        let run = RunId::generate();
        let bronze =
            resolve_bronze_table(&w.services, w.tenant, &connector.kind, &of.entity).unwrap();
        let start = Command::StartRun {
            node: None,
            run,
            tenant: w.tenant,
            connector: connector.id,
            stream: of.entity.clone(),
            mode: RunMode::Batch,
            trigger: "replay".into(),
            replay_of: Some(first),
            bronze,
            shards: Vec::new(),
            scope: RunScope::default(),
        };
        w.propose(start).await;
        end_interrupted(&w.services, w.services.node).await.unwrap();
        let ended = w.services.catalog.view().get::<Runs>(&(w.tenant, run)).unwrap().unwrap();
        assert_eq!(ended.status, RunStatus::Failed);
        assert!(ended.error.unwrap().contains("replay the remaining dead letters"));
        assert!(w.services.catalog.view().all::<OpenRuns>().unwrap().is_empty());
        w.end().await;
    }
}
