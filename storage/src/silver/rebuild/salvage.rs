//! Recovers a Silver bucket from its stored objects. A restore needs this when the backup's files
//! have been compacted away and the Bronze records of their rows have expired.

use std::collections::{BTreeMap, HashSet};

use futures::TryStreamExt as _;
use lakewright_proto::{CommitSeq, FileId, boxed};

use super::carry::{Retained, has_expired, layer_writer};
use crate::error::{Result, StorageError};
use crate::keyindex::{Entry, KeyIndex, Merged, RunReader, State};
use crate::object::bundle::list_table;
use crate::parquet::FileReader;
use crate::paths::{Key, SilverPart, silver_root};
use crate::silver::merge::context::SilverContext;
use crate::table::{BucketState, DataFile, IndexRun, RecordSet};

/// Index runs that are merged at a time.
const RUNS: usize = 128;

/// Returns the latest state of each key as a bucket without deletion vectors, for use in a
/// [`Carry`](super::carry::Carry). Objects older than `created_at` belong to a deleted table.
#[boxed]
pub async fn salvage(
    c: &SilverContext,
    created_at: i64,
    watermark: CommitSeq,
    retained: &Retained,
    withdrawn: &RecordSet,
) -> Result<BucketState> {
    let mut runs = Vec::new();
    let mut files = BTreeMap::new();
    let listing = list_table(&c.store, c.tenant, &silver_root(c.tenant, &c.name));
    // A part can be listed twice.
    let objects: BTreeMap<String, u64> = listing.try_collect().await?;
    for (path, size) in objects {
        let Ok(Key::Silver { part, file: id, .. }) = path.parse::<Key>() else { continue };
        let written = id.0.get_timestamp().map_or(0, |time| time.to_unix().0 as i64);
        match part {
            _ if written < created_at / 1_000_000 => {}
            SilverPart::Index => runs.push(RunReader::describe(&c.store, id, path, size).await?),
            SilverPart::Rows(_) => drop(files.insert(id, (path, size))),
            _ => {}
        }
    }
    if runs.is_empty() {
        let why = "its key index is missing, and Bronze no longer has all records";
        return Err(StorageError::corrupt(format!("table {}", c.name), why));
    }
    runs.sort_by_key(|run| (run.level_order, run.id));
    let mut state = BucketState { watermark, ..BucketState::default() };
    let mut used = HashSet::new();
    for some in runs.chunks(RUNS) {
        state.index.extend_from_slice(some);
        (state.index, state.live_rows, used) =
            latest(c, &state.index, &files, retained, withdrawn).await?;
    }
    for (id, (path, size)) in files {
        if used.contains(&id) {
            let rows = FileReader::open(&c.store, &path, size).await?.rows();
            let file = DataFile {
                id,
                path,
                size,
                rows,
                partition: String::new(),
                time_range: (0, 0),
                created_at,
                hidden: None,
                statistics: Vec::new(),
            };
            state.files.push(file);
        }
    }
    Ok(state)
}

/// Merges runs and returns the result with its live rows and their files. The runs include those
/// of abandoned merges and rebuilds, so the highest commit wins rather than the newest run.
async fn latest(
    c: &SilverContext,
    runs: &[IndexRun],
    files: &BTreeMap<FileId, (String, u64)>,
    retained: &Retained,
    withdrawn: &RecordSet,
) -> Result<(Vec<IndexRun>, u64, HashSet<FileId>)> {
    let rank = |e: &Entry| match e.state {
        // An undo hides such an entry behind one of an earlier commit.
        _ if withdrawn.contains(e.address) => (false, CommitSeq(0)),
        State::Live { file, .. } => (files.contains_key(&file), e.commit),
        State::Tombstone => (true, e.commit),
    };
    let index = KeyIndex::open(&c.store, runs, &c.blocks).await?;
    let mut entries = Merged::open(index.runs()).await?;
    let mut writer = layer_writer(c, runs);
    let mut rows = 0;
    let mut used = HashSet::new();
    let mut older = Vec::new();
    while let Some(mut best) = entries.next_with(|entry| older.push(entry)).await? {
        for entry in older.drain(..) {
            if rank(&entry) > rank(&best) {
                best = entry;
            }
        }
        // A row without a file counts if Bronze cannot replace it, so that its loss is reported.
        let counts = matches!(best.state, State::Live { file, .. } if files.contains_key(&file))
            || has_expired(retained, best.address);
        if let (State::Live { file, .. }, true) = (best.state, counts) {
            used.insert(file);
            rows += 1;
        }
        writer.add(&best).await?;
    }
    Ok((writer.finish().await?, rows, used))
}
