//! Samples of the records and commands of levels 10 to 17, for the tests in `compat`.

use lakewright_proto::{CommandId, CommitSeq, FileId, NodeId, RunId, ShardEpoch, ShardId};
use lakewright_storage::table::{BucketState, DataFile, SilverDelta};

use super::world::*;
use crate::archive::{ArchiveCommand, ArchiveFile, ArchiveStep, Recalled};
use crate::command::*;
use crate::encode_command;
use crate::keyspace::*;
use crate::records::*;

pub(super) fn space<S: KeySpace>(value: &S::Value) -> (String, Vec<u8>) {
    (format!("space-{}", S::NAME), S::encode(value).unwrap())
}

pub(super) fn command(name: &str, command: Command) -> (String, Vec<u8>) {
    let envelope = Envelope { id: CommandId(id(1)), ..Envelope::new("node", command) };
    (format!("command-{name}"), encode_command(&envelope).unwrap())
}

pub(super) fn a_file() -> DataFile {
    let partition = "year=2026/month=11".to_owned();
    DataFile {
        id: FileId(id(9)),
        path: "p/9.parquet".into(),
        size: 3,
        rows: 2,
        partition,
        time_range: (1, 2),
        created_at: 3,
        hidden: None,
        statistics: Vec::new(),
    }
}

pub(super) fn of_levels() -> Vec<(String, Vec<u8>)> {
    [of_level_10(), of_level_11(), of_level_12(), of_level_13(), of_level_14(), of_level_15()]
        .concat()
}

fn of_level_10() -> Vec<(String, Vec<u8>)> {
    let closing = Closing {
        tenant: tenant(),
        month: "2026-03".into(),
        revision: 1,
        known_at: 2,
        closed_by: "c".into(),
        packs: [("p".into(), "p1".into())].into(),
        figures: [("m".into(), Some("3".into()))].into(),
        restated: [("m".into(), Restatement { value: None, why: "w".into(), is_pending: false })]
            .into(),
        locked: Default::default(),
    };
    let check = ClosingCheck {
        tenant: tenant(),
        month: closing.month.clone(),
        known_at: 2,
        restated: closing.restated.clone(),
        message: "m".into(),
    };
    let mut refreshed = World::new().gold(100, 5, 10);
    refreshed.build.refresh = Some(Box::default());
    vec![
        space::<ViewVersions>(&vec!["v0".to_owned()]),
        space::<AuditDays>(&AuditDay { actions: 2, refused: 1 }),
        space::<AuditTallies>(&AuditTally { next: 2, version: 1 }),
        space::<Closings>(&closing),
        space::<TableEvents>(&TableEvent::Rebuilt { version: 2, previous: Some(1) }),
        command("PinViews", super::views::version(1, Some("q"))),
        command("Tick", Command::Tick),
        command("ReopenMonth", Command::ReopenMonth(tenant(), closing.month.clone())),
        command("CloseMonth", Command::CloseMonth(closing)),
        command("NoteClosingCheck", Command::NoteClosingCheck(check)),
        command("CommitGold-refreshed", Command::CommitGold(refreshed)),
    ]
}

fn of_level_11() -> Vec<(String, Vec<u8>)> {
    let webhook = Webhook { format: WebhookFormat::OpenLineage, ..a_webhook("lineage") };
    let lineage = vec![
        space::<LineageQueues>(&LineageQueue { first: 1, next: 2 }),
        space::<LineageEvents>(&LineageEvent { at: 1, fact: LineageFact::Test }),
        command("NoteLineage", Command::NoteLineage(tenant(), LineageFact::Test)),
        command("CreateWebhook-lineage", Command::CreateWebhook(webhook)),
    ];
    [lineage, of_publishing(), of_lifecycle(), of_erasure()].concat()
}

pub(super) fn of_usage() -> Vec<(String, Vec<u8>)> {
    let count = AccessCount { accesses: 3, refused: 1, rows: 5, took_us: 7 };
    let limits = PlanLimits { max_users: Some(2), ..PlanLimits::default() };
    vec![
        space::<AccessDays>(&count),
        space::<AccessPeriods>(&AccessPeriod {
            counted_at: 2,
            counts: [("query".into(), count)].into(),
        }),
        space::<AccessTallies>(&AccessTally { version: 2, known_since: 1 }),
        space::<Plans>(&limits),
        command("Usage", super::usage::count(1, 2)),
        command("Usage-set_plan", Command::Usage(UsageCommand::SetPlan("p".into(), limits))),
        command("Usage-delete_plan", Command::Usage(UsageCommand::DeletePlan("p".into()))),
    ]
}

