//! Finds the release that created a tenant. `apply` stores it for the migrations.

use lakewright_storage::error::Result;

use crate::keyspace::{Audit, Cluster, Tenants, TokenIds, Tokens};
use crate::records::{Release, Tenant};
use crate::state::view::Read;

/// Returns the stored setting, or else the release that created the tenant.
pub(crate) fn release_of(catalog: &impl Read, tenant: &Tenant) -> Result<Release> {
    if let Some(release) = tenant.compatibility {
        return Ok(release);
    }
    if catalog.get::<Cluster>(&String::new())?.is_none_or(|c| c.system_tenant != tenant.id) {
        return creator(catalog, tenant);
    }
    // All releases create `system` alike, so it follows the first tenant after it.
    let others = catalog.all::<Tenants>()?.into_iter().filter(|(id, _)| *id != tenant.id);
    let first = others.min_by_key(|(_, other)| other.created_at);
    first.map_or(Ok(Release::V0_4), |(_, first)| creator(catalog, &first))
}

/// Only 0.4 lists the changes in the audit entry that creates a tenant. If that entry has
/// expired, the oldest token decides: earlier releases stored no SCRAM verifier.
fn creator(catalog: &impl Read, tenant: &Tenant) -> Result<Release> {
    let is_earlier = match catalog.get::<Audit>(&(tenant.created_at as u64))? {
        Some(creation) => creation.changes.is_empty(),
        None => {
            let mut tokens = Vec::new();
            for (_, hash) in catalog.scan::<TokenIds>(&tenant.id)? {
                tokens.extend(catalog.get::<Tokens>(&hash)?);
            }
            let oldest = tokens.iter().min_by_key(|token| token.created_at);
            oldest.is_some_and(|token| token.scram.is_none())
        }
    };
    Ok(if is_earlier { Release::V0_3 } else { Release::V0_4 })
}
