//! Deletes orphans, which a crash leaves between writing a file and committing it. Each table is
//! swept daily. An object is deleted only if it has a Lakewright file name, its ID is over a day
//! old, and neither the catalog nor a manifest references it. Incomplete multipart uploads follow
//! the same rule.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use futures::stream::{self, StreamExt, TryStreamExt};
use lakewright_catalog::keyspace::{DroppedTables, TableIds, Tenants};
use lakewright_catalog::reads::manifests;
use lakewright_catalog::records::{ICEBERG_DIRECTORY, Table};
use lakewright_catalog::{ORPHAN_AGE_US, Read as _, ReferencedFiles, is_orphan};
use lakewright_proto::{FileId, TableId, TenantId, boxed};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::paths::{Key, gold_root, manifest_root, strip_scratch_prefix};

use crate::error::WorkError;
use crate::services::Services;
use crate::services::metrics;

/// The initial delay, which avoids competing with startup.
const INITIAL_DELAY: Duration = Duration::from_secs(600);
/// How often all tables are swept.
const INTERVAL: Duration = Duration::from_secs(24 * 3_600);
/// The pause between tables.
const PAUSE: Duration = Duration::from_secs(1);
/// The maximum number of candidates held in memory.
const BATCH: usize = 4_096;

/// Sweeps until the node stops.
#[boxed]
pub async fn sweep(services: Arc<Services>) {
    // No object of a new cluster is old enough to delete, and a sweep lists every table.
    let is_new = (0..ORPHAN_AGE_US).contains(&(cluster_us() - services.cluster.created_at));
    let mut wait = if is_new { INTERVAL } else { INITIAL_DELAY };
    let mut logged = false;
    loop {
        tokio::select! {
            () = tokio::time::sleep(wait) => {}
            () = services.stop_fetching.cancelled() => return,
        }
        if let Err(e) = sweep_all(&services, PAUSE).await {
            tracing::warn!(error = %e, "orphan sweep failed; will retry");
        }
        match sweep_uploads(&services).await {
            Ok(_) => logged = false,
            // Some stores and access keys can never list uploads, so log this only once.
            Err(_) if logged => {}
            Err(e) => {
                tracing::warn!(error = %e, "failed to abort incomplete multipart uploads");
                logged = true;
            }
        }
        wait = INTERVAL;
    }
}

/// Sweeps all tables, unless a restore holds objects. Returns the number of objects deleted.
pub async fn sweep_all(services: &Arc<Services>, pause: Duration) -> Result<u64, WorkError> {
    let tables: Vec<TableId> = {
        let view = services.catalog.view();
        if view.holds_objects(view.store().clock()?.0)? {
            return Ok(0);
        }
        view.all::<TableIds>()?.into_iter().map(|(id, _)| id).collect()
    };
    services.check_store().await?;
    let mut deleted = 0;
    for id in tables {
        if services.stop_fetching.is_cancelled() {
            break;
        }
        let (table, now) = {
            let view = services.catalog.view();
            // The table may have been deleted since it was listed.
            if view.get::<TableIds>(&id)?.is_none() {
                continue;
            }
            (view.table(id)?, view.store().clock()?.0)
        };
        // The files of a rebuild or repair are unreferenced until it commits.
        if !services.is_home(table.tenant_id)
            || table.pending_rebuild.is_some()
            || services.catalog.view().is_repairing(&table)?
        {
            continue;
        }
        match sweep_table(services, &table, now).await {
            Ok(n) => deleted += n,
            Err(e) => {
                tracing::warn!(table = table.name, error = %e, "failed to delete a table's orphaned objects; will retry")
            }
        }
        tokio::time::sleep(pause).await;
    }
    let tenants = services.catalog.view().all::<Tenants>()?;
    for (tenant, _) in tenants {
        if services.is_home(tenant) && !services.stop_fetching.is_cancelled() {
            let now = services.catalog.store().clock()?.0;
            match super::unpack_bundles::unpack_old(services, tenant, now).await {
                Ok(n) => deleted += n,
                Err(e) => {
                    tracing::warn!(%tenant, error = %e, "failed to unpack old bundles; will retry")
                }
            }
            deleted += sweep_uncommitted(services, tenant, now).await?;
        }
    }
    Ok(deleted + super::delete_ledgers::sweep_ledgers(services).await?)
}

