//! Converts API messages to JSON by one set of conventions.
//!
//! A field keeps its name in the API, and a number is a JSON number. A time is RFC 3339 in UTC with
//! milliseconds, a duration is in seconds, and an enum is its name in lower case without the prefix.
//! An unset field is null. Fields of type `bytes` are left out.
//!
//! `build/messages.rs` lists the messages and their exceptions, and the build generates the code.

mod computed;
#[cfg(test)]
mod tests;

use lakewright_api::admin as api;
use prost_types::{Duration, Timestamp};
use serde_json::{Value, json};

use super::views::{text, time, word};

/// An API message, or the type of one of its fields.
pub(crate) trait ToJson {
    fn to_json(&self) -> Value;
}

include!(concat!(env!("OUT_DIR"), "/derived.rs"));

pub(crate) fn json(message: &impl ToJson) -> Value {
    message.to_json()
}

/// Converts a message, and adds or replaces the fields of the object `more`.
pub(crate) fn json_with(message: &impl ToJson, more: Value) -> Value {
    merge(message.to_json(), more)
}

pub(crate) fn rows(messages: &[impl ToJson]) -> Vec<Value> {
    messages.iter().map(json).collect()
}

impl<T: ToJson> ToJson for Option<T> {
    fn to_json(&self) -> Value {
        self.as_ref().map_or(Value::Null, json)
    }
}

impl<T: ToJson> ToJson for Vec<T> {
    fn to_json(&self) -> Value {
        rows(self).into()
    }
}

impl ToJson for Timestamp {
    fn to_json(&self) -> Value {
        time(&Some(*self))
    }
}

impl ToJson for Duration {
    fn to_json(&self) -> Value {
        (self.seconds as f64 + f64::from(self.nanos) / 1e9).into()
    }
}

/// Takes a slice so that all messages share one copy of the code.
fn object(fields: &mut [(&str, Value)]) -> Value {
    fields.iter_mut().map(|(name, value)| (*name, value.take())).collect()
}

fn merge(mut object: Value, more: Value) -> Value {
    if let (Value::Object(fields), Value::Object(more)) = (&mut object, more) {
        fields.extend(more);
    }
    object
}

fn unless_default<T: Default + PartialEq + serde::Serialize>(value: &T) -> Value {
    if *value == T::default() { Value::Null } else { json!(value) }
}

/// Parses embedded JSON, falling back to a string.
fn embedded(document: &str) -> Value {
    serde_json::from_str(document).unwrap_or_else(|_| text(document))
}
