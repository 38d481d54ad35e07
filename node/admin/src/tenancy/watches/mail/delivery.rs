//! Starts the rounds that are due, and sends their messages at most once.
//!
//! A node claims a delivery in the catalog just before it hands the message to the server. Only a
//! message that the server has certainly not accepted is sent again.

use std::time::Duration;

use lakewright_actors::alerts::webhooks::next_attempt;
use lakewright_actors::services::in_progress::Work;
use lakewright_actors::services::jobs::after;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, MailCommand, MailDelivery, MailStep};
use lakewright_catalog::keyspace::{Mailings, Tenants};
use lakewright_catalog::records::{BookmarkKey, MailFault, MailOutcome, Mailing};
use lakewright_proto::{Error, ErrorCode, TenantId, UserId, boxed};
use lakewright_reports::task::{Done, Outcome};
use lakewright_reports::workbook::Export;
use lakewright_storage::clock::cluster_us;
use lettre::Message;
use sha2::{Digest as _, Sha256};

use super::context::{Directory, MailedReport, zone};
use super::message::Letter;
use super::smtp::{Account, SEND_TIMEOUT};
use super::{MailingHandler, schedule, server};
use crate::access::not_found;
use crate::answers::{Answers, Subject};

/// The protocol in the access log.
const PROTOCOL: &str = "mail";
/// After this long, the node that claimed a delivery will not record its outcome.
const CLAIM_LIFETIME: Duration = SEND_TIMEOUT.saturating_add(Duration::from_secs(30));
/// The delay after a failure of the catalog.
const RETRY_DELAY: Duration = Duration::from_secs(10);

/// Why a delivery has not been sent.
enum Stop {
    Fault(MailFault),
    /// The cluster has failed, or another node has the delivery.
    Error(Error),
}

impl From<MailFault> for Stop {
    fn from(fault: MailFault) -> Self {
        Self::Fault(fault)
    }
}

impl From<Error> for Stop {
    fn from(e: Error) -> Self {
        Self::Error(e)
    }
}

/// Takes one step of each of a tenant's mailings, and returns when the next is due. A step changes
/// the tenant, so the job then runs again.
#[boxed]
pub(crate) async fn serve(
    handler: &MailingHandler,
    tenant: TenantId,
) -> Result<Option<i64>, Error> {
    let mailings = handler.base.services().catalog.view().scan::<Mailings>(&tenant)?;
    let mut times = Vec::new();
    for (key, _) in mailings {
        // It may have changed while the others were sent.
        let mailing = handler.base.services().catalog.view().get::<Mailings>(&key)?;
        let Some(mailing) = mailing else { continue };
        match Box::pin(Courier { handler: handler.clone(), key, mailing }.step()).await {
            Ok(time) => times.extend(time),
            Err(e) => {
                tracing::warn!(%tenant, code = ?e.code, "cannot serve a mailing; will retry");
                times.push(after(cluster_us(), RETRY_DELAY));
            }
        }
    }
    Ok(times.into_iter().min())
}

/// Serves one mailing.
struct Courier {
    handler: MailingHandler,
    key: BookmarkKey,
    mailing: Mailing,
}

impl Courier {
    async fn step(self) -> Result<Option<i64>, Error> {
        let now = cluster_us();
        let Some(round) = self.mailing.round.as_ref().filter(|round| round.is_open()) else {
            let due = schedule::next_at(&self.mailing, &zone(&self.handler.base, self.key.0)?)?;
            if let Some(due) = due.filter(|due| *due <= now) {
                self.propose(MailCommand::Start(self.key.clone(), due)).await?;
            }
            return Ok(due);
        };
        let mut next = None;
        for (recipient, outcome) in &round.deliveries {
            let due = match outcome {
                MailOutcome::Waiting => round.retry_at,
                MailOutcome::Sending(claimed_at) => after(*claimed_at, CLAIM_LIFETIME),
                MailOutcome::Sent | MailOutcome::Failed(_) => continue,
            };
            if due <= now {
                let delivery = MailDelivery {
                    key: self.key.clone(),
                    round: round.started_at,
                    recipient: recipient.clone(),
                    outcome: *outcome,
                };
                let attempts = round.attempts;
                return self.settle_detached(delivery, attempts).await.map(|()| Some(now));
            }
            next = Some(next.map_or(due, |next: i64| next.min(due)));
        }
        Ok(next)
    }

    /// A stopping node cancels its jobs but waits for this task, so that it leaves no claim open.
    async fn settle_detached(self, delivery: MailDelivery, attempts: u32) -> Result<(), Error> {
        let busy = self.handler.base.services().in_progress.begin(Work::Request);
        let task = tokio::spawn(Box::pin(async move {
            let settled = self.settle(delivery, attempts).await;
            drop(busy);
            settled
        }));
        task.await
            .map_err(|e| Error::new(ErrorCode::Internal, format!("a delivery failed: {e}")))?
    }

