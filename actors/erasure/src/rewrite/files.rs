//! Lists, copies and replaces the files of a table.

use std::sync::LazyLock;

use arrow::array::{Array, RecordBatch};
use arrow::datatypes::SchemaRef;
use futures::stream::BoxStream;
use futures::{Stream, StreamExt as _, TryStreamExt as _};
use lakewright_actors::error::WorkError;
use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Reply, RewriteAppended, RewriteCommand};
use lakewright_catalog::keyspace::{Files, Manifests};
use lakewright_catalog::records::{FileDigest, FileEntry, Manifest, RewrittenFile, Table};
use lakewright_proto::{Error, ErrorCode, FileId, TableId, boxed};
use lakewright_storage::error::Result;
use lakewright_storage::object::Store;
use lakewright_storage::parquet::{FileReader, FileWriter, Footer, Profile};
use lakewright_storage::paths::Key;
use lakewright_storage::table::{DataFile, DeletionVectorRef};
use lakewright_storage::{StorageError, crash, deletion_vector};
use roaring::RoaringTreemap;
use sha2::{Digest as _, Sha256};

/// Bytes of an object that are read at a time.
pub(crate) const CHUNK_BYTES: u64 = 8 << 20;
/// The batches that a scan searches at a time, if the node has as many cores.
const MAX_BATCHES: usize = 4;

/// Returns the live files of an append-only table in row order, including folded ones.
pub(super) async fn live(services: &Services, table: TableId) -> Result<Vec<FileEntry>> {
    let catalog = &services.catalog;
    let store = &services.store;
    lakewright_catalog::appended::read::added_files(catalog, store, table, &(0..=u64::MAX)).await
}

/// Moves the entries of a manifest back into the catalog.
#[boxed]
pub async fn unfold(services: &Services, manifest: &Manifest) -> Result<()> {
    let entries = services.manifests.load(services.store.inner().as_ref(), manifest).await?;
    let table = manifest.table;
    let manifest = manifest.id;
    let entries = entries.to_vec();
    propose(services, RewriteCommand::Unfold { table, manifest, entries }).await.map(drop)
}

/// Moves a folded file's entry back into the catalog, where it can be replaced.
#[boxed]
pub async fn unfold_entry(services: &Services, table: TableId, entry: &FileEntry) -> Result<()> {
    if services.catalog.view().get::<Files>(&(table, 0, entry.file.id))?.is_some() {
        return Ok(());
    }
    let manifests = services.catalog.view().scan::<Manifests>(&table)?;
    for (_, manifest) in manifests {
        let added = manifest.min_added..=manifest.max_added;
        if manifest.ended.is_none() && added.contains(&entry.added) {
            unfold(services, &manifest).await?;
        }
    }
    Ok(())
}

/// Commits the replacement of `inputs`, first unfolding the manifests that list them.
pub(super) async fn replace(
    services: &Services,
    inputs: &[FileEntry],
    command: RewriteAppended,
) -> Result<()> {
    for entry in inputs {
        unfold_entry(services, command.table, entry).await?;
    }
    commit(services, RewriteCommand::Appended(Box::new(command))).await
}

pub(super) async fn commit(services: &Services, command: RewriteCommand) -> Result<()> {
    crash::point("rewrite.commit.before");
    propose(services, command).await?;
    crash::point("rewrite.commit.after");
    Ok(())
}

pub(super) async fn propose(services: &Services, command: RewriteCommand) -> Result<Reply> {
    Ok(services.catalog.propose("node", Command::Rewrite(command)).await.map_err(Error::from)?)
}

/// A file that is being written to replace another in the same directory.
pub(super) struct Replacement {
    pub writer: FileWriter,
    pub footer: Footer,
}

impl Replacement {
    pub async fn start(
        store: &Store,
        old: &DataFile,
        schema: &SchemaRef,
        profile: &Profile,
    ) -> Result<Self> {
        let file = FileId::generate();
        let footer = Footer { file, ..open(store, old).await?.footer()? };
        let key = old.path.parse::<Key>()?.with_file(file);
        Ok(Self { writer: FileWriter::start(store, key, schema, profile)?, footer })
    }

    /// Finishes the file, which must have `rows` rows. An empty file is not stored.
    pub async fn finish(self, rows: u64) -> Result<Option<DataFile>> {
        if self.writer.rows() != rows {
            let why = format!("it has {} rows instead of {rows}", self.writer.rows());
            return Err(StorageError::corrupt("a rewritten file", why));
        }
        if rows == 0 {
            return Ok(None);
        }
        self.writer.finish(&self.footer).await.map(Some)
    }
}

pub(super) async fn open(store: &Store, file: &DataFile) -> Result<FileReader> {
    FileReader::open(store, &file.path, file.size).await
}

pub(crate) async fn deleted(
    store: &Store,
    vector: Option<&DeletionVectorRef>,
) -> Result<RoaringTreemap> {
    match vector {
        Some(vector) => deletion_vector::read(store, vector).await,
        None => Ok(RoaringTreemap::new()),
    }
}

/// Describes a replacement for the certificate.
pub(crate) async fn describe(
    store: &Store,
    table: &Table,
    (before, output): (&DataFile, Option<&DataFile>),
    rows: u64,
) -> Result<RewrittenFile> {
    let mut after = Vec::new();
    if let Some(output) = output {
        after.push(digest(store, output).await?);
    }
    let table = format!("{}.{}", table.layer, table.name);
    Ok(RewrittenFile { table, rows, before: digest(store, before).await?, after })
}

async fn digest(store: &Store, file: &DataFile) -> Result<FileDigest> {
    let mut hash = Sha256::new();
    for at in (0..file.size).step_by(CHUNK_BYTES as usize) {
        hash.update(store.get_range(&file.path, at..file.size.min(at + CHUNK_BYTES)).await?);
    }
    Ok(FileDigest { path: file.path.clone(), sha256: hex::encode(hash.finalize()) })
}

/// Returns a column of a known type.
pub(super) fn column<'a, T: Array + 'static>(rows: &'a RecordBatch, name: &str) -> Result<&'a T> {
    let column = rows.column_by_name(name).and_then(|column| column.as_any().downcast_ref());
    column.ok_or_else(|| StorageError::corrupt("a file", format!("it has no valid column {name}")))
}

/// Runs CPU-bound work on the blocking pool.
pub(crate) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T> + Send + 'static,
) -> Result<T> {
    let joined = tokio::task::spawn_blocking(work).await;
    joined.map_err(|e| Error::new(ErrorCode::Internal, format!("a scan task failed: {e}")))?
}

/// Runs the CPU-bound work of several batches at a time, and returns the results in order.
pub(crate) fn concurrently<'a, T, W>(
    jobs: impl Stream<Item = Result<W>> + Send + 'a,
) -> BoxStream<'a, Result<T>>
where
    T: Send + 'static,
    W: FnOnce() -> Result<T> + Send + 'static,
{
    static BATCHES: LazyLock<usize> = LazyLock::new(|| {
        std::thread::available_parallelism().map_or(1, usize::from).min(MAX_BATCHES)
    });
    jobs.map_ok(blocking).try_buffered(*BATCHES).boxed()
}

pub(super) fn unavailable(e: WorkError) -> StorageError {
    Error::new(ErrorCode::Unavailable, e.to_string()).into()
}
