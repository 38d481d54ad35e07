//! Notices a field that disappears from JSON records, which have no schema to compare.

use arrow_array::Array as _;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use lakewright_proto::RecordOperation;
use lakewright_storage::pack::{Entity, FieldDef, Path, Segment};
use serde_json::Value;

use super::{Subject, path_of};
use crate::pipeline::bronze::from_rows;
use crate::pipeline::{EntityBatch, PipelineOutput};

/// This many successive records establish that a field has come or gone.
const RUN: usize = 64;

/// The mapped fields that the records of a batch have.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Presence {
    /// The fields with a value in every record.
    full: Vec<String>,
    /// The fields that all records lack, or the last [`RUN`].
    ended: Vec<String>,
    is_large: bool,
}

/// Returns the name under which a column's source field is remembered.
fn field_name(def: &FieldDef) -> Option<String> {
    let path = path_of(def)?;
    match path.0.as_slice() {
        [Segment::Field(name)] => Some(name.clone()),
        steps => steps.iter().all(|s| matches!(s, Segment::Field(_))).then(|| path.primary_text()),
    }
}

/// Returns whether a record lacks a field, as opposed to setting it or its parent to null.
fn lacks(record: &Value, path: &Path) -> bool {
    let mut value = record;
    for step in &path.0 {
        let (Segment::Field(name), Some(members)) = (step, value.as_object()) else { return false };
        let Some(member) = members.get(name.as_str()) else { return true };
        value = member;
    }
    false
}

/// Parses the record of an accepted row.
fn record_of(output: &PipelineOutput, batch: &EntityBatch, row: usize) -> Option<Value> {
    let offset =
        batch.rows.column_by_name("_address_offset")?.as_primitive::<Int64Type>().value(row);
    let first = output.bronze.column_by_name("_offset")?.as_primitive::<Int64Type>().value(0);
    let record = from_rows(&output.bronze.slice((offset - first) as usize, 1)).ok()?;
    serde_json::from_slice(record.payload.value(0)).ok()
}

impl Presence {
    /// Returns whether the records have stopped supplying a column.
    pub fn has_ended(&self, def: &FieldDef) -> bool {
        field_name(def).is_some_and(|name| self.ended.contains(&name))
    }

    pub(super) fn of(entities: &[&Entity], output: &PipelineOutput) -> Self {
        let mut presence = Self::default();
        for batch in &output.entities {
            let Some(entity) = entities.iter().find(|e| e.table() == batch.table) else { continue };
            let is_upsert = |row: &usize| batch.operations[*row] == RecordOperation::Upsert;
            let last: Vec<usize> =
                (0..batch.operations.len()).rev().filter(is_upsert).take(RUN).collect();
            let Some(row) = last.first() else { continue };
            presence.is_large |= last.len() == RUN;
            let mut record = None;
            for def in entity.fields() {
                let Some((name, path)) = field_name(def).zip(path_of(def)) else { continue };
                let Some(column) = batch.rows.column_by_name(&def.name) else { continue };
                if column.null_count() == 0
                    || batch.profile.nulls.get(def.display_name()) == Some(&0)
                {
                    presence.full.push(name);
                } else if last.iter().all(|row| column.is_null(*row)) {
                    let record = record.get_or_insert_with(|| record_of(output, batch, *row));
                    if record.as_ref().is_none_or(|r| path.alternatives().all(|way| lacks(r, way)))
                    {
                        presence.ended.push(name);
                    }
                }
            }
        }
        presence.ended.retain(|name| !presence.full.contains(name));
        presence
    }

    /// Updates the fields that a stream's records are expected to have.
    pub(super) fn update(&self, regular: &mut Option<Vec<String>>) {
        if regular.is_none() || self.is_large {
            for name in &self.full {
                let names = regular.get_or_insert_default();
                if !names.contains(name) {
                    names.push(name.clone());
                }
            }
        }
        if let Some(names) = regular {
            names.retain(|name| !self.ended.contains(name));
        }
    }
}

impl Subject<'_> {
    pub(super) fn report_ended(&mut self) {
        let entity = self.entity;
        let evidence = self.evidence;
        let before = self.before;
        for def in entity.fields() {
            let Some(field) = field_name(def) else { continue };
            if evidence.presence.ended.contains(&field)
                && before.regular.iter().flatten().any(|name| *name == field)
            {
                let message = format!(
                    "records lack the field {field:?}, which earlier ones had, so {} is null in \
                     their rows",
                    self.name(def)
                );
                self.notice("column_missing", message);
            }
        }
    }
}
