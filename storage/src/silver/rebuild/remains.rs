//! Describes what remains of a damaged bucket, for a repair that must carry rows over from it.

use std::collections::HashSet;

use lakewright_proto::{FileId, boxed};
use roaring::RoaringTreemap;

use super::carry::{Retained, STEP_ROWS, entries_of, filter_index, has_expired, layer_writer};
use super::compare::Pairs;
use crate::deletion_vector;
use crate::error::Result;
use crate::keyindex::{Entry, KeyIndex, Merged, State, add_run, scan_all};
use crate::silver::merge::context::SilverContext;
use crate::table::{BucketState, SilverDelta};

/// The readable part of a bucket.
pub struct Remains {
    /// Its files and a complete index of their live rows. Its deletion vectors may be damaged.
    pub state: BucketState,
    /// The other live rows, unless their records are known to be retained.
    pub lost_rows: u64,
    /// Whether all live rows are readable.
    pub is_complete: bool,
}

impl Remains {
    /// Leaves out the `damaged` objects. The index lacks the rows of the `unindexed` ones.
    #[boxed]
    pub async fn of(
        c: &SilverContext,
        live: &BucketState,
        damaged: &HashSet<String>,
        unindexed: &HashSet<String>,
        retained: &Retained,
    ) -> Result<Self> {
        let mut indexed = live.clone();
        let mut returned = Vec::new();
        let mut lost_rows = 0;
        for file in &live.files {
            let vector = live.deletion_vectors.iter().find(|of| of.data_file == file.id);
            let is_in = |paths: &HashSet<String>| {
                paths.contains(&file.path) || vector.is_some_and(|of| paths.contains(&of.path))
            };
            if is_in(unindexed) {
                let rows = file.rows.saturating_sub(vector.map_or(0, |of| of.cardinality));
                indexed.files.retain(|other| other.id != file.id);
                indexed.live_rows = indexed.live_rows.saturating_sub(rows);
                match is_in(damaged) {
                    true => lost_rows += rows,
                    false => returned.push(file.clone()),
                }
            }
        }
        let mut remains = Box::pin(Self::of_indexed(c, &indexed, damaged, retained)).await?;
        remains.lost_rows += lost_rows;
        remains.is_complete &= lost_rows == 0;
        // Files that were lost at different times can share a key.
        for file in returned {
            let single_file = BucketState { files: vec![file], index: Vec::new(), ..live.clone() };
            Box::pin(remains.adopt(c, single_file, retained)).await?;
        }
        Ok(remains)
    }

    /// Adds the rows of a file that is back. The repair merges the retained records over them.
    async fn adopt(
        &mut self,
        c: &SilverContext,
        mut returned: BucketState,
        retained: &Retained,
    ) -> Result<()> {
        index_rows(c, &mut returned).await?;
        let files: HashSet<FileId> = self.state.files.iter().map(|file| file.id).collect();
        let is_row =
            |e: &Entry| matches!(e.state, State::Live { file, .. } if files.contains(&file));
        let mut rows = self.state.live_rows;
        let mut choose = |current: Option<Entry>, back: Option<Entry>| {
            let Some(back) = back else { return current };
            let is_final = |current: &Entry| {
                (current.is_expired() || has_expired(retained, current.address))
                    && (current.version, current.commit) >= (back.version, back.commit)
            };
            if current.as_ref().is_some_and(is_final) {
                return current;
            }
            rows += u64::from(!current.as_ref().is_some_and(is_row));
            Some(back)
        };
        self.combine(c, &returned, &mut choose).await?;
        self.state.live_rows = rows;
        self.state.files.append(&mut returned.files);
        Ok(())
    }

