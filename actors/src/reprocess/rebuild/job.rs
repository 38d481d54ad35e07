//! Rebuilds one table. Its Bronze commits are revalidated with the current pack and merged into
//! uncommitted files, the last few under the table lock. The files are staged in the catalog, and
//! one command swaps them in. The next attempt discards the stages that a crash leaves.

use std::sync::Arc;

use lakewright_proto::{CommitSeq, TableId};
use lakewright_storage::catalog::command::{Command, CommitRebuild};
use lakewright_storage::catalog::keyspace::BronzeCommits;
use lakewright_storage::catalog::records::{BronzeCommit, RebuildRequest, Table};
use lakewright_storage::catalog::{Read as _, View};
use lakewright_storage::clock::now_us;
use lakewright_storage::crash;
use lakewright_storage::silver::rebuild::carry::Carry;
use lakewright_storage::silver::rebuild::compare::Side;
use lakewright_storage::silver::rebuild::differences::write_differences;
use lakewright_storage::silver::rebuild::salvage::salvage;
use lakewright_storage::silver::rebuild::{Rebuild, Scratch};
use lakewright_storage::silver::{MergeBatch, SilverContext};
use lakewright_storage::table::{BucketState, DataFile};
use lakewright_storage::StorageError;
use roaring::RoaringTreemap;

use super::rejected::{rejected_in, RejectedRecords};
use super::Progress;
use crate::error::WorkError;
use crate::services::Services;
use crate::supervision::merge::context::silver_context;
use crate::supervision::merge::from_bronze::{offsets_of, revalidate};

/// Commits read from the catalog at a time.
const PAGE: usize = 64;
/// The backlog, in commits, that is small enough to finish under the table lock.
const MAX_LOCKED_COMMITS: usize = 16;

struct Job<'a> {
    services: &'a Arc<Services>,
    table: Table,
    wanted: RebuildRequest,
    rebuild: Rebuild,
    rejected: RejectedRecords,
    progress: Progress,
}

/// Rebuilds a table and swaps it in.
pub(super) async fn rebuild(services: &Arc<Services>, table: TableId) -> Result<(), WorkError> {
    let (record, state) = read(services, table)?;
    let Some(wanted) = record.pending_rebuild.clone() else { return Ok(()) };
    tracing::info!(
        table = record.name,
        reason = wanted.reason,
        pack = wanted.pack,
        "rebuilding table from Bronze"
    );
    let context = rebuild_context(services, &record, &state)?;
    let mut rebuild = Rebuild::new(context.clone());
    // Nothing expires while a rebuild is pending.
    let retained = services.catalog.view().retained_offsets(&record)?;
    if let Some(retained) = &retained {
        rebuild.carry(Carry { live: &state, retained, verifies: false }).await?;
    }
    // Holding the state would keep replaced index runs from being deleted.
    drop(state);
    let mut job = Job {
        services,
        table: record,
        wanted,
        rebuild,
        rejected: RejectedRecords::default(),
        progress: Progress::default(),
    };
    let watermark = || read(services, table).map(|(_, state)| state.watermark);
    while job.follow(watermark()?).await? > MAX_LOCKED_COMMITS {}
    job.rejected.write(services, &job.table, &job.wanted.pack).await?;
    while job.follow(watermark()?).await? > MAX_LOCKED_COMMITS {}
    // Block merges until the swap is complete.
    let held = services.rebuilds.hold(table).await;
    let (record, state) = {
        let view = services.catalog.view();
        // Never commit with the epoch of another node, whose merge still uses the old files.
        if !view.merges(services.node, table)? {
            return Err(WorkError::Superseded(format!(
                "{} was reassigned to another node",
                job.table.name
            )));
        }
        read_from(&view, table)?
    };
    if record.pending_rebuild.as_ref() != Some(&job.wanted)
        || record.schema_ipc != job.table.schema_ipc
    {
        return Err(WorkError::Superseded(format!(
            "the pack that defines {} changed during the rebuild",
            record.name
        )));
    }
    if !is_revised(&context) && services.catalog.view().supports_level(9)? {
        return Err(WorkError::Superseded("the cluster was upgraded during the rebuild".into()));
    }
    job.follow(state.watermark).await?;
    let (records, wanted, rejected) = (job.progress.records, job.wanted, job.rejected);
    let (mut made, _) = job.rebuild.finish().await?;
    made.watermark = state.watermark;
    let refused = rejected.records;
    let scratch = Scratch::new(&services.store, services.node);
    let outcome =
        swap(services, &record, &wanted, &context, (&state, &made), rejected, &scratch).await;
    if let Err(e) = scratch.clear().await {
        tracing::warn!(error = %e, "failed to delete temporary sort files; will retry at the next startup");
    }
    outcome?;
    drop(held);
    tracing::info!(table = record.name, records, refused, rows = made.live_rows, "table rebuilt");
    if refused > 0 {
        super::raise_rebuild_rejected(services, &record, refused).await;
    }
    Ok(())
}

