//! Finds different records of one file that share a guessed key. They stop the stream until its
//! pack changes. Any repeat of a `unique` key stops a stream of files. Other sources raise an alert,
//! because a queue or log cannot be corrected.
//!
//! Keys are compared in memory, and those that do not fit are sorted on disk. The part of a file
//! that was read earlier is compared through the table's key index.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{Array as _, RecordBatch};
use futures::TryStreamExt as _;
use lakewright_connector::SourceNotice;
use lakewright_proto::{Layer, RecordAddress, RecordOperation};
use lakewright_storage::keyindex::{Entry, Key, KeyIndex, NameColumns, Names};
use lakewright_storage::pack::Entity;
use lakewright_storage::parquet::FileReader;
use lakewright_storage::silver::MergeBatch;
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use super::validator::Validator;
use crate::error::WorkError;
use crate::packs::infer::keys::{COMBINE, KeyCheck};
use crate::pipeline::PipelineOutput;
use crate::pipeline::keys::split_location;
use crate::supervision::merge::from_bronze::{bronze_files, ranges, revalidate};
use crate::tasks::failed;

/// The maximum number of keys in a table's hash table, in 16 MiB.
const SLOTS: usize = 1 << 20;
/// After this many alerts, a reader raises one per [`REPORT_EVERY`].
const MAX_REPORTS: usize = 10;
const REPORT_EVERY: Duration = Duration::from_secs(3_600);
/// The kind of the alert.
pub(super) const KEY_REPEATED: &str = "key_repeated";

/// What the user must change before a stream continues.
pub(super) enum Needs {
    /// The pack, in this way.
    Pack(String),
    /// A file, for this reason.
    File(String),
    /// Nothing, but the load must examine its whole file.
    Examination,
}

/// The accepted records of a table whose keys must be checked.
pub(super) struct UncheckedKeys {
    pub table: String,
    /// Its rows have only `_address_offset`, `_key_scope` and `_source_key`.
    pub keys: MergeBatch,
}

pub(super) fn unchecked_keys(output: &PipelineOutput) -> Result<Vec<UncheckedKeys>, WorkError> {
    let of_entity = |at: &usize| {
        let batch = &output.entities[*at];
        let columns = ["_address_offset", "_key_scope", "_source_key"]
            .map(|name| (name, Arc::clone(&batch.rows[name])));
        let keys = MergeBatch {
            rows: RecordBatch::try_from_iter(columns).map_err(failed)?,
            keys: batch.keys.clone(),
            versions: batch.versions.clone(),
            operations: batch.operations.clone(),
            content_hash: batch.content_hash.clone(),
            payload: None,
            missing: None,
        };
        Ok(UncheckedKeys { table: batch.table.clone(), keys })
    };
    output.unchecked_keys.iter().map(of_entity).collect()
}

/// Which records must not share a key.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Rule {
    /// Those of one file that have the same version and different content.
    #[default]
    Guessed,
    /// Any two of one file.
    File,
    /// Any two of one message, or of one pass of a tap.
    Message,
    /// Those that the source identifies by different keys. The whole stream counts as one file.
    SourceKey,
}

/// The keys of the file that is being read.
#[derive(Default)]
struct File {
    name: String,
    rule: Rule,
    /// The positions of the first and the last record that were seen.
    start: u64,
    position: u64,
    /// Whether records may precede them.
    is_resumed: bool,
    is_reported: bool,
    /// Hashes of keys and contents.
    slots: Vec<(u64, u64)>,
    used: usize,
    evicted: Option<KeyCheck>,
    /// The versions, and hashes of the content or source key, to look up in the key index.
    unchecked: BTreeMap<Key, (i64, u128)>,
    unchecked_names: Names,
}

async fn on_disk<T: Send + 'static>(
    work: impl FnOnce() -> std::io::Result<T> + Send + 'static,
) -> Result<T, WorkError> {
    let done = tokio::task::spawn_blocking(work).await.unwrap_or_else(|e| Err(e.into()));
    done.map_err(|e| WorkError::restart(format!("cannot check for repeated keys: {e}")))
}

fn key_names(entity: &Entity) -> String {
    let names = entity.key_paths().map(|path| path.primary_text().replace("$.", ""));
    Vec::from_iter(names).join(",")
}

