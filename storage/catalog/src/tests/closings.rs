//! Closed months are bounded and alert once per change.

use std::collections::BTreeMap;

use lakewright_proto::ErrorCode;

use super::world::*;
use crate::command::Command;
use crate::keyspace::KeySpace as _;
use crate::keyspace::{Alerts, Closings};
use crate::reads::erasable::remaining_keys;
use crate::records::{Closing, ClosingCheck, Restatement};
use crate::Read as _;

fn close(month: &str, revision: u32) -> Command {
    Command::CloseMonth(Closing {
        tenant: tenant(),
        month: month.to_owned(),
        revision,
        known_at: revision.into(),
        closed_by: "user".to_owned(),
        packs: BTreeMap::new(),
        figures: [("m.total".to_owned(), Some("1".to_owned()))].into(),
        restated: BTreeMap::new(),
    })
}

#[test]
fn only_superseded_revisions_make_room() {
    let mut w = World::new();
    w.done(close("2026-01", 1));
    assert_eq!(w.refused(close("2026-01", 1)), ErrorCode::Conflict);
    w.done(close("2026-01", 2));
    for year in 1..Closing::MAX {
        w.done(close(&format!("{year:04}-01"), 1));
    }
    assert_eq!(w.refused(close("2026-02", 1)), ErrorCode::ResourceExhausted);
    w.done(close("2026-01", 3));
    assert_eq!(w.store.view().scan::<Closings>(&tenant()).unwrap().len(), Closing::MAX);
    w.done(Command::ReopenMonth(tenant(), "2026-01".to_owned()));
    w.done(close("2026-02", 1));
}

#[test]
fn duplicate_and_outdated_checks_raise_no_alert() {
    let mut w = World::new();
    w.done(close("2026-01", 1));
    w.done(close("2026-01", 2));
    for (known_at, value) in [(2, Some("5")), (2, Some("5")), (1, Some("6")), (2, None), (2, None)]
    {
        let figure = |v: &str| Restatement {
            value: Some(v.to_owned()),
            why: String::new(),
            is_pending: false,
        };
        w.done(Command::NoteClosingCheck(ClosingCheck {
            tenant: tenant(),
            month: "2026-01".to_owned(),
            known_at,
            restated: value.into_iter().map(|v| ("m.total".to_owned(), figure(v))).collect(),
            message: String::new(),
        }));
    }
    let alerts = w.store.view().scan::<Alerts>(&tenant()).unwrap();
    let kinds: Vec<&str> = alerts.iter().map(|(_, alert)| alert.kind.as_str()).collect();
    assert_eq!(kinds, ["metric_restated", "metric_restored"]);
}

#[test]
fn closings_are_erased_with_their_tenant() {
    let mut w = World::new();
    w.done(close("2026-01", 1));
    let keys = remaining_keys(&w.store.view(), tenant(), 1_000).unwrap();
    assert!(keys.contains(&Closings::key(&(tenant(), "2026-01".to_owned(), 1))));
}
