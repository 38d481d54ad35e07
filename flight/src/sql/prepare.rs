//! Prepared statements. Describing a statement never runs it.

use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_flight::sql::{
    ActionCreatePreparedStatementResult, Any, CommandPreparedStatementQuery, CommandStatementQuery,
};
use arrow_flight::FlightDescriptor;
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use bytes::Bytes;
use lakewright_proto::Error;
use lakewright_query::tables::WriteStatement;
use lakewright_query::text::Template;
use lakewright_query::{Planned, QuerySession};
use prost::Message as _;
use tonic::{Request, Status};

use super::calls::FlightSql;
use super::metadata::columns::with_column_metadata;
use super::plans::may_need_values;
use super::run::{counts_rows, parse_write};
use super::transactions::is_adbc;
use crate::direct::SqlSession;
use crate::execution::parameters::{self, message};
use crate::execution::plan_cache::{is_reusable, Constant, PlannedQuery};
use crate::execution::ticket::{now, open, sign, Claims, Use};
use crate::session::auth::SqlUser;
use crate::session::command::Command;
use crate::session::control::Origin;
use crate::session::options;
use crate::session::store::Caller;
use crate::state::FlightState;

/// Encodes the schemas of a result and of its parameters, which are strings unless `known`.
fn schemas(
    columns: &Schema,
    count: usize,
    known: &[(String, Option<Field>)],
) -> Result<(Bytes, Bytes), Error> {
    let fields = (1..=count).map(|number| {
        let name = format!("${number}");
        let mut types = known
            .iter()
            .filter(|(own, _)| *own == name)
            .filter_map(|(_, of)| Some(of.as_ref()?.data_type().clone()));
        // Drivers cannot bind every kind of string.
        let of = types.find(|of| !of.is_null()).filter(|of| !of.is_string());
        let of = of.unwrap_or(DataType::Utf8);
        Field::new(name, of, true)
    });
    let parameters = Schema::new(fields.collect::<Vec<_>>());
    Ok((message(&with_column_metadata(columns, None))?, message(&parameters)?))
}

async fn describe(query: &QuerySession, sql: &str) -> Result<(Planned, SchemaRef), Error> {
    let planned = query.plan(sql).await?;
    let schema = query.schema(&planned).await?;
    Ok((planned, schema))
}

impl FlightSql {
    /// Validates a statement and returns its handle and schemas.
    pub(super) async fn prepare(
        &self,
        caller: &Caller,
        sql: String,
    ) -> Result<ActionCreatePreparedStatementResult, Error> {
        let claims = self.parts.new_claims(caller, Use::Handle, sql, None, None);
        let (dataset_schema, parameter_schema) = match self.classify(caller, &claims.sql)? {
            Command::Query => {
                self.parts.await_first_builds(caller, &claims).await?;
                self.parts.prepare_query(caller, &claims).await?
            }
            Command::Write(statement) => {
                let prepared = self.prepare_write(caller, &claims.sql, &statement).await;
                prepared.inspect_err(|e| self.parts.record_failure(caller, &claims.sql, e))?
            }
            Command::Show(_) | Command::Session(_) => schemas(&options::schema(), 0, &[])?,
        };
        Ok(ActionCreatePreparedStatementResult {
            prepared_statement_handle: sign(self.parts.keys.as_ref(), &claims)?.into(),
            dataset_schema,
            parameter_schema,
        })
    }

    async fn prepare_write(
        &self,
        caller: &Caller,
        sql: &str,
        statement: &WriteStatement,
    ) -> Result<(Bytes, Bytes), Error> {
        if statement.as_view().is_some() {
            return schemas(&Schema::empty(), 0, &[]);
        }
        let session = SqlSession::of_call(&self.parts, caller.clone());
        session.check_usable()?;
        session.check_writer()?;
        let (template, mut known) = (Template::new(sql)?, Vec::new());
        let count = if counts_rows(statement) { template.count() } else { 0 };
        if count > 0 {
            // Some statements can be planned only with values, so errors are left to the execution.
            let numbered = parse_write(&template.numbered())?;
            let claims = self.parts.new_claims(caller, Use::Handle, String::new(), None, None);
            let query = self.parts.open_session(caller, &claims, None, None)?;
            for probe in session.probes(&numbered).await.unwrap_or_default() {
                let Ok(planned) = query.plan(&probe).await else { continue };
                // A probe casts each assigned value to the type of its column.
                known.extend(planned.cast_parameters()?);
                known.extend(planned.typed_parameters().unwrap_or_default());
            }
        }
        schemas(&*self.columns_of_write(caller, sql, statement).await?, count, &known)
    }

    /// JDBC treats a statement without columns as an update.
    pub(super) async fn columns_of_write(
        &self,
        caller: &Caller,
        sql: &str,
        statement: &WriteStatement,
    ) -> Result<SchemaRef, Error> {
        let mut columns = None;
        if statement.returns_rows() {
            let sampled = parse_write(&Template::new(sql)?.with_nulls())?;
            let session = SqlSession::of_call(&self.parts, caller.clone());
            columns = session.describe_write(&sampled).await?;
        }
        Ok(columns.unwrap_or_else(|| Arc::new(Schema::empty())))
    }

