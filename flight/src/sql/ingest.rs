//! Bulk ingestion through `adbc_ingest` and plain Flight DoPut, into Silver or into a SQL table.

use std::sync::atomic::Ordering;
use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_flight::decode::{DecodedPayload, FlightDataDecoder};
use arrow_flight::error::FlightError;
use arrow_flight::sql::server::{DoPutError, PeekableFlightDataStream};
use arrow_flight::sql::CommandStatementIngest;
use futures::{stream, StreamExt as _, TryStreamExt as _};
use lakewright_proto::{invalid, quote, reasons, Error, ErrorCode, Layer};
use lakewright_query::tables::{IfExists, Target, WriteStatement};
use lakewright_query::QuerySession;
use tonic::{Request, Status};

use super::calls::FlightSql;
use super::transactions::is_adbc;
use super::visit::Visit;
use crate::execution::ticket::Use;
use crate::session::auth::{credentials, Credentials};
use crate::session::control::Origin;
use crate::session::store::{needs_session, Caller};
use crate::state::{FlightState, Rows};

/// The option, of a session or of one call, that selects the kind of a new table.
const TARGET_OPTION: &str = "ingest_target";
const SILVER: &str = "silver";
const SQL: &str = "sql";
const TEMPORARY: &str = "pg_temp";

/// What a client asks for.
pub(crate) struct Ingestion {
    schema: Option<String>,
    /// The call's own [`TARGET_OPTION`].
    prefers_sql: Option<bool>,
    to: Target,
}

/// Where the rows go.
enum Route {
    Silver,
    /// A SQL table, in this schema or on the search path.
    Sql(Option<String>),
}

/// Explains a DoPut request that names no target. Reporting success for an empty request would
/// hide that a table was not created or replaced.
pub(super) fn incomplete(error: &DoPutError) -> Error {
    invalid(match error {
        DoPutError::MissingCommand => {
            "the request is empty, because ADBC sends no table name or mode for data without \
             record batches; to write zero rows, pass \
             pyarrow.RecordBatch.from_pylist([], schema=table.schema)"
        }
        DoPutError::MissingFlightDescriptor => "the first DoPut message must have a descriptor",
    })
}

/// Validates an ingest command.
pub(crate) fn target(requested: CommandStatementIngest, catalog: &str) -> Result<Ingestion, Error> {
    if requested.catalog.as_deref().is_some_and(|c| !c.is_empty() && c != catalog) {
        return Err(invalid(format!("tables can be created only in catalog {catalog}")));
    }
    let mut schema = requested.schema.filter(|schema| !schema.is_empty());
    if requested.temporary && schema.get_or_insert_with(|| TEMPORARY.to_owned()) != TEMPORARY {
        return Err(invalid(format!("a temporary table belongs to schema {TEMPORARY}")));
    }
    let prefers_sql = match requested.options.get(TARGET_OPTION) {
        None => None,
        Some(kind) if kind.eq_ignore_ascii_case(SQL) => Some(true),
        Some(kind) if kind.eq_ignore_ascii_case(SILVER) => Some(false),
        Some(_) => return Err(invalid(format!("{TARGET_OPTION} must be {SILVER} or {SQL}"))),
    };
    // These are Flight SQL's enum values. Unspecified means fail.
    let (missing, existing) =
        requested.table_definition_options.map_or((0, 0), |o| (o.if_not_exist, o.if_exists));
    let existing = match existing {
        2 => IfExists::Append,
        3 => IfExists::Replace,
        _ => IfExists::Refuse,
    };
    let to = Target { table: requested.table, create_if_missing: missing == 1, existing };
    Ok(Ingestion { schema, prefers_sql, to })
}

/// Parses a suffix of `[catalog, schema, table]` as a create-or-append target.
pub(crate) fn target_at(mut path: Vec<String>, catalog: &str) -> Result<Ingestion, Error> {
    let (Some(table), schema, named, None) = (path.pop(), path.pop(), path.pop(), path.pop())
    else {
        return Err(invalid("DoPut requires a Flight SQL command or a table path"));
    };
    let requested = CommandStatementIngest { table, schema, catalog: named, ..Default::default() };
    let mut ingestion = target(requested, catalog)?;
    (ingestion.to.create_if_missing, ingestion.to.existing) = (true, IfExists::Append);
    Ok(ingestion)
}

