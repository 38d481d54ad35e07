//! Client connections: addresses, TLS, authentication and error conversion.

mod address;
pub(crate) mod args;
pub(crate) mod confirm;
pub(crate) mod cookies;
pub(crate) mod lists;
pub(crate) mod session;
pub(crate) mod suggestions;
pub(crate) mod tenant_token;

use std::error::Error as _;
use std::future::Future;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use lakewright_api::admin::admin_client::AdminClient;
use lakewright_api::admin::login_client::LoginClient;
use lakewright_api::admin::{GetNodeRequest, Node};
use lakewright_api::rpc;
use lakewright_console::{Grpc, Transport};
use lakewright_proto::error_code::reason_of;
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_server::config::admin_token_file;
use lakewright_server::tls::client::{connect_by_proxy, is_tls_mismatch, system_roots};
use tonic::metadata::{Ascii, MetadataValue};
use tonic::service::Interceptor;
use tonic::service::interceptor::InterceptedService;
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint, Identity};
use tonic::{Code, Request, Status};
use zeroize::Zeroizing;

use super::Context;
use address::{is_loopback, url_of, without_scheme};
use args::{Globals, SERVER};
pub(crate) use lists::pages;

/// Default Flight SQL address of a local node.
const FLIGHT: &str = "http://127.0.0.1:7402";

/// An authenticated admin API client.
pub(crate) type Admin = AdminClient<InterceptedService<Channel, Bearer>>;

/// Adds the bearer token to each request.
#[derive(Clone)]
pub(crate) struct Bearer(MetadataValue<Ascii>);

impl Interceptor for Bearer {
    fn call(&mut self, mut request: Request<()>) -> Result<Request<()>, Status> {
        request.metadata_mut().insert("authorization", self.0.clone());
        Ok(request)
    }
}

impl Context {
    /// Connects to the admin API.
    pub(crate) async fn admin(&self) -> Result<Admin, Error> {
        let token = find_token(&self.globals)?;
        let mut value: MetadataValue<Ascii> =
            format!("Bearer {}", token.trim()).parse().map_err(|_| {
                invalid("the token contains invalid characters; check that it was copied correctly")
            })?;
        value.set_sensitive(true);
        let channel =
            connect(&self.globals, &self.globals.server, "--server or LAKEWRIGHT_SERVER").await?;
        Ok(AdminClient::with_interceptor(channel, Bearer(value))
            .max_decoding_message_size(64 << 20))
    }

    /// Connects to the admin API for the code that the console shares.
    pub(crate) async fn admin_transport(&self) -> Result<Transport, Error> {
        let token = find_token(&self.globals)?;
        let channel =
            connect(&self.globals, &self.globals.server, "--server or LAKEWRIGHT_SERVER").await?;
        Ok(Grpc::remote(channel).with_token(token.trim()))
    }

    /// Connects to Flight SQL for that code.
    pub(crate) async fn flight_transport(&self) -> Result<Transport, Error> {
        let (channel, token) = Box::pin(self.flight()).await?;
        Ok(Grpc::remote(channel).with_token(token.trim()))
    }

    /// Connects to the service that needs no token.
    pub(crate) async fn login(&self) -> Result<LoginClient<Channel>, Error> {
        connect(&self.globals, &self.globals.server, "--server or LAKEWRIGHT_SERVER")
            .await
            .map(LoginClient::new)
    }

    /// Connects to Flight SQL and returns the channel and token.
    pub(crate) async fn flight(&self) -> Result<(Channel, Zeroizing<String>), Error> {
        let token = find_token(&self.globals)?;
        let address = match &self.globals.flight {
            Some(address) => address.clone(),
            None => self.discover_flight_address().await?,
        };
        Ok((connect(&self.globals, &address, "--flight or LAKEWRIGHT_FLIGHT").await?, token))
    }

    /// Fetches the Flight SQL address from the node at `--server`.
    async fn discover_flight_address(&self) -> Result<String, Error> {
        let server = &self.globals.server;
        let reported = match self.admin().await {
            Ok(mut admin) => admin.get_node(GetNodeRequest {}).await.map_err(|s| explain(&s)),
            Err(e) => Err(e),
        };
        match reported {
            Ok(node) => Ok(flight_address(server, &node.into_inner())),
            // No server was specified, and a local node may expose only Flight SQL.
            Err(e) if server == SERVER && e.code == ErrorCode::Unavailable => Ok(FLIGHT.to_owned()),
            Err(e) => Err(e),
        }
    }

    /// Returns ` --tenant NAME` for suggested commands, or an empty string if no tenant was
    /// specified.
    pub(crate) fn tenant_flag(&self) -> String {
        let tenant = self.tenant();
        if tenant.is_empty() { tenant } else { format!(" --tenant {tenant}") }
    }

    /// Awaits a response, printing a status message if it takes more than two seconds.
    pub(crate) async fn with_status<T>(&self, doing: &str, response: impl Future<Output = T>) -> T {
        tokio::pin!(response);
        match tokio::time::timeout(Duration::from_secs(2), &mut response).await {
            Ok(response) => response,
            Err(_) => {
                self.out.hint(doing);
                response.await
            }
        }
    }

