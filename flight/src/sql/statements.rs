//! GetFlightInfo plans a query, and DoGet executes it. Any other statement runs in GetFlightInfo.

use std::sync::Arc;

use arrow_flight::sql::{ProstMessageExt, TicketStatementQuery};
use arrow_flight::{FlightDescriptor, FlightEndpoint, FlightInfo, PollInfo, Ticket};
use arrow_schema::Schema;
use bytes::Bytes;
use futures::TryStreamExt as _;
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_query::statement::Sql;
use lakewright_query::tables::Returned;
use lakewright_query::{Passport, time_zone};
use prost::Message;
use tonic::{Request, Response, Status};
use uuid::Uuid;

use super::calls::{FlightSql, Info};
use super::metadata::columns::with_column_metadata;
use super::run::counts_rows;
use super::transactions::as_planned;
use crate::direct::request::MAX_RETURNED_BYTES;
use crate::exchange::row_bytes;
use crate::execution::parameters;
use crate::execution::result_stream::{self, DataStream, with_metrics};
use crate::execution::ticket::{Claims, TICKET_LIFE, Use, now, open, sign, system_time};
use crate::session::auth::SqlUser;
use crate::session::command::{Command, SessionCommand};
use crate::session::options;
use crate::session::store::Caller;
use crate::state::FlightState;

/// The header that replaces the session's time zone for one query.
const ZONE_HEADER: &str = "lakewright-timezone";

/// Marks a call that only asks for the schema of a result.
#[derive(Clone)]
pub(super) struct SchemaOnly;

fn internal(what: &str, e: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::Internal, format!("{what}: {e}"))
}

impl FlightSql {
    /// Plans a query or runs another statement, and returns a schema and ticket.
    pub(super) async fn statement_info(
        &self,
        caller: &Caller,
        sql: impl Into<Sql>,
        parameters: Option<Bytes>,
        handle: Option<Uuid>,
        request: Request<FlightDescriptor>,
    ) -> Info {
        let parts = &self.parts;
        let may_run = request.extensions().get::<SchemaOnly>().is_none();
        if let Some(bound) = &parameters {
            parameters::note_unit(caller, request.metadata(), bound)?;
        }
        let zone = request.metadata().get(ZONE_HEADER).cloned();
        let descriptor = request.into_inner();
        let mut notices = Vec::new();
        let mut count = None;
        let sql: Sql = sql.into();
        let command = self.classify(caller, &sql)?;
        let mut claims = parts.new_claims(caller, Use::Ticket, sql, None, None);
        let schema = match command {
            Command::Query => {
                if let Some(name) = zone {
                    let zone = time_zone(name.to_str().unwrap_or_default()).map_err(invalid)?;
                    claims.options.zone = zone.map(|zone| zone.to_string());
                }
                let claims = Claims { parameters, ..claims };
                return Ok(Response::new(
                    parts.query_info(caller, claims, handle, descriptor, may_run).await?,
                ));
            }
            Command::Show(_) => caller.transaction.check_usable().map(|()| options::schema())?,
            Command::Session(command) => {
                notices = self.change(caller, &claims.sql, command).await?.notices;
                options::schema()
            }
            Command::Write(statement) => {
                let rows = parameters.as_deref().map(parameters::decode).transpose()?;
                let outcome = self.write(caller, &claims.sql, &statement, rows.as_ref()).await?;
                let returned = match outcome.changed.returned {
                    Some(returned) => returned,
                    None => {
                        let schema = self.columns_of_write(caller, &statement).await?;
                        Returned { schema, batches: Vec::new() }
                    }
                };
                let schema = Arc::clone(&returned.schema);
                notices = outcome.notices;
                count = counts_rows(&statement).then_some(outcome.changed.rows);
                claims.returned = Some(parts.returned.keep(caller.tenant_id, returned)?);
                claims.sql = Sql::new("");
                schema
            }
        };
        let mut info = parts.build_flight_info(&claims, &schema, descriptor)?;
        // Drivers report this as the number of affected rows.
        info.total_records = count.and_then(|rows| rows.try_into().ok()).unwrap_or(-1);
        if !notices.is_empty() {
            info = info.with_app_metadata(Passport::notices_json(&notices));
        }
        Ok(Response::new(info))
    }

    /// Runs a prepared statement whose command is sent as a ticket, at the current version.
    pub(super) async fn fetch_prepared(
        &self,
        caller: &Caller,
        claims: Claims,
    ) -> Result<Response<DataStream>, Status> {
        let claims =
            self.parts.new_claims(caller, Use::Ticket, claims.sql, claims.parameters, None);
        caller.transaction.check_usable()?;
        if let Command::Write(statement) = self.classify(caller, &claims.sql)? {
            // Clients repeat DoGet freely.
            if statement.as_view().is_none() {
                return Err(
                    invalid("run a write with GetFlightInfo or DoPut, not with DoGet").into()
                );
            }
            self.write(caller, &claims.sql, &statement, None).await?;
        }
        self.parts.await_marts_unplanned(caller, &claims).await?;
        self.parts.execute(caller, claims).await
    }
}

