//! Validates a batch for one entity, producing typed rows and rejections.

use std::sync::Arc;

use arrow::compute::take;
use arrow_array::builder::StringBuilder;
use arrow_array::{
    Array, ArrayRef, FixedSizeBinaryArray, Int64Array, RecordBatch, StringArray,
    TimestampMicrosecondArray, UInt32Array,
};
use arrow_schema::{ArrowError, DataType, SchemaRef};
use lakewright_catalog::records::{EntityCounts, EntityProfile};
use lakewright_proto::RecordOperation;
use lakewright_storage::keyindex::{Key, Name};
use lakewright_storage::pack::{Entity, FieldSource, FieldType, KeyScope, OnError};
use lakewright_storage::parquet::repeated;
use lakewright_storage::silver::{MergeBatch, PackedPayload};
use parking_lot::Mutex;
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_128;

use super::Context;
use super::bronze::csv_of;
use super::keys::KeyRule;
use super::scan::json_columns;
use super::scanned::Records;
use super::values::unnamed_fields::Extra;
use super::values::{cast, content_hash, extract, money, parse, typed};
use super::verdict::reject::{Reason, Reject};
use super::verdict::row_state::RowState;
use super::verdict::{ids, missing_columns, profile, record_identity, rules};

/// Accepted rows of one entity, in offset order, ready for its merge.
#[derive(Clone, Debug)]
pub struct EntityBatch {
    /// The entity.
    pub entity: String,
    /// Its Silver table.
    pub table: String,
    /// Rows in the table's schema, payloads as views; `_commit_seq` is for the merge to fill.
    pub rows: RecordBatch,
    /// The key of each row: its id.
    pub keys: FixedSizeBinaryArray,
    /// The version of each row.
    pub versions: Int64Array,
    /// The operation of each row.
    pub operations: Vec<RecordOperation>,
    /// Hash of each row's typed content.
    pub content_hash: Vec<u128>,
    /// Validation counts.
    pub counts: EntityCounts,
    /// Column statistics for drift detection.
    pub profile: EntityProfile,
    /// The compressed payloads, if identical to those in Bronze.
    pub payload: Option<PackedPayload>,
    /// The columns missing from each row's file, if any are.
    pub missing: Option<StringArray>,
    /// The rejected records that have a key.
    pub rejected: Vec<Identity>,
    /// In a repaired table, the key that each row would have had before.
    pub former_keys: Option<ArrayRef>,
}

/// The row that a record addresses.
#[derive(Clone, Copy, Debug)]
pub struct Identity {
    /// The record's offset in its shard.
    pub offset: u64,
    /// The row's ID.
    pub key: Key,
    /// The source key from which the ID is derived.
    pub name: Name,
    /// The record's version, or 0 if it is unreadable.
    pub version: i64,
}

impl Identity {
    /// Reads one row of these columns.
    pub fn at(
        row: usize,
        offsets: &Int64Array,
        ids: &FixedSizeBinaryArray,
        versions: &Int64Array,
        name: Name,
    ) -> Option<Self> {
        let key = ids.value(row).try_into().ok()?;
        Some(Self { offset: offsets.value(row) as u64, key, name, version: versions.value(row) })
    }
}

impl From<EntityBatch> for MergeBatch {
    fn from(b: EntityBatch) -> Self {
        Self {
            rows: b.rows,
            keys: b.keys,
            versions: b.versions,
            operations: b.operations,
            content_hash: b.content_hash,
            payload: b.payload,
            missing: b.missing,
        }
    }
}

/// A batch after validation for one entity.
pub struct ValidatedBatch {
    /// The accepted rows.
    pub batch: EntityBatch,
    /// Rejections and marks.
    pub state: RowState,
    /// Each record's key, where it has one.
    pub keys: StringArray,
    /// The accepted rows with no unmapped field, and no flag unless they have failed a check.
    pub plain: u64,
}

/// Prefixes record scopes with the connector's configured scope.
fn within(context: &Context, scopes: StringArray) -> StringArray {
    if !context.key_scope_is_explicit {
        return scopes;
    }
    scopes.iter().map(|s| s.map(|s| format!("{}/{s}", context.key_scope))).collect()
}