/// Deletes the files of Gold tables that were temporary or never committed.
async fn sweep_uncommitted(
    services: &Services,
    tenant: TenantId,
    now: i64,
) -> Result<u64, WorkError> {
    // A table that is created later cannot commit files this old.
    let live_roots: HashSet<String> = {
        let view = services.catalog.view();
        let dropped = view.all::<DroppedTables>()?.into_iter().map(|(_, table)| table);
        view.tables(tenant)?.into_iter().chain(dropped).map(|table| table.root).collect()
    };
    let mut listing = services.store.list(&format!("gold/tenant_id={tenant}"));
    let mut deleted = 0;
    while let Some(object) = listing.try_next().await? {
        let path = object.location.to_string();
        if let Ok(Key::Gold { mart, file, .. }) = path.parse::<Key>()
            && is_orphan(file, false, now)
            && !live_roots.contains(&gold_root(tenant, &mart))
        {
            services.store.delete(&path).await?;
            deleted += 1;
        }
    }
    Ok(deleted)
}

/// Aborts the lake's abandoned multipart uploads and returns their count. Runs on one node.
pub async fn sweep_uploads(services: &Services) -> Result<u64, WorkError> {
    if !services.is_home(services.cluster.system_tenant) {
        return Ok(0);
    }
    let now = {
        let view = services.catalog.view();
        let now = view.store().clock()?.0;
        if view.holds_objects(now)? {
            return Ok(0);
        }
        now
    };
    services.check_store().await?;
    // Use the time in the name, because some stores misreport when an upload began.
    let is_abandoned = |key: &str| {
        strip_scratch_prefix(key).parse().is_ok_and(|key: Key| is_orphan(key.file(), false, now))
            || iceberg_time(key).is_some_and(|at| at < now - ORPHAN_AGE_US)
    };
    let aborted = services.store.abort_uploads(is_abandoned).await?;
    if aborted > 0 {
        tracing::info!(uploads = aborted, "aborted incomplete multipart uploads");
    }
    Ok(aborted)
}

/// Returns the time in the name of an Iceberg table's converted copy or delete file.
fn iceberg_time(key: &str) -> Option<i64> {
    let (_, below) = key.split_once(&format!("/{ICEBERG_DIRECTORY}/"))?;
    below.strip_suffix(".parquet")?.rsplit('/').next()?.split_once('-')?.0.parse().ok()
}

/// Sweeps a table's objects and manifests. `now` is catalog time in microseconds since 1970.
pub async fn sweep_table(
    services: &Arc<Services>,
    table: &Table,
    now: i64,
) -> Result<u64, WorkError> {
    let mut deleted = 0;
    for root in [table.root.clone(), manifest_root(table.tenant_id, table.id)] {
        let mut listing = services.store.list(&root);
        let mut old = Vec::new();
        loop {
            let object = listing.try_next().await?;
            let end = object.is_none();
            old.extend(object.and_then(|o| old_object(table, o.location.as_ref(), now)));
            if old.len() == BATCH || (end && !old.is_empty()) {
                deleted +=
                    delete_unreferenced(services, table, now, std::mem::take(&mut old)).await?;
            }
            if end {
                break;
            }
        }
    }
    if deleted > 0 {
        metrics::orphans(services, table, deleted);
        tracing::info!(table = table.name, tenant = %table.tenant_id, objects = deleted, "orphaned objects deleted");
    }
    Ok(deleted)
}

/// Returns the object if its name, tenant and age make it an orphan candidate.
fn old_object(table: &Table, path: &str, now: i64) -> Option<(FileId, String)> {
    let key: Key = path.parse().ok()?;
    let old = key.tenant() == Some(table.tenant_id) && is_orphan(key.file(), false, now);
    old.then(|| (key.file(), path.to_owned()))
}

/// Deletes unreferenced candidates. References are read after the listing, so they include any
/// intervening commit. Later commits cannot add files this old.
async fn delete_unreferenced(
    services: &Arc<Services>,
    table: &Table,
    now: i64,
    mut old: Vec<(FileId, String)>,
) -> Result<u64, WorkError> {
    let others = services.catalog.view().tables_beside(table)?;
    for id in others.into_iter().chain([table.id]) {
        let named =
            services.read_catalog(move |catalog| Ok(catalog.store().referenced_files(id)?)).await?;
        old.retain(|(_, path)| !named.contains(path));
        // Load one manifest at a time, bypassing the cache to avoid evicting entries that queries use.
        for manifest in &named.manifests {
            if old.is_empty() {
                break;
            }
            let mut listed = ReferencedFiles::default();
            listed.add(&manifests::load(services.store.inner().as_ref(), manifest).await?);
            old.retain(|(_, path)| !listed.contains(path));
        }
    }
    let orphans = old.into_iter().filter(|(file, _)| is_orphan(*file, false, now));
    let deleted = stream::iter(orphans).map(|(_, path)| async move {
        match services.store.delete(&path).await {
            Ok(()) => {
                tracing::info!(path, "orphaned object deleted");
                1
            }
            Err(e) => {
                tracing::warn!(path, error = %e, "failed to delete an orphaned object; will retry");
                0
            }
        }
    });
    Ok(deleted.buffer_unordered(8).fold(0, |sum, n| async move { sum + n }).await)
}

#[cfg(test)]
mod tests;
