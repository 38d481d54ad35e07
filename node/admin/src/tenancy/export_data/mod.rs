//! Exports a tenant's tables at one catalog version, as Parquet files with a manifest.

mod files;

use std::sync::Arc;
use std::time::Duration;

use lakewright_actors::runtime::turns::Turns;
use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, FleetCommand};
use lakewright_catalog::records::Tenant;
use lakewright_proto::{Error, ErrorCode, boxed, invalid, quote};
use lakewright_query::activity::{Actor, Client};
use lakewright_query::{Planned, QueryEngine, QueryOptions, QuerySession, TableListing};
use lakewright_server::auth::Action;
use lakewright_storage::clock::cluster_us;
use lakewright_storage::deletion_vector::StoredDeletes;
use lakewright_storage::table::schemas::CLOSED_ROWS;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Status};

use self::files::{Chunks, Outgoing, file_name, is_portable};
use crate::base::Base;
use crate::follow::Responses;

/// The last file. An export without it is incomplete.
const MANIFEST: &str = "manifest.json";
const CHECKSUMS: &str = "SHA256SUMS";
/// The time for one table. The files of a catalog version remain for a day.
const MAX_DURATION: Duration = Duration::from_secs(24 * 3_600);

/// A table and the query that reads it.
struct Table {
    schema: String,
    name: String,
    /// Their descriptions in the manifest.
    columns: Vec<Value>,
    query: Planned,
}

/// An export whose tables are planned.
struct Export {
    tenant: Tenant,
    session: QuerySession,
    tables: Vec<Table>,
}

/// Exports the data of a tenant.
#[derive(Clone)]
pub(crate) struct ExportHandler {
    pub base: Arc<Base>,
    pub exporting: Arc<Turns>,
}

impl ExportHandler {
    pub(crate) async fn export_tenant_data(
        &self,
        request: Request<pb::ExportTenantDataRequest>,
    ) -> Result<Responses<pb::TenantDataChunk>, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ExportData)?;
        let client = request.extensions().get::<Client>().copied().unwrap_or_default();
        let id = caller.tenant.id;
        let turn = self.exporting.take(id).await.ok_or_else(|| {
            let why = "this node is already exporting the tenant's data; wait for it to finish";
            Error::new(ErrorCode::ResourceExhausted, why)
        })?;
        let session = self.export_engine().session(id, None)?;
        let tables = planned_tables(&session, &request.get_ref().schemas).await?;
        let note =
            FleetCommand::NoteExport { version: session.version(), tables: tables.len() as u64 };
        self.base.propose(&caller.principal, "", Command::Fleet(id, note)).await?;
        // The dispatcher records the call only in the caller's own tenant.
        if caller.principal.tenant_id != id {
            let client = Client { is_export: true, ..client };
            let actor = Actor { tenant: id, ..caller.principal.actor(client) };
            let names = tables.iter().map(|table| format!("{}.{}", table.schema, table.name));
            self.base.engine().activity().call(&actor, "export_tenant_data", names.collect(), None);
        }
        let export = Export { tenant: caller.tenant, session, tables };
        let (chunks, responses) = mpsc::channel(4);
        let stop = self.base.services().stop_fetching.clone();
        self.base.services().work.spawn(async move {
            let sent = stop.run_until_cancelled(Box::pin(export.send(&chunks))).await;
            let stopping = || Error::new(ErrorCode::Unavailable, "the node is shutting down");
            drop(turn);
            if let Err(e) = sent.unwrap_or_else(|| Err(stopping())) {
                // A client that misses the error still lacks the manifest.
                let _ = chunks.send_timeout(Err(Status::from(e)), Duration::from_secs(5)).await;
            }
        });
        Ok(ReceiverStream::new(responses))
    }

    /// Returns an engine that has no query timeout, and leaves the node's caches alone.
    fn export_engine(&self) -> QueryEngine {
        let services = self.base.services();
        let options = QueryOptions {
            timeout: MAX_DURATION,
            column_cache: 0,
            disk_cache: 0,
            partitions: 1,
            ..self.base.engine().options().clone()
        };
        QueryEngine::new(
            services.catalog.clone(),
            Arc::clone(services.store.inner()),
            options,
            Arc::new(StoredDeletes(services.store.clone())),
            Arc::clone(&services.manifests),
        )
    }
}