/// Rebuilds a table whose files are lost, without reading it or writing change rows. Call this only
/// during a restore, when no merge is running.
pub async fn rebuild_lost_table(
    services: &Arc<Services>,
    table: &Table,
    reason: &str,
) -> Result<(), WorkError> {
    let request = Command::RequestRebuild {
        tenant: table.tenant_id,
        table: table.id,
        reason: reason.to_owned(),
    };
    services.catalog.propose("restore", request).await?;
    let (table, state) = read(services, table.id)?;
    let Some(wanted) = table.pending_rebuild.clone() else { return Ok(()) };
    // Lookup tables may be lost too. The first merge fills the lookup columns.
    let context = rebuild_context(services, &table, &state)?;
    let context = SilverContext {
        lookups: context.lookups.as_ref().map(|l| Arc::new(l.without_tables())),
        ..context
    };
    let mut rebuild = Rebuild::new(context.clone());
    let retained = services.catalog.view().retained_offsets(&table)?;
    if let Some(retained) = &retained {
        // Damage to one table must not stop the restore of the others.
        let classify = |e: StorageError| match e {
            StorageError::Corrupt { .. } => WorkError::Broken(e.to_string()),
            _ => WorkError::from(e),
        };
        let live = Box::pin(salvage(&context, table.created_at, state.watermark, retained))
            .await
            .map_err(classify)?;
        rebuild.carry(Carry { live: &live, retained, verifies: false }).await.map_err(classify)?;
    }
    let mut job = Job {
        services,
        table,
        wanted,
        rebuild,
        rejected: RejectedRecords::default(),
        progress: Progress::default(),
    };
    job.follow(state.watermark).await?;
    services.rebuilds.set_progress(job.table.id, None);
    let (mut made, _) = job.rebuild.finish().await?;
    made.watermark = state.watermark;
    commit(services, &job.table, &job.wanted, &context, (&state, made), Vec::new(), job.rejected)
        .await
}

/// Returns a context that applies the current merge rules to all commits, once every node can.
fn rebuild_context(
    services: &Arc<Services>,
    table: &Table,
    state: &BucketState,
) -> Result<SilverContext, WorkError> {
    let mut context = silver_context(services, table, state.bucket, state.epoch)?;
    if services.catalog.view().supports_level(9)? {
        context.revised_from = CommitSeq(0);
    }
    Ok(context)
}

fn is_revised(context: &SilverContext) -> bool {
    context.revised_from == CommitSeq(0)
}

/// Reads a table and the state of its only bucket.
pub(crate) fn read(services: &Services, table: TableId) -> Result<(Table, BucketState), WorkError> {
    read_from(&services.catalog.view(), table)
}

fn read_from(view: &View<'_>, table: TableId) -> Result<(Table, BucketState), WorkError> {
    let table = view.table(table)?;
    if table.buckets != 1 {
        let why = format!(
            "{} has {} buckets; only single-bucket tables can be rebuilt from Bronze",
            table.name, table.buckets
        );
        return Err(WorkError::Broken(why));
    }
    let state = view.bucket_state(table.id, 0)?;
    Ok((table, state))
}

