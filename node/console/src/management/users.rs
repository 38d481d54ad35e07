//! A tenant's users and their roles.

use askama::Template;
use lakewright_api::admin as pb;

use crate::web::{Context, Error, Form, Markup, PAGE_SIZE, Page, Response, Result, fmt, icon};

const ROLES: [(pb::Role, &str, &str); 7] = [
    (pb::Role::Admin, "admin", "Manages users and tokens, and reads the audit log"),
    (pb::Role::Operator, "operator", "Creates and runs connectors"),
    (pb::Role::Engineer, "engineer", "Manages packs, replays dead letters and queries data"),
    (pb::Role::Analyst, "analyst", "Queries all data"),
    (pb::Role::Viewer, "viewer", "Queries granted tables, within their row rules and masks"),
    (pb::Role::Planner, "planner", "For automation: exports and plans configurations"),
    (pb::Role::Deployer, "deployer", "For automation: also applies configurations"),
];

pub(super) struct RoleChoice {
    pub name: &'static str,
    pub description: &'static str,
    pub granted: bool,
}

pub(super) fn choices(granted: &[i32]) -> [RoleChoice; ROLES.len()] {
    ROLES.map(|(role, name, description)| RoleChoice {
        name,
        description,
        granted: granted.contains(&(role as i32)),
    })
}

pub(super) fn chosen(form: &Form) -> Result<Vec<i32>> {
    let names = form.all("role");
    let roles = ROLES.iter().filter(|(_, name, _)| names.contains(name));
    let roles: Vec<i32> = roles.map(|(role, ..)| *role as i32).collect();
    if roles.is_empty() || roles.len() != names.len() {
        return Err(Error::invalid("a user needs at least one role"));
    }
    Ok(roles)
}

#[derive(Template)]
#[template(path = "management/user.html")]
struct User<'a> {
    cx: &'a Context,
    user: pb::User,
    roles: [RoleChoice; ROLES.len()],
    suspended: bool,
}

fn view(cx: &Context, user: pb::User) -> User<'_> {
    let suspended = user.status() == pb::UserStatus::Suspended;
    User { cx, roles: choices(&user.roles), suspended, user }
}

#[derive(Template)]
#[template(path = "management/users.html")]
struct Users<'a> {
    cx: &'a Context,
    rows: Vec<User<'a>>,
    roles: [RoleChoice; ROLES.len()],
    pager: Markup,
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let tenant = cx.tenant();
    let page_token = cx.page_token();
    let request = pb::ListUsersRequest { tenant, page_size: PAGE_SIZE, page_token };
    let page = cx.admin().list_users(request).await?.into_inner();
    let body = Users {
        cx: &cx,
        rows: page.users.into_iter().map(|user| view(&cx, user)).collect(),
        roles: choices(&[pb::Role::Analyst as i32]),
        pager: cx.pager(&page.next_page_token),
    };
    cx.render(Page::new("users", "Users"), &body)
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let request = pb::GetUserRequest { tenant: cx.tenant(), user: cx.path("id").to_owned() };
    let user = cx.admin().get_user(request).await?.into_inner();
    let page = Page::new("users", user.email.clone()).parent("Users", "/users");
    cx.render(page, &view(&cx, user))
}

pub(super) async fn create(cx: Context, form: Form) -> Result<Response> {
    let request = pb::CreateUserRequest {
        tenant: cx.tenant(),
        email: form.get("email").trim().to_owned(),
        display_name: form.get("name").trim().to_owned(),
        roles: chosen(&form)?,
        ..Default::default()
    };
    let user = cx.admin().create_user(request).await?.into_inner();
    let notice = format!("Added {}. Open the user to create an invitation or a token.", user.email);
    Ok(cx.redirect(&cx.in_tenant("/users"), &notice))
}

pub(super) async fn update(cx: Context, form: Form) -> Result<Response> {
    let status = match form.get("suspended") {
        "" => pb::UserStatus::Active,
        _ => pb::UserStatus::Suspended,
    };
    let request = pb::UpdateUserRequest {
        tenant: cx.tenant(),
        user: cx.path("id").to_owned(),
        display_name: Some(form.get("name").trim().to_owned()),
        roles: chosen(&form)?,
        status: status as i32,
        etag: form.get("etag").to_owned(),
        email: form.get("email").trim().to_owned(),
        ..Default::default()
    };
    let user = cx.admin().update_user(request).await?.into_inner();
    Ok(cx.redirect(&cx.in_tenant("/users"), &format!("Saved {}.", user.email)))
}

pub(super) async fn delete(cx: Context) -> Result<Response> {
    let what = Some(pb::delete_request::What::User(cx.path("id").to_owned()));
    let request = pb::DeleteRequest { tenant: cx.tenant(), what, ..Default::default() };
    let deleted = cx.admin().delete(request).await?.into_inner();
    Ok(cx.redirect(&cx.in_tenant("/users"), &format!("Deleted {}.", deleted.what)))
}
