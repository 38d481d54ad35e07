//! Stores in each `files` connector how it has always read leading zeros, headers and sheets. Until
//! then, the connector adds the same values in memory.

use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Connectors;
use lakewright_catalog::records::{Connector, Tenant};
use lakewright_proto::{Error, SourceKind};
use lakewright_sources::files::FilesConfig;
use serde_json::{Map, Value};

use super::{MigrationHandler, require_unmigrated};
use crate::succession::deleted_at;

pub(super) async fn run(handler: &MigrationHandler, tenant: &Tenant) -> Result<(), Error> {
    let catalog = &handler.base.services().catalog;
    let connectors = catalog.view().scan::<Connectors>(&tenant.id)?;
    require_unmigrated(handler, tenant.id)?;
    for (_, connector) in connectors {
        // A load states the settings of each of its runs.
        let is_folder = connector.kind == SourceKind::Files.name() && !connector.reads_uploads();
        if !is_folder || deleted_at(&connector).is_some() {
            continue;
        }
        let Ok(stored) = serde_json::from_str::<Map<String, Value>>(&connector.config_json) else {
            continue;
        };
        let mut settings = stored.clone();
        FilesConfig::add_earlier_defaults(&mut settings);
        if settings != stored {
            let config_json = Value::Object(settings).to_string();
            let update = Command::UpdateConnector {
                connector: Connector { config_json, ..connector },
                secrets: Vec::new(),
                forget: Vec::new(),
            };
            catalog.propose("node", update).await?;
        }
    }
    Ok(())
}
