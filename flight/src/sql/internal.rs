//! Runs the queries that the node writes for a user, with the limits and the log of any other.

use std::sync::{Arc, Weak};

use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;
use futures::StreamExt as _;
use futures::stream::BoxStream;
use lakewright_proto::{Error, ErrorCode, boxed, invalid};
use lakewright_query::{Passport, time_zone};

use crate::execution::polled::StartedQuery;
use crate::execution::result_stream::{prefetch, with_metrics};
use crate::execution::ticket::Use;
use crate::session::auth::SqlUser;
use crate::session::store::Caller;
use crate::state::{FlightState, SqlService};

/// Starts read-only queries for users who are already authenticated. The default has no service.
#[derive(Clone, Default)]
pub struct InternalQueries(Weak<FlightState>);

/// A running query. Dropping its batches cancels it.
pub struct InternalQuery {
    /// The result's columns.
    pub schema: SchemaRef,
    /// The freshness and quality of the tables that it reads.
    pub passport: Arc<Passport>,
    /// The rows.
    pub batches: BoxStream<'static, Result<RecordBatch, Error>>,
}

impl SqlService {
    /// Returns a handle that does not keep the service alive, so that its dependencies can hold it.
    pub fn internal(&self) -> InternalQueries {
        InternalQueries(Arc::downgrade(&self.state))
    }
}

impl InternalQueries {
    /// Starts a query in a session of its own, once the tenant has a free slot.
    #[boxed]
    pub async fn start(
        &self,
        user: SqlUser,
        sql: &str,
        zone: Option<&str>,
    ) -> Result<InternalQuery, Error> {
        let absent = || Error::new(ErrorCode::Unavailable, "the node is starting or stopping");
        let state = self.0.upgrade().ok_or_else(absent)?;
        // Another user can have written the query.
        let user = SqlUser { may_write: false, may_send: false, ..user };
        let caller = Caller { is_read_only: true, ..Caller::new(user, Arc::default()) };
        let mut claims = state.new_claims(&caller, Use::Ticket, sql, None, None);
        if let Some(name) = zone {
            claims.options.zone = time_zone(name).map_err(invalid)?.map(|zone| zone.to_string());
        }
        let ready = match Box::pin(state.plan_latest(&caller, &mut claims, None)).await {
            Ok(ready) => ready,
            Err(e) => return Err(state.record_unplanned(&caller, sql, e).await),
        };
        let passport = Arc::clone(&ready.passport);
        let slot =
            state.running.admit(&caller, claims.query, state.statement(&caller, sql), None)?;
        let started = Box::pin(StartedQuery::new(ready, slot)).await?;
        let schema = started.stream.schema();
        let batches = prefetch(with_metrics(started, &caller.slug)).boxed();
        Ok(InternalQuery { schema, passport, batches })
    }
}
