//! Encodes a batch as an Arrow IPC stream. Constant columns, which are most of the bytes of a narrow
//! row, are run-end encoded.

use std::sync::Arc;

use arrow::compute::take;
use arrow::ipc::CompressionType;
use arrow::ipc::reader::StreamDecoder;
use arrow::ipc::writer::{IpcWriteOptions, StreamWriter};
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int32Type;
use arrow_array::{
    Array as _, ArrayRef, Int32Array, RecordBatch, RecordBatchOptions, RunArray, UInt32Array,
};
use arrow_buffer::Buffer;
use arrow_schema::{ArrowError, Field, Schema};
use bytes::Bytes;
use lakewright_storage::parquet::{is_constant, repeated};

/// Room for the schema and the padding of a stream.
const HEADER_BYTES: usize = 16 << 10;

/// Returns a batch with other encodings of the same values.
fn recode(
    batch: &RecordBatch,
    column: impl Fn(&ArrayRef) -> Result<ArrayRef, ArrowError>,
) -> Result<RecordBatch, ArrowError> {
    let columns = batch.columns().iter().map(column).collect::<Result<Vec<_>, _>>()?;
    let fields = batch.schema_ref().fields().iter().zip(&columns);
    let fields =
        fields.map(|(f, column)| Field::clone(f).with_data_type(column.data_type().clone()));
    let schema =
        Schema::new_with_metadata(Vec::from_iter(fields), batch.schema_ref().metadata().clone());
    let options = RecordBatchOptions::new().with_row_count(Some(batch.num_rows()));
    RecordBatch::try_new_with_options(Arc::new(schema), columns, &options)
}

fn as_run(column: &ArrayRef) -> Result<ArrayRef, ArrowError> {
    match i32::try_from(column.len()) {
        Ok(rows) if is_constant(column) => {
            let value = take(column, &UInt32Array::from(vec![0]), None)?;
            Ok(Arc::new(RunArray::<Int32Type>::try_new(&Int32Array::from(vec![rows]), &value)?))
        }
        _ => Ok(Arc::clone(column)),
    }
}

fn expanded(column: &ArrayRef) -> Result<ArrayRef, ArrowError> {
    let Some(run) = column.as_run_opt::<Int32Type>() else { return Ok(Arc::clone(column)) };
    let value = run.values();
    match value.as_string_opt::<i32>() {
        _ if value.len() != 1 => Err(ArrowError::IpcError("a column has several runs".into())),
        _ if value.is_null(0) => Ok(arrow_array::new_null_array(value.data_type(), run.len())),
        Some(text) => Ok(Arc::new(repeated(text.value(0), run.len()))),
        None => take(value, &UInt32Array::from_value(0, run.len()), None),
    }
}

pub(super) fn encode(batch: &RecordBatch, compresses: bool) -> Result<Bytes, ArrowError> {
    let batch = recode(batch, as_run)?;
    let codec = compresses.then_some(CompressionType::LZ4_FRAME);
    let options = IpcWriteOptions::default().try_with_compression(codec)?;
    // Growing the buffer would copy the rows again.
    let body = Vec::with_capacity(batch.get_array_memory_size() / 8 * 9 + HEADER_BYTES);
    let mut writer = StreamWriter::try_new_with_options(body, batch.schema_ref(), options)?;
    writer.write(&batch)?;
    writer.into_inner().map(Bytes::from)
}

pub(super) fn decode(body: Bytes) -> Result<RecordBatch, ArrowError> {
    let batch = StreamDecoder::new().decode(&mut Buffer::from(body))?;
    recode(&batch.ok_or_else(|| ArrowError::IpcError("a message has no rows".into()))?, expanded)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use arrow_array::builder::{ListBuilder, StringBuilder};
    use arrow_array::{Int64Array, StringArray, TimestampMicrosecondArray};
    use proptest::prelude::*;

    use super::*;

    fn batch(values: &[Option<i64>]) -> RecordBatch {
        let texts = values.iter().map(|value| value.map(|n| "ab".repeat(n as usize)));
        let mut lists = ListBuilder::new(StringBuilder::new());
        for value in values {
            lists.append_option(value.map(|n| vec![Some("x"); n as usize]));
        }
        let times = TimestampMicrosecondArray::from(values.to_vec()).with_timezone("UTC");
        let columns: [ArrayRef; 4] = [
            Arc::new(Int64Array::from(values.to_vec())),
            Arc::new(StringArray::from_iter(texts)),
            Arc::new(lists.finish()),
            Arc::new(times),
        ];
        RecordBatch::try_from_iter(["a", "b", "c", "d"].into_iter().zip(columns)).unwrap()
    }

    proptest! {
        #[test]
        fn batches_arrive_unchanged(
            runs in prop::collection::vec((prop::option::of(0..3_i64), 0..90_usize), 0..3),
            skipped in 0..90_usize,
            compresses in any::<bool>(),
        ) {
            let whole = batch(&Vec::from_iter(runs.iter().flat_map(|run| vec![run.0; run.1])));
            let skipped = skipped.min(whole.num_rows());
            let sent = whole.slice(skipped, whole.num_rows() - skipped);
            prop_assert_eq!(decode(encode(&sent, compresses)?)?, sent);
        }
    }

    #[test]
    fn constant_columns_take_no_space_per_row() {
        let size = |rows: usize| encode(&batch(&vec![Some(0); rows]), false).unwrap().len();
        assert_eq!(size(10_000), size(100));
    }
}
