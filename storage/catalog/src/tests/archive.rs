//! Archiving changes neither reads nor the effects of commands.

use std::sync::Arc;

use lakewright_proto::*;
use lakewright_storage::object::Store;
use proptest::prelude::*;

use super::world::*;
use crate::archive::{self, Archiver, RunFilter};
use crate::codec::{below, end_of};
use crate::command::*;
use crate::keyspace::*;
use crate::records::*;
use crate::{Catalog, CatalogStore, Read as _, invariants};

/// A catalog that is never archived, and a copy that is.
struct Twins {
    plain: World,
    catalog: Catalog,
    lake: tempfile::TempDir,
    _dir: tempfile::TempDir,
    runtime: tokio::runtime::Runtime,
    runs: Vec<RunId>,
    replayed: usize,
}

/// Applies commands without advancing the clock.
struct Timeless(Arc<CatalogStore>);

#[async_trait::async_trait]
impl crate::Proposer for Timeless {
    async fn propose(&self, command: Vec<u8>) -> crate::Outcome {
        crate::Outcome::Done(self.0.apply_entry(b"1", None, 0, &[command]).unwrap().remove(0))
    }
}

impl Twins {
    fn new(runs: usize) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let lake = tempfile::tempdir().unwrap();
        let store = Arc::new(CatalogStore::open(dir.path(), 8 << 20).unwrap().0);
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        store.attach_lake(Store::local(lake.path()).unwrap());
        let catalog = Catalog::new(Arc::clone(&store), Arc::new(Timeless(store)));
        let mut twins = Self {
            plain: World::new(),
            catalog,
            lake,
            _dir: dir,
            runtime,
            runs: vec![],
            replayed: 0,
        };
        (0..runs).for_each(|_| twins.ingest(RunStatus::Settling, true));
        twins.archive(1);
        twins
    }

    /// Applies the new commands to the copy.
    fn follow(&mut self) {
        let store = self.catalog.store();
        for (at, commands) in &self.plain.log[self.replayed..] {
            let envelope = crate::decode_command(&commands[0]).unwrap();
            let command = crate::encode_command(&store.recall(&envelope).unwrap()).unwrap();
            let answer = store.apply_entry(b"1", None, *at, &[command]).unwrap().remove(0);
            let expected = self.plain.store.view().get::<Answers>(&envelope.id).unwrap().unwrap();
            assert_eq!(answer, expected.reply, "{}", envelope.command);
        }
        self.replayed = self.plain.log.len();
    }

    fn archive(&mut self, keep: usize) {
        self.follow();
        self.runtime.block_on(Archiver::new(keep).pass(&self.catalog)).unwrap();
        while self.plain.store.clock().unwrap().1 < self.catalog.store().clock().unwrap().1 {
            self.plain.done(Command::Tick);
        }
        self.replayed = self.plain.log.len();
    }

    fn ingest(&mut self, status: RunStatus, merges: bool) {
        let w = &mut self.plain;
        let (run, shard) = w.start_run();
        let commit = w.bronze(shard, ShardEpoch(0), run, 2 * self.runs.len() as u64, 2, 0);
        w.done(Command::CommitBronze(commit));
        w.finish(run, status);
        if merges {
            let merge = w.merge(ShardEpoch(0)).unwrap();
            w.done(Command::CommitSilver(merge));
        }
        self.runs.push(run);
    }

    fn delete(&mut self, what: Deletion) {
        // A refusal must be the same in both catalogs, too.
        self.plain.propose(Command::Delete { tenant: tenant(), what }).ok();
        self.follow();
    }

    fn compare(&mut self) {
        self.follow();
        let plain = self.plain.store.view();
        let copy = self.catalog.view();
        for Space { prefix: space, name, .. } in SPACES
            .iter()
            .filter(|space| crate::state::archive::spaces::is_archived(&[space.prefix]))
        {
            let prefix = [*space];
            let end = end_of(&[*space]);
            let all = plain.raw_scan(&prefix).unwrap();
            assert_eq!(copy.raw_scan(&prefix).unwrap(), all, "{name}");
            for key in all.into_iter().flat_map(|(key, _)| [below(key.clone()), key]) {
                let [expected, actual] = [&plain, &copy].map(|view| {
                    (
                        view.raw(&key).unwrap(),
                        view.raw_range(&key, &end, 3).unwrap(),
                        view.raw_last(&prefix, &key).unwrap(),
                    )
                });
                assert_eq!(actual, expected, "{name}");
            }
        }
    }

    /// Replaces a deletion vector and a file 40 times, and returns the version after each time.
    fn replace_files(&mut self) -> Vec<u64> {
        let w = &mut self.plain;
        let (run, shard) = w.start_run();
        let commit = w.bronze(shard, ShardEpoch(0), run, 0, 100, 0);
        w.done(Command::CommitBronze(commit));
        let merge = w.merge(ShardEpoch(0)).unwrap();
        let first = merge.delta.added[0].id;
        w.done(Command::CommitSilver(merge));
        let versions = (1..=40).map(|n| {
            let lookups = w.lookups(ShardEpoch(0), first);
            let build = w.gold(100, n, n);
            w.done(Command::CommitLookups(lookups));
            w.done(Command::CommitGold(build));
            w.store.clock().unwrap().1
        });
        let versions = versions.collect();
        self.wait(crate::LATE_US);
        versions
    }

    fn wait(&mut self, us: i64) {
        self.plain.now += us;
        self.plain.done(Command::Tick);
        self.archive(1);
    }

    /// Returns the number of archive files that hold the entries of replaced files.
    fn files_of_replaced(&self) -> usize {
        let spaces = [Dropped::PREFIX, EndedFiles::PREFIX, EndedVectors::PREFIX];
        let files = self.catalog.view().all::<ArchiveFiles>().unwrap();
        files.iter().filter(|(last, _)| spaces.contains(&last[0])).count()
    }

    fn objects(&self) -> Vec<std::path::PathBuf> {
        let entries = std::fs::read_dir(self.lake.path().join(archive::ROOT));
        entries.into_iter().flatten().map(|entry| entry.unwrap().path()).collect()
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(6))]

    #[test]
    fn any_history_reads_the_same(steps in prop::collection::vec((0..8u8, 0..1_000usize), 30)) {
        let mut t = Twins::new(6);
        for (step, n) in steps {
            let run = t.runs[n % t.runs.len()];
            match step {
                0 | 1 => t.archive(1 + n % 3),
                2 => t.delete(Deletion::Runs(vec![run])),
                3 => {
                    let (replay, _) = t.plain.start(Some(run));
                    t.plain.finish(replay, RunStatus::Cancelled);
                }
                4 => t.ingest(RunStatus::Failed, n < 500),
                _ => t.ingest(RunStatus::Settling, n < 700),
            }
        }
        t.compare();
        t.archive(1);
        t.compare();
        let filter = RunFilter { status: Some(RunStatus::Succeeded), limit: 7, ..Default::default() };
        let newest = |view: crate::View<'_>| -> Vec<Run> {
            let all = view.all::<Runs>().unwrap().into_iter().rev().map(|(_, run)| run);
            all.filter(|run| filter.matches(run)).take(7).collect()
        };
        let resident = newest(t.catalog.view().resident());
        let listed = t.catalog.with_archived_runs(tenant(), filter, resident).unwrap();
        prop_assert_eq!(listed, newest(t.plain.store.view()));
    }
}

