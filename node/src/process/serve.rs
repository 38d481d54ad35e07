//! Runs a node: startup, listeners, signal handling and graceful shutdown.

use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_actors::services::outages::watch_lake;
use lakewright_admin::{AdminService, Logins, NodeInfo, PushEndpoint};
use lakewright_api::admin;
use lakewright_api::admin::admin_server::AdminServer;
use lakewright_flight::{SqlService, Work, linger};
use lakewright_oidc::OidcClient;
use lakewright_proto::Error;
use lakewright_server::auth::directory::CatalogDirectory;
use lakewright_server::auth::{AuthInterceptor, Authenticator, LoginLog};
use lakewright_server::auth::{attribute_to_client, recovery_socket, recovery_token, ticket_ring};
use lakewright_server::backup::Backups;
use lakewright_server::cluster;
use lakewright_server::cluster::fresh::Fresh;
use lakewright_server::cluster::membership::witness::{Claim, Witness};
use lakewright_server::cluster::startup_retry::wait_for;
use lakewright_server::config::Config;
use lakewright_server::options::reach;
use lakewright_server::platform::startup_error;
use lakewright_server::platform::telemetry;
use lakewright_server::startup::{RunningNode, start};
use lakewright_server::threads::{Pools, Threads, serving};
use lakewright_server::tls::ClientTls;
use lakewright_server::tls::certificate_expiry;
use lakewright_storage::clock::now_us;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;
use tonic::codegen::http::{StatusCode, Uri};
use tonic::service::Routes;
use tonic::service::interceptor::InterceptedService;
use tonic::transport::Server;
use tonic::transport::server::TcpIncoming;

use super::budgets;
use super::health;
use super::listeners::{Addresses, Listeners};
use super::query_server;
use super::tasks::{Tasks, failed};
use crate::iceberg::RestCatalog;

/// Time allowed after SIGTERM to commit buffered records.
const STOP_WITHIN: Duration = Duration::from_secs(8);
/// Timeout for the start of a response. It does not limit streams.
const CALL_WITHIN: Duration = Duration::from_secs(600);
/// Interval between checks for a restore of the cluster elsewhere.
const STORE_CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// The ticket key rotation interval.
const TICKET_KEY_LIFE: Duration = Duration::from_secs(24 * 3_600);

/// Runs a node until SIGTERM or SIGINT, or until it is removed or fenced.
///
/// # Errors
/// Returns a startup or runtime failure, after which the process supervisor should restart the
/// node.
pub fn run(config: Config) -> Result<(), Error> {
    telemetry::init_logs(&config.log)?;
    let pools = Pools::new()?;
    let served = serving()?.block_on(Box::pin(serve(config, pools.threads())));
    pools.end();
    served
}

