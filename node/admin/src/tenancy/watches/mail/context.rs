//! What the calls and the job both need to know about a mailing: its report, its time zone and who
//! its recipients are now.

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Bookmarks, Users};
use lakewright_catalog::records::{BookmarkKey, MailFault, MailServer, Recipient, Status, User};
use lakewright_metrics::report::Saved;
use lakewright_proto::{Error, TenantId, UserId, invalid};
use lakewright_server::auth::{Action, allowed};

use super::server::parse_address;
use crate::base::Base;
use crate::tenancy::bookmarks::id_of;
use crate::tenancy::reports::of_pack;

const MAX_RECIPIENTS: usize = 50;

pub(super) fn zone(base: &Base, tenant: TenantId) -> Result<String, Error> {
    Ok(base.engine().session(tenant, None)?.definitions()?.calendar.zone.clone())
}

/// Returns whether the saved item at an address can have a mailing.
pub(crate) fn is_report(address: &str) -> bool {
    matches!(Saved::parse(address), Ok(Some(Saved::Own(_) | Saved::OfPack(_))))
}

/// The report of a mailing.
pub(super) struct MailedReport {
    /// Empty if the report no longer exists.
    pub id: String,
    pub title: String,
}

impl MailedReport {
    pub fn of(base: &Base, key: &BookmarkKey) -> Result<Self, Error> {
        let bookmark = base.services().catalog.view().get::<Bookmarks>(key)?;
        let (name, address) = bookmark.map(|saved| (saved.name, saved.address)).unwrap_or_default();
        let existing = match Saved::parse(&address) {
            Ok(Some(Saved::Own(report))) => Some((id_of(key), report)),
            Ok(Some(Saved::OfPack(id))) => {
                let report = of_pack(&base.engine().session(key.0, None)?, &id)?;
                report.map(|report| (id, report))
            }
            _ => None,
        };
        Ok(match existing {
            Some((id, report)) => Self { id, title: report.title.clone() },
            None => Self { id: String::new(), title: name },
        })
    }
}

/// Where a delivery goes, and with whose rights it is computed.
pub(super) struct Addressee {
    pub address: String,
    /// `None` for an outside recipient, who gets what the owner may read.
    pub user: Option<UserId>,
}

/// A tenant's users, by which addresses are resolved.
pub(crate) struct Directory(Vec<User>);

impl Directory {
    pub fn read(base: &Base, tenant: TenantId) -> Result<Self, Error> {
        let users = base.services().catalog.view().scan::<Users>(&tenant)?;
        Ok(Self(users.into_iter().map(|(_, user)| user).collect()))
    }

    pub(super) fn user(&self, id: UserId) -> Option<&User> {
        self.0.iter().find(|user| user.id == id)
    }

    fn user_at(&self, address: &str) -> Option<&User> {
        self.0.iter().find(|user| user.email.to_lowercase() == address)
    }

    /// Returns `None` for a deleted user.
    pub fn address(&self, recipient: &Recipient) -> Option<String> {
        match recipient {
            Recipient::User(id) => self.user(*id).map(|user| user.email.to_lowercase()),
            Recipient::Outside(address) => Some(address.clone()),
        }
    }

    /// Reads a list of addresses, without checking that they may receive reports.
    pub fn recipients(&self, addresses: &[String]) -> Result<Vec<Recipient>, Error> {
        if !(1..=MAX_RECIPIENTS).contains(&addresses.len()) {
            return Err(invalid(format!("enter 1 to {MAX_RECIPIENTS} recipients")));
        }
        let mut recipients = Vec::new();
        for address in addresses {
            let address = parse_address(address)?.to_string();
            let user = self.user_at(&address).map(|user| Recipient::User(user.id));
            let recipient = user.unwrap_or(Recipient::Outside(address));
            if !recipients.contains(&recipient) {
                recipients.push(recipient);
            }
        }
        Ok(recipients)
    }

    /// Fails unless a mailing's owner can still sign in and query.
    pub(super) fn owner(&self, key: &BookmarkKey) -> Result<&User, MailFault> {
        let is_able = |user: &&User| user.status == Status::Active && can_query(user);
        self.user(key.1).filter(is_able).ok_or(MailFault::OwnerInactive)
    }

    /// Fails unless a recipient may receive reports. An address that has become a user's is treated
    /// as that user's.
    pub(super) fn addressee(
        &self,
        recipient: &Recipient,
        server: &MailServer,
    ) -> Result<Addressee, MailFault> {
        let user = match recipient {
            Recipient::User(id) => self.user(*id).ok_or(MailFault::RecipientInactive)?,
            Recipient::Outside(address) => match self.user_at(address) {
                Some(user) => user,
                None if server.admits(address) => {
                    return Ok(Addressee { address: address.clone(), user: None });
                }
                None => return Err(MailFault::NotListed),
            },
        };
        if user.status != Status::Active {
            Err(MailFault::RecipientInactive)
        } else if !can_query(user) {
            Err(MailFault::NoAccess)
        } else {
            Ok(Addressee { address: user.email.clone(), user: Some(user.id) })
        }
    }
}

fn can_query(user: &User) -> bool {
    user.roles.iter().any(|role| allowed(*role, Action::RunQueries))
}
