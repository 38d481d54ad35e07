//! Gives a new day its files without running the mart's query. The day shares those of the day
//! before until its rows change.

use std::sync::Arc;

use arrow_array::{Date32Array, RecordBatch};
use futures::TryStreamExt as _;
use lakewright_actors::services::Services;
use lakewright_catalog::command::{Command, CommitGold, MartCommand, ReplaceDay};
use lakewright_catalog::keyspace::{GoldBuilds, Tables};
use lakewright_catalog::reads::lake::days::COLUMN;
use lakewright_catalog::records::{GoldBuild, KeptFiles, Table};
use lakewright_catalog::{Read as _, SilverFile};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{CommitSeq, Error, Feature, FileId, Layer, ShardEpoch, TenantId, boxed};
use lakewright_storage::error::Result as StorageResult;
use lakewright_storage::parquet::{FileWriter, Owner, Profile, Span};
use lakewright_storage::paths::{Day, Key};
use lakewright_storage::table::DataFile;
use lakewright_storage::table::stored_schema::decode_schema;

use super::stored::{Part, Stored, conform};

/// The reason for which a mart that depends on the date computes all rows.
pub(crate) const FIRST_OF_DAY: &str = "the first build of the day";

/// Returns whether a build is the empty difference from `last`.
pub(crate) fn keeps_rows(commit: &CommitGold, last: &Stored) -> bool {
    commit.files.is_empty()
        && commit.vectors.is_empty()
        && commit.build.files.len() == last.build.files.len()
}

/// Returns the files that a build has once its difference from `last` is applied.
pub(crate) fn files_of(commit: &CommitGold, last: &Stored) -> Vec<SilverFile> {
    let kept = last.files.iter().filter(|old| commit.build.files.contains(&old.file.id)).cloned();
    let added = commit.files.iter().map(|file| SilverFile { file: file.clone(), vector: None });
    let with_vector = |mut silver_file: SilverFile| {
        let vector = commit.vectors.iter().find(|vector| vector.data_file == silver_file.file.id);
        silver_file.vector = vector.cloned().or(silver_file.vector);
        silver_file
    };
    kept.chain(added).map(with_vector).collect()
}

/// Turns a difference from the files of an earlier day into a build of its own day. Returns the
/// objects that the commit then no longer refers to.
pub(crate) async fn place(
    services: &Services,
    last: &Stored,
    files: &[SilverFile],
    commit: &mut CommitGold,
) -> Result<Vec<String>, Error> {
    let date = commit.build.date;
    let is_kept = keeps_rows(commit, last) && !files.is_empty();
    let is_difference = commit.build.is_incremental() || is_kept;
    let Some(refresh) = commit.build.refresh.as_mut() else { return Ok(Vec::new()) };
    refresh.kept = None;
    if last.build.stored_on() >= date || !is_difference {
        return Ok(Vec::new());
    }
    // Nodes of 1.1 would publish shared files with the date that they contain.
    let may_share = services.catalog.supports(Feature::Version2)?
        && !services.catalog.view().is_erasing(&commit.tenant)?;
    if is_kept && may_share {
        refresh.base = Some(last.table.version);
        refresh.kept = Some(KeptFiles { day: last.build.stored_on(), ..KeptFiles::default() });
        commit.build.files.clone_from(&last.build.files);
        return Ok(Vec::new());
    }
    if files.len() == commit.files.len() {
        return Ok(Vec::new());
    }
    let table = Table { schema_ipc: commit.spec.schema_ipc.clone(), ..last.table.clone() };
    let file = copy(services, &table, &commit.build, files).await?;
    commit.build.files = vec![file.id];
    let written = std::mem::replace(&mut commit.files, vec![file]).into_iter().map(|f| f.path);
    Ok(written.chain(std::mem::take(&mut commit.vectors).into_iter().map(|v| v.path)).collect())
}

/// Gives the last day of each of a tenant's marts a copy of the files that it shares.
#[boxed]
pub async fn detach(services: &Services, tenant: TenantId) -> Result<(), Error> {
    let tables = services.catalog.view().scan::<Tables>(&(tenant, Layer::Gold))?;
    for (_, table) in tables {
        let (build, mut files) = {
            let view = services.catalog.view();
            let last = view.previous::<GoldBuilds>(&table.id, &(table.id, u32::MAX))?;
            let shared = last.filter(|(_, build)| build.is_shared() && !build.files.is_empty());
            let Some((_, build)) = shared else { continue };
            (build, view.table_snapshot(&table, None)?.files)
        };
        files.retain(|silver_file| build.files.contains(&silver_file.file.id));
        let file = Some(copy(services, &table, &build, &files).await?);
        let day = Box::new(ReplaceDay { table: table.id, build, file, evidence: None });
        let command = Command::Marts(MartCommand::DetachDay(tenant, day));
        services.catalog.propose("node", command).await?;
    }
    Ok(())
}

/// Returns stored rows with another `as_of_date`.
pub(super) fn with_day(rows: &RecordBatch, day: u32) -> StorageResult<RecordBatch> {
    let mut columns = rows.columns().to_vec();
    if let Ok(at) = rows.schema_ref().index_of(COLUMN) {
        columns[at] = Arc::new(Date32Array::from_value(day as i32, rows.num_rows()));
    }
    Ok(RecordBatch::try_new(rows.schema(), columns)?)
}

/// Writes the live rows of `files` as the only file of `build`, which a restore can adopt.
async fn copy(
    services: &Services,
    table: &Table,
    build: &GoldBuild,
    files: &[SilverFile],
) -> StorageResult<DataFile> {
    let store = &services.store;
    let tenant = table.tenant_id;
    let id = FileId::generate();
    let schema = decode_schema(&table.name, &table.schema_ipc)?;
    let date = Day::of_micros(i64::from(build.date) * DAY_US);
    let key = Key::Gold { tenant, mart: table.name.clone(), date, file: id };
    let mut writer = FileWriter::start(store, key, &schema, &Profile::Gold)?;
    for file in files {
        let mut rows = Part::open(store, file).await?.read(store, None).await?;
        while let Some(batch) = rows.try_next().await? {
            let rows = conform(&batch, &schema)?;
            writer.write(with_day(&rows, build.date)?).await?;
            tokio::task::yield_now().await;
        }
    }
    let span = Span::Watermark { from: CommitSeq(0), to: CommitSeq(build.snapshot) };
    let mut footer = services.footer(tenant, table.id, id, Owner::Bucket(0), ShardEpoch(0), span);
    footer.pack = Some(build.pack.clone());
    writer.finish(&footer).await
}
