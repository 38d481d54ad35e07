//! Gathers what [`lakewright_connector::delivery`] needs to know about a table, for loads and for
//! watched folders.

pub mod foreign;
pub(super) mod rows;
pub mod siblings;
pub(super) mod signs;
mod unlisted;
pub mod unrelated;

use std::collections::{HashMap, HashSet};

use lakewright_catalog::keyspace::Deliveries;
use lakewright_catalog::records::{
    Disposition, LoadedFile, Operation, OperationState, RecordSet, Table, MAX_DELIVERIES,
};
use lakewright_catalog::{Read as _, View};
use lakewright_connector::delivery::names::uploaded_name;
use lakewright_connector::delivery::{Delivered, Ledger, Policy};
use lakewright_proto::{boxed, Error, TenantId};
use lakewright_storage::pack::{Entity, FieldType, KeyOrigin};
use lakewright_storage::paths;

pub use self::rows::keep_places;
use crate::services::Services;

/// Returns what a new file means for a Silver table, if it takes files.
pub fn mode(services: &Services, table: &Table) -> Result<Option<Disposition>, Error> {
    let is_root = table.buckets > 0 && table.parent.is_none();
    let Some(hash) = table.pack.as_ref().filter(|_| is_root) else { return Ok(None) };
    let mut feeds = Vec::new();
    for stream in &table.streams {
        feeds.extend(services.catalog.view().feeds(table.tenant_id, stream)?);
    }
    if feeds.iter().all(|feed| feed.connector.kind != "files") {
        return Ok(table.disposition);
    }
    let pack = services.packs.pack(&services.catalog, hash)?;
    let Some(entity) = pack.entities().iter().find(|own| own.name() == table.subject) else {
        return Ok(None);
    };
    let view = services.catalog.view();
    let mut loads =
        view.operations(table.id).flatten().filter(|of| of.state == OperationState::Committed);
    let is_positional =
        loads.find_map(|of| of.row_keys).unwrap_or(entity.decisions().is_positional);
    Ok(Some(match table.disposition {
        _ if table.slice.is_some() => Disposition::Replace,
        Some(Disposition::Replace) => Disposition::Replace,
        _ if entity.is_per_record() || is_positional && !entity.is_rekeyed() => Disposition::Append,
        _ => Disposition::Merge,
    }))
}

/// Returns how a table merges or appends. The caller knows whether a delivery replaces it.
pub fn policy(entity: &Entity, is_keyed: bool, chosen: Option<Disposition>) -> Policy {
    let is_inferred = match is_keyed {
        true => entity.key_origin() == KeyOrigin::Guessed,
        // `load` writes `per_record` only on request.
        false => entity.is_inferred() && (entity.follows() || !entity.is_per_record()),
    };
    let is_inferred = is_inferred && !entity.is_rekeyed();
    let dates = [FieldType::Date, FieldType::Timestamp, FieldType::LocalTimestamp];
    Policy {
        disposition: if is_keyed { Disposition::Merge } else { Disposition::Append },
        is_declared: chosen.is_some() || !is_inferred,
        takes_corrections: is_inferred && !is_keyed,
        has_version: entity.version().is_some(),
        has_dates: entity.fields().iter().any(|def| dates.contains(&def.kind)),
    }
}

/// Returns whether a folder's ambiguous file is held. Earlier releases applied such files, so
/// a table that may have taken files from one only warns until its mode is set.
pub fn stops_at_doubts(view: &View<'_>, table: &Table) -> Result<bool, Error> {
    if table.disposition.is_some() {
        return Ok(true);
    }
    for stream in &table.streams {
        for feed in view.feeds(table.tenant_id, stream)? {
            if feed.connector.kind == "files" && feed.shard.next_offset > 0 {
                let first = view.get::<Deliveries>(&(feed.shard.id, 0))?;
                if !first.is_some_and(|delivery| delivery.offsets.contains(0)) {
                    return Ok(false);
                }
            }
        }
    }
    Ok(true)
}

/// Returns the path of a load's list of files. The sweep of segments keeps names without a time.
pub fn list_path(tenant: TenantId, digest: &str) -> String {
    format!("{}/loads/{digest}.json", paths::ledgers(tenant))
}

/// Returns the path of a load's list of files, unless the catalog has them.
pub(crate) fn list_of(tenant: TenantId, load: &Operation) -> Option<String> {
    let list = load.files.first().filter(|f| f.name.is_empty() && !f.digest.is_empty());
    list.map(|list| list_path(tenant, &list.digest))
}

/// Reads the lists of files that were too long for the catalog. One that is missing stays an entry
/// without a name.
#[boxed]
pub async fn read_lists(
    services: &Services,
    tenant: TenantId,
    loads: &mut [Operation],
) -> Result<(), Error> {
    for load in loads {
        let Some(path) = list_of(tenant, load) else { continue };
        match services.store.get(&path).await.map(|bytes| serde_json::from_slice(&bytes)) {
            Ok(Ok(files)) => load.files = files,
            Err(e) if !e.is_lost() => return Err(e.into()),
            _ => tracing::warn!(path, "the list of a load's files is missing or damaged"),
        }
    }
    Ok(())
}

