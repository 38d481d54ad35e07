//! Credentials that change when they are used, such as single-use refresh tokens.
//!
//! A vendor may revoke a grant whose token is used twice, and a connector's streams can run on
//! different nodes. A source therefore takes a [`Lease`], reads the token, uses it and stores its
//! successor before it releases the lease.

use std::sync::Arc;
use std::time::Duration;

use lakewright_connector::host::{SecretStore, UnsavedSecrets};
use lakewright_connector::{SourceError, SourceHost};
use lakewright_proto::{Advise as _, Step};
use lakewright_storage::clock::now_us;
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep, timeout};

/// The stored field that holds the lease's expiry and holder.
const LEASE: &str = "credential lease";
/// How long a killed node's lease remains valid, in microseconds.
const LEASE_TTL: i64 = 20_000_000;
const RENEW_EVERY: Duration = Duration::from_secs(5);
const RETRY_DELAY: Duration = Duration::from_millis(100);
/// How long a new credential is retried while the catalog is unavailable.
const STORE_TIMEOUT: Duration = Duration::from_secs(900);
/// How long [`Credentials::lease`] waits.
const LEASE_TIMEOUT: Duration = Duration::from_secs(60);
/// The reason for waiting for a lease.
pub const IN_USE: &str = "another stream is using the connector's single-use credentials";

/// A connector's current secrets. The default keeps them in memory.
#[derive(Clone)]
pub struct Credentials(Arc<dyn SecretStore>);

/// Exclusive use of a connector's credentials in the cluster, until it is dropped.
pub struct Lease {
    _release: oneshot::Sender<()>,
}

impl Default for Credentials {
    fn default() -> Self {
        Self(Arc::new(UnsavedSecrets::default()))
    }
}

impl Credentials {
    /// Returns the credentials of the host's connector.
    pub fn of(host: &dyn SourceHost) -> Self {
        host.secrets().map(Self).unwrap_or_default()
    }

    /// Returns a secret's current value.
    pub fn read(&self, field: &str) -> Result<Option<String>, SourceError> {
        self.0.read(field)
    }

    /// Stores `change(current value)`. Do not cancel this: it may hold the only valid token.
    pub async fn update(
        &self,
        field: &str,
        change: impl Fn(Option<&str>) -> String,
    ) -> Result<(), SourceError> {
        let deadline = Instant::now() + STORE_TIMEOUT;
        loop {
            let old = self.read(field)?;
            let new = change(old.as_deref());
            let why = match self.0.swap(field, old.as_deref(), Some(&new)).await {
                Ok(true) => return Ok(()),
                Ok(false) => "it was changed concurrently".to_owned(),
                Err(e) => e.to_string(),
            };
            if Instant::now() >= deadline {
                return Err(SourceError::fatal(
                    format!("cannot store the rotated {field}: {why}; set new credentials")
                        .advise(" with `{}`", [Step::UpdateConnector]),
                ));
            }
            sleep(10 * RETRY_DELAY).await;
        }
    }

    /// Returns whether a lease is held.
    pub fn is_leased(&self) -> Result<bool, SourceError> {
        Ok(is_valid(self.read(LEASE)?.as_deref()))
    }

    /// Takes the lease if it is free. Later reads see all that earlier holders stored.
    pub async fn try_lease(&self) -> Result<Option<Lease>, SourceError> {
        let old = self.read(LEASE)?;
        let mut lease = new_lease();
        if is_valid(old.as_deref()) || !self.0.swap(LEASE, old.as_deref(), Some(&lease)).await? {
            return Ok(None);
        }
        let store = Arc::clone(&self.0);
        let (release, mut released) = oneshot::channel();
        tokio::spawn(async move {
            while timeout(RENEW_EVERY, &mut released).await.is_err() {
                let renewed = new_lease();
                if matches!(store.swap(LEASE, Some(&lease), Some(&renewed)).await, Ok(true)) {
                    lease = renewed;
                }
            }
            // If this fails, the lease expires.
            let _ = store.swap(LEASE, Some(&lease), None).await;
        });
        Ok(Some(Lease { _release: release }))
    }

    /// Waits for the lease.
    pub async fn lease(&self) -> Result<Lease, SourceError> {
        let deadline = Instant::now() + LEASE_TIMEOUT;
        while Instant::now() < deadline {
            if let Some(lease) = self.try_lease().await? {
                return Ok(lease);
            }
            sleep(RETRY_DELAY).await;
        }
        Err(SourceError::Retry { message: format!("{IN_USE}; retry when it ends"), after: None })
    }
}

fn new_lease() -> String {
    format!("{} {}", now_us() + LEASE_TTL, uuid::Uuid::new_v4())
}

fn is_valid(lease: Option<&str>) -> bool {
    let expiry = lease.and_then(|lease| lease.split(' ').next()?.parse::<i64>().ok());
    expiry.is_some_and(|expiry| expiry > now_us())
}

#[cfg(test)]
mod tests {
    //! Tests of the lease.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[tokio::test]
    async fn lease_is_exclusive_until_it_expires_or_is_dropped() {
        let credentials = Credentials::default();
        credentials.update(LEASE, |_| format!("{} killed", now_us() - 1)).await.unwrap();
        let lease = credentials.try_lease().await.unwrap().unwrap();
        assert!(credentials.try_lease().await.unwrap().is_none());
        drop(lease);
        timeout(2 * RENEW_EVERY, credentials.lease()).await.unwrap().unwrap();
    }
}
