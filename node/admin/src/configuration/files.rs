//! The files of a configuration. Export puts them, and each kind of resource takes its own.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_api::admin as pb;
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_storage::pack::SETTINGS;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_yaml_ng::Value;

use super::variables::{Variables, escape};

/// Texts by relative path, as they are on disk.
#[derive(Default)]
pub(super) struct Files {
    texts: BTreeMap<String, String>,
    variables: Variables,
    /// The places that an export gives to the taken resources.
    taken: BTreeSet<String>,
}

/// Returns the resources of a file that maps or lists them, by their places.
pub(super) fn entries<'a>(path: &str, document: &'a Value) -> Vec<(String, &'a Value)> {
    static LISTED: Value = Value::Null;
    let pairs = match document {
        Value::Mapping(all) => Vec::from_iter(all),
        Value::Sequence(all) => all.iter().map(|name| (name, &LISTED)).collect(),
        _ => Vec::new(),
    };
    let placed = |(name, value): (&Value, &'a Value)| {
        Some((format!("{path}: {}", name.as_str()?.to_lowercase()), value))
    };
    pairs.into_iter().filter_map(placed).collect()
}

/// Writes a value as YAML.
pub(super) fn yaml<T: Serialize + ?Sized>(value: &T) -> Result<String, Error> {
    serde_yaml_ng::to_string(value)
        .map_err(|e| Error::new(ErrorCode::Internal, format!("cannot write YAML: {e}")))
}

/// Names the file or resource that an error concerns.
pub(super) fn within(place: &str, e: Error) -> Error {
    Error { message: format!("{place}: {}", e.message), ..e }
}

/// Returns the keys under which a file has SQL.
fn sql_keys(path: &str) -> &'static [&'static str] {
    match path.split('/').next() {
        Some("sql") => &["query", "default", "constraints", "indexes"],
        Some("access") => &["using"],
        Some("packs") if !path.ends_with(SETTINGS) => &["expression", "on", "where"],
        _ => &[],
    }
}

fn typed<T: DeserializeOwned>(place: &str, value: Value) -> Result<T, Error> {
    serde_yaml_ng::from_value(value).map_err(|e| invalid(format!("{place}: {e}")))
}

impl Files {
    /// Fails if a path is repeated, or a file uses a variable that has no value.
    pub(super) fn new(
        sent_files: &[pb::ConfigurationFile],
        variables: Variables,
    ) -> Result<Self, Error> {
        let mut texts = BTreeMap::new();
        for pb::ConfigurationFile { path, content } in sent_files {
            let content = content.trim_start_matches('\u{feff}');
            variables.in_text(content).map_err(|e| within(path, e))?;
            if texts.insert(path.clone(), content.to_owned()).is_some() {
                return Err(invalid(format!("{path} is given twice")));
            }
        }
        Ok(Self { texts, variables, taken: BTreeSet::new() })
    }

    pub(super) fn put(&mut self, path: impl Into<String>, text: impl AsRef<str>) {
        self.texts.insert(path.into(), escape(text.as_ref()));
    }

    pub(super) fn put_yaml<T: Serialize>(&mut self, path: &str, value: &T) -> Result<(), Error> {
        self.put(path, yaml(value)?);
        Ok(())
    }

    /// Takes the files below a folder, by their path within it.
    pub(super) fn take_folder(&mut self, folder: &str) -> Result<BTreeMap<String, String>, Error> {
        let prefix = format!("{folder}/");
        let mut taken = BTreeMap::new();
        for (path, text) in self.texts.extract_if(.., |path, _| path.starts_with(&prefix)) {
            let text = match path.rsplit_once('.') {
                Some((_, "yaml" | "yml")) => self.variables.in_yaml(&text, sql_keys(&path)),
                Some((_, "sql")) => self.variables.in_sql(&text),
                _ => self.variables.in_text(&text),
            };
            taken.insert(path[prefix.len()..].to_owned(), text.map_err(|e| within(&path, e))?);
        }
        Ok(taken)
    }

    /// Takes a folder with a file for each relation. `key_of` receives the file's name, which is the
    /// relation's default name.
    pub(super) fn take_relations<T: DeserializeOwned>(
        &mut self,
        folder: &str,
        key_of: impl Fn(&mut T, &str) -> String,
    ) -> Result<BTreeMap<String, T>, Error> {
        let mut all = BTreeMap::new();
        for (path, text) in self.take_folder(folder)? {
            let wrong = |why: String| invalid(format!("{folder}/{path}: {why}"));
            let file = path.rsplit('/').next().and_then(|file| file.strip_suffix(".yaml"));
            let file = file.ok_or_else(|| wrong("the name must end in .yaml".to_owned()))?;
            let mut relation = serde_yaml_ng::from_str(&text).map_err(|e| wrong(e.to_string()))?;
            let key = key_of(&mut relation, file);
            self.taken.insert(format!("{folder}/{key}.yaml"));
            if all.insert(key.clone(), relation).is_some() {
                return Err(wrong(format!("another file also defines {key}")));
            }
        }
        Ok(all)
    }

    pub(super) fn take_yaml<T: DeserializeOwned>(
        &mut self,
        path: &str,
    ) -> Result<Option<T>, Error> {
        let Some(text) = self.texts.remove(path) else { return Ok(None) };
        let value = self.variables.parse(&text, sql_keys(path)).map_err(|e| within(path, e))?;
        self.taken.insert(path.to_owned());
        self.taken.extend(entries(path, &value).into_iter().map(|(place, _)| place));
        typed(path, value).map(Some)
    }

    /// Takes a file of resources by name.
    pub(super) fn take_named<T: DeserializeOwned>(
        &mut self,
        path: &str,
    ) -> Result<Option<BTreeMap<String, T>>, Error> {
        let Some(all) = self.take_yaml::<BTreeMap<String, Value>>(path)? else { return Ok(None) };
        let read = |(name, value)| {
            typed(&format!("{path}: {name}"), value).map(|typed_value| (name, typed_value))
        };
        all.into_iter().map(read).collect::<Result<_, _>>().map(Some)
    }

    /// Returns the places of the taken resources, other than packs. Fails if a file is left, because
    /// a misspelt name would otherwise be ignored.
    pub(super) fn require_taken(&self) -> Result<&BTreeSet<String>, Error> {
        match self.texts.keys().next() {
            Some(path) => Err(invalid(format!(
                "{path} is not a configuration file; `lakewright export` shows their names"
            ))),
            None => Ok(&self.taken),
        }
    }

    pub(super) fn into_messages(self) -> Vec<pb::ConfigurationFile> {
        let all = self.texts.into_iter();
        all.map(|(path, content)| pb::ConfigurationFile { path, content }).collect()
    }
}
