//! Identifies the user of each request and renders failures as pages.

use std::sync::Arc;

use askama::Template;
use axum::extract::{Request, State};
use axum::http::HeaderMap;
use axum::http::request::Parts;
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Redirect};
use lakewright_api::admin as pb;
use lakewright_proto::Action;
use tonic::Code;
use tonic::metadata::MetadataValue;

use super::guard::local_path;
use crate::web::backend::Backend;
use crate::web::cookies::{Cookies, NOTICE, PREVIEW, SESSION, TENANT, THEME, YEAR_SECONDS, header};
use crate::web::submission::Submission;
use crate::web::{
    Admin, Context, Error, Form, Markup, Page, Params, Reads, Response, Result, Session, icon, url,
};

#[derive(Template)]
#[template(path = "frame/error.html")]
struct Failure<'a> {
    title: &'a str,
    message: Markup,
}

pub(super) async fn require(
    State(backend): State<Arc<Backend>>,
    request: Request,
    next: Next,
) -> Response {
    let (mut parts, body) = request.into_parts();
    let cookies = Cookies::new(&parts.headers, backend.tls);
    let wants_text = is_from_script(&parts.headers);
    let named = Params::of_query(&parts.uri).get("tenant").to_owned();
    let tenant = if named.is_empty() { cookies.get(TENANT) } else { named.as_str() };
    let (opened, unknown_tenant) = match open(&backend, &parts, &cookies, tenant).await {
        Err(e) if e.code == Code::NotFound => (open(&backend, &parts, &cookies, "").await, Some(e)),
        opened => (opened, None),
    };
    let cx = match opened {
        Ok(cx) => cx,
        // Only a user who has lost every role is denied.
        Err(e) if matches!(e.code, Code::Unauthenticated | Code::PermissionDenied) => {
            return signed_out(&parts, &cookies, wants_text);
        }
        Err(e) => return e.into_response(),
    };
    let is_selection_gone = unknown_tenant.is_some() && named.is_empty();
    parts.extensions.insert(cx.clone());
    let mut response = match unknown_tenant {
        Some(e) => e.into_response(),
        None => next.run(Request::from_parts(parts, body)).await,
    };
    if let Some(e) = response.extensions_mut().remove::<Error>().filter(|_| !wants_text) {
        response = error_page(&cx, &e).into_response();
        response.extensions_mut().insert(e);
    }
    if is_selection_gone {
        cookies.remove(&mut response, TENANT);
    }
    response
}

pub(super) fn is_from_script(headers: &HeaderMap) -> bool {
    header(headers, "x-console") == "text"
}

async fn open(
    backend: &Arc<Backend>,
    parts: &Parts,
    cookies: &Cookies,
    tenant: &str,
) -> Result<Context> {
    let secret = match cookies.get(PREVIEW) {
        "" => cookies.get(SESSION),
        preview => preview,
    }
    .to_owned();
    if secret.is_empty() {
        return Err(tonic::Status::unauthenticated("not signed in").into());
    }
    let caller = identify(backend.admin.with_token(&secret).admin(), tenant).await?;
    let is_for_script = is_from_script(&parts.headers);
    let has_menu = !is_for_script
        && caller.permissions.iter().any(|granted| granted == Action::RunQueries.name());
    let reports = match has_menu {
        true => menu_reports(backend.admin.with_token(&secret).admin()).await,
        false => Vec::new(),
    };
    Ok(Context::new(Session {
        reports,
        backend: Arc::clone(backend),
        cookies: cookies.clone(),
        secret,
        token: caller.token.unwrap_or_default(),
        user: caller.user.unwrap_or_default(),
        tenant: caller.tenant.unwrap_or_default(),
        permissions: caller.permissions,
        required_roles: caller.required_roles,
        submission: parts.extensions.get::<Submission>().cloned().unwrap_or_default(),
        is_for_script,
        is_update: is_for_script && !parts.headers.contains_key("x-console-figures"),
        reads: Reads::default(),
        uri: parts.uri.clone(),
        query: Params::of_query(&parts.uri),
    }))
}

/// Also works while an operator lets the node serve without a leader, as the cluster page does.
/// The calls that a page then makes are authenticated again.
async fn identify(mut admin: Admin, tenant: &str) -> Result<pb::GetCallerResponse> {
    let mut request = tonic::Request::new(pb::GetCallerRequest { tenant: tenant.to_owned() });
    request.metadata_mut().insert("lakewright-stale", MetadataValue::from_static("1"));
    Ok(admin.get_caller(request).await?.into_inner())
}

/// A failure leaves the reports out of the menu, because other pages must still work.
async fn menu_reports(mut admin: Admin) -> Vec<pb::Report> {
    let mut reports = Vec::new();
    let mut page_token = String::new();
    loop {
        let request = pb::ListReportsRequest { menu: true, page_token, ..Default::default() };
        let mut request = tonic::Request::new(request);
        request.metadata_mut().insert("lakewright-stale", MetadataValue::from_static("1"));
        let page = admin.list_reports(request).await.map(tonic::Response::into_inner);
        let page = page.unwrap_or_default();
        reports.extend(page.reports);
        if page.next_page_token.is_empty() {
            return reports;
        }
        page_token = page.next_page_token;
    }
}

fn signed_out(parts: &Parts, cookies: &Cookies, wants_text: bool) -> Response {
    if wants_text {
        let message = "your session has ended; reload the page to sign in";
        return Error::new(Code::Unauthenticated, message).into_response();
    }
    if !cookies.get(PREVIEW).is_empty() {
        let mut response = Redirect::to("/").into_response();
        cookies.remove(&mut response, PREVIEW);
        cookies.set(&mut response, NOTICE, "The preview has ended.", 60);
        return response;
    }
    let next = parts.uri.path_and_query().map_or("", |path| path.as_str());
    let next = if parts.method.is_safe() && next != "/" { next } else { "" };
    let ended = if cookies.get(SESSION).is_empty() { "" } else { "1" };
    // A link can select the form of the sign-in that it needs.
    let query = Params::of_query(&parts.uri);
    let method = query.get("login");
    let tenant = if method.is_empty() { "" } else { query.get("tenant") };
    let login =
        url("/login", &[("next", next), ("ended", ended), ("method", method), ("tenant", tenant)]);
    let mut response = Redirect::to(&login).into_response();
    cookies.remove(&mut response, SESSION);
    response
}

fn error_page(cx: &Context, error: &Error) -> Result<Response> {
    let status = error.http_status();
    let title = match status.as_u16() {
        401 | 403 => "Not allowed",
        404 => "Not found",
        400 | 409 => "The request was rejected",
        429 | 503 => "Temporarily unavailable",
        _ => "The request failed",
    };
    let page = Page::new("error", title).status(status);
    cx.render(page, &Failure { title, message: cx.show_error(error) })
}

pub(super) async fn set_theme(cx: Context, form: Form) -> Response {
    let mut response = cx.redirect(local_path(form.get("next")), "");
    match form.get("theme") {
        theme @ ("light" | "dark") => {
            cx.session.cookies.set(&mut response, THEME, theme, YEAR_SECONDS);
        }
        _ => cx.session.cookies.remove(&mut response, THEME),
    }
    response
}
