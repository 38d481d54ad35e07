//! Finds the rows of a mart's past day that depend on a person, by running its query again.
//!
//! Rows are compared by their **label**, which is every column but the totals. If the query gives
//! the stored labels before an erasure, then those that differ afterwards are due to the person.
//!
//! In a table that statements have changed, this holds for each label on its own. A digest of an
//! identifier is then a label too, which finds the rows whose other columns are outdated.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::Arc;

use arrow::array::{Array as _, ArrayRef, BooleanArray, RecordBatch, UInt32Array};
use arrow::compute::{cast, filter_record_batch, take};
use arrow::util::display::{ArrayFormatter, FormatOptions};
use futures::stream::BoxStream;
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_actors::pipeline::subject::can_identify;
use lakewright_catalog::records::{GoldBuild, Table};
use lakewright_proto::{Error, ErrorCode, Layer, TenantId, quote};
use lakewright_query::QueryEngine;
use lakewright_query::marts::{Coupling, Replay, Role, stored_table};
use lakewright_query::tables::{Supply, in_utc};
use lakewright_storage::{Result, StorageError};

use crate::journal::Baseline;

/// Maximum distinct labels of a day, which take about 70 MiB.
const MAX_LABELS: usize = 3_000_000;
/// The length of an MD5 digest as text. Other people can share a shorter value by chance.
const MIN_DIGEST_BYTES: usize = 32;

/// A table and one of its columns.
pub(super) type ColumnName = ((Layer, String), String);
pub(super) type Origins = BTreeMap<ColumnName, BTreeSet<ColumnName>>;
pub(super) type Batches = BoxStream<'static, Result<RecordBatch>>;

/// Returns `None` for the failure of a query that a retry would not cure.
pub(super) fn if_possible<T>(result: Result<T>) -> Result<Option<T>> {
    match result {
        Err(e) if matches!(e.code(), ErrorCode::Conflict | ErrorCode::Unavailable) => Err(e),
        Err(e) => {
            // The message can quote a value.
            tracing::debug!(code = ?e.code(), "cannot recompute a day of a mart");
            Ok(None)
        }
        Ok(value) => Ok(Some(value)),
    }
}

/// What a mart's query reads, through any other marts.
#[derive(PartialEq, Eq)]
pub(super) struct Lineage {
    /// The tables.
    pub reads: Vec<(Layer, String)>,
    /// Each column with those whose texts or IDs it can show.
    pub shows: BTreeMap<String, BTreeSet<ColumnName>>,
    /// The columns that are the copy of one other.
    pub copies: BTreeSet<String>,
    /// The columns of the label, and whether each is collected from rows in no particular order.
    label: Vec<(String, bool)>,
    /// The remaining columns, except those that get new values for each statement.
    pub others: Vec<String>,
    pub supply: Supply,
    /// Only that of a SQL table is examined. A `serial` column counts as volatile.
    pub coupling: Coupling,
    /// Whether statements have changed the rows. The query then returns others too, and any column
    /// can have values from elsewhere.
    pub is_edited: bool,
}

impl Lineage {
    /// Traces the definition that a build used.
    pub async fn of(
        engine: &QueryEngine,
        plans: &Arc<Replay>,
        table: &Table,
        build: &GoldBuild,
    ) -> Result<Self> {
        let (session, mart) = engine.session_of_build(table, build, true)?;
        if mart.clustering.is_some() {
            return Err(Error::new(ErrorCode::InvalidArgument, "clusters have no query").into());
        }
        let session = session.with_inline_marts()?;
        let planned = session.plan_replayed(plans, build, &mart).await?;
        let schema = session.schema(&planned).await?;
        let columns = session.column_lineage(&planned).await?.columns;
        let reads = session.tables_of(&planned)?;
        let is_edited = session.views()?.describes_edited_table();
        let supply = session.views()?.supply();
        let serial = engine.session(table.tenant_id, None)?.views()?.serial_columns(&table.name);
        let mut coupling = Coupling::default();
        if build.is_frozen() {
            coupling = session.coupling(&planned).await?;
            coupling.is_volatile |= !serial.is_empty();
        }
        let (shows, copies, label, others) = Default::default();
        let mut lineage = Self { reads, shows, copies, label, others, supply, coupling, is_edited };
        for (field, (name, origins)) in schema.fields().iter().zip(columns) {
            let has = |role: Role| origins.iter().any(|origin| origin.role == role);
            let is_total = field.data_type().is_numeric()
                && !has(Role::Identity)
                && (has(Role::Aggregation) || has(Role::Window));
            if !is_total && !origins.is_empty() {
                lineage.label.push((name.clone(), has(Role::Aggregation)));
            } else if !field.data_type().is_temporal() && !serial.contains(&name) {
                lineage.others.push(name.clone());
            }
            if origins.len() == 1 && has(Role::Identity) {
                lineage.copies.insert(name.clone());
            }
            for origin in origins.iter().filter(|origin| origin.role <= Role::Aggregation) {
                let (layer, source) = &origin.table;
                let stored = session.table_schema(*layer, stored_table(*layer, source)).ok();
                let read = stored.as_ref().and_then(|all| all.field_with_name(&origin.column).ok());
                if read.is_none_or(|field| can_identify(field.data_type())) {
                    let from = (origin.table.clone(), origin.column.clone());
                    lineage.shows.entry(name.clone()).or_default().insert(from);
                }
            }
        }
        Ok(lineage)
    }

