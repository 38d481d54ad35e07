//! The background job that publishes each tenant's tables when they are due.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use lakewright_actors::services::jobs::{Cadence, TenantJob, after};
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Erasures;
use lakewright_catalog::records::TableName;
use lakewright_proto::{Error, TenantId, boxed};
use lakewright_storage::clock::cluster_us;

use super::publisher::Publisher;

/// The minimum interval between two checks of a busy tenant.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// How long a run waits for its tables. A slow table then continues without delaying the others.
const WAIT: Duration = Duration::from_secs(15);
const MAX_TENANTS: usize = 4;

/// Keeps the Iceberg tables up to date. With publishing turned off, it only reports and removes
/// outdated tables.
pub struct PublishJob(pub Arc<Publisher>);

impl PublishJob {
    /// Returns the tables that need work, each with the time at which it does.
    fn agenda(&self, tenant: TenantId, now: i64) -> Result<Vec<(TableName, i64)>, Error> {
        let Self(publisher) = self;
        let (tables, mut dropped) = publisher.survey(tenant)?;
        // After a restart, no job runs for tenants that were deleted before it.
        if tenant == publisher.services.cluster.system_tenant {
            let deleted = publisher.services.catalog.view().all::<Erasures>()?;
            for (tenant, _) in deleted {
                dropped.extend(publisher.survey(tenant)?.1);
            }
        }
        let wanted = tables.iter().filter(|table| publisher.is_wanted(table));
        let due = wanted.filter_map(|table| Some((table.name.clone(), publisher.due(table, now)?)));
        Ok(due.chain(dropped.into_iter().map(|p| (p.name, 0))).collect())
    }
}

impl TenantJob for PublishJob {
    /// The start of each table's last attempt, if it was within the interval.
    type State = HashMap<(TenantId, String), i64>;

    fn name(&self) -> &'static str {
        "iceberg"
    }

    fn cadence(&self) -> Cadence {
        let interval = self.0.options.interval;
        let min_interval = interval.min(CHECK_INTERVAL);
        Cadence { start_after: interval, min_interval, max_tenants: MAX_TENANTS }
    }

    fn applies(&self, _tenant: TenantId) -> Result<bool, Error> {
        Ok(true)
    }

    #[boxed]
    async fn run(&self, tenant: TenantId, tried: &mut Self::State) -> Result<Option<i64>, Error> {
        let now = cluster_us();
        let interval = self.0.options.interval;
        tried.retain(|_, at| (*at..after(*at, interval)).contains(&now));
        let mut next = Vec::new();
        let mut started = Vec::new();
        for (name, due) in self.agenda(tenant, now)? {
            let key = (name.tenant_id, name.qualified());
            let due = tried.get(&key).map_or(due, |at| due.max(after(*at, interval)));
            next.push(due);
            if due > now {
                continue;
            }
            let Ok(guard) = self.0.lock_of(&name).try_lock_owned() else { continue };
            tried.insert(key, now);
            let publisher = Arc::clone(&self.0);
            started.push(self.0.detach(tenant, async move {
                let _guard = guard;
                // Attempts are an interval apart, so each must include any pending change.
                let updated = publisher.update(&name, Duration::ZERO).await;
                if let Err(e) = Box::pin(publisher.clean(&name)).await {
                    tracing::warn!(%tenant, table = name.qualified(), error = %e, "failed to delete expired Iceberg objects; will retry");
                }
                updated
            }));
        }
        // Each table records its own failure.
        let _ = tokio::time::timeout(WAIT, join_all(started)).await;
        Ok(next.into_iter().min())
    }
}
