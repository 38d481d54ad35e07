//! Stores in the folders of 0.1 to 0.3 tenants how they have always treated copies and rewritten
//! files. Until then, such a folder is not read.

use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Connectors;
use lakewright_catalog::records::{Connector, Tenant};
use lakewright_catalog::Read as _;
use lakewright_proto::{Error, SourceKind};
use serde_json::{Map, Value};

use crate::ingestion::connector_delete::deleted_at;
use crate::service::AdminService;

pub(super) async fn run(admin: &AdminService, tenant: &Tenant) -> Result<(), Error> {
    if !tenant.read_files_by_name() {
        return Ok(());
    }
    let catalog = &admin.services().catalog;
    let connectors = catalog.view().scan::<Connectors>(&tenant.id)?;
    for (_, connector) in connectors {
        if connector.kind != SourceKind::Files.name() || deleted_at(&connector).is_some() {
            continue;
        }
        let Some(config_json) = with_settings(&connector.config_json) else { continue };
        let update = Command::UpdateConnector {
            connector: Connector { config_json, ..connector },
            secrets: Vec::new(),
            forget: Vec::new(),
        };
        catalog.propose("node", update).await?;
    }
    Ok(())
}

/// Adds the settings that a configuration lacks. Returns `None` if it needs none.
fn with_settings(config: &str) -> Option<String> {
    let mut config: Map<String, Value> = serde_json::from_str(config).ok()?;
    // A load decides about each of its files itself.
    if config.get("url")?.as_str()?.starts_with("upload:") {
        return None;
    }
    let keys = config.len();
    config.entry("read_copies").or_insert(Value::Bool(true));
    let keeps_rows = config.get("mode").is_none_or(|mode| mode == "changes");
    if keeps_rows && !config.contains_key("keep_rewritten") {
        config.insert("keep_rewritten".to_owned(), Value::Bool(true));
        config.insert("skip_unchanged".to_owned(), Value::Bool(true));
    }
    (config.len() > keys).then(|| Value::Object(config).to_string())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_missing_settings_are_added_and_only_once() {
        let kept = json!({"read_copies": true, "keep_rewritten": true, "skip_unchanged": true});
        for (stored, added) in [
            (json!({"url": "/in"}), kept),
            (json!({"url": "/in", "mode": "snapshot"}), json!({"read_copies": true})),
            (json!({"url": "/in", "keep_rewritten": false}), json!({"read_copies": true})),
            (json!({"url": "/in", "read_copies": false, "keep_rewritten": true}), json!({})),
            (json!({"url": "upload:1"}), json!({})),
        ] {
            let text = with_settings(&stored.to_string()).unwrap_or_else(|| stored.to_string());
            let mut expected = stored.as_object().cloned().unwrap_or_default();
            expected.extend(added.as_object().cloned().unwrap_or_default());
            assert_eq!(serde_json::from_str(&text).ok(), Some(expected));
            assert_eq!(with_settings(&text), None);
        }
    }
}
