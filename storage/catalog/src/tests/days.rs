//! Chains commit whole, and days that share files outlive each other in any order.

use lakewright_proto::{ErrorCode, Layer, TableId};

use super::compat_samples::command;
use super::world::*;
use crate::Read as _;
use crate::command::{Command, CommitGold, MartCommand, ReplaceDay, Reply, SubjectCommand};
use crate::keyspace::GoldBuilds;
use crate::levels::LEVEL;
use crate::records::{ErasureStep, GoldInput, KeptFiles, NodeRecord, Refresh, SubjectErasure};

fn chain(builds: &[&CommitGold]) -> Command {
    Command::Marts(MartCommand::CommitChain(builds.iter().copied().cloned().collect()))
}

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let mut commit = World::new().gold(100, 5, 10);
    let kept = Some(KeptFiles { day: 99, from: 1, until: Some(2) });
    let refresh =
        Refresh { kept, is_unverified: true, verified_on: Some(98), ..Refresh::default() };
    commit.build.refresh = Some(Box::new(refresh));
    let build = commit.build.clone();
    let file = commit.files.first().cloned();
    let day = Box::new(ReplaceDay { table: commit.spec.id, build, file, evidence: None });
    vec![
        command("Marts-chain", chain(&[&commit])),
        command("Marts-detach", Command::Marts(MartCommand::DetachDay(tenant(), day))),
    ]
}

fn upgraded() -> World {
    let mut w = World::new();
    w.done(Command::PutNode(NodeRecord { level: LEVEL, ..a_node(1) }));
    w
}

fn latest(w: &mut World, date: u32, rows: u64) -> CommitGold {
    let mut commit = w.gold(date, 5, rows);
    commit.build.refresh = Some(Box::new(Refresh { latest: true, ..Refresh::default() }));
    commit
}

/// Returns the build of `date` that has the files of `first`.
fn keeping(w: &World, first: &CommitGold, date: u32) -> Command {
    let mut commit = CommitGold { files: Vec::new(), ..first.clone() };
    let base = Some(w.store.view().table(first.spec.id).unwrap().version);
    let kept = Some(KeptFiles { day: first.build.date, ..KeptFiles::default() });
    commit.build.date = date;
    commit.build.refresh =
        Some(Box::new(Refresh { latest: true, base, kept, ..Refresh::default() }));
    Command::CommitGold(commit)
}

/// Returns the date and the number of files of each day, and checks the table's counts.
fn days(w: &World, table: TableId) -> Vec<(u32, usize)> {
    let view = w.store.view();
    let builds = view.scan::<GoldBuilds>(&table).unwrap();
    let table = view.table(table).unwrap();
    assert_eq!(table.rows, builds.iter().map(|(_, build)| build.rows).sum::<u64>());
    assert_eq!(table.files, builds.iter().map(|(_, build)| build.files.len() as u64).sum::<u64>());
    builds.iter().map(|(_, build)| (build.date, build.files.len())).collect()
}

#[test]
fn a_chain_commits_all_builds_or_none() {
    let mut w = upgraded();
    let upstream = w.gold(100, 5, 10);
    let mut reader = w.gold(100, 5, 0);
    reader.spec = spec(0x51, Layer::Gold, "reader", None);
    reader.files = Vec::new();
    reader.build.files = Vec::new();
    reader.build.inputs = vec![GoldInput::at_version(upstream.spec.id, GoldInput::STAGED)];
    assert_eq!(w.refused(chain(&[&reader, &upstream])), ErrorCode::Conflict);
    assert_eq!(w.refused(chain(&[&upstream, &reader, &upstream])), ErrorCode::Conflict);
    assert!(w.store.view().all::<GoldBuilds>().unwrap().is_empty());

    w.done(chain(&[&upstream, &reader]));
    let view = w.store.view();
    let build = view.get::<GoldBuilds>(&(reader.spec.id, 100)).unwrap().unwrap();
    assert_eq!(build.inputs[0].looked_up, view.table(upstream.spec.id).unwrap().version);
}

#[test]
fn a_day_keeps_its_files_during_an_erasure() {
    let mut w = upgraded();
    let first = latest(&mut w, 29, 10);
    w.done(Command::CommitGold(first.clone()));
    let request = SubjectErasure {
        tenant: tenant(),
        number: 1,
        terms: Vec::new(),
        reference: String::new(),
        requested_by: String::new(),
        requested_at: 0,
        step: ErasureStep::Find,
        waiting_for: None,
        cleared: 0,
        completed_at: None,
        is_lifted: false,
    };
    w.done(Command::Subject(SubjectCommand::Request(Box::new(request))));
    let next = keeping(&w, &first, 30);
    assert_eq!(w.refused(next.clone()), ErrorCode::Conflict);
    w.done(Command::Subject(SubjectCommand::Lift(tenant(), 1)));
    w.done(next);
}

#[test]
fn shared_files_pass_to_the_last_day_that_has_them() {
    // Day 30 is January 31.
    let mut w = upgraded();
    let first = latest(&mut w, 29, 10);
    let Reply::Gold(table) = w.done(Command::CommitGold(first.clone())) else { panic!("no table") };
    let late = keeping(&w, &first, 30);
    for date in 30..=32 {
        w.done(keeping(&w, &first, date));
    }
    assert_eq!(w.refused(late), ErrorCode::Conflict);
    assert_eq!(days(&w, table), [(29, 0), (30, 0), (31, 0), (32, 1)]);

    let changed = latest(&mut w, 32, 7);
    w.done(Command::CommitGold(changed));
    assert_eq!(days(&w, table), [(29, 0), (30, 0), (31, 1), (32, 1)]);

    let later = latest(&mut w, 80, 7);
    w.done(Command::CommitGold(later));
    assert_eq!(days(&w, table), [(30, 1), (32, 1), (80, 1)]);
    crate::invariants::check_all(&w.store.view()).unwrap();
}
