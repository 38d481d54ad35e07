//! Sends raw records to the node that examines or validates them.

use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int8Type;
use arrow_array::{Array, ArrayRef, BinaryViewArray, Int8Array, NullArray, RecordBatch};
use lakewright_connector::{DeclaredColumn, PayloadFormat, RawBatch};
use lakewright_proto::{RecordOperation, SourcePosition};
use lakewright_storage::records::{Payloads, RecordColumns};
use serde::{Deserialize, Serialize};

use super::{Call, failed};
use crate::error::WorkError;

/// Describes the records. Their files, notices and position matter only to their reader.
#[derive(Serialize, Deserialize)]
struct Description {
    format: PayloadFormat,
    csv_header: Option<Vec<String>>,
    columns: Vec<DeclaredColumn>,
    /// Whether the records follow as columns.
    is_flat: bool,
}

/// Returns whether another node would process a batch as its reader does.
pub(crate) fn is_portable(batch: &RawBatch) -> bool {
    batch.oversize.is_empty() && !batch.arrivals.iter().any(|file| file.is_foreign)
}

fn shared<A: Array + Clone + 'static>(column: Option<&A>) -> Option<ArrayRef> {
    column.map(|array| Arc::new(array.clone()) as ArrayRef)
}

fn named<A: Array + Clone + 'static>(rows: &RecordBatch, name: &str) -> Option<A> {
    rows.column_by_name(name)?.as_any().downcast_ref().cloned()
}

impl Call {
    /// Sends a batch that [`is_portable`].
    pub async fn send_records(&mut self, batch: &RawBatch) -> Result<(), WorkError> {
        let codes = |all: &Vec<RecordOperation>| {
            Int8Array::from_iter_values(all.iter().map(|operation| operation.code()))
        };
        let flat = batch.payload.columns();
        let payloads: ArrayRef = match flat {
            Some(_) => Arc::new(NullArray::new(batch.payload.len())),
            None => Arc::new(batch.payload.rendered()),
        };
        let columns = [
            ("payload", Some(payloads)),
            ("location", shared(batch.location.as_ref())),
            ("key", shared(batch.key.as_ref())),
            ("version", shared(batch.version.as_ref())),
            ("event_time", shared(batch.event_time.as_ref())),
            ("operation", shared(batch.operation.as_ref().map(codes).as_ref())),
            ("request_id", shared(batch.request_id.as_ref())),
        ];
        let present = columns.into_iter().filter_map(|(name, column)| Some((name, column?)));
        let rows = RecordBatch::try_from_iter(present).map_err(failed)?;
        let description = Description {
            format: batch.format,
            csv_header: batch.csv_header.clone(),
            columns: batch.columns.clone(),
            is_flat: flat.is_some(),
        };
        self.send_batch(&description, &rows).await?;
        match flat {
            Some(records) => self.send_batch(&(), records.rows()).await,
            None => Ok(()),
        }
    }

    pub async fn receive_records(&mut self) -> Result<RawBatch, WorkError> {
        let (Description { format, csv_header, columns, is_flat }, rows) =
            self.receive_batch().await?;
        let payload: Option<Payloads> = match is_flat {
            true => RecordColumns::from_rows(&self.receive_batch::<()>().await?.1).map(Into::into),
            false => named::<BinaryViewArray>(&rows, "payload").map(Into::into),
        };
        let payload = payload.ok_or_else(|| failed("a batch has no payloads"))?;
        let operations = |codes: &ArrayRef| -> Option<Vec<RecordOperation>> {
            let codes = codes.as_primitive_opt::<Int8Type>()?.values();
            codes.iter().map(|code| RecordOperation::from_code(*code)).collect()
        };
        let operation = rows.column_by_name("operation").map(operations);
        Ok(RawBatch {
            csv_header,
            columns,
            location: named(&rows, "location"),
            key: named(&rows, "key"),
            version: named(&rows, "version"),
            event_time: named(&rows, "event_time"),
            operation: operation
                .map(|parsed| parsed.ok_or_else(|| failed("unknown operation")))
                .transpose()?,
            request_id: named(&rows, "request_id"),
            ..RawBatch::new(format, payload, SourcePosition(String::new()))
        })
    }
}
