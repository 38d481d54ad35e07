//! Export, import, concurrent applies, reopening, damage on disk, large values.

use std::sync::mpsc::{Receiver, sync_channel};
use std::time::Duration;

use lakewright_proto::*;
use lakewright_storage::table::SilverDelta;
use proptest::prelude::*;

use super::world::*;
use crate::command::*;
use crate::keyspace::*;
use crate::records::*;
use crate::{CACHE_BYTES, CatalogStore, Read, encode_command};

fn export(store: &CatalogStore) -> Vec<u8> {
    let mut out = Vec::new();
    store.export(&mut out).unwrap();
    out
}

fn alert(message: String) -> Command {
    Command::RaiseAlert(Alert::new(tenant(), "k", "s", message))
}

#[test]
fn exports_report_the_applied_entry_and_truncation_is_rejected() {
    let w = World::new();
    let bytes = export(&w.store);
    let exported = w.store.export(&mut Vec::new()).unwrap();
    assert_eq!(exported.applied, Some(w.index.to_be_bytes().to_vec()));
    let dir = tempfile::tempdir().unwrap();
    let (copy, _) = CatalogStore::open(dir.path(), CACHE_BYTES).unwrap();
    for cut in [0, 4, 5, 9, bytes.len() / 2, bytes.len() - 1] {
        assert!(copy.import(&mut &bytes[..cut]).is_err(), "cut at {cut}");
    }
    let command = encode_command(&Envelope::new("p", alert("x".into()))).unwrap();
    assert!(
        copy.apply_entry(b"1", None, 1, &[command]).is_err(),
        "a half loaded state takes no writes"
    );
    copy.close().unwrap();
    drop(copy);
    let (copy, trusted) = CatalogStore::open(dir.path(), CACHE_BYTES).unwrap();
    assert!(!trusted, "a half loaded state is not marked as clean");
    copy.import(&mut bytes.as_slice()).unwrap();
    assert_eq!(export(&copy), bytes);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, ..ProptestConfig::default() })]
    #[test]
    fn a_garbled_export_is_refused(at in any::<prop::sample::Index>(), bit in 0u8..8) {
        let w = World::empty();
        w.store.apply_entry(b"1", Some(b"m"), START, &[encode_command(&Envelope { id: CommandId(id(5)), ..Envelope::new("p", init()) }).unwrap()]).unwrap();
        let mut bytes = export(&w.store);
        let at = at.index(bytes.len());
        bytes[at] ^= 1 << bit;
        let dir = tempfile::tempdir().unwrap();
        let (copy, _) = CatalogStore::open(dir.path(), 1 << 20).unwrap();
        prop_assert!(copy.import(&mut bytes.as_slice()).is_err());
    }
}

#[test]
fn concurrent_exports_are_consistent_and_do_not_block_apply() {
    let w = World::new();
    // Each entry raises two alerts: a copy that cuts an entry has an odd number.
    let two = |n: u32| {
        let encoded = |i: u32| {
            encode_command(&Envelope {
                id: CommandId(id(1 << 64 | u128::from(n * 2 + i))),
                principal: "p".into(),
                request: None,
                recalled: Default::default(),
                expected: None,
                stamp: None,
                // A tenant keeps a bounded number of alerts: many tenants keep them all.
                command: Command::RaiseAlert(Alert::new(
                    TenantId(id(u128::from(n / 1_000))),
                    "k",
                    "s",
                    "m".repeat(200),
                )),
            })
        };
        vec![encoded(0).unwrap(), encoded(1).unwrap()]
    };
    let mut n = 0;
    while n < 3_000 {
        w.store.apply_entry(&u64::from(n).to_be_bytes(), None, w.now, &two(n)).unwrap();
        n += 1;
    }
    let (notify, applied) = sync_channel(0);
    let store = &w.store;
    let copies = std::thread::scope(|s| {
        let copier = s.spawn(move || {
            [(); 3].map(|()| {
                let mut out = InterleavedWriter { applied: &applied, chunks: Vec::new() };
                let exported = store.export(&mut out).unwrap();
                assert!(out.chunks.len() > 3, "the export must pause between chunks");
                (exported, out.chunks.concat())
            })
        });
        while !copier.is_finished() {
            store.apply_entry(&u64::from(n).to_be_bytes(), None, w.now, &two(n)).unwrap();
            let _ = notify.try_send(());
            n += 1;
        }
        copier.join().unwrap()
    });
    for (exported, bytes) in copies {
        let dir = tempfile::tempdir().unwrap();
        let (copy, _) = CatalogStore::open(dir.path(), CACHE_BYTES).unwrap();
        copy.import(&mut bytes.as_slice()).unwrap();
        assert_eq!(copy.export(&mut Vec::new()).unwrap(), exported);
        let last = u64::from_be_bytes(exported.applied.unwrap().try_into().unwrap());
        assert_eq!(copy.view().all::<Alerts>().unwrap().len() as u64, 2 * (last + 1));
    }
}

