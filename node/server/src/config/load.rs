//! Merges configuration layers and collects all errors.

use std::fmt;
use std::path::{Path, PathBuf};

use figment::Figment;
use figment::value::{Dict, Value};
use lakewright_storage::nearest::nearest;

use super::layer::{Layer, Reader, SettingError};
use super::nodes;
use super::sections::{Config, SECTIONS};
use super::validate::validate;

/// Variables with this prefix are settings: `LAKEWRIGHT__SECTION__KEY`.
pub const ENV_PREFIX: &str = "LAKEWRIGHT__";

/// Configuration sources, in increasing order of precedence. All override the defaults.
#[derive(Clone, Debug, Default)]
pub struct Sources {
    /// A TOML file. It must exist.
    pub file: Option<PathBuf>,
    /// Environment variables. Those without the prefix are ignored.
    pub env: Vec<(String, String)>,
    /// `section.key` and value, from the command line.
    pub flags: Vec<(String, String)>,
}

/// All errors in a configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigError {
    /// The errors. Never empty.
    pub faults: Vec<SettingError>,
}

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let n = self.faults.len();
        write!(f, "the configuration has {n} error{}:", if n == 1 { "" } else { "s" })?;
        self.faults.iter().try_for_each(|fault| write!(f, "\n  {fault}"))
    }
}

impl std::error::Error for ConfigError {}

impl From<ConfigError> for lakewright_proto::Error {
    fn from(e: ConfigError) -> Self {
        Self::new(lakewright_proto::ErrorCode::InvalidArgument, e.to_string())
    }
}

/// Merges and validates the configuration.
pub fn load(sources: &Sources) -> Result<Config, ConfigError> {
    let mut faults = Vec::new();
    let mut layers = vec![Layer {
        name: "defaults".to_owned(),
        dict: parse(&super::default_toml(), "defaults", &mut faults),
    }];
    if let Some(path) = &sources.file {
        layers.push(Layer { name: path.display().to_string(), dict: read_file(path, &mut faults) });
    }
    let environment = pairs(
        "environment",
        sources.env.iter().filter_map(|(k, v)| env_key(k).map(|k| (k, v))),
        &mut faults,
    );
    let flags =
        pairs("command line", sources.flags.iter().map(|(k, v)| (k.clone(), v)), &mut faults);
    if let Some(file) = layers.get_mut(1) {
        let mut node_layers = nodes::take(file, &mut faults);
        let id = [&flags, &environment, &*file]
            .into_iter()
            .find_map(nodes::id)
            .unwrap_or_else(|| "1".to_owned());
        layers.extend(node_layers.remove(&id));
        // Report unknown keys in other nodes' sections too.
        node_layers.values_mut().for_each(|layer| check_names(layer, &mut faults));
    }
    layers.extend([environment, flags]);

    // Check before merging, because a scalar would replace a whole section from a lower layer.
    for layer in &mut layers {
        check_names(layer, &mut faults);
    }
    let figment = layers.into_iter().fold(Figment::new(), |f, layer| f.merge(layer));
    let mut reader = Reader { figment: &figment, faults: &mut faults };
    let mut config = Config::read(&mut reader);
    if let Some(config) = &mut config {
        super::joining::resolve(config, &mut |key, reason| reader.fault(key, reason));
        validate(config, &mut |key, reason| reader.fault(key, reason));
    }
    match config {
        Some(config) if faults.is_empty() => Ok(config),
        _ => Err(ConfigError { faults }),
    }
}

fn read_file(path: &Path, faults: &mut Vec<SettingError>) -> Dict {
    let name = path.display().to_string();
    match std::fs::read_to_string(path) {
        Ok(text) => parse(&text, &name, faults),
        Err(e) => {
            faults.push(SettingError {
                file: name,
                key: String::new(),
                reason: format!("cannot be read: {e}"),
            });
            Dict::new()
        }
    }
}

fn parse(text: &str, name: &str, faults: &mut Vec<SettingError>) -> Dict {
    let parsed = toml::from_str::<toml::Table>(text).map_err(|e| e.to_string());
    match parsed.and_then(|table| Value::serialize(&table).map_err(|e| e.to_string())) {
        Ok(Value::Dict(_, dict)) => dict,
        Ok(_) => Dict::new(),
        Err(reason) => {
            faults.push(SettingError {
                file: name.to_owned(),
                key: String::new(),
                reason: format!("invalid TOML: {}", reason.trim_end()),
            });
            Dict::new()
        }
    }
}

/// Converts `LAKEWRIGHT__ADMIN__LISTEN` to `admin.listen`.
fn env_key(name: &str) -> Option<String> {
    Some(name.strip_prefix(ENV_PREFIX)?.to_ascii_lowercase().replace("__", "."))
}

/// Builds a layer from key-value pairs. Values remain strings to preserve leading zeros.
fn pairs<'a>(
    name: &str,
    pairs: impl Iterator<Item = (String, &'a String)>,
    faults: &mut Vec<SettingError>,
) -> Layer {
    let mut dict = Dict::new();
    for (key, value) in pairs {
        let Some((section, rest)) = key.split_once('.') else {
            faults.push(SettingError {
                file: name.to_owned(),
                key,
                reason: "expected SECTION.KEY".to_owned(),
            });
            continue;
        };
        let slot = dict.entry(section.to_owned()).or_insert_with(|| Value::from(Dict::new()));
        if let Value::Dict(_, d) = slot {
            d.insert(rest.to_owned(), Value::from(value.clone()));
        }
    }
    Layer { name: name.to_owned(), dict }
}

/// Removes and reports unknown sections and keys.
fn check_names(layer: &mut Layer, faults: &mut Vec<SettingError>) {
    let Layer { name: file, dict } = layer;
    let mut fault =
        |key: String, reason: String| faults.push(SettingError { file: file.clone(), key, reason });
    dict.retain(|name, value| {
        let Some(section) = SECTIONS.iter().find(|s| s.name == name) else {
            fault(
                name.to_owned(),
                format!("no such section{}", hint(name, SECTIONS.iter().map(|s| s.name))),
            );
            return false;
        };
        let Value::Dict(_, keys) = value else {
            fault(name.to_owned(), format!("is a section; put its keys under [{name}]"));
            return false;
        };
        keys.retain(|key, _| {
            let is_known = section.keys.iter().any(|k| k.name == key);
            if !is_known {
                fault(
                    format!("{name}.{key}"),
                    format!("no such key{}", hint(key, section.keys.iter().map(|k| k.name))),
                );
            }
            is_known
        });
        true
    });
}

fn hint<'a>(name: &str, available: impl Iterator<Item = &'a str> + Clone) -> String {
    match nearest(name, available.clone()).first() {
        Some(near) => format!("; did you mean {near}?"),
        None => format!("; expected one of {}", available.collect::<Vec<_>>().join(", ")),
    }
}
