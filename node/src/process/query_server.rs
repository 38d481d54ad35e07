//! Connects the SQL listeners to this node's query engine, authentication and signing keys.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use lakewright_admin::{AdminService, Base, BulkIngestEndpoint, sql_user};
use lakewright_catalog::Catalog;
use lakewright_flight::session::auth::{Account, Proven};
use lakewright_flight::{Authenticate, FlightLimits, FlightParts, SqlService, SqlUser};
use lakewright_postgres::{Limits, Socket, Tls};
use lakewright_proto::{Error, NodeId, async_impl};
use lakewright_query::activity::Client;
use lakewright_query::{QueryEngine, QueryOptions};
use lakewright_search::embed::Embeddings;
use lakewright_search::service::Service;
use lakewright_server::auth::ticket_ring::TicketRing;
use lakewright_server::auth::{Authenticator, LoginLog, scram};
use lakewright_server::cluster::forwarding::ClusterNodes;
use lakewright_server::config::Config;
use lakewright_server::platform::startup_error;
use lakewright_server::startup::RunningNode;
use lakewright_server::threads::Threads;
use lakewright_server::tls::ClientTls;
use lakewright_storage::deletion_vector::StoredDeletes;
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::CancellationToken;
use tonic::transport::server::TcpIncoming;

/// Recreates a directory, removing files left by a crash.
fn recreate_dir(dir: &Path) -> std::io::Result<()> {
    match std::fs::remove_dir_all(dir) {
        Err(e) if e.kind() != std::io::ErrorKind::NotFound => return Err(e),
        _ => {}
    }
    std::fs::create_dir_all(dir)
}

