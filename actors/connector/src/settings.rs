//! Helpers for parsing a configuration in several parts.

use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use crate::wording::Cause;

/// Parses the settings that remain after `others` were removed.
///
/// # Errors
/// Fails if a setting is invalid. The error for an unknown setting lists all valid ones.
pub fn rest<T: DeserializeOwned>(config: Value, others: &[&str]) -> Result<T, Vec<String>> {
    serde_json::from_value(config).map_err(|e| {
        let message = e.to_string();
        let others: String = others.iter().map(|key| format!(", `{key}`")).collect();
        vec![if Cause::UnknownField.is_in(&message) { message + &others } else { message }]
    })
}

/// Removes a string setting from `config` and returns it.
pub fn text(
    config: &mut Map<String, Value>,
    key: &str,
    errors: &mut Vec<String>,
) -> Option<String> {
    match config.remove(key) {
        None | Some(Value::Null) => None,
        Some(Value::String(text)) => Some(text),
        Some(_) => {
            errors.push(format!("{key}: must be a string"));
            None
        }
    }
}
