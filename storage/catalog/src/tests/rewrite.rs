//! Rewrites preserve the invariants and exclude concurrent writers.

use lakewright_proto::*;
use lakewright_storage::table::SilverDelta;

use super::world::*;
use crate::Read;
use crate::command::*;
use crate::invariants;
use crate::keyspace::*;
use crate::reads::manifests::encode;

/// Two Bronze commits of four records each, and their files.
fn committed() -> (World, ShardId, Vec<FileId>) {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let mut files = Vec::new();
    for first in [0, 4] {
        let commit = w.bronze(shard, epoch, run, first, 4, 0);
        files.push(commit.files[0].id);
        w.done(Command::CommitBronze(commit));
    }
    (w, shard, files)
}

fn rewrite_bronze(w: &mut World, input: FileId, rows: u64) -> Command {
    Command::Rewrite(RewriteCommand::Appended(Box::new(RewriteAppended {
        table: bronze(),
        files: vec![(input, Some(w.file(0x30, rows)))],
        rebuild: Vec::new(),
        receipt: RewriteReceipt { request: 1, files: Vec::new() },
    })))
}

fn pause(w: &mut World) -> ShardEpoch {
    w.done(Command::Rewrite(RewriteCommand::Pause { table: silver(), bucket: 0 }));
    w.store.view().bucket_state(silver(), 0).unwrap().epoch
}

#[test]
fn a_folded_bronze_file_is_replaced_at_the_same_addresses() {
    let (mut w, shard, files) = committed();
    let entries = w.store.view().scan::<Files>(&bronze()).unwrap();
    let entries: Vec<_> = entries.into_iter().map(|(_, entry)| entry).collect();
    let id = FileId(w.fresh());
    let path = format!("_lakewright/manifests/tenant_id={}/table=t/{id}.manifest", tenant());
    let (manifest, _) = encode(id, path, bronze(), 0, &entries).unwrap();
    w.done(Command::FoldFiles { table: bronze(), bucket: 0, manifest, files: files.clone() });
    let rewrite = rewrite_bronze(&mut w, files[1], 4);
    assert_eq!(w.refused(rewrite.clone()), ErrorCode::Conflict);

    let unfold = |entries| {
        Command::Rewrite(RewriteCommand::Unfold { table: bronze(), manifest: id, entries })
    };
    assert_eq!(w.refused(unfold(entries[..1].to_vec())), ErrorCode::Conflict);
    w.done(unfold(entries));
    let short = rewrite_bronze(&mut w, files[1], 3);
    assert_eq!(w.refused(short), ErrorCode::InvalidArgument);
    w.done(rewrite);

    let repack = ReplaceBronze { table: bronze(), inputs: files.clone(), output: w.file(0x30, 8) };
    assert_eq!(w.refused(Command::ReplaceBronze(repack)), ErrorCode::Conflict);
    let view = w.store.view();
    let shard = view.get::<Shards>(&shard).unwrap().unwrap();
    let entries = view.bronze_lookup(&shard, 0, 8).unwrap().entries;
    assert_eq!(
        entries.iter().map(|e| files.contains(&e.file.id)).collect::<Vec<_>>(),
        [true, false]
    );
    invariants::check_all(&view).unwrap();
}

#[test]
fn a_bronze_rewrite_restarts_a_running_rebuild() {
    let (mut w, _, files) = committed();
    let epoch = w.claim_bucket();
    w.done(Command::RequestRebuild { tenant: tenant(), table: silver(), reason: "test".into() });
    let before = w.store.view().table(silver()).unwrap().pending_rebuild.unwrap();
    let rewrite = rewrite_bronze(&mut w, files[0], 4);
    w.done(rewrite);
    assert_ne!(w.store.view().table(silver()).unwrap().pending_rebuild.unwrap(), before);
    assert_ne!(w.store.view().bucket_state(silver(), 0).unwrap().epoch, epoch);
}

#[test]
fn a_silver_rewrite_and_a_merge_fence_each_other() {
    let (mut w, ..) = committed();
    let epoch = w.claim_bucket();
    let merge = w.merge(epoch).unwrap();
    let lapsed = pause(&mut w);
    assert_eq!(w.refused(Command::CommitSilver(merge.clone())), ErrorCode::Fenced);
    let epoch = w.claim_bucket();
    let removed = vec![merge.delta.added[0].id];
    w.done(Command::CommitSilver(CommitSilver { epoch, ..merge }));

    let version = w.store.view().table(silver()).unwrap().version;
    let delta = SilverDelta { added: vec![w.file(0x31, 5)], removed, ..SilverDelta::default() };
    let rewrite = |epoch, version, rows| {
        let table = silver();
        let delta = delta.clone();
        let c = RewriteSilver { table, bucket: 0, epoch, version, delta, rows, receipt: None };
        Command::Rewrite(RewriteCommand::Silver(Box::new(c)))
    };
    assert_eq!(w.refused(rewrite(lapsed, version, 3)), ErrorCode::Fenced);
    let epoch = pause(&mut w);
    assert_eq!(w.refused(rewrite(epoch, version - 1, 3)), ErrorCode::Conflict);
    assert_eq!(w.refused(rewrite(epoch, version, 2)), ErrorCode::InvalidArgument);
    w.done(rewrite(epoch, version, 3));
    assert_eq!(w.store.view().table(silver()).unwrap().rows, 5);
    invariants::check_all(&w.store.view()).unwrap();
}
