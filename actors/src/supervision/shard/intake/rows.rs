//! Compares the files of a batch with the rows that they would overwrite. The batch is validated
//! from offset 0, so that an offset is an index.

use std::collections::{BTreeMap, HashMap, HashSet};

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{Array as _, RecordBatch};
use futures::TryStreamExt as _;
use lakewright_catalog::keyspace::Shards;
use lakewright_catalog::records::{Disposition, RecordSet};
use lakewright_catalog::Read as _;
use lakewright_connector::delivery::heuristics::{decide, Decision, Facts};
use lakewright_connector::delivery::{Arrival, Place, Policy};
use lakewright_connector::{RawBatch, SourceNotice};
use lakewright_proto::{RecordAddress, ShardId, TableId};
use lakewright_storage::clock::now_us;
use lakewright_storage::keyindex::{Entry, Key, KeyIndex, State};
use lakewright_storage::parquet::FileReader;
use xxhash_rust::xxh3::xxh3_64;

use super::signs::{Row, Signs};
use super::unlisted;
use crate::error::WorkError;
use crate::pipeline::{EntityBatch, Pipeline, PipelineOutput};
use crate::services::Services;
use crate::supervision::merge::from_bronze::{self, ranges, readable_files};

/// The rows of a file that are compared with those that they would overwrite.
const SAMPLE_ROWS: usize = 100;

/// An accepted record.
#[derive(Clone, Copy)]
struct Keyed {
    key: Key,
    /// Its index among the accepted records, and among all.
    row: usize,
    offset: usize,
}

fn keyed(rows: &EntityBatch) -> impl Iterator<Item = Keyed> + '_ {
    let offsets = rows.rows["_address_offset"].as_primitive::<Int64Type>().values();
    offsets.iter().enumerate().filter_map(|(row, offset)| {
        Some(Keyed { key: rows.keys.value(row).try_into().ok()?, row, offset: *offset as usize })
    })
}

/// Returns the records of each arrival.
fn by_file(output: &PipelineOutput, arrivals: &[Arrival]) -> Vec<Vec<Keyed>> {
    let names: HashMap<&str, usize> =
        arrivals.iter().enumerate().map(|(at, own)| (own.file.name.as_str(), at)).collect();
    let locations = output.bronze["_location"].as_string::<i32>();
    let mut files = vec![Vec::new(); arrivals.len()];
    for record in output.entities.iter().take(1).flat_map(keyed) {
        let location = locations.value(record.offset);
        let mut paths = location.rmatch_indices(['@', '/']).map(|(end, _)| &location[..end]);
        if let Some(at) = paths.find_map(|path| names.get(path)) {
            files[*at].push(record);
        }
    }
    files
}

async fn stored(
    services: &Services,
    table: TableId,
    files: &[Vec<Keyed>],
) -> Result<HashMap<Key, Entry>, WorkError> {
    let mut keys: Vec<Key> = files.iter().flatten().map(|record| record.key).collect();
    keys.sort_unstable();
    keys.dedup();
    let state = services.catalog.view().bucket_state(table, 0)?;
    let index = KeyIndex::open(&services.store, &state.index, &services.blocks).await?;
    let mut entries = HashMap::new();
    let found = |old: Entry| {
        entries.insert(old.key, old);
    };
    index.lookup(&keys, found).await?;
    Ok(entries)
}

fn payload_hash(bronze: &RecordBatch, row: usize) -> u64 {
    match bronze["payload"].as_binary_view_opt() {
        Some(views) => xxh3_64(views.value(row)),
        None => xxh3_64(bronze["payload"].as_binary::<i32>().value(row)),
    }
}

/// Removes the hashes of these records' payloads from a set.
async fn remove_payloads(
    services: &Services,
    records: &RecordSet,
    hashes: &mut HashSet<u64>,
) -> Result<(), WorkError> {
    for (shard, offsets) in records.shards() {
        let Some(shard) = services.catalog.view().get::<Shards>(shard)? else { continue };
        for range in Vec::from_iter(offsets.ranges()) {
            for file in
                readable_files(services, &shard, &[(range.start, range.end - range.start)]).await?
            {
                let reader = FileReader::open(&services.store, &file.path, file.size).await?;
                let mut batches =
                    reader.read_range(range.clone(), Some(&["_offset", "payload"])).await?;
                while let Some(batch) = batches.try_next().await? {
                    for row in 0..batch.num_rows() {
                        hashes.remove(&payload_hash(&batch, row));
                    }
                }
            }
        }
    }
    Ok(())
}