/// Validates and converts the records for one entity.
pub fn check(
    entity: &Entity,
    rule: &KeyRule,
    schema: &SchemaRef,
    context: &Context,
    pack: &str,
    extra: &Mutex<Extra>,
    r: &Records<'_>,
) -> Result<ValidatedBatch, ArrowError> {
    let len = r.json.len();
    let operations = record_identity::operations(entity, r)?;
    let mut rows = RowState::new(
        r.rejects.clone(),
        operations.iter().map(|o| *o != RecordOperation::Upsert).collect(),
    );
    rows.set_lossy_rows(r.is_lossy.to_vec());
    let is_csv = |format: Option<&str>| format.and_then(csv_of).is_some();
    if r.is_uniform {
        rows.set_csv_rows(vec![r.format.iter().take(1).any(is_csv); len]);
    } else if r.format.iter().any(is_csv) {
        rows.set_csv_rows(r.format.iter().map(is_csv).collect());
    }
    let mut absent = record_identity::absent(entity, r, &operations)?;
    for row in r.erased {
        absent.get_or_insert_with(|| vec![false; len])[*row] = true;
    }
    if let Some(absent) = absent {
        rows.exclude(absent);
    }
    rules::refuse(entity, r.decoded, &mut rows)?;
    let keys = record_identity::keys(entity, rule, r, &mut rows)?;
    let versions = record_identity::versions(entity, rule, context, r, &operations, &mut rows)?;
    let scopes = match entity.scope() {
        KeyScope::Path(path) => Some(within(context, extract::texts(r.decoded, path)?)),
        KeyScope::Connector => None,
    };
    let own_scope = rule.scope.as_deref().unwrap_or(&context.key_scope);
    let scope = |row: usize| {
        scopes.as_ref().filter(|s| s.is_valid(row)).map_or(own_scope, |s| s.value(row))
    };

    let ids = ids::of(context.tenant, entity.name(), own_scope, scopes.as_ref(), &keys)?;
    let columns = columns(entity, schema, context, r, &ids, &mut rows)?;
    wrong_kinds(entity, r, &mut rows);
    rules::apply(entity, r.decoded, &columns, &mut rows)?;
    for (row, scan) in r.scans.iter().enumerate() {
        if scan.is_some_and(|s| s.duplicate_keys) {
            rows.flags.add(row, "duplicate_keys");
        }
    }
    r.marks.iter().for_each(|(row, mark)| rows.flags.add(*row as usize, mark));
    rows.failed.sort_and_dedup();
    rows.warnings.sort_and_dedup();
    rows.flags.sort_and_dedup();

    let keyed = rows.rejects().keys().filter(|row| keys.is_valid(**row));
    let name = |row: usize| Name::of(scope(row), keys.value(row));
    let rejected = keyed
        .filter_map(|row| Identity::at(*row, r.offsets, &ids, &versions, name(*row)))
        .collect();
    let accepted: Vec<u32> = (0..len)
        .filter(|row| !rows.is_rejected(*row) && !rows.is_absent(*row))
        .map(|row| row as u32)
        .collect();
    let whole = accepted.len() == len;
    let picks = UInt32Array::from(accepted);
    let pick = |array: &ArrayRef| -> Result<ArrayRef, ArrowError> {
        if whole { Ok(Arc::clone(array)) } else { take(array, &picks, None) }
    };
    let partition = partition(entity, r)?;
    let n = picks.len();
    let scope_column = match &scopes {
        Some(_) => StringArray::from_iter_values(picks.values().iter().map(|p| scope(*p as usize))),
        None => repeated(own_scope, n),
    };
    let extras = extras(&mut extra.lock(), r, picks.values());
    let has_silent_flag = |row: usize| rows.flags.has(row) && !rows.failed.has(row);
    let is_plain = |at: &usize| extras.is_null(*at) && !has_silent_flag(picks.value(*at) as usize);
    let plain = (0..n).filter(is_plain).count() as u64;
    let same = |text: &str| -> ArrayRef { Arc::new(repeated(text, n)) };
    let flags_field = schema.field_with_name("_flags")?;
    let DataType::List(item) = flags_field.data_type() else {
        return Err(ArrowError::SchemaError("_flags is not a list".into()));
    };
    let versions: ArrayRef = Arc::new(versions);
    let versions = pick(&versions)?;
    let system: Vec<ArrayRef> = vec![
        Arc::new(Int64Array::from_value(r.shard, n)),
        pick(&(Arc::new(r.offsets.clone()) as ArrayRef))?,
        Arc::new(Int64Array::from_value(0, n)),
        Arc::clone(&versions),
        pick(&(Arc::new(keys.clone()) as ArrayRef))?,
        Arc::new(scope_column),
        pick(&(Arc::new(partition) as ArrayRef))?,
        pick(&(Arc::new(r.ingested_at.clone()) as ArrayRef))?,
        same(&context.run.to_string()),
        same(pack),
        same("source"),
        Arc::new(rows.flags.lists(picks.values().iter().map(|p| *p as usize), item, true)),
        Arc::new(extras),
    ];
    let mut all = system;
    for column in &columns {
        all.push(pick(column)?);
    }
    let operations: Vec<RecordOperation> =
        picks.values().iter().map(|p| operations[*p as usize]).collect();
    let profile = profile::of(entity, &all[all.len() - columns.len()..], &operations);
    let hashed: Vec<&ArrayRef> = entity
        .fields()
        .iter()
        .zip(&all[all.len() - columns.len()..])
        .filter(|(f, _)| f.is_hashed())
        .map(|(_, c)| c)
        .collect();
    let mut content_hash = content_hash::rows(&hashed, n)?;
    let missing = match missing_columns::of(entity, r) {
        Some(missing) => {
            pick(&(Arc::new(missing) as ArrayRef))?.as_any().downcast_ref::<StringArray>().cloned()
        }
        None => None,
    };
    // A missing column must hash differently from a null value.
    for (hash, lacks) in content_hash.iter_mut().zip(missing.iter().flatten()) {
        *hash ^= lacks.map_or(0, |names| xxh3_128(names.as_bytes()));
    }
    let keys16 = pick(&(Arc::new(ids) as ArrayRef))?;
    let keys16 = keys16.as_any().downcast_ref::<FixedSizeBinaryArray>().cloned();
    let versions = versions.as_any().downcast_ref::<Int64Array>().cloned();
    let (Some(keys16), Some(versions)) = (keys16, versions) else {
        return Err(ArrowError::SchemaError(
            "the key or version column has an unexpected Arrow type".into(),
        ));
    };
    let accepted = picks.values().iter().map(|p| *p as usize);
    let counts = EntityCounts {
        accepted: n as u64,
        rejected: (len - n - rows.absent()) as u64,
        flagged: accepted.clone().filter(|row| rows.failed.has(*row)).count() as u64,
        warned: accepted.filter(|row| rows.warnings.has(*row)).count() as u64,
    };
    let former_keys = match entity.key_repair() {
        Some(_) => {
            let keys =
                record_identity::keys(entity, &KeyRule::default(), r, &mut RowState::default())?;
            Some(pick(&(Arc::new(keys) as ArrayRef))?)
        }
        None => None,
    };
    let batch = EntityBatch {
        entity: entity.name().to_owned(),
        table: entity.table().to_owned(),
        rows: RecordBatch::try_new(Arc::clone(schema), all)?,
        keys: keys16,
        versions,
        operations,
        content_hash,
        counts,
        profile,
        payload: r.pages.map(|pages| PackedPayload {
            pages: Arc::clone(pages),
            places: picks.values().to_vec(),
            detached: false,
        }),
        missing,
        rejected,
        former_keys,
    };
    Ok(ValidatedBatch { batch, state: rows, keys, plain })
}

