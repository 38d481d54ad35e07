//! Determines each record's key, version and operation from source metadata, or else from its
//! fields. The choice is per record, so batching does not affect the result.

use std::borrow::Cow;

use arrow_array::builder::BinaryBuilder;
use arrow_array::{Array, Int64Array, StringArray};
use arrow_schema::ArrowError;
use lakewright_connector::csv::{is_null_word, trim};
use lakewright_proto::{RecordOperation, ShardId};
use lakewright_storage::pack::{Entity, FieldType, Path, Segment, VersionType};
use xxhash_rust::xxh3::xxh3_64;

use super::reject::{Reason, Reject};
use super::row_state::RowState;
use crate::pipeline::Context;
use crate::pipeline::arrival::MAX_SCAN;
use crate::pipeline::bronze::csv_of;
use crate::pipeline::keys::KeyRule;
use crate::pipeline::scanned::Records;
use crate::pipeline::values::extract::texts;
use crate::pipeline::values::parse;
use crate::pipeline::values::typed::{OTHER_FORMAT, canonicalize};

/// Returns the keys, rejecting records that have none.
pub fn keys(
    entity: &Entity,
    rule: &KeyRule,
    r: &Records<'_>,
    rows: &mut RowState,
) -> Result<StringArray, ArrowError> {
    let is_kept = !entity.is_rekeyed() && rule.keeps_supplied(r.operations.is_some());
    let complete = r.keys.filter(|supplied| supplied.null_count() == 0 && is_kept);
    let keys = match complete {
        Some(supplied) => supplied.clone(),
        None => untrimmed_keys(entity, rule, r, rows)?,
    };
    let keys = with_appended(entity, r, keys);
    if keys.iter().all(|key| key.is_some_and(|k| !k.is_empty() && trim(k).len() == k.len())) {
        return Ok(keys);
    }
    // Ignore accidental whitespace around keys.
    let keys = match keys.iter().flatten().any(|k| k.trim().len() < k.len()) {
        true => keys.iter().map(|k| k.map(str::trim)).collect(),
        false => keys,
    };
    let without: Vec<usize> = (0..keys.len()).filter(|row| is_blank(&keys, *row)).collect();
    if without.is_empty() {
        return Ok(keys);
    }
    let parts = entity.key_paths().map(|path| Ok((path, texts(r.decoded, path)?)));
    let parts = parts.collect::<Result<Vec<_>, ArrowError>>()?;
    for row in without {
        if !rows.is_rejected(row) {
            let blank = parts.iter().find(|(_, part)| is_blank(part, row));
            let path = blank.map_or(entity.key(), |(path, _)| path);
            let detail =
                format!("the key {path} has no value{}", lacks_column(path, r.format.value(row)));
            rows.reject(row, Reject { reason: Reason::Schema, detail, rule: Some("key".into()) });
        }
    }
    Ok(keys)
}

/// Gives each record of an appended delivery a key of its own.
fn with_appended(entity: &Entity, r: &Records<'_>, keys: StringArray) -> StringArray {
    let shard = ShardId(r.shard as u64);
    let appended = entity.key_repair().and_then(|repair| repair.appended.shards().get(&shard));
    let Some((appended, locations)) = appended.zip(r.location) else { return keys };
    let rows = keys.iter().zip(locations).zip(r.offsets.values());
    rows.map(|((key, location), offset)| match location {
        Some(at) if appended.contains(*offset as u64) => Some(Cow::Owned(format!("{at}#{offset}"))),
        _ => key.map(Cow::Borrowed),
    })
    .collect()
}

fn untrimmed_keys(
    entity: &Entity,
    rule: &KeyRule,
    r: &Records<'_>,
    rows: &RowState,
) -> Result<StringArray, ArrowError> {
    let paths = entity.key_paths().enumerate();
    let parts = paths.map(|(at, path)| Ok(rule.part(at, texts(r.decoded, path)?, rows)));
    let parts = parts.collect::<Result<Vec<_>, ArrowError>>()?;
    // A changed key starts with its paths, so that absence markers of an earlier key match no row.
    let prefix = match entity.is_rekeyed() {
        true => entity.key_paths().map(Path::primary_text).collect::<Vec<_>>().join(",") + "=",
        false => String::new(),
    };
    let computed_keys = match parts.as_slice() {
        _ if entity.is_per_record() => record_keys(r),
        [only] if prefix.is_empty() => only.clone(),
        parts => composite_keys(r, &prefix, parts)?,
    };
    let Some(supplied) = r.keys else { return Ok(computed_keys) };
    // An absence marker has no fields, so its supplied key always applies.
    let is_marker = |row: usize| r.operations.is_some_and(|o| o[row] == RecordOperation::Absent);
    let keys = supplied.iter().enumerate().map(|(row, supplied)| match supplied {
        Some(key) if is_marker(row) => Some(rule.marker(key, &prefix)),
        Some(key)
            if !entity.is_rekeyed() && (!rule.ignores(key) || is_blank(&computed_keys, row)) =>
        {
            Some(Cow::Borrowed(key))
        }
        _ => computed_keys.is_valid(row).then(|| Cow::Borrowed(computed_keys.value(row))),
    });
    Ok(keys.collect())
}

