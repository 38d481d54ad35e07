//! Deletes the Iceberg objects that no readable snapshot uses.
//!
//! A snapshot uses only objects of its parent and objects written after its parent. So an object
//! that predates a snapshot and is not part of it is not part of any later snapshot either.

use std::collections::HashSet;

use futures::TryStreamExt as _;
use lakewright_proto::boxed;
use lakewright_storage::error::Result;
use lakewright_storage::object::Store;

use crate::avro::{read_list, read_manifest};
use crate::layout::{MANIFEST_LIST, file_name, hint_key, version_of};

const CONCURRENCY: usize = 8;

/// Deletes the objects that only snapshots before catalog version `oldest` use.
#[boxed]
pub async fn delete_unused(store: &Store, directory: &str, oldest: u64) -> Result<()> {
    let mut used = HashSet::new();
    let mut is_found = false;
    let mut objects = store.list(&format!("{directory}/metadata"));
    while let Some(object) = objects.try_next().await? {
        let key: &str = object.location.as_ref();
        if !key.ends_with(MANIFEST_LIST) || version_of(key) != Some(oldest) {
            continue;
        }
        is_found = true;
        for manifest in read_list(store, directory, key).await? {
            let entries = read_manifest(store, directory, &manifest).await?;
            let paths = entries.iter().map(|entry| entry.file.file_path());
            let metadata_files = paths.filter(|path| version_of(path).is_some());
            used.extend(metadata_files.map(|path| file_name(path).to_owned()));
            used.insert(file_name(&manifest.manifest_path).to_owned());
        }
    }
    if !is_found {
        // After a restore, the snapshot may be gone. The objects are deleted when it expires.
        return Ok(());
    }
    delete_before(store, directory, oldest, &used).await
}

/// Deletes the version hint and all objects written before a catalog version.
#[boxed]
pub async fn delete_all(store: &Store, directory: &str, before: u64) -> Result<()> {
    store.delete(&hint_key(directory)).await?;
    delete_before(store, directory, before, &HashSet::new()).await
}

async fn delete_before(
    store: &Store,
    directory: &str,
    version: u64,
    used: &HashSet<String>,
) -> Result<()> {
    for folder in ["metadata", "data"] {
        let objects = store.list(&format!("{directory}/{folder}"));
        let deleted = objects.try_for_each_concurrent(CONCURRENCY, |object| async move {
            let key: &str = object.location.as_ref();
            match version_of(key).is_some_and(|v| v < version) && !used.contains(file_name(key)) {
                true => store.delete(key).await,
                false => Ok(()),
            }
        });
        deleted.await?;
    }
    Ok(())
}