/// Waits for an entry to be applied during each write, so it fails if an export blocks `apply`.
struct InterleavedWriter<'a> {
    applied: &'a Receiver<()>,
    chunks: Vec<Vec<u8>>,
}

impl std::io::Write for InterleavedWriter<'_> {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        self.applied.recv_timeout(Duration::from_secs(120)).map_err(std::io::Error::other)?;
        self.chunks.push(bytes.to_vec());
        Ok(bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

#[test]
fn only_a_clean_stop_is_trusted() {
    let mut w = World::new();
    let before = export(&w.store);
    w.store.close().unwrap();
    let e = w.envelope(alert("late".into()));
    assert!(w.store.apply_entry(b"9", None, 1, &[encode_command(&e).unwrap()]).is_err(), "closed");
    let World { store, dir, .. } = w;
    drop(store);
    let (store, trusted) = CatalogStore::open(dir.path(), CACHE_BYTES).unwrap();
    assert!(trusted);
    assert_eq!(export(&store), before);
    drop(store);
    let (store, trusted) = CatalogStore::open(dir.path(), CACHE_BYTES).unwrap();
    assert!(!trusted, "dropped without close");
    assert!(store.view().cluster().unwrap().is_none());
    assert!(dir.path().join("state.untrusted").exists());
    store.import(&mut before.as_slice()).unwrap();
    store.close().unwrap();
    drop(store);
    let (store, trusted) = CatalogStore::open(dir.path(), CACHE_BYTES).unwrap();
    assert!(trusted);
    assert_eq!(export(&store), before);
}

#[test]
fn disk_corruption_is_detected_without_a_panic() {
    type Damage = fn(&std::path::Path);
    let damages: [Damage; 4] = [
        |dir| {
            let mut bytes = std::fs::read(dir.join("state/db")).unwrap();
            for b in bytes.iter_mut().step_by(97) {
                *b ^= 0x5a;
            }
            std::fs::write(dir.join("state/db"), bytes).unwrap();
        },
        |dir| std::fs::write(dir.join("state/db"), b"").unwrap(),
        |dir| std::fs::write(dir.join("state/conf"), b"garbage").unwrap(),
        |dir| {
            std::fs::write(dir.join("CLEAN"), b"lakewright catalog state 1\napplied none\n")
                .unwrap()
        },
    ];
    for (i, damage) in damages.into_iter().enumerate() {
        let w = World::new();
        let before = export(&w.store);
        w.store.close().unwrap();
        let World { store, dir, .. } = w;
        drop(store);
        damage(dir.path());
        let (store, trusted) = CatalogStore::open(dir.path(), CACHE_BYTES).unwrap();
        // A state that sled repairs is trusted only if it matches the marker.
        if trusted {
            assert_eq!((export(&store), i), (before, 2), "damage {i}");
        } else {
            assert!(store.view().cluster().unwrap().is_none());
        }
    }
}

/// How many pieces of large values there are.
fn pieces(w: &World) -> usize {
    let bytes = export(&w.store);
    // Physical keys of pieces begin with this byte, after two lengths.
    let mut at = 5;
    let mut n = 0;
    while bytes[at..at + 4] != [0xff; 4] {
        let len = |i: usize| u32::from_be_bytes(bytes[i..i + 4].try_into().unwrap()) as usize;
        n += usize::from(bytes[at + 8] == 0xf0);
        at += 8 + len(at) + len(at + 4);
    }
    n
}

#[test]
fn resizing_a_large_value_leaves_no_stale_pieces() {
    let mut w = World::new();
    let put = |w: &mut World, n: usize| {
        let mut c = w.store.view().get::<Connectors>(&(tenant(), connector())).unwrap().unwrap();
        c.config_json = "x".repeat(n);
        w.done(Command::UpdateConnector { connector: c, secrets: vec![], forget: vec![] });
        let stored = w.store.view().get::<Connectors>(&(tenant(), connector())).unwrap().unwrap();
        assert_eq!(stored.config_json.len(), n);
        pieces(w)
    };
    assert_eq!(put(&mut w, 10), 0);
    assert_eq!(put(&mut w, 200_000), 5);
    assert_eq!(put(&mut w, 60_000), 2);
    assert_eq!(put(&mut w, 10), 0);
    assert_eq!(put(&mut w, 60_000), 2);
    let copy = World::empty();
    copy.store.import(&mut export(&w.store).as_slice()).unwrap();
    assert_eq!(
        copy.store.view().get::<Connectors>(&(tenant(), connector())).unwrap(),
        w.store.view().get::<Connectors>(&(tenant(), connector())).unwrap()
    );
}

#[test]
fn a_deleted_large_value_leaves_no_piece() {
    let mut w = World::new();
    let long = "x".repeat(100_000);
    // A file entry with a long partition, dropped by a compaction and then forgotten.
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let c = w.bronze(shard, epoch, run, 0, 3, 0);
    w.done(Command::CommitBronze(c));
    let bucket = w.claim_bucket();
    let mut m = w.merge(bucket).unwrap();
    m.delta.added[0].partition = long;
    let old = m.delta.added[0].id;
    w.done(Command::CommitSilver(m));
    assert_eq!(pieces(&w), 3);
    let delta =
        SilverDelta { added: vec![w.file(0x31, 3)], removed: vec![old], ..Default::default() };
    w.done(Command::CommitCompaction(CommitCompaction {
        table: silver(),
        bucket: 0,
        epoch: bucket,
        inputs: vec![(old, 0)],
        delta,
    }));
    assert_eq!(pieces(&w), 3);
    let due = w.store.view().sweep_due(i64::MAX, 0).unwrap();
    w.done(Command::ForgetFiles { files: due.into_iter().map(|(at, id, _)| (at, id)).collect() });
    assert!(w.store.view().get::<Files>(&(silver(), 0, old)).unwrap().is_none());
    assert_eq!(pieces(&w), 0);
}

/// Bytes that this thread has read from files.
fn bytes_read() -> u64 {
    let io = std::fs::read_to_string("/proc/thread-self/io").unwrap();
    io.lines().find_map(|line| line.strip_prefix("rchar: ")).unwrap().parse().unwrap()
}

#[test]
fn a_clean_stop_reads_nothing_of_a_large_catalog() {
    const CACHE: u64 = 1 << 20;
    let dir = tempfile::tempdir().unwrap();
    let (store, _) = CatalogStore::open(dir.path(), CACHE).unwrap();
    for part in 0..50u8 {
        let pair = |i: u16| {
            ([&[Alerts::PREFIX, part], &i.to_be_bytes()[..]].concat(), Some(vec![part; 1_000]))
        };
        store.write((0..1_000).map(pair).collect(), 0).unwrap();
    }
    let before = bytes_read();
    store.close().unwrap();
    let read = bytes_read() - before;
    assert!(read < CACHE, "closing read {read} bytes");
    drop(store);
    // Opening reads every pair, which confirms that the measurement works.
    let before = bytes_read();
    let (_store, trusted) = CatalogStore::open(dir.path(), CACHE).unwrap();
    assert!(trusted && bytes_read() - before > 40 * CACHE);
}
