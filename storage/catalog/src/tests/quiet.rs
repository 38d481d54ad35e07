//! Pruning of empty runs.

use lakewright_proto::*;

use super::world::*;
use crate::Read;
use crate::apply::quiet::KEPT;
use crate::command::*;
use crate::keyspace::*;
use crate::records::*;

fn runs(w: &World) -> Vec<RunId> {
    w.store.view().scan::<Runs>(&tenant()).unwrap().into_iter().map(|((_, id), _)| id).collect()
}

#[test]
fn pruning_keeps_recent_and_nonempty_runs() {
    let mut w = World::new();
    let (full, shard) = w.start_run();
    let epoch = w.claim(shard);
    let commit = w.bronze(shard, epoch, full, 0, 3, 0);
    w.done(Command::CommitBronze(commit));
    w.finish(full, RunStatus::Failed);
    let quiet = |w: &mut World, status| {
        let (run, _) = w.start_run();
        w.finish(run, status);
        run
    };
    // Runs that do not fail never evict a failed run.
    let failed = quiet(&mut w, RunStatus::Failed);
    let empty: Vec<RunId> = (0..KEPT + 5)
        .map(|n| quiet(&mut w, [RunStatus::Settling, RunStatus::Cancelled][n % 2]))
        .collect();
    let kept: Vec<RunId> = [full, failed].into_iter().chain(empty[5..].iter().copied()).collect();
    assert_eq!(runs(&w), kept);
    assert_eq!(w.store.view().all::<QuietRuns>().unwrap().len(), 1 + KEPT);
}

#[test]
fn a_long_run_is_not_pruned_when_it_fails() {
    let mut w = World::new();
    let (full, shard) = w.start_run();
    let epoch = w.claim(shard);
    let commit = w.bronze(shard, epoch, full, 0, 3, 1);
    w.done(Command::CommitBronze(commit));
    // Replays can run concurrently.
    let (old, _) = w.start(Some(full));
    for _ in 0..KEPT + 1 {
        let (run, _) = w.start(Some(full));
        w.finish(run, RunStatus::Failed);
    }
    let error = Some("no".into());
    w.done(Command::FinishRun {
        tenant: tenant(),
        run: old,
        status: RunStatus::Failed,
        error,
        breaks: true,
        read_by: None,
    });
    assert_eq!(w.run(old).status, RunStatus::Failed);
    assert_eq!(runs(&w).len(), 1 + KEPT);
}
