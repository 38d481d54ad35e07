//! The receiver reserves credit, reads the rows and commit number, then offers them to the merge.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use arrow_flight::decode::FlightRecordBatchStream;
use arrow_flight::error::FlightError;
use arrow_flight::flight_service_server::{FlightService, FlightServiceServer};
use arrow_flight::{
    Action, ActionType, Criteria, Empty, FlightData, FlightDescriptor, FlightInfo,
    HandshakeRequest, HandshakeResponse, PollInfo, PutResult, SchemaResult, Ticket,
};
use futures::stream::BoxStream;
use futures::{Stream, StreamExt as _, TryStreamExt as _, stream};
use lakewright_actors::handover::buffer::CommittedBatch;
use lakewright_actors::handover::credit::Permit;
use lakewright_actors::services::Services;
use lakewright_proto::grpc::BoxedServer;
use lakewright_proto::{CommitSeq, async_impl};
use lakewright_storage::parquet::{Pages, WirePage};
use lakewright_storage::silver::MergeBatch;
use parking_lot::Mutex;
use tonic::{Request, Response, Status, Streaming};

use super::budget::{Budget, row_bytes};
use super::{FrameMetadata, MAX_MESSAGE, TransferHeader, TransferResponse, columns};

/// How long a transfer waits for a stalled merge, which must not block shards on other nodes. It
/// waits longer for a slow one, which would fall further behind by reading from Bronze.
const STALL_TIMEOUT: Duration = Duration::from_secs(10);

/// Timeout for receiving the rows and commit number, since the merge may be waiting.
const RECEIVE_TIMEOUT: Duration = Duration::from_secs(10);

/// Receives rows for this node's merges. Only cluster members can call it.
#[derive(Clone, Default)]
pub struct ExchangeService {
    /// Set after startup. Until then, all transfers are rejected.
    services: Arc<OnceLock<Arc<Services>>>,
}

type ResponseStream<T> = BoxStream<'static, Result<T, Status>>;

impl ExchangeService {
    /// Starts accepting transfers.
    pub fn open(&self, services: Arc<Services>) {
        // A process runs one node, so later calls are ignored.
        let _ = self.services.set(services);
    }

    /// Returns the node's services once it has started.
    pub fn services(&self) -> Option<&Arc<Services>> {
        self.services.get()
    }

    /// Returns the gRPC service for the peer server.
    #[inline(never)]
    pub fn server(self) -> BoxedServer<FlightServiceServer<Self>> {
        BoxedServer::new(FlightServiceServer::new(self).max_decoding_message_size(MAX_MESSAGE))
    }

    /// Reserves credit. Returns `None` on timeout or if this node does not need the rows.
    pub(super) async fn reserve_credit(&self, header: &TransferHeader) -> Option<Permit> {
        let services = self.services.get()?;
        if !services.catalog.view().merges(services.node, header.table).unwrap_or_default() {
            return None;
        }
        if header.seq.is_some_and(|seq| !services.exchange.lacks(header.table, seq)) {
            return None;
        }
        let bytes = usize::try_from(header.bytes).unwrap_or(usize::MAX);
        let credit = services.remote_credit.acquire(header.tenant, bytes);
        services.exchange.while_merging(header.table, STALL_TIMEOUT, credit).await
    }

    /// Reads the rows and commit number and offers them to the merge.
    async fn receive(&self, parcel: IncomingTransfer, permit: Permit) -> Result<(), Status> {
        let IncomingTransfer { header, first, messages } = parcel;
        let services = self
            .services
            .get()
            .ok_or_else(|| Status::unavailable("this node is still starting"))?;
        // The merge waits for these rows until the guard is dropped.
        let coming =
            services.exchange.announce_remote(header.table, header.shard, header.first_offset);
        let mut budget = Budget::new(&services.remote_credit, &header, permit);
        let rows = unpack(
            stream::once(std::future::ready(Ok(first))).chain(messages),
            header.bytes,
            |bytes| budget.charge(bytes),
        );
        let late = |_| Status::deadline_exceeded("timed out receiving the rows");
        let (batches, seq) = tokio::time::timeout(RECEIVE_TIMEOUT, rows).await.map_err(late)??;
        // The table may have been reassigned during the transfer.
        if services.catalog.view().merges(services.node, header.table).unwrap_or_default() {
            services.exchange.offer(
                header.table,
                seq,
                CommittedBatch { batches, permits: budget.permits(), held: None },
            );
        }
        drop(coming);
        Ok(())
    }

