//! Tests of jumps in catalog time and of their repair.

use lakewright_proto::Feature;

use super::ownership::{edit, sample};
use super::world::*;
use crate::Read as _;
use crate::command::{ClockCommand, Command};
use crate::keyspace::{Audit, BronzeCommits, Damages, KeySpace as _};
use crate::records::{ClockJump, Damage, NodeRecord};

#[test]
fn only_a_step_of_the_same_size_undoes_a_jump() {
    const DAY: i64 = 86_400 * 1_000_000;
    let long = ClockJump { at: 100 * DAY, by: 30 * DAY };
    assert_eq!(long.followed_by(ClockJump { at: 101 * DAY, by: DAY / 24 }), long);
    for (back, is_undone) in [(15, false), (29, true), (30, true), (31, false)] {
        assert_eq!(long.is_undone(120 * DAY, (120 - back) * DAY), is_undone, "{back}");
    }
    let short = ClockJump { by: 10 * DAY, ..long };
    assert!(short.is_undone(100 * DAY, 90 * DAY) && !short.is_undone(102 * DAY, 92 * DAY));
    assert_eq!([short.discount(100 * DAY), short.discount(101 * DAY)], [short.by, 0]);
}

#[test]
fn a_rewind_keeps_the_order_of_packed_commits_and_of_the_audit_log() {
    let mut w = World::new();
    w.done(Command::PutNode(NodeRecord { level: Feature::ClockJumps.level(), ..a_node(1) }));
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let mut offsets = 0..;
    let mut commit = |w: &mut World| {
        for first in offsets.by_ref().take(20) {
            let commit = w.bronze(shard, epoch, run, first, 1, 0);
            w.done(Command::CommitBronze(commit));
        }
    };
    commit(&mut w);
    let to = w.now + 1_000_000;
    let entries = w.store.view().all::<Audit>().unwrap().len();
    w.now += 100 * ClockJump::MAX_DOWNTIME;
    commit(&mut w);
    w.done(Command::SetSchedule(a_schedule()));
    assert!(w.store.view().holds_objects(w.now).unwrap());

    w.now = to;
    w.done(Command::Clock(ClockCommand::Rewind { to, is_confirmed: false, schedules: Vec::new() }));
    commit(&mut w);
    let view = w.store.view();
    let commits = view.all::<BronzeCommits>().unwrap();
    assert_eq!(commits.len(), 60);
    assert!(commits.is_sorted_by(|a, b| a.1.committed_at < b.1.committed_at));
    assert!(commits[59].1.committed_at < to + ClockJump::MIN);
    let audit = view.all::<Audit>().unwrap();
    assert_eq!(audit.len(), entries + 2);
    assert_eq!(audit[entries + 1].1.action, "undo clock jump");
    assert!(!view.holds_objects(w.now).unwrap());
}

#[test]
fn a_rewind_moves_the_time_of_damage_only_if_every_node_does() {
    for (level, is_moved) in [(20, false), (21, true)] {
        let mut w = World::new();
        w.done(Command::PutNode(NodeRecord { level, ..a_node(1) }));
        w.done(Command::PutNode(NodeRecord { level: 21, ..a_node(2) }));
        let to = w.now + 1_000_000;
        w.now += 100 * ClockJump::MAX_DOWNTIME;
        w.done(Command::Tick);
        let damage = Damage { found_at: w.now, ..Damages::decode(&sample(Damages::NAME)).unwrap() };
        edit(&w, |tx| tx.put::<Damages>(&damage.key(), &damage).unwrap());

        w.now = to;
        let schedules = Vec::new();
        w.done(Command::Clock(ClockCommand::Rewind { to, is_confirmed: false, schedules }));
        let found_at = w.store.view().get::<Damages>(&damage.key()).unwrap().unwrap().found_at;
        match is_moved {
            true => assert!((to..to + ClockJump::MIN).contains(&found_at)),
            false => assert_eq!(found_at, damage.found_at),
        }
    }
}
