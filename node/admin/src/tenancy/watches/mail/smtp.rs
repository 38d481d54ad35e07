//! Connects to a mail server within a tenant's network policy, and classifies its failures.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use lakewright_catalog::records::{MailFault, MailSecurity, MailServer};
use lakewright_storage::network::{NetworkPolicy, Outbound};
use lettre::Message;
use lettre::message::Mailbox;
use lettre::transport::smtp::Error as SmtpError;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, TlsParameters};
use lettre::transport::smtp::extension::ClientId;
use tokio::time::timeout;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(20);
/// The longest time for which the outcome of a message is open.
pub(super) const SEND_TIMEOUT: Duration = Duration::from_secs(90);
const QUIT_TIMEOUT: Duration = Duration::from_secs(2);
/// RFC 4954: the server requires authentication.
const AUTHENTICATION_REQUIRED: u16 = 530;

/// All that is needed to send through a server.
pub(super) struct Account {
    pub server: MailServer,
    pub sender: Mailbox,
    pub password: String,
    pub reach: NetworkPolicy,
}

/// A connection that is encrypted and authenticated as its settings require.
pub(super) struct Connection(AsyncSmtpConnection);

impl Account {
    pub async fn connect(&self) -> Result<Connection, MailFault> {
        let opened = timeout(CONNECT_TIMEOUT, Box::pin(self.open())).await;
        opened.unwrap_or(Err(MailFault::Unreachable))
    }

    async fn open(&self) -> Result<Connection, MailFault> {
        let addresses = self.addresses().await?;
        let security = self.server.security;
        let hello = ClientId::Domain(self.sender.email.domain().to_owned());
        let tls = (security == MailSecurity::Tls).then(|| self.tls()).transpose()?;
        let mut connection =
            AsyncSmtpConnection::connect_tokio1(addresses.as_slice(), None, &hello, tls, None)
                .await
                .map_err(|e| self.fault_of_connecting(&e))?;
        if security == MailSecurity::StartTls {
            let upgraded = connection.starttls(self.tls()?, &hello).await;
            upgraded.map_err(|e| self.logged(&e, MailFault::Insecure))?;
        }
        if !self.server.username.is_empty() {
            let credentials = Credentials::new(self.server.username.clone(), self.password.clone());
            match connection.auth(DEFAULT_MECHANISMS, &credentials).await {
                Ok(_) => {}
                Err(e) if e.is_permanent() || e.is_client() => return Err(MailFault::Credentials),
                Err(e) => return Err(self.fault_of_connecting(&e)),
            }
        }
        Ok(Connection(connection))
    }

    /// Resolves the host once, so that only checked addresses are used.
    async fn addresses(&self) -> Result<Vec<SocketAddr>, MailFault> {
        let host = self.server.host.as_str();
        let resolved = tokio::net::lookup_host((host, self.server.port)).await;
        let resolved = resolved.map_err(|_| MailFault::Unreachable)?;
        let allowed = Vec::from_iter(resolved.filter(|address| self.reach.has(host, address.ip())));
        if allowed.is_empty() { Err(MailFault::PrivateAddress) } else { Ok(allowed) }
    }

    fn tls(&self) -> Result<TlsParameters, MailFault> {
        let mut builder = TlsParameters::builder(self.server.host.clone());
        let insecure = |e: SmtpError| self.logged(&e, MailFault::Insecure);
        if let Some(pem) = &Outbound::current().ca {
            let roots = Certificate::from_pem(pem.as_bytes()).map_err(insecure)?;
            builder = builder.add_root_certificate(roots);
        }
        builder.build().map_err(insecure)
    }

    fn fault_of_connecting(&self, e: &SmtpError) -> MailFault {
        // A failed handshake is reported as invalid data.
        let first: &dyn std::error::Error = e;
        let is_handshake = std::iter::successors(Some(first), |e| e.source())
            .filter_map(|cause| cause.downcast_ref::<io::Error>())
            .any(|cause| cause.kind() == io::ErrorKind::InvalidData);
        let otherwise = if is_handshake { MailFault::Insecure } else { MailFault::Unreachable };
        self.logged(e, fault_of_reply(e).unwrap_or(otherwise))
    }

    fn logged(&self, error: &SmtpError, fault: MailFault) -> MailFault {
        tracing::warn!(host = self.server.host, %error, "cannot connect to a mail server");
        fault
    }
}

fn fault_of_reply(e: &SmtpError) -> Option<MailFault> {
    Some(match u16::from(e.status()?) {
        AUTHENTICATION_REQUIRED => MailFault::Credentials,
        code if e.is_transient() => MailFault::Deferred(code),
        code => MailFault::Refused(code),
    })
}

impl Connection {
    /// Sends a message. After any fault except `Unconfirmed`, the server does not have it.
    pub async fn send(mut self, message: &Message) -> Result<(), MailFault> {
        let content = message.formatted();
        let sent = timeout(SEND_TIMEOUT, Box::pin(self.0.send(message.envelope(), &content))).await;
        match sent {
            Ok(Ok(_)) => {
                self.close().await;
                Ok(())
            }
            Ok(Err(e)) if e.is_client() => Err(MailFault::Unsupported),
            Ok(Err(e)) => Err(fault_of_reply(&e).unwrap_or(MailFault::Unconfirmed)),
            Err(_) => Err(MailFault::Unconfirmed),
        }
    }

    pub async fn close(mut self) {
        // Nothing depends on the reply.
        let _ = timeout(QUIT_TIMEOUT, self.0.quit()).await;
    }
}
