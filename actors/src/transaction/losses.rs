//! Finds the values in Bronze that one pack version reads and another does not.

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use arrow::util::display::array_value_to_string;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{Array as _, ArrayRef, RecordBatch};
use lakewright_catalog::records::{BronzeCommit, OffsetSet, RecordSet, Table};
use lakewright_proto::{Error, boxed};
use lakewright_storage::pack::{FieldDef, Pack};
use roaring::RoaringTreemap;

use crate::packs::tables::{entity_of, renamed_columns};
use crate::pipeline::PipelineOutput;
use crate::pipeline::values::floats::round_trips_as_float;
use crate::reprocess::commits::Commits;
use crate::reprocess::scope::{Addresses, read_differently};
use crate::services::Services;
use crate::supervision::merge::from_bronze::{offsets_of, ranges, revalidate_all};

/// The distinct values that a [`Loss`] lists.
pub const MAX_SAMPLES: usize = 1_000;

/// The values of a column that would become null or be rejected.
#[derive(Clone, Debug, Default)]
pub struct Loss {
    /// The column's name in the old version.
    pub column: String,
    /// The number of records, including those that later ones have replaced.
    pub count: u64,
    /// The first distinct values.
    pub samples: Vec<String>,
}

/// Compares two pack versions over the records in effect. Columns that `new` lacks do not count.
#[boxed]
pub async fn losses(
    services: &Services,
    table: &Table,
    old: &Arc<Pack>,
    new: &Arc<Pack>,
) -> Result<Vec<Loss>, Error> {
    let skipped = services.catalog.view().withdrawn_from(table)?;
    let only = read_differently(services, table, [old, new]).await?;
    Box::pin(losses_among(services, table, [old, new], &skipped, only.as_ref(), false)).await
}

/// Like [`losses`] for all records but `skipped`, and also counts values that would lose digits.
#[boxed]
pub async fn changed_values(
    services: &Services,
    table: &Table,
    packs: [&Arc<Pack>; 2],
    skipped: &RecordSet,
) -> Result<Vec<Loss>, Error> {
    let mut losses = Box::pin(losses_except(services, table, packs, skipped, true)).await?;
    let fields = entity_of(packs[1], table)?.fields();
    losses.retain(|loss| fields.iter().any(|field| field.name == loss.column));
    Ok(losses)
}

/// Returns the records in effect that have these source keys. Returns `None` if a key has none, or
/// if the second pack version would change their values.
#[boxed]
pub async fn records_of_keys(
    services: &Services,
    table: &Table,
    packs: [&Arc<Pack>; 2],
    keys: &HashSet<String>,
) -> Result<Option<RecordSet>, Error> {
    let withdrawn = services.catalog.view().withdrawn_from(table)?;
    let mut records = RecordSet::default();
    let mut missing = keys.clone();
    let mut commits = Commits::of(services, table)?;
    while let Some(commit) = commits.next().await? {
        let mut lost_offsets = OffsetSet::default();
        let collect = |outputs: Vec<PipelineOutput>| {
            let all = outputs.iter().flat_map(|output| &output.entities);
            for rows in all.filter(|e| e.entity == table.subject).map(|e| &e.rows) {
                for (key, offset) in
                    rows["_source_key"].as_string::<i32>().iter().zip(offsets(rows))
                {
                    if let Some(key) = key.filter(|key| keys.contains(*key)) {
                        missing.remove(key);
                        lost_offsets.add(&(*offset as u64..*offset as u64 + 1).into());
                    }
                }
            }
        };
        let wanted = withdrawn.exclude(commit.shard, &offsets_of(&commit));
        revalidate_all(services, &commit, &wanted, std::slice::from_ref(packs[0]), collect).await?;
        records.insert(commit.shard, &lost_offsets);
    }
    let others = services.catalog.view().all_records(table)?.without(&records);
    let changed = changed_values(services, table, packs, &others).await?;
    Ok((missing.is_empty() && changed.is_empty()).then_some(records))
}

/// Compares over all records but `skipped`. With `is_strict`, missing columns and lost digits count.
pub(super) async fn losses_except(
    services: &Services,
    table: &Table,
    packs: [&Arc<Pack>; 2],
    skipped: &RecordSet,
    is_strict: bool,
) -> Result<Vec<Loss>, Error> {
    losses_among(services, table, packs, skipped, None, is_strict).await
}