#[test]
fn archived_runs_do_not_count_towards_the_limit() {
    let mut t = Twins::new(20);
    invariants::check_all(&t.catalog.view()).unwrap();
    t.delete(Deletion::Runs(t.runs[..5].to_vec()));
    let view = t.catalog.view().resident();
    assert_eq!(view.get::<Counts>(&(tenant(), "runs".into())).unwrap(), Some(2));
    assert_eq!(view.all::<Runs>().unwrap().len(), 2);
    assert_eq!(view.all::<BronzeCommits>().unwrap().len(), 1);
    assert_eq!(view.all::<SilverCommits>().unwrap().len(), 1);
}

#[test]
fn the_files_of_archived_commits_can_be_repacked() {
    let mut t = Twins::new(8);
    let files = t.catalog.view().scan::<Files>(&bronze()).unwrap();
    let inputs = files[1..4].iter().map(|(_, entry)| entry.file.id).collect();
    let output = t.plain.file(0x30, 6);
    t.plain.done(Command::ReplaceBronze(ReplaceBronze { table: bronze(), inputs, output }));
    t.compare();
}

#[test]
fn a_deleted_tenant_leaves_the_archive_with_the_last_backup() {
    let mut t = Twins::new(12);
    let backup = t.catalog.store().clock().unwrap().1;
    let stored = t.objects().len();
    t.delete(Deletion::Tenant);
    t.plain.done(Command::Erase(tenant()));
    t.compare();
    t.archive(1);
    assert!(t.catalog.view().all::<ArchiveFiles>().unwrap().is_empty());
    assert!(t.catalog.view().all::<StaleRecords>().unwrap().is_empty());
    t.plain.now += 2 * crate::LATE_US;
    t.plain.done(Command::Tick);
    t.follow();
    t.runtime.block_on(archive::sweep(&t.catalog, backup)).unwrap();
    assert!(stored > 0 && t.objects().len() == stored);
    t.runtime.block_on(archive::sweep(&t.catalog, u64::MAX)).unwrap();
    assert!(t.objects().is_empty());
}

