//! Chooses the entity, stream and directory of a table whose name another table has had.

use std::collections::HashSet;

use lakewright_catalog::keyspace::{PackPins, Tables};
use lakewright_catalog::records::{ConnectorStatus, OffsetSet};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, Layer, RecordAddress, TenantId};
use lakewright_storage::pack::draft::Draft;

use super::infer::distinct;
use super::infer::stored::Files;

/// Returns the directory of a table, which need not exist. A renamed table keeps its directory.
pub fn directory(view: &View<'_>, tenant: TenantId, table: &str) -> Result<String, Error> {
    if let Some(stored) = view.table_by_name(tenant, Layer::Silver, table)? {
        return Ok(stored.directory().to_owned());
    }
    let tables = view.scan::<Tables>(&(tenant, Layer::Silver))?;
    if tables.iter().all(|(_, other)| other.directory() != table) {
        return Ok(table.to_owned());
    }
    // A numbered name could be that of another table in the same pack.
    let stem = table[..table.floor_char_boundary(54)].trim_end_matches('_');
    Ok(format!("{stem}_{:08x}", uuid::Uuid::now_v7().as_u64_pair().1 as u32))
}

/// Returns the name for the entity and stream of a new table: its own, unless that would give it
/// the records of a source, or of a renamed or dropped table.
pub fn unused(view: &View<'_>, tenant: TenantId, table: &str) -> Result<String, Error> {
    let mut taken = HashSet::new();
    for (_, other) in view.scan::<Tables>(&(tenant, Layer::Silver))? {
        taken.extend(other.streams.into_iter().chain([other.subject]));
    }
    loop {
        let name = distinct(table.to_owned(), &mut taken);
        if !has_foreign_records(view, tenant, &name, name == table)? {
            return Ok(name);
        }
    }
}

/// The records that a deleted connector left without a table belong to the one that is named after
/// their stream.
fn has_foreign_records(
    view: &View<'_>,
    tenant: TenantId,
    stream: &str,
    is_own: bool,
) -> Result<bool, Error> {
    for feed in view.feeds(tenant, stream)? {
        let is_deleted = matches!(feed.connector.status, ConnectorStatus::Deleted { .. });
        if !feed.is_loaded() && !is_deleted {
            return Ok(true);
        }
        let shard = feed.shard;
        let first = view.first_retained(shard.id)?;
        let withdrawn = view.withdrawn(shard.id)?;
        if OffsetSet::from(first..shard.next_offset).without(&withdrawn).is_empty() {
            continue;
        }
        for offset in [first, shard.next_offset - 1] {
            if !is_own
                || !view.commit_of(RecordAddress { shard: shard.id, offset })?.feeds.is_empty()
            {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// Gives a newly inferred pack the entity name and streams of its table, or unused ones if the
/// table does not exist.
pub fn bind(view: &View<'_>, tenant: TenantId, table: &str, files: Files) -> Result<Files, Error> {
    let pins = view.scan::<PackPins>(&tenant)?;
    let (entity, streams, hash) = match view.table_by_name(tenant, Layer::Silver, table)? {
        Some(stored) => (stored.subject, Some(stored.streams), stored.pack),
        None => {
            let name = unused(view, tenant, table)?;
            (name.clone(), (name != table).then(|| vec![name]), None)
        }
    };
    let pack = match pins.iter().find(|(_, pinned)| Some(pinned) == hash.as_ref()) {
        Some(((_, name), _)) => name.clone(),
        None => {
            distinct(table.to_owned(), &mut pins.iter().map(|(key, _)| key.1.clone()).collect())
        }
    };
    let mut draft = Draft::read(&files)?;
    draft.pack = pack;
    if let Ok(inferred) = draft.entity_mut(table) {
        inferred.name = entity;
        if let Some(streams) = streams {
            inferred.streams = streams;
        }
    }
    draft.write(&files)
}
