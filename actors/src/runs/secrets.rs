//! Implements [`SecretStore`] on the catalog, where secrets are encrypted with the cluster key.

use std::sync::Arc;

use async_trait::async_trait;
use lakewright_catalog::command::{Command, SwapSecret};
use lakewright_catalog::keyspace::Secrets;
use lakewright_catalog::records::{Connector, SealedSecret};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_connector::SourceError;
use lakewright_connector::aws::secrets::{Fields, is_reference};
use lakewright_connector::host::SecretStore;
use lakewright_proto::{ConnectorId, Error, ErrorCode, TenantId};

use crate::services::{SecretOpener, Services};

/// The secrets of one version of a connector.
#[derive(Clone)]
pub struct CatalogSecrets {
    catalog: Catalog,
    keys: Arc<dyn SecretOpener>,
    tenant: TenantId,
    connector: ConnectorId,
    version: u64,
    /// The values of the secrets that are stored as references.
    resolved: Fields,
}

impl CatalogSecrets {
    /// Returns the store of the source that is built from `record`.
    pub fn of(services: &Services, record: &Connector) -> Self {
        Self {
            catalog: services.catalog.clone(),
            keys: Arc::clone(&services.secrets),
            tenant: record.tenant_id,
            connector: record.id,
            version: record.version,
            resolved: Fields::new(),
        }
    }

    /// Returns a store that reads `values` in place of references.
    pub fn resolving(&self, values: &Fields) -> Arc<dyn SecretStore> {
        Arc::new(Self { resolved: values.clone(), ..self.clone() })
    }

    fn stored(&self, field: &str) -> Result<Option<(SealedSecret, String)>, Error> {
        let key = (self.tenant, self.connector, field.to_owned());
        let sealed = self.catalog.view().get::<Secrets>(&key).map_err(Error::from)?;
        let Some(sealed) = sealed else { return Ok(None) };
        // A later version's secret may belong to an address other than this source's.
        if u64::from(sealed.version) > self.version {
            return Err(Error::new(ErrorCode::Conflict, "the connector was updated"));
        }
        let text = self.keys.open(self.tenant, self.connector, field, &sealed)?;
        let value = self.resolved.get(field).filter(|_| is_reference(&text)).cloned();
        Ok(Some((sealed, value.unwrap_or(text))))
    }

    async fn try_swap(
        &self,
        field: &str,
        expected: Option<&str>,
        new: Option<&str>,
    ) -> Result<bool, Error> {
        let (old, text) = self.stored(field)?.unzip();
        if text.as_deref() != expected {
            return Ok(false);
        }
        // Only a value that the vendor has rotated replaces a reference.
        if new == expected && self.resolved.contains_key(field) {
            return Ok(true);
        }
        let version = old.as_ref().map_or(0, |old| old.version);
        let new = new.map(|new| self.keys.seal(self.tenant, self.connector, field, version, new));
        let key = (self.tenant, self.connector, field.to_owned());
        let new = new.transpose()?;
        let command = Command::SwapSecret(SwapSecret { key, old, new });
        self.catalog.propose("node", command).await.map_err(Error::from)?;
        Ok(true)
    }
}

fn failed(field: &str, e: &Error) -> SourceError {
    SourceError::of_state(&format!("cannot access the stored {field}"), e)
}

#[async_trait]
impl SecretStore for CatalogSecrets {
    fn read(&self, field: &str) -> Result<Option<String>, SourceError> {
        Ok(self.stored(field).map_err(|e| failed(field, &e))?.map(|(_, text)| text))
    }

    async fn swap(
        &self,
        field: &str,
        old: Option<&str>,
        new: Option<&str>,
    ) -> Result<bool, SourceError> {
        match self.try_swap(field, old, new).await {
            Err(e) if e.code == ErrorCode::Conflict => Ok(false),
            swapped => swapped.map_err(|e| failed(field, &e)),
        }
    }
}