    /// Attempts a delivery, and records what became of it.
    async fn settle(&self, mut delivery: MailDelivery, attempts: u32) -> Result<(), Error> {
        let result = match delivery.outcome {
            MailOutcome::Waiting => Box::pin(self.send(&mut delivery)).await,
            _ => Err(MailFault::Unconfirmed.into()),
        };
        let step = match result {
            Ok(()) => MailStep::Become(MailOutcome::Sent),
            Err(Stop::Error(e)) => return Err(e),
            Err(Stop::Fault(fault)) if is_worth_retrying(fault) => {
                let salt = delivery.round as u64;
                let retry_at = next_attempt(attempts, cluster_us(), salt, Duration::ZERO);
                MailStep::Delay(fault, retry_at)
            }
            Err(Stop::Fault(fault)) => MailStep::Become(MailOutcome::Failed(fault)),
        };
        self.propose(MailCommand::Advance(delivery, step)).await
    }

    async fn send(&self, delivery: &mut MailDelivery) -> Result<(), Stop> {
        let tenant = self.handler.base.services().catalog.view().get::<Tenants>(&self.key.0);
        let tenant = tenant.map_err(Error::from)?.ok_or_else(|| not_found("the tenant"))?;
        let account = server::account(&self.handler.mail_server, &tenant)??;
        let message = Box::pin(self.write(&account, delivery)).await?;
        let connection = account.connect().await?;
        let claim = MailOutcome::Sending(cluster_us());
        self.propose(MailCommand::Advance(delivery.clone(), MailStep::Become(claim))).await?;
        delivery.outcome = claim;
        Ok(connection.send(&message).await?)
    }

    async fn write(&self, account: &Account, delivery: &MailDelivery) -> Result<Message, Stop> {
        let directory = Directory::read(&self.handler.base, self.key.0)?;
        let owner = directory.owner(&self.key)?;
        let addressee = directory.addressee(&delivery.recipient, &account.server)?;
        let report = MailedReport::of(&self.handler.base, &self.key)?;
        if report.id.is_empty() {
            return Err(MailFault::ReportGone.into());
        }
        let reader = addressee.user.unwrap_or(owner.id);
        let export = match self.export(reader, &report).await {
            // Such a failure can depend on rows that the owner may not read, so only the reader
            // learns of it.
            Err(MailFault::CannotAnswer) if reader != owner.id => None,
            export => Some(export?),
        };
        let console = &account.server.console_url;
        let has_link = addressee.user.is_some() && !console.is_empty();
        let digest = Sha256::digest(format!("{} {}", self.key.2, addressee.address));
        let letter = Letter {
            sender: account.sender.clone(),
            recipient: addressee.address.parse().map_err(|_| MailFault::Unsupported)?,
            owner: owner.email.clone(),
            is_personal: reader != owner.id,
            id: format!("{}.{}", delivery.round, hex::encode(&digest[..8])),
            schedule: schedule::in_words(
                self.mailing.schedule,
                &zone(&self.handler.base, self.key.0)?,
            ),
            link: has_link.then(|| format!("{console}/reports/{}", report.id)),
            title: report.title,
        };
        Ok(letter.write(export).map_err(|_| MailFault::CannotAnswer)?)
    }

    async fn export(&self, reader: UserId, report: &MailedReport) -> Result<Export, MailFault> {
        let fault_of = |e: Error| match e.code {
            ErrorCode::Unavailable => MailFault::DataUnavailable,
            ErrorCode::PermissionDenied | ErrorCode::Unauthenticated => MailFault::NoAccess,
            _ => MailFault::CannotAnswer,
        };
        let answers = Answers::of_owner(&self.handler.reports, self.key.0, reader, PROTOCOL)
            .map_err(fault_of)?;
        let subject = Subject::Report(report.id.clone());
        let selection = pb::ReportSelection::default();
        let export = Box::pin(answers.export(&subject, &selection)).await.map_err(fault_of)?;
        let is_hidden = |done: &Done| matches!(done.outcome, Outcome::Withheld | Outcome::Masked);
        if export.done.iter().all(is_hidden) {
            Err(MailFault::NoAccess)
        } else if export.done.iter().all(|done| done.answer().is_none()) {
            Err(MailFault::CannotAnswer)
        } else {
            Ok(export)
        }
    }

    async fn propose(&self, command: MailCommand) -> Result<(), Error> {
        self.handler
            .base
            .services()
            .catalog
            .propose("node", Command::Mail(self.key.0, command))
            .await?;
        Ok(())
    }
}

/// Returns whether a fault can end within the day of retries, perhaps with an administrator's help.
fn is_worth_retrying(fault: MailFault) -> bool {
    use MailFault::{Credentials, Insecure, NotSetUp, Paused, PrivateAddress};
    fault.is_outage()
        || matches!(fault, NotSetUp | Paused | PrivateAddress | Insecure | Credentials)
}
