//! Flight SQL bulk ingestion. Rows are staged as uploaded files and then ingested by an ordinary
//! connector.

mod staging;

use std::collections::HashSet;
use std::sync::Arc;

use async_trait::async_trait;
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_actors::packs::infer::{stored, table_name, Table};
use lakewright_api::admin as pb;
use lakewright_flight::{BulkIngest, IfExists, Rows, Target};
use lakewright_proto::{ConnectorId, Error, ErrorCode, Layer, TenantId};
use lakewright_storage::catalog::keyspace::OpenRuns;
use lakewright_storage::catalog::records::Connector;
use lakewright_storage::catalog::Read as _;
use lakewright_storage::paths;
use parking_lot::Mutex;
use serde_json::{json, Value};
use tonic::Request;
use uuid::Uuid;

use super::service::AdminService;
use crate::auth::{authorize, Action, Authenticator, Principal};
use staging::Upload;

/// The system tenant, whose packs are shared with all tenants.
const SYSTEM: &str = "system";
/// The catalog level from which nodes read staged Parquet files and replace tables of any size.
const COLUMNAR_LEVEL: u32 = 12;
/// Maximum rows in replace mode below that level.
const MAX_REPLACE_ROWS: u64 = 5_000_000;
/// Permissions required for bulk ingestion.
const ACTIONS: [Action; 3] = [Action::ManagePacks, Action::ManageConnectors, Action::RunConnectors];

/// Handles bulk ingestion requests.
#[derive(Clone)]
pub struct BulkIngestEndpoint {
    admin: AdminService,
    authenticator: Authenticator,
    /// Tables currently being written through this node.
    writing: Arc<Mutex<HashSet<(TenantId, String)>>>,
}

/// An exclusive write lock on a table within this node.
struct WriteLock {
    table: (TenantId, String),
    writing: Arc<Mutex<HashSet<(TenantId, String)>>>,
}

impl Drop for WriteLock {
    fn drop(&mut self) {
        self.writing.lock().remove(&self.table);
    }
}

/// Record counts of a completed ingestion.
struct Read {
    records: u64,
    rejected: u64,
}

fn invalid(message: impl Into<String>) -> Error {
    Error::new(ErrorCode::InvalidArgument, message)
}

impl BulkIngestEndpoint {
    /// Creates the endpoint.
    pub fn new(admin: AdminService, authenticator: Authenticator) -> Self {
        Self { admin, authenticator, writing: Arc::default() }
    }

    /// Checks that the principal may use bulk ingestion.
    pub(crate) fn admit(by: &Principal) -> Result<(), Error> {
        ACTIONS.into_iter().try_for_each(|action| authorize(by, action, by.tenant_id))
    }

    /// Checks the table's existence against the ingestion mode.
    fn check(&self, by: &Principal, to: &Target) -> Result<(), Error> {
        let (view, name) = (self.admin.services().catalog.view(), &to.table);
        let is_there = view.table_by_name(by.tenant_id, Layer::Silver, name)?.is_some();
        match (is_there, to.existing) {
            (true, IfExists::Refuse) => {
                let message = format!("table {name} already exists");
                Err(Error::new(ErrorCode::AlreadyExists, message))
            }
            (false, _) if !to.create_if_missing => {
                Err(Error::new(ErrorCode::NotFound, format!("table {name} does not exist")))
            }
            _ => Ok(()),
        }
    }

    /// Locks a table for writing and returns its connector, if any.
    fn lock_table(
        &self,
        by: &Principal,
        table: &str,
    ) -> Result<(WriteLock, Option<Connector>), Error> {
        let busy = || {
            let message = format!("another write to {table} is in progress; try again");
            Error::new(ErrorCode::Unavailable, message)
        };
        let key = (by.tenant_id, table.to_owned());
        if !self.writing.lock().insert(key.clone()) {
            return Err(busy());
        }
        let held = WriteLock { table: key, writing: Arc::clone(&self.writing) };
        let known = self.upload_connector(by.tenant_id, table)?;
        if let Some(connector) = &known {
            // A run may have been started manually or through another node.
            let runs = self.admin.services().catalog.view().scan::<OpenRuns>(&by.tenant_id);
            let is_read = |((_, of, _), _): &((_, ConnectorId, _), _)| *of == connector.id;
            if runs.map_err(Error::from)?.iter().any(is_read) {
                return Err(busy());
            }
        }
        Ok((held, known))
    }

