//! Reads the operations on a table and the records that they have withdrawn.

use lakewright_proto::{CommitSeq, ConnectorId, RunId, ShardId, TableId, TenantId};
use lakewright_storage::error::Result;

use super::lifecycle::shards_of;
use crate::keyspace::*;
use crate::records::*;
use crate::state::view::{Read, View};

/// Returns the records that a connector and its deleted predecessors have brought to a table.
pub(crate) fn records_of(
    catalog: &impl Read,
    table: &Table,
    connector: ConnectorId,
) -> Result<RecordSet> {
    let mut records = RecordSet::default();
    let Some(source) = catalog.get::<Connectors>(&(table.tenant_id, connector))? else {
        return Ok(records);
    };
    let is_upload = |c: &Connector| c.kind == source.kind && c.reads_uploads();
    let is_own = |other: Connector| {
        let is_same =
            other.key_scope() == source.key_scope() || is_upload(&other) && is_upload(&source);
        other.id == source.id || is_same && matches!(other.status, ConnectorStatus::Deleted { .. })
    };
    for shard in shards_of(catalog, table)? {
        if catalog.get::<Connectors>(&(table.tenant_id, shard.connector_id))?.is_some_and(is_own) {
            records.insert(shard.id, &(0..shard.next_offset).into());
        }
    }
    Ok(records)
}

/// Returns the transaction that a run belongs to, with its table's name, if it is still open.
pub(crate) fn transaction_of(
    catalog: &impl Read,
    tenant: TenantId,
    run: RunId,
) -> Result<Option<(String, OpenOperation)>> {
    let Some(of) = catalog.get::<OperationRuns>(&(tenant, run))? else { return Ok(None) };
    let open = catalog.get::<OpenOperations>(&(tenant, of.table.clone()))?;
    Ok(open.filter(|open| open.id == of.operation).map(|open| (of.table, open)))
}

/// Returns whether any record of a commit is withdrawn.
pub(crate) fn is_withdrawn(catalog: &impl Read, commit: &BronzeCommit) -> Result<bool> {
    let Some(withdrawn) = catalog.get::<Withdrawals>(&commit.shard)? else { return Ok(false) };
    Ok(commit.source.overlaps(&withdrawn))
}

impl BronzeSource {
    /// Returns whether any of its records is at one of these offsets.
    pub(crate) fn overlaps(&self, other: &OffsetSet) -> bool {
        match self {
            Self::Read { first_offset, count, .. } => {
                let offsets = OffsetSet::from(*first_offset..first_offset + count);
                offsets.without(other) != offsets
            }
            Self::Replay { offsets } => offsets.iter().any(|at| other.contains(*at)),
        }
    }
}

