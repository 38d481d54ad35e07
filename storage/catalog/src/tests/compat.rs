//! Checks that data from earlier versions stays readable. `storage/tests/compat` holds a frozen
//! sample of every key space, every command and a manifest.
//!
//! Never edit these files. After adding a record, command or field, run this test with
//! `LAKEWRIGHT_FREEZE=vNNN` (the next free number) to write the changed encodings to a new
//! directory, and add it to `VERSIONS`. All older directories must still decode. New or changed
//! commands also require a new catalog level.

use std::path::PathBuf;

use lakewright_proto::*;
use lakewright_storage::table::*;

use super::compat_commands::further_commands;
use super::compat_samples::{self, a_file};
use super::world::*;
use crate::codec::decode_value;
use crate::command::*;
use crate::keyspace::*;
use crate::levels::LEVEL;
use crate::reads::manifests;
use crate::records::*;
use crate::{Read, decode_command, encode_command};

/// Frozen versions and their commands' levels. A value must encode as in its newest sample.
const VERSIONS: &[(&str, u32)] = &[
    ("v001", 0),
    ("v002", 1),
    ("v003", 2),
    ("v004", 3),
    ("v005", 5),
    ("v006", 6),
    ("v007", 9),
    ("v008", 10),
    ("v009", 11),
    ("v010", 12),
    ("v011", 13),
    ("v012", 14),
    ("v013", 15),
    ("v014", 16),
    ("v015", 16),
    ("v016", 17),
    ("v017", 18),
    ("v018", 19),
    ("v019", 20),
    ("v020", 21),
    ("v021", 22),
    ("v022", 23),
    ("v023", 24),
    ("v024", 25),
    ("v025", 26),
    ("v026", 27),
    ("v027", 27),
    ("v028", 27),
    ("v029", 27),
    ("v030", 27),
    ("v031", 27),
];

fn dir(version: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../tests/compat").join(version)
}

