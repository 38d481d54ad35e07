//! One layer of settings, and the reading of typed values from the merged layers.

use std::fmt;

use figment::value::{Dict, Map};
use figment::{Figment, Metadata, Profile, Provider};

use super::value::Setting;

/// One configuration error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingError {
    /// The file, or `environment`, `command line`, `defaults`.
    pub file: String,
    /// The `section.key`, or empty if the error concerns the whole file.
    pub key: String,
    /// The problem and its remedy.
    pub reason: String,
}

impl fmt::Display for SettingError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.key.is_empty() {
            write!(f, "{}: {}", self.file, self.reason)
        } else {
            write!(f, "{}: {}: {}", self.file, self.key, self.reason)
        }
    }
}

/// Reads merged settings and records errors.
pub(super) struct Reader<'a> {
    pub(super) figment: &'a Figment,
    pub(super) faults: &'a mut Vec<SettingError>,
}

impl Reader<'_> {
    /// Returns a setting's value, or records an error.
    pub(super) fn take<T: Setting>(&mut self, section: &str, key: &str) -> Option<T> {
        let path = format!("{section}.{key}");
        let read = match self.figment.find_value(&path) {
            Ok(v) => T::from_value(&v),
            Err(e) => Err(e.to_string()),
        };
        read.map_err(|reason| self.fault(&path, reason)).ok()
    }

    pub(super) fn fault(&mut self, key: &str, reason: String) {
        let file = self
            .figment
            .find_metadata(key)
            .map_or_else(|| "defaults".to_owned(), |m| m.name.to_string());
        self.faults.push(SettingError { file, key: key.to_owned(), reason });
    }
}

pub(super) struct Layer {
    pub name: String,
    pub dict: Dict,
}

impl Provider for Layer {
    fn metadata(&self) -> Metadata {
        Metadata::named(self.name.clone())
    }

    fn data(&self) -> Result<Map<Profile, Dict>, figment::Error> {
        Ok(Map::from([(Profile::Default, self.dict.clone())]))
    }
}