impl Job<'_> {
    /// Merges all commits up to the watermark and returns their count.
    async fn follow(&mut self, watermark: CommitSeq) -> Result<usize, WorkError> {
        let mut taken = 0;
        loop {
            let from = CommitSeq(self.progress.commit.0 + 1);
            if from > watermark {
                return Ok(taken);
            }
            let page =
                self.services.catalog.view().between::<BronzeCommits>(&from, &watermark, PAGE)?;
            let is_last = page.len() < PAGE;
            for (seq, commit) in page {
                if is_of(&commit, &self.table) {
                    self.take(&commit).await?;
                    taken += 1;
                }
                self.progress = Progress { commit: seq, watermark, ..self.progress };
                self.services.rebuilds.set_progress(self.table.id, Some(self.progress));
            }
            if is_last {
                self.progress.commit = watermark;
                return Ok(taken);
            }
            crash::point("rebuild.page");
        }
    }

    async fn take(&mut self, commit: &BronzeCommit) -> Result<(), WorkError> {
        let pack = &self.wanted.pack;
        let by = [self.services.packs.pack(&self.services.catalog, pack)?];
        let (mut batches, mut rejected, mut taken) = (Vec::new(), RoaringTreemap::new(), Ok(()));
        revalidate(self.services, commit, &offsets_of(commit), &by, |outputs| {
            for output in outputs {
                taken = std::mem::replace(&mut taken, Ok(()))
                    .and_then(|()| rejected_in(&output, &self.table.subject, &mut rejected));
                batches.extend(
                    output
                        .entities
                        .into_iter()
                        .filter(|e| e.table == self.table.name)
                        .map(MergeBatch::from),
                );
            }
        })
        .await?;
        taken?;
        self.rejected.add(self.services, &self.table, pack, commit, rejected).await?;
        self.progress.records += batches.iter().map(|b| b.rows.num_rows() as u64).sum::<u64>();
        Ok(self.rebuild.apply(commit.seq, batches).await?)
    }
}

/// Returns whether a commit belongs to one of the table's streams, regardless of pack version.
pub(crate) fn is_of(commit: &BronzeCommit, table: &Table) -> bool {
    commit.tenant_id == table.tenant_id && table.streams.contains(&commit.stream)
}

async fn swap(
    services: &Arc<Services>,
    table: &Table,
    wanted: &RebuildRequest,
    context: &SilverContext,
    (live, made): (&BucketState, &BucketState),
    rejected: RejectedRecords,
    scratch: &Scratch,
) -> Result<(), WorkError> {
    let sorting = SilverContext { store: scratch.store()?, ..context.clone() };
    // The differences must sort after the changes that were merged during the rebuild. Without
    // `lookups`, lookup columns are compared even if their refresh is pending.
    let context = &SilverContext { now_us: now_us(), lookups: None, ..context.clone() };
    let sides = (Side { context, state: live }, Side { context, state: made });
    let (differences, changes) =
        write_differences(sides.0, sides.1, &sorting, &mut |_, _| ()).await?;
    crash::point("rebuild.swap.before");
    commit(services, table, wanted, context, (live, made.clone()), changes, rejected).await?;
    crash::point("rebuild.swap.after");
    tracing::info!(
        table = table.name,
        inserted = differences.inserted,
        updated = differences.updated,
        deleted = differences.deleted,
        "rebuilt table swapped in"
    );
    Ok(())
}

async fn commit(
    services: &Services,
    table: &Table,
    wanted: &RebuildRequest,
    context: &SilverContext,
    (live, made): (&BucketState, BucketState),
    changes: Vec<DataFile>,
    rejected: RejectedRecords,
) -> Result<(), WorkError> {
    let [quality, dead_letters] = rejected.finish(services, table, &wanted.pack, live).await?;
    let command = CommitRebuild {
        table: table.id,
        bucket: live.bucket,
        epoch: live.epoch,
        watermark: live.watermark,
        version: table.version,
        pack: wanted.pack.clone(),
        made,
        changes,
        quality,
        dead_letters,
        revised: is_revised(context),
    };
    if !services.catalog.view().supports_level(12)? {
        services.catalog.propose("node", Command::CommitRebuild(command)).await?;
        return Ok(());
    }
    for step in command.into_stages()? {
        crash::point("rebuild.stage.before");
        services.catalog.propose("node", Command::Rebuild(step)).await?;
    }
    Ok(())
}