fn of_publishing() -> Vec<(String, Vec<u8>)> {
    use super::publish::{commit, publication, step};
    let mut w = World::new();
    let first = commit(&w, false);
    w.done(first.clone());
    let acknowledge = step(&w, PublishStep::Acknowledge(Some("glue".into())));
    w.done(acknowledge.clone());
    w.done(commit(&w, false));
    let fail = step(&w, PublishStep::Fail { message: "m".into(), alert: Some("a".into()) });
    w.done(fail.clone());
    vec![
        space::<Publications>(&publication(&w).unwrap()),
        command("Publish-commit", first),
        command("Publish-acknowledge", acknowledge),
        command("Publish-fail", fail),
        command("Publish-cleaned", step(&w, PublishStep::Cleaned(1))),
        command("Publish-withdraw", step(&w, PublishStep::Withdraw(None))),
        command("Publish-forget", step(&w, PublishStep::Forget)),
    ]
}

fn of_lifecycle() -> Vec<(String, Vec<u8>)> {
    let old = LifecyclePolicy::default();
    let new = LifecyclePolicy { retention: true, ..old };
    let hold =
        Hold { name: "h".into(), reason: "r".into(), scope: HoldScope::Tenant, placed_at: 1 };
    let tiers = vec![(FileId(id(2)), StorageClass::GlacierIr)];
    let lifecycle = |name, c| command(name, Command::Lifecycle(c));
    vec![
        space::<LifecyclePolicies>(&new),
        space::<Holds>(&hold),
        space::<Expiries>(&Expiry::default()),
        space::<ExpiredRanges>(&vec![ExpiredRange {
            end: 3,
            expired: ExpiryTimes { first: 1, last: 2 },
        }]),
        space::<FileTiers>(&FileTier::default()),
        lifecycle("Lifecycle-policy", LifecycleCommand::SetPolicy { tenant: tenant(), old, new }),
        lifecycle("Lifecycle-hold", LifecycleCommand::PlaceHold(tenant(), hold)),
        lifecycle("Lifecycle-tiered", LifecycleCommand::Tiered(bronze(), tiers)),
    ]
}

fn of_erasure() -> Vec<(String, Vec<u8>)> {
    let shape = TermShape { tag: 1, lead: 2, length: 3, ignores_case: true };
    let request = SubjectErasure {
        tenant: tenant(),
        number: 1,
        terms: vec![SubjectTerm {
            scope: TermScope::Field,
            hmac: [4; 32],
            shape,
            is_email: true,
            keeps_references: false,
        }],
        reference: "r".into(),
        requested_by: "u".into(),
        requested_at: 5,
        step: ErasureStep::Find,
        waiting_for: None,
        cleared: 0,
        completed_at: None,
        is_lifted: false,
    };
    let digest = FileDigest { path: "p".into(), sha256: "s".into() };
    let file =
        RewrittenFile { table: "t".into(), rows: 1, before: digest.clone(), after: vec![digest] };
    let appended = Box::new(RewriteAppended {
        table: bronze(),
        files: vec![(FileId(id(2)), None)],
        rebuild: vec![silver()],
        receipt: RewriteReceipt { request: 1, files: vec![file.clone()] },
    });
    let from = ErasureStep::Find;
    let to = ErasureStep::Rewrite;
    let advance = SubjectCommand::Advance { tenant: tenant(), request: 1, from, to };
    let pause = RewriteCommand::Pause { table: silver(), bucket: 0 };
    vec![
        space::<SubjectErasures>(&request),
        space::<ErasedKeys>(&()),
        space::<RewrittenFiles>(&file),
        space::<ErasureCounters>(&ErasureCounter::default()),
        space::<BannedFiles>(&1),
        command("Subject-request", Command::Subject(SubjectCommand::Request(Box::new(request)))),
        command("Subject-advance", Command::Subject(advance)),
        command("Rewrite-pause", Command::Rewrite(pause)),
        command("Rewrite-appended", Command::Rewrite(RewriteCommand::Appended(appended))),
    ]
}

