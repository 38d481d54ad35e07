//! Authenticates the requests of assistants, which send a bearer token instead of a cookie.

use std::sync::Arc;

use axum::extract::{Request, State};
use axum::http::header::WWW_AUTHENTICATE;
use axum::response::IntoResponse as _;
use lakewright_api::admin::GetCallerRequest;
use tonic::Code;

use crate::web::backend::{Backend, Connections};
use crate::web::cookies::header;
use crate::web::{Error, Response};

pub(super) async fn serve(State(backend): State<Arc<Backend>>, request: Request) -> Response {
    let credentials = header(request.headers(), "authorization").split_once(' ');
    let Some((_, token)) = credentials.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"))
    else {
        return challenge("Bearer", "send a token in the header Authorization: Bearer TOKEN");
    };
    let admin = backend.admin.with_token(token.trim());
    match admin.clone().admin().get_caller(GetCallerRequest::default()).await {
        Err(status) if status.code() == Code::Unauthenticated => {
            return challenge(r#"Bearer error="invalid_token""#, status.message());
        }
        Err(status) => return Error::from(status).into_response(),
        Ok(_) => {}
    }
    let is_secure = backend.tls || header(request.headers(), "x-forwarded-proto") == "https";
    let scheme = if is_secure { "https" } else { "http" };
    let host = header(request.headers(), "host");
    let to = Connections {
        admin,
        flight: (backend.flight)().with_token(token.trim()),
        console_url: Some(format!("{scheme}://{host}")),
    };
    (backend.serve_assistant)(to, request).await
}

fn challenge(header: &'static str, message: &str) -> Response {
    let error = Error::new(Code::Unauthenticated, message);
    ([(WWW_AUTHENTICATE, header)], error).into_response()
}
