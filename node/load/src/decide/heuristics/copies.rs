//! Compares keyless files under new paths with those loaded before, to find copies that the ledger
//! does not list and files that were moved and edited.

use std::collections::{HashMap, HashSet};
use std::ops::Range;

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::RecordBatch;
use futures::TryStreamExt as _;
use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::pipeline::bronze::csv_of;
use lakewright_actors::supervision::merge::from_bronze::readable_files;
use lakewright_catalog::keyspace::Shards;
use lakewright_catalog::records::RecordSet;
use lakewright_catalog::Read as _;
use lakewright_connector::delivery::heuristics::is_other_delivery;
use lakewright_connector::delivery::names::{uploaded_name, without_tag};
use lakewright_connector::delivery::{is_dated, Delivered};
use lakewright_connector::RawBatch;
use lakewright_proto::{Error, RecordOperation, ShardId};
use lakewright_storage::parquet::FileReader;
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use super::repeats::is_copy;
use crate::decide::ledger::{rows_of, tag};
use crate::decide::Examined;
use crate::decode::examine::Sample;
use crate::decode::input::Input;
use crate::destination::Destination;
use crate::host::Lake;

/// The keys that are read at a time to find where files end.
const WINDOW: u64 = 8_192;
/// The windows that one search reads, from the newest.
const MAX_WINDOWS: usize = 1_000;
/// The stored files that one search remembers.
const MAX_FILES: usize = 200_000;
/// The first records, which are compared before whole files are.
const FIRST: u64 = 1_000;
/// The records that are read of an earlier file without a sample, before an append.
const SAMPLED: u64 = 100_000;
/// The share of an earlier file's sample that makes a new file its likely successor.
const SIMILAR_PERCENT: usize = 35;

/// The records of an uploaded file in Bronze.
struct StoredFile {
    name: String,
    shard: ShardId,
    offsets: Range<u64>,
}

async fn scan(
    lake: &Lake,
    shard: ShardId,
    offsets: Range<u64>,
    columns: &[&str],
    mut take: impl FnMut(&RecordBatch),
) -> Result<(), Error> {
    let services = &lake.services;
    let Some(shard) = services.catalog.view().get::<Shards>(&shard)? else { return Ok(()) };
    for file in
        readable_files(services, &shard, &[(offsets.start, offsets.end - offsets.start)]).await?
    {
        let reader = FileReader::open(&services.store, &file.path, file.size).await?;
        let mut batches = reader.read_range(offsets.clone(), Some(columns)).await?;
        while let Some(batch) = batches.try_next().await? {
            take(&batch);
        }
    }
    Ok(())
}

/// Lists the last version of each file that is not yet `seen`, newest first. A key such as `a.csv#7`
/// shows where its file starts, so most records are not read.
async fn stored_files(
    lake: &Lake,
    records: &RecordSet,
    mut seen: HashSet<String>,
) -> Result<Vec<StoredFile>, Error> {
    let (mut pending, mut found) = (Vec::new(), Vec::new());
    for (shard, offsets) in records.shards() {
        let first = lake.services.catalog.view().first_retained(*shard)?;
        pending.extend(
            offsets
                .ranges()
                .filter(|all| all.end > first)
                .map(|all| (*shard, all.start.max(first)..all.end)),
        );
    }
    for _ in 0..MAX_WINDOWS {
        let Some((shard, Range { start, mut end })) =
            pending.pop().filter(|_| found.len() < MAX_FILES)
        else {
            break;
        };
        let (from, mut places) = (start.max(end.saturating_sub(WINDOW)), HashMap::new());
        let take = |batch: &RecordBatch| {
            let [keys, operations] =
                ["_source_key", "_operation"].map(|name| batch[name].as_string::<i32>());
            for (row, offset) in
                batch["_offset"].as_primitive::<Int64Type>().values().iter().enumerate()
            {
                let Some((name, number)) = keys.value(row).rsplit_once('#') else { continue };
                let is_record = operations.value(row) == RecordOperation::Upsert.as_str();
                if let (Ok(number @ 1..), true) = (number.parse::<u64>(), is_record) {
                    places.insert(*offset as u64, (name.to_owned(), number));
                }
            }
        };
        scan(lake, shard, from..end, &["_offset", "_source_key", "_operation"], take).await?;
        while end > from {
            let Some((name, count)) = places.remove(&(end - 1)) else {
                end -= 1;
                continue;
            };
            let offsets = end.saturating_sub(count).max(start)..end;
            end = offsets.start;
            if seen.insert(tag(&name).to_owned()) {
                found.push(StoredFile { name, shard, offsets });
            }
        }
        pending.extend((end > start).then_some((shard, start..end)));
    }
    Ok(found)
}

/// The hashes of a file's first records.
#[derive(Default)]
struct Content {
    sum: u64,
    sample: Sample,
}

impl Content {
    fn add(&mut self, header: u64, payload: &[u8]) {
        let hash = xxh3_64_with_seed(payload, header);
        self.sum = self.sum.wrapping_add(hash);
        self.sample.add(payload);
    }

