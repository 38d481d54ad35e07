//! A tenant's mail server, and the reports that are sent through it.
//!
//! A **mailing** is the part of a report's watch that goes by e-mail. Each of its occurrences is a
//! **round**, which has one **delivery** for each recipient. No record holds a figure.

use std::fmt;

use lakewright_proto::{ConnectorId, TenantId, UserId};
use serde::{Deserialize, Serialize};

/// Alert kind: a mailing of the user in its subject has not reached a recipient.
pub const MAIL_FAILED: &str = "mail_failed";
/// Alert kind: that user's mailings work again, or were removed.
pub const MAIL_RESTORED: &str = "mail_restored";

/// How the connection to a mail server is encrypted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MailSecurity {
    /// After the server's greeting. A server that does not offer it is refused.
    #[default]
    StartTls,
    /// From the start.
    Tls,
    /// Not at all, which only a server on the node's own machine may be.
    None,
}

/// An SMTP server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailServer {
    /// Its name or address.
    pub host: String,
    /// Its port.
    pub port: u16,
    /// The encryption.
    pub security: MailSecurity,
    /// Empty if the server needs no authentication.
    pub username: String,
    /// The `From` header.
    pub sender: String,
    /// The origin of the links in messages. Empty for no links.
    pub console_url: String,
    /// The addresses and domains, in lower case, that may receive reports without being users.
    pub outside_recipients: Vec<String>,
}

impl MailServer {
    /// Returns the key of the password, which is stored and rotated like a connector's.
    pub fn secret_key(tenant: TenantId) -> (TenantId, ConnectorId, String) {
        (tenant, ConnectorId(uuid::Uuid::nil()), "smtp".to_owned())
    }

    /// Returns whether an address in lower case may receive reports without being a user's.
    pub fn admits(&self, address: &str) -> bool {
        let domain = address.rsplit_once('@').map_or("", |(_, domain)| domain);
        self.outside_recipients.iter().any(|entry| entry == address || entry == domain)
    }
}

/// The day on which a report is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MailDay {
    /// From 1 for Monday to 7.
    OfWeek(u8),
    /// From 1 to 28.
    OfMonth(u8),
    /// The last of each month.
    EndOfMonth,
}

/// When a report is sent, in the time zone of the tenant's calendar.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailSchedule {
    /// The day.
    pub day: MailDay,
    /// From 0 to 23.
    pub hour: u8,
    /// From 0 to 59.
    pub minute: u8,
}

/// Who receives a report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Recipient {
    /// A user, with whose rights their copy is computed.
    User(UserId),
    /// An address in lower case that no user had when it was added.
    Outside(String),
}

/// The schedule and recipients of a saved report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mailing {
    /// When it is sent.
    pub schedule: MailSchedule,
    /// To whom.
    pub recipients: Vec<Recipient>,
    /// The occurrences up to this time, in microseconds since 1970, need no further round.
    pub served_until: i64,
    /// The latest round.
    pub round: Option<MailRound>,
}

impl Mailing {
    /// The most that one tenant can have.
    pub const MAX_PER_TENANT: usize = 100;
}

/// A round that its owner caused: on request, or by a schedule that was set less than a day before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailRequest {
    /// The mailing's owner.
    pub owner: UserId,
    /// Microseconds since 1970.
    pub at: i64,
}

impl MailRequest {
    /// The most for one owner's mailings in 24 hours.
    pub const MAX_PER_DAY: usize = 20;
}

/// One sending of a report to all of its recipients.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailRound {
    /// Microseconds since 1970. It also identifies the round.
    pub started_at: i64,
    /// In the order in which they are attempted.
    pub deliveries: Vec<(Recipient, MailOutcome)>,
    /// The failed attempts since the last message was accepted.
    pub attempts: u32,
    /// The earliest time of the next attempt, or 0.
    pub retry_at: i64,
    /// Why the last of these attempts failed.
    pub delay: Option<MailFault>,
}

impl MailRound {
    /// The attempts after which an outage is reported.
    const QUIET_ATTEMPTS: u32 = 3;

