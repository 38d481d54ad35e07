//! Wraps Flight SQL with the Flight calls that `FlightSqlService` does not expose.

use arrow_flight::flight_service_server::FlightService;
use arrow_flight::{
    Action, Criteria, Empty, FlightData, FlightDescriptor, FlightInfo, HandshakeRequest, PollInfo,
    SchemaResult, Ticket,
};
use lakewright_proto::async_impl;
use tonic::{Request, Response, Status, Streaming};

use super::actions::{CLOSE_PREPARED_STATEMENT, CLOSE_SESSION};
use super::calls::FlightSql;
use super::repeated;
use super::statements::SchemaOnly;
use crate::execution::parameters::message;

type Inner = FlightSql;

/// The service registered with the gRPC server.
pub struct FlightGate {
    inner: Inner,
}

impl FlightGate {
    pub(crate) fn new(inner: Inner) -> Self {
        Self { inner }
    }

    /// Makes a stopping node wait for a call that may plan, write or commit.
    fn begin(&self) -> crate::Busy {
        self.inner.parts.running.in_progress.begin(crate::Work::Request)
    }
}

#[async_impl]
impl FlightService for FlightGate {
    type HandshakeStream = <Inner as FlightService>::HandshakeStream;
    type ListFlightsStream = <Inner as FlightService>::ListFlightsStream;
    type DoGetStream = <Inner as FlightService>::DoGetStream;
    type DoPutStream = <Inner as FlightService>::DoPutStream;
    type DoActionStream = <Inner as FlightService>::DoActionStream;
    type ListActionsStream = <Inner as FlightService>::ListActionsStream;
    type DoExchangeStream = <Inner as FlightService>::DoExchangeStream;

    async fn handshake(
        &self,
        r: Request<Streaming<HandshakeRequest>>,
    ) -> Result<Response<Self::HandshakeStream>, Status> {
        self.inner.handshake(r).await
    }

    async fn list_flights(
        &self,
        r: Request<Criteria>,
    ) -> Result<Response<Self::ListFlightsStream>, Status> {
        self.inner.caller(&r)?;
        Ok(Response::new(Box::pin(futures::stream::empty())))
    }

    async fn get_flight_info(
        &self,
        r: Request<FlightDescriptor>,
    ) -> Result<Response<FlightInfo>, Status> {
        let _busy = self.begin();
        self.inner.get_flight_info(r).await
    }

    /// Starts a query. Returns when its first rows are ready, or after two seconds with a
    /// descriptor for the next poll.
    async fn poll_flight_info(
        &self,
        r: Request<FlightDescriptor>,
    ) -> Result<Response<PollInfo>, Status> {
        self.inner.poll(r).await
    }

    /// Returns the schema that GetFlightInfo would return.
    async fn get_schema(
        &self,
        mut r: Request<FlightDescriptor>,
    ) -> Result<Response<SchemaResult>, Status> {
        if let Some(schema) = self.inner.schema_without_running(&r).await? {
            return Ok(Response::new(SchemaResult { schema }));
        }
        r.extensions_mut().insert(SchemaOnly);
        let info = self.inner.get_flight_info(r).await?.into_inner();
        let schema = info.try_decode_schema().map_err(|e| Status::internal(e.to_string()))?;
        Ok(Response::new(SchemaResult { schema: message(&schema)? }))
    }

    async fn do_get(&self, r: Request<Ticket>) -> Result<Response<Self::DoGetStream>, Status> {
        let _busy = self.begin();
        self.inner.do_get(r).await
    }

    async fn do_put(
        &self,
        mut r: Request<Streaming<FlightData>>,
    ) -> Result<Response<Self::DoPutStream>, Status> {
        let caller = self.inner.caller(&r)?;
        r.extensions_mut().insert(caller);
        let _busy = self.begin();
        self.inner.do_put(r).await
    }

    async fn do_action(
        &self,
        mut r: Request<Action>,
    ) -> Result<Response<Self::DoActionStream>, Status> {
        // Closing must work even if the session has expired.
        if ![CLOSE_SESSION, CLOSE_PREPARED_STATEMENT].contains(&r.get_ref().r#type.as_str()) {
            let caller = self.inner.caller(&r)?;
            r.extensions_mut().insert(caller);
        }
        let _busy = self.begin();
        self.inner.do_action(r).await
    }

    async fn list_actions(
        &self,
        r: Request<Empty>,
    ) -> Result<Response<Self::ListActionsStream>, Status> {
        self.inner.list_actions(r).await
    }

    async fn do_exchange(
        &self,
        r: Request<Streaming<FlightData>>,
    ) -> Result<Response<Self::DoExchangeStream>, Status> {
        repeated::serve(self.inner.clone(), r).await.map(Response::new)
    }
}
