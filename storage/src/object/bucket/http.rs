//! HTTP connectors that make `object_store` retry additional transient errors.

use async_trait::async_trait;
use hyper::StatusCode;
use hyper::header::{IF_MATCH, IF_NONE_MATCH};
use lakewright_proto::{Error, ErrorCode};
use object_store::ClientOptions;
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpService,
    ReqwestConnector,
};

use super::listings;
use crate::error::Result;
use crate::object::StoreConfig;

/// Retryable S3 errors for concurrent requests on one key. They do not imply that it exists.
const CONFLICTS: [&str; 2] = ["ConditionalRequestConflict", "OperationAborted"];

/// The default connector, with retries for unsent requests. If a server or load balancer closes a
/// new connection immediately, hyper cancels the request, and `object_store` would not retry it.
#[derive(Debug, Default)]
pub struct Connector(ReqwestConnector);

impl HttpConnector for Connector {
    fn connect(&self, options: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(Service(self.0.connect(options)?)))
    }
}

/// A connector for endpoints that tenants configure.
#[derive(Debug)]
pub struct RestrictedConnector(reqwest::Client);

impl RestrictedConnector {
    /// Creates a connector with the configured timeouts and network policy.
    pub fn new(config: &StoreConfig) -> Result<Self> {
        let client = config
            .reach
            .client()
            .connect_timeout(config.connect_timeout())
            .timeout(config.request_timeout());
        // Objects are read as stored. Decoding would discard their length and break byte ranges.
        let client = client.no_gzip().no_brotli().no_zstd().no_deflate().build();
        Ok(Self(client.map_err(|e| {
            Error::new(
                ErrorCode::Internal,
                format!("cannot create an HTTP client for the source: {e}"),
            )
        })?))
    }
}

impl HttpConnector for RestrictedConnector {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(Service(HttpClient::new(self.0.clone()))))
    }
}

#[derive(Debug)]
struct Service(HttpClient);

#[async_trait]
impl HttpService for Service {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let is_conditional = [IF_MATCH, IF_NONE_MATCH]
            .iter()
            .any(|condition| request.headers().contains_key(condition));
        let is_listing = listings::is_listing(&request);
        let response = self.0.execute(request).await.map_err(|e| {
            if never_sent(&e) { HttpError::new(HttpErrorKind::Request, e) } else { e }
        })?;
        if is_conditional && response.status() == StatusCode::CONFLICT {
            return make_conflict_retryable(response).await;
        }
        if is_listing && response.status().is_success() {
            return listings::limited(response).await;
        }
        Ok(response)
    }
}

/// Converts a transient 409 to a retryable 503. `object_store` treats every 409 on a conditional
/// put as "already exists".
async fn make_conflict_retryable(response: HttpResponse) -> Result<HttpResponse, HttpError> {
    let (mut head, body) = response.into_parts();
    let body = body.bytes().await?;
    let text = String::from_utf8_lossy(&body);
    if CONFLICTS.iter().any(|code| text.contains(&format!("<Code>{code}</Code>"))) {
        head.status = StatusCode::SERVICE_UNAVAILABLE;
    }
    drop(text);
    Ok(HttpResponse::from_parts(head, body.into()))
}

fn never_sent(e: &HttpError) -> bool {
    let mut cause: Option<&(dyn std::error::Error + 'static)> = Some(e);
    while let Some(e) = cause {
        if e.downcast_ref::<hyper::Error>().is_some_and(hyper::Error::is_canceled) {
            return true;
        }
        cause = e.source();
    }
    false
}

#[cfg(test)]
mod tests {
    //! Unsent and conflicting requests are retried.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::sync::atomic::{AtomicUsize, Ordering};

    use hyper_util::rt::TokioIo;
    use object_store::client::HttpRequestBody;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

    use super::*;
    use crate::object::Store;
    use crate::object::bucket::mock_s3::{MockS3, fault};
    use crate::object::bucket::s3;

    /// Simulates a server that closes the connection before the request is sent.
    #[derive(Debug)]
    struct HangsUp;

    #[async_trait]
    impl HttpService for HangsUp {
        async fn call(&self, _: HttpRequest) -> Result<HttpResponse, HttpError> {
            let (client_end, _) = tokio::io::duplex(64);
            let (mut requests, connection) =
                hyper::client::conn::http1::handshake(TokioIo::new(client_end)).await.unwrap();
            drop(connection);
            let e = requests.send_request(hyper::Request::new(String::new())).await.unwrap_err();
            Err(HttpError::new(HttpErrorKind::Unknown, e))
        }
    }

    /// Simulates a malformed response to a request that was received.
    #[derive(Debug)]
    struct Garbles;

    #[async_trait]
    impl HttpService for Garbles {
        async fn call(&self, _: HttpRequest) -> Result<HttpResponse, HttpError> {
            Err(HttpError::new(HttpErrorKind::Unknown, std::io::Error::other("garbled")))
        }
    }

    #[tokio::test]
    async fn a_request_that_was_never_sent_may_be_sent_again() {
        let kind = |service: HttpClient| async move {
            let request = HttpRequest::new(HttpRequestBody::empty());
            Service(service).call(request).await.unwrap_err().kind()
        };
        assert_eq!(kind(HttpClient::new(HangsUp)).await, HttpErrorKind::Request);
        assert_eq!(kind(HttpClient::new(Garbles)).await, HttpErrorKind::Unknown);
    }

    #[tokio::test]
    async fn an_encoded_object_is_read_as_stored() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        tokio::spawn(async move {
            let (mut connection, _) = listener.accept().await.unwrap();
            assert!(connection.read(&mut [0; 1024]).await.unwrap() > 0);
            let answer =
                "HTTP/1.1 200 OK\r\ncontent-encoding: gzip\r\ncontent-length: 3\r\n\r\nraw";
            connection.write_all(answer.as_bytes()).await.unwrap();
        });
        let RestrictedConnector(client) =
            RestrictedConnector::new(&StoreConfig::default()).unwrap();
        assert_eq!(client.get(url).send().await.unwrap().bytes().await.unwrap(), "raw");
    }

    #[tokio::test]
    async fn transient_conflicts_are_retried() {
        let put = |codes: Vec<(u16, &'static str)>| async move {
            let tries = AtomicUsize::new(0);
            let server = MockS3::start(move |_| {
                let at = tries.fetch_add(1, Ordering::Relaxed).min(codes.len() - 1);
                if codes[at].0 == 200 {
                    (200, String::new())
                } else {
                    fault(codes[at].0, codes[at].1)
                }
            })
            .await;
            let store = Store::over(s3::build(&server.config, "b").unwrap(), "b");
            let done = store.put_if_absent("k", "v".into()).await;
            let requests = server.requests.lock().len();
            (done, requests)
        };
        let conflict = (409, "ConditionalRequestConflict");
        assert!(matches!(
            put(vec![conflict, (409, "OperationAborted"), (200, "")]).await,
            (Ok(true), 3)
        ));
        assert!(matches!(put(vec![conflict, (412, "PreconditionFailed")]).await, (Ok(false), 2)));
        // Some stores report an existing object this way.
        assert!(matches!(put(vec![(409, "ObjectAlreadyExists")]).await, (Ok(false), 1)));
        let (done, _) = put(vec![conflict]).await;
        assert!(
            done.unwrap_err().to_string().contains("ConditionalRequestConflict"),
            "retries time out"
        );
    }
}
