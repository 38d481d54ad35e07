//! Result streams with a portable schema, a deadline and cancellation on drop.

use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use arrow::compute::{BatchCoalescer, cast};
use arrow_array::{RecordBatch, RecordBatchOptions};
use arrow_schema::{ArrowError, DataType, Field, FieldRef, Schema, SchemaRef};
use datafusion::error::DataFusionError;
use datafusion::execution::SendableRecordBatchStream;
use datafusion::physical_plan::stream::RecordBatchReceiverStreamBuilder;
use futures::{Stream, StreamExt};
use lakewright_proto::{Error, ErrorCode, reasons};
use lakewright_sql::cancel::CancelGuard;
use lakewright_sql::rewrite::names::duplicates::shown_name;
use tokio::runtime::Handle;
use tokio::time::{Instant, Interval, interval_at};
use tracing::Instrument as _;

use crate::execution::cpu_meter::{CHARGE_INTERVAL, CpuMeter};
use crate::execution::failure::query_error;
use crate::execution::memory::budget::DiskShare;

/// The number of batches buffered between the query pool and the consumer.
const BUFFERED_BATCHES: usize = 2;
/// How often spill usage is checked.
const SPILL_CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Returns the schema reported to clients. Fields have no metadata and are all nullable, because
/// logical and physical plans infer nullability differently.
pub(crate) fn client_schema(schema: &Schema) -> SchemaRef {
    let plain = |f: &FieldRef| Field::new(shown_name(f.name()), client_type(f.data_type()), true);
    Arc::new(Schema::new(schema.fields().iter().map(plain).collect::<Vec<_>>()))
}

/// Replaces view and dictionary types, which some Arrow clients do not support.
fn client_type(data_type: &DataType) -> DataType {
    let inner =
        |f: &FieldRef| Arc::new(f.as_ref().clone().with_data_type(client_type(f.data_type())));
    match data_type {
        DataType::Utf8View => DataType::Utf8,
        DataType::BinaryView => DataType::Binary,
        DataType::Dictionary(_, values) => client_type(values),
        DataType::List(f) | DataType::ListView(f) => DataType::List(inner(f)),
        DataType::LargeList(f) | DataType::LargeListView(f) => DataType::LargeList(inner(f)),
        DataType::FixedSizeList(f, n) => DataType::FixedSizeList(inner(f), *n),
        DataType::Struct(fields) => DataType::Struct(fields.iter().map(inner).collect()),
        DataType::Map(f, sorted) => DataType::Map(inner(f), *sorted),
        other => other.clone(),
    }
}

/// Casts a batch to the client schema.
pub(crate) fn client_batch(
    schema: &SchemaRef,
    batch: &RecordBatch,
) -> Result<RecordBatch, ArrowError> {
    let pairs = batch.columns().iter().zip(schema.fields());
    let columns = pairs.map(|(c, f)| {
        if c.data_type() == f.data_type() { Ok(c.clone()) } else { cast(c, f.data_type()) }
    });
    let rows = RecordBatchOptions::new().with_row_count(Some(batch.num_rows()));
    RecordBatch::try_new_with_options(schema.clone(), columns.collect::<Result<_, _>>()?, &rows)
}

/// Coalesces small batches into batches of `size` rows.
pub(crate) fn coalesce_batches(
    schema: SchemaRef,
    size: usize,
    batches: impl Stream<Item = Result<RecordBatch, DataFusionError>> + Send + 'static,
) -> impl Stream<Item = Result<RecordBatch, DataFusionError>> + Send + 'static {
    let gather = (Some(Box::pin(batches)), BatchCoalescer::new(schema, size));
    futures::stream::try_unfold(gather, |(mut batches, mut gather)| async move {
        loop {
            if let Some(full) = gather.next_completed_batch() {
                return Ok(Some((full, (batches, gather))));
            }
            let Some(more) = batches.as_mut() else { return Ok(None) };
            match more.next().await {
                Some(batch) => gather.push_batch(batch?)?,
                None => {
                    batches = None;
                    gather.finish_buffered_batch()?;
                }
            }
        }
    })
}

