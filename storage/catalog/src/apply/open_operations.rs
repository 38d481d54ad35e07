//! Finds the operations of a table, and keeps them in step with its runs.

use lakewright_proto::{ConnectorId, ErrorCode, Layer, RunId, TenantId};

use crate::command::OperationCommand;
use crate::keyspace::{OpenOperations, OperationRuns, Tables, Withdrawals};
use crate::reads::lake::operations::{records_of, transaction_of};
use crate::records::{BronzeSource, OffsetSet, OpenOperation, RecordSet, Shard, Table};
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

pub(super) fn ended<T>(id: RunId) -> Result<T, ApplyError> {
    refuse(ErrorCode::Fenced, format!("operation {id} has ended or is being rolled back"))
}

pub(super) fn find_table(tx: &Tx<'_>, c: &OperationCommand) -> Result<Option<Table>, ApplyError> {
    Ok(tx.get::<Tables>(&(c.tenant, Layer::Silver, c.table.clone()))?)
}

pub(super) fn table(tx: &Tx<'_>, c: &OperationCommand) -> Result<Table, ApplyError> {
    tx.need::<Tables>(&(c.tenant, Layer::Silver, c.table.clone()), || format!("table {}", c.table))
}

/// Refuses a step that was planned for another pack version. Pinning needs no transaction.
pub(super) fn check_pack(
    c: &OperationCommand,
    table: Option<&Table>,
    expected: Option<&String>,
) -> Done {
    if table.and_then(|table| table.pack.as_ref()) == expected {
        return Ok(());
    }
    refuse(
        ErrorCode::Conflict,
        format!("the pack of table {} changed during the operation; retry", c.table),
    )
}

/// Withdraws some records and puts others back into effect.
pub(super) fn withdraw(tx: &mut Tx<'_>, records: &RecordSet, released: &RecordSet) -> Done {
    let none = OffsetSet::default();
    for shard in records.shards().keys().chain(released.shards().keys()) {
        let current = tx.get::<Withdrawals>(shard)?.unwrap_or_default();
        let mut offsets = current.without(released.shards().get(shard).unwrap_or(&none));
        offsets.add(records.shards().get(shard).unwrap_or(&none));
        tx.put::<Withdrawals>(shard, &offsets)?;
    }
    Ok(())
}

/// Withdraws a connector's records from those of a table's streams that no other table reads.
pub(super) fn withdraw_connector(tx: &mut Tx<'_>, table: &Table, connector: ConnectorId) -> Done {
    let mut narrowed = table.clone();
    for (_, other) in tx.scan::<Tables>(&(table.tenant_id, Layer::Silver))? {
        if other.buckets > 0 && other.id != table.id && !other.is_child_of(table) {
            narrowed.streams.retain(|stream| !other.streams.contains(stream));
        }
    }
    let records = records_of(tx, &narrowed, connector)?;
    withdraw(tx, &records, &RecordSet::default())
}

/// Refuses to start the run of a load that has ended.
pub(super) fn admit_run(tx: &Tx<'_>, tenant: TenantId, run: RunId) -> Done {
    let Some(of) = tx.get::<OperationRuns>(&(tenant, run))? else { return Ok(()) };
    match transaction_of(tx, tenant, run)? {
        Some((_, open)) if open.failure.is_none() => Ok(()),
        _ => ended(of.operation),
    }
}

/// Adds a commit's records to their load, and returns that load, if any.
pub(super) fn add_records(
    tx: &mut Tx<'_>,
    shard: &Shard,
    run: RunId,
    source: &BronzeSource,
) -> Result<Option<OpenOperation>, ApplyError> {
    let BronzeSource::Read { first_offset, count, .. } = *source else { return Ok(None) };
    let Some((table, mut open)) = transaction_of(tx, shard.tenant_id, run)? else {
        return Ok(None);
    };
    open.operation.records.insert(shard.id, &(first_offset..first_offset + count).into());
    if open.is_staged() {
        withdraw(tx, &open.operation.records, &RecordSet::default())?;
    }
    tx.put::<OpenOperations>(&(shard.tenant_id, table), &open)?;
    Ok(Some(open))
}
