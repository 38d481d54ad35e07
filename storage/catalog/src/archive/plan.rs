//! Selects the records to archive and builds their files. These functions block.
//!
//! `apply` sees only resident records. A command that reads an old record of an archived space
//! needs either a rule in `is_in_use` or an entry in the `recall` module.

use std::collections::{BTreeMap, HashMap};

use bytes::Bytes;
use lakewright_storage::error::Result;
use xxhash_rust::xxh3::xxh3_64;

use super::{ArchiveStep, RawKey, replaced};
use crate::codec::{below, end_of};
use crate::keyspace::*;
use crate::reads::lake::operations::transaction_of;
use crate::records::{ClockJump, TableEvent};
use crate::state::archive::files::{MAX_WEIGHT, encode, weight};
use crate::state::archive::read::first_file;
use crate::state::archive::spaces;
use crate::state::pairs::Pair;
use crate::state::store::CatalogStore;
use crate::{Read as _, View, run_deletion_blocker};

/// The most records that one command moves or purges, which bounds the work of `apply`.
const MAX_STEP: usize = 2_048;
/// Records read from one view.
const PAGE: usize = 256;

/// Returns every group that has resident records.
pub(super) fn groups(store: &CatalogStore) -> Result<Vec<Vec<u8>>> {
    let mut groups = Vec::new();
    for space in SPACES.iter().filter(|space| spaces::is_archived(&[space.prefix])) {
        let mut from = vec![space.prefix];
        let to = end_of(&[space.prefix]);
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
    if group[0] == Dropped::PREFIX {
        to = to.min(replaced::last_settled(&store.view())?);
    }
    let mut from = group.to_vec();
    let mut due = Vec::new();
    let mut newest = HashMap::new();
    while due.len() + PAGE <= MAX_STEP && weight(&due) < MAX_WEIGHT {
        let view = store.view().resident();
        let page = view.raw_range(&from, &to, PAGE)?;
        let Some((last, _)) = page.last() else { break };
        from = [last.as_slice(), &[0]].concat();
        for record in page {
            if is_in_use(&view, &record.0, &record.1)? {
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
    let view = store.view();
    let mut step = ArchiveStep::default();
    let first = records[0].0.clone();
    let group = spaces::group(&first).unwrap_or(&first);
    let mut count = records.len();
    if let Some(file) = first_file(&view, &first, &end_of(group))? {
        count = records.partition_point(|(key, _)| key[..] <= file.last[..]);
        step.replaced.push(file);
    } else {
        // Combining only files of similar size rewrites a record a logarithmic number of times.
        let mut total = weight(records);
        let mut to = first.clone();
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
    let oldest = replaced::oldest_readable(&store.view())?;
    records.retain(|key, _| !replaced::has_expired(key, oldest));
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

/// Returns whether `apply` or every query may still read a record. `view` must be resident.
fn is_in_use(view: &View<'_>, key: &[u8], value: &[u8]) -> Result<bool> {
    Ok(match key[0] {
        Runs::PREFIX => {
            let run = Runs::decode(value)?;
            // Empty runs are pruned instead.
            run.commits == 0
                || run.ended_at.is_none()
                || run_deletion_blocker(view, &run)?.is_some()
                || transaction_of(view, run.tenant_id, run.id)?.is_some()
        }
        OperationRuns::PREFIX => {
            let (tenant, run) = OperationRuns::decode_key(key)?;
            transaction_of(view, tenant, run)?.is_some()
        }
        BronzeCommits::PREFIX => {
            let commit = BronzeCommits::decode(value)?;
            for table in commit.feeds {
                if view.get::<Buckets>(&(table, 0))?.is_some_and(|b| b.watermark <= commit.seq) {
                    return Ok(true);
                }
            }
            false
        }
        // These runs are deleted as soon as nothing needs them, in any order.
        Dropped::PREFIX => view.get::<ReplacedRuns>(&Dropped::decode_key(key)?)?.is_some(),
        Replays::PREFIX => view.get::<BronzeCommits>(&Replays::decode_key(key)?.1)?.is_some(),
        Operations::PREFIX => {
            let table = view.get::<TableIds>(&Operations::decode_key(key)?.0)?;
            let Some(table) = table else { return Ok(false) };
            // An open run extends its entry each time the source's columns change.
            let run = view.get::<Runs>(&(table.tenant_id, Operations::decode(value)?.id))?;
            run.is_some_and(|run| run.ended_at.is_none())
        }
        TableEvents::PREFIX => {
            // The key is a time, which can be corrected only while the event is resident.
            let now = view.store().clock()?.0.min(lakewright_storage::clock::now_us());
            let age = now - TableEvents::decode_key(key)?.1 as i64;
            age < 2 * ClockJump::MAX_DOWNTIME
                || view.cluster()?.is_some_and(|cluster| cluster.doubts_clock())
                || !matches!(TableEvents::decode(value)?, TableEvent::Rebuilt { .. })
        }
        _ => false,
    })
}