/// Handles JSON type mismatches, such as an object in place of a date. Rejects the record if a
/// parse error would, and otherwise flags it.
fn wrong_kinds(entity: &Entity, r: &Records<'_>, rows: &mut RowState) {
    for mismatch in r.mismatches {
        let row = mismatch.row as usize;
        let path = r.layout.expects(mismatch.slot).path.as_str();
        if rows.is_rejected(row) || rows.is_delete(row) {
            continue;
        }
        let strict = entity.fields().iter().find(|f| {
            let typed = !matches!(f.kind, FieldType::Text | FieldType::Json | FieldType::TextList);
            typed
                && f.on_error == OnError::Reject
                && matches!(&f.source, FieldSource::Path(p, _) if p.has_alternative(path))
        });
        match strict {
            Some(f) => {
                let detail = format!("{} has an unexpected JSON type at {path}", f.display_name());
                rows.reject(
                    row,
                    Reject {
                        reason: Reason::Schema,
                        detail,
                        rule: Some(format!("type:{}", f.display_name())),
                    },
                );
            }
            None => rows.flag(row, &format!("type_mismatch:{path}")),
        }
    }
}

/// Returns the partition timestamps, falling back to the ingestion time.
fn partition(entity: &Entity, r: &Records<'_>) -> Result<TimestampMicrosecondArray, ArrowError> {
    let Some(path) = entity.partition() else { return Ok(r.ingested_at.clone()) };
    let format = entity.format_at(path, FieldType::Timestamp);
    if format.is_none()
        && let Some(times) = cast::column(r.decoded, path, FieldType::Timestamp)
        && let Some(times) = typed::timestamps(&times).filter(|times| times.null_count() == 0)
    {
        return Ok(times.clone());
    }
    let text = extract::texts(r.decoded, path)?;
    let value = |row: usize| {
        let canonical =
            text.is_valid(row).then(|| typed::canonicalize(format, text.value(row)).ok()).flatten();
        let parsed = canonical.and_then(|canonical| parse::timestamp(&canonical).ok().flatten());
        parsed.unwrap_or_else(|| r.ingested_at.value(row))
    };
    Ok(TimestampMicrosecondArray::from_iter_values((0..text.len()).map(value)).with_timezone("UTC"))
}

