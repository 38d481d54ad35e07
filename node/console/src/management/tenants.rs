//! Lists, creates, suspends and selects tenants.

use askama::Template;
use lakewright_api::admin as pb;

use super::attention::of_connectors;
use super::lists::connectors;
use crate::web::cookies::TENANT;
use crate::web::{Context, Form, Markup, PAGE_SIZE, Page, Response, Result, fmt, icon};

const SELECTION_SECONDS: u64 = 86_400;

struct Row {
    tenant: pb::Tenant,
    plan: String,
    suspended: bool,
    connectors: usize,
    problems: u64,
}

#[derive(Template)]
#[template(path = "management/tenants.html")]
struct Tenants<'a> {
    cx: &'a Context,
    rows: Vec<Row>,
    pager: Markup,
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let request = pb::ListTenantsRequest { page_size: PAGE_SIZE, page_token: cx.page_token() };
    let page = cx.admin().list_tenants(request).await?.into_inner();
    let mut rows = Vec::new();
    for tenant in page.tenants {
        let connectors = connectors(&cx, &tenant.id).await?;
        let problems = of_connectors(&cx, &tenant.id, &connectors).await?;
        rows.push(Row {
            plan: fmt::label(&tenant.plan_name),
            suspended: tenant.status() == pb::TenantStatus::Suspended,
            connectors: connectors.len(),
            problems: problems.len() as u64,
            tenant,
        });
    }
    let body = Tenants { cx: &cx, rows, pager: cx.pager(&page.next_page_token) };
    cx.render(Page::new("tenants", "Tenants"), &body)
}

pub(super) async fn create(cx: Context, form: Form) -> Result<Response> {
    let request = pb::CreateTenantRequest {
        slug: form.get("slug").trim().to_owned(),
        name: form.get("name").trim().to_owned(),
        plan_name: form.get("plan").to_owned(),
        ..Default::default()
    };
    let tenant = cx.admin().create_tenant(request).await?.into_inner();
    let notice = format!("Created tenant {}. Add its first user.", tenant.slug);
    Ok(switch(&cx, &tenant, "/users", &notice))
}

pub(super) async fn set_status(cx: Context, form: Form) -> Result<Response> {
    let tenant = cx.path("slug").to_owned();
    let suspended = form.get("status") == "suspended";
    let notice = format!("{} tenant {tenant}.", if suspended { "Suspended" } else { "Resumed" });
    let request = pb::SuspendTenantRequest { tenant, suspended, ..Default::default() };
    cx.admin().suspend_tenant(request).await?;
    Ok(cx.redirect("/tenants", &notice))
}

pub(super) async fn select(cx: Context, form: Form) -> Result<Response> {
    let request = pb::GetTenantRequest { tenant: form.get("slug").trim().to_owned() };
    let tenant = cx.admin().get_tenant(request).await?.into_inner();
    Ok(switch(&cx, &tenant, "/", ""))
}

fn switch(cx: &Context, tenant: &pb::Tenant, to: &str, notice: &str) -> Response {
    let mut response = cx.redirect(to, notice);
    cx.session.cookies.set(&mut response, TENANT, &tenant.slug, SELECTION_SECONDS);
    response
}
