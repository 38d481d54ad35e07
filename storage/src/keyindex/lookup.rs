//! Looks keys up in the runs of a bucket, newest first.

use std::sync::Arc;

use futures::FutureExt as _;
use futures::future::try_join_all;
use lakewright_proto::boxed;

use super::cache::BlockCache;
use super::entry::{Entry, Key};
use super::names::{Names, Series};
use super::ordinals::Ordinals;
use super::reader::RunReader;
use crate::error::Result;
use crate::object::Store;
use crate::table::IndexRun;

/// The range runs, or runs of one layer, that are searched concurrently.
const CONCURRENCY: usize = 8;

/// The runs of a bucket.
pub struct KeyIndex {
    /// Newest first.
    runs: Vec<RunReader>,
}

impl KeyIndex {
    /// Takes the runs, oldest first. They are read when needed, so they must remain in the store.
    #[boxed]
    pub async fn open(store: &Store, runs: &[IndexRun], cache: &Arc<BlockCache>) -> Result<Self> {
        Ok(Self { runs: runs.iter().rev().map(|run| RunReader::new(store, run, cache)).collect() })
    }

    /// Calls `found` for each of the keys (ascending, each once) that the index has. This computes
    /// the IDs of whole range runs, so prefer [`Self::lookup_named`].
    pub async fn lookup(&self, keys: &[Key], on_entry: impl FnMut(Entry)) -> Result<()> {
        self.lookup_named(keys, &Ordinals::ANY.into(), on_entry).await
    }

    /// Like [`Self::lookup`], but reads only what can hold `names`, which must cover all keys.
    pub async fn lookup_named(
        &self,
        keys: &[Key],
        names: &Names,
        mut on_entry: impl FnMut(Entry),
    ) -> Result<()> {
        let present = |entry: Entry, _: &IndexRun| {
            if !entry.is_removal() {
                on_entry(entry);
            }
        };
        self.newest(keys, names, present).await
    }

    /// Calls `found` with the newest entry of each key, even if it is a removal, and with its run.
    pub(crate) async fn newest(
        &self,
        keys: &[Key],
        names: &Names,
        mut on_entry: impl FnMut(Entry, &IndexRun),
    ) -> Result<()> {
        let runs: Vec<&RunReader> = self.within(names.ordinals).collect();
        let probes = self.overlaps_ranges(names.ordinals).then(|| names.probes(keys)).flatten();
        // A search by ID is too expensive to start before it is needed.
        let is_probed = |reader: &RunReader| probes.is_some() && reader.run().is_range();
        let groups: Vec<&[&RunReader]> = runs
            .chunk_by(|a, b| {
                a.run().level_order == b.run().level_order || is_probed(a) && is_probed(b)
            })
            .flat_map(|layer| layer.chunks(CONCURRENCY))
            .collect();
        let mut done = vec![false; keys.len()];
        for group in groups {
            let searches: Vec<_> =
                group.iter().map(|run| run.find(keys, probes.as_deref(), &done).boxed()).collect();
            let results = try_join_all(searches).await?;
            for (reader, entries) in group.iter().zip(results) {
                for (position, entry) in entries {
                    if !std::mem::replace(&mut done[position], true) {
                        on_entry(entry, reader.run());
                    }
                }
            }
        }
        Ok(())
    }

    fn within(&self, ordinals: Ordinals) -> impl Iterator<Item = &RunReader> {
        self.runs.iter().filter(move |reader| ordinals.overlaps(Ordinals::of_run(reader.run())))
    }

    /// Returns false if the index has no key within `ordinals`.
    pub fn overlaps(&self, ordinals: Ordinals) -> bool {
        self.within(ordinals).next().is_some()
    }

    /// Returns false if no range run has a key within `ordinals`.
    pub(crate) fn overlaps_ranges(&self, ordinals: Ordinals) -> bool {
        self.within(ordinals).any(|reader| reader.run().is_range())
    }

    /// Returns false if no sorted run has a key within `ordinals`.
    pub(crate) fn overlaps_sorted(&self, ordinals: Ordinals) -> bool {
        self.within(ordinals).any(|reader| !reader.run().is_range())
    }

    /// Returns whether a block of a range run reaches into these numbers of a series.
    pub(crate) async fn has_range(&self, series: &Series, first: u64, last: u64) -> Result<bool> {
        let runs = Vec::from_iter(self.within(series.ordinals(first, last)));
        let ranges = Vec::from_iter(runs.into_iter().filter_map(RunReader::range));
        for group in ranges.chunks(CONCURRENCY) {
            let reads: Vec<_> = group.iter().map(|run| run.directory().boxed()).collect();
            if try_join_all(reads).await?.iter().any(|of| of.overlaps(series.id, first, last)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the sorted runs, newest first. Only they have tombstones.
    pub fn sorted_runs(&self) -> Vec<RunReader> {
        self.runs.iter().filter(|reader| !reader.run().is_range()).cloned().collect()
    }

    /// The runs, newest first.
    pub fn runs(&self) -> &[RunReader] {
        &self.runs
    }
}
