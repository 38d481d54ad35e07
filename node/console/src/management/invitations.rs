//! Invites a new or existing user.

use askama::Template;
use axum::http::HeaderMap;
use lakewright_api::admin as pb;

use super::presets;
use super::users::{RoleChoice, choices, chosen};
use crate::web::cookies::header;
use crate::web::{Context, Form, Page, Response, Result, fmt, optional, url};

#[derive(Template)]
#[template(path = "management/invite.html")]
struct Invite<'a> {
    cx: &'a Context,
    roles: Vec<RoleChoice>,
    /// Whether a sign-in replaces the roles that are chosen here.
    are_roles_mapped: bool,
}

#[derive(Template)]
#[template(path = "management/invitation.html")]
struct Invitation<'a> {
    cx: &'a Context,
    user: pb::User,
    is_viewer: bool,
    /// `None` if the tenant uses single sign-on.
    token: Option<pb::Token>,
    link: String,
    effects: Vec<String>,
}

fn page() -> Page {
    Page::new("users", "Invitation").parent("Users", "/users")
}

pub(super) async fn form(cx: Context) -> Result<Response> {
    let request = pb::GetIdentityProviderRequest { tenant: cx.tenant() };
    let provider = match cx.admin().get_identity_provider(request).await {
        Err(status) if status.code() == tonic::Code::NotFound => pb::IdentityProvider::default(),
        response => response?.into_inner(),
    };
    let are_roles_mapped = !provider.keep_roles
        && (!provider.mappings.is_empty() || !provider.default_roles.is_empty());
    let roles = Vec::from(choices(&[pb::Role::Viewer as i32]));
    cx.render(page(), &Invite { cx: &cx, roles, are_roles_mapped })
}

pub(super) async fn new_user(cx: Context, headers: HeaderMap, form: Form) -> Result<Response> {
    let tenant = cx.tenant();
    let email = form.get("email").trim().to_owned();
    let request =
        pb::CreateUserRequest { tenant, email, roles: chosen(&form)?, ..Default::default() };
    presets::apply(&cx, form.get("preset"), None, &[]).await?;
    let user = cx.admin().create_user(request).await?.into_inner();
    let effects = presets::apply(&cx, form.get("preset"), Some(&user.email), &[]).await?;
    invite(&cx, &headers, user, form.get("next"), effects).await
}

pub(super) async fn existing_user(cx: Context, headers: HeaderMap) -> Result<Response> {
    let request = pb::GetUserRequest { tenant: cx.tenant(), user: cx.path("id").to_owned() };
    let user = cx.admin().get_user(request).await?.into_inner();
    invite(&cx, &headers, user, "", Vec::new()).await
}

async fn invite(
    cx: &Context,
    headers: &HeaderMap,
    user: pb::User,
    next: &str,
    effects: Vec<String>,
) -> Result<Response> {
    let tenant = cx.tenant();
    let login = format!("{}/login", header(headers, "origin"));
    let request = pb::GetIdentityProviderRequest { tenant: tenant.clone() };
    let (link, token) = if optional(cx.admin().get_identity_provider(request).await)?.is_some() {
        (url(&login, &[("method", "sso"), ("tenant", tenant.as_str()), ("next", next)]), None)
    } else {
        let request = pb::InviteUserRequest {
            tenant,
            user: user.id.clone(),
            reset: false,
            ..Default::default()
        };
        let created = cx.admin().invite_user(request).await?.into_inner();
        (url(&login, &[("invitation", created.secret.as_str()), ("next", next)]), created.token)
    };
    let is_viewer = user.roles == [pb::Role::Viewer as i32];
    cx.render(page(), &Invitation { cx, user, is_viewer, token, link, effects })
}
