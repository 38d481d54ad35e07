//! Reads the rows of a mart's inputs that changed between two builds. Silver tables list their
//! changes, and those of a mart are the rows that were added to or deleted from its files.
//!
//! Only the columns that the query reads are compared, so a row that is removed and added with the
//! same values in them has not changed.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use arrow::compute::{cast, filter_record_batch};
use arrow_array::cast::AsArray as _;
use arrow_array::{BooleanArray, RecordBatch};
use arrow_schema::{DataType, Schema, SchemaRef};
use futures::TryStreamExt as _;
use lakewright_catalog::SilverFile;
use lakewright_catalog::appended::read::{added_files, added_rows};
use lakewright_catalog::reads::lake::days::COLUMN as DAY;
use lakewright_catalog::records::{GoldBuild, GoldInput, Table};
use lakewright_proto::{Layer, TableId};
use lakewright_query::keyed::{Changed, KeyedQuery, Moment, Scanned};
use lakewright_query::marts::stored_table;
use lakewright_storage::silver::current_rows;
use lakewright_storage::table::stored_schema::decode_schema;
use roaring::RoaringTreemap;

use super::cost;
use super::job::{Fallback, Job};
use super::stored::{Part, conform, projection};
use crate::grain::hashes;

/// Maximum memory for the changed rows of one input.
const MAX_CHANGED_BYTES: usize = 64 << 20;
/// The column of a change table that says what happened to a row.
const CHANGE: &str = "_change";

/// Returns the inputs of the query that have changed rows.
pub(super) async fn read(
    job: &Job<'_>,
    query: &KeyedQuery,
    last: &GoldBuild,
) -> Result<Vec<Changed>, Fallback> {
    let scanned = query.inputs();
    let mut changed = Vec::new();
    // Reading more changed rows than this would take longer than a full build.
    let max_rows =
        if cost::is_ignored() { u64::MAX } else { scanned.iter().map(|of| of.rows).sum() };
    let tables: BTreeSet<TableId> = last.inputs.iter().chain(job.inputs).map(|i| i.table).collect();
    for id in tables {
        let before = last.inputs.iter().find(|input| input.table == id);
        let after = job.inputs.iter().find(|input| input.table == id);
        if before == after {
            continue;
        }
        let Some(after) = after.filter(|input| input.is_table()) else {
            return Err(Fallback("an input that is not a table changed".to_owned()));
        };
        let table = job.services.catalog.view().table(id)?;
        if before.and_then(|input| input.rebuilt_at) != after.rebuilt_at {
            return Err(fallback(&table, "was rebuilt"));
        }
        let is_of_table = |at: &usize| {
            let (layer, name) = &scanned[*at].name;
            *layer == table.layer && stored_table(*layer, name) == table.name
        };
        let inputs: Vec<usize> = (0..scanned.len()).filter(is_of_table).collect();
        if inputs.is_empty() {
            return Err(fallback(&table, "changed and is read indirectly"));
        }
        for input in inputs {
            let mut rows = ChangedRows::new(job, &table, &scanned[input], max_rows);
            let before = match (table.changes, before) {
                (Some(changes), _) => rows.read_silver(changes, last).await?,
                (None, Some(before)) if table.layer == Layer::Gold => {
                    Some(rows.read_mart((query, input), before, last).await?)
                }
                (None, _) => return Err(fallback(&table, "changed and does not list its changes")),
            };
            let rows = rows.net()?;
            changed.extend((!rows.is_empty()).then_some(Changed { input, rows, before }));
        }
    }
    Ok(changed)
}

fn fallback(table: &Table, what: &str) -> Fallback {
    Fallback(format!("{}.{} {what}", table.layer, table.name))
}

fn moment(last: &GoldBuild, version: u64) -> Moment {
    Moment { version, now: last.refresh.as_ref().map_or(last.built_at, |refresh| refresh.now) }
}

/// The changed rows of one input.
struct ChangedRows<'a> {
    job: &'a Job<'a>,
    table: &'a Table,
    scanned: &'a Scanned,
    schema: SchemaRef,
    /// Each row has a sign: 1 if it was added, -1 if it was removed, and otherwise 0.
    batches: Vec<(RecordBatch, Vec<i8>)>,
    bytes: usize,
    rows: u64,
    max_rows: u64,
}

