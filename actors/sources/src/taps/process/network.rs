//! Passes the node's proxy and CAs to a program through the conventional variables.

use std::ffi::OsString;
use std::sync::LazyLock;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use lakewright_connector::SourceError;
use lakewright_connector::http::SYSTEM_CERTIFICATES;
use lakewright_storage::network::Outbound;

use super::Folder;

/// Most of these replace the system's CAs, so their file must include those too.
const CA_VARIABLES: [&str; 4] =
    ["SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "AWS_CA_BUNDLE", "NODE_EXTRA_CA_CERTS"];

static BUNDLE: LazyLock<String> = LazyLock::new(|| {
    let mut lines = Vec::new();
    for certificate in SYSTEM_CERTIFICATES.iter() {
        lines.push("-----BEGIN CERTIFICATE-----".to_owned());
        lines.extend(certificate.chunks(48).map(|line| STANDARD.encode(line)));
        lines.push("-----END CERTIFICATE-----".to_owned());
    }
    lines.join("\n") + "\n"
});

/// Returns the variables, and writes the CA bundle that they name to `folder`.
pub fn variables(folder: &Folder) -> Result<Vec<(String, OsString)>, SourceError> {
    let outbound = Outbound::current();
    let mut all = Vec::new();
    let proxies = [
        ("HTTP_PROXY", outbound.http_proxy.as_ref().map(ToString::to_string)),
        ("HTTPS_PROXY", outbound.https_proxy.as_ref().map(ToString::to_string)),
        ("NO_PROXY", (!outbound.no_proxy.is_empty()).then(|| outbound.no_proxy.join(","))),
    ];
    for (name, value) in proxies {
        let Some(value) = value else { continue };
        let value = OsString::from(value.trim_end_matches('/'));
        all.extend([(name.to_lowercase(), value.clone()), (name.to_owned(), value)]);
    }
    if outbound.ca.is_some() {
        let file = folder.write("ca.pem", &BUNDLE)?;
        all.extend(CA_VARIABLES.map(|name| (name.to_owned(), file.clone())));
    }
    Ok(all)
}
