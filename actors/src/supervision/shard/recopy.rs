//! Reduces a batch: that of a requested copy to the key ranges that differ from Silver, and that
//! of a folder to the files that belong to its table.

use std::sync::Arc;

use arrow::compute::filter;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{Array, BooleanArray};
use lakewright_catalog::records::Recopy;
use lakewright_connector::RawBatch;

use super::checked::Fetched;
use super::export::Export;
use super::schema::Validator;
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

/// Returns the records of a batch that are not from foreign files, if it has such files.
pub(super) fn without_foreign(batch: &RawBatch) -> Result<Option<RawBatch>, WorkError> {
    let foreign = Vec::from_iter(batch.arrivals.iter().filter(|file| file.is_foreign));
    let Some(locations) = batch.location.as_ref().filter(|_| !foreign.is_empty()) else {
        return Ok(None);
    };
    let is_related = |location: Option<&str>| {
        let file = location.and_then(|own| own.rsplit_once('@')).map(|(file, _)| file);
        Some(foreign.iter().all(|of| of.file.export.is_none() && file != Some(&of.file.name)))
    };
    let rows = RawBatch { oversize: Vec::new(), ..batch.clone() };
    keep(rows, &locations.iter().map(is_related).collect()).map(Some)
}

fn keep(mut batch: RawBatch, wanted: &BooleanArray) -> Result<RawBatch, WorkError> {
    fn rows<A: Array + Clone + 'static>(all: A, wanted: &BooleanArray) -> Result<A, WorkError> {
        let kept = filter(&all, wanted).ok().and_then(|kept| kept.as_any().downcast_ref().cloned());
        kept.ok_or_else(|| WorkError::restart("the columns of a batch differ in length"))
    }
    batch.oversize.iter_mut().for_each(|record| record.before_row = 0);
    if let Some(operations) = &mut batch.operation {
        let mut wanted = wanted.values().iter();
        operations.retain(|_| wanted.next() == Some(true));
    }
    Ok(RawBatch {
        payload: batch.payload.filter(wanted).map_err(|e| WorkError::restart(e.to_string()))?,
        location: batch.location.map(|all| rows(all, wanted)).transpose()?,
        key: batch.key.map(|all| rows(all, wanted)).transpose()?,
        version: batch.version.map(|all| rows(all, wanted)).transpose()?,
        event_time: batch.event_time.map(|all| rows(all, wanted)).transpose()?,
        request_id: batch.request_id.map(|all| rows(all, wanted)).transpose()?,
        ..batch
    })
}
