//! Finds rejected lines that were corrected in their file, for records that no key identifies.
//!
//! A line is corrected if a later record starts with the same key or has the same words, or if a
//! later version of its file no longer has it. A file name alone does not make a version, because
//! daily files often share one. The file must also still have a line next to the rejected one.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::ops::Range;

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{Array as _, RecordBatch};
use futures::TryStreamExt as _;
use lakewright_catalog::keyspace::{Connectors, Shards, Tables};
use lakewright_catalog::records::Shard;
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{CommitSeq, Layer, RecordAddress, ShardId, boxed};
use lakewright_storage::pack::{KeyScope, Segment};
use lakewright_storage::parquet::FileReader;
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use crate::error::WorkError;
use crate::packs::tables::shards;
use crate::pipeline::bronze::csv_of;
use crate::pipeline::keys::split_location;
use crate::services::Services;
use crate::supervision::merge::from_bronze::{ranges, readable_files, rows};

/// The number of records after a line that are searched.
const WINDOW: u64 = 1_000_000;
/// The maximum bytes of records that one search reads.
const MAX_BYTES: usize = 256 << 20;
/// The number of lines on each side that identify a version of the file.
const NEIGHBOURS: u64 = 2;

const COLUMNS: [&str; 5] = ["_offset", "_source_key", "_payload_format", "_location", "payload"];

/// A record of a file.
struct Line<'a> {
    offset: u64,
    file: &'a str,
    position: u64,
    text: &'a [u8],
    format: &'a str,
    is_positional: bool,
}

impl Line<'_> {
    /// Hashes the first value if it is the field `key`, given as a JSON string. An error later in
    /// the line does not affect it.
    fn leading_key(&self, key: &str) -> Option<u64> {
        let (rest, delimiter) = match csv_of(self.format) {
            Some((dialect, header)) => {
                header.strip_prefix('[')?.strip_prefix(key)?;
                (self.text, dialect.delimiter)
            }
            None => {
                let member = self.text.strip_prefix(b"{")?.trim_ascii();
                (member.strip_prefix(key.as_bytes())?.trim_ascii().strip_prefix(b":")?, b',')
            }
        };
        let end = rest.iter().position(|byte| *byte == delimiter)?;
        let value = match rest[..end].trim_ascii() {
            [b'"', quoted @ ..] => quoted.strip_suffix(b"\"")?,
            plain => plain,
        };
        (!self.is_positional && !value.is_empty() && value != b"null").then(|| xxh3_64(value))
    }
}

/// Returns the field that is the whole key of every table of a shard, as a JSON string.
fn key_field(services: &Services, shard: &Shard) -> Result<Option<String>, WorkError> {
    let tables = services.catalog.view().scan::<Tables>(&(shard.tenant_id, Layer::Silver))?;
    let mut fields: BTreeSet<Option<String>> = BTreeSet::new();
    for (_, table) in tables.iter().filter(|(_, table)| table.streams.contains(&shard.stream)) {
        let Some(hash) = &table.pack else { continue };
        let pack = services.packs.pack(&services.catalog, hash)?;
        for entity in pack.entities_for(&shard.stream) {
            fields.insert(match (entity.key().0.as_slice(), entity.key_and(), entity.scope()) {
                ([Segment::Field(name)], [], KeyScope::Connector) => {
                    Some(serde_json::json!(name).to_string())
                }
                _ => None,
            });
        }
    }
    let first = fields.pop_first().flatten();
    Ok(first.filter(|_| fields.is_empty()))
}

fn lines(batch: &RecordBatch) -> impl Iterator<Item = Line<'_>> {
    let [offsets, keys, formats, locations, payloads] =
        COLUMNS.map(|name| batch.column_by_name(name));
    (0..batch.num_rows()).filter_map(move |row| {
        let (file, position) = split_location(locations?.as_string_opt::<i32>()?.value(row))?;
        let text = match payloads?.as_binary_view_opt() {
            Some(views) => views.value(row),
            None => payloads?.as_binary_opt::<i32>()?.value(row),
        };
        let offset = offsets?.as_primitive_opt::<Int64Type>()?.value(row) as u64;
        let format = formats?.as_string_opt::<i32>()?.value(row);
        let is_positional = keys?.as_string_opt::<i32>()?.is_valid(row);
        Some(Line { offset, file, position, text, format, is_positional })
    })
}

/// Hashes a line without its punctuation. Returns `None` if too little remains to identify it.
fn words(text: &[u8]) -> Option<u64> {
    let words = text.split(|byte| byte.is_ascii() && !byte.is_ascii_alphanumeric());
    let words = words.filter(|word| !word.is_empty());
    let (count, hash) = words.fold((0, 0), |(n, hash), w| (n + 1, xxh3_64_with_seed(w, hash)));
    (count >= 3).then_some(hash)
}

