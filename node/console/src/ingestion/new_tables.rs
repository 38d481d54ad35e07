//! The second step of a new connector: the table that each stream gets, before anything is read.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::Action;

use super::{first_run, view};
use crate::web::{Context, Error, Form, Response, Result, fmt, segment, url};

/// Starts the name of the field that holds a stream's table.
const TABLE_OF: &str = "table.";
const DEFAULT_CRON: &str = "0 * * * *";

#[derive(Template)]
#[template(path = "ingestion/connect/tables.html")]
struct Tables {
    connector: pb::Connector,
    streams: Vec<pb::Stream>,
    /// Whether the user can leave streams out.
    is_selectable: bool,
    /// The stream that the connector's settings name. If it has a table, no other can be chosen.
    named_stream: String,
    cron: String,
    href: String,
}

/// Returns the address of the page. `cron` is the schedule to set, or `none`.
pub(super) fn href(connector: &str, cron: &str) -> String {
    url("/new-connector/tables", &[("connector", connector), ("cron", cron)])
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    if !cx.can(Action::ManageConnectors) {
        let who = cx.who_can(Action::ManageConnectors);
        return Err(Error::denied(format!("You cannot connect a source. {who}")));
    }
    let name = cx.param("connector").to_owned();
    let request = pb::GetConnectorRequest { tenant: cx.tenant(), connector: name.clone() };
    let connector = cx.admin().get_connector(request).await?.into_inner();
    if !connector.shards.is_empty() {
        let to = format!("/connectors/{}", segment(&name));
        return Ok(cx.redirect(&to, "This connector has already run, so its tables are chosen."));
    }
    let request = pb::DiscoverConnectorRequest { tenant: cx.tenant(), connector: name.clone() };
    let streams = cx.admin().discover_connector(request).await?.into_inner().streams;
    let config: serde_json::Value =
        serde_json::from_str(&connector.config_json).unwrap_or_default();
    let body = Tables {
        is_selectable: connector.kind() == pb::ConnectorKind::Postgres,
        named_stream: config["stream"].as_str().unwrap_or_default().to_owned(),
        cron: match cx.param("cron") {
            "" => DEFAULT_CRON.to_owned(),
            cron => cron.to_owned(),
        },
        href: href(&name, cx.param("cron")),
        connector,
        streams,
    };
    cx.render(view::page("connectors", "Choose tables").parent("Connectors", "/connectors"), &body)
}

pub(super) async fn read(cx: Context, form: Form) -> Result<Response> {
    let table_of = |stream: &str| form.get(&format!("{TABLE_OF}{stream}")).trim().to_owned();
    let streams = form.all("stream");
    let request = pb::ConnectSourceRequest {
        tenant: cx.tenant(),
        name: cx.param("connector").to_owned(),
        cron: Some(form.get("cron").trim_start_matches("none").to_owned()),
        tables: streams.iter().map(|stream| ((*stream).to_owned(), table_of(stream))).collect(),
        ..Default::default()
    };
    if request.tables.is_empty() && cx.can(Action::ManageConnectors) {
        return Err(Error::invalid("Choose at least one table."));
    }
    let outcome = cx.admin().connect_source(request).await?.into_inner();
    match outcome.checks.iter().find(|check| !check.ok) {
        Some(check) => {
            let cause = lakewright_api::advice::message(&check.message, &outcome.advice);
            let message = cause.within(|cause| format!("the test failed: {cause}"));
            Err(Error::new(tonic::Code::FailedPrecondition, message))
        }
        None => Ok(first_run::redirect(&cx, &outcome)),
    }
}