impl<'a> ChangedRows<'a> {
    fn new(job: &'a Job<'a>, table: &'a Table, scanned: &'a Scanned, max_rows: u64) -> Self {
        let schema = Arc::clone(&scanned.columns);
        Self { job, table, scanned, schema, batches: Vec::new(), bytes: 0, rows: 0, max_rows }
    }

    fn names(&self) -> Vec<String> {
        self.schema.fields().iter().map(|field| field.name().clone()).collect()
    }

    fn take(&mut self, batch: &RecordBatch, signs: Vec<i8>) -> Result<(), Fallback> {
        let batch = conform(batch, &self.schema)?;
        self.bytes += batch.get_array_memory_size() + signs.len();
        self.rows += signs.iter().filter(|sign| **sign != 0).count() as u64;
        if self.bytes > MAX_CHANGED_BYTES || self.rows > self.max_rows.max(self.job.batch_rows) {
            return Err(fallback(self.table, "has too many changed rows"));
        }
        self.batches.push((batch, signs));
        Ok(())
    }

    /// Returns one of each row that was added more or less often than it was removed.
    fn net(self) -> Result<Vec<RecordBatch>, Fallback> {
        let has_all_columns = self.schema.fields().len() == self.scanned.columns.fields().len();
        let mut sums = HashMap::<u128, i64>::new();
        let mut hashed = Vec::new();
        for (batch, signs) in &self.batches {
            let batch_hashes = match batch.num_columns() {
                0 => vec![0; batch.num_rows()],
                _ => hashes(batch.columns())?,
            };
            for (hash, sign) in batch_hashes.iter().zip(signs) {
                *sums.entry(*hash).or_default() +=
                    i64::from(if has_all_columns { *sign } else { sign.abs() });
            }
            hashed.push(batch_hashes);
        }
        let mut rows = Vec::new();
        for ((batch, _), batch_hashes) in self.batches.iter().zip(hashed) {
            let is_changed = |hash: &u128| Some(sums.remove(hash).is_some_and(|sum| sum != 0));
            let changed: BooleanArray = batch_hashes.iter().map(is_changed).collect();
            if changed.true_count() > 0 {
                rows.push(filter_record_batch(batch, &changed)?);
            }
        }
        Ok(rows)
    }

    /// Selects changes by catalog version, because lookups change rows without a new commit number.
    async fn read_silver(
        &mut self,
        changes: TableId,
        last: &GoldBuild,
    ) -> Result<Option<Moment>, Fallback> {
        let services = self.job.services;
        // The changes of a load count from its commit.
        let since = services.catalog.view().committed_version(self.table, last.snapshot)?;
        let until = services.catalog.view().committed_version(self.table, self.job.snapshot)?;
        let versions = since + 1..=until;
        let files =
            added_files(&services.catalog, &services.caching_store, changes, &versions).await?;
        if files.is_empty() {
            return Ok(None);
        }
        let changes = services.catalog.view().table(changes)?;
        let listed = decode_schema(&changes.name, &changes.schema_ipc)?;
        let fields = self.schema.fields().iter().filter(|f| listed.index_of(f.name()).is_ok());
        self.schema = Arc::new(Schema::new(fields.cloned().collect::<Vec<_>>()));
        let names = [self.names(), vec![CHANGE.to_owned()]].concat();
        let Some(columns) = projection(&names) else {
            return Err(fallback(self.table, "has a column with a dot in its name"));
        };
        // For a scan of the change table itself, each of its rows is new.
        let is_log = self.scanned.name.1 != self.table.name;
        let sign = |change: Option<&str>| match change {
            _ if is_log => 1,
            Some("insert" | "update_after") => 1,
            Some("delete" | "update_before") => -1,
            _ => 0,
        };
        for entry in &files {
            let all = 0..entry.file.rows;
            let mut rows =
                added_rows(&services.caching_store, entry, all, versions.clone(), &columns).await?;
            while let Some(batch) = rows.try_next().await? {
                let kinds =
                    cast(batch.column(batch.schema_ref().index_of(CHANGE)?), &DataType::Utf8)?;
                self.take(&batch, kinds.as_string::<i32>().iter().map(sign).collect())?;
            }
        }
        let oldest = services.catalog.view().cluster()?.map_or(0, |c| c.oldest_readable);
        Ok((since >= oldest).then(|| moment(last, last.snapshot)))
    }

