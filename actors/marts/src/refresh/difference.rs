//! Stores computed rows in the place of some or all stored rows. Those that are in both stay where
//! they are, the others are marked in deletion vectors, and the new ones are written as one file.

use std::collections::HashMap;
use std::sync::Arc;

use arrow::compute::filter_record_batch;
use arrow_array::{BooleanArray, RecordBatch};
use futures::TryStreamExt as _;
use lakewright_catalog::command::CommitGold;
use lakewright_catalog::records::Refresh;
use lakewright_proto::{Error, Layer};
use lakewright_query::keyed::{KeySet, KeyedQuery};
use lakewright_storage::error::{Result as StorageResult, StorageError};
use lakewright_storage::silver::rows_at;
use roaring::RoaringTreemap;

use super::job::Job;
use super::output::{Columns, Output, check_size};
use super::schema::spec_of;
use super::stored::{Part, Stored, check_grain, conform};
use crate::grain::{Grain, hashes, select};

/// The stored rows that a build replaces.
pub(super) struct Replaced<'a> {
    last: &'a Stored,
    parts: Vec<Part>,
    /// The positions in each part.
    rows: Vec<RoaringTreemap>,
}

impl<'a> Replaced<'a> {
    pub async fn all(job: &Job<'_>, last: &'a Stored) -> StorageResult<Self> {
        let mut parts = Vec::new();
        let mut rows = Vec::new();
        for file in &last.files {
            let part = Part::open(&job.services.caching_store, file).await?;
            let mut all = RoaringTreemap::new();
            all.insert_range(0..part.file.rows);
            rows.push(all - &part.deleted);
            parts.push(part);
        }
        Ok(Self { last, parts, rows })
    }

    pub async fn of_keys(
        job: &Job<'_>,
        last: &'a Stored,
        columns: &[String],
        keys: &Arc<KeySet>,
    ) -> StorageResult<Self> {
        let mut replaced = Self::all(job, last).await?;
        for at in 0..replaced.parts.len() {
            let part = Part::whole(&replaced.parts[at].file);
            let mut matching_rows = RoaringTreemap::new();
            if keys.count() > 0 && keys.may_be_in(&part.file, columns) {
                let mut rows = part.read(&job.services.caching_store, Some(columns)).await?;
                let mut first = 0;
                while let Some(batch) = rows.try_next().await? {
                    let has_key = keys.contains(select(&batch, columns)?.columns())?;
                    matching_rows
                        .extend(has_key.values().set_indices().map(|row| first + row as u64));
                    first += batch.num_rows() as u64;
                    tokio::task::yield_now().await;
                }
            }
            replaced.rows[at] &= matching_rows;
        }
        Ok(replaced)
    }

    pub fn count(&self) -> u64 {
        self.rows.iter().map(RoaringTreemap::len).sum()
    }

    /// Reads the rows for comparison with those that are computed.
    pub async fn read(self, job: &Job<'_>, columns: Columns) -> StorageResult<Unmatched<'a>> {
        let mut first = HashMap::with_capacity(self.count() as usize);
        let mut others = HashMap::<RowHash, Vec<Position>>::new();
        for part in 0..self.parts.len() {
            let file = &self.parts[part].file;
            let rows = &self.rows[part];
            if rows.is_empty() {
                continue;
            }
            let mut batches = rows_at(&job.services.caching_store, file, rows, None).await?;
            let mut rows = rows.iter();
            while let Some(batch) = batches.try_next().await? {
                let batch_hashes = row_hashes(&columns, &conform(&batch, &columns.schema)?)?;
                for (hash, row) in batch_hashes.into_iter().zip(rows.by_ref()) {
                    if let Some(equal) =
                        first.insert(hash, Position { part: part as u32, row: row as u32 })
                    {
                        others.entry(hash).or_default().push(equal);
                    }
                }
                tokio::task::yield_now().await;
            }
        }
        Ok(Unmatched { last: self.last, parts: self.parts, first, others })
    }
}

/// A `u128` would be padded to a third more memory.
type RowHash = [u8; 16];

/// Hashes each row, apart from the columns that identify the build that wrote it.
fn row_hashes(columns: &Columns, batch: &RecordBatch) -> StorageResult<Vec<RowHash>> {
    Ok(hashes(columns.without_build(batch)?.columns())?
        .into_iter()
        .map(u128::to_le_bytes)
        .collect())
}

/// The position of a stored row. The size limit of a mart keeps a file far below 2³² rows.
struct Position {
    part: u32,
    row: u32,
}

/// The replaced rows that the query has not returned yet.
pub(super) struct Unmatched<'a> {
    last: &'a Stored,
    parts: Vec<Part>,
    first: HashMap<RowHash, Position>,
    /// The further copies of rows that repeat.
    others: HashMap<RowHash, Vec<Position>>,
}

impl Unmatched<'_> {
    /// Matches a row, and returns whether it was stored.
    fn take(&mut self, hash: &RowHash) -> bool {
        let copy = self.others.get_mut(hash).and_then(Vec::pop);
        copy.is_some() || self.first.remove(hash).is_some()
    }

    /// Returns the files with the unmatched rows deleted.
    fn delete(mut self) -> Vec<Part> {
        for Position { part, row } in self.first.values().chain(self.others.values().flatten()) {
            self.parts[*part as usize].deleted.insert(u64::from(*row));
        }
        self.parts
    }
}