impl FlightState {
    async fn query_info(
        &self,
        caller: &Caller,
        mut claims: Claims,
        handle: Option<Uuid>,
        descriptor: FlightDescriptor,
        may_run: bool,
    ) -> Result<FlightInfo, Error> {
        let ready = match self.plan_latest(caller, &mut claims, handle).await {
            Ok(ready) => ready,
            Err(e) => return Err(self.record_unplanned(caller, &claims.sql, e).await),
        };
        let failed = |e: &Error| self.record_failure(caller, &claims.sql, e);
        let schema = ready.query.schema(&ready.planned).await.inspect_err(failed)?;
        claims.version = Some(ready.query.version());
        let passport = caller.state.with_notices(Arc::clone(&ready.passport));
        let is_write = may_run && caller.may_write && ready.planned.changes_sequence()?;
        self.plans.keep(claims.query, claims.options.clone(), ready);
        if is_write {
            let rows = Box::pin(self.run_once(caller, &claims)).await;
            let rows = rows.inspect_err(|_| caller.transaction.abort())?;
            claims.returned = Some(self.returned.keep(caller.tenant_id, rows)?);
        }
        let info = self.build_flight_info(&claims, &schema, descriptor)?;
        Ok(info.with_app_metadata(passport.to_json()))
    }

    /// Runs a query that changes a sequence. As with a write, fetching its rows must not repeat it.
    async fn run_once(&self, caller: &Caller, claims: &Claims) -> Result<Returned, Error> {
        let mut started = self.start_query(caller, claims).await?;
        caller.state.record_passport(&started.ready.passport);
        caller.state.deliver_notices(&mut started.ready.passport);
        let schema = started.stream.schema();
        let mut batches = Vec::new();
        let mut bytes = 0;
        let mut running = with_metrics(started, &caller.slug);
        while let Some(batch) = running.try_next().await? {
            bytes += row_bytes(&batch);
            if bytes > MAX_RETURNED_BYTES {
                return Err(invalid(format!(
                    "the rows of a query that changes a sequence exceed {MAX_RETURNED_BYTES} bytes"
                )));
            }
            batches.push(batch);
        }
        Ok(Returned { schema, batches })
    }

    fn build_flight_info(
        &self,
        claims: &Claims,
        schema: &Schema,
        descriptor: FlightDescriptor,
    ) -> Result<FlightInfo, Error> {
        // An expiration time signals that the result can be fetched repeatedly until then.
        let endpoint = FlightEndpoint::new()
            .with_ticket(self.signed_ticket(claims)?)
            .with_expiration_time(system_time(claims.expires_at).into());
        let info = FlightInfo::new()
            .try_with_schema(&with_column_metadata(schema, None))
            .map_err(|e| internal("cannot encode the result schema", e))?;
        Ok(info.with_endpoint(endpoint).with_descriptor(descriptor))
    }

    fn signed_ticket(&self, claims: &Claims) -> Result<Ticket, Error> {
        Ok(Ticket::new(self.signed_command(claims)?.encode_to_vec()))
    }

    fn signed_command(&self, claims: &Claims) -> Result<arrow_flight::sql::Any, Error> {
        Ok(TicketStatementQuery { statement_handle: sign(self.keys.as_ref(), claims)?.into() }
            .as_any())
    }

    /// Executes a ticket's query at its pinned version.
    pub(crate) async fn fetch_ticket(
        &self,
        caller: &Caller,
        ticket: &[u8],
    ) -> Result<Response<DataStream>, Status> {
        let claims = open(self.keys.as_ref(), Use::Ticket, caller, ticket, now())?;
        self.execute(&self.resume(caller, &claims), claims).await
    }

    /// Returns the result of a ticket whose statement has already run.
    fn finished(&self, caller: &Caller, claims: &Claims) -> Result<Option<Returned>, Error> {
        if let Some(location) = &claims.returned {
            return self.returned.get(location).map(Some);
        }
        let name = match Command::parse(&claims.sql)? {
            Command::Query => return Ok(None),
            Command::Write(_) => {
                return Ok(Some(Returned {
                    schema: Arc::new(Schema::empty()),
                    batches: Vec::new(),
                }));
            }
            Command::Show(name) => Some(name),
            Command::Session(SessionCommand::Set(mut all, _)) if all.len() == 1 => {
                all.pop().map(|only| only.name)
            }
            Command::Session(_) => None,
        };
        let value = match name.as_deref() {
            None => None,
            Some(options::SCHEMA) => self.current_schema(caller)?,
            Some("fresh") => Some(caller.state.options().fresh.to_string()),
            Some(name) => caller.state.options().get(&caller.slug, name),
        };
        let batch = options::result_batch(name.as_deref(), value.as_deref())?;
        Ok(Some(Returned { schema: batch.schema(), batches: vec![batch] }))
    }

