//! Handles catalog requests. As in Flight SQL, the token alone determines the tenant, and the
//! caller needs permission to query.

use std::convert::Infallible;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use futures::future::BoxFuture;
use lakewright_admin::Base;
use lakewright_catalog::records::TableName;
use lakewright_flight::ReadBarrier as _;
use lakewright_proto::{Error, ErrorCode, Layer};
use lakewright_publish::tables::{Publisher, names};
use lakewright_query::activity::Client;
use lakewright_server::auth::{Action, Authenticator, LoginLog, Principal, authorize, client_of};
use lakewright_server::cluster::barrier::Barrier;
use lakewright_server::startup::RunningNode;
use serde_json::{Value, json};
use tonic::body::Body;
use tonic::codegen::http::request::Parts;
use tonic::codegen::http::{HeaderMap, Method, Request, Response, header};
use tonic::server::NamedService;

use super::credentials::StoreAccess;
use super::policy::scope;
use super::response::{Failure, respond};
use super::route::{ENDPOINTS, NAMESPACES, Route, no_such_table};

const TIMEOUT: Duration = Duration::from_secs(60);

/// The Iceberg REST catalog.
#[derive(Clone)]
pub struct RestCatalog {
    base: Arc<Base>,
    authenticator: Authenticator,
    barrier: Barrier,
    publisher: Arc<Publisher>,
    store: Arc<StoreAccess>,
}

impl RestCatalog {
    /// Creates the catalog.
    pub fn new(
        parts: &RunningNode,
        base: Arc<Base>,
        authenticator: Authenticator,
        publisher: Arc<Publisher>,
    ) -> Result<Self, Error> {
        let store = Arc::new(StoreAccess::new(&parts.config)?);
        Ok(Self { base, authenticator, barrier: parts.links.barrier.clone(), publisher, store })
    }

    async fn caller(&self, headers: &HeaderMap, client: Client) -> Result<Principal, Error> {
        self.barrier.catch_up().await?;
        let token = headers.get(header::AUTHORIZATION).and_then(|value| value.to_str().ok());
        let token = token.unwrap_or_default();
        let caller = self.authenticator.header(token).and_then(|caller| {
            let allowed = authorize(&caller, Action::RunQueries, caller.tenant_id);
            self.base.denials().audit(&caller, "iceberg_rest", allowed)?;
            Ok(caller)
        });
        LoginLog::new(self.base.engine()).note_header(client, token, caller.as_ref());
        caller
    }

    async fn handle(&self, request: &Parts) -> Result<Option<Value>, Failure> {
        let client = client_of("iceberg", &request.extensions);
        let caller = self.caller(&request.headers, client).await?;
        let record = |call: &str, layer: Layer, name: &str, error: Option<&Error>| {
            let actor = caller.actor(Client { is_export: true, ..client });
            self.base.engine().activity().call(
                &actor,
                call,
                vec![format!("{layer}.{name}")],
                error,
            );
        };
        let is_head = request.method == Method::HEAD;
        let route = Route::parse(&request.method, &request.uri)?;
        if let Route::Table(layer, name) | Route::Credentials(layer, name) = &route
            && !self.reads_files(&caller, *layer)?
        {
            let message = format!(
                "masks and policies cannot apply to files, so a viewer needs FILES on schema {layer}"
            );
            let refusal = Error::new(ErrorCode::PermissionDenied, message);
            record("load_table", *layer, name, Some(&refusal));
            return Err(refusal.into());
        }
        let body = match route {
            Route::Config { warehouse: Some(name) } if name != caller.tenant_slug => {
                let warehouse = &caller.tenant_slug;
                let message =
                    format!("warehouse {name:?} does not exist; this token's is {warehouse:?}");
                return Err(Failure::missing("NoSuchWarehouseException", message));
            }
            Route::Config { .. } => {
                json!({ "defaults": self.store.address, "overrides": {}, "endpoints": ENDPOINTS })
            }
            Route::Namespaces { parent: None } => json!({ "namespaces": NAMESPACES.map(|n| [n]) }),
            Route::Namespaces { parent: Some(_) } => json!({ "namespaces": [] }),
            Route::Namespace(layer) => json!({ "namespace": [layer], "properties": {} }),
            Route::Tables(layer) => {
                let identifier = |t: &TableName| json!({ "namespace": [layer], "name": t.name });
                let all: Vec<Value> = self.tables(&caller, layer)?.iter().map(identifier).collect();
                json!({ "identifiers": all })
            }
            Route::Table(layer, name) | Route::Credentials(layer, name) if is_head => {
                return self.find(&caller, layer, &name).map(|_| None);
            }
            Route::Table(layer, name) => {
                let table = self.find(&caller, layer, &name)?;
                let loaded = self.load(&caller, &table, wants_credentials(&request.headers)).await;
                record("load_table", layer, &name, loaded.as_ref().err());
                loaded?
            }
            Route::Credentials(layer, name) => {
                let table = self.find(&caller, layer, &name)?;
                let vended = self.credentials(&caller, &table).await;
                record("load_credentials", layer, &name, vended.as_ref().err());
                let vended = vended?;
                json!({ "storage-credentials": vended.as_slice() })
            }
            Route::Views => json!({ "identifiers": [] }),
            Route::ScanReport => return Ok(None),
        };
        Ok((!is_head).then_some(body))
    }

