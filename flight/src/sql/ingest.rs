//! Bulk ingestion through `adbc_ingest` and plain Flight DoPut. It writes a SQL table, unless the
//! client names the schema `silver`.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use arrow_array::RecordBatch;
use arrow_flight::decode::{DecodedPayload, FlightDataDecoder};
use arrow_flight::error::FlightError;
use arrow_flight::sql::CommandStatementIngest;
use arrow_flight::sql::server::{DoPutError, PeekableFlightDataStream};
use futures::{StreamExt as _, TryStreamExt as _, stream};
use lakewright_proto::{Error, ErrorCode, Layer, invalid, quote, reasons};
use lakewright_query::tables::{IfExists, Target, WriteStatement};
use tonic::{Request, Status};

use super::calls::FlightSql;
use super::transactions::is_adbc;
use super::visit::Visit;
use crate::direct::request::WriteRequest;
use crate::execution::ticket::Use;
use crate::session::auth::{Credentials, credentials};
use crate::session::control::{self, ACTIVE_TRANSACTION, Origin};
use crate::session::store::{Caller, needs_session};
use crate::state::{FlightState, Rows};

const SILVER: &str = "silver";
const TEMPORARY: &str = "pg_temp";

/// What a client asks for.
pub(crate) struct Ingestion {
    schema: Option<String>,
    to: Target,
}

impl Ingestion {
    /// Returns the statement under which the access log records it.
    fn logged_sql(&self) -> String {
        let parts = self.schema.iter().chain([&self.to.table]);
        let name: Vec<_> = parts.map(|part| quote::identifier(part)).collect();
        format!("COPY {} FROM STDIN", name.join("."))
    }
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
    if let Some(name) = requested.options.keys().min() {
        return Err(invalid(format!("unknown ingestion option {name:?}; remove it")));
    }
    // These are Flight SQL's enum values. Unspecified means fail.
    let (missing, existing) =
        requested.table_definition_options.map_or((0, 0), |o| (o.if_not_exist, o.if_exists));
    let existing = match existing {
        2 => IfExists::Append,
        3 => IfExists::Replace,
        _ => IfExists::Refuse,
    };
    let to = Target { table: requested.table, create_if_missing: missing == 1, existing };
    Ok(Ingestion { schema, to })
}

/// Parses a suffix of `[catalog, schema, table]` as a create-or-append target.
pub(crate) fn target_at(mut path: Vec<String>, catalog: &str) -> Result<Ingestion, Error> {
    let (Some(table), schema, named, None) = (path.pop(), path.pop(), path.pop(), path.pop())
    else {
        return Err(invalid("DoPut requires a Flight SQL command or a table path"));
    };
    let requested = CommandStatementIngest { table, schema, catalog: named, ..Default::default() };
    let mut ingestion = target(requested, catalog)?;
    ingestion.to.create_if_missing = true;
    ingestion.to.existing = IfExists::Append;
    Ok(ingestion)
}

impl FlightState {
    /// Fails if a bare name means a Silver table, whose rows a new SQL table would hide.
    fn require_not_silver(&self, caller: &Caller, to: &Target) -> Result<(), Error> {
        let claims = self.new_claims(caller, Use::Handle, String::new(), None, None);
        let session = self.open_session(caller, &claims, None, None)?;
        let is_silver = session.table_schema(Layer::Silver, &to.table).is_ok();
        if is_silver && session.find_target(to)?.is_none() {
            return Err(invalid(format!(
                "{} is a Silver table; name the schema silver to load it, or gold to write a SQL table",
                to.table
            )));
        }
        Ok(())
    }

    /// Fails the rows if their client pauses for too long, because it holds a slot of its tenant.
    fn with_patience(&self, rows: Rows) -> Rows {
        let patience = self.engine.options().timeout;
        let stopping = self.stopping.clone();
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
    /// Ingests a request's rows and returns their count. Any error aborts the caller's transaction.
    pub(super) async fn ingest(
        &self,
        caller: &Caller,
        ingestion: Result<Ingestion, Error>,
        r: Request<PeekableFlightDataStream>,
    ) -> Result<i64, Status> {
        let count = async { self.write_rows(caller, ingestion?, r).await }.await;
        let count = count.inspect_err(|_| caller.transaction.abort())?;
        Ok(i64::try_from(count).unwrap_or(i64::MAX))
    }

    async fn write_rows(
        &self,
        caller: &Caller,
        ingestion: Ingestion,
        r: Request<PeekableFlightDataStream>,
    ) -> Result<u64, Status> {
        self.parts.require_current(caller).await?;
        caller.check_read_only()?;
        caller.transaction.check_usable()?;
        let visit = r.extensions().get::<Arc<Visit>>();
        let is_anonymous =
            caller.state.is_detached && visit.is_some_and(|visit| visit.presented.id.is_none());
        let is_loose = is_adbc(&r) && !matches!(caller.transaction.origin, Origin::Driver(_));
        if is_loose && is_anonymous {
            // The driver may be in a transaction, which it does not name here.
            return Err(needs_session("ADBC's bulk ingestion").into());
        }
        let count = if ingestion.schema.as_deref() == Some(SILVER) {
            let (Credentials::Basic(_, token) | Credentials::Bearer(token)) =
                credentials(r.metadata())?;
            self.load_silver(caller, &token, ingestion.to, rows(r.into_inner())).await?
        } else {
            // Other callers are refused below, with an error that does not reveal which tables exist.
            if ingestion.schema.is_none() && caller.may_write {
                self.parts.require_not_silver(caller, &ingestion.to)?;
            }
            let logged = ingestion.logged_sql();
            let rows = self.parts.with_patience(rows(r.into_inner()));
            let statement = WriteStatement::ingest(ingestion.schema, ingestion.to, rows);
            self.write_all(caller, &logged, WriteRequest::Stream(&statement)).await?
        };
        caller.state.has_loose_ingestion.fetch_or(is_loose, Ordering::Relaxed);
        Ok(count)
    }

    /// Runs a load, which commits by itself and so cannot be part of a client's transaction.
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
        if caller.transaction.state.lock().status != control::Status::Idle {
            let message = "bulk ingestion into Silver cannot run inside a transaction, because a \
                rollback could not undo it; connect with autocommit, or write a SQL table";
            return Err(invalid(message).because(ACTIVE_TRANSACTION, &[]));
        }
        let _busy = self.parts.running.in_progress.begin(crate::Work::Ingestion);
        let taken = tables.take(token, to, rows).await?;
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
