//! Settings: values that a pack declares and a tenant overrides. Its SQL refers to them as `${name}`.

use std::collections::BTreeMap;
use std::fmt;
use std::mem::discriminant;

use lakewright_proto::{Error, invalid, quote};
use serde::{Deserialize, Serialize};

use super::setting_types::{SETTING_TYPES, SettingType};
use crate::nearest::suggestion;

/// The file of a tenant's values.
pub const SETTINGS: &str = "pack.settings.yaml";
/// The setting that gives a model to the search indexes that name none.
pub const EMBEDDING_MODEL: &str = "embedding_model";
/// The setting that lists the streams which a pack maps only if no other pinned pack does.
const FALLBACK_STREAMS: &str = "fallback_streams";

/// The value of a setting, which always has the type of its default.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged, expecting = "expected a whole number, a boolean, a string or a list of strings")]
pub(crate) enum Setting {
    Flag(bool),
    Number(u32),
    Text(String),
    List(Vec<String>),
}

impl Setting {
    fn kind(&self) -> &'static str {
        match self {
            Self::Flag(_) => "true or false",
            Self::Number(_) => "a whole number that is not negative",
            Self::Text(_) => "a string",
            Self::List(_) => "a list of strings",
        }
    }

    /// Parses another value of the same type.
    fn parse(&self, text: &str) -> Option<Self> {
        Some(match self {
            Self::Flag(_) => Self::Flag(text.parse().ok()?),
            Self::Number(_) => Self::Number(text.parse().ok()?),
            Self::Text(_) => Self::Text(text.to_owned()),
            Self::List(_) if text.starts_with('[') => {
                Self::List(serde_yaml_ng::from_str(text).ok()?)
            }
            Self::List(_) => {
                Self::List(text.split(',').map(|item| item.trim().to_owned()).collect())
            }
        })
    }

    fn sql(&self) -> String {
        match self {
            Self::Text(text) => quote::literal(text),
            Self::List(items) => {
                items.iter().map(|item| quote::literal(item)).collect::<Vec<_>>().join(", ")
            }
            _ => self.to_string(),
        }
    }
}

impl fmt::Display for Setting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Flag(flag) => write!(f, "{flag}"),
            Self::Number(number) => write!(f, "{number}"),
            Self::Text(text) => f.write_str(text),
            Self::List(items) => f.write_str(&items.join(",")),
        }
    }
}

/// The settings of a pack version.
#[derive(Clone, Debug)]
pub struct Settings {
    defaults: BTreeMap<String, Setting>,
    chosen: BTreeMap<String, Setting>,
    types: BTreeMap<String, SettingType>,
    /// Whether the pack declares or overrides any.
    is_used: bool,
}

impl Settings {
    /// Combines the declared defaults with the tenant's file.
    pub(super) fn read(
        mut defaults: BTreeMap<String, Setting>,
        files: &[(String, Vec<u8>)],
    ) -> Result<Self, Error> {
        let file = |name: &str| files.iter().find(|(path, _)| path == name);
        let chosen: BTreeMap<String, Setting> = match file(SETTINGS) {
            Some((_, text)) => {
                serde_yaml_ng::from_slice(text).map_err(|e| invalid(e.to_string()))?
            }
            None => BTreeMap::new(),
        };
        let is_used = !defaults.is_empty() || !chosen.is_empty();
        if file(super::PLATINUM).is_some() {
            defaults.entry(EMBEDDING_MODEL.to_owned()).or_insert(Setting::Text(String::new()));
        }
        let in_types = |why: String| invalid(format!("{SETTING_TYPES}: {why}"));
        let types = SettingType::read(files).map_err(in_types)?;
        let settings = Self { defaults, chosen, types, is_used };
        for name in settings.types.keys() {
            settings.default_of(name).map_err(|e| in_types(e.message))?;
        }
        for (name, value) in &settings.chosen {
            let default = settings.default_of(name)?;
            if discriminant(default) != discriminant(value) {
                return Err(invalid(format!("setting {name} must be {}", default.kind())));
            } else if !settings.allows(name, value) {
                return Err(settings.refusal(name, &value.to_string()));
            }
        }
        Ok(settings)
    }