/// Returns whether a relation stores the tenant's data. Nothing could derive the locked rows of
/// closed months again.
fn is_exported(listed: &TableListing) -> bool {
    match listed.schema.as_str() {
        "system" => listed.name == CLOSED_ROWS,
        "metrics" => false,
        _ => listed.kind == "TABLE",
    }
}

/// Plans all tables before any is read, so that a later rename or deletion has no effect.
#[boxed]
async fn planned_tables(session: &QuerySession, schemas: &[String]) -> Result<Vec<Table>, Error> {
    let schema_names = session.schema_names()?;
    if let Some(unknown) = schemas.iter().find(|schema| !schema_names.contains(schema)) {
        return Err(invalid(format!("the tenant has no schema {unknown:?}")));
    }
    let mut tables = Vec::new();
    for listed in session.tables(|_, _| false).await? {
        let is_selected = schemas.is_empty() || schemas.contains(&listed.schema);
        if is_selected && is_exported(&listed) {
            let place = format!("{}.{}", listed.schema, listed.name);
            let planned = Box::pin(planned_table(session, listed.schema, listed.name)).await;
            tables.push(planned.map_err(|e| within(&place, e))?);
        }
    }
    Ok(tables)
}

async fn planned_table(
    session: &QuerySession,
    schema: String,
    name: String,
) -> Result<Table, Error> {
    let from = format!("{}.{}", quote::identifier(&schema), quote::identifier(&name));
    let mut query = session.plan(&format!("SELECT * FROM {from}")).await?;
    let result = session.schema(&query).await?;
    let mut selected = Vec::new();
    let mut columns = Vec::new();
    let mut has_casts = false;
    for field in result.fields() {
        let column = quote::identifier(field.name());
        let is_text = !is_portable(field.data_type());
        has_casts |= is_text;
        selected.push(if is_text { format!("CAST({column} AS text) AS {column}") } else { column });
        let kind = field.data_type().to_string();
        columns.push(json!({ "name": field.name(), "type": kind, "as_text": is_text }));
    }
    if has_casts {
        query = session.plan(&format!("SELECT {} FROM {from}", selected.join(", "))).await?;
    }
    Ok(Table { schema, name, columns, query })
}

fn within(table: &str, e: Error) -> Error {
    Error { message: format!("cannot export {table}: {}", e.message), ..e }
}

async fn send_text(chunks: &Chunks, path: &str, text: &str) -> Result<(), Error> {
    let mut file = Outgoing::new(chunks, path);
    file.write(text.as_bytes()).await?;
    file.finish().await.map(drop)
}

impl Export {
    async fn send(self, chunks: &Chunks) -> Result<(), Error> {
        let started = chrono::DateTime::from_timestamp_micros(cluster_us()).unwrap_or_default();
        let mut entries = Vec::new();
        let mut checksums = String::new();
        for Table { schema, name, columns, query } in self.tables {
            let path = format!("{}/{}.parquet", file_name(&schema), file_name(&name));
            let failed = |e| within(&format!("{schema}.{name}"), e);
            let batches = self.session.run(query).await.map_err(failed)?;
            let mut file = Outgoing::new(chunks, &path);
            let rows = Box::pin(file.write_rows(batches)).await.map_err(failed)?;
            let sent = file.finish().await?;
            checksums.push_str(&format!("{}  {path}\n", sent.sha256));
            entries.push(json!({
                "schema": schema,
                "name": name,
                "path": path,
                "rows": rows,
                "bytes": sent.bytes,
                "sha256": sent.sha256,
                "columns": columns,
            }));
        }
        let manifest = json!({
            "format": 1,
            "tenant": self.tenant.slug,
            "tenant_id": self.tenant.id,
            "catalog_version": self.session.version(),
            "exported_at": started.to_rfc3339_opts(chrono::SecondsFormat::Secs, true),
            "tables": entries,
        });
        let manifest = format!("{manifest:#}\n");
        checksums.push_str(&format!("{}  {MANIFEST}\n", hex::encode(Sha256::digest(&manifest))));
        send_text(chunks, CHECKSUMS, &checksums).await?;
        send_text(chunks, MANIFEST, &manifest).await
    }
}
