//! Tests of writing, reading and unpacking bundles.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;

use lakewright_proto::FileId;
use object_store::memory::InMemory;

use super::writer::{BUNDLE_BYTES, PART_LIMIT};
use super::*;
use crate::paths::{Key, SilverPart, belongs_to, silver_root};

struct Lake {
    store: Store,
    tenant: TenantId,
}

impl Lake {
    fn new() -> Self {
        let store = Store::over(Arc::new(InMemory::new()), "memory");
        Self { store, tenant: TenantId::generate() }
    }

    /// Writes a file of each size in one command. File `n` repeats the byte `n`.
    async fn write(&self, sizes: &[usize]) -> Vec<String> {
        let bundle = Bundle::new(&self.store, self.tenant);
        let mut keys = Vec::new();
        for (number, size) in (0u8..).zip(sizes) {
            let key = self.key();
            bundle.store().put(&key, vec![number; *size].into()).await.unwrap();
            assert_eq!(bundle.store().get_exact(&key, 1..3).await.unwrap(), vec![number; 2]);
            keys.push(key);
        }
        bundle.finish(keys.iter_mut().collect()).await.unwrap();
        keys
    }

    fn key(&self) -> String {
        let file = FileId::generate();
        Key::Silver { tenant: self.tenant, entity: "a".into(), part: SilverPart::Index, file }
            .to_string()
    }

    async fn objects(&self) -> Vec<String> {
        let listing = self.store.inner().list(None).map_ok(|object| object.location.to_string());
        listing.try_collect().await.unwrap()
    }
}

#[tokio::test]
async fn small_files_share_an_object_and_read_as_their_own() {
    let lake = Lake::new();
    let keys = lake.write(&[10, 20, 30]).await;
    assert_eq!(lake.objects().await, [Part::of(&keys[0]).unwrap().bundle]);
    assert_eq!(lake.store.get(&keys[1]).await.unwrap(), vec![1u8; 20]);
    assert_eq!(lake.store.get_range(&keys[2], 25..99).await.unwrap(), vec![2u8; 5]);
    assert_eq!(lake.store.head(&keys[2]).await.unwrap().size, 30);
    assert!(lake.store.get_exact(&keys[0], 5..11).await.unwrap_err().is_lost());
    assert!(belongs_to(lake.tenant, &keys[0]) && !belongs_to(TenantId::generate(), &keys[0]));
    for (entity, count) in [("a", 3), ("b", 0)] {
        let files = list_table(&lake.store, lake.tenant, &silver_root(lake.tenant, entity));
        assert_eq!(files.try_collect::<Vec<_>>().await.unwrap().len(), count);
    }
}

#[tokio::test]
async fn large_single_and_surplus_files_are_ordinary_objects() {
    let lake = Lake::new();
    let are_parts = |keys: Vec<String>| Vec::from_iter(keys.iter().map(|k| Part::of(k).is_some()));
    assert_eq!(are_parts(lake.write(&[PART_LIMIT, 9]).await), [false, false]);
    assert_eq!(are_parts(lake.write(&[BUNDLE_BYTES / 2 - 1; 3]).await), [true, true, false]);
    assert_eq!(lake.objects().await.len(), 4);
}

#[tokio::test]
async fn a_file_that_the_command_omits_or_that_comes_late_keeps_its_key() {
    let lake = Lake::new();
    let bundle = Bundle::new(&lake.store, lake.tenant);
    let store = bundle.store();
    let keys = [lake.key(), lake.key(), lake.key()];
    store.put(&keys[0], "early".into()).await.unwrap();
    store.put(&keys[1], "early".into()).await.unwrap();
    assert!(lake.objects().await.is_empty());
    bundle.finish(Vec::new()).await.unwrap();
    store.put(&keys[2], "late".into()).await.unwrap();
    for key in &keys {
        lake.store.head(key).await.unwrap();
    }
}

#[tokio::test]
async fn unpacking_keeps_the_keys_of_some_parts_and_ends_the_others() {
    let lake = Lake::new();
    let keys = lake.write(&[10, 20, 30]).await;
    let bundle = Part::of(&keys[0]).unwrap().bundle;
    extract(&lake.store, &keys[1]).await.unwrap();
    assert_eq!(lake.objects().await, [bundle.clone(), keys[1].clone()]);
    for _ in 0..2 {
        unpack(&lake.store, &bundle, &keys[2..]).await.unwrap();
    }
    assert_eq!(lake.objects().await.len(), 2);
    assert_eq!(lake.store.get(&keys[0]).await.unwrap_err().code(), ErrorCode::NotFound);
    assert_eq!(lake.store.get(&keys[1]).await.unwrap(), vec![1u8; 20]);
    assert_eq!(lake.store.get_exact(&keys[2], 0..30).await.unwrap(), vec![2u8; 30]);
}

#[tokio::test]
async fn a_truncated_bundle_is_damage_to_its_last_parts() {
    let lake = Lake::new();
    let keys = lake.write(&[10, 10, 10]).await;
    let mut places = Vec::from_iter(keys.iter().map(|key| (Part::of(key).unwrap(), key)));
    places.sort_by_key(|(part, _)| part.range.start);
    let bundle = &places[0].0.bundle;
    let whole = lake.store.get(bundle).await.unwrap();
    lake.store.put(bundle, whole.slice(..15)).await.unwrap();
    lake.store.get_exact(places[0].1, 0..10).await.unwrap();
    for (_, key) in &places[1..] {
        assert_eq!(lake.store.get_exact(key, 0..10).await.unwrap_err().code(), ErrorCode::DataLoss);
    }
    assert_eq!(parts(&lake.store, bundle).await.unwrap_err().code(), ErrorCode::DataLoss);
    lake.write(&[10, 10]).await;
    let files = list_table(&lake.store, lake.tenant, &silver_root(lake.tenant, "a"));
    assert_eq!(files.try_collect::<Vec<_>>().await.unwrap().len(), 2);
}

#[test]
fn only_a_table_file_can_name_a_bundle() {
    let lake = Lake::new();
    let id = FileId::generate();
    let key = paths::part_key(&lake.key(), id, &(3..9));
    assert!(key.ends_with(&format!(".{id}-3-9.run")), "{key}");
    let bundle = format!("bundles/tenant_id={}/{id}.bundle", lake.tenant);
    assert_eq!(Part::of(&key), Some(Part { bundle, range: 3..9 }));
    let upload = format!("{}/a.{id}-3-9.parquet", paths::uploads(lake.tenant, "a"));
    for other in [lake.key(), upload, key.replace("-3-9.", "-9-3."), key.replace("-3-9.", "-03-9.")]
    {
        assert_eq!(Part::of(&other), None, "{other}");
    }
}