#[test]
fn replaced_entries_leave_the_catalog_and_then_the_archive() {
    let mut t = Twins::new(0);
    let versions = t.replace_files();
    t.compare();
    for space in [Dropped::PREFIX, EndedFiles::PREFIX, EndedVectors::PREFIX] {
        assert_eq!(t.catalog.view().resident().raw_scan(&[space]).unwrap().len(), 1);
    }
    let read = |view: crate::View<'_>| {
        let oldest = view.cluster().unwrap().unwrap().oldest_readable;
        let mut seen = Vec::new();
        for (table, _) in view.all::<TableIds>().unwrap() {
            for &version in versions.iter().filter(|version| **version >= oldest) {
                let vectors = view.vectors_at(table, version).unwrap();
                seen.push((view.files_seen_at(table, version).unwrap(), vectors));
            }
        }
        (oldest, seen, view.all::<Dropped>().unwrap())
    };
    let due = t.catalog.view().sweep_due(i64::MAX, 0).unwrap();
    for part in due.chunks(25) {
        assert!(t.files_of_replaced() > 0);
        let files = part.iter().map(|(at, id, _)| (*at, *id)).collect();
        t.plain.done(Command::ForgetFiles { files });
        t.follow();
        assert_eq!(read(t.catalog.view()), read(t.plain.store.view()));
        t.archive(1);
        assert_eq!(read(t.catalog.view()), read(t.plain.store.view()));
    }
    assert_eq!(t.files_of_replaced(), 0);
    assert!(t.catalog.view().all::<StaleRecords>().unwrap().is_empty());
}

#[test]
fn a_lost_file_stops_the_sweep_only_until_it_is_overdue() {
    let mut t = Twins::new(0);
    t.replace_files();
    t.objects().iter().for_each(|path| std::fs::remove_file(path).unwrap());
    t.wait(time::DAY_US);
    assert_eq!(t.catalog.view().sweep_due(i64::MAX, 0).unwrap_err().code(), ErrorCode::DataLoss);
    t.wait(time::DAY_US);
    assert_eq!(t.catalog.view().sweep_due(i64::MAX, 0).unwrap().len(), 1);
}

#[test]
fn two_archivers_at_once_lose_nothing() {
    let mut t = Twins::new(4);
    (0..10).for_each(|_| t.ingest(RunStatus::Settling, true));
    t.follow();
    let mut archiver = Archiver::new(1);
    let mut other = Archiver::new(2);
    let both = futures::future::join(archiver.pass(&t.catalog), other.pass(&t.catalog));
    for result in <[_; 2]>::from(t.runtime.block_on(both)) {
        assert!(result.err().is_none_or(|e| e.code == ErrorCode::Conflict));
    }
    t.compare();
}

