//! Computes `row_number()` over sorted rows a batch at a time. DataFusion slices every column for
//! each window partition, which dominates a query that keeps the latest row of each key.

use std::sync::Arc;

use arrow::array::make_comparator;
use arrow::compute::{SortOptions, partition};
use arrow_array::{ArrayRef, RecordBatch, UInt64Array};
use arrow_schema::SchemaRef;
use datafusion::error::Result as DfResult;
use datafusion::functions_window::row_number::row_number_udwf;
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_plan::InputOrderMode;
use datafusion::physical_plan::metrics::Time;
use datafusion::physical_plan::windows::{BoundedWindowAggExec, StandardWindowExpr, WindowUDFExpr};
use futures::StreamExt as _;

use crate::execution::Plan;
use crate::execution::joins::Batches;

/// Returns the partition keys of a window operator whose only function is `row_number()`.
pub(super) fn keys(node: &Plan) -> Option<Vec<PhysicalExprRef>> {
    let window = node.downcast_ref::<BoundedWindowAggExec>()?;
    let [call] = window.window_expr() else { return None };
    let function = call.as_any().downcast_ref::<StandardWindowExpr>()?.get_standard_func_expr();
    let function = function.as_any().downcast_ref::<WindowUDFExpr>()?.fun();
    let keys = call.partition_by().to_vec();
    let input = window.input().schema();
    let is_plain = |key: &PhysicalExprRef| {
        key.data_type(&input).is_ok_and(|of| !of.is_nested() && !of.is_floating() && !of.is_null())
    };
    let applies = *function == row_number_udwf()
        && window.input_order_mode == InputOrderMode::Sorted
        && !keys.is_empty()
        && keys.iter().all(is_plain);
    applies.then_some(keys)
}

/// Appends the number of each row within its partition.
pub(super) fn append(
    rows: Batches,
    schema: SchemaRef,
    keys: Vec<PhysicalExprRef>,
    time: Time,
) -> Batches {
    let mut counter = Counter { schema, keys, last_key: Vec::new(), last_number: 0 };
    Box::pin(rows.map(move |batch| {
        let _timer = time.timer();
        counter.number(&batch?)
    }))
}

/// Numbers the rows of one stream.
struct Counter {
    schema: SchemaRef,
    keys: Vec<PhysicalExprRef>,
    /// The key and number of the previous batch's last row.
    last_key: Vec<ArrayRef>,
    last_number: u64,
}

impl Counter {
    fn number(&mut self, batch: &RecordBatch) -> DfResult<RecordBatch> {
        let rows = batch.num_rows();
        if rows == 0 {
            return Ok(RecordBatch::new_empty(Arc::clone(&self.schema)));
        }
        let keys = self.keys.iter().map(|key| key.evaluate(batch)?.into_array(rows));
        let keys = keys.collect::<DfResult<Vec<ArrayRef>>>()?;
        let mut before = self.last_number;
        for (last, key) in self.last_key.iter().zip(&keys) {
            if make_comparator(last.as_ref(), key.as_ref(), SortOptions::default())?(0, 0).is_ne() {
                before = 0;
            }
        }
        let mut numbers: Vec<u64> = Vec::with_capacity(rows);
        for range in partition(&keys)?.ranges() {
            self.last_number = before + range.len() as u64;
            numbers.extend(before + 1..=self.last_number);
            before = 0;
        }
        self.last_key = keys.iter().map(|key| key.slice(rows - 1, 1)).collect();
        let mut columns = batch.columns().to_vec();
        columns.push(Arc::new(UInt64Array::from(numbers)));
        Ok(RecordBatch::try_new(Arc::clone(&self.schema), columns)?)
    }
}
