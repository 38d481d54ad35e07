//! Commands that change a tenant's mail server and mailings. `records/mail.rs` defines the terms.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::records::{
    BookmarkKey, MailFault, MailOutcome, MailSchedule, MailServer, Recipient, SealedSecret,
};

/// A change to how reports are sent by e-mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MailCommand {
    /// Stores the server and its password.
    SetServer(MailServer, Option<SealedSecret>),
    /// Deletes both.
    DeleteServer,
    /// Stores a mailing, and keeps its progress.
    Set(BookmarkKey, MailSchedule, Vec<Recipient>),
    /// Deletes a mailing.
    Delete(BookmarkKey),
    /// Starts a round outside the schedule, or ends the delay of the open one.
    SendNow(BookmarkKey),
    /// Starts the round of the occurrence at this time, unless it has had one.
    Start(BookmarkKey, i64),
    /// Advances a delivery, or fails with `Conflict` if another node has.
    Advance(MailDelivery, MailStep),
}

/// A delivery, as a node has read it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailDelivery {
    /// The mailing.
    pub key: BookmarkKey,
    /// When its round started.
    pub round: i64,
    /// The recipient.
    pub recipient: Recipient,
    /// Its state.
    pub outcome: MailOutcome,
}

/// What becomes of a delivery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MailStep {
    /// It takes this state.
    Become(MailOutcome),
    /// The round waits until this time. Without one, all of its waiting deliveries fail.
    Delay(MailFault, Option<i64>),
}

impl MailCommand {
    pub(super) fn is_audited(&self) -> bool {
        !matches!(self, Self::Start(..) | Self::Advance(..))
    }
}

/// It omits a report's title, which may contain data, and its key, which opens it.
impl fmt::Display for MailCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SetServer(server, _) => {
                write!(f, "set the mail server to {}:{}", server.host, server.port)?;
                match server.outside_recipients.join(", ").as_str() {
                    "" => Ok(()),
                    listed => write!(f, ", and allow reports to go to {listed}"),
                }
            }
            Self::DeleteServer => write!(f, "remove the mail server"),
            Self::Set(_, _, recipients) => {
                let names = recipients.iter().map(|recipient| match recipient {
                    Recipient::User(user) => format!("user {user}"),
                    Recipient::Outside(address) => address.clone(),
                });
                write!(f, "schedule a report by e-mail to {}", Vec::from_iter(names).join(", "))
            }
            Self::Delete(_) => write!(f, "stop sending a report by e-mail"),
            Self::SendNow(_) => write!(f, "send a report by e-mail now"),
            Self::Start(..) | Self::Advance(..) => write!(f, "record the progress of a mailing"),
        }
    }
}
