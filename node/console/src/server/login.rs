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
use lakewright_api::admin::sign_in_request::Credentials;
use lakewright_proto::error_code::reason_of;
use lakewright_proto::reasons;
use lakewright_proto::sign_in::{SESSION_LIFETIME, SESSION_TOKEN_NAME};
use tonic::Code;

use super::guard::local_path;
use crate::web::backend::Backend;
use crate::web::cookies::{Cookies, NOTICE, PREVIEW, SESSION, TENANT, THEME, YEAR_SECONDS, header};
use crate::web::{Error, Form, Params, Response, Result, fragment, url};

/// The cookie with the method and tenant of the last sign-in.
const LAST: &str = "login";

#[derive(Template)]
#[template(path = "frame/login.html")]
pub(super) struct Login<'a> {
    /// The form: `token`, `password`, `change`, `sso`, `link` or `invitation`.
    pub method: &'a str,
    pub next: &'a str,
    pub tenant: &'a str,
    cookies: &'a Cookies,
    params: &'a Params,
    message: String,
    /// Whether to offer a link to `next`. Browsers omit the cookie when coming from another site.
    retry: bool,
}

impl<'a> Login<'a> {
    pub fn new(cookies: &'a Cookies, params: &'a Params) -> Self {
        let method = match params.get("method") {
            _ if !params.get("code").is_empty() => "link",
            _ if !params.get("invitation").is_empty() => "invitation",
            method @ ("password" | "change" | "sso") => method,
            _ => "token",
        };
        let next = local_path(params.get("next"));
        let tenant = params.get("tenant").trim();
        Self { method, next, tenant, cookies, params, message: String::new(), retry: false }
    }

    fn theme(&self) -> &str {
        self.cookies.get(THEME)
    }

    fn link(&self, method: &str) -> String {
        url("/login", &[("method", method), ("tenant", self.tenant), ("next", self.next)])
    }

    fn credentials(&self) -> Result<Credentials> {
        let field = |name: &str| self.params.get(name).to_owned();
        let new_password = field("new_password");
        if new_password != field("repeated") {
            return Err(Error::invalid("The two new passwords differ."));
        }
        Ok(match self.method {
            "link" => Credentials::Link(field("code")),
            "invitation" => Credentials::Invitation(pb::InvitationCredentials {
                code: field("invitation"),
                new_password,
            }),
            "password" | "change" => Credentials::Password(pb::PasswordCredentials {
                email: field("email"),
                password: field("password"),
                new_password: (self.method == "change").then_some(new_password),
            }),
            _ => Credentials::Token(field("token")),
        })
    }

    async fn submit(self, backend: &Backend) -> Result<Response> {
        let onward = Redirect::to(self.next).into_response();
        match self.credentials() {
            Ok(credentials) => self.sign_in(backend, credentials, onward).await,
            Err(e) => self.fail(e),
        }
    }

    /// Returns `response` with the cookies of a new session, or the form with an error.
    pub async fn sign_in(
        self,
        backend: &Backend,
        credentials: Credentials,
        mut response: Response,
    ) -> Result<Response> {
        let request = pb::SignInRequest {
            tenant: self.tenant.to_owned(),
            credentials: Some(credentials),
            name: SESSION_TOKEN_NAME.to_owned(),
            ttl_seconds: None,
        };
        let session = match backend.login().sign_in(request).await {
            Ok(session) => session.into_inner(),
            Err(status) => {
                let message = match status.code() {
                    Code::Unauthenticated | Code::NotFound if self.method == "link" => {
                        "This link was already used or has expired. Create a new one."
                    }
                    // The API's remedy for an unknown token is meant for programs.
                    _ if reason_of(&status) == Some(reasons::UNKNOWN_TOKEN) => {
                        "This token is not valid. Check that it was copied completely."
                    }
                    _ => return self.fail(status.into()),
                };
                return self.fail(Error::new(status.code(), message));
            }
        };
        let cookies = self.cookies;
        let seconds = SESSION_LIFETIME.as_secs();
        cookies.remove(&mut response, PREVIEW);
        cookies.set(&mut response, SESSION, &session.secret, seconds);
        if self.method == "change" {
            cookies.set(&mut response, NOTICE, "Changed your password.", 60);
        }
        match self.method {
            "token" | "link" if self.tenant.is_empty() => cookies.remove(&mut response, TENANT),
            "token" | "link" => cookies.set(&mut response, TENANT, self.tenant, seconds),
            method => {
                cookies.set(&mut response, TENANT, "", 0);
                let method = if method == "sso" { method } else { "password" };
                cookies.set_lax(
                    &mut response,
                    LAST,
                    &format!("{method}.{}", session.tenant),
                    YEAR_SECONDS,
                );
            }
        }
        Ok(response)
    }

    pub fn fail(self, error: Error) -> Result<Response> {
        let status = error.http_status();
        let method = if self.method == "link" { "token" } else { self.method };
        Ok((status, fragment(&Self { method, message: error.message, ..self })?).into_response())
    }
}

pub(super) async fn show(
    State(backend): State<Arc<Backend>>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response> {
    let query = Params::of_query(&uri);
    let cookies = Cookies::new(&headers, backend.tls);
    let mut page = Login::new(&cookies, &query);
    // Another site must not sign the user in to an account of its choice.
    let is_foreign = header(&headers, "sec-fetch-site").ends_with("-site");
    if page.method == "link" && !is_foreign && method == Method::GET {
        return page.submit(&backend).await;
    }
    if page.method == "token" && query.get("method").is_empty() {
        page.retry = is_foreign;
        if let Some(last) = cookies.get(LAST).split_once('.').filter(|_| page.tenant.is_empty()) {
            (page.method, page.tenant) = last;
        }
    }
    if !query.get("ended").is_empty() {
        page.message = "Your session has ended.".to_owned();
    } else if !query.get("unrevoked").is_empty() {
        page.message = "This browser is signed out, but the cluster could not revoke the session. \
                        It expires within 12 hours, and is listed under Tokens."
            .to_owned();
    }
    fragment(&page)
}

pub(super) async fn submit(
    State(backend): State<Arc<Backend>>,
    headers: HeaderMap,
    form: Form,
) -> Result<Response> {
    let cookies = Cookies::new(&headers, backend.tls);
    Login::new(&cookies, &form).submit(&backend).await
}

/// The browser forgets the session even if the cluster cannot revoke it.
pub(super) async fn sign_out(State(backend): State<Arc<Backend>>, headers: HeaderMap) -> Response {
    let cookies = Cookies::new(&headers, backend.tls);
    let login = match revoke(&backend, cookies.get(SESSION)).await {
        Err(e) if e.code != Code::Unauthenticated => "/login?unrevoked=1",
        _ => "/login",
    };
    let mut response = Redirect::to(login).into_response();
    for name in [SESSION, PREVIEW, TENANT] {
        cookies.remove(&mut response, name);
    }
    response
}

async fn revoke(backend: &Backend, secret: &str) -> Result<()> {
    if secret.is_empty() {
        return Ok(());
    }
    let mut admin = backend.admin.with_token(secret).admin();
    let caller = admin.get_caller(pb::GetCallerRequest::default()).await?.into_inner();
    let id = caller.token.unwrap_or_default().id;
    admin.revoke_token(pb::RevokeTokenRequest { id, ..Default::default() }).await?;
    Ok(())
}
