//! Deletes the rows that a complete listing lacks. Readers only state whether a listing is complete;
//! the comparison and its safeguards are here.

mod absent;
mod deliveries;
mod rejected;
mod series;
pub(super) mod sorter;

use std::path::Path;
use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{BinaryViewArray, Int64Array, RecordBatch, StringArray};
use lakewright_catalog::keyspace::{Queue, Shards, Tables};
use lakewright_catalog::records::{Run, Shard};
use lakewright_catalog::Read as _;
use lakewright_connector::{PayloadFormat, RawBatch, Rows, ShardReader, SourceNotice};
use lakewright_proto::{CommitSeq, Layer, RecordOperation, SourcePosition, TableId};
use parking_lot::Mutex;

pub(super) use self::absent::path_of;
use self::absent::{Absent, Listing};
use self::sorter::Sorter;
use crate::error::WorkError;
use crate::pipeline::PipelineOutput;
use crate::runs::live_keys::LiveKeys;
use crate::services::Services;
use crate::tasks::failed;

/// The approximate size of a batch of deletes.
const BATCH_BYTES: usize = 4 << 20;
/// The maximum deletes of a stream that has no position yet, which must all commit together.
const MAX_ATOMIC_DELETES: usize = 5_000_000;
/// Deletes are refused if they exceed both this row count and this percentage.
const DELETE_THRESHOLD: usize = 20;
const PERCENT: usize = 20;
/// The Bronze payload that represents a deleted record.
const ABSENT_PAYLOAD: &[u8] =
    br#"{"_operation":"absent","_reason":"the newest complete export lacks it"}"#;

/// A reader's guarantees about its export.
#[derive(Default)]
pub(super) struct Claim {
    by_file: bool,
    replaces: bool,
    is_vouched: bool,
    is_revision: bool,
    /// The files whose rows are replaced, if the export covers only those.
    rewritten: Option<Vec<(String, bool)>>,
    /// Keys that were listed but could not be read.
    unread: Vec<String>,
}

impl Claim {
    pub fn of(reader: &dyn ShardReader) -> Self {
        let (by_file, replaces) = (reader.has_positional_keys(), reader.replaces());
        let rewritten = reader.rewritten_files();
        Self {
            by_file,
            replaces,
            is_vouched: reader.confirms_snapshot() || rewritten.is_some(),
            is_revision: reader.revises_export(),
            rewritten,
            unread: reader.unread_keys(),
        }
    }

    /// Returns why `missing` of `live` rows must not be deleted after an export of `listed` keys.
    fn objection(&self, listed: usize, missing: usize, live: usize) -> Option<String> {
        let is_limited = !(self.by_file || self.replaces || self.is_vouched);
        if listed == 0 && missing > 0 && !self.is_vouched {
            // An empty export usually indicates an upstream failure.
            return Some("the export is empty".to_owned());
        }
        (is_limited && missing > DELETE_THRESHOLD && missing * 100 > live * PERCENT).then(|| {
            format!(
                "the export lacks {missing} of {live} rows, more than {PERCENT}%; if this is \
                 intended, delete the table and reload the export with `run start --full`"
            )
        })
    }
}

/// Returns the Silver tables that a shard feeds.
fn tables(services: &Services, shard: &Shard) -> Result<Vec<TableId>, WorkError> {
    let all = services.catalog.view().scan::<Tables>(&(shard.tenant_id, Layer::Silver))?;
    let fed = all.into_iter().filter(|(_, table)| table.streams.contains(&shard.stream));
    Ok(fed.map(|(_, table)| table.id).collect())
}

