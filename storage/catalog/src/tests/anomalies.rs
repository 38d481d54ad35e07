//! Each finalized run is checked once, and its profiles are deleted.

use lakewright_proto::*;

use super::world::*;
use crate::Read;
use crate::command::*;
use crate::keyspace::*;
use crate::records::*;

/// Ingests and merges `rows` records of one stage, `nulls` of them without an amount.
fn run(w: &mut World, rows: u64, nulls: u64, stage: &str, status: RunStatus) -> RunId {
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let next = w.store.view().get::<Shards>(&shard).unwrap().unwrap().next_offset;
    if rows > 0 {
        // Use two commits to test that profiles are merged.
        for (first, n, nulls) in [(next, rows / 2, nulls), (next + rows / 2, rows - rows / 2, 0)] {
            let mut c = w.bronze(shard, epoch, run, first, n, 0);
            let values = Distinct { seen: [stage.to_owned()].into(), many: false };
            let nulls = [("amount".to_owned(), nulls)].into();
            c.profiles = vec![(
                silver(),
                EntityProfile {
                    rows: n,
                    nulls,
                    values: [("stage".to_owned(), values)].into(),
                    ..EntityProfile::default()
                },
            )];
            w.done(Command::CommitBronze(c));
        }
        let bucket = w.claim_bucket();
        let m = w.merge(bucket).unwrap();
        w.done(Command::CommitSilver(m));
    }
    w.finish(run, status);
    run
}

fn alerts(w: &World) -> Vec<Alert> {
    w.store.view().scan::<Alerts>(&tenant()).unwrap().into_iter().map(|(_, a)| a).collect()
}

#[test]
fn an_anomalous_run_raises_one_alert_per_kind() {
    let mut w = World::new();
    for _ in 0..5 {
        run(&mut w, 100, 1, "won", RunStatus::Settling);
    }
    run(&mut w, 120, 2, "won", RunStatus::Settling);
    assert!(alerts(&w).is_empty());
    let odd = run(&mut w, 1_000, 400, "lost", RunStatus::Settling);
    let raised = alerts(&w);
    let kinds: Vec<&str> = raised.iter().map(|a| a.kind.as_str()).collect();
    assert_eq!(kinds, ["anomaly_volume", "anomaly_nulls", "anomaly_values"]);
    assert!(
        raised.iter().all(|a| (a.run, a.connector, a.subject.as_str())
            == (Some(odd), Some(connector()), "c/thing"))
    );
    let prefix = format!("run {odd} of c/s is unlike the last ones for thing: ");
    let texts: Vec<&str> =
        raised.iter().map(|a| a.message.strip_prefix(&prefix).unwrap()).collect();
    assert_eq!(
        texts,
        [
            "1000 records; the last 6 runs had 50 to 150 (median 100)",
            "records without a value: amount 40.0% (median 1.0%)",
            "values that no recent run had: stage = \"lost\""
        ]
    );
    assert!(w.store.view().all::<RunProfiles>().unwrap().is_empty());
}

#[test]
fn empty_runs_are_checked_and_failed_runs_are_not() {
    let mut w = World::new();
    for _ in 0..5 {
        run(&mut w, 100, 0, "won", RunStatus::Settling);
    }
    run(&mut w, 1_000, 0, "lost", RunStatus::Failed);
    run(&mut w, 1_000, 0, "lost", RunStatus::Cancelled);
    assert!(alerts(&w).is_empty());
    assert!(w.store.view().all::<RunProfiles>().unwrap().is_empty());
    let empty = run(&mut w, 0, 0, "", RunStatus::Settling);
    let raised = alerts(&w);
    assert_eq!(
        (raised.len(), raised[0].kind.as_str(), raised[0].run),
        (1, "anomaly_volume", Some(empty))
    );
    let history =
        w.store.view().get::<Histories>(&(tenant(), connector(), "thing".into())).unwrap().unwrap();
    assert_eq!(history.volumes, [100, 100, 100, 100, 100, 0]);
}