/// Returns whether an operation is an export without records, which therefore has no delivery.
pub(crate) fn is_empty_export(operation: &Operation) -> bool {
    operation.runs.is_empty() && operation.files.iter().any(|file| file.export.is_some())
}

/// Returns the exports without records in a log, each with its catalog version, newest first.
fn empty_exports(log: &[Operation]) -> Vec<(u64, Delivered)> {
    let entry = |of: &Operation| Delivered {
        name: of.files[0].name.clone(),
        file: of.files[0].clone(),
        arrived: of.started_at,
        is_withdrawn: of.state != OperationState::Committed,
        ..Delivered::default()
    };
    log.iter().filter(|of| is_empty_export(of)).map(|of| (of.number, entry(of))).collect()
}

/// Reads the ledger of the files in one of a table's key scopes.
#[boxed]
pub async fn ledger(
    services: &Services,
    table: &Table,
    stream: &str,
    scope: &str,
) -> Result<Ledger, Error> {
    let mut log: Vec<Operation> =
        services.catalog.view().operations(table.id).collect::<Result<_, _>>()?;
    read_lists(services, table.tenant_id, &mut log).await?;
    assemble(&services.catalog.view(), table, stream, scope, log)
}

fn assemble(
    view: &View<'_>,
    table: &Table,
    stream: &str,
    scope: &str,
    log: Vec<Operation>,
) -> Result<Ledger, Error> {
    let mut feeds = view.feeds(table.tenant_id, stream)?;
    feeds.retain(|feed| feed.scope() == scope);
    let uploads = feeds.iter().filter(|feed| feed.connector.reads_uploads());
    let uploads: HashSet<_> = uploads.map(|feed| feed.shard.id).collect();
    let mut empty = empty_exports(&log);
    // A load describes its files when it commits.
    let (mut loads, mut loaded) = (HashMap::new(), HashMap::new());
    let in_effect = log.iter().filter(|of| of.state == OperationState::Committed);
    let replaced = in_effect.fold(RecordSet::default(), |all, of| all.with(&of.boundary));
    for load in log.into_iter().filter(|of| !of.files.is_empty()) {
        loads.extend(load.runs.iter().map(|run| (*run, load.id)));
        for file in load.files {
            let location = object_store::path::Path::from(file.name.as_str()).to_string();
            loaded.insert((load.id, location), file);
        }
    }
    let (withdrawn, mut files) = (view.withdrawn_from(table)?, Vec::<Delivered>::new());
    let mut latest = HashMap::<String, usize>::new();
    let (mut forgotten, mut complete_from) = (RecordSet::default(), 0);
    for part in view.deliveries_to(table)? {
        while let Some((_, earlier)) = empty.pop_if(|(version, _)| *version < part.version) {
            files.push(earlier);
        }
        let Some(feed) = feeds.iter().find(|feed| feed.shard.id == part.shard) else { continue };
        let (records, is_loaded) = (part.records(), uploads.contains(&part.shard));
        let first_kept =
            if is_loaded { 0 } else { feed.shard.next_delivery.saturating_sub(MAX_DELIVERIES) };
        // The file of an older entry may have a version that is forgotten.
        let is_held = part.question.is_some();
        if part.number < first_kept && !is_held && part.file.export.is_none() {
            continue;
        }
        if part.number == first_kept && first_kept > 0 {
            let start = part.offsets.ranges().next().map_or(0, |range| range.start);
            forgotten.insert(part.shard, &(0..start).into());
            complete_from = part.at.max(complete_from);
        }
        if part.is_staged && !is_held {
            continue;
        }
        let is_withdrawn = records.without(&withdrawn).is_empty();
        let is_replaced = is_withdrawn && records.without(&replaced).is_empty();
        let mut file = part.file;
        if let Some(at) = latest.get(&file.name).filter(|_| !is_loaded && file.size == 0) {
            files[*at].records = records.with(&files[*at].records);
            continue;
        }
        if is_loaded {
            // The members of an archive are one delivery.
            file.name.truncate(file.name.find('/').unwrap_or(file.name.len()));
            let key = loads.get(&part.run).map(|load| (*load, file.name.clone()));
            if let Some(described) = key.and_then(|key| loaded.get(&key)) {
                file = LoadedFile { name: file.name, ..described.clone() };
            }
        }
        let name = if is_loaded { uploaded_name(&file.name) } else { file.name.clone() };
        latest.insert(file.name.clone(), files.len());
        files.push(Delivered {
            name,
            file,
            records,
            arrived: part.at,
            is_loaded,
            is_withdrawn,
            is_replaced,
            is_held,
        });
    }
    files.extend(empty.into_iter().rev().map(|(_, export)| export));
    let mut ledger = Ledger::new(files);
    ledger.forgotten = forgotten;
    ledger.complete_from = complete_from;
    Ok(ledger)
}