async fn losses_among(
    services: &Services,
    table: &Table,
    packs: [&Arc<Pack>; 2],
    skipped: &RecordSet,
    only: Option<&Addresses>,
    is_strict: bool,
) -> Result<Vec<Loss>, Error> {
    let old = entity_of(packs[0], table)?;
    let new = entity_of(packs[1], table)?;
    let renames: BTreeMap<String, String> = renamed_columns(old, new).into_iter().collect();
    let reading = |field: &FieldDef| (field.kind, field.on_error, format!("{:?}", field.source));
    let mut losses = Vec::new();
    for field in old.fields().iter().filter(|field| !field.payload) {
        let name = renames.get(&field.name).unwrap_or(&field.name);
        let after = new.fields().iter().find(|other| other.name == *name);
        let is_changed = after.is_none_or(|after| reading(after) != reading(field));
        if is_strict || after.is_some() && is_changed {
            losses.push((name, Loss { column: field.name.clone(), ..Loss::default() }));
        }
    }
    if losses.is_empty() {
        return Ok(Vec::new());
    }
    let columns: Vec<String> = losses.iter().map(|(name, _)| String::clone(name)).collect();
    let packs = packs.map(Arc::clone);
    let mut commits = Commits::of(services, table)?;
    while let Some(commit) = commits.next().await? {
        let compare = |outputs: Vec<PipelineOutput>| {
            let rows = |at: usize| {
                outputs[at].batches().find(|e| e.entity == table.subject).map(|e| &e.rows)
            };
            let Some(before) = rows(0) else { return };
            let kept = rows(1).map_or(&[][..], offsets);
            // The elements of a record share its offset, and keep their order.
            let find = |row: usize, offset: &i64| {
                let first = |all: &[i64]| all.partition_point(|other| other < offset);
                let at = first(kept) + row - first(offsets(before));
                (kept.get(at) == Some(offset)).then_some(at)
            };
            for (name, loss) in &mut losses {
                let Some(old) = before.column_by_name(&loss.column) else { continue };
                let new = rows(1).and_then(|rows| rows.column_by_name(name));
                for (row, offset) in
                    offsets(before).iter().enumerate().filter(|(row, _)| old.is_valid(*row))
                {
                    let read = new.zip(find(row, offset)).filter(|(new, at)| new.is_valid(*at));
                    if read.is_none_or(|(new, _)| is_strict && loses_digits(old, row, new)) {
                        loss.add(old, row);
                    }
                }
            }
        };
        let wanted = skipped.exclude(commit.shard, &offsets_of(&commit));
        let wanted = match only {
            Some(only) => only.among(commit.shard, &wanted),
            None if is_strict || table.parent.is_some() => wanted,
            None => lacking_values(services, table, &commit, &wanted, &packs[1], &columns).await?,
        };
        revalidate_all(services, &commit, &wanted, &packs, compare).await?;
    }
    Ok(losses.into_iter().map(|(_, loss)| loss).filter(|loss| loss.count > 0).collect())
}

/// Returns the `wanted` records to which a pack gives no value in one of the columns. Only these
/// can have lost one, so the others need not be read with the earlier pack.
async fn lacking_values(
    services: &Services,
    table: &Table,
    commit: &BronzeCommit,
    wanted: &[(u64, u64)],
    pack: &Arc<Pack>,
    columns: &[String],
) -> Result<Vec<(u64, u64)>, Error> {
    let mut lacking = RoaringTreemap::new();
    for (first, count) in wanted {
        lacking.insert_range(*first..first + count);
    }
    let clear = |outputs: Vec<PipelineOutput>| {
        let all = outputs.iter().flat_map(|output| &output.entities);
        for rows in all.filter(|e| e.entity == table.subject).map(|e| &e.rows) {
            let read: Vec<_> = columns.iter().map(|name| rows.column_by_name(name)).collect();
            let is_complete = |row: usize| read.iter().all(|c| c.is_some_and(|c| c.is_valid(row)));
            let complete = offsets(rows).iter().enumerate().filter(|(row, _)| is_complete(*row));
            lacking -= complete.map(|(_, offset)| *offset as u64).collect::<RoaringTreemap>();
        }
    };
    revalidate_all(services, commit, wanted, std::slice::from_ref(pack), clear).await?;
    Ok(ranges(&Vec::from_iter(lacking)))
}

fn offsets(rows: &RecordBatch) -> &[i64] {
    rows.column_by_name("_address_offset")
        .map_or(&[][..], |all| &all.as_primitive::<Int64Type>().values()[..])
}

/// Returns whether a value would lose leading zeros as a number, or precision as a float.
fn loses_digits(values: &ArrayRef, row: usize, new: &ArrayRef) -> bool {
    let from = values.data_type();
    let to = new.data_type();
    if let Some(texts) = values.as_string_opt::<i32>() {
        return to.is_numeric() && matches!(texts.value(row).as_bytes(), [b'0', b'0'..=b'9', ..]);
    }
    to.is_floating()
        && from.is_numeric()
        && !from.is_floating()
        && array_value_to_string(values, row).is_ok_and(|text| !round_trips_as_float(&text))
}

impl Loss {
    fn add(&mut self, values: &ArrayRef, row: usize) {
        let value = array_value_to_string(values, row).unwrap_or_else(|e| e.to_string());
        if value.trim().is_empty() {
            return;
        }
        self.count += 1;
        if self.samples.len() < MAX_SAMPLES && !self.samples.contains(&value) {
            self.samples.push(value);
        }
    }
}
