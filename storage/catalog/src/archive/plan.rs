//! Selects the records to archive and builds their files. These functions block.

use std::collections::{BTreeMap, HashMap};

use bytes::Bytes;
use lakewright_storage::error::Result;
use xxhash_rust::xxh3::xxh3_64;

use super::files::{encode, weight, MAX_WEIGHT};
use super::read::first_file;
use super::{spaces, ArchiveStep, RawKey};
use crate::keyspace::{KeySpace as _, Runs, StaleRecords, ALL};
use crate::reads::slices::{below, end_of};
use crate::state::store::{CatalogStore, Pair};
use crate::Read as _;

/// The most records that one command moves or purges, which bounds the work of `apply`.
const MAX_STEP: usize = 2_048;
/// Records read from one view.
const PAGE: usize = 256;

/// Returns every group that has resident records.
pub(super) fn groups(store: &CatalogStore) -> Result<Vec<Vec<u8>>> {
    let mut groups = Vec::new();
    for (space, _) in ALL.iter().filter(|(space, _)| spaces::group_length(*space).is_some()) {
        let (mut from, to) = (vec![*space], end_of(&[*space]));
        while let Some((key, _)) = store.view().resident().raw_first(&from, &to)? {
            let Some(group) = spaces::group(&key) else { break };
            from = end_of(group);
            groups.push(group.to_vec());
        }
    }
    Ok(groups)
}

/// Returns the oldest records of a group that can be archived, apart from the newest `keep`.
pub(super) fn due(store: &CatalogStore, group: &[u8], keep: usize) -> Result<Vec<Pair>> {
    let mut to = end_of(group);
    for _ in 0..keep {
        let Some((key, _)) = store.view().resident().raw_last(group, &to)? else {
            return Ok(Vec::new());
        };
        to = below(key);
    }
    let (mut from, mut due) = (group.to_vec(), Vec::new());
    let mut newest = HashMap::new();
    while due.len() + PAGE <= MAX_STEP && weight(&due) < MAX_WEIGHT {
        let view = store.view().resident();
        let page = view.raw_range(&from, &to, PAGE)?;
        let Some((last, _)) = page.last() else { break };
        from = [last.as_slice(), &[0]].concat();
        for record in page {
            if spaces::is_in_use(&view, &record.0, &record.1)? {
                continue;
            }
            let run = (group[0] == Runs::PREFIX).then(|| Runs::decode(&record.1)).transpose()?;
            // Monitoring starts from the resident runs, so a stream keeps its last of each outcome.
            due.extend(match run.filter(|run| run.replay_of.is_none()) {
                Some(run) => {
                    let outcome = (run.status as u8, run.mode as u8);
                    newest.insert((run.connector_id, run.open_name(), outcome), record)
                }
                None => Some(record),
            });
        }
    }
    due.sort();
    Ok(due)
}

/// A step and the contents of its new files.
pub(super) type Built = (ArchiveStep, Vec<Bytes>);

/// Builds a step for the first of `records`, which are sorted, and for those that share its file.
/// These are removed from `records`.
pub(super) fn append(store: &CatalogStore, records: &mut Vec<Pair>) -> Result<Built> {
    let (view, mut step) = (store.view(), ArchiveStep::default());
    let first = records[0].0.clone();
    let group = spaces::group(&first).unwrap_or(&first);
    let mut count = records.len();
    if let Some(file) = first_file(&view, &first, &end_of(group))? {
        count = records.partition_point(|(key, _)| key[..] <= file.last[..]);
        step.replaced.push(file);
    } else {
        // Combining only files of similar size rewrites a record a logarithmic number of times.
        let (mut total, mut to) = (weight(records), first.clone());
        while let Some(file) = view.last_file(group, &to)? {
            if file.weight > 2 * total || total + file.weight > MAX_WEIGHT {
                break;
            }
            total += file.weight;
            to = below(file.first.to_vec());
            step.replaced.push(file);
        }
    }
    drop(view);
    build(store, step, records.drain(..count).collect())
}

/// Plans a step that purges the first stale records in `[from, to]`, if there are any.
pub(super) fn purge(
    store: &CatalogStore,
    from: &RawKey,
    to: &RawKey,
) -> Result<Option<ArchiveStep>> {
    let view = store.view();
    let Some((first, ())) = view.between::<StaleRecords>(from, to, 1)?.pop() else {
        return Ok(None);
    };
    let file = first_file(&view, &first, &first)?;
    let last = file.as_ref().map_or(&first, |file| &file.last);
    let stale = view.between::<StaleRecords>(&first, last, MAX_STEP)?;
    let purged = stale.into_iter().map(|(key, ())| key).collect();
    Ok(Some(ArchiveStep { replaced: Vec::from_iter(file), purged, ..ArchiveStep::default() }))
}

/// Builds the files of a step.
pub(super) fn build(
    store: &CatalogStore,
    mut step: ArchiveStep,
    moved: Vec<Pair>,
) -> Result<Built> {
    let mut records = BTreeMap::new();
    for file in &step.replaced {
        records.extend(store.archive.fetch(file)?);
    }
    let before = records.len();
    for key in &step.purged {
        records.remove(&key[..]);
    }
    // A deleted record can lie in a file's range without ever having been archived.
    if moved.is_empty() && records.len() == before {
        step.added.clone_from(&step.replaced);
        return Ok((step, Vec::new()));
    }
    step.moved = moved.iter().map(|(key, value)| (key.clone().into(), xxh3_64(value))).collect();
    records.extend(moved);
    let records: Vec<Pair> = records.into_iter().collect();
    let files = weight(&records).div_ceil(MAX_WEIGHT).max(1);
    let mut contents = Vec::new();
    for part in records.chunks(records.len().div_ceil(files).max(1)) {
        let (file, bytes) = encode(part)?;
        step.added.push(file);
        contents.push(bytes);
    }
    Ok((step, contents))
}
