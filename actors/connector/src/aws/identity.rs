//! Supplies the credentials of an [`Access`] to the clients that do not use the SDK.

use std::fmt;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use async_trait::async_trait;
use aws_credential_types::Credentials;
use aws_credential_types::provider::ProvideCredentials as _;
use lakewright_proto::Error;
use lakewright_storage::network::NetworkPolicy;
use object_store::CredentialProvider;
use object_store::aws::AwsCredential;
use tokio::sync::Mutex;

use super::signing::Signer;
use super::{Access, NO_CREDENTIALS, is_persistent, role_error};
use crate::SourceError;
use crate::http::causes;

/// Credentials are renewed this long before they expire, so that they outlast a request's retries.
const MARGIN: Duration = Duration::from_secs(300);

/// Credentials that are fetched on first use and renewed before they expire.
pub struct Identity {
    access: Access,
    network: NetworkPolicy,
    current: Mutex<Option<Credentials>>,
}

impl Identity {
    /// Creates the identity of settings that have passed [`Access::check_access`].
    pub fn new(access: Access, network: NetworkPolicy) -> Self {
        Self { access, network, current: Mutex::default() }
    }

    /// Returns a signer that is valid for a few minutes.
    pub async fn signer(&self) -> Result<Signer, SourceError> {
        Ok(Signer { credentials: self.credentials().await?, region: self.access.region.clone() })
    }

    async fn credentials(&self) -> Result<Credentials, SourceError> {
        let mut current = self.current.lock().await;
        let needed = SystemTime::now() + MARGIN;
        if let Some(valid) = current.as_ref().filter(|c| c.expiry().is_none_or(|end| end > needed))
        {
            return Ok(valid.clone());
        }
        let provider = self.access.sdk_config(self.network).await.credentials_provider();
        let provider = provider.ok_or_else(|| SourceError::fatal(NO_CREDENTIALS.to_owned()))?;
        let renewed = provider.provide_credentials().await.map_err(|e| {
            let message = match &self.access.role {
                Some((role, _)) => format!("cannot assume role {role}: {}", causes(&e)),
                None => format!("{NO_CREDENTIALS} ({})", causes(&e)),
            };
            SourceError::retry(message, role_error(&e).is_some_and(is_persistent))
        })?;
        Ok(current.insert(renewed).clone())
    }
}

impl fmt::Debug for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Identity").finish_non_exhaustive()
    }
}

#[async_trait]
impl CredentialProvider for Identity {
    type Credential = AwsCredential;

    async fn get_credential(&self) -> object_store::Result<Arc<AwsCredential>> {
        // Callers would take `PermissionDenied` for a fact about one object.
        let keys = self.credentials().await.map_err(|e| object_store::Error::Generic {
            store: "S3",
            source: Box::new(Error::from(e)),
        })?;
        Ok(Arc::new(AwsCredential {
            key_id: keys.access_key_id().to_owned(),
            secret_key: keys.secret_access_key().to_owned(),
            token: keys.session_token().map(str::to_owned),
        }))
    }
}
