//! Catalog, schema, table and key metadata, as the caller's tenant sees it.

pub(crate) mod columns;
pub(crate) mod table_keys;

use arrow::compute::kernels::comparison::like;
use arrow_array::StringArray;
use arrow_flight::sql::{
    CommandGetCatalogs, CommandGetDbSchemas, CommandGetTableTypes, CommandGetTables,
    ProstMessageExt,
};
use arrow_flight::{FlightDescriptor, FlightEndpoint, FlightInfo, Ticket};
use arrow_schema::Schema;
use lakewright_proto::{Error, ErrorCode};
use lakewright_query::{QuerySession, SessionRequest};
use prost::Message;
use tonic::{Response, Status};

use self::columns::{as_writable, with_column_metadata};
use crate::execution::result_stream::{self, DataStream};
use crate::execution::ticket::Use;
use crate::session::store::Caller;
use crate::state::FlightState;

pub(crate) type MetadataResponse = Result<Response<DataStream>, Status>;

/// The table type name used by `information_schema`.
const BASE: &str = "BASE TABLE";

pub(crate) fn encoding_error(e: impl std::fmt::Display) -> Status {
    Error::new(ErrorCode::Internal, format!("cannot encode metadata: {e}")).into()
}

/// Builds the FlightInfo of a metadata command, using the command as the ticket.
pub(crate) fn info<C: ProstMessageExt>(
    command: &C,
    schema: &Schema,
    descriptor: FlightDescriptor,
) -> Result<Response<FlightInfo>, Status> {
    let endpoint = FlightEndpoint::new().with_ticket(Ticket::new(command.as_any().encode_to_vec()));
    let info = FlightInfo::new().try_with_schema(schema).map_err(encoding_error)?;
    Ok(Response::new(info.with_endpoint(endpoint).with_descriptor(descriptor)))
}

fn is_like(name: &str, pattern: Option<&str>) -> bool {
    let Some(pattern) = pattern else { return true };
    let matches = like(&StringArray::from(vec![name]), &StringArray::new_scalar(pattern));
    matches.is_ok_and(|matches| matches.value(0))
}

impl FlightState {
    /// Opens a session that also sees the caller's temporary and uncommitted tables.
    pub(crate) fn session(&self, caller: &Caller) -> Result<QuerySession, Status> {
        let request = SessionRequest {
            hidden: &caller.hidden,
            rights: caller.rights.clone(),
            ..SessionRequest::default()
        };
        Ok(self.open_with_draft(caller, request)?)
    }

    /// Returns the value of `current_schema()`.
    pub(crate) fn current_schema(&self, caller: &Caller) -> Result<Option<String>, Error> {
        let claims = self.new_claims(caller, Use::Handle, String::new(), None, None);
        Ok(self.open_session(caller, &claims, None, None)?.current_schema())
    }

    /// Fails unless `name` can be the current schema. An empty name selects the default.
    pub(crate) fn require_schema(&self, caller: &Caller, name: &str) -> Result<(), Error> {
        let claims = self.new_claims(caller, Use::Handle, String::new(), None, None);
        let names = self.open_session(caller, &claims, None, None)?.schema_names()?;
        if ["", "public"].contains(&name) || names.iter().any(|listed| listed == name) {
            return Ok(());
        }
        let message = format!("schema {name:?} does not exist; SHOW SCHEMAS lists those that do");
        Err(Error::new(ErrorCode::NotFound, message))
    }

    pub(crate) fn catalogs(&self, caller: &Caller, query: CommandGetCatalogs) -> MetadataResponse {
        let mut builder = query.into_builder();
        builder.append(&caller.slug);
        builder.build().map(result_stream::batch).map_err(encoding_error)
    }

    pub(crate) fn schemas(&self, caller: &Caller, query: CommandGetDbSchemas) -> MetadataResponse {
        let mut builder = query.into_builder();
        for name in self.session(caller)?.schema_names()? {
            builder.append(&caller.slug, name);
        }
        builder.build().map(result_stream::batch).map_err(encoding_error)
    }

    pub(crate) async fn tables(
        &self,
        caller: &Caller,
        query: CommandGetTables,
    ) -> MetadataResponse {
        let include = query.include_schema;
        // Some clients filter by `BASE TABLE` instead of `TABLE`.
        let is_base = query.table_types.iter().any(|t| t == BASE)
            && !query.table_types.iter().any(|t| t == "TABLE");
        let schemas = query.db_schema_filter_pattern.clone();
        let names = query.table_name_filter_pattern.clone();
        // The columns of a metric model must be planned, so skip those that the builder would discard.
        let with_columns = move |schema: &str, name: &str| {
            include && is_like(schema, schemas.as_deref()) && is_like(name, names.as_deref())
        };
        let tables = self.session(caller)?.tables(with_columns).await?;
        let mut builder = query.into_builder();
        for t in tables {
            let place = (caller.slug.as_str(), t.schema.as_str(), t.name.as_str());
            let schema = with_column_metadata(&t.columns, Some(place));
            let schema = if t.is_sql_table { as_writable(&schema) } else { schema };
            let kind = if is_base && t.kind == "TABLE" { BASE } else { t.kind };
            builder
                .append(&caller.slug, &t.schema, &t.name, kind, &schema)
                .map_err(encoding_error)?;
        }
        builder.build().map(result_stream::batch).map_err(encoding_error)
    }

    pub(crate) fn table_types(&self, query: CommandGetTableTypes) -> MetadataResponse {
        let mut builder = query.into_builder();
        builder.append("TABLE");
        builder.append(BASE);
        builder.append("SYSTEM TABLE");
        builder.append("VIEW");
        builder.build().map(result_stream::batch).map_err(encoding_error)
    }
}