impl View<'_> {
    /// Returns the number of the cluster's last Bronze commit.
    pub fn last_commit(&self) -> Result<CommitSeq> {
        Ok(CommitSeq(self.cluster()?.map_or(0, |cluster| cluster.last_commit_seq)))
    }

    /// Returns the offsets of a shard's withdrawn records.
    pub fn withdrawn(&self, shard: ShardId) -> Result<OffsetSet> {
        Ok(self.get::<Withdrawals>(&shard)?.unwrap_or_default())
    }

    /// Returns the withdrawn records of a table's streams.
    pub fn withdrawn_from(&self, table: &Table) -> Result<RecordSet> {
        let mut records = RecordSet::default();
        for shard in shards_of(self, table)? {
            records.insert(shard.id, &self.withdrawn(shard.id)?);
        }
        Ok(records)
    }

    /// Returns whether any record of a commit is withdrawn.
    pub fn is_withdrawn(&self, commit: &BronzeCommit) -> Result<bool> {
        is_withdrawn(self, commit)
    }

    /// Returns all records of a table's streams, including withdrawn and expired ones.
    pub fn all_records(&self, table: &Table) -> Result<RecordSet> {
        let mut records = RecordSet::default();
        for shard in shards_of(self, table)? {
            records.insert(shard.id, &(0..shard.next_offset).into());
        }
        Ok(records)
    }

    /// Returns the records that a connector and its deleted predecessors have brought to a table.
    pub fn records_of(&self, table: &Table, connector: ConnectorId) -> Result<RecordSet> {
        records_of(self, table, connector)
    }

    /// Returns the load that a run belongs to, if any.
    pub fn operation_run(&self, tenant: TenantId, run: RunId) -> Result<Option<OperationRun>> {
        self.get::<OperationRuns>(&(tenant, run))
    }

    /// Returns the open transaction that a run belongs to, if any.
    pub fn transaction_of(&self, run: &Run) -> Result<Option<OpenOperation>> {
        Ok(transaction_of(self, run.tenant_id, run.id)?.map(|(_, open)| open))
    }

    /// Returns the transaction that holds a Silver table's name, if any.
    pub fn transaction_on(&self, tenant: TenantId, table: &str) -> Result<Option<OpenOperation>> {
        self.get::<OpenOperations>(&(tenant, table.to_owned()))
    }

    /// Returns a table's log, newest first. It ends at an archive file that is recorded as lost.
    pub fn operations(&self, table: TableId) -> impl Iterator<Item = Result<Operation>> + '_ {
        let is_known = move || matches!(self.last_lost::<Operations>(&(table, 0)), Ok(Some(_)));
        self.all_operations(table)
            .filter(move |of| !of.as_ref().is_err_and(|e| e.is_lost() && is_known()))
    }

    /// Like [`Self::operations`], but fails at a lost file.
    pub fn all_operations(&self, table: TableId) -> impl Iterator<Item = Result<Operation>> + '_ {
        let mut last = Some(u64::MAX);
        std::iter::from_fn(move || {
            let previous =
                self.previous::<Operations>(&table, &(table, last.take()?)).transpose()?;
            Some(previous.map(|((_, number), operation)| {
                last = number.checked_sub(1);
                operation
            }))
        })
    }

    /// Returns a shard's last `limit` deliveries, newest first.
    pub fn deliveries(&self, shard: &Shard, limit: usize) -> Result<Vec<Delivery>> {
        let first = shard.next_delivery.saturating_sub(limit as u64);
        let entries =
            self.between::<Deliveries>(&(shard.id, first), &(shard.id, u64::MAX), usize::MAX)?;
        Ok(entries.into_iter().rev().take(limit).map(|(_, delivery)| delivery).collect())
    }

    /// Returns the ledger's deliveries to a table, oldest first.
    pub fn deliveries_to(&self, table: &Table) -> Result<Vec<Delivery>> {
        let mut all = Vec::new();
        for shard in shards_of(self, table)? {
            all.extend(self.scan::<Deliveries>(&shard.id)?.into_iter().map(|(_, of)| of));
        }
        all.sort_by_key(|of| (of.version, of.number));
        Ok(all)
    }

    /// Returns whether a revision has ever replaced a table's columns.
    pub fn was_altered(&self, table: TableId) -> Result<bool> {
        let events = self.resident().scan::<TableEvents>(&table)?;
        Ok(events.iter().any(|(_, event)| matches!(event, TableEvent::Altered { .. })))
    }

    /// Returns a table's record with the columns that a later revision replaced, if any did.
    pub fn table_at(&self, table: &Table, at: u64) -> Result<Table> {
        let mut earlier = table.clone();
        let mut last = u64::MAX;
        if at >= table.version {
            return Ok(earlier);
        }
        while let Some((key, event)) = self.previous::<TableEvents>(&table.id, &(table.id, last))? {
            match event {
                TableEvent::Altered { version, .. } | TableEvent::Rebuilt { version, .. }
                    if version <= at =>
                {
                    break;
                }
                TableEvent::Altered { schema_ipc, .. } => earlier.schema_ipc = schema_ipc,
                _ => {}
            }
            last = key.1 - 1;
        }
        Ok(earlier)
    }
}
