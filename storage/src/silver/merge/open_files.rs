//! The output files of a merge. One file per month stays open within a shared memory budget, so
//! unordered input still produces few files.

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow_array::RecordBatch;
use futures::future::try_join_all;
use lakewright_proto::{CommitSeq, FileId};

use super::context::SilverContext;
use crate::error::Result;
use crate::parquet::{FileWriter, Pages, Span};
use crate::paths::Month;
use crate::table::DataFile;

/// Memory budget of all open files. Above it, the largest flushes its row group.
const MEMORY: usize = 96 << 20;
/// Maximum number of open files. Above it, the oldest is closed.
const OPEN: usize = 256;

struct OpenFile {
    number: u32,
    id: FileId,
    writer: FileWriter,
    rows: u32,
}

/// The files of one merge, numbered in creation order.
#[derive(Default)]
pub(crate) struct Files {
    open: BTreeMap<String, OpenFile>,
    ids: Vec<FileId>,
    done: Vec<(u32, DataFile)>,
    compacted: bool,
}

/// Rows of one month.
pub(crate) struct Rows {
    /// Any timestamp in the month.
    pub at: i64,
    /// The rows.
    pub rows: RecordBatch,
    /// Their payloads, if they are compressed already.
    pub payload: Option<Arc<Pages>>,
}

/// The file number and starting row of appended rows.
pub(crate) type RowLocation = (u32, u32);

impl Files {
    /// Creates the output of a compaction.
    pub fn compacted() -> Self {
        Self { compacted: true, ..Self::default() }
    }

    /// Appends the parts in parallel. Each must belong to a different month.
    pub async fn append(
        &mut self,
        context: &SilverContext,
        parts: Vec<Rows>,
        span: Span,
    ) -> Result<Vec<RowLocation>> {
        let mut places = Vec::with_capacity(parts.len());
        let mut parts = parts.into_iter().peekable();
        while parts.peek().is_some() {
            let some = parts
                .by_ref()
                .take(OPEN / 2)
                .map(|part| (Month::of_micros(part.at).to_string(), part))
                .collect();
            places.extend(self.append_some(context, some, span).await?);
        }
        Ok(places)
    }

    /// Appends parts that fit within the open file limit.
    async fn append_some(
        &mut self,
        context: &SilverContext,
        parts: Vec<(String, Rows)>,
        span: Span,
    ) -> Result<Vec<RowLocation>> {
        let mut places = Vec::with_capacity(parts.len());
        for (month, part) in &parts {
            if !self.open.contains_key(month) {
                self.begin(context, month, part.at, &parts, span).await?;
            }
            if let Some(w) = self.open.get_mut(month) {
                places.push((w.number, w.rows));
                w.rows += part.rows.num_rows() as u32;
            }
        }
        let mut by_month: BTreeMap<String, Rows> = parts.into_iter().collect();
        let writes = self.open.iter_mut().filter_map(|(month, w)| {
            let Rows { rows, payload, .. } = by_month.remove(month)?;
            let packed = payload.map_or_else(Vec::new, |pages| {
                context.payloads().map(|at| (at, Arc::clone(&pages))).collect()
            });
            Some(w.writer.write_packed(rows, packed))
        });
        try_join_all(writes).await?;
        self.shrink(context, span).await?;
        Ok(places)
    }

    /// Opens a month's file. At the limit, closes the oldest file with no pending rows.
    async fn begin(
        &mut self,
        context: &SilverContext,
        month: &str,
        at: i64,
        coming: &[(String, Rows)],
        span: Span,
    ) -> Result<()> {
        if self.open.len() >= OPEN {
            let idle =
                self.open.iter().filter(|(month, _)| coming.iter().all(|(m, _)| m != *month));
            let oldest = idle.min_by_key(|(_, w)| w.number).map(|(m, _)| m.clone());
            self.close(context, oldest, span).await?;
        }
        let id = FileId::generate();
        let writer = FileWriter::start(
            &context.store,
            context.rows_key(at, id),
            &context.schema,
            &context.rows_profile(self.compacted),
        )?;
        let number = self.ids.len() as u32;
        self.ids.push(id);
        self.open.insert(month.to_owned(), OpenFile { number, id, writer, rows: 0 });
        Ok(())
    }

    /// Enforces the memory budget by flushing row groups and closing files that remain large.
    async fn shrink(&mut self, context: &SilverContext, span: Span) -> Result<()> {
        while self.open.values().map(|w| w.writer.memory()).sum::<usize>() > MEMORY {
            let Some((month, largest)) =
                self.open.iter_mut().max_by_key(|(_, w)| w.writer.memory())
            else {
                break;
            };
            let month = month.clone();
            let before = largest.writer.memory();
            largest.writer.end_row_group().await?;
            if largest.writer.memory() * 2 > before {
                self.close(context, Some(month), span).await?;
            }
        }
        Ok(())
    }

    async fn close(
        &mut self,
        context: &SilverContext,
        month: Option<String>,
        span: Span,
    ) -> Result<()> {
        if let Some(w) = month.and_then(|m| self.open.remove(&m)) {
            self.done.push(finish(context, w, span).await?);
        }
        Ok(())
    }

    /// Closes all files and returns them in creation order.
    pub async fn finish(mut self, context: &SilverContext, span: Span) -> Result<Vec<DataFile>> {
        let closed = std::mem::take(&mut self.open).into_values().map(|w| finish(context, w, span));
        self.done.extend(try_join_all(closed).await?);
        self.done.sort_by_key(|(n, _)| *n);
        Ok(self.done.into_iter().map(|(_, f)| f).collect())
    }

    /// Returns the number of a file.
    pub fn number_of(&self, id: FileId) -> Option<u32> {
        self.ids.iter().position(|listed| *listed == id).map(|number| number as u32)
    }

    /// Returns the file IDs in creation order.
    pub fn ids(&self) -> Vec<FileId> {
        self.ids.clone()
    }
}

async fn finish(context: &SilverContext, w: OpenFile, span: Span) -> Result<(u32, DataFile)> {
    Ok((w.number, w.writer.finish(&context.footer(context.table, w.id, span)).await?))
}

/// Returns the span of an uncommitted merge.
pub(crate) fn span(from: CommitSeq, to: CommitSeq) -> Span {
    Span::Watermark { from, to }
}
