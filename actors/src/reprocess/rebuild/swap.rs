//! Replaces a live table with its rebuild, and writes the differences as change rows.

use std::sync::Arc;

use lakewright_catalog::command::{
    Command, CommitRebuild, OperationStep, PartialRebuild, RebuildCommand,
};
use lakewright_catalog::records::Table;
use lakewright_proto::{Feature, RunId};
use lakewright_storage::clock::now_us;
use lakewright_storage::crash;
use lakewright_storage::error::Result as StorageResult;
use lakewright_storage::silver::rebuild::compare::Side;
use lakewright_storage::silver::rebuild::differences::{write_differences, Differences};
use lakewright_storage::silver::rebuild::patch::Patch;
use lakewright_storage::silver::rebuild::Scratch;
use lakewright_storage::silver::SilverContext;
use lakewright_storage::table::adapt::before_revision;
use lakewright_storage::table::stored_schema::decode_schema;
use lakewright_storage::table::{BucketState, DataFile};

use super::job::is_revised;
use super::rejected::RejectedRecords;
use crate::error::WorkError;
use crate::services::Services;

/// Writes the change rows from a table's live rows to those `made` in `context`.
pub(crate) async fn differences(
    table: Option<&Table>,
    context: &SilverContext,
    (live, made): (&BucketState, &BucketState),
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
    let (live, made) =
        (Side { context: &before, state: &readable }, Side { context: &after, state: made });
    match patch {
        Some(patch) => patch.write_differences(live, made, sorting).await,
        None => write_differences(live, made, sorting, &mut |_, _| ()).await,
    }
}

pub(super) struct Swap<'a> {
    pub services: &'a Services,
    pub table: &'a Table,
    pub pack: &'a str,
    pub context: &'a SilverContext,
    /// The transaction whose revision the rebuild carries out.
    pub transaction: Option<RunId>,
}

impl Swap<'_> {
    pub async fn run(
        &self,
        (live, mut made): (&BucketState, BucketState),
        patch: Option<Patch>,
        rejected: RejectedRecords,
        scratch: &Scratch,
    ) -> Result<(), WorkError> {
        let sorting = SilverContext { store: scratch.store()?, ..self.context.clone() };
        let changes =
            differences(Some(self.table), self.context, (live, &made), patch.as_ref(), &sorting)
                .await?;
        let mut partial = None;
        if let Some(patch) = patch {
            let emptied = patch.write(self.context, live, &mut made).await?;
            partial = Some(PartialRebuild { emptied, kept_upto: self.context.kept_upto });
        }
        let Differences { inserted, updated, deleted } = changes.0;
        crash::point("rebuild.swap.before");
        self.commit((live, made), partial, changes, rejected).await?;
        crash::point("rebuild.swap.after");
        tracing::info!(
            table = self.table.name,
            inserted,
            updated,
            deleted,
            "rebuilt table swapped in"
        );
        Ok(())
    }

    pub async fn commit(
        &self,
        (live, made): (&BucketState, BucketState),
        partial: Option<PartialRebuild>,
        (differences, changes): (Differences, Vec<DataFile>),
        rejected: RejectedRecords,
    ) -> Result<(), WorkError> {
        let Self { services, table, pack, .. } = *self;
        let [quality, dead_letters] = rejected.finish(services, table, pack, live).await?;
        let effect = differences.effect(made.live_rows);
        let command = CommitRebuild {
            table: table.id,
            bucket: live.bucket,
            epoch: live.epoch,
            watermark: live.watermark,
            version: table.version,
            pack: pack.to_owned(),
            made,
            changes,
            quality,
            dead_letters,
            revised: is_revised(self.context),
            partial: partial.map(Box::new),
        };
        if !services.catalog.view().supports(Feature::StagedRebuilds)? {
            services.catalog.propose("node", Command::CommitRebuild(command)).await?;
            return Ok(());
        }
        for step in command.into_stages()? {
            crash::point("rebuild.stage.before");
            match self.transaction.filter(|_| matches!(step, RebuildCommand::Swap { .. })) {
                Some(id) => {
                    let of = (table.tenant_id, table.name.as_str(), id);
                    services.propose_step("node", of, OperationStep::Swap(step, effect)).await?;
                }
                None => drop(services.catalog.propose("node", Command::Rebuild(step)).await?),
            }
        }
        Ok(())
    }
}
