//! Stores mail servers and mailings, and lets only one node send each message. `records/mail.rs`
//! defines the terms.

use lakewright_proto::time::DAY_US;
use lakewright_proto::{Advise as _, ErrorCode, Step, TenantId};

use crate::Rejection;
use crate::command::{MailCommand, MailDelivery, MailStep, Reply};
use crate::keyspace::{Bookmarks, MailRequests, MailServers, Mailings, Secrets, Tenants, Users};
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<Reply, ApplyError>;

/// A change of the tenant's time zone moves an occurrence by less than this, and must not repeat it.
const ZONE_MARGIN_US: i64 = 2 * DAY_US;

pub(super) fn apply(tx: &mut Tx<'_>, tenant: TenantId, command: &MailCommand) -> Done {
    match command {
        MailCommand::SetServer(server, password) => {
            set_server(tx, tenant, server, password.as_ref())
        }
        MailCommand::DeleteServer => {
            tx.need::<MailServers>(&tenant, || "the mail server".to_owned())?;
            tx.remove::<MailServers>(&tenant);
            tx.remove::<Secrets>(&MailServer::secret_key(tenant));
            super::site::forget(tx, &Integration::Mail(tenant))?;
            Ok(Reply::Done)
        }
        MailCommand::Set(key, schedule, recipients) => set(tx, key, *schedule, recipients),
        MailCommand::Delete(key) => remove(tx, key).map(|()| Reply::Done),
        MailCommand::SendNow(key) => {
            let mut mailing = need(tx, key)?;
            match mailing.round.as_mut().filter(|round| round.is_open()) {
                Some(round) if round.retry_at == 0 => return Ok(Reply::Done),
                Some(round) => end_delay(round),
                None => mailing.round = Some(new_round(&mailing, tx.now)),
            }
            if next_request_at(tx, key)? > tx.now {
                return Rejection::TooManyMailRequests.refuse(&[&MailRequest::MAX_PER_DAY]);
            }
            count_request(tx, key)?;
            store(tx, key, &mailing)
        }
        MailCommand::Start(key, due) => {
            let mut mailing = need(tx, key)?;
            let is_busy = mailing.round.as_ref().is_some_and(MailRound::is_open);
            if is_busy || *due <= mailing.served_until {
                return Ok(Reply::Done);
            }
            // Occurrences are at least a week apart, so this one follows a change of the schedule.
            if due.saturating_sub(mailing.served_until) < DAY_US {
                count_request(tx, key)?;
            }
            // One round stands for all occurrences that were missed.
            mailing.served_until = tx.now.max(due.saturating_add(ZONE_MARGIN_US));
            mailing.round = Some(new_round(&mailing, tx.now));
            store(tx, key, &mailing)
        }
        MailCommand::Advance(delivery, step) => advance(tx, delivery, *step),
    }
}

fn need(tx: &mut Tx<'_>, key: &BookmarkKey) -> Result<Mailing, ApplyError> {
    tx.need::<Mailings>(key, || "the report's e-mail schedule".to_owned())
}

/// Returns the earliest time, from now on, at which a mailing's owner is below the limit.
fn next_request_at(tx: &Tx<'_>, key: &BookmarkKey) -> Result<i64, ApplyError> {
    let (tenant, owner, _) = key;
    let requests = tx.get::<MailRequests>(tenant)?.unwrap_or_default();
    let mut newest_first = requests.iter().rev().filter(|request| request.owner == *owner);
    let limiting = newest_first.nth(MailRequest::MAX_PER_DAY - 1);
    Ok(limiting.map_or(tx.now, |request| tx.now.max(request.at + DAY_US)))
}

/// The count outlasts a mailing, so that deleting it and scheduling it again gains nothing.
fn count_request(tx: &mut Tx<'_>, key: &BookmarkKey) -> Result<(), ApplyError> {
    let (tenant, owner, _) = key;
    let mut requests = tx.get::<MailRequests>(tenant)?.unwrap_or_default();
    requests.retain(|request| request.at > tx.now - DAY_US);
    requests.push(MailRequest { owner: *owner, at: tx.now });
    tx.put::<MailRequests>(tenant, &requests)?;
    Ok(())
}

fn new_round(mailing: &Mailing, now: i64) -> MailRound {
    let waiting = |recipient: &Recipient| (recipient.clone(), MailOutcome::Waiting);
    let deliveries = mailing.recipients.iter().map(waiting).collect();
    MailRound { started_at: now, deliveries, ..MailRound::default() }
}

fn end_delay(round: &mut MailRound) {
    round.retry_at = 0;
    round.delay = None;
}

