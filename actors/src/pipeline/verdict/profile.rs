//! Profiles accepted records: null counts, which Arrow already has, distinct enum values, and the
//! magnitude of a sample of numbers.

use arrow_array::cast::AsArray as _;
use arrow_array::types::{Decimal128Type, Float64Type, Int64Type};
use arrow_array::{Array, ArrayRef, StringArray};
use arrow_buffer::BooleanBuffer;
use arrow_schema::DataType;
use lakewright_catalog::records::{
    Distinct, EntityProfile, MAX_AMOUNTS, MAX_COLUMNS, MAX_ENUMS, MAX_VALUE_BYTES, MAX_VALUES,
    Magnitude,
};
use lakewright_proto::RecordOperation;
use lakewright_storage::pack::{Entity, FieldSource};

/// The numbers of a column that are measured in each batch.
const SAMPLE: usize = 256;

/// Profiles the accepted rows. `columns` must be in the entity's field order.
pub fn of(entity: &Entity, columns: &[ArrayRef], operations: &[RecordOperation]) -> EntityProfile {
    let deletes = operations.iter().filter(|o| **o != RecordOperation::Upsert).count();
    // Deletes have no values, so their nulls are not counted.
    let upserts = (deletes > 0).then(|| {
        BooleanBuffer::collect_bool(operations.len(), |row| {
            operations[row] == RecordOperation::Upsert
        })
    });
    let mut profile =
        EntityProfile { rows: (operations.len() - deletes) as u64, ..EntityProfile::default() };
    let is_from_record =
        |s: &FieldSource| matches!(s, FieldSource::Path(..) | FieldSource::FirstOf(_));
    for (field, column) in entity
        .fields()
        .iter()
        .zip(columns)
        .filter(|(f, _)| is_from_record(&f.source))
        .take(MAX_COLUMNS)
    {
        profile
            .nulls
            .insert(field.display_name().to_owned(), nulls(column, upserts.as_ref()) as u64);
        // PII must not be copied to the catalog.
        let watched = field.enumerated && !field.pii && profile.values.len() < MAX_ENUMS;
        if let (true, Some(texts)) = (watched, column.as_any().downcast_ref::<StringArray>()) {
            profile.values.insert(field.display_name().to_owned(), distinct(texts));
        }
        let is_key = matches!(&field.source, FieldSource::Path(path, _) if path == entity.key());
        if !field.pii && !is_key && profile.magnitudes.len() < MAX_AMOUNTS {
            profile
                .magnitudes
                .extend(magnitude(column).map(|of| (field.display_name().to_owned(), of)));
        }
    }
    profile
}

fn magnitude(column: &ArrayRef) -> Option<Magnitude> {
    let rows =
        (0..column.len()).step_by(column.len() / SAMPLE + 1).filter(|at| column.is_valid(*at));
    Some(match column.data_type() {
        DataType::Int64 => {
            let numbers = column.as_primitive::<Int64Type>();
            Magnitude::of(rows.map(|at| numbers.value(at) as f64))
        }
        DataType::Float64 => {
            let numbers = column.as_primitive::<Float64Type>();
            Magnitude::of(rows.map(|at| numbers.value(at)))
        }
        DataType::Decimal128(_, scale) => {
            let numbers = column.as_primitive::<Decimal128Type>();
            let unit = 10f64.powi((*scale).into());
            Magnitude::of(rows.map(|at| numbers.value(at) as f64 / unit))
        }
        _ => return None,
    })
}

fn nulls(column: &ArrayRef, upserts: Option<&BooleanBuffer>) -> usize {
    match (column.nulls(), upserts) {
        (None, _) => 0,
        (Some(valid), None) => valid.null_count(),
        (Some(valid), Some(upserts)) => {
            upserts.count_set_bits() - (valid.inner() & upserts).count_set_bits()
        }
    }
}

/// Collects a column's distinct values, with a fast path for runs of equal values.
fn distinct(texts: &StringArray) -> Distinct {
    let mut seen: Vec<&str> = Vec::new();
    let mut bytes: usize = 0;
    let mut last: usize = 0;
    for value in texts.iter().flatten() {
        if seen.get(last) == Some(&value) {
            continue;
        }
        if let Some(at) = seen.iter().position(|s| *s == value) {
            last = at;
            continue;
        }
        bytes += value.len();
        if seen.len() == MAX_VALUES || bytes > MAX_VALUE_BYTES {
            return Distinct { many: true, ..Distinct::default() };
        }
        last = seen.len();
        seen.push(value);
    }
    Distinct { seen: seen.into_iter().map(str::to_owned).collect(), many: false }
}
