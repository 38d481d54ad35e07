//! Removes records from a batch, such as those of a file that is foreign to its table.

use arrow::compute::filter;
use arrow_array::{Array, BooleanArray};
use lakewright_connector::RawBatch;

use crate::error::WorkError;

/// Returns the records of a batch that are not from foreign files, if it has such files.
pub(super) fn without_foreign(batch: &RawBatch) -> Result<Option<RawBatch>, WorkError> {
    let foreign = Vec::from_iter(batch.arrivals.iter().filter(|file| file.is_foreign));
    let Some(locations) = batch.location.as_ref().filter(|_| !foreign.is_empty()) else {
        return Ok(None);
    };
    let is_related = |location: Option<&str>| {
        let file = location.and_then(|location| location.rsplit_once('@')).map(|(file, _)| file);
        Some(foreign.iter().all(|of| of.file.export.is_none() && file != Some(&of.file.name)))
    };
    let rows = RawBatch { oversize: Vec::new(), ..batch.clone() };
    keep(rows, &locations.iter().map(is_related).collect()).map(Some)
}

pub(super) fn keep(mut batch: RawBatch, wanted: &BooleanArray) -> Result<RawBatch, WorkError> {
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