/// Identifies each record by its location and content, so that only a redelivery matches a row.
fn record_keys(r: &Records<'_>) -> StringArray {
    let hash = |row: usize| {
        r.lossy_hashes.get(&row).copied().unwrap_or_else(|| xxh3_64(r.json.value(row).as_bytes()))
    };
    let key = |row: usize| match r.location.filter(|l| !is_blank(l, row)) {
        Some(at) => format!("{}:{:016x}", at.value(row), hash(row)),
        None => format!("{}/{}", r.shard, r.offsets.value(row)),
    };
    StringArray::from_iter_values((0..r.json.len()).map(key))
}

fn is_blank(texts: &StringArray, row: usize) -> bool {
    texts.is_null(row) || trim(texts.value(row)).is_empty()
}

/// Encodes composite keys unambiguously as JSON arrays. A missing part makes the key null.
fn composite_keys(
    r: &Records<'_>,
    prefix: &str,
    parts: &[StringArray],
) -> Result<StringArray, ArrowError> {
    let mut keys = BinaryBuilder::new();
    let mut values = Vec::<&str>::new();
    let mut key = Vec::<u8>::new();
    for row in 0..r.json.len() {
        values.clear();
        key.clear();
        key.extend_from_slice(prefix.as_bytes());
        values.extend(parts.iter().filter(|p| !is_blank(p, row)).map(|p| trim(p.value(row))));
        // Writing into memory cannot fail.
        let _ = serde_json::to_writer(&mut key, &values);
        keys.append_option((values.len() == parts.len()).then_some(&key));
    }
    StringArray::try_from_binary(keys.finish())
}

/// Returns a hint if the CSV header lacks the path's column, or else an empty string.
fn lacks_column(path: &Path, format: &str) -> String {
    let Some(((_, names), Segment::Field(column))) = csv_of(format).zip(path.0.first()) else {
        return String::new();
    };
    if names.contains(&serde_json::json!(column).to_string()) {
        return String::new();
    }
    let shown: String = names.chars().take(200).collect();
    format!(
        ": the file's header has no column {column:?} (found {shown}); use `csv.skip` to skip \
         lines above the header"
    )
}

/// Returns each record's operation. Either the source or the record can specify a delete.
pub fn operations(entity: &Entity, r: &Records<'_>) -> Result<Vec<RecordOperation>, ArrowError> {
    let mut out = match r.operations {
        Some(supplied) => supplied.to_vec(),
        None => vec![RecordOperation::Upsert; r.json.len()],
    };
    if let Some(operation) = entity.operation() {
        let values = texts(r.decoded, &operation.path)?;
        for (row, op) in out.iter_mut().enumerate() {
            if values.is_valid(row) && operation.delete.iter().any(|d| d == values.value(row)) {
                *op = RecordOperation::Delete;
            }
            if values.is_valid(row) && operation.absent.iter().any(|d| d == values.value(row)) {
                *op = RecordOperation::Absent;
            }
        }
    }
    Ok(out)
}

/// Returns the mask of records that `only` excludes. Deletes carry just a key and always pass.
pub fn absent(
    entity: &Entity,
    r: &Records<'_>,
    operations: &[RecordOperation],
) -> Result<Option<Vec<bool>>, ArrowError> {
    let Some(only) = entity.only() else { return Ok(None) };
    // Test every alternative path, since the first may have a non-matching value.
    let alternatives = only
        .path
        .alternatives()
        .map(|way| texts(r.decoded, &Path(way.0.clone(), Vec::new())))
        .collect::<Result<Vec<_>, _>>()?;
    let is = |row: usize| {
        alternatives.iter().any(|w| w.is_valid(row) && only.is.iter().any(|v| v == w.value(row)))
    };
    Ok(Some(
        operations
            .iter()
            .enumerate()
            .map(|(row, op)| *op == RecordOperation::Upsert && !is(row))
            .collect(),
    ))
}

/// Subtracted from `older` timestamps so that they sort before all valid version timestamps.
const OLDER: i64 = 1 << 61;