    async fn of_input(input: &Input, mut limit: u64) -> Result<Self, Error> {
        let mut content = Self::default();
        let take = |batch: RawBatch| {
            let header = batch
                .csv_header
                .as_ref()
                .map_or(0, |names| xxh3_64(serde_json::json!(names).to_string().as_bytes()));
            batch
                .payload
                .iter()
                .flatten()
                .take(limit as usize)
                .for_each(|record| content.add(header, record));
            limit = limit.saturating_sub(batch.records());
            Ok(limit > 0)
        };
        input.read(take).await?;
        Ok(content)
    }

    async fn of_stored(lake: &Lake, file: &StoredFile, limit: u64) -> Result<Self, Error> {
        let (mut content, Range { start, end }) = (Self::default(), file.offsets.clone());
        let take = |batch: &RecordBatch| {
            let (formats, payloads) =
                (batch["_payload_format"].as_string::<i32>(), &batch["payload"]);
            for row in 0..batch.num_rows() {
                let header =
                    csv_of(formats.value(row)).map_or(0, |(_, names)| xxh3_64(names.as_bytes()));
                match payloads.as_binary_view_opt() {
                    Some(views) => content.add(header, views.value(row)),
                    None => content.add(header, payloads.as_binary::<i32>().value(row)),
                }
            }
        };
        scan(
            lake,
            file.shard,
            start..end.min(start.saturating_add(limit)),
            &["_offset", "_payload_format", "payload"],
            take,
        )
        .await?;
        Ok(content)
    }
}

/// An older client replaced a table by deleting its rows, without withdrawing their records.
async fn has_rows(lake: &Lake, to: &Destination, file: &StoredFile) -> Result<bool, Error> {
    let rows = rows_of([&file.name].into_iter()).filter(|_| hex::decode(tag(&file.name)).is_ok());
    let Some(rows) = rows else { return Ok(false) };
    let query = format!("SELECT 1 FROM silver.\"{}\" WHERE {rows} LIMIT 1", to.name);
    Ok(!lake.host.query(&query).await?.is_empty())
}

/// An earlier file, many of whose rows an input repeats.
pub(super) struct Resemblance {
    pub file: String,
    pub warning: String,
}

/// Marks the inputs that equal a stored file as `repeats`. Returns a warning if another resembles one.
pub(super) async fn find(
    lake: &Lake,
    to: &Destination,
    inputs: &[Input],
    found: &Examined,
    repeats: &mut [bool],
) -> Result<Option<Resemblance>, Error> {
    let mut added: Vec<usize> =
        (0..inputs.len()).filter(|at| !repeats[*at] && is_added(&inputs[*at])).collect();
    if added.is_empty() {
        return Ok(None);
    }
    let listed = &to.loads[to.outdated..];
    let own: HashSet<String> = inputs.iter().map(|input| tag(&input.name).to_owned()).collect();
    let newer = listed.iter().flat_map(|load| &load.files).map(|file| tag(&file.name).to_owned());
    let unlisted = stored_files(lake, &to.unlisted, newer.chain(own.clone()).collect()).await?;

    let mut by_count = HashMap::<u64, Vec<&StoredFile>>::new();
    for file in &unlisted {
        by_count.entry(file.offsets.end - file.offsets.start).or_default().push(file);
    }
    let mut by_start = HashMap::<u64, HashMap<u64, Vec<&StoredFile>>>::new();
    // The members of an archive are skipped together or not at all.
    for at in added.iter().copied().filter(|at| inputs[*at].member.is_none()) {
        let count = found.records[at];
        for file in by_count.remove(&count).unwrap_or_default() {
            let start = Content::of_stored(lake, file, FIRST).await?.sum;
            by_start.entry(count).or_default().entry(start).or_default().push(file);
        }
        let Some(alike) = by_start.get(&count) else { continue };
        let Some(alike) = alike.get(&Content::of_input(&inputs[at], FIRST).await?.sum) else {
            continue;
        };
        let sum = Content::of_input(&inputs[at], count).await?.sum;
        for file in alike {
            repeats[at] = repeats[at]
                || is_copy(&inputs[at].name, &file.name)
                    && Content::of_stored(lake, file, count).await?.sum == sum
                    && has_rows(lake, to, file).await?;
        }
    }

    added.retain(|at| !repeats[*at]);
    let mut earlier = Vec::new();
    let mut seen = own;
    for file in listed.iter().flat_map(|load| &load.files).rev() {
        if seen.insert(tag(&file.name).to_owned()) {
            earlier.push((file.name.as_str(), file.sample.as_slice()));
        }
    }
    // An unlisted file has no stored sample, so only the likeliest one is read.
    let names: HashSet<&str> = added.iter().map(|at| without_tag(&inputs[*at].name)).collect();
    let namesake = unlisted.iter().find(|file| names.contains(without_tag(&file.name)));
    let content;
    if let Some(file) = namesake.or(unlisted.first().filter(|_| listed.is_empty())) {
        if has_rows(lake, to, file).await? {
            content = Content::of_stored(lake, file, u64::MAX).await?;
            earlier.push((file.name.as_str(), content.sample.0.as_slice()));
        }
    }
    let added = added.iter().map(|at| (inputs[*at].shown(), &found.samples[*at]));
    Ok(overlap(added, &earlier).map(|Overlap { name, what, more }| {
        let (old, table) = (without_tag(name), &to.name);
        let is_next = |input: &Input| is_other_delivery(old, without_tag(&input.name));
        let remedy = match is_dated(old) && inputs.iter().all(is_next) {
            true => format!(
                "each file is a full export, run `lakewright undo {table}` and load the latest with \
                 --slice table; to keep every export, pass --mode append"
            ),
            false => format!(
                "a file was moved, run `lakewright undo {table}` and load it from its old path, or \
                 load all files with --replace"
            ),
        };
        let warning = format!("warning: {what} {old} under another path{more}; if {remedy}");
        Resemblance { file: uploaded_name(name), warning }
    }))
}

