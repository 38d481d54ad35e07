//! Connects the web console to this node's admin API and Flight SQL.

use std::sync::Arc;

use lakewright_admin::AdminService;
use lakewright_cli::commands::mcp::{list_tools, reply_in_node};
use lakewright_console::{Backend, Grpc};
use lakewright_flight::SqlService;
use lakewright_proto::Error;
use lakewright_server::auth::{AuthInterceptor, Authenticator, LoginLog, client_of};
use lakewright_server::cluster::fresh::Fresh;
use lakewright_server::startup::RunningNode;
use lakewright_server::tls::{ClientTls, handshakes};
use tokio::net::{TcpListener, TcpStream};
use tonic::service::interceptor::InterceptedService;

use super::tasks::Tasks;

/// Serves the console until the node stops.
pub(super) fn start(
    parts: &RunningNode,
    service: AdminService,
    authenticator: Authenticator,
    sql: SqlService,
    tls: Option<ClientTls>,
    listener: TcpListener,
    tasks: &Tasks,
) -> Result<(), Error> {
    let mark = |mut request: tonic::Request<()>| {
        let client = client_of("console", request.extensions());
        request.extensions_mut().insert(client);
        Ok::<_, tonic::Status>(request)
    };
    let login =
        Grpc::new(Fresh::new(InterceptedService::new(service.login_server(), mark), &parts.links));
    let authenticate = LoginLog::new(service.base.engine())
        .intercept("console", AuthInterceptor::new(authenticator));
    let admin = InterceptedService::new(service.admin_server(), authenticate);
    let admin = Grpc::new(Fresh::new(admin, &parts.links));
    let flight = move || Grpc::new(sql.in_process());
    // Release 1.0 kept uploads here, where no erasure would find them.
    let _ = std::fs::remove_dir_all(parts.config.node.data_dir.join("console-uploads"));
    let proxies = parts.config.trusted_proxies()?;
    let backend = Backend {
        find_client: Box::new(move |peer, headers| proxies.client(peer, headers)),
        admin,
        login,
        flight: Arc::new(flight),
        serve_assistant: |to, request| {
            lakewright_mcp::respond(
                list_tools(),
                Box::new(move |call| reply_in_node(call, to.clone())),
                request,
            )
        },
        lake: parts.services.store.clone(),
        node: parts.services.node.to_string(),
        tls: tls.is_some(),
        hosts: parts.config.console.hosts.clone(),
    };
    let stop = tasks.stop.clone();
    if let Some(tls) = tls {
        tasks.spawn_listener(
            "console",
            lakewright_console::serve(tls.incoming(listener), |tls| tls.get_ref().0, backend, stop),
        );
    } else {
        let accept = |tcp: TcpStream| std::future::ready(tcp.set_nodelay(true).map(|()| tcp));
        let connections = handshakes::incoming(listener, "a browser", accept);
        tasks.spawn_listener(
            "console",
            lakewright_console::serve(connections, |tcp| tcp, backend, stop),
        );
    }
    Ok(())
}
