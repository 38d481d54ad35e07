//! Limits the verifications and pack diffs that a node runs at once.

use std::sync::Arc;

use lakewright_actors::runtime::turns::{Turn, Turns};
use lakewright_proto::{Error, ErrorCode, TenantId};

/// Admits verifications and pack diffs.
#[derive(Clone)]
pub(crate) struct Verifications {
    pub verifying: Arc<Turns>,
}

impl Verifications {
    /// Acquires the tenant's permit for a verification or pack diff, waiting for other tenants if
    /// necessary.
    pub(crate) async fn acquire_verify_permit(&self, tenant: TenantId) -> Result<Turn, Error> {
        let why = "a table verification or pack diff is already running for this tenant on this node; \
             wait for it to finish";
        self.verifying
            .take(tenant)
            .await
            .ok_or_else(|| Error::new(ErrorCode::ResourceExhausted, why))
    }
}