    async fn execute(
        &self,
        caller: &Caller,
        claims: Claims,
    ) -> Result<Response<DataStream>, Status> {
        if let Some(rows) = self.finished(caller, &claims)? {
            return Ok(result_stream::batches(rows.schema, rows.batches));
        }
        let started = match self.polled_queries.take(claims.query).await {
            Some(started) => started,
            None => self.start_query(caller, &claims).await,
        };
        let mut started = started.inspect_err(|_| caller.transaction.abort())?;
        caller.state.record_passport(&started.ready.passport);
        caller.state.deliver_notices(&mut started.ready.passport);
        let transaction = Arc::clone(&caller.transaction);
        Ok(result_stream::query(started, &caller.slug)
            .map(|data| -> DataStream { Box::pin(data.inspect_err(move |_| transaction.abort())) }))
    }

    /// Starts a query in the background if needed and waits briefly for its first rows.
    pub(crate) async fn poll_query(
        &self,
        caller: &Caller,
        mut info: FlightInfo,
    ) -> Result<PollInfo, Status> {
        let ticket = handle_of(&info).ok_or_else(|| {
            Error::new(ErrorCode::InvalidArgument, "the descriptor does not contain a query")
        })?;
        let mut claims = open(self.keys.as_ref(), Use::Ticket, caller, &ticket, now())?;
        let fault = |e| Status::from(internal("cannot encode the poll response", e));
        let caller = &self.resume(caller, &claims);
        if self.finished(caller, &claims)?.is_none() {
            claims.is_polled = true;
            for endpoint in &mut info.endpoint {
                endpoint.ticket = Some(self.signed_ticket(&claims)?);
            }
            if !self.polled_queries.has(claims.query) {
                let (ready, slot) = self.admit_ticket(caller, &claims).await?;
                self.polled_queries.begin(claims.query, ready, slot);
            }
            let is_ready = self.polled_queries.poll(claims.query).await;
            if !is_ready.inspect_err(|_| caller.transaction.abort())? {
                let next = FlightDescriptor::new_cmd(self.signed_command(&claims)?.encode_to_vec());
                // No endpoint means that no result is ready. CancelFlightInfo needs the descriptor.
                let info = FlightInfo {
                    endpoint: Vec::new(),
                    flight_descriptor: Some(next.clone()),
                    ..info
                };
                let poll = PollInfo::new().with_info(info).with_descriptor(next);
                return Ok(poll.with_expiration_time(system_time(claims.expires_at).into()));
            }
        }
        PollInfo::new().with_info(info).try_with_progress(1.0).map_err(fault)
    }

    /// Rebuilds the FlightInfo for a repeated poll, renewing the ticket so that polling can
    /// continue.
    pub(crate) async fn renew_poll(
        &self,
        caller: &Caller,
        handle: &[u8],
        descriptor: FlightDescriptor,
    ) -> Result<FlightInfo, Status> {
        let mut claims = open(self.keys.as_ref(), Use::Ticket, caller, handle, now())?;
        claims.expires_at = now() + TICKET_LIFE;
        let caller = &as_planned(&self.resume(caller, &claims), &claims)?;
        let ready = self.plan_and_bind(caller, &claims, None).await?;
        let info = self.build_flight_info(
            &claims,
            ready.query.schema(&ready.planned).await?.as_ref(),
            descriptor,
        )?;
        Ok(info.with_app_metadata(caller.state.with_notices(ready.passport).to_json()))
    }

    /// Extends a ticket's expiry.
    pub(crate) fn renew_ticket(
        &self,
        caller: &Caller,
        mut endpoint: FlightEndpoint,
    ) -> Result<FlightEndpoint, Error> {
        let info = FlightInfo { endpoint: vec![endpoint.clone()], ..FlightInfo::default() };
        let handle = handle_of(&info).ok_or_else(|| {
            Error::new(ErrorCode::InvalidArgument, "the endpoint has no query ticket")
        })?;
        let mut claims = open(self.keys.as_ref(), Use::Ticket, caller, &handle, now())?;
        claims.expires_at = now() + TICKET_LIFE;
        endpoint.ticket = Some(self.signed_ticket(&claims)?);
        endpoint.expiration_time = Some(system_time(claims.expires_at).into());
        Ok(endpoint)
    }

    /// Cancels a FlightInfo's query if it belongs to the caller.
    pub(crate) fn cancel_query(&self, session: &SqlUser, info: &FlightInfo) -> Result<(), Error> {
        let bad = || {
            Error::new(ErrorCode::InvalidArgument, "the FlightInfo to cancel has no query ticket")
        };
        let handle = handle_of(info).ok_or_else(bad)?;
        let claims = open(self.keys.as_ref(), Use::Ticket, session, &handle, now())?;
        self.running.cancel(claims.query);
        Ok(())
    }
}

/// Extracts the signed handle from a FlightInfo's ticket or poll descriptor.
fn handle_of(info: &FlightInfo) -> Option<Bytes> {
    let ticket = info.endpoint.first().and_then(|e| e.ticket.as_ref()).map(|t| &t.ticket);
    let bytes = ticket.or(info.flight_descriptor.as_ref().map(|d| &d.cmd))?;
    let any = arrow_flight::sql::Any::decode(&**bytes).ok()?;
    Some(any.unpack::<TicketStatementQuery>().ok()??.statement_handle)
}