impl File {
    /// Adds a record, and returns whether one in memory has the same key but other content.
    fn conflicts(&mut self, key: u64, content: u64) -> bool {
        if self.used * 4 >= self.slots.len() && self.slots.len() < SLOTS {
            let larger = vec![(0, 0); (self.slots.len() * 4).max(64)];
            self.used = 0;
            for (key, content) in std::mem::replace(&mut self.slots, larger) {
                if key != 0 {
                    self.conflicts(key, content);
                }
            }
        }
        let mask = self.slots.len() - 1;
        let home = key as usize & mask;
        let mut near = (home..home + 16).map(|at| at & mask);
        let at = near.find(|at| [0, key].contains(&self.slots[*at].0)).unwrap_or(home);
        let (old_key, old_content) = std::mem::replace(&mut self.slots[at], (key, content));
        self.used += usize::from(old_key == 0);
        if old_key != 0 && old_key != key {
            self.evicted
                .get_or_insert_with(|| KeyCheck::new(&[], 1))
                .take_hashes(old_key, old_content);
        }
        old_key == key && old_content != content
    }

    /// Returns whether an evicted key has repeated. The answer is known only at the end.
    async fn conflicts_on_disk(&mut self, is_end: bool) -> Result<bool, WorkError> {
        let Some(mut all) = self.evicted.take() else { return Ok(false) };
        if !is_end {
            self.evicted = Some(on_disk(move || all.end_batch().map(|()| all)).await?);
            return Ok(false);
        }
        for (key, content) in self.slots.iter().filter(|slot| slot.0 != 0) {
            all.take_hashes(*key, *content);
        }
        // If the file grows, the key index has the evicted keys.
        self.start = self.position + 1;
        self.is_resumed = true;
        Ok(on_disk(move || all.finish()).await?.shared > 0)
    }

    /// Returns whether a record would replace a row from an earlier part of this file.
    async fn conflicts_in_table(&mut self, by: &Validator, table: &str) -> Result<bool, WorkError> {
        let records = std::mem::take(&mut self.unchecked);
        let services = &by.services;
        let names = std::mem::take(&mut self.unchecked_names);
        let stored =
            services.catalog.view().table_by_name(by.shard.tenant_id, Layer::Silver, table)?;
        let Some(stored) = stored.filter(|_| !records.is_empty()) else { return Ok(false) };
        let state = services.catalog.view().bucket_state(stored.id, 0)?;
        let index = KeyIndex::open(&services.store, &state.index, &services.blocks).await?;
        let keys = Vec::from_iter(records.keys().copied());
        let mut hashes = BTreeMap::new();
        let is_guessed = self.rule == Rule::Guessed;
        // The records whose content only Bronze can show.
        let mut unhashed = HashSet::new();
        let visit = |old: Entry| {
            let Some((version, hash)) = records.get(&old.key) else { return };
            // A record without a version has the number of its scan.
            let is_update = ![old.version, by.run.scan as i64].contains(version);
            let is_allowed = is_guessed && (is_update || old.hash == *hash);
            if !is_allowed && old.address.shard == by.shard.id {
                hashes.insert(old.address.offset, *hash);
                unhashed.extend((is_guessed && old.is_unhashed()).then_some(old.address.offset));
            }
        };
        index.lookup_named(&keys, &names, visit).await?;
        let offsets = Vec::from_iter(hashes.keys().copied());
        let columns = ["_offset", "_location", "_source_key"];
        let mut doubtful = BTreeMap::new();
        for file in bronze_files(services, &by.shard, &ranges(&offsets)).await? {
            let reader = FileReader::open(&services.store, &file.path, file.size).await?;
            let mut batches = reader.read_offsets(&offsets, Some(&columns)).await?;
            while let Some(batch) = batches.try_next().await? {
                let offsets = batch["_offset"].as_primitive::<Int64Type>().values();
                let is_conflict = if self.rule == Rule::SourceKey {
                    let keys = batch["_source_key"].as_string::<i32>();
                    offsets.iter().zip(keys).any(|(offset, key)| {
                        let old = key.map(|key| u128::from(xxh3_64(key.as_bytes())));
                        old.is_some_and(|old| hashes.get(&(*offset as u64)) != Some(&old))
                    })
                } else {
                    let locations = batch["_location"].as_string::<i32>();
                    let is_earlier =
                        |(name, position): (&str, u64)| name == self.name && position < self.start;
                    let earlier = offsets.iter().zip(locations).filter_map(|(offset, location)| {
                        split_location(location?).is_some_and(is_earlier).then_some(*offset as u64)
                    });
                    let (unknown, different): (Vec<u64>, Vec<u64>) =
                        earlier.partition(|offset| unhashed.contains(offset));
                    doubtful.extend(unknown.iter().filter_map(|at| hashes.remove_entry(at)));
                    !different.is_empty()
                };
                if is_conflict {
                    return Ok(true);
                }
            }
        }
        Box::pin(any_differs(by, table, doubtful)).await
    }
}

