//! Samples of the records and commands of level 10, for the tests in `compat`.

use lakewright_proto::CommandId;

use super::world::*;
use crate::catalog::command::*;
use crate::catalog::encode_command;
use crate::catalog::keyspace::*;
use crate::catalog::records::*;

fn space<S: KeySpace>(value: &S::Value) -> (String, Vec<u8>) {
    (format!("space-{}", S::NAME), S::encode(value).unwrap())
}

fn command(name: &str, command: Command) -> (String, Vec<u8>) {
    let envelope = Envelope { id: CommandId(id(1)), ..Envelope::new("node", command) };
    (format!("command-{name}"), encode_command(&envelope).unwrap())
}

pub(super) fn of_level_10() -> Vec<(String, Vec<u8>)> {
    let closing = Closing {
        tenant: tenant(),
        month: "2026-03".into(),
        revision: 1,
        known_at: 2,
        closed_by: "c".into(),
        packs: [("p".into(), "p1".into())].into(),
        figures: [("m".into(), Some("3".into()))].into(),
        restated: [("m".into(), Restatement { value: None, why: "w".into() })].into(),
    };
    let check = ClosingCheck {
        tenant: tenant(),
        month: closing.month.clone(),
        known_at: 2,
        restated: closing.restated.clone(),
        message: "m".into(),
    };
    let mut refreshed = World::new().gold(100, 5, 10);
    refreshed.build.refresh = Some(Box::default());
    vec![
        space::<ViewVersions>(&vec!["v0".to_owned()]),
        space::<AuditDays>(&AuditDay { actions: 2, refused: 1 }),
        space::<AuditTallies>(&AuditTally { next: 2, version: 1 }),
        space::<Closings>(&closing),
        space::<TableEvents>(&TableEvent::Rebuilt { version: 2, previous: Some(1) }),
        command("PinViews", super::views::version(1, Some("q"))),
        command("Tick", Command::Tick),
        command("ReopenMonth", Command::ReopenMonth(tenant(), closing.month.clone())),
        command("CloseMonth", Command::CloseMonth(closing)),
        command("NoteClosingCheck", Command::NoteClosingCheck(check)),
        command("CommitGold-refreshed", Command::CommitGold(refreshed)),
    ]
}