/// Adds the later files that have left the ledger. Returns false if the order remains unknown.
async fn complete_place(
    services: &Services,
    place: &mut Place,
    mut overwritten: Vec<RecordAddress>,
) -> Result<bool, WorkError> {
    let Some(all) = place.unlisted.as_ref().map(|of| of.records.clone()) else { return Ok(true) };
    overwritten.retain(|old| all.contains(*old));
    let files = unlisted::files_of(services, &overwritten).await?;
    let known = files.iter().fold(RecordSet::default(), |known, file| known.with(&file.records));
    place.include(files, now_us());
    let is_complete = overwritten.iter().all(|old| known.contains(*old));
    // A file that is known to be late takes no risk.
    if !is_complete && !place.later.is_empty() {
        place.later = all.without(&known).with(&place.later);
    }
    Ok(is_complete || !place.later.is_empty())
}

/// Returns a notice for each file that would take back a later file's change. If its place
/// `is_recorded` in the ledger, the merge prevents that. In a trial, and for the unchanged records of
/// a corrected file, this assigns a version below all others, which Bronze keeps.
pub async fn keep_places(
    services: &Services,
    table: TableId,
    output: &PipelineOutput,
    batch: &mut RawBatch,
    is_recorded: bool,
) -> Result<Vec<SourceNotice>, WorkError> {
    let files = by_file(output, &batch.arrivals);
    let entries = stored(services, table, &files).await?;
    let (mut lowered, mut notices) = (HashMap::new(), Vec::new());
    for (arrival, records) in batch.arrivals.iter_mut().zip(&files) {
        let Some(place) = &mut arrival.place else { continue };
        let rows: Vec<(&Keyed, &Entry)> =
            records.iter().filter_map(|new| Some((new, entries.get(&new.key)?))).collect();
        let overwritten = rows.iter().map(|(_, old)| old.address).collect();
        if !complete_place(services, place, overwritten).await? {
            let message = format!(
                "{} overwrites rows whose files are no longer known and may be later; \
                 `lakewright undo` takes it back",
                arrival.file.name
            );
            notices.push(SourceNotice { kind: "file_ambiguous", message });
        }
        let hash = |new: &Keyed| payload_hash(&output.bronze, new.offset);
        let mut changed: HashSet<u64> = rows
            .iter()
            .filter(|row| place.newer.contains(row.1.address))
            .map(|row| hash(row.0))
            .collect();
        if !changed.is_empty() {
            remove_payloads(services, &place.previous, &mut changed).await?;
        }
        let (later, mut differs) = (place.yields_to(), false);
        for (new, old) in rows {
            let is_late = later.contains(old.address);
            if is_late || place.newer.contains(old.address) && !changed.contains(&hash(new)) {
                if !(is_late && is_recorded) {
                    lowered.insert(new.offset, old.version.min(1).saturating_sub(1));
                }
                differs |= output.entities[0].content_hash[new.row] != old.hash;
            }
        }
        if differs {
            let message = format!(
                "{} comes before {}, so rows that later files have written keep their values; \
                 `lakewright load --reload` would overwrite them",
                arrival.file.name, place.before
            );
            notices.push(SourceNotice { kind: "file_outdated", message });
        }
    }
    if !lowered.is_empty() {
        let version = |row: usize| {
            let offset = row + batch.oversize.partition_point(|large| large.before_row <= row);
            let own = batch.version.as_ref().filter(|all| all.is_valid(row));
            lowered.get(&offset).copied().or(own.map(|all| all.value(row)))
        };
        batch.version = Some((0..batch.payload.len()).map(version).collect());
    }
    Ok(notices)
}

