//! Writes the data files of a table.

use std::sync::atomic::AtomicBool;

use arrow_array::RecordBatch;
use futures::future::BoxFuture;
use lakewright_proto::time::DAY_US;
use lakewright_proto::{CommitSeq, Error, FileId};
use lakewright_storage::parquet::{FileWriter, Profile, Span};
use lakewright_storage::paths::{Day, Key};

use crate::execution::stream::timeout_error;
use crate::execution::table::columns::written::{FEW_ROWS, WrittenFile};
use crate::planning::planner::Planner;
use crate::relations::tables::SavedTable;
use crate::relations::tables::constraints::column_named;
use crate::relations::tables::files::{Layout, StagedFile, conform};
use crate::relations::tables::host::WriteHost;
use crate::relations::tables::numbering::{self, Writer};
use crate::relations::tables::rows::Rows;

/// The memory at which a row group ends. Closing one copies it, and the upload of the one before
/// may still hold that, so a statement needs about three times as much.
const ROW_GROUP_BYTES: usize = 24 << 20;
/// The most memory of a file that counts as small.
const FEW_BYTES: usize = 1 << 20;

/// Runs work on a file with this many rows and bytes. A small file does not need the query pool,
/// because its writer already encodes on another thread.
async fn run<T: Send + 'static>(
    planner: &Planner,
    rows: u64,
    bytes: usize,
    work: BoxFuture<'static, Result<T, Error>>,
) -> Result<T, Error> {
    if rows > FEW_ROWS || bytes > FEW_BYTES {
        return planner.run_on_query_pool(work).await;
    }
    let timeout = planner.scope.options.timeout;
    tokio::time::timeout(timeout, work).await.map_err(|_| timeout_error(timeout))?
}

/// An open data file.
pub(crate) struct Output {
    layout: Layout,
    id: FileId,
    writer: Box<FileWriter>,
    /// What the next key check needs, which then does not read the file.
    cached: WrittenFile,
}

impl Output {
    /// Opens a file for a statement that has already written the files of `added`.
    pub fn after(
        planner: &Planner,
        table: &SavedTable,
        rows: &Rows,
        added: &Rows,
    ) -> Result<Self, Error> {
        let earlier =
            numbering::end(rows.files.iter().chain(&added.files).map(|(staged, _)| &staged.file));
        let id = numbering::new_file(&planner.scope, &rows.layout.key, earlier, Writer::Statement)?;
        Self::new(planner, table, rows, &rows.layout, id)
    }

    pub fn new(
        planner: &Planner,
        table: &SavedTable,
        rows: &Rows,
        layout: &Layout,
        id: FileId,
    ) -> Result<Self, Error> {
        let date = Day::of_micros(i64::from(layout.date) * DAY_US);
        let key =
            Key::Gold { tenant: planner.scope.tenant, mart: layout.key.clone(), date, file: id };
        let writer = FileWriter::start(rows.host.store(), key, &layout.schema, &Profile::Gold)?;
        let keyed: Vec<String> =
            table.unique_keys().iter().flatten().filter_map(|sql| column_named(sql)).collect();
        let mut keys = layout.schema.fields().to_vec();
        keys.retain(|field| keyed.contains(field.name()));
        let cached = rows.cache.follow(keys);
        Ok(Self { layout: layout.clone(), id, writer: Box::new(writer), cached })
    }

    /// Encodes rows.
    pub async fn write(mut self, planner: &Planner, rows: RecordBatch) -> Result<Self, Error> {
        let count = self.writer.rows() + rows.num_rows() as u64;
        let bytes = self.writer.memory() + rows.get_array_memory_size();
        let encode = async move {
            let rows = conform(&rows, &self.layout.schema, |_| None)?;
            self.cached.add(&rows);
            self.writer.write(rows).await?;
            if self.writer.memory() > ROW_GROUP_BYTES {
                self.writer.end_row_group().await?;
            }
            Ok(self)
        };
        run(planner, count, bytes, Box::pin(encode)).await
    }

    /// Closes the file. A restore can adopt one that `is_whole`, which means that it has all rows.
    pub async fn finish(
        self,
        planner: &Planner,
        host: &dyn WriteHost,
        is_whole: bool,
    ) -> Result<StagedFile, Error> {
        let Self { layout, id, writer, cached } = self;
        let to = CommitSeq(planner.scope.version);
        let span = Span::Watermark { from: if is_whole { CommitSeq(0) } else { to }, to };
        let footer = host.footer(planner.scope.tenant, layout.table, id, span);
        let count = writer.rows();
        let bytes = writer.memory();
        let close = async move {
            let file = writer.finish(&footer).await?;
            cached.keep(&file);
            Ok::<_, Error>(file)
        };
        let file = run(planner, count, bytes, Box::pin(close)).await?;
        Ok(StagedFile {
            numbers: numbering::reserve(file.rows),
            file,
            layout,
            store: host.store().clone(),
            is_kept: AtomicBool::new(false),
        })
    }
}
