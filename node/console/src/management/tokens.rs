//! Lists, creates and revokes API tokens, and approves the sign-ins of the CLI.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::Action;
use lakewright_proto::sign_in::{LINK_LIFETIME, LINK_TOKEN_NAME};

use crate::web::{
    Admin, Context, Error, Form, Markup, PAGE_SIZE, Page, Response, Result, fmt, icon,
};

const DAY_SECONDS: u64 = 86_400;
/// The value of the parameter `show`, and the label, of each tab.
const TABS: [(&str, &str); 3] =
    [("", "Active"), ("sessions", "Sessions"), ("ended", "Revoked or expired")];

struct Row {
    token: pb::Token,
    state: Markup,
    revocable: bool,
    has_ended: bool,
}

#[derive(Template)]
#[template(path = "management/tokens.html")]
struct Tokens<'a> {
    cx: &'a Context,
    rows: Vec<Row>,
    pager: Markup,
    limit: pb::TokenLimit,
}

impl Tokens<'_> {
    /// Returns the address and label of each tab, and whether it is shown.
    fn tabs(&self) -> [(String, &'static str, bool); TABS.len()] {
        let shown = self.cx.param("show");
        TABS.map(|(show, label)| (self.cx.link(&[("show", show)]), label, show == shown))
    }

    /// Returns the lifetime that needs no confirmation.
    fn own_days(&self) -> u64 {
        self.limit.own_seconds / DAY_SECONDS
    }

    /// Returns whether a confirmation can give a longer lifetime.
    fn can_confirm(&self) -> bool {
        self.limit.seconds == 0 || self.cx.can(Action::ManageTokens)
    }

    fn offered_days(&self) -> Vec<u64> {
        let mut days = vec![30, 90, 365, self.own_days()];
        days.retain(|n| *n > 0 && (*n <= self.own_days() || self.can_confirm()));
        days.sort_unstable();
        days.dedup();
        days
    }

    fn limit_days(&self) -> u64 {
        self.limit.seconds.div_ceil(DAY_SECONDS)
    }
}

fn seconds_in(days: &str) -> Result<u64> {
    let days = if days.is_empty() { Ok(0) } else { days.parse::<u32>() };
    let days = days.map_err(|_| Error::invalid("the lifetime must be a number of days"))?;
    Ok(u64::from(days) * DAY_SECONDS)
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let (kinds, active): (&[&str], bool) = match cx.param("show") {
        "sessions" => (&["session", "preview"], true),
        "ended" => (&[], false),
        _ => (&["api", "invitation"], true),
    };
    let request = pb::ListTokensRequest {
        kinds: kinds.iter().map(|kind| (*kind).to_owned()).collect(),
        active: Some(active),
        newest_first: true,
        tenant: cx.tenant(),
        user: cx.param("user").to_owned(),
        page_size: PAGE_SIZE,
        page_token: cx.page_token(),
    };
    let page = cx.admin().list_tokens(request).await?.into_inner();
    let request = pb::GetTokenLimitRequest { tenant: cx.tenant() };
    let limit = cx.admin().get_token_limit(request).await?.into_inner();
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
        Row {
            token,
            state: fmt::badge(tone, state),
            revocable: tone == "ok",
            has_ended: tone.is_empty(),
        }
    });
    let body =
        Tokens { cx: &cx, rows: rows.collect(), pager: cx.pager(&page.next_page_token), limit };
    cx.render(Page::new("tokens", "Tokens"), &body)
}

#[derive(Template)]
#[template(path = "management/secret.html")]
struct Secret {
    token: pb::Token,
    secret: String,
}