async fn serve(config: Config, threads: Threads) -> Result<(), Error> {
    let metrics = telemetry::init_metrics()?;
    let listeners = Listeners::bind(&config).await?;
    let addresses = listeners.addresses()?;
    let stop = CancellationToken::new();
    let tls = ClientTls::new(&config.tls)?;
    let parts = start(config, addresses.flight, threads.work.clone()).await?;
    lakewright_server::startup::register::register(&parts, addresses.admin, addresses.flight)
        .await?;
    let mut witness = witness(&parts).await?;
    let engine = Arc::new(query_server::engine(&parts, addresses.flight, &threads)?);
    let tasks = Tasks { links: parts.links.clone(), stop: stop.clone() };
    let authenticator =
        Authenticator::new(Arc::new(CatalogDirectory::new(parts.services.catalog.clone())));

    let facts = facts(&parts, &addresses);
    let backups = Arc::new(Backups::new(
        Arc::clone(&parts.services),
        parts.raft.status(),
        parts.config.catalog.backups_kept,
    ));
    backups.open_journal().await;
    let logins = Logins::new(authenticator.clone(), Box::new(OidcClient));
    let token_uses = authenticator.uses().clone();
    let state = (token_uses.clone(), parts.services.catalog.clone());
    tasks.spawn_loop("token_uses", state, |(uses, catalog), stop| uses.run(catalog, stop));
    let service =
        AdminService::new(&parts, Arc::clone(&engine), Arc::clone(&backups), facts, logins)?;
    let push =
        PushEndpoint::new(Arc::clone(&service.base), authenticator.clone(), parts.links.clone());
    let publisher = Arc::clone(&service.publisher);
    let iceberg =
        RestCatalog::new(&parts, Arc::clone(&service.base), authenticator.clone(), publisher)?;
    let admin_server = admin_server(
        (service.clone(), push, iceberg),
        &parts,
        authenticator.clone(),
        tls.clone(),
        listeners.admin,
        &tasks,
    )
    .await?;
    let log = parts.raft.log_store();
    let caches = parts.config.caches();
    tasks.spawn_loop("budgets", (service.clone(), log, caches), |(admin, log, caches), stop| {
        budgets::watch(admin, log, caches, stop)
    });
    tasks.spawn_loop("access_log", Arc::clone(engine.activity()), |activity, _| async move {
        activity.maintain().await
    });
    super::jobs::start(&parts, &engine, &service)?;
    super::jobs::migrate(&parts, &service).await?;
    let ring =
        ticket_ring::TicketRing::new(parts.services.catalog.clone(), Arc::clone(&parts.keys))?;
    let sql = query_server::service(
        &parts,
        engine.as_ref().clone(),
        authenticator.clone(),
        ring.clone(),
        service.clone(),
    )?;
    if let Some(listener) = listeners.console {
        let tls = tls.as_ref().map(ClientTls::for_browsers);
        super::console::start(&parts, service, authenticator, sql.clone(), tls, listener, &tasks)?;
    }
    if let Some(listener) = listeners.postgres {
        let config = parts.config.clone();
        let server =
            query_server::serve_postgres(config, sql.clone(), tls.clone(), listener, stop.clone());
        tasks.spawn_listener("PostgreSQL listener", server);
    }
    let server = query_server::serve(sql.clone(), tls.clone(), listeners.flight, stop.clone());
    let flight_server = tasks.spawn_listener("Flight SQL listener", server);
    let certificates = (tls, parts.links.peers.tls().cloned());
    tasks.spawn_loop("certificates", certificates, |(clients, peers), stop| {
        certificate_expiry::watch(certificate_expiry::used(clients, peers), stop)
    });
    let exporter = crate::monitoring::Exporter::new(Arc::clone(&parts.services), &parts.config);
    let server = exporter.serve(listeners.metrics, metrics, health::probes(&parts), stop.clone());
    tasks.spawn_listener("metrics listener", server);
    let socket = recovery_socket::bind(&parts.config.recover_socket())?;
    let services = Arc::clone(&parts.services);
    let issue = move || {
        let services = Arc::clone(&services);
        async move { recovery_token::issue(&services).await }
    };
    let state = Arc::clone(&parts.links.health);
    let lift = move |period| state.serve_without_leader(period);
    tasks.spawn_listener(
        "recovery socket",
        recovery_socket::serve(socket, stop.clone(), lift, issue),
    );
    let links = parts.links.clone();
    let member = (Arc::clone(&parts.services), links.clone());
    tasks.spawn_loop("leader", member.clone(), |(services, links), stop| {
        cluster::leader::reconciler::watch(services, links, stop)
    });
    tasks.spawn_loop("heartbeats", member, |(services, links), stop| {
        cluster::heartbeat::run(services, links, stop)
    });
    tasks.spawn_loop("ticket_keys", ring, |ring, stop| {
        ticket_ring::rotate(ring, TICKET_KEY_LIFE, stop)
    });
    addresses.write(&parts.config.node.data_dir)?;
    super::systemd::notify_ready();
    tracing::info!(
        admin = %addresses.admin,
        flight = %addresses.flight,
        metrics = %addresses.metrics,
        postgres = addresses.postgres.map(tracing::field::display),
        console = addresses.console.map(tracing::field::display),
        "node is up"
    );

    let mut is_requested = false;
    // Removed and fenced nodes exit successfully because restarting would not help.
    let why = tokio::select! {
        signal = signal() => signal.inspect(|_| is_requested = true),
        () = parts.root.stopped() => Err(failed("ingestion supervisor")),
        () = links.stop.cancelled() => Err(failed("cluster listener")),
        e = parts.raft.failed() => Err(e),
        () = cluster::removed(&parts.services, &links) => Ok("this node was removed from the cluster".to_owned()),
        e = watch_lake(&parts.services, STORE_CHECK_INTERVAL) => Ok(e.message),
        e = witness.maintain() => Err(e),
        e = links.shutdown_requested() => Err(e),
        e = links.incarnation.wait_until_restored(|mine| links.store.is_at(mine)) => Ok(e.message),
    };
    match &why {
        Ok(why) => {
            tracing::info!(why, "shutting down; committing buffered records")
        }
        Err(e) => tracing::error!(error = %e, cause = e.causes(), "stopping after a failure"),
    }
    links.health.record_stopping();
    sql.release_sessions();
    let mut flush_within = Duration::from_secs(1);
    if is_requested {
        tokio::select! {
            left = finish_work(&parts, &sql) => flush_within = flush_within.max(left),
            _ = signal() => tracing::warn!("received a second signal; cancelling the work in progress"),
        }
    }
    let ended = parts.root.drain(STOP_WITHIN).await;
    let store = Box::pin(token_uses.store(&parts.services.catalog));
    let _ = tokio::time::timeout(Duration::from_secs(1), store).await;
    if is_requested {
        cluster::quorum::release_vote(&parts.services, &links).await;
    }
    stop.cancel();
    cluster::hand_over(&links).await;
    // Let the leader reassign this node's work immediately.
    cluster::heartbeat::send_heartbeat(&parts.services, &links, true).await;
    let _ = tokio::time::timeout(flush_within, futures::future::join(admin_server, flight_server))
        .await;
    if is_requested {
        // This disk may never be used again. Otherwise the next start sends what is left.
        let flush = engine.activity().flush_all(Duration::ZERO);
        let _ = tokio::time::timeout(Duration::from_secs(2), flush).await;
    }
    links.stop.cancel();
    // Record the final state so that a rolled-back disk can be detected.
    let _ = tokio::time::timeout(Duration::from_secs(1), witness.catch_up()).await;
    let stopped = parts.raft.shutdown().await;
    backups.close_journal().await;
    let closed = stopped.and_then(|()| parts.state.close().map_err(Error::from));
    if let Err(e) = &closed {
        tracing::error!(error = %e, cause = e.causes(), "failed to close the catalog; the next start will rebuild it from the snapshot and log");
    }
    tracing::info!(ended, "stopped");
    why.and(closed)
}

