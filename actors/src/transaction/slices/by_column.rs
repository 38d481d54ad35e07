//! Finds the records that share a value of the slice's column with an export.

use std::collections::HashMap;

use arrow::util::display::array_value_to_string;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::Array as _;
use lakewright_catalog::records::{Operation, OperationState, RecordSet};
use lakewright_connector::delivery::exports::{is_part, own_folder, without_member, SAME_DATE};
use lakewright_connector::delivery::is_dated;
use lakewright_connector::delivery::names::{file_name, uploaded_name};
use lakewright_proto::{Error, RecordAddress, ShardId};
use xxhash_rust::xxh3::xxh3_64;

use super::{column_name, conflict, Collected, Comparison, Replaced};
use crate::packs::tables::entity_of;
use crate::pipeline::{EntityBatch, PipelineOutput};

/// The most values that the exports of one transaction may have in the column.
const MAX_VALUES: usize = 100_000;

fn value(batch: &EntityBatch, row: usize, column: &str) -> Option<String> {
    let values = batch.rows.column_by_name(column).filter(|values| values.is_valid(row))?;
    array_value_to_string(values, row).ok()
}

/// Returns the name of the file of a record in a batch.
fn file_of(output: &PipelineOutput, offset: u64) -> &str {
    let offsets = output.bronze["_offset"].as_primitive::<Int64Type>().values();
    let row = offsets.partition_point(|other| (*other as u64) < offset);
    let location = output.bronze["_location"].as_string::<i32>().value(row);
    without_member(location.rsplit_once('@').map_or(location, |(file, _)| file))
}

/// The last export that has a value.
struct Owner {
    export: usize,
    /// A hash of the name of its first file with the value.
    file: u64,
    /// Whether that file is a part of the export.
    is_part: bool,
    /// Whether another of its files has the value too, and one of them may be another version.
    is_doubtful: bool,
}

impl Comparison<'_> {
    /// Visits each record's file and its value in a column. A rejected record belongs to its slice
    /// too, because a wider type would admit it later.
    async fn visit_values(
        &self,
        records: &RecordSet,
        column: &str,
        mut visit: impl FnMut(RecordAddress, &str, Option<String>),
    ) -> Result<(), Error> {
        let Self { services, table, .. } = *self;
        let pack = services.packs.pack(&services.catalog, table.pack.as_deref().unwrap_or(""))?;
        let entity = entity_of(&pack, table)?;
        let take = |shard: ShardId, output: &PipelineOutput| {
            for (record, batch, row) in self.rows(shard, output) {
                visit(record, file_of(output, record.offset), value(batch, row, column));
            }
            for (offset, value) in output.rejected_values(entity, column)? {
                visit(RecordAddress { shard, offset }, file_of(output, offset), value);
            }
            Ok(())
        };
        self.validate(records, take).await
    }

    /// Returns whether the file of a record belongs with the others of its export. Only a dated
    /// folder states that.
    fn is_part(&self, export: usize, record: RecordAddress, file: &str) -> bool {
        let is_uploaded = !self.shards.contains(&record.shard);
        let file = if is_uploaded { uploaded_name(file) } else { file.to_owned() };
        let own = &self.exports[export];
        let folder = own_folder(&own.export.series);
        !is_dated(file_name(&own.name)) && is_part(folder, &file)
    }

    /// Returns the records that share a value with a later export.
    pub(super) async fn by_values(&self, id: i32) -> Result<Replaced, Error> {
        let (table, exports) = (self.table, self.exports);
        let column = column_name(table, id)?.ok_or_else(|| {
            conflict(format!("the column of the slice of {} was dropped", table.name))
        })?;
        for (shard, offsets) in self.in_effect.shards() {
            let retained = self.services.catalog.view().first_retained(*shard)?;
            if offsets.ranges().any(|range| range.start < retained) {
                let why =
                    format!("the values of {column} in earlier records have expired from Bronze");
                return Err(conflict(why));
            }
        }
        // The last export of each value, and whether each export with rows has any value.
        let mut last = HashMap::<Option<String>, Owner>::new();
        let mut has_values = vec![None; exports.len()];
        let mut parts = HashMap::new();
        let note = |record: RecordAddress, name: &str, value: Option<String>| {
            let Some(at) = self.export_of(record).filter(|_| last.len() <= MAX_VALUES) else {
                return;
            };
            has_values[at] = has_values[at].max(Some(value.is_some()));
            let file = xxh3_64(name.as_bytes());
            let is_part = *parts.entry(file).or_insert_with(|| self.is_part(at, record, name));
            let new = || Owner { export: at, file, is_part, is_doubtful: false };
            let owner = last.entry(value).or_insert_with(new);
            if owner.export < at {
                *owner = new();
            }
            owner.is_doubtful |=
                owner.export == at && owner.file != file && !(owner.is_part && is_part);
        };
        let own = self.own_records();
        Box::pin(self.visit_values(&own, &column, note)).await?;
        if last.len() > MAX_VALUES {
            return Err(conflict(format!("it has over {MAX_VALUES} values of {column}")));
        }
        let lacking = has_values.iter().position(|has| *has == Some(false));
        let mut doubt = lacking.map(|at| format!("{} has no value of {column}", exports[at].name));
        let doubtful = last.values().filter(|owner| owner.is_doubtful);
        if let Some(name) = doubtful.map(|owner| exports[owner.export].name.as_str()).min() {
            doubt.get_or_insert(format!("{name} {SAME_DATE}"));
        }
        let (protected, mut replaced, mut kept) =
            (self.protected(), Collected::default(), Collected::default());
        let compare = |record: RecordAddress, _: &str, value: Option<String>| {
            let latest = last.get(&value).map(|owner| owner.export);
            let Some(at) = latest.filter(|at| self.export_of(record) < Some(*at)) else {
                return kept.add(record);
            };
            replaced.add(record);
            if doubt.is_none() {
                doubt = protected[at].doubt(&exports[at].name, record);
            }
        };
        Box::pin(self.visit_values(&own.with(&self.in_effect), &column, compare)).await?;
        // A malformed record has no value, so it goes with the last record of its file.
        let files = self.ledger.files().iter().map(|old| &old.records);
        let mut records = RecordSet::default();
        for file in files.chain(exports.iter().map(|own| &own.records)) {
            if replaced.has_any_of(file) && !kept.has_any_of(file) {
                records = records.with(file);
            }
        }
        records = records.with(&replaced.finish()?);
        // Their values are unknown, so they must not be redone.
        for operation in self.services.catalog.view().operations(table.id) {
            if let Operation { state: OperationState::Undone, records: undone, .. } = operation? {
                records = records.with(&undone.without(&self.in_effect));
            }
        }
        Ok(Replaced { records, doubt })
    }
}