    /// Returns the table's connector, if any. Fails if it reads from a source other than uploads.
    fn upload_connector(&self, tenant: TenantId, table: &str) -> Result<Option<Connector>, Error> {
        let known = match self.admin.connector(tenant, table) {
            Ok(known) => known,
            Err(e) if e.code == ErrorCode::NotFound => return Ok(None),
            Err(e) => return Err(e),
        };
        let config: Value = serde_json::from_str(&known.config_json).unwrap_or_default();
        match config["url"].as_str().is_some_and(|url| url.starts_with("upload:")) {
            true => Ok(Some(known)),
            false => Err(invalid(format!(
                "connector {table} loads this table from another source; choose a different table \
                 name"
            ))),
        }
    }

    /// Stores and pins the table's pack, or adds new columns to the existing pack.
    async fn pin(&self, by: &Principal, table: &Table) -> Result<(), Error> {
        let (tenant, pack) = (by.tenant_slug.clone(), table.name.clone());
        let request = pb::GetPackRequest { tenant: tenant.clone(), pack };
        let known = match self.admin.get_pack(request_as(by, request)).await {
            Ok(found) => found.files.into_iter().map(|f| (f.path, f.content)).collect(),
            Err(e) if e.code == ErrorCode::NotFound => Vec::new(),
            Err(e) => return Err(e),
        };
        let Some(files) = stored::extend_pack(table, known, true)?.files else { return Ok(()) };
        let files = files.into_iter().map(|(path, content)| pb::PackFile { path, content });
        let files = files.collect();
        let request = pb::LoadPackRequest { files, pin_tenant: tenant, ..Default::default() };
        let done = self.admin.load_pack(request_as(by, request)).await?;
        match done.faults.first() {
            None => Ok(()),
            Some(fault) => {
                Err(invalid(format!("invalid pack for table {}: {}", table.name, fault.message)))
            }
        }
    }

    /// Creates or updates the table's connector to read an upload.
    async fn connect(
        &self,
        by: &Principal,
        (table, upload): (&str, &str),
        (existing, known): (IfExists, Option<Connector>),
    ) -> Result<(), Error> {
        let tenant = by.tenant_slug.clone();
        let before = known.as_ref().map(|known| &*known.config_json).unwrap_or_default();
        let before: Value = serde_json::from_str(before).unwrap_or_default();
        // Keep the key strategy that the table was created with.
        let has_row_keys = before["row_keys"].as_bool();
        let mode = if existing == IfExists::Replace { "replacement" } else { "changes" };
        let config = json!({
            "url": format!("upload:{upload}"), "pattern": "**", "stream": table, "mode": mode,
            "row_keys": has_row_keys.unwrap_or(true), "settle_ms": 0, "poll_ms": 10,
        });
        let (config_json, name) = (config.to_string(), table.to_owned());
        let Some(known) = known else {
            let kind = pb::ConnectorKind::Files.into();
            let request = pb::CreateConnectorRequest {
                tenant,
                name,
                kind,
                config_json,
                ..Default::default()
            };
            return self.admin.create_connector(request_as(by, request)).await.map(drop);
        };
        let request = pb::UpdateConnectorRequest {
            tenant,
            connector: name,
            config_json,
            if_version: known.version,
            ..Default::default()
        };
        self.admin.update_connector(request_as(by, request)).await.map(drop)
    }

    /// Runs the connector and waits for it to finish.
    async fn read(&self, by: &Principal, table: &str) -> Result<Read, Error> {
        let tenant = by.tenant_slug.clone();
        let request = pb::StartRunRequest {
            tenant: tenant.clone(),
            connector: table.to_owned(),
            mode: pb::RunMode::Batch.into(),
            scope: pb::RunScope::Full.into(),
            stream: table.to_owned(),
            request_id: Uuid::now_v7().to_string(),
        };
        let started = self.admin.start_run(request_as(by, request)).await?;
        let Some(run) = started.runs.into_iter().next() else {
            let message = format!("another write to {table} is in progress; try again");
            return Err(Error::new(ErrorCode::Unavailable, message));
        };
        let request = pb::FollowRunRequest { tenant, id: run.id };
        let mut receiver = self.admin.follow_run(request_as(by, request)).await?;
        let mut last = pb::RunProgress::default();
        while let Some(progress) = receiver.next().await {
            last = progress.map_err(|s| Error::new(ErrorCode::UnknownOutcome, s.message()))?;
        }
        match last.status() {
            pb::RunStatus::Succeeded => Ok(Read { records: last.records, rejected: last.rejected }),
            _ => Err(Error::new(
                ErrorCode::UnknownOutcome,
                format!("the write to {table} did not complete: {}", last.error),
            )),
        }
    }

