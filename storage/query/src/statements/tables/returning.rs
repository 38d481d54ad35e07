//! The rows that a statement returns.

use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;

/// The result of `RETURNING`, or of a query whose `WITH` clause changes rows.
#[derive(Clone, Debug)]
pub struct Returned {
    /// The columns, as the statement was described.
    pub schema: SchemaRef,
    /// The rows.
    pub batches: Vec<RecordBatch>,
}
