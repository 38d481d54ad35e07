//! Records the events of Silver tables from level 10 on.

use arrow_schema::Schema;
use lakewright_proto::Feature;
use lakewright_storage::error::Result;

use crate::command::TableSpec;
use crate::keyspace::TableEvents;
use crate::records::{Table, TableEvent};
use crate::state::transaction::Tx;

pub(super) fn record(tx: &mut Tx<'_>, table: &Table, event: &TableEvent) -> Result<()> {
    if table.buckets > 0 && tx.supports(Feature::TableHistory)? {
        tx.put::<TableEvents>(&(table.id, tx.now as u64), event)?;
    }
    Ok(())
}

/// Records the columns that the table's existing history lacks.
pub(super) fn record_added(
    tx: &mut Tx<'_>,
    table: &Table,
    spec: &TableSpec,
    (old, new): (&Schema, &Schema),
) -> Result<()> {
    let names = new.fields().iter().map(|field| field.name());
    let columns: Vec<_> = names.filter(|n| old.column_with_name(n).is_none()).cloned().collect();
    if columns.is_empty() || table.updated_at == table.created_at {
        return Ok(());
    }
    record(tx, table, &TableEvent::Added { columns, by_rebuild: spec.rebuild.is_some() })
}
