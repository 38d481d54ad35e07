//! Finds the files of a table: those that are held, and the one that a user wants replaced.
//!
//! A file is an entry of the table's [`Ledger`]. Its *location* is its name in Bronze, which the
//! members of a loaded archive share, and so do the loads of a file that has only grown.

use std::collections::HashMap;

use lakewright_catalog::keyspace::{Deliveries, Shards, SourceShards};
use lakewright_catalog::records::{Delivery, RecordSet, Run, Shard, Table};
use lakewright_catalog::{Read as _, View};
use lakewright_connector::delivery::{Delivered, Ledger};
use lakewright_proto::{Error, ErrorCode, RunId, Step, TenantId};

use super::conflict;
use super::corrections::is_correction;

/// Returns whether two sets share a record.
pub fn intersects(a: &RecordSet, b: &RecordSet) -> bool {
    a.without(b) != *a
}

/// Returns the entries that a user knows as files, oldest first.
pub fn listed(ledger: &Ledger) -> Vec<Delivered> {
    let is_file = |entry: &&Delivered| !entry.records.is_empty() && !is_correction(&entry.file);
    let run = |entry: &Delivered| entry.ids.map(|(_, run)| run);
    let mut files = Vec::from_iter(ledger.all().iter().filter(is_file).cloned());
    files.dedup_by(|member, archive| {
        let is_member = member.is_loaded
            && member.file.name == archive.file.name
            && run(member) == run(archive);
        if is_member {
            archive.count += member.count;
            archive.records = std::mem::take(&mut archive.records).with(&member.records);
            archive.is_withdrawn &= member.is_withdrawn;
        }
        is_member
    });
    files
}

/// Returns the location of a tenant's loaded delivery. Every table of a workbook has it.
fn loaded_location(view: &View<'_>, tenant: TenantId, id: RunId) -> Result<Option<String>, Error> {
    let Some(key) = Delivery::key_of(id) else { return Ok(None) };
    let shard = view.get::<Shards>(&key.0)?;
    if !shard.is_some_and(|shard| shard.tenant_id == tenant && shard.is_loaded) {
        return Ok(None);
    }
    let delivery = view.get::<Deliveries>(&key)?;
    Ok(delivery.and_then(|delivery| delivery.file.name.split('/').next().map(str::to_owned)))
}

/// Returns the file in effect that has a name or ID, with all of its records.
pub fn named(
    view: &View<'_>,
    table: &Table,
    ledger: &Ledger,
    wanted: &str,
) -> Result<Delivered, Error> {
    let id = wanted.parse::<RunId>().ok();
    let location = id.map(|id| loaded_location(view, table.tenant_id, id)).transpose()?.flatten();
    let mut matches = listed(ledger);
    matches.retain(|file| {
        let is_wanted = match (id, &location) {
            (_, Some(location)) => file.is_loaded && file.file.name == *location,
            (Some(id), None) => file.ids.is_some_and(|(delivery, _)| delivery == id),
            (None, None) => file.name == wanted || file.path == wanted,
        };
        is_wanted && !file.is_withdrawn
    });
    let name = &table.name;
    let list = [Step::ListOperations.on(name)];
    let Some(mut last) = matches.pop() else {
        let what = if id.is_some() { "that file" } else { wanted };
        let message = format!("{name} does not have {what}, or it is already replaced or undone");
        return Err(Error::new(ErrorCode::NotFound, message).advise("; see `{} --files`", list));
    };
    for earlier in &matches {
        if !earlier.is_loaded || earlier.file.name != last.file.name {
            let error = conflict(format!("{name} has several files named {wanted}"));
            return Err(error.advise("; give the ID of one from `{} --files`", list));
        }
        last.records = last.records.with(&earlier.records);
    }
    Ok(last)
}

/// Returns the records that follow a file's in the table's order, which its replacement must not
/// overwrite.
pub fn successors(view: &View<'_>, table: &Table, file: &RecordSet) -> Result<RecordSet, Error> {
    let mut later = RecordSet::default();
    let mut has_arrived = false;
    for delivery in view.deliveries_to(table)? {
        let records = delivery.records();
        if intersects(&records, file) {
            has_arrived = true;
            later = delivery.yields_to;
        } else if has_arrived && !intersects(&delivery.yields_to, file) {
            later = later.with(&records);
        }
    }
    Ok(later)
}

fn held_in(view: &View<'_>, shard: &Shard) -> Result<Vec<Delivery>, Error> {
    // A load asks before it stores anything, and held records are withdrawn.
    if shard.is_loaded || view.withdrawn(shard.id)?.is_empty() {
        return Ok(Vec::new());
    }
    let deliveries = view.scan::<Deliveries>(&shard.id)?.into_iter().map(|(_, delivery)| delivery);
    Ok(deliveries.filter(|delivery| delivery.question.is_some()).collect())
}

/// Counts the held files of each of a tenant's streams that has any.
pub fn held_by_stream(view: &View<'_>, tenant: TenantId) -> Result<HashMap<String, u64>, Error> {
    let mut counts = HashMap::new();
    for (_, id) in view.scan::<SourceShards>(&tenant)? {
        let Some(shard) = view.get::<Shards>(&id)? else { continue };
        let held_count = held_in(view, &shard)?.len() as u64;
        if held_count > 0 {
            *counts.entry(shard.stream).or_default() += held_count;
        }
    }
    Ok(counts)
}

/// Counts the records of a run that are still held.
pub fn held_records(view: &View<'_>, run: &Run) -> Result<u64, Error> {
    // Held records count as stale, so this spares the runs whose exports were applied.
    let has_stale = run.ledger.values().any(|entity| entity.outcomes.stale > 0);
    if !run.has_held || !has_stale && run.counts.rejected == 0 && run.is_over() {
        return Ok(0);
    }
    let mut count = 0;
    for shard in view.shards(run.tenant_id, run.connector_id, &run.entity)? {
        let held_deliveries =
            held_in(view, &shard)?.into_iter().filter(|delivery| delivery.run == run.id);
        count += held_deliveries.map(|delivery| delivery.records().count()).sum::<u64>();
    }
    Ok(count)
}
