//! Parses the URLs of the Iceberg REST API. Namespaces are layers.

use lakewright_proto::{Advise as _, Error, ErrorCode, Layer, Step};
use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use tonic::codegen::http::{Method, Uri};

use super::response::Failure;

/// The namespaces of every tenant.
pub(super) const NAMESPACES: [Layer; 5] = lakewright_query::SEARCH;

/// The advertised endpoints. Clients refuse to call any other.
pub(super) const ENDPOINTS: [&str; 7] = [
    "GET /v1/{prefix}/namespaces",
    "GET /v1/{prefix}/namespaces/{namespace}",
    "HEAD /v1/{prefix}/namespaces/{namespace}",
    "GET /v1/{prefix}/namespaces/{namespace}/tables",
    "GET /v1/{prefix}/namespaces/{namespace}/tables/{table}",
    "HEAD /v1/{prefix}/namespaces/{namespace}/tables/{table}",
    "GET /v1/{prefix}/namespaces/{namespace}/tables/{table}/credentials",
];

/// The resource that a request addresses.
pub(super) enum Route {
    Config {
        warehouse: Option<String>,
    },
    Namespaces {
        parent: Option<Layer>,
    },
    Namespace(Layer),
    Tables(Layer),
    Table(Layer, String),
    Credentials(Layer, String),
    /// Clients that predate [`ENDPOINTS`] list views and send scan reports regardless.
    Views,
    ScanReport,
}

impl Route {
    /// Parses a request, and refuses all writes.
    pub(super) fn parse(method: &Method, uri: &Uri) -> Result<Self, Failure> {
        let path: Vec<&str> = uri.path().split('/').filter(|part| !part.is_empty()).collect();
        let path = path.strip_prefix(&["iceberg", "v1"]).unwrap_or_default();
        Ok(match path {
            ["namespaces", _, "tables", _, "metrics"] if method == Method::POST => Self::ScanReport,
            _ if method != Method::GET && method != Method::HEAD => {
                let message =
                    "this catalog is read-only; use a connector".advise(" or `{}`", [Step::Load]);
                return Err(Error::new(ErrorCode::PermissionDenied, message).into());
            }
            ["config"] => Self::Config { warehouse: argument(uri, "warehouse").map(decode) },
            ["namespaces"] => {
                Self::Namespaces { parent: argument(uri, "parent").map(layer).transpose()? }
            }
            ["namespaces", n] => Self::Namespace(layer(n)?),
            ["namespaces", n, "tables"] => Self::Tables(layer(n)?),
            ["namespaces", n, "tables", table] => {
                // Spark tries `silver.deal.files` as a table first, and expects this error.
                let missing = |_| no_such_table(&decode(n), &decode(table));
                Self::Table(layer(n).map_err(missing)?, decode(table))
            }
            ["namespaces", n, "tables", table, "credentials"] => {
                Self::Credentials(layer(n)?, decode(table))
            }
            ["namespaces", _, "views"] => Self::Views,
            ["namespaces", _, "views", _] => {
                let message = "views are available only through Flight SQL".to_owned();
                return Err(Failure::missing("NoSuchViewException", message));
            }
            _ => {
                let message = format!("{} is not an endpoint of this catalog", uri.path());
                return Err(Failure::missing("NotFoundException", message));
            }
        })
    }
}

/// Returns the path of [`Route::Credentials`], relative to the catalog's URI.
pub(super) fn credentials_path(layer: Layer, table: &str) -> String {
    let table = utf8_percent_encode(table, NON_ALPHANUMERIC);
    format!("v1/namespaces/{}/tables/{table}/credentials", layer.as_str())
}

/// Returns the error for a table that does not exist or is not visible.
pub(super) fn no_such_table(namespace: &str, name: &str) -> Failure {
    Failure::missing("NoSuchTableException", format!("table {namespace}.{name} does not exist"))
}

fn decode(encoded: &str) -> String {
    percent_decode_str(encoded).decode_utf8_lossy().into_owned()
}

fn argument<'a>(uri: &'a Uri, name: &str) -> Option<&'a str> {
    let value = uri.query()?.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='));
    value.filter(|value| !value.is_empty())
}

fn layer(encoded: &str) -> Result<Layer, Failure> {
    let name = decode(encoded);
    NAMESPACES.into_iter().find(|layer| layer.as_str() == name).ok_or_else(|| {
        Failure::missing("NoSuchNamespaceException", format!("namespace {name:?} does not exist"))
    })
}
