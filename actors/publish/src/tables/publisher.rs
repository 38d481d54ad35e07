//! The state of a node's publisher, and the rules for when a table is due.

use std::collections::HashMap;
use std::future::Future;
use std::sync::{Arc, Weak};
use std::time::Duration;

use lakewright_actors::services::Services;
use lakewright_actors::services::jobs::after;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, PublishCommand};
use lakewright_catalog::keyspace::Publications;
use lakewright_catalog::reads::lake::publish::Publishable;
use lakewright_catalog::records::{
    IcebergMetadata, Integration, Publication, SNAPSHOT_GRACE_US, TableName,
};
use lakewright_proto::{Error, ErrorCode, Layer, TenantId};
use lakewright_query::QueryEngine;
use lakewright_storage::clock::cluster_us;
use tokio::sync::{Mutex, Semaphore};

use super::mirror::Mirror;
use super::pace::Pace;

/// Tables whose metadata a node writes at the same time.
const MAX_WRITERS: usize = 8;
/// Concurrent calls to the external catalog.
const MAX_MIRROR_CALLS: usize = 8;
/// How far in the future a snapshot may be dated before it is replaced, in microseconds.
pub(super) const MAX_SKEW_US: i64 = 60 * 1_000_000;

/// The settings of the publisher.
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// Whether new snapshots are published.
    pub enabled: bool,
    /// The minimum interval between two snapshots of a table.
    pub interval: Duration,
}

type Locks = HashMap<(TenantId, String), Weak<Mutex<()>>>;

/// Publishes tables as Iceberg. Any node can publish any table.
pub struct Publisher {
    pub(super) services: Arc<Services>,
    pub(super) engine: Arc<QueryEngine>,
    pub(super) options: Options,
    pub(super) mirror: Option<Arc<dyn Mirror>>,
    pub(super) writers: Semaphore,
    pub(super) mirror_calls: Semaphore,
    pub(super) pace: Pace,
    locks: parking_lot::Mutex<Locks>,
}

impl Publisher {
    /// Creates the node's publisher.
    pub fn new(
        services: Arc<Services>,
        engine: Arc<QueryEngine>,
        options: Options,
        mirror: Option<Arc<dyn Mirror>>,
    ) -> Arc<Self> {
        Arc::new(Self {
            services,
            engine,
            options,
            mirror,
            writers: Semaphore::new(MAX_WRITERS),
            mirror_calls: Semaphore::new(MAX_MIRROR_CALLS),
            pace: Pace::new(),
            locks: parking_lot::Mutex::default(),
        })
    }

    /// Returns the lock that serializes this node's work on a table.
    pub(super) fn lock_of(&self, name: &TableName) -> Arc<Mutex<()>> {
        let mut locks = self.locks.lock();
        locks.retain(|_, lock| lock.strong_count() > 0);
        let slot = locks.entry((name.tenant_id, name.qualified())).or_default();
        let lock = slot.upgrade().unwrap_or_default();
        *slot = Arc::downgrade(&lock);
        lock
    }

