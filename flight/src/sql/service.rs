//! The Flight SQL handlers. Each starts by authenticating the caller.

use std::pin::Pin;
use std::time::Duration;

use arrow_flight::flight_service_server::FlightService;
use arrow_flight::sql::server::{DoPutError, FlightSqlService, PeekableFlightDataStream};
use arrow_flight::sql::*;
use arrow_flight::{
    Action, ActionType, CancelStatus, FlightDescriptor, FlightInfo, HandshakeRequest,
    HandshakeResponse, PutResult, Ticket,
};
use futures::{Stream, StreamExt as _, stream};
use lakewright_proto::{Error, ErrorCode, async_impl};
use prost::Message;
use tonic::{Request, Response, Status, Streaming};

use super::actions::{self, CLOSE_SESSION};
use super::calls::{FlightSql, Info};
use super::metadata::table_keys::{self, TableFilter};
use super::server_info::{self, Served};
use super::{cookie, ingest};
use crate::execution::parameters;
use crate::execution::result_stream;
use crate::session::auth::caller;
use crate::session::store::Caller;

/// How long a handshake waits for its caller to end it.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

type Data = Result<Response<<FlightSql as FlightService>::DoGetStream>, Status>;

fn no_substrait<T>() -> Result<T, Status> {
    Err(Status::unimplemented("Substrait plans are not supported; use SQL"))
}

#[async_impl]
impl FlightSqlService for FlightSql {
    type FlightService = FlightSql;

    async fn do_handshake(
        &self,
        request: Request<Streaming<HandshakeRequest>>,
    ) -> Result<
        Response<Pin<Box<dyn Stream<Item = Result<HandshakeResponse, Status>> + Send>>>,
        Status,
    > {
        // The password is an API token. Validate it and return it as the bearer token.
        let (_, token) = self.authenticate(&request)?;
        // Behind a proxy, the response then has a cookie for the client's first option.
        drop(self.caller(&request));
        let header = format!("Bearer {token}").parse();
        let header = header.map_err(|_| {
            Status::from(Error::new(
                ErrorCode::Unauthenticated,
                "the token is not a valid header value",
            ))
        })?;
        // ADBC's driver reads only once. A message would leave the call open, and its later end would
        // put this header back in place of the one that names the client's session.
        let answer = (!parameters::has_agent(request.metadata(), "ADBC Flight SQL Driver"))
            .then(|| HandshakeResponse { protocol_version: 0, payload: token.into() });
        // Some clients hang until their deadline if the response ends before their request does.
        let mut requests = request.into_inner();
        let listen = async move { while matches!(requests.message().await, Ok(Some(_))) {} };
        let end = stream::once(tokio::time::timeout(HANDSHAKE_TIMEOUT, listen))
            .filter_map(|_| async { None });
        let mut response: Response<Pin<Box<dyn Stream<Item = _> + Send>>> =
            Response::new(Box::pin(stream::iter(answer.map(Ok)).chain(end)));
        response.metadata_mut().insert("authorization", header);
        Ok(response)
    }

    async fn get_flight_info_statement(
        &self,
        query: CommandStatementQuery,
        r: Request<FlightDescriptor>,
    ) -> Info {
        let caller = self.caller_in(&r, query.transaction_id.as_deref())?;
        self.statement_info(&caller, query.query, None, None, r).await
    }

    async fn get_flight_info_substrait_plan(
        &self,
        _: CommandStatementSubstraitPlan,
        _: Request<FlightDescriptor>,
    ) -> Info {
        no_substrait()
    }

    async fn get_flight_info_prepared_statement(
        &self,
        query: CommandPreparedStatementQuery,
        r: Request<FlightDescriptor>,
    ) -> Info {
        let (caller, claims) = self.prepared(&r, &query.prepared_statement_handle)?;
        let parameters = claims.parameters.or(self.parts.bindings.take(claims.query));
        self.statement_info(&caller, claims.sql, parameters, Some(claims.query), r).await
    }

    async fn get_flight_info_catalogs(
        &self,
        query: CommandGetCatalogs,
        r: Request<FlightDescriptor>,
    ) -> Info {
        self.metadata_info(&query, &query.into_builder().schema(), r)
    }

    async fn get_flight_info_schemas(
        &self,
        query: CommandGetDbSchemas,
        r: Request<FlightDescriptor>,
    ) -> Info {
        self.metadata_info(&query, &query.clone().into_builder().schema(), r)
    }

