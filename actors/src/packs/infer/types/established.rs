//! Uses the types and formats of a table's columns as evidence about its next records.

use std::sync::Arc;

use lakewright_storage::pack::{
    Entity, FORMAT_SEPARATOR, FieldDef, FieldSource, FieldType, Format, TypeOrigin,
};

use super::columns::unanimous;
use super::field::{Ambiguity, Field};
use super::guess::{guess, is_label};
use super::matching::field_of;
use super::numbers::DecimalSeparator;
use super::times::DayPosition;
use crate::packs::infer::Table;

fn is_number(def: &FieldDef) -> bool {
    matches!(def.kind, FieldType::Int | FieldType::Float | FieldType::Decimal { .. })
}

fn is_time(def: &FieldDef) -> bool {
    matches!(def.kind, FieldType::Date | FieldType::Timestamp | FieldType::LocalTimestamp)
}

/// Returns the order in which these columns read dates that are punctuated like the field's.
fn day_position(columns: &[FieldDef], field: &Field) -> Option<DayPosition> {
    let formats = columns.iter().filter_map(|def| def.format.as_deref());
    let position = |format: &str| {
        let start = format.get(.."%d/%m".len())?;
        field.column.times.patterns.iter().find(|pattern| pattern.0.starts_with(start))?.2
    };
    unanimous(formats.flat_map(|all| all.split(FORMAT_SEPARATOR)).filter_map(position))
}

/// Returns the decimal separator with which a column reads the field's numbers.
fn separator(def: &FieldDef, field: &Field) -> Option<DecimalSeparator> {
    let FieldSource::Path(_, how) = &def.source else { return None };
    let has_places = match def.kind {
        // The column must be able to take a third place.
        FieldType::Decimal { scale: 1 | 2, .. } => def.origin == TypeOrigin::Inferred,
        kind => matches!(kind, FieldType::Float | FieldType::Decimal { scale: 3.., .. }),
    };
    let is_plain = field.column.numbers.readings.iter().any(|reading| reading.pattern.is_none());
    match how.format {
        Some(Format::Number { point: ',', .. }) => Some(DecimalSeparator::Comma),
        Some(Format::Number { .. }) => Some(DecimalSeparator::Point),
        None if has_places && is_plain => Some(DecimalSeparator::Point),
        _ => None,
    }
}

impl Table {
    /// Resolves what the records leave open by the columns of the `stored` table. With
    /// `adds_formats`, a date column gains another format instead of becoming text.
    pub fn learn_from(&mut self, stored: &Entity, adds_formats: bool) {
        let source = |def: &FieldDef| field_of(def, self, stored).map(|field| field.from.clone());
        let sources: Vec<Option<String>> = stored.fields().iter().map(source).collect();
        let key: Vec<&FieldDef> = stored.key_paths().filter_map(|p| stored.key_column(p)).collect();
        let has_commas = stored.fields().iter().any(|def| {
            matches!(&def.source, FieldSource::Path(_, how)
                if matches!(how.format, Some(Format::Number { point: ',', .. })))
        });
        for field in &mut self.fields {
            field.may_add_format = adds_formats;
            let reader = sources.iter().position(|source| source.as_ref() == Some(&field.from));
            let def = reader.map(|at| &stored.fields()[at]);
            // As keys or labels, 1.1 and 1.10 differ.
            let is_quantity = field.column.numbers.synonyms.is_some()
                && def.is_some_and(|def| is_number(def) && key.iter().all(|k| k.name != def.name))
                && !is_label(&field.column);
            let open = self.ambiguities.iter().position(|ambiguity| {
                let (Ambiguity::DayPosition(name, _) | Ambiguity::DecimalSeparator(name, _)) =
                    ambiguity;
                *name == field.from
            });
            // One batch can have files from before and after a change of format.
            let is_mixed = adds_formats
                && def.is_some_and(is_time)
                && field.column.has_untyped
                && field.column.declared.is_empty()
                && field.column.times.is_mixed();
            let is_fraction = has_commas && field.column.lone_comma().is_some();
            if is_fraction {
                Arc::make_mut(&mut field.column).shows_comma = true;
                field.remark = None;
            } else if is_mixed {
                let times = &mut Arc::make_mut(&mut field.column).times;
                times.patterns.clone_from(&times.beside_iso);
            } else if !is_quantity && open.is_none() {
                continue;
            }
            Arc::make_mut(&mut field.column).numbers.synonyms = None;
            let field_position = def.and_then(|def| day_position(std::slice::from_ref(def), field));
            let days = field_position.or_else(|| day_position(stored.fields(), field));
            let points = def.and_then(|def| separator(def, field));
            field.hints.days = field.hints.days.or(days);
            field.hints.points = field.hints.points.or(points);
            let guessed = guess(&field.column, field.hints);
            field.kind = guessed.kind;
            field.format = guessed.format.map(str::to_owned);
            if let Some(at) = open.filter(|_| guessed.ambiguity.is_none()) {
                self.ambiguities.remove(at);
            }
        }
    }
}