    async fn write(
        &self,
        by: &Principal,
        to: &Target,
        name: &str,
        mut upload: Upload,
        mut rows: Rows,
    ) -> Result<u64, Error> {
        while let Some(batch) = rows.try_next().await? {
            upload.take(&batch).await?;
        }
        let (table, sent) = upload.finish(&to.table).await?;
        let is_limited = !self.admin.services().catalog.supports_level(COLUMNAR_LEVEL)?;
        if to.existing == IfExists::Replace && is_limited && sent > MAX_REPLACE_ROWS {
            let message = format!(
                "replace mode is limited to {MAX_REPLACE_ROWS} rows until all nodes are upgraded"
            );
            return Err(invalid(message));
        }
        let (_held, known) = self.lock_table(by, &to.table)?;
        // Another client may have created the table during the upload.
        self.check(by, to)?;
        self.pin(by, &table).await?;
        self.connect(by, (&to.table, name), (to.existing, known)).await?;
        let Read { records, rejected } = self.read(by, &to.table).await?;
        if records < sent {
            let message = format!(
                "only {records} of {sent} rows were ingested because of a concurrent write to {}",
                to.table
            );
            return Err(Error::new(ErrorCode::UnknownOutcome, message));
        }
        if rejected > 0 {
            return Err(invalid(format!(
                "{rejected} of {sent} rows were rejected and the rest were written to {}; see \
                 `lakewright deadletter list`",
                to.table
            )));
        }
        Ok(sent)
    }
}

/// Builds an admin API request on behalf of a user.
fn request_as<T>(by: &Principal, message: T) -> Request<T> {
    let mut request = Request::new(message);
    request.extensions_mut().insert(by.clone());
    request
}

#[async_trait]
impl BulkIngest for BulkIngestEndpoint {
    fn was_sent(&self, tenant: TenantId, table: &str) -> Result<bool, Error> {
        let catalog = &self.admin.services().catalog;
        let is_there = catalog.view().table_by_name(tenant, Layer::Silver, table)?.is_some();
        Ok(is_there && self.upload_connector(tenant, table)?.is_some())
    }

    async fn take(&self, token: &str, to: Target, rows: Rows) -> Result<u64, Error> {
        let by = self.authenticator.bearer(token)?;
        self.admin.denials().audit(&by, "bulk_ingest", Self::admit(&by))?;
        if by.tenant_slug == SYSTEM {
            return Err(invalid(
                "cannot load data into the system tenant; use a token for another tenant",
            ));
        }
        let name = table_name(&to.table);
        if name != to.table {
            return Err(invalid(format!("invalid table name {:?}; use {name} instead", to.table)));
        }
        self.check(&by, &to)?;
        let upload_name = format!("{name}-{}", Uuid::new_v4().simple());
        let place =
            self.admin.services().store.below(&paths::uploads(by.tenant_id, &upload_name))?;
        let allows_parquet = self.admin.services().catalog.supports_level(COLUMNAR_LEVEL)?;
        let upload = Upload::new(place.clone(), allows_parquet);
        let written = self.write(&by, &to, &upload_name, upload, rows).await;
        if matches!(&written, Err(e) if e.code == ErrorCode::UnknownOutcome) {
            // A run may still need the files. Uploads expire after a day.
            return written;
        }
        // Either the records are now in Bronze or the write has failed.
        let left: Vec<_> = place.list("").try_collect().await.unwrap_or_default();
        for object in left {
            if let Err(e) = place.delete(object.location.as_ref()).await {
                tracing::warn!(error = %e, "cannot delete an uploaded file; it will expire after a day");
            }
        }
        written
    }
}
