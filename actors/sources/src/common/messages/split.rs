//! Splits a message body, which is one value, a sequence of values or an array, into records.

use lakewright_connector::python;
use serde_json::value::RawValue;

use crate::common::BOM;

/// Returns the records of a body. Invalid parts are returned too, and validation rejects them.
pub fn records(body: &[u8]) -> Vec<&[u8]> {
    let body = body.strip_prefix(BOM).unwrap_or(body);
    if let Some(values) = values(body) {
        return values;
    }
    let json = python::as_json(body);
    let json = json.as_deref().unwrap_or(body);
    if let Some(values) = values(json) {
        let original =
            |part: &[u8]| &body[part.as_ptr() as usize - json.as_ptr() as usize..][..part.len()];
        return values.into_iter().map(original).collect();
    }
    let lines = body.split(|b| *b == b'\n');
    // Binary data and a broken, indented document are each one bad record.
    if !lines.clone().any(|line| line.starts_with(b"{") && line.trim_ascii().ends_with(b"}")) {
        return vec![body];
    }
    lines.map(<[u8]>::trim_ascii).filter(|line| !line.is_empty()).collect()
}

/// Returns the values of valid JSON text, replacing each array with its elements.
pub fn values(text: &[u8]) -> Option<Vec<&[u8]>> {
    let mut records = Vec::new();
    for value in serde_json::Deserializer::from_slice(text).into_iter::<&RawValue>() {
        let value = value.ok()?.get();
        if value.starts_with('[') {
            let elements: Vec<&RawValue> = serde_json::from_str(value).ok()?;
            records.extend(elements.into_iter().map(|element| element.get().as_bytes()));
        } else {
            records.push(value.as_bytes());
        }
    }
    (!text.trim_ascii().is_empty()).then_some(records)
}
