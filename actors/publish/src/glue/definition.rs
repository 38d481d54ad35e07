//! Converts Iceberg metadata to a Glue table definition, in the form that Iceberg's own Glue
//! catalog writes.

use lakewright_catalog::records::ClusterRecord;
use lakewright_proto::{Error, ErrorCode};
use serde_json::{Value, json};

use crate::tables::Published;

/// Glue's limit for a column name.
const MAX_COLUMN_BYTES: usize = 255;

/// The parameter that readers follow.
pub(super) const METADATA: &str = "metadata_location";
/// The parameter that identifies the cluster that registered a table or database.
pub(super) const CLUSTER: &str = "lakewright.cluster";
/// The parameter that identifies a table's tenant, since slugs can be reused.
pub(super) const TENANT: &str = "lakewright.tenant";
/// A copy of [`METADATA`], which reveals commits by other writers.
const REGISTERED: &str = "lakewright.metadata_location";
/// The catalog version of the metadata.
const VERSION: &str = "lakewright.version";
/// Versions are comparable only within one timeline, which a restore ends.
const TIMELINE: &str = "lakewright.timeline";

/// Returns the elements of a JSON array, or none for any other value.
pub(super) fn items(array: &Value) -> &[Value] {
    array.as_array().map(Vec::as_slice).unwrap_or_default()
}

/// Returns a JSON string, or "" for any other value.
pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Returns a parameter of a database, table or column, or "" if it is not set.
pub(super) fn parameter<'a>(entity: &'a Value, name: &str) -> &'a str {
    text(&entity["Parameters"][name])
}

/// Builds the `TableInput` of a published table.
pub(super) fn table_input(
    name: &str,
    table: &Published,
    cluster: &ClusterRecord,
) -> Result<Value, Error> {
    let metadata = &table.metadata;
    let schema = items(&metadata["schemas"])
        .iter()
        .find(|schema| schema["schema-id"] == metadata["current-schema-id"])
        .ok_or_else(|| Error::new(ErrorCode::Internal, "the metadata has no current schema"))?;
    Ok(json!({
        "Name": name,
        "TableType": "EXTERNAL_TABLE",
        "StorageDescriptor": { "Location": metadata["location"], "Columns": columns(schema)? },
        "Parameters": {
            "table_type": "ICEBERG",
            METADATA: table.metadata_location,
            REGISTERED: table.metadata_location,
            CLUSTER: cluster.id.to_string(),
            TENANT: table.name.tenant_id.to_string(),
            TIMELINE: format!("{}/{}", cluster.incarnation, table.table),
            VERSION: metadata["last-sequence-number"].to_string(),
        },
    }))
}

fn columns(schema: &Value) -> Result<Vec<Value>, Error> {
    let mut columns: Vec<Value> = Vec::new();
    for field in items(&schema["fields"]) {
        let name = text(&field["name"]).to_lowercase();
        if name.len() > MAX_COLUMN_BYTES || columns.iter().any(|c| text(&c["Name"]) == name) {
            let message = format!(
                "Glue requires column names that are unique in lower case and have at most \
                 {MAX_COLUMN_BYTES} bytes; rename column {}",
                field["name"]
            );
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        columns.push(json!({
            "Name": name,
            "Type": hive_type(&field["type"]),
            "Parameters": {
                "iceberg.field.id": field["id"].to_string(),
                "iceberg.field.optional": (field["required"].as_bool() != Some(true)).to_string(),
                "iceberg.field.current": "true",
            },
        }));
    }
    Ok(columns)
}

fn hive_type(iceberg: &Value) -> String {
    match iceberg.as_str().unwrap_or_else(|| text(&iceberg["type"])) {
        "long" => "bigint".to_owned(),
        "timestamptz" => "timestamp".to_owned(),
        "list" => format!("array<{}>", hive_type(&iceberg["element"])),
        "map" => format!("map<{},{}>", hive_type(&iceberg["key"]), hive_type(&iceberg["value"])),
        "struct" => {
            let field = |f: &Value| format!("{}:{}", text(&f["name"]), hive_type(&f["type"]));
            let fields: Vec<String> = items(&iceberg["fields"]).iter().map(field).collect();
            format!("struct<{}>", fields.join(",")).to_lowercase()
        }
        same => same.replace(' ', ""),
    }
}

/// Returns whether two definitions have the same column names and types.
pub(super) fn same_schema(a: &Value, b: &Value) -> bool {
    let [a, b] = [a, b].map(|table| {
        items(&table["StorageDescriptor"]["Columns"]).iter().map(|c| (&c["Name"], &c["Type"]))
    });
    a.eq(b)
}

/// Returns whether another writer has pointed the table to its own metadata.
pub(super) fn has_foreign_commit(registered: &Value) -> bool {
    parameter(registered, METADATA) != parameter(registered, REGISTERED)
}

/// Returns whether Glue has the wanted definition, or a later one from another node.
pub(super) fn is_current(registered: &Value, wanted: &Value) -> bool {
    let same = |name: &str| parameter(registered, name) == parameter(wanted, name);
    let version = |table: &Value| parameter(table, VERSION).parse::<u64>().ok();
    let is_equal = same(METADATA) && same_schema(registered, wanted);
    !has_foreign_commit(registered)
        && same("table_type")
        && same(TIMELINE)
        && (is_equal || version(registered) > version(wanted))
}

/// Returns `wanted` with the description, comments and parameters that users added in Glue.
pub(super) fn updated(registered: &Value, wanted: &Value) -> Value {
    let mut input = wanted.clone();
    let mut parameters = registered["Parameters"].as_object().cloned().unwrap_or_default();
    parameters.extend(wanted["Parameters"].as_object().cloned().unwrap_or_default());
    parameters
        .insert("previous_metadata_location".to_owned(), parameter(registered, METADATA).into());
    input["Parameters"] = parameters.into();
    let keep = |from: &Value, to: &mut Value, key: &str| {
        if !text(&from[key]).is_empty() {
            to[key] = from[key].clone();
        }
    };
    keep(registered, &mut input, "Description");
    keep(registered, &mut input, "Owner");
    let old = items(&registered["StorageDescriptor"]["Columns"]);
    for column in input["StorageDescriptor"]["Columns"].as_array_mut().into_iter().flatten() {
        if let Some(old) = old.iter().find(|old| old["Name"] == column["Name"]) {
            keep(old, column, "Comment");
        }
    }
    input
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nested_types_use_hive_syntax() {
        let map = json!({ "type": "map", "key": "string", "value": "decimal(38, 4)" });
        let fields = json!([{ "name": "At", "type": "timestamptz" }, { "name": "m", "type": map }]);
        let list = json!({ "type": "list", "element": { "type": "struct", "fields": fields } });
        assert_eq!(hive_type(&list), "array<struct<at:timestamp,m:map<string,decimal(38,4)>>>");
    }

    #[test]
    fn column_names_must_be_valid_in_glue() {
        let with = |name: &str| columns(&json!({ "fields": [{ "name": "a" }, { "name": name }] }));
        assert!(with(&"b".repeat(255)).is_ok());
        assert!(with(&"b".repeat(256)).is_err());
        assert!(with("A").is_err());
    }

    #[test]
    fn older_version_replaces_newer_only_after_a_restore() {
        let at = |timeline: &str, v: &str| json!({ "Parameters": { METADATA: v, REGISTERED: v, VERSION: v, TIMELINE: timeline } });
        assert!(is_current(&at("1", "10"), &at("1", "9")));
        assert!(!is_current(&at("1", "9"), &at("1", "10")));
        assert!(!is_current(&at("1", "10"), &at("2", "9")));
    }
}