/// Returns the commit of a build that changes no row.
pub(super) fn none(job: &Job<'_>, last: &Stored) -> CommitGold {
    let tenant = last.table.tenant_id;
    let refresh = Refresh { base: Some(last.table.version), ..Refresh::default() };
    let build = job.record(last.files.iter().map(|of| &of.file), last.build.rows, refresh);
    let spec = spec_of(tenant, job.mart, last.table.schema_ipc.clone());
    CommitGold { tenant, spec, build, files: Vec::new(), vectors: Vec::new() }
}

/// The writer of a build.
pub(super) struct Difference<'a> {
    job: &'a Job<'a>,
    output: Output<'a>,
    /// `None` if no stored row can be kept.
    unmatched: Option<Unmatched<'a>>,
    has_all_keys: bool,
    /// Whether any change rewrites the mart as one file.
    is_one_file: bool,
    /// `None` if the grain must be checked in the files.
    grain: Option<Grain>,
    computed: u64,
    has_new_rows: bool,
}

impl<'a> Difference<'a> {
    /// `key` names the columns by which the rows were selected, unless all are computed.
    pub fn new(
        job: &'a Job<'a>,
        output: Output<'a>,
        unmatched: Option<Unmatched<'a>>,
        key: Option<&[String]>,
    ) -> Self {
        let mart = job.mart;
        // A small mart is rewritten faster than it is read from several files. A sorted file keeps
        // its order.
        let is_one_file = unmatched.as_ref().is_none_or(|stored| {
            mart.by.is_empty()
                && (mart.layer != Layer::Gold
                    || stored.last.build.rows < job.batch_rows / 2
                    || job.keyed.as_ref().is_ok_and(KeyedQuery::is_sorted))
        });
        let sees_duplicates = match key {
            // Rows of different keys then cannot collide.
            Some(key) => mart.grain.is_empty() || key.iter().all(|name| mart.grain.contains(name)),
            // A mart with `by` may be too large to check in one pass.
            None => mart.by.is_empty(),
        };
        let grain = sees_duplicates.then(Grain::default);
        let has_all_keys = key.is_none();
        Self {
            job,
            output,
            unmatched,
            has_all_keys,
            is_one_file,
            grain,
            computed: 0,
            has_new_rows: false,
        }
    }

    /// Returns whether the new file gets every computed row, in the order of the query.
    fn rewrites_all(&self) -> bool {
        self.is_one_file && self.has_all_keys
    }

    pub async fn write(&mut self, batch: &RecordBatch) -> Result<(), Error> {
        self.computed += batch.num_rows() as u64;
        check_size(self.job.mart, self.computed)?;
        if let Some(grain) = &mut self.grain {
            grain.take(self.job.mart, batch)?;
        }
        let mut rows = self.output.stored_form(batch)?;
        let rewrites_all = self.rewrites_all();
        if let Some(unmatched) = &mut self.unmatched {
            let is_new: BooleanArray = match unmatched.first.is_empty() {
                true => vec![true; rows.num_rows()].into(),
                false => row_hashes(&self.output.columns, &rows)?
                    .iter()
                    .map(|hash| Some(!unmatched.take(hash)))
                    .collect(),
            };
            self.has_new_rows |= is_new.true_count() > 0;
            if !rewrites_all {
                rows = filter_record_batch(&rows, &is_new).map_err(StorageError::from)?;
            }
        }
        self.output.write(rows).await
    }

    /// Returns the commit of the build.
    pub async fn finish(self, refresh: Refresh) -> Result<CommitGold, Error> {
        let rewrites_all = self.rewrites_all();
        let Self { job, mut output, unmatched, is_one_file, grain, has_new_rows, .. } = self;
        let store = &job.services.caching_store;
        let mart = job.mart;
        let tenant = job.session.tenant();
        let is_checked = grain.map(|grain| grain.check(mart)).transpose()?.is_some();
        let mut parts = Vec::new();
        let mut vectors = Vec::new();
        let mut continued = None;
        if let Some(unmatched) = unmatched {
            let last = unmatched.last;
            if !has_new_rows && unmatched.first.is_empty() {
                let refresh = Refresh { base: Some(last.table.version), ..refresh };
                let files = last.files.iter().map(|of| &of.file);
                let build = job.record(files, last.build.rows, refresh);
                let spec = output.discard().await;
                return Ok(CommitGold { tenant, spec, build, files: Vec::new(), vectors });
            }
            if !rewrites_all {
                let merged;
                (parts, merged) = match is_one_file {
                    true => (Vec::new(), unmatched.delete()),
                    false => Part::compaction(unmatched.delete()),
                };
                for part in merged {
                    output.copy(&part, is_one_file).await?;
                }
                vectors =
                    Part::write_vectors(store, (tenant, &mart.name), &last.files, &parts).await?;
                continued = Some(last);
            }
        }
        let extends = continued.filter(|_| !parts.is_empty()).map(|last| last.build.snapshot);
        let (spec, file) = output.finish(extends).await?;
        parts.extend(file.as_ref().map(Part::whole));
        let rows = parts.iter().map(Part::rows).sum();
        check_size(mart, rows)?;
        if !is_checked && file.is_some() {
            check_grain(store, mart, &parts).await?;
        }
        let refresh = Refresh { base: continued.map(|last| last.table.version), ..refresh };
        let build = job.record(parts.iter().map(|part| &part.file), rows, refresh);
        Ok(CommitGold { tenant, spec, build, files: Vec::from_iter(file), vectors })
    }
}
