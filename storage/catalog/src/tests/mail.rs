//! The rounds of mailings, and their frozen samples.

use lakewright_proto::{ErrorCode, UserId};

use super::compat_samples::{command, space};
use super::world::*;
use crate::Read as _;
use crate::command::{Command, MailCommand, MailDelivery, MailStep, SiteCommand};
use crate::keyspace::{Conditions, MailRequests, MailServers, Mailings};
use crate::records::*;

const SCHEDULE: MailSchedule = MailSchedule { day: MailDay::OfWeek(1), hour: 8, minute: 0 };

fn owner() -> UserId {
    UserId(uuid::Uuid::from_u128(0x3a11))
}

fn key() -> BookmarkKey {
    (tenant(), owner(), "r".to_owned())
}

fn outside(name: &str) -> Recipient {
    Recipient::Outside(format!("{name}@example.com"))
}

fn mail(change: MailCommand) -> Command {
    Command::Mail(tenant(), change)
}

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let server = MailServer {
        host: "smtp.example.com".to_owned(),
        port: 587,
        outside_recipients: vec!["example.com".to_owned()],
        ..MailServer::default()
    };
    let recipients = vec![Recipient::User(owner()), outside("a")];
    let outcomes = [MailOutcome::Sending(2), MailOutcome::Failed(MailFault::Refused(550))];
    let round = MailRound {
        started_at: 1,
        deliveries: recipients.iter().cloned().zip(outcomes).collect(),
        attempts: 1,
        retry_at: 3,
        delay: Some(MailFault::Unreachable),
    };
    let mailing = Mailing {
        schedule: SCHEDULE,
        recipients: recipients.clone(),
        served_until: 1,
        round: Some(round),
    };
    let password = SealedSecret { sealed: vec![1], version: 1 };
    let delivery = MailDelivery {
        key: key(),
        round: 1,
        recipient: outside("a"),
        outcome: MailOutcome::Waiting,
    };
    let delay = MailStep::Delay(MailFault::Deferred(451), Some(3));
    let sent = MailStep::Become(MailOutcome::Sent);
    vec![
        space::<MailServers>(&server),
        space::<Mailings>(&mailing),
        space::<MailRequests>(&vec![MailRequest { owner: owner(), at: 1 }]),
        command("Mail", mail(MailCommand::SetServer(server, Some(password)))),
        command("Mail-delete-server", mail(MailCommand::DeleteServer)),
        command("Mail-set", mail(MailCommand::Set(key(), SCHEDULE, recipients))),
        command("Mail-delete", mail(MailCommand::Delete(key()))),
        command("Mail-send-now", mail(MailCommand::SendNow(key()))),
        command("Mail-start", mail(MailCommand::Start(key(), 1))),
        command("Mail-delay", mail(MailCommand::Advance(delivery.clone(), delay))),
        command("Mail-sent", mail(MailCommand::Advance(delivery, sent))),
        command(
            "Site-resume-mail",
            Command::Site(SiteCommand::Resume(Integration::Mail(tenant()))),
        ),
    ]
}

fn scheduled() -> World {
    let mut w = World::new();
    w.done(Command::CreateUser(User {
        id: owner(),
        tenant_id: tenant(),
        email: "owner@example.com".to_owned(),
        display_name: String::new(),
        roles: vec![Role::Viewer],
        status: Status::Active,
        created_at: 0,
        former_emails: Vec::new(),
    }));
    let address = "/report?name=r".to_owned();
    let item = Bookmark { name: "r".to_owned(), address, ..Bookmark::default() };
    w.done(Command::SetBookmark(key(), Some(item)));
    w.done(mail(MailCommand::Set(key(), SCHEDULE, vec![outside("a"), outside("b")])));
    w
}

fn stored(w: &World) -> Mailing {
    w.store.view().get::<Mailings>(&key()).unwrap().unwrap()
}

fn advance(w: &World, name: &str, outcome: MailOutcome, step: MailStep) -> Command {
    let round = stored(w).round.unwrap().started_at;
    let delivery = MailDelivery { key: key(), round, recipient: outside(name), outcome };
    mail(MailCommand::Advance(delivery, step))
}

