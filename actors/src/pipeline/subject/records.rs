//! Finds a subject's records in a batch, including rejected and unmapped ones.

use std::borrow::Cow;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use arrow::compute::cast;
use arrow::compute::kernels::zip::zip;
use arrow_array::cast::AsArray;
use arrow_array::types::Int64Type;
use arrow_array::{Array, BooleanArray, RecordBatch, Scalar, StringArray, new_null_array};
use arrow_schema::ArrowError;
use lakewright_catalog::records::TermScope;
use lakewright_proto::{Error, RecordOperation};
use lakewright_storage::pack::{Entity, FieldSource, Path};
use lakewright_storage::records::with_payloads;

use super::claims::Claim;
use super::generations::Place;
use super::matcher::{ANY_FIELD, Subject, column, stored};
use super::roles::Role;
use super::text::{is_json, scalars};
use crate::pipeline::batch::{Pipeline, PipelineOutput, internal_error};
use crate::pipeline::scan::json_text;
use crate::pipeline::{EntityBatch, bronze};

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
        Ok((self.hits(subject, &output, None).map_err(internal_error)?, output))
    }

    /// Replaces the subject's records in a source batch with stubs, so that offsets stay dense, and
    /// clears the references in the others.
    pub fn suppress(
        &self,
        subject: &Subject,
        output: PipelineOutput,
    ) -> Result<PipelineOutput, Error> {
        let incoming = Some(Place::Incoming(self.context.connector));
        let hits = self.hits(subject, &output, incoming).map_err(internal_error)?;
        let references = self.references(subject, &output, &hits).map_err(internal_error)?;
        let referring = Vec::from_iter(references.iter().map(Option::is_some));
        if !hits.contains(&true) && !referring.contains(&true) {
            return Ok(output);
        }
        let rows = with_payloads(&output.bronze).map_err(internal_error)?;
        let cleared = subject.clear_records(&rows, &referring).map_err(internal_error)?;
        self.normalise_unwritten(self.erase(&cleared, &hits).map_err(internal_error)?)
    }

    /// Returns the strongest role of the references in each record that is not among the `hits`.
    pub fn references(
        &self,
        subject: &Subject,
        output: &PipelineOutput,
        hits: &[bool],
    ) -> Result<Vec<Option<Role>>, ArrowError> {
        let mut roles = vec![None; hits.len()];
        if !subject.keeps_references {
            return Ok(roles);
        }
        let input = bronze::from_rows(&output.bronze)?;
        let json = json_text::records(&input, &mut BTreeMap::new()).json;
        let table = self.entities().next().map_or("", Entity::table);
        if subject.reads(table, ANY_FIELD) {
            for (row, role) in roles.iter_mut().enumerate() {
                let text = Some(json.value(row)).filter(|text| is_json(text));
                *role = text.and_then(|text| subject.role_in(table, ANY_FIELD, text));
            }
        }
        let places: HashMap<i64, usize> = input.offsets.values().iter().copied().zip(0..).collect();
        let mut add = |batch: &EntityBatch| -> Result<(), ArrowError> {
            let offsets = column(&batch.rows, "_address_offset")?.as_primitive::<Int64Type>();
            let references = subject.references(&batch.table, &batch.rows)?;
            for (offset, reference) in offsets.values().iter().zip(references) {
                if let Some(&row) = places.get(offset) {
                    roles[row] = roles[row].max(reference.map(|reference| reference.role));
                }
            }
            Ok(())
        };
        output.entities.iter().try_for_each(&mut add)?;
        self.visit_lists(output, add)?;
        for (role, _) in roles.iter_mut().zip(hits).filter(|(_, is_hit)| **is_hit) {
            *role = None;
        }
        Ok(roles)
    }

    /// Returns whether the marked records of `output` can be kept without their references: no rule
    /// then rejects them, and no column gets the identifier from elsewhere.
    pub fn can_clear(
        &self,
        subject: &Subject,
        output: &PipelineOutput,
        marked: &[bool],
    ) -> Result<bool, Error> {
        let cleared = subject.clear_records(&output.bronze, marked).map_err(internal_error)?;
        let after = self.normalise_bronze(&cleared)?;
        let others = Vec::from_iter(marked.iter().map(|is_marked| !is_marked));
        let left = self.references(subject, &after, &others).map_err(internal_error)?;
        Ok(after.dead_letters.num_rows() <= output.dead_letters.num_rows()
            && left.iter().all(Option::is_none))
    }

    /// Replaces the marked Bronze rows with stubs that keep only their address and origin.
    ///
    /// A positional key is kept and marked absent. Otherwise, whoever was at that position in an
    /// earlier version of the file would become current again.
    pub fn erase(&self, rows: &RecordBatch, hits: &[bool]) -> Result<RecordBatch, ArrowError> {
        let is_marker = self.has_positional_keys && column(rows, "_source_key")?.null_count() == 0;
        let operation = if is_marker { RecordOperation::Absent } else { RecordOperation::Upsert };
        let hits = BooleanArray::from(hits.to_vec());
        let mut columns = Vec::new();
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

    /// Returns what each row's key says about it. An erasure before a key repair knows a row only by
    /// its former spelling and scope.
    fn claims(
        &self,
        subject: &Subject,
        batch: &EntityBatch,
        incoming: Option<Place>,
    ) -> Result<Vec<Claim>, ArrowError> {
        let entity = self.entities().find(|entity| entity.name() == batch.entity);
        let repair = entity.and_then(Entity::key_repair).zip(batch.former_keys.as_ref());
        let scopes = column(&batch.rows, "_key_scope")?.as_string::<i32>();
        let keys = column(&batch.rows, "_source_key")?.as_string::<i32>();
        let mut claims = Vec::with_capacity(keys.len());
        for (row, place) in stored(&batch.rows, "_address")?.into_iter().enumerate() {
            let place = incoming.unwrap_or(place);
            let row_scope = scopes.value(row);
            let mut claim = subject.claims.on(&batch.table, (row_scope, keys.value(row)), place)?;
            if let Some((repair, former)) = repair {
                let merged = repair.scopes.iter().filter(|(_, new)| new.as_str() == row_scope);
                for scope in merged.map(|(old, _)| old.as_str()).chain([row_scope]) {
                    for key in [keys.value(row), former.as_string::<i32>().value(row)] {
                        claim = claim.max(subject.claims.on(&batch.table, (scope, key), place)?);
                    }
                }
            }
            claims.push(claim);
        }
        Ok(claims)
    }

    fn hits(
        &self,
        subject: &Subject,
        output: &PipelineOutput,
        incoming: Option<Place>,
    ) -> Result<Vec<bool>, ArrowError> {
        let input = bronze::from_rows(&output.bronze)?;
        let json = json_text::records(&input, &mut BTreeMap::new()).json;
        let places: HashMap<i64, usize> = input.offsets.values().iter().copied().zip(0..).collect();
        let mut hits = vec![false; json.len()];

        let mut tables: Vec<&str> = self.readers().map(Entity::table).collect();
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
            let keys = column(&entity.rows, "_source_key")?.as_string::<i32>();
            let mut is_named = vec![false; offsets.len()];
            subject.visit_rows(&entity.table, &entity.rows, &mut |at, _| is_named[at] = true)?;
            for (at, claim) in self.claims(subject, entity, incoming)?.into_iter().enumerate() {
                let Some(&row) = places.get(&offsets.value(at)) else { continue };
                is_mapped[row] = true;
                hits[row] |= is_named[at];
                let is_delete = entity.operations[at] != RecordOperation::Upsert;
                let key = keys.value(at);
                if is_delete && incoming.is_some() && matches!(claim, Claim::Reusable(_)) {
                    // The key's next owner must be deletable.
                    scalars(json.value(row), &mut |_, v| {
                        hits[row] |= v != key && subject.claims.knows(v)
                    });
                } else {
                    hits[row] |= subject.claims.holds(claim, key, &entity.rows, at)?;
                }
            }
        }
        // Only the parent's row distinguishes the owners of a key.
        self.visit_lists(output, |list| {
            let offsets = column(&list.rows, "_address_offset")?.as_primitive::<Int64Type>();
            subject.visit_rows(&list.table, &list.rows, &mut |at, _| {
                if let Some(&row) = places.get(&offsets.value(at)) {
                    hits[row] = true;
                }
            })
        })?;

        let addresses = stored(&output.bronze, "")?;
        let letters = &output.dead_letters;
        let offsets = column(letters, "address_offset")?.as_primitive::<Int64Type>();
        let names = column(letters, "entity")?.as_string::<i32>();
        let keys = column(letters, "source_key")?.as_string::<i32>();
        for ((offset, name), key) in offsets.values().iter().zip(names).zip(keys) {
            let Some(&row) = places.get(offset) else { continue };
            is_mapped[row] = true;
            let raw = input.payload.value(row);
            let text = json.value(row);
            let is_object = text.trim_start().starts_with('{')
                && serde_json::from_str::<serde::de::IgnoredAny>(text).is_ok();
            hits[row] |= !is_object && subject.text(raw);
            if let Some(entity) = self.readers().find(|entity| Some(entity.name()) == name) {
                let text = if is_object { text.into() } else { String::from_utf8_lossy(raw) };
                let place = incoming.unwrap_or(addresses[row]);
                hits[row] |= self.is_rejected_hit(subject, entity, (key, place), &text)?;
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
        (key, place): (Option<&str>, Place),
        json: &str,
    ) -> Result<bool, ArrowError> {
        let table = entity.table();
        let mut keys = Vec::from_iter(key.map(str::to_owned));
        let mut values: Vec<(&str, String)> = Vec::new();
        let mut is_hit = false;
        scalars(json, &mut |names, value| {
            // The last value of a truncated record may be the start of another person's value.
            if json.trim_end().ends_with(value) {
                return;
            }
            if key.is_none() && leads_to(entity.key(), names) {
                keys.push(value.to_owned());
            }
            for field in entity.fields() {
                if matches!(&field.source, FieldSource::Path(path, _) if leads_to(path, names)) {
                    is_hit |= subject.cell(table, &field.name, value);
                    values.push((field.name.as_str(), value.trim().to_owned()));
                }
            }
        });
        // The names in stored rejected records are not hashed, and a truncated name proves nothing.
        let is_comparable = matches!(place, Place::Incoming(_)) && json.trim_end().ends_with('}');
        for key in &keys {
            is_hit |= subject.cell(table, "_source_key", key);
            is_hit |= match subject.claims.on(table, (self.key_scope(), key.as_str()), place)? {
                Claim::Reusable(claim) if is_comparable => {
                    !subject.claims.is_next_owner(claim, key, &values)
                }
                claim => claim > Claim::Former,
            };
        }
        Ok(is_hit)
    }
}
