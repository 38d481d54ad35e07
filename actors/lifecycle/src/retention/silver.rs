//! Expires old deleted Silver rows and, if the policy says so, the current rows that no source has
//! delivered within the period.

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use futures::TryStreamExt as _;
use lakewright_catalog::command::Expired;
use lakewright_catalog::records::Table;
use lakewright_erasure::rewrite::{BucketRewrite, paused};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{CommitSeq, FileId, Layer};
use lakewright_storage::error::Result;
use lakewright_storage::keyindex::{BlockCache, Entry, KeyIndex, Merged, State};
use lakewright_storage::silver::{rows_at, rows_between};
use lakewright_storage::table::{BucketState, DataFile};
use roaring::RoaringTreemap;
use xxhash_rust::xxh3::xxh3_64;

use super::commits;
use super::due::Due;
use crate::pass::{Pass, QUALITY_RESULTS};

/// Bytes of the index cache, which is separate to protect live merges.
const BLOCKS: usize = 4 << 20;
/// Limits per step, which bound the pause of merges and the keys held in memory.
const STEP_FILES: usize = 256;
const STEP_BYTES: u64 = 256 << 20;
const STEP_ROWS: u64 = 2_000_000;

/// Row numbers by file.
type Rows = BTreeMap<FileId, RoaringTreemap>;

pub(super) async fn expire(pass: &Pass, table: &Table, before: i64, removes: bool) -> Result<Due> {
    let mut due = Due::default();
    if table.pending_rebuild.is_some() {
        return Ok(due);
    }
    for bucket in 0..table.buckets {
        let state = pass.services.catalog.view().bucket_state(table.id, bucket)?;
        let mut old = old_rows(pass, table, &state, before).await?;
        while !old.is_empty() {
            let mut step = Vec::new();
            let mut bytes = 0;
            let mut keys = 0;
            for file in &state.files {
                if step.len() == STEP_FILES || bytes >= STEP_BYTES || keys >= STEP_ROWS {
                    break;
                }
                let Some(rows) = old.remove(&file.id) else { continue };
                if !due.spares(pass, table, file).await? {
                    bytes += file.size;
                    keys += rows.len();
                    step.push((file.clone(), rows));
                }
            }
            if step.is_empty() {
                break;
            }
            spare_redelivered(pass, table, before, &mut step).await?;
            step.retain(|(file, rows)| !rows.is_empty() || has_old_deletes(&state, file, before));
            if removes && !step.is_empty() {
                let work = |bucket| remove(pass, bucket, before, &step);
                paused(&pass.services, table.id, bucket, work).await?;
            }
            for (file, rows) in &step {
                due.add(file, rows.len() + deleted(&state, file));
                due.rows += rows.len();
            }
        }
        if removes && due.hold.is_none() {
            commits::drop_silver(pass, table, bucket, before).await?;
        }
    }
    Ok(due)
}

fn deleted(state: &BucketState, file: &DataFile) -> u64 {
    state.deletion_vectors.iter().find(|v| v.data_file == file.id).map_or(0, |v| v.cardinality)
}

fn has_old_deletes(state: &BucketState, file: &DataFile, before: i64) -> bool {
    file.created_at < before && deleted(state, file) > 0
}

/// Returns the files to rewrite, with the live rows whose record was merged before an instant.
pub(super) async fn old_rows(
    pass: &Pass,
    table: &Table,
    state: &BucketState,
    before: i64,
) -> Result<Rows> {
    let merged = pass.services.catalog.view().merged_before(table, state.bucket, before)?;
    let rebuilt = table.last_rebuild.as_ref().filter(|rebuilt| rebuilt.at < before);
    let last = rebuilt.map_or(merged, |rebuilt| merged.max(rebuilt.upto));
    let mut rows = Rows::new();
    if last == CommitSeq(0) {
        return Ok(rows);
    }
    for file in state.files.iter().filter(|file| has_old_deletes(state, file, before)) {
        rows.entry(file.id).or_default();
    }
    if !pass.policy.expires_current_rows() {
        return Ok(rows);
    }
    let cache = Arc::new(BlockCache::new(BLOCKS));
    let index = KeyIndex::open(&pass.services.store, &state.index, &cache).await?;
    let mut entries = Merged::open(index.runs()).await?;
    while let Some(entry) = entries.next().await? {
        // Commit 0 marks a restored row whose record has yet to be merged.
        let is_old = (1..=last.0).contains(&entry.commit.0);
        if let (State::Live { file, row }, true) = (entry.state, is_old) {
            rows.entry(file).or_default().insert(u64::from(row));
        }
    }
    Ok(rows)
}

/// Keeps the rows whose key has been delivered again. An unchanged record leaves no trace in the
/// table, but it has a quality result. A hash collision only delays a row's expiry.
async fn spare_redelivered(
    pass: &Pass,
    table: &Table,
    before: i64,
    step: &mut [(DataFile, RoaringTreemap)],
) -> Result<()> {
    let catalog = &pass.services.catalog;
    let store = &pass.services.store;
    let results = catalog.view().table_by_name(pass.tenant, Layer::System, QUALITY_RESULTS)?;
    let Some(results) = results else { return Ok(()) };
    let mut keys = Vec::new();
    for (file, rows) in step.iter() {
        let mut batches = rows_at(store, file, rows, Some(&["_source_key"])).await?;
        while let Some(batch) = batches.try_next().await? {
            keys.extend(batch.column(0).as_string::<i32>().iter().map(hash));
        }
    }
    let mut unseen: HashSet<u64> = keys.iter().copied().collect();
    let mut files = pass.files(&results).await?;
    while let Some(entry) = files.pop() {
        if unseen.is_empty() || entry.file.time_range.1 < before {
            continue;
        }
        let columns = ["entity", "source_key"];
        let mut batches = rows_between(store, &entry.file, 0..entry.file.rows, &columns).await?;
        while let Some(batch) = batches.try_next().await? {
            let entities = batch.column(0).as_string::<i32>();
            for (entity, key) in entities.iter().zip(batch.column(1).as_string::<i32>()) {
                if entity == Some(table.subject.as_str()) {
                    unseen.remove(&hash(key));
                }
            }
        }
    }
    let mut keys = keys.iter();
    for (_, rows) in step {
        *rows = rows.iter().filter(|_| keys.next().is_some_and(|k| unseen.contains(k))).collect();
    }
    Ok(())
}

fn hash(key: Option<&str>) -> u64 {
    xxh3_64(key.unwrap_or_default().as_bytes())
}

async fn remove(
    pass: &Pass,
    mut bucket: BucketRewrite,
    before: i64,
    step: &[(DataFile, RoaringTreemap)],
) -> Result<()> {
    let table = bucket.table.clone();
    let watermark = bucket.state.watermark;
    // Merges ran until the pause, and may have renewed rows or replaced files.
    let current = old_rows(pass, &table, &bucket.state, before).await?;
    let mut step = step.to_vec();
    spare_redelivered(pass, &table, pass.now - DAY_US, &mut step).await?;
    for (file, rows) in &step {
        if let Some(old) = current.get(&file.id) {
            bucket.replace(file, &(rows & old), None).await?;
        }
    }
    let tombstone =
        |e: Entry| Some(if e.state == State::Tombstone { e } else { e.expire(watermark) });
    let rewrite = bucket.finish(None, tombstone).await?;
    pass.expire(&table, before, Expired::Rows(rewrite)).await
}
