//! Who chose an entity's key and column types, and whether it follows its source. A pack records
//! these decisions under `origin`. Only `comments` examines its text.

pub(super) mod comments;

use serde::{Deserialize, Serialize};
use serde_yaml_ng::Value;
use xxhash_rust::xxh3::xxh3_64;

use super::decisions::{Decisions, KeyOrigin, Nested, TypeOrigin};
use super::entity::{Entity, FieldSource};
use super::load::lines::Line;
use super::path::Path;
use comments::Comments;

/// Starts the description that names the unit of a column.
pub const UNIT_PREFIX: &str = "Unit: ";

/// The settings of an entity that map its source. An edit of these ends following.
const MAPPING: [&str; 7] = ["streams", "key", "version", "known", "only", "operation", "fields"];
/// The settings of a column that do not affect its values.
const ANNOTATIONS: [&str; 5] = ["description", "pii", "personal", "references", "origin"];
/// The settings of a column that record a decision.
const RECORDED: [&str; 4] = ["origin", "aliases", "unit", "dates"];

/// Whether an entity follows its source's schema.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(untagged)]
pub enum Follows {
    /// Whatever is edited.
    Always(bool),
    /// While its mapping has this checksum.
    UntilEdited(String),
}

/// An entity's `origin`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct RawOrigin {
    /// The paths that inference chose, so that another key is known to be the user's.
    #[serde(skip_serializing_if = "is_default")]
    pub guessed_key: Vec<String>,
    /// Whether the user or the source chose the key.
    #[serde(skip_serializing_if = "is_default")]
    pub declared_key: bool,
    /// Whether the guessed key is a placeholder for the connector's `row_keys`.
    #[serde(skip_serializing_if = "is_default")]
    pub positional: bool,
    /// Whether connectors adapt the entity to their source.
    #[serde(skip_serializing_if = "is_default")]
    pub follows: Option<Follows>,
    /// What inference makes of objects and lists.
    #[serde(skip_serializing_if = "is_default")]
    pub nested: Nested,
}

/// Returns whether a setting need not be written.
pub(super) fn is_default<T: Default + PartialEq>(setting: &T) -> bool {
    *setting == T::default()
}

fn list(value: &Value) -> &[Value] {
    value.as_sequence().map_or(&[], Vec::as_slice)
}

pub(super) fn described_unit(description: &str) -> Option<String> {
    description.strip_prefix(UNIT_PREFIX).map(str::to_owned)
}

fn key_paths(entity: &Value) -> impl Iterator<Item = &str> {
    let key = &entity["key"];
    std::iter::once(&key["path"]).chain(list(&key["and"])).filter_map(Value::as_str)
}

/// Writes a value without annotations, and with its keys in order.
fn canonical(value: &Value) -> String {
    match value {
        Value::Mapping(settings) => {
            let is_annotation =
                |key: &str| value.get("type").is_some() && ANNOTATIONS.contains(&key);
            let mut pairs: Vec<String> = settings
                .iter()
                .filter(|(key, _)| !key.as_str().is_some_and(is_annotation))
                .map(|(key, value)| format!("{}:{}", canonical(key), canonical(value)))
                .collect();
            pairs.sort();
            format!("{{{}}}", pairs.join(","))
        }
        Value::Sequence(items) => {
            format!("[{}]", items.iter().map(canonical).collect::<Vec<_>>().join(","))
        }
        scalar => serde_json::to_string(scalar).unwrap_or_default(),
    }
}

/// The letter keeps a YAML formatter from taking the checksum for a number.
pub(super) fn checksum(entity: &Value) -> String {
    let mapping = MAPPING.map(|key| canonical(&entity[key])).concat();
    format!("c{:07x}", xxh3_64(mapping.as_bytes()) >> 36)
}

/// Returns whether an entity records its decisions in settings.
pub(super) fn is_recorded(entity: &Value) -> bool {
    let records = |field: &Value| RECORDED.iter().any(|key| field.get(*key).is_some());
    entity.get("origin").or(entity["version"].get("optional")).is_some()
        || list(&entity["fields"]).iter().any(records)
}

impl Entity {
    /// Returns who chose its key and types.
    pub fn decisions(&self) -> &Decisions {
        &self.decisions
    }

    /// Returns whether inference wrote it, even if it was edited since.
    pub fn is_inferred(&self) -> bool {
        self.decisions.is_inferred
    }

    /// Returns whether connectors adapt it to their source.
    pub fn follows(&self) -> bool {
        self.decisions.follows
    }

    /// Returns whether a record without a version takes that of its row, instead of being rejected.
    pub fn is_version_optional(&self) -> bool {
        self.is_version_optional
    }

    /// Adds the decisions that its `value`, which is written on these lines, states.
    pub(super) fn with_decisions(mut self, value: &Value, lines: &[Line<'_>]) -> Self {
        self.decisions = Decisions::read(value, lines);
        let is_implicit = self.decisions.is_inferred && value.get("origin").is_none();
        for (field, origin) in self.fields.iter_mut().zip(&self.decisions.types) {
            field.origin = *origin;
            let FieldSource::Path(path, _) = &field.source else { continue };
            if is_implicit && *origin != TypeOrigin::Written && path.falls_back_to(&field.name) {
                field.aliases = vec![field.name.clone()];
            }
        }
        self
    }
}

impl Decisions {
    /// Reads the decisions about an entity, which is written on these lines.
    pub(super) fn read(entity: &Value, lines: &[Line<'_>]) -> Self {
        let comments = Comments::new(lines);
        let type_origin = |field: &Value| {
            let name = field["name"].as_str().unwrap_or_default();
            match TypeOrigin::deserialize(&field["origin"]).unwrap_or(comments.type_origin(name)) {
                TypeOrigin::Inferred if comments.declares_type(name) => TypeOrigin::Declared,
                origin => origin,
            }
        };
        let types: Vec<TypeOrigin> = list(&entity["fields"]).iter().map(type_origin).collect();
        let Some(Ok(origin)) = entity.get("origin").map(RawOrigin::deserialize) else {
            return Self { types, ..comments.decisions() };
        };
        let primary = |path: &str| Path::parse(path).map(|path| path.0);
        let is_guessed = !origin.guessed_key.is_empty()
            && key_paths(entity).map(primary).eq(origin.guessed_key.iter().map(|p| primary(p)))
            && ["rekey", "unique", "scope"]
                .iter()
                .all(|setting| entity["key"].get(*setting).is_none());
        Self {
            is_inferred: types.iter().any(|origin| *origin != TypeOrigin::Written),
            follows: match origin.follows {
                None => false,
                Some(Follows::Always(follows)) => follows,
                Some(Follows::UntilEdited(sum)) => sum == checksum(entity) && !comments.opts_out(),
            },
            key: match () {
                () if origin.declared_key || comments.declares_key() => KeyOrigin::Declared,
                () if is_guessed => KeyOrigin::Guessed,
                () => KeyOrigin::Written,
            },
            is_positional: origin.positional && is_guessed,
            nested: origin.nested,
            types,
        }
    }
}
