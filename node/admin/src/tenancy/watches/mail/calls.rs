//! Handles the calls on mailings.

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, MailCommand, Resource, Tagged as _};
use lakewright_catalog::keyspace::{MailServers, Mailings, Watches};
use lakewright_catalog::records::{
    Bookmark, BookmarkKey, Integration, MailFault, MailOutcome, MailRound, MailServer, Mailing,
    Recipient,
};
use lakewright_metrics::report::Saved;
use lakewright_proto::{Error, TenantId, invalid, pages};
use lakewright_server::auth::Action;
use tonic::Request;

use super::context::{Directory, MailedReport, is_report, zone};
use super::server::refusal;
use super::{MailingHandler, schedule};
use crate::access::{Caller, not_found};
use crate::convert::time;
use crate::pages::page;
use crate::tenancy::bookmarks::id_of;

/// Describes a tenant's mailings.
struct Describer<'a> {
    handler: &'a MailingHandler,
    directory: Directory,
    zone: String,
    server: Option<MailServer>,
    is_paused: bool,
}

impl<'a> Describer<'a> {
    fn new(handler: &'a MailingHandler, tenant: TenantId) -> Result<Self, Error> {
        let catalog = &handler.base.services().catalog;
        let server = catalog.view().get::<MailServers>(&tenant)?;
        let is_paused = catalog.view().site()?.pauses(&Integration::Mail(tenant));
        let directory = Directory::read(&handler.base, tenant)?;
        Ok(Self { handler, directory, zone: zone(&handler.base, tenant)?, server, is_paused })
    }

    fn mailing(&self, key: &BookmarkKey, mailing: &Mailing) -> Result<pb::Mailing, Error> {
        let report = MailedReport::of(&self.handler.base, key)?;
        let addresses =
            mailing.recipients.iter().filter_map(|recipient| self.directory.address(recipient));
        Ok(pb::Mailing {
            id: id_of(key),
            problem: self.problem(key, mailing, &report).unwrap_or_default(),
            report: report.id,
            title: report.title,
            owner: self.directory.user(key.1).map(|user| user.email.clone()).unwrap_or_default(),
            schedule: Some(schedule::message(mailing.schedule)),
            schedule_text: schedule::in_words(mailing.schedule, &self.zone),
            recipients: addresses.collect(),
            next_at: schedule::next_at(mailing, &self.zone)?.map(time),
            last_at: mailing.round.as_ref().map(|round| time(round.started_at)),
            results: mailing.round.as_ref().map(|round| self.results(round)).unwrap_or_default(),
            etag: mailing.etag(),
        })
    }

    fn problem(
        &self,
        key: &BookmarkKey,
        mailing: &Mailing,
        report: &MailedReport,
    ) -> Option<String> {
        let fault = match (&self.server, self.directory.owner(key)) {
            (None, _) => MailFault::NotSetUp,
            _ if self.is_paused => MailFault::Paused,
            _ if report.id.is_empty() => MailFault::ReportGone,
            (_, Err(fault)) => fault,
            (Some(server), Ok(_)) => return self.refused_recipient(&mailing.recipients, server),
        };
        Some(fault.to_string())
    }

    fn refused_recipient(&self, recipients: &[Recipient], server: &MailServer) -> Option<String> {
        recipients.iter().find_map(|recipient| {
            let fault = self.directory.addressee(recipient, server).err()?;
            Some(format!("{} cannot receive the report: {fault}", self.name(recipient)))
        })
    }

    fn name(&self, recipient: &Recipient) -> String {
        self.directory.address(recipient).unwrap_or_else(|| "a deleted user".to_owned())
    }

    fn results(&self, round: &MailRound) -> Vec<pb::MailResult> {
        let result = |(recipient, outcome): &(Recipient, MailOutcome)| {
            let (state, fault) = match outcome {
                MailOutcome::Waiting | MailOutcome::Sending(_) => ("queued", round.delay),
                MailOutcome::Sent => ("sent", None),
                MailOutcome::Failed(fault) => ("failed", Some(*fault)),
            };
            pb::MailResult {
                recipient: self.name(recipient),
                state: state.to_owned(),
                reason: fault.map(|fault| fault.to_string()).unwrap_or_default(),
            }
        };
        let mut results = Vec::from_iter(round.deliveries.iter().map(result));
        results.sort_by(|a, b| a.recipient.cmp(&b.recipient));
        results
    }
}