fn prefers_sql(caller: &Caller) -> bool {
    caller.state.options().settings.get(TARGET_OPTION).is_some_and(|kind| kind == SQL)
}

fn has_silver(session: &QuerySession, table: &str) -> bool {
    session.table_schema(Layer::Silver, table).is_ok()
}

impl FlightState {
    fn current_session(&self, caller: &Caller) -> Result<QuerySession, Error> {
        let claims = self.new_claims(caller, Use::Handle, String::new(), None, None);
        self.open_session(caller, &claims, None, None)
    }

    /// Returns whether a Silver table takes bulk ingestion. Released programs then mean it by its
    /// bare name, even if a SQL table, such as a model of it, has the same.
    fn takes_ingestion(&self, caller: &Caller, table: &str) -> bool {
        let tables = self.tables.as_ref();
        tables.is_some_and(|all| all.was_sent(caller.tenant_id, table).is_ok_and(|was| was))
    }

    fn route(&self, caller: &Caller, ingestion: &Ingestion) -> Result<Route, Error> {
        let Ingestion { schema, to, .. } = ingestion;
        let prefers_sql = ingestion.prefers_sql.unwrap_or_else(|| prefers_sql(caller));
        match schema.as_deref() {
            Some(SILVER) => return Ok(Route::Silver),
            Some(_) => return Ok(Route::Sql(schema.clone())),
            None if caller.state.dropped.lock().is_pending(&to.table) => return Ok(Route::Silver),
            // Either kind is refused, and the error must not depend on which tables exist.
            None if !caller.may_write => {
                return Ok(if prefers_sql { Route::Sql(None) } else { Route::Silver })
            }
            None if !prefers_sql && self.takes_ingestion(caller, &to.table) => {
                return Ok(Route::Silver)
            }
            None => {}
        }
        let session = self.current_session(caller)?;
        let found = session.find_target(to)?;
        if found.is_some() || caller.state.dropped.lock().was_sql_table(&to.table) {
            return Ok(Route::Sql(found));
        }
        match prefers_sql {
            // A new table would hide the rows of that one.
            true if has_silver(&session, &to.table) => Err(invalid(format!(
                "{} is a Silver table; name the schema silver to load it, or gold to write a SQL table",
                to.table
            ))),
            true => Ok(Route::Sql(None)),
            false => Ok(Route::Silver),
        }
    }

    /// Returns whether a `DROP TABLE` is for Silver, and so for [`Self::drop_table`]. pandas sends
    /// that statement before it replaces a table, so it must never delete one that has a source.
    pub(crate) fn is_sent_table(
        &self,
        caller: &Caller,
        schema: Option<&str>,
        table: &str,
    ) -> Result<bool, Error> {
        let session = self.current_session(caller)?;
        if schema.is_some_and(|schema| schema != SILVER) || !has_silver(&session, table) {
            return Ok(false);
        } else if schema.is_some() {
            return Ok(true);
        }
        let to = Target {
            table: table.to_owned(),
            create_if_missing: false,
            existing: IfExists::Append,
        };
        Ok(session.find_target(&to)?.is_none_or(|found| {
            found != TEMPORARY && !prefers_sql(caller) && self.takes_ingestion(caller, table)
        }))
    }

    /// Marks a Silver table for replacement.
    pub(crate) fn drop_table(&self, caller: &Caller, table: &str) -> Result<(), Error> {
        caller.state.options().require_writable()?;
        let may =
            caller.may_send && caller.state.options().schema.is_none_or(|s| s == Layer::Silver);
        let tables = self.tables.as_ref().filter(|_| may);
        if tables.map(|all| all.was_sent(caller.tenant_id, table)).transpose()? != Some(true) {
            return Err(invalid(
                "Silver is read-only in Flight SQL, which allows DROP TABLE only to replace a \
                 bulk-ingested table; use `lakewright table delete`",
            ));
        }
        caller.state.dropped.lock().add(table)
    }

