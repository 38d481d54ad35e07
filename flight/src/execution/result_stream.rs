//! Encodes results as Flight data, with metrics and cancellation.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use arrow_array::RecordBatch;
use arrow_flight::FlightData;
use arrow_flight::encode::FlightDataEncoderBuilder;
use arrow_flight::error::FlightError;
use arrow_schema::SchemaRef;
use bytes::Bytes;
use futures::{FutureExt as _, Stream, StreamExt, stream};
use lakewright_proto::{Error, ErrorCode};
use lakewright_query::QueryStream;
use tokio::sync::mpsc;
use tonic::{Response, Status};

use super::polled::StartedQuery;
use super::running::{Slot, cancelled, until_cancelled};

/// Target message size, which is efficient and below the 4 MiB default limit of clients.
const MESSAGE: usize = 2 << 20;
/// Number of batches prefetched for the encoder.
const PREFETCH_BATCHES: usize = 4;
/// How long a query keeps its slot while its client reads nothing.
const IDLE_AFTER: Duration = Duration::from_secs(1);

pub(crate) type DataStream = Pin<Box<dyn Stream<Item = Result<FlightData, Status>> + Send>>;

/// Streams an in-memory result.
pub(crate) fn batch(batch: RecordBatch) -> Response<DataStream> {
    batches(batch.schema(), vec![batch])
}

/// Streams an in-memory result of any number of batches.
pub(crate) fn batches(schema: SchemaRef, all: Vec<RecordBatch>) -> Response<DataStream> {
    encode(schema, stream::iter(all).map(Ok), Bytes::new())
}

/// Streams a query's result, attaching its passport to the schema and the first batch.
pub(crate) fn query(started: StartedQuery, tenant: &str) -> Response<DataStream> {
    let schema = started.stream.schema();
    let passport = started.ready.passport.to_json();
    // The query can end while its prefetched batches are still being sent.
    let active = started.slot.permit.active.clone();
    let batches = prefetch(with_metrics(started, tenant)).inspect(move |_| {
        let _held = &active;
    });
    encode(schema, batches, passport.into())
}

/// Wraps a query's batches to record metrics.
pub(crate) fn with_metrics(started: StartedQuery, tenant: &str) -> MeteredStream {
    let StartedQuery { stream, first, slot, .. } = started;
    let stop = Box::pin(until_cancelled(slot.permit.cancelled.clone()));
    let labels = [("tenant", tenant.to_owned())];
    metrics::counter!("lakewright_queries_total", &labels).increment(1);
    // Register at zero so that `increase()` sees the first failure.
    metrics::counter!("lakewright_query_failures_total", &labels).increment(0);
    MeteredStream { first, stream: Some(stream), slot, stop, labels, began: Instant::now() }
}

/// Computes batches while earlier ones are being sent. Single-batch results skip the extra task.
pub(crate) fn prefetch(
    mut batches: MeteredStream,
) -> impl Stream<Item = Result<RecordBatch, Error>> + Send + 'static {
    let started = async move {
        let first = stream::iter(batches.next().await);
        match batches.next().now_or_never() {
            Some(None) => first.left_stream(),
            second => first
                .chain(stream::iter(second.flatten()))
                .chain(spawn_prefetch(batches))
                .right_stream(),
        }
    };
    started.into_stream().flatten()
}

fn spawn_prefetch(
    batches: MeteredStream,
) -> impl Stream<Item = Result<RecordBatch, Error>> + Send + 'static {
    let (send, receive) = mpsc::channel(PREFETCH_BATCHES);
    tokio::spawn(async move {
        // The query is dropped first, because the client may never read the error.
        if let Err(error) = forward(batches, &send).await {
            let _ = send.send(Err(error)).await;
        }
    });
    tokio_stream::wrappers::ReceiverStream::new(receive)
}

async fn forward(
    mut batches: MeteredStream,
    send: &mpsc::Sender<Result<RecordBatch, Error>>,
) -> Result<(), Error> {
    loop {
        // Stop on disconnect even while the query is producing no rows.
        let next = tokio::select! {
            next = batches.next() => next,
            () = send.closed() => None,
        };
        let Some(batch) = next.transpose()? else { return Ok(()) };
        let sent = tokio::select! {
            biased;
            sent = send.send(Ok(batch)) => sent,
            error = batches.stall() => return Err(error),
        };
        if sent.is_err() {
            return Ok(());
        }
    }
}

