//! Deletes a tenant's replaced and uncommitted files without the usual day of delay.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use arrow::array::RecordBatch;
use futures::TryStreamExt as _;
use futures::future::try_join_all;
use lakewright_actors::pipeline::subject::Subject;
use lakewright_actors::services::Services;
use lakewright_catalog::command::SubjectCommand;
use lakewright_catalog::is_orphan;
use lakewright_catalog::keyspace::Dropped;
use lakewright_catalog::reads::manifests;
use lakewright_proto::{Error, ErrorCode, FileId, TenantId};
use lakewright_storage::StorageError;
use lakewright_storage::clock::cluster_us;
use lakewright_storage::object::{Store, bundle};
use lakewright_storage::paths::{Key, Part, belongs_to, tenant_roots};

use crate::commands::{BATCH, propose};

/// The time that a writer has to commit a file before it must write it again.
const GRACE: Duration = Duration::from_secs(3);
const CONCURRENCY: usize = 8;

/// Files by path, with their IDs and sizes.
type Listing = BTreeMap<String, (FileId, u64)>;

fn extension(path: &str) -> &str {
    path.rsplit('.').next().unwrap_or_default()
}

/// Returns the files with values or keys that no current table version references or ever will.
pub async fn obsolete(
    services: &Services,
    tenant: TenantId,
    subject: &Subject,
) -> Result<Vec<String>, Error> {
    let mut orphans = Listing::new();
    for root in tenant_roots(tenant) {
        let mut objects = bundle::list_files(&services.store, &root);
        while let Some((path, size)) = objects.try_next().await? {
            let kind = extension(&path);
            let is_wanted = matches!(kind, "parquet" | "run" | "zip");
            if let (Ok(key), true) = (path.parse::<Key>(), is_wanted) {
                orphans.insert(path, (key.file(), size));
            }
        }
    }
    keep_unreferenced(services, tenant, &mut orphans).await?;
    if services.catalog.view().holds_objects(cluster_us())? {
        // After a restore, these can be the only copy of records that were not recovered.
        let select = |rows: &RecordBatch| subject.rows("", rows).map_err(StorageError::from);
        for (path, (_, size)) in orphans.clone() {
            if extension(&path) == "parquet"
                && super::days::hits(&services.store, &select, &path, size).await? == 0
            {
                orphans.remove(&path);
            }
        }
    }
    if !orphans.is_empty() {
        tokio::time::sleep(GRACE).await;
        keep_unreferenced(services, tenant, &mut orphans).await?;
        // A bundle outlasts many forgotten parts, which are too old to be committed.
        let now = services.catalog.store().clock()?.0;
        let is_held = services.catalog.view().holds_objects(now)?;
        let mut ids = Vec::new();
        for (path, (id, _)) in &orphans {
            if is_held || Part::of(path).is_none() || !is_orphan(*id, false, now) {
                ids.push(*id);
            }
        }
        for some in ids.chunks(BATCH) {
            propose(services, SubjectCommand::Ban(tenant, some.to_vec())).await?;
        }
        keep_unreferenced(services, tenant, &mut orphans).await?;
    }
    let mut paths: BTreeSet<String> = orphans.into_keys().collect();
    // The entries stay for the sweep, because removing them ends time travel for all tenants.
    services.catalog.each::<Dropped>(&(), |_, file| {
        if matches!(extension(&file.path), "parquet" | "zip" | "run")
            && belongs_to(tenant, &file.path)
        {
            paths.insert(file.path);
        }
    })?;
    Ok(paths.into_iter().collect())
}

async fn keep_unreferenced(
    services: &Services,
    tenant: TenantId,
    files: &mut Listing,
) -> Result<(), Error> {
    let tables = services.catalog.view().tables(tenant)?;
    for table in tables {
        if table.pending_rebuild.is_some() {
            let why = format!("the rebuild of silver.{} must finish first", table.name);
            return Err(Error::new(ErrorCode::Unavailable, why));
        }
        let named = services.catalog.store().referenced_files(table.id)?;
        files.retain(|path, _| !named.contains(path));
        for manifest in &named.manifests {
            for entry in manifests::load(services.store.inner().as_ref(), manifest).await? {
                // A replaced file can outlast its entry in `Dropped`, as the part of a bundle.
                if entry.removed.is_none() {
                    files.remove(&entry.file.path);
                }
            }
        }
    }
    Ok(())
}

/// Deletes the bundles that have any of these files, and keeps their other parts.
async fn unpack_without(store: &Store, paths: &[String]) -> Result<(), StorageError> {
    let ended: BTreeSet<&str> = paths.iter().map(String::as_str).collect();
    let places = paths.iter().filter_map(|path| Part::of(path));
    let bundles = Vec::from_iter(BTreeSet::from_iter(places.map(|part| part.bundle)));
    for some in bundles.chunks(bundle::CONCURRENCY) {
        let unpacks: Vec<_> = some.iter().map(|key| unpack_one(store, key, &ended)).collect();
        try_join_all(unpacks).await?;
    }
    Ok(())
}

async fn unpack_one(store: &Store, key: &str, ended: &BTreeSet<&str>) -> Result<(), StorageError> {
    let mut kept = Vec::from_iter(bundle::parts(store, key).await?.into_iter().map(|of| of.0));
    kept.retain(|part| !ended.contains(part.as_str()));
    bundle::unpack(store, key, &kept).await
}

/// Deletes objects and partial files, unless a restore has given the store to another cluster.
pub async fn delete(services: &Services, paths: &[String]) -> Result<(), Error> {
    services.check_store().await?;
    services.store.remove_partial_files().await?;
    unpack_without(&services.store, paths).await?;
    for some in paths.chunks(CONCURRENCY) {
        let deletes: Vec<_> = some.iter().map(|path| services.store.delete(path)).collect();
        try_join_all(deletes).await?;
        lakewright_storage::crash::point("erasure.file.deleted");
    }
    Ok(())
}
