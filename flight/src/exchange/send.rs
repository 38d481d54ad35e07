//! The sender runs one task per transfer, which holds its credit until it is accepted or rejected.

use std::sync::Arc;
use std::time::{Duration, Instant};

use arrow::ipc::CompressionType;
use arrow::ipc::writer::IpcWriteOptions;
use arrow_array::StringArray;
use arrow_flight::encode::FlightDataEncoderBuilder;
use arrow_flight::error::FlightError;
use arrow_flight::flight_service_client::FlightServiceClient;
use arrow_flight::{FlightData, FlightDescriptor};
use futures::future::BoxFuture;
use futures::{Future, FutureExt as _, Stream, StreamExt as _, TryStreamExt as _, stream};
use lakewright_actors::error::WorkError;
use lakewright_actors::handover::call::{Message, Messages};
use lakewright_actors::handover::remote::{CommitTicket, RemoteBatch, RemoteHandover};
use lakewright_actors::runtime::workers::Workers;
use lakewright_proto::{CommitSeq, Error, ErrorCode, NodeId};
use lakewright_storage::parquet::WirePage;
use lakewright_storage::silver::MergeBatch;
use tokio::sync::{mpsc, oneshot};
use tonic::{Request, Status};

use super::channels::PeerChannels;
use super::resend::{TransferFailure, retry_delay};
use super::{FrameMetadata, TransferHeader, TransferResponse, columns};

/// Transfer timeout, after which the merge reads the rows from Bronze.
const TIMEOUT: Duration = Duration::from_secs(60);
/// Maximum message size. Larger batches are split.
const MESSAGE: usize = 8 << 20;

/// Sends rows to other nodes over Arrow Flight.
pub struct FlightHandover {
    channels: Arc<dyn PeerChannels>,
    work: Workers,
}

impl FlightHandover {
    /// Creates a sender whose tasks run on `work`.
    pub fn new(channels: Arc<dyn PeerChannels>, work: Workers) -> Self {
        Self { channels, work }
    }
}

impl RemoteHandover for FlightHandover {
    fn post(&self, to: NodeId, parcel: RemoteBatch) -> CommitTicket {
        let (posted, number) = CommitTicket::new();
        let channels = Arc::clone(&self.channels);
        self.work.spawn(async move {
            let table = parcel.table;
            let bytes = parcel.bytes;
            let outcome = match tokio::time::timeout(TIMEOUT, deliver(channels.as_ref(), to, parcel, number)).await {
                Ok(Ok(true)) => "taken",
                Ok(Ok(false)) => "refused",
                Ok(Err(e)) => {
                    tracing::debug!(%to, %table, error = %e, "batch transfer failed; the merging node will read it from Bronze");
                    "lost"
                }
                Err(_) => "late",
            };
            metrics::counter!("lakewright_exchange_parcels_total", "outcome" => outcome).increment(1);
            metrics::counter!("lakewright_exchange_bytes_total", "outcome" => outcome).increment(bytes);
        });
        posted
    }

    fn is_on_another_machine(&self, node: NodeId) -> bool {
        self.channels.to(node).is_some_and(|(_, leaves)| leaves)
    }

    fn call(
        &self,
        to: NodeId,
        sent: mpsc::Receiver<Message>,
    ) -> BoxFuture<'static, Result<Messages, WorkError>> {
        super::tasks::call(Arc::clone(&self.channels), to, sent).boxed()
    }
}

/// Encodes a transfer: the header immediately, the rows once the receiver is ready, then the commit
/// number. If encoding or the commit fails, the stream ends early and is discarded.
pub(super) async fn pack(
    header: TransferHeader,
    batches: Vec<MergeBatch>,
    compression: Option<CompressionType>,
    receiver_ready: oneshot::Receiver<()>,
    number: impl Future<Output = Result<CommitSeq, oneshot::error::RecvError>> + Send + 'static,
) -> Result<impl Stream<Item = FlightData> + Send + 'static, FlightError> {
    let header =
        rmp_serde::to_vec_named(&header).map_err(|e| FlightError::ExternalError(Box::new(e)))?;
    let options = IpcWriteOptions::default().try_with_compression(compression)?;
    let mut rows = Vec::with_capacity(batches.len());
    let mut payloads = Vec::new();
    // All batches of a transfer must have the same columns.
    let lacks = batches.iter().any(|batch| batch.missing.is_some());
    for mut batch in batches {
        if lacks && batch.missing.is_none() {
            batch.missing = Some(StringArray::new_null(batch.rows.num_rows()));
        }
        let (joined, pages) = columns::join(batch, MESSAGE)?;
        rows.push(Ok(joined));
        payloads.extend(pages);
    }
    let mut rows = FlightDataEncoderBuilder::new()
        .with_options(options)
        .with_max_flight_data_size(MESSAGE)
        .with_flight_descriptor(Some(FlightDescriptor::new_cmd(header)))
        .build(stream::iter(rows));
    let first = rows.try_next().await?;
    let payloads = (0..).zip(payloads).flat_map(|(batch, pages)| {
        pages.wire_pages().map(|sheet| page(batch, sheet)).collect::<Vec<_>>()
    });
    let payloads = stream::iter(payloads.collect::<Vec<_>>());
    let end =
        stream::once(async move { message(&FrameMetadata::Committed { seq: number.await.ok()? }) });
    let rest = async move {
        match receiver_ready.await {
            Ok(()) => rows.map(Result::ok).chain(payloads).chain(end).left_stream(),
            Err(_) => stream::empty().right_stream(),
        }
    };
    let messages = stream::once(std::future::ready(first)).chain(rest.flatten_stream());
    Ok(messages.take_while(|m| std::future::ready(m.is_some())).filter_map(std::future::ready))
}

