//! Publishing on request: for the REST catalog, for an operator and for an erasure.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use lakewright_catalog::View;
use lakewright_catalog::records::{Table, TableName};
use lakewright_iceberg::{NOTICE, delete_all, delete_unused, write_hint};
use lakewright_proto::{Error, TenantId, boxed};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::error::Result as StorageResult;
use serde_json::Value;

use super::mirror::Published;
use super::publisher::Publisher;
use super::steps::{disabled, not_found};

/// How long a reader waits for a new snapshot if there is an older one.
const READER_WAIT: Duration = Duration::from_secs(5);

/// Returns the tables of a tenant that can be published, by their names in SQL.
pub fn names(view: &View<'_>, tenant: TenantId) -> StorageResult<Vec<(TableName, Table)>> {
    Ok(view.publishable_tables(tenant)?.into_iter().map(|t| (t.name, t.table)).collect())
}

impl Publisher {
    /// Returns a table's metadata with the notices that a query would get now.
    #[boxed]
    pub async fn current(self: &Arc<Self>, name: &TableName) -> Result<Published, Error> {
        let mut published = self.publish_and_load(name).await?;
        let notices = self.engine.mart_notices(name)?;
        let properties = published.metadata.get_mut("properties").and_then(Value::as_object_mut);
        if let Some(properties) = properties.filter(|_| !notices.is_empty()) {
            properties.insert(NOTICE.to_owned(), notices.join("\n").into());
        }
        Ok(published)
    }

    /// Returns a table's metadata, publishing it first if that is due.
    async fn publish_and_load(self: &Arc<Self>, name: &TableName) -> Result<Published, Error> {
        let read = || -> Result<_, Error> { self.target(name)?.ok_or_else(|| not_found(name)) };
        let target = read()?;
        let interval = self.options.interval;
        if self.usable(&target).is_some() {
            let is_due = self.write_due(&target, interval).is_some_and(|at| at <= cluster_us());
            if is_due && target.error().is_none() {
                // After a failure, which is recorded, the last snapshot is still valid.
                let _ = tokio::time::timeout(READER_WAIT, self.request(name, interval)).await;
            }
            // If the metadata file was deleted, the request below writes it again.
            match self.load(&read()?).await {
                Err(_) if self.options.enabled => {}
                loaded => return loaded,
            }
        }
        if let Err(e) = self.request(name, interval).await {
            // The metadata exists if only the external catalog has failed.
            self.usable(&read()?).ok_or(e)?;
        }
        self.load(&read()?).await
    }

    /// Publishes the current version of a table without waiting for the interval.
    #[boxed]
    pub async fn publish_now(self: &Arc<Self>, name: &TableName) -> Result<(), Error> {
        self.request(name, Duration::ZERO).await
    }

    /// Publishes all of a tenant's changed tables without waiting for the interval.
    #[boxed]
    pub async fn publish_all(self: &Arc<Self>, tenant: TenantId) -> Result<(), Error> {
        self.check_enabled()?;
        let (tables, dropped) = self.survey(tenant)?;
        let wanted = tables.into_iter().filter(|t| self.is_wanted(t)).map(|t| t.name);
        let names: Vec<TableName> = wanted.chain(dropped.into_iter().map(|p| p.name)).collect();
        let requests: Vec<_> = names.iter().map(|name| self.publish_now(name)).collect();
        let results = join_all(requests).await;
        for (name, result) in names.iter().zip(results) {
            let named =
                |e: Error| Error::new(e.code, format!("{}: {}", name.qualified(), e.message));
            result.map_err(named)?;
        }
        Ok(())
    }

    fn check_enabled(&self) -> Result<(), Error> {
        if !self.options.enabled {
            return Err(disabled());
        }
        Ok(())
    }

    async fn request(self: &Arc<Self>, name: &TableName, interval: Duration) -> Result<(), Error> {
        self.check_enabled()?;
        let guard = self.lock_of(name).lock_owned().await;
        let this = Arc::clone(self);
        let tenant = name.tenant_id;
        let name = name.clone();
        let work = async move {
            let _guard = guard;
            this.update(&name, interval).await
        };
        self.detach(tenant, work).await
    }

    /// Publishes a tenant's tables, ends all of their earlier snapshots and deletes the objects of
    /// those. A table that cannot be published is withdrawn.
    #[boxed]
    pub async fn purge(self: &Arc<Self>, tenant: TenantId) -> Result<(), Error> {
        self.services.check_store().await?;
        let version = self.services.catalog.view().version()?;
        let (tables, dropped) = self.survey(tenant)?;
        for old in dropped {
            let _guard = self.lock_of(&old.name).lock_owned().await;
            Box::pin(self.withdraw(&old)).await?;
        }
        for target in tables {
            let name = &target.name;
            let store = &self.services.store;
            let _guard = self.lock_of(name).lock_owned().await;
            let is_wanted = self.is_wanted(&target);
            let is_published = is_wanted && Box::pin(self.commit(name, true)).await.is_ok();
            let Some(p) = self.record(name)? else {
                delete_all(store, &name.iceberg_directory(&target.table), version).await?;
                continue;
            };
            match p.current.as_ref().filter(|_| is_published) {
                Some(current) => {
                    write_hint(store, &p.directory, &current.key).await?;
                    delete_unused(store, &p.directory, current.oldest.version).await?;
                }
                None => Box::pin(self.withdraw(&p)).await?,
            }
            // The external catalog holds no rows, so its failure must not stop an erasure.
            let _ = self.update(name, self.options.interval).await;
        }
        Ok(())
    }
}
