//! Gathers what [`lakewright_connector::delivery`] needs to know about a table, for loads and for
//! watched folders.

pub mod foreign;
mod rows;
pub mod siblings;
mod survey;

use std::collections::HashMap;

use lakewright_catalog::View;
use lakewright_catalog::reads::lake::scopes::Feed;
use lakewright_catalog::records::{
    Connector, LoadedFile, MAX_DELIVERIES, Operation, OperationKind, OperationState, RecordSet,
    Rule, Table,
};
use lakewright_connector::delivery::names::{uploaded_name, without_number};
use lakewright_connector::delivery::{Choice, Delivered, Ledger, Policy, decide};
use lakewright_proto::{Error, ShardId, TenantId, boxed};
use lakewright_storage::pack::{Entity, KeyOrigin};
use lakewright_storage::paths;

pub use self::rows::keep_places;
pub use self::survey::examine;
use crate::services::Services;

/// Returns how a Silver table takes files, if it does.
pub fn policy_of(services: &Services, table: &Table) -> Result<Option<Policy>, Error> {
    let is_root = table.buckets > 0 && table.parent.is_none();
    let Some(hash) = table.pack.as_ref().filter(|_| is_root) else { return Ok(None) };
    let mut feeds = Vec::new();
    for stream in &table.streams {
        feeds.extend(services.catalog.view().feeds(table.tenant_id, stream)?);
    }
    if feeds.iter().all(|feed| feed.connector.kind != "files") && table.rule().is_none() {
        return Ok(None);
    }
    let pack = services.packs.pack(&services.catalog, hash)?;
    let Some(entity) = pack.entities().iter().find(|entity| entity.name() == table.subject) else {
        return Ok(None);
    };
    let view = services.catalog.view();
    let mut loads =
        view.operations(table.id).flatten().filter(|of| of.state == OperationState::Committed);
    let is_positional =
        loads.find_map(|of| of.row_keys).unwrap_or(entity.decisions().is_positional);
    let is_keyless = entity.is_per_record() || is_positional && !entity.is_rekeyed();
    Ok(Some(policy(Some(table), entity, !is_keyless)))
}

/// Returns how a table takes files. A declared key implies its rule.
pub fn policy(table: Option<&Table>, entity: &Entity, is_keyed: bool) -> Policy {
    let by_key = if is_keyed { Rule::Merge } else { Rule::Append };
    // A change of the key outdates the choice between these two.
    let fits = |rule: &Rule| matches!(rule, Rule::Replace(_)) || *rule == by_key;
    let recorded = table.and_then(Table::rule).filter(fits);
    let is_declared = entity.key_origin() != KeyOrigin::Guessed || entity.is_rekeyed();
    Policy {
        rule: recorded.unwrap_or(by_key),
        is_confirmed: recorded.is_some() || is_keyed && is_declared,
        is_keyed,
        has_version: entity.version().is_some(),
        rows: table.map_or(0, |table| table.rows),
        is_forced: false,
        is_arranged: false,
    }
}

/// Returns the question about a table's rule, if files are held for it.
#[boxed]
pub async fn question(services: &Services, table: &Table) -> Result<Option<Choice>, Error> {
    let Some(policy) = policy_of(services, table)? else { return Ok(None) };
    let ledger = whole_ledger(services, table).await?;
    Ok(decide(&policy, &ledger, &[], &|_| false).question)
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
        path: of.files[0].name.clone(),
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
    let mut feeds = services.catalog.view().feeds(table.tenant_id, stream)?;
    feeds.retain(|feed| feed.scope() == scope);
    read_ledger(services, table, feeds).await
}

/// Reads the ledger of all of a table's files.
#[boxed]
pub async fn whole_ledger(services: &Services, table: &Table) -> Result<Ledger, Error> {
    let mut feeds = Vec::new();
    for stream in &table.streams {
        feeds.extend(services.catalog.view().feeds(table.tenant_id, stream)?);
    }
    read_ledger(services, table, feeds).await
}

