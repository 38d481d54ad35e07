//! The frame around every page: the menu, breadcrumbs and account controls.

use askama::Template;
use axum::http::StatusCode;
use axum::response::{Html, IntoResponse as _, Response};
use lakewright_api::admin as pb;
use lakewright_proto::Action;

use super::context::Context;
use super::cookies::{NOTICE, THEME};
use super::error::{Error, Result};
use super::markup::icon;
use super::submission::identify_forms;

/// An entry of the menu.
pub(crate) struct Screen {
    /// The first segment of its path.
    pub key: &'static str,
    pub label: &'static str,
    pub icon: &'static str,
    /// The permissions without which the screen is useless.
    needs: &'static [Action],
}

const fn screen(
    key: &'static str,
    label: &'static str,
    icon: &'static str,
    needs: &'static [Action],
) -> Screen {
    Screen { key, label, icon, needs }
}

/// The heading under which the menu also lists the tenant's reports.
const REPORTS: &str = "Reports";

const MENU: [(&str, &[Screen]); 5] = [
    ("", &[screen("", "Home", "home", &[])]),
    (REPORTS, &[screen("reports", "All reports", "file", &[Action::RunQueries])]),
    (
        "Ingest",
        &[
            screen("connectors", "Connectors", "plug", &[Action::ReadConnectors]),
            screen("runs", "Runs", "play", &[Action::ReadRuns]),
            screen("dead-letters", "Dead letters", "inbox", &[Action::ReadRawData]),
            screen("packs", "Packs", "package", &[Action::ReadPacks]),
        ],
    ),
    (
        "Explore",
        &[
            screen("tables", "Tables", "table", &[Action::ListTables]),
            screen("sql", "SQL", "code", &[Action::RunQueries]),
            screen("metrics", "Metrics", "chart", &[Action::RunQueries]),
            screen("customers", "Customer list", "building", &[Action::RunQueries]),
            screen("saved", "Saved", "bookmark", &[Action::RunQueries]),
            screen("close", "Month end", "check", &[Action::CloseMonths]),
            screen("lineage", "Lineage", "graph", &[Action::ReadLineage]),
            screen("search", "Search", "search", &[Action::RunQueries]),
        ],
    ),
    (
        "Manage",
        &[
            screen("cluster", "Cluster", "server", &[Action::ReadNode]),
            screen("tenants", "Tenants", "building", &[Action::ManageTenants]),
            screen("fleet", "Fleet", "chart", &[Action::MonitorTenant, Action::PlanConfiguration]),
            screen("users", "Users", "users", &[Action::ReadUsers]),
            screen("rules", "Row rules and masks", "eye", &[Action::ManageAccess]),
            screen("settings", "Settings", "sliders", &[Action::ReadPacks]),
            screen("mail", "E-mail", "inbox", &[Action::ManageMail]),
            screen("tokens", "Tokens", "key", &[]),
            screen("audit", "Audit log", "scroll", &[Action::ReadAudit]),
            screen("access-log", "Access log", "clock", &[Action::ReadAudit, Action::ReadTables]),
            screen("help", "Help", "info", &[]),
        ],
    ),
];

/// What the frame needs to know about a page.
pub(crate) struct Page {
    menu: &'static str,
    /// The ID of the report that it shows, or empty.
    report: String,
    title: String,
    parents: Vec<(String, String)>,
    assets: Vec<&'static str>,
    status: StatusCode,
    rejection: Option<Error>,
}

impl Page {
    pub fn new(menu: &'static str, title: impl Into<String>) -> Self {
        Self {
            menu,
            report: String::new(),
            title: title.into(),
            parents: Vec::new(),
            assets: Vec::new(),
            status: StatusCode::OK,
            rejection: None,
        }
    }

    /// Marks a report in the menu.
    pub fn report(self, id: &str) -> Self {
        Self { report: id.to_owned(), ..self }
    }

    /// Adds a breadcrumb.
    pub fn parent(mut self, label: impl Into<String>, href: impl Into<String>) -> Self {
        self.parents.push((label.into(), href.into()));
        self
    }

    /// Adds a script or style sheet.
    pub fn asset(mut self, name: &'static str) -> Self {
        if !self.assets.contains(&name) {
            self.assets.push(name);
        }
        self
    }

    /// Says why a form was rejected, on a page that has rendered it again with its entries.
    pub fn rejected(self, error: Error) -> Self {
        Self { status: error.http_status(), rejection: Some(error), ..self }
    }

    pub fn status(self, status: StatusCode) -> Self {
        Self { status, ..self }
    }
}

#[derive(Template)]
#[template(path = "frame/layout.html")]
struct Layout<'a> {
    cx: &'a Context,
    page: &'a Page,
    body: &'a str,
    theme: &'a str,
    notice: &'a str,
    initial: String,
}

impl Layout<'_> {
    /// Returns the reports to list under a heading.
    fn reports(&self, heading: &str) -> &[pb::Report] {
        if heading == REPORTS { &self.cx.session.reports } else { &[] }
    }

    fn is_current(&self, screen: &Screen) -> bool {
        let is_listed = self.cx.session.reports.iter().any(|report| report.id == self.page.report);
        screen.key == self.page.menu && !is_listed
    }
}

impl Context {
    /// Returns the screens that the user can use, by heading.
    pub fn menu(&self) -> Vec<(&'static str, Vec<&'static Screen>)> {
        let usable = |screen: &&Screen| screen.needs.iter().all(|need| self.can(*need));
        let groups = MENU.map(|(name, all)| (name, all.iter().filter(usable).collect::<Vec<_>>()));
        groups.into_iter().filter(|(_, screens)| !screens.is_empty()).collect()
    }

    /// Returns whether the user can load files, which creates a connector and a pack.
    pub fn can_load(&self) -> bool {
        self.can(Action::ManageConnectors) && self.can(Action::ManagePacks)
    }

    /// Renders a template inside the frame.
    pub fn render(&self, page: Page, body: &impl Template) -> Result<Response> {
        let body = body.render()?;
        self.frame(page, &if self.session.is_for_script { body } else { identify_forms(&body) })
    }

    fn frame(&self, page: Page, body: &str) -> Result<Response> {
        let page = if self.can_load() { page.asset("ingestion-drop.js") } else { page };
        let cookies = &self.session.cookies;
        let mut response = fragment(&Layout {
            cx: self,
            page: &page,
            body,
            theme: cookies.get(THEME),
            notice: cookies.get(NOTICE),
            initial: self.email().chars().take(1).collect(),
        })?;
        *response.status_mut() = page.status;
        cookies.remove(&mut response, NOTICE);
        Ok(response)
    }
}

/// Renders a template without the frame.
pub(crate) fn fragment(template: &impl Template) -> Result<Response> {
    Ok(Html(template.render()?).into_response())
}
