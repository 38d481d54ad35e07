//! Replaces a live table with its rebuild, and writes the differences as change rows.

use std::sync::Arc;

use lakewright_catalog::command::{
    Command, CommitRebuild, OperationStep, PartialRebuild, RebuildCommand,
};
use lakewright_catalog::records::{Effect, Table};
use lakewright_proto::{RunId, boxed};
use lakewright_storage::clock::now_us;
use lakewright_storage::crash;
use lakewright_storage::error::Result as StorageResult;
use lakewright_storage::silver::SilverContext;
use lakewright_storage::silver::rebuild::Scratch;
use lakewright_storage::silver::rebuild::compare::Side;
use lakewright_storage::silver::rebuild::differences::{Differences, write_differences};
use lakewright_storage::silver::rebuild::patch::Patch;
use lakewright_storage::table::adapt::before_revision;
use lakewright_storage::table::stored_schema::decode_schema;
use lakewright_storage::table::{BucketState, DataFile};

use super::rejected::RejectedRecords;
use crate::error::WorkError;
use crate::services::Services;

/// Writes the change rows from a table's live rows to those `rebuilt` in `context`.
pub(crate) async fn differences(
    table: Option<&Table>,
    context: &SilverContext,
    (live, rebuilt): (&BucketState, &BucketState),
    patch: Option<&Patch>,
    sorting: &SilverContext,
) -> StorageResult<(Differences, Vec<DataFile>)> {
    // The differences must sort after the changes that were merged during the rebuild. Without
    // `lookups`, lookup columns are compared even if their refresh is pending.
    let after = SilverContext { now_us: now_us(), lookups: None, ..context.clone() };
    let mut before = after.clone();
    if let Some(table) = table {
        let shown = decode_schema(&table.name, &table.schema_ipc)?;
        before.schema = Arc::new(before_revision(&shown, &after.schema));
    }
    let mut readable = live.clone();
    readable.files.retain(|file| !context.lost_files.contains(&file.id));
    let live = Side { context: &before, state: &readable };
    let rebuilt = Side { context: &after, state: rebuilt };
    match patch {
        Some(patch) => patch.write_differences(live, rebuilt, sorting).await,
        None => write_differences(live, rebuilt, sorting, &mut |_, _| ()).await,
    }
}

/// A finished rebuild of a table whose lock is held.
pub(super) struct Built {
    pub table: Table,
    pub pack: String,
    pub context: SilverContext,
    pub live: BucketState,
    pub made: BucketState,
    /// Set if only some keys were rebuilt.
    pub patch: Option<Patch>,
    pub rejected: RejectedRecords,
    /// The number of records that were merged.
    pub records: u64,
}

/// A rebuild that one more command makes current.
pub(super) struct Staged {
    table: Table,
    command: RebuildCommand,
    effect: Effect,
    records: u64,
    refused: u64,
    is_partial: bool,
}

type Changes = (Differences, Vec<DataFile>);

impl Built {
    /// Writes the change rows, and stores the list of all files in the catalog.
    #[boxed]
    pub async fn stage(mut self, services: &Services) -> Result<Staged, WorkError> {
        // A table that has caught up ends after its watermark.
        self.made.watermark = self.made.watermark.max(self.live.watermark);
        let scratch = Scratch::new(&services.store, services.node);
        let compared = Box::pin(self.compare(&scratch)).await;
        if let Err(e) = scratch.clear().await {
            tracing::warn!(error = %e, "failed to delete temporary sort files; will retry at the next startup");
        }
        let (partial, changes) = compared?;
        crash::point("rebuild.swap.before");
        self.stage_with(services, partial, changes).await
    }

    /// Swaps in the rebuild of a table whose live rows cannot be read.
    pub async fn swap_without_changes(mut self, services: &Services) -> Result<(), WorkError> {
        self.made.watermark = self.live.watermark;
        let staged = self.stage_with(services, None, Changes::default()).await?;
        staged.propose(services, None, &[]).await
    }

    async fn compare(
        &mut self,
        scratch: &Scratch,
    ) -> Result<(Option<PartialRebuild>, Changes), WorkError> {
        let Self { table, context, live, made, patch, .. } = self;
        let sorting = SilverContext { store: scratch.store()?, ..context.clone() };
        let changes =
            differences(Some(table), context, (live, made), patch.as_ref(), &sorting).await?;
        let Some(patch) = patch.take() else { return Ok((None, changes)) };
        let emptied = patch.write(context, live, made).await?;
        Ok((Some(PartialRebuild { emptied, kept_upto: context.kept_upto }), changes))
    }

    async fn stage_with(
        self,
        services: &Services,
        partial: Option<PartialRebuild>,
        (differences, changes): Changes,
    ) -> Result<Staged, WorkError> {
        let Self { table, pack, live, made, rejected, records, .. } = self;
        let refused = rejected.records;
        let is_partial = partial.is_some();
        let [quality, dead_letters] = rejected.finish(services, &table, &pack, &live).await?;
        let effect = differences.effect(made.live_rows);
        let whole = CommitRebuild {
            table: table.id,
            bucket: live.bucket,
            epoch: live.epoch,
            watermark: live.watermark,
            version: table.version,
            pack,
            made,
            changes,
            quality,
            dead_letters,
            revised: true,
            partial: partial.map(Box::new),
        };
        for step in whole.into_stages()? {
            crash::point("rebuild.stage.before");
            if matches!(step, RebuildCommand::Swap { .. }) {
                return Ok(Staged { table, command: step, effect, records, refused, is_partial });
            }
            services.catalog.propose("node", Command::Rebuild(step)).await?;
        }
        Err(WorkError::restart("the stages of a rebuild do not end in a swap"))
    }
}

impl Staged {
    /// Makes the rebuild current, together with those of its `children` if it carries out the
    /// revision of a transaction.
    #[boxed]
    pub async fn swap(
        self,
        services: &Services,
        transaction: Option<RunId>,
        children: Vec<Self>,
    ) -> Result<(), WorkError> {
        self.propose(services, transaction, &children).await?;
        crash::point("rebuild.swap.after");
        for staged in [self].into_iter().chain(children) {
            let Self { table, effect, records, refused, is_partial: partial, .. } = staged;
            let Effect { inserted, updated, deleted, unchanged, .. } = effect;
            let name = &table.name;
            let rows = inserted + updated + unchanged;
            tracing::info!(table = name, inserted, updated, deleted, "rebuilt table swapped in");
            tracing::info!(table = name, records, refused, rows, partial, "table rebuilt");
            if refused > 0 {
                super::raise_rebuild_rejected(services, &table, refused).await;
            }
        }
        Ok(())
    }

    async fn propose(
        &self,
        services: &Services,
        transaction: Option<RunId>,
        children: &[Self],
    ) -> Result<(), WorkError> {
        let swap = self.command.clone();
        let Some(id) = transaction else {
            return Ok(services.catalog.propose("node", Command::Rebuild(swap)).await.map(drop)?);
        };
        let others = Vec::from_iter(children.iter().map(|child| child.command.clone()));
        let step = match others.is_empty() {
            true => OperationStep::Swap(swap, self.effect),
            false => OperationStep::SwapWithChildren(swap, self.effect, others),
        };
        let of = (self.table.tenant_id, self.table.name.as_str(), id);
        Ok(services.propose_step("node", of, step).await?)
    }
}