    async fn get_flight_info_tables(
        &self,
        query: CommandGetTables,
        r: Request<FlightDescriptor>,
    ) -> Info {
        self.metadata_info(&query, &query.clone().into_builder().schema(), r)
    }

    async fn get_flight_info_table_types(
        &self,
        query: CommandGetTableTypes,
        r: Request<FlightDescriptor>,
    ) -> Info {
        self.metadata_info(&query, &query.into_builder().schema(), r)
    }

    async fn get_flight_info_sql_info(
        &self,
        query: CommandGetSqlInfo,
        r: Request<FlightDescriptor>,
    ) -> Info {
        self.metadata_info(&query, &server_info::sql_info(Served::default())?.schema(), r)
    }

    async fn get_flight_info_primary_keys(
        &self,
        query: CommandGetPrimaryKeys,
        r: Request<FlightDescriptor>,
    ) -> Info {
        self.metadata_info(&query, &table_keys::primary_keys(), r)
    }

    async fn get_flight_info_exported_keys(
        &self,
        query: CommandGetExportedKeys,
        r: Request<FlightDescriptor>,
    ) -> Info {
        self.metadata_info(&query, &table_keys::foreign_keys(), r)
    }

    async fn get_flight_info_imported_keys(
        &self,
        query: CommandGetImportedKeys,
        r: Request<FlightDescriptor>,
    ) -> Info {
        self.metadata_info(&query, &table_keys::foreign_keys(), r)
    }

    async fn get_flight_info_cross_reference(
        &self,
        query: CommandGetCrossReference,
        r: Request<FlightDescriptor>,
    ) -> Info {
        self.metadata_info(&query, &table_keys::foreign_keys(), r)
    }

    async fn get_flight_info_xdbc_type_info(
        &self,
        query: CommandGetXdbcTypeInfo,
        r: Request<FlightDescriptor>,
    ) -> Info {
        let types = server_info::types()?;
        self.metadata_info(&query, &query.into_builder(&types).schema(), r)
    }

    async fn do_get_statement(&self, ticket: TicketStatementQuery, r: Request<Ticket>) -> Data {
        let session = self.caller(&r)?;
        self.parts.fetch_ticket(&session, &ticket.statement_handle).await
    }

    async fn do_get_prepared_statement(
        &self,
        query: CommandPreparedStatementQuery,
        r: Request<Ticket>,
    ) -> Data {
        let (caller, claims) = self.prepared(&r, &query.prepared_statement_handle)?;
        self.fetch_prepared(&caller, claims).await
    }

    async fn do_get_catalogs(&self, query: CommandGetCatalogs, r: Request<Ticket>) -> Data {
        self.parts.catalogs(&self.caller_of_metadata(&r)?, query)
    }

    async fn do_get_schemas(&self, query: CommandGetDbSchemas, r: Request<Ticket>) -> Data {
        self.parts.schemas(&self.caller_of_metadata(&r)?, query)
    }

    async fn do_get_tables(&self, query: CommandGetTables, r: Request<Ticket>) -> Data {
        let caller = self.caller_of_metadata(&r)?;
        self.parts.tables(&caller, query).await
    }

    async fn do_get_table_types(&self, query: CommandGetTableTypes, r: Request<Ticket>) -> Data {
        self.caller(&r)?;
        self.parts.table_types(query)
    }

    async fn do_get_sql_info(&self, query: CommandGetSqlInfo, r: Request<Ticket>) -> Data {
        let info = server_info::sql_info(Served {
            is_read_only: !self.caller(&r)?.may_change(),
            is_jdbc: parameters::has_agent(r.metadata(), "JDBC"),
            transaction_timeout: self.parts.transaction_timeout,
        })?;
        let built = server_info::with_default_codes(query).into_builder(&info).build();
        built.map(result_stream::batch).map_err(|e| Status::internal(e.to_string()))
    }

    async fn do_get_primary_keys(&self, query: CommandGetPrimaryKeys, r: Request<Ticket>) -> Data {
        table_keys::primary_key_rows(&self.parts, &self.caller_of_metadata(&r)?, &query)
    }

