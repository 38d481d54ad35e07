//! Replaces the settings with which folders treated copies and rewritten files by their tables' rule.
//! Until then, a connector ignores those settings, and holds a file that they would have decided.

use lakewright_actors::rules::record_rule;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Connectors, SourceShards};
use lakewright_catalog::records::{Connector, Rule, Tenant};
use lakewright_proto::{Error, SourceKind};
use lakewright_sources::files::FilesConfig;
use serde_json::{Map, Value};

use super::MigrationHandler;
use crate::succession::deleted_at;

pub(super) async fn run(handler: &MigrationHandler, tenant: &Tenant) -> Result<(), Error> {
    let services = handler.base.services();
    let connectors = services.catalog.view().scan::<Connectors>(&tenant.id)?;
    for (key, connector) in connectors {
        if connector.kind != SourceKind::Files.name() || deleted_at(&connector).is_some() {
            continue;
        }
        let Ok(mut settings) = serde_json::from_str::<Map<String, Value>>(&connector.config_json)
        else {
            continue;
        };
        if FilesConfig::FORMER_KEYS.iter().all(|name| !settings.contains_key(*name)) {
            continue;
        }
        let shards = services.catalog.view().scan::<SourceShards>(&key)?;
        for ((_, _, stream, _), _) in shards.into_iter().filter(|_| adds_every_version(&settings)) {
            let table = services.catalog.view().sliced_table(tenant.id, &stream)?;
            if let Some(table) = table.filter(|table| table.rule().is_none()) {
                record_rule(services, "node", &table, Some(Rule::Append)).await?;
            }
        }
        settings.retain(|name, _| !FilesConfig::FORMER_KEYS.contains(&name.as_str()));
        let config_json = Value::Object(settings).to_string();
        let update = Command::UpdateConnector {
            connector: Connector { config_json, ..connector },
            secrets: Vec::new(),
            forget: Vec::new(),
        };
        services.catalog.propose("node", update).await?;
    }
    Ok(())
}

/// Returns whether a user has chosen that each version of a file adds all of its records.
fn adds_every_version(settings: &Map<String, Value>) -> bool {
    let is_set = |name: &str| settings.get(name) == Some(&Value::Bool(true));
    is_set("keep_rewritten") && !is_set("skip_unchanged")
}
