//! Runs from earlier versions stay readable. Never edit the fixtures. For a new format, add one
//! with `LAKEWRIGHT_FREEZE=1` and keep reading the old ones.

use std::path::PathBuf;

use super::*;
use crate::keyindex::v2::writer::Writer;
use crate::object::parts::PartWriter;

fn frozen_entries() -> Vec<Entry> {
    let extreme = Entry {
        version: i64::MIN,
        commit: CommitSeq(u64::MAX),
        address: RecordAddress { shard: ShardId(u64::MAX), offset: u64::MAX },
        hash: u128::MAX,
        partition_at: i64::MIN,
        ..entry(u32::MAX, 1)
    };
    vec![entry(1, 5), tombstone(2, 6), entry(700, 7), extreme]
}

fn fixture(name: &str, written: &str) -> String {
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/compat").join(name);
    if std::env::var_os("LAKEWRIGHT_FREEZE").is_some() && !path.exists() {
        std::fs::write(&path, written).unwrap();
    }
    std::fs::read_to_string(&path).unwrap()
}

#[tokio::test]
async fn the_bytes_of_a_compact_run_are_frozen() {
    let lake = Lake::new();
    let mut entries = [frozen_entries(), loaded(0..130)].concat();
    entries.sort_by_key(|entry| entry.key);
    let parts = PartWriter::new(&lake.store, "index/compact.run".into());
    let mut writer = Writer::new(FileId(Uuid::nil()), parts, 7, entries.len());
    entries.iter().for_each(|entry| writer.push(entry));
    let run = writer.finish(1, Ordinals::ANY).await.unwrap();
    let written = hex::encode(lake.store.get(&run.path).await.unwrap());
    assert_eq!(written, fixture("keyindex-v2.hex", &written).trim());
    assert_eq!(lake.lookup(&[run], &entries, Ordinals::ANY).await.unwrap(), entries);
}

#[tokio::test]
async fn a_frozen_range_run_is_readable() {
    let lake = Lake::new();
    let rows = ranges::rows_of(&ranges::every_shape(40), 1);
    let empty = RangeWriter::of_age(FileId(Uuid::nil()), TenantId(Uuid::nil()), "Order", 7);
    let mut delta = SilverDelta::default();
    ranges::writer(empty, &rows).add_to(&lake.target(), &[], &mut delta).await.unwrap();
    let path = delta.index_added.remove(0).path;
    // Another version of Zstandard may write other bytes, so only the reading is compared.
    let written = hex::encode(lake.store.get(&path).await.unwrap());
    let frozen = hex::decode(fixture("keyindex-range.hex", &written).trim()).unwrap();
    let size = frozen.len() as u64;
    lake.store.put(&path, frozen.into()).await.unwrap();
    let run = RunReader::describe(&lake.store, FileId(Uuid::nil()), path, size).await.unwrap();
    assert_eq!(run.level_order, 7);
    assert_eq!(lake.scanned(&[run]).await, ranges::entries_of(&rows));
}

#[test]
fn ordinals_are_frozen() {
    let keys = ["", "4095", "4096", "E-1234567", "é", "a.csv:0099999", "999999999999999999999999"];
    let ordinals = keys.map(|key| Ordinals::of([Some(key)]).stored().unwrap().0.to_be_bytes());
    let written = hex::encode(ordinals.concat());
    assert_eq!(written, fixture("keyindex-ordinals.hex", &written).trim());
}

#[tokio::test]
async fn the_bytes_of_a_run_are_frozen() {
    let mut lake = Lake::new();
    let run = lake.run(&frozen_entries()).await;
    let written = hex::encode(lake.store.get(&run.path).await.unwrap());
    let frozen = fixture("keyindex-v1.hex", &written);
    assert_eq!(written, frozen.trim(), "today's bytes are those of version 1");
    let bytes = hex::decode(frozen.trim()).unwrap();
    let old = IndexRun {
        id: FileId(Uuid::from_u128(77)),
        path: "index/old.run".into(),
        size: bytes.len() as u64,
        entries: 4,
        level_order: 1,
        keys: None,
    };
    lake.store.put(&old.path, bytes.into()).await.unwrap();
    assert_eq!(lake.entries_for(&[old], &[1, 2, 3, 700, u32::MAX]).await, frozen_entries());
}

#[test]
fn the_identity_of_a_record_is_frozen() {
    let tenant = lakewright_proto::TenantId(Uuid::from_u128(1));
    let mut scratch = Vec::new();
    let id = record_id(tenant, "Order", "scope", "a", &mut scratch);
    assert_eq!(Uuid::from_bytes(id).to_string(), "677b834d-8130-53ed-89b2-5d6a00ff6a6d");
    assert_ne!(id, record_id(tenant, "Order", "scop", "ea", &mut scratch), "parts are delimited");
    assert_eq!(id, record_id(tenant, "Order", "scope", "a", &mut scratch));
}
