//! Detects changes to a row's annotations: `_flags` and `_extra`.
//!
//! An index entry's hash is the content hash XOR the annotation hash. Entries from before
//! `revised_from` have only the former, so their annotations are read from the stored row.

use std::collections::BTreeMap;

use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, RecordBatch};
use futures::TryStreamExt as _;
use lakewright_proto::{CommitSeq, FileId};
use roaring::RoaringTreemap;
use xxhash_rust::xxh3::{xxh3_128, xxh3_128_with_seed};

use super::batch::{MergeBatch, column};
use super::key_state::Place;
use super::session::MergeSession;
use crate::error::Result;
use crate::keyindex::Key;
use crate::silver::read::rows_at;

const COLUMNS: [&str; 2] = ["_flags", "_extra"];

/// Returns each row's annotation hash, which is 0 if it has none.
fn hashes(rows: &RecordBatch) -> Result<impl Iterator<Item = u128> + '_> {
    let flags = column(rows, "_flags")?.as_list::<i32>();
    let names = flags.values().as_string::<i32>();
    let ends = flags.value_offsets();
    let extra = column(rows, "_extra")?.as_string::<i32>();
    Ok(extra.iter().enumerate().map(move |(row, extra)| {
        let hash = extra.map_or(0, |json| xxh3_128(json.as_bytes()));
        let listed = if flags.is_valid(row) { ends[row]..ends[row + 1] } else { 0..0 };
        listed
            .map(|at| xxh3_128_with_seed(names.value(at as usize).as_bytes(), 1))
            .fold(hash, u128::wrapping_add)
    }))
}

impl MergeBatch {
    /// Adds the annotations to the content hashes.
    pub(super) fn hash_annotations(&mut self) -> Result<()> {
        for (hash, annotations) in self.content_hash.iter_mut().zip(hashes(&self.rows)?) {
            *hash ^= annotations;
        }
        Ok(())
    }
}

impl MergeSession {
    /// Returns whether the session must finish before this commit, which may have to read the
    /// rows that the session wrote.
    pub fn must_finish_before(&self, commit: CommitSeq) -> bool {
        let c = &self.context;
        self.outcomes.last().is_some_and(|(last, _)| {
            *last < c.revised_from && commit >= c.revised_from
                || c.is_kept(*last) && !c.is_kept(commit)
        })
    }

    /// Adds the annotations to a batch's content hashes. `slots` has the slot of each row.
    pub(crate) async fn hash_annotations(
        &mut self,
        batch: &mut MergeBatch,
        slots: &[usize],
    ) -> Result<()> {
        // Commits are numbered from 1, so most tables have no older entries.
        if self.context.revised_from > CommitSeq(1) {
            self.read_unhashed(batch, slots).await?;
        }
        batch.hash_annotations()
    }

    /// Reads the annotations of older rows that otherwise equal a row of the batch.
    async fn read_unhashed(&mut self, batch: &MergeBatch, slots: &[usize]) -> Result<()> {
        let mut by_file: BTreeMap<FileId, BTreeMap<u64, Key>> = BTreeMap::new();
        for (number, hash) in slots.iter().zip(&batch.content_hash) {
            let slot = &self.slots.states[*number];
            if let (Some(old), Some(Place::Old(file, at))) = (slot.entry, slot.place)
                && old.commit < self.context.revised_from
                && old.hash == *hash
            {
                by_file.entry(file).or_default().insert(u64::from(at), old.key);
            }
        }
        for file in &self.state.files {
            let Some(places) = by_file.remove(&file.id) else { continue };
            let wanted: RoaringTreemap = places.keys().copied().collect();
            let mut keys = places.into_values();
            let mut stored = rows_at(&self.context.store, file, &wanted, Some(&COLUMNS)).await?;
            while let Some(rows) = stored.try_next().await? {
                for (hash, key) in hashes(&rows)?.zip(keys.by_ref()) {
                    if let Some(slot) = self.slots.get_mut(&key) {
                        slot.unhashed = hash;
                    }
                }
            }
        }
        Ok(())
    }
}
