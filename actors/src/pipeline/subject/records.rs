//! Finds a subject's records in a batch, including rejected and unmapped ones.

use std::borrow::Cow;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use arrow::compute::cast;
use arrow::compute::kernels::zip::zip;
use arrow_array::cast::AsArray;
use arrow_array::types::Int64Type;
use arrow_array::{
    new_null_array, Array, ArrayRef, BooleanArray, RecordBatch, Scalar, StringArray,
};
use arrow_schema::ArrowError;
use lakewright_catalog::records::TermScope;
use lakewright_proto::{Error, RecordOperation};
use lakewright_storage::pack::{Entity, FieldSource, Path};

use super::matcher::Subject;
use super::text::scalars;
use crate::pipeline::batch::{internal_error, Pipeline, PipelineOutput};
use crate::pipeline::scan::json_text;
use crate::pipeline::{bronze, EntityBatch};

/// Stands for the fields of a record that are not read as a particular column.
const ANY_FIELD: &str = "_extra";

fn column<'a>(rows: &'a RecordBatch, name: &str) -> Result<&'a ArrayRef, ArrowError> {
    Ok(rows.column(rows.schema_ref().index_of(name)?))
}

fn leads_to(path: &Path, names: &[Cow<'_, str>]) -> bool {
    path.alternatives().any(|way| way.field_names().eq(names.iter().map(|name| &**name)))
}

/// A record that `only` excludes has no row. It may describe another kind of object, so a key or
/// an ID in it proves nothing.
fn is_excluded_hit(subject: &Subject, entity: &Entity, json: &str) -> bool {
    let mut is_hit = false;
    scalars(json, &mut |names, value| {
        for field in entity.fields() {
            if matches!(&field.source, FieldSource::Path(path, _) if leads_to(path, names)) {
                subject.visit_cell(entity.table(), &field.name, value, &mut |term| {
                    is_hit |= term.is_email || term.scope == TermScope::Field;
                });
            }
        }
    });
    is_hit
}

impl Pipeline {
    /// Revalidates Bronze rows of one shard and returns which of them belong to the subject.
    pub fn matches(
        &self,
        subject: &Subject,
        rows: &RecordBatch,
    ) -> Result<(Vec<bool>, PipelineOutput), Error> {
        let output = self.normalise_bronze(rows)?;
        Ok((self.hits(subject, &output).map_err(internal_error)?, output))
    }

    /// Replaces the subject's records in a source batch with stubs, so that offsets stay dense.
    pub fn suppress(
        &self,
        subject: &Subject,
        output: PipelineOutput,
    ) -> Result<PipelineOutput, Error> {
        let hits = self.hits(subject, &output).map_err(internal_error)?;
        if !hits.contains(&true) {
            return Ok(output);
        }
        self.normalise_unwritten(self.erase(&output.bronze, &hits).map_err(internal_error)?)
    }

    /// Replaces the marked Bronze rows with stubs that keep only their address and origin.
    ///
    /// A positional key is kept and marked absent. Otherwise, whoever was at that position in an
    /// earlier version of the file would become current again.
    pub fn erase(&self, rows: &RecordBatch, hits: &[bool]) -> Result<RecordBatch, ArrowError> {
        let is_marker = self.has_positional_keys && column(rows, "_source_key")?.null_count() == 0;
        let operation = if is_marker { RecordOperation::Absent } else { RecordOperation::Upsert };
        let (hits, mut columns) = (BooleanArray::from(hits.to_vec()), Vec::new());
        for (field, old) in rows.schema_ref().fields().iter().zip(rows.columns()) {
            let set = |text: &str| {
                let value = cast(&StringArray::from(vec![text]), old.data_type())?;
                zip(&hits, &Scalar::new(value), old)
            };
            let clear = || zip(&hits, &Scalar::new(new_null_array(old.data_type(), 1)), old);
            columns.push(match field.name().as_str() {
                "payload" => set(if is_marker { "{}" } else { "" })?,
                "_payload_format" => set(bronze::ERASED)?,
                "_operation" => set(operation.as_str())?,
                "_source_key" | "_source_version" if !is_marker => clear()?,
                "_event_time" | "_location" | "_request_id" => clear()?,
                _ => Arc::clone(old),
            });
        }
        RecordBatch::try_new(rows.schema(), columns)
    }

    /// An erasure before a key repair knows a row only by its former spelling and scope.
    fn row_hits(&self, subject: &Subject, batch: &EntityBatch) -> Result<Vec<bool>, ArrowError> {
        let mut hits = subject.rows(&batch.table, &batch.rows)?;
        let entity = self.entities().find(|entity| entity.name() == batch.entity);
        let repair = entity.and_then(Entity::key_repair);
        let (Some(repair), Some(former)) = (repair, &batch.former_keys) else { return Ok(hits) };
        let scopes = column(&batch.rows, "_key_scope")?.as_string::<i32>();
        let keys = column(&batch.rows, "_source_key")?.as_string::<i32>();
        for (row, hit) in hits.iter_mut().enumerate() {
            let (own, spellings) = (scopes.value(row), [keys, former.as_string::<i32>()]);
            let merged = repair.scopes.iter().filter(|(_, new)| new.as_str() == own);
            for scope in merged.map(|(old, _)| old.as_str()).chain([own]) {
                *hit |=
                    spellings.iter().any(|k| subject.has_key(&batch.table, scope, k.value(row)));
            }
        }
        Ok(hits)
    }

    fn hits(&self, subject: &Subject, output: &PipelineOutput) -> Result<Vec<bool>, ArrowError> {
        let input = bronze::from_rows(&output.bronze)?;
        let json = json_text::records(&input, &mut BTreeMap::new()).json;
        let places: HashMap<i64, usize> = input.offsets.values().iter().copied().zip(0..).collect();
        let mut hits = vec![false; json.len()];

        let mut tables: Vec<&str> = self.entities().map(Entity::table).collect();
        if tables.is_empty() {
            tables.push("");
        }
        for table in tables.into_iter().filter(|table| subject.reads(table, ANY_FIELD)) {
            for (row, hit) in hits.iter_mut().enumerate().filter(|(_, hit)| !**hit) {
                let supplied = input.keys.iter().chain(&input.location);
                let supplied = supplied.filter(|all| all.is_valid(row)).map(|all| all.value(row));
                let mut texts = supplied.chain([json.value(row)]);
                *hit = texts.any(|text| subject.cell(table, ANY_FIELD, text));
            }
        }
        let mut is_mapped = vec![false; json.len()];
        for entity in &output.entities {
            let offsets = column(&entity.rows, "_address_offset")?.as_primitive::<Int64Type>();
            for (offset, hit) in offsets.values().iter().zip(self.row_hits(subject, entity)?) {
                if let Some(row) = places.get(offset) {
                    hits[*row] |= hit;
                    is_mapped[*row] = true;
                }
            }
        }

        let letters = &output.dead_letters;
        let offsets = column(letters, "address_offset")?.as_primitive::<Int64Type>();
        let names = column(letters, "entity")?.as_string::<i32>();
        let keys = column(letters, "source_key")?.as_string::<i32>();
        for ((offset, name), key) in offsets.values().iter().zip(names).zip(keys) {
            let Some(&row) = places.get(offset) else { continue };
            is_mapped[row] = true;
            let (raw, text) = (input.payload.value(row), json.value(row));
            let is_object = text.trim_start().starts_with('{')
                && serde_json::from_str::<serde::de::IgnoredAny>(text).is_ok();
            hits[row] |= !is_object && subject.text(raw);
            if let Some(entity) = self.entities().find(|entity| Some(entity.name()) == name) {
                let text = if is_object { text.into() } else { String::from_utf8_lossy(raw) };
                hits[row] |= self.is_rejected_hit(subject, entity, key, &text);
            }
        }
        for entity in self.entities().filter(|entity| entity.only().is_some()) {
            for (row, hit) in hits.iter_mut().enumerate().filter(|(row, _)| !is_mapped[*row]) {
                *hit = *hit || is_excluded_hit(subject, entity, json.value(row));
            }
        }
        for (hit, format) in hits.iter_mut().zip(&input.format) {
            *hit &= format != Some(bronze::ERASED);
        }
        Ok(hits)
    }

    /// A rejected record has no row, so its columns are read from the JSON text.
    fn is_rejected_hit(
        &self,
        subject: &Subject,
        entity: &Entity,
        key: Option<&str>,
        json: &str,
    ) -> bool {
        let table = entity.table();
        let is_key = |key: &str| {
            subject.has_key(table, self.key_scope(), key) || subject.cell(table, "_source_key", key)
        };
        let mut is_hit = key.is_some_and(is_key);
        scalars(json, &mut |names, value| {
            // The last value of a truncated record may be the start of another person's value.
            if json.trim_end().ends_with(value) {
                return;
            }
            is_hit |= key.is_none() && leads_to(entity.key(), names) && is_key(value);
            is_hit |= entity.fields().iter().any(|field| {
                matches!(&field.source, FieldSource::Path(path, _) if leads_to(path, names))
                    && subject.cell(table, &field.name, value)
            });
        });
        is_hit
    }
}
