//! Ends a merge session: closes its files and writes the changes, deletion vectors and index run.

use std::collections::{BTreeMap, HashMap};

use futures::{StreamExt as _, TryStreamExt as _, stream};
use lakewright_proto::{FileId, boxed};
use roaring::RoaringTreemap;

use super::changes::{Cause, ChangedRows, write_changes};
use super::context::SilverContext;
use super::key_state::Place;
use super::open_files::span;
use super::session::MergeSession;
use super::slots::States;
use crate::deletion_vector;
use crate::error::{Result, StorageError};
use crate::keyindex::{Entry, State, add_partial_run, add_run};
use crate::paths::SilverPart;
use crate::table::{BucketState, DataFile, DeletionVectorRef, SilverDelta};

/// Deletion vectors written at a time.
const CONCURRENCY: usize = 16;

/// Rows to delete, by data file.
pub(crate) type DeadRows = BTreeMap<FileId, RoaringTreemap>;

/// What a session writes at its end.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ending {
    Whole,
    WithoutChanges,
    /// Other sessions share the older index runs, so they must not be merged.
    KeyBucket,
}

impl MergeSession {
    /// Writes all data, deletion vector, index and change files durably. Only the returned delta
    /// references them.
    #[boxed]
    pub async fn finish(self) -> Result<SilverDelta> {
        Box::pin(self.end(Ending::Whole)).await
    }

    /// Finishes without writing change rows, for a table with no change consumers.
    pub async fn finish_without_changes(self) -> Result<SilverDelta> {
        Box::pin(self.end(Ending::WithoutChanges)).await
    }

    pub(crate) async fn end(self, ending: Ending) -> Result<SilverDelta> {
        let Self { context, state, slots, appends, files, dead_new, dead_old, outcomes, .. } = self;
        let mut ordinals = self.ordinals;
        let replaced_keys = self.replaced_keys;
        let to = outcomes.last().map_or(state.watermark, |(c, _)| *c);
        // A session either applies commits or refreshes lookups.
        let cause = if outcomes.is_empty() { Cause::Lookup } else { Cause::Source };
        let mut delta = SilverDelta { outcomes, ..SilverDelta::default() };
        let file_ids = files.ids();
        let states = slots.into_states();
        let mut dead = dead_old;
        dead.extend(dead_new.into_iter().map(|(n, rows)| (file_ids[n as usize], rows)));
        let changed = (ending != Ending::WithoutChanges)
            .then(|| ChangedRows::of(states.iter(), &appends, &file_ids, replaced_keys));
        let rows = async {
            let added = files.finish(&context, span(state.watermark, to)).await?;
            let changes = async {
                let Some(changed) = changed else { return Ok(Vec::new()) };
                write_changes(&context, &state, &added, changed, to, cause).await
            };
            let vectors = write_vectors(&context, &state, &added, dead);
            let (changes, vectors) = tokio::try_join!(changes, vectors)?;
            Ok::<_, StorageError>((added, changes, vectors))
        };
        let keys = async {
            let target = context.index_target();
            let mut entries = index_entries(states, &file_ids)?;
            let range_run = appends.into_index(&context, &mut entries, &mut ordinals)?;
            // This takes one pass unless rows were added or two keys share a prefix.
            entries.sort_unstable_by_key(|e| u128::from_be_bytes(e.key));
            Box::pin(range_run.add_to(&target, &state.index, &mut delta)).await?;
            if ending == Ending::KeyBucket {
                return add_partial_run(&target, &state.index, entries, ordinals, &mut delta).await;
            }
            add_run(&target, &state.index, entries, ordinals, &mut delta).await
        };
        // Write the rows and the index concurrently to reduce latency.
        ((delta.added, delta.changes, delta.deletion_vectors), ()) = tokio::try_join!(rows, keys)?;
        Ok(delta)
    }
}

/// Adds rows to the deletion vectors of live or `added` files.
pub(crate) async fn write_vectors(
    context: &SilverContext,
    state: &BucketState,
    added: &[DataFile],
    dead: DeadRows,
) -> Result<Vec<DeletionVectorRef>> {
    let files: HashMap<_, _> = added.iter().chain(&state.files).map(|f| (f.id, f)).collect();
    let old: HashMap<_, _> = state.deletion_vectors.iter().map(|v| (v.data_file, v)).collect();
    let mut writes = Vec::with_capacity(dead.len());
    for (id, rows) in dead {
        let file = files.get(&id).ok_or_else(|| {
            let why = format!("cannot delete rows of file {id} because it is not live");
            StorageError::corrupt("a merge", why)
        })?;
        writes.push(write_vector(context, file, old.get(&id).copied(), rows));
    }
    stream::iter(writes).buffered(CONCURRENCY).try_collect().await
}

async fn write_vector(
    context: &SilverContext,
    file: &DataFile,
    old: Option<&DeletionVectorRef>,
    mut rows: RoaringTreemap,
) -> Result<DeletionVectorRef> {
    if let Some(old) = old {
        rows |= deletion_vector::read(&context.store, old).await?;
    }
    let version = old.map_or(1, |old| old.version + 1);
    let path = context.key(SilverPart::DeletionVector, FileId::generate()).to_string();
    deletion_vector::write(&context.store, path, file.id, &file.path, version, &rows).await
}

/// Returns the changed entries in the order of their keys' first eight bytes.
fn index_entries(states: States, file_ids: &[FileId]) -> Result<Vec<Entry>> {
    // Sorting the prefixes of the keys moves far fewer bytes than sorting the entries.
    let mut order: Vec<(u64, usize)> = Vec::new();
    for (number, slot) in states.iter().enumerate() {
        if let Some(entry) = slot.entry.as_ref().filter(|_| slot.dirty || slot.seen) {
            order.push(((u128::from_be_bytes(entry.key) >> 64) as u64, number));
        }
    }
    order.sort_unstable_by_key(|(prefix, _)| *prefix);
    let mut entries = Vec::with_capacity(order.len());
    for (_, number) in order {
        let slot = &states[number];
        let Some(entry) = slot.entry else { continue };
        let state = match slot.place {
            Some(Place::New(file, row)) => State::Live { file: file_ids[file as usize], row },
            Some(Place::Old(file, row)) => State::Live { file, row },
            Some(Place::Batch(_)) => {
                return Err(StorageError::corrupt("a merge", "an accepted row was not written"));
            }
            None => State::Tombstone,
        };
        entries.push(Entry { state, ..entry });
    }
    Ok(entries)
}
