//! Reads a tenant's limits, the quantities that they restrict, and its access counts.

use std::collections::BTreeMap;

use lakewright_proto::TenantId;
use lakewright_storage::error::Result;

use crate::keyspace::*;
use crate::records::{AccessCount, ConnectorStatus, PlanLimits};
use crate::state::view::Read;

/// Returns the limits of a tenant's plan. The tenant `system` has none.
pub fn limits(catalog: &impl Read, tenant: TenantId) -> Result<PlanLimits> {
    let record = catalog.get::<Tenants>(&tenant)?;
    let plan = record.map(|record| catalog.get::<Plans>(&record.plan)).transpose()?.flatten();
    let Some(plan) = plan else { return Ok(PlanLimits::default()) };
    let cluster = catalog.get::<Cluster>(&String::new())?;
    Ok(if cluster.is_some_and(|c| c.system_tenant == tenant) {
        PlanLimits::default()
    } else {
        plan
    })
}

/// Counts a tenant's users.
pub fn users(catalog: &impl Read, tenant: TenantId) -> Result<u64> {
    Ok(catalog.raw_scan(&prefix_key::<Users>(&tenant))?.len() as u64)
}

/// Counts a tenant's connectors.
pub fn connectors(catalog: &impl Read, tenant: TenantId) -> Result<u64> {
    let all = catalog.scan::<Connectors>(&tenant)?;
    Ok(all.iter().filter(|(_, c)| !matches!(c.status, ConnectorStatus::Deleted { .. })).count()
        as u64)
}

/// Returns the size of the current files of a tenant's tables.
pub fn storage_bytes(catalog: &impl Read, tenant: TenantId) -> Result<u64> {
    Ok(catalog.scan::<Tables>(&tenant)?.iter().map(|(_, table)| table.bytes).sum())
}

/// Returns a tenant's totals by UTC day and kind. `known_at` excludes what was counted later, and
/// must not precede the `known_since` of the tenant's tally.
pub fn access_days(
    catalog: &impl Read,
    tenant: TenantId,
    known_at: Option<i64>,
) -> Result<BTreeMap<(u32, String), AccessCount>> {
    let stored = catalog.scan::<AccessDays>(&tenant)?.into_iter();
    let mut days: BTreeMap<_, _> = stored.map(|((_, day, kind), n)| ((day, kind), n)).collect();
    let Some(at) = known_at else { return Ok(days) };
    let periods = catalog.scan::<AccessPeriods>(&tenant)?.into_iter();
    for ((_, day, _), period) in periods.filter(|(_, period)| period.counted_at > at) {
        for (kind, count) in period.counts {
            days.entry((day, kind)).or_default().combine(&count, u64::saturating_sub);
        }
    }
    days.retain(|_, count| count.accesses > 0);
    Ok(days)
}
