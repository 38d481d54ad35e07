//! What the PostgreSQL listener needs to know before a session exists.

use std::sync::Arc;

use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::Read as _;
use lakewright_proto::{Error, ErrorCode, TenantId};

use crate::session::auth::{Account, Authenticate, Proven};
use crate::state::SqlService;

impl SqlService {
    /// Returns a tenant's default for `postgres_compatibility`.
    pub fn is_compatible(&self, tenant: TenantId) -> Result<bool, Error> {
        let record = self.state.engine.catalog().view().get::<Tenants>(&tenant)?;
        Ok(record.is_some_and(|tenant| tenant.postgres_compatibility))
    }

    /// Returns whether an account logs in with SCRAM.
    pub async fn offers_scram(&self, account: Account) -> Result<bool, Error> {
        self.authenticating(move |auth| auth.offers_scram(&account)).await
    }

    /// Checks a client's proof of the SCRAM exchange `message`.
    pub async fn verify_scram(
        &self,
        account: Account,
        message: String,
        proof: [u8; 32],
    ) -> Result<Option<Proven>, Error> {
        let verify = move |auth: &dyn Authenticate| auth.verify_scram(&account, &message, &proof);
        let proven = self.authenticating(verify.clone()).await?;
        // The token may have just been created through another node.
        if proven.is_none() && self.state.current.catch_up().await.is_ok() {
            return self.authenticating(verify).await;
        }
        Ok(proven)
    }

    async fn authenticating<T: Send + 'static>(
        &self,
        work: impl FnOnce(&dyn Authenticate) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let auth = Arc::clone(&self.state.auth);
        let done = tokio::task::spawn_blocking(move || work(auth.as_ref())).await;
        done.map_err(|e| Error::new(ErrorCode::Internal, format!("authentication failed: {e}")))?
    }
}
