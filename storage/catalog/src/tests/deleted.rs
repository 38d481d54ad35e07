//! A deleted connector stops reading, but its data can still be merged, replayed and traced.

use lakewright_proto::{ConnectorId, ErrorCode, RunId};

use super::world::*;
use crate::Read as _;
use crate::command::Command;
use crate::invariants;
use crate::keyspace::{Connectors, OpenRuns, Schedules, Secrets};
use crate::records::{Connector, ConnectorStatus, RunStatus};

fn delete() -> Command {
    Command::DeleteConnector { tenant: tenant(), connector: connector() }
}

#[test]
fn deletion_stops_runs_and_removes_secrets_and_schedule_but_keeps_records() {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let records = w.bronze(shard, epoch, run, 0, 10, 2);
    w.done(Command::CommitBronze(records));
    w.done(Command::SetSchedule(a_schedule()));
    let (replay, _) = w.start(Some(run));
    w.done(delete());
    let at = w.now;

    let ended = w.run(run);
    let late = w.bronze(shard, epoch, run, 12, 1, 0);
    assert_eq!(
        (ended.status, ended.error.as_deref()),
        (RunStatus::Cancelled, Some("its connector was deleted"))
    );
    assert_eq!(w.refused(Command::CommitBronze(late)), ErrorCode::Conflict, "a late commit");
    let key = (tenant(), connector());
    let view = w.store.view();
    assert_eq!(
        view.scan::<OpenRuns>(&key).unwrap().into_iter().map(|(_, run)| run).collect::<Vec<_>>(),
        [replay]
    );
    assert!(
        view.scan::<Secrets>(&key).unwrap().is_empty()
            && view.get::<Schedules>(&key).unwrap().is_none()
    );
    let record = view.get::<Connectors>(&key).unwrap().unwrap();
    assert_eq!((record.name.as_str(), record.status), ("c", ConnectorStatus::Deleted { at }));
    drop(view);

    // Acknowledged records are merged, and dead letters can still be replayed.
    w.finish(replay, RunStatus::Settling);
    let bucket = w.claim_bucket();
    let merge = w.merge(bucket).unwrap();
    w.done(Command::CommitSilver(merge));
    assert!(w.run(run).is_exact());
    let (again, _) = w.start(Some(run));
    w.finish(again, RunStatus::Settling);
    assert_eq!(w.run(again).status, RunStatus::Succeeded);
    invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn deletion_is_permanent_and_frees_the_name() {
    let mut w = World::new();
    let old = w.store.view().get::<Connectors>(&(tenant(), connector())).unwrap().unwrap();
    let (run, _) = w.start_run();
    w.finish(run, RunStatus::Settling);
    w.done(delete());
    let t = tenant();
    let c = connector();
    for command in [
        delete(),
        start_command(RunId(id(0x77)), None),
        Command::UpdateConnector {
            connector: old.clone(),
            secrets: vec![("key".into(), secret())],
            forget: vec![],
        },
        Command::SetConnectorStatus { tenant: t, connector: c, status: ConnectorStatus::Active },
        Command::ResetStream { tenant: t, connector: c, stream: "s".into() },
        Command::SetSchedule(a_schedule()),
    ] {
        assert_eq!(w.refused(command), ErrorCode::NotFound);
    }
    assert_eq!(
        w.refused(Command::CreateConnector { connector: old.clone(), secrets: vec![] }),
        ErrorCode::AlreadyExists,
        "IDs are not reused"
    );
    let new = Connector { id: ConnectorId(id(0x21)), ..old };
    w.done(Command::CreateConnector { connector: new.clone(), secrets: vec![] });
    assert_eq!(w.store.view().connector_by_name(t, "c").unwrap().unwrap().id, new.id);
}
