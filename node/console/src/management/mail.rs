//! Sets up the mail server, and lists the reports that all users send through it.

use askama::Template;
use axum::http::HeaderMap;
use lakewright_api::admin as pb;

use crate::web::cookies::header;
use crate::web::{Context, Error, Form, Page, Params, Response, Result, mailings};

const PATH: &str = "/mail";

#[derive(Template)]
#[template(path = "management/mail.html")]
struct Mail {
    server: pb::MailServer,
    /// Empty if there are no mailings.
    table: String,
}

pub(super) async fn show(cx: Context, headers: HeaderMap) -> Result<Response> {
    let request = pb::GetMailServerRequest { tenant: cx.tenant() };
    let mut server = cx.admin().get_mail_server(request).await?.into_inner();
    if server.host.is_empty() {
        let is_secure = cx.session.backend.tls || header(&headers, "x-forwarded-proto") == "https";
        let scheme = if is_secure { "https" } else { "http" };
        server.console_url = format!("{scheme}://{}", header(&headers, "host"));
    }
    let all = mailings::list(&cx, true).await?.mailings;
    let table = if all.is_empty() { String::new() } else { mailings::table(&all, true)? };
    cx.render(Page::new("mail", "E-mail"), &Mail { server, table })
}

pub(super) async fn act(cx: Context, form: Form) -> Result<Response> {
    let tenant = cx.tenant();
    let notice = match form.get("do") {
        "test" => {
            let recipient = form.get("recipient").trim().to_owned();
            let request = pb::TestMailServerRequest { tenant, recipient, ..Default::default() };
            let sent = cx.admin().test_mail_server(request).await?.into_inner();
            format!("The server has accepted a test message for {}.", sent.recipient)
        }
        "delete" => {
            let request = pb::DeleteMailServerRequest { tenant, ..Default::default() };
            cx.admin().delete_mail_server(request).await?;
            "Removed the mail server.".to_owned()
        }
        "stop" => {
            let id = form.get("id").to_owned();
            let request = pb::MailingRequest { tenant, id, any_owner: true, ..Default::default() };
            let stopped = cx.admin().delete_mailing(request).await?.into_inner();
            format!("{} is no longer sent by e-mail.", stopped.title)
        }
        _ => {
            cx.admin().set_mail_server(settings(tenant, &form)?).await?;
            "Saved the mail server.".to_owned()
        }
    };
    Ok(cx.redirect(PATH, &notice))
}

fn settings(tenant: String, form: &Params) -> Result<pb::SetMailServerRequest> {
    let port = match form.get("port").trim() {
        "" => 0,
        port => port.parse().map_err(|_| Error::invalid("the port must be a number"))?,
    };
    let server = pb::MailServer {
        host: form.get("host").to_owned(),
        port,
        security: form.get("security").to_owned(),
        username: form.get("username").to_owned(),
        sender: form.get("sender").to_owned(),
        console_url: form.get("console_url").to_owned(),
        outside_recipients: mailings::addresses(form.get("outside")),
        ..Default::default()
    };
    Ok(pb::SetMailServerRequest {
        tenant,
        server: Some(server),
        password: Some(form.get("password").to_owned()).filter(|typed| !typed.is_empty()),
        etag: form.get("etag").to_owned(),
        ..Default::default()
    })
}