/// A cluster in which every space has a value.
pub(super) fn everything() -> (World, Vec<(String, Vec<u8>)>) {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let merged = run;
    let epoch = w.claim(shard);
    let c = w.bronze(shard, epoch, run, 0, 10, 2);
    w.done(Command::CommitBronze(c));
    let bucket = w.claim_bucket();
    let m = w.merge(bucket).unwrap();
    let first = m.delta.added[0].id;
    let (old_run, base) = (m.delta.index_added[0].id, w.now);
    w.done(Command::CommitSilver(m));
    let c = w.bronze(shard, epoch, run, 12, 1, 0);
    w.done(Command::CommitBronze(c));
    let mut m = w.merge(bucket).unwrap();
    m.delta.added.clear();
    m.delta.outcomes[0].1 = OutcomeCounts { deleted: 1, ..Default::default() };
    m.delta.index_removed = vec![old_run];
    let path = format!("{}v.puffin", root(0x31));
    m.delta.deletion_vectors = vec![DeletionVectorRef {
        data_file: first,
        version: 1,
        path,
        size: 1,
        offset: 0,
        length: 1,
        cardinality: 1,
    }];
    w.done(Command::CommitSilver(m));
    w.finish(run, RunStatus::Settling);
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let mut c = w.bronze(shard, epoch, run, 13, 1, 0);
    let values = Distinct { seen: ["won".to_owned()].into(), many: false };
    c.profiles = vec![(
        silver(),
        EntityProfile {
            rows: 1,
            nulls: [("c".to_owned(), 1)].into(),
            values: [("e".to_owned(), values)].into(),
            ..EntityProfile::default()
        },
    )];
    w.done(Command::CommitBronze(c));
    let (replay, _) = w.start(Some(run));
    w.done(Command::CommitReplay(CommitReplay {
        shard,
        run: replay,
        offsets: vec![1, 2],
        quality: vec![],
        dead_letters: vec![],
        counts: StreamCounts { read: 2, accepted: 2, ..Default::default() },
        entities: vec![(silver(), EntityCounts { accepted: 2, ..Default::default() })],
        pack: "p1".into(),
        ingested_at: 1,
    }));
    w.done(Command::SetSchedule(a_schedule()));
    w.done(Command::PutNode(a_node(1)));
    w.done(Command::CreateJoinToken {
        hash: [5; 32],
        token: JoinToken { created_at: 1, expires_at: i64::MAX, used_by: None },
    });
    w.done(Command::ShardRead { run, shard, epoch });
    let fired = Fired::Started { next_at: 11, missed: 1 };
    w.done(Command::MoveSchedule { tenant: tenant(), connector: connector(), due: 10, fired });
    w.done(Command::TakeQuota(a_quota_request()));
    let lookups = w.lookups(bucket, first);
    w.done(Command::CommitLookups(lookups));
    let gold = w.gold(20_000, 1, 7);
    w.done(Command::CommitGold(gold));
    w.done(Command::CreateWebhook(a_webhook("ops")));
    w.done(Command::SettleAlerts {
        tenant: tenant(),
        webhook: "ops".into(),
        from: w.webhook("ops").next,
        to: 7 << 50,
        delivery: WebhookOutcome::Delivered,
    });
    let alert = Alert::new(tenant(), "k", "s", "m");
    w.done(Command::RaiseAlert(alert));
    w.done(Command::RaiseAlert(Alert::new(tenant(), "freshness", "thing", "m")));
    let entries: Vec<FileEntry> = w
        .store
        .view()
        .scan::<Files>(&bronze())
        .unwrap()
        .into_iter()
        .map(|(_, f)| f)
        .take(1)
        .collect();
    let path = format!("_lakewright/manifests/tenant_id={}/m", tenant());
    let (manifest, bytes) =
        manifests::encode(FileId(id(0x77)), path, bronze(), 0, &entries).unwrap();
    w.done(Command::FoldFiles {
        table: bronze(),
        bucket: 0,
        manifest,
        files: vec![entries[0].file.id],
    });
    let files: Vec<FileId> = [14, 15]
        .map(|first| {
            let c = w.bronze(shard, epoch, run, first, 1, 0);
            let file = c.files[0].id;
            w.done(Command::CommitBronze(c));
            file
        })
        .to_vec();
    let output = w.file(0x30, 2);
    w.done(Command::ReplaceBronze(ReplaceBronze { table: bronze(), inputs: files, output }));
    // Add new commands here, where they do not shift the frozen IDs that follow.
    let next_id = w.next_id;
    for _ in 0..2 {
        let gold = w.gold(20_001, 9, 7);
        w.done(Command::CommitGold(gold));
    }
    w.done(Command::PutNode(NodeRecord { level: 2, ..a_node(1) }));
    let (quiet, _) = w.start(Some(run));
    w.finish(quiet, RunStatus::Cancelled);
    // The first one, whose records were merged.
    w.done(Command::Delete { tenant: tenant(), what: Deletion::Runs(vec![merged]) });
    w.done(Command::CreateTenant { tenant: a_tenant(0x99, "gone"), tables: vec![] });
    let mart = w.store.view().table_by_name(tenant(), Layer::Gold, "funnel").unwrap().unwrap().id;
    w.done(Command::PutPack(Pack { hash: "p2".into(), ..pack() }));
    w.done(Command::PinPack { tenant: tenant(), hash: "p2".into(), tables: silver_specs() });
    w.done(Command::Delete { tenant: tenant(), what: Deletion::Table(mart) });
    w.done(Command::Delete { tenant: TenantId(id(0x99)), what: Deletion::Tenant });
    let sink = Sink {
        tenant_id: tenant(),
        id: ConnectorId(id(0x51)),
        name: "copy".into(),
        index: "i".into(),
        kind: SinkKind::Pgvector,
        url: "u".into(),
        target: "t".into(),
        created_at: 0,
        synced: None,
        last_error: None,
    };
    let (name, outcome) = (sink.name.clone(), Ok(3));
    let settled = SettleSink { tenant: tenant(), name, id: sink.id, outcome };
    w.done(Command::CreateSink(sink, None));
    w.done(Command::SettleSink(settled));
    let probe = IndexProbe { snapshot: 9, found: 199, wanted: 200, ..IndexProbe::default() };
    w.done(Command::NoteProbe(silver(), probe));
    w.next_id = next_id;
    assert!(w.now > base);
    (w, vec![("manifest".to_owned(), bytes)])
}

