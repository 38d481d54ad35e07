//! Bulk ingestion through `adbc_ingest` and plain Flight DoPut.

use arrow_array::RecordBatch;
use arrow_flight::decode::{DecodedPayload, FlightDataDecoder};
use arrow_flight::error::FlightError;
use arrow_flight::sql::server::{DoPutError, PeekableFlightDataStream};
use arrow_flight::sql::CommandStatementIngest;
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_proto::{invalid, Error, Layer};
use tonic::{Request, Status};

use super::calls::FlightSql;
use super::service::read_only;
use crate::session::auth::{credentials, Credentials};
use crate::session::store::Caller;
use crate::state::{FlightState, IfExists, Rows, Target};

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

/// Validates an ingest command and returns its target.
pub(crate) fn target(requested: CommandStatementIngest, catalog: &str) -> Result<Target, Error> {
    const SILVER: &str = "silver";
    if requested.temporary {
        return Err(invalid("temporary tables are not supported"));
    }
    if requested.catalog.as_deref().is_some_and(|c| !c.is_empty() && c != catalog) {
        return Err(invalid(format!("tables can be created only in catalog {catalog}")));
    }
    if requested.schema.as_deref().is_some_and(|s| !s.is_empty() && s != SILVER) {
        return Err(invalid(format!("tables can be created only in schema {SILVER}")));
    }
    // These are Flight SQL's enum values. Unspecified means fail.
    let (missing, existing) =
        requested.table_definition_options.map_or((0, 0), |o| (o.if_not_exist, o.if_exists));
    let existing = match existing {
        2 => IfExists::Append,
        3 => IfExists::Replace,
        _ => IfExists::Refuse,
    };
    Ok(Target { table: requested.table, create_if_missing: missing == 1, existing })
}

/// Parses a suffix of `[catalog, schema, table]` as a create-or-append target.
pub(crate) fn target_at(mut path: Vec<String>, catalog: &str) -> Result<Target, Error> {
    let (Some(table), schema, named, None) = (path.pop(), path.pop(), path.pop(), path.pop())
    else {
        return Err(invalid("DoPut requires a Flight SQL command or a table path"));
    };
    let requested = CommandStatementIngest { table, schema, catalog: named, ..Default::default() };
    Ok(Target {
        create_if_missing: true,
        existing: IfExists::Append,
        ..target(requested, catalog)?
    })
}

impl FlightState {
    /// Marks a table for replacement.
    pub(super) fn drop_table(&self, caller: &Caller, table: &str) -> Result<(), Error> {
        caller.state.options().require_writable()?;
        let may =
            caller.may_send && caller.state.options().schema.is_none_or(|s| s == Layer::Silver);
        let tables = self.tables.as_ref().filter(|_| may);
        if tables.map(|all| all.was_sent(caller.tenant_id, table)).transpose()? != Some(true) {
            return Err(invalid(
                "Flight SQL is read-only and allows DROP TABLE only to replace a \
                 bulk-ingested table; use `lakewright table delete`",
            ));
        }
        caller.state.dropped.lock().add(table)
    }
}

impl FlightSql {
    /// Ingests a request's rows and returns their count once they are queryable.
    pub(super) async fn ingest(
        &self,
        caller: &Caller,
        to: Target,
        r: Request<PeekableFlightDataStream>,
    ) -> Result<i64, Status> {
        let Some(tables) = &self.parts.tables else { return read_only() };
        caller.state.options().require_writable()?;
        let token = match credentials(r.metadata())? {
            Credentials::Basic(_, token) | Credentials::Bearer(token) => token,
        };
        // Include commits that other nodes have just acknowledged.
        self.parts.current.catch_up().await?;
        let was_dropped = caller.state.dropped.lock().mark_ingesting(&to.table);
        if was_dropped && !to.create_if_missing {
            let why =
                format!("table {} was dropped in this transaction; roll back first", to.table);
            return Err(invalid(why).into());
        }
        let to = if was_dropped { Target { existing: IfExists::Replace, ..to } } else { to };
        let taken = tables.take(&token, to.clone(), rows(r.into_inner())).await?;
        caller.state.dropped.lock().mark_replaced(&to.table);
        Ok(i64::try_from(taken).unwrap_or(i64::MAX))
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
