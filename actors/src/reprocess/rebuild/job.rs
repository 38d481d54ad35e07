//! Rebuilds one table. Its Bronze commits are revalidated with the current pack and merged into
//! uncommitted files, the last few under the table lock. The files are staged in the catalog, and
//! one command swaps them in. The next attempt discards the stages that a crash leaves.

mod children;

use std::sync::Arc;

use lakewright_catalog::View;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Queue;
use lakewright_catalog::records::{
    Damage, OpenOperation, OperationState, RECORDS_CHANGED, Revision, Slice, Table,
};
use lakewright_proto::{Advise as _, CommitSeq, Error, Feature, RunId, Step, TableId, boxed};
use lakewright_storage::StorageError;
use lakewright_storage::silver::SilverContext;
use lakewright_storage::silver::rebuild::Rebuild;
use lakewright_storage::silver::rebuild::carry::Carry;
use lakewright_storage::silver::rebuild::salvage::salvage;
use lakewright_storage::table::BucketState;
use lakewright_storage::table::stored_schema::decode_schema;
use tokio::sync::OwnedMutexGuard;

use super::Progress;
use super::reader::{Reader, Validated};
use super::rejected::RejectedRecords;
use super::swap::Built;
use crate::error::WorkError;
use crate::packs::tables::RETURNED_LATE;
use crate::reprocess::commits::missed;
use crate::reprocess::repair::{has_losses, require_index, review_sources};
use crate::reprocess::scope::{Change, Scope};
use crate::reprocess::selection::Selection;
use crate::services::Services;
use crate::supervision::merge::context::silver_context;
use children::Children;

/// The backlog, in commits, that is small enough to finish under the table lock.
const MAX_LOCKED_COMMITS: usize = 16;

pub(super) struct Job {
    services: Arc<Services>,
    table: Table,
    pack: String,
    context: SilverContext,
    selection: Selection,
    /// The keys to rebuild, if not all.
    scope: Option<Scope>,
    rebuild: Rebuild,
    rejected: RejectedRecords,
    progress: Progress,
    /// The last commit that the table lacks, which can be after its watermark.
    missed: CommitSeq,
}

/// Rebuilds a table and swaps it in.
pub(super) async fn rebuild(services: &Arc<Services>, table: TableId) -> Result<(), WorkError> {
    let (record, state, open) = services.wait_for(|view| when_merged(view, table)).await?;
    let revision = open.as_ref().and_then(|open| open.revision.as_ref());
    if revision.is_some_and(|revision| record.pack.as_ref() != Some(&revision.from_pack)) {
        let why = format!("the pack of table {} changed during the operation; retry", record.name);
        return Err(WorkError::broken(why));
    }
    let Some(wanted) = record.pending_rebuild.clone() else { return Ok(()) };
    if services.catalog.view().awaits_parent(&record)? {
        return Ok(());
    }
    let pack = revision.map_or(&wanted.pack, |revision| &revision.pack);
    let transaction = revision.and(open.as_ref()).map(|open| open.id);
    review_sources(services, record.tenant_id).await?;
    let mut children = Children::start(services, &record, revision).await?;
    let may_keep_rows = wanted.may_keep_rows && wanted.reason != RETURNED_LATE;
    if may_keep_rows && lost_file(services, &record)?.is_none() {
        let is_slice = replaces_slice(&record, revision);
        let patched = async {
            let built = rebuild_some_keys(services, &record, pack, revision, is_slice).await?;
            let Some((_held, built)) = built else { return Ok(false) };
            swap_in(services, built, transaction, &mut children).await.map(|()| true)
        };
        match Box::pin(patched).await {
            Ok(true) => return Ok(()),
            // A full rebuild can do without lost records and quality results.
            Err(WorkError::Restart(_))
                if !children.are_used() && has_losses(services, record.tenant_id)? => {}
            Ok(false) => {}
            Err(e) => return Err(e),
        }
    }
    let mut job = Job::start(services, record, state, pack, revision).await?;
    let is_incomplete = revision.is_none() && !job.selection.unreadable.offsets.is_empty();
    children.catch_up().await?;
    job.catch_up().await?;
    let (_held, built) = job.finish().await?;
    if is_incomplete {
        let what = "kept some rows as they were, because files of their records are lost; see \
                    system.damaged_objects";
        super::raise_rebuild_incomplete(services, &built.table, what.into()).await?;
    } else if wanted.reason == RETURNED_LATE {
        let what = "may lack records that arrived and expired from Bronze while no pinned pack \
                    defined the table"
            .advise("; read the source again with `{}`", [Step::StartFullRun]);
        super::raise_rebuild_incomplete(services, &built.table, what).await?;
    }
    swap_in(services, built, transaction, &mut children).await
}