/// Returns whether a record of the shard lacks the content hash that is given for its offset.
async fn any_differs(
    by: &Validator,
    table: &str,
    mut hashes: BTreeMap<u64, u128>,
) -> Result<bool, WorkError> {
    // The commits of one run share a pipeline, so each file is read once.
    let mut by_run = HashMap::new();
    for &offset in hashes.keys() {
        let address = RecordAddress { shard: by.shard.id, offset };
        let Some(commit) = by.services.catalog.view().find_commit(address)? else { continue };
        by_run.entry(commit.run).or_insert((commit, Vec::new())).1.push(offset);
    }
    let packs = [Arc::clone(&by.pack)];
    for (first, offsets) in by_run.into_values() {
        let forget_equal = |outputs: Vec<PipelineOutput>| {
            let batches = outputs.iter().flat_map(|output| &output.entities);
            for batch in batches.filter(|batch| batch.table == table) {
                let offsets = batch.rows["_address_offset"].as_primitive::<Int64Type>().values();
                for (offset, hash) in offsets.iter().zip(&batch.content_hash) {
                    if hashes.get(&(*offset as u64)) == Some(hash) {
                        hashes.remove(&(*offset as u64));
                    }
                }
            }
        };
        revalidate(&by.services, &first, &ranges(&offsets), &packs, forget_equal).await?;
    }
    Ok(!hashes.is_empty())
}

/// Follows the batches of one shard in order.
#[derive(Default)]
pub(super) struct Repeats {
    by_table: HashMap<String, File>,
    reports: usize,
    reported_at: Option<Instant>,
    pub needs: Option<Needs>,
}

impl Repeats {
    /// Checks a batch before it is committed. `started` has its new files, if the source has files.
    pub async fn check(
        &mut self,
        by: &Validator,
        bronze: &RecordBatch,
        tables: &[UncheckedKeys],
        started: Option<&[String]>,
    ) -> Result<(), WorkError> {
        for keys in tables {
            self.check_table(by, bronze, keys, started).await?;
        }
        Ok(())
    }

    /// Completes the checks when the reader ends or is idle.
    pub async fn finish(&mut self, by: &Validator) -> Result<(), WorkError> {
        for (table, mut file) in std::mem::take(&mut self.by_table) {
            self.settle(by, &table, &mut file, true).await?;
            self.by_table.insert(table, file);
        }
        Ok(())
    }

    async fn check_table(
        &mut self,
        by: &Validator,
        bronze: &RecordBatch,
        UncheckedKeys { table, keys: batch }: &UncheckedKeys,
        started: Option<&[String]>,
    ) -> Result<(), WorkError> {
        let is_unique = by.unique_entity(table).is_some();
        let has_files = started.is_some();
        let mut started: HashSet<&str> =
            started.into_iter().flatten().map(String::as_str).collect();
        let [locations, source_keys] =
            ["_location", "_source_key"].map(|name| bronze[name].as_string::<i32>());
        let all = bronze["_offset"].as_primitive::<Int64Type>();
        let row_offsets = batch.rows["_address_offset"].as_primitive::<Int64Type>();
        let names = NameColumns::of(&batch.rows);
        let mut file = self.by_table.remove(table).unwrap_or_default();
        for (row, offset) in row_offsets.values().iter().enumerate() {
            let at = (offset - all.value(0)) as usize;
            let location = locations.value(at);
            let rule = match (is_unique, has_files) {
                (false, _) => Rule::Guessed,
                (true, true) => Rule::File,
                (true, false) if source_keys.is_valid(at) => Rule::SourceKey,
                (true, false) => Rule::Message,
            };
            let (name, position) = match rule {
                Rule::SourceKey => ("", *offset as u64 + 1),
                // The first record of a message may have no number.
                _ => split_location(location).unwrap_or((location, 1)),
            };
            let is_start = !started.is_empty() && started.remove(name);
            if is_start || rule != file.rule || name != file.name || position <= file.position {
                self.settle(by, table, &mut file, true).await?;
                let name = name.to_owned();
                let is_resumed = !is_start && rule != Rule::Message;
                file = File { name, rule, start: position, is_resumed, ..File::default() };
            }
            file.position = position;
            if file.is_reported || batch.operations[row] != RecordOperation::Upsert {
                continue;
            }
            let key = batch.keys.value(row);
            let (version, hash) = match rule {
                Rule::Guessed => (batch.versions.value(row), batch.content_hash[row]),
                Rule::File | Rule::Message => (0, u128::from(xxh3_64(&position.to_le_bytes()))),
                Rule::SourceKey => (0, u128::from(xxh3_64(source_keys.value(at).as_bytes()))),
            };
            if file.is_resumed
                && let Ok(key) = Key::try_from(key)
            {
                file.unchecked.insert(key, (version, hash));
                file.unchecked_names.add(key, names.name(row));
            }
            // Different versions are updates of one row.
            if file.conflicts(xxh3_64_with_seed(key, version as u64), hash as u64) {
                file.is_reported = true;
                self.report(by, table, rule, location).await?;
            }
        }
        self.settle(by, table, &mut file, false).await?;
        self.by_table.insert(table.clone(), file);
        Ok(())
    }