fn kind(command: &Command) -> String {
    // The variant's name is the first string of its encoding.
    let value: serde_json::Value = serde_json::to_value(command).unwrap();
    value.as_object().and_then(|o| o.keys().next().cloned()).unwrap()
}

/// Name and bytes of everything that is persisted today.
fn today() -> Vec<(String, Vec<u8>)> {
    let (mut w, mut out) = everything();
    out.extend([compat_samples::of_levels(), compat_samples::of_level_17()].concat());
    out.extend([super::identity::samples(), super::grants::samples()].concat());
    out.extend(
        [super::damage::samples(), super::site::samples(), super::undelete::samples()].concat(),
    );
    out.extend(compat_samples::of_usage().into_iter().chain(super::deliveries::samples()));
    out.extend(
        compat_samples::of_packs_and_notices().into_iter().chain(super::closings::samples()),
    );
    out.extend([super::responses::samples(), super::webhooks::samples()].concat());
    out.extend([super::rebuilds::samples(), super::suspects::samples()].concat());
    out.extend([super::configuration::samples(), super::days::samples()].concat());
    out.extend([super::sequences::samples(), super::sql_tables::samples()].concat());
    out.extend(super::loading::samples());
    out.extend(super::fleet::samples());
    out.extend(super::alerts::samples());
    out.extend(super::mail::samples());
    out.extend([super::error_texts::sample(), compat_samples::replacement_of_a_file()]);
    let test = LineageFact::TestOf("graph".into());
    out.push(compat_samples::command("NoteLineage-test-of", Command::NoteLineage(tenant(), test)));
    out.extend(compat_samples::migrations());
    for Space { prefix, name, .. } in SPACES.iter() {
        if out.iter().any(|(listed, _)| listed.strip_prefix("space-") == Some(*name)) {
            continue;
        }
        let pairs = w.store.view().raw_scan(&[*prefix]).unwrap();
        let (_, value) = pairs.into_iter().next().unwrap_or_else(|| panic!("no value of {name}"));
        // The original sample was a retired vector, and those now have a separate key space.
        let variant = if *name == "deletion_vectors" { "-current" } else { "" };
        out.push((format!("space-{name}{variant}"), value));
    }
    let envelopes: Vec<Envelope> = w
        .log
        .iter()
        .flat_map(|(_, batch)| batch)
        .map(|b| decode_value("a command", b).unwrap())
        .collect();
    for e in envelopes {
        let name = format!("command-{}", kind(&e.command));
        if out.iter().all(|(n, _)| *n != name) {
            out.push((name, encode_command(&e).unwrap()));
        }
    }
    for command in further_commands() {
        let name = format!("command-{}", kind(&command));
        let e = w.envelope(command);
        out.push((name, encode_command(&e).unwrap()));
    }
    let range = FileRange::Versions { first: 3, last: 7 };
    let repacked = FileEntry { file: a_file(), range, added: 9, removed: None };
    out.push(("space-files-repacked".to_owned(), Files::encode(&repacked).unwrap()));
    let upgraded = NodeRecord { level: 1, was_draining: true, ..a_node(1) };
    out.push(("space-nodes-upgraded".to_owned(), Nodes::encode(&upgraded).unwrap()));
    let deleted = Connector { status: ConnectorStatus::Deleted { at: 1 }, ..a_connector() };
    out.push(("space-connectors-deleted".to_owned(), Connectors::encode(&deleted).unwrap()));
    let waits = Some(RunWaits { shard: ShardId(1), why: "w".into(), since: 1 });
    let (_, run) = w.store.view().all::<Runs>().unwrap().remove(0);
    out.push(("space-runs-waiting".to_owned(), Runs::encode(&Run { waits, ..run }).unwrap()));
    let created = Some(CreatedObject { id: "i".into(), at: 1 });
    out.push((
        "space-answers-made".to_owned(),
        Answers::encode(&Answer { content_hash: [7; 32], reply: vec![1], made: created }).unwrap(),
    ));
    let mut export = Vec::new();
    w.store.export(&mut export).unwrap();
    out.push(("export".to_owned(), zstd::bulk::compress(&export, 19).unwrap()));
    out
}