/// Returns whether a revision puts an export in the place of a part of its table.
pub(super) fn replaces_slice(table: &Table, revision: Option<&Revision>) -> bool {
    table.slice.is_some_and(|slice| slice != Slice::Table)
        && revision.is_some_and(|of| of.operation.state == OperationState::Committed)
}

fn lost_file(services: &Services, table: &Table) -> Result<Option<Damage>, WorkError> {
    Ok(services.catalog.view().damage_to(table)?.into_iter().find(Damage::is_lost_silver))
}

/// Returns the state before the failed load that a rebuild removes, if any. It has the rows that
/// the load overwrote, whose records may have expired.
fn before_failed_load(
    services: &Services,
    table: &Table,
    revision: Option<&Revision>,
) -> Result<Option<BucketState>, WorkError> {
    let view = services.catalog.view();
    let removes_load = revision.is_some_and(Revision::is_rollback)
        || view.loading(table)?.is_some_and(|loading| loading.awaits_rebuild);
    Ok(if removes_load { view.state_before_load(table)? } else { None })
}

/// Rebuilds only the keys that the change affects, and returns the table's lock with them. Returns
/// `None` if all rows must be rebuilt.
#[boxed]
pub(super) async fn rebuild_some_keys(
    services: &Arc<Services>,
    requested: &Table,
    hash: &str,
    revision: Option<&Revision>,
    replaces_slice: bool,
) -> Result<Option<(OwnedMutexGuard<()>, Built)>, WorkError> {
    let (table, live) = read_unchanged(services, requested)?;
    if missed(services, &table, live.watermark).await?.is_some() {
        return Ok(None);
    }
    let schema = rebuild_context(services, &table, &live, revision)?.schema;
    let pack = services.packs.pack(&services.catalog, hash)?;
    let selection = Selection::of(services, &table, &pack, revision).await?;
    let earlier = Change {
        services,
        table: &table,
        live: &live,
        pack: &pack,
        schema: &schema,
        selection: &selection,
        replaces_slice,
    };
    // This may have to read Bronze, so merges continue meanwhile.
    let Some(mut scope) = earlier.scope().await? else { return Ok(None) };

    let rebuild_lock = services.rebuilds.hold(requested.id).await;
    let (table, live) = read_unchanged(services, requested)?;
    let mut context = rebuild_context(services, &table, &live, revision)?;
    let current = Selection::of(services, &table, &pack, revision).await?;
    let mut job = Job::new(services, table.clone(), hash, &context, current)?;
    if live.watermark != earlier.live.watermark {
        tracing::info!(table = table.name, "adding later commits to a partial rebuild");
        let now = Change { table: &table, live: &live, selection: &job.selection, ..earlier };
        let Some(extended) = now.extend(scope, earlier.live.watermark).await? else {
            return Ok(None);
        };
        scope = extended;
    }
    context.kept_upto = scope.kept_upto;
    job.rebuild = Rebuild::new(context.clone());
    job.scope = Some(scope);
    job.follow(live.watermark).await?;
    let Some(scope) = job.scope.take() else { return Ok(None) };
    let (rebuilt, _) = job.rebuild.finish().await?;
    let Some(patch) = scope.patch(&context, &live, &rebuilt).await? else { return Ok(None) };
    let Job { pack, rejected, progress: Progress { records, .. }, .. } = job;
    let built =
        Built { table, pack, context, live, made: rebuilt, patch: Some(patch), rejected, records };
    Ok(Some((rebuild_lock, built)))
}