    /// Returns whether a value is the default or has the declared type. A list's items must have it.
    fn allows(&self, name: &str, value: &Setting) -> bool {
        let Some(declared) = self.types.get(name) else { return true };
        self.defaults.get(name) == Some(value)
            || match value {
                Setting::List(items) => items.iter().all(|item| declared.accepts(item)),
                value => declared.accepts(&value.to_string()),
            }
    }

    /// Fails if a value that a user has just given names no currency. Reading does not check this,
    /// because a stored pack must open whatever the list of currencies has become.
    pub fn require_known_currencies(&self) -> Result<(), Error> {
        self.chosen.iter().try_for_each(|(name, value)| self.require_known_currency(name, value))
    }

    fn require_known_currency(&self, name: &str, value: &Setting) -> Result<(), Error> {
        let declared = self.types.get(name).filter(|_| self.defaults.get(name) != Some(value));
        let Some(declared) = declared else { return Ok(()) };
        match value.to_string().split(',').find(|code| declared.is_unknown_currency(code)) {
            Some(code) => Err(self.refusal(name, code)),
            None => Ok(()),
        }
    }

    fn refusal(&self, name: &str, text: &str) -> Error {
        invalid(format!("setting {name} must be {}, not {text:?}", self.accepts(name)))
    }

    /// Describes the values of a setting, in a phrase that follows "must be".
    pub fn accepts(&self, name: &str) -> String {
        match self.types.get(name).map(SettingType::describe) {
            Some(item) if self.is_list(name) => format!("a list in which each item is {item}"),
            Some(declared) => declared,
            None => self.defaults.get(name).map_or("", Setting::kind).to_owned(),
        }
    }

    /// Returns whether a setting is a list.
    pub fn is_list(&self, name: &str) -> bool {
        matches!(self.defaults.get(name), Some(Setting::List(_)))
    }

    fn default_of(&self, name: &str) -> Result<&Setting, Error> {
        self.defaults.get(name).ok_or_else(|| {
            let names: Vec<&str> = self.defaults.keys().map(String::as_str).collect();
            invalid(format!("the pack has no setting {name}{}", suggestion(name, &names)))
        })
    }

    pub(super) fn value(&self, name: &str) -> Option<&Setting> {
        self.chosen.get(name).or_else(|| self.defaults.get(name))
    }

    /// Returns whether the pack leaves a stream to any other pinned pack that maps it.
    pub fn is_fallback(&self, stream: &str) -> bool {
        matches!(self.value(FALLBACK_STREAMS), Some(Setting::List(all)) if all.iter().any(|s| s == stream))
    }