/// Returns the `_extra` column of the given rows.
fn extras(extra: &mut Extra, r: &Records<'_>, rows: &[u32]) -> StringArray {
    let mut of = |row: &u32| {
        let row = *row as usize;
        r.scans[row].and_then(|scan| extra.of(scan.shape, r.json.value(row)))
    };
    if r.is_uniform && rows.first().and_then(&mut of).is_none() {
        return StringArray::new_null(rows.len());
    }
    rows.iter().map(of).collect()
}

/// Formats row IDs as UUIDs.
pub(super) fn id_texts(ids: &FixedSizeBinaryArray) -> ArrayRef {
    let mut out = StringBuilder::with_capacity(ids.len(), ids.len() * 36);
    let mut buffer = Uuid::encode_buffer();
    for id in ids {
        let id = id.and_then(|b| Uuid::from_slice(b).ok());
        out.append_option(id.map(|u| &*u.hyphenated().encode_lower(&mut buffer)));
    }
    Arc::new(out.finish())
}

fn columns(
    entity: &Entity,
    schema: &SchemaRef,
    context: &Context,
    r: &Records<'_>,
    ids: &FixedSizeBinaryArray,
    rows: &mut RowState,
) -> Result<Vec<ArrayRef>, ArrowError> {
    let len = r.json.len();
    let mut columns: Vec<ArrayRef> = Vec::with_capacity(entity.fields().len());
    for def in entity.fields() {
        let field = schema.field_with_name(&def.name)?;
        columns.push(match &def.source {
            FieldSource::Id => id_texts(ids),
            FieldSource::Tenant => {
                let tenant = context.tenant.to_string();
                Arc::new(repeated(tenant.as_str(), len))
            }
            FieldSource::Payload => Arc::new(r.json.clone()),
            FieldSource::Path(path, _) if def.kind == FieldType::Json => {
                let compacts = !def.keeps_whitespace();
                Arc::new(json_columns::column(
                    r.json, r.scans, r.captures, r.layout, path, compacts,
                ))
            }
            FieldSource::Path(path, transform) => {
                typed::column(r.decoded, def, path, transform, field, rows)?
            }
            // `first_of` may use later columns, so it needs a second pass. The merge fills lookups.
            // A link is read as a path of an element's document.
            FieldSource::FirstOf(_) | FieldSource::Lookup(..) | FieldSource::Link(_) => {
                arrow_array::new_null_array(field.data_type(), len)
            }
        });
    }
    for (i, def) in entity.fields().iter().enumerate() {
        if let FieldSource::FirstOf(sum) = &def.source {
            columns[i] = money::column(def, sum, entity.rates(), &columns, rows)?;
        }
    }
    Ok(columns)
}