/// Replaces a version's fraction of a second with the minutes until its correction, counted from
/// a month earlier. The result orders by both timestamps and is still the version's time.
fn with_correction(version: i64, corrected_at: Option<i64>) -> i64 {
    const SECOND: i64 = 1_000_000;
    const MONTH: i64 = 31 * 24 * 60;
    let minutes = corrected_at.map_or(0, |at| at.saturating_sub(version) / (60 * SECOND) + MONTH);
    version - version.rem_euclid(SECOND) + minutes.clamp(0, SECOND - 1)
}

/// Returns the versions, rejecting records that lack a required one. Absence markers are exempt.
pub fn versions(
    entity: &Entity,
    rule: &KeyRule,
    context: &Context,
    r: &Records<'_>,
    operations: &[RecordOperation],
    rows: &mut RowState,
) -> Result<Int64Array, ArrowError> {
    // The entity's own version takes precedence over the order of arrival.
    let ignores_scans = rule.has_arrival_order && entity.version().is_some();
    match r.versions {
        Some(supplied) if supplied.null_count() == 0 && !ignores_scans => {
            return Ok(supplied.clone());
        }
        None if entity.version().is_none() && rule.has_stale_markers => {
            // The marker of an old spelling must not delete the row that its own run listed.
            let is_marker = |row: usize| {
                operations[row] == RecordOperation::Absent
                    && r.keys.is_some_and(|keys| keys.is_valid(row))
            };
            let versions = (0..r.json.len()).map(|row| context.scan - i64::from(is_marker(row)));
            return Ok(Int64Array::from_iter_values(versions));
        }
        None if entity.version().is_none() => {
            return Ok(Int64Array::from_value(context.scan, r.json.len()));
        }
        _ => {}
    }
    let version_field = match entity.version() {
        Some((path, kind)) => Some((path, kind, texts(r.decoded, path)?)),
        None => None,
    };
    let older = entity.older().map(|path| texts(r.decoded, path)).transpose()?;
    let format = |path, kind| entity.format_at(path, kind);
    let older_format = entity.older().and_then(|path| format(path, FieldType::Timestamp));
    let then = entity.then().map(|path| texts(r.decoded, path)).transpose()?;
    let then_format = entity.then().and_then(|path| format(path, FieldType::Timestamp));
    let corrected_at = |row: usize| {
        let text = then.as_ref().filter(|then| then.is_valid(row))?.value(row);
        parse::timestamp(&canonicalize(then_format, text).ok()?).ok()?
    };
    let version = |row: usize| {
        let supplied = r.versions.filter(|v| v.is_valid(row)).map(|v| v.value(row));
        if let Some(supplied) = supplied.filter(|v| !ignores_scans || *v > MAX_SCAN) {
            return supplied;
        }
        let Some((path, kind, text)) = &version_field else { return context.scan };
        let value = if text.is_valid(row) { text.value(row) } else { "" };
        // A text column keeps null words, but they are not versions.
        let value = if !rows.is_lossy(row) && is_null_word(value) { "" } else { value };
        let instead = older.as_ref().filter(|o| value.is_empty() && o.is_valid(row));
        if let Some(at) = instead
            .and_then(|o| parse::timestamp(&canonicalize(older_format, o.value(row)).ok()?).ok()?)
        {
            return at - OLDER;
        }
        if value.is_empty() && operations.get(row) == Some(&RecordOperation::Absent) {
            // An absence marker has no version and supersedes everything read before it.
            return i64::MAX;
        }
        let parsed = match kind {
            VersionType::Timestamp => canonicalize(format(path, FieldType::Timestamp), value)
                .and_then(|v| parse::timestamp(&v)),
            VersionType::Nanoseconds => canonicalize(format(path, FieldType::Timestamp), value)
                .and_then(|v| parse::nanoseconds(&v)),
            VersionType::Int => {
                canonicalize(format(path, FieldType::Int), value).and_then(|v| parse::int(&v))
            }
        };
        let detail = match parsed {
            Ok(Some(at)) if then.is_some() => return with_correction(at, corrected_at(row)),
            Ok(Some(version)) => return version,
            Ok(None) if entity.is_version_optional() => {
                return lakewright_storage::silver::NO_VERSION;
            }
            Ok(None) => format!("the version {path} has no value"),
            Err((_, why)) => {
                let hint = if why == OTHER_FORMAT || matches!(kind, VersionType::Int) {
                    ""
                } else {
                    "; for other formats, set `format` on a column that reads this path"
                };
                format!(
                    "the version {path} {why}: {:?}{hint}",
                    value.chars().take(100).collect::<String>()
                )
            }
        };
        if !rows.is_rejected(row) {
            rows.reject(
                row,
                Reject { reason: Reason::Schema, detail, rule: Some("version".into()) },
            );
        }
        0
    };
    Ok(Int64Array::from_iter_values((0..r.json.len()).map(version)))
}
