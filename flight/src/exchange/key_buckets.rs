//! Merges a key bucket on another node, over one DoExchange call. The owner sends a request, which
//! the response headers accept, then the rows and the last commit. The only response is the output.
//! Flow control limits the rows in transit, and either side abandons the merge by ending the call.

use std::fmt::Display;
use std::sync::Arc;

use arrow::ipc::reader::StreamReader;
use arrow::ipc::writer::{IpcWriteOptions, StreamWriter};
use arrow::ipc::CompressionType;
use arrow_flight::flight_service_client::FlightServiceClient;
use arrow_flight::FlightData;
use arrow_schema::ArrowError;
use futures::stream::BoxStream;
use futures::{stream, FutureExt as _, StreamExt as _, TryStreamExt as _};
use lakewright_actors::error::WorkError;
use lakewright_actors::handover::key_buckets::{
    KeyBucketInput, KeyBucketInputs, KeyBucketMerge, KeyBucketRequest,
};
use lakewright_actors::services::Services;
use lakewright_actors::supervision::merge::key_buckets::accept;
use lakewright_proto::{CommitSeq, NodeId};
use lakewright_storage::silver::key_buckets::KeyBucketOutput;
use lakewright_storage::silver::MergeBatch;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Status, Streaming};

use super::budget::row_bytes;
use super::columns;
use super::send::PeerChannels;

/// The size limit of a key bucket's output.
const MAX_OUTPUT: usize = 64 << 20;

/// The metadata of each message after the request.
#[derive(Serialize, Deserialize)]
enum Frame {
    /// The body is an Arrow stream with its own schema, since commits may differ in their packs.
    Rows(CommitSeq),
    Finish(CommitSeq),
}

fn failed(e: impl Display) -> WorkError {
    WorkError::Restart(e.to_string())
}

fn message(metadata: &impl Serialize) -> Result<FlightData, WorkError> {
    Ok(FlightData::new().with_app_metadata(rmp_serde::to_vec_named(metadata).map_err(failed)?))
}

async fn next<T: DeserializeOwned>(messages: &mut Streaming<FlightData>) -> Result<T, WorkError> {
    let message = messages.message().await.map_err(|e| failed(e.message()))?;
    let message = message.ok_or_else(|| failed("the call ended early"))?;
    rmp_serde::from_slice(&message.app_metadata).map_err(failed)
}

/// Opens a session on another node. Polling the result sends the inputs.
pub(super) async fn open(
    channels: Arc<dyn PeerChannels>,
    to: NodeId,
    request: KeyBucketRequest,
    inputs: KeyBucketInputs,
) -> Result<KeyBucketMerge, WorkError> {
    let (channel, leaves) = channels.to(to).ok_or_else(|| failed("it is not a cluster member"))?;
    let (sender, messages) = mpsc::channel(1);
    sender.try_send(message(&request)?).map_err(failed)?;
    let mut call = Request::new(ReceiverStream::new(messages));
    channels.stamp(call.metadata_mut());
    let mut client = FlightServiceClient::new(channel).max_decoding_message_size(MAX_OUTPUT);
    let mut answers = client.do_exchange(call).await.map_err(|e| failed(e.message()))?.into_inner();
    // Compression costs more than it saves on loopback.
    let sent = send(inputs, sender, leaves.then_some(CompressionType::LZ4_FRAME));
    let session = async move {
        let ((), output) = tokio::try_join!(sent, next::<KeyBucketOutput>(&mut answers))?;
        // Read to the end, so that the stream closes without a reset.
        answers.message().await.map_err(|e| failed(e.message()))?;
        Ok::<_, WorkError>(output)
    };
    Ok(session.boxed())
}

async fn send(
    mut inputs: KeyBucketInputs,
    sender: mpsc::Sender<FlightData>,
    compression: Option<CompressionType>,
) -> Result<(), WorkError> {
    while let Some(input) = inputs.try_next().await? {
        let (data, is_last) = match input {
            KeyBucketInput::Rows(seq, batch) => {
                let body = encode_rows(*batch, compression).map_err(failed)?;
                (message(&Frame::Rows(seq))?.with_data_body(body), false)
            }
            KeyBucketInput::Finish(to) => (message(&Frame::Finish(to))?, true),
        };
        // If the call has ended, its response gives the reason.
        if sender.send(data).await.is_err() || is_last {
            break;
        }
    }
    Ok(())
}

fn encode_rows(
    batch: MergeBatch,
    compression: Option<CompressionType>,
) -> Result<Vec<u8>, ArrowError> {
    // A limit of 0 keeps the payloads in the rows.
    let (rows, _) = columns::join(batch, 0)?;
    let options = IpcWriteOptions::default().try_with_compression(compression)?;
    // Leave room for the schema and validity bitmaps, because growing would copy the rows again.
    let body: Vec<u8> = Vec::with_capacity(row_bytes(&rows) / 8 * 9);
    let mut writer = StreamWriter::try_new_with_options(body, rows.schema_ref(), options)?;
    writer.write(&rows)?;
    writer.into_inner()
}

fn decode(data: Result<FlightData, Status>) -> Result<KeyBucketInput, WorkError> {
    let data = data.map_err(|e| failed(e.message()))?;
    let seq = match rmp_serde::from_slice(&data.app_metadata).map_err(failed)? {
        Frame::Rows(seq) => seq,
        Frame::Finish(to) => return Ok(KeyBucketInput::Finish(to)),
    };
    let mut reader = StreamReader::try_new(&data.data_body[..], None).map_err(failed)?;
    let rows = reader.next().ok_or_else(|| failed("a message has no rows"))?.map_err(failed)?;
    let batch = columns::decode(&rows, &mut std::iter::empty()).map_err(failed)?;
    Ok(KeyBucketInput::Rows(seq, Box::new(batch)))
}

/// Accepts a session from a table's owner. It runs while the response is polled.
pub(super) async fn serve(
    services: Arc<Services>,
    mut messages: Streaming<FlightData>,
) -> Result<BoxStream<'static, Result<FlightData, Status>>, Status> {
    let aborted = |e: WorkError| Status::aborted(e.to_string());
    let request = next(&mut messages).await.map_err(aborted)?;
    let session = accept(services, request, messages.map(decode).boxed()).await.map_err(aborted)?;
    Ok(stream::once(async move { message(&session.await?) }).map_err(aborted).boxed())
}
