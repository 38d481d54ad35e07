//! The records of SQL tables.

use lakewright_proto::TenantId;

use crate::command::{PinViews, RecordChange};
use crate::keyspace::{TableRecordVersions, TableRecords, Tenants};
use crate::records::{DeletedTable, RecordVersions, TableRecord};
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;
use crate::Rejection;

type Done = Result<(), ApplyError>;

/// Rejects a command that was derived from other definitions or rows than the current ones.
pub(super) fn check(tx: &Tx<'_>, c: &PinViews) -> Done {
    let current = tx.get::<TableRecordVersions>(&c.tenant)?.map(|own| own.definitions);
    // This also rejects a command that still has the tables in its pack.
    if current != c.records.as_ref().and_then(|own| own.definitions) {
        return Rejection::TablesChanged.refuse(&[]);
    }
    for (id, version) in c.records.iter().flat_map(|own| &own.expected) {
        if tx.get::<TableRecords>(&(c.tenant, *id))?.is_none_or(|own| own.version != *version) {
            return Rejection::TablesChanged.refuse(&[]);
        }
    }
    Ok(())
}

pub(super) fn store(tx: &mut Tx<'_>, tenant: TenantId, change: &RecordChange) -> Done {
    tx.need::<Tenants>(&tenant, || "the tenant".into())?;
    for id in &change.removed {
        tx.remove::<TableRecords>(&(tenant, *id));
    }
    for record in &change.stored {
        let record = TableRecord { version: tx.version, ..record.clone() };
        tx.put::<TableRecords>(&(tenant, record.id), &record)?;
    }
    let definitions = change.definitions.filter(|_| !change.redefines).unwrap_or(tx.version);
    let versions = RecordVersions { any: tx.version, definitions };
    Ok(tx.put::<TableRecordVersions>(&tenant, &versions)?)
}

/// Gives an undeleted table a record, unless its tenant's tables are still in the pack of views.
pub(super) fn put_back(tx: &mut Tx<'_>, deleted: &DeletedTable) -> Done {
    let (table, tenant) = (&deleted.table, deleted.table.tenant_id);
    let Some(own) = &deleted.sql else { return Ok(()) };
    if !tx.has::<TableRecordVersions>(&tenant)? {
        return Ok(());
    }
    let (key, definition) = (table.name.clone(), own.definition.clone());
    let stored = vec![TableRecord { id: table.id, key, definition, version: 0 }];
    store(tx, tenant, &RecordChange { stored, redefines: true, ..RecordChange::default() })
}
