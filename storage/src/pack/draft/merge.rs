//! Applies the difference between two typed values to the YAML from which the first was read. What
//! is written but not typed, such as a setting that has its default, stays.

use std::collections::HashMap;

use serde_yaml_ng::{Mapping, Value};

/// Returns `written` with the changes that lead from `before` to `after`.
pub(super) fn merge(written: &Value, before: &Value, after: &Value) -> Value {
    match (written, before, after) {
        _ if before == after => written.clone(),
        (Value::Mapping(written), Value::Mapping(before), Value::Mapping(after)) => {
            Value::Mapping(settings(written, before, after))
        }
        (Value::Sequence(written), Value::Sequence(before), Value::Sequence(after)) => {
            Value::Sequence(items(written, before, after))
        }
        _ => after.clone(),
    }
}

fn settings(written: &Mapping, before: &Mapping, after: &Mapping) -> Mapping {
    let mut merged = written.clone();
    merged.retain(|key, _| after.contains_key(key) || !before.contains_key(key));
    for (key, new) in after {
        let old = written.get(key).zip(before.get(key));
        let value = old.map_or_else(|| new.clone(), |(written, old)| merge(written, old, new));
        merged.insert(key.clone(), value);
    }
    merged
}

/// Items are paired by name, or else by position if their number is the same.
fn items(written: &[Value], before: &[Value], after: &[Value]) -> Vec<Value> {
    let names = before.iter().map(|item| item["name"].as_str());
    let named: HashMap<&str, usize> =
        names.enumerate().filter_map(|(index, name)| Some((name?, index))).collect();
    let merged = after.iter().enumerate().map(|(index, new)| {
        let namesake = new["name"].as_str().and_then(|name| named.get(name).copied());
        let index = namesake.or((before.len() == after.len()).then_some(index));
        let old = index.and_then(|index| written.get(index).zip(before.get(index)));
        old.map_or_else(|| new.clone(), |(written, old)| merge(written, old, new))
    });
    merged.collect()
}
