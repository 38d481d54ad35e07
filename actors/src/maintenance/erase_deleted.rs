//! Erases deleted tenants and tables: first their catalog records, then their objects. The store is
//! rescanned until no partitioned node can still be writing, and the catalog records completion.

use std::sync::Arc;
use std::time::Duration;

use futures::stream::{StreamExt, TryStreamExt};
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{DroppedTables, Erasures};
use lakewright_catalog::records::{Erasure, ICEBERG_DIRECTORY, Table};
use lakewright_catalog::{LATE_US, ORPHAN_AGE_US, Read as _};
use lakewright_proto::{TenantId, boxed};
use lakewright_storage::paths::{manifest_root, tenant_roots};

use super::delete_orphans::sweep_table;
use crate::error::WorkError;
use crate::services::Services;

/// How long a deleted table's files are kept, in microseconds.
pub const KEPT_US: i64 = ORPHAN_AGE_US + LATE_US;
/// The poll interval.
const INTERVAL: Duration = Duration::from_secs(5);
/// The number of concurrent deletions.
const CONCURRENCY: usize = 8;
/// How long after a tenant's deletion its objects are listed more often than hourly.
const EARLY_PASSES_US: i64 = 5 * 60 * 1_000_000;

/// Erases deleted data until shutdown.
#[boxed]
pub async fn erase(services: Arc<Services>) {
    loop {
        tokio::select! {
            () = tokio::time::sleep(INTERVAL) => {}
            () = services.stop_fetching.cancelled() => return,
        }
        if let Err(e) = erase_all(&services).await {
            tracing::warn!(error = %e, "failed to erase a deleted tenant or table; will retry");
        }
    }
}

async fn erase_all(services: &Arc<Services>) -> Result<(), WorkError> {
    // One node erases for the whole cluster.
    if !services.is_home(services.cluster.system_tenant) {
        return Ok(());
    }
    let due: Vec<TenantId> = {
        let view = services.catalog.view();
        let now = view.store().clock()?.0.max(lakewright_storage::clock::now_us());
        // The objects may still be needed after a restore.
        if view.holds_objects(now)? {
            return Ok(());
        }
        view.all::<Erasures>()?
            .into_iter()
            .filter(|(_, erasure)| erasure.is_due(now) || is_early_pass_due(erasure, now))
            .map(|(id, _)| id)
            .collect()
    };
    for tenant in due {
        erase_tenant(services, tenant).await?;
    }
    let tables = services.catalog.view().all::<DroppedTables>()?;
    for (_, table) in tables {
        let now =
            services.catalog.view().store().clock()?.0.max(lakewright_storage::clock::now_us());
        erase_table(services, table, now).await?;
    }
    Ok(())
}

/// Work that was running at the deletion can write objects after the first pass, so further passes
/// follow at doubling intervals.
fn is_early_pass_due(erasure: &Erasure, now: i64) -> bool {
    erasure.looked_at.is_some_and(|at| {
        let age = at - erasure.deleted_at;
        age < EARLY_PASSES_US && now - at >= age
    })
}

/// Deletes a table's files when no query can read them any more. Its records are kept until then
/// only if it can be undeleted.
pub async fn erase_table(
    services: &Arc<Services>,
    table: Table,
    now: i64,
) -> Result<(), WorkError> {
    let step = |is_gone| {
        services.catalog.propose("node", Command::EraseTable { table: table.id, is_gone })
    };
    let is_kept = now.saturating_sub(table.updated_at) < KEPT_US;
    if services.catalog.view().can_undelete(&table)? {
        if is_kept {
            return Ok(());
        }
        // This makes the deletion final, and fails if the table has just been undeleted.
        step(false).await?;
    }
    while services.catalog.view().has_table_records(table.id)? {
        step(false).await?;
    }
    if is_kept {
        return Ok(());
    }
    services.check_store().await?;
    let manifests = manifest_root(table.tenant_id, table.id);
    // If the table was recreated, the new table's orphan sweep deletes the old files.
    let is_recreated = !services.catalog.view().tables_beside(&table)?.is_empty();
    let swept = if is_recreated {
        Table { root: manifests.clone(), ..table.clone() }
    } else {
        table.clone()
    };
    sweep_table(services, &swept, now).await?;
    // An interrupted first publication leaves objects that the publisher has no record of.
    let mut left = services.store.list(&format!("{}/{ICEBERG_DIRECTORY}", swept.root));
    while let Some(object) = left.try_next().await? {
        services.store.delete(object.location.as_ref()).await?;
    }
    for root in [&swept.root, &manifests] {
        if services.store.list(root).try_next().await?.is_some() {
            return Ok(());
        }
    }
    step(true).await?;
    Ok(())
}