    /// Returns the name, value and default of each setting.
    pub fn list(&self) -> impl Iterator<Item = [String; 3]> + '_ {
        self.defaults.iter().map(|(name, default)| {
            [name.clone(), self.value(name).unwrap_or(default).to_string(), default.to_string()]
        })
    }

    /// Overrides a setting. Empty text restores its default.
    pub fn set(&mut self, name: &str, text: &str) -> Result<(), Error> {
        let default = self.default_of(name)?;
        if text.is_empty() {
            self.chosen.remove(name);
            return Ok(());
        }
        let value = default.parse(text).filter(|value| self.allows(name, value));
        let value = value.ok_or_else(|| self.refusal(name, text))?;
        self.require_known_currency(name, &value)?;
        self.chosen.insert(name.to_owned(), value);
        Ok(())
    }

    /// Returns the contents of [`SETTINGS`].
    pub fn file(&self) -> Vec<u8> {
        serde_yaml_ng::to_string(&self.chosen).unwrap_or_default().into_bytes()
    }

    /// Returns the part of another version's file that applies to this version, if there is any.
    /// A value that this version does not accept stays, so that the version is refused.
    pub fn inherit(&self, file: &[u8]) -> Option<Vec<u8>> {
        let mut chosen: BTreeMap<String, Setting> = serde_yaml_ng::from_slice(file).ok()?;
        chosen.retain(|name, _| self.defaults.contains_key(name));
        (!chosen.is_empty()).then(|| Self { chosen, ..self.clone() }.file())
    }

    /// Returns the files with each `${name}` in SQL replaced by a literal.
    pub(super) fn expand(&self, files: &[(String, Vec<u8>)]) -> Vec<(String, Vec<u8>)> {
        let expand = |(path, content): &(String, Vec<u8>)| match std::str::from_utf8(content) {
            Ok(sql) if self.is_used && path.ends_with(".sql") => {
                (path.clone(), self.expand_sql(sql).into_bytes())
            }
            _ => (path.clone(), content.clone()),
        };
        files.iter().map(expand).collect()
    }

    /// Returns a query with each `${name}` replaced by a literal.
    pub fn expand_sql(&self, sql: &str) -> String {
        let mut pieces = sql.split("${");
        let mut out = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            match piece.split_once('}').and_then(|(name, rest)| Some((self.value(name)?, rest))) {
                Some((value, rest)) => out.extend([value.sql().as_str(), rest]),
                None => out.extend(["${", piece]),
            }
        }
        out
    }
}

#[cfg(test)]
mod tests {
    //! Tests of the expansion and validation of settings.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use crate::pack::{Pack, PackFaults, SETTINGS};

    fn pack(chosen: &str) -> Result<Pack, PackFaults> {
        let files = [
            ("entities.yaml", "pack: p\nsettings: {days: 3, kinds: [a], currency: ''}"),
            ("marts.yaml", "marts: [{name: m, description: d, sql: m.sql}]"),
            ("m.sql", "SELECT ${days}, '${other}' IN (${kinds})"),
            ("setting-types.yaml", "days: {min: 1, max: 31}\ncurrency: {format: currency}"),
            (SETTINGS, chosen),
        ];
        Pack::parse(&files.map(|(path, text)| (path.to_owned(), text.as_bytes().to_vec())))
    }

    #[test]
    fn values_are_quoted_and_expanded_once() {
        let pack = pack(r#"kinds: ["it's", "${days}"]"#).unwrap();
        assert_eq!(pack.marts()[0].sql, "SELECT 3, '${other}' IN ('it''s', '${days}')");
    }

    #[test]
    fn values_outside_the_declared_range_are_refused() {
        let mut settings = pack("days: 31").unwrap().settings().clone();
        for text in ["0", "32", "Friday"] {
            let refusal = settings.set("days", text).unwrap_err().message;
            assert!(refusal.contains("days must be a whole number from 1 to 31"), "{refusal}");
        }
        assert!(pack("days: 45").is_err());
        assert_eq!(settings.inherit(b"days: 45").unwrap(), b"days: 45\n");
    }

    #[test]
    fn an_unknown_currency_is_refused_unless_it_is_stored() {
        let mut settings = pack("currency: EUX").unwrap().settings().clone();
        assert!(settings.require_known_currencies().is_err());
        settings.set("days", "5").unwrap();
        for code in ["EUX", "xyz"] {
            let refusal = settings.set("currency", code).unwrap_err().message;
            assert!(refusal.contains("must be a currency code of ISO 4217"), "{refusal}");
        }
        for code in ["eur", "XOF", ""] {
            settings.set("currency", code).unwrap();
            settings.require_known_currencies().unwrap();
        }
    }

    #[test]
    fn unknown_names_and_other_types_are_rejected() {
        for (chosen, why) in [("day: 1", "no setting day"), ("days: x", "whole number")] {
            assert!(pack(chosen).unwrap_err().to_string().contains(why), "{chosen}");
        }
    }
}
