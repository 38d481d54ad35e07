//! Deletes the bundles that are more than a day old. Most of their parts have been replaced and
//! forgotten by then. The others become objects of their own.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures::{StreamExt as _, TryStreamExt as _, stream};
use lakewright_catalog::keyspace::DroppedTables;
use lakewright_catalog::reads::manifests;
use lakewright_catalog::{Read as _, ReferencedFiles, is_orphan};
use lakewright_proto::{TableId, TenantId, boxed};
use lakewright_storage::object::bundle::{CONCURRENCY, unpack};
use lakewright_storage::paths::{Part, bundle_id, bundles};

use crate::error::WorkError;
use crate::services::Services;

/// The time in microseconds that compaction gets to replace the parts, which then wait for a day.
const REPLACED_US: i64 = 3_600 * 1_000_000;

/// The referenced parts of each bundle.
type Kept = BTreeMap<String, BTreeSet<String>>;

/// Returns the number of bundles deleted. `now` is catalog time in microseconds since 1970.
#[boxed]
pub(super) async fn unpack_old(
    services: &Arc<Services>,
    tenant: TenantId,
    now: i64,
) -> Result<u64, WorkError> {
    let mut old = Kept::new();
    let mut listing = services.store.list(&bundles(tenant));
    while let Some(object) = listing.try_next().await? {
        let key = object.location.to_string();
        if bundle_id(&key).is_some_and(|id| is_orphan(id, false, now - REPLACED_US)) {
            old.insert(key, BTreeSet::new());
        }
    }
    if old.is_empty() {
        return Ok(0);
    }
    // No commit can add a part this old, so the references can only become fewer.
    for (table, is_deleted) in tables(services, tenant)? {
        let named = services.read_catalog(move |c| Ok(c.store().referenced_files(table)?)).await?;
        keep(&mut old, &named, is_deleted);
        for manifest in &named.manifests {
            let mut listed = ReferencedFiles::default();
            listed.add(&manifests::load(services.store.inner().as_ref(), manifest).await?);
            keep(&mut old, &listed, is_deleted);
        }
    }
    // A restored catalog must know that the other parts were replaced.
    services.catalog.persist().await?;
    let unpacked = stream::iter(old).map(|(bundle, kept)| {
        let services = Arc::clone(services);
        async move {
            // An erasure may be deleting a part that this would write again.
            let is_erasing = services.catalog.view().is_erasing(&tenant)?;
            if !is_erasing {
                unpack(&services.store, &bundle, &Vec::from_iter(kept)).await?;
            }
            Ok::<u64, WorkError>(u64::from(!is_erasing))
        }
    });
    let counts: Vec<u64> = unpacked.buffer_unordered(CONCURRENCY).try_collect().await?;
    Ok(counts.into_iter().sum())
}

/// Returns a tenant's tables, and whether each is deleted. Those can be read or brought back.
fn tables(services: &Services, tenant: TenantId) -> Result<Vec<(TableId, bool)>, WorkError> {
    let view = services.catalog.view();
    let live = view.tables(tenant)?.into_iter().map(|table| (table.id, false));
    let dropped = view.all::<DroppedTables>()?.into_iter().map(|(_, table)| table);
    let deleted = dropped.filter(|table| table.tenant_id == tenant).map(|table| (table.id, true));
    Ok(live.chain(deleted).collect())
}

/// Records the parts that a table references. The bundles of a deleted table wait instead, because
/// nothing would delete an object that is written after the last sweep of its folder.
fn keep(old: &mut Kept, named: &ReferencedFiles, is_deleted: bool) {
    for key in named.paths() {
        let Some(part) = Part::of(key) else { continue };
        if is_deleted {
            old.remove(&part.bundle);
        } else if let Some(kept) = old.get_mut(&part.bundle) {
            kept.insert(key.to_owned());
        }
    }
}

#[cfg(test)]
mod tests {
    //! Tests of unpacking old bundles.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_catalog::ORPHAN_AGE_US;
    use lakewright_storage::clock::now_us;

    use super::*;
    use crate::maintenance::delete_dropped::sweep_once;
    use crate::maintenance::fold_manifests::fold_once;
    use crate::maintenance::repack_and_fold;
    use crate::testing::lake::{Lake, Stream};

    const RECORDS: &str = "SELECT count(DISTINCT payload) FROM bronze.files_notes";
    const RESULTS: &str = "SELECT count(DISTINCT source_key) FROM system.data_quality_results";

    async fn bundled(commits: u64) -> (Lake, Stream) {
        let lake = Lake::new().await;
        let mut stream = lake.stream("acme").await;
        stream.is_bundled = true;
        lake.commits(&mut stream, commits).await;
        (lake, stream)
    }

    fn later() -> i64 {
        now_us() + ORPHAN_AGE_US + 2 * REPLACED_US
    }

    async fn objects(lake: &Lake, root: &str) -> usize {
        lake.services.store.list(root).count().await
    }

    #[tokio::test]
    async fn live_and_folded_parts_outlast_their_bundles() {
        let (lake, stream) = bundled(300).await;
        assert!(fold_once(&lake.services).await.unwrap() > 0);
        assert_eq!((objects(&lake, "bundles").await, objects(&lake, "bronze").await), (300, 0));
        assert_eq!(unpack_old(&lake.services, stream.tenant, now_us()).await.unwrap(), 0);
        assert_eq!(unpack_old(&lake.services, stream.tenant, later()).await.unwrap(), 300);
        assert_eq!((objects(&lake, "bundles").await, objects(&lake, "bronze").await), (0, 300));
        assert_eq!(lake.numbers(&stream, None, RECORDS).await, [900]);
        assert_eq!(lake.numbers(&stream, None, RESULTS).await, [900]);
    }

    #[tokio::test]
    async fn replaced_parts_stay_for_earlier_versions() {
        let (lake, stream) = bundled(20).await;
        let version = lake.version();
        assert!(repack_and_fold(&lake.services).await.unwrap().0 > 0);
        assert_eq!(unpack_old(&lake.services, stream.tenant, later()).await.unwrap(), 20);
        assert_eq!(lake.numbers(&stream, Some(version), RECORDS).await, [60]);
        assert_eq!(lake.numbers(&stream, Some(version), RESULTS).await, [60]);
    }

    #[tokio::test]
    async fn forgotten_parts_are_not_written_although_a_manifest_lists_them() {
        let (lake, stream) = bundled(300).await;
        let (repacked, folded) = repack_and_fold(&lake.services).await.unwrap();
        assert!(repacked > 0 && folded > 0, "{repacked} repacked, {folded} folded");
        assert!(sweep_once(&lake.services, later()).await.unwrap() > 0);
        assert_eq!(unpack_old(&lake.services, stream.tenant, later()).await.unwrap(), 300);
        assert!(objects(&lake, "bronze").await < 150);
        assert_eq!(lake.numbers(&stream, None, RECORDS).await, [900]);
        assert_eq!(lake.numbers(&stream, None, RESULTS).await, [900]);
    }
}
