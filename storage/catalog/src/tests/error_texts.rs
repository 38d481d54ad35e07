//! An erasure replaces the errors that records keep, and nothing else of them.

use lakewright_proto::{ConnectorId, Feature, Layer, RunId, UserId};

use super::world::*;
use crate::Read as _;
use crate::command::*;
use crate::keyspace::{Connectors, Schedules};
use crate::records::*;

const QUOTE: &str = "cannot read ana@example.com";

pub(super) fn sample() -> (String, Vec<u8>) {
    let connector = ConnectorId(id(2));
    let records = [
        ErrorRecord::Connector(connector),
        ErrorRecord::Schedule(connector),
        ErrorRecord::Stream(connector, "s".into()),
        ErrorRecord::Wait(RunId(id(3))),
        ErrorRecord::Operation("t".into()),
        ErrorRecord::Webhook("w".into()),
        ErrorRecord::Watch(UserId(id(4)), "w".into()),
        ErrorRecord::Sink("s".into()),
        ErrorRecord::Publication(Layer::Silver, "t".into()),
        ErrorRecord::LineageEvent(5),
    ];
    let clear = SubjectCommand::Clear(tenant(), 1, records.map(QuotedValue::Error).to_vec());
    super::compat_samples::command("Subject-clear-errors", Command::Subject(clear))
}

#[test]
fn cleared_errors_keep_their_failures() {
    let mut w = World::new();
    w.done(Command::SetSchedule(a_schedule()));
    let fired = Fired::Failed { error: QUOTE.into(), retry_at: 12 };
    w.done(Command::MoveSchedule { tenant: tenant(), connector: connector(), due: 10, fired });
    let status = ConnectorStatus::Broken { reason: QUOTE.into(), since: 0 };
    w.done(Command::SetConnectorStatus { tenant: tenant(), connector: connector(), status });
    let request = SubjectErasure {
        tenant: tenant(),
        number: 1,
        terms: Vec::new(),
        reference: String::new(),
        requested_by: "user".into(),
        requested_at: 0,
        step: ErasureStep::Find,
        waiting_for: None,
        cleared: 0,
        completed_at: None,
        is_lifted: false,
    };
    w.done(Command::Subject(SubjectCommand::Request(Box::new(request))));

    let records = [ErrorRecord::Connector(connector()), ErrorRecord::Schedule(connector())];
    let values = records.map(QuotedValue::Error).to_vec();
    let clear = Command::Subject(SubjectCommand::Clear(tenant(), 1, values));
    assert_eq!(clear.feature(), Feature::Version2);
    w.done(clear);

    let key = (tenant(), connector());
    let schedule = w.store.view().get::<Schedules>(&key).unwrap().unwrap();
    assert_eq!((schedule.last_error, schedule.retry_at), (Some(ERASED.into()), 12));
    let status = w.store.view().get::<Connectors>(&key).unwrap().unwrap().status;
    assert!(matches!(status, ConnectorStatus::Broken { reason, .. } if reason.text == ERASED));
}