    /// Returns whether the query explains only some rows, so that each label is compared on its own.
    pub fn is_partial(&self, baseline: &Baseline) -> bool {
        self.is_edited || baseline.is_irreplaceable
    }

    /// Returns whether a label can also disappear because someone else's row has changed.
    pub fn changes_other_rows(&self) -> bool {
        self.coupling.is_entangled || self.coupling.combines_rows
    }

    /// Returns whether a column is collected from several rows.
    pub fn is_aggregate(&self, column: &str) -> bool {
        self.label.iter().any(|(name, is_collected)| *is_collected && name == column)
    }

    /// Adds the columns of its `table` to `origins`, with their origins through the known ones.
    pub fn extend(&self, table: &Table, origins: &mut Origins) {
        for (name, from) in &self.shows {
            let earlier = from.iter().filter_map(|column| origins.get(column)).flatten();
            let all: Vec<ColumnName> = earlier.chain(from).cloned().collect();
            origins
                .entry(((table.layer, table.name.clone()), name.clone()))
                .or_default()
                .extend(all);
        }
    }

    /// Returns a hash of each row's label.
    pub fn labels(&self, rows: &RecordBatch) -> Result<Vec<u64>> {
        let mut hashes = vec![DefaultHasher::new(); rows.num_rows()];
        for (name, is_unordered) in &self.label {
            let column = rows.column(rows.schema_ref().index_of(name)?);
            hash_column(column, *is_unordered, &mut hashes)?;
        }
        Ok(hashes.iter().map(DefaultHasher::finish).collect())
    }
}

/// Adds each value to the hash of its row.
pub(super) fn hash_column(
    column: &ArrayRef,
    is_unordered: bool,
    hashes: &mut [DefaultHasher],
) -> Result<()> {
    // A query is repeated in the time zone in which it ran.
    let column = cast(column, &in_utc(column.data_type()))?;
    let options = FormatOptions::default().with_null("\0");
    let values = ArrayFormatter::try_new(column.as_ref(), &options)?;
    for (row, hash) in hashes.iter_mut().enumerate() {
        let mut text = values.value(row).try_to_string()?.into_bytes();
        if is_unordered && !column.data_type().is_primitive() {
            text.sort_unstable();
        }
        text.hash(hash);
    }
    Ok(())
}

/// Fails if a day has too many distinct rows to be compared.
pub(super) fn check_size(labels: usize) -> Result<()> {
    if labels > MAX_LABELS {
        let why = format!("the day has more than {MAX_LABELS} rows");
        return Err(Error::new(ErrorCode::ResourceExhausted, why).into());
    }
    Ok(())
}

/// The labels whose number of rows differs between a stored day and its query.
pub(super) struct Difference<'a> {
    lineage: &'a Lineage,
    baseline: &'a Baseline,
    /// The stored and the computed rows of each.
    counts: HashMap<u64, [u32; 2]>,
}

impl<'a> Difference<'a> {
    pub async fn of(
        lineage: &'a Lineage,
        baseline: &'a Baseline,
        stored: Batches,
        new: Batches,
    ) -> Result<Self> {
        let mut difference = Self { lineage, baseline, counts: HashMap::new() };
        difference.add(1, new).await?;
        difference.add(0, stored).await?;
        // Another build of the program may hash or format the same rows differently.
        if baseline.unexplained.iter().any(|label| !difference.counts.contains_key(label)) {
            return Err(
                Error::new(ErrorCode::InvalidArgument, "the baseline is of other labels").into()
            );
        }
        difference.counts.retain(|_, [stored, computed]| {
            if lineage.is_partial(baseline) { *computed == 0 } else { stored != computed }
        });
        for label in &baseline.unexplained {
            difference.counts.remove(label);
        }
        Ok(difference)
    }

