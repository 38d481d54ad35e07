//! Lists the deleted tables that can be brought back, and what prevents it.

use lakewright_proto::{TableId, TenantId};
use lakewright_storage::error::Result;

use super::lifecycle::shards_of;
use crate::Rejection;
use crate::keyspace::*;
use crate::records::{DeletedTable, Table};
use crate::state::view::{Read, View};

/// Returns why a table cannot be brought back now, with the rejection's argument.
pub(crate) fn obstacle(
    catalog: &impl Read,
    deleted: &DeletedTable,
) -> Result<Option<(Rejection, String)>> {
    let table = &deleted.table;
    let tenant = deleted.table.tenant_id;
    let erasures = catalog.get::<ErasureCounters>(&tenant)?.unwrap_or_default();
    if let Some(number) = erasures.open.keys().next() {
        return Ok(Some((Rejection::ErasureInProgress, number.to_string())));
    }
    let mut released = shards_of(catalog, table)?;
    released.retain(|shard| deleted.withdrawn.shards().contains_key(&shard.id));
    for (_, other) in catalog.scan::<Tables>(&(tenant, table.layer))? {
        let is_same_entity = other.subject == table.subject
            && other.streams.iter().any(|stream| table.streams.contains(stream));
        let shares_records =
            is_same_entity || released.iter().any(|shard| other.streams.contains(&shard.stream));
        if other.name == table.name
            || other.root == table.root
            || other.buckets > 0 && shares_records
        {
            return Ok(Some((
                Rejection::TableSucceeded,
                format!("{}.{}", other.layer, other.name),
            )));
        }
    }
    if deleted.connector.is_some()
        && catalog.get::<ConnectorNames>(&(tenant, table.name.clone()))?.is_some()
    {
        return Ok(Some((Rejection::ConnectorSucceeded, table.name.clone())));
    }
    if let Some(hash) = &table.pack
        && catalog.get::<Packs>(hash)?.is_none()
    {
        return Ok(Some((Rejection::DefinitionDeleted, hash.clone())));
    }
    // The access rules of a mart follow from those of its inputs.
    let newest = catalog.scan::<GoldBuilds>(&table.id)?.pop().filter(|(_, of)| !of.is_frozen());
    for input in newest.into_iter().flat_map(|(_, build)| build.inputs) {
        if catalog.get::<TableIds>(&input.table)?.is_none() {
            return Ok(Some((Rejection::InputDeleted, input.table.to_string())));
        }
    }
    Ok(None)
}

/// Returns the child tables that were deleted with a table.
pub(crate) fn deleted_children(
    catalog: &impl Read,
    deleted: &DeletedTable,
) -> Result<Vec<DeletedTable>> {
    let all = catalog.scan::<DeletedTables>(&deleted.table.tenant_id)?;
    let all = all.into_iter().map(|(_, other)| other);
    Ok(all.filter(|other| other.deleted_with == Some(deleted.table.id)).collect())
}

impl View<'_> {
    /// Returns the child tables that were deleted with a table.
    pub fn deleted_children(&self, deleted: &DeletedTable) -> Result<Vec<DeletedTable>> {
        deleted_children(self, deleted)
    }

    /// Returns the deleted tables that a tenant can bring back, last deleted first.
    pub fn deleted_tables(&self, tenant: TenantId) -> Result<Vec<DeletedTable>> {
        let entries = self.scan::<DeletedTables>(&tenant)?;
        let mut all = Vec::from_iter(entries.into_iter().map(|(_, deleted)| deleted));
        all.sort_by_key(|deleted| std::cmp::Reverse(deleted.deleted_at));
        Ok(all)
    }

    /// Returns whether the deletion of a table or change table is not yet final.
    pub fn can_undelete(&self, table: &Table) -> Result<bool> {
        if !table.is_append_only() {
            return Ok(self.get::<DeletedTables>(&(table.tenant_id, table.id))?.is_some());
        }
        Ok(self.deleted_tables(table.tenant_id)?.iter().any(|deleted| deleted.includes(table.id)))
    }

    /// Fails if a table cannot be brought back now.
    pub fn check_undelete(&self, deleted: &DeletedTable) -> Result<()> {
        match obstacle(self, deleted)? {
            Some((rejection, cause)) => Err(rejection.error(&[&cause]).into()),
            None => Ok(()),
        }
    }

    /// Returns the other tables that keep files in a table's directory: its successor, and deleted
    /// tables that can be brought back.
    pub fn tables_beside(&self, table: &Table) -> Result<Vec<TableId>> {
        let mut all = self.tables(table.tenant_id)?;
        for deleted in self.deleted_tables(table.tenant_id)? {
            if let Some(changes) = &deleted.table.changes {
                all.extend(self.get::<DroppedTables>(changes)?);
            }
            all.push(deleted.table);
        }
        all.retain(|other| other.root == table.root && other.id != table.id);
        Ok(all.into_iter().map(|other| other.id).collect())
    }
}
