//! Deletes the rows that a complete listing lacks. Readers only state whether a listing is complete;
//! the comparison and its safeguards are here.

mod absent;
mod rejected;
pub(super) mod sorter;

use std::path::Path;
use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::{BinaryViewArray, Int64Array, RecordBatch, StringArray};
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Queue, Shards, Tables};
use lakewright_catalog::records::{Run, Shard};
use lakewright_connector::{PayloadFormat, RawBatch, Rows, ShardReader, SourceNotice};
use lakewright_proto::{
    Advise as _, CommitSeq, Layer, Message, RecordOperation, SourcePosition, Step, TableId,
};
use parking_lot::Mutex;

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
    replaces: bool,
    /// Whether the source confirms that the export is complete.
    pub is_vouched: bool,
}

impl Claim {
    pub fn of(reader: &dyn ShardReader) -> Self {
        Self { replaces: reader.replaces(), is_vouched: reader.confirms_snapshot() }
    }

    /// Returns why `missing` of `live` rows must not be deleted after an export of `listed` keys.
    fn objection(&self, listed: usize, missing: usize, live: usize) -> Option<Message> {
        let is_limited = !(self.replaces || self.is_vouched);
        if listed == 0 && missing > 0 && !self.is_vouched {
            // An empty export usually indicates an upstream failure.
            return Some("the export is empty".into());
        }
        (is_limited && missing > DELETE_THRESHOLD && missing * 100 > live * PERCENT).then(|| {
            format!(
                "the export lacks {missing} of {live} rows, more than {PERCENT}%; if this is \
                 intended, delete the table and reload the export"
            )
            .advise(" with `{}`", [Step::StartFullRun])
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
    let catalog = &services.catalog;
    let mut changed = services.catalog.store().subscribe();
    let ended = |_| WorkError::restart("the catalog has stopped");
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

/// Returns the columns of a batch's quality results that [`Export::add`] reads.
pub(super) fn listed_keys(output: &PipelineOutput) -> Result<RecordBatch, WorkError> {
    let column = |name| (name, Arc::clone(&output.quality[name]));
    RecordBatch::try_from_iter(["source_key"].map(column)).map_err(failed)
}

/// The keys of an export, collected during validation.
#[derive(Clone)]
pub(super) struct Export {
    listing: Arc<Mutex<Listing>>,
    /// Whether one of its files is held.
    pub has_held: bool,
    /// The reader's latest position, from which an unfinished export is read again.
    position: Option<SourcePosition>,
}

impl Export {
    pub fn new(spill_dir: &Path, position: Option<SourcePosition>) -> Self {
        let listing = Arc::new(Mutex::new(Listing::new(Sorter::new(spill_dir))));
        Self { listing, has_held: false, position }
    }

    /// Records a position that was passed to the committer.
    pub fn follow(&mut self, position: &SourcePosition) {
        self.position = Some(position.clone());
    }

    fn take(&self) -> Listing {
        self.listing.lock().take()
    }

    /// Adds the keys of accepted and rejected records. Call this on the blocking pool.
    pub fn add(&self, quality: &RecordBatch) {
        let Some(keys) = quality.column_by_name("source_key") else { return };
        let mut listing = self.listing.lock();
        for key in keys.as_string::<i32>() {
            match key {
                Some(key) => listing.add(key),
                None => listing.unknown += 1,
            }
        }
    }

    /// Adds keys that were listed but could not be read, so that their rows stay.
    pub fn add_unread(&self, keys: &[String]) {
        let mut listing = self.listing.lock();
        keys.iter().for_each(|key| listing.add(key));
    }

    /// Ends the export without deleting anything.
    pub fn refuse(
        &self,
        shard: &Shard,
        position: SourcePosition,
        why: impl Into<Message>,
    ) -> Ending {
        self.take();
        let message = why
            .into()
            .within(|why| format!("{}: no rows were deleted because {why}", shard.stream));
        Ending {
            notices: vec![SourceNotice::new("absence_refused", message)],
            ..Ending::at(position)
        }
    }

    /// Ends the export without deletes, or fails if it was meant to replace the table.
    fn refuse_or_fail(
        &self,
        (shard, position): (&Shard, SourcePosition),
        replaces: bool,
        why: Message,
    ) -> Result<Ending, WorkError> {
        if replaces {
            let message = why.within(|why| {
                format!("{}: the old rows were not removed because {why}", shard.stream)
            });
            return Err(WorkError::broken(message));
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
        let Claim { replaces, is_vouched } = claim;
        let keys = self.take();
        let Listing { listed, unknown, .. } = keys;
        if std::mem::take(&mut self.has_held) {
            return Ok(Ending::at(position));
        }
        if unknown > 0 {
            let why = format!("{unknown} records in the export have no readable key");
            return self.refuse_or_fail((shard, position), replaces, why.into());
        }
        if replaces && is_vouched && tables(services, shard)?.is_empty() {
            let why = "no pack maps the stream; pin a pack"
                .advise(", then start a run with {}", [Step::ReadAgain]);
            return Ok(self.refuse(shard, position, why));
        }
        let scope = services.catalog.view().key_scope(shard)?;
        let alike = None;
        let only = Some(shard.id);
        let rows = Rows { stream: &shard.stream, scope: &scope, alike, only, max_keys: usize::MAX };
        let connector = (shard.tenant_id, shard.connector_id);
        let mut live = LiveKeys::open(&services.catalog, &services.store, connector, rows)?;
        let mut letters = rejected::Rejected::new();
        if listed > 0 || is_vouched {
            letters = Box::pin(rejected::read(&mut live)).await?;
        }
        live.include_loads()?;
        let mut absent = Box::pin(keys.compare(live, letters)).await?;
        if let Some(why) = claim.objection(listed, absent.missing, absent.live) {
            return self.refuse_or_fail((shard, position), replaces, why);
        }
        if self.position.is_none() && absent.missing > MAX_ATOMIC_DELETES {
            let why = "the stream's first export is empty"
                .advise("; start a run with {} to confirm it", [Step::ReadAgain]);
            return Ok(self.refuse(shard, position, why));
        }
        tracing::info!(run = %run.id, stream = shard.stream, rows = absent.missing, "deleting rows that are missing from the full export");
        let letters = std::mem::take(&mut absent.rejected);
        let fed = tables(services, shard)?;
        let rejected = Box::pin(rejected::unmarked(services, fed, letters)).await?;
        let absent = Some(Box::new(absent));
        let before = self.position.clone();
        Ok(Ending { absent, rejected, before, is_vouched, ..Ending::at(position) })
    }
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
        let mut keys = std::mem::take(&mut self.rejected);
        let mut bytes = 0;
        while let Some(absent) = self.absent.as_mut().filter(|absent| absent.missing > 0) {
            if let Some(before) = self.before.as_ref().filter(|_| bytes >= BATCH_BYTES) {
                return Ok(Some(self.batch(keys, before.clone())));
            }
            let absent_keys = absent.take().await?;
            bytes += absent_keys.iter().map(|key| key.len() + ABSENT_PAYLOAD.len()).sum::<usize>();
            keys.extend(absent_keys);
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