    /// Answers GetSchema for a statement that GetFlightInfo would run.
    pub(super) async fn schema_without_running(
        &self,
        r: &Request<FlightDescriptor>,
    ) -> Result<Option<Bytes>, Status> {
        let Ok(any) = Any::decode(&*r.get_ref().cmd) else { return Ok(None) };
        let (caller, sql) = match (
            any.unpack::<CommandStatementQuery>(),
            any.unpack::<CommandPreparedStatementQuery>(),
        ) {
            (Ok(Some(q)), _) => (self.caller_in(r, q.transaction_id.as_deref())?, q.query),
            (_, Ok(Some(p))) => {
                let (caller, claims) = self.prepared(r, &p.prepared_statement_handle)?;
                (caller, claims.sql)
            }
            _ => return Ok(None),
        };
        let schema = match Command::parse(&sql)? {
            Command::Query => return Ok(None),
            Command::Write(statement) => self.columns_of_write(&caller, &sql, &statement).await?,
            Command::Show(_) | Command::Session(_) => options::schema(),
        };
        Ok(Some(message(&schema)?))
    }

    /// Authenticates a call with a handle. Returns the caller in the statement's transaction.
    pub(super) fn prepared<T>(
        &self,
        r: &Request<T>,
        handle: &[u8],
    ) -> Result<(Caller, Claims), Status> {
        let caller = self.caller(r)?;
        let claims = self.parts.verify_handle(&caller, handle)?;
        if claims.transaction.is_none() && is_adbc(r) {
            // The driver keeps its statements when it turns autocommit off.
            let caller = self.parts.join_begun(caller);
            self.parts.require_intact(&caller)?;
            return Ok((caller, claims));
        }
        let caller = self.parts.resume_prepared(&caller, &claims)?;
        if let (Origin::Driver(id), true) = (caller.transaction.origin, is_adbc(r)) {
            *caller.state.begun.lock() = Some(id);
        }
        Ok((caller, claims))
    }
}

impl FlightState {
    /// Returns the encoded schemas of a query's result and parameters, and caches its plan.
    async fn prepare_query(
        &self,
        caller: &Caller,
        claims: &Claims,
    ) -> Result<(Bytes, Bytes), Error> {
        caller.transaction.check_usable()?;
        let is_shared = claims.options.has_default_dates() && claims.revision.is_none();
        let constant = self.plans.constant(caller.tenant_id, &claims.sql).filter(|_| is_shared);
        if let Some(constant) = constant {
            self.plans.keep(claims.query, claims.options.clone(), constant.ready);
            return Ok(constant.schemas);
        }
        let query = self.open_session(caller, claims, None, None)?;
        let (planned, schema) = match describe(&query, &claims.sql).await {
            Ok(described) => described,
            Err(e) => match Template::new(&claims.sql) {
                Ok(template) if template.count() > 0 && may_need_values(&e) => {
                    let sampled = describe(&query, &template.with_nulls()).await;
                    let columns = sampled.map_or_else(|_| Arc::new(Schema::empty()), |own| own.1);
                    return schemas(&columns, template.count(), &[]);
                }
                _ => return Err(self.record_unplanned(caller, &claims.sql, e).await),
            },
        };
        let schemas =
            (message(&with_column_metadata(&schema, None))?, parameters::schema(&planned)?);
        if claims.revision.is_none() && is_reusable(&claims.sql, &planned)? {
            let ready = PlannedQuery::new(query, &claims.sql, planned).await?;
            if is_shared && ready.is_constant(&claims.sql)? {
                let constant = Constant { ready: ready.clone(), schemas: schemas.clone() };
                self.plans.keep_constant(caller.tenant_id, &claims.sql, constant);
            }
            self.plans.keep(claims.query, claims.options.clone(), ready);
        }
        Ok(schemas)
    }

    /// Returns a handle that includes the parameters. The query runs once per parameter row.
    pub(crate) fn bind_parameters(
        &self,
        session: &SqlUser,
        handle: &[u8],
        rows: &RecordBatch,
    ) -> Result<Bytes, Error> {
        let mut claims = self.verify_handle(session, handle)?;
        let encoded = parameters::encode(rows)?;
        self.bindings.keep(claims.query, encoded.clone());
        claims.parameters = Some(encoded);
        Ok(sign(self.keys.as_ref(), &claims)?.into())
    }

    /// Evicts a prepared statement's cached plan.
    pub(crate) fn close_prepared(&self, session: &SqlUser, handle: &[u8]) {
        if let Ok(claims) = self.verify_handle(session, handle) {
            self.plans.take(claims.query);
        }
    }

    /// Verifies a prepared statement's handle and returns its claims.
    pub(crate) fn verify_handle(&self, session: &SqlUser, handle: &[u8]) -> Result<Claims, Error> {
        open(self.keys.as_ref(), Use::Handle, session, handle, now())
    }
}