/// Reads a table under its lock, unless its owner or its request has changed.
pub(super) fn read_unchanged(
    services: &Services,
    requested: &Table,
) -> Result<(Table, BucketState), WorkError> {
    let view = services.catalog.view();
    let name = &requested.name;
    // Never commit with the epoch of another node, whose merge still uses the old files.
    if !view.merges(services.node, requested.id)? {
        return Err(WorkError::Superseded(format!("{name} was reassigned to another node")));
    }
    let (table, state) = read_from(&view, requested.id)?;
    if table.pending_rebuild != requested.pending_rebuild
        || table.schema_ipc != requested.schema_ipc
    {
        let why = format!("the pack that defines {name} changed during the rebuild");
        return Err(WorkError::Superseded(why));
    }
    Ok((table, state))
}

/// Stages a rebuild and those of the table's children, and swaps them in with one command.
async fn swap_in(
    services: &Services,
    built: Built,
    transaction: Option<RunId>,
    children: &mut Children,
) -> Result<(), WorkError> {
    let staged = built.stage(services).await?;
    let (_held, children) = children.stage().await?;
    staged.swap(services, transaction, children).await
}

/// A table, its bucket and its transaction.
type Start = (Table, BucketState, Option<OpenOperation>);

/// Reads a table once it and its revised children are repaired, and have merged the records of any
/// revision.
fn when_merged(view: &View<'_>, table: TableId) -> Result<Option<Start>, Error> {
    let record = view.table(table)?;
    let open = view.transaction_on(record.tenant_id, &record.name)?;
    let upto =
        open.as_ref().and_then(|open| Some(open.revision.as_ref()?.upto)).unwrap_or_default();
    for family_table in [&record].into_iter().chain(&view.revised_children(&record)?) {
        if view.previous::<Queue>(&family_table.id, &(family_table.id, upto))?.is_some()
            || view.is_repairing(family_table)?
        {
            return require_index(view, family_table).map(|()| None);
        }
    }
    Ok(Some((record, read_from(view, table)?.1, open)))
}

/// Rebuilds a table whose files are lost, without reading it or writing change rows. Call this only
/// during a restore, when no merge is running.
#[boxed]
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
    let context = rebuild_context(services, &table, &state, None)?;
    let context = SilverContext {
        lookups: context.lookups.as_ref().map(|l| Arc::new(l.without_tables())),
        ..context
    };
    let pack = services.packs.pack(&services.catalog, &wanted.pack)?;
    let selection = Selection::of(services, &table, &pack, None).await?;
    let mut job = Job::new(services, table.clone(), &wanted.pack, &context, selection)?;
    let retained = services.catalog.view().retained_offsets(&table)?;
    if let Some(retained) = &retained {
        // Damage to one table must not stop the restore of the others.
        let classify = |e: StorageError| match e {
            StorageError::Corrupt { .. } => WorkError::broken(e.to_string()),
            _ => WorkError::from(e),
        };
        let live = salvage(
            &context,
            table.created_at,
            state.watermark,
            retained,
            &job.selection.withdrawn,
        )
        .await
        .map_err(classify)?;
        let withdrawn = &job.selection.withdrawn;
        job.rebuild
            .carry(Carry { live: &live, retained, withdrawn, verifies: false })
            .await
            .map_err(classify)?;
    }
    job.follow(state.watermark).await?;
    services.rebuilds.set_progress(job.table.id, None);
    let (rebuilt, _) = job.rebuild.finish().await?;
    let Job { pack, rejected, progress: Progress { records, .. }, .. } = job;
    let built =
        Built { table, pack, context, live: state, made: rebuilt, patch: None, rejected, records };
    built.swap_without_changes(services).await
}

