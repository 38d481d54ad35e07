//! Caches per-tenant catalog data. A refresh reads only changed tenants, so idle ones cost nothing.

use std::collections::BTreeMap;

use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::Tenant;
use lakewright_catalog::{Read as _, View};
use lakewright_proto::TenantId;
use lakewright_storage::Result;

/// An optional cached value per tenant.
#[derive(Clone, Debug)]
pub struct ByTenant<T> {
    /// The catalog version of the cache.
    seen: u64,
    of: BTreeMap<TenantId, T>,
}

impl<T> Default for ByTenant<T> {
    fn default() -> Self {
        Self { seen: 0, of: BTreeMap::new() }
    }
}

impl<T> ByTenant<T> {
    /// Updates the cache. `read` returns `None` for a tenant without a value.
    pub fn refresh(
        &mut self,
        view: &View<'_>,
        mut read: impl FnMut(&View<'_>, TenantId, &Tenant) -> Result<Option<T>>,
    ) -> Result<()> {
        let version = view.version()?;
        let changed = match view.store().tenants_changed_after(self.seen) {
            Some(changed) => changed,
            None => {
                self.of.clear();
                view.all::<Tenants>()?.into_iter().map(|(id, _)| id).collect()
            }
        };
        // Force a full reload if this refresh fails partway.
        self.seen = 0;
        for id in changed {
            let now = match view.get::<Tenants>(&id)? {
                Some(tenant) => read(view, id, &tenant)?,
                None => None,
            };
            match now {
                Some(now) => drop(self.of.insert(id, now)),
                None => drop(self.of.remove(&id)),
            }
        }
        self.seen = version;
        Ok(())
    }

    /// Returns the values by tenant.
    pub fn all(&self) -> &BTreeMap<TenantId, T> {
        &self.of
    }
}

#[cfg(test)]
mod tests {
    //! Tests of incremental refresh.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_catalog::command::Command;
    use lakewright_catalog::keyspace::Runs;
    use lakewright_catalog::records::{RunStatus, Status};

    use super::*;
    use crate::testing::catalog::{START, World, tenant};

    /// Caches open run counts and returns the number of tenants read.
    fn refresh(w: &World, cache: &mut ByTenant<usize>) -> usize {
        let mut reads = 0;
        let open = |view: &View<'_>, id: TenantId, tenant: &Tenant| {
            reads += 1;
            let runs = view
                .scan::<Runs>(&id)?
                .into_iter()
                .filter(|(_, r)| r.status == RunStatus::Running)
                .count();
            Ok((runs > 0 && tenant.status == Status::Active).then_some(runs))
        };
        cache.refresh(&w.catalog.view(), open).unwrap();
        reads
    }

    #[tokio::test]
    async fn only_tenants_that_changed_are_read_again() {
        let dir = tempfile::tempdir().unwrap();
        let w = World::open(dir.path(), START);
        let (_, _, run, _) = w.start().await;
        let mut cache = ByTenant::default();
        assert_eq!(refresh(&w, &mut cache), 2, "includes the system tenant");
        assert_eq!(cache.all().get(&tenant()), Some(&1));
        assert_eq!(refresh(&w, &mut cache), 0);
        let finish = Command::FinishRun {
            tenant: tenant(),
            run,
            status: RunStatus::Failed,
            error: None,
            breaks: false,
            read_by: None,
        };
        w.done(finish).await;
        assert_eq!(refresh(&w, &mut cache), 1);
        assert!(cache.all().is_empty());
    }
}