fn of_level_12() -> Vec<(String, Vec<u8>)> {
    let table = silver();
    let bucket = 0;
    let epoch = ShardEpoch(1);
    let attempt = id(2);
    let run = super::index::ranged_run(3);
    let file = FileId(id(4));
    let delta = SilverDelta { index_added: vec![run.clone()], ..SilverDelta::default() };
    let merge = IndexMerge { table, bucket, epoch, removed: vec![file], added: vec![run.clone()] };
    let compaction =
        CommitCompaction { table, bucket, epoch, inputs: vec![], delta: delta.clone() };
    let stage = RebuildStage { table, attempt, number: 0, delta: delta.clone() };
    let commit = Box::new(CommitRebuild {
        table,
        bucket,
        epoch,
        watermark: CommitSeq(3),
        version: 4,
        pack: "p1".into(),
        made: BucketState::default(),
        changes: vec![],
        quality: vec![],
        dead_letters: vec![],
        revised: true,
        partial: None,
    });
    let swap = RebuildCommand::Swap { attempt, stages: 1, commit };
    let readers = IndexCommand::PinReaders(NodeId(1), [(table, 5)].into());
    let entry = IndexRuns::encode(&IndexRunEntry { run, added: 5 }).unwrap();
    vec![
        ("space-index_runs-ranged".to_owned(), entry),
        space::<ReplacedRuns>(&ReplacedRun { table, added: 5, removed: 6 }),
        space::<ReaderPins>(&[(table, 5)].into()),
        space::<BackupPins>(&BackupPin { version: 5, is_exact: true, at: 7 }),
        space::<RebuildStages>(&(attempt, delta)),
        command("CommitCompaction-ranged", Command::CommitCompaction(compaction)),
        command("Index-merge", Command::Index(IndexCommand::Merge(merge))),
        command("Index-readers", Command::Index(readers)),
        command("Index-backup", Command::Index(IndexCommand::PinBackup(file, Some(5)))),
        command("Rebuild-stage", Command::Rebuild(RebuildCommand::Stage(stage))),
        command("Rebuild-swap", Command::Rebuild(swap)),
    ]
}

fn of_level_13() -> Vec<(String, Vec<u8>)> {
    let run = RunId(id(2));
    let connector = a_connector().id;
    let mut records = RecordSet::default();
    records.insert(ShardId(1), &(2..5).into());
    let files = vec![LoadedFile {
        path: "p".into(),
        name: "n".into(),
        digest: "d".into(),
        sample: Vec::new(),
        ..LoadedFile::default()
    }];
    let operation = Operation {
        files: files.clone(),
        records: records.clone(),
        ..Operation::new(run, OperationKind::Replace, "u", "s".into())
    };
    let revision = Revision {
        operation: operation.clone(),
        from_pack: "p1".into(),
        pack: "p2".into(),
        tables: vec![],
        withdraw: RecordSet::default(),
        release: records.clone(),
        upto: CommitSeq(3),
    };
    let open = OpenOperation {
        id: run,
        number: 4,
        node: NodeId(1),
        operation: operation.clone(),
        config: Some("{}".into()),
        revision: Some(revision.clone()),
        failure: Some("f".into()),
        effect: Some(Effect::default()),
        withholds: false,
    };
    let altered = TableEvent::Altered {
        version: 2,
        schema_ipc: vec![1],
        unknown: vec!["a".into()],
        since: 1,
    };
    let dismissal = Dismissal { shard: ShardId(1), run, entity: "e".into(), ranges: vec![(1, 2)] };
    let column = StreamColumn {
        name: "b".into(),
        declared: "text".into(),
        id: Some(1),
        former: vec!["a".into()],
    };
    let schema = StreamSchema { columns: vec![column], regular: None };
    let recopy = Some(Recopy { id: 1, ranges: vec![2] });
    let swap = PackSwap {
        old: "p1".into(),
        new: Some("p2".into()),
        tables: vec![],
        indexes: vec!["i".into()],
        connector: None,
    };
    let alter = |change| {
        Command::AlterTable(AlterTable {
            tenant: tenant(),
            table: silver(),
            name: "t".into(),
            change,
        })
    };
    let step = |step| {
        Command::Operation(OperationCommand { tenant: tenant(), table: "t".into(), id: run, step })
    };
    let stage =
        RebuildStage { table: silver(), attempt: id(3), number: 0, delta: SilverDelta::default() };
    vec![
        ("space-table_events-altered".to_owned(), TableEvents::encode(&altered).unwrap()),
        space::<Operations>(&operation),
        space::<OpenOperations>(&open),
        space::<OperationRuns>(&OperationRun { table: "t".into(), operation: run, row_keys: true }),
        space::<Withdrawals>(&(2..5).into()),
        space::<Dismissals>(&dismissal),
        space::<Renamings>(&Renaming {
            last_request: 1,
            table: "t".into(),
            column: Some("a".into()),
            to: "b".into(),
        }),
        space::<StreamStates>(&StreamState {
            schema: schema.clone(),
            recopy,
            ..Default::default()
        }),
        command("Dismiss", Command::Dismiss(tenant(), vec![dismissal])),
        command(
            "NoteStream",
            Command::NoteStream((tenant(), connector, "s".into()), StreamChange::Schema(schema)),
        ),
        command("NoteUnreadable", Command::NoteUnreadable(tenant(), connector)),
        space::<StreamReads>(&StreamRead { succeeded_at: Some(1), failed_at: Some(2) }),
        command("AlterTable-drop", alter(TableChange::Drop(swap.clone()))),
        space::<FormerNames>(&vec!["deal".to_owned()]),
        command(
            "Rename-connector",
            Command::Rename(
                tenant(),
                Rename::Connector(lakewright_proto::ConnectorId(id(1)), "u".into()),
            ),
        ),
        command(
            "Rename-pack",
            Command::Rename(
                tenant(),
                Rename::InPack(Box::new(RenamingPin {
                    hash: "p1".into(),
                    displaced: Some("p2".into()),
                    former: Some(("old".into(), "p0".into())),
                    renamed: vec![TableRename {
                        table: silver(),
                        pack: Some("p0".into()),
                        name: "u".into(),
                        entity: "U".into(),
                        columns: vec![("a".into(), "b".into())],
                        reshaped: silver_specs(),
                    }],
                    tables: silver_specs(),
                })),
            ),
        ),
        command("AlterTable-rename", alter(TableChange::Rename("u".into(), swap))),
        command(
            "AlterTable-erasures",
            alter(TableChange::ExtendErasures { column: "a".into(), to: "b".into() }),
        ),
        command("Operation-begin", step(OperationStep::Begin(NodeId(1), operation.clone().into()))),
        command("Operation-pin", step(OperationStep::Pin("p2".into(), vec![], connector))),
        command("Operation-stage", step(OperationStep::Stage("p2".into(), connector))),
        command("Operation-run", step(OperationStep::Run(run, "{}".into()))),
        command("Operation-commit", step(OperationStep::Commit(files))),
        command("Operation-revise", step(OperationStep::Revise(revision.into()))),
        command(
            "Operation-swap",
            step(OperationStep::Swap(RebuildCommand::Stage(stage), Effect::default())),
        ),
        command("Operation-fail", step(OperationStep::Fail("f".into()))),
        command("Operation-settle", step(OperationStep::Settle(OperationState::Failed))),
        command("Operation-release", step(OperationStep::Release)),
        command("Operation-follow", step(OperationStep::Follow("p1".into(), "p2".into(), vec![]))),
        command("Operation-reinstate", step(OperationStep::Reinstate(operation.into(), records))),
    ]
}

