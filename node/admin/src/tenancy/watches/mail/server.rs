//! Validates, stores and tests a tenant's mail server.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, MailCommand, Resource, Tagged as _};
use lakewright_catalog::keyspace::{MailServers, Secrets};
use lakewright_catalog::records::{Integration, MailFault, MailSecurity, MailServer, Tenant};
use lakewright_proto::{Advise as _, Error, ErrorCode, Step, TenantId, invalid};
use lakewright_server::auth::Action;
use lakewright_storage::network::is_loopback;
use lettre::Address;
use lettre::message::Mailbox;
use tonic::Request;

use super::message;
use super::smtp::Account;
use crate::base::Base;
use crate::node_info::NodeInfo;

const MAX_OUTSIDE_RECIPIENTS: usize = 200;
/// Maximum bytes of each setting.
const MAX_TEXT_BYTES: usize = 2_048;

pub(super) fn parse_address(text: &str) -> Result<Address, Error> {
    let address = text.trim().to_lowercase().parse();
    address.map_err(|_| invalid(format!("{text:?} is not an e-mail address")))
}

fn parse_sender(text: &str) -> Result<Mailbox, Error> {
    let sender = text.parse::<Mailbox>().ok().filter(|sender| sender.email.to_string().is_ascii());
    sender.ok_or_else(|| {
        invalid("the sender must be like reports@example.com or Reports <reports@example.com>")
    })
}

/// Reads an address or a domain.
fn parse_outside_recipient(entry: &str) -> Result<String, Error> {
    let entry = entry.trim().trim_start_matches('@').to_lowercase();
    let address = if entry.contains('@') { entry.clone() } else { format!("a@{entry}") };
    match address.parse::<Address>() {
        Ok(_) if !entry.contains('*') => Ok(entry),
        _ => Err(invalid(format!("{entry:?} is neither an e-mail address nor a domain"))),
    }
}

fn parse_console_url(text: &str) -> Result<String, Error> {
    match reqwest::Url::parse(text) {
        _ if text.is_empty() => Ok(String::new()),
        Ok(url) if matches!(url.scheme(), "http" | "https") && url.path() == "/" => {
            Ok(url.origin().ascii_serialization())
        }
        _ => Err(invalid("the console's URL must have the form https://lake.example.com")),
    }
}

pub(crate) fn parse(settings: &pb::MailServer) -> Result<MailServer, Error> {
    let is_plain =
        |text: &&String| text.len() <= MAX_TEXT_BYTES && !text.contains(char::is_control);
    if ![&settings.host, &settings.username, &settings.sender, &settings.console_url]
        .iter()
        .all(is_plain)
    {
        return Err(invalid("each setting of a mail server must be one short line"));
    }
    let host = settings.host.trim().trim_matches(['[', ']']).to_lowercase();
    let is_name = host.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c));
    if host.is_empty() || !is_name && host.parse::<std::net::IpAddr>().is_err() {
        return Err(invalid("the host must be a name such as smtp.example.com, without a port"));
    }
    let (security, default_port) = match settings.security.as_str() {
        "" | "starttls" => (MailSecurity::StartTls, 587),
        "tls" => (MailSecurity::Tls, 465),
        "none" if is_loopback(&host) => (MailSecurity::None, 25),
        "none" => return Err(invalid("only a mail server on localhost may lack encryption")),
        _ => return Err(invalid("the encryption must be starttls, tls or none")),
    };
    let port = u16::try_from(settings.port).map_err(|_| invalid("the port must be below 65536"))?;
    let sender = settings.sender.trim().to_owned();
    parse_sender(&sender)?;
    if settings.outside_recipients.len() > MAX_OUTSIDE_RECIPIENTS {
        return Err(invalid(format!("list at most {MAX_OUTSIDE_RECIPIENTS} outside recipients")));
    }
    let outside = settings.outside_recipients.iter().map(|entry| parse_outside_recipient(entry));
    Ok(MailServer {
        host,
        port: if port == 0 { default_port } else { port },
        security,
        username: settings.username.trim().to_owned(),
        sender,
        console_url: parse_console_url(settings.console_url.trim())?,
        outside_recipients: outside.collect::<Result<_, _>>()?,
    })
}

pub(crate) fn check_password(server: &MailServer, password: &str) -> Result<(), Error> {
    match (server.username.is_empty(), password.is_empty()) {
        (true, false) => Err(invalid("a password needs a user name")),
        (false, true) => Err(invalid("enter the password for this server and user")),
        _ if password.len() > MAX_TEXT_BYTES => Err(invalid("the password is too long")),
        _ => Ok(()),
    }
}

/// The inverse of [`parse`].
pub(crate) fn describe(server: Option<MailServer>) -> pb::MailServer {
    let etag = server.etag();
    let Some(server) = server else { return pb::MailServer { etag, ..Default::default() } };
    let security = match server.security {
        MailSecurity::StartTls => "starttls",
        MailSecurity::Tls => "tls",
        MailSecurity::None => "none",
    };
    pb::MailServer {
        host: server.host,
        port: server.port.into(),
        security: security.to_owned(),
        username: server.username,
        sender: server.sender,
        console_url: server.console_url,
        outside_recipients: server.outside_recipients,
        etag,
    }
}

