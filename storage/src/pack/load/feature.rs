//! Derives the feature that a pack needs from what it uses.

use lakewright_proto::Feature;

use super::Pack;
use crate::pack::entity::*;
use crate::pack::{Nested, SearchIndex};

impl Pack {
    /// Returns the feature that every node needs to read the pack.
    pub fn feature(&self) -> Feature {
        if self.search.iter().any(SearchIndex::has_level_25_keys) {
            return Feature::GoldIndexes;
        }
        let is_nested = |e: &Entity| e.list().is_some() || e.decisions().nested != Nested::Json;
        if self.entities.iter().any(is_nested) {
            return Feature::NestedData;
        }
        if self.marts.iter().any(|m| m.feature() >= Feature::MartFreshness) {
            return Feature::MartFreshness;
        }
        if self.entities.iter().any(|entity| entity.is_recorded) {
            return Feature::ColumnOrigins;
        }
        if self.is_adapted {
            return Feature::AdaptedPacks;
        }
        if self.settings.is_used
            || self.entities.iter().any(Entity::is_unique)
            || self.marts.iter().any(|m| {
                m.feature() >= Feature::PackSettings
                    || m.sql.to_ascii_lowercase().contains("system.access_days")
            })
        {
            return Feature::PackSettings;
        }
        let has_database_type = |field: &FieldDef| {
            use FieldType::{Interval, List, LocalTimestamp, Time};
            matches!(field.kind, LocalTimestamp | Time | Interval | List(_))
                || field.reads_array_text()
                || field.sql_type.is_some()
        };
        if self.entities.iter().flat_map(Entity::fields).any(has_database_type) {
            return Feature::SqlTypes;
        }
        let converts = |field: &FieldDef| {
            matches!(&field.source, FieldSource::Path(_, Transform { format: Some(format), .. })
                if format.is_conversion())
        };
        if self.entities.iter().flat_map(Entity::fields).any(converts) {
            return Feature::Conversions;
        }
        if self.entities.iter().any(|entity| entity.key_repair().is_some()) {
            return Feature::KeyTypes;
        }
        if self.entities.is_empty()
            || !self.reads.is_empty()
            || self.entities.iter().any(Entity::keeps_versions)
            || self.marts.iter().any(|mart| mart.feature() >= Feature::IncrementalMarts)
        {
            return Feature::Views;
        }
        let has_ascii_names = |e: &Entity| {
            e.name().is_ascii() && e.table.is_ascii() && e.fields.iter().all(|f| f.name.is_ascii())
        };
        let is_ascii = self.entities.iter().all(has_ascii_names)
            && self.marts.iter().all(|mart| mart.name.is_ascii())
            && self.search.iter().all(|index| index.name.is_ascii());
        let has_newer_keys = |e: &Entity| {
            let rounds = e.fields.iter().any(|field| field.on_error == OnError::Round);
            e.is_per_record || e.is_rekeyed || e.then.is_some() || rounds
        };
        if !is_ascii || self.entities.iter().any(has_newer_keys) {
            return Feature::PackKeyOptions;
        }
        let mut fields = self.entities.iter().flat_map(Entity::fields);
        Feature::Floats.when(fields.any(|field| field.kind == FieldType::Float))
    }
}
