//! Decides whether an address is reached with TLS.

use std::net::IpAddr;

use tonic::transport::Uri;

/// Returns an address without its scheme.
pub(super) fn without_scheme(address: &str) -> &str {
    address.split_once("://").map_or(address, |(_, rest)| rest)
}

/// Returns whether connections to an address stay on this machine.
pub(super) fn is_loopback(address: &str) -> bool {
    let uri = format!("http://{}", without_scheme(address)).parse::<Uri>().ok();
    uri.as_ref().and_then(Uri::host).is_some_and(|host| {
        let ip = host.trim_matches(['[', ']']).parse::<IpAddr>();
        host.eq_ignore_ascii_case("localhost")
            || ip.is_ok_and(|ip| ip.is_loopback() || ip.is_unspecified())
    })
}

/// Returns the URL of an address. Beyond loopback, only `http://` selects a plain connection.
pub(super) fn url_of(address: &str) -> String {
    let scheme = address.split_once("://").map(|(scheme, _)| scheme.to_ascii_lowercase());
    let is_plain = match scheme.as_deref() {
        Some("http") => true,
        Some("https" | "grpc+tls") => false,
        _ => is_loopback(address),
    };
    format!("{}://{}", if is_plain { "http" } else { "https" }, without_scheme(address))
}

#[cfg(test)]
mod tests {
    //! Tests for the default scheme.

    use super::*;

    #[test]
    fn only_loopback_and_http_are_plain() {
        for plain in ["127.0.0.2:1", "LOCALHOST:1", "[::1]:1", "http://node1:1", "HTTP://10.0.0.1"]
        {
            assert!(url_of(plain).starts_with("http://"), "{plain}");
        }
        for encrypted in [
            "node1:1",
            "10.0.0.1",
            "[2001:db8::1]:1",
            "localhost.example:1",
            "127.0.0.1.example:1",
            "127.0.0.1:1@node1:1",
            "grpc://node1:1",
            "https://localhost:1",
        ] {
            assert!(url_of(encrypted).starts_with("https://"), "{encrypted}");
        }
    }
}
