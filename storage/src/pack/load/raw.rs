//! The unvalidated structure of `entities.yaml`. Unknown keys are rejected.

use std::collections::BTreeMap;

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_yaml_ng::Value;

use crate::pack::decisions::TypeOrigin;
use crate::pack::origin::RawOrigin;
use crate::pack::rates::RawRates;
use crate::pack::settings::Setting;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RawPack {
    pub pack: String,
    #[serde(default)]
    pub rates: RawRates,
    /// Deserialized one by one, so that every error is reported.
    #[serde(default)]
    pub entities: Vec<Value>,
    #[serde(default)]
    pub reads: Vec<String>,
    #[serde(default)]
    pub settings: BTreeMap<String, Setting>,
}

/// The versions of a key that history keeps.
#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Versions {
    /// Including those that arrived late or were replaced within a commit.
    All,
}

/// The treatment of a column that is missing from a file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Missing {
    /// Keep existing values.
    #[default]
    Keep,
    /// Set the column to null.
    Null,
}

impl Serialize for Missing {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        (*self == Self::Keep).then_some("keep").serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Missing {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        // YAML reads the word `null` as no value.
        match Option::<String>::deserialize(deserializer)?.as_deref() {
            Some("keep") => Ok(Self::Keep),
            None | Some("null") => Ok(Self::Null),
            Some(other) => {
                Err(D::Error::custom(format!("`missing` must be keep or null, not {other:?}")))
            }
        }
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RawEntity {
    pub name: String,
    pub table: String,
    pub parent: Option<String>,
    pub each: Option<String>,
    pub streams: Vec<String>,
    pub key: RawKey,
    /// Only validated here.
    #[serde(rename = "origin")]
    pub _origin: Option<RawOrigin>,
    pub version: Option<RawVersion>,
    pub versions: Option<Versions>,
    pub partition: Option<String>,
    pub operation: Option<RawOperation>,
    pub only: Option<RawOnly>,
    #[serde(default)]
    pub missing: Missing,
    #[serde(default)]
    pub loose_names: bool,
    pub fields: Vec<Value>,
    #[serde(default)]
    pub rules: Vec<Value>,
    #[serde(default)]
    pub known: Vec<String>,
    #[serde(default)]
    pub lookups: Vec<Value>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RawLookup {
    pub name: String,
    pub steps: Vec<RawStep>,
    pub latest: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RawStep {
    pub table: String,
    pub on: BTreeMap<String, String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RawKey {
    pub path: Option<String>,
    #[serde(default)]
    pub per_record: bool,
    #[serde(default)]
    pub rekey: bool,
    #[serde(default)]
    pub unique: bool,
    /// The remaining paths of a composite key.
    #[serde(default)]
    pub and: Vec<String>,
    pub scope: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RawVersion {
    pub path: String,
    #[serde(rename = "type")]
    pub kind: String,
    #[serde(default)]
    pub optional: bool,
    pub older: Option<String>,
    pub then: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RawOnly {
    pub path: String,
    pub is: Vec<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RawOperation {
    pub path: String,
    #[serde(default)]
    pub delete: Vec<String>,
    #[serde(default)]
    pub absent: Vec<String>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RawField {
    pub name: String,
    #[serde(rename = "type")]
    pub kind: String,
    #[serde(default)]
    pub origin: TypeOrigin,
    #[serde(default)]
    pub aliases: Vec<String>,
    pub unit: Option<String>,
    pub dates: Option<bool>,
    pub sql_type: Option<String>,
    pub from: Option<String>,
    pub first_of: Option<Vec<RawChoice>>,
    pub lookup: Option<String>,
    pub currency: Option<String>,
    pub rates_at: Option<String>,
    pub format: Option<String>,
    pub zone: Option<String>,
    pub map: Option<BTreeMap<String, String>>,
    pub otherwise: Option<String>,
    #[serde(default)]
    pub flag_unknown: bool,
    #[serde(default)]
    pub only_mapped: bool,
    pub on_error: Option<String>,
    #[serde(default)]
    pub pii: bool,
    #[serde(default)]
    pub personal: bool,
    #[serde(default)]
    pub payload: bool,
    pub description: Option<String>,
    pub references: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RawChoice {
    pub field: String,
    pub times: Option<String>,
    pub times_default: Option<i64>,
    pub currency: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RawRule {
    pub name: String,
    #[serde(rename = "type")]
    pub kind: String,
    pub required: Option<Vec<String>>,
    pub path: Option<String>,
    pub matches: Option<String>,
    pub field: Option<String>,
    pub is: Option<String>,
    pub max_age: Option<String>,
    pub says: Option<String>,
}
