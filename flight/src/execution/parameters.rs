//! Bound parameters, which are stored in the prepared statement's handle.

use std::ops::Range;
use std::sync::Arc;
use std::time::{Duration, Instant};

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{ArrayRef, RecordBatch};
use arrow_flight::decode::FlightRecordBatchStream;
use arrow_flight::error::FlightError;
use arrow_flight::sql::server::PeekableFlightDataStream;
use arrow_flight::{FlightData, IpcMessage, SchemaAsIpc};
use arrow_schema::{ArrowError, DataType, Schema, TimeUnit};
use bytes::Bytes;
use futures::{Stream, TryStreamExt};
use lakewright_proto::{Error, ErrorCode, invalid, reasons};
use parking_lot::Mutex;
use tonic::metadata::MetadataMap;
use tonic::{Request, Status};
use uuid::Uuid;

use super::parameter_types::{for_jdbc, with_exact_numbers};
use crate::session::store::Caller;

/// Maximum encoded size of bound parameters.
const MAX_BYTES: usize = 4 << 20;
/// Maximum number and total size of the bindings that wait for their execution.
const MAX_PENDING: usize = 1_024;
const MAX_PENDING_BYTES: usize = 16 << 20;
/// How long a binding waits for its execution.
const PENDING_TTL: Duration = Duration::from_secs(30);
/// The years 1989 to 2103 in milliseconds. As microseconds, they are six weeks of 1970.
const RECENT_MILLIS: Range<i64> = 600_000_000_000..4_200_000_000_000;
/// The years 1 to 9999 in milliseconds, in any zone. As microseconds, they are 1968 to January 1978.
const ALL_MILLIS: Range<i64> = -62_136_000_000_000..253_403_000_000_000;
/// The times of day in milliseconds.
const DAY_MILLIS: Range<i64> = 0..86_400_000;
const UNIT_NOTICE: &str = "a parameter was read as a timestamp near 1970 or a time just after \
    midnight; if that is wrong, the driver sent milliseconds for a finer unit, so use Arrow JDBC 19 \
    or later, or a literal";

/// Recent bindings by statement, for clients that ignore the handle that binding returns.
#[derive(Default)]
pub(crate) struct Pending(Mutex<Vec<(Uuid, Instant, Bytes)>>);

impl Pending {
    pub(crate) fn keep(&self, statement: Uuid, parameters: Bytes) {
        let mut all = self.0.lock();
        all.retain(|(id, at, _)| *id != statement && at.elapsed() <= PENDING_TTL);
        all.push((statement, Instant::now(), parameters));
        while all.len() > MAX_PENDING
            || all.iter().map(|(.., bytes)| bytes.len()).sum::<usize>() > MAX_PENDING_BYTES
        {
            all.remove(0);
        }
    }

    /// Removes a binding, so that it cannot be mistaken for a later one sent to another node.
    pub(crate) fn take(&self, statement: Uuid) -> Option<Bytes> {
        let mut all = self.0.lock();
        let at = all.iter().position(|(id, ..)| *id == statement)?;
        Some(all.remove(at).2)
    }
}

fn too_many(bytes: usize) -> Error {
    invalid(format!("bound parameters take {bytes} bytes; the limit is {MAX_BYTES}"))
        .because(reasons::STATEMENT_LIMIT, &[])
}

/// Decodes a client's messages into batches.
pub(crate) fn batches(
    messages: impl Stream<Item = Result<FlightData, Status>> + Send + 'static,
) -> FlightRecordBatchStream {
    // The first message may contain only the command.
    let data = messages.try_filter(|d| std::future::ready(!d.data_header.is_empty()));
    FlightRecordBatchStream::new_from_flight_data(data.map_err(FlightError::from))
}

pub(crate) fn decode_error(e: FlightError) -> Status {
    Status::invalid_argument(format!("invalid bound parameters: {e}"))
}

/// Reads all parameter rows. Returns `None` if the client sends no columns.
pub(crate) async fn read(
    caller: &Caller,
    request: Request<PeekableFlightDataStream>,
) -> Result<Option<RecordBatch>, Status> {
    let is_java = has_agent(request.metadata(), "grpc-java");
    let mut rows = batches(request.into_inner());
    let mut batches = Vec::new();
    let mut size = 0;
    while let Some(batch) = rows.try_next().await.map_err(decode_error)? {
        size += batch.get_array_memory_size();
        // Decoded batches are larger than their encoding, so allow a margin.
        if size > 4 * MAX_BYTES {
            return Err(too_many(size).into());
        }
        batches.push(batch);
    }
    let Some(schema) = rows.schema().filter(|s| !s.fields().is_empty()) else { return Ok(None) };
    let all = arrow::compute::concat_batches(schema, &batches)
        .map_err(|e| Status::invalid_argument(e.to_string()))?;
    let all = without_unions(&with_exact_numbers(&all)?)
        .map_err(|e| Status::invalid_argument(e.to_string()))?;
    if is_java && all.columns().iter().any(has_wrong_unit) {
        return Err(Status::invalid_argument(
            "a timestamp parameter would be read as early 1970, because the driver sent \
             milliseconds for a finer unit; use Arrow JDBC 19 or later, or a timestamp literal",
        ));
    }
    if is_java && all.columns().iter().any(may_have_wrong_unit) {
        caller.state.defer_notice(UNIT_NOTICE);
        // JDBC does not show passports.
        caller.state.unit_warning.call_once(|| {
            tracing::warn!(tenant = %caller.slug, user = %caller.user_id, "{UNIT_NOTICE}");
        });
    }
    Ok(Some(all))
}

