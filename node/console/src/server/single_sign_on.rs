//! Sends the browser to the tenant's identity provider, and receives it back.

use std::sync::Arc;

use askama::Template;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, Uri};
use lakewright_api::admin as pb;
use lakewright_api::admin::sign_in_request::Credentials;

use super::guard::local_path;
use super::login::Login;
use crate::web::backend::Backend;
use crate::web::cookies::{Cookies, THEME, header};
use crate::web::{Form, Params, Response, Result, fragment};

/// The cookies with the state of a sign-in and the page to return to.
const FLOW: &str = "flow";
const NEXT: &str = "next";
const COOKIE_SECONDS: u64 = 15 * 60;

/// Navigates without an HTTP redirect. The security policy forbids redirecting a form to another
/// site, and a redirect that began at one would not carry the session cookie.
#[derive(Template)]
#[template(path = "frame/forward.html")]
struct Forward<'a> {
    theme: &'a str,
    to: &'a str,
}

pub(super) async fn begin(
    State(backend): State<Arc<Backend>>,
    headers: HeaderMap,
    form: Form,
) -> Result<Response> {
    let cookies = Cookies::new(&headers, backend.tls);
    let page = Login::new(&cookies, &form);
    let request = pb::BeginSingleSignOnRequest {
        tenant: page.tenant.to_owned(),
        // The guard has checked the origin, whose scheme is right even behind a proxy.
        redirect_base: format!("{}/login/sso", header(&headers, "origin")),
        ..Default::default()
    };
    let started = match backend.login().begin_single_sign_on(request).await {
        Ok(started) => started.into_inner(),
        Err(status) => return page.fail(status.into()),
    };
    let mut response = fragment(&Forward { theme: cookies.get(THEME), to: &started.url })?;
    cookies.set_lax(&mut response, FLOW, &started.flow, COOKIE_SECONDS);
    cookies.set_lax(&mut response, NEXT, page.next, COOKIE_SECONDS);
    Ok(response)
}

pub(super) async fn finish(
    State(backend): State<Arc<Backend>>,
    Path(tenant): Path<String>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response> {
    let query = Params::of_query(&uri);
    let cookies = Cookies::new(&headers, backend.tls);
    let mut page = Login::new(&cookies, &query);
    page.method = "sso";
    page.tenant = tenant.as_str();
    page.next = local_path(cookies.get(NEXT));
    let mut onward = fragment(&Forward { theme: cookies.get(THEME), to: page.next })?;
    for name in [FLOW, NEXT] {
        cookies.remove(&mut onward, name);
    }
    let [code, state, error] = ["code", "state", "error"].map(|name| query.get(name).to_owned());
    let callback =
        pb::ProviderCredentials { flow: cookies.get(FLOW).to_owned(), code, state, error };
    page.sign_in(&backend, Credentials::Provider(callback), onward).await
}
