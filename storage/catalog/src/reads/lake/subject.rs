//! The state of a tenant's erasures.

use lakewright_proto::TenantId;
use lakewright_storage::error::Result;

use crate::keyspace::ErasureCounters;
use crate::state::view::{Read, View};

impl View<'_> {
    /// Returns a number that changes whenever cached copies of the tenant's data must be dropped.
    /// It is 0 for a tenant without erasures.
    pub fn erasure_generation(&self, tenant: &TenantId) -> Result<u64> {
        Ok(self.get::<ErasureCounters>(tenant)?.map_or(0, |counter| counter.generation))
    }

    /// Returns the oldest catalog version that shows none of the tenant's erased Silver rows.
    pub fn erasure_floor(&self, tenant: &TenantId) -> Result<u64> {
        Ok(self.get::<ErasureCounters>(tenant)?.map_or(0, |counter| counter.floor))
    }

    /// Returns whether a tenant has an unfinished erasure.
    pub fn is_erasing(&self, tenant: &TenantId) -> Result<bool> {
        Ok(self.get::<ErasureCounters>(tenant)?.is_some_and(|counter| !counter.open.is_empty()))
    }
}
