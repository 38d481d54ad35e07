//! An entity's key: its columns, their types and any repair of its table.

use super::decisions::KeyOrigin;
use super::entity::{Entity, FieldDef, FieldSource, FieldType};
use super::key_details::{KeyDetails, KeyRepair};
use super::load::raw::RawField;
use super::path::Path;
use crate::table::{KeyKind, KeyType};

impl KeyDetails {
    pub fn of(entity: &Entity, fields: &[RawField]) -> Self {
        let key_type = |path: &Path| {
            let column = entity.key_column(path)?;
            let kind = match column.kind {
                FieldType::Int => KeyKind::Int,
                FieldType::Decimal { scale, .. } => KeyKind::Decimal(scale),
                FieldType::Float => KeyKind::Float,
                FieldType::Bool => KeyKind::Bool,
                FieldType::Date => KeyKind::Date,
                FieldType::Timestamp | FieldType::LocalTimestamp => KeyKind::Timestamp,
                FieldType::Time => KeyKind::Time,
                FieldType::Interval => KeyKind::Interval,
                FieldType::Text | FieldType::Json | FieldType::TextList | FieldType::List(_) => {
                    return None;
                }
            };
            let raw = fields.iter().find(|raw| raw.name == column.display_name())?;
            let format = raw.format.clone();
            let zone = raw.zone.clone();
            Some(KeyType { path: path.primary_text(), kind, format, zone })
        };
        Self { types: entity.key_paths().filter_map(key_type).collect(), repair: None }
    }
}

impl Entity {
    /// Returns the path of each part of the key.
    pub fn key_paths(&self) -> impl Iterator<Item = &Path> {
        std::iter::once(&self.key).chain(&self.key_and)
    }

    /// Returns the column that holds a part of the key. A text column is preferred, because it
    /// distinguishes the most values.
    pub fn key_column(&self, part: &Path) -> Option<&FieldDef> {
        let reads = |field: &&FieldDef| {
            matches!(&field.source, FieldSource::Path(path, how)
                if path.0 == part.0 && how.map.is_none() && how.otherwise.is_none())
        };
        self.fields.iter().filter(reads).min_by_key(|field| match field.kind {
            FieldType::Text => 0,
            FieldType::Date | FieldType::Float => 2,
            _ => 1,
        })
    }

    /// Returns the types of the parts of the key that are not text.
    pub fn key_types(&self) -> &[KeyType] {
        &self.key_details.types
    }

    /// Returns the types that apply to parts that have become text, given those with which the
    /// table was created. Returns `None` if the table compares all keys as text.
    pub fn first_key_types<'a>(&'a self, created: Option<&'a [KeyType]>) -> Option<&'a [KeyType]> {
        self.key_repair().map(|repair| repair.types.as_slice()).or(created)
    }

    /// Returns the repair with which a table forgets its first key types when its rows are replaced.
    pub fn key_reset(&self, created: Option<&[KeyType]>) -> Option<KeyRepair> {
        (self.first_key_types(created).unwrap_or_default() != self.key_types()).then(|| KeyRepair {
            types: self.key_types().to_vec(),
            ..self.key_repair().cloned().unwrap_or_default()
        })
    }

    /// Returns the repair with which the parts that were numbers and are now strings compare as text.
    pub fn text_key_repair(&self, created: Option<&[KeyType]>) -> Option<KeyRepair> {
        let first = self.first_key_types(created)?;
        let is_outdated = |of: &KeyType| {
            matches!(of.kind, KeyKind::Int | KeyKind::Decimal(_) | KeyKind::Float)
                && self.key_paths().any(|path| path.primary_text() == of.path)
                && self.key_types().iter().all(|now| now.path != of.path)
        };
        first.iter().any(is_outdated).then(|| KeyRepair {
            types: first.iter().filter(|of| !is_outdated(of)).cloned().collect(),
            ..self.key_repair().cloned().unwrap_or_default()
        })
    }

    /// Returns whether a table that was created with these types compares a typed key as text.
    pub fn compares_spelling(&self, created: Option<&[KeyType]>) -> bool {
        self.first_key_types(created).is_none() && !self.key_types().is_empty()
    }

    /// Returns who chose the key.
    pub fn key_origin(&self) -> KeyOrigin {
        match self.decisions.key {
            // Connectors have never guessed several columns.
            KeyOrigin::Guessed if !self.key_and.is_empty() => KeyOrigin::Written,
            origin => origin,
        }
    }

    /// Returns the repair of the table's keys, if there was one.
    pub fn key_repair(&self) -> Option<&KeyRepair> {
        self.key_details.repair.as_ref()
    }
}