    /// Returns the next response and state.
    async fn next_response(self, step: Step) -> Result<Option<(PutResult, Step)>, Status> {
        let (answer, next) = match step {
            Step::Requested(parcel) => match self.reserve_credit(&parcel.header).await {
                Some(permit) => (TransferResponse::Come, Step::Reserved(parcel, permit)),
                None => (TransferResponse::Refused, Step::Done),
            },
            Step::Reserved(parcel, permit) => {
                self.receive(*parcel, permit).await?;
                (TransferResponse::Taken, Step::Done)
            }
            Step::Done => return Ok(None),
        };
        let app_metadata =
            rmp_serde::to_vec_named(&answer).map_err(|e| Status::internal(e.to_string()))?.into();
        Ok(Some((PutResult { app_metadata }, next)))
    }
}

/// Decodes the rows and commit number, charging bytes on arrival and enforcing the payload limit.
pub(super) async fn unpack(
    messages: impl Stream<Item = Result<FlightData, Status>> + Send + 'static,
    max_bytes: u64,
    mut charge: impl FnMut(usize) -> Result<(), Status>,
) -> Result<(Vec<MergeBatch>, CommitSeq), Status> {
    // Keep frames without an Arrow header away from the decoder.
    let extra = Arc::new(Mutex::new((0, Vec::new())));
    let shared_extra = Arc::clone(&extra);
    let messages = messages.try_filter_map(move |message| {
        if !message.data_header.is_empty() {
            return std::future::ready(Ok(Some(message)));
        }
        let (bytes, kept) = &mut *shared_extra.lock();
        *bytes += message.data_body.len() as u64;
        kept.push(message);
        let fits = *bytes <= max_bytes;
        std::future::ready(if fits {
            Ok(None)
        } else {
            Err(Status::resource_exhausted("the payloads exceed the declared transfer size"))
        })
    });
    let mut messages =
        FlightRecordBatchStream::new_from_flight_data(messages.map_err(FlightError::from));
    let mut rows = Vec::new();
    while let Some(batch) = messages.try_next().await.map_err(Status::from)? {
        charge(row_bytes(&batch))?;
        rows.push(batch);
    }
    let (bytes, kept) = std::mem::take(&mut *extra.lock());
    charge(bytes as usize)?;
    let (pages, seq) = payloads(kept, rows.len())?;
    let mut pages = pages.into_iter();
    let batches =
        rows.iter().map(|batch| columns::decode(batch, &mut pages)).collect::<Result<_, _>>();
    Ok((batches.map_err(|e| Status::invalid_argument(e.to_string()))?, seq))
}

/// Extracts each batch's payload pages and the commit number.
fn payloads(messages: Vec<FlightData>, batches: usize) -> Result<(Vec<Pages>, CommitSeq), Status> {
    let mut pages = vec![Pages::default(); batches];
    let mut commit_seq = None;
    for FlightData { app_metadata, data_body, .. } in messages {
        let wrong = |e: &dyn std::fmt::Display| {
            Status::invalid_argument(format!("invalid transfer frame: {e}"))
        };
        match rmp_serde::from_slice(&app_metadata).map_err(|e| wrong(&e))? {
            FrameMetadata::Payload { batch, rows, plain } => {
                let of = pages
                    .get_mut(batch as usize)
                    .ok_or_else(|| wrong(&"batch index out of range"))?;
                of.push(WirePage { rows, plain, bytes: data_body });
            }
            FrameMetadata::Committed { seq } => commit_seq = Some(seq),
        }
    }
    Ok((
        pages,
        commit_seq.ok_or_else(|| Status::aborted("the transferred rows were not committed"))?,
    ))
}

