//! Stream descriptions from a tap's catalog.

use std::collections::{HashMap, HashSet};

use lakewright_connector::{DeclaredColumn, DeclaredType, KeyPath};
use serde_json::Value;
use xxhash_rust::xxh3::xxh3_64;

/// A stream, as the tap describes it.
#[derive(Clone, Debug, PartialEq)]
pub struct TapStream {
    /// The stream's name in Lakewright.
    pub name: String,
    /// The names used in the tap's messages.
    pub tap_names: Vec<String>,
    /// The namespace, such as a database schema.
    pub namespace: Option<String>,
    /// The columns whose type the schema declares.
    pub columns: Vec<DeclaredColumn>,
    /// The primary key, or empty if the tap declares none.
    pub key: Vec<KeyPath>,
    /// Whether each pass is a full snapshot, so that missing rows are deleted.
    pub is_whole: bool,
    /// A catalog that selects only this stream.
    pub selected: Value,
}

impl TapStream {
    /// Returns whether `name` refers to this stream in the tap's messages.
    pub fn is_called(&self, name: &str) -> bool {
        self.tap_names.iter().any(|tap_name| tap_name == name)
    }
}

/// Appends a hash to every name that several streams share. None keeps the plain name, because
/// its rows and state may belong to another.
pub fn distinguish(streams: &mut [TapStream]) {
    let identity = |stream: &TapStream| {
        format!(
            "{}/{}",
            stream.namespace.as_deref().unwrap_or_default(),
            stream.tap_names.join("/")
        )
    };
    let mut claims: HashMap<String, HashSet<String>> = HashMap::new();
    for stream in &*streams {
        claims.entry(stream.name.clone()).or_default().insert(identity(stream));
    }
    for stream in streams {
        if claims.get(&stream.name).is_some_and(|all| all.len() > 1) {
            let hash = xxh3_64(identity(stream).as_bytes()) >> 32;
            stream.name = format!("{}_{hash:08x}", stream.name);
        }
    }
}

/// Returns the properties of a JSON schema that declare a type.
pub fn columns(schema: &Value) -> Vec<DeclaredColumn> {
    let column =
        |(name, of): (&String, &Value)| Some(DeclaredColumn::new(name.clone(), declared_type(of)?));
    schema["properties"].as_object().into_iter().flatten().filter_map(column).collect()
}

/// Returns the type that holds every value that a schema allows.
fn declared_type(schema: &Value) -> Option<DeclaredType> {
    let names = schema["type"].as_array().into_iter().flatten().chain([&schema["type"]]);
    let named_types = names.filter_map(|name| named_type(name.as_str()?, schema));
    let choices = ["anyOf", "oneOf"].into_iter().filter_map(|key| schema[key].as_array()).flatten();
    named_types.chain(choices.filter_map(declared_type)).reduce(common_type)
}

fn named_type(name: &str, schema: &Value) -> Option<DeclaredType> {
    let is_wide = schema["maximum"].as_f64().is_some_and(|maximum| maximum > 1e19);
    Some(match (name, schema["format"].as_str()) {
        ("string" | "number", Some("singer.decimal")) => DeclaredType::Decimal(None),
        ("string", Some("date-time")) => DeclaredType::Timestamp,
        ("string", Some("date")) => DeclaredType::Date,
        ("string", Some("uuid")) => DeclaredType::Uuid,
        ("string", _) => DeclaredType::Text,
        ("boolean", _) => DeclaredType::Boolean,
        ("integer", _) if is_wide => DeclaredType::Decimal(Some((38, 0))),
        ("number", _) if schema["airbyte_type"] != "integer" => DeclaredType::Number,
        ("integer" | "number", _) => DeclaredType::Integer,
        ("object" | "array", _) => DeclaredType::Nested,
        _ => return None,
    })
}

fn common_type(a: DeclaredType, b: DeclaredType) -> DeclaredType {
    use DeclaredType::{Decimal, Integer, Json, Nested, Number, Text};
    match (a, b) {
        _ if a == b => a,
        (Integer | Number, Integer | Number) => Number,
        (Integer | Number | Decimal(_), Integer | Number | Decimal(_)) => Decimal(None),
        (Nested | Json, _) | (_, Nested | Json) => Json,
        _ => Text,
    }
}

#[cfg(test)]
mod tests {
    //! Tests schema parsing.

    use lakewright_connector::DeclaredType::{Decimal, Integer, Json, Number, Text, Timestamp};
    use serde_json::json;

    use super::declared_type;

    #[test]
    fn declared_type_holds_every_allowed_value() {
        let instant = json!({"type": "string", "format": "date-time"});
        for (schema, declared) in [
            (json!({"type": ["null", "string"]}), Some(Text)),
            (json!({"type": ["integer", "number"]}), Some(Number)),
            (json!({"type": ["integer", "string"]}), Some(Text)),
            (json!({"type": ["object", "string"]}), Some(Json)),
            (json!({"type": "number", "airbyte_type": "integer"}), Some(Integer)),
            (json!({"type": "integer", "maximum": i64::MAX}), Some(Integer)),
            (json!({"type": "integer", "maximum": u64::MAX}), Some(Decimal(Some((38, 0))))),
            (json!({"type": "string", "format": "singer.decimal"}), Some(Decimal(None))),
            (json!({"anyOf": [instant, {"type": "null"}]}), Some(Timestamp)),
            (json!({"anyOf": [instant, {"type": "string"}]}), Some(Text)),
            (json!({}), None),
        ] {
            assert_eq!(declared_type(&schema), declared, "{schema}");
        }
    }
}
