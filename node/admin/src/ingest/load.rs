//! The `LoadFiles` RPC, and the node's services to a load.

use std::sync::Arc;

use arrow::array::RecordBatch;
use arrow::util::display::array_value_to_string;
use lakewright_actors::packs::alter::parse;
use lakewright_actors::packs::infer::stored::Files;
use lakewright_api::admin as pb;
use lakewright_catalog::records::{Connector, ConnectorStatus, Role, Run, Table};
use lakewright_load::{Host, Lake};
use lakewright_proto::{Error, ErrorCode, Layer, Step, async_impl};
use lakewright_query::{LoadedPack, SessionRequest, TableOverrides};
use lakewright_server::auth::{Action, authorize};
use lakewright_storage::pack::Pack;
use serde_json::Value;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Status, Streaming};

use super::{LoadHandler, SYSTEM, invalid};
use crate::access::Caller;
use crate::ingestion::alerts;
use crate::retries::Retryable;

impl LoadHandler {
    pub(crate) async fn load_files(
        &self,
        request: Request<Streaming<pb::LoadFilesRequest>>,
    ) -> Result<ReceiverStream<Result<pb::LoadFilesResponse, Status>>, Error> {
        let (metadata, extensions, mut rest) = request.into_parts();
        let mut first = rest.message().await.map_err(|e| invalid(e.message()))?.unwrap_or_default();
        let Some(options) = &first.options else {
            return Err(invalid("the first message must have the options"));
        };
        let request = Request::from_parts(metadata, extensions, ());
        let caller = self.base.caller(&request, &options.tenant, Action::ReadTenant)?;
        if caller.tenant.slug == SYSTEM {
            return Err(invalid("cannot load data into the system tenant; select another tenant")
                .advise(" with --tenant, or create one with `{}`", [Step::CreateTenant]));
        }
        // Without files, only the key changes.
        let actions: &[Action] = match first.end && first.file.is_none() {
            true => &[Action::ManagePacks],
            false => &[Action::ManageConnectors, Action::RunConnectors],
        };
        let by = &caller.principal;
        let tenant = caller.tenant.id;
        let refusal = actions.iter().find_map(|action| authorize(by, *action, tenant).err());
        let is_granted = refusal.is_some();
        if let Some(refusal) = refusal
            && (by.previewer.is_some()
                || !self.base.may_load(by, tenant, Layer::Silver, &options.name)?)
        {
            return Err(refusal);
        }
        let id = self.retries.retryable(Some(&caller.principal), "load_files", &mut first)?;
        let loads = Arc::clone(&self.loads);
        let lake = lake_of(self, caller, is_granted);
        let load = async move { Ok(ReceiverStream::new(loads.start(lake, first, rest))) };
        self.retries.once_streaming(id.map(Retryable::without_response), Box::pin(load)).await
    }
}

/// Returns the caller's lake.
pub(super) fn lake(handler: &LoadHandler, caller: Caller) -> Lake {
    lake_of(handler, caller, false)
}

fn lake_of(handler: &LoadHandler, caller: Caller, is_granted: bool) -> Lake {
    Lake {
        services: Arc::clone(handler.base.services()),
        tenant: caller.tenant.id,
        principal: caller.principal.email.clone(),
        host: Arc::new(CallerHost { handler: handler.clone(), caller, is_granted }),
    }
}

struct CallerHost {
    handler: LoadHandler,
    caller: Caller,
    /// Whether only the privilege `LOAD` permits the load.
    is_granted: bool,
}

impl CallerHost {
    fn permit(&self, action: Action) -> Result<(), Error> {
        authorize(&self.caller.principal, action, self.caller.tenant.id)
    }

    fn require_packs(&self) -> Result<(), Error> {
        self.handler.base.denials().audit(
            &self.caller.principal,
            "load_pack",
            self.permit(Action::ManagePacks),
        )
    }

    /// Builds an admin API request on behalf of the caller.
    fn request<T>(&self, message: T) -> Request<T> {
        let mut request = Request::new(message);
        request.extensions_mut().insert(self.caller.principal.clone());
        request
    }

    /// Builds a request about the table's own connector, which every load needs.
    fn connector_request<T>(&self, message: T) -> Request<T> {
        let mut principal = self.caller.principal.clone();
        principal.roles.extend(self.is_granted.then_some(Role::Operator));
        let mut request = Request::new(message);
        request.extensions_mut().insert(principal);
        request
    }
}

