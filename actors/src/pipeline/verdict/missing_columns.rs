//! Detects pack columns that are missing from a tabular file. Their values are unknown rather than
//! null, so existing rows keep theirs.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{Array as _, Int64Array, RecordBatch, StringArray};
use lakewright_storage::pack::{Entity, FieldSource, Path, Segment};
use lakewright_storage::silver::COLUMN_NAME_SEPARATOR;
use serde_json::value::RawValue;

use crate::pipeline::PipelineOutput;
use crate::pipeline::bronze::csv_of;
use crate::pipeline::scan::names::fold_name;
use crate::pipeline::scanned::Records;

/// Returns the missing columns of each record, or `None` if there are none.
pub fn of(entity: &Entity, r: &Records<'_>) -> Option<StringArray> {
    if entity.missing_is_null() || r.format.iter().all(|format| format == Some("json")) {
        return None;
    }
    if r.is_uniform {
        let row = r.scans.iter().position(Option::is_some)?;
        let lacks = missing_names(entity, &names(r.format.value(row), r.json.value(row)))?;
        return Some(StringArray::new_repeated(lacks, r.json.len()));
    }
    let mut missing_by_file: HashMap<(&str, u64), Option<String>> = HashMap::new();
    let mut last: Option<((&str, u64), Option<String>)> = None;
    let mut any = false;
    let lacks: StringArray = (0..r.json.len())
        .map(|row| {
            let format = r.format.value(row);
            let is_table = format != "json" && r.scans[row].is_some();
            // All rows of a file have the same columns. For CSV, the header identifies them.
            let shape = r.scans[row].filter(|_| csv_of(format).is_none()).map_or(0, |s| s.shape);
            if !is_table {
                return None;
            }
            let file = (format, shape);
            if last.as_ref().is_none_or(|(of, _)| *of != file) {
                let missing = missing_by_file
                    .entry(file)
                    .or_insert_with(|| missing_names(entity, &names(format, r.json.value(row))));
                last = Some((file, missing.clone()));
            }
            let missing = last.as_ref().and_then(|(_, lacks)| lacks.clone());
            any |= missing.is_some();
            missing
        })
        .collect();
    any.then_some(lacks)
}

/// Returns the normalized names of a record's top-level fields.
pub fn names(format: &str, record: &str) -> HashSet<String> {
    let names: Vec<String> = match csv_of(format) {
        Some((_, header)) => serde_json::from_str(header).unwrap_or_default(),
        None => serde_json::from_str::<BTreeMap<String, &RawValue>>(record)
            .map(|object| object.into_keys().collect())
            .unwrap_or_default(),
    };
    names.iter().map(|name| fold_name(name)).collect()
}

fn missing_names(entity: &Entity, names: &HashSet<String>) -> Option<String> {
    let is_there = |path: &Path| {
        path.alternatives().any(|way| match way.0.first() {
            Some(Segment::Field(name)) => names.contains(&fold_name(name)),
            _ => true,
        })
    };
    let lacks = |at: usize| match &entity.fields()[at].source {
        FieldSource::Path(path, _) => !is_there(path),
        _ => false,
    };
    let is_missing = |at: &usize| match &entity.fields()[*at].source {
        // A `first_of` column is unknown if any of its inputs is missing.
        FieldSource::FirstOf(sum) => sum.choices.iter().any(|choice| lacks(choice.field)),
        _ => lacks(*at),
    };
    let missing: Vec<&str> = (0..entity.fields().len())
        .filter(is_missing)
        .map(|at| entity.fields()[at].name.as_str())
        .collect();
    (!missing.is_empty()).then(|| missing.join(COLUMN_NAME_SEPARATOR))
}

/// Returns the entity, file name and missing columns of each incomplete file.
pub fn files(output: &PipelineOutput) -> BTreeSet<(String, String, String)> {
    let mut files = BTreeSet::new();
    let locations = output.bronze.column_by_name("_location");
    let Some(locations) = locations.and_then(|l| l.as_string_opt::<i32>()) else { return files };
    let offsets = |rows: &RecordBatch, name: &str| -> Option<Int64Array> {
        Some(rows.column_by_name(name)?.as_primitive_opt::<Int64Type>()?.clone())
    };
    let Some(all) = offsets(&output.bronze, "_offset") else { return files };
    for entity in &output.entities {
        let Some(missing) = &entity.missing else { continue };
        let Some(row_offsets) = offsets(&entity.rows, "_address_offset") else { continue };
        let mut last = None;
        for row in (0..missing.len()).filter(|row| missing.is_valid(*row)) {
            let at = (row_offsets.value(row) - all.value(0)) as usize;
            if locations.is_null(at) {
                continue;
            }
            let location = locations.value(at);
            let file = location.rsplit_once('@').map_or(location, |(file, _)| file);
            let item = (file, missing.value(row));
            if last != Some(item) {
                files.insert((entity.entity.clone(), file.to_owned(), item.1.to_owned()));
                last = Some(item);
            }
        }
    }
    files
}