/// A transfer whose header has been received.
struct IncomingTransfer {
    header: TransferHeader,
    /// The first message, which holds the header and schema.
    first: FlightData,
    messages: Streaming<FlightData>,
}

/// The state of a transfer.
enum Step {
    Requested(Box<IncomingTransfer>),
    Reserved(Box<IncomingTransfer>, Permit),
    Done,
}

fn unsupported<T>() -> Result<T, Status> {
    Err(Status::unimplemented(
        "this endpoint only transfers rows between nodes; connect Flight SQL clients to \
         flight.listen",
    ))
}

#[async_impl]
impl FlightService for ExchangeService {
    type HandshakeStream = ResponseStream<HandshakeResponse>;
    type ListFlightsStream = ResponseStream<FlightInfo>;
    type DoGetStream = ResponseStream<FlightData>;
    type DoPutStream = ResponseStream<PutResult>;
    type DoActionStream = ResponseStream<arrow_flight::Result>;
    type ListActionsStream = ResponseStream<ActionType>;
    type DoExchangeStream = ResponseStream<FlightData>;

    async fn do_put(
        &self,
        request: Request<Streaming<FlightData>>,
    ) -> Result<Response<Self::DoPutStream>, Status> {
        let mut messages = request.into_inner();
        let first = messages
            .try_next()
            .await?
            .ok_or_else(|| Status::invalid_argument("the transfer header is missing"))?;
        let header = first.flight_descriptor.as_ref().map(|d| d.cmd.clone()).unwrap_or_default();
        let header = rmp_serde::from_slice(&header)
            .map_err(|e| Status::invalid_argument(format!("invalid transfer header: {e}")))?;
        let service = self.clone();
        let requested = Step::Requested(Box::new(IncomingTransfer { header, first, messages }));
        Ok(Response::new(Box::pin(stream::try_unfold(requested, move |step| {
            service.clone().next_response(step)
        }))))
    }

    async fn handshake(
        &self,
        _: Request<Streaming<HandshakeRequest>>,
    ) -> Result<Response<Self::HandshakeStream>, Status> {
        unsupported()
    }

    async fn list_flights(
        &self,
        _: Request<Criteria>,
    ) -> Result<Response<Self::ListFlightsStream>, Status> {
        unsupported()
    }

    async fn get_flight_info(
        &self,
        _: Request<FlightDescriptor>,
    ) -> Result<Response<FlightInfo>, Status> {
        unsupported()
    }

    async fn poll_flight_info(
        &self,
        _: Request<FlightDescriptor>,
    ) -> Result<Response<PollInfo>, Status> {
        unsupported()
    }

    async fn get_schema(
        &self,
        _: Request<FlightDescriptor>,
    ) -> Result<Response<SchemaResult>, Status> {
        unsupported()
    }

    async fn do_get(&self, _: Request<Ticket>) -> Result<Response<Self::DoGetStream>, Status> {
        unsupported()
    }

    async fn do_exchange(
        &self,
        request: Request<Streaming<FlightData>>,
    ) -> Result<Response<Self::DoExchangeStream>, Status> {
        let services =
            self.services().ok_or_else(|| Status::unavailable("it is still starting"))?;
        Ok(Response::new(super::tasks::serve(Arc::clone(services), request.into_inner())))
    }

    async fn do_action(
        &self,
        _: Request<Action>,
    ) -> Result<Response<Self::DoActionStream>, Status> {
        unsupported()
    }

    async fn list_actions(
        &self,
        _: Request<Empty>,
    ) -> Result<Response<Self::ListActionsStream>, Status> {
        unsupported()
    }
}