#[test]
fn a_damaged_or_missing_file_is_an_error() {
    let t = Twins::new(5);
    let read = || t.catalog.view().run(tenant(), t.runs[0]).unwrap_err().code();
    t.objects().iter().for_each(|path| std::fs::write(path, b"PAR1").unwrap());
    assert_eq!(read(), ErrorCode::DataLoss);
    t.objects().iter().for_each(|path| std::fs::remove_file(path).unwrap());
    assert_eq!(read(), ErrorCode::DataLoss);
}

#[test]
fn a_corrected_clock_also_corrects_archived_times() {
    let t = Twins::new(5);
    let time = || t.catalog.view().bronze_commit(CommitSeq(1)).unwrap().committed_at;
    assert!(time() > START);
    let to = START - crate::LATE_US;
    let rewind = ClockCommand::Rewind { to, is_confirmed: true, schedules: Vec::new() };
    t.runtime.block_on(t.catalog.propose("node", Command::Clock(rewind))).unwrap();
    assert_eq!(time(), to);
}

#[test]
fn views_that_wait_for_the_lake_let_commits_pass_and_keep_their_version() {
    let mut t = Twins::new(5);
    let store = Arc::clone(t.catalog.store());
    let read = |view: &crate::View<'_>| {
        let last = view.previous::<BronzeCommits>(&(), &CommitSeq(u64::MAX)).unwrap();
        (view.version().unwrap(), view.all::<Runs>().unwrap(), view.cluster().unwrap(), last)
    };
    let outer = store.view();
    let before = read(&outer);
    let change = || {
        (0..6).for_each(|_| t.ingest(RunStatus::Settling, true));
        t.delete(Deletion::Runs(vec![t.runs[0]]));
        t.archive(1);
    };
    let wait = || {
        std::thread::scope(|scope| scope.spawn(change).join().unwrap());
        Ok(())
    };
    store.view().released(wait).unwrap();
    assert_eq!(read(&outer), before);
    drop(outer);
    assert_eq!(read(&store.view()).1.len(), 10);
}

#[test]
fn an_erasure_clears_the_error_of_an_archived_run() {
    const PERSON: &str = "ann@example.com";
    let quotes = |bytes: &[u8]| String::from_utf8_lossy(bytes).contains(PERSON);
    let is_stored = |t: &Twins| {
        let files = t.catalog.view().all::<ArchiveFiles>().unwrap();
        let fetch = |(_, file)| t.catalog.store().archive.fetch(&file).unwrap();
        files.into_iter().flat_map(fetch).any(|(_, value)| quotes(&value))
    };
    let mut t = Twins::new(0);
    let tenant = tenant();
    let status = RunStatus::Failed;
    let (run, shard) = t.plain.start_run();
    let commit = t.plain.bronze(shard, ShardEpoch(0), run, 0, 2, 0);
    t.plain.done(Command::CommitBronze(commit));
    let error = Some(PERSON.into());
    t.plain.done(Command::FinishRun { tenant, run, status, error, breaks: false, read_by: None });
    t.runs.push(run);
    (0..3).for_each(|_| t.ingest(status, true));
    let request = SubjectErasure {
        tenant,
        number: 1,
        terms: Vec::new(),
        reference: String::new(),
        requested_by: "user".into(),
        requested_at: 0,
        step: ErasureStep::Find,
        waiting_for: None,
        cleared: 0,
        completed_at: None,
        is_lifted: false,
    };
    t.plain.done(Command::Subject(SubjectCommand::Request(Box::new(request))));
    t.archive(1);
    assert!(is_stored(&t));

    let clear = SubjectCommand::Clear(tenant, 1, vec![QuotedValue::Run(run)]);
    let clear = t.plain.envelope(Command::Subject(clear));
    assert!(!quotes(&crate::encode_command(&t.catalog.store().recall(&clear).unwrap()).unwrap()));
    t.plain.send(&clear).unwrap();
    t.compare();
    t.runtime.block_on(archive::purge_runs(&t.catalog, tenant)).unwrap();
    assert!(!is_stored(&t));
    t.compare();
}
