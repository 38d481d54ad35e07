//! Computes all rows of a large mart, but stores only those that differ from the last build. The
//! marts that read it can then be refreshed by key, even if its own query has no key.

use std::collections::HashMap;

use arrow::compute::filter_record_batch;
use arrow_array::{BooleanArray, RecordBatch};
use arrow_schema::SchemaRef;
use futures::TryStreamExt as _;
use lakewright_catalog::command::CommitGold;
use lakewright_catalog::records::Refresh;
use lakewright_proto::Error;
use lakewright_storage::error::Result as StorageResult;
use lakewright_storage::object::Store;
use lakewright_storage::pack::Days;

use super::job::Job;
use super::output::{Extended, Output};
use super::stored::{check_grain, conform, Part, Stored, ROWS_PER_PASS};
use super::unchanged::row_hashes;
use crate::grain::Grain;

/// With fewer rows, the readers of a mart take longer to plan than to compute in full.
const MIN_ROWS: u64 = 4_096;

/// Returns the changes to `last`, or `None` if the mart must be written in full.
pub(crate) async fn build(
    job: &Job<'_>,
    reason: &str,
    last: &Stored,
) -> Result<Option<CommitGold>, Error> {
    let (store, mart, tenant) = (&job.services.store, job.mart, job.session.tenant());
    let erased_at = job.services.catalog.view().erasure_floor(&tenant)?;
    let can_extend = mart.days == Days::Latest
        && last.build.refresh.is_some()
        && last.build.date == job.date()
        && last.build.pack == job.pack
        && (erased_at..=job.snapshot).contains(&last.build.snapshot)
        && (MIN_ROWS..=ROWS_PER_PASS).contains(&last.build.rows);
    if !can_extend {
        return Ok(None);
    }
    // The query starts while the stored rows are read.
    let mut rows = job.session.run(job.planned.clone()).await?;
    let mut output = Output::new(job, &job.session.schema(&job.planned).await?, false)?;
    let mut unmatched = match Unmatched::read(store, last, &output.schema).await {
        Ok(unmatched) => unmatched,
        Err(e) => {
            tracing::warn!(error = %e, "cannot compare a mart with its last build");
            output.discard().await;
            return Ok(None);
        }
    };
    let mut grain = Grain::default();
    while let Some(batch) = rows.try_next().await? {
        if mart.by.is_empty() {
            grain.take(mart, &batch)?;
        }
        let added = unmatched.subtract_from(&output.stored_form(&batch)?)?;
        if added.num_rows() > 0 {
            output.copy(added).await?;
        }
    }
    drop(rows);
    grain.check(mart)?;
    let Extended { spec, file, vectors, parts } = output.extend(last, unmatched.delete()).await?;
    let keys = if mart.by.is_empty() { 0 } else { check_grain(store, mart, &parts).await? };
    let base = Some(last.table.version);
    let refresh = Refresh { base, reason: reason.to_owned(), keys, ..Refresh::default() };
    let rows = parts.iter().map(Part::rows).sum();
    let build = job.record(parts.iter().map(|part| &part.file), rows, refresh)?;
    Ok(Some(CommitGold { tenant, spec, build, files: Vec::from_iter(file), vectors }))
}

/// The position of a stored row. A file has at most twice [`ROWS_PER_PASS`] rows, because one that
/// is mostly deleted is merged.
struct Position {
    part: u32,
    row: u32,
}

impl Position {
    fn delete_in(&self, parts: &mut [Part]) {
        parts[self.part as usize].deleted.insert(u64::from(self.row));
    }
}

/// The stored rows that the query has not returned yet.
struct Unmatched {
    parts: Vec<Part>,
    /// A `u128` would be padded to a third more memory.
    by_hash: HashMap<[u8; 16], Position>,
}

impl Unmatched {
    async fn read(store: &Store, last: &Stored, schema: &SchemaRef) -> StorageResult<Self> {
        let mut parts = Vec::new();
        let mut by_hash = HashMap::with_capacity(last.build.rows as usize);
        for file in &last.files {
            let stored = Part::open(store, file).await?;
            let (part, mut row) = (parts.len() as u32, 0_u32);
            parts.push(stored.clone());
            let mut batches = stored.read(store, None).await?;
            while let Some(batch) = batches.try_next().await? {
                for hash in row_hashes(&conform(&batch, schema)?)? {
                    while stored.deleted.contains(u64::from(row)) {
                        row += 1;
                    }
                    // Of several equal rows, one can be kept and the others are written again.
                    if let Some(equal) = by_hash.insert(hash.to_le_bytes(), Position { part, row })
                    {
                        equal.delete_in(&mut parts);
                    }
                    row += 1;
                }
                tokio::task::yield_now().await;
            }
        }
        Ok(Self { parts, by_hash })
    }

    /// Matches the rows of a batch, and returns those that are not stored.
    fn subtract_from(&mut self, batch: &RecordBatch) -> StorageResult<RecordBatch> {
        let hashes = row_hashes(batch)?.into_iter();
        let is_new: BooleanArray =
            hashes.map(|hash| Some(self.by_hash.remove(&hash.to_le_bytes()).is_none())).collect();
        Ok(filter_record_batch(batch, &is_new)?)
    }

    /// Returns the files with the unmatched rows deleted.
    fn delete(mut self) -> Vec<Part> {
        for position in self.by_hash.values() {
            position.delete_in(&mut self.parts);
        }
        self.parts
    }
}
