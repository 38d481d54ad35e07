//! Helpers shared by Flight SQL calls: authentication, polling and metadata.

use std::sync::Arc;

use arrow_flight::flight_service_server::FlightService as _;
use arrow_flight::sql::*;
use arrow_flight::{FlightDescriptor, FlightInfo, PollInfo};
use prost::Message;
use tonic::{Request, Response, Status};

use super::visit::Visit;
use crate::session::auth::{Credentials, credentials};
use crate::session::connection::Connection;
use crate::session::store::Caller;
use crate::state::FlightState;

/// The Flight SQL service.
#[derive(Clone)]
pub struct FlightSql {
    pub(super) parts: Arc<FlightState>,
}

pub(super) type Info = Result<Response<FlightInfo>, Status>;

/// Returns a request's connection.
pub(super) fn connection<T>(r: &Request<T>) -> Option<&Connection> {
    r.extensions().get()
}

impl FlightSql {
    pub(crate) fn new(parts: Arc<FlightState>) -> Self {
        Self { parts }
    }

    /// Authenticates the caller and finds the session.
    pub(crate) fn caller<T>(&self, r: &Request<T>) -> Result<Caller, Status> {
        if let Some(cached) = r.extensions().get::<Caller>() {
            return Ok(cached.clone());
        }
        let visit = r.extensions().get::<Arc<Visit>>();
        let visit = visit.ok_or_else(|| Status::internal("the call was not routed"))?;
        let login = visit.login.lock().take();
        let who = login.unwrap_or_else(|| Ok(self.authenticate(r)?.0))?;
        let is_read_only = r.metadata().contains_key(READ_ONLY_HEADER);
        let stale_token = match who.is_stale.then(|| credentials(r.metadata())).transpose()? {
            Some(Credentials::Basic(_, token) | Credentials::Bearer(token)) => Some(token.into()),
            None => None,
        };
        Ok(Caller { is_read_only, stale_token, ..visit.caller(&self.parts, who)? })
    }

    /// Polls for a query's first rows. Metadata commands complete immediately.
    pub(crate) async fn poll(
        &self,
        r: Request<FlightDescriptor>,
    ) -> Result<Response<PollInfo>, Status> {
        let caller = self.caller(&r)?;
        let any = Any::decode(&*r.get_ref().cmd).ok();
        let again =
            any.as_ref().and_then(|any| any.unpack::<TicketStatementQuery>().ok().flatten());
        let query = any.is_some_and(|any| {
            any.is::<CommandStatementQuery>() || any.is::<CommandPreparedStatementQuery>()
        });
        let info = match again {
            Some(ticket) => {
                self.parts.renew_poll(&caller, &ticket.statement_handle, r.into_inner()).await?
            }
            None => {
                let info = self.get_flight_info(r).await?.into_inner();
                if !query {
                    let done = PollInfo::new()
                        .with_info(info)
                        .try_with_progress(1.0)
                        .map_err(|e| Status::internal(e.to_string()))?;
                    return Ok(Response::new(done));
                }
                info
            }
        };
        Ok(Response::new(self.parts.poll_query(&caller, info).await?))
    }

    pub(super) fn metadata_info<C: ProstMessageExt>(
        &self,
        command: &C,
        schema: &arrow_schema::Schema,
        r: Request<FlightDescriptor>,
    ) -> Info {
        self.caller(&r)?;
        super::metadata::info(command, schema, r.into_inner())
    }
}

/// The header with which a client gives up the right to change anything.
pub(super) const READ_ONLY_HEADER: &str = "lakewright-read-only";