    /// Makes the comparisons that need IO.
    async fn settle(
        &mut self,
        by: &Validator,
        table: &str,
        file: &mut File,
        is_end: bool,
    ) -> Result<(), WorkError> {
        if !file.is_reported
            && (Box::pin(file.conflicts_in_table(by, table)).await?
                || file.conflicts_on_disk(is_end).await?)
        {
            file.is_reported = true;
            self.report(by, table, file.rule, &file.name).await?;
        }
        Ok(())
    }

    fn admits_report(&mut self, now: Instant) -> bool {
        let is_due = self.reports < MAX_REPORTS
            || self.reported_at.is_none_or(|at| now >= at + REPORT_EVERY);
        if is_due {
            self.reports += 1;
            self.reported_at = Some(now);
        }
        is_due
    }

    async fn report(
        &mut self,
        by: &Validator,
        table: &str,
        rule: Rule,
        place: &str,
    ) -> Result<(), WorkError> {
        let key = by.unique_entity(table).map(key_names).unwrap_or_default();
        let mut message = match rule {
            Rule::Guessed => {
                self.needs.get_or_insert(Needs::Pack(format!(
                    "the guessed key of {table} repeats within a file at {place}, so the table \
                     needs `key: {{per_record: true, rekey: true}}`, a unique key with `rekey: \
                     true`, or, if the records are updates, `declared_key: true` in its \
                     `origin`"
                )));
                return Ok(());
            }
            Rule::File => {
                self.needs.get_or_insert(Needs::File(format!(
                    "the key {key} repeats within a file at {place}, and {table} has one row per \
                     key; {COMBINE}"
                )));
                return Ok(());
            }
            Rule::Message => format!(
                "the key {key} repeats at {place}, so {table} has only the last of those records; \
                 {COMBINE}"
            ),
            Rule::SourceKey => format!(
                "different rows of the source have the same {key}, so {table} has only the last \
                 of them; {COMBINE}"
            ),
        };
        if !self.admits_report(Instant::now()) {
            return Ok(());
        }
        if self.reports >= MAX_REPORTS {
            message += "; this run reports further repeats once an hour";
        }
        Box::pin(by.alert(&SourceNotice::new(KEY_REPEATED, message))).await
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn a_long_run_keeps_reporting() {
        let mut repeats = Repeats::default();
        let start = Instant::now();
        let mut admitted = |at: Instant| (0..50).filter(|_| repeats.admits_report(at)).count();
        assert_eq!([admitted(start), admitted(start + REPORT_EVERY)], [MAX_REPORTS, 1]);
    }

    #[tokio::test]
    async fn an_evicted_key_conflicts_only_with_other_content() {
        for (content, is_conflict) in [(1 << 40, false), (2 << 40, true)] {
            let mut file = File::default();
            // These keys compete for the same 16 slots.
            assert!((1..=17).all(|key| !file.conflicts(key << 32, 1 << 40)));
            assert!(!file.conflicts(1 << 32, content));
            assert!(!file.conflicts_on_disk(false).await.unwrap());
            assert_eq!(file.conflicts_on_disk(true).await.unwrap(), is_conflict);
        }
    }
}
