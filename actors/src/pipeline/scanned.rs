//! The scanned records of a batch, from which each entity takes its rows.

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow_array::{
    Int64Array, RecordBatch, StringArray, StringViewArray, TimestampMicrosecondArray,
};
use lakewright_proto::RecordOperation;
use lakewright_storage::parquet::Pages;

use super::bronze::Input;
use super::scan::layout::Layout;
use super::scan::{Capture, Decoded, Mismatch};
use super::verdict::reject::Reject;

/// Scanned records, shared by all entities.
pub struct Records<'a> {
    /// Decoded columns, one row per record. Rejected records are null.
    pub decoded: &'a RecordBatch,
    /// Whether all records are known to have the same format and columns.
    pub is_uniform: bool,
    /// The records as JSON text. If no entity reads them, they are null for CSV, and have only
    /// their names for flat records.
    pub json: &'a StringViewArray,
    /// The compressed Bronze payloads, if identical to `json`.
    pub pages: Option<&'a Arc<Pages>>,
    /// Records rejected for all entities.
    pub rejects: &'a BTreeMap<usize, Reject>,
    /// The stubs of erased records, which belong to no entity.
    pub erased: &'a [usize],
    /// Flags that apply to all entities.
    pub marks: &'a [(u32, &'static str)],
    /// Each record's shape and whether it has duplicate keys.
    pub scans: &'a [Option<super::scan::Scan>],
    /// The expected kind of value at each path.
    pub layout: &'a Layout,
    /// Values that stay JSON.
    pub captures: &'a [Capture],
    /// Values of the wrong kind.
    pub mismatches: &'a [Mismatch],
    /// Each record's payload format.
    pub format: &'a StringArray,
    /// Whether each record is [lossy](super::bronze).
    pub is_lossy: &'a [bool],
    /// The hashes that identify some records instead of those of `json`.
    pub lossy_hashes: &'a BTreeMap<usize, u64>,
    /// Locations in the source.
    pub location: Option<&'a StringArray>,
    /// Keys supplied by the source.
    pub keys: Option<&'a StringArray>,
    /// Versions supplied by the source.
    pub versions: Option<&'a Int64Array>,
    /// Operations supplied by the source.
    pub operations: Option<&'a [RecordOperation]>,
    /// The records' shard.
    pub shard: i64,
    /// The records' offsets.
    pub offsets: &'a Int64Array,
    /// Ingestion timestamps.
    pub ingested_at: &'a TimestampMicrosecondArray,
}

impl<'a> Records<'a> {
    /// Describes records that were parsed as JSON and include no stub.
    pub(super) fn of(input: &'a Input, decoded: &'a Decoded, layout: &'a Layout) -> Self {
        Self {
            decoded: &decoded.columns,
            is_uniform: false,
            json: &decoded.texts.json,
            pages: None,
            rejects: &decoded.rejects,
            erased: &[],
            marks: &decoded.texts.marks,
            scans: &decoded.scans,
            layout,
            captures: &decoded.captures,
            mismatches: &decoded.mismatches,
            format: &input.format,
            is_lossy: &input.is_lossy,
            lossy_hashes: &decoded.texts.lossy_hashes,
            location: input.location.as_ref(),
            keys: input.keys.as_ref(),
            versions: input.versions.as_ref(),
            operations: input.operations.as_deref(),
            shard: input.shard,
            offsets: &input.offsets,
            ingested_at: &input.ingested_at,
        }
    }
}