/// Waits until a shard's records before `offset` are merged. Otherwise an in-flight row could
/// survive an export that omits it.
pub(super) async fn wait_until_merged(
    services: &Services,
    shard: &Shard,
    offset: u64,
) -> Result<(), WorkError> {
    let (catalog, mut changed) = (&services.catalog, services.catalog.store().subscribe());
    let ended = |_| WorkError::Restart("the catalog has stopped".into());
    let is_committed = || -> Result<bool, WorkError> {
        Ok(catalog.view().get::<Shards>(&shard.id)?.is_none_or(|now| now.next_offset >= offset))
    };
    while !is_committed()? {
        changed.changed().await.map_err(ended)?;
    }
    for table in tables(services, shard)? {
        let waiting = |upto| -> Result<Option<CommitSeq>, WorkError> {
            Ok(catalog.view().previous::<Queue>(&table, &(table, upto))?.map(|(key, ())| key.1))
        };
        let Some(last) = waiting(CommitSeq(u64::MAX))? else { continue };
        while waiting(last)?.is_some() {
            changed.changed().await.map_err(ended)?;
        }
    }
    Ok(())
}

/// The files and offsets of the records that a batch's quality results describe.
struct Origins<'a> {
    locations: &'a StringArray,
    offsets: &'a Int64Array,
    first: i64,
}

impl<'a> Origins<'a> {
    fn of(bronze: &'a RecordBatch, quality: &'a RecordBatch) -> Option<Self> {
        let all = bronze.column_by_name("_offset")?.as_primitive::<Int64Type>();
        Some(Self {
            locations: bronze.column_by_name("_location")?.as_string(),
            offsets: quality.column_by_name("address_offset")?.as_primitive(),
            first: *all.values().first()?,
        })
    }

    fn at(&self, row: usize) -> (&'a str, i64) {
        let offset = self.offsets.value(row);
        let location = self.locations.value((offset - self.first) as usize);
        (location.rsplit_once('@').map_or(location, |(file, _)| file), offset)
    }
}

/// Returns the columns of a batch's quality results that [`Export::add`] reads.
pub(super) fn listed_keys(output: &PipelineOutput) -> Result<RecordBatch, WorkError> {
    let column = |name| (name, Arc::clone(&output.quality[name]));
    RecordBatch::try_from_iter(["source_key", "address_offset"].map(column)).map_err(failed)
}

/// The keys of an export, collected during validation.
#[derive(Clone)]
pub(super) struct Export {
    listing: Arc<Mutex<Listing>>,
    may_repeat: bool,
    /// Whether one of its files is held.
    pub has_held: bool,
    /// The reader's latest position, from which an unfinished export is read again.
    position: Option<SourcePosition>,
}

impl Export {
    pub fn new(
        spill_dir: &Path,
        reader: &dyn ShardReader,
        position: Option<SourcePosition>,
    ) -> Self {
        let listing = Listing::new(Sorter::new(spill_dir), reader.has_positional_keys());
        Self {
            listing: Arc::new(Mutex::new(listing)),
            may_repeat: reader.may_repeat_exports(),
            has_held: false,
            position,
        }
    }

    /// Returns whether the comparison must wait until the records read so far are in Silver.
    pub fn needs_merged_rows(&self, claim: &Claim) -> bool {
        claim.is_vouched || self.listing.lock().is_series()
    }

    /// Records a position that was passed to the committer.
    pub fn follow(&mut self, position: &SourcePosition) {
        self.position = Some(position.clone());
    }

    fn take(&self) -> Listing {
        self.listing.lock().take()
    }

    /// Adds the keys of accepted and rejected records. Call this on the blocking pool.
    pub fn add(&self, bronze: &RecordBatch, quality: &RecordBatch) {
        let Some(keys) = quality.column_by_name("source_key") else { return };
        let keys = keys.as_string::<i32>();
        let mut own = self.listing.lock();
        let origins = Origins::of(bronze, quality).filter(|_| self.may_repeat);
        for (row, key) in keys.iter().enumerate() {
            match (key, origins.as_ref().map(|origins| origins.at(row))) {
                (Some(key), Some((file, offset))) => own.add_from(key, file, offset),
                (Some(key), None) => own.add(key),
                (None, _) => own.unknown += 1,
            }
        }
    }

    /// Ends the export without deleting anything.
    pub fn refuse(&self, shard: &Shard, position: SourcePosition, why: &str) -> Ending {
        self.take();
        let message = format!("{}: no rows were deleted because {why}", shard.stream);
        Ending {
            notices: vec![SourceNotice { kind: "absence_refused", message }],
            ..Ending::at(position)
        }
    }