/// Decodes and re-encodes a frozen value to check that nothing is lost.
fn decode_again(name: &str, bytes: &[u8]) -> Vec<u8> {
    if name == "manifest" {
        let entries = manifests::decode(name, bytes).unwrap();
        assert_eq!(entries.len(), 1);
        return bytes.to_vec();
    }
    if name == "export" {
        let copy = World::empty();
        let stream = zstd::bulk::decompress(bytes, 1 << 22).unwrap();
        copy.store.import(&mut stream.as_slice()).unwrap();
        crate::invariants::check_all(&copy.store.view()).unwrap();
        return bytes.to_vec();
    }
    match name.split_once('-') {
        Some(("command", _)) => encode_command(&decode_command(bytes).unwrap()).unwrap(),
        Some(("space", sample)) => {
            let space = SPACES.iter().find(|space| sample.split('-').next() == Some(space.name));
            (space.unwrap().recode)(bytes).unwrap()
        }
        _ => panic!("{name} is not known"),
    }
}

#[test]
fn frozen_bytes_stay_readable_and_are_still_written() {
    let now = today();
    if let Ok(version) = std::env::var("LAKEWRIGHT_FREEZE") {
        assert!(!dir(&version).exists(), "a frozen version is never edited");
        std::fs::create_dir_all(dir(&version)).unwrap();
        for (name, bytes) in now.iter().filter(|(name, bytes)| !is_same(name, bytes)) {
            std::fs::write(dir(&version).join(format!("{name}.hex")), hex::encode(bytes)).unwrap();
        }
    }
    for (version, _) in VERSIONS {
        for file in std::fs::read_dir(dir(version)).unwrap() {
            let path = file.unwrap().path();
            let name = path.file_stem().unwrap().to_str().unwrap().to_owned();
            let frozen = hex::decode(std::fs::read_to_string(&path).unwrap().trim()).unwrap();
            let again = decode_again(&name, &frozen);
            if newest(&name).as_deref() == Some(hex::encode(&frozen).as_str()) {
                assert_eq!(again, frozen, "{name} of {version}");
            }
        }
    }
    for (name, bytes) in now {
        assert!(newest(&name).is_some(), "{name} is not frozen");
        assert!(is_same(&name, &bytes), "the encoding of {name} differs from the frozen sample");
    }
}

#[test]
fn newer_commands_require_their_level() {
    for (version, level) in VERSIONS {
        let files = std::fs::read_dir(dir(version)).unwrap().map(|file| file.unwrap().path());
        let commands: Vec<PathBuf> =
            files.filter(|path| path.to_string_lossy().contains("/command-")).collect();
        for path in commands {
            let frozen = hex::decode(std::fs::read_to_string(&path).unwrap().trim()).unwrap();
            let mut command = decode_command(&frozen).unwrap().command;
            // Advice needs no level, because it is removed while a node cannot read it.
            if command.advice_mut().is_some_and(|advice| !advice.is_empty()) {
                continue;
            }
            assert_eq!(
                command.feature().level(),
                if *level > crate::levels::PREVIOUS_LEVEL { *level } else { 0 },
                "{}: see `command::level`",
                path.display()
            );
        }
    }
    assert!(VERSIONS.iter().all(|(_, level)| *level <= LEVEL), "see `command::level`");
}

#[test]
fn a_space_has_the_level_of_its_first_sample() {
    for space in SPACES.iter() {
        let has_sample = |(version, _): &&(&str, u32)| {
            let files = ["", "-current"].map(|end| format!("space-{}{end}.hex", space.name));
            files.iter().any(|file| dir(version).join(file).exists())
        };
        let first = VERSIONS.iter().find(has_sample).map(|(_, level)| *level);
        assert_eq!(first, Some(space.since.level()), "{}", space.name);
    }
}

/// The last frozen bytes of a value.
pub(super) fn newest(name: &str) -> Option<String> {
    let read = |(version, _): &(&str, u32)| {
        std::fs::read_to_string(dir(version).join(format!("{name}.hex"))).ok()
    };
    VERSIONS.iter().rev().find_map(read).map(|text| text.trim().to_owned())
}

/// Compares a value with its frozen sample, exempting those that contain times and checksums.
fn is_same(name: &str, bytes: &[u8]) -> bool {
    newest(name).is_some_and(|frozen| {
        ["manifest", "export"].contains(&name) || hex::encode(bytes) == frozen
    })
}