    /// Returns a moment at which the mart had the rows that the last build read.
    fn earlier(&self, before: &GoldInput, last: &GoldBuild) -> Result<Moment, Fallback> {
        let view = self.job.services.catalog.view();
        let version = before.looked_up.max(last.snapshot);
        if view.cluster()?.is_none_or(|cluster| cluster.oldest_readable <= version) {
            return Ok(moment(last, version));
        }
        let current = view.version()?;
        match view.table(self.table.id)?.version <= version {
            true => Ok(moment(last, current)),
            false => Err(fallback(self.table, "no longer has its previous version")),
        }
    }

    async fn read_mart(
        &mut self,
        (query, input): (&KeyedQuery, usize),
        before: &GoldInput,
        last: &GoldBuild,
    ) -> Result<Moment, Fallback> {
        let earlier = self.earlier(before, last)?;
        let Some((mut old, all)) = query.files_at(input, earlier).await?.zip(query.files(input))
        else {
            return Err(fallback(self.table, "changed and is read indirectly"));
        };
        // A file that several days share has the date of the first.
        let reads_day = self.schema.index_of(DAY).is_ok();
        let is_same = |a: &SilverFile, b: &SilverFile| {
            a.file.id == b.file.id && (!reads_day || a.day() == b.day())
        };
        let mut new = Vec::new();
        for file in all {
            match old.iter().position(|other| is_same(other, &file) && other.vector == file.vector)
            {
                Some(at) => drop(old.swap_remove(at)),
                None => new.push(file),
            }
        }
        if reads_day && old.iter().chain(&new).any(|file| file.day() != file.stored_on()) {
            return Err(fallback(self.table, "changed on another day"));
        }
        let mut differences = Vec::new();
        for file in &new {
            let twin =
                old.iter().position(|other| is_same(other, file)).map(|at| old.swap_remove(at));
            let added = self.live(Some(file)).await?;
            let kept = self.live(twin.as_ref()).await?;
            differences.extend([(file, &added - &kept, 1), (file, kept - added, -1)]);
        }
        for file in &old {
            differences.push((file, self.live(Some(file)).await?, -1));
        }
        let rows: u64 = differences.iter().map(|(_, rows, _)| rows.len()).sum();
        if !old.is_empty() && rows > self.max_rows {
            return Err(fallback(self.table, "was rewritten in full"));
        }
        for (file, rows, sign) in differences {
            self.read_file(file, rows, sign).await?;
        }
        Ok(earlier)
    }

    /// Returns the positions of a file's live rows.
    async fn live(&self, file: Option<&SilverFile>) -> Result<RoaringTreemap, Fallback> {
        let mut rows = RoaringTreemap::new();
        if let Some(file) = file {
            rows.insert_range(0..file.file.rows);
            rows -= Part::open(&self.job.services.caching_store, file).await?.deleted;
        }
        Ok(rows)
    }

    async fn read_file(
        &mut self,
        file: &SilverFile,
        rows: RoaringTreemap,
        sign: i8,
    ) -> Result<(), Fallback> {
        if rows.is_empty() {
            return Ok(());
        }
        let names = self.names();
        let mut skipped = RoaringTreemap::new();
        skipped.insert_range(0..file.file.rows);
        skipped -= rows;
        // A SQL table's file may have been written before a column was renamed.
        let stored = decode_schema(&self.table.name, &self.table.schema_ipc)?;
        let store = &self.job.services.caching_store;
        let columns = projection(&names);
        let mut batches =
            current_rows(store, &file.file, &skipped, columns.as_deref(), &stored).await?;
        while let Some(batch) = batches.try_next().await? {
            self.take(&batch, vec![sign; batch.num_rows()])?;
        }
        Ok(())
    }
}