    /// Returns the label of each digest with the position of its row.
    fn digests(&self, rows: &RecordBatch) -> Result<Vec<(usize, u64)>> {
        let mut labels = Vec::new();
        let options = FormatOptions::default();
        for name in &self.baseline.derived {
            let column = rows.column(rows.schema_ref().index_of(name)?);
            let values = ArrayFormatter::try_new(column.as_ref(), &options)?;
            for row in 0..rows.num_rows() {
                let text = values.value(row).try_to_string()?;
                if text.len() >= MIN_DIGEST_BYTES {
                    let mut hash = DefaultHasher::new();
                    (name, text).hash(&mut hash);
                    labels.push((row, hash.finish()));
                }
            }
        }
        Ok(labels)
    }

    async fn add(&mut self, side: usize, mut batches: Batches) -> Result<()> {
        while let Some(batch) = batches.try_next().await? {
            let digests = self.digests(&batch)?.into_iter().map(|(_, label)| label);
            for label in self.lineage.labels(&batch)?.into_iter().chain(digests) {
                self.counts.entry(label).or_default()[side] += 1;
            }
            check_size(self.counts.len())?;
            tokio::task::yield_now().await;
        }
        Ok(())
    }

    pub fn into_labels(self) -> Vec<u64> {
        self.counts.into_keys().collect()
    }

    /// Returns whether any computed rows replace the stored ones.
    pub fn has_replacements(&self) -> bool {
        self.counts.values().any(|[_, computed]| *computed > 0)
    }

    /// Returns which rows have one of the labels.
    pub fn rows(&self, rows: &RecordBatch) -> Result<Vec<bool>> {
        Ok(self.lineage.labels(rows)?.iter().map(|label| self.counts.contains_key(label)).collect())
    }

    /// Returns which rows have one of the digests.
    pub fn rows_with_digest(&self, rows: &RecordBatch) -> Result<Vec<bool>> {
        let mut hits = vec![false; rows.num_rows()];
        for (row, label) in self.digests(rows)? {
            hits[row] |= self.counts.contains_key(&label);
        }
        Ok(hits)
    }

    /// Keeps the rows that have one of the labels.
    pub fn select(&self, rows: &RecordBatch) -> Result<RecordBatch> {
        Ok(filter_record_batch(rows, &BooleanArray::from(self.rows(rows)?))?)
    }
}

/// Runs a build's query on what remains of the rows that it read. The result has the columns of
/// `sample`, which is a stored batch and also supplies the columns that a build adds.
pub(super) async fn run(
    engine: &QueryEngine,
    replay: Option<&Arc<Replay>>,
    table: &Table,
    build: &GoldBuild,
    sample: RecordBatch,
) -> Result<Batches> {
    let (session, mart) = engine.session_of_build(table, build, true)?;
    let session = session.known_to(build)?;
    let planned = match replay {
        Some(replay) => session.plan_replayed(replay, build, &mart).await?,
        None => session.plan(&mart.sql).await?,
    };
    let rows = session.run(planned).await?;
    let convert = move |rows: RecordBatch| -> Result<RecordBatch> {
        let first = UInt32Array::from_value(0, rows.num_rows());
        let mut columns = Vec::new();
        for (field, stored) in sample.schema_ref().fields().iter().zip(sample.columns()) {
            let name = field.name();
            columns.push(match rows.column_by_name(name) {
                Some(column) => cast(column, field.data_type())?,
                None if name.starts_with('_') || name == "as_of_date" || stored.is_null(0) => {
                    take(stored, &first, None)?
                }
                None => {
                    let why = format!("the query no longer has the column {name}");
                    return Err(Error::new(ErrorCode::InvalidArgument, why).into());
                }
            });
        }
        Ok(RecordBatch::try_new(sample.schema(), columns)?)
    };
    Ok(rows.map(move |rows| convert(rows.map_err(StorageError::from)?)).boxed())
}

/// Reads one column of a table.
pub(super) async fn column(
    engine: &QueryEngine,
    tenant: TenantId,
    of: &ColumnName,
) -> Result<Batches> {
    let ((layer, table), name) = of;
    let session = engine.session(tenant, None)?;
    let sql =
        format!("SELECT {} FROM {layer}.{}", quote::identifier(name), quote::identifier(table));
    let rows = session.run(session.plan(&sql).await?).await?;
    Ok(rows.map_err(StorageError::from).boxed())
}
