//! The history of alerts.

use askama::Template;
use lakewright_api::admin as pb;

use super::lists::connectors;
use crate::web::{Context, Markup, PAGE_SIZE, Page, Response, Result, fmt, icon};

#[derive(Template)]
#[template(path = "management/alerts.html")]
struct Alerts<'a> {
    cx: &'a Context,
    alerts: Vec<pb::Alert>,
    kind: &'a str,
    pager: Markup,
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let kind = cx.param("kind");
    let request = pb::ListAlertsRequest {
        tenant: cx.tenant(),
        kind: kind.to_owned(),
        run_id: cx.param("run").to_owned(),
        page_size: PAGE_SIZE,
        page_token: cx.page_token(),
        ..Default::default()
    };
    let mut page = cx.admin().list_alerts(request).await?.into_inner();
    let connectors = connectors(&cx, &cx.tenant()).await?;
    for alert in &mut page.alerts {
        alert.subject = with_names(&alert.subject, &connectors);
    }
    let body =
        Alerts { cx: &cx, pager: cx.pager(&page.next_page_token), alerts: page.alerts, kind };
    cx.render(Page::new("", "Alerts").parent("Home", "/"), &body)
}

/// Replaces the IDs of connectors in an alert's subject.
fn with_names(subject: &str, connectors: &[pb::Connector]) -> String {
    let parts = subject.split('/').map(|part| {
        match connectors.iter().find(|connector| connector.id == part) {
            Some(connector) => connector.name.as_str(),
            None if part.parse::<lakewright_proto::ConnectorId>().is_ok() => "…",
            None => part,
        }
    });
    Vec::from_iter(parts).join("/")
}