fn of_level_14() -> Vec<(String, Vec<u8>)> {
    let file = ArchiveFile {
        id: FileId(id(1)),
        first: "a".into(),
        last: "z".into(),
        weight: 1,
        crc: 2,
        labels: [3].into(),
        not_after: Some(4),
    };
    let step = ArchiveStep {
        replaced: vec![file.clone()],
        moved: vec![("k".into(), 1)],
        purged: vec!["j".into()],
        added: vec![file.clone()],
    };
    let recalled = Envelope {
        id: CommandId(id(1)),
        recalled: Recalled { records: vec![("k".into(), "v".into())], erasable: vec!["j".into()] },
        ..Envelope::new("node", Command::Archive(ArchiveCommand::Forget(vec![file.id])))
    };
    let rewind = ClockCommand::Rewind {
        to: 1,
        is_confirmed: true,
        schedules: vec![(tenant(), connector(), 2)],
    };
    let announce =
        LifecycleCommand::Announce(silver(), 1, Alert::new(tenant(), "k", "s", "m").into());
    let old = LifecyclePolicy {
        retention: true,
        bronze_days: 1,
        silver_days: 2,
        gold_days: 3,
        platinum_days: 4,
        ia_days: 5,
        glacier_days: 6,
        current_rows: None,
        expires_undecided: false,
    };
    let new = LifecyclePolicy { current_rows: Some(false), ..old };
    vec![
        space::<ArchiveFiles>(&file),
        space::<StaleRecords>(&()),
        space::<ReplacedArchiveFiles>(&ArchiveReplacement { version: 1, at: 2 }),
        ("command-Archive-forget".to_owned(), encode_command(&recalled).unwrap()),
        command("Archive-step", Command::Archive(ArchiveCommand::Step(step))),
        command("Clock-note", Command::Clock(ClockCommand::Note(1))),
        command("Clock-confirm", Command::Clock(ClockCommand::Confirm(ClockJump { at: 1, by: 2 }))),
        command("Clock-rewind", Command::Clock(rewind)),
        command("Lifecycle-announce", Command::Lifecycle(announce)),
        command(
            "Lifecycle-current-rows",
            Command::Lifecycle(LifecycleCommand::SetPolicy { tenant: tenant(), old, new }),
        ),
    ]
}