struct Rejected {
    offset: u64,
    position: u64,
    text: u64,
    /// The first later offset of the shard that is being searched.
    later: u64,
}

/// One pass over a file.
#[derive(Default)]
struct Reading {
    file: String,
    first_offset: u64,
    first_position: u64,
    position: u64,
    /// The hashes of its lines that were next to a rejected line.
    neighbours: HashSet<u64>,
    /// The hashes of its lines that were rejected before.
    unchanged: HashSet<u64>,
}

/// The rejected lines of one shard, indexed by the evidence of their correction.
#[derive(Default)]
struct Search {
    is_upload: bool,
    key: Option<String>,
    rejected: Vec<Rejected>,
    texts: HashSet<u64>,
    by_signature: HashMap<u64, Vec<usize>>,
    by_neighbour: HashMap<u64, Vec<usize>>,
    reading: Reading,
    bytes: usize,
    corrected: BTreeSet<u64>,
}

impl Search {
    /// Hashes a file name, without the prefix that differs between uploads.
    fn file(&self, name: &str) -> u64 {
        let original_name =
            name.split_once('-').filter(|_| self.is_upload).map_or(name, |(_, rest)| rest);
        xxh3_64(original_name.as_bytes())
    }

    /// Returns the hashes that a line may share with its correction.
    fn signatures(&self, line: &Line<'_>) -> [Option<u64>; 2] {
        [words(line.text), self.key.as_deref().and_then(|key| line.leading_key(key))]
    }

    async fn index(
        &mut self,
        services: &Services,
        shard: &Shard,
        offsets: &BTreeSet<u64>,
    ) -> Result<(), WorkError> {
        // Consecutive rejected lines share their neighbours.
        let blocks = ranges(&offsets.iter().copied().collect::<Vec<_>>());
        let around = |(first, count): &(u64, u64)| {
            first.saturating_sub(NEIGHBOURS)..(first + count + NEIGHBOURS).min(shard.next_offset)
        };
        let wanted: BTreeSet<u64> = blocks.iter().flat_map(around).collect();
        let wanted = ranges(&wanted.into_iter().collect::<Vec<_>>());
        let mut others = BTreeMap::new();
        let mut files = BTreeMap::new();
        for file in readable_files(services, shard, &wanted).await? {
            for line in rows(services, &file, &wanted).await?.iter().flat_map(lines) {
                let Line { offset, position, .. } = line;
                let file = self.file(line.file);
                let text = xxh3_64(line.text);
                if !offsets.contains(&offset) {
                    others.insert(offset, (xxh3_64(line.file.as_bytes()), position, file ^ text));
                    continue;
                }
                files.insert(offset, (xxh3_64(line.file.as_bytes()), self.rejected.len()));
                for signature in self.signatures(&line).into_iter().flatten() {
                    self.by_signature.entry(signature).or_default().push(self.rejected.len());
                }
                self.texts.insert(text);
                self.rejected.push(Rejected { offset, position, text, later: u64::MAX });
            }
        }
        for block in &blocks {
            for (rejected_offset, (file, at)) in files.range(block.0..block.0 + block.1) {
                for (offset, (other_file, position, hash)) in others.range(around(block)) {
                    let is_in_order =
                        offset.cmp(rejected_offset) == position.cmp(&self.rejected[*at].position);
                    if other_file == file && is_in_order {
                        self.by_neighbour.entry(*hash).or_default().push(*at);
                    }
                }
            }
        }
        Ok(())
    }

    /// Returns the offsets of `other` that follow the rejected lines of `shard`.
    fn windows(
        &mut self,
        services: &Services,
        shard: ShardId,
        other: &Shard,
    ) -> Result<Vec<Range<u64>>, WorkError> {
        let mut windows = Vec::<Range<u64>>::new();
        let mut cached = (CommitSeq(0), 0);
        for line in &mut self.rejected {
            line.later = line.offset + 1;
            if other.id != shard {
                let view = services.catalog.view();
                let commit = view.commit_of(RecordAddress { shard, offset: line.offset })?.seq;
                if commit != cached.0 {
                    cached = (commit, first_after(&view, other, commit)?);
                }
                line.later = cached.1;
            }
            let end = other.next_offset.min(line.later + WINDOW);
            match windows.last_mut() {
                Some(last) if last.end >= line.later => last.end = end,
                _ => windows.extend((line.later < end).then_some(line.later..end)),
            }
        }
        Ok(windows)
    }

