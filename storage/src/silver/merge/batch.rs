//! The input of a merge: validated rows with their keys.

use std::sync::Arc;

use arrow_array::{ArrayRef, FixedSizeBinaryArray, Int64Array, RecordBatch, StringArray};
use lakewright_proto::RecordOperation;

use crate::error::{Result, StorageError};
use crate::keyindex::Key;
use crate::parquet::Pages;

/// Separates the column names in [`MergeBatch::missing`].
pub const COLUMN_NAME_SEPARATOR: &str = "\n";

/// Accepted rows of one Bronze commit, in offset order.
#[derive(Clone, Debug)]
pub struct MergeBatch {
    /// Rows in the table's schema; `_commit_seq` and `_partition_at` are set by the merge.
    pub rows: RecordBatch,
    /// The key of each row.
    pub keys: FixedSizeBinaryArray,
    /// The version of each row.
    pub versions: Int64Array,
    /// The operation of each row.
    pub operations: Vec<RecordOperation>,
    /// Hash of each row's typed content.
    pub content_hash: Vec<u128>,
    /// The compressed payloads, shared with Bronze.
    pub payload: Option<PackedPayload>,
    /// The columns omitted by each row's source file, separated by [`COLUMN_NAME_SEPARATOR`]. They keep
    /// their existing values. `None` if no columns are omitted.
    pub missing: Option<StringArray>,
}

#[inline]
pub(crate) fn key(keys: &FixedSizeBinaryArray, row: usize) -> Result<Key> {
    keys.value(row)
        .try_into()
        .map_err(|_| StorageError::corrupt("a batch", "keys must be 16 bytes long"))
}

pub(crate) fn column<'a>(batch: &'a RecordBatch, name: &str) -> Result<&'a ArrayRef> {
    batch
        .column_by_name(name)
        .ok_or_else(|| StorageError::corrupt("a batch", format!("column {name} is missing")))
}

/// The compressed payloads of a whole batch, including records with no row in this table.
#[derive(Clone, Debug)]
pub struct PackedPayload {
    /// The payloads.
    pub pages: Arc<Pages>,
    /// The payload index of each row, in ascending order.
    pub places: Vec<u32>,
    /// Whether the rows' payload columns have been replaced with empty strings.
    pub detached: bool,
}
