//! Ties cached data to its tenant, so that it does not outlive an erasure or the tenant.

use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::{Catalog, Read as _};
use lakewright_proto::TenantId;

/// A tenant and its erasure generation when data was read.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Owner {
    tenant: TenantId,
    /// `None` if the tenant does not exist or the catalog cannot be read.
    generation: Option<u64>,
}

impl Owner {
    pub fn of(catalog: &Catalog, tenant: TenantId) -> Self {
        let view = catalog.view();
        let exists = view.get::<Tenants>(&tenant).is_ok_and(|record| record.is_some());
        Self { tenant, generation: view.erasure_generation(&tenant).ok().filter(|_| exists) }
    }

    /// Returns whether the data may still be kept.
    pub fn is_current(self, catalog: &Catalog) -> bool {
        self.generation.is_some() && self == Self::of(catalog, self.tenant)
    }
}