/// Returns whether a password of one server may be sent to the other.
pub(crate) fn is_same_account(a: &MailServer, b: &MailServer) -> bool {
    a.host == b.host && a.port == b.port && a.security == b.security && a.username == b.username
}

/// Returns the server and its password, which is empty if there is none.
pub(crate) fn stored(base: &Base, tenant: TenantId) -> Result<Option<(MailServer, String)>, Error> {
    let services = base.services();
    let key = MailServer::secret_key(tenant);
    let view = services.catalog.view();
    let Some(server) = view.get::<MailServers>(&tenant)? else { return Ok(None) };
    let password = match view.get::<Secrets>(&key)? {
        Some(sealed) => services.secrets.open(tenant, key.1, &key.2, &sealed)?,
        None => String::new(),
    };
    Ok(Some((server, password)))
}

fn account_of(
    handler: &MailServerHandler,
    tenant: &Tenant,
    server: MailServer,
    password: String,
) -> Result<Account, Error> {
    let reach = handler.facts.webhooks.of_tenant(&tenant.slug);
    Ok(Account { sender: parse_sender(&server.sender)?, server, password, reach })
}

/// Returns a tenant's account, or why nothing can be sent.
pub(super) fn account(
    handler: &MailServerHandler,
    tenant: &Tenant,
) -> Result<Result<Account, MailFault>, Error> {
    let Some((server, password)) = stored(&handler.base, tenant.id)? else {
        return Ok(Err(MailFault::NotSetUp));
    };
    if handler.base.services().catalog.view().site()?.pauses(&Integration::Mail(tenant.id)) {
        return Ok(Err(MailFault::Paused));
    }
    account_of(handler, tenant, server, password).map(Ok)
}

pub(super) fn refusal(fault: MailFault) -> Error {
    match fault {
        MailFault::NotSetUp => {
            let advised =
                fault.to_string().advise("; an administrator can run `{}`", [Step::SetUpMail]);
            Error::new(ErrorCode::Unmet, advised)
        }
        MailFault::PrivateAddress => {
            Error::new(ErrorCode::Unmet, format!("{fault} in `network.private_addresses`"))
        }
        _ => Error::new(ErrorCode::Unmet, fault.to_string()),
    }
}

/// Handles the calls on a tenant's mail server.
#[derive(Clone)]
pub(crate) struct MailServerHandler {
    pub base: Arc<Base>,
    pub facts: Arc<NodeInfo>,
}

impl MailServerHandler {
    pub(crate) async fn get_mail_server(
        &self,
        request: Request<pb::GetMailServerRequest>,
    ) -> Result<pb::MailServer, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageMail)?;
        Ok(describe(self.base.services().catalog.view().get::<MailServers>(&caller.tenant.id)?))
    }

    pub(crate) async fn set_mail_server(
        &self,
        request: Request<pb::SetMailServerRequest>,
    ) -> Result<pb::MailServer, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageMail)?;
        let tenant = caller.tenant.id;
        let r = request.into_inner();
        let server = parse(&r.server.unwrap_or_default())?;
        let kept = stored(&self.base, tenant)?.filter(|(old, _)| is_same_account(old, &server));
        let kept = kept.map(|(_, password)| password);
        let password = r.password.or_else(|| kept.clone()).unwrap_or_default();
        check_password(&server, &password)?;
        // An outside recipient can be removed although the server is down.
        if kept.as_ref() != Some(&password) {
            let account = account_of(self, &caller.tenant, server.clone(), password.clone())?;
            account.connect().await.map_err(refusal)?.close().await;
        }
        let (_, id, field) = MailServer::secret_key(tenant);
        let sealed =
            (!password.is_empty()).then(|| self.base.seal(tenant, id, &field, 1, &password));
        let set =
            Command::Mail(tenant, MailCommand::SetServer(server.clone(), sealed.transpose()?));
        let expected = Resource::MailServer(tenant).at(&r.etag);
        self.base.propose_if(&caller.principal, "", expected, set).await?;
        Ok(describe(Some(server)))
    }

    pub(crate) async fn test_mail_server(
        &self,
        request: Request<pb::TestMailServerRequest>,
    ) -> Result<pb::TestMailServerResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageMail)?;
        let requested = request.into_inner().recipient;
        let recipient =
            parse_address(if requested.is_empty() { &caller.principal.email } else { &requested })?;
        let account = account(self, &caller.tenant)?.map_err(refusal)?;
        let message = message::test(&account.sender, &recipient)?;
        account.connect().await.map_err(refusal)?.send(&message).await.map_err(refusal)?;
        Ok(pb::TestMailServerResponse { recipient: recipient.to_string() })
    }

    pub(crate) async fn delete_mail_server(
        &self,
        request: Request<pb::DeleteMailServerRequest>,
    ) -> Result<pb::MailServer, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageMail)?;
        let tenant = caller.tenant.id;
        let server = self.base.services().catalog.view().get::<MailServers>(&tenant)?;
        let delete = Command::Mail(tenant, MailCommand::DeleteServer);
        self.base.propose(&caller.principal, "", delete).await?;
        Ok(describe(server))
    }
}
