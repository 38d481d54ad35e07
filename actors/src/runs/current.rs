//! Builds a source again whenever the secrets that it references change.

use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_connector::aws::secrets::{self, Fields};
use lakewright_connector::{Connector, ConnectorKind, SourceError};
use lakewright_proto::{Error, ErrorCode};
use parking_lot::Mutex;
use serde_json::Value;

use super::host::NodeHost;
use super::secrets::CatalogSecrets;

/// Everything that is needed to build a connector's source.
pub struct Recipe {
    pub name: String,
    pub kind: Arc<dyn ConnectorKind>,
    pub config: Value,
    pub host: NodeHost,
    /// The stored secrets, unless the host has others.
    pub secrets: Option<CatalogSecrets>,
}

impl Recipe {
    /// Builds the source, after checking the access policy.
    fn build(&self, values: &Fields) -> Result<Arc<dyn Connector>, Error> {
        let config = secrets::with_values(self.config.clone(), values);
        let refused = self.kind.check_access(&config, self.host.tenant, &self.host.reach);
        if !refused.is_empty() {
            let message = format!("connector {:?}: {}", self.name, refused.join("; "));
            return Err(Error::new(ErrorCode::PermissionDenied, message));
        }
        let mut host = self.host.clone();
        if let Some(stored) = &self.secrets {
            host.secrets = Some(stored.resolving(values));
        }
        Ok(Arc::from(self.kind.build(&config, Arc::new(host))?))
    }
}

/// A connector's source, with the current values of its references.
pub struct CurrentSource {
    recipe: Recipe,
    references: Fields,
    built: Mutex<Built>,
}

struct Built {
    source: Option<Arc<dyn Connector>>,
    values: Fields,
    rotated_at: Option<Instant>,
}

impl CurrentSource {
    /// Does no I/O, so references remain unresolved if the connector kind accepts that.
    pub fn new(recipe: Recipe) -> Result<Self, Error> {
        let references = secrets::references(&recipe.config, recipe.kind.secret_keys());
        let can_build = references.is_empty() || recipe.kind.check(&recipe.config).is_empty();
        let source = match can_build.then(|| recipe.build(&Fields::new())) {
            Some(Err(e)) if e.code != ErrorCode::PermissionDenied && !references.is_empty() => None,
            built => built.transpose()?,
        };
        let built = Mutex::new(Built { source, values: Fields::new(), rotated_at: None });
        Ok(Self { recipe, references, built })
    }

    /// Returns the last source that was built. Use it only for the properties of its kind.
    pub fn last(&self) -> Option<Arc<dyn Connector>> {
        self.built.lock().source.clone()
    }

    /// Returns a source whose secrets were read at most `max_age` ago.
    pub async fn get(&self, max_age: Duration) -> Result<Arc<dyn Connector>, SourceError> {
        let host = &self.recipe.host;
        let values =
            secrets::resolve_all(&self.references, host.tenant, &host.reach, max_age).await?;
        let mut built = self.built.lock();
        if let Some(source) = built.source.as_ref().filter(|_| built.values == values) {
            return Ok(Arc::clone(source));
        }
        let source = self.recipe.build(&values).map_err(|e| SourceError::Persistent(e.message))?;
        let rotated_at = (!built.values.is_empty()).then(Instant::now);
        *built = Built { source: Some(Arc::clone(&source)), values, rotated_at };
        Ok(source)
    }

    /// Returns whether a secret has changed since an instant, or cannot be compared right now.
    pub async fn has_new_secrets(&self, since: Instant) -> bool {
        match self.get(Duration::ZERO).await {
            Ok(_) => self.built.lock().rotated_at.is_some_and(|at| at >= since),
            Err(e) => matches!(e, SourceError::Retry { .. }),
        }
    }
}
