//! Combines range runs into runs that do not overlap, without computing an ID.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};
use std::sync::Arc;

use bytes::Bytes;
use lakewright_proto::FileId;

use super::block::RangeRow;
use super::directory::{Directory, Place};
use super::reader::{REQUEST_BLOCKS, Reader};
use super::writer::RangeWriter;
use crate::error::{Result, StorageError};
use crate::keyindex::layer::IndexTarget;
use crate::keyindex::v2;
use crate::table::IndexRun;

/// The intended size of a merged run.
pub(crate) const RUN_ROWS: u64 = 1 << 22;

/// The position in one input. It holds rows only while the merge is within one of its blocks.
struct Cursor<'a> {
    reader: Reader<'a>,
    directory: Arc<Directory>,
    block: usize,
    /// The remaining rows of that block, once it is decoded.
    rows: VecDeque<RangeRow>,
    /// The next blocks to decode.
    ahead: VecDeque<Bytes>,
}

impl Cursor<'_> {
    /// Returns the place of the next row.
    fn head(&self) -> Option<Place> {
        let block = self.directory.blocks.get(self.block)?;
        Some((block.series.id, self.rows.front().map_or(block.first, |row| row.number)))
    }

    async fn decode_block(&mut self) -> Result<()> {
        let blocks = &self.directory.blocks[self.block..];
        if self.ahead.is_empty() {
            self.ahead =
                self.reader.fetch(&blocks[..blocks.len().min(REQUEST_BLOCKS)]).await?.into();
        }
        let bytes = self.ahead.pop_front().unwrap_or_default();
        self.rows = self.reader.decode(&blocks[0], &bytes)?.into();
        Ok(())
    }
}

/// Merges consecutive layers of range runs, oldest first, into runs of about `run_rows` rows.
/// `written` receives each path before its upload.
pub(crate) async fn merge(
    target: &IndexTarget,
    inputs: &[IndexRun],
    run_rows: u64,
    written: &mut Vec<String>,
) -> Result<Vec<IndexRun>> {
    let mut cursors = Vec::with_capacity(inputs.len());
    for run in inputs.iter().rev() {
        let reader = Reader(v2::reader::Reader { store: &target.store, run, cache: &target.cache });
        let directory = reader.directory().await?;
        let rows = VecDeque::new();
        cursors.push(Cursor { reader, directory, block: 0, rows, ahead: VecDeque::new() });
    }
    let Some(oldest) = cursors.last().map(|cursor| Arc::clone(&cursor.directory)) else {
        return Ok(Vec::new());
    };
    let is_foreign = |of: &Directory| (of.tenant, &of.entity) != (oldest.tenant, &oldest.entity);
    if let Some(cursor) = cursors.iter().find(|cursor| is_foreign(&cursor.directory)) {
        return Err(StorageError::corrupt(&cursor.reader.0.run.path, "it indexes another entity"));
    }
    let order = inputs[0].level_order;
    let start =
        || RangeWriter::of_age(FileId::generate(), oldest.tenant, &oldest.entity, oldest.age);
    // Newer runs have lower numbers, so the first row of each place is the one to keep.
    let head = |(number, cursor): (usize, &Cursor<'_>)| Some(Reverse((cursor.head()?, number)));
    let mut heads: BinaryHeap<_> = cursors.iter().enumerate().filter_map(head).collect();
    let mut writer = start();
    let mut runs = Vec::new();
    let mut last = None;
    while let Some(Reverse((_, number))) = heads.pop() {
        let cursor = &mut cursors[number];
        if cursor.rows.is_empty() {
            cursor.decode_block().await?;
        }
        if writer.entries >= run_rows {
            written.push(target.path(writer.id));
            runs.push(std::mem::replace(&mut writer, start()).finish(target, order).await?);
        }
        let series = &cursor.directory.blocks[cursor.block].series;
        let other = heads.peek().map(|Reverse(head)| *head);
        let is_next = |row: &mut RangeRow| {
            other.is_none_or(|other| ((series.id, row.number), number) < other)
        };
        while let Some(row) = cursor.rows.pop_front_if(is_next) {
            let place = (series.id, row.number);
            if last.replace(place) != Some(place) {
                writer.push(series, row)?;
            }
        }
        if cursor.rows.is_empty() {
            cursor.rows = VecDeque::new();
            cursor.block += 1;
        }
        heads.extend(head((number, cursor)));
    }
    if writer.entries > 0 {
        written.push(target.path(writer.id));
        runs.push(writer.finish(target, order).await?);
    }
    inputs.iter().for_each(|run| target.cache.forget(run.id));
    Ok(runs)
}