/// Builds a frame without an Arrow header.
fn message(what: &FrameMetadata) -> Option<FlightData> {
    Some(FlightData::new().with_app_metadata(rmp_serde::to_vec_named(what).ok()?))
}

fn page(batch: u32, sheet: WirePage) -> Option<FlightData> {
    let WirePage { rows, plain, bytes } = sheet;
    Some(message(&FrameMetadata::Payload { batch, rows, plain })?.with_data_body(bytes))
}

/// Sends the rows, retrying connection failures, and returns whether they were accepted. `number`
/// resolves after the Bronze commit. The credit is released on return.
async fn deliver(
    channels: &dyn PeerChannels,
    to: NodeId,
    parcel: RemoteBatch,
    number: oneshot::Receiver<CommitSeq>,
) -> Result<bool, Error> {
    let RemoteBatch { tenant, table, shard, first_offset, batches, permits: _permits, .. } = parcel;
    let batches: Vec<MergeBatch> = batches
        .into_iter()
        .map(MergeBatch::strip_payloads)
        .collect::<Result<_, _>>()
        .map_err(|e| internal_error(&e))?;
    // The memory needed on the receiver.
    let bytes = batches.iter().map(|b| b.memory() as u64).sum();
    let number = number.shared();
    let mut tries = 0;
    let mut lost = None;
    loop {
        let seq = number.clone().now_or_never().filter(|_| tries > 0).and_then(Result::ok);
        let header = TransferHeader { tenant, table, shard, first_offset, bytes, seq };
        let e = match send_once(channels, to, header, batches.clone(), number.clone()).await {
            Ok(taken) => return Ok(taken),
            Err(e) => e,
        };
        tries += 1;
        let since = lost.get_or_insert_with(Instant::now).elapsed();
        let void = matches!(number.clone().now_or_never(), Some(Err(_)));
        let Some(pause) = retry_delay(TransferFailure {
            tries,
            since,
            broken: e.code == ErrorCode::Unavailable,
            void,
        }) else {
            return Err(e);
        };
        tracing::debug!(%to, %table, tries, error = %e, "connection lost during a batch transfer; retrying");
        tokio::time::sleep(pause).await;
    }
}

/// Builds a non-retryable error.
fn internal_error(e: &dyn std::fmt::Display) -> Error {
    Error::new(ErrorCode::Internal, e.to_string())
}

/// Converts a status, mapping transport failures to `Unavailable`.
fn status_to_error(status: &Status) -> Error {
    let code = if std::error::Error::source(status).is_some() {
        ErrorCode::Unavailable
    } else {
        ErrorCode::Internal
    };
    Error::new(code, status.message())
}

/// Makes one transfer attempt.
async fn send_once(
    channels: &dyn PeerChannels,
    to: NodeId,
    header: TransferHeader,
    batches: Vec<MergeBatch>,
    number: impl Future<Output = Result<CommitSeq, oneshot::error::RecvError>> + Send + 'static,
) -> Result<bool, Error> {
    let (channel, leaves) =
        channels.to(to).ok_or_else(|| internal_error(&"the receiver is not a cluster member"))?;
    // Compression costs more than it saves on loopback.
    let compression = leaves.then_some(CompressionType::LZ4_FRAME);
    let (come, receiver_ready) = oneshot::channel();
    let mut request = Request::new(
        pack(header, batches, compression, receiver_ready, number)
            .await
            .map_err(|e| internal_error(&e))?,
    );
    channels.stamp(request.metadata_mut());
    let mut client = FlightServiceClient::new(channel).max_encoding_message_size(usize::MAX);
    let mut answers = client.do_put(request).await.map_err(|e| status_to_error(&e))?.into_inner();
    let mut come = Some(come);
    loop {
        let answer = answers.try_next().await.map_err(|e| status_to_error(&e))?;
        let answer =
            answer.ok_or_else(|| internal_error(&"the receiver did not acknowledge the batch"))?;
        let answer: TransferResponse =
            rmp_serde::from_slice(&answer.app_metadata).map_err(|e| internal_error(&e))?;
        match answer {
            TransferResponse::Come => {
                // The stream may already have ended with the call.
                let _ = come.take().map(|come| come.send(()));
            }
            last => return Ok(last == TransferResponse::Taken),
        }
    }
}
