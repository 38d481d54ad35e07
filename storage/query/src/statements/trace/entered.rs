//! The rows of marts that a trace has followed. Several paths can lead to the same row, and their
//! number multiplies with each mart of a chain.

use std::collections::{HashMap, HashSet};

use arrow::compute::filter_record_batch;
use arrow_array::{BooleanArray, RecordBatch};
use arrow_schema::SchemaRef;
use datafusion::common::ScalarValue;
use datafusion::error::Result;
use lakewright_proto::TableId;

/// What determines the trace of a mart's row, apart from its values.
#[derive(PartialEq, Eq, Hash)]
pub(crate) struct Entrance {
    pub(crate) build: (TableId, u32),
    pub(super) is_explained: bool,
    /// How many of the mart's columns rank the rows. It never decreases during a trace.
    pub(crate) amounts: usize,
}

#[derive(Default)]
pub(crate) struct Entered(HashMap<(Entrance, SchemaRef), HashSet<Vec<ScalarValue>>>);

impl Entered {
    /// Records rows, and returns those that are new.
    pub(crate) fn add(&mut self, entrance: Entrance, rows: &RecordBatch) -> Result<RecordBatch> {
        let entered = self.0.entry((entrance, rows.schema())).or_default();
        let mut is_new = Vec::with_capacity(rows.num_rows());
        for row in 0..rows.num_rows() {
            let values = rows.columns().iter().map(|all| ScalarValue::try_from_array(all, row));
            is_new.push(entered.insert(values.collect::<Result<_>>()?));
        }
        Ok(filter_record_batch(rows, &BooleanArray::from(is_new))?)
    }
}
