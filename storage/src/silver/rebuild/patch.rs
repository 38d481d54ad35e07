//! Replaces some keys of a live bucket with their rebuild, and keeps all other rows in place.

use std::collections::HashSet;

use lakewright_proto::{FileId, RecordAddress, boxed};

use super::compare::Side;
use super::differences::{Differences, differences_of};
use crate::error::Result;
use crate::keyindex::{Entry, Key, KeyIndex, Ordinals, State, add_partial_run, scan_all};
use crate::silver::merge::context::SilverContext;
use crate::silver::merge::finish::{DeadRows, write_vectors};
use crate::table::{BucketState, DataFile, SilverDelta};

/// The difference between a live bucket and a rebuild of some of its keys.
pub struct Patch {
    /// The keys' new index entries, in key order.
    entries: Vec<Entry>,
    /// The keys' live rows.
    replaced: DeadRows,
    /// The records to which the keys' live index entries refer.
    pub sources: Vec<RecordAddress>,
    /// The bucket's live rows afterwards.
    pub live_rows: u64,
}

impl Patch {
    /// Replaces the keys of `made`, and removes those of `keys` that it lacks.
    #[boxed]
    pub async fn of(
        c: &SilverContext,
        live: &BucketState,
        rebuilt_state: &BucketState,
        mut keys: Vec<Key>,
    ) -> Result<Self> {
        let mut entries = Vec::new();
        let index = KeyIndex::open(&c.store, &rebuilt_state.index, &c.blocks).await?;
        scan_all(index.runs(), |entry| {
            entries.push(entry);
            Ok(())
        })
        .await?;
        let rebuilt: HashSet<Key> = entries.iter().map(|entry: &Entry| entry.key).collect();
        keys.extend(&rebuilt);
        keys.sort_unstable();
        keys.dedup();
        let mut replaced = DeadRows::new();
        let mut sources = Vec::new();
        let mut live_rows = live.live_rows + rebuilt_state.live_rows;
        let on_entry = |old: Entry| {
            sources.push(old.address);
            if let State::Live { file, row } = old.state {
                replaced.entry(file).or_default().insert(u64::from(row));
                live_rows = live_rows.saturating_sub(1);
            }
            if !rebuilt.contains(&old.key) {
                entries.push(Entry::removal(old.key));
            }
        };
        KeyIndex::open(&c.store, &live.index, &c.blocks).await?.lookup(&keys, on_entry).await?;
        entries.sort_unstable_by_key(|entry| entry.key);
        Ok(Self { entries, replaced, sources, live_rows })
    }

    /// Writes the differences as change files, sorting in `scratch`.
    #[boxed]
    pub async fn write_differences(
        &self,
        live: Side<'_>,
        rebuilt: Side<'_>,
        scratch: &SilverContext,
    ) -> Result<(Differences, Vec<DataFile>)> {
        differences_of(live, Some(&self.replaced), rebuilt, scratch, &mut |_, _| ()).await
    }

    /// Turns `made` into the files, deletion vectors and index runs to add to the live bucket.
    /// Returns the live files that have no row left.
    #[boxed]
    pub async fn write(
        self,
        c: &SilverContext,
        live: &BucketState,
        rebuilt: &mut BucketState,
    ) -> Result<Vec<FileId>> {
        let Self { entries, mut replaced, live_rows, .. } = self;
        let mut emptied = Vec::new();
        for file in &live.files {
            let Some(rows) = replaced.get(&file.id) else { continue };
            let vector = live.deletion_vectors.iter().find(|vector| vector.data_file == file.id);
            if rows.len() + vector.map_or(0, |vector| vector.cardinality) == file.rows {
                replaced.remove(&file.id);
                emptied.push(file.id);
            }
        }
        rebuilt.deletion_vectors.extend(write_vectors(c, live, &[], replaced).await?);
        let ordinals = Ordinals::of_runs(&live.index).union(Ordinals::of_runs(&rebuilt.index));
        let mut delta = SilverDelta::default();
        // Merging older runs into it would race with the index's background job.
        add_partial_run(&c.index_target(), &live.index, entries, ordinals, &mut delta).await?;
        for run in std::mem::replace(&mut rebuilt.index, delta.index_added) {
            c.store.delete(&run.path).await?;
        }
        rebuilt.live_rows = live_rows;
        Ok(emptied)
    }
}