    /// Fails the rows if their client pauses for too long, because it holds a slot of its tenant.
    fn with_patience(&self, rows: Rows) -> Rows {
        let (patience, stopping) = (self.engine.options().timeout, self.stopping.clone());
        let next = move |mut rows: Rows| {
            let stopping = stopping.clone();
            async move {
                let received = tokio::select! {
                    received = tokio::time::timeout(patience, rows.try_next()) => received,
                    () = stopping.cancelled() => {
                        return Err(Error::new(ErrorCode::Unavailable, "the node is shutting down"));
                    }
                };
                let batch = received.map_err(|_| {
                    let message = "bulk ingestion received no data within flight.query_timeout";
                    Error::new(ErrorCode::ResourceExhausted, message)
                        .because(reasons::QUERY_TIMEOUT, &[])
                })??;
                Ok(batch.map(|batch| (batch, rows)))
            }
        };
        stream::try_unfold(rows, next).boxed()
    }
}

impl FlightSql {
    /// Ingests a request's rows and returns their count.
    pub(super) async fn ingest(
        &self,
        caller: &Caller,
        ingestion: Ingestion,
        r: Request<PeekableFlightDataStream>,
    ) -> Result<i64, Status> {
        self.parts.require_current(caller).await?;
        caller.check_read_only()?;
        let visit = r.extensions().get::<Arc<Visit>>();
        let is_anonymous =
            caller.state.is_detached && visit.is_some_and(|own| own.presented.id.is_none());
        let is_loose = is_adbc(&r) && !matches!(caller.transaction.origin, Origin::Driver(_));
        let count = match self.parts.route(caller, &ingestion)? {
            Route::Silver => {
                let (Credentials::Basic(_, token) | Credentials::Bearer(token)) =
                    credentials(r.metadata())?;
                self.load_silver(caller, &token, ingestion.to, rows(r.into_inner())).await?
            }
            // The driver may be in a transaction, which it does not name here.
            Route::Sql(_) if is_loose && is_anonymous => {
                return Err(needs_session("ADBC's ingestion into a SQL table").into());
            }
            Route::Sql(schema) => {
                let name =
                    schema.iter().chain([&ingestion.to.table]).map(|part| quote::identifier(part));
                let logged = format!("COPY {} FROM STDIN", name.collect::<Vec<_>>().join("."));
                let rows = self.parts.with_patience(rows(r.into_inner()));
                let statement = WriteStatement::ingest(schema, ingestion.to, rows);
                self.write_all(caller, &logged, vec![statement]).await?
            }
        };
        caller.state.has_loose_ingestion.fetch_or(is_loose, Ordering::Relaxed);
        Ok(i64::try_from(count).unwrap_or(i64::MAX))
    }

    /// The rows commit at once, even in a transaction, because released programs never commit.
    async fn load_silver(
        &self,
        caller: &Caller,
        token: &str,
        to: Target,
        rows: Rows,
    ) -> Result<u64, Error> {
        let tables =
            self.parts.tables.as_ref().ok_or_else(|| invalid("this server is read-only"))?;
        caller.state.options().require_writable()?;
        caller.transaction.check_usable()?;
        let was_dropped = caller.state.dropped.lock().mark_ingesting(&to.table);
        if was_dropped && !to.create_if_missing {
            let table = to.table;
            return Err(invalid(format!(
                "table {table} was dropped in this transaction; roll back first"
            )));
        }
        let to = if was_dropped { Target { existing: IfExists::Replace, ..to } } else { to };
        let _busy = self.parts.running.in_progress.begin(crate::Work::Ingestion);
        let taken = tables.take(token, to.clone(), rows).await?;
        caller.transaction.mark_lasting(format!("the ingestion into silver.{}", to.table));
        caller.state.dropped.lock().mark_replaced(&to.table);
        // The response has no field for a notice.
        taken.notices.iter().for_each(|notice| caller.state.defer_notice(notice));
        Ok(taken.rows)
    }
}

/// Decodes a request's rows. The schema becomes an empty batch, because no rows may follow.
fn rows(stream: PeekableFlightDataStream) -> Rows {
    // The first message may contain only the command.
    let data = stream
        .try_filter(|d| std::future::ready(!d.data_header.is_empty()))
        .map_err(FlightError::from);
    let rows = FlightDataDecoder::new(data).try_filter_map(|decoded| {
        std::future::ready(Ok(match decoded.payload {
            DecodedPayload::None => None,
            DecodedPayload::Schema(schema) => Some(RecordBatch::new_empty(schema)),
            DecodedPayload::RecordBatch(batch) => Some(batch),
        }))
    });
    rows.map_err(|e| invalid(format!("cannot decode the rows: {e}"))).boxed()
}
