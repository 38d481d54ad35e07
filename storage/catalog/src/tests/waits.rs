//! A blocked run reports the reason and start time of its wait.

use lakewright_proto::*;

use super::world::*;
use crate::Read as _;
use crate::command::*;
use crate::keyspace::Alerts;
use crate::records::{Alert, LAKE, LAKE_AVAILABLE, LAKE_UNAVAILABLE, Run, RunStatus, SOURCE_GAP};

#[test]
fn a_run_reports_its_wait_until_it_resumes_or_ends() {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let waits = |epoch, why: Option<&str>| Command::RunWaits {
        run,
        shard,
        epoch,
        why: why.map(Into::into),
    };
    w.done(waits(epoch, Some("no way in")));
    let since = w.run(run).waits.unwrap().since;
    w.done(waits(epoch, Some("the quota is used up")));
    let reported = w.run(run).waits.unwrap();
    assert_eq!((reported.why.text.as_str(), reported.since), ("the quota is used up", since));

    let taken = w.claim(shard);
    assert_eq!(w.refused(waits(epoch, None)), ErrorCode::Fenced);
    w.done(waits(taken, None));
    assert_eq!(w.run(run).waits, None);

    w.done(waits(taken, Some("no way in")));
    w.finish(run, RunStatus::Cancelled);
    assert_eq!(w.run(run).waits, None);
    w.done(waits(taken, Some("no way in")));
    assert_eq!(w.run(run).waits, None);
}

#[test]
fn a_settling_run_reports_an_unavailable_lake() {
    let mut w = World::new();
    let (run, _) = w.start_run();
    w.finish(run, RunStatus::Settling);
    let why = |w: &World| {
        let run = Run { status: RunStatus::Settling, ..w.run(run) };
        w.store.view().wait_reason(&run).unwrap().map(|waits| waits.why)
    };
    assert_eq!(why(&w), None);
    w.done(Command::RaiseAlert(Alert::new(tenant(), LAKE_UNAVAILABLE, LAKE, "full")));
    assert!(why(&w).unwrap().contains("cannot be written"));
    w.done(Command::RaiseAlert(Alert::new(tenant(), LAKE_AVAILABLE, LAKE, "room")));
    assert_eq!(why(&w), None);
}

#[test]
fn each_gap_raises_one_alert_and_the_run_lists_the_latest() {
    let mut w = World::new();
    let (run, _) = w.start_run();
    for n in 0..24 {
        let gap = Alert::new(tenant(), SOURCE_GAP, "s", format!("gap {}", n / 2));
        w.done(Command::RaiseAlert(Alert { run: Some(run), ..gap }));
    }
    assert_eq!(w.store.view().scan::<Alerts>(&tenant()).unwrap().len(), 12);
    assert_eq!(
        w.run(run).gaps,
        (2..12).map(|n| format!("gap {n}").into()).collect::<Vec<lakewright_proto::Message>>()
    );
}
