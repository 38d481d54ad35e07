//! The form that changes a connector's password, token or key.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::Action;

use super::view;
use crate::web::{Context, Error, Form, Response, Result, segment};

/// Starts the name of each field that holds a credential.
const PREFIX: &str = "new.";

#[derive(Template)]
#[template(path = "ingestion/credentials.html")]
struct Show {
    connector: pb::Connector,
    href: String,
    /// The credentials that the connector has, or the first that it could have.
    usual: Vec<pb::Credential>,
    others: Vec<pb::Credential>,
}

fn connector_href(cx: &Context) -> String {
    format!("/connectors/{}", segment(cx.path("name")))
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    if !cx.can(Action::ManageConnectors) {
        let who = cx.who_can(Action::ManageConnectors);
        return Err(Error::denied(format!("You cannot change a connector's credentials. {who}")));
    }
    let request =
        pb::GetConnectorRequest { tenant: cx.tenant(), connector: cx.path("name").to_owned() };
    let connector = cx.admin().get_connector(request).await?.into_inner();
    let (mut usual, mut others): (Vec<_>, Vec<_>) =
        connector.credentials.iter().cloned().partition(|credential| credential.is_set);
    if usual.is_empty() {
        let first_secret = others.iter().position(|credential| credential.secret);
        usual.extend(others.drain(..first_secret.map_or(0, |at| at + 1)));
    }
    let href = connector_href(&cx);
    let page = view::page("connectors", "Change credentials").parent(&connector.name, href.clone());
    cx.render(page, &Show { connector, href, usual, others })
}

pub(super) async fn change(cx: Context, form: Form) -> Result<Response> {
    let entered = form.iter().filter(|(_, value)| !value.is_empty());
    let values = entered.filter_map(|(name, value)| {
        // A browser ends the lines of a text area with CRLF.
        Some((name.strip_prefix(PREFIX)?.to_owned(), value.replace("\r\n", "\n")))
    });
    let request = pb::ChangeCredentialsRequest {
        tenant: cx.tenant(),
        connector: cx.path("name").to_owned(),
        values: values.collect(),
        etag: form.get("etag").to_owned(),
        ..Default::default()
    };
    let connector = cx.admin().change_credentials(request).await?.into_inner();
    let next = if connector.failure.is_some() { " Start a run to read with them." } else { "" };
    let notice = format!("The credentials passed the test, and are saved.{next}");
    Ok(cx.redirect(&connector_href(&cx), &notice))
}
