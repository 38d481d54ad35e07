//! Rejects requests from other sites and adds the security headers.

use std::net::IpAddr;
use std::sync::Arc;

use axum::extract::{Request, State};
use axum::http::HeaderValue;
use axum::http::header::{CACHE_CONTROL, CONNECTION};
use axum::http::uri::Authority;
use axum::middleware::Next;
use axum::response::IntoResponse as _;

use super::assets::{accepts_gzip, compress_page};
use crate::web::backend::{BROWSER, Backend};
use crate::web::cookies::header;
use crate::web::{Error, Response, Result};

const HEADERS: [(&str, &str); 5] = [
    (
        "content-security-policy",
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
         connect-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'",
    ),
    ("x-content-type-options", "nosniff"),
    // With `no-referrer`, browsers would send forms with `Origin: null`.
    ("referrer-policy", "same-origin"),
    ("cross-origin-resource-policy", "same-origin"),
    ("x-frame-options", "DENY"),
];

pub(super) async fn protect(
    State(backend): State<Arc<Backend>>,
    request: Request,
    next: Next,
) -> Response {
    let checked = check(&backend, &request);
    let compress = accepts_gzip(request.headers());
    let has_body = !request.method().is_safe();
    // A proxy sends the requests of many clients over one connection.
    let mut browser = BROWSER.get();
    browser.remote_addr =
        browser.remote_addr.map(|peer| (backend.find_client)(peer, request.headers()));
    let page = BROWSER.scope(browser, next.run(request));
    let mut response = match checked {
        Ok(()) if compress => compress_page(page.await).await.into_response(),
        Ok(()) => page.await,
        Err(e) => e.into_response(),
    };
    // A refusal can leave the body unread, which ends the connection. The client must not reuse it.
    if has_body && response.status().is_client_error() {
        response.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
    }
    let headers = response.headers_mut();
    headers.entry(CACHE_CONTROL).or_insert(HeaderValue::from_static("no-store"));
    for (name, value) in HEADERS {
        headers.insert(name, HeaderValue::from_static(value));
    }
    response
}

fn check(backend: &Backend, request: &Request) -> Result<()> {
    let host = header(request.headers(), "host");
    // With TLS, the certificate already prevents DNS rebinding.
    if !backend.tls && !is_known(host, &backend.hosts) {
        return Err(Error::denied(format!(
            "the console is not served under the name {host:?}; use localhost or an IP address, or \
             add the name to console.hosts"
        )));
    }
    let origin = header(request.headers(), "origin");
    let is_same = origin.split_once("://").is_some_and(|(scheme, authority)| {
        (scheme == "https" || !backend.tls) && authority.eq_ignore_ascii_case(host)
    });
    // An assistant is not a browser, and its page ignores cookies.
    let is_assistant = request.uri().path() == "/mcp" && !request.headers().contains_key("origin");
    if !request.method().is_safe() && !is_same && !is_assistant {
        return Err(Error::denied(format!(
            "the request's origin {origin:?} does not match the host {host:?}; send forms from the \
             console, and configure any proxy to preserve the Host header"
        )));
    }
    Ok(())
}

fn is_known(host: &str, configured: &[String]) -> bool {
    let Ok(authority) = host.parse::<Authority>() else { return false };
    let name = authority.host();
    name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok()
        || name.eq_ignore_ascii_case("localhost")
        || configured.iter().any(|c| c.eq_ignore_ascii_case(name) || c.eq_ignore_ascii_case(host))
}

/// Returns `path` if it stays on this site, and the home page otherwise.
pub(super) fn local_path(path: &str) -> &str {
    // Browsers read a backslash as a slash, and ignore tabs and line breaks.
    let is_plain = path.bytes().all(|b| b.is_ascii_graphic() && b != b'\\');
    if is_plain && path.starts_with('/') && !path.starts_with("//") {
        return path;
    }
    "/"
}
