//! A query that is asked again and again over one DoExchange. Flight SQL takes three calls for a
//! query with parameters, and these cost more than a search or a look-up does.
//!
//! The descriptor's command is the query's text. Each batch that the client writes holds
//! parameters, and is answered by one batch.

use std::sync::Arc;

use arrow::compute::concat_batches;
use arrow_array::RecordBatch;
use arrow_flight::decode::FlightRecordBatchStream;
use arrow_flight::utils::batches_to_flight_data;
use arrow_flight::FlightData;
use arrow_schema::SchemaRef;
use futures::{stream, StreamExt as _, TryStreamExt as _};
use lakewright_proto::{Error, ErrorCode};
use tonic::{Request, Status, Streaming};
use uuid::Uuid;

use super::calls::FlightSql;
use crate::exchange::row_bytes;
use crate::execution::parameters;
use crate::execution::result_stream::{counted, Counted, DataStream};

/// Bytes of one answer: it is held whole.
const ANSWER_BYTES: usize = 16 << 20;

/// An exchange.
struct Repeated {
    service: FlightSql,
    /// Its headers. They are checked for each question, as a token may end meanwhile.
    call: Request<()>,
    sql: String,
    /// What its plan is kept under.
    handle: Uuid,
    questions: FlightRecordBatchStream,
    /// The columns that the client was told of.
    schema: Option<SchemaRef>,
    /// The last query. It counts among its tenant's running ones until its answer is sent.
    sending: Option<Counted>,
}

impl Drop for Repeated {
    fn drop(&mut self) {
        self.service.parts.plans.take(self.handle);
    }
}

/// Answers the questions of a call until the client or the node ends it.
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
        Status::invalid_argument("DoExchange takes the text of a query as its descriptor's command")
    })?;
    let repeated = Repeated {
        service,
        call: Request::from_parts(metadata, extensions, ()),
        sql,
        handle: Uuid::new_v4(),
        questions: parameters::batches(stream::iter([Ok(first)]).chain(messages)),
        schema: None,
        sending: None,
    };
    let answers = stream::try_unfold(repeated, |mut repeated| async move {
        let Some(rows) = repeated.question().await? else { return Ok::<_, Status>(None) };
        let messages = repeated.answer(&rows).await?;
        Ok(Some((stream::iter(messages).map(Ok), repeated)))
    });
    Ok(Box::pin(answers.try_flatten()))
}

impl Repeated {
    /// The next parameters; none: the client has no more.
    async fn question(&mut self) -> Result<Option<RecordBatch>, Status> {
        self.sending = None;
        tokio::select! {
            rows = self.questions.try_next() => rows.map_err(parameters::unreadable),
            () = self.service.parts.stopping.cancelled() => {
                Err(Status::unavailable("the node stops; begin the exchange anew"))
            }
        }
    }

    /// The messages of an answer: its batch, and before the first one the schema.
    async fn answer(&mut self, rows: &RecordBatch) -> Result<Vec<FlightData>, Status> {
        let caller = self.service.caller(&self.call)?;
        let begun = self.service.parts.again(&caller, &self.sql, self.handle, rows).await?;
        let (schema, passport) = (begun.stream.schema(), begun.ready.passport.to_json());
        let told = self.schema.replace(Arc::clone(&schema));
        if told.as_ref().is_some_and(|told| *told != schema) {
            let why = "the columns of the answer have changed; begin the exchange anew";
            return Err(Error::new(ErrorCode::Unmet, why).into());
        }
        let (mut running, mut batches, mut size) = (counted(begun, &caller.slug), Vec::new(), 0);
        while let Some(batch) = running.try_next().await? {
            size += row_bytes(&batch);
            if size > ANSWER_BYTES {
                let why = format!("an answer of DoExchange has at most {ANSWER_BYTES} bytes; ask this one as a Flight SQL statement");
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
        Ok(messages.split_off(usize::from(told.is_some())))
    }
}
