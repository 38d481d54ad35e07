//! Reads one range run. Nothing is held between lookups, so the cache bounds the memory.

use std::sync::Arc;

use bytes::Bytes;

use super::MAGIC;
use super::block::{RangeRow, decode};
use super::directory::{Block, Directory};
use crate::error::Result;
use crate::keyindex::entry::{Entry, Key};
use crate::keyindex::names::Probe;
use crate::keyindex::v2;

/// The blocks that are read at a time.
pub(super) const REQUEST_BLOCKS: usize = 32;

/// A run and the means to read it.
#[derive(Clone, Copy)]
pub(crate) struct Reader<'a>(pub v2::reader::Reader<'a>);

impl Reader<'_> {
    /// Reads the directory. Returns `None` if the object has another format.
    pub async fn read_directory(&self) -> Result<Option<Directory>> {
        let Some(bytes) = self.0.read_end(MAGIC).await? else { return Ok(None) };
        let corrupt = || self.0.corrupt("the checksum of its directory does not match");
        Directory::parse(&bytes).map(Some).ok_or_else(corrupt)
    }

    pub async fn directory(&self) -> Result<Arc<Directory>> {
        let v2::reader::Reader { run, cache, .. } = self.0;
        if let Some(directory) = cache.directory(run.id) {
            return Ok(directory);
        }
        let directory = self.read_directory().await?;
        let directory = directory.ok_or_else(|| self.0.corrupt("invalid key index trailer"))?;
        if directory.entries() != run.entries {
            return Err(self.0.corrupt("its directory does not match the catalog"));
        }
        let directory = Arc::new(directory);
        cache.put_directory(run.id, Arc::clone(&directory));
        Ok(directory)
    }

    /// Fetches blocks, and lets other work run on the thread.
    pub(super) async fn fetch(&self, blocks: &[Block]) -> Result<Vec<Bytes>> {
        tokio::task::yield_now().await;
        let extents = Vec::from_iter(blocks.iter().map(|block| block.extent.clone()));
        self.0.read_ranges(&extents).await
    }

    pub(super) fn decode(&self, block: &Block, bytes: &[u8]) -> Result<Vec<RangeRow>> {
        decode(bytes, block.rows).ok_or_else(|| self.0.corrupt_block())
    }

    /// Verifies all checksums.
    pub async fn verify(&self) -> Result<()> {
        for blocks in self.directory().await?.blocks.chunks(REQUEST_BLOCKS) {
            for (block, bytes) in blocks.iter().zip(self.fetch(blocks).await?) {
                self.decode(block, &bytes)?;
            }
        }
        Ok(())
    }

    /// Looks up the probes that are not `done`, and returns each entry with its key's position.
    pub async fn find(
        &self,
        keys: &[Key],
        probes: &[Probe],
        done: &[bool],
    ) -> Result<Vec<(usize, Entry)>> {
        let mut entries = Vec::new();
        if probes.iter().all(|probe| done[probe.2]) {
            return Ok(entries);
        }
        let directory = self.directory().await?;
        let mut wanted: Vec<(&Block, &[Probe])> = Vec::new();
        for block in &directory.blocks {
            let end = probes.partition_point(|probe| (probe.0, probe.1) <= block.end());
            let start = probes[..end].partition_point(|probe| (probe.0, probe.1) < block.start());
            if probes[start..end].iter().any(|probe| !done[probe.2]) {
                wanted.push((block, &probes[start..end]));
            }
        }
        for request in wanted.chunks(REQUEST_BLOCKS) {
            let extents = Vec::from_iter(request.iter().map(|(block, _)| block.extent.clone()));
            for ((block, probes), bytes) in request.iter().zip(self.0.read_ranges(&extents).await?)
            {
                let rows = self.decode(block, &bytes)?;
                for &(_, number, position) in *probes {
                    if let Ok(at) = rows.binary_search_by_key(&number, |row| row.number) {
                        entries.push((position, rows[at].entry(keys[position])));
                    }
                }
            }
        }
        Ok(entries)
    }

    /// Like [`Self::find`] for keys whose source keys are unknown. It computes the ID of every row
    /// until it has found them all.
    pub async fn search(&self, keys: &[Key], done: &[bool]) -> Result<Vec<(usize, Entry)>> {
        let mut entries = Vec::new();
        let open = done.iter().filter(|is_done| !**is_done).count();
        if open == 0 {
            return Ok(entries);
        }
        let directory = self.directory().await?;
        // Higher numbers are usually newer, and changed more often.
        for blocks in directory.blocks.rchunks(REQUEST_BLOCKS) {
            for (block, bytes) in blocks.iter().zip(self.fetch(blocks).await?) {
                let mut id = directory.ids(&block.series);
                for row in self.decode(block, &bytes)? {
                    let key = id(row.number);
                    let position = keys.binary_search(&key).ok().filter(|at| !done[*at]);
                    entries.extend(position.map(|position| (position, row.entry(key))));
                }
            }
            if entries.len() == open {
                break;
            }
        }
        Ok(entries)
    }
}
