//! An `entities.yaml` as it is stored: reads its entities, and writes changed ones back.

use lakewright_proto::{Error, invalid};
use serde::{Deserialize, Serialize};
use serde_yaml_ng::{Mapping, Value};

use super::entity::EntityDraft;
use super::merge::merge;
use crate::pack::decisions::{Decisions, KeyOrigin, TypeOrigin};
use crate::pack::edit::edit;
use crate::pack::load::lines::Lines;
use crate::pack::origin::comments::without_decision;
use crate::pack::origin::{checksum, is_recorded};

/// The top level of the file.
#[derive(Deserialize)]
struct Document {
    pack: String,
    #[serde(default)]
    entities: Vec<Value>,
    #[serde(flatten)]
    other: Mapping,
}

/// An entity of the file.
struct Written {
    value: Value,
    /// Its settings alone.
    settings: EntityDraft,
    /// What its settings, comments and layout state.
    decisions: Decisions,
}

impl Written {
    fn draft(&self) -> EntityDraft {
        self.settings.clone().stating(&self.decisions)
    }
}

/// A parsed file.
pub(super) struct Source<'a> {
    text: &'a str,
    pub pack: String,
    pub other: Mapping,
    entities: Vec<Written>,
}

pub(super) fn to_value(typed: &impl Serialize) -> Result<Value, Error> {
    serde_yaml_ng::to_value(typed).map_err(|e| invalid(e.to_string()))
}

/// Adds the checksum of an entity's mapping to its YAML, so that only a person's edit ends following.
pub(super) fn sealed(entity: &EntityDraft, mut value: Value) -> Value {
    if entity.follows_until_edited() {
        value["origin"]["follows"] = checksum(&value).into();
    }
    value
}

impl<'a> Source<'a> {
    pub fn parse(text: &'a str) -> Result<Self, Error> {
        let unreadable = |e: serde_yaml_ng::Error| invalid(format!("entities.yaml: {e}"));
        let document: Document = serde_yaml_ng::from_str(text).map_err(unreadable)?;
        let lines = Lines::new(text);
        let commented = lines.with_comments();
        let mut entities = Vec::new();
        for (index, value) in document.entities.into_iter().enumerate() {
            let settings = EntityDraft::deserialize(&value).map_err(unreadable)?;
            let decisions = Decisions::read(&value, &commented[lines.entity_range(index)]);
            entities.push(Written { value, settings, decisions });
        }
        Ok(Self { text, pack: document.pack, other: document.other, entities })
    }

    pub fn drafts(&self) -> Vec<EntityDraft> {
        self.entities.iter().map(Written::draft).collect()
    }

    /// Returns the file with this name and these entities. Those that are unchanged keep their text.
    pub fn with(&self, pack: &str, entities: &[EntityDraft]) -> Result<String, Error> {
        let mut values = Vec::new();
        let mut restated = Vec::new();
        for entity in entities {
            let by_name = self.entities.iter().position(|old| old.settings.name == entity.name);
            let by_table =
                || self.entities.iter().position(|old| old.settings.table == entity.table);
            let Some(index) = by_name.or_else(by_table) else {
                values.push(sealed(entity, to_value(entity)?));
                continue;
            };
            let old = &self.entities[index];
            if old.draft() == *entity {
                values.push(old.value.clone());
                continue;
            }
            restated.extend(old.decisions.is_inferred.then_some(index));
            let merged = merge(&old.value, &to_value(&old.settings)?, &to_value(entity)?);
            values.push(sealed(entity, merged));
        }
        let edited = edit(&self.without_comments_of(&restated), |document| {
            if pack != self.pack {
                document["pack"] = pack.into();
            }
            if !values.is_empty() || !self.entities.is_empty() {
                document["entities"] = values.into();
            }
        });
        edited.map_err(|e| invalid(format!("entities.yaml: {e}")))
    }

    /// Returns the text without the comments whose decisions these entities now have as settings.
    fn without_comments_of(&self, entities: &[usize]) -> String {
        if entities.is_empty() || !self.text.contains('#') {
            return self.text.to_owned();
        }
        let lines = Lines::new(self.text);
        let ranges = Vec::from_iter(entities.iter().map(|index| lines.entity_range(*index)));
        let all = self.text.split_inclusive('\n').zip(lines.with_comments());
        let kept = all.enumerate().filter_map(|(index, (terminated, line))| {
            match ranges.iter().any(|range| range.contains(&index)) {
                true => without_decision(line).map(|text| text + &terminated[line.text.len()..]),
                false => Some(terminated.to_owned()),
            }
        });
        kept.collect()
    }
}

/// Records the decisions that the `pinned` version states by its layout, in the entities that
/// would otherwise lose them although they were only reformatted or annotated.
///
/// # Errors
/// Fails if either text is not that of a valid pack.
pub fn inherit(pinned: &str, text: &str) -> Result<String, Error> {
    let pinned = Source::parse(pinned)?;
    let source = Source::parse(text)?;
    let inherited = |new: &Written| {
        let old = pinned.entities.iter().find(|old| old.settings.name == new.settings.name)?;
        let loses = |(was, is): (&TypeOrigin, &TypeOrigin)| was != is && *is == TypeOrigin::Written;
        let is_reformatted = old.decisions.is_inferred
            && !is_recorded(&old.value)
            && !is_recorded(&new.value)
            && checksum(&old.value) == checksum(&new.value)
            && old.decisions.types.iter().zip(&new.decisions.types).any(loses);
        let is_declared = new.decisions.key == KeyOrigin::Declared;
        let decisions = Decisions {
            // Such a pack says that any edit ends following.
            follows: old.decisions.follows && old.value == new.value,
            key: if is_declared { KeyOrigin::Declared } else { old.decisions.key },
            ..old.decisions.clone()
        };
        is_reformatted.then(|| new.settings.clone().stating(&decisions))
    };
    let entities = source.entities.iter().map(|new| inherited(new).unwrap_or_else(|| new.draft()));
    source.with(&source.pack, &Vec::from_iter(entities))
}
