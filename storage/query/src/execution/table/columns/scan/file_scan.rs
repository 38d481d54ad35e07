//! Filters and projects the cached batches of one file.

use std::fmt;
use std::sync::Arc;

use arrow::compute::{and, filter_record_batch, prep_null_mask_filter};
use arrow_array::{Array as _, BooleanArray, RecordBatch, RecordBatchOptions};
use arrow_buffer::BooleanBufferBuilder;
use datafusion::common::cast::as_boolean_array;
use datafusion::datasource::physical_plan::parquet::{ParquetAccessPlan, RowGroupAccess};
use datafusion::error::Result as DfResult;
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_expr::projection::Projector;
use datafusion_datasource::morsel::{Morsel, MorselPlan, MorselPlanner};
use futures::stream::BoxStream;
use futures::{FutureExt as _, StreamExt as _, TryStreamExt as _};

use super::batches::{Batches, Columns, OpenFile};
use crate::execution::stream::coalesce_batches;

type Rows = BoxStream<'static, DfResult<RecordBatch>>;

/// The wanted rows of a batch.
struct Part {
    batch: usize,
    /// `None` selects all rows.
    mask: Option<BooleanArray>,
}

impl Part {
    /// Returns `None` if the mask selects no row.
    fn new(batch: usize, mask: BooleanArray) -> Option<Self> {
        let wanted = mask.true_count();
        (wanted > 0).then(|| Self { batch, mask: (wanted < mask.len()).then_some(mask) })
    }

    /// Applies the terms of a predicate. A term must not fail the query for a deleted row, or for
    /// one that an earlier term excludes.
    fn narrow(mut self, terms: &[PhysicalExprRef], rows: &RecordBatch) -> DfResult<Option<Self>> {
        for term in terms {
            let matches = match &self.mask {
                None => term.evaluate(rows)?,
                // Testing a few unwanted rows costs less than copying the others.
                Some(mask) if mask.true_count() * 2 > mask.len() => {
                    term.evaluate(rows).or_else(|_| term.evaluate_selection(rows, mask))?
                }
                Some(mask) => term.evaluate_selection(rows, mask)?,
            };
            let matches = matches.into_array(rows.num_rows())?;
            let mut matches = as_boolean_array(&matches)?.clone();
            if let Some(mask) = &self.mask {
                matches = and(&matches, mask)?;
            }
            if matches.null_count() > 0 {
                matches = prep_null_mask_filter(&matches);
            }
            let Some(rest) = Self::new(self.batch, matches) else { return Ok(None) };
            self = rest;
        }
        Ok(Some(self))
    }
}

/// The scan of one file.
pub(super) struct FileScan {
    pub file: Arc<OpenFile>,
    pub access: ParquetAccessPlan,
    /// The terms of the predicate and their columns, if no operator above the scan applies it.
    pub filter: Option<(Vec<PhysicalExprRef>, Columns)>,
    pub columns: Columns,
    pub projector: Projector,
}

impl FileScan {
    fn parts(&self, group: usize) -> Vec<Part> {
        let rows = self.file.rows(group);
        let batches = 0..rows.div_ceil(self.file.scan.cache.batch_rows);
        match &self.access.inner()[group] {
            RowGroupAccess::Skip => Vec::new(),
            RowGroupAccess::Scan => batches.map(|batch| Part { batch, mask: None }).collect(),
            RowGroupAccess::Selection(selection) => {
                let mut wanted = BooleanBufferBuilder::new(rows);
                for run in selection.iter() {
                    wanted.append_n(run.row_count, !run.skip);
                }
                // A selection may omit the skipped rows at its end.
                wanted.resize(rows);
                let wanted = wanted.finish();
                let part = |batch: usize| {
                    let range = self.file.range(group, batch);
                    Part::new(batch, wanted.slice(range.start, range.len()).into())
                };
                batches.filter_map(part).collect()
            }
        }
    }

    fn open(&self, group: usize, columns: &Columns, parts: &[Part]) -> DfResult<Batches> {
        let batches: Vec<usize> = parts.iter().map(|part| part.batch).collect();
        Batches::open(&self.file, group, columns, &batches)
    }

    /// Divides a row group into steps, each of which is filtered as a whole. A sort gets one batch
    /// first, so that its bound applies to the others.
    fn steps(&self, group: usize) -> Vec<(usize, Vec<Part>)> {
        let mut parts = self.parts(group);
        let Some(top) = self.file.scan.top.filter(|_| parts.len() > 2) else {
            return vec![(group, parts)];
        };
        // The last batch can have fewer rows than the limit.
        let first = if top.is_descending { parts.len() - 2..parts.len() } else { 0..1 };
        vec![(group, parts.drain(first).collect()), (group, parts)]
    }

    /// Returns the rows that pass the filter.
    async fn matching(&self, group: usize, parts: Vec<Part>) -> DfResult<Vec<Part>> {
        let Some((terms, columns)) = &self.filter else { return Ok(parts) };
        let mut batches = self.open(group, columns, &parts)?;
        let mut narrowed = Vec::new();
        for part in parts {
            let rows = batches.read(part.batch).await?;
            narrowed.extend(part.narrow(terms, &rows)?);
        }
        Ok(narrowed)
    }

    async fn read(self: Arc<Self>, group: usize, parts: Vec<Part>) -> DfResult<Rows> {
        let scan = Arc::clone(&self.file.scan);
        let parts = self.matching(group, parts).await?;
        let is_sparse = scan.top.is_some() && parts.len() > 2;
        let batches = self.open(group, &self.columns, &parts)?;
        let start = (self, batches, parts.into_iter());
        let rows =
            futures::stream::try_unfold(start, |(scan, mut batches, mut parts)| async move {
                let Some(Part { batch, mask }) = parts.next() else { return DfResult::Ok(None) };
                let rows = batches.read(batch).await?;
                let rows = scan.project(rows, mask)?;
                Ok(Some((rows, (scan, batches, parts))))
            });
        Ok(match is_sparse {
            true => coalesce_batches(Arc::clone(&scan.output), scan.cache.batch_rows, rows).boxed(),
            false => rows.boxed(),
        })
    }

    fn project(&self, mut rows: RecordBatch, mask: Option<BooleanArray>) -> DfResult<RecordBatch> {
        if let Some(mask) = mask {
            rows = filter_record_batch(&rows, &mask)?;
        }
        // The file's fields can differ from the table's in nullability and metadata.
        let (_, arrays, count) = self.projector.project_batch(&rows)?.into_parts();
        let options = RecordBatchOptions::new().with_row_count(Some(count));
        Ok(RecordBatch::try_new_with_options(Arc::clone(&self.file.scan.output), arrays, &options)?)
    }
}

impl fmt::Debug for FileScan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("FileScan")
    }
}

impl MorselPlanner for FileScan {
    fn plan(self: Box<Self>) -> DfResult<Option<MorselPlan>> {
        Ok(Some(MorselPlan::new().with_morsels(vec![self as Box<dyn Morsel>])))
    }
}

impl Morsel for FileScan {
    fn into_stream(self: Box<Self>) -> Rows {
        let mut groups = self.access.row_group_indexes();
        if self.file.scan.top.is_some_and(|top| top.is_descending) {
            groups.reverse();
        }
        let scan = Arc::<Self>::from(self);
        let planner = Arc::clone(&scan);
        let steps = groups.into_iter().flat_map(move |group| planner.steps(group));
        let read = move |(group, parts)| Arc::clone(&scan).read(group, parts).boxed();
        futures::stream::iter(steps).then(read).try_flatten().boxed()
    }
}
