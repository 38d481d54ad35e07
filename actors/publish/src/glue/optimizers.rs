//! Keeps Glue's table optimizers off. They would delete the files that Iceberg metadata does not
//! list, such as the key index and unpublished commits.

use lakewright_proto::{Error, ErrorCode};
use serde_json::{Value, json};

use super::client::Client;
use super::definition::{items, text};

const TYPES: [&str; 3] = ["orphan_file_deletion", "retention", "compaction"];

/// Removes the enabled optimizers of a table that `GetTable` returned, and returns their types.
///
/// Deleting an optimizer overrides the catalog's default for that table. Unlike updating it, this
/// does not involve passing its IAM role.
pub(super) async fn switch_off(
    client: &Client,
    table: &Value,
    is_new: bool,
) -> Result<Vec<&'static str>, Error> {
    let catalog = &table["CatalogId"];
    let database = &table["DatabaseName"];
    let name = &table["Name"];
    let entries = TYPES.map(|kind| {
        json!({ "catalogId": catalog, "databaseName": database, "tableName": name, "type": kind })
    });
    let response = match client.send("BatchGetTableOptimizer", &json!({ "Entries": entries })).await
    {
        Err(e) if e.code == ErrorCode::NotFound => Value::Null,
        response => response?,
    };
    let mut removed = Vec::new();
    for kind in TYPES {
        let mut input = json!({
            "CatalogId": catalog, "DatabaseName": database, "TableName": name, "Type": kind,
        });
        let optimizer = items(&response["TableOptimizers"])
            .iter()
            .find(|entry| text(&entry["tableOptimizer"]["type"]) == kind);
        match optimizer.map(|entry| entry["tableOptimizer"]["configuration"]["enabled"].as_bool()) {
            Some(Some(true)) => {
                client.if_exists("DeleteTableOptimizer", input).await?;
                removed.push(kind);
            }
            None if is_new => {
                // This opts out of later catalog defaults. If it fails, later checks remove them.
                input["TableOptimizerConfiguration"] = json!({ "enabled": false });
                if let Err(e) = client.send("CreateTableOptimizer", &input).await {
                    tracing::info!(error = %e, kind, "cannot disable a Glue optimizer in advance");
                }
            }
            _ => {}
        }
    }
    let mut codes = items(&response["Failures"]).iter().map(|f| text(&f["error"]["ErrorCode"]));
    codes.find(|code| !code.contains("NotFound")).map_or(Ok(removed), |code| {
        let message = format!("glue:BatchGetTableOptimizer returned {code}");
        Err(Error::new(ErrorCode::Unavailable, message))
    })
}