    /// Starts work on the background pools. It continues if the returned future is dropped.
    pub(super) fn detach(
        &self,
        tenant: TenantId,
        work: impl Future<Output = Result<(), Error>> + Send + 'static,
    ) -> futures::future::BoxFuture<'static, Result<(), Error>> {
        let pools = &self.services.work;
        let stop = self.services.stop_fetching.clone();
        let work = pools.clone().of_tenant(tenant, Box::pin(work));
        let task = pools.spawn(async move {
            let stopping = || Err(Error::new(ErrorCode::Unavailable, "the node is stopping"));
            stop.run_until_cancelled(work).await.unwrap_or_else(stopping)
        });
        Box::pin(
            async move { task.await.map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))? },
        )
    }

    pub(super) async fn propose(&self, command: PublishCommand) -> Result<(), Error> {
        self.services.catalog.propose("node", Command::Publish(command)).await?;
        Ok(())
    }

    pub(super) fn target(&self, name: &TableName) -> Result<Option<Publishable>, Error> {
        Ok(self.services.catalog.view().publishable(name)?)
    }

    /// Returns the stored publication, which may be that of a dropped table.
    pub(super) fn record(&self, name: &TableName) -> Result<Option<Publication>, Error> {
        Ok(self.services.catalog.view().get::<Publications>(&name.key())?)
    }

    /// Returns a tenant's tables, and the publications whose table no longer exists.
    pub(super) fn survey(
        &self,
        tenant: TenantId,
    ) -> Result<(Vec<Publishable>, Vec<Publication>), Error> {
        let view = self.services.catalog.view();
        let tables = view.publishable_tables(tenant)?;
        let exists =
            |p: &Publication| tables.iter().any(|t| t.table.id == p.table && t.name == p.name);
        let all = view.scan::<Publications>(&tenant)?.into_iter().map(|(_, p)| p);
        let dropped = all.filter(|p| !exists(p)).collect();
        Ok((tables, dropped))
    }

    /// Returns the metadata unless the lake has been moved or restored since it was written.
    pub(super) fn usable<'a>(&self, target: &'a Publishable) -> Option<&'a IcebergMetadata> {
        let Services { store, cluster, .. } = self.services.as_ref();
        target
            .metadata()
            .filter(|m| m.store == store.location("") && m.incarnation == cluster.incarnation)
    }

    /// Returns whether a table is published without a request. Idle tenants have many empty tables,
    /// which only an external catalog needs in advance. So it is with the recent days of a mart, which
    /// cost a copy each.
    pub(super) fn is_wanted(&self, target: &Publishable) -> bool {
        let Publishable { name, table, publication } = target;
        let has_recent_days = || {
            name.name != table.name
                && self.services.catalog.view().expires_days(table).is_ok_and(|expires| expires)
        };
        publication.is_some()
            || self.options.enabled
                && (self.mirror.is_some() || table.files > 0 && !has_recent_days())
    }

    /// Returns the notice for a table's metadata file. A mart that only awaits its next build has
    /// none, because each build would otherwise be published twice.
    pub(super) fn lasting_notice(&self, name: &TableName) -> Result<String, Error> {
        Ok(self.engine.lasting_mart_notices(name)?.join("\n"))
    }

    /// Returns when a table needs new metadata, either for a change or to expire snapshots.
    pub(super) fn write_due(&self, target: &Publishable, interval: Duration) -> Option<i64> {
        if self.is_loading(target) {
            return None;
        }
        let Some(metadata) = self.usable(target) else { return Some(0) };
        // Readers ignore a snapshot that a wrong clock has dated in the future.
        if self.options.enabled
            && metadata.published_at - cluster_us().max(metadata.snapshot.at) > MAX_SKEW_US
        {
            return Some(0);
        }
        // If the notice cannot be read, the attempt to publish reports why.
        let has_same_notice =
            || self.lasting_notice(&target.name).is_ok_and(|notice| notice == metadata.notice);
        if !metadata.describes(&target.table) || self.options.enabled && !has_same_notice() {
            // The clock may have been set back.
            let is_future = metadata.published_at > after(cluster_us(), interval);
            return Some(if is_future { 0 } else { after(metadata.published_at, interval) });
        }
        let has_history = self.options.enabled && metadata.oldest != metadata.snapshot;
        has_history.then_some(metadata.published_at + SNAPSHOT_GRACE_US)
    }

    /// Returns whether the table must keep its published snapshot until a load has ended.
    pub(super) fn is_loading(&self, target: &Publishable) -> bool {
        self.services.catalog.view().loading(&target.table).is_ok_and(|of| of.is_some())
    }

    pub(super) fn mirror_id(&self) -> Option<String> {
        // Without an ID, all tables are announced again when a copy resumes Glue.
        let is_running = || {
            self.services.catalog.view().site().is_ok_and(|site| !site.pauses(&Integration::Glue))
        };
        self.mirror.as_ref().filter(|_| is_running()).map(|mirror| mirror.id())
    }

    pub(super) fn is_announced(&self, p: &Publication) -> bool {
        p.announced
            .as_ref()
            .is_some_and(|a| a.revision == p.revision && a.mirror == self.mirror_id())
    }

    /// Returns the interval between a table's scheduled snapshots. Each takes at least four PUTs,
    /// and half of the tables that one changed row reaches only record history.
    fn interval_of(&self, target: &Publishable) -> Duration {
        let Publishable { name, table, .. } = target;
        let interval = self.options.interval;
        let is_history = match table.layer {
            Layer::Silver => table.is_append_only(),
            Layer::Gold | Layer::Platinum => name.name != table.name,
            _ => true,
        };
        if !self.services.store.is_remote() {
            interval
        } else if is_history {
            Pace::longest(interval)
        } else {
            target.metadata().map_or(interval, |last| self.pace.after(&last.key, interval))
        }
    }

    /// Returns when a table next needs any work.
    pub(super) fn due(&self, target: &Publishable, now: i64) -> Option<i64> {
        let write = self.write_due(target, self.interval_of(target));
        let Some(p) = &target.publication else { return write };
        let has_garbage = p.oldest_pin(now).is_some_and(|pin| pin.version > p.cleaned);
        if has_garbage || p.failure.is_some() || !self.is_announced(p) {
            let last =
                self.usable(target).map_or(0, |m| after(m.published_at, self.options.interval));
            return write.into_iter().chain([last]).min();
        }
        p.released.iter().map(|(_, until)| *until).filter(|until| now < *until).chain(write).min()
    }
}