/// Returns a warning if inputs, all of whose records become rows, repeat an earlier file.
pub(super) async fn find_appended(
    lake: &Lake,
    to: &Destination,
    inputs: &[Input],
    found: &Examined,
    skipped: &[bool],
) -> Result<Option<String>, Error> {
    // A file that is appended again has the keys of its own rows.
    let appends = to.loads[to.outdated..]
        .iter()
        .filter(|load| found.identity == Identity::Record || load.row_keys == Some(true));
    let appended: HashSet<&String> =
        appends.flat_map(|load| &load.files).map(|file| &file.name).collect();
    let added: Vec<usize> = (0..inputs.len())
        .filter(|at| {
            !skipped[*at] && is_added(&inputs[*at]) && !appended.contains(&inputs[*at].name)
        })
        .collect();
    if added.is_empty() {
        return Ok(None);
    }
    // A folder chooses its samples differently.
    let (sampled, others): (Vec<&Delivered>, Vec<&Delivered>) = to
        .ledger
        .files()
        .iter()
        .rev()
        .partition(|old| old.is_loaded && !old.file.sample.is_empty());
    let mut earlier: Vec<(&str, &[u64])> =
        sampled.iter().map(|old| (old.name.as_str(), old.file.sample.as_slice())).collect();
    // Of the others, only the likeliest one is read.
    let contents: HashSet<u64> = added.iter().filter_map(|at| inputs[*at].content).collect();
    let names: HashSet<&str> = added.iter().map(|at| without_tag(&inputs[*at].name)).collect();
    let likeliest = others.into_iter().min_by_key(|old| {
        (
            !old.file.content.is_some_and(|own| contents.contains(&own)),
            !names.contains(old.name.as_str()),
        )
    });
    let stored = likeliest.and_then(|old| {
        let (shard, offsets) = old.records.shards().iter().next()?;
        let offsets = offsets.ranges().next()?;
        Some(StoredFile { name: old.name.clone(), shard: *shard, offsets })
    });
    let content;
    if let Some(file) = &stored {
        content = Content::of_stored(lake, file, SAMPLED).await?;
        earlier.push((file.name.as_str(), content.sample.0.as_slice()));
    }
    let added = added.iter().map(|at| (inputs[*at].shown(), &found.samples[*at]));
    Ok(overlap(added, &earlier).map(|Overlap { name, what, more }| {
        format!(
            "warning: {what} {name}{more}; every record is appended, so they count twice; if that \
             is not intended, run `lakewright undo {}`",
            to.name
        )
    }))
}

/// Returns whether an input's rows join the earlier ones, with nothing to distinguish them.
fn is_added(input: &Input) -> bool {
    !input.is_rewritten
        && input.corrects.is_empty()
        && input.file.path.is_some()
        && input.file.origin.partitions.is_empty()
}

/// An earlier file that is repeated, with the parts of a warning.
struct Overlap<'a> {
    name: &'a str,
    what: String,
    more: String,
}

/// Describes the added files that repeat much of an earlier one.
fn overlap<'a, 'b>(
    added: impl Iterator<Item = (&'a str, &'a Sample)>,
    earlier: &[(&'b str, &[u64])],
) -> Option<Overlap<'b>> {
    let mut by_hash = HashMap::new();
    for file in earlier.iter().rev() {
        by_hash.extend(file.1.iter().map(|hash| (*hash, file)));
    }
    let mut similar = added.filter_map(|(shown, sample)| {
        let alike = sample.0.iter().filter_map(|hash| by_hash.get(hash));
        let (percent, name) = alike.map(|file| (sample.percent_of(file.1), file.0)).max()?;
        (percent >= SIMILAR_PERCENT).then_some((shown, percent, name))
    });
    let (shown, percent, name) = similar.next()?;
    let more = match similar.count() {
        0 => String::new(),
        count => format!(", and {count} more files repeat others"),
    };
    let what = format!("{shown} repeats about {percent}% of the rows that were loaded from");
    Some(Overlap { name, what, more })
}
