//! Writes one range run. It is small enough to be assembled in memory.

use std::sync::Arc;

use lakewright_proto::{FileId, TenantId};

use super::block::{RangeRow, encode};
use super::directory::{Block, Directory};
use super::{BLOCK_ROWS, MAGIC};
use crate::error::{Result, StorageError};
use crate::keyindex::layer::{IndexTarget, next_order};
use crate::keyindex::names::Series;
use crate::keyindex::reader::age_of;
use crate::object::parts::PartWriter;
use crate::table::{IndexRun, RunKeys, SilverDelta};

/// A block with this many rows ends before a gap that is wider than all its numbers. Otherwise
/// every lookup of a key in the gap would read it.
const MIN_ROWS_BEFORE_GAP: usize = 128;

/// A run being written.
pub(crate) struct RangeWriter {
    pub(super) id: FileId,
    directory: Directory,
    buffer: Vec<u8>,
    /// The series and rows of the open block.
    series: Option<Arc<Series>>,
    rows: Vec<RangeRow>,
    pub(super) entries: u64,
}

impl RangeWriter {
    /// Starts a run of an entity's new entries.
    pub fn new(tenant: TenantId, entity: &str) -> Self {
        let id = FileId::generate();
        Self::of_age(id, tenant, entity, age_of(id))
    }

    pub(in crate::keyindex) fn of_age(
        id: FileId,
        tenant: TenantId,
        entity: &str,
        age: u64,
    ) -> Self {
        Self {
            id,
            directory: Directory { age, tenant, entity: entity.to_owned(), blocks: Vec::new() },
            buffer: Vec::new(),
            series: None,
            rows: Vec::new(),
            entries: 0,
        }
    }

    /// Adds a row. The IDs of the series must ascend, and within each one the numbers.
    #[inline]
    pub fn push(&mut self, series: &Arc<Series>, row: RangeRow) -> Result<()> {
        if let (Some(open), Some(last)) = (&self.series, self.rows.last()) {
            if (series.id, row.number) <= (open.id, last.number) {
                return Err(StorageError::corrupt("a key index", "keys were added out of order"));
            }
            let follows_gap = || row.number - last.number > last.number - self.rows[0].number;
            if open.id != series.id
                || self.rows.len() == BLOCK_ROWS
                || self.rows.len() >= MIN_ROWS_BEFORE_GAP && follows_gap()
            {
                self.end_block()?;
            }
        }
        self.series.get_or_insert_with(|| Arc::clone(series));
        self.rows.push(row);
        self.entries += 1;
        Ok(())
    }

    fn end_block(&mut self) -> Result<()> {
        let Some(series) = self.series.take() else { return Ok(()) };
        let start = self.buffer.len() as u64;
        encode(&self.rows, &mut self.buffer)?;
        self.directory.blocks.push(Block {
            series,
            first: self.rows[0].number,
            last: self.rows[self.rows.len() - 1].number,
            rows: self.rows.len(),
            extent: start..self.buffer.len() as u64,
        });
        self.rows.clear();
        Ok(())
    }

    /// Adds the run to the layer above `runs`, unless it is empty. No sorted run may have one of
    /// its keys, and no other run of that layer.
    pub async fn add_to(
        self,
        target: &IndexTarget,
        runs: &[IndexRun],
        delta: &mut SilverDelta,
    ) -> Result<()> {
        if self.entries > 0 {
            delta.index_added.push(self.finish(target, next_order(runs)).await?);
        }
        Ok(())
    }

    /// Makes the run durable. It must have a row.
    pub(super) async fn finish(mut self, target: &IndexTarget, order: u64) -> Result<IndexRun> {
        self.end_block()?;
        let directory_at = self.buffer.len() as u64;
        self.directory.encode(&mut self.buffer);
        self.buffer.extend_from_slice(&directory_at.to_le_bytes());
        self.buffer.extend_from_slice(MAGIC);
        let path = target.path(self.id);
        let size = PartWriter::new(&target.store, path.clone()).finish(self.buffer).await?;
        let keys = Some(RunKeys::of_range_run(self.directory.ordinals().stored()));
        Ok(IndexRun { id: self.id, path, size, entries: self.entries, level_order: order, keys })
    }
}
