//! Reduces a batch: that of a requested copy to the key ranges that differ from Silver, and that
//! of a folder to the files that belong to its table.

use std::sync::Arc;

use arrow_array::BooleanArray;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use lakewright_catalog::records::Recopy;
use lakewright_connector::RawBatch;

use super::checked::Fetched;
use super::export::Export;
use super::foreign::keep;
use super::validator::Validator;
use crate::error::WorkError;

/// Lists all keys of a batch in the export, and returns the records that the request covers.
pub(super) async fn select(
    validator: Arc<Validator>,
    export: Export,
    request: Recopy,
    batch: RawBatch,
) -> Result<RawBatch, WorkError> {
    let work = move || {
        // Without oversize records, a record's offset is its row.
        let rows = RawBatch { oversize: Vec::new(), ..batch.clone() };
        let fetched = Fetched {
            questions: Vec::new(),
            batch: rows,
            columns: Vec::new(),
            was_altered: false,
            is_listed: true,
            offset: 0,
            ingested_at: 0,
        };
        let output = validator.check(fetched)?.output;
        export.add(&output.quality);
        let mut wanted = vec![false; batch.payload.len()];
        let keys = output.quality["source_key"].as_string::<i32>();
        let offsets = output.quality["address_offset"].as_primitive::<Int64Type>();
        for (key, row) in keys.iter().zip(offsets.values()) {
            wanted[*row as usize] |= key.is_some_and(|key| request.covers(key));
        }
        keep(batch, &BooleanArray::from(wanted))
    };
    tokio::task::spawn_blocking(work).await.map_err(|e| WorkError::restart(e.to_string()))?
}