fn set_server(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    server: &MailServer,
    password: Option<&SealedSecret>,
) -> Done {
    tx.need::<Tenants>(&tenant, || format!("tenant {tenant}"))?;
    tx.put::<MailServers>(&tenant, server)?;
    match password {
        Some(password) => tx.put::<Secrets>(&MailServer::secret_key(tenant), password)?,
        None => tx.remove::<Secrets>(&MailServer::secret_key(tenant)),
    }
    // The failures of the former settings do not delay the new ones.
    for (key, mut mailing) in tx.scan::<Mailings>(&tenant)? {
        if let Some(round) = mailing.round.as_mut().filter(|round| round.retry_at > 0) {
            end_delay(round);
            tx.put::<Mailings>(&key, &mailing)?;
        }
    }
    Ok(Reply::Done)
}

fn set(
    tx: &mut Tx<'_>,
    key: &BookmarkKey,
    schedule: MailSchedule,
    recipients: &[Recipient],
) -> Done {
    tx.need::<Bookmarks>(key, || "the saved item".to_owned())?;
    let old = tx.get::<Mailings>(key)?;
    if old.is_none() && tx.scan::<Mailings>(&key.0)?.len() >= Mailing::MAX_PER_TENANT {
        return Rejection::TooManyMailings.refuse(&[&Mailing::MAX_PER_TENANT]);
    }
    let same_schedule = old.as_ref().filter(|old| old.schedule == schedule);
    let served_until = match same_schedule {
        Some(old) => old.served_until,
        // Otherwise, moving a schedule to the next minute would avoid the limit.
        None => next_request_at(tx, key)?,
    };
    let mut round = old.and_then(|old| old.round);
    if let Some(round) = &mut round {
        round.deliveries.retain(|(recipient, _)| recipients.contains(recipient));
    }
    store(tx, key, &Mailing { schedule, recipients: recipients.to_vec(), served_until, round })
}

/// Writes nothing without a mailing, as a node of an earlier level does.
pub(super) fn remove(tx: &mut Tx<'_>, key: &BookmarkKey) -> Result<(), ApplyError> {
    if tx.get::<Mailings>(key)?.is_some() {
        tx.remove::<Mailings>(key);
        update_alert(tx, key)?;
    }
    Ok(())
}

fn advance(tx: &mut Tx<'_>, delivery: &MailDelivery, step: MailStep) -> Done {
    let changed = || refuse(ErrorCode::Conflict, "the delivery has changed".to_owned());
    let Some(mut mailing) = tx.get::<Mailings>(&delivery.key)? else { return changed() };
    let Some(round) = mailing.round.as_mut().filter(|round| round.started_at == delivery.round)
    else {
        return changed();
    };
    let expected = (delivery.recipient.clone(), delivery.outcome);
    let Some(at) = round.deliveries.iter().position(|stored| *stored == expected) else {
        return changed();
    };
    match step {
        MailStep::Become(outcome) => {
            round.deliveries[at].1 = outcome;
            if outcome == MailOutcome::Sent {
                round.attempts = 0;
                end_delay(round);
            }
        }
        MailStep::Delay(fault, retry_at) => {
            // The others go first, in case the fault is this recipient's alone.
            round.deliveries.remove(at);
            round.deliveries.push((expected.0, MailOutcome::Waiting));
            round.attempts = round.attempts.saturating_add(1);
            round.retry_at = retry_at.unwrap_or_default();
            round.delay = Some(fault);
            for (_, outcome) in &mut round.deliveries {
                if retry_at.is_none() && *outcome == MailOutcome::Waiting {
                    *outcome = MailOutcome::Failed(fault);
                }
            }
        }
    }
    store(tx, &delivery.key, &mailing)
}

fn store(tx: &mut Tx<'_>, key: &BookmarkKey, mailing: &Mailing) -> Done {
    tx.put::<Mailings>(key, mailing)?;
    update_alert(tx, key)?;
    Ok(Reply::Done)
}

/// Keeps one alert open for an owner while any of their mailings has a fault. It names no report,
/// because a title may contain data.
fn update_alert(tx: &mut Tx<'_>, key: &BookmarkKey) -> Result<(), ApplyError> {
    let Some(owner) = tx.get::<Users>(&(key.0, key.1))? else { return Ok(()) };
    let mailings = tx.scan::<Mailings>(&(key.0, key.1))?;
    let rounds = Vec::from_iter(mailings.into_iter().filter_map(|(_, mailing)| mailing.round));
    let email = owner.email.as_str();
    let alert = match rounds.iter().find_map(MailRound::fault) {
        Some(fault) => {
            let message = format!("a report that {email} sends by e-mail was not sent: {fault}");
            let message = message.advise("; `{}` shows the details", [Step::ListMailings]);
            Alert::new(key.0, MAIL_FAILED, email, message)
        }
        None if rounds.iter().any(MailRound::is_open) => return Ok(()),
        None => {
            let message = format!("no report that {email} sends by e-mail fails any longer");
            Alert::new(key.0, MAIL_RESTORED, email, message)
        }
    };
    super::alerts::raise(tx, &alert).map(drop)
}
