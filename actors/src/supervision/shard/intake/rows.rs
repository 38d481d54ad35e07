//! Makes the late files of a trial yield to later ones. A trial has no ledger from which its merge
//! could learn that. The batch is validated from offset 0, so that an offset is an index.

use std::collections::HashMap;

use arrow_array::Array as _;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use lakewright_connector::RawBatch;
use lakewright_proto::TableId;
use lakewright_storage::keyindex::{Entry, Key, KeyIndex, NameColumns, Names};

use crate::error::WorkError;
use crate::pipeline::PipelineOutput;
use crate::services::Services;

/// Gives each record that would take back a later file's change a version below that of its row.
pub async fn keep_places(
    services: &Services,
    table: TableId,
    output: &PipelineOutput,
    batch: &mut RawBatch,
) -> Result<(), WorkError> {
    let Some(rows) = output.entities.first() else { return Ok(()) };
    let offsets = rows.rows["_address_offset"].as_primitive::<Int64Type>().values();
    let keyed = offsets.iter().enumerate().filter_map(|(row, offset)| {
        Some((Key::try_from(rows.keys.value(row)).ok()?, *offset as usize))
    });
    let records = Vec::from_iter(keyed);
    let mut keys = Vec::from_iter(records.iter().map(|(key, _)| *key));
    keys.sort_unstable();
    keys.dedup();
    let columns = NameColumns::of(&rows.rows);
    let name = |row| Some((Key::try_from(rows.keys.value(row)).ok()?, columns.name(row)));
    let names = Names::from_iter((0..offsets.len()).filter_map(name));
    let state = services.catalog.view().bucket_state(table, 0)?;
    let index = KeyIndex::open(&services.store, &state.index, &services.blocks).await?;
    let mut stored = HashMap::new();
    let note = |old: Entry| {
        stored.insert(old.key, old);
    };
    index.lookup_named(&keys, &names, note).await?;
    let later: HashMap<&str, _> =
        batch.arrivals.iter().map(|file| (file.file.name.as_str(), &file.yields_to)).collect();
    let locations = output.bronze["_location"].as_string::<i32>();
    let lower = |(key, offset): &(Key, usize)| {
        let location = locations.value(*offset);
        let mut paths = location.rmatch_indices(['@', '/']).map(|(end, _)| &location[..end]);
        let later = paths.find_map(|path| later.get(path))?;
        let old = stored.get(key).filter(|old| later.contains(old.address))?;
        Some((*offset, old.version.min(1).saturating_sub(1)))
    };
    let lowered: HashMap<usize, i64> = records.iter().filter_map(lower).collect();
    if !lowered.is_empty() {
        let version = |row: usize| {
            let offset = row + batch.oversize.partition_point(|large| large.before_row <= row);
            let source_version = batch.version.as_ref().filter(|all| all.is_valid(row));
            lowered.get(&offset).copied().or(source_version.map(|all| all.value(row)))
        };
        batch.version = Some((0..batch.payload.len()).map(version).collect());
    }
    Ok(())
}