    /// A damaged index is derived again from the rows.
    async fn of_indexed(
        c: &SilverContext,
        live: &BucketState,
        damaged: &HashSet<String>,
        retained: &Retained,
    ) -> Result<Self> {
        let mut state = live.clone();
        state.files.retain(|file| !damaged.contains(&file.path));
        state.index.retain(|run| !damaged.contains(&run.path));
        if state.index.len() < live.index.len() {
            // Neither the index nor the vector says which rows of such a file are live.
            for vector in live.deletion_vectors.iter().filter(|of| damaged.contains(&of.path)) {
                state.files.retain(|file| file.id != vector.data_file);
            }
            Box::pin(index_rows(c, &mut state)).await?;
            let lost_rows = live.live_rows.saturating_sub(state.live_rows);
            return Ok(Self { lost_rows, is_complete: lost_rows == 0, state });
        }
        let readable: HashSet<FileId> = state.files.iter().map(|file| file.id).collect();
        let index = KeyIndex::open(&c.store, &live.index, &c.blocks).await?;
        let mut lost_rows = 0;
        let count = |entry: Entry| {
            if matches!(entry.state, State::Live { file, .. } if !readable.contains(&file)) {
                state.live_rows = state.live_rows.saturating_sub(1);
                lost_rows += u64::from(has_expired(retained, entry.address));
            }
            Ok(())
        };
        scan_all(index.runs(), count).await?;
        Ok(Self { is_complete: state.live_rows == live.live_rows, state, lost_rows })
    }

    /// Adds a tombstone for each row of `made` that the bucket lacks. Without the tombstones of a lost
    /// index, retained records would bring back the rows that were deleted or have expired.
    #[boxed]
    pub async fn bury_surplus(&mut self, c: &SilverContext, rebuilt: &BucketState) -> Result<()> {
        let watermark = self.state.watermark;
        let is_live = |entry: &Entry| entry.state != State::Tombstone;
        let mut choose = |current: Option<Entry>, other: Option<Entry>| {
            let surplus = other.filter(is_live).map(|entry| entry.expire(watermark));
            current.filter(is_live).or(surplus).or(current)
        };
        self.combine(c, rebuilt, &mut choose).await
    }

    /// Replaces the index with the entry that `choose` takes for each key of it or of `made`.
    async fn combine(
        &mut self,
        c: &SilverContext,
        rebuilt: &BucketState,
        choose: &mut (dyn FnMut(Option<Entry>, Option<Entry>) -> Option<Entry> + Send),
    ) -> Result<()> {
        let kept = KeyIndex::open(&c.store, &self.state.index, &c.blocks).await?;
        let replayed = KeyIndex::open(&c.store, &rebuilt.index, &c.blocks).await?;
        let mut a = Merged::open(kept.runs()).await?;
        let mut b = Merged::open(replayed.runs()).await?;
        let mut pairs = Pairs::open(&mut a, &mut b).await?;
        let mut writer = layer_writer(c, &[self.state.index.as_slice(), &rebuilt.index].concat());
        while let Some((current, other)) = pairs.next().await? {
            if let Some(entry) = choose(current, other) {
                writer.add(&entry).await?;
            }
        }
        self.state.index = writer.finish().await?;
        Ok(())
    }
}

/// Replaces a bucket's index with its tombstones and an entry for each live row.
async fn index_rows(c: &SilverContext, state: &mut BucketState) -> Result<()> {
    let is_tombstone = |entry: &Entry| entry.state == State::Tombstone;
    state.index = filter_index(c, &state.index, &is_tombstone).await?;
    state.live_rows = 0;
    for file in state.files.clone() {
        let vector = state.deletion_vectors.iter().find(|of| of.data_file == file.id);
        let deleted = match vector {
            Some(vector) => deletion_vector::read(&c.store, vector).await?,
            None => RoaringTreemap::new(),
        };
        for first in (0..file.rows).step_by(STEP_ROWS as usize) {
            let (mut entries, names) =
                entries_of(c, &file, first..file.rows.min(first + STEP_ROWS)).await?;
            entries.retain(|of| matches!(of.state, State::Live { row, .. } if !deleted.contains(u64::from(row))));
            entries.sort_unstable_by_key(|entry| entry.key);
            state.live_rows += entries.len() as u64;
            let mut delta = SilverDelta::default();
            add_run(&c.index_target(), &state.index, entries, names.ordinals(), &mut delta).await?;
            Box::pin(super::advance(c, state, &delta)).await?;
        }
    }
    Ok(())
}