pub(super) async fn create(cx: Context, form: Form) -> Result<Response> {
    let user = form.get("user").trim();
    let confirmation = form.get("confirmation");
    let is_own = cx.is_own_tenant() && (user.is_empty() || user.eq_ignore_ascii_case(cx.email()));
    let mut request = pb::CreateTokenRequest {
        tenant: cx.tenant(),
        user: if is_own { "" } else { user }.to_owned(),
        name: form.get("name").trim().to_owned(),
        ttl_seconds: seconds_in(form.get("days"))?,
        ..Default::default()
    };
    let is_long = !form.get("days").is_empty();
    let mut admin = cx.admin();
    if !is_long || is_own && confirmation.is_empty() {
        request.outlast_session = is_long;
    } else if confirmation.is_empty() || confirmation.trim().starts_with("lw_") {
        admin = confirmed(&cx, confirmation.trim()).await?;
    } else {
        confirmation.clone_into(&mut request.password);
    }
    let created = match admin.create_token(request).await {
        Err(status) if status.code() == tonic::Code::AlreadyExists => {
            let message = "This form has already created its token, which cannot be shown again.";
            return Err(Error::new(status.code(), message));
        }
        created => created?.into_inner(),
    };
    let body = Secret { token: created.token.unwrap_or_default(), secret: created.secret };
    cx.render(Page::new("tokens", "New token").parent("Tokens", "/tokens"), &body)
}

/// Returns a client with the user's own token, since no token can outlive the one that creates it.
async fn confirmed(cx: &Context, secret: &str) -> Result<Admin> {
    let mut admin = cx.transport_with(secret).admin();
    let user = match admin.get_caller(pb::GetCallerRequest::default()).await {
        Ok(caller) => caller.into_inner().user,
        Err(status) if status.code() == tonic::Code::Unauthenticated => None,
        Err(status) => return Err(status.into()),
    };
    if user.is_none_or(|user| user.id != cx.user_id()) {
        return Err(Error::invalid(
            "to create a token that outlasts this session, enter your password or a valid API token \
             of your own",
        ));
    }
    Ok(admin)
}

pub(super) async fn revoke(cx: Context, form: Form) -> Result<Response> {
    let tenant = cx.tenant();
    let id = cx.path("id").to_owned();
    let cascade = !form.get("cascade").is_empty();
    let request = pb::RevokeTokenRequest { tenant, id, cascade, ..Default::default() };
    let token = cx.admin().revoke_token(request).await?.into_inner();
    Ok(cx.redirect(&cx.in_tenant("/tokens"), &format!("Revoked token {}.", token.name)))
}

pub(super) async fn set_limit(cx: Context, form: Form) -> Result<Response> {
    let tenant = cx.tenant();
    let seconds = seconds_in(form.get("limit").trim())?;
    let etag = form.get("etag").to_owned();
    let request = pb::SetTokenLimitRequest { tenant, seconds, etag, ..Default::default() };
    let shortened = cx.admin().set_token_limit(request).await?.into_inner().exceeding.len() as u64;
    let notice = format!("Saved the limit and shortened {}.", fmt::plural(shortened, "token"));
    Ok(cx.redirect(&cx.in_tenant("/tokens"), &notice))
}

#[derive(Template)]
#[template(path = "management/approve.html")]
struct Approval<'a> {
    cx: &'a Context,
    /// What the client receives.
    grant: String,
    is_approved: bool,
}

fn requested_ttl(text: &str) -> Result<Option<u64>> {
    let seconds = (!text.is_empty()).then(|| text.parse::<u64>()).transpose();
    seconds.map_err(|_| Error::invalid("the link is damaged; copy it again"))
}

fn approval_page(cx: &Context, ttl: Option<u64>, is_approved: bool) -> Result<Response> {
    let grant = match ttl {
        None => "a session that ends with this one".to_owned(),
        Some(0) => "an API token with the longest allowed lifetime".to_owned(),
        Some(n) => {
            format!("an API token for up to {}", fmt::plural(n.div_ceil(DAY_SECONDS), "day"))
        }
    };
    cx.render(Page::new("tokens", "Command-line sign-in"), &Approval { cx, grant, is_approved })
}

pub(super) async fn ask_approval(cx: Context) -> Result<Response> {
    approval_page(&cx, requested_ttl(cx.param("ttl"))?, false)
}

pub(super) async fn approve(cx: Context, form: Form) -> Result<Response> {
    let code = form.get("code").to_owned();
    let ttl_seconds = requested_ttl(form.get("ttl"))?;
    cx.admin()
        .approve_sign_in(pb::ApproveSignInRequest { code, ttl_seconds, ..Default::default() })
        .await?;
    approval_page(&cx, ttl_seconds, true)
}
