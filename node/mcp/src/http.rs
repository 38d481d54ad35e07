//! The Streamable HTTP transport, without sessions or event streams, so that any node can answer
//! any request. The console's listener has already checked the host, the origin and the token.

use std::time::Duration;

use axum::extract::Request;
use axum::http::header::CONTENT_TYPE;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse as _, Response};
use futures::future::BoxFuture;
use rmcp::model::{ClientJsonRpcMessage, ErrorCode, ProtocolVersion, ServerJsonRpcMessage};
use rmcp::service::serve_directly;
use rmcp::transport::OneshotTransport;
use rmcp::{ErrorData, RoleServer};
use serde_json::{Value, json};
use tokio::sync::mpsc;

use crate::{Call, Server};

const JSON: &str = "application/json";
const VERSION_HEADER: &str = "mcp-protocol-version";
const MAX_BODY_BYTES: usize = 1 << 20;
const BODY_TIMEOUT: Duration = Duration::from_secs(30);

/// Runs a tool and sends its answer.
type Reply = Box<dyn Fn(Call) -> BoxFuture<'static, ()> + Send + Sync>;

/// Answers one POST request. Dropping the future cancels its call.
pub fn respond(tools: Value, reply: Reply, request: Request) -> BoxFuture<'static, Response> {
    Box::pin(async move {
        let (parts, body) = request.into_parts();
        let refuse = |status, why: &'static str| {
            failure(status, &Value::Null, &ErrorData::invalid_request(why, None))
        };
        if !header(&parts.headers, "content-type")
            .is_some_and(|kind| kind.to_lowercase().starts_with(JSON))
        {
            return refuse(StatusCode::UNSUPPORTED_MEDIA_TYPE, "the body must be application/json");
        }
        let body =
            match tokio::time::timeout(BODY_TIMEOUT, axum::body::to_bytes(body, MAX_BODY_BYTES))
                .await
            {
                Ok(Ok(body)) => body,
                Ok(Err(_)) => {
                    return refuse(StatusCode::PAYLOAD_TOO_LARGE, "the body exceeds 1 MiB");
                }
                Err(_) => return refuse(StatusCode::REQUEST_TIMEOUT, "the body is incomplete"),
            };
        let body: Value = match serde_json::from_slice(&body) {
            Ok(body) => body,
            Err(e) => {
                return failure(
                    StatusCode::BAD_REQUEST,
                    &Value::Null,
                    &ErrorData::parse_error(e.to_string(), None),
                );
            }
        };
        match serde_json::from_value::<ClientJsonRpcMessage>(body.clone()) {
            Ok(message @ ClientJsonRpcMessage::Request(_)) => {
                match check_headers(&parts.headers, &body) {
                    Ok(()) => match exchange(tools, reply, message).await {
                        Some(answer) => send(status_of(&answer, &body), &json!(answer)),
                        None => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
                    },
                    Err(e) => failure(StatusCode::BAD_REQUEST, &body["id"], &e),
                }
            }
            Ok(_) => StatusCode::ACCEPTED.into_response(),
            Err(_) => refuse(StatusCode::BAD_REQUEST, "the body must be one JSON-RPC message"),
        }
    })
}

async fn exchange(
    tools: Value,
    reply: Reply,
    message: ClientJsonRpcMessage,
) -> Option<ServerJsonRpcMessage> {
    let (calls, mut received) = mpsc::channel(1);
    let (transport, mut sent) = OneshotTransport::<RoleServer>::new(message);
    let _running = serve_directly(
        Server { tools: serde_json::from_value(tools).ok()?, calls },
        transport,
        None,
    );
    loop {
        tokio::select! {
            answer = sent.recv() => return answer,
            Some(call) = received.recv() => reply(call).await,
        }
    }
}

fn header<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    headers.get(name)?.to_str().ok()
}

/// Returns the version that a request declares, as each does from 2026-07-28.
fn own_version(body: &Value) -> Option<&str> {
    body["params"]["_meta"]["io.modelcontextprotocol/protocolVersion"].as_str()
}

/// Checks the version, and the headers that repeat the body for proxies.
fn check_headers(headers: &HeaderMap, body: &Value) -> Result<(), ErrorData> {
    if body["method"] == "initialize" {
        return Ok(());
    }
    let version = header(headers, VERSION_HEADER);
    if own_version(body).is_some() || version == Some(ProtocolVersion::STANDARD_HEADERS.as_str()) {
        let mut repeated =
            vec![(VERSION_HEADER, own_version(body)), ("mcp-method", body["method"].as_str())];
        repeated.extend(
            (body["method"] == "tools/call").then(|| ("mcp-name", body["params"]["name"].as_str())),
        );
        if let Some((name, _)) =
            repeated.iter().find(|(name, value)| header(headers, name) != *value)
        {
            return Err(ErrorData::new(
                ErrorCode::HEADER_MISMATCH,
                format!("the header {name} does not match the body"),
                None,
            ));
        }
    }
    let supported = ProtocolVersion::KNOWN_VERSIONS;
    if version.is_some_and(|version| {
        supported.iter().all(|supported_version| supported_version.as_str() != version)
    }) {
        let versions = json!({ "requested": version, "supported": supported });
        return Err(ErrorData::new(
            ErrorCode::UNSUPPORTED_PROTOCOL_VERSION,
            "unsupported protocol version",
            Some(versions),
        ));
    }
    Ok(())
}

/// Before 2026-07-28, errors have status 200, because 404 means that a session has ended.
fn status_of(answer: &ServerJsonRpcMessage, request: &Value) -> StatusCode {
    let (ServerJsonRpcMessage::Error(failed), Some(_)) = (answer, own_version(request)) else {
        return StatusCode::OK;
    };
    match failed.error.code {
        ErrorCode::METHOD_NOT_FOUND => StatusCode::NOT_FOUND,
        ErrorCode::INTERNAL_ERROR => StatusCode::OK,
        _ => StatusCode::BAD_REQUEST,
    }
}

fn failure(status: StatusCode, id: &Value, error: &ErrorData) -> Response {
    send(status, &json!({ "jsonrpc": "2.0", "id": id, "error": error }))
}

fn send(status: StatusCode, message: &Value) -> Response {
    (status, [(CONTENT_TYPE, JSON)], message.to_string()).into_response()
}