fn has_alert(w: &World) -> bool {
    let condition = (tenant(), MAIL_FAILED.to_owned(), "owner@example.com".to_owned());
    w.store.view().get::<Conditions>(&condition).unwrap().is_some()
}

#[test]
fn two_nodes_start_one_round_and_claim_each_delivery_once() {
    let mut w = scheduled();
    let start = mail(MailCommand::Start(key(), stored(&w).served_until + 1));
    w.done(start.clone());
    for name in ["a", "b"] {
        let claim = |at| MailStep::Become(MailOutcome::Sending(at));
        w.done(advance(&w, name, MailOutcome::Waiting, claim(1)));
        // Neither another claim nor another node's failure can take it back.
        for step in [claim(2), MailStep::Delay(MailFault::Unreachable, Some(1))] {
            let refused = w.propose(advance(&w, name, MailOutcome::Waiting, step)).unwrap_err();
            assert_eq!(refused.code, ErrorCode::Conflict);
        }
        w.done(advance(&w, name, MailOutcome::Sending(1), MailStep::Become(MailOutcome::Sent)));
    }
    let finished = stored(&w);
    w.done(start);
    w.done(mail(MailCommand::Set(key(), SCHEDULE, finished.recipients.clone())));
    assert_eq!(stored(&w), finished);
}

#[test]
fn requests_to_send_at_once_are_limited_per_owner_and_day() {
    let mut w = scheduled();
    let send_anew = |w: &mut World| {
        w.done(mail(MailCommand::Delete(key())));
        w.done(mail(MailCommand::Set(key(), SCHEDULE, vec![outside("a")])));
        w.propose(mail(MailCommand::SendNow(key())))
    };
    for _ in 0..MailRequest::MAX_PER_DAY {
        send_anew(&mut w).unwrap();
    }
    // The open round needs no further request.
    w.done(mail(MailCommand::SendNow(key())));
    assert_eq!(send_anew(&mut w).unwrap_err().code, ErrorCode::ResourceExhausted);
    assert_eq!(stored(&w).round, None);
    w.now += lakewright_proto::time::DAY_US;
    send_anew(&mut w).unwrap();
}

#[test]
fn moving_a_schedule_counts_towards_the_limit() {
    const MINUTE_US: i64 = 60_000_000;
    let mut w = scheduled();
    let moved = |w: &mut World, minute: u8| {
        let schedule = MailSchedule { minute, ..SCHEDULE };
        w.done(mail(MailCommand::Set(key(), schedule, vec![outside("a")])));
        w.now += MINUTE_US;
        let earlier = stored(w).round;
        w.done(mail(MailCommand::Start(key(), w.now)));
        let is_started = stored(w).round != earlier;
        if is_started {
            w.done(advance(w, "a", MailOutcome::Waiting, MailStep::Become(MailOutcome::Sent)));
        }
        is_started
    };
    let started = (1..40).filter(|minute| moved(&mut w, *minute)).count();
    assert_eq!(started, MailRequest::MAX_PER_DAY);
    let refused = w.propose(mail(MailCommand::SendNow(key()))).unwrap_err();
    assert_eq!(refused.code, ErrorCode::ResourceExhausted);
    w.done(mail(MailCommand::Delete(key())));
    assert!(!moved(&mut w, 40));
    w.now += lakewright_proto::time::DAY_US;
    assert!(moved(&mut w, 41));
}

#[test]
fn the_last_retry_fails_the_round_and_its_alert_ends_with_the_report() {
    let mut w = scheduled();
    w.done(mail(MailCommand::SendNow(key())));
    let fault = MailFault::Unreachable;
    w.done(advance(&w, "a", MailOutcome::Waiting, MailStep::Delay(fault, Some(1))));
    assert!(!has_alert(&w));
    w.done(advance(&w, "b", MailOutcome::Waiting, MailStep::Delay(fault, None)));
    let round = stored(&w).round.unwrap();
    assert!(round.deliveries.iter().all(|(_, outcome)| *outcome == MailOutcome::Failed(fault)));
    assert!(has_alert(&w));
    w.done(Command::SetBookmark(key(), None));
    assert!(!has_alert(&w) && w.store.view().get::<Mailings>(&key()).unwrap().is_none());
}