fn as_text(batches: &[RecordBatch]) -> Result<Vec<Vec<String>>, Error> {
    let mut rows = Vec::new();
    for batch in batches {
        for row in 0..batch.num_rows() {
            let values = batch.columns().iter().map(|column| array_value_to_string(column, row));
            let values: Result<Vec<String>, _> = values.collect();
            rows.push(values.map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))?);
        }
    }
    Ok(rows)
}

#[async_impl]
impl Host for CallerHost {
    fn may_query(&self) -> bool {
        self.permit(Action::QueryData).is_ok()
    }

    fn may_edit_packs(&self) -> bool {
        !self.is_granted && self.permit(Action::ManagePacks).is_ok()
    }

    fn is_granted(&self) -> bool {
        self.is_granted
    }

    async fn query(&self, sql: &str) -> Result<Vec<Vec<String>>, Error> {
        as_text(&self.handler.base.rows(&self.caller.tenant, sql).await?)
    }

    async fn query_loading(&self, table: &str, sql: &str) -> Result<Vec<Vec<String>>, Error> {
        let tenant = self.caller.tenant.id;
        let mut overrides = TableOverrides::new();
        {
            let view = self.handler.base.services().catalog.view();
            if let Some(record) = view.table_by_name(tenant, Layer::Silver, table)? {
                overrides.insert(table.to_owned(), view.table_snapshot(&record, None)?);
            }
        }
        let request =
            SessionRequest { overrides: Some(Arc::new(overrides)), ..SessionRequest::default() };
        as_text(&self.handler.base.engine().open(tenant, request)?.collect(sql).await?)
    }

    async fn store_pack(
        &self,
        files: Files,
        revises: Option<&str>,
        dry_run: bool,
    ) -> Result<String, Error> {
        self.require_packs()?;
        let stored = self.handler.packs.store_pack(&self.caller, files, revises, dry_run).await?;
        Ok(stored.pack.hash().to_owned())
    }

    async fn column_users(
        &self,
        table: &Table,
        files: Files,
        columns: &[String],
    ) -> Result<Vec<String>, Error> {
        let pack = LoadedPack::new(parse(&files)?, files);
        Ok(self.handler.packs.column_users(table, &pack, columns).await?.by_name)
    }

    async fn free_name(&self, table: &str) -> Result<Option<String>, Error> {
        if !self.may_edit_packs() {
            return Ok(None);
        }
        self.handler.packs.free_table_name(&self.caller, table, None).await
    }

    async fn pin_pack(&self, files: Files) -> Result<(), Error> {
        self.require_packs()?;
        let files =
            files.into_iter().map(|(path, content)| pb::PackFile { path, content }).collect();
        let pin_tenant = self.caller.tenant.slug.clone();
        let request = pb::LoadPackRequest { files, pin_tenant, ..Default::default() };
        let done = self.handler.packs.load_pack(self.request(request)).await?;
        done.faults.first().map_or(Ok(()), |f| Err(invalid(format!("invalid pack: {}", f.message))))
    }

    async fn after_pin(&self, pack: &Pack) {
        self.handler
            .packs
            .after_pin(self.caller.tenant.id, &LoadedPack::new(pack.clone(), Vec::new()))
            .await;
    }

    async fn connector(&self, name: &str, config: &Value) -> Result<Connector, Error> {
        let tenant = self.caller.tenant.slug.clone();
        match self.handler.base.connector(self.caller.tenant.id, name) {
            // A file of an earlier release's load can have broken it.
            Ok(Connector { status: ConnectorStatus::Broken { .. }, .. }) => {
                let request = pb::ClearBrokenRequest {
                    tenant,
                    connector: name.to_owned(),
                    ..Default::default()
                };
                self.handler.connectors.clear_broken(self.connector_request(request)).await?;
            }
            Err(e) if e.code == ErrorCode::NotFound => {
                let request = pb::CreateConnectorRequest {
                    tenant,
                    name: name.to_owned(),
                    kind: pb::ConnectorKind::Files.into(),
                    config_json: config.to_string(),
                    ..Default::default()
                };
                self.handler.connectors.create_connector(self.connector_request(request)).await?;
            }
            outcome => return outcome,
        }
        self.handler.base.connector(self.caller.tenant.id, name)
    }

    fn alerts(&self, run: &Run) -> Result<Vec<pb::Alert>, Error> {
        Ok(alerts::of_run(&self.handler.base.services().catalog, run, usize::MAX)?.0)
    }
}
