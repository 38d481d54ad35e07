//! Typed access to YAML mappings.

use std::collections::BTreeSet;

use lakewright_storage::nearest::suggestion;

use super::yaml::{LineError, Located, Node, Value};

impl Node {
    /// Parses a scalar. Errors refer to it as `key`.
    pub(super) fn scalar<T>(
        &self,
        key: &str,
        parse: impl Fn(&str) -> Result<T, String>,
    ) -> Result<Located<T>, LineError> {
        let Value::Scalar(text) = &self.value else {
            return Err(self.error(format!("`{key}` must be a single value")));
        };
        let value = parse(text.trim()).map_err(|why| self.error(format!("`{key}`: {why}")))?;
        Ok(Located { line: self.line, value })
    }

    pub(super) fn list(&self, key: &str) -> Result<&[Node], LineError> {
        match &self.value {
            Value::List(items) => Ok(items),
            _ => Err(self.error(format!("`{key}` must be a list"))),
        }
    }

    /// Reads a list of distinct names.
    pub(super) fn names(&self, key: &str) -> Result<Vec<Located<String>>, LineError> {
        let mut seen = BTreeSet::new();
        let mut names = Vec::new();
        for item in self.list(key)? {
            let name = item.scalar(key, text)?;
            if !seen.insert(name.value.clone()) {
                return Err(item.error(format!("`{key}` lists {} twice", name.value)));
            }
            names.push(name);
        }
        Ok(names)
    }

    /// Reads a mapping with distinct keys.
    pub(super) fn entries(&self, what: &str) -> Result<&[(String, Node)], LineError> {
        let entries = match &self.value {
            Value::Map(entries) => entries,
            Value::Null => return Ok(&[]),
            _ => return Err(self.error(format!("{what} must be a mapping of keys to values"))),
        };
        let mut seen = BTreeSet::new();
        match entries.iter().find(|(key, _)| !seen.insert(key)) {
            Some((key, node)) => Err(node.error(format!("key `{key}` appears twice"))),
            None => Ok(entries),
        }
    }

    /// Fails unless this is a mapping that has only the given keys.
    pub(super) fn expect_keys(&self, what: &str, keys: &[&str]) -> Result<(), LineError> {
        let unknown = self.entries(what)?.iter().find(|(key, _)| !keys.contains(&key.as_str()));
        let Some((key, node)) = unknown else { return Ok(()) };
        let hint = match (&node.value, suggestion(key, keys)) {
            (_, hint) if hint.ends_with('?') => hint,
            (Value::Null, _) => "; inside { }, quote values that contain commas".to_owned(),
            _ => format!("; available: {}", keys.join(", ")),
        };
        Err(node.error(format!("unknown key `{key}`{hint}")))
    }

    /// Returns the value of a key unless it is absent or null.
    pub(super) fn get(&self, key: &str) -> Option<&Node> {
        let Value::Map(entries) = &self.value else { return None };
        let (_, node) = entries.iter().find(|(name, _)| name == key)?;
        (!matches!(node.value, Value::Null)).then_some(node)
    }

    pub(super) fn optional<T>(
        &self,
        key: &str,
        parse: impl Fn(&str) -> Result<T, String>,
    ) -> Result<Option<Located<T>>, LineError> {
        self.get(key).map(|node| node.scalar(key, parse)).transpose()
    }

    pub(super) fn required<T>(
        &self,
        key: &str,
        parse: impl Fn(&str) -> Result<T, String>,
    ) -> Result<Located<T>, LineError> {
        self.optional(key, parse)?.ok_or_else(|| self.error(format!("`{key}` is required")))
    }

    /// Returns the items of an optional list.
    pub(super) fn list_at(&self, key: &str) -> Result<&[Node], LineError> {
        self.get(key).map_or(Ok(&[]), |node| node.list(key))
    }

    /// Returns the entries of an optional mapping.
    pub(super) fn entries_at(&self, key: &str) -> Result<&[(String, Node)], LineError> {
        self.get(key).map_or(Ok(&[]), |node| node.entries(&format!("`{key}`")))
    }

    pub(super) fn names_at(&self, key: &str) -> Result<Option<Vec<Located<String>>>, LineError> {
        self.get(key).map(|node| node.names(key)).transpose()
    }
}

/// Accepts any scalar.
pub(super) fn text(value: &str) -> Result<String, String> {
    Ok(value.to_owned())
}

pub(super) fn flag(value: &str) -> Result<bool, String> {
    value.parse().map_err(|_| "expected true or false".to_owned())
}