/// Returns a context that applies the current merge rules to all commits.
pub(crate) fn rebuild_context(
    services: &Arc<Services>,
    table: &Table,
    state: &BucketState,
    revision: Option<&Revision>,
) -> Result<SilverContext, WorkError> {
    let specs = revision.map_or(&[][..], |revision| &revision.tables);
    let mut table = table.clone();
    if let Some((revision, spec)) = revision.zip(specs.iter().find(|spec| spec.name == table.name))
    {
        table.pack = Some(revision.pack.clone());
        table.lookups = spec.lookups.clone();
        table.schema_ipc.clone_from(&spec.schema_ipc);
    }
    let mut context = silver_context(services, &table, state.bucket, state.epoch)?;
    context.kept_upto = None;
    if let Some(spec) =
        specs.iter().find(|spec| spec.subject == table.subject && spec.changes.is_none())
    {
        context.changes_schema = decode_schema(&spec.name, &spec.schema_ipc)?;
    }
    context.revised_from = CommitSeq(0);
    Ok(context)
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
        return Err(WorkError::broken(why));
    }
    let state = view.bucket_state(table.id, 0)?;
    Ok((table, state))
}

impl Job {
    fn new(
        services: &Arc<Services>,
        table: Table,
        pack: &str,
        context: &SilverContext,
        selection: Selection,
    ) -> Result<Self, WorkError> {
        let commit = selection.last_skipped(&services.catalog.view(), &table)?;
        Ok(Self {
            services: Arc::clone(services),
            table,
            pack: pack.to_owned(),
            context: context.clone(),
            selection,
            scope: None,
            rebuild: Rebuild::new(context.clone()),
            rejected: RejectedRecords::default(),
            progress: Progress { commit, ..Progress::default() },
            missed: CommitSeq(0),
        })
    }

    /// Begins a rebuild of all rows, and merges most commits while the table's own merges continue.
    #[boxed]
    pub async fn start(
        services: &Arc<Services>,
        table: Table,
        state: BucketState,
        pack: &str,
        revision: Option<&Revision>,
    ) -> Result<Self, WorkError> {
        let reason = table
            .pending_rebuild
            .as_ref()
            .map(|pending| pending.reason.clone())
            .unwrap_or_default();
        tracing::info!(table = table.name, reason, pack, "rebuilding table from Bronze");
        let context = rebuild_context(services, &table, &state, revision)?;
        let parsed = services.packs.pack(&services.catalog, pack)?;
        let selection = Selection::readable(services, &table, &parsed, revision).await?;
        let mut job = Job::new(services, table, pack, &context, selection)?;
        let is_incomplete = revision.is_none() && !job.selection.unreadable.offsets.is_empty();
        if is_incomplete && reason == RECORDS_CHANGED {
            return Err(WorkError::Broken(
                "files of its records are lost; see system.damaged_objects".into(),
            ));
        }
        // Nothing expires while a rebuild is pending.
        let withdrawn = &job.selection.withdrawn;
        let retained = job.selection.retained(&services.catalog.view(), &job.table)?;
        if let Some(retained) = &retained {
            if let Some(lost) = lost_file(services, &job.table)? {
                return Err(WorkError::broken(lost.describe()));
            }
            let earlier = before_failed_load(services, &job.table, revision)?;
            let live = earlier.as_ref().unwrap_or(&state);
            job.rebuild.carry(Carry { live, retained, withdrawn, verifies: false }).await?;
        }
        // Holding the state would keep replaced index runs from being deleted.
        let watermark = state.watermark;
        drop(state);
        job.find_missed(watermark).await?;
        job.catch_up().await?;
        job.rejected.write(services, &job.table, &job.pack).await?;
        Ok(job)
    }