/// Creates the query engine, which runs queries on `threads`, and connects it to the cluster.
pub fn engine(
    parts: &RunningNode,
    flight_address: SocketAddr,
    threads: &Threads,
) -> Result<QueryEngine, Error> {
    let flight = &parts.config.flight;
    let temp_dir = parts.config.spill_dir();
    recreate_dir(&temp_dir)
        .map_err(|e| startup_error(&format!("emptying {}", temp_dir.display()), e))?;
    let spill = flight.spill_bytes.0;
    let caches = parts.config.caches();
    let (per_tenant, memory) =
        parts.config.query_memory(lakewright_server::platform::memory::limit_bytes());
    let is_remote = parts.config.storage.url.as_ref().is_some_and(|url| url.starts_with("s3://"));
    let embeddings = &parts.config.embeddings;
    let service = |url: &String| Service::new(url, embeddings.api_key.expose());
    let embeddings = Embeddings {
        service: embeddings.url.as_ref().map(service).transpose()?,
        common: Some(parts.services.cluster.system_tenant),
    };
    let column_cache = flight.column_cache_bytes.map_or(memory / 4, |size| size.0);
    let model_cache = caches.models.0;
    let options = QueryOptions {
        embeddings,
        builtin: lakewright_server::packs::BUILTIN,
        upgrade: Some(lakewright_admin::migrate::upgrade),
        upgrade_mark: Some(lakewright_admin::migrate::POSTGRES_DIVISION),
        memory_per_tenant: per_tenant as usize,
        memory: memory as usize,
        disk_cache: if is_remote { flight.disk_cache_bytes.0 } else { 0 },
        column_cache: column_cache as usize,
        spill_per_tenant: spill / 4,
        spill,
        delete_cache: caches.deletions.as_usize(),
        footer_cache: caches.footers.as_usize(),
        search_cache: caches.search.as_usize(),
        model_cache,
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
    let deletes = Arc::new(StoredDeletes(services.caching_store.clone()));
    let store = Arc::clone(services.caching_store.inner());
    let engine = QueryEngine::new(
        services.catalog.clone(),
        store,
        options,
        deletes,
        Arc::clone(&services.manifests),
    );
    let spool = parts.config.node.data_dir.join("access-log");
    engine.activity().open(spool).map_err(|e| startup_error("opening the access log", e))?;
    let links = &parts.links;
    links.worker.open(&engine, Arc::clone(services), Arc::clone(&links.peers), links.here.clone());
    Ok(engine)
}

/// Serves Flight SQL until the node stops.
pub async fn serve(
    sql: SqlService,
    tls: Option<ClientTls>,
    listener: TcpListener,
    stop: CancellationToken,
) {
    let stop = stop.cancelled_owned();
    let served = match tls {
        Some(tls) => lakewright_flight::serve(tls.incoming(listener), sql, stop).await,
        None => {
            lakewright_flight::serve(
                TcpIncoming::from(listener).with_nodelay(Some(true)),
                sql,
                stop,
            )
            .await
        }
    };
    if let Err(e) = served {
        tracing::error!(error = %e, "the Flight SQL server failed");
    }
}

/// Serves the PostgreSQL protocol until the node stops.
pub async fn serve_postgres(
    config: Config,
    sql: SqlService,
    tls: Option<ClientTls>,
    listener: TcpListener,
    stop: CancellationToken,
) {
    let limits = Limits {
        connections: config.postgres.max_connections as usize,
        tenant_connections: config.postgres.max_tenant_connections as usize,
        query_timeout: config.flight.query_timeout,
    };
    let tls = tls.map(|tls| Box::new(PostgresTls(tls.for_postgres())) as Box<dyn Tls>);
    // Keepalive probes release the connections of clients that have vanished.
    let sockets = TcpIncoming::from(listener)
        .with_nodelay(Some(true))
        .with_keepalive(Some(Duration::from_secs(60)));
    lakewright_postgres::serve(sockets, sql, tls, limits, stop).await;
}

struct PostgresTls(ClientTls);

#[async_impl]
impl Tls for PostgresTls {
    async fn upgrade(&self, tcp: TcpStream) -> std::io::Result<(Box<dyn Socket>, Option<Vec<u8>>)> {
        let (stream, end_point) = self.0.accept_bound(tcp).await?;
        let socket: Box<dyn Socket> = Box::new(stream);
        Ok((socket, end_point))
    }
}

/// Creates the state that the SQL listeners share.
pub fn service(
    parts: &RunningNode,
    engine: QueryEngine,
    authenticator: Authenticator,
    ring: TicketRing,
    admin: AdminService,
) -> Result<SqlService, Error> {
    let writing = super::sql_writers::writing(&admin);
    let tables = BulkIngestEndpoint::new(Arc::clone(&admin.load), authenticator.clone());
    let flight = &parts.config.flight;
    let limits = FlightLimits {
        queries_per_tenant: flight.max_queries as usize,
        queued_per_tenant: flight.max_queued_queries as usize,
        queue_timeout: flight.queue_timeout,
        transaction_timeout: flight.transaction_timeout,
        idle_per_tenant: flight.max_idle_cursors as usize,
        ..FlightLimits::default()
    };
    let current = Arc::new(parts.links.barrier.clone());
    let catalog = engine.catalog().clone();
    let logins = LoginLog::new(&engine);
    let node = parts.services.node;
    let links = &parts.links;
    let nodes = ClusterNodes { node, peers: Arc::clone(&links.peers), log: links.here.clone() };
    let service = SqlService::from(FlightParts {
        node,
        nodes: Some(Arc::new(nodes)),
        in_progress: parts.services.in_progress.clone(),
        engine,
        current,
        auth: Arc::new(QueryAuthenticator {
            authenticator: authenticator.with_previews(),
            base: Arc::clone(&admin.base),
            logins,
            catalog,
        }),
        keys: Arc::new(ring),
        tables: Some(Arc::new(tables)),
        writing: Some(writing),
        proxies: parts.config.trusted_proxies()?,
        limits,
    });
    links.forwarded.open(service.forwarded());
    // The SQL service depends on the admin service, so that gets it only now.
    let _ = admin.queries.set(service.internal());
    Ok(service)
}

/// Authenticates callers and requires permission to query.
struct QueryAuthenticator {
    authenticator: Authenticator,
    base: Arc<Base>,
    logins: LoginLog,
    catalog: Catalog,
}

impl Authenticate for QueryAuthenticator {
    fn record_refusal(&self, client: Client, claimed: Option<&Account>, token: &str, why: &Error) {
        self.logins.note(client, claimed, token, Some(why));
    }

    fn offers_scram(&self, account: &Account) -> Result<bool, Error> {
        scram::is_offered(&self.catalog, account)
    }

    fn verify_scram(
        &self,
        account: &Account,
        message: &str,
        proof: &[u8; 32],
    ) -> Result<Option<Proven>, Error> {
        scram::verify(&self.catalog, account, message, proof)
    }

    fn login(&self, protocol: &str, user: Option<&str>, token: &str) -> Result<SqlUser, Error> {
        let principal = match user {
            Some(user) => self.authenticator.basic(user, token)?,
            None => self.authenticator.bearer(token)?,
        };
        self.base.denials().audit(&principal, protocol, sql_user(&self.base, &principal))
    }
}