    async fn do_get_exported_keys(&self, q: CommandGetExportedKeys, r: Request<Ticket>) -> Data {
        let side = TableFilter { catalog: q.catalog, schema: q.db_schema, table: q.table };
        table_keys::foreign_key_rows(&self.parts, &self.caller_of_metadata(&r)?, Some(side), None)
    }

    async fn do_get_imported_keys(&self, q: CommandGetImportedKeys, r: Request<Ticket>) -> Data {
        let side = TableFilter { catalog: q.catalog, schema: q.db_schema, table: q.table };
        table_keys::foreign_key_rows(&self.parts, &self.caller_of_metadata(&r)?, None, Some(side))
    }

    async fn do_get_cross_reference(
        &self,
        q: CommandGetCrossReference,
        r: Request<Ticket>,
    ) -> Data {
        let to = TableFilter { catalog: q.pk_catalog, schema: q.pk_db_schema, table: q.pk_table };
        let from = TableFilter { catalog: q.fk_catalog, schema: q.fk_db_schema, table: q.fk_table };
        table_keys::foreign_key_rows(
            &self.parts,
            &self.caller_of_metadata(&r)?,
            Some(to),
            Some(from),
        )
    }

    async fn do_get_xdbc_type_info(
        &self,
        query: CommandGetXdbcTypeInfo,
        r: Request<Ticket>,
    ) -> Data {
        self.caller(&r)?;
        let built = query.into_builder(&server_info::types()?).build();
        built.map(result_stream::batch).map_err(|e| Status::internal(e.to_string()))
    }

    async fn do_put_statement_update(
        &self,
        u: CommandStatementUpdate,
        r: Request<PeekableFlightDataStream>,
    ) -> Result<i64, Status> {
        let caller = self.caller_in(&r, u.transaction_id.as_deref())?;
        // This command has no parameters, and some clients end their stream only after the answer.
        Ok(self.update_script(&caller, u.query.into()).await?)
    }

    async fn do_put_statement_ingest(
        &self,
        requested: CommandStatementIngest,
        r: Request<PeekableFlightDataStream>,
    ) -> Result<i64, Status> {
        let caller = self.caller_of_ingestion(&r, requested.transaction_id.as_deref())?;
        self.ingest(&caller, ingest::target(requested, &caller.slug), r).await
    }

    async fn do_put_error_callback(
        &self,
        _: Request<PeekableFlightDataStream>,
        error: DoPutError,
    ) -> Result<Response<<Self as FlightService>::DoPutStream>, Status> {
        Err(ingest::incomplete(&error).into())
    }

    /// Plain Flight: the descriptor's path names a table.
    async fn do_put_fallback(
        &self,
        mut r: Request<PeekableFlightDataStream>,
        _: Any,
    ) -> Result<Response<<Self as FlightService>::DoPutStream>, Status> {
        let caller = self.caller(&r)?;
        let first = r.get_mut().peek().await.and_then(|first| first.as_ref().ok());
        let path = first.and_then(|first| Some(first.flight_descriptor.as_ref()?.path.clone()));
        let to = ingest::target_at(path.unwrap_or_default(), &caller.slug);
        let taken = DoPutUpdateResult { record_count: self.ingest(&caller, to, r).await? };
        let answer = PutResult { app_metadata: taken.encode_to_vec().into() };
        Ok(Response::new(Box::pin(stream::iter([Ok(answer)]))))
    }

    async fn do_put_prepared_statement_update(
        &self,
        u: CommandPreparedStatementUpdate,
        r: Request<PeekableFlightDataStream>,
    ) -> Result<i64, Status> {
        let (caller, claims) = self.prepared(&r, &u.prepared_statement_handle)?;
        let rows = parameters::read(&caller, r).await?;
        Ok(self.update(&caller, claims.sql, rows.as_ref()).await?)
    }

    async fn do_put_substrait_plan(
        &self,
        _: CommandStatementSubstraitPlan,
        _: Request<PeekableFlightDataStream>,
    ) -> Result<i64, Status> {
        no_substrait()
    }

    async fn do_put_prepared_statement_query(
        &self,
        query: CommandPreparedStatementQuery,
        r: Request<PeekableFlightDataStream>,
    ) -> Result<DoPutPreparedStatementResult, Status> {
        let session = self.caller(&r)?;
        let rows = parameters::read(&session, r)
            .await?
            .ok_or_else(|| Status::invalid_argument("no parameters were bound"))?;
        let handle =
            self.parts.bind_parameters(&session, &query.prepared_statement_handle, &rows)?;
        Ok(DoPutPreparedStatementResult { prepared_statement_handle: Some(handle) })
    }

