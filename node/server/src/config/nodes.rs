//! Per-node overrides. Settings under `[nodes.N]` apply only to node N and override the rest of the
//! file.

use std::collections::BTreeMap;

use figment::value::Value;

use super::layer::{Layer, SettingError};

/// Extracts the per-node layers from a file, keyed by node ID.
pub(super) fn take(file: &mut Layer, faults: &mut Vec<SettingError>) -> BTreeMap<String, Layer> {
    let mut layers = BTreeMap::new();
    let Some(nodes) = file.dict.remove("nodes") else { return layers };
    let mut fault = |key: String| {
        let reason = "expected a per-node section such as [nodes.2.admin]".to_owned();
        faults.push(SettingError { file: file.name.clone(), key, reason });
    };
    let Value::Dict(_, nodes) = nodes else {
        fault("nodes".to_owned());
        return layers;
    };
    for (id, sections) in nodes {
        match sections {
            Value::Dict(_, dict) if id.parse::<u64>().is_ok() => {
                layers.insert(
                    id.clone(),
                    Layer { name: format!("{} [nodes.{id}]", file.name), dict },
                );
            }
            _ => fault(format!("nodes.{id}")),
        }
    }
    layers
}

/// Returns the node ID set by a layer.
pub(super) fn id(layer: &Layer) -> Option<String> {
    let Some(Value::Dict(_, node)) = layer.dict.get("node") else { return None };
    match node.get("id")? {
        Value::String(_, s) => Some(s.clone()),
        Value::Num(_, n) => {
            n.to_u128().map(|n| n.to_string()).or_else(|| n.to_i128().map(|n| n.to_string()))
        }
        _ => None,
    }
}