impl MailingHandler {
    pub(crate) async fn set_mailing(
        &self,
        request: Request<pb::SetMailingRequest>,
    ) -> Result<pb::Mailing, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::RunQueries)?;
        let r = request.into_inner();
        let watched = self.watches.watched(&caller, &r.report)?;
        if !is_report(&watched.bookmark.address) {
            return Err(invalid("only a report can be sent by e-mail; add the question to one"));
        }
        let schedule = schedule::parse(&r.schedule.unwrap_or_default())?;
        let describer = Describer::new(self, caller.tenant.id)?;
        let server = describer.server.as_ref().ok_or_else(|| refusal(MailFault::NotSetUp))?;
        let recipients = describer.directory.recipients(&r.recipients)?;
        // A recipient who is suspended for a while need not be removed.
        let old = self.base.services().catalog.view().get::<Mailings>(&watched.key)?;
        let mut added = recipients.clone();
        added
            .retain(|recipient| old.as_ref().is_none_or(|old| !old.recipients.contains(recipient)));
        if let Some(problem) = describer.refused_recipient(&added, server) {
            return Err(invalid(problem));
        }
        let key = watched.key;
        if watched.is_reference {
            let save = Command::SetBookmark(key.clone(), Some(watched.bookmark));
            self.base.propose(&caller.principal, "", save).await?;
        }
        let set = Command::Mail(key.0, MailCommand::Set(key.clone(), schedule, recipients));
        let expected = Resource::Mailing(key.clone()).at(&r.etag);
        self.base.propose_if(&caller.principal, "", expected, set).await?;
        self.describe(&key)
    }

    pub(crate) async fn list_mailings(
        &self,
        request: Request<pb::ListMailingsRequest>,
    ) -> Result<pb::ListMailingsResponse, Error> {
        let r = request.get_ref();
        let caller = self.base.caller(&request, &r.tenant, permission(r.any_owner))?;
        let describer = Describer::new(self, caller.tenant.id)?;
        let mut stored = self.base.services().catalog.view().scan::<Mailings>(&caller.tenant.id)?;
        stored.retain(|(key, _)| r.any_owner || key.1 == caller.principal.user_id);
        let described = stored.iter().map(|(key, mailing)| describer.mailing(key, mailing));
        let mut described = described.collect::<Result<Vec<_>, _>>()?;
        let sort_key = |mailing: &pb::Mailing| pages::key(&[&mailing.title, &mailing.id]);
        described.sort_by_cached_key(sort_key);
        let (mailings, next_page_token) = page(described, r.page_size, &r.page_token, sort_key)?;
        let has_server = describer.server.is_some();
        Ok(pb::ListMailingsResponse { mailings, next_page_token, has_server, zone: describer.zone })
    }

    pub(crate) async fn send_mailing(
        &self,
        request: Request<pb::MailingRequest>,
    ) -> Result<pb::Mailing, Error> {
        let (caller, key, _) = self.named(&request)?;
        if self.base.services().catalog.view().get::<MailServers>(&key.0)?.is_none() {
            return Err(refusal(MailFault::NotSetUp));
        }
        let send = Command::Mail(key.0, MailCommand::SendNow(key.clone()));
        self.base.propose(&caller.principal, "", send).await?;
        self.describe(&key)
    }

    pub(crate) async fn delete_mailing(
        &self,
        request: Request<pb::MailingRequest>,
    ) -> Result<pb::Mailing, Error> {
        let (caller, key, bookmark) = self.named(&request)?;
        let deleted = self.describe(&key)?;
        let is_watched = self.base.services().catalog.view().get::<Watches>(&key)?.is_some();
        let is_reference = matches!(Saved::parse(&bookmark.address), Ok(Some(Saved::OfPack(_))));
        let delete = Command::Mail(key.0, MailCommand::Delete(key.clone()));
        self.base.propose(&caller.principal, "", delete).await?;
        if is_reference && !is_watched {
            self.base.propose(&caller.principal, "", Command::SetBookmark(key, None)).await?;
        }
        Ok(deleted)
    }

    /// Returns the caller, and the saved item that a request names.
    fn named(
        &self,
        request: &Request<pb::MailingRequest>,
    ) -> Result<(Caller, BookmarkKey, Bookmark), Error> {
        let r = request.get_ref();
        let caller = self.base.caller(request, &r.tenant, permission(r.any_owner))?;
        if r.any_owner {
            let (key, bookmark) = self.base.bookmark(caller.tenant.id, &r.id)?;
            return Ok((caller, key, bookmark));
        }
        let watched = self.watches.watched(&caller, &r.id)?;
        Ok((caller, watched.key, watched.bookmark))
    }

    fn describe(&self, key: &BookmarkKey) -> Result<pb::Mailing, Error> {
        let mailing = self.base.services().catalog.view().get::<Mailings>(key)?;
        let mailing = mailing.ok_or_else(|| not_found("the report's e-mail schedule"))?;
        Describer::new(self, key.0)?.mailing(key, &mailing)
    }
}

fn permission(is_for_any_owner: bool) -> Action {
    if is_for_any_owner { Action::ManageMail } else { Action::RunQueries }
}