fn of_level_15() -> Vec<(String, Vec<u8>)> {
    let scram = Some(Box::new(ScramKeys { stored: [1; 32], server: [2; 32] }));
    let Command::InitCluster { token, .. } = init() else { unreachable!() };
    let token = Token { scram, ..token };
    let compatible = Tenant { postgres_compatibility: true, ..a_tenant(1, "acme") };
    let file = LoadedFile {
        path: "p".into(),
        name: "n".into(),
        digest: "d".into(),
        sample: vec![1, 2],
        ..LoadedFile::default()
    };
    let load = Operation {
        files: vec![file],
        ..Operation::new(RunId(id(2)), OperationKind::Replace, "u", "s".into())
    };
    let mut commit = World::new().gold(100, 5, 10);
    commit.build.refresh = Some(Box::new(Refresh { frozen: true, ..Refresh::default() }));
    let Command::PinViews(mut views) = super::views::version(1, None) else { unreachable!() };
    views.tables.push(TableBuild { pack: pack(), commit });
    vec![
        ("space-tenants-compatible".to_owned(), Tenants::encode(&compatible).unwrap()),
        ("space-operations-sampled".to_owned(), Operations::encode(&load).unwrap()),
        command("SetPostgresCompatibility", Command::SetPostgresCompatibility(tenant(), true)),
        command("CreateToken-scram", Command::CreateToken { token, hash: [3; 32] }),
        command("PinViews-tables", Command::PinViews(views)),
    ]
}

pub(super) fn of_level_17() -> Vec<(String, Vec<u8>)> {
    let kept = Tenant { compatibility: Some(Release::V0_3), ..a_tenant(1, "acme") };
    vec![
        ("space-tenants-release".to_owned(), Tenants::encode(&kept).unwrap()),
        command("SetCompatibility", Command::SetCompatibility(tenant(), Release::V0_4)),
    ]
}

pub(super) fn of_packs_and_notices() -> [(String, Vec<u8>); 4] {
    let rates = space::<PastRates>(&vec![("EUR".to_owned(), 1, Some("2".to_owned()))]);
    let mut publish = super::publish::commit(&World::new(), false);
    if let Command::Publish(PublishCommand { step: PublishStep::Commit { metadata, .. }, .. }) =
        &mut publish
    {
        metadata.notice = "n".into();
    }
    let replace = Command::ReplacePack(tenant(), "p0".into(), pack(), silver_specs());
    let derived = command("PutPack-derived", Command::PutPack(Pack { is_derived: true, ..pack() }));
    [rates, derived, command("ReplacePack", replace), command("Publish-notice", publish)]
}

/// The records and commands with which tenants are migrated.
pub(super) fn migrations() -> Vec<(String, Vec<u8>)> {
    let mut migrated = Tenant::new(tenant(), "acme".into(), "Acme".into(), "standard".into(), 1);
    migrated.builtin_packs.insert("crm".into(), "d".into());
    let followed =
        Command::NoteBuiltinPack { tenant: tenant(), name: "crm".into(), digest: "d".into() };
    vec![
        command(
            "CreateTenant-migrated",
            Command::CreateTenant { tenant: migrated, tables: vec![] },
        ),
        command("NoteMigration", Command::NoteMigration(tenant(), 27)),
        command("NoteBuiltinPack", followed),
    ]
}

/// The revision that puts a load in the place of one file.
pub(super) fn replacement_of_a_file() -> (String, Vec<u8>) {
    let run = RunId(id(2));
    let load = Operation::new(run, OperationKind::Load, "u", "s".into());
    let revision = Revision {
        operation: Operation { replaces_file: true, ..load },
        from_pack: "p1".into(),
        pack: "p1".into(),
        tables: Vec::new(),
        withdraw: RecordSet::default(),
        release: RecordSet::default(),
        upto: CommitSeq(3),
    };
    let step = OperationStep::Revise(revision.into());
    let revise = OperationCommand { tenant: tenant(), table: "t".into(), id: run, step };
    command("Operation-revise-file", Command::Operation(revise))
}
