//! Bulk ingestion into Silver. Rows are staged as uploaded files and then loaded in a transaction.

mod conversions;
mod load;
mod staging;

use std::sync::Arc;

use arrow_schema::Fields;
use futures::TryStreamExt as _;
use lakewright_actors::packs::infer::table_name;
use lakewright_flight::{BulkIngest, Ingested, Rows};
use lakewright_load::{Bulk, Lake, Loads, delete_upload};
use lakewright_proto::{Error, ErrorCode, Layer, TenantId, async_impl, invalid};
use lakewright_query::tables::{IfExists, Target};
use lakewright_server::auth::{Action, Authenticator, Principal, authorize};
use lakewright_storage::paths;
use uuid::Uuid;

use super::access::Caller;
use crate::base::Base;
use crate::data::packs::PackHandler;
use crate::ingestion::ConnectorHandler;
use crate::retries::Retries;
use staging::Upload;

/// The system tenant, whose packs are shared with all tenants.
const SYSTEM: &str = "system";
/// Permissions required for bulk ingestion.
const ACTIONS: [Action; 3] = [Action::ManagePacks, Action::ManageConnectors, Action::RunConnectors];

/// Handles bulk ingestion requests.
#[derive(Clone)]
pub struct BulkIngestEndpoint {
    handler: Arc<LoadHandler>,
    authenticator: Authenticator,
}

impl BulkIngestEndpoint {
    /// Creates the endpoint.
    pub fn new(handler: Arc<LoadHandler>, authenticator: Authenticator) -> Self {
        Self { handler, authenticator }
    }

    /// Checks that the principal may use bulk ingestion.
    pub fn admit(by: &Principal) -> Result<(), Error> {
        ACTIONS.into_iter().try_for_each(|action| authorize(by, action, by.tenant_id))
    }

    async fn load(&self, by: Principal, to: Target, rows: Rows) -> Result<Ingested, Error> {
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
        let place = self
            .handler
            .base
            .services()
            .store
            .below(&paths::uploads(by.tenant_id, &upload_name))?;
        let upload = Upload::new(place);
        let caller = Caller { tenant: self.handler.base.tenant(&by, "")?, principal: by.clone() };
        let lake = load::lake(&self.handler, caller);
        let written = self.write(&by, &lake, &to, &upload_name, upload, rows).await;
        // Either the records are now in Bronze or the write has failed.
        delete_upload(&lake, &upload_name).await;
        written
    }

    /// Checks the table's existence against the ingestion mode.
    fn check(&self, by: &Principal, to: &Target) -> Result<(), Error> {
        let view = self.handler.base.services().catalog.view();
        let name = &to.table;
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

    /// Fails if the table has a connector that reads from a source other than uploads.
    fn require_no_source(&self, tenant: TenantId, table: &str) -> Result<(), Error> {
        let connector = match self.handler.base.connector(tenant, table) {
            Ok(connector) => connector,
            Err(e) if e.code == ErrorCode::NotFound => return Ok(()),
            Err(e) => return Err(e),
        };
        match connector.reads_uploads() {
            true => Ok(()),
            false => Err(invalid(format!(
                "connector {table} loads this table from another source; choose a different table \
                 name"
            ))),
        }
    }

    async fn write(
        &self,
        by: &Principal,
        lake: &Lake,
        to: &Target,
        name: &str,
        mut upload: Upload,
        mut rows: Rows,
    ) -> Result<Ingested, Error> {
        let mut fields = Fields::empty();
        while let Some(batch) = rows.try_next().await? {
            fields = batch.schema_ref().fields().clone();
            upload.take(&batch).await?;
        }
        let (table, sent) = upload.finish(&to.table).await?;
        // Another client may have created the table during the upload.
        let check =
            || self.require_no_source(by.tenant_id, &to.table).and_then(|()| self.check(by, to));
        let replaces = to.existing == IfExists::Replace;
        let bulk = Bulk { table: &table, upload: name, rows: sent, replaces };
        let columns = bulk.load(lake, &check).await?;
        let notices = conversions::notice(&to.table, &fields, &columns).into_iter().collect();
        Ok(Ingested { rows: sent, notices })
    }
}

#[async_impl]
impl BulkIngest for BulkIngestEndpoint {
    async fn take(&self, token: &str, to: Target, rows: Rows) -> Result<Ingested, Error> {
        let by = self.authenticator.bearer(token)?;
        self.handler.base.denials().audit(&by, "bulk_ingest", Self::admit(&by))?;
        self.load(by, to, rows).await
    }
}

/// Loads files and record batches into tables.
#[derive(Clone)]
pub struct LoadHandler {
    pub(crate) base: Arc<Base>,
    pub(crate) retries: Arc<Retries>,
    pub(crate) connectors: Arc<ConnectorHandler>,
    pub(crate) packs: Arc<PackHandler>,
    pub(crate) loads: Arc<Loads>,
}