/// Waits for the work in progress. Returns the time left for clients to receive their last rows.
async fn finish_work(parts: &RunningNode, sql: &SqlService) -> Duration {
    let config = &parts.config;
    let work = &parts.services.in_progress;
    tokio::time::sleep(config.node.shutdown_delay).await;
    let started = Instant::now();
    let was_busy = work.has(Work::Statement);
    let limit = config.node.shutdown_timeout;
    let counts = work.counts();
    if !counts.is_empty() {
        tracing::info!(work = ?counts, "waiting for the work in progress");
    }
    let finish = async {
        sql.close().await;
        work.finished().await;
    };
    if tokio::time::timeout(limit, finish).await.is_err() {
        let counts = work.counts();
        tracing::warn!(work = ?counts, "cancelling the work that exceeded node.shutdown_timeout");
    }
    if was_busy { limit.saturating_sub(started.elapsed()) } else { Duration::ZERO }
}

/// Records this node's Raft state in the lake.
async fn witness(parts: &RunningNode) -> Result<Witness, Error> {
    let services = &parts.services;
    let links = &parts.links;
    let begin = || {
        let claim =
            Claim { instance: &links.instance, process: &links.process, address: &links.address };
        Witness::begin(services.store.clone(), services.node, claim, parts.raft.hard_state_reader())
    };
    wait_for(&parts.raft, "its store", begin).await
}

fn server(call_within: Duration) -> Server {
    Server::builder().concurrency_limit_per_connection(64).timeout(call_within)
}

