//! Lineage pagination returns each edge once, with bounded work despite unrelated commits.

use lakewright_proto::*;
use lakewright_storage::table::StreamCounts;

use super::world::*;
use crate::command::*;
use crate::invariants;
use crate::keyspace::*;
use crate::records::*;
use crate::{Cursor, Direction, LineageEdge, LineageNode, Read as _, View};

/// Reads all edges in pages of `limit` and returns them with the page count.
fn paged(
    view: &View<'_>,
    node: &LineageNode,
    way: Direction,
    limit: usize,
) -> (Vec<LineageEdge>, usize) {
    let mut out = Vec::new();
    let mut at = Some(Cursor::default());
    let mut pages = 0;
    while let Some(from) = at {
        let page = view.edges(node, way, from, limit).unwrap();
        assert!(
            page.edges.len() <= limit,
            "{} edges exceed the limit of {limit}",
            page.edges.len()
        );
        out.extend(page.edges);
        at = page.next;
        pages += 1;
    }
    (out, pages)
}

fn commits(edges: &[LineageEdge]) -> Vec<u64> {
    let commit = |e: &LineageEdge| match &e.from {
        LineageNode::Bronze { commit, .. } => commit.0,
        LineageNode::Silver { to, .. } => to.0,
        other => panic!("{other:?}"),
    };
    edges.iter().map(commit).collect()
}

/// Creates and merges one commit per flag. Only flagged commits feed the Silver table.
fn merged(feeds: &[bool]) -> (World, RunId, ShardId, SilverCommit) {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    for (i, feeds) in feeds.iter().enumerate() {
        let mut c = w.bronze(shard, epoch, run, i as u64 * 3, 3, 0);
        if !feeds {
            c.entities.clear();
        }
        w.done(Command::CommitBronze(c));
    }
    let owner = w.claim_bucket();
    let merge = w.merge(owner).unwrap();
    w.done(Command::CommitSilver(merge));
    let commit = w.store.view().silver_commits(silver(), 1).unwrap().pop().unwrap().1;
    (w, run, shard, commit)
}

#[test]
fn a_silver_commit_scans_only_its_consumed_ranges() {
    let (w, _, _, whole) = merged(&[true; 5]);
    assert!(whole.ranges.is_empty(), "contiguous commits need no ranges");
    assert_eq!(whole.consumed(), [(CommitSeq(1), CommitSeq(5))]);
    drop(w);
    // Interleave many unrelated commits.
    let mut feeds = vec![false; 300];
    for i in [0, 1, 2, 150, 298, 299] {
        feeds[i] = true;
    }
    let (w, _, _, commit) = merged(&feeds);
    let at = |a, b| (CommitSeq(a), CommitSeq(b));
    assert_eq!(commit.consumed(), [at(1, 3), at(151, 151), at(299, 300)]);
    let view = w.store.view();
    let node = view.silver_node(silver(), 0, &commit);
    for (limit, pages) in [(10, 1), (4, 2), (1, 6)] {
        let (edges, taken) = paged(&view, &node, Direction::Up, limit);
        assert_eq!(
            (commits(&edges), taken),
            (vec![1, 2, 3, 151, 299, 300], pages),
            "in pages of {limit}"
        );
    }
    invariants::check_all(&view).unwrap();
}

#[test]
fn replay_and_mart_edges_are_paginated() {
    let (mut w, run, shard, _) = merged(&[true; 9]);
    let (replay, _) = w.start(Some(run));
    let offsets = vec![0, 1, 2, 4, 13, 14, 26];
    let read = offsets.len() as u64;
    let counts = StreamCounts { read, accepted: read, ..Default::default() };
    let entities = vec![(silver(), EntityCounts { accepted: read, ..Default::default() })];
    let quality = vec![];
    let dead_letters = vec![];
    let pack = "p1".into();
    let replayed = CommitReplay {
        shard,
        run: replay,
        offsets,
        quality,
        dead_letters,
        counts,
        entities,
        pack,
        ingested_at: 1,
    };
    let Reply::Bronze(seq) = w.done(Command::CommitReplay(replayed)) else { panic!("a commit") };
    let epoch = w.claim_bucket();
    let merge = w.merge(epoch).unwrap();
    w.done(Command::CommitSilver(merge));
    let build = w.gold(100, seq.0, 1);
    let Reply::Gold(gold) = w.done(Command::CommitGold(build)) else { panic!("a table") };
    let view = w.store.view();
    let node = view.bronze_node(&view.bronze_commit(seq).unwrap()).unwrap();
    for limit in 1..5 {
        assert_eq!(
            commits(&paged(&view, &node, Direction::Up, limit).0),
            [1, 2, 5, 9],
            "in pages of {limit}"
        );
        let (edges, _) =
            paged(&view, &LineageNode::Gold { table: gold, date: 100 }, Direction::Up, limit);
        assert_eq!(commits(&edges), [9, seq.0], "in pages of {limit}");
    }
    assert_eq!(view.all::<GoldBuilds>().unwrap().len(), 1);
}

#[test]
fn lineage_finds_the_first_build_that_reads_a_table() {
    let (mut w, _, _, commit) = merged(&[true; 2]);
    let mut gold = None;
    for date in 100..160 {
        let mut build = w.gold(date, commit.to.0, 1);
        if date < 137 {
            build.build.inputs.clear();
        }
        let Reply::Gold(table) = w.done(Command::CommitGold(build)) else { panic!("a table") };
        gold = Some(table);
    }
    let view = w.store.view();
    let edges = view.all_edges(&view.silver_node(silver(), 0, &commit), Direction::Down).unwrap();
    let to: Vec<_> = edges.into_iter().map(|e| e.to).collect();
    assert_eq!(to, [LineageNode::Gold { table: gold.unwrap(), date: 137 }]);
}

#[test]
fn commit_records_shorten_long_positions() {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let long = |end: u64| SourcePosition(format!("x{}{end}", "ü".repeat(12_000)));
    let mut kept = Vec::new();
    for i in 0..2 {
        let commit = CommitBronze { position: long(i), ..w.bronze(shard, epoch, run, i * 3, 3, 0) };
        let Reply::Bronze(seq) = w.done(Command::CommitBronze(commit)) else { panic!() };
        let source = w.store.view().bronze_commit(seq).unwrap().source;
        let BronzeSource::Read { previous, position, .. } = source else { panic!() };
        assert!(position.0.starts_with("xüü") && position.0.len() < 200, "{position}");
        assert_eq!(previous.as_ref(), kept.last(), "each begins where the one before ends");
        kept.push(position);
    }
    assert_ne!(kept[0], kept[1]);
    let stored = w.store.view().get::<Shards>(&shard).unwrap().unwrap();
    assert_eq!(stored.position, Some(long(1)), "the shard keeps the full position");
}
