//! Lists, creates and revokes API tokens.

use askama::Template;
use lakewright_api::admin as pb;

use crate::lifetimes::{LINK_LIFETIME, LINK_TOKEN_NAME};
use crate::web::{
    fmt, icon, Admin, Context, Error, Form, Markup, Page, Response, Result, PAGE_SIZE,
};

struct Row {
    token: pb::Token,
    state: Markup,
    revocable: bool,
}

#[derive(Template)]
#[template(path = "management/tokens.html")]
struct Tokens<'a> {
    cx: &'a Context,
    rows: Vec<Row>,
    pager: Markup,
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let request = pb::ListTokensRequest {
        tenant: cx.tenant(),
        user: cx.param("user").to_owned(),
        page_size: PAGE_SIZE,
        page_token: cx.page_token(),
    };
    let page = cx.admin().list_tokens(request).await?.into_inner();
    let now = chrono::Utc::now().timestamp();
    let rows = page.tokens.into_iter().map(|mut token| {
        if let (LINK_TOKEN_NAME, Some(start), Some(end)) =
            (token.name.as_str(), token.created_at, &mut token.expires_at)
        {
            end.seconds = end.seconds.min(start.seconds + LINK_LIFETIME.as_secs() as i64);
        }
        let (tone, state) = if token.revoked_at.is_some() {
            ("", "Revoked")
        } else if token.expires_at.is_some_and(|at| at.seconds < now) {
            ("", "Expired")
        } else if token.id == cx.session.token.id {
            ("info", "This session")
        } else {
            ("ok", "Active")
        };
        Row { token, state: fmt::badge(tone, state), revocable: tone == "ok" }
    });
    let body = Tokens { cx: &cx, rows: rows.collect(), pager: cx.pager(&page.next_page_token) };
    cx.render(Page::new("tokens", "Tokens"), &body)
}

#[derive(Template)]
#[template(path = "management/secret.html")]
struct Secret {
    token: pb::Token,
    secret: String,
}

pub(super) async fn create(cx: Context, form: Form) -> Result<Response> {
    let (mut admin, days) = match form.get("days") {
        "" => (cx.admin(), 0),
        days => {
            let days = days.parse::<u32>();
            let days = days.map_err(|_| Error::invalid("the lifetime must be a number of days"))?;
            (confirmed(&cx, form.get("confirmation").trim()).await?, days)
        }
    };
    let request = pb::CreateTokenRequest {
        tenant: cx.tenant(),
        user: form.get("user").trim().to_owned(),
        name: form.get("name").trim().to_owned(),
        ttl_seconds: u64::from(days) * 86_400,
        ..Default::default()
    };
    let created = admin.create_token(request).await?.into_inner();
    let body = Secret { token: created.token.unwrap_or_default(), secret: created.secret };
    cx.render(Page::new("tokens", "New token").parent("Tokens", "/tokens"), &body)
}

/// Returns a client with the user's own token, since no token can outlive the one that creates it.
async fn confirmed(cx: &Context, secret: &str) -> Result<Admin> {
    let mut admin = cx.session.backend.admin.with_token(secret).admin();
    let user = match admin.get_caller(pb::GetCallerRequest::default()).await {
        Ok(caller) => caller.into_inner().user,
        Err(status) if status.code() == tonic::Code::Unauthenticated => None,
        Err(status) => return Err(status.into()),
    };
    if user.is_none_or(|user| user.id != cx.user_id()) {
        return Err(Error::invalid(
            "to create a token that outlasts this session, enter a valid API token of your own, \
             or run `lakewright login --ttl`",
        ));
    }
    Ok(admin)
}

pub(super) async fn revoke(cx: Context, form: Form) -> Result<Response> {
    let (tenant, id) = (cx.tenant(), cx.path("id").to_owned());
    let cascade = !form.get("cascade").is_empty();
    let request = pb::RevokeTokenRequest { tenant, id, cascade, ..Default::default() };
    let token = cx.admin().revoke_token(request).await?.into_inner();
    Ok(cx.redirect(&cx.in_tenant("/tokens"), &format!("Revoked token {}.", token.name)))
}