/// Erases a deleted tenant's remaining data and returns the number of objects deleted.
pub async fn erase_tenant(services: &Services, tenant: TenantId) -> Result<u64, WorkError> {
    while services.catalog.view().has_tenant_records(tenant)? {
        services.catalog.propose("node", Command::Erase(tenant)).await?;
    }
    services.check_store().await?;
    let mut object_count = 0;
    let mut objects = 0;
    let mut bytes = 0;
    for root in tenant_roots(tenant) {
        let deleted = services.store.list(&root).map_ok(|object| async move {
            let path = object.location.as_ref();
            let deleted = services.store.delete(path).await;
            if let Err(e) = &deleted {
                tracing::warn!(path, error = %e, "failed to erase a deleted tenant's object; will retry");
            }
            Ok(deleted.is_ok().then_some(object.size))
        });
        let mut deleted = deleted.try_buffer_unordered(CONCURRENCY);
        while let Some(size) = deleted.next().await.transpose()? {
            object_count += 1;
            objects += u64::from(size.is_some());
            bytes += size.unwrap_or(0);
        }
    }
    services
        .catalog
        .propose("node", Command::Erased { tenant, found: object_count, objects, bytes })
        .await?;
    tracing::info!(%tenant, objects, bytes, "erased a deleted tenant's objects");
    Ok(objects)
}

#[cfg(test)]
mod tests {
    //! Tests of tenant and table erasure.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_catalog::command::Deletion;
    use lakewright_catalog::records::{Pack as Record, PackFile};
    use lakewright_proto::FileId;
    use lakewright_storage::pack::Pack;

    use super::*;
    use crate::testing::lake::Lake;

    async fn objects(lake: &Lake, of: TenantId) -> usize {
        let mine = format!("tenant_id={of}/");
        let all: Vec<_> = lake.services.store.inner().list(None).try_collect().await.unwrap();
        all.iter().filter(|object| object.location.as_ref().contains(&mine)).count()
    }

    #[tokio::test]
    async fn files_of_a_deleted_table_stay_for_a_day() {
        let lake = Lake::new().await;
        let mut s = lake.stream("acme").await;
        lake.commits(&mut s, 5).await;
        lake.settle(&s).await;
        let table = lake.services.catalog.view().table(s.silver).unwrap();
        lake.put(&format!("{}/_index/{}.run", table.root, FileId::generate())).await;
        let store = &lake.services.store;
        let there =
            || async { store.list(&table.root).try_collect::<Vec<_>>().await.unwrap().len() };
        let old = PackFile {
            path: "entities.yaml".into(),
            content: b"pack: notes\nentities: []\n".to_vec(),
        };
        let hash = Pack::parse(&[(old.path.clone(), old.content.clone())])
            .map_or("other".to_owned(), |pack| pack.hash().to_owned());
        let record = Record {
            hash: hash.clone(),
            name: "notes".into(),
            files: vec![old],
            created_at: 0,
            tenants: Default::default(),
            is_derived: false,
        };
        lake.propose(Command::PutPack(record)).await;
        lake.propose(Command::PinPack { tenant: s.tenant, hash, tables: vec![] }).await;
        lake.propose(Command::Delete { tenant: s.tenant, what: Deletion::Table(table.id) }).await;
        let dropped = || lake.services.catalog.view().get::<DroppedTables>(&table.id).unwrap();
        let at = dropped().unwrap().updated_at;
        let stored = there().await;
        erase_table(&lake.services, dropped().unwrap(), at + ORPHAN_AGE_US).await.unwrap();
        assert!(stored > 0 && there().await == stored);
        erase_table(&lake.services, dropped().unwrap(), at + ORPHAN_AGE_US + LATE_US)
            .await
            .unwrap();
        assert_eq!((there().await, dropped()), (0, None));
    }

    #[tokio::test]
    async fn erases_exactly_the_deleted_tenants_objects() {
        let lake = Lake::new().await;
        let mut gone = lake.stream("acme").await;
        let mut other = lake.stream("globex").await;
        for stream in [&mut gone, &mut other] {
            lake.commits(stream, 5).await;
        }
        let stored = objects(&lake, gone.tenant).await;
        let of_other = objects(&lake, other.tenant).await;
        assert!(stored > 0 && of_other > 0);
        erase_all(&lake.services).await.unwrap();
        assert_eq!(objects(&lake, gone.tenant).await, stored, "the tenant is not deleted yet");

        lake.propose(Command::Delete { tenant: gone.tenant, what: Deletion::Tenant }).await;
        erase_all(&lake.services).await.unwrap();
        assert_eq!(
            (objects(&lake, gone.tenant).await, objects(&lake, other.tenant).await),
            (0, of_other)
        );
        let erasure = lake.services.catalog.view().get::<Erasures>(&gone.tenant).unwrap().unwrap();
        assert_eq!((erasure.objects, erasure.gone_at), (stored as u64, None));
        assert_eq!(erase_tenant(&lake.services, gone.tenant).await.unwrap(), 0);
        lake.services.catalog.view().table(other.shard.bronze_table).unwrap();
    }
}
