//! Connects Flight SQL to this node's query engine, authentication and signing keys.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;

use async_trait::async_trait;
use lakewright_flight::{
    Authenticate, FlightLimits, FlightParts, Key, KeyRing, ReadBarrier, SqlUser,
};
use lakewright_proto::{Error, NodeId};
use lakewright_query::{QueryEngine, QueryOptions};
use lakewright_search::embed::Embeddings;
use lakewright_search::service::Service;
use lakewright_storage::deletion_vector::StoredDeletes;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;
use tonic::transport::server::TcpIncoming;

use super::threads::Threads;
use crate::admin::data::packs::views::ViewEndpoint;
use crate::admin::{AdminService, BulkIngestEndpoint};
use crate::auth::ticket_ring::TicketRing;
use crate::auth::{authorize, Action, Authenticator, DenialLog, Principal};
use crate::cluster::log::ClusterLog;
use crate::platform::startup_error;
use crate::raft::MetaLog as _;
use crate::startup::RunningNode;
use crate::tls::ClientTls;

/// Recreates a directory, removing files left by a crash.
fn recreate_dir(dir: &Path) -> std::io::Result<()> {
    match std::fs::remove_dir_all(dir) {
        Err(e) if e.kind() != std::io::ErrorKind::NotFound => return Err(e),
        _ => {}
    }
    std::fs::create_dir_all(dir)
}

/// Creates the query engine, which runs queries on `threads`.
pub fn engine(
    parts: &RunningNode,
    flight_address: SocketAddr,
    threads: &Threads,
) -> Result<QueryEngine, Error> {
    let flight = &parts.config.flight;
    let temp_dir = parts.config.node.data_dir.join("spill");
    recreate_dir(&temp_dir)
        .map_err(|e| startup_error(&format!("emptying {}", temp_dir.display()), e))?;
    let (memory, spill, caches) =
        (flight.query_memory_bytes.as_usize(), flight.spill_bytes.0, parts.config.caches());
    let of_all = flight.node_query_memory_bytes.as_usize();
    let embeddings = &parts.config.embeddings;
    let service = |url: &String| Service::new(url, embeddings.api_key.expose());
    let embeddings = Embeddings {
        service: embeddings.url.as_ref().map(service).transpose()?,
        common: Some(parts.services.cluster.system_tenant),
    };
    let options = QueryOptions {
        embeddings,
        builtin: crate::packs::BUILTIN,
        memory_per_tenant: memory,
        memory: if of_all == 0 { memory.saturating_mul(4) } else { of_all },
        spill_per_tenant: spill / 4,
        spill,
        delete_cache: caches.deletions.as_usize(),
        footer_cache: caches.footers.as_usize(),
        search_cache: caches.search.as_usize(),
        model_cache: caches.models.0,
        key_cache: caches.pack_keys.0,
        probe_every: parts.config.search.probe_every,
        temp_dir,
        timeout: flight.query_timeout,
        threads: Some(threads.queries.clone()),
        long_threads: Some(threads.long.clone()),
        shares: parts.services.work.shares(),
        node: NodeId(parts.config.node.id),
        flight_address: flight_address.to_string(),
        ..QueryOptions::default()
    };
    let services = &parts.services;
    let deletes = Arc::new(StoredDeletes(services.store.clone()));
    let store = Arc::clone(services.store.inner());
    Ok(QueryEngine::new(
        services.catalog.clone(),
        store,
        options,
        deletes,
        Arc::clone(&services.manifests),
    ))
}

/// Serves Flight SQL until the node stops.
pub async fn serve(
    parts: FlightParts,
    tls: Option<ClientTls>,
    listener: TcpListener,
    stop: CancellationToken,
) {
    let stop = stop.cancelled_owned();
    let served = match tls {
        Some(tls) => lakewright_flight::serve(tls.incoming(listener), parts, stop).await,
        None => {
            lakewright_flight::serve(
                TcpIncoming::from(listener).with_nodelay(Some(true)),
                parts,
                stop,
            )
            .await
        }
    };
    if let Err(e) = served {
        tracing::error!(error = %e, "the Flight SQL server failed");
    }
}

/// Builds the Flight SQL service's dependencies.
pub fn flight_parts(
    parts: &RunningNode,
    engine: QueryEngine,
    authenticator: Authenticator,
    ring: TicketRing,
    admin: AdminService,
) -> FlightParts {
    let denials = Arc::clone(admin.denials());
    let views = ViewEndpoint::new(admin.clone());
    let tables = BulkIngestEndpoint::new(admin, authenticator.clone());
    let limits = FlightLimits {
        queries_per_tenant: parts.config.flight.max_queries as usize,
        ..FlightLimits::default()
    };
    let current = Arc::new(ClusterReadBarrier(parts.links.log.clone()));
    FlightParts {
        engine,
        current,
        auth: Arc::new(QueryAuthenticator { authenticator, denials }),
        keys: Arc::new(ring),
        tables: Some(Arc::new(tables)),
        views: Some(Arc::new(views)),
        limits,
    }
}

/// A read barrier backed by the cluster log.
struct ClusterReadBarrier(ClusterLog);

#[async_trait]
impl ReadBarrier for ClusterReadBarrier {
    async fn catch_up(&self) -> Result<(), Error> {
        if self.0.is_alone() {
            return Ok(());
        }
        self.0.read_index().await
    }
}

/// System tables that require the same permission as their admin API calls.
const GUARDED: [(&str, Action); 2] = [("users", Action::ReadUsers), ("audit", Action::ReadAudit)];

/// Authenticates callers and requires permission to query.
struct QueryAuthenticator {
    authenticator: Authenticator,
    denials: Arc<DenialLog>,
}

impl QueryAuthenticator {
    fn session(&self, principal: Principal) -> Result<SqlUser, Error> {
        let allowed = authorize(&principal, Action::QueryData, principal.tenant_id);
        self.denials.audit(&principal, "flight_sql", allowed)?;
        let hidden = GUARDED
            .iter()
            .filter(|(_, action)| authorize(&principal, *action, principal.tenant_id).is_err());
        let hidden = hidden.map(|(table, _)| *table).collect();
        let may_send = BulkIngestEndpoint::admit(&principal).is_ok();
        let Principal { tenant_id, tenant_slug: slug, email: principal, user_id, .. } = principal;
        Ok(SqlUser { tenant_id, slug, principal, user_id, hidden, may_send })
    }
}

impl Authenticate for QueryAuthenticator {
    fn basic(&self, user: &str, password: &str) -> Result<SqlUser, Error> {
        self.session(self.authenticator.basic(user, password)?)
    }

    fn bearer(&self, token: &str) -> Result<SqlUser, Error> {
        self.session(self.authenticator.bearer(token)?)
    }
}

impl KeyRing for TicketRing {
    fn current(&self) -> (u32, Key) {
        let key = self.newest();
        (key.id, *key.expose())
    }

    fn get(&self, id: u32) -> Option<Key> {
        match self.key(id) {
            Ok(key) => key.map(|k| *k.expose()),
            Err(e) => {
                tracing::error!(error = %e, id, "cannot decrypt a ticket key");
                None
            }
        }
    }
}