    async fn scan(
        &mut self,
        services: &Services,
        shard: &Shard,
        window: Range<u64>,
    ) -> Result<(), WorkError> {
        let withdrawn = services.catalog.view().withdrawn(shard.id)?;
        let wanted = [(window.start, window.end - window.start)];
        self.reading = Reading::default();
        for file in readable_files(services, shard, &wanted).await? {
            let reader = FileReader::open(&services.store, &file.path, file.size).await?;
            let mut batches = reader.read_range(window.clone(), Some(&COLUMNS)).await?;
            while let Some(batch) = batches.try_next().await? {
                if self.is_over() {
                    return Ok(());
                }
                lines(&batch).filter(|l| !withdrawn.contains(l.offset)).for_each(|l| self.take(&l));
                tokio::task::yield_now().await;
            }
        }
        // The unread rest of a file may still have the line.
        if window.end == shard.next_offset {
            self.end_reading();
        }
        Ok(())
    }

    fn is_over(&self) -> bool {
        self.bytes > MAX_BYTES || self.corrected.len() == self.rejected.len()
    }

    fn take(&mut self, line: &Line<'_>) {
        if line.file != self.reading.file || line.position <= self.reading.position {
            self.end_reading();
            line.file.clone_into(&mut self.reading.file);
            self.reading.first_offset = line.offset;
            self.reading.first_position = line.position;
        }
        self.reading.position = line.position;
        self.bytes += line.text.len() + line.file.len();
        let text = xxh3_64(line.text);
        if self.texts.contains(&text) {
            self.reading.unchanged.insert(text);
            return;
        }
        let in_file = self.file(line.file) ^ text;
        if self.by_neighbour.contains_key(&in_file) {
            self.reading.neighbours.insert(in_file);
        }
        for signature in self.signatures(line).into_iter().flatten() {
            let Some(alike) = self.by_signature.get_mut(&signature) else { continue };
            // The lines are in order, so the earlier ones come first.
            let earlier = alike.partition_point(|at| self.rejected[*at].later <= line.offset);
            self.corrected.extend(alike.drain(..earlier).map(|at| self.rejected[at].offset));
        }
    }

    fn end_reading(&mut self) {
        let reading = std::mem::take(&mut self.reading);
        for at in reading.neighbours.iter().filter_map(|n| self.by_neighbour.get(n)).flatten() {
            let line = &self.rejected[*at];
            let is_new_version =
                reading.first_offset >= line.later && reading.first_position <= line.position;
            if is_new_version && !reading.unchanged.contains(&line.text) {
                self.corrected.insert(line.offset);
            }
        }
    }
}

/// Returns a shard's first offset after a commit.
fn first_after(view: &View<'_>, shard: &Shard, commit: CommitSeq) -> Result<u64, WorkError> {
    let mut low = view.first_retained(shard.id)?;
    let mut high = shard.next_offset;
    while low < high {
        let offset = low + (high - low) / 2;
        match view.commit_of(RecordAddress { shard: shard.id, offset })?.seq > commit {
            true => high = offset,
            false => low = offset + 1,
        }
    }
    Ok(low)
}

/// Returns the shards that read the same files, including this one, and whether they are uploads.
fn same_source(view: &View<'_>, shard: ShardId) -> Result<(Vec<Shard>, bool), WorkError> {
    let connector = |shard: &Shard| view.get::<Connectors>(&(shard.tenant_id, shard.connector_id));
    let mut related_shards = Vec::new();
    let Some(shard) = view.get::<Shards>(&shard)? else { return Ok((related_shards, false)) };
    let files_connector = connector(&shard)?.filter(|record| record.kind == "files");
    let Some(files_connector) = files_connector else { return Ok((related_shards, false)) };
    for other in shards(view, shard.tenant_id, std::slice::from_ref(&shard.stream))? {
        // Dead letters outlive a deleted Bronze table.
        let last = RecordAddress { shard: other.id, offset: other.next_offset.saturating_sub(1) };
        let is_same =
            connector(&other)?.is_some_and(|c| c.key_scope() == files_connector.key_scope());
        if is_same && view.find_commit(last)?.is_some() {
            related_shards.push(other);
        }
    }
    Ok((related_shards, files_connector.reads_uploads()))
}

/// Returns the offsets of the rejected lines that have been corrected.
#[boxed]
pub async fn corrected(
    services: &Services,
    shard: ShardId,
    offsets: &BTreeSet<u64>,
) -> Result<BTreeSet<u64>, WorkError> {
    let (all, is_upload) = same_source(&services.catalog.view(), shard)?;
    let Some(source_shard) = all.iter().find(|listed| listed.id == shard) else {
        return Ok(BTreeSet::new());
    };
    let first = services.catalog.view().first_retained(shard)?;
    let retained = offsets.range(first..).copied().collect();
    let mut search =
        Search { is_upload, key: key_field(services, source_shard)?, ..Search::default() };
    search.index(services, source_shard, &retained).await?;
    for other in &all {
        for window in search.windows(services, shard, other)? {
            if !search.is_over() {
                search.scan(services, other, window).await?;
            }
        }
    }
    Ok(search.corrected)
}