async fn admin_server(
    (service, push, iceberg): (AdminService, PushEndpoint, RestCatalog),
    parts: &RunningNode,
    authenticator: Authenticator,
    tls: Option<ClientTls>,
    listener: TcpListener,
    tasks: &Tasks,
) -> Result<tokio::task::JoinHandle<()>, Error> {
    let (reporter, health_service) = tonic_health::server::health_reporter();
    reporter.set_serving::<AdminServer<AdminService>>().await;
    let state = (reporter, Arc::clone(&parts.links.health), Arc::clone(&parts.services));
    tasks.spawn_loop("health", state, health::report);
    let reflection = tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(admin::FILE_DESCRIPTOR_SET)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
        .build_v1()
        .map_err(|e| startup_error("building server reflection", e))?;
    let reflection_alpha = tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(admin::FILE_DESCRIPTOR_SET)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
        .build_v1alpha()
        .map_err(|e| startup_error("building server reflection", e))?;
    let login = service.login_server();
    let authenticate = LoginLog::new(service.base.engine())
        .intercept("admin", AuthInterceptor::new(authenticator));
    let admin =
        Fresh::new(InterceptedService::new(service.admin_server(), authenticate), &parts.links);
    let routes = Routes::new(push)
        .add_service(iceberg)
        .add_service(health_service)
        .add_service(reflection)
        .add_service(reflection_alpha)
        .add_service(Fresh::new(login, &parts.links))
        .add_service(admin);
    let probes = health::probes(parts);
    // The gRPC fallback returns HTTP 200, which push clients would treat as success.
    let routes = routes.into_axum_router().fallback(move |uri: Uri| {
        std::future::ready(probes(uri.path()).unwrap_or((StatusCode::NOT_FOUND, String::new())))
    });
    let proxies = parts.config.trusted_proxies()?;
    let routes = routes.layer(tower::util::MapRequestLayer::new(move |mut request| {
        attribute_to_client(&proxies, &mut request);
        linger(request)
    }));
    let routes =
        routes.layer(tower::util::MapResponseLayer::new(lakewright_admin::add_error_details));
    // Push and Iceberg clients use HTTP/1.
    let router = server(CALL_WITHIN).accept_http1(true).add_routes(routes.into());
    let stop = tasks.stop.clone();
    Ok(tasks.spawn_listener("admin listener", async move {
        let served = match tls {
            Some(tls) => {
                router.serve_with_incoming_shutdown(tls.incoming(listener), stop.cancelled()).await
            }
            // The builder's `tcp_nodelay` does not apply to external listeners.
            None => {
                router
                    .serve_with_incoming_shutdown(
                        TcpIncoming::from(listener).with_nodelay(Some(true)),
                        stop.cancelled(),
                    )
                    .await
            }
        };
        if let Err(e) = served {
            tracing::error!(error = %e, "the admin API server failed");
        }
    }))
}

fn facts(parts: &RunningNode, addresses: &Addresses) -> NodeInfo {
    NodeInfo {
        name: parts.config.node_name(),
        admin_address: addresses.admin.to_string(),
        flight_address: addresses.flight.to_string(),
        metrics_address: addresses.metrics.to_string(),
        postgres_address: addresses.postgres.map(|a| a.to_string()).unwrap_or_default(),
        console_address: addresses.console.map(|a| a.to_string()).unwrap_or_default(),
        storage_url: parts.config.storage_url(),
        zone: parts.config.node.zone.clone().unwrap_or_default(),
        labels: parts.config.node.labels.clone(),
        webhooks: reach(&parts.config),
        started_at: now_us(),
    }
}

async fn signal() -> Result<String, Error> {
    use tokio::signal::unix::{SignalKind, signal};
    let mut term =
        signal(SignalKind::terminate()).map_err(|e| startup_error("waiting for signals", e))?;
    let mut int =
        signal(SignalKind::interrupt()).map_err(|e| startup_error("waiting for signals", e))?;
    Ok(tokio::select! {
        _ = term.recv() => "SIGTERM".to_owned(),
        _ = int.recv() => "SIGINT".to_owned(),
    })
}

#[cfg(test)]
mod tests {
    //! Tests of the request timeout.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use tonic_health::ServingStatus;
    use tonic_health::pb::HealthCheckRequest;
    use tonic_health::pb::health_client::HealthClient;

    use super::*;

    #[tokio::test]
    async fn stream_outlives_the_request_timeout() {
        let within = Duration::from_millis(50);
        let (health, service) = tonic_health::server::health_reporter();
        health.set_service_status("s", ServingStatus::Serving).await;
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let serving = tokio::spawn(
            server(within).add_service(service).serve_with_incoming(TcpIncoming::from(listener)),
        );
        let channel = tonic::transport::Channel::from_shared(format!("http://{address}"))
            .unwrap()
            .connect()
            .await
            .unwrap();
        let mut client = HealthClient::new(channel);
        let mut stream =
            client.watch(HealthCheckRequest { service: "s".into() }).await.unwrap().into_inner();
        assert_eq!(stream.message().await.unwrap().unwrap().status, 1);
        // The stream stays open and idle for several timeouts.
        assert!(tokio::time::timeout(within * 6, stream.message()).await.is_err());
        health.set_service_status("s", ServingStatus::NotServing).await;
        assert_eq!(stream.message().await.unwrap().unwrap().status, 2);
        serving.abort();
    }
}
