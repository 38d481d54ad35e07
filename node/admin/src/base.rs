//! What every handler has: the catalog, the query engine, the cluster key and the log of refusals.
//!
//! Its methods are in `access` (authorizing and proposing), `call_log`, `idempotency`, `lookups` and
//! `sql`. It knows no handler.

use std::sync::Arc;

use lakewright_actors::services::Services;
use lakewright_catalog::records::SealedSecret;
use lakewright_proto::{ConnectorId, Error, TenantId};
use lakewright_query::QueryEngine;
use lakewright_server::auth::DenialLog;
use lakewright_server::secrets::{KeyRing, Purpose};

/// The part that all handlers share.
pub struct Base {
    services: Arc<Services>,
    engine: Arc<QueryEngine>,
    keys: Arc<KeyRing>,
    denials: Arc<DenialLog>,
}

impl Base {
    pub(crate) fn new(
        services: Arc<Services>,
        engine: Arc<QueryEngine>,
        keys: Arc<KeyRing>,
    ) -> Self {
        let denials = Arc::new(DenialLog::new(services.catalog.clone()));
        Self { services, engine, keys, denials }
    }

    /// Returns the services of the actors.
    pub fn services(&self) -> &Arc<Services> {
        &self.services
    }

    /// Returns the query engine.
    pub fn engine(&self) -> &QueryEngine {
        &self.engine
    }

    /// Returns the log of refused calls.
    pub fn denials(&self) -> &Arc<DenialLog> {
        &self.denials
    }

    pub(crate) fn keys(&self) -> &KeyRing {
        &self.keys
    }

    pub(crate) fn seal(
        &self,
        tenant: TenantId,
        connector: ConnectorId,
        field: &str,
        version: u32,
        secret: &str,
    ) -> Result<SealedSecret, Error> {
        let sealed =
            self.seal_for(Purpose::ConnectorField { tenant, connector, field, version }, secret)?;
        Ok(SealedSecret { sealed, version })
    }

    pub(crate) fn seal_for(&self, purpose: Purpose<'_>, secret: &str) -> Result<Vec<u8>, Error> {
        self.keys.seal(purpose, secret.as_bytes())
    }
}