    /// Ends the export without deletes, or fails if it was meant to replace the table.
    fn refuse_or_fail(
        &self,
        (shard, position): (&Shard, SourcePosition),
        replaces: bool,
        why: &str,
    ) -> Result<Ending, WorkError> {
        if replaces {
            let message = format!("{}: the old rows were not removed because {why}", shard.stream);
            return Err(WorkError::Broken(message));
        }
        Ok(self.refuse(shard, position, why))
    }

    /// Ends the export and returns absence markers for missing keys, with the final position.
    pub async fn end(
        &mut self,
        services: &Arc<Services>,
        shard: &Shard,
        run: &Run,
        position: SourcePosition,
        claim: Claim,
    ) -> Result<Ending, WorkError> {
        let Claim { by_file, replaces, is_vouched, .. } = claim;
        let mut keys = self.take();
        claim.unread.iter().for_each(|key| keys.add(key));
        let (listed, unknown) = (keys.listed, keys.unknown);
        // The markers of a rewritten file are held together with it.
        let is_held = std::mem::take(&mut self.has_held) && !by_file;
        if claim.rewritten.as_ref().map_or(is_held || listed == 0 && by_file, Vec::is_empty) {
            return Ok(Ending::at(position));
        }
        if unknown > 0 && claim.rewritten.is_none() {
            let why = format!("{unknown} records in the export have no readable key");
            return self.refuse_or_fail((shard, position), replaces, &why);
        }
        if replaces && is_vouched && tables(services, shard)?.is_empty() {
            let why = "no pack maps the stream; pin a pack, then start a run with --full";
            return Ok(self.refuse(shard, position, why));
        }
        let superseded = keys.keep_latest_export(claim.is_revision).await?;
        let scope = services.catalog.view().key_scope(shard)?;
        let (alike, only) = (None, Some(shard.id));
        let rows = Rows { stream: &shard.stream, scope: &scope, alike, only, max_keys: usize::MAX };
        let connector = (shard.tenant_id, shard.connector_id);
        let mut live = LiveKeys::open(&services.catalog, &services.store, connector, rows)?;
        let mut refusal = (keys.overlapping > 0 && !claim.is_revision).then(|| SourceNotice {
            kind: "export_ambiguous",
            message: format!(
                "{}: {} file(s) share keys with later files but were taken for parts of the same \
                 export, so their other rows stay; if they are an earlier export, remove them and \
                 start a run with --full",
                shard.stream, keys.overlapping
            ),
        });
        let mut letters = rejected::Rejected::new();
        if let Some(files) = &claim.rewritten {
            refusal = Box::pin(cover_rewritten(files, &mut keys, &mut live)).await?;
        } else if !by_file && (listed > 0 || is_vouched) {
            letters = Box::pin(rejected::read(&mut live)).await?;
        }
        live.include_loads()?;
        let mut absent = Box::pin(keys.compare(live, letters)).await?;
        if let Some(why) = claim.objection(listed, absent.missing, absent.live) {
            return self.refuse_or_fail((shard, position), replaces, &why);
        }
        if self.position.is_none() && absent.missing > MAX_ATOMIC_DELETES {
            let why = "the stream's first export is empty; start a run with --full to confirm it";
            return Ok(self.refuse(shard, position, why));
        }
        tracing::info!(run = %run.id, stream = shard.stream, rows = absent.missing, "deleting rows that are missing from the full export");
        let notice = (superseded > 0 && absent.missing > 0).then(|| SourceNotice {
            kind: "export_superseded",
            message: format!(
                "{}: {superseded} file(s) were taken for an earlier export because later \
                 files repeat their keys; deleted {} row(s) that the later files lack",
                shard.stream, absent.missing
            ),
        });
        let mut notices = Vec::from_iter(notice.or(refusal));
        // A load has its own summary.
        let is_load = services.catalog.view().operation_run(run.tenant_id, run.id)?.is_some();
        if claim.rewritten.is_some() && absent.missing > 0 && !is_load {
            let message = format!(
                "{}: deleted {} row(s) that rewritten files no longer have; if each version is a \
                 separate delivery, restore them with `lakewright undo TABLE --run {}`, set \
                 `keep_rewritten` and deliver the new records under another name with `read_copies`",
                shard.stream, absent.missing, run.id
            );
            notices.push(SourceNotice { kind: "file_replaced", message });
        }
        let (letters, fed) = (std::mem::take(&mut absent.rejected), tables(services, shard)?);
        let rejected = Box::pin(rejected::unmarked(services, fed, letters)).await?;
        let (absent, before) = (Some(Box::new(absent)), self.position.clone());
        Ok(Ending { absent, rejected, before, notices, is_vouched, ..Ending::at(position) })
    }
}

