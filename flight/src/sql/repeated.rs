//! Executes a query repeatedly over one DoExchange. Flight SQL needs three calls per parameterized
//! query, which cost more than a search or point lookup itself.
//!
//! The descriptor's command is the SQL. Each parameter batch produces one result batch.

use std::sync::Arc;

use arrow::compute::concat_batches;
use arrow_array::RecordBatch;
use arrow_flight::FlightData;
use arrow_flight::decode::FlightRecordBatchStream;
use arrow_flight::utils::batches_to_flight_data;
use arrow_schema::SchemaRef;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use lakewright_proto::{Error, ErrorCode};
use lakewright_query::statement::Sql;
use tonic::{Request, Status, Streaming};
use uuid::Uuid;

use super::calls::FlightSql;
use crate::exchange::row_bytes;
use crate::execution::parameters;
use crate::execution::result_stream::{DataStream, MeteredStream, with_metrics};

/// Maximum size of one result, which is buffered in memory.
const MAX_RESULT_BYTES: usize = 16 << 20;

/// The state of one DoExchange call.
struct QueryExchange {
    service: FlightSql,
    /// The headers, reauthenticated for each execution because the token may become invalid.
    call: Request<()>,
    sql: Sql,
    /// The plan cache key.
    handle: Uuid,
    parameter_batches: FlightRecordBatchStream,
    /// The schema sent to the client.
    schema: Option<SchemaRef>,
    /// The last query, which counts towards the tenant's limit until its result is sent.
    sending: Option<MeteredStream>,
}

impl Drop for QueryExchange {
    fn drop(&mut self) {
        self.service.parts.plans.take(self.handle);
    }
}

/// Serves an exchange until the client or the node ends it.
pub(crate) async fn serve(
    service: FlightSql,
    call: Request<Streaming<FlightData>>,
) -> Result<DataStream, Status> {
    service.caller(&call)?;
    let (metadata, extensions, mut messages) = call.into_parts();
    let first = messages.message().await?.unwrap_or_default();
    let command = first.flight_descriptor.as_ref().map(|descriptor| descriptor.cmd.to_vec());
    let sql = command.and_then(|text| String::from_utf8(text).ok()).filter(|sql| !sql.is_empty());
    let sql = sql.ok_or_else(|| {
        Status::invalid_argument("DoExchange requires the SQL query as the descriptor's command")
    })?;
    let repeated = QueryExchange {
        service,
        call: Request::from_parts(metadata, extensions, ()),
        sql: Sql::new(sql),
        handle: Uuid::new_v4(),
        parameter_batches: parameters::batches(stream::iter([Ok(first)]).chain(messages)),
        schema: None,
        sending: None,
    };
    let answers = stream::try_unfold(repeated, |mut repeated| async move {
        let Some(rows) = repeated.next_parameters().await? else { return Ok::<_, Status>(None) };
        let messages = repeated.execute(&rows).await?;
        Ok(Some((stream::iter(messages).map(Ok), repeated)))
    });
    Ok(Box::pin(answers.try_flatten()))
}

impl QueryExchange {
    /// Returns the next parameter batch, or `None` at the end of the stream.
    async fn next_parameters(&mut self) -> Result<Option<RecordBatch>, Status> {
        self.sending = None;
        tokio::select! {
            rows = self.parameter_batches.try_next() => rows.map_err(parameters::decode_error),
            () = self.service.parts.stopping.cancelled() => {
                Err(Status::unavailable("the node is shutting down; start a new exchange"))
            }
        }
    }

    /// Executes the query and encodes its result, preceded by the schema the first time.
    async fn execute(&mut self, rows: &RecordBatch) -> Result<Vec<FlightData>, Status> {
        self.service.parts.pass_barrier(self.call.extensions_mut()).await?;
        let caller = self.service.caller(&self.call)?;
        let started =
            self.service.parts.execute_exchange(&caller, &self.sql, self.handle, rows).await?;
        let schema = started.stream.schema();
        let passport = started.ready.passport.to_json();
        let sent_schema = self.schema.replace(Arc::clone(&schema));
        if sent_schema.as_ref().is_some_and(|sent_schema| *sent_schema != schema) {
            let why = "the result columns have changed; start a new exchange";
            return Err(Error::new(ErrorCode::Unmet, why).into());
        }
        let mut running = with_metrics(started, &caller.slug);
        let mut batches = Vec::new();
        let mut size = 0;
        while let Some(batch) = running.try_next().await? {
            size += row_bytes(&batch);
            if size > MAX_RESULT_BYTES {
                let why = format!(
                    "the result exceeds the DoExchange limit of {MAX_RESULT_BYTES} bytes; run the \
                     query as a Flight SQL statement"
                );
                return Err(Error::new(ErrorCode::ResourceExhausted, why).into());
            }
            batches.push(batch);
        }
        self.sending = Some(running);
        // The streaming encoder would split a large batch, and leave out an empty one.
        let whole = concat_batches(&schema, &batches);
        let messages = whole.and_then(|whole| batches_to_flight_data(&schema, vec![whole]));
        let mut messages = messages.map_err(|e| Status::internal(e.to_string()))?;
        if let Some(batch) = messages.last_mut() {
            batch.app_metadata = passport.into();
        }
        Ok(messages.split_off(usize::from(sent_schema.is_some())))
    }
}
