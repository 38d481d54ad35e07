//! Gold builds are atomic and never replace newer builds.

use lakewright_proto::{ErrorCode, Layer, TableId};
use lakewright_storage::table::DeletionVectorRef;

use super::world::*;
use crate::command::{Command, CommitGold, Reply};
use crate::keyspace::{DeletionVectors, Files, GoldBuilds};
use crate::records::{NodeRecord, Refresh};
use crate::{Direction, LineageNode, Read as _};

fn live(w: &World, table: TableId) -> Vec<u64> {
    let files = w.store.view().scan::<Files>(&table).unwrap();
    files.into_iter().filter(|(_, f)| f.removed.is_none()).map(|(_, f)| f.file.rows).collect()
}

fn rows(w: &World) -> u64 {
    w.store.view().table_by_name(tenant(), Layer::Gold, "funnel").unwrap().unwrap().rows
}

#[test]
fn a_build_replaces_only_its_own_day() {
    let mut w = World::new();
    let first = w.gold(100, 5, 10);
    let Reply::Gold(table) = w.done(Command::CommitGold(first)) else { panic!("no table") };
    let second = w.gold(100, 9, 20);
    w.done(Command::CommitGold(second));
    assert_eq!((live(&w, table), rows(&w)), (vec![20], 20));
    let next_day = w.gold(101, 9, 30);
    w.done(Command::CommitGold(next_day));
    let mut all = live(&w, table);
    all.sort_unstable();
    assert_eq!((all, rows(&w)), (vec![20, 30], 50));
    assert_eq!(w.store.view().scan::<GoldBuilds>(&table).unwrap().len(), 2);
    crate::invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn an_older_snapshot_an_earlier_day_and_foreign_files_are_refused() {
    let mut w = World::new();
    let newer = w.gold(100, 9, 10);
    let Reply::Gold(table) = w.done(Command::CommitGold(newer)) else { panic!("no table") };
    let older = w.gold(100, 8, 11);
    assert_eq!(w.refused(Command::CommitGold(older)), ErrorCode::Conflict);
    let earlier = w.gold(99, 12, 11);
    assert_eq!(w.refused(Command::CommitGold(earlier)), ErrorCode::Conflict);
    let mut foreign = w.gold(100, 12, 11);
    foreign.build.files = vec![foreign.files[0].id, foreign.files[0].id];
    assert_eq!(w.refused(Command::CommitGold(foreign)), ErrorCode::InvalidArgument);
    let mut silver = w.gold(100, 12, 11);
    silver.spec.layer = Layer::Silver;
    assert_eq!(w.refused(Command::CommitGold(silver)), ErrorCode::InvalidArgument);
    assert_eq!(live(&w, table), vec![10]);
}

#[test]
fn lineage_goes_from_silver_to_the_first_day_that_has_it() {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let bronze = w.bronze(shard, epoch, run, 0, 3, 0);
    w.done(Command::CommitBronze(bronze));
    let owner = w.claim_bucket();
    let merged = w.merge(owner).unwrap();
    w.done(Command::CommitSilver(merged));
    let (bucket, commit) = w.store.view().silver_commits(silver(), 1).unwrap().pop().unwrap();
    for day in [100, 101] {
        let build = w.gold(day, commit.to.0, 1);
        w.done(Command::CommitGold(build));
    }
    let view = w.store.view();
    let out =
        view.all_edges(&view.silver_node(silver(), bucket, &commit), Direction::Down).unwrap();
    let [edge] = out.as_slice() else { panic!("{out:?}") };
    let LineageNode::Gold { table, date } = edge.to else { panic!("{edge:?}") };
    assert_eq!(date, 100);
    assert_eq!(
        view.all_edges(&LineageNode::Gold { table, date: 100 }, Direction::Up).unwrap(),
        out
    );
    assert!(
        view.all_edges(&LineageNode::Gold { table, date: 101 }, Direction::Up).unwrap().is_empty()
    );
}

/// Returns a build that replaces three of the ten rows of `full` with two.
fn incremental(w: &mut World, full: &CommitGold, base: u64) -> CommitGold {
    let mut next = w.gold(100, 9, 2);
    let kept = &full.files[0];
    next.build.refresh = Some(Box::new(Refresh { base: Some(base), ..Refresh::default() }));
    next.build.files.push(kept.id);
    next.build.rows = 9;
    next.vectors.push(DeletionVectorRef {
        data_file: kept.id,
        version: 1,
        path: format!("{}.puffin", next.files[0].path),
        size: 1,
        offset: 0,
        length: 1,
        cardinality: 3,
    });
    next
}

#[test]
fn a_full_build_keeps_a_file_only_if_no_other_build_has_changed_it() {
    let mut w = World::new();
    let node = |level| Command::PutNode(NodeRecord { level, ..a_node(1) });
    w.done(node(13));
    let full = w.gold(100, 9, 10);
    let Reply::Gold(table) = w.done(Command::CommitGold(full.clone())) else { panic!("no table") };
    let kept = || Command::CommitGold(CommitGold { files: Vec::new(), ..full.clone() });
    assert_eq!(w.refused(kept()), ErrorCode::InvalidArgument);
    w.done(node(14));
    w.done(kept());
    assert_eq!((live(&w, table), rows(&w)), (vec![10], 10));

    let base = w.store.view().table(table).unwrap().version;
    let rival = incremental(&mut w, &full, base);
    w.done(Command::CommitGold(rival));
    assert_eq!(w.refused(kept()), ErrorCode::Conflict);
    crate::invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn an_incremental_build_applies_only_to_the_version_that_it_read() {
    let mut w = World::new();
    let full = w.gold(100, 5, 10);
    let Reply::Gold(table) = w.done(Command::CommitGold(full.clone())) else { panic!("no table") };
    let base = w.store.view().table(table).unwrap().version;
    let [mut miscounted, first, mut rival] = [(); 3].map(|()| incremental(&mut w, &full, base));
    miscounted.build.rows = 12;
    assert_eq!(w.refused(Command::CommitGold(miscounted)), ErrorCode::InvalidArgument);
    w.done(Command::CommitGold(first));
    rival.vectors[0].version = 2;
    assert_eq!(w.refused(Command::CommitGold(rival)), ErrorCode::Conflict);
    assert_eq!((live(&w, table).len(), rows(&w)), (2, 9));

    let again = w.gold(100, 9, 7);
    w.done(Command::CommitGold(again));
    assert_eq!((live(&w, table), rows(&w)), (vec![7], 7));
    assert!(w.store.view().scan::<DeletionVectors>(&table).unwrap().is_empty());
    crate::invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn latest_keeps_35_days_and_the_last_build_of_each_month() {
    // Day 30 is January 31. February ends on day 58, which has no build.
    let built: Vec<u32> = (25..=56).chain(59..=100).collect();
    let recent: Vec<u32> = [30, 56].into_iter().chain(66..=100).collect();
    for (latest, expected) in [(true, &recent), (false, &built)] {
        let mut w = World::new();
        for day in &built {
            let mut commit = w.gold(*day, 5, 1);
            commit.build.refresh = Some(Box::new(Refresh { latest, ..Refresh::default() }));
            w.done(Command::CommitGold(commit));
        }
        let builds = w.store.view().all::<GoldBuilds>().unwrap();
        assert_eq!(&builds.iter().map(|(_, b)| b.date).collect::<Vec<_>>(), expected);
        let ((table, _), _) = builds[0];
        assert_eq!((live(&w, table).len(), rows(&w)), (expected.len(), expected.len() as u64));
    }
}