/// Limits a comparison to rewritten files. Returns a notice if some must keep their old rows.
async fn cover_rewritten(
    files: &[(String, bool)],
    keys: &mut Listing,
    live: &mut LiveKeys,
) -> Result<Option<SourceNotice>, WorkError> {
    let shared: Vec<&str> =
        files.iter().filter(|file| file.1).map(|file| file.0.as_str()).collect();
    live.include_siblings()?;
    let kept = deliveries::repeated(&shared, live).await?;
    // Without a marker, a more lenient pack would revive the rejected records of old versions.
    live.include_rejected().await?;
    let replaced = files.iter().map(|(file, _)| file).filter(|f| !kept.contains(f.trim_start()));
    keys.limit_to(&replaced.cloned().collect::<Vec<_>>());
    Ok(kept.first().map(|first| SourceNotice {
        kind: "absence_refused",
        message: format!(
            "kept the old rows of {} rewritten file(s), such as {first}, because they come from \
             several earlier files of that name; from now on each version replaces the previous \
             one unless `keep_rewritten` is set",
            kept.len()
        ),
    }))
}

/// The absence markers that end an export. Only the last batch has the position after the export,
/// so an interruption repeats the export and loses no delete.
pub(super) struct Ending {
    absent: Option<Box<Absent>>,
    /// The absent keys that have no row.
    rejected: Vec<String>,
    before: Option<SourcePosition>,
    after: Option<SourcePosition>,
    notices: Vec<SourceNotice>,
    is_vouched: bool,
}

impl Ending {
    fn at(position: SourcePosition) -> Self {
        Self {
            absent: None,
            rejected: Vec::new(),
            before: None,
            after: Some(position),
            notices: Vec::new(),
            is_vouched: false,
        }
    }

    /// Returns the next batch. There is at least one, which may be empty.
    pub async fn next(&mut self) -> Result<Option<RawBatch>, WorkError> {
        let (mut keys, mut bytes) = (std::mem::take(&mut self.rejected), 0);
        while let Some(absent) = self.absent.as_mut().filter(|absent| absent.missing > 0) {
            if let Some(before) = self.before.as_ref().filter(|_| bytes >= BATCH_BYTES) {
                return Ok(Some(self.batch(keys, before.clone())));
            }
            let found = absent.take().await?;
            bytes += found.iter().map(|key| key.len() + ABSENT_PAYLOAD.len()).sum::<usize>();
            keys.extend(found);
        }
        Ok(self.after.take().map(|after| self.batch(keys, after)))
    }

    fn batch(&self, mut keys: Vec<String>, position: SourcePosition) -> RawBatch {
        keys.sort_unstable();
        let payload = BinaryViewArray::from_iter_values(keys.iter().map(|_| ABSENT_PAYLOAD));
        RawBatch {
            operation: Some(vec![RecordOperation::Absent; keys.len()]),
            // This source may supply versions that are higher than the scan number.
            version: self.is_vouched.then(|| Int64Array::from_value(i64::MAX, keys.len())),
            key: Some(StringArray::from(keys)),
            notices: self.notices.clone(),
            ..RawBatch::new(PayloadFormat::Json, payload, position)
        }
    }
}

#[cfg(test)]
mod tests;
