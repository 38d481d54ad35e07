//! Builds a source as this node alone sees it, from the settings and secrets of a connector.

use std::sync::Arc;

use lakewright_catalog::keyspace::Secrets;
use lakewright_catalog::records::{Connector as Record, Integration};
use lakewright_catalog::{Read as _, Rejection};
use lakewright_connector::host::SecretStore;
use lakewright_connector::{Connector, ConnectorKind};
use lakewright_proto::{Error, ErrorCode};

use crate::runs::current::{CurrentSource, Recipe};
use crate::runs::host::NodeHost;
use crate::runs::names::StreamNames;
use crate::runs::offloaded::OffloadedSource;
use crate::runs::secrets::CatalogSecrets;
use crate::services::Services;

/// Finds a connector's kind.
fn kind_of<'a>(
    services: &'a Services,
    record: &Record,
) -> Result<&'a Arc<dyn ConnectorKind>, Error> {
    services.kinds.iter().find(|k| k.name() == record.kind).ok_or_else(|| {
        Error::new(
            ErrorCode::InvalidArgument,
            format!("this node does not support connector kind {:?}", record.kind),
        )
    })
}

/// Returns a connector's configuration with its secrets decrypted.
pub fn configuration(services: &Services, record: &Record) -> Result<serde_json::Value, Error> {
    let mut config: serde_json::Value = serde_json::from_str(&record.config_json).map_err(|e| {
        Error::new(
            ErrorCode::DataLoss,
            format!("the configuration of {:?} is not JSON: {e}", record.name),
        )
    })?;
    for field in kind_of(services, record)?.secret_keys() {
        let key = (record.tenant_id, record.id, (*field).to_owned());
        let sealed = services.catalog.view().get::<Secrets>(&key).map_err(Error::from)?;
        if let (Some(sealed), Some(object)) = (sealed, config.as_object_mut()) {
            let secret = services.secrets.open(record.tenant_id, record.id, field, &sealed)?;
            object.insert((*field).to_owned(), serde_json::Value::String(secret));
        }
    }
    Ok(config)
}

/// Builds a source that consults no other node.
pub(crate) fn build_here(
    services: &Services,
    record: &Record,
) -> Result<Arc<dyn Connector>, Error> {
    build_with(services, record, configuration(services, record)?, None)
}

/// Builds the source of settings that need not be saved. `config` includes the secrets, and `rotated`
/// receives those that the source replaces. Without it, they replace the stored ones.
pub fn build_with(
    services: &Services,
    record: &Record,
    config: serde_json::Value,
    rotated: Option<Arc<dyn SecretStore>>,
) -> Result<Arc<dyn Connector>, Error> {
    // Even a check can rotate a refresh token, and a deletion drops the replication slot.
    if services.catalog.view().site()?.pauses(&Integration::Connector(record.tenant_id, record.id))
    {
        return Err(Rejection::PausedInCopy.error(&[&"connector", &record.name]));
    }
    let kind = Arc::clone(kind_of(services, record)?);
    let secrets = rotated.is_none().then(|| CatalogSecrets::of(services, record));
    let reach = Arc::new(services.reach_of(record.tenant_id)?);
    let host = NodeHost {
        tenant: record.tenant_id,
        connector: record.id,
        names: StreamNames::of(record),
        catalog: services.catalog.clone(),
        store: services.store.clone(),
        reach,
        share: services.work.shares().of(record.tenant_id),
        secrets: rotated,
    };
    let name = record.name.clone();
    let source = CurrentSource::new(Recipe { name, kind, config, host, secrets })?;
    Ok(Arc::new(OffloadedSource::new(source, services, record)))
}
