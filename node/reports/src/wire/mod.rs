//! Converts requests and answers to and from the messages of the admin API.

mod outline;
mod question;
mod report;

use arrow::array::RecordBatch;
use arrow::compute::concat_batches;
use arrow::ipc::reader::StreamReader;
use arrow::ipc::writer::StreamWriter;
use lakewright_proto::Error;

pub use self::outline::outline;
pub use self::question::{decode_notes, decode_question, describe, encode_notes};
pub use self::question::{encode_question, filter_pairs, receive};
pub use self::report::{ReportAnswer, decode_selection, encode_block, encode_selection};
use crate::rows::unreadable;

/// Encodes a batch as a complete Arrow IPC stream.
pub fn encode_rows(batch: &RecordBatch) -> Result<Vec<u8>, Error> {
    let mut writer = StreamWriter::try_new(Vec::new(), batch.schema_ref()).map_err(unreadable)?;
    writer.write(batch).map_err(unreadable)?;
    writer.into_inner().map_err(unreadable)
}

/// Reverses [`encode_rows`].
pub fn decode_rows(ipc: &[u8]) -> Result<RecordBatch, Error> {
    let reader = StreamReader::try_new(ipc, None).map_err(unreadable)?;
    let schema = reader.schema();
    let batches = reader.collect::<Result<Vec<_>, _>>().map_err(unreadable)?;
    concat_batches(&schema, &batches).map_err(unreadable)
}