    /// Returns the selected tenant. An empty string means the token's tenant.
    pub(crate) fn tenant(&self) -> String {
        self.globals.tenant.clone()
    }
}

fn flight_address(server: &str, node: &Node) -> String {
    let url = listener_url(server, node, &node.flight_address);
    // A plain connection on loopback is no consent to one beyond it.
    match is_loopback(server) && !is_loopback(&url) {
        true => without_scheme(&url).to_owned(),
        false => url,
    }
}

/// Returns the URL of one of the node's listeners. Uses the host of `server` unless the listener
/// has a different external IP address from the admin API.
pub(crate) fn listener_url(server: &str, node: &Node, address: &str) -> String {
    let server = url_of(server);
    let (scheme, rest) = server.split_once("://").unwrap_or_default();
    let authority = rest.split('/').next().unwrap_or_default();
    let host = authority
        .rsplit_once(':')
        .filter(|(_, port)| port.parse::<u16>().is_ok())
        .map_or(authority, |(host, _)| host);
    let Ok(bound) = address.parse::<SocketAddr>() else {
        return format!("{scheme}://{address}");
    };
    let admin = node.admin_address.parse::<SocketAddr>().map(|a| a.ip());
    let elsewhere = !bound.ip().is_unspecified()
        && !bound.ip().is_loopback()
        && admin.is_ok_and(|admin| admin != bound.ip());
    if elsewhere {
        return format!("{scheme}://{bound}");
    }
    format!("{scheme}://{host}:{}", bound.port())
}

async fn connect(globals: &Globals, address: &str, option: &str) -> Result<Channel, Error> {
    let url = url_of(address);
    // The node of a copied directory's original would accept its tokens.
    if let Some(dir) = &globals.unserved {
        let message = format!(
            "cannot connect to {url}: no node there serves {}; run `lakewright start` in the \
             directory that has lakewright-data, or set another address with {option}",
            dir.display()
        );
        return Err(Error::new(ErrorCode::Unavailable, message));
    }
    let wrong = |why: String| invalid(format!("invalid address {address} in {option}: {why}"));
    let mut endpoint = Endpoint::from_shared(url.clone())
        .map_err(|e| wrong(e.to_string()))?
        .connect_timeout(Duration::from_secs(5))
        .tcp_nodelay(true)
        // Some proxies close connections after 30 idle seconds.
        .http2_keep_alive_interval(Duration::from_secs(10))
        .keep_alive_while_idle(true);
    if url.starts_with("https://") {
        // A certificate has an IPv6 address without its brackets.
        let host = endpoint.uri().host().unwrap_or_default().trim_matches(['[', ']']).to_owned();
        let tls = client_tls(globals)?.domain_name(host);
        endpoint = endpoint.tls_config(tls).map_err(|e| wrong(root_cause(&e)))?;
    }
    // Many proxies refuse internal hosts, so a direct connection is tried next.
    let by_proxy = match connect_by_proxy(&endpoint).await {
        Some(Ok(channel)) => return Ok(channel),
        Some(Err(e)) => format!(" through the proxy ({}) or directly", root_cause(&e)),
        None => String::new(),
    };
    endpoint.connect().await.map_err(|e| {
        let remedy = match is_tls_mismatch(&e) {
            true => "check the address, and set --ca or LAKEWRIGHT_CA to the node's CA".to_owned(),
            false => format!(
                "run `lakewright start` in the directory that has lakewright-data, or set another \
                 address with {option}"
            ),
        };
        let mut message =
            format!("cannot connect to {url}{by_proxy}: {}; {remedy}", root_cause(&e));
        if url.starts_with("https://") && url != address {
            message += &format!(
                "; an address beyond loopback uses TLS, so if the node has none, write http://{}, \
                 which sends the token unencrypted",
                without_scheme(address)
            );
        }
        Error::new(ErrorCode::Unavailable, message)
    })
}

fn client_tls(globals: &Globals) -> Result<ClientTlsConfig, Error> {
    let mut tls = match &globals.ca {
        Some(ca) => ClientTlsConfig::new().ca_certificate(Certificate::from_pem(read(ca)?)),
        None => system_roots(),
    };
    if let (Some(cert), Some(key)) = (&globals.client_cert, &globals.client_key) {
        tls = tls.identity(Identity::from_pem(read(cert)?, read(key)?));
    }
    Ok(tls)
}

fn read(path: &Path) -> Result<Vec<u8>, Error> {
    std::fs::read(path).map_err(|e| invalid(format!("cannot read {}: {e}", path.display())))
}

