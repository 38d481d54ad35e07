//! Reports each tenant's storage usage as metrics. Listing a large bucket is slow and costly, so
//! only the tenant's home node does it, once an hour.

use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::usage::{DroppedObjects, Usage, of_tenant};
use lakewright_proto::{TenantId, boxed};

use crate::error::WorkError;
use crate::services::Services;

/// The initial delay, which avoids competing with startup.
const INITIAL_DELAY: Duration = Duration::from_secs(60);
/// Gauges expire unless they are set again, so a measurement is republished at this interval.
const REPEAT_EVERY: Duration = Duration::from_secs(300);
/// The number of those intervals between measurements.
const REPEATS: u32 = 12;

/// Counts until the node stops.
#[boxed]
pub async fn watch(services: Arc<Services>) {
    let mut wait = INITIAL_DELAY;
    let mut measured = Vec::new();
    for step in (0..REPEATS).cycle() {
        tokio::select! {
            () = tokio::time::sleep(wait) => {}
            () = services.stop_fetching.cancelled() => return,
        }
        if step == 0 {
            match count_all(&services).await {
                Ok(all) => measured = all,
                Err(e) => tracing::warn!(error = %e, "tenants could not be read"),
            }
        }
        for (tenant, usage) in &measured {
            crate::services::metrics::storage(&services, *tenant, usage);
        }
        wait = REPEAT_EVERY;
    }
}

async fn count_all(services: &Services) -> Result<Vec<(TenantId, Usage)>, WorkError> {
    let dropped = DroppedObjects::read(&services.catalog).await?;
    let mut all = Vec::new();
    for tenant in services.catalog.tenants()?.into_iter().filter(|tenant| services.is_home(*tenant))
    {
        match count(services, &dropped, tenant).await {
            Ok(layers) => all.extend(layers.into_iter().map(|usage| (tenant, usage))),
            Err(e) => {
                tracing::warn!(%tenant, error = %e, "failed to measure the tenant's storage usage; will retry");
            }
        }
    }
    Ok(all)
}

/// Measures one tenant's usage and updates its metrics.
#[boxed]
pub async fn count_tenant(services: &Services, tenant: TenantId) -> Result<Vec<Usage>, WorkError> {
    count(services, &DroppedObjects::read(&services.catalog).await?, tenant).await
}

async fn count(
    services: &Services,
    dropped: &DroppedObjects,
    tenant: TenantId,
) -> Result<Vec<Usage>, WorkError> {
    let store = services.store.inner();
    let all = of_tenant(store.as_ref(), &services.catalog, dropped, tenant).await?;
    all.iter().for_each(|usage| crate::services::metrics::storage(services, tenant, usage));
    Ok(all)
}