/// The batches of one query. Dropping it cancels the query.
pub struct QueryStream {
    inner: Option<SendableRecordBatchStream>,
    schema: SchemaRef,
    deadline: Pin<Box<tokio::time::Sleep>>,
    timeout: Duration,
    disk: DiskShare,
    /// The timer for spill checks.
    spill_check: Interval,
    /// Cancels the query's joins when dropped. `None` after a limit is exceeded.
    cancel: Option<CancelGuard>,
}

impl QueryStream {
    pub(crate) fn new(
        inner: SendableRecordBatchStream,
        timeout: Duration,
        disk: DiskShare,
        cancel: CancelGuard,
    ) -> Self {
        let schema = client_schema(&inner.schema());
        let deadline = Box::pin(tokio::time::sleep(timeout));
        let spill_check = interval_at(Instant::now() + SPILL_CHECK_INTERVAL, SPILL_CHECK_INTERVAL);
        Self {
            inner: Some(inner),
            schema,
            deadline,
            timeout,
            disk,
            spill_check,
            cancel: Some(cancel),
        }
    }

    /// Fails if the query has exceeded its deadline or spill share. Otherwise, wakes the task
    /// when it may have.
    pub fn check_limits(&mut self, cx: &mut Context<'_>) -> Result<(), Error> {
        if self.deadline.as_mut().poll(cx).is_ready() {
            return Err(timeout_error(self.timeout));
        }
        // Poll until pending, which registers the waker.
        while self.spill_check.poll_tick(cx).is_ready() {
            self.disk.check()?;
        }
        Ok(())
    }

    /// Returns the result schema.
    pub fn schema(&self) -> SchemaRef {
        self.schema.clone()
    }
}

/// Drives a stream on another thread pool. Dropping the returned stream aborts it.
pub(crate) fn spawn_stream(
    mut inner: SendableRecordBatchStream,
    threads: &Handle,
    mut effort: Option<CpuMeter>,
) -> SendableRecordBatchStream {
    let mut carrier = RecordBatchReceiverStreamBuilder::new(inner.schema(), BUFFERED_BATCHES);
    let out = carrier.tx();
    let work = async move {
        let mut charged_at = Instant::now();
        loop {
            // Wake up to charge CPU time, because the first batch may take as long as the whole
            // query.
            let next = tokio::time::timeout(CHARGE_INTERVAL, inner.next()).await;
            if charged_at.elapsed() >= CHARGE_INTERVAL {
                effort.iter_mut().for_each(CpuMeter::charge_cpu);
                charged_at = Instant::now();
            }
            let batch = match next {
                Err(_) => continue,
                Ok(None) => break,
                Ok(Some(batch)) => batch,
            };
            // The consumer has dropped the stream.
            if out.send(batch).await.is_err() {
                break;
            }
        }
        Ok(())
    };
    carrier.spawn_on(work.in_current_span(), threads);
    carrier.build()
}

/// Returns the query timeout error.
pub(crate) fn timeout_error(timeout: Duration) -> Error {
    Error::new(
        ErrorCode::ResourceExhausted,
        format!(
            "the query ran longer than {} s and was cancelled; add filters or increase \
             flight.query_timeout",
            timeout.as_secs_f64()
        ),
    )
    .because(reasons::QUERY_TIMEOUT, &[])
}

impl Stream for QueryStream {
    type Item = Result<RecordBatch, Error>;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        if self.inner.is_some()
            && let Err(e) = self.check_limits(cx)
        {
            self.inner = None;
            self.cancel = None;
            return Poll::Ready(Some(Err(e)));
        }
        let Some(inner) = self.inner.as_mut() else { return Poll::Ready(None) };
        match inner.poll_next_unpin(cx) {
            Poll::Pending => Poll::Pending,
            Poll::Ready(Some(Ok(batch))) => {
                let batch = client_batch(&self.schema, &batch);
                Poll::Ready(Some(batch.map_err(|e| query_error(&DataFusionError::from(e)))))
            }
            Poll::Ready(Some(Err(e))) => {
                self.inner = None;
                Poll::Ready(Some(Err(query_error(&e))))
            }
            Poll::Ready(None) => {
                self.inner = None;
                Poll::Ready(None)
            }
        }
    }
}