fn encode(
    schema: SchemaRef,
    batches: impl Stream<Item = Result<RecordBatch, Error>> + Send + 'static,
    about: Bytes,
) -> Response<DataStream> {
    let batches = batches.map(|batch| batch.map_err(|e| FlightError::from(Status::from(e))));
    let builder =
        FlightDataEncoderBuilder::new().with_schema(schema).with_max_flight_data_size(MESSAGE);
    let encoded =
        builder.with_metadata(about.clone()).build(batches).enumerate().map(move |(i, message)| {
            match message {
                Ok(mut data) => {
                    // Message 0 is the schema, but many clients expose only batch metadata.
                    if i == 1 {
                        data.app_metadata = about.clone();
                    }
                    Ok(data)
                }
                Err(FlightError::Tonic(status)) => Err(*status),
                Err(e) => Err(Status::internal(e.to_string())),
            }
        });
    Response::new(Box::pin(encoded))
}

type Stop = Pin<Box<dyn std::future::Future<Output = ()> + Send>>;

/// The batches of a query. Dropping it cancels the query.
pub struct MeteredStream {
    first: Option<RecordBatch>,
    stream: Option<QueryStream>,
    slot: Slot,
    stop: Stop,
    labels: [(&'static str, String); 1],
    began: Instant,
}

impl MeteredStream {
    /// Frees the query's slot. The next read waits for one again.
    pub fn release(&mut self) {
        self.slot.permit.release();
    }

    /// Makes the query idle after a delay, then waits until it is cancelled or exceeds a limit.
    async fn stall(&mut self) -> Error {
        tokio::time::sleep(IDLE_AFTER).await;
        self.release();
        let error = poll_fn(|cx| {
            if self.stop.as_mut().poll(cx).is_ready() {
                return Poll::Ready(cancelled());
            }
            let exceeded = self.stream.as_mut().and_then(|stream| stream.check_limits(cx).err());
            exceeded.map_or(Poll::Pending, Poll::Ready)
        })
        .await;
        self.fail(&error);
        error
    }

    fn fail(&self, error: &Error) {
        self.slot.statement.finish(Some(error));
        if error.code != ErrorCode::Cancelled {
            metrics::counter!("lakewright_query_failures_total", &self.labels).increment(1);
        }
    }
}

impl Stream for MeteredStream {
    type Item = Result<RecordBatch, Error>;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let Some(mut stream) = self.stream.take() else { return Poll::Ready(None) };
        if self.stop.as_mut().poll(cx).is_ready() {
            self.fail(&cancelled());
            return Poll::Ready(Some(Err(cancelled())));
        }
        let next = if self.slot.permit.poll_acquire(cx).is_pending() {
            // Only its own timeout ends the wait of a query that has already returned rows.
            stream.check_limits(cx).err().map_or(Poll::Pending, |e| Poll::Ready(Some(Err(e))))
        } else if let Some(first) = self.first.take() {
            Poll::Ready(Some(Ok(first)))
        } else {
            self.slot.statement.span().in_scope(|| stream.poll_next_unpin(cx))
        };
        match next {
            Poll::Pending => {
                self.stream = Some(stream);
                Poll::Pending
            }
            Poll::Ready(Some(Ok(batch))) => {
                self.stream = Some(stream);
                self.slot.statement.add_rows(batch.num_rows());
                metrics::counter!("lakewright_query_rows_total", &self.labels)
                    .increment(batch.num_rows() as u64);
                metrics::counter!("lakewright_query_bytes_total", &self.labels)
                    .increment(batch.get_array_memory_size() as u64);
                Poll::Ready(Some(Ok(batch)))
            }
            Poll::Ready(Some(Err(e))) => {
                self.fail(&e);
                Poll::Ready(Some(Err(e)))
            }
            Poll::Ready(None) => {
                self.slot.statement.finish(None);
                Poll::Ready(None)
            }
        }
    }
}

impl Drop for MeteredStream {
    fn drop(&mut self) {
        metrics::histogram!("lakewright_query_seconds", &self.labels)
            .record(self.began.elapsed().as_secs_f64());
    }
}