/// Looks for doubts in the new files of a folder's batch.
pub struct Comparison<'a> {
    pub services: &'a Services,
    pub pipeline: &'a Pipeline,
    pub table: TableId,
    pub policy: Policy,
    pub signs: &'a Signs,
    /// The first record of the files that arrived together.
    pub first: RecordAddress,
}

impl Comparison<'_> {
    /// Reads stored rows from their records.
    async fn stored_rows(&self, entries: Vec<Entry>) -> Result<HashMap<Key, Row>, WorkError> {
        let mut wanted = BTreeMap::<ShardId, BTreeMap<u64, Key>>::new();
        for old in entries.iter().filter(|old| matches!(old.state, State::Live { .. })) {
            wanted.entry(old.address.shard).or_default().insert(old.address.offset, old.key);
        }
        let mut found = HashMap::new();
        for (shard, keys) in wanted {
            let Some(shard) = self.services.catalog.view().get::<Shards>(&shard)? else { continue };
            let offsets = ranges(&Vec::from_iter(keys.keys().copied()));
            for file in readable_files(self.services, &shard, &offsets).await? {
                for records in from_bronze::rows(self.services, &file, &offsets).await? {
                    for rows in &self.pipeline.normalise_bronze(&records)?.entities {
                        found.extend(keyed(rows).filter_map(|old| {
                            Some((*keys.get(&(old.offset as u64))?, self.signs.row(rows, old.row)))
                        }));
                    }
                }
            }
        }
        Ok(found)
    }

    /// Sets the doubt of each arrival that has one.
    pub async fn examine(
        &self,
        output: &PipelineOutput,
        arrivals: &mut [Arrival],
    ) -> Result<(), WorkError> {
        let Some(rows) = output.entities.first() else { return Ok(()) };
        let files = by_file(output, arrivals);
        let entries = stored(self.services, self.table, &files).await?;
        let mut sampled = Vec::new();
        for (_, records) in arrivals.iter().zip(&files).filter(|(own, _)| self.signs.apply_to(own))
        {
            let old: Vec<Entry> =
                records.iter().filter_map(|new| entries.get(&new.key).copied()).collect();
            sampled.extend(old.iter().copied().step_by(old.len() / SAMPLE_ROWS + 1));
        }
        let (stored_rows, mut in_batch) =
            (self.stored_rows(sampled).await?, HashMap::<Key, usize>::new());
        let is_recent =
            |old: &&Entry| old.address.shard == self.first.shard && old.address >= self.first;
        let mut recent: HashMap<Key, u128> =
            entries.values().filter(is_recent).map(|old| (old.key, old.hash)).collect();
        for (arrival, records) in arrivals.iter_mut().zip(files) {
            let overwritten =
                records.iter().filter(|_| self.signs.apply_to(arrival)).filter_map(|new| {
                    let old = in_batch.get(&new.key).map(|row| self.signs.row(rows, *row));
                    Some((
                        old.or_else(|| stored_rows.get(&new.key).cloned())?,
                        self.signs.row(rows, new.row),
                    ))
                });
            let pairs: Vec<(Row, Row)> = overwritten.take(SAMPLE_ROWS).collect();
            let own: Vec<usize> = records.iter().map(|new| new.row).collect();
            let difference = self.signs.difference(rows, &own, &pairs);
            let conflicts = records.iter().any(|new| {
                recent.get(&new.key).is_some_and(|old| {
                    *old != rows.content_hash[new.row]
                        || self.policy.disposition == Disposition::Replace
                })
            });
            let facts = Facts {
                name: &arrival.file.name,
                rival: arrival.rival.as_deref().filter(|_| conflicts),
                unrelated: difference.as_deref(),
                ..Facts::default()
            };
            if let (Decision::Ask(doubt), true) = (decide(self.policy, &facts), arrival.is_new) {
                arrival.doubt = Some(doubt);
            }
            if arrival.doubt.is_none() {
                in_batch.extend(records.iter().map(|new| (new.key, new.row)));
                recent.extend(records.iter().map(|new| (new.key, rows.content_hash[new.row])));
            }
        }
        Ok(())
    }
}
