//! Probes of search indexes raise an alert when their verdict changes, and at no other time.

use super::world::*;
use crate::Read as _;
use crate::command::Command;
use crate::keyspace::Alerts;
use crate::records::IndexProbe;

#[test]
fn recall_and_lag_raise_alerts_only_on_transitions() {
    let mut w = World::new();
    for (hits, is_late) in [(200, false), (180, false), (170, true), (170, true), (199, false)] {
        let probe = IndexProbe { found: hits, wanted: 200, is_late, ..IndexProbe::default() };
        w.done(Command::NoteProbe(silver(), probe));
    }
    let alerts = w.store.view().scan::<Alerts>(&tenant()).unwrap();
    let kinds: Vec<&str> = alerts.iter().map(|(_, alert)| alert.kind.as_str()).collect();
    assert_eq!(kinds, ["index_recall", "index_late", "index_recall_restored", "index_caught_up"]);
}
