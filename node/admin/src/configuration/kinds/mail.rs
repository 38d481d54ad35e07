//! The mail server.

use lakewright_api::admin as pb;
use lakewright_catalog::records::MailServer;
use lakewright_proto::Error;
use lakewright_server::auth::Action;
use serde::{Deserialize, Serialize};

use super::is_default;
use crate::configuration::change::{Change, Context, Phase, Steps};
use crate::configuration::files::{Files, within};
use crate::configuration::secrets::Reference;
use crate::tenancy::watches::mail::server;

const FILE: &str = "mail.yaml";
const KIND: &str = "mail server";

#[derive(Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Server {
    host: String,
    port: u32,
    security: String,
    #[serde(skip_serializing_if = "is_default")]
    username: String,
    #[serde(skip_serializing_if = "is_default")]
    password: Option<Reference>,
    sender: String,
    #[serde(skip_serializing_if = "is_default")]
    console_url: String,
    #[serde(skip_serializing_if = "is_default")]
    outside_recipients: Vec<String>,
}

fn describe(record: &MailServer) -> Server {
    let shown = server::describe(Some(record.clone()));
    Server {
        host: shown.host,
        port: shown.port,
        security: shown.security,
        password: (!shown.username.is_empty()).then(|| Reference::named(&["mail_password"])),
        username: shown.username,
        sender: shown.sender,
        console_url: shown.console_url,
        outside_recipients: shown.outside_recipients,
    }
}

fn message(declared: Server) -> pb::MailServer {
    pb::MailServer {
        host: declared.host,
        port: declared.port,
        security: declared.security,
        username: declared.username,
        sender: declared.sender,
        console_url: declared.console_url,
        outside_recipients: declared.outside_recipients,
        ..Default::default()
    }
}

pub(crate) fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    let Some((record, _)) = server::stored(&cx.handler.base, cx.id())? else { return Ok(()) };
    cx.permit(Action::ManageMail)?;
    files.put_yaml(FILE, &describe(&record))
}

pub(crate) fn plan<'a>(
    cx: Context<'a>,
    files: &mut Files,
    steps: &mut Steps<'a>,
) -> Result<(), Error> {
    let declared = files.take_yaml::<Server>(FILE)?;
    if declared.is_none() && !cx.prunes {
        return Ok(());
    }
    let old = server::stored(&cx.handler.base, cx.id())?;
    let before = old.as_ref().map(|(record, _)| describe(record));
    cx.declare(KIND, Action::ManageMail, declared.is_some().then(String::new).as_ref());
    let calls = &cx.handler.mail_server;
    let Some(declared) = declared else {
        let pruned = before.as_ref().filter(|_| cx.is_pruned(KIND, ""));
        if let Some(change) = Change::of(KIND, "", [pruned, None], Vec::new())? {
            cx.permit(Action::ManageMail)?;
            let r = pb::DeleteMailServerRequest { tenant: cx.tenant(), ..Default::default() };
            steps.add(
                Phase::Last,
                change,
                async move { calls.delete_mail_server(cx.request(r)).await },
            );
        }
        return Ok(());
    };
    cx.permit(Action::ManageMail)?;
    let reference = declared.password.clone();
    let settings = message(declared);
    let record = server::parse(&settings).map_err(|e| within(FILE, e))?;
    let kept = old.filter(|(old, _)| server::is_same_account(old, &record));
    let kept = kept.map(|(_, password)| password).filter(|password| !password.is_empty());
    let password = reference.map(|name| name.value(cx, Action::ManageMail, kept.as_deref()));
    let password = password.transpose()?.unwrap_or_default();
    server::check_password(&record, &password).map_err(|e| within(FILE, e))?;
    let is_rotated = kept.is_some_and(|kept| kept != password);
    let notes = Vec::from_iter(is_rotated.then(|| "password changes".to_owned()));
    if let Some(change) = Change::of(KIND, "", [before.as_ref(), Some(&describe(&record))], notes)?
    {
        let r = pb::SetMailServerRequest {
            tenant: cx.tenant(),
            server: Some(settings),
            password: Some(password),
            ..Default::default()
        };
        steps.add(Phase::After, change, async move { calls.set_mail_server(cx.request(r)).await });
    }
    Ok(())
}