/// Repeats the notice of [`read`] for a query, whose session may not be that of its binding.
pub(crate) fn note_unit(caller: &Caller, headers: &MetadataMap, bound: &[u8]) -> Result<(), Error> {
    if has_agent(headers, "grpc-java") && decode(bound)?.columns().iter().any(may_have_wrong_unit) {
        caller.state.defer_notice(UNIT_NOTICE);
    }
    Ok(())
}

pub(crate) fn has_agent(headers: &MetadataMap, part: &str) -> bool {
    let agent = headers.get("user-agent").and_then(|agent| agent.to_str().ok());
    agent.is_some_and(|agent| agent.contains(part))
}

/// Detects the timestamps of a JDBC driver that [`for_client`] cannot recognize. Other Java clients
/// may mean 1970, so a whole minute is accepted.
fn has_wrong_unit(values: &ArrayRef) -> bool {
    let minute: i64 = match values.data_type() {
        DataType::Timestamp(TimeUnit::Microsecond, _) => 60_000_000,
        DataType::Timestamp(TimeUnit::Nanosecond, _) => 60_000_000_000,
        _ => return false,
    };
    has_count(values, |count| RECENT_MILLIS.contains(&count) && count % minute != 0)
}

/// Returns whether a value would also be valid, but different, as milliseconds.
fn may_have_wrong_unit(values: &ArrayRef) -> bool {
    let valid = match values.data_type() {
        DataType::Timestamp(TimeUnit::Microsecond | TimeUnit::Nanosecond, _) => ALL_MILLIS,
        DataType::Time64(_) => DAY_MILLIS,
        _ => return false,
    };
    has_count(values, |count| count != 0 && valid.contains(&count))
}

fn has_count(values: &ArrayRef, matches: impl Fn(i64) -> bool) -> bool {
    let Ok(counts) = arrow::compute::cast(values, &DataType::Int64) else { return false };
    let mut counts = counts.as_primitive::<Int64Type>().iter().flatten();
    counts.any(matches)
}

/// Replaces each union column with its values. Some clients wrap every parameter in a union.
fn without_unions(rows: &RecordBatch) -> Result<RecordBatch, ArrowError> {
    let plain = |column: &ArrayRef| {
        let Some(choices) = column.as_union_opt().filter(|_| rows.num_rows() > 0) else {
            return Ok(Arc::clone(column));
        };
        let values: Vec<ArrayRef> = (0..rows.num_rows()).map(|row| choices.value(row)).collect();
        arrow::compute::concat(&values.iter().map(|value| &**value).collect::<Vec<_>>())
    };
    let columns = rows.columns().iter().map(plain).collect::<Result<Vec<_>, ArrowError>>()?;
    RecordBatch::try_from_iter(rows.schema_ref().fields().iter().map(|f| f.name()).zip(columns))
}

/// Encodes parameters for a handle as an Arrow IPC stream of one batch.
pub(crate) fn encode(rows: &RecordBatch) -> Result<Bytes, Error> {
    let fault = |e| Error::new(ErrorCode::Internal, format!("cannot encode parameters: {e}"));
    let mut writer =
        arrow::ipc::writer::StreamWriter::try_new(Vec::new(), rows.schema_ref()).map_err(fault)?;
    writer.write(rows).map_err(fault)?;
    let bytes = writer.into_inner().map_err(fault)?;
    if bytes.len() > MAX_BYTES {
        return Err(too_many(bytes.len()));
    }
    Ok(bytes.into())
}

/// Reverses [`encode`].
pub(crate) fn decode(bytes: &[u8]) -> Result<RecordBatch, Error> {
    let fault = |e| invalid(format!("invalid bound parameters: {e}"));
    let mut reader = arrow::ipc::reader::StreamReader::try_new(bytes, None).map_err(fault)?;
    let rows = reader.next().transpose().map_err(fault)?;
    Ok(rows.unwrap_or_else(|| RecordBatch::new_empty(reader.schema())))
}

/// Adapts an encoded parameter schema to the Arrow JDBC driver. Clients may still bind other types.
pub(crate) fn for_client(encoded: Bytes, headers: &MetadataMap) -> Result<Bytes, Error> {
    if !has_agent(headers, "JDBC") {
        return Ok(encoded);
    }
    let declared = Schema::try_from(IpcMessage(encoded))
        .map_err(|e| Error::new(ErrorCode::Internal, format!("cannot decode schema: {e}")))?;
    message(&Schema::new(declared.fields().iter().map(|field| for_jdbc(field)).collect::<Vec<_>>()))
}

/// Encodes a schema as an encapsulated IPC message.
pub(crate) fn message(schema: &Schema) -> Result<Bytes, Error> {
    let options = arrow::ipc::writer::IpcWriteOptions::default();
    let IpcMessage(bytes) = SchemaAsIpc::new(schema, &options)
        .try_into()
        .map_err(|e| Error::new(ErrorCode::Internal, format!("cannot encode schema: {e}")))?;
    Ok(bytes)
}