    async fn do_action_create_prepared_statement(
        &self,
        query: ActionCreatePreparedStatementRequest,
        r: Request<Action>,
    ) -> Result<ActionCreatePreparedStatementResult, Status> {
        let caller = self.caller_in(&r, query.transaction_id.as_deref())?;
        let mut prepared = self.prepare(&caller, query.query).await?;
        prepared.parameter_schema =
            parameters::for_client(prepared.parameter_schema, r.metadata())?;
        Ok(prepared)
    }

    /// Always succeeds, since cached plans expire anyway.
    async fn do_action_close_prepared_statement(
        &self,
        q: ActionClosePreparedStatementRequest,
        r: Request<Action>,
    ) -> Result<(), Status> {
        // With a revoked token, succeed without changing anything.
        if let Ok(session) = caller(self.parts.auth.as_ref(), r.metadata()) {
            self.parts.close_prepared(&session, &q.prepared_statement_handle);
        }
        Ok(())
    }

    async fn do_action_create_prepared_substrait_plan(
        &self,
        _: ActionCreatePreparedSubstraitPlanRequest,
        _: Request<Action>,
    ) -> Result<ActionCreatePreparedStatementResult, Status> {
        no_substrait()
    }

    async fn do_action_begin_transaction(
        &self,
        _: ActionBeginTransactionRequest,
        r: Request<Action>,
    ) -> Result<ActionBeginTransactionResult, Status> {
        Ok(ActionBeginTransactionResult {
            transaction_id: self.begin_transaction(&self.caller(&r)?),
        })
    }

    async fn do_action_end_transaction(
        &self,
        end: ActionEndTransactionRequest,
        r: Request<Action>,
    ) -> Result<(), Status> {
        Ok(self.end_transaction(&self.caller(&r)?, &end).await?)
    }

    async fn do_action_begin_savepoint(
        &self,
        begin: ActionBeginSavepointRequest,
        r: Request<Action>,
    ) -> Result<ActionBeginSavepointResult, Status> {
        let savepoint_id = self.begin_savepoint(&self.caller(&r)?, &begin.transaction_id).await?;
        Ok(ActionBeginSavepointResult { savepoint_id })
    }

    async fn do_action_end_savepoint(
        &self,
        end: ActionEndSavepointRequest,
        r: Request<Action>,
    ) -> Result<(), Status> {
        Ok(self.end_savepoint(&self.caller(&r)?, &end).await?)
    }

    async fn do_action_cancel_query(
        &self,
        query: ActionCancelQueryRequest,
        r: Request<Action>,
    ) -> Result<ActionCancelQueryResult, Status> {
        let session = self.caller(&r)?;
        let info = FlightInfo::decode(query.info).map_err(|e| {
            Status::invalid_argument(format!("invalid FlightInfo in cancel request: {e}"))
        })?;
        self.parts.cancel_query(&session, &info)?;
        Ok(ActionCancelQueryResult { result: CancelStatus::Cancelled as i32 })
    }

    async fn do_action_fallback(
        &self,
        r: Request<Action>,
    ) -> Result<Response<<Self as FlightService>::DoActionStream>, Status> {
        let closes = r.get_ref().r#type == CLOSE_SESSION;
        let caller = match self.caller_of_metadata(&r) {
            // Closing an expired session succeeds.
            Err(_) if closes => {
                Caller::new(caller(self.parts.auth.as_ref(), r.metadata())?, Default::default())
            }
            outcome => outcome?,
        };
        let body = arrow_flight::Result::new(self.parts.execute_action(&caller, r.into_inner())?);
        let mut answer: Response<<Self as FlightService>::DoActionStream> =
            Response::new(Box::pin(futures::stream::iter([Ok(body)])));
        if closes {
            *answer.metadata_mut() = cookie::cleared();
        }
        Ok(answer)
    }

    async fn list_custom_actions(&self) -> Option<Vec<Result<ActionType, Status>>> {
        Some(actions::action_types().into_iter().map(Ok).collect())
    }

    /// Info is fixed when the server is built.
    async fn register_sql_info(&self, _: i32, _: &SqlInfo) {}
}
