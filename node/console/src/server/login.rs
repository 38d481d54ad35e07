//! Signing in and out.
//!
//! A session is an API token of its own, so every node accepts it and revoking it takes effect at
//! once. The user's token is never stored, because cookies are sent to every port of a host.

use std::sync::Arc;

use askama::Template;
use axum::extract::State;
use axum::http::{HeaderMap, Method, Uri};
use axum::response::{IntoResponse as _, Redirect};
use lakewright_api::admin as pb;
use lakewright_proto::error_code::reason_of;
use lakewright_proto::reasons;
use tonic::Code;

use super::guard::local_path;
use crate::lifetimes::{LINK_TOKEN_NAME, SESSION_LIFETIME};
use crate::web::backend::Backend;
use crate::web::cookies::{header, Cookies, SESSION, TENANT, THEME};
use crate::web::{fragment, Admin, Context, Error, Form, Params, Response, Result};

const SESSION_TOKEN_NAME: &str = "console";
/// Tokens of past sessions that one sign-in deletes.
const MAX_CLEANED: usize = 8;

#[derive(Default, Template)]
#[template(path = "frame/login.html")]
struct Login<'a> {
    theme: &'a str,
    next: &'a str,
    tenant: &'a str,
    /// A link's token that awaits confirmation.
    code: &'a str,
    message: &'a str,
    /// Whether to offer a link to `next`. Browsers omit the cookie when coming from another site.
    retry: bool,
}

pub(super) async fn show(
    State(backend): State<Arc<Backend>>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response> {
    let (query, cookies) = (Params::of_query(&uri), Cookies::new(&headers, backend.tls));
    let code = query.get("code");
    // Another site must not sign the user in to an account of its choice.
    let is_foreign = header(&headers, "sec-fetch-site").ends_with("-site");
    if !code.is_empty() && !is_foreign && method == Method::GET {
        return sign_in(&backend, &cookies, &query).await;
    }
    fragment(&Login {
        theme: cookies.get(THEME),
        next: local_path(query.get("next")),
        tenant: query.get("tenant"),
        code,
        message: if query.get("ended").is_empty() { "" } else { "Your session has ended." },
        retry: is_foreign && code.is_empty(),
    })
}

pub(super) async fn submit(
    State(backend): State<Arc<Backend>>,
    headers: HeaderMap,
    form: Form,
) -> Result<Response> {
    sign_in(&backend, &Cookies::new(&headers, backend.tls), &form).await
}

async fn sign_in(backend: &Backend, cookies: &Cookies, params: &Params) -> Result<Response> {
    let (next, tenant) = (local_path(params.get("next")), params.get("tenant"));
    let is_link = !params.get("code").is_empty();
    let token = params.get(if is_link { "code" } else { "token" }).trim();
    let error = match exchange(backend, token, is_link).await {
        Ok(secret) => {
            let mut response = Redirect::to(next).into_response();
            cookies.set(&mut response, SESSION, &secret, SESSION_LIFETIME.as_secs());
            match tenant {
                "" => cookies.remove(&mut response, TENANT),
                _ => cookies.set(&mut response, TENANT, tenant, SESSION_LIFETIME.as_secs()),
            }
            return Ok(response);
        }
        Err(e) => e,
    };
    let message = match error.code {
        Code::Unauthenticated | Code::NotFound if is_link => {
            "This link was already used or has expired. Create a new one."
        }
        _ => error.message.as_str(),
    };
    let page = fragment(&Login { theme: cookies.get(THEME), next, message, ..Login::default() })?;
    Ok((error.http_status(), page).into_response())
}

/// Exchanges a token for the secret of a new session.
async fn exchange(backend: &Backend, secret: &str, in_link: bool) -> Result<String> {
    let mut admin = backend.admin.with_token(secret).admin();
    let caller = match admin.get_caller(pb::GetCallerRequest::default()).await {
        // The API's remedy for an unknown token is meant for programs.
        Err(status) if reason_of(&status) == Some(reasons::UNKNOWN_TOKEN) => {
            let message = "This token is not valid. Check that it was copied completely.";
            return Err(Error { code: status.code(), message: message.to_owned() });
        }
        caller => caller?.into_inner(),
    };
    let token = caller.token.unwrap_or_default();
    let is_single_use = token.name == LINK_TOKEN_NAME;
    if in_link && !is_single_use {
        return Err(Error::invalid("An API token cannot be used in a link. Enter it below."));
    }
    let request = pb::CreateTokenRequest {
        name: SESSION_TOKEN_NAME.to_owned(),
        ttl_seconds: SESSION_LIFETIME.as_secs(),
        ..Default::default()
    };
    let session = admin.create_token(request).await?.into_inner();
    let mut admin = backend.admin.with_token(&session.secret).admin();
    if is_single_use {
        // Only one deletion succeeds, even if several nodes receive the link at once.
        if let Err(e) = delete_token(&mut admin, token.id).await {
            delete_token(&mut admin, session.token.unwrap_or_default().id).await?;
            return Err(e);
        }
    }
    if let Err(e) = delete_expired(&mut admin, token.user_id).await {
        tracing::debug!(error = %e, "cannot delete the tokens of past console sessions");
    }
    Ok(session.secret)
}

async fn delete_token(admin: &mut Admin, id: String) -> Result<()> {
    let what = Some(pb::delete_request::What::Token(id));
    admin.delete(pb::DeleteRequest { what, ..Default::default() }).await?;
    Ok(())
}

/// Keeps past sessions from filling the tenant's quota of tokens.
async fn delete_expired(admin: &mut Admin, user: String) -> Result<()> {
    let request = pb::ListTokensRequest { user, page_size: 1000, ..Default::default() };
    let mut tokens = admin.list_tokens(request).await?.into_inner().tokens;
    let now = chrono::Utc::now().timestamp();
    tokens.retain(|token| {
        [SESSION_TOKEN_NAME, LINK_TOKEN_NAME].contains(&token.name.as_str())
            && token.expires_at.is_some_and(|at| at.seconds < now)
    });
    for token in tokens.into_iter().take(MAX_CLEANED) {
        delete_token(admin, token.id).await?;
    }
    Ok(())
}

pub(super) async fn sign_out(cx: Context) -> Result<Response> {
    let request = pb::RevokeTokenRequest { id: cx.session.token.id.clone(), ..Default::default() };
    cx.admin().revoke_token(request).await?;
    let mut response = cx.redirect("/login", "");
    for name in [SESSION, TENANT] {
        cx.session.cookies.remove(&mut response, name);
    }
    Ok(response)
}