/// Finds the token in the options, the data directory or the user's configuration directory.
pub(super) fn find_token(globals: &Globals) -> Result<Zeroizing<String>, Error> {
    if let Some(token) = &globals.token {
        return Ok(Zeroizing::new(token.clone()));
    }
    let mut saved = session::file(&globals.server).into_iter().chain(home_token_file());
    let file = match &globals.data_dir {
        Some(dir) => admin_token_file(dir),
        None => saved.find(|f| f.exists()).ok_or_else(|| {
            Error::new(
                ErrorCode::Unauthenticated,
                "no token found; run `lakewright start` for a local node or `lakewright login`, \
                 set --token or \
                 LAKEWRIGHT_TOKEN, save a token in ~/.config/lakewright/token, or set --data-dir \
                 to a node's data directory",
            )
        })?,
    };
    std::fs::read_to_string(&file).map(Zeroizing::new).map_err(|e| {
        Error::new(
            ErrorCode::Unauthenticated,
            format!("cannot read token file {}: {e}", file.display()),
        )
    })
}

fn home_token_file() -> Option<PathBuf> {
    let config = std::env::var_os("XDG_CONFIG_HOME").map(PathBuf::from).filter(|p| p.is_absolute());
    let config =
        config.or_else(|| std::env::var_os("HOME").map(|h| PathBuf::from(h).join(".config")))?;
    Some(config.join("lakewright/token"))
}

/// Returns whether a call failed to connect. tonic gives the same code to a call that was sent, and
/// whose node then stopped answering pings.
fn is_unsent(status: &Status) -> bool {
    let mut causes = std::iter::successors(status.source(), |&cause| cause.source());
    causes.any(|cause| cause.is::<tonic::ConnectError>())
}

/// Converts a gRPC status to an error with a suggested remedy.
pub(crate) fn explain(status: &Status) -> Error {
    let detail = status.message();
    // tonic takes a proxy's error page for a damaged message, and has the HTTP status only as text.
    if status.code() == Code::Internal && detail.ends_with("status: 503 Service Unavailable") {
        let message = "the load balancer has no node that is ready; run `lakewright status` with \
            a node's own address in --server";
        return Error::new(ErrorCode::Unavailable, message);
    }
    let (code, next) = match status.code() {
        Code::Unauthenticated => (
            ErrorCode::Unauthenticated,
            "check --token, LAKEWRIGHT_TOKEN or ~/.config/lakewright/token; administrators can \
             create a new token by running `lakewright token recover` on the node",
        ),
        Code::PermissionDenied => (ErrorCode::PermissionDenied, ""),
        Code::NotFound => (ErrorCode::NotFound, ""),
        Code::AlreadyExists => (ErrorCode::AlreadyExists, ""),
        Code::InvalidArgument => (ErrorCode::InvalidArgument, ""),
        Code::Aborted => (ErrorCode::Conflict, "check the current state"),
        Code::FailedPrecondition => match rpc::error_info(status) {
            Some(info) if info.reason == ErrorCode::Fenced.name() => (ErrorCode::Fenced, ""),
            _ => (ErrorCode::Unmet, ""),
        },
        // Only the node knows whether waiting helps.
        Code::ResourceExhausted => (ErrorCode::ResourceExhausted, ""),
        // A status without a source error came from the node, not the transport.
        Code::Unavailable if status.source().is_none() => {
            (ErrorCode::Unavailable, "nothing was changed")
        }
        Code::Unavailable if is_unsent(status) => (
            ErrorCode::Unavailable,
            "nothing was changed; check that the node is running and review its log, then retry",
        ),
        Code::Unavailable | Code::DeadlineExceeded | Code::Unknown => (
            ErrorCode::UnknownOutcome,
            "the outcome is unknown; check whether the command took effect before retrying",
        ),
        Code::Cancelled => (ErrorCode::Cancelled, ""),
        Code::DataLoss => (ErrorCode::DataLoss, "do not retry; check the node's log"),
        Code::Unimplemented => (
            ErrorCode::InvalidArgument,
            "the node does not support this call; check the port, and check the node's version \
             with `lakewright status`",
        ),
        _ => (ErrorCode::Internal, "check the node's log"),
    };
    let detail = if detail.is_empty() { status.code().description() } else { detail };
    let message = if next.is_empty() { detail.to_owned() } else { format!("{detail} ({next})") };
    let error = Error::new(code, message);
    match reason_of(status) {
        Some(name) => error.because(name, &[]),
        None => error,
    }
}

/// Returns the error for a node that died during a call. `outcome` says what became of the work.
pub(crate) fn connection_lost(outcome: &str) -> Error {
    Error::new(ErrorCode::UnknownOutcome, format!("the connection to the node was lost; {outcome}"))
}

/// Returns the error for a node that died during a table's transaction.
pub(crate) fn change_interrupted() -> Error {
    connection_lost(
        "the change is either applied completely or rolled back; `lakewright undo TABLE --list` \
         shows which",
    )
}

/// Like [`explain`], for a call that runs a table's transaction.
pub(crate) fn explain_change(status: &Status) -> Error {
    status.source().map_or_else(|| explain(status), |_| change_interrupted())
}

/// Returns the root cause's message, because tonic itself reports only "transport error".
fn root_cause(e: &dyn std::error::Error) -> String {
    let mut last = e;
    while let Some(cause) = last.source() {
        last = cause;
    }
    last.to_string()
}

#[cfg(test)]
mod tests;
