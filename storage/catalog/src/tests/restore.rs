//! A restore fences old owners, advances counters, recovers later runs and accepts old files while
//! garbage collection is suspended.

use lakewright_proto::time::DAY_US;
use lakewright_proto::*;

use super::world::*;
use crate::command::*;
use crate::invariants;
use crate::keyspace::*;
use crate::records::*;
use crate::{Read, read_head};

fn restored(incarnation: u32) -> Command {
    Command::Restored(Restored {
        backup: "b".into(),
        incarnation,
        skip: 1_000_000,
        last_shard: 40,
        last_scan: 50,
        hold_us: 7 * DAY_US,
    })
}

fn adopted(run: u128, shard: u64, key: &str) -> AdoptRun {
    AdoptRun {
        tenant: tenant(),
        connector: connector(),
        stream: "s".into(),
        shard: ShardId(shard),
        key: key.into(),
        parents: vec![],
        bronze: spec(0x30, Layer::Bronze, "files_s", None),
        run: RunId(id(run)),
        scan: 60,
        mode: RunMode::Batch,
        scope: RunScope::Incremental,
        started_at: 7,
    }
}

#[test]
fn a_restore_advances_all_counters() {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let old = w.claim(shard);
    w.claim_bucket();
    let c = w.bronze(shard, old, run, 0, 3, 0);
    w.done(Command::CommitBronze(c));
    let before = (w.store.view().cluster().unwrap().unwrap(), w.store.view().version().unwrap());
    assert_eq!(w.refused(restored(1)), ErrorCode::Conflict, "an incarnation is never used twice");
    w.done(restored(3));

    let view = w.store.view();
    let cluster = view.cluster().unwrap().unwrap();
    let version = view.version().unwrap();
    assert_eq!((cluster.incarnation, cluster.last_shard, cluster.last_scan), (3, 40, 50));
    assert_eq!(cluster.last_commit_seq, before.0.last_commit_seq + 1_000_000);
    assert!(version > before.1 + 1_000_000 && cluster.oldest_readable == version);
    assert!(view.all::<Shards>().unwrap().iter().all(|(_, s)| s.owner.is_none()));
    assert!(view.all::<Buckets>().unwrap().iter().all(|(_, b)| b.owner.is_none()));
    drop(view);
    let epoch = w.claim(shard);
    assert!(epoch.0 >> 40 == 3 && epoch > old);
    let c = w.bronze(shard, old, run, 3, 1, 0);
    assert_eq!(w.refused(Command::CommitBronze(c)), ErrorCode::Fenced);
    let c = w.bronze(shard, epoch, run, 3, 1, 0);
    assert_eq!(
        w.done(Command::CommitBronze(c)),
        Reply::Bronze(CommitSeq(cluster.last_commit_seq + 1))
    );
    let bucket = w.claim_bucket();
    let merge = w.merge(bucket).unwrap();
    w.done(Command::CommitSilver(merge));
    invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn a_hold_accepts_old_files_and_suspends_deletion() {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let mut old = w.bronze(shard, epoch, run, 0, 2, 0);
    old.files[0].created_at -= 20 * DAY_US;
    assert_eq!(w.refused(Command::CommitBronze(old.clone())), ErrorCode::Conflict);
    w.done(restored(2));
    old.epoch = w.claim(shard);
    w.done(Command::CommitBronze(old.clone()));
    // A single file may be written again.
    let again = w.file(0x30, 2);
    w.done(Command::ReplaceBronze(ReplaceBronze {
        table: bronze(),
        inputs: vec![old.files[0].id],
        output: again,
    }));
    let due = |w: &World| w.store.view().sweep_due(w.now + 3 * DAY_US, DAY_US).unwrap().len();
    assert_eq!(due(&w), 0);
    w.done(Command::HoldObjects { until: None });
    assert_eq!(due(&w), 1);
    assert_eq!(
        w.refused(Command::AdoptRun(adopted(0x9001, 41, "c"))),
        ErrorCode::Conflict,
        "only a restore does that"
    );
}

#[test]
fn runs_and_shards_newer_than_the_backup_are_adopted() {
    let mut w = World::new();
    let (first, started) = w.start_run();
    w.done(restored(2));
    let open =
        |w: &World| w.store.view().get::<OpenRuns>(&(tenant(), connector(), "s".into())).unwrap();
    w.done(Command::AdoptRun(adopted(0x9001, 41, "c")));
    w.done(Command::AdoptRun(adopted(0x9001, 41, "c")));
    assert_eq!(open(&w), Some(RunId(id(0x9001))), "the newest run stays open");
    w.done(Command::AdoptRun(AdoptRun { scan: 55, ..adopted(0x5000, started.0, "a") }));
    assert_eq!(open(&w), Some(RunId(id(0x9001))));
    assert_eq!(w.run(first).status, RunStatus::Running, "its records may still come");
    let epoch = w.claim(ShardId(41));
    let run = RunId(id(0x9001));
    let c = w.bronze(ShardId(41), epoch, run, 0, 2, 0);
    w.done(Command::CommitBronze(c));
    assert_eq!((w.run(run).scan, w.run(run).commits, w.run(run).started_at), (60, 1, 7));
    let cluster = w.store.view().cluster().unwrap().unwrap();
    assert_eq!((cluster.last_shard, cluster.last_scan), (41, 60));

    for wrong in [
        AdoptRun { key: "b".into(), ..adopted(0x9002, 41, "c") },
        AdoptRun { stream: "other".into(), ..adopted(0x9002, 41, "c") },
        adopted(0x9002, 77, "a"),
    ] {
        assert_eq!(w.refused(Command::AdoptRun(wrong)), ErrorCode::Conflict);
    }
    let unknown = AdoptRun { connector: ConnectorId(id(0xdead)), ..adopted(0x9002, 42, "d") };
    assert_eq!(w.refused(Command::AdoptRun(unknown)), ErrorCode::NotFound);
    invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn an_export_starts_with_its_metadata() {
    let mut w = World::new();
    w.start_run();
    let mut export = Vec::new();
    w.store.export(&mut export).unwrap();
    let head = read_head(&mut export.as_slice()).unwrap();
    let (time, version) = w.store.clock().unwrap();
    assert_eq!(
        (head.time, head.version, Some(head.cluster)),
        (time, version, w.store.view().cluster().unwrap())
    );
    assert!(read_head(&mut &export[..60]).is_err() && read_head(&mut &b"LWCS\x02"[..]).is_err());
    let mut none = Vec::new();
    World::empty().store.export(&mut none).unwrap();
    assert!(read_head(&mut none.as_slice()).is_err(), "no cluster record");
}
