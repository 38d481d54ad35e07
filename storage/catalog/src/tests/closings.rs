//! Closed months are bounded and alert once per change.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::{ErrorCode, Layer, TableId};
use lakewright_storage::table::schemas::{CLOSED_ROWS, closed_rows};
use lakewright_storage::table::stored_schema::encode_schema;
use uuid::Uuid;

use super::compat_samples::{command, space};
use super::world::*;
use crate::Read as _;
use crate::command::{ClosingStep, Command, LockRows, TableSpec};
use crate::keyspace::{Alerts, Closings};
use crate::keyspace::{CheckedMonths, KeySpace as _};
use crate::reads::erasable::remaining_keys;
use crate::records::{CheckedModel, CheckedMonth, Closing, ClosingCheck, Restatement};

/// The number of `system.closed_rows`.
const CLOSED: u128 = 0xc105;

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
        locked: BTreeSet::new(),
    })
}

/// Returns the command of a step whose file follows a version of `system.closed_rows`.
fn lock(w: &mut World, step: ClosingStep, base: u64) -> Command {
    let table = TableSpec {
        id: TableId(Uuid::from_u128(CLOSED)),
        layer: Layer::System,
        name: CLOSED_ROWS.to_owned(),
        subject: CLOSED_ROWS.to_owned(),
        root: root(CLOSED),
        schema_ipc: encode_schema(&closed_rows()).unwrap(),
        streams: Vec::new(),
        changes: None,
        lookups: None,
        rebuild: None,
        key_types: None,
        parent: None,
    };
    let file = w.file(CLOSED, 2);
    Command::LockRows(Box::new(LockRows { tenant: tenant(), step, table, base, file }))
}

fn locking(month: &str) -> ClosingStep {
    let Command::CloseMonth(closing) = close(month, 1) else { unreachable!() };
    ClosingStep::Close(Closing { locked: ["journal".to_owned()].into(), ..closing })
}

#[test]
fn rows_are_locked_and_released_with_their_closing_in_one_order() {
    let mut w = World::new();
    let table = |w: &World| w.store.view().table(TableId(Uuid::from_u128(CLOSED))).unwrap();
    let months = |w: &World| w.store.view().scan::<Closings>(&tenant()).unwrap().len();
    let january = lock(&mut w, locking("2026-01"), 0);
    let concurrent = lock(&mut w, locking("2026-02"), 0);
    w.done(january);
    assert_eq!(w.refused(concurrent), ErrorCode::Conflict);
    assert_eq!(w.refused(Command::ReopenMonth(tenant(), "2026-01".into())), ErrorCode::Conflict);
    let base = table(&w).version;
    let repeated = lock(&mut w, locking("2026-01"), base);
    assert_eq!(w.refused(repeated), ErrorCode::Conflict);
    assert_eq!((months(&w), table(&w).rows), (1, 2));
    let reopening = lock(&mut w, ClosingStep::Reopen("2026-01".into()), base);
    w.done(reopening);
    assert_eq!((months(&w), table(&w).rows), (0, 4));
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
            message: "".into(),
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

fn checked(known_at: i64) -> CheckedMonth {
    let model = CheckedModel { at: 3, version: 4, tables: Some(vec![silver()]) };
    let packs = [("p".to_owned(), "p1".to_owned())].into();
    CheckedMonth { known_at, at: 5, packs, models: [("m".to_owned(), model)].into() }
}

fn note(known_at: i64) -> Command {
    Command::NoteCheckedMonths(tenant(), vec![("2026-01".to_owned(), checked(known_at))])
}

/// Returns a restatement of the first revision, whose causes are pending if `why` is empty.
fn restatement(value: &str, why: &str) -> ClosingCheck {
    let figure =
        Restatement { value: Some(value.into()), why: why.into(), is_pending: why.is_empty() };
    ClosingCheck {
        tenant: tenant(),
        month: "2026-01".to_owned(),
        known_at: 1,
        restated: [("m.total".to_owned(), figure)].into(),
        message: "".into(),
    }
}

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    vec![
        space::<CheckedMonths>(&checked(1)),
        command("NoteCheckedMonths", note(1)),
        command("LockRows", lock(&mut World::new(), locking("2026-01"), 3)),
        command(
            "LockRows-reopen",
            lock(&mut World::new(), ClosingStep::Reopen("2026-01".into()), 3),
        ),
        command("NoteClosingCheck-pending", Command::NoteClosingCheck(restatement("5", ""))),
        command("ExplainRestatements", Command::ExplainRestatements(restatement("5", "w"))),
    ]
}

#[test]
fn a_check_is_recorded_only_for_the_newest_revision() {
    let mut w = World::new();
    let key = (tenant(), "2026-01".to_owned());
    w.done(close("2026-01", 1));
    w.done(close("2026-01", 2));
    w.done(note(2));
    w.done(note(1));
    assert_eq!(w.store.view().get::<CheckedMonths>(&key).unwrap(), Some(checked(2)));
    w.done(Command::ReopenMonth(tenant(), key.1.clone()));
    w.done(note(2));
    assert_eq!(w.store.view().get::<CheckedMonths>(&key).unwrap(), None);
}

#[test]
fn the_causes_of_an_earlier_value_are_discarded() {
    let mut w = World::new();
    w.done(close("2026-01", 1));
    w.done(Command::NoteClosingCheck(restatement("6", "")));
    for (explained, stored) in [("5", ""), ("6", "w")] {
        w.done(Command::ExplainRestatements(restatement(explained, "w")));
        let (_, closing) = w.store.view().scan::<Closings>(&tenant()).unwrap().remove(0);
        assert_eq!(closing.restated, restatement("6", stored).restated);
    }
    assert_eq!(w.store.view().scan::<Alerts>(&tenant()).unwrap().len(), 1);
}