    /// Returns whether a delivery has yet to end.
    pub fn is_open(&self) -> bool {
        let mut outcomes = self.deliveries.iter().map(|(_, outcome)| outcome);
        outcomes.any(|outcome| matches!(outcome, MailOutcome::Waiting | MailOutcome::Sending(_)))
    }

    /// Returns a fault that needs a person, if there is one.
    pub fn fault(&self) -> Option<MailFault> {
        let is_lasting =
            |fault: &MailFault| self.attempts >= Self::QUIET_ATTEMPTS || !fault.is_outage();
        let failure = self.deliveries.iter().find_map(|(_, outcome)| match outcome {
            MailOutcome::Failed(fault) => Some(*fault),
            _ => None,
        });
        failure.or(self.delay.filter(|fault| self.is_open() && is_lasting(fault)))
    }
}

/// The state of a delivery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MailOutcome {
    /// The server has certainly not accepted the message.
    Waiting,
    /// A node claimed the delivery at this time, so no other may send it.
    Sending(i64),
    /// The server has accepted the message.
    Sent,
    /// It is not attempted again.
    Failed(MailFault),
}

/// Why a message was not sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MailFault {
    /// The tenant has no mail server.
    NotSetUp,
    /// The lake is a copy, whose original sends the same messages.
    Paused,
    /// The network policy forbids the server's address.
    PrivateAddress,
    /// There is no connection.
    Unreachable,
    /// The connection cannot be encrypted.
    Insecure,
    /// The server does not accept the user name and password.
    Credentials,
    /// The server replied with this code, from 400 to 499.
    Deferred(u16),
    /// The server replied with this code, from 500 to 599.
    Refused(u16),
    /// The server lacks an extension that the address needs.
    Unsupported,
    /// The connection or the node ended before the server's reply was recorded.
    Unconfirmed,
    /// The mailing's owner can no longer sign in or query.
    OwnerInactive,
    /// The recipient is suspended or deleted.
    RecipientInactive,
    /// The reader may read no block of the report.
    NoAccess,
    /// The address is not a user's, and the server's settings do not list it.
    NotListed,
    /// The report was removed from its pack, or replaced by a question.
    ReportGone,
    /// The data is temporarily unavailable.
    DataUnavailable,
    /// The report fails for its owner.
    CannotAnswer,
}

impl MailFault {
    /// Returns whether it can end without anyone's help.
    pub fn is_outage(self) -> bool {
        matches!(self, Self::Unreachable | Self::Deferred(_) | Self::DataUnavailable)
    }
}

impl fmt::Display for MailFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NotSetUp => "no mail server is set up",
            Self::Paused => "e-mail is paused, because this lake is a copy",
            Self::PrivateAddress => {
                "the mail server has a private address, which whoever runs the nodes must allow"
            }
            Self::Unreachable => "the mail server cannot be reached at its host and port",
            Self::Insecure => {
                "the mail server does not offer the chosen encryption with a trusted certificate"
            }
            Self::Credentials => "the mail server does not accept the user name and password",
            Self::Deferred(code) => {
                return write!(f, "the mail server deferred the message (reply {code})");
            }
            Self::Refused(code) => {
                return write!(
                    f,
                    "the mail server refused the message or an address (reply {code})"
                );
            }
            Self::Unsupported => "the mail server accepts only ASCII addresses",
            Self::Unconfirmed => {
                "the mail server did not confirm the message, which may still have arrived"
            }
            Self::OwnerInactive => "its owner is suspended or can no longer query",
            Self::RecipientInactive => "the recipient is suspended or deleted",
            Self::NoAccess => "the recipient has no access to the report's data",
            Self::NotListed => {
                "the address is not a user's, and no administrator has allowed it as an outside \
                 recipient"
            }
            Self::ReportGone => "the report no longer exists",
            Self::DataUnavailable => "the report's data is unavailable",
            Self::CannotAnswer => "the report cannot be computed; its page shows why",
        })
    }
}
