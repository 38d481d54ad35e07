//! Extracts a column's definition from a pack.

use serde_json::Value;

/// Returns a column's definition in `entities.yaml` as JSON.
pub fn definition(entities_yaml: &[u8], entity: &str, column: &str) -> Option<String> {
    let whole: Value = serde_yaml_ng::from_slice(entities_yaml).ok()?;
    let entity = whole
        .get("entities")?
        .as_array()?
        .iter()
        .find(|e| e.get("name").and_then(Value::as_str) == Some(entity))?;
    let field = entity
        .get("fields")?
        .as_array()?
        .iter()
        .find(|f| f.get("name").and_then(Value::as_str) == Some(column))?;
    Some(field.to_string())
}
