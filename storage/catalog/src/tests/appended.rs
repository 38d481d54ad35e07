//! Validation and snapshot visibility of repacked append-only tables.

use lakewright_proto::*;

use super::world::*;
use crate::Read;
use crate::appended::due;
use crate::command::*;
use crate::invariants;
use crate::keyspace::*;
use crate::records::*;

fn quality() -> TableId {
    TableId(id(0x40))
}

fn files(w: &World, version: Option<u64>) -> Vec<FileId> {
    let view = w.store.view();
    let snapshot = view.table_snapshot(&view.table(quality()).unwrap(), version).unwrap();
    let mut files: Vec<FileId> = snapshot.files.iter().map(|f| f.file.id).collect();
    files.sort_unstable();
    files
}

/// Creates `n` commits of four records and returns their quality files in order.
fn committed(n: u64) -> (World, Vec<FileId>) {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let mut files = Vec::new();
    for i in 0..n {
        let c = w.bronze(shard, epoch, run, i * 4, 4, 0);
        files.push(c.quality[0].id);
        w.done(Command::CommitBronze(c));
    }
    (w, files)
}

fn replace(w: &mut World, inputs: &[FileId], rows: u64) -> Command {
    let output = w.file(0x40, rows);
    Command::ReplaceAppended(ReplaceAppended { table: quality(), inputs: inputs.to_vec(), output })
}

#[test]
fn repack_inputs_must_be_live_and_ordered() {
    let (mut w, files) = committed(5);
    let before = w.store.view().table(quality()).unwrap();
    for (inputs, rows, code) in [
        (vec![files[0]], 4, ErrorCode::InvalidArgument),
        (vec![files[1], files[0]], 8, ErrorCode::InvalidArgument),
        (vec![files[0], files[1]], 7, ErrorCode::InvalidArgument),
        (vec![files[0], files[0]], 8, ErrorCode::Conflict),
        (vec![files[0], FileId(id(0xdead))], 8, ErrorCode::Conflict),
    ] {
        let c = replace(&mut w, &inputs, rows);
        assert_eq!(w.refused(c), code, "{inputs:?} of {rows} rows");
    }
    for table in [bronze(), silver()] {
        let output = w.file(table.0.as_u128(), 8);
        let c = ReplaceAppended { table, inputs: files[..2].to_vec(), output };
        assert_eq!(w.refused(Command::ReplaceAppended(c)), ErrorCode::InvalidArgument, "{table}");
    }
    let mut c =
        ReplaceAppended { table: quality(), inputs: files[..2].to_vec(), output: w.file(0x40, 8) };
    c.output.partition = "year=2026/month=11".into();
    assert_eq!(w.refused(Command::ReplaceAppended(c)), ErrorCode::InvalidArgument);
    assert_eq!(w.store.view().table(quality()).unwrap(), before);
    // The second of two concurrent repacks fails without losing or duplicating rows.
    let first = replace(&mut w, &files[..3], 12);
    let second = replace(&mut w, &files[1..4], 12);
    w.done(first);
    assert_eq!(w.refused(second), ErrorCode::Conflict);
    assert_eq!(w.store.view().table(quality()).unwrap().rows, 20);
    invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn repacking_preserves_snapshots_and_the_table_version() {
    let (mut w, old) = committed(5);
    let pinned = w.store.view().version().unwrap();
    let before = w.store.view().table(quality()).unwrap();
    let c = replace(&mut w, &old[1..4], 12);
    w.done(c);
    let after = w.store.view().table(quality()).unwrap();
    assert_eq!(
        (after.version, after.updated_at, after.rows, after.files),
        (before.version, before.updated_at, before.rows, 3)
    );
    assert_eq!(files(&w, Some(pinned)), old);
    assert_eq!(files(&w, None).len(), 3);
    // Incremental readers find later rows in both original and repacked files.
    let added = |w: &World, id| {
        w.store
            .view()
            .scan::<Files>(&quality())
            .unwrap()
            .into_iter()
            .find(|(k, _)| k.2 == id)
            .unwrap()
            .1
            .added
    };
    let versions: Vec<u64> = old.iter().map(|f| added(&w, *f)).collect();
    let news = |since| {
        w.store
            .view()
            .files_after(quality(), since)
            .unwrap()
            .0
            .iter()
            .map(FileEntry::versions)
            .collect::<Vec<_>>()
    };
    let packed = (versions[1], versions[3]);
    for (since, expected) in [
        (0, vec![(versions[0], versions[0]), packed, (versions[4], versions[4])]),
        (versions[0], vec![packed, (versions[4], versions[4])]),
        (versions[2], vec![packed, (versions[4], versions[4])]),
        (versions[3], vec![(versions[4], versions[4])]),
        (versions[4], vec![]),
    ] {
        let mut actual = news(since);
        actual.sort_unstable();
        assert_eq!(actual, expected, "since {since}");
    }
    assert_eq!(w.store.view().all::<Dropped>().unwrap().len(), 3);
}

#[test]
fn due_groups_are_complete_and_ordered() {
    let (mut w, old) = committed(12);
    let (table, mut stretches) = {
        let view = w.store.view();
        let table = view.table(quality()).unwrap();
        assert!(
            due(&view, &view.table(bronze()).unwrap()).unwrap().is_empty(),
            "Bronze is re-packed by addresses"
        );
        (table.clone(), due(&view, &table).unwrap())
    };
    assert_eq!(stretches.len(), 1);
    let inputs: Vec<FileId> = stretches.remove(0).files.iter().map(|e| e.file.id).collect();
    assert_eq!(inputs, old);
    let c = replace(&mut w, &inputs, 48);
    w.done(c);
    assert!(due(&w.store.view(), &table).unwrap().is_empty());
}