    /// Extends the rebuild to the commits after the watermark that did not feed the table. The
    /// watermark cannot pass a queued commit, so this waits for the earlier ones.
    async fn find_missed(&mut self, watermark: CommitSeq) -> Result<(), WorkError> {
        let services = &self.services;
        let table = self.table.id;
        if !services.catalog.supports(Feature::Version2)? {
            return Ok(());
        }
        let Some(missed) = missed(services, &self.table, watermark).await? else { return Ok(()) };
        let is_merged = |view: &View<'_>| {
            view.table(table)?;
            Ok(view.previous::<Queue>(&table, &(table, missed.last))?.is_none().then_some(()))
        };
        services.wait_for(is_merged).await?;
        self.missed = missed.last;
        Ok(())
    }

    /// Merges commits until the rest can be merged under the lock.
    pub async fn catch_up(&mut self) -> Result<(), WorkError> {
        let services = Arc::clone(&self.services);
        let table = self.table.id;
        let watermark = || read(&services, table).map(|(_, state)| state.watermark);
        while self.follow(watermark()?).await? > MAX_LOCKED_COMMITS {}
        Ok(())
    }

    /// Writes the rows that are in memory, before the job waits for others.
    pub async fn flush(&mut self) -> Result<(), WorkError> {
        Ok(self.rebuild.checkpoint().await.map(drop)?)
    }

    /// Merges the last commits. Returns the table's lock, which must be held until the swap.
    #[boxed]
    pub async fn finish(mut self) -> Result<(OwnedMutexGuard<()>, Built), WorkError> {
        let services = &Arc::clone(&self.services);
        let rebuild_lock = services.rebuilds.hold(self.table.id).await;
        let (table, live) = read_unchanged(services, &self.table)?;
        self.follow(live.watermark).await?;
        let (mut rebuilt, _) = self.rebuild.finish().await?;
        rebuilt.watermark = live.watermark.max(self.missed);
        let Self { pack, context, rejected, progress: Progress { records, .. }, .. } = self;
        Ok((
            rebuild_lock,
            Built { table, pack, context, live, made: rebuilt, patch: None, rejected, records },
        ))
    }

    /// Merges all commits up to the watermark, and any that the table has missed, and returns their
    /// count. If the scope proves to be wrong, this removes it and stops.
    #[boxed]
    async fn follow(&mut self, watermark: CommitSeq) -> Result<usize, WorkError> {
        let watermark = watermark.max(self.missed);
        let services = &self.services;
        let table = &self.table;
        let from = self.progress.commit;
        let pack = services.packs.pack(&services.catalog, &self.pack)?;
        let scope = self.scope.take();
        let mut reader =
            Reader::new(services, table, &pack, &self.selection, scope.as_ref(), from, watermark);
        let mut taken = 0;
        while let Some(mut part) = reader.next().await? {
            if services.catalog.view().table(table.id)?.pending_rebuild != table.pending_rebuild {
                return Err(WorkError::Superseded(
                    "the rebuild was cancelled or requested again".into(),
                ));
            }
            while part.rest.is_some() {
                let batches = std::mem::take(&mut part.batches);
                self.progress.records +=
                    batches.iter().map(|b| b.rows.num_rows() as u64).sum::<u64>();
                self.rebuild.apply_part(part.commit.seq, batches).await?;
                part.read_more(&table.subject).await?;
                self.selection.supersede(part.commit.shard, &mut part.batches);
            }
            let Validated { commit, batches, rejected, .. } = part;
            if scope.as_ref().is_some_and(|scope| !scope.covers(&batches)) {
                return Ok(taken);
            }
            self.rejected.add(services, table, &self.pack, &commit, rejected).await?;
            self.progress.records += batches.iter().map(|b| b.rows.num_rows() as u64).sum::<u64>();
            self.rebuild.apply(commit.seq, batches).await?;
            self.progress = Progress { commit: commit.seq, watermark, ..self.progress };
            services.rebuilds.set_progress(table.id, Some(self.progress));
            taken += 1;
        }
        drop(reader);
        self.scope = scope;
        self.progress.commit = watermark.max(from);
        Ok(taken)
    }
}