    fn reads_files(&self, caller: &Principal, layer: Layer) -> Result<bool, Error> {
        Ok(self.base.reader(caller)?.is_none_or(|rights| rights.reads_files(layer)))
    }

    fn tables(&self, caller: &Principal, layer: Layer) -> Result<Vec<TableName>, Error> {
        if !self.reads_files(caller, layer)? {
            return Ok(Vec::new());
        }
        let all = names(&self.base.services().catalog.view(), caller.tenant_id)?;
        Ok(all.into_iter().map(|(name, _)| name).filter(|name| name.layer == layer).collect())
    }

    fn find(&self, caller: &Principal, layer: Layer, name: &str) -> Result<TableName, Failure> {
        let table = TableName { tenant_id: caller.tenant_id, layer, name: name.to_owned() };
        let publishable = self.base.services().catalog.view().publishable(&table);
        publishable
            .map_err(Error::from)?
            .map(|_| table)
            .ok_or_else(|| no_such_table(layer.as_str(), name))
    }

    async fn load(
        &self,
        caller: &Principal,
        table: &TableName,
        vend: bool,
    ) -> Result<Value, Error> {
        let published = self.publisher.current(table).await?;
        let mut result = json!({ "metadata-location": published.metadata_location, "config": {} });
        result["metadata"] = published.metadata;
        if vend && let Some(vended) = self.credentials(caller, table).await? {
            // Older clients read only `config`.
            result["config"] = vended["config"].clone();
            result["storage-credentials"] = json!([vended]);
        }
        Ok(result)
    }

    async fn credentials(
        &self,
        caller: &Principal,
        table: &TableName,
    ) -> Result<Option<Value>, Error> {
        let url = self.base.services().store.location(&scope(table));
        let Some(mut config) = self.store.vend(caller, &url).await? else { return Ok(None) };
        // Without it, Iceberg's Java client fails once the credentials expire.
        let renewal = super::route::credentials_path(table.layer, &table.name);
        config.insert("client.refresh-credentials-endpoint", renewal);
        Ok(Some(json!({ "prefix": url, "config": config })))
    }
}

fn wants_credentials(headers: &HeaderMap) -> bool {
    let mut modes = headers.get_all("x-iceberg-access-delegation").into_iter();
    modes.any(|value| value.to_str().is_ok_and(|list| list.contains("vended-credentials")))
}

impl NamedService for RestCatalog {
    const NAME: &'static str = "iceberg";
}

impl tower::Service<Request<Body>> for RestCatalog {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Response<Body>, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let catalog = self.clone();
        let (request, _) = request.into_parts();
        Box::pin(async move {
            let result = tokio::time::timeout(TIMEOUT, Box::pin(catalog.handle(&request))).await;
            let late = || Error::new(ErrorCode::Unavailable, "the request timed out; try again");
            Ok(respond(result.unwrap_or_else(|_| Err(late().into()))))
        })
    }
}