async fn read_ledger(
    services: &Services,
    table: &Table,
    feeds: Vec<Feed>,
) -> Result<Ledger, Error> {
    let mut log: Vec<Operation> =
        services.catalog.view().operations(table.id).collect::<Result<_, _>>()?;
    read_lists(services, table.tenant_id, &mut log).await?;
    assemble(&services.catalog.view(), table, &feeds, log)
}

/// Returns the folder or file that a connector reads, as a load would name it.
pub(crate) fn url_of(connector: &Connector) -> String {
    let config: serde_json::Value =
        serde_json::from_str(&connector.config_json).unwrap_or_default();
    let url = config["url"].as_str().unwrap_or_default();
    url.trim_start_matches("file://").trim_end_matches('/').to_owned()
}

/// Returns the full path of a file that a connector has read from a folder, or as its only file.
pub fn path_in(url: &str, name: &str) -> String {
    match url.ends_with(&format!("/{name}")) {
        true => url.to_owned(),
        false => format!("{url}/{name}"),
    }
}

fn assemble(
    view: &View<'_>,
    table: &Table,
    feeds: &[Feed],
    log: Vec<Operation>,
) -> Result<Ledger, Error> {
    let urls = Vec::from_iter(feeds.iter().map(|feed| url_of(&feed.connector)));
    let mut empty = empty_exports(&log);
    // A load describes its files when it commits.
    let mut loads = HashMap::new();
    let mut loaded = HashMap::new();
    let in_effect = log.iter().filter(|of| of.state == OperationState::Committed);
    let add_boundary = |all: RecordSet, of: &Operation| all.with(&of.boundary);
    let replaced = in_effect.clone().fold(RecordSet::default(), add_boundary);
    let substitutes = in_effect.clone().filter(|of| of.replaces_file);
    let substituted = substitutes.fold(RecordSet::default(), add_boundary);
    let partial = in_effect.filter(|of| of.kind != OperationKind::Replace);
    let corrected = partial.fold(RecordSet::default(), add_boundary);
    for load in log.into_iter().filter(|of| !of.files.is_empty()) {
        loads.extend(load.runs.iter().map(|run| (*run, load.id)));
        for file in load.files {
            let location = object_store::path::Path::from(file.name.as_str()).to_string();
            loaded.insert((load.id, location), file);
        }
    }
    let withdrawn = view.withdrawn_from(table)?;
    let mut files = Vec::<Delivered>::new();
    let mut latest = HashMap::<(ShardId, String), usize>::new();
    let mut forgotten = RecordSet::default();
    for part in view.deliveries_to(table)? {
        while let Some((_, earlier)) = empty.pop_if(|(version, _)| *version < part.version) {
            files.push(earlier);
        }
        let source = feeds.iter().zip(&urls).find(|(feed, _)| feed.shard.id == part.shard);
        let Some((feed, url)) = source else { continue };
        let records = part.records();
        let is_loaded = feed.connector.reads_uploads();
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
        }
        if part.is_staged && !is_held {
            continue;
        }
        let is_withdrawn = records.without(&withdrawn).is_empty();
        let is_replaced = is_withdrawn && records.without(&replaced).is_empty();
        let is_corrected = is_replaced && records.without(&corrected) != records;
        let has_substitute = is_replaced && records.without(&substituted) != records;
        let ids = Some((part.id(), part.run));
        let mut file = part.file;
        let start = latest.get(&(part.shard, file.name.clone()));
        if let Some(at) = start.filter(|_| !is_loaded && file.size == 0 && !is_held) {
            files[*at].count += records.count();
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
        let name = match is_loaded {
            true => uploaded_name(&file.name),
            false => without_number(&file.name).to_owned(),
        };
        let path = match is_loaded {
            true if file.source.is_empty() => name.clone(),
            true => file.source.clone(),
            false => path_in(url, &name),
        };
        latest.insert((part.shard, file.name.clone()), files.len());
        files.push(Delivered {
            name,
            path,
            file,
            count: records.count(),
            records,
            arrived: part.at,
            ids,
            is_loaded,
            is_withdrawn,
            is_replaced,
            is_corrected,
            has_substitute,
            question: part.question,
        });
    }
    files.extend(empty.into_iter().rev().map(|(_, export)| export));
    let mut ledger = Ledger::new(files);
    ledger.forgotten = forgotten;
    Ok(ledger)
}
